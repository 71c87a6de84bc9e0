// SPDX-License-Identifier: Apache-2.0
import { DISK_EXHAUSTED, DISK_LOW, DISK_OK, diskLevelOf, majorityDiskLevel } from './disk-levels.ts';
import { canDeleteDataBeforeCopy } from './plan-rejoin.ts';

it.each([
  [1600, DISK_OK, DISK_OK],
  [1599, DISK_OK, DISK_LOW],
  [1610, DISK_LOW, DISK_LOW],
  [1625, DISK_LOW, DISK_OK],
  [99, DISK_LOW, DISK_EXHAUSTED],
  [102, DISK_EXHAUSTED, DISK_LOW],
] as const)('with %i of 1600 bytes, the level %i becomes %i', (usableBytes, previous, expected) => {
  expect(diskLevelOf(usableBytes, 1600, previous)).toBe(expected);
});

it.each([
  [[DISK_OK, DISK_EXHAUSTED, DISK_OK], DISK_OK],
  [[DISK_OK, DISK_EXHAUSTED, DISK_LOW], DISK_LOW],
  [[DISK_OK, DISK_LOW], DISK_LOW],
  [[DISK_LOW], undefined],
] as const)('if %j of three members record, the cluster has the level %s', (levels, expected) => {
  const disks = levels.map((level, memberId) => ({ memberId, level }));
  expect(majorityDiskLevel(disks, 2)).toBe(expected);
});

it.each([
  ['the snapshots are beyond its log', 90, [200], true],
  ['both others have all that it knows to be committed', 150, [200, 150], true],
  ['it may have one of only two copies', 100, [200], false],
  ['one of the others is behind', 150, [200, 120], false],
])('whether a repair may delete first, if %s', (_, endPosition, otherPositions, expected) => {
  const settings = { memberIds: [0, 1, 2], electionTimeoutMs: 1, leaderHeartbeatTimeoutMs: 1 };
  const disk = { logLeadershipTermId: 0, candidateTermId: 0, hasLostData: false, isRejoining: false };
  const disks = otherPositions.map((logPosition) => ({ ...disk, logPosition, logStartPosition: 0, snapshots: [] }));
  const probeResult = { probeReplies: disks, waitedMs: 0, leadershipTermId: 0, hasJavaMember: false };
  const logEnd = { logLeadershipTermId: 0, logPosition: endPosition };
  const plan = { isRejoining: false, candidateTermId: 0, logPosition: 100 };
  const own = { kind: 'OUTDATED', logEnd, commitPosition: endPosition } as const;
  expect(canDeleteDataBeforeCopy(settings, probeResult, own, plan)).toBe(expected);
});
