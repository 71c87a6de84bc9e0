// SPDX-License-Identifier: Apache-2.0
import { SnapshotSchedule } from './take-snapshot.ts';

it('lets a slow disk idle between the snapshots that the replay time requires', () => {
  const config = { snapshotLogBytes: 0, snapshotIntervalNs: 0, snapshotReplayTimeNs: 4e9 };
  const dependencies = { config, clusterClock: { time: () => 0 }, recordingLog: { snapshots: [], terms: [] } };
  const busyServices = { totalNs: (name: string) => (name === 'CONTAINER_REPLAY_TIME' ? 5e9 : 0) };
  const view = { isAppending: true, commitPosition: 0 };
  const startSeconds: number[] = [];
  let second = 0;
  const schedule = new SnapshotSchedule(dependencies as never, view as never, () => startSeconds.push(second) > 0);
  for (; second < 50; second++) {
    view.commitPosition += 1024;
    const isStoring = startSeconds.some((start) => second <= start + 10);
    schedule.poll(second * 1e9, busyServices as never, isStoring);
  }
  expect(startSeconds).toEqual([0, 20, 40]);
});
