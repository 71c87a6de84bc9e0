// SPDX-License-Identifier: Apache-2.0
import type { ReportedSnapshot } from './messages.ts';
import {
  chooseIncarnation,
  findOutOfReach,
  isTurnToLeave,
  type OwnDisk,
  type PeerDisk,
  planRejoin,
} from './plan-rejoin.ts';

const SETTINGS = { memberIds: [0, 1, 2], electionTimeoutMs: 1000, leaderHeartbeatTimeoutMs: 10_000 };
const PEER: PeerDisk = {
  candidateTermId: 5,
  isRejoining: false,
  hasLostData: false,
  logStartPosition: 400,
  logLeadershipTermId: 4,
  logPosition: 900,
  snapshots: [400, 600].map((logPosition) => ({ logPosition, leadershipTermId: 3 }) as ReportedSnapshot),
};
const end = (logLeadershipTermId: number, logPosition: number) => ({ logLeadershipTermId, logPosition });

describe('the snapshots to install', () => {
  const plan = (peerCount: number, own: Partial<OwnDisk>, hasJavaMember = false) =>
    planRejoin(
      SETTINGS,
      { disks: Array(peerCount).fill(PEER), waitedMs: 0, leadershipTermId: -1, hasJavaMember },
      { kind: 'OUTDATED', logEnd: undefined, commitPosition: 0, ...own },
    );

  it.each([end(3, 300), end(2, 800)])('come from one member if they cover the log that ends at %j', (logEnd) => {
    const candidateTermId = logEnd.logLeadershipTermId;
    expect(plan(1, { logEnd })).toEqual({ isRejoining: false, candidateTermId, logPosition: 600 });
  });

  it.each<Partial<OwnDisk>>([{ logEnd: end(3, 700) }, { kind: 'LOST' }, { kind: 'EMPTY' }])(
    'need both other members otherwise: %j',
    (own) => {
      expect(plan(1, own)).toBeUndefined();
      expect(plan(2, own)).toEqual({ isRejoining: true, candidateTermId: 5, logPosition: 600 });
    },
  );

  it('never replace committed entries that the others lack', () => {
    expect(plan(2, { kind: 'DAMAGED', logEnd: end(2, 1000), commitPosition: 1000 })).toBeUndefined();
  });

  it('are the oldest ones beside a Java member', () => {
    expect(plan(2, { kind: 'EMPTY' }, true)?.logPosition).toBe(400);
  });

  const follower = { ...PEER, memberId: 1 };

  it('are needed if the other log lacks the entries or the terms after this one', () => {
    const ends = [end(3, 300), end(2, 800), end(3, 400)];
    const noLeader = { leaderMemberId: -1, leadershipTermId: -1 };
    expect(ends.map((each) => findOutOfReach([follower], each, noLeader))).toEqual([follower, follower, undefined]);
  });

  it('are not needed while the leader of the latest term has the log, although a follower has deleted it', () => {
    const leader = { ...follower, memberId: 2, logStartPosition: 0 };
    const find = (leadershipTermId: number) =>
      findOutOfReach([follower, leader], end(3, 300), { leaderMemberId: leader.memberId, leadershipTermId });
    expect([find(follower.candidateTermId), find(follower.candidateTermId - 1)]).toEqual([undefined, follower]);
  });
});

describe('the incarnation of a member with disk id 1', () => {
  it.each<[string, object, [diskId: number, incarnationId: number][], boolean, number | undefined]>([
    ['stays', { incarnationId: 7 }, [[2, 9]], false, 7],
    ['is that of the others', {}, [[2, 9]], false, 9],
    [
      'is open while the others disagree',
      {},
      [
        [2, 9],
        [4, 8],
      ],
      false,
      undefined,
    ],
    [
      'is bootstrapped by all',
      {},
      [
        [2, 0],
        [4, 0],
      ],
      false,
      7,
    ],
    ['is not bootstrapped without one of them', {}, [[2, 0]], false, undefined],
    [
      'is none beside a Java member',
      {},
      [
        [2, 0],
        [0, 0],
      ],
      true,
      0,
    ],
    [
      'is bootstrapped when that member is replaced',
      { incarnationId: 0 },
      [
        [2, 0],
        [4, 0],
      ],
      true,
      7,
    ],
  ])('%s', (_, own, peers, hasJavaMember, expected) => {
    const disks = peers.map(([diskId, incarnationId]) => ({ diskId, incarnationId }));
    expect(chooseIncarnation({ diskId: 1, ...own }, 3, { disks, hasJavaMember })).toBe(expected);
  });
});

it('members that want a repair never ask at the same time, and each gets a turn', () => {
  const turns = Array.from({ length: 90 }, (_, step) =>
    [0, 1, 2].filter((index) => [0, 1000].some((laterMs) => isTurnToLeave(index, 3, 100 * step + laterMs))),
  );
  expect(turns.filter(({ length }) => length > 1)).toEqual([]);
  expect(new Set(turns.flat()).size).toBe(3);
});
