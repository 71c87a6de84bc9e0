// SPDX-License-Identifier: Apache-2.0
import type { ReportedSnapshot } from './messages.ts';
import {
  canDeleteDataBeforeCopy,
  canStartRepair,
  chooseIncarnation,
  findPeerThatPurgedLog,
  isRepairSlot,
  type LocalLogState,
  type PeerLogState,
  type ProbeResult,
  planRejoin,
  seededIncarnation,
} from './plan-rejoin.ts';

const SETTINGS = { memberIds: [0, 1, 2], electionTimeoutMs: 1000, leaderHeartbeatTimeoutMs: 10_000 };
const PEER: PeerLogState = {
  candidateTermId: 5,
  isRejoining: false,
  hasLostData: false,
  logStartPosition: 400,
  logLeadershipTermId: 4,
  logPosition: 900,
  snapshots: [400, 600].map((logPosition) => ({ logPosition, leadershipTermId: 3 }) as ReportedSnapshot),
};
const end = (logLeadershipTermId: number, logPosition: number) => ({ logLeadershipTermId, logPosition });

it('a cluster in which a member has stored a term is not new, even if all logs are empty', () => {
  const isRejoining = (termId: number) => {
    const disks = [termId, -1].map((id) => ({ ...PEER, ...end(id, 0), logStartPosition: 0, snapshots: [] }));
    return planRejoin(SETTINGS, { probeReplies: disks, waitedMs: 0, leadershipTermId: -1, hasJavaMember: false })
      ?.isRejoining;
  };
  expect([-1, 0].map(isRejoining)).toEqual([false, true]);
});

describe('the snapshots to install', () => {
  const plan = (peerCount: number, own: Partial<LocalLogState>, hasJavaMember = false) =>
    planRejoin(
      SETTINGS,
      { probeReplies: Array(peerCount).fill(PEER), waitedMs: 0, leadershipTermId: -1, hasJavaMember },
      { kind: 'OUTDATED', logEnd: undefined, commitPosition: 0, ...own },
    );

  it.each([end(3, 300), end(3, 600), end(2, 800)])(
    'come from one member if they cover the log that ends at %j',
    (logEnd) => {
      const candidateTermId = logEnd.logLeadershipTermId;
      expect(plan(1, { logEnd, commitPosition: Math.min(600, logEnd.logPosition) })).toEqual({
        isRejoining: false,
        candidateTermId,
        logPosition: 600,
      });
    },
  );

  it.each<Partial<LocalLogState>>([{ logEnd: end(3, 700) }, { kind: 'LOST' }, { kind: 'EMPTY' }])(
    'need both other members otherwise: %j',
    (own) => {
      expect(plan(1, own)).toBeUndefined();
      expect(plan(2, own)).toEqual({ isRejoining: true, candidateTermId: 5, logPosition: 600 });
    },
  );

  it('never replace committed entries that the others are missing', () => {
    expect(plan(2, { kind: 'CORRUPT', logEnd: end(2, 1000), commitPosition: 1000 })).toBeUndefined();
  });

  it('are the oldest ones beside a Java member', () => {
    expect(plan(2, { kind: 'EMPTY' }, true)?.logPosition).toBe(400);
  });

  const follower = { ...PEER, memberId: 1 };

  it('are needed if the other log lacks the entries or the terms after this one', () => {
    const ends = [end(3, 300), end(2, 800), end(3, 400)];
    const noLeader = { leaderMemberId: -1, leadershipTermId: -1 };
    expect(findPeerThatPurgedLog([{ ...follower, logStartPosition: 0 }], end(2, 300), noLeader)).toBeUndefined();
    expect(ends.map((each) => findPeerThatPurgedLog([follower], each, noLeader))).toEqual([
      follower,
      follower,
      undefined,
    ]);
  });

  it('are not needed while the leader of the latest term has the log, although a follower has deleted it', () => {
    const leader = { ...follower, memberId: 2, candidateTermId: 4, logStartPosition: 0 };
    const find = (leadershipTermId: number) =>
      findPeerThatPurgedLog([follower, leader], end(3, 300), { leaderMemberId: leader.memberId, leadershipTermId });
    expect([find(follower.candidateTermId), find(follower.candidateTermId - 1)]).toEqual([undefined, follower]);
  });
});

describe('a member that may have lost votes and entries', () => {
  const FIVE = { ...SETTINGS, memberIds: [0, 1, 2, 3, 4] };
  const REJOINING = { ...PEER, isRejoining: true };
  const NEW = { ...PEER, ...end(-1, 0), candidateTermId: -1, logStartPosition: 0, snapshots: [] };
  const LOST: LocalLogState = { kind: 'LOST', logEnd: undefined, commitPosition: 0 };
  const CORRUPT: LocalLogState = { kind: 'CORRUPT', logEnd: end(4, 900), commitPosition: 900 };
  const received = (disks: PeerLogState[], more: Partial<ProbeResult> = {}): ProbeResult => ({
    probeReplies: disks,
    waitedMs: 60_000,
    leadershipTermId: -1,
    hasJavaMember: false,
    ...more,
  });
  const snapshotsAt = (...positions: number[]) =>
    positions.map((logPosition) => ({ logPosition, leadershipTermId: logPosition / 100 }) as ReportedSnapshot);

  it.each([
    [1000, 10_000],
    [2000, 18_000],
  ])(
    'waits for all others during the longest ballot: a timeout of %i ms makes that %i ms',
    (electionTimeoutMs, maxMs) => {
      const plan = (waitedMs: number) =>
        planRejoin({ ...FIVE, electionTimeoutMs }, received([PEER, PEER, PEER], { waitedMs }));
      expect([plan(maxMs - 1), plan(maxMs)?.isRejoining]).toEqual([undefined, true]);
    },
  );

  it('then needs an intact member of each possible quorum', () => {
    expect(planRejoin(SETTINGS, received([PEER]))).toBeUndefined();
    expect(planRejoin(FIVE, received([PEER, PEER, REJOINING]))).toBeUndefined();
  });

  it('acts as if it had voted in the latest term that any member reports', () => {
    const disks = [PEER, { ...PEER, candidateTermId: 7 }];
    const plans = [6, 8].map((leadershipTermId) => planRejoin(SETTINGS, received(disks, { leadershipTermId })));
    expect(plans).toMatchObject([{ candidateTermId: 7 }, { candidateTermId: 8 }]);
  });

  it('treats the cluster as new only if all members respond, and nothing shows an earlier log', () => {
    expect(planRejoin(FIVE, received([NEW, NEW, NEW]))).toBeUndefined();
    expect(planRejoin(SETTINGS, received([NEW, NEW]))).toEqual({
      isRejoining: false,
      candidateTermId: -1,
      logPosition: 0,
    });
    const plans = [
      planRejoin(SETTINGS, received([NEW, NEW]), LOST),
      planRejoin(SETTINGS, received([NEW, NEW], { leadershipTermId: 0 })),
      planRejoin(SETTINGS, received([NEW, { ...NEW, logPosition: 32, isRejoining: true }])),
      planRejoin(SETTINGS, received([NEW, { ...NEW, hasLostData: true }])),
    ];
    expect(plans.map((plan) => plan?.isRejoining)).toEqual([true, true, true, true]);
  });

  it('keeps its log until an intact member has all that it may have acknowledged', () => {
    const disks = [PEER, { ...PEER, logPosition: 700 }, REJOINING, REJOINING];
    const plan = (own: LocalLogState) => planRejoin(FIVE, received(disks, { leadershipTermId: 4 }), own)?.logPosition;
    expect([LOST, { ...CORRUPT, logEnd: end(4, 932) }, CORRUPT].map(plan)).toEqual([undefined, undefined, 600]);
  });

  it('relies on a leader beside Java members, which never respond', () => {
    const plan = (leadershipTermId: number) =>
      planRejoin(SETTINGS, received([], { hasJavaMember: true, leadershipTermId }), LOST);
    expect([plan(-1), plan(4)?.candidateTermId]).toEqual([undefined, 4]);
  });

  it('discards a usable disk only if a quorum of the others, or all of them, are intact', () => {
    expect(planRejoin(SETTINGS, received([PEER, REJOINING]), { ...CORRUPT, kind: 'OUTDATED' })).toBeUndefined();
    expect([canStartRepair(2, [PEER]), canStartRepair(5, [PEER, PEER, PEER])]).toEqual([true, true]);
  });

  it('installs only snapshots from which the logs of all others continue', () => {
    expect(planRejoin(SETTINGS, received([PEER, { ...PEER, logStartPosition: 700 }]))).toBeUndefined();
  });

  it('compares its log with the snapshots that it installs, and with no others', () => {
    const disks = [{ ...PEER, logStartPosition: 0, snapshots: snapshotsAt(400, 600, 200) }];
    const plan = (hasJavaMember: boolean) =>
      planRejoin(SETTINGS, received(disks, { hasJavaMember }), { ...LOST, logEnd: end(hasJavaMember ? 3 : 5, 700) });
    expect([plan(false), plan(true)]).toMatchObject([
      { logPosition: 600, isRejoining: false },
      { logPosition: 0, isRejoining: true },
    ]);
  });

  it.each<[PeerLogState, LocalLogState, boolean]>([
    [PEER, CORRUPT, true],
    [{ ...PEER, logPosition: 868 }, CORRUPT, false],
    [{ ...PEER, logPosition: 568 }, LOST, false],
    [REJOINING, { ...LOST, logEnd: end(3, 600) }, false],
    [REJOINING, { ...LOST, logEnd: end(3, 568) }, true],
  ])(
    'deletes its data before the copy only if a majority without it has all commits: case %#',
    (other, own, expected) => {
      const plan = { isRejoining: true, candidateTermId: 5, logPosition: 600 };
      expect(canDeleteDataBeforeCopy(SETTINGS, received([PEER, other]), own, plan)).toBe(expected);
    },
  );
});

it('a log that is seeded from snapshots gets another incarnation, if it had one', () => {
  expect([undefined, 0, 7, 2 ** 48 - 641].map((id) => seededIncarnation(id, 640))).toEqual([undefined, 0, 648, 1]);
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
    expect(chooseIncarnation({ diskId: 1, ...own }, 3, { probeReplies: disks, hasJavaMember })).toBe(expected);
  });
});

it('members that need a repair never request it at the same time, and each gets a slot', () => {
  const turns = Array.from({ length: 90 }, (_, step) =>
    [0, 1, 2].filter((index) => [0, 1000].some((laterMs) => isRepairSlot(index, 3, 100 * step + laterMs))),
  );
  expect(turns.filter(({ length }) => length > 1)).toEqual([]);
  expect(new Set(turns.flat()).size).toBe(3);
});
