// SPDX-License-Identifier: Apache-2.0
import { DISK_OK } from '../../consensus/disk-levels.ts';
import { StorageReserve } from './storage-reserve.ts';

const nothing = (): void => undefined;

/**
 * The snapshots that a leader takes while a member reports in every second recovery probe that it is low on disk space.
 */
function snapshotCountFor(memberId: number): number {
  let count = 0;
  const dependencies = {
    config: { storageReserveBytes: 0, retentionSnapshotCount: 2 },
    counters: { clusterDiskLevel: { label: '', set: nothing, updateLabel: nothing } },
    readiness: { clear: nothing },
    membership: { memberId: 0 },
  };
  const followerDisks = [{ memberId: 1, level: DISK_OK }];
  const view = { isAppending: true, commitPosition: 0, followerDisks, voters: { ids: [0, 1, 2], quorum: 2 } };
  const reserve = new StorageReserve(dependencies as never, {
    view: view as never,
    admission: { isDiskFull: false, validatesCalls: () => true },
    trySnapshot: () => ++count > 0,
  });
  for (let step = 0; step < 10; step++) {
    reserve.onLogStateQuery(
      { type: 'LogStateQuery', correlationId: step, memberId, isStorageLow: step % 2 === 0 },
      step * 1e8,
    );
    reserve.poll(step * 1e8);
  }
  return count;
}

it('only a voter that lacks space causes snapshots, because a standby may have the key of a replica', () => {
  expect([snapshotCountFor(2), snapshotCountFor(3)]).toEqual([5, 0]);
});
