// SPDX-License-Identifier: Apache-2.0
/**
 * One test for each safety rule of docs/internals/consensus.md#membership-changes and
 * docs/internals/recovery.md#repairing-a-member that a running member keeps.
 */
import {
  appendPosition,
  canvass,
  commitPosition,
  configurationOf,
  LOG_POSITION as END,
  MemberHarness,
  newLeadershipTermFor,
  SETTINGS,
  vote,
} from '../testing/member-harness.ts';
import { type Configuration, supersedes } from './configuration.ts';
import { DISK_OK } from './disk-levels.ts';
import type { ChangeMembers, Input, LocalStatus } from './inputs.ts';
import { APPEND_POSITION_CATCHUP } from './messages.ts';

describe.each(['learner', 'standby'] as const)('a %s', (role) => {
  const configuration = configurationOf(3, role, role);

  it('neither votes nor campaigns', () => {
    const members = configuration.members.map((each) => (each.id === 0 ? { ...each, role } : each));
    const member = new MemberHarness({ configuration: { ...configuration, members } });
    expect([member.grants(), member.campaign().rules.electionState]).toEqual([false, 'CANVASS']);
  });

  it('does not count in a canvass', () => {
    const member = new MemberHarness({ configuration }).tick(SETTINGS.startupCanvassTimeoutMs);
    const states = [3, 4, 1].map(
      (followerMemberId) => member.step(canvass({ followerMemberId })).tick().rules.electionState,
    );
    expect(states).toEqual(['CANVASS', 'CANVASS', 'NOMINATE']);
  });

  it('does not count in a ballot', () => {
    const member = new MemberHarness({ configuration }).campaign();
    const roles = [3, 4, 1].map((followerMemberId) => member.step(vote({ followerMemberId })).rules.role);
    expect(roles).toEqual(['CANDIDATE', 'CANDIDATE', 'LEADER']);
  });

  it('does not count for a commit', () => {
    const member = new MemberHarness({ configuration }).lead().record(END + 32);
    const positions = [3, 4, 1].map((id) => member.step(appendPosition(id, END + 32)).rules.commitPosition);
    expect(positions).toEqual([END, END, END + 32]);
  });

  it('does not count for a read index', () => {
    expect(new MemberHarness({ configuration }).rules.voters.otherIds).toEqual([1, 2]);
  });

  it('does not keep a leader from stepping down', () => {
    const member = new MemberHarness({ configuration }).lead();
    const roleAfter = (id: number) =>
      member.step(appendPosition(id, END), SETTINGS.leaderHeartbeatTimeoutMs).tick().rules.role;
    expect([roleAfter(1), roleAfter(3)]).toEqual(['LEADER', 'FOLLOWER']);
  });

  it('is not offered the leadership', () => {
    const member = new MemberHarness({ configuration }).lead().step(appendPosition(3, END));
    member.step({ type: 'transferLeadership', transfereeId: 3, logPosition: END });
    expect(member.effectsOf('leadershipTransferFailed')).toHaveLength(1);
  });

  it('does not block a single voter', () => {
    expect(new MemberHarness({ configuration: configurationOf(1, role) }).rules.role).toBe('LEADER');
  });
});

describe('a change of the members', () => {
  const CHANGE: ChangeMembers = {
    type: 'changeMembers',
    leadershipTermId: 3,
    configuration: configurationOf(4),
    logPosition: END + 32,
  };
  const changedIn = (changeTermId: number, termId = changeTermId) => ({ ...configurationOf(4), termId, changeTermId });
  const received = (configuration: Configuration): Input => ({ type: 'configurationReceived', configuration });

  it.each<[string, () => MemberHarness, number]>([
    ['until a quorum has stored the term of the leader', () => new MemberHarness().winElection(), 3],
    ['by a follower', () => new MemberHarness().follow(), 3],
    ['during another change', () => new MemberHarness().lead().step(CHANGE), 3],
    ['if it was planned in an earlier term', () => new MemberHarness().lead(), 2],
    ['if it was planned in a later term', () => new MemberHarness().lead(), 4],
  ])('is rejected %s', (_, create, leadershipTermId) => {
    expect(
      create()
        .step({ ...CHANGE, leadershipTermId })
        .effectsOf('leadershipTransferFailed'),
    ).toHaveLength(1);
  });

  it.each([{ ids: [0] }, { ids: [0, 1, 3] }, { ids: [0, 1, 2, 3, 4] }, { ids: [1, 2] }])(
    'adds or removes at most one voter other than the leader, so it never leads to $ids',
    ({ ids }) => {
      const configuration = { ...configurationOf(5), members: ids.map((id) => ({ id, role: 'voter' as const })) };
      expect(() => new MemberHarness().lead().step({ ...CHANGE, configuration })).toThrow('at most one other voter');
    },
  );

  it('is stored when the log is committed, and ends the term', () => {
    const member = new MemberHarness()
      .lead()
      .step(CHANGE)
      .record(END + 32)
      .tick();
    expect([member.rules.isAppending, member.effectsOf('storeConfiguration')]).toEqual([false, []]);
    member.step(appendPosition(1, END + 32)).tick();
    expect(member.effectsOf('storeConfiguration', 'closeLog')).toMatchObject([
      { configuration: changedIn(3) },
      { type: 'closeLog' },
    ]);
    expect(member.rules).toMatchObject({ electionState: 'CANVASS', voters: { quorum: 3 } });
  });

  it.each(['tick', 'campaign', 'lead', 'follow'] as const)(
    'cancels everything that a member started by %s()',
    (begin) => {
      const member = new MemberHarness()[begin]().step(received(changedIn(3)));
      expect(member.effectsOf('storeConfiguration')).toMatchObject([{ configuration: changedIn(3) }]);
      expect(member.effectsOf('closeLog')).toHaveLength(begin === 'lead' || begin === 'follow' ? 1 : 0);
      expect(member.rules).toMatchObject({ electionState: 'CANVASS', voters: { quorum: 3 } });
    },
  );

  it.each([2, 3, 4])('lets a follower keep reading only if its leader has announced it: term %i', (termId) => {
    const transfer = { leadershipTermId: 3, logPosition: END + 32, leaderMemberId: 1, transfereeMemberId: 1 };
    const member = new MemberHarness().follow().step({ type: 'LeadershipTransfer', ...transfer });
    expect(member.step(received(changedIn(termId, 4))).rules.leaderMemberId).toBe(termId === 3 ? 1 : -1);
  });

  it('lets no follower keep reading because an earlier leader has announced it', () => {
    const transfer = { leadershipTermId: 2, logPosition: END, leaderMemberId: 2, transfereeMemberId: 2 };
    const member = new MemberHarness().step({ type: 'LeadershipTransfer', ...transfer }).step(newLeadershipTermFor(3));
    expect(member.step(received(changedIn(2, 4))).rules.leaderMemberId).toBe(-1);
  });

  it('lets no member canvass while its log closes', () => {
    const member = new MemberHarness().follow();
    member.rules.step(0, newLeadershipTermFor(4)); // leaves `closeLog` pending
    expect(member.step(received(changedIn(3))).rules.electionState).toBe('INIT');
  });

  it.each(['winElection', 'follow'] as const)('of an earlier term is not accepted after %s()', (begin) => {
    const member = new MemberHarness()[begin]().step(received(changedIn(2)));
    expect(member.effectsOf('storeTerm', 'storeConfiguration')).toMatchObject([
      { type: 'storeTerm', configuration: { termId: 3, changeTermId: -1, nextMemberId: 3 } },
    ]);
  });

  it.each([1, 2, 3])('of term %i records the term of the leader, also if that came with a snapshot', (termId) => {
    const member = new MemberHarness({ configuration: changedIn(termId) }).step(newLeadershipTermFor(2));
    expect(member.rules.leaderMemberId).toBe(1);
    expect(member.effectsOf('storeConfiguration')).toMatchObject(
      termId < 2 ? [{ configuration: changedIn(1, 2) }] : [],
    );
  });

  it('is followed by an election in a later term', () => {
    const member = new MemberHarness().step(received(changedIn(7))).campaign();
    expect(member.effectsOf('storeCandidateTerm')).toMatchObject([{ candidateTermId: 8 }]);
  });

  it('replaces another by the term of its last leader, and then by its own term', () => {
    const ranked = [changedIn(3, 3), changedIn(1, 4), changedIn(4, 4)];
    expect(ranked.map((other) => ranked.filter((own) => supersedes(other, own)))).toEqual([
      [],
      ranked.slice(0, 1),
      ranked.slice(0, 2),
    ]);
    expect(supersedes(changedIn(3, 4), changedIn(3, 3))).toBe(false);
  });

  it('is committed by the first commit of a later term', () => {
    const follower = (configuration: Configuration) => new MemberHarness({ configuration }).follow().record(END + 32);
    const committed = (configuration: Configuration) => follower(configuration).step(commitPosition(END + 32));
    expect(committed(changedIn(2)).rules.isConfigurationCommitted).toBe(true);
    const others = [
      follower(changedIn(2)),
      committed(changedIn(3)),
      committed(changedIn(2, 4)),
      new MemberHarness({ configuration: changedIn(1, 2) }),
    ];
    expect(others.map(({ rules }) => rules.isConfigurationCommitted)).toEqual([false, false, false, false]);
  });
});

describe('a member that has lost its disk', () => {
  const REJOINING = { isRejoining: true, configuration: configurationOf(3, 'standby') };
  const LONGER_LOG = canvass({ followerMemberId: 2, logPosition: END + 32 });
  const STOP = { type: 'StopCatchup', leadershipTermId: 3, followerMemberId: 0 } as const;
  const LIVE: LocalStatus = {
    type: 'localStatus',
    syncMs: 0,
    intervalMs: 0,
    diskLevel: DISK_OK,
    hasClientContact: false,
    hasSnapshotAdvanced: false,
    publishedPosition: 0,
    receivesLiveLog: true,
  };
  const LEADER_END = END + 2 * SETTINGS.liveLogWindow;
  const catchingUp = () =>
    new MemberHarness(REJOINING)
      .step({ ...newLeadershipTermFor(3), logPosition: LEADER_END })
      .step({ type: 'catchupEndpointReady', catchupEndpoint: 'a:1' })
      .step({ type: 'logJoined' });

  it('votes only when it knows the logs of all other voters', () => {
    const member = new MemberHarness(REJOINING);
    expect([1, 2].map((followerMemberId) => member.step(canvass({ followerMemberId })).grants())).toEqual([
      false,
      true,
    ]);
  });

  it('votes only for a log that is as new as those of all other voters', () => {
    const member = new MemberHarness(REJOINING)
      .step(canvass({}))
      .step(canvass({ followerMemberId: 2 }))
      .step(LONGER_LOG);
    expect([member.grants(), member.grants({ logPosition: END + 32 })]).toEqual([false, true]);
  });

  it('does not campaign while another voter has a newer log', () => {
    const member = new MemberHarness(REJOINING)
      .tick(SETTINGS.startupCanvassTimeoutMs)
      .step(canvass({}))
      .step(LONGER_LOG);
    expect(member.tick().rules.electionState).toBe('CANVASS');
  });

  it('does not count its own vote once it has learned of a newer log', () => {
    expect(new MemberHarness(REJOINING).campaign().step(LONGER_LOG).step(vote({})).rules.role).toBe('CANDIDATE');
  });

  it.each([STOP, LIVE])('catches up until it has all that the leader had, despite a $type', (input) => {
    const member = catchingUp();
    const states = [END, LEADER_END - 32, LEADER_END].map((end) => member.record(end).step(input).rules.electionState);
    expect(states).toEqual(['FOLLOWER_CATCHUP', 'FOLLOWER_CATCHUP', 'CLOSED']);
    expect(member.effectsOf('addLiveLog', 'removeCatchup')).toHaveLength(2);
  });

  it('gives its services only what the module has applied while it catches up', () => {
    const member = catchingUp()
      .step(commitPosition(END + 64))
      .record(END + 96, END + 32);
    expect(member.rules).toMatchObject({ pollLimit: END + 64, commitPosition: END + 32 });
  });

  it('catches up to the highest position that the leader has named', () => {
    const member = catchingUp()
      .tick()
      .step({ ...newLeadershipTermFor(3), logPosition: LEADER_END + 32 })
      .step(commitPosition(END));
    expect(member.record(LEADER_END).step(STOP).rules.electionState).toBe('FOLLOWER_CATCHUP');
  });

  it.each([
    { ...STOP, leadershipTermId: 2 },
    { ...STOP, leadershipTermId: 4 },
    { ...STOP, followerMemberId: 2 },
    { ...LIVE, receivesLiveLog: false },
  ])('does not end its catch-up at %j', (input) => {
    expect(catchingUp().record(LEADER_END).step(input).rules.electionState).toBe('FOLLOWER_CATCHUP');
  });

  it('must catch up with what the leader has sent, because its old acknowledgement of that may still arrive', () => {
    const leader = new MemberHarness().lead().step({ type: 'logAppended', publishedPosition: END + 32 });
    const response = leader
      .step(canvass({ logLeadershipTermId: -1, logPosition: 0 }))
      .sentTo(1)
      .at(-1);
    expect(response).toMatchObject({ type: 'NewLeadershipTerm', logPosition: END + 32 });
  });

  it('keeps its replay up to the announced position, although the archive of the leader lags', () => {
    const leader = new MemberHarness().lead().step({ type: 'logAppended', publishedPosition: END + 2048 });
    leader.step(canvass({})).step({ type: 'logAppended', publishedPosition: END + 4096 });
    const stopsAt = (position: number) =>
      leader
        .record(position)
        .step({ ...appendPosition(1, position), flags: APPEND_POSITION_CATCHUP })
        .sentTo(1)
        .some(({ type }) => type === 'StopCatchup');
    expect([END + 32, END + 2048].map(stopsAt)).toEqual([false, true]);
  });

  it('votes by its own log only after it has caught up', () => {
    const request = { candidateTermId: 4, logLeadershipTermId: 3, logPosition: LEADER_END };
    const grants = (member: MemberHarness) => member.tick(SETTINGS.leaderHeartbeatTimeoutMs).grants(request);
    expect([grants(catchingUp()), grants(catchingUp().record(LEADER_END).step(STOP))]).toEqual([false, true]);
  });

  it.each([canvass({ logLeadershipTermId: -1, logPosition: 0 }), appendPosition(1, END)])(
    'no longer counts for what it had acknowledged, once the leader has its $type',
    (message) => {
      const leader = new MemberHarness()
        .lead()
        .step(appendPosition(1, END + 32))
        .step(message);
      expect(leader.record(END + 32).rules.commitPosition).toBe(END);
    },
  );
});
