// SPDX-License-Identifier: Apache-2.0
/** One member alone with messages. The safety rules are in safety.test.ts, and clusters in tests/sim/consensus. */
import {
  appendPosition,
  canvass,
  commitPosition,
  JAVA_PROTOCOL_VERSION,
  LOG_POSITION,
  MemberHarness,
  newLeadershipTerm,
  newLeadershipTermFor,
  OWN_PROTOCOL_VERSION,
  requestVote,
  SETTINGS,
  vote,
} from '../testing/member-harness.ts';

describe('a follower that has learned of a leadership transfer', () => {
  const logPosition = LOG_POSITION + 96;
  const ofLeader = canvass({ logLeadershipTermId: 3, leadershipTermId: 3, logPosition });
  const follower = () =>
    new MemberHarness()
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

it('uses progress that was reported before it was needed', () => {
  const member = new MemberHarness().winElection(JAVA_PROTOCOL_VERSION).step({ type: 'tick' });
  expect(member.rules.electionState).toBe('LEADER_READY');
  const recordedPosition = LOG_POSITION + 96;
  member.step({ type: 'logProgress', recordedPosition, polledPosition: 0 });
  const confirmed = { leadershipTermId: 3, logPosition: recordedPosition, followerMemberId: 1, flags: 0 };
  member.step({ type: 'AppendPosition', ...confirmed }).step({ type: 'tick' }, SETTINGS.electionTimeoutMs);
  expect(member.rules).toMatchObject({ electionState: 'CLOSED', commitPosition: recordedPosition });
});

it('waits longer after each failure in a row', () => {
  const member = new MemberHarness();
  const pausesMs: number[] = [];
  for (let count = 0; count < 9; count++) {
    const startMs = member.nowMs;
    while (member.rules.electionState === 'CANVASS' && member.nowMs < startMs + 10_000) {
      member.step(newLeadershipTerm, 10);
    }
    pausesMs.push(member.nowMs - startMs);
    member.step({ type: 'logFailed', reason: 'the port is taken', isEndOfStream: false });
  }
  expect(pausesMs).toEqual([10, 10, 100, 200, 400, 800, 1600, 3200, 6400]);
});

it('reverts a suspension that was not committed', () => {
  const member = new MemberHarness().winElection(JAVA_PROTOCOL_VERSION);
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
  const member = new MemberHarness();
  const durationsMs = Array.from({ length: 6 }, () => {
    member.step(canvass({ followerMemberId: 1 })).step(canvass({ followerMemberId: 2 }));
    const startMs = member.step({ type: 'tick' }).step({ type: 'tick' }).nowMs;
    while (member.rules.electionState === 'CANDIDATE_BALLOT' && member.nowMs < startMs + 10_000) {
      member.step({ type: 'tick' }, 100);
    }
    return member.nowMs - startMs;
  });
  expect(durationsMs).toEqual([1000, 1000, 2000, 4000, 8000, 8000]);
});

it('keeps the sessions if it is elected while it catches up after a restart', () => {
  const member = new MemberHarness()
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

it('a leader reports once that its reachable members have less than is committed', () => {
  const member = new MemberHarness().winElection(OWN_PROTOCOL_VERSION);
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
    return member.effects.filter(({ type }) => type === 'quorumLagging');
  };
  confirm(1, LOG_POSITION).step({ type: 'logProgress', recordedPosition: commitPosition, polledPosition: 0 });
  expect(reportsAfter(2000, [1, 2])).toEqual([]);
  expect(reportsAfter(12_000, [2])).toMatchObject([{ commitPosition, quorumPosition: LOG_POSITION }]);
  expect(member.rules.commitPosition).toBe(commitPosition);
});

describe('a returning member', () => {
  it('makes neither a leader nor a follower leave its term', () => {
    for (const member of [
      new MemberHarness().winElection(OWN_PROTOCOL_VERSION),
      new MemberHarness().step(newLeadershipTerm),
    ]) {
      member.step(requestVote({ candidateTermId: 9, candidateMemberId: 2 }));
      expect(member.rules.leaderMemberId).not.toBe(-1);
    }
  });

  it('does not campaign with the support of a member that has stopped canvassing', () => {
    const member = new MemberHarness().step(canvass({})).step({ type: 'tick' }, SETTINGS.startupCanvassTimeoutMs);
    expect(member.rules.electionState).toBe('CANVASS');
    expect(member.step(canvass({})).step({ type: 'tick' }).rules.electionState).toBe('NOMINATE');
  });
});

it.each([
  { when: 'normally', gapsMs: [200], isFromJava: false, expectedMs: 1500 },
  { when: 'after late heartbeats', gapsMs: [1000, 200], isFromJava: false, expectedMs: 3000 },
  { when: 'long after them', gapsMs: [1000, ...Array(200).fill(200)], isFromJava: false, expectedMs: 1500 },
  { when: 'if it is a Java member', gapsMs: [200], isFromJava: true, expectedMs: 10_000 },
])('abandons an unreachable leader after $expectedMs ms $when', ({ expectedMs, gapsMs, isFromJava }) => {
  const member = new MemberHarness({}, { ...SETTINGS, minLeaderTimeoutMs: 1500 });
  member.step({ ...newLeadershipTerm, isFromJava }).step({ type: 'logJoined' });
  for (const gapMs of gapsMs) {
    member.step(newLeadershipTerm, gapMs);
  }
  expect(member.step({ type: 'tick' }, expectedMs - 1).rules.electionState).toBe('CLOSED');
  expect(member.step({ type: 'tick' }, 1).rules.electionState).toBe('CANVASS');
});

it('a winner announces and commits nothing before its log publication is open', () => {
  const member = new MemberHarness().campaign();
  member.rules.step(0, vote({})); // leaves `openLogPublication` pending
  member.sentTo(1);
  expect(member.step(appendPosition(1, LOG_POSITION)).tick().sentTo(1)).toEqual([]);
  expect(member.rules.electionState).toBe('LEADER_LOG_REPLICATION');
});

it('a winner names the term that a member has reported in this ballot, or else the term before its own', () => {
  const member = new MemberHarness()
    .step(canvass({ followerMemberId: 2, logLeadershipTermId: 0 }))
    .step(requestVote({}));
  member.tick(SETTINGS.electionTimeoutMs).step(canvass({})).tick().tick();
  member.step(vote({ candidateTermId: 4, logLeadershipTermId: 0 }));
  expect(member.effectsOf('send').slice(-2)).toMatchObject([
    { memberId: 1, message: { logLeadershipTermId: 0, nextLeadershipTermId: 2 } },
    { memberId: 2, message: { logLeadershipTermId: 2, nextLeadershipTermId: 4 } },
  ]);
});

it('a leader stops the catch-up of a member that canvasses, and no longer counts it as caught up', () => {
  const request = { leadershipTermId: 3, logPosition: LOG_POSITION, followerMemberId: 1, catchupEndpoint: 'a:1' };
  const member = new MemberHarness()
    .lead()
    .step({ type: 'CatchupPosition', ...request })
    .step(canvass({}));
  expect(member.effectsOf('stopCatchupReplay')).toMatchObject([{ memberId: 1 }]);
  expect(member.rules.inSyncFollowerIds).toEqual([2]);
});

it('a deposed leader campaigns after the term that has deposed it', () => {
  const member = new MemberHarness()
    .lead()
    .step(canvass({ logLeadershipTermId: 7 }))
    .campaign();
  expect(member.sentTo(1).at(-1)).toMatchObject({ type: 'RequestVote', candidateTermId: 8 });
});

it('a candidate canvasses again if the message of a leader is for another log', () => {
  const member = new MemberHarness().campaign().step({ ...newLeadershipTermFor(5), logLeadershipTermId: 3 });
  expect(member.rules.electionState).toBe('CANVASS');
});

it('a candidate does not make an earlier leader step down', () => {
  const member = new MemberHarness().campaign();
  member.sentTo(1);
  expect(member.step(newLeadershipTermFor(2)).sentTo(1)).toEqual([]);
});

it('a follower that has failed to join the live log catches up by a replay', () => {
  const member = new MemberHarness()
    .step(newLeadershipTermFor(3))
    .step({ type: 'logFailed', reason: 'no image', isEndOfStream: false });
  expect(member.step(newLeadershipTermFor(3)).rules.electionState).toBe('FOLLOWER_CATCHUP_INIT');
});

it('a follower that has missed the start of the live log catches up by a replay', () => {
  const member = new MemberHarness().step(newLeadershipTermFor(3)).step({ type: 'liveLogMissed' });
  expect(member.rules.electionState).toBe('FOLLOWER_CATCHUP_INIT');
});

it('a leader whose log has failed steps down', () => {
  const member = new MemberHarness().lead().step({ type: 'logFailed', reason: 'no disk', isEndOfStream: false });
  expect(member.rules.role).toBe('FOLLOWER');
});

it('a candidate repeats its request only in the term that it has stored', () => {
  const member = new MemberHarness().campaign().step(commitPosition(0, 7)).tick(SETTINGS.electionStatusIntervalMs);
  expect(member.sentTo(1).slice(-2)).toMatchObject([{ candidateTermId: 3 }, { candidateTermId: 3 }]);
});

it.each([
  [8, 1],
  [-1, 0],
])('a set of snapshots needs that of each service: the recording id %i gives %i', (id, count) => {
  const entry = { leadershipTermId: 3, logPosition: LOG_POSITION };
  const member = new MemberHarness()
    .lead()
    .step({ type: 'clusterActionLogged', action: 'SNAPSHOT', flags: 0, ...entry });
  member.step({ type: 'servicesAcknowledged', logPosition: LOG_POSITION, snapshotRecordingIds: [7, id] });
  expect(member.effectsOf('takeSnapshot')).toMatchObject(Array(count).fill(entry));
});

describe('a follower that is told to terminate', () => {
  const logPosition = LOG_POSITION + 32;
  const notified = (leadershipTermId: number) =>
    new MemberHarness().follow().step({ type: 'TerminationPosition', leadershipTermId, logPosition });

  it.each([2, 3, 4])('in term %i terminates only for its own term, when it has applied the position', (termId) => {
    const member = notified(termId).step(commitPosition(logPosition)).record(logPosition);
    expect(member.rules.moduleState).toBe('ACTIVE');
    expect(member.record(logPosition, logPosition).rules.moduleState).toBe(termId === 3 ? 'TERMINATING' : 'ACTIVE');
  });

  it('discards the request in an election', () => {
    const member = notified(3)
      .step(newLeadershipTermFor(4))
      .step({ ...newLeadershipTermFor(4), logLeadershipTermId: 3 })
      .step({ type: 'logJoined' });
    member.step(commitPosition(logPosition, 4)).record(logPosition, logPosition);
    expect(member.rules).toMatchObject({ commitPosition: logPosition, moduleState: 'ACTIVE' });
  });
});
