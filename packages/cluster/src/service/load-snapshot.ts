// SPDX-License-Identifier: Apache-2.0
/**
 * Reads a snapshot from the archive: the client sessions first, then what the service wrote.
 *
 * @source aeron-cluster/ServiceSnapshotLoader
 */

import type { Replay } from '@aeron/archive';
import type { ArchiveSession } from '@aeron/archive/low-level';
import type { Message } from '@aeron/client';
import { formatVersion } from '@aeron/codecs/internal';
import { CLUSTER_SCHEMA, ClusterTimeUnit } from '@aeron/codecs/internal-cluster';
import { SbeRouter } from '@aeron/codecs/sbe';
import { AeronError, type ComponentLogger, type Task, withFields } from '@aeron/core/internal';
import {
  type MinReaderVersionChange,
  type ReaderVersionSettings,
  requireReadableSnapshot,
} from '../config/snapshot-versions.ts';
import { type AppVersionRule, acceptsAppVersion, incompatibleVersionText } from '../config/versions.ts';
import type { ListedFile } from '../files/service-file-list.ts';
import { enumNames } from '../protocol/enum-names.ts';
import type { RecordingRange, ReplaySource } from '../recordings/read-recording.ts';
import { openSnapshot, type SnapshotLabel } from '../recordings/snapshot-format.ts';
import type { ClusterTimeUnitName } from '../state/service-log-state.ts';
import type { SnapshotMessages } from './clustered-service.ts';
import type { ClientSessionInfo } from './session-egress.ts';

const timeUnitName = enumNames(ClusterTimeUnit);

export interface LoadedSnapshot {
  readonly sessions: readonly ClientSessionInfo[];
  readonly files: readonly ListedFile[];
  /** The rises of `minReaderVersion` whose markers were not in the log before the snapshot. */
  readonly pendingRises: readonly MinReaderVersionChange[];
  /** The service version of the leader of the snapshot's term. */
  readonly leaderVersion: number;
  readonly timeUnit: ClusterTimeUnitName;
  readonly appVersion: number;
  /** The messages of the service. Read them before the snapshot is closed. */
  readonly messages: SnapshotMessages;
  /** @throws AeronError CLUSTER if the service left messages unread. */
  checkFullyRead(): void;
  close(): void;
}

/**
 * Reads a snapshot up to the point where the service's own messages begin.
 *
 * @throws AeronError SNAPSHOT_UNUSABLE or CLUSTER_APP_VERSION if this service can't use the snapshot.
 */
export function* loadSnapshot(
  archive: ArchiveSession,
  location: ReplaySource & AppVersionRule & ReaderVersionSettings,
  logger: ComponentLogger,
): Task<LoadedSnapshot> {
  const sessions: ClientSessionInfo[] = [];
  const pendingRises: MinReaderVersionChange[] = [];
  let leaderVersion: number | undefined;
  const router = new SbeRouter(CLUSTER_SCHEMA, {
    ClientSession: (session) => void sessions.push(session.toObject()),
    MinReaderMarker: (marker) => void pendingRises.push(marker.toObject()),
    LeaderVersion: ({ appVersion }) => {
      leaderVersion = appVersion;
    },
  });
  const { label, files, range, replay } = yield* openSnapshot(
    archive,
    { ...location, owner: 'service' },
    {
      onBegin: (label) => checkVersion(location, label, logger),
      onEntry: (buffer, offset, length) => router.route(buffer, offset, length, undefined),
    },
  );
  const { recordingId, stopPosition } = range;
  const readProgress = { position: replay.image.position, hasEnded: false };
  const subject = withFields`loading the snapshot: logPosition=${label.logPosition} totalBytes=${stopPosition}`;
  const messages = readSnapshotMessages(
    replay,
    range,
    readProgress,
    logger.beginProgress('SNAPSHOT_PROGRESS', subject),
  );
  return {
    sessions,
    files,
    pendingRises,
    leaderVersion: leaderVersion ?? label.appVersion,
    timeUnit: timeUnitName(label.timeUnit) ?? 'MILLIS',
    appVersion: label.appVersion,
    messages: {
      version: formatVersion(label.appVersion),
      [Symbol.asyncIterator]: () => {
        if (readProgress.hasEnded) {
          // A second iteration would yield no messages, and the service would mistake that for an empty state.
          const text = withFields`a snapshot is a stream, and can be read only once: recordingId=${recordingId}`;
          throw new AeronError('CLUSTER_CALL_NOT_ALLOWED', text);
        }
        return messages;
      },
    },
    checkFullyRead: () => {
      if (readProgress.position < stopPosition) {
        const details = withFields`recordingId=${recordingId} unreadLength=${stopPosition - readProgress.position}`;
        const advice = 'use "for await (const message of snapshot ?? [])" in an async onStart(cluster, snapshot)';
        throw new AeronError(
          'CLUSTER',
          withFields`onStart did not read the whole snapshot, so state would be lost: ${details}; ${advice}`,
        );
      }
    },
    close: () => replay.close(),
  };
}

function checkVersion(
  rule: AppVersionRule & ReaderVersionSettings,
  label: SnapshotLabel,
  logger: ComponentLogger,
): void {
  const { appVersion } = label;
  if (!acceptsAppVersion(rule, appVersion)) {
    throw new AeronError(
      'CLUSTER_APP_VERSION',
      withFields`the snapshot has ${incompatibleVersionText(rule, appVersion)}`,
    );
  }
  requireReadableSnapshot(label, rule, logger);
}

async function* readSnapshotMessages(
  replay: Replay,
  { recordingId, stopPosition }: RecordingRange,
  readProgress: { position: number; hasEnded: boolean },
  logProgress: (position: number) => void,
): AsyncGenerator<Message, void> {
  // Don't iterate if the snapshot has no body. Its image may be gone, and the iterator would then wait for another.
  const hasBody = readProgress.position < stopPosition;
  for await (const message of hasBody ? replay.subscription.messages({ endOnDisconnect: true }) : []) {
    readProgress.position = message.position;
    logProgress(message.position);
    yield message;
  }
  if (replay.image.position < stopPosition) {
    const details = withFields`recordingId=${recordingId} position=${replay.image.position} stopPosition=${stopPosition}`;
    throw new AeronError('SNAPSHOT_UNUSABLE', withFields`snapshot ended unexpectedly: ${details}`);
  }
  readProgress.position = stopPosition;
  readProgress.hasEnded = true;
}
