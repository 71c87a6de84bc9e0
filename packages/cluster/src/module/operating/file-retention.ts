// SPDX-License-Identifier: Apache-2.0
/**
 * Decides when the files that the services have deleted are removed from the disk. A file can be removed once no
 * retained snapshot lists it. The leader takes the snapshots that are needed for that, even in an idle cluster. See
 * docs/internals/recovery.md#service-files.
 */

import { DISK_OK } from '../../consensus/disk-levels.ts';
import type { LogDependencies } from '../log/log-dependencies.ts';
import type { StorageReserve } from './storage-reserve.ts';

const CHECK_INTERVAL_NS = 250e6;
/** While deleted files await removal, the leader takes a snapshot if there has been none for this long. */
const SNAPSHOT_INTERVAL_NS = 300e9;
/** On low disk space, a snapshot request waits this long if it is a retry or only a minority of members is affected. */
const LOW_DISK_RETRY_NS = 5e9;

export class FileRetention {
  readonly #dependencies: LogDependencies;
  readonly #trySnapshot: () => boolean;
  #nextCheckNs = Number.NEGATIVE_INFINITY;
  /** The wait for a snapshot newer than `snapshotPosition`. `sinceNs` is its start, or the last snapshot request. */
  #snapshotWait:
    | { readonly snapshotPosition: number; readonly sinceNs: number; readonly hasRequested: boolean }
    | undefined;

  /** @param trySnapshot returns false if the member is not the leader, or is busy. */
  constructor(dependencies: LogDependencies, trySnapshot: () => boolean) {
    this.#dependencies = dependencies;
    this.#trySnapshot = trySnapshot;
  }

  /** Lets the services remove their deleted files, or requests the snapshot that allows it. Call it while any exist. */
  poll(nowNs: number, reserve: StorageReserve): void {
    const { config, memberFiles, recordingLog, serviceLink } = this.#dependencies;
    // Remove no file while recording.log is being synced. After a power failure, recording.log could again list a
    // purged snapshot that needs the file.
    if (nowNs < this.#nextCheckNs || memberFiles.isStoring) {
      return;
    }
    this.#nextCheckNs = nowNs + CHECK_INTERVAL_NS;
    const deletedPosition = Math.min(...serviceLink.deletedFilePositions.values());
    const snapshotPositions = [...new Set(recordingLog.snapshots.map(({ logPosition }) => logPosition))];
    const oldestPosition = Math.min(...snapshotPositions);
    if (snapshotPositions.length > 0 && oldestPosition >= deletedPosition) {
      serviceLink.send('ReleaseFiles', { logPosition: oldestPosition }); // if the send fails, the next check retries it
    } else if (
      snapshotPositions.filter((position) => position >= deletedPosition).length < config.retentionSnapshotCount
    ) {
      this.#requestSnapshot(nowNs, Math.max(0, ...snapshotPositions), reserve);
    }
  }

  #requestSnapshot(nowNs: number, snapshotPosition: number, reserve: StorageReserve): void {
    if (this.#snapshotWait?.snapshotPosition !== snapshotPosition) {
      this.#snapshotWait = { snapshotPosition, sinceNs: nowNs, hasRequested: false };
    }
    const lowDiskWaitNs = this.#snapshotWait.hasRequested ? LOW_DISK_RETRY_NS : 0;
    const baseWaitNs = reserve.lowMemberIds.length > 0 ? LOW_DISK_RETRY_NS : SNAPSHOT_INTERVAL_NS;
    const isDiskLow = reserve.isNearReserve || reserve.clusterLevel !== DISK_OK;
    if (nowNs - this.#snapshotWait.sinceNs >= (isDiskLow ? lowDiskWaitNs : baseWaitNs) && this.#trySnapshot()) {
      this.#snapshotWait = { snapshotPosition, sinceNs: nowNs, hasRequested: true };
    }
  }
}
