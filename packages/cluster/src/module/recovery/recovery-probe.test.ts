// SPDX-License-Identifier: Apache-2.0
import { DISK_OK } from '../../consensus/disk-levels.ts';
import { RecoveryProbe } from './recovery-probe.ts';

it('a standby, which may have only the key of a replica, cannot respond to a recovery probe in place of a voter', () => {
  const dependencies = {
    config: { clusterMemberId: 0, electionStatusIntervalNs: 1e8, electionTimeoutNs: 1e9 },
    counters: { diskLevel: { get: () => DISK_OK } },
    memberFiles: { record: {} },
    platform: { host: { randomInt32: () => 7 }, clock: { nanoTime: () => 0 } },
    membership: { configuration: { changeTermId: 0 }, voters: { otherIds: [1, 2] } },
  };
  const recoveryProbe = new RecoveryProbe(dependencies as never, { send: () => undefined } as never);
  // The message of a Java member needs no correlation id.
  const canvass = (followerMemberId: number): void =>
    recoveryProbe.onMessage({
      type: 'CanvassPosition',
      followerMemberId,
      leadershipTermId: 0,
      logLeadershipTermId: 0,
      logPosition: 0,
      protocolVersion: 0,
    });
  const task = recoveryProbe.queryMembers();
  task.next();
  canvass(3);
  canvass(1);
  expect(task.next().done).toBe(false);
  canvass(2);
  expect(task.next().value).toMatchObject([{ memberId: 1 }, { memberId: 2 }]);
});
