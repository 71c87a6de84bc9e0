// SPDX-License-Identifier: Apache-2.0
/**
 * Reads a snapshot from the archive: the client sessions first, then what the service has written.
 *
 * @source aeron-cluster/ServiceSnapshotLoader
 */

import type { Replay } from '@aeron/archive';
import { openReplay } from '@aeron/archive/internal';
import type { ArchiveSession } from '@aeron/archive/low-level';
import { ControlledAction, ImageControlledFragmentAssembler, type Message } from '@aeron/client';
import {
  CLUSTER_SCHEMA,
  type ClientSessionFlyweight,
  ClusterTimeUnit,
  SnapshotMark,
  type SnapshotMarkerFlyweight,
} from '@aeron/codecs/cluster';
import { formatVersion } from '@aeron/codecs/internal';
import { SbeRouter } from '@aeron/codecs/sbe';
import { AeronError, type Task } from '@aeron/core/internal';
import { type AppVersionRule, acceptsAppVersion } from '../../config/app-version.ts';
import { enumNames } from '../../enum-names.ts';
import { stoppedPosition } from '../../recordings/archive-calls.ts';
import type { SnapshotMessages } from '../clustered-service.ts';
import type { ClusterTimeUnitName } from '../log-state.ts';
import type { ClientSessionFacts } from '../sessions/client-session.ts';
import { SERVICE_SNAPSHOT_TYPE_ID } from './take-snapshot.ts';

const FRAGMENT_LIMIT = 10;
const timeUnitName = enumNames(ClusterTimeUnit);

/** The recording of a snapshot, and the values that it must match. */
export interface SnapshotPlace extends AppVersionRule {
  readonly recordingId: number;
  readonly replayChannel: string;
  readonly replayStreamId: number;
}

export interface LoadedSnapshot {
  readonly sessions: readonly ClientSessionFacts[];
  readonly timeUnit: ClusterTimeUnitName;
  readonly appVersion: number;
  /** Read them before the snapshot is closed. */
  readonly messages: SnapshotMessages;
  /** @throws AeronError CLUSTER if the service has left messages unread. */
  checkRead(): void;
  close(): void;
}

/**
 * Reads up to the messages of the service.
 *
 * @throws AeronError SNAPSHOT_UNUSABLE or CLUSTER_APP_VERSION if the snapshot is not one that this service can use.
 */
export function* loadSnapshot(archive: ArchiveSession, place: SnapshotPlace): Task<LoadedSnapshot> {
  const { recordingId, replayChannel, replayStreamId, appVersion } = place;
  const stopPosition = yield* stoppedPosition(archive, recordingId);
  const replay = yield* openReplay(archive, { recordingId, replayChannel, replayStreamId, params: { position: 0 } });
  try {
    const head = new SnapshotHead(recordingId);
    const assembler = new ImageControlledFragmentAssembler((buffer, offset, length) =>
      head.onMessage(() => head.router.route(buffer, offset, length, undefined)),
    );
    while (!head.isComplete) {
      if (replay.image.controlledPoll(assembler.onFragment, FRAGMENT_LIMIT) === 0) {
        checkNotOver(replay, recordingId, stopPosition);
        yield 'READ_SESSIONS';
      }
      head.check();
    }
    if (!acceptsAppVersion(place, head.appVersion)) {
      const versions = `appVersion=${formatVersion(appVersion)} snapshot=${formatVersion(head.appVersion)}`;
      throw new AeronError(
        'CLUSTER_APP_VERSION',
        `the snapshot is of an incompatible version of the service: ${versions}`,
      );
    }
    const read = { position: replay.image.position };
    return {
      sessions: head.sessions,
      timeUnit: head.timeUnit,
      appVersion: head.appVersion,
      messages: messagesOf(replay, recordingId, stopPosition, read),
      checkRead: () => {
        if (read.position < stopPosition) {
          const facts = `recordingId=${recordingId} unreadLength=${stopPosition - read.position}`;
          const advice = 'use "for await (const message of snapshot ?? [])" in an async onStart(cluster, snapshot)';
          throw new AeronError(
            'CLUSTER',
            `onStart has not read the whole snapshot, so state would be lost: ${facts}; ${advice}`,
          );
        }
      },
      close: () => replay.close(),
    };
  } catch (error) {
    replay.close();
    throw error;
  }
}

/** The part of a snapshot that the container writes before the service's messages. */
class SnapshotHead {
  readonly sessions: ClientSessionFacts[] = [];
  readonly router: SbeRouter<typeof CLUSTER_SCHEMA.messages>;
  isComplete = false;
  appVersion = 0;
  timeUnit: ClusterTimeUnitName = 'MILLIS';
  #hasBegun = false;
  #error: unknown;
  readonly #recordingId: number;

  constructor(recordingId: number) {
    this.#recordingId = recordingId;
    this.router = new SbeRouter(CLUSTER_SCHEMA, {
      SnapshotMarker: (marker) => this.#onMarker(marker),
      ClientSession: (session) => this.#onSession(session),
    });
  }

  /** Errors in a handler would go to the error handler of the Aeron client, so they are kept. */
  onMessage(route: () => void): ControlledAction {
    try {
      route();
    } catch (error) {
      this.#error ??= error;
    }
    return this.isComplete || this.#error !== undefined ? ControlledAction.BREAK : ControlledAction.CONTINUE;
  }

  /** @throws what a handler has thrown. */
  check(): void {
    if (this.#error !== undefined) {
      throw this.#error;
    }
  }

  #onMarker({ typeId, mark, appVersion, timeUnit }: SnapshotMarkerFlyweight): void {
    const isExpected = mark === (this.#hasBegun ? SnapshotMark.END : SnapshotMark.BEGIN);
    if (typeId !== SERVICE_SNAPSHOT_TYPE_ID || !isExpected) {
      const facts = `recordingId=${this.#recordingId} typeId=${typeId} mark=${mark}`;
      throw new AeronError('SNAPSHOT_UNUSABLE', `the recording is not the snapshot of a service: ${facts}`);
    }
    this.#hasBegun = true;
    this.isComplete = mark === SnapshotMark.END;
    this.appVersion = appVersion;
    this.timeUnit = timeUnitName(timeUnit) ?? 'MILLIS';
  }

  #onSession({ clusterSessionId, responseStreamId, responseChannel, encodedPrincipal }: ClientSessionFlyweight): void {
    this.sessions.push({
      clusterSessionId,
      responseStreamId,
      responseChannel,
      encodedPrincipal: encodedPrincipal.slice(),
    });
  }
}

async function* messagesOf(
  replay: Replay,
  recordingId: number,
  stopPosition: number,
  read: { position: number },
): AsyncGenerator<Message, void> {
  for await (const message of replay.subscription.messages({ endOnDisconnect: true })) {
    read.position = message.position;
    yield message;
  }
  if (replay.image.position < stopPosition) {
    throw incomplete(replay, recordingId, stopPosition);
  }
  read.position = stopPosition;
}

function checkNotOver(replay: Replay, recordingId: number, stopPosition: number): void {
  if (replay.image.isClosed || replay.image.isEndOfStream) {
    throw incomplete(replay, recordingId, stopPosition);
  }
}

function incomplete({ image }: Replay, recordingId: number, stopPosition: number): AeronError {
  const facts = `recordingId=${recordingId} position=${image.position} stopPosition=${stopPosition}`;
  return new AeronError('SNAPSHOT_UNUSABLE', `the snapshot ends early: ${facts}`);
}
