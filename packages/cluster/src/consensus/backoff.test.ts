// SPDX-License-Identifier: Apache-2.0
import { ElectionBackoff, maxBallotDurationMs } from './backoff.ts';
import type { ConsensusSettings } from './member-setup.ts';

/** The timeouts of the first six ballots, each of which expires. */
function ballotTimeoutsMs(leaderHeartbeatTimeoutMs: number, syncMs: number) {
  const settings = { electionTimeoutMs: 1000, leaderHeartbeatTimeoutMs } as ConsensusSettings;
  const backoff = new ElectionBackoff(settings);
  backoff.onSyncTimed(syncMs);
  const timeoutsMs = Array.from({ length: 6 }, () => {
    const { ballotTimeoutMs } = backoff;
    backoff.onBallotExpired();
    return ballotTimeoutMs;
  });
  return { backoff, timeoutsMs, limitMs: maxBallotDurationMs(settings) };
}

it('a ballot ends before a member that has lost its disk votes again, however slow the disks are', () => {
  for (const heartbeatTimeoutMs of [500, 9000, 10_000, 60_000]) {
    for (const syncMs of [0, 1, 250, 2000, 600_000]) {
      const { timeoutsMs, limitMs } = ballotTimeoutsMs(heartbeatTimeoutMs, syncMs);
      expect(Math.max(...timeoutsMs)).toBeLessThan(limitMs);
    }
  }
});

it.each([
  [500, 0, [1000, 1000, 2000, 4000, 8000, 8000]],
  [500, 2000, [1500, 1500, 2500, 4500, 8000, 8000]],
  [60_000, 100, [1400, 1400, 2400, 4400, 8400, 8400]],
  [60_000, 60_000, Array(6).fill(59_000)],
])('with a heartbeat timeout of %i ms and syncs of %i ms, ballots get %j ms', (timeoutMs, syncMs, expected) => {
  expect(ballotTimeoutsMs(timeoutMs, syncMs).timeoutsMs).toEqual(expected);
});

it('waits for no sync longer than the heartbeat timeout', () => {
  expect([400, 600].map((syncMs) => ballotTimeoutsMs(500, syncMs).backoff.syncMs)).toEqual([400, 500]);
});
