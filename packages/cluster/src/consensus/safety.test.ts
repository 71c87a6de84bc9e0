// SPDX-License-Identifier: Apache-2.0
/**
 * One test for each rule of docs/internals/consensus.md#why-it-is-safe, in the order of that text.
 * `npm run mutation -- consensus` checks that the tests notice a broken rule.
 */
import {
  appendPosition,
  canvass,
  commitPosition,
  configurationOf,
  LOG_POSITION as END,
  MemberHarness,
  newLeadershipTerm,
  newLeadershipTermFor,
  requestVote,
  SETTINGS,
  vote,
} from '../testing/member-harness.ts';
import type { Input } from './inputs.ts';
import { quorumSize } from './quorum.ts';

const BALLOT_MS = SETTINGS.electionTimeoutMs;
const FIVE_VOTERS = { configuration: configurationOf(5) };
/** The entries of term 2 are not known to be committed. */
const UNCOMMITTED = { commitPosition: 320 };
/** The leader of term 5 has a term 3, which the member must copy. */
const MISSED_TERM = { ...newLeadershipTermFor(3), leadershipTermId: 5, nextLogPosition: END + 640 };

describe('election safety', () => {
  it('a member votes once per term, and repeats only that vote', () => {
    const member = new MemberHarness();
    expect([1, 2, 1].map((candidateMemberId) => member.grants({ candidateMemberId }))).toEqual([true, false, true]);
    expect(member.grants({ candidateTermId: 4, logPosition: END - 32 })).toBe(false);
    expect(member.grants({ candidateTermId: 5, candidateMemberId: 2 })).toBe(true);
    expect(member.grants({ candidateTermId: 5, candidateMemberId: 1 })).toBe(false);
    expect(member.grants({ candidateTermId: 4, candidateMemberId: 2 })).toBe(false);
  });

  it('a member does not vote again in a term after a restart', () => {
    const member = new MemberHarness({ candidateTermId: 4 });
    expect([3, 4, 5].map((candidateTermId) => member.grants({ candidateTermId }))).toEqual([false, false, true]);
  });

  it('a member does not vote in a term that its log already has', () => {
    const member = new MemberHarness().follow().tick(SETTINGS.leaderHeartbeatTimeoutMs);
    const grants = (candidateTermId: number) => member.grants({ candidateTermId, logLeadershipTermId: 3 });
    expect([grants(3), grants(4)]).toEqual([false, true]);
  });

  it('a member stores its vote before it sends it', () => {
    expect(new MemberHarness(UNCOMMITTED).step(requestVote({})).effectsOf('storeCandidateTerm', 'send')).toEqual([
      { type: 'storeCandidateTerm', candidateTermId: 3, logPosition: END },
      { type: 'send', memberId: 1, message: vote({ candidateMemberId: 1, followerMemberId: 0 }) },
    ]);
  });

  it('a candidate stores its own vote before it asks for others, and gives no second one', () => {
    const member = new MemberHarness(UNCOMMITTED).campaign();
    expect(member.effectsOf('storeCandidateTerm', 'send').slice(-3)).toEqual([
      { type: 'storeCandidateTerm', candidateTermId: 3, logPosition: END },
      ...[1, 2].map((memberId) => ({ type: 'send', memberId, message: requestVote({ candidateMemberId: 0 }) })),
    ]);
    expect([member.grants(), member.rules.role]).toEqual([false, 'CANDIDATE']);
  });

  it.each([vote({ candidateTermId: 7 }), requestVote({ candidateTermId: 7, logPosition: 0 }), commitPosition(0, 7)])(
    'a candidate campaigns after the term of any $type that it has received',
    (message) => {
      const member = new MemberHarness().step(message).campaign();
      expect(member.effectsOf('storeCandidateTerm')).toMatchObject([{ candidateTermId: 8 }]);
    },
  );

  it('any two quorums share a member', () => {
    expect([1, 2, 3, 4, 5, 6].map(quorumSize)).toEqual([1, 2, 2, 3, 3, 4]);
  });

  it('only a single voter leads without a ballot', () => {
    const roles = [1, 2].map((count) => new MemberHarness({ configuration: configurationOf(count) }).rules.role);
    expect(roles).toEqual(['LEADER', 'FOLLOWER']);
  });

  it.each([4, 5])('a candidate among %i voters needs the votes of two different others', (count) => {
    const member = new MemberHarness({ configuration: configurationOf(count) }).campaign();
    const roles = [1, 1, 2].map((followerMemberId) => member.step(vote({ followerMemberId })).rules.role);
    expect(roles).toEqual(['CANDIDATE', 'CANDIDATE', 'LEADER']);
  });

  it.each([{ candidateTermId: 2 }, { candidateTermId: 4 }, { candidateMemberId: 2 }, { vote: false }])(
    'a candidate counts only votes for itself in its term, and none with %j',
    (fields) => {
      expect(new MemberHarness().campaign().step(vote(fields)).step(vote(fields)).rules.role).toBe('CANDIDATE');
    },
  );

  it('a candidate discards the votes of its earlier ballot', () => {
    const member = new MemberHarness(FIVE_VOTERS).campaign().step(vote({})).tick(BALLOT_MS).campaign();
    expect(member.step(vote({ candidateTermId: 4, followerMemberId: 2 })).rules.role).toBe('CANDIDATE');
  });

  it('a winner leads the term of its ballot, even if it has learned of a later one', () => {
    const member = new MemberHarness()
      .campaign()
      .step(vote({ candidateTermId: 7 }))
      .step(vote({}));
    expect(member.rules).toMatchObject({ role: 'LEADER', leaderMemberId: 0, leadershipTermId: 3 });
  });

  it('a candidate that votes for a later one can no longer win', () => {
    const member = new MemberHarness().campaign().step(requestVote({ candidateTermId: 4 }));
    expect(member.step(vote({})).rules).toMatchObject({ electionState: 'FOLLOWER_BALLOT', leaderMemberId: -1 });
  });

  it.each<[string, (termId: number) => Input]>([
    ['a vote', (candidateTermId) => vote({ candidateTermId })],
    ['a new leader', newLeadershipTermFor],
    ['a commit', (termId) => commitPosition(END, termId)],
    ['a log', (logLeadershipTermId) => canvass({ logLeadershipTermId })],
  ])('a leader steps down when it learns of %s of a later term', (_, messageOf) => {
    const member = new MemberHarness().lead();
    expect([2, 3, 4].map((termId) => member.step(messageOf(termId)).rules.isAppending)).toEqual([true, true, false]);
  });
});

describe('log matching', () => {
  it('a leader stores its term at the end of its log, before it announces it', () => {
    const message = {
      ...newLeadershipTermFor(3),
      leaderMemberId: 0,
      leaderRecordingId: -1,
      commitPosition: 320,
      isStartup: true,
    };
    const member = new MemberHarness(UNCOMMITTED).winElection();
    expect(member.effectsOf('storeTerm', 'openLogPublication', 'send').slice(-4)).toMatchObject([
      { type: 'storeTerm', leadershipTermId: 3, termBaseLogPosition: END },
      { type: 'openLogPublication', position: END },
      { memberId: 1, message },
      { memberId: 2, message },
    ]);
  });

  it('a follower stores a term before it reports a position in it', () => {
    expect(new MemberHarness().step(newLeadershipTermFor(3)).effectsOf('storeTerm', 'send')).toMatchObject([
      { type: 'storeTerm', leadershipTermId: 3, termBaseLogPosition: END },
      { memberId: 1, message: { type: 'AppendPosition', leadershipTermId: 3, logPosition: END } },
    ]);
  });

  it('a member with a shorter log copies the rest before it stores the next term', () => {
    const leader = newLeadershipTermFor(3, END + 64);
    const member = new MemberHarness().step(leader);
    for (const position of [END + 32, END + 64]) {
      member.step({ type: 'replicationEnded', position }).step(leader);
    }
    expect(member.effectsOf('replicateLog', 'storeTerm')).toMatchObject([
      { stopPosition: END + 64 },
      { stopPosition: END + 64 },
      { leadershipTermId: 3, termBaseLogPosition: END + 64 },
    ]);
  });

  it('a member with a longer log truncates it before it stores the next term', () => {
    const member = new MemberHarness(UNCOMMITTED).step(newLeadershipTermFor(3, 640)).step(newLeadershipTermFor(3, 640));
    expect(member.effectsOf('closeLog', 'storeTerm')).toMatchObject([
      { commitPosition: 320, truncatePosition: 640, truncateTermId: 2 },
      { leadershipTermId: 3, termBaseLogPosition: 640 },
    ]);
  });

  it('a truncation removes a term that the leader lacks, even if the logs have the same length', () => {
    const member = new MemberHarness(UNCOMMITTED).step({ ...newLeadershipTermFor(3), logLeadershipTermId: 0 });
    expect(member.effectsOf('closeLog', 'storeTerm')).toMatchObject([{ truncatePosition: 320, truncateTermId: 0 }]);
    expect(member.tick().sentTo(1)).toMatchObject([{ logLeadershipTermId: 0, logPosition: 320 }]);
  });

  it('a member stores a missed term before it copies the entries of that term', () => {
    expect(new MemberHarness().step(MISSED_TERM).effectsOf('storeTerm', 'replicateLog')).toEqual([
      { type: 'storeTerm', leadershipTermId: 3, termBaseLogPosition: END },
      { type: 'replicateLog', leaderMemberId: 1, leaderRecordingId: 5, stopPosition: END + 640 },
    ]);
  });

  it('a member keeps a term even if it is empty', () => {
    const member = new MemberHarness(UNCOMMITTED).step({ ...MISSED_TERM, nextLogPosition: END });
    expect(member.effectsOf('storeTerm', 'replicateLog')).toMatchObject([{ leadershipTermId: 3 }]);
    expect(member.tick().sentTo(1)).toMatchObject([{ logLeadershipTermId: 3, logPosition: END }]);
  });

  it.each([
    { logLeadershipTermId: 3, nextLeadershipTermId: 5 },
    { logLeadershipTermId: 0, nextLeadershipTermId: 2 },
    { nextLogPosition: -1 },
    { nextLogPosition: -1, nextLeadershipTermId: 6 },
  ])('a member changes nothing if the leader does not report how its log continues: %j', (fields) => {
    const member = new MemberHarness(UNCOMMITTED).step({ ...MISSED_TERM, ...fields });
    expect([member.rules.electionState, member.effectsOf('storeTerm', 'closeLog')]).toEqual(['CANVASS', []]);
  });

  it('a follower joins the stream of its own leader, at the end of its log', () => {
    const member = new MemberHarness()
      .step({ ...newLeadershipTermFor(3), logPosition: END + 64 })
      .step({ type: 'catchupEndpointReady', catchupEndpoint: 'a:1' });
    expect(member.effectsOf('joinLogAsFollower')).toMatchObject([{ logSessionId: 7, position: END, isCatchup: true }]);
    expect(member.sentTo(1).at(-1)).toMatchObject({ type: 'CatchupPosition', leadershipTermId: 3, logPosition: END });
  });

  it.each([2, 3, 4])('a leader replays its log only to a follower of its own term: term %i', (leadershipTermId) => {
    const request = { leadershipTermId, logPosition: END, followerMemberId: 1, catchupEndpoint: 'a:1' };
    const member = new MemberHarness().lead().step({ type: 'CatchupPosition', ...request });
    expect(member.effectsOf('startCatchupReplay')).toMatchObject(leadershipTermId === 3 ? [{ position: END }] : []);
  });

  it('a follower leaves its leader when that member canvasses, because its log may then change', () => {
    const member = new MemberHarness().follow().step(canvass({ followerMemberId: 2, logLeadershipTermId: 3 }));
    const leaderAfter = (logLeadershipTermId: number) =>
      member.step(canvass({ logLeadershipTermId })).rules.leaderMemberId;
    expect([leaderAfter(2), leaderAfter(3)]).toEqual([1, -1]);
  });

  it('the next leader can truncate a copy, which is not committed before the member has the term of its source', () => {
    const member = new MemberHarness()
      .step({ ...MISSED_TERM, commitPosition: END + 640 })
      .step({ type: 'replicationProgress', position: END + 640 })
      .step(commitPosition(END + 640, 5));
    expect(member.rules).toMatchObject({ recordedPosition: END + 640, pollLimit: END });
    member.step(newLeadershipTermFor(6)).step(newLeadershipTermFor(6));
    expect(member.effectsOf('closeLog').at(-1)).toMatchObject({ truncatePosition: END, truncateTermId: 2 });
  });
});

describe('commit', () => {
  it.each([4, 5])('a leader of %i voters commits what two different others have', (count) => {
    const member = new MemberHarness({ configuration: configurationOf(count) }).lead().record(END + 96);
    const reports = [appendPosition(1, END + 64), appendPosition(1, END + 96), appendPosition(2, END + 32)];
    expect(reports.map((report) => member.step(report).rules.commitPosition)).toEqual([END, END, END + 32]);
    expect(member.sentTo(3).filter(({ type }) => type === 'CommitPosition')).toEqual([commitPosition(END + 32, 3, 0)]);
  });

  it('a leader commits only what its own archive has synced', () => {
    const member = new MemberHarness().lead().step({ type: 'logAppended', publishedPosition: END + 96 });
    member.step(appendPosition(1, END + 96)).step(appendPosition(2, END + 96));
    expect([member.rules.commitPosition, member.record(END + 32).rules.commitPosition]).toEqual([END, END + 32]);
  });

  it.each([2, 4])('a leader counts only positions of members that have stored its own term, not term %i', (termId) => {
    const member = new MemberHarness().lead().record(END + 96);
    expect(member.step(appendPosition(1, END + 96, termId)).rules.commitPosition).toBe(END);
  });

  it('a leader counts the log of a canvassing member only if it ends in the term of the leader', () => {
    const member = new MemberHarness().lead();
    const commitAfter = (logLeadershipTermId: number) =>
      member.step(canvass({ logLeadershipTermId, logPosition: END + 32 })).record(END + 96).rules.commitPosition;
    expect([commitAfter(2), commitAfter(3)]).toEqual([END, END + 32]);
  });

  it('a winner does not count a log of a later term that it has learned of in its ballot', () => {
    const member = new MemberHarness()
      .campaign()
      .step(vote({ followerMemberId: 2, logLeadershipTermId: 4, vote: false }));
    expect(member.step(vote({})).tick().rules.electionState).toBe('LEADER_LOG_REPLICATION');
  });

  it('older entries commit together with the term of the leader', () => {
    const member = new MemberHarness(UNCOMMITTED).winElection();
    const reports = [appendPosition(1, END, 2), appendPosition(1, END - 32), appendPosition(1, END)];
    expect(reports.map((report) => member.step(report).tick().rules.pollLimit)).toEqual([320, 320, END]);
    expect(member.sentTo(2).at(-1)).toMatchObject({ commitPosition: END });
  });

  it('a follower reports only what its archive has synced', () => {
    const member = new MemberHarness().follow().step(commitPosition(END + 96));
    expect(
      member
        .record(END + 32)
        .sentTo(1)
        .at(-1),
    ).toEqual(appendPosition(0, END + 32));
    expect(member.record(END + 32).sentTo(1)).toEqual([]);
  });

  it('a follower does not report in the term of its leader before it has stored that term', () => {
    expect(new MemberHarness().step(MISSED_TERM).tick().sentTo(1)).toMatchObject([{ leadershipTermId: 3 }]);
  });

  it('a member does not mistake progress from before a truncation for entries of the new leader', () => {
    const member = new MemberHarness().follow().record(END + 96);
    member
      .step(newLeadershipTermFor(4))
      .step(newLeadershipTermFor(4))
      .step(newLeadershipTermFor(4))
      .step({ type: 'logJoined' });
    expect(member.sentTo(1).at(-1)).toEqual(appendPosition(0, END, 4));
  });

  it('the commit position never decreases', () => {
    const leader = new MemberHarness()
      .lead()
      .record(END + 96)
      .step(appendPosition(1, END + 96));
    const follower = new MemberHarness()
      .follow()
      .step(commitPosition(END + 96))
      .record(END + 96)
      .record(END + 96, END + 96);
    for (const { rules } of [leader.step(appendPosition(1, END)), follower.step(commitPosition(END)).record(END)]) {
      expect(rules).toMatchObject({ commitPosition: END + 96, pollLimit: END + 96 });
    }
  });
});

describe('leader completeness', () => {
  it.each([
    { logLeadershipTermId: 1, logPosition: END + 32, isGranted: false },
    { logLeadershipTermId: 2, logPosition: END - 32, isGranted: false },
    { logLeadershipTermId: 2, logPosition: END, isGranted: true },
    { logLeadershipTermId: 3, logPosition: END - 32, isGranted: true },
  ])('a member votes only for a log as new as its own: %j', ({ isGranted, ...end }) => {
    expect(new MemberHarness(UNCOMMITTED).grants({ candidateTermId: 4, ...end })).toBe(isGranted);
  });

  it('a member does not vote while it leads or follows', () => {
    const request = { candidateTermId: 4, candidateMemberId: 2, logLeadershipTermId: 3 };
    expect([new MemberHarness().lead().grants(request), new MemberHarness().follow().grants(request)]).toEqual([
      false,
      false,
    ]);
  });

  it('a member votes only when its log has stopped growing, and compares all of it', () => {
    const member = new MemberHarness().follow();
    const grants = (logPosition: number) =>
      member.tick().grants({ candidateTermId: 5, logLeadershipTermId: 3, logPosition });
    member.rules.step(0, newLeadershipTermFor(4)); // leaves `closeLog` pending
    expect(grants(END)).toBe(false);
    member.step({ type: 'logClosed', appendPosition: END + 32 });
    expect([grants(END), grants(END + 32)]).toEqual([false, true]);
  });

  const voter = () => new MemberHarness().step(requestVote({ candidateTermId: 4 }));

  it.each<[string, () => MemberHarness]>([
    ['during the ballot', voter],
    ['after the ballot', () => voter().tick(BALLOT_MS)],
    ['after a restart', () => new MemberHarness({ candidateTermId: 4 })],
    ['after a failed candidacy', () => voter().tick(BALLOT_MS).campaign().tick(BALLOT_MS)],
    [
      'while the member may win itself',
      () => new MemberHarness({ candidateTermId: 3 }).campaign().step(commitPosition(0, 7)),
    ],
  ])('a vote binds a member to follow no earlier leader, %s', (_, create) => {
    const member = create();
    expect([3, 4].map((termId) => member.step(newLeadershipTermFor(termId)).rules.leaderMemberId)).toEqual([-1, 1]);
  });

  it('a former leader follows no earlier one, even after its own term was truncated', () => {
    const member = new MemberHarness().winElection().step(newLeadershipTermFor(4)).step(newLeadershipTermFor(4));
    expect(member.effectsOf('closeLog').at(-1)).toMatchObject({ truncateTermId: 2 });
    expect(member.step(newLeadershipTermFor(2)).rules.leaderMemberId).toBe(-1);
  });

  it('a leader before the term of the binding vote truncates nothing, and is notified of that term', () => {
    const member = new MemberHarness({ ...UNCOMMITTED, candidateTermId: 4 }).step(newLeadershipTermFor(3, 640));
    expect(member.effectsOf('closeLog')).toEqual([]);
    expect(member.sentTo(1)).toEqual([vote({ candidateTermId: 4, followerMemberId: 0, vote: false })]);
  });

  it('a member rejects a leader before the last term of its log', () => {
    const member = new MemberHarness()
      .step(newLeadershipTermFor(4))
      .tick(SETTINGS.leaderHeartbeatTimeoutMs)
      .step(newLeadershipTermFor(3));
    expect(member.sentTo(1).at(-1)).toMatchObject({ type: 'Vote', candidateTermId: 4, vote: false });
  });

  it('a follower leaves its leader only for a later one', () => {
    const member = new MemberHarness().step(MISSED_TERM);
    expect([4, 6].map((termId) => member.step(commitPosition(END, termId)).rules.leaderMemberId)).toEqual([1, -1]);
  });
});

describe('state machine safety', () => {
  it('a follower applies only entries that are committed, and that it has synced', () => {
    const member = new MemberHarness().follow().step({ ...newLeadershipTerm, logPosition: END + 96 });
    expect(member.record(END + 32).rules.pollLimit).toBe(END);
    expect(member.step(commitPosition(END + 64)).rules.pollLimit).toBe(END + 32);
    expect(member.record(END + 96).rules).toMatchObject({ pollLimit: END + 64, commitPosition: END });
  });

  it.each([commitPosition(END + 32, 2), commitPosition(END + 32, 4), commitPosition(END + 32, 3, 2)])(
    'a follower accepts commits only from its leader, not from member $leaderMemberId in term $leadershipTermId',
    (message) => {
      expect(
        new MemberHarness()
          .follow()
          .record(END + 32)
          .step(message)
          .record(END + 64).rules.pollLimit,
      ).toBe(END);
    },
  );

  it('a follower replays only the committed part of its log, and joins the leader after all of it', () => {
    const member = new MemberHarness(UNCOMMITTED).step({ ...newLeadershipTermFor(3), commitPosition: 640 }).tick();
    expect(member.record(END, 480).rules.commitPosition).toBe(480);
    member.step({ type: 'replayEnded', position: 640 }).step(commitPosition(END)).tick();
    expect(
      member.step({ type: 'replayEnded', position: END }).effectsOf('replayLog', 'joinLogAsFollower'),
    ).toMatchObject([
      { position: 320, stopPosition: 640 },
      { position: 640, stopPosition: END },
      { position: END, isCatchup: false },
    ]);
  });

  it('a leader serves only after it has applied all earlier terms', () => {
    const member = new MemberHarness(UNCOMMITTED).lead().tick().record(END, 480);
    expect(member.rules).toMatchObject({ commitPosition: 480, isAppending: false });
    expect(member.step({ type: 'replayEnded', position: END }).rules.isAppending).toBe(true);
    expect(member.effectsOf('replayLog', 'joinLogAsLeader', 'appendTermEvent')).toMatchObject([
      { position: 320, stopPosition: END },
      { leadershipTermId: 3, position: END },
      { leadershipTermId: 3, termBaseLogPosition: END },
    ]);
  });

  it('a follower appends nothing', () => {
    expect(new MemberHarness().follow().rules).toMatchObject({ electionState: 'CLOSED', isAppending: false });
  });

  it('a member without a leader applies nothing', () => {
    expect(new MemberHarness({ ...UNCOMMITTED, quorumPosition: 640 }).rules.pollLimit).toBe(320);
  });

  const snapshot = {
    type: 'clusterActionLogged',
    action: 'SNAPSHOT',
    flags: 0,
    leadershipTermId: 3,
    logPosition: END + 32,
  } as const;

  it('a member applies nothing after the entry of a snapshot until its state is copied', () => {
    const member = new MemberHarness()
      .follow()
      .record(END + 96)
      .step(commitPosition(END + 96));
    expect(member.step(snapshot).rules.pollLimit).toBe(END + 32);
    expect(member.step({ type: 'snapshotEnded' }).rules.pollLimit).toBe(END + 96);
  });

  it.each([
    [END, 'ACTIVE'],
    [END + 32, 'SNAPSHOT'],
  ])('a deposed leader undoes only what it has not committed: at %i it is %s', (position, moduleState) => {
    const member = new MemberHarness()
      .lead()
      .step(snapshot)
      .record(END + 32)
      .step(appendPosition(1, position));
    expect(member.rules.isAppending).toBe(false);
    expect(member.step(newLeadershipTermFor(4)).rules.moduleState).toBe(moduleState);
    expect(member.effectsOf('closeLog')).toMatchObject([{ commitPosition: position, truncatePosition: -1 }]);
  });

  it('a member terminates if its module applies an entry that is not committed', () => {
    expect(() => new MemberHarness().follow().record(END + 32, END + 32)).toThrow('only committed entries are applied');
  });
});

describe('a loss of synced data', () => {
  it.each([{ commitPosition: 640 }, { commitPosition: 0, quorumPosition: 640 }])(
    'a member keeps what it knows to be committed, and rejects each leader with one alarm: %j',
    (recovered) => {
      const member = new MemberHarness(recovered);
      const alarmCounts = [4, 4, 5, 3].map(
        (termId) => member.step(newLeadershipTermFor(termId, 608)).effectsOf('truncationRefused').length,
      );
      expect(alarmCounts).toEqual([1, 1, 2, 3]);
      expect(member.rules).toMatchObject({ recordedPosition: END, problem: { code: 'LEADER_MISSING_ENTRIES' } });
      expect(String(member.rules.problem?.text)).toContain('commonPosition=608 commitPosition=640');
      expect(member.step(newLeadershipTermFor(6, 640)).rules.recordedPosition).toBe(640);
    },
  );

  it('a log without the committed entries gets no vote, whatever its term', () => {
    const member = new MemberHarness({ commitPosition: 0, quorumPosition: 640 });
    const grants = (logPosition: number) => member.grants({ candidateTermId: 9, logLeadershipTermId: 8, logPosition });
    expect([grants(608), grants(640)]).toEqual([false, true]);
  });

  it('a member terminates if its archive has less than it has reported', () => {
    const { rules } = new MemberHarness().follow().record(END + 32);
    rules.step(0, newLeadershipTermFor(4));
    expect(() => rules.step(0, { type: 'logClosed', appendPosition: END })).toThrow('lost recorded entries');
  });

  it.each([
    ['committed entries stay in the log', { quorumPosition: END + 32 }],
    ['every term starts within the log', { appendPosition: 288, commitPosition: 0 }],
  ])('a member starts only if %s', (invariant, recovered) => {
    expect(() => new MemberHarness(recovered)).toThrow(invariant);
  });
});
