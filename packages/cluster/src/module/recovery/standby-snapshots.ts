// SPDX-License-Identifier: Apache-2.0
/** Receives the announcements of snapshots that standby nodes have taken, and copies those snapshots to this member. */

import type { ArchiveSession } from '@aeron/archive/low-level';
import { AeronError, ignoreErrorCode, type Task, toError, until, withFields } from '@aeron/core/internal';
import type { RecordingLogEntry } from '../../files/recording-log-entry.ts';
import { latestSnapshots, standbyCandidates } from '../../files/recording-log-entry.ts';
import { FileCopier } from '../../recordings/copy-files.ts';
import { ArchiveFileSource } from '../../recordings/file-sources.ts';
import { type CopySource, copySnapshots, sourceAt } from '../../recordings/replicate.ts';
import { readFileLists } from '../../recordings/snapshot-format.ts';
import { logEvent } from '../base/member-events.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';

const MAX_PENDING_NOTIFICATIONS = 64;
/** How often and how many times to check for a service's files. A running service flushes them only every 2 s. */
const FILE_CHECK_INTERVAL_NS = 1e9;
const MAX_FILE_CHECK_COUNT = 10;
/** An endpoint is inserted into a channel URI, so it must not be able to inject further URI parameters. */
const ENDPOINT_PATTERN = /^[\w.:%[\]-]{1,255}:\d{1,5}$/;

type StandbySnapshot = Omit<RecordingLogEntry, 'type' | 'isValid'>;

interface Notification {
  readonly snapshots: readonly StandbySnapshot[];
  /** When to add the snapshots to the recording log. Undefined until their log position is committed. */
  dueNs: number | undefined;
}

/** The announced standby snapshots. Each enters the recording log once this member has committed its position. */
export class StandbyNotifications {
  readonly #dependencies: ModuleDependencies;
  readonly #pendingNotifications = new Set<Notification>();

  constructor(dependencies: ModuleDependencies) {
    this.#dependencies = dependencies;
  }

  /** Queues a notification. @returns the reason if it is rejected, otherwise undefined. */
  add(snapshots: readonly StandbySnapshot[]): string | undefined {
    if (!this.#dependencies.config.acceptStandbySnapshots) {
      return 'Not configured to accept StandbySnapshot: aeron.cluster.accept.standby.snapshots is false';
    }
    if (snapshots.length === 0 || !snapshots.every(isWellFormed)) {
      return 'invalid StandbySnapshot: each entry needs a recording id, a term, positions and an endpoint host:port';
    }
    if (this.#pendingNotifications.size >= MAX_PENDING_NOTIFICATIONS) {
      return `too many standby snapshots are pending: max=${MAX_PENDING_NOTIFICATIONS}`;
    }
    this.#pendingNotifications.add({ snapshots, dueNs: undefined });
    return undefined;
  }

  poll(commitPosition: number, nowNs: number): void {
    for (const notification of this.#pendingNotifications) {
      if (notification.snapshots.every(({ logPosition }) => logPosition <= commitPosition)) {
        notification.dueNs ??= nowNs + this.#dependencies.config.standbySnapshotNotificationProcessingDelayNs;
        if (nowNs >= notification.dueNs) {
          this.#pendingNotifications.delete(notification);
          this.#store(notification.snapshots);
        }
      }
    }
  }

  #store(snapshots: readonly StandbySnapshot[]): void {
    const { counters, recordingLog } = this.#dependencies;
    for (const snapshot of snapshots) {
      logEvent(this.#dependencies, 'STANDBY_SNAPSHOT_NOTIFICATION', snapshot);
      recordingLog.appendStandbySnapshot(snapshot);
    }
    this.#dependencies.memberFiles.changeWithOneSync({});
    counters.standbySnapshots?.increment();
  }
}

function isWellFormed(snapshot: StandbySnapshot): boolean {
  const { recordingId, leadershipTermId, termBaseLogPosition, logPosition, archiveEndpoint } = snapshot;
  const numbers = [recordingId, leadershipTermId, termBaseLogPosition, logPosition];
  return numbers.every((value) => Number.isSafeInteger(value) && value >= 0) && ENDPOINT_PATTERN.test(archiveEndpoint);
}

/**
 * Copies the newest snapshots that a standby announced, and makes them snapshots of this member. A standby that fails
 * is reported and skipped.
 *
 * @param isStarting whether the services have yet to load their snapshots.
 * @source aeron-cluster/StandbySnapshotReplicator
 */
export function* fetchStandbySnapshots(
  dependencies: ModuleDependencies,
  archive: ArchiveSession,
  isStarting = false,
): Task<void> {
  const { config, counters, onError, recordingLog } = dependencies;
  for (const set of config.acceptStandbySnapshots ? standbyCandidates(recordingLog.entries, config.serviceCount) : []) {
    const [{ archiveEndpoint }] = set;
    let copies: RecordingLogEntry[];
    try {
      const source = standbySource(dependencies, archive, archiveEndpoint);
      copies = yield* copySnapshots(archive, source, set, dependencies.memberFiles);
      yield* ensureServiceFiles(dependencies, archive, copies, isStarting ? source : undefined);
    } catch (cause) {
      const text = withFields`failed to copy standby snapshots: archiveEndpoint=${archiveEndpoint}: ${toError(cause).message}`;
      onError(new AeronError('COPY_FAILED', text, { cause }));
      continue;
    }
    for (const copy of copies.reverse()) {
      recordingLog.appendSnapshot(copy);
    }
    yield* dependencies.memberFiles.storeInBackground();
    counters.snapshotCount.increment();
    return;
  }
}

/**
 * Makes sure that the member has the service files that a set of snapshots lists.
 *
 * @param source where to copy the files from; undefined while the services run. Running services write the same bytes
 * themselves, so the member only waits for those bytes and syncs them.
 */
function* ensureServiceFiles(
  { config, platform, recordingLog }: ModuleDependencies,
  archive: ArchiveSession,
  set: readonly RecordingLogEntry[],
  source: CopySource | undefined,
): Task<void> {
  const wantedLists = yield* readFileLists(archive, config, set);
  if (wantedLists.every(({ length }) => length === 0)) {
    return;
  }
  const storedLists = yield* readFileLists(archive, config, latestSnapshots(recordingLog.entries) ?? []);
  const copier = new FileCopier(platform, config.servicesDirectoryName, storedLists);
  for (let count = 0; source === undefined && count < MAX_FILE_CHECK_COUNT; count++) {
    if ((yield* ignoreErrorCode('SNAPSHOT_UNUSABLE', copier.copy(wantedLists, []))) !== undefined) {
      return;
    }
    const endNs = platform.clock.nanoTime() + FILE_CHECK_INTERVAL_NS;
    yield* until('AWAIT_FILES', () => platform.clock.nanoTime() >= endNs || undefined);
  }
  yield* copier.copy(
    wantedLists,
    source === undefined ? [] : [new ArchiveFileSource(archive, source, config.clusterId)],
  );
}

function standbySource(dependencies: ModuleDependencies, archive: ArchiveSession, endpoint: string): CopySource {
  const source = sourceAt(dependencies.config, archive, endpoint);
  return {
    ...source,
    onEnded: (copy) =>
      logEvent(dependencies, 'REPLICATION_ENDED', {
        ...copy,
        purpose: 'STANDBY_SNAPSHOT',
        channel: source.controlChannel,
      }),
  };
}
