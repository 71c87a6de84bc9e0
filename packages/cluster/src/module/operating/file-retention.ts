// SPDX-License-Identifier: Apache-2.0
/**
 * Decides when the files that the services have deleted leave the disk: when no kept snapshot names them. The leader
 * takes the snapshots that this needs, also in a quiet cluster. See ADR 237.
 */

import { DISK_OK } from '../../consensus/disk-levels.ts';
import type { LogDependencies } from '../log/log-dependencies.ts';
import type { StorageReserve } from './storage-reserve.ts';

const CHECK_INTERVAL_NS = 250e6;
/** While deleted files wait, the leader takes a snapshot after this time without one. */
const SNAPSHOT_INTERVAL_NS = 300e9;
/** At low disks it takes them at once. It waits this long after one has failed, or if only a minority lacks room. */
const LOW_DISK_RETRY_NS = 5e9;

export class FileRetention {
  readonly #dependencies: LogDependencies;
  readonly #trySnapshot: () => boolean;
  #checkAtNs = Number.NEGATIVE_INFINITY;
  /**
   * The position of the newest snapshot, and when this member first saw files wait after it, or asked for another one.
   */
  #waiting: { readonly snapshotPosition: number; readonly sinceNs: number; readonly hasAsked: boolean } | undefined;

  /** @param trySnapshot returns false if the member does not lead, or is busy. */
  constructor(dependencies: LogDependencies, trySnapshot: () => boolean) {
    this.#dependencies = dependencies;
    this.#trySnapshot = trySnapshot;
  }

  /** Call it while a service has deleted files on the disk. */
  poll(nowNs: number, reserve: StorageReserve): void {
    const { config, memberFiles, recordingLog, serviceLink } = this.#dependencies;
    // A power cut could still bring back a snapshot that is being purged.
    if (nowNs < this.#checkAtNs || memberFiles.isStoring) {
      return;
    }
    this.#checkAtNs = nowNs + CHECK_INTERVAL_NS;
    const deletedPosition = Math.min(...serviceLink.deletedFilePositions.values());
    const positions = [...new Set(recordingLog.snapshots.map(({ logPosition }) => logPosition))];
    const oldestPosition = Math.min(...positions);
    if (positions.length > 0 && oldestPosition >= deletedPosition) {
      serviceLink.send('ReleaseFiles', { logPosition: oldestPosition }); // the next check repeats it if it is needed
    } else if (positions.filter((position) => position >= deletedPosition).length < config.retentionSnapshotCount) {
      this.#askForSnapshot(nowNs, Math.max(0, ...positions), reserve);
    }
  }

  #askForSnapshot(nowNs: number, snapshotPosition: number, reserve: StorageReserve): void {
    if (this.#waiting?.snapshotPosition !== snapshotPosition) {
      this.#waiting = { snapshotPosition, sinceNs: nowNs, hasAsked: false };
    }
    const lowDiskWaitNs = this.#waiting.hasAsked ? LOW_DISK_RETRY_NS : 0;
    const usualWaitNs = reserve.lowMemberIds.length > 0 ? LOW_DISK_RETRY_NS : SNAPSHOT_INTERVAL_NS;
    const isDiskLow = reserve.isNear || reserve.clusterLevel !== DISK_OK;
    if (nowNs - this.#waiting.sinceNs >= (isDiskLow ? lowDiskWaitNs : usualWaitNs) && this.#trySnapshot()) {
      this.#waiting = { snapshotPosition, sinceNs: nowNs, hasAsked: true };
    }
  }
}
