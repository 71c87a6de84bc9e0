// SPDX-License-Identifier: Apache-2.0
/** The snapshots that standby nodes take for this member: their announcement, and their copy. */

import type { ArchiveSession } from '@aeron/archive/low-level';
import { AeronError, type Task, toError } from '@aeron/core/internal';
import type { RecordingLogEntry } from '../../files/recording-log-entry.ts';
import { standbyCandidates } from '../../files/recording-log-entry.ts';
import { type CopySource, copySnapshots, sourceAt } from '../../recordings/replicate.ts';
import { logEvent } from '../base/member-events.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';

const MAX_WAITING = 64;
/** An endpoint becomes part of a channel, so it must not contain further parameters. */
const ENDPOINT = /^[\w.:%[\]-]{1,255}:\d{1,5}$/;

type StandbySnapshot = Omit<RecordingLogEntry, 'type' | 'isValid'>;

interface Notification {
  readonly snapshots: readonly StandbySnapshot[];
  /** Undefined until the position is committed. */
  dueNs: number | undefined;
}

/**
 * Snapshots that standby nodes have announced. They enter the recording log once this member has committed their
 * position.
 */
export class StandbyNotifications {
  readonly #dependencies: ModuleDependencies;
  readonly #waiting = new Set<Notification>();

  constructor(dependencies: ModuleDependencies) {
    this.#dependencies = dependencies;
  }

  /** @returns the reason for a refusal; undefined if the notification is accepted. */
  add(snapshots: readonly StandbySnapshot[]): string | undefined {
    if (!this.#dependencies.config.acceptStandbySnapshots) {
      return 'Not configured to accept StandbySnapshot';
    }
    if (snapshots.length === 0 || !snapshots.every(isWellFormed)) {
      return 'invalid StandbySnapshot: each entry needs a recording id, a term, positions and an endpoint host:port';
    }
    if (this.#waiting.size >= MAX_WAITING) {
      return `too many standby snapshots are waiting: max=${MAX_WAITING}`;
    }
    this.#waiting.add({ snapshots, dueNs: undefined });
    return undefined;
  }

  poll(commitPosition: number, nowNs: number): void {
    for (const notification of this.#waiting) {
      if (notification.snapshots.every(({ logPosition }) => logPosition <= commitPosition)) {
        notification.dueNs ??= nowNs + this.#dependencies.config.standbySnapshotNotificationProcessingDelayNs;
        if (nowNs >= notification.dueNs) {
          this.#waiting.delete(notification);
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
    recordingLog.sync();
    counters.standbySnapshots?.increment();
  }
}

function isWellFormed(snapshot: StandbySnapshot): boolean {
  const { recordingId, leadershipTermId, termBaseLogPosition, logPosition, archiveEndpoint } = snapshot;
  const numbers = [recordingId, leadershipTermId, termBaseLogPosition, logPosition];
  return numbers.every((value) => Number.isSafeInteger(value) && value >= 0) && ENDPOINT.test(archiveEndpoint);
}

/**
 * Copies the newest snapshots that a standby has announced, and makes them snapshots of this member. A standby that
 * fails is reported and skipped.
 *
 * @source aeron-cluster/StandbySnapshotReplicator
 */
export function* fetchStandbySnapshots(dependencies: ModuleDependencies, archive: ArchiveSession): Task<void> {
  const { config, counters, onError, recordingLog } = dependencies;
  for (const set of config.acceptStandbySnapshots ? standbyCandidates(recordingLog.entries, config.serviceCount) : []) {
    const [{ archiveEndpoint }] = set;
    let copies: RecordingLogEntry[];
    try {
      const source = standbySource(dependencies, archive, archiveEndpoint);
      copies = yield* copySnapshots(archive, source, set, dependencies.memberFiles);
    } catch (cause) {
      const text = `standby snapshots can't be copied: archiveEndpoint=${archiveEndpoint}: ${toError(cause).message}`;
      onError(new AeronError('CLUSTER', text, { category: 'WARN', cause }));
      continue;
    }
    for (const copy of copies.reverse()) {
      recordingLog.appendSnapshot(copy);
    }
    recordingLog.sync();
    counters.snapshotCount.increment();
    return;
  }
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
