// SPDX-License-Identifier: Apache-2.0
/**
 * Reads a snapshot from the archive: the client sessions first, then what the service has written.
 *
 * @source aeron-cluster/ServiceSnapshotLoader
 */

import type { Replay } from '@aeron/archive';
import type { ArchiveSession } from '@aeron/archive/low-level';
import type { Message } from '@aeron/client';
import { CLUSTER_SCHEMA, ClusterTimeUnit } from '@aeron/codecs/cluster';
import { formatVersion } from '@aeron/codecs/internal';
import { SbeRouter } from '@aeron/codecs/sbe';
import { AeronError, type Task } from '@aeron/core/internal';
import { type AppVersionRule, acceptsAppVersion } from '../../config/app-version.ts';
import { enumNames } from '../../enum-names.ts';
import type { ReplayPlace } from '../../recordings/read-recording.ts';
import { openSnapshot, type SnapshotLabel } from '../../recordings/snapshot-format.ts';
import type { SnapshotMessages } from '../clustered-service.ts';
import type { ClusterTimeUnitName } from '../log-state.ts';
import type { ClientSessionFacts } from '../sessions/client-session.ts';

const timeUnitName = enumNames(ClusterTimeUnit);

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
export function* loadSnapshot(archive: ArchiveSession, place: ReplayPlace & AppVersionRule): Task<LoadedSnapshot> {
  const sessions: ClientSessionFacts[] = [];
  const router = new SbeRouter(CLUSTER_SCHEMA, { ClientSession: (session) => sessions.push(session.toObject()) });
  const { label, range, replay } = yield* openSnapshot(
    archive,
    { ...place, owner: 'service' },
    {
      onBegin: (found) => checkVersion(place, found),
      onEntry: (buffer, offset, length) => router.route(buffer, offset, length, undefined),
    },
  );
  const { recordingId, stopPosition } = range;
  const read = { position: replay.image.position };
  return {
    sessions,
    timeUnit: timeUnitName(label.timeUnit) ?? 'MILLIS',
    appVersion: label.appVersion,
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
}

function checkVersion(rule: AppVersionRule, { appVersion }: SnapshotLabel): void {
  if (!acceptsAppVersion(rule, appVersion)) {
    const versions = `appVersion=${formatVersion(rule.appVersion)} snapshot=${formatVersion(appVersion)}`;
    throw new AeronError(
      'CLUSTER_APP_VERSION',
      `the snapshot is of an incompatible version of the service: ${versions}`,
    );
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
    const facts = `recordingId=${recordingId} position=${replay.image.position} stopPosition=${stopPosition}`;
    throw new AeronError('SNAPSHOT_UNUSABLE', `the snapshot ends early: ${facts}`);
  }
  read.position = stopPosition;
}
