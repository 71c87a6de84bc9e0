// SPDX-License-Identifier: Apache-2.0
/**
 * Snapshots that standby nodes have announced. They enter the recording log once this member has committed their
 * position.
 */
import type { RecordingLogEntry } from '../../files/recording-log-entry.ts';
import { logEvent } from '../events/member-events.ts';
import type { ModuleDependencies } from '../module-dependencies.ts';

const MAX_WAITING = 64;
/** An endpoint becomes part of a channel, so it must not contain further parameters. */
const ENDPOINT = /^[\w.:%[\]-]{1,255}:\d{1,5}$/;

type StandbySnapshot = Omit<RecordingLogEntry, 'type' | 'isValid'>;

interface Notification {
  readonly snapshots: readonly StandbySnapshot[];
  /** Undefined until the position is committed. */
  dueNs: number | undefined;
}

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
