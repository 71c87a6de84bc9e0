// SPDX-License-Identifier: Apache-2.0
/** One member alone with messages. How members act together is in tests/sim/consensus. */
import { type ConsensusView, createConsensusRules } from './consensus-rules.ts';
import type { Effect } from './effects.ts';
import type { Input } from './inputs.ts';
import type { ConsensusSettings, RecoveredState } from './member-setup.ts';
import type { CanvassPosition, MemberMessage, NewLeadershipTerm, RequestVote } from './messages.ts';

const JAVA_PROTOCOL_VERSION = 0x10000;
const OWN_VERSION = 0x10001;
const LOG_POSITION = 960;

const SETTINGS: ConsensusSettings = {
  memberId: 0,
  memberIds: [0, 1, 2],
  appointedLeaderId: -1,
  startupCanvassTimeoutMs: 60_000,
  electionTimeoutMs: 1000,
  electionStatusIntervalMs: 100,
  leaderHeartbeatTimeoutMs: 10_000,
  leaderHeartbeatIntervalMs: 200,
  terminationTimeoutMs: 10_000,
  logCopyTimeoutMs: 10_000,
  serviceJoinTimeoutMs: 30_000,
  liveLogWindow: 1024,
  random: () => 0,
};
/** Has terms 0 and 2. */
const RECOVERED: RecoveredState = {
  candidateTermId: 2,
  terms: [
    { leadershipTermId: 0, termBaseLogPosition: 0 },
    { leadershipTermId: 2, termBaseLogPosition: 320 },
  ],
  appendPosition: LOG_POSITION,
  commitPosition: LOG_POSITION,
};

/** Carries out log operations at once, and keeps what the member says. */
class LoneMember {
  readonly rules: ConsensusView;
  readonly effects: Effect[] = [];
  nowMs = 0;

  constructor(recovered = RECOVERED, settings = SETTINGS) {
    this.rules = createConsensusRules(settings, recovered);
    this.step({ type: 'tick' });
  }

  step(input: Input, elapsedMs = 0): this {
    this.nowMs += elapsedMs;
    const effects = [...this.rules.step(this.nowMs, input)];
    this.effects.push(...effects);
    for (const effect of effects) {
      const answer = answerTo(effect);
      if (answer !== undefined) {
        this.step(answer);
      }
    }
    return this;
  }

  /** What it has said to a member since the last call. */
  saidTo(memberId: number): MemberMessage[] {
    const said = this.effects.filter((effect) => effect.type === 'send' && effect.memberId === memberId);
    this.effects.length = 0;
    return said.flatMap((effect) => (effect.type === 'send' ? [effect.message] : []));
  }

  /** Members 1 and 2 have the same log as this one, and elect it. */
  winElection(protocolVersion: number): this {
    this.step(canvass({ followerMemberId: 1, protocolVersion })).step(
      canvass({ followerMemberId: 2, protocolVersion }),
    );
    this.step({ type: 'tick' }).step({ type: 'tick' });
    return this.step({
      type: 'Vote',
      candidateTermId: 3,
      logLeadershipTermId: 2,
      logPosition: LOG_POSITION,
      candidateMemberId: 0,
      followerMemberId: 1,
      vote: true,
    });
  }
}

function answerTo(effect: Effect): Input | undefined {
  switch (effect.type) {
    case 'closeLog':
      return { type: 'logClosed', appendPosition: LOG_POSITION };
    case 'openLogPublication':
      return { type: 'logPublicationOpened', logSessionId: 7 };
    case 'joinLogAsLeader':
      return { type: 'logJoined' };
    case 'appendTermEvent':
      return { type: 'termEventAppended', logPosition: effect.termBaseLogPosition + 96 };
    default:
      return undefined;
  }
}

const canvass = (fields: Partial<CanvassPosition>): CanvassPosition => ({
  type: 'CanvassPosition',
  logLeadershipTermId: 2,
  logPosition: LOG_POSITION,
  leadershipTermId: 2,
  followerMemberId: 1,
  protocolVersion: OWN_VERSION,
  ...fields,
});
const requestVote = (fields: Partial<RequestVote>): RequestVote => ({
  type: 'RequestVote',
  logLeadershipTermId: 2,
  logPosition: LOG_POSITION,
  candidateTermId: 3,
  candidateMemberId: 1,
  protocolVersion: OWN_VERSION,
  ...fields,
});
const newLeadershipTerm: NewLeadershipTerm = {
  type: 'NewLeadershipTerm',
  logLeadershipTermId: 2,
  nextLeadershipTermId: 3,
  nextTermBaseLogPosition: LOG_POSITION,
  nextLogPosition: -1,
  leadershipTermId: 3,
  termBaseLogPosition: LOG_POSITION,
  logPosition: LOG_POSITION,
  commitPosition: LOG_POSITION,
  leaderRecordingId: 5,
  timestamp: 0,
  leaderMemberId: 1,
  logSessionId: 7,
  appVersion: 0,
  isStartup: false,
};

describe('a follower that has heard of a leadership transfer', () => {
  const logPosition = LOG_POSITION + 96;
  const ofLeader = canvass({ logLeadershipTermId: 3, leadershipTermId: 3, logPosition });
  const follower = () =>
    new LoneMember()
      .step(newLeadershipTerm)
      .step({ type: 'logJoined' })
      .step({ type: 'LeadershipTransfer', leadershipTermId: 3, logPosition, leaderMemberId: 1, transfereeMemberId: 2 });

  it('reads its term to the end, and then leaves it without a tick', () => {
    const { rules } = follower().step(ofLeader);
    expect(rules.electionState).toBe('CLOSED');
    rules.step(0, { type: 'logProgress', recordedPosition: logPosition, polledPosition: LOG_POSITION });
    rules.step(0, { type: 'logProgress', recordedPosition: logPosition, polledPosition: logPosition });
    expect(rules.electionState).toBe('INIT');
  });

  it('waits for that end for one election timeout', () => {
    expect(follower().step(ofLeader, SETTINGS.electionTimeoutMs).rules.electionState).toBe('CANVASS');
  });
});

describe('a vote', () => {
  it('is on disk before it is sent, and is given once per term', () => {
    const member = new LoneMember().step(requestVote({}));
    const types = member.effects.map(({ type }) => type).filter((type) => /send|storeCandidateTerm/.test(type));
    expect(types.slice(-2)).toEqual(['storeCandidateTerm', 'send']);
    expect(member.saidTo(1).at(-1)).toMatchObject({ type: 'Vote', candidateTermId: 3, vote: true });
    member.step(requestVote({ candidateMemberId: 2 }));
    expect(member.saidTo(2)).toMatchObject([{ type: 'Vote', vote: false }]);
    member.step(requestVote({}));
    expect(member.saidTo(1)).toMatchObject([{ type: 'Vote', vote: true }]);
  });

  it('stays a promise after a later candidacy of its own has failed, and the earlier leader is told', () => {
    const member = new LoneMember().step(requestVote({ candidateTermId: 4 })).step({ type: 'tick' }, 1000);
    expect(member.winElection(OWN_VERSION).rules.role).toBe('CANDIDATE'); // that vote is for an old term
    member.step({ type: 'tick' }, 1000).step(newLeadershipTerm);
    expect(member.rules.electionState).toBe('CANVASS');
    const leader = new LoneMember().winElection(OWN_VERSION);
    leader.step({ ...member.saidTo(1).at(-1), followerMemberId: 1 } as Input);
    expect(leader.rules.role).toBe('FOLLOWER');
  });

  it('is refused to a shorter log of the same term and to a longer one of an earlier term', () => {
    const member = new LoneMember();
    member.step(requestVote({ logPosition: LOG_POSITION - 32 }));
    member.step(requestVote({ logLeadershipTermId: 0, logPosition: 2 * LOG_POSITION }));
    const votes = member.saidTo(1).filter(({ type }) => type === 'Vote');
    expect(votes).toMatchObject([{ vote: false }, { vote: false }]);
  });
});

describe('with Java members, the member', () => {
  it('leads as soon as their logs are equal; they store a term only after they have joined it', () => {
    const ofJava = new LoneMember().winElection(JAVA_PROTOCOL_VERSION).step({ type: 'tick' });
    expect(ofJava.rules.electionState).not.toBe('LEADER_LOG_REPLICATION');
    const ofThis = new LoneMember().winElection(OWN_VERSION).step({ type: 'tick' });
    expect(ofThis.rules.electionState).toBe('LEADER_LOG_REPLICATION');
    ofThis.step({
      type: 'AppendPosition',
      leadershipTermId: 3,
      logPosition: LOG_POSITION,
      followerMemberId: 1,
      flags: 2,
    });
    expect(ofThis.step({ type: 'tick' }).rules.electionState).not.toBe('LEADER_LOG_REPLICATION');
  });

  it('answers about the last term of their own log, also if it does not have that term', () => {
    const member = new LoneMember().winElection(JAVA_PROTOCOL_VERSION);
    member.saidTo(1);
    const log = { logLeadershipTermId: 1, logPosition: 640 };
    member.step(canvass({ ...log, protocolVersion: JAVA_PROTOCOL_VERSION }));
    const next = { nextLeadershipTermId: 2, nextTermBaseLogPosition: 320, nextLogPosition: LOG_POSITION };
    expect(member.saidTo(1)).toMatchObject([{ type: 'NewLeadershipTerm', logLeadershipTermId: 1, ...next }]);
    member.step(canvass({ ...log, protocolVersion: OWN_VERSION }));
    expect(member.saidTo(1)).toMatchObject([{ type: 'NewLeadershipTerm', logLeadershipTermId: 0, ...next }]);
  });

  it('stores none of their empty terms, because those may be fillers', () => {
    const leader = { ...newLeadershipTerm, leadershipTermId: 4, isFromJava: true };
    const member = new LoneMember().step({ ...leader, nextLogPosition: LOG_POSITION });
    expect(member.effects.at(-1)).toMatchObject({ message: { type: 'CanvassPosition', logLeadershipTermId: 3 } });
    member.step({ ...leader, logLeadershipTermId: 3, nextLeadershipTermId: 4 });
    expect(member.effects.filter(({ type }) => type === 'storeTerm')).toMatchObject([{ leadershipTermId: 4 }]);
  });

  it('reports no position in the term of such a leader before it has joined the log', () => {
    const member = new LoneMember().step(canvass({ protocolVersion: JAVA_PROTOCOL_VERSION })).step(newLeadershipTerm);
    const reported = (): MemberMessage[] => member.saidTo(1).filter(({ type }) => type === 'AppendPosition');
    expect(reported()).toMatchObject([{ leadershipTermId: 2, logPosition: LOG_POSITION }]);
    member.step({ type: 'logJoined' });
    expect(reported()).toMatchObject([{ leadershipTermId: 3, logPosition: LOG_POSITION, flags: 0 }]);
    expect(member.rules.electionState).toBe('CLOSED');
  });
});

it('does not count what a member had on a disk that it has lost', () => {
  const member = new LoneMember().winElection(OWN_VERSION);
  const confirmed = { leadershipTermId: 3, logPosition: LOG_POSITION + 960, followerMemberId: 1, flags: 0 };
  member
    .step({ type: 'AppendPosition', ...confirmed })
    .step({ type: 'tick' })
    .step({ type: 'tick' }, 1000);
  expect(member.rules.electionState).toBe('CLOSED');
  member.step(canvass({ logLeadershipTermId: -1, logPosition: 0 }));
  member.step({ type: 'logProgress', recordedPosition: LOG_POSITION + 960, polledPosition: 0 });
  expect(member.rules.commitPosition).toBe(LOG_POSITION);
});

it('uses progress that was reported before it had a use for it', () => {
  const member = new LoneMember().winElection(JAVA_PROTOCOL_VERSION).step({ type: 'tick' });
  expect(member.rules.electionState).toBe('LEADER_READY');
  const recordedPosition = LOG_POSITION + 96;
  member.step({ type: 'logProgress', recordedPosition, polledPosition: 0 });
  const confirmed = { leadershipTermId: 3, logPosition: recordedPosition, followerMemberId: 1, flags: 0 };
  member.step({ type: 'AppendPosition', ...confirmed }).step({ type: 'tick' }, SETTINGS.electionTimeoutMs);
  expect(member.rules).toMatchObject({ electionState: 'CLOSED', commitPosition: recordedPosition });
});

it('waits longer after each failure in a row', () => {
  const member = new LoneMember();
  const pausesMs: number[] = [];
  for (let count = 0; count < 9; count++) {
    const startMs = member.nowMs;
    while (member.rules.electionState === 'CANVASS') {
      member.step(newLeadershipTerm, 10);
    }
    pausesMs.push(member.nowMs - startMs);
    member.step({ type: 'logFailed', reason: 'the port is taken', isEndOfStream: false });
  }
  expect(pausesMs).toEqual([10, 10, 100, 200, 400, 800, 1600, 3200, 6400]);
  // The member has ignored its leader during the pause, so that time does not count as silence.
  expect(member.step({ type: 'tick' }, SETTINGS.leaderHeartbeatTimeoutMs).rules.problem).toBeUndefined();
  expect(member.step({ type: 'tick' }, 5000).rules.problem?.code).toBe('NO_QUORUM_HEARD');
});

it('takes a suspension back that was not committed', () => {
  const member = new LoneMember().winElection(JAVA_PROTOCOL_VERSION);
  for (let count = 0; count < 5; count++) {
    member.step({ type: 'tick' }, 300);
  }
  expect(member.rules.isAppending).toBe(true);
  member.step({ type: 'control', action: 'SUSPEND' });
  expect(member.effects.at(-1)).toMatchObject({ type: 'appendClusterAction', action: 'SUSPEND' });
  const entry = { leadershipTermId: 3, logPosition: LOG_POSITION + 160, action: 'SUSPEND', flags: 0 } as const;
  member.step({ type: 'clusterActionLogged', ...entry });
  expect(member.rules).toMatchObject({ moduleState: 'SUSPENDED', isAppending: false });
  member.step({ ...newLeadershipTerm, leadershipTermId: 9 });
  expect(member.rules).toMatchObject({ moduleState: 'ACTIVE', role: 'FOLLOWER' });
});

it('waits longer for votes while ballots keep expiring', () => {
  const member = new LoneMember();
  const durationsMs = Array.from({ length: 6 }, () => {
    member.step(canvass({ followerMemberId: 1 })).step(canvass({ followerMemberId: 2 }));
    const startMs = member.step({ type: 'tick' }).step({ type: 'tick' }).nowMs;
    while (member.rules.electionState === 'CANDIDATE_BALLOT') {
      member.step({ type: 'tick' }, 100);
    }
    return member.nowMs - startMs;
  });
  expect(durationsMs).toEqual([1000, 1000, 2000, 4000, 8000, 8000]);
});

it('keeps the sessions if it is elected while it catches up after a restart', () => {
  const member = new LoneMember()
    .step({
      ...newLeadershipTerm,
      leadershipTermId: 2,
      termBaseLogPosition: 320,
      nextLeadershipTermId: -1,
      nextTermBaseLogPosition: -1,
      logPosition: 2 * LOG_POSITION,
    })
    .step({ type: 'catchupEndpointReady', catchupEndpoint: 'a:1' })
    .step({ type: 'logJoined' });
  expect(member.rules.electionState).toBe('FOLLOWER_CATCHUP');
  member
    .step({ type: 'tick' }, SETTINGS.leaderHeartbeatTimeoutMs)
    .winElection(JAVA_PROTOCOL_VERSION)
    .step({ type: 'tick' });
  expect(member.effects).toContainEqual(expect.objectContaining({ type: 'joinLogAsLeader', isStartup: false }));
});

describe('a leader that lacks committed entries', () => {
  const shorter = { ...newLeadershipTerm, leadershipTermId: 4, nextLeadershipTermId: 4, nextTermBaseLogPosition: 640 };

  it('is refused with one alarm, also if the entries are not applied yet', () => {
    const member = new LoneMember({ ...RECOVERED, commitPosition: 0 }).step(newLeadershipTerm);
    member.step(shorter).step(shorter).step(shorter);
    expect(member.effects.filter(({ type }) => type === 'truncationRefused')).toHaveLength(1);
    expect(member.effects.filter(({ type }) => type === 'closeLog')).toMatchObject([{ truncatePosition: -1 }]);
    expect(member.rules).toMatchObject({
      electionState: 'CANVASS',
      problem: { code: 'LEADER_LACKS_ENTRIES' },
    });
  });

  it('gets no vote, whatever its term', () => {
    const member = new LoneMember().step(requestVote({ candidateTermId: 9, logLeadershipTermId: 8, logPosition: 640 }));
    expect(member.saidTo(1).at(-1)).toMatchObject({ type: 'Vote', vote: false });
  });
});

it('a leader reports once that the members it still hears have less than is committed', () => {
  const member = new LoneMember().winElection(OWN_VERSION);
  const commitPosition = LOG_POSITION + 96;
  const confirm = (followerMemberId: number, logPosition: number) =>
    member.step({ type: 'AppendPosition', leadershipTermId: 3, logPosition, followerMemberId, flags: 0 });
  const reportsAfter = (durationMs: number, followerIds: readonly number[]) => {
    for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += 200) {
      for (const id of followerIds) {
        confirm(id, id === 1 ? commitPosition : LOG_POSITION);
      }
      member.step({ type: 'tick' }, 200);
    }
    return member.effects.filter(({ type }) => type === 'quorumFellBehind');
  };
  confirm(1, LOG_POSITION).step({ type: 'logProgress', recordedPosition: commitPosition, polledPosition: 0 });
  expect(reportsAfter(2000, [1, 2])).toEqual([]);
  expect(reportsAfter(12_000, [2])).toMatchObject([{ commitPosition, quorumPosition: LOG_POSITION }]);
  expect(member.rules.commitPosition).toBe(commitPosition);
});

describe('a returning member', () => {
  it('makes neither a leader nor a follower leave its term', () => {
    for (const member of [new LoneMember().winElection(OWN_VERSION), new LoneMember().step(newLeadershipTerm)]) {
      member.step(requestVote({ candidateTermId: 9, candidateMemberId: 2 }));
      expect(member.rules.leaderMemberId).not.toBe(-1);
    }
  });

  it('does not campaign with the support of a member that has stopped canvassing', () => {
    const member = new LoneMember().step(canvass({})).step({ type: 'tick' }, SETTINGS.startupCanvassTimeoutMs);
    expect(member.rules.electionState).toBe('CANVASS');
    expect(member.step(canvass({})).step({ type: 'tick' }).rules.electionState).toBe('NOMINATE');
  });
});

it.each([
  { when: 'normally', gapsMs: [200], isFromJava: false, expectedMs: 1500 },
  { when: 'after late heartbeats', gapsMs: [1000, 200], isFromJava: false, expectedMs: 3000 },
  { when: 'long after them', gapsMs: [1000, ...Array(200).fill(200)], isFromJava: false, expectedMs: 1500 },
  { when: 'if it is a Java member', gapsMs: [200], isFromJava: true, expectedMs: 10_000 },
])('gives up a silent leader after $expectedMs ms $when', ({ expectedMs, gapsMs, isFromJava }) => {
  const member = new LoneMember(RECOVERED, { ...SETTINGS, shortestLeaderTimeoutMs: 1500 });
  member.step({ ...newLeadershipTerm, isFromJava }).step({ type: 'logJoined' });
  for (const gapMs of gapsMs) {
    member.step(newLeadershipTerm, gapMs);
  }
  expect(member.step({ type: 'tick' }, expectedMs - 1).rules.electionState).toBe('CLOSED');
  expect(member.step({ type: 'tick' }, 1).rules.electionState).toBe('CANVASS');
});

it('ends if its adapter applies an entry that is not committed', () => {
  const member = new LoneMember().step(newLeadershipTerm).step({ type: 'logJoined' });
  const progress = { type: 'logProgress', recordedPosition: 1024, polledPosition: 1024 } as const;
  expect(() => member.step(progress)).toThrow('only committed entries are applied');
});
