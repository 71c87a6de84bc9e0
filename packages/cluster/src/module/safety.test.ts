// SPDX-License-Identifier: Apache-2.0
/**
 * What the consensus rules rely on when the module feeds them and carries out their effects. The member's files are
 * real, on a simulated disk, and the test fakes the archive.
 */
import { AtomicBuffer } from '@aeron/core';
import { SimulatedWorld } from '@aeron/core/internal-testing';
import { memberFromAddress } from '../config/cluster-members.ts';
import { initialMembersOf } from '../consensus/addresses.ts';
import type { Effect } from '../consensus/effects.ts';
import type { LogStateQuery, LogStateReport } from '../consensus/messages.ts';
import { MemberFiles } from '../files/member-files.ts';
import { configurationMessage } from '../protocol/configuration-message.ts';
import {
  appendPosition,
  commitPosition,
  LOG_POSITION as END,
  MemberHarness,
  newLeadershipTermFor,
  requestVote,
  SETTINGS,
} from '../testing/member-harness.ts';
import { CurrentMembership } from './base/current-membership.ts';
import { EffectActions, RuleRunner } from './effect-actions.ts';
import { consensusSettings } from './log/consensus-settings.ts';
import { LogMonitor, publishCommitPosition } from './log/log-monitor.ts';
import { LogRecording } from './log/log-recording.ts';
import { MemberChanges } from './operating/member-changes.ts';
import { ConfigurationExchange, ExchangeState } from './peers/configuration-exchange.ts';
import { RecoveryProbe } from './recovery/recovery-probe.ts';
import { Queries } from './sessions/queries.ts';

const FORMAT = { initialTermId: 0, termBufferLength: 65_536, mtuLength: 1408 };
const CONFIGURATION = {
  ...initialMembersOf([0, 1, 2].map((id) => memberFromAddress(id, `host${id}:9000`))),
  termId: 2,
};
const nothing = (): void => undefined;

interface Request {
  readonly name: string;
  readonly onDone?: (request: Request) => void;
}

/** The module of a `MemberHarness`. @param onSend gets each message for another member. */
function start(onSend: (message: object) => void = nothing) {
  const world = new SimulatedWorld(1);
  world.platform('member').files.createDirectories('/cluster');
  const open = () => new MemberFiles(world.platform('member'), '/cluster', { canRepair: true, onError: nothing });
  const memberFiles = open();
  const { recordingLog } = memberFiles;
  recordingLog.storeTerm({ recordingId: 0, leadershipTermId: 0, termBaseLogPosition: 0, timestamp: 0 });
  recordingLog.storeTerm({ recordingId: 0, leadershipTermId: 2, termBaseLogPosition: 320, timestamp: 1 });
  const requests: Request[] = [];
  const archive = {
    request: (name: string, fields: object, options?: object) => {
      requests.push({ name, ...fields, ...options });
      return requests.at(-1);
    },
  };
  const dependencies = {
    archive,
    memberFiles,
    recordingLog,
    platform: world.platform('member'),
    membership: new CurrentMembership(memberFiles, { memberId: 0, configuration: CONFIGURATION }),
    recording: new LogRecording(archive as never, 0, FORMAT, END),
    config: {
      member: memberFromAddress(0, 'host0:9000'),
      clusterMemberId: 0,
      electionStatusIntervalNs: 1e8,
      electionTimeoutNs: 1e9,
    },
    counters: { diskLevel: { get: () => 0 }, commitPosition: { get: () => 0 } },
    readiness: { clear: () => undefined, textOf: () => undefined },
    clusterClock: { time: () => 1 },
    syncLevel: 1,
    reader: { image: { position: 640, lag: 640 } },
    publisher: { publication: {} },
    streams: {
      publication: { position: END + 96, close: jest.fn() },
      subscription: { close: jest.fn() },
      destinations: { closeAll: nothing },
    },
    catchupReplays: { stopAll: jest.fn() },
    rollBack: jest.fn(),
    onError: nothing,
  };
  const links = { send: (_: number, message: object) => onSend(message) };
  const targets = { links, status: { onChange: nothing }, maintenance: { recovery: {} } };
  const actions = new EffectActions(dependencies as never, targets as never);
  return {
    ...dependencies,
    world,
    actions,
    probe: new RecoveryProbe(dependencies as never, links as never),
    submit: new RuleRunner(new MemberHarness().rules, { ns: 0 } as never, 0, (effect) => actions.execute(effect))
      .submit,
    /** Completes the last request to the archive. */
    respond(expected: object, relevantId = 0): void {
      expect(requests.at(-1)).toMatchObject(expected);
      const request = Object.assign(requests.at(-1) as Request, { isDone: true, relevantId });
      request.onDone?.(request);
    },
    open,
    afterPowerCut(): MemberFiles {
      world.losePower('member', 'lost');
      return open();
    },
  };
}

describe('the effects of the rules', () => {
  it('put a vote on disk before it is sent', () => {
    const stored: number[] = [];
    const member = start(() => stored.push(member.afterPowerCut().candidateTermId));
    member.submit(requestVote({}));
    expect(stored).toEqual([3]);
  });

  it('terminate the member without a response if its vote is not stored', () => {
    const send = jest.fn();
    const { submit, world } = start(send);
    world.host('member').disk.faults.failNext({ operation: 'sync' }, 'EIO');
    expect(() => submit(requestVote({}))).toThrow(expect.objectContaining({ code: 'TERMINATED' }));
    expect(send).not.toHaveBeenCalled();
  });

  it('are all carried out before the next input', () => {
    const types: Effect['type'][] = [];
    const runner = new RuleRunner(new MemberHarness().rules, { ns: 0 } as never, 0, ({ type }) => {
      if (types.push(type) === 1) {
        runner.submit(newLeadershipTermFor(3));
      }
    });
    runner.submit(requestVote({}));
    expect(types.slice(0, 4)).toEqual(['storeCandidateTerm', 'send', 'electionStateChanged', 'storeTerm']);
  });

  it('put a term on disk with its configuration, and with a time that distinguishes it from a placeholder term', () => {
    const { actions, afterPowerCut } = start();
    const term = { leadershipTermId: 3, termBaseLogPosition: END };
    actions.execute({ type: 'storeTerm', ...term, configuration: { ...CONFIGURATION, termId: 3 } });
    const { record, recordingLog } = afterPowerCut();
    expect([recordingLog.terms.at(-1), record.configuration]).toMatchObject([{ ...term, timestamp: 2 }, { termId: 3 }]);
  });

  it.each([{ termId: 3 }, { changeTermId: 2 }])('put a configuration on disk if only %j is new', (change) => {
    const { actions, afterPowerCut } = start();
    actions.execute({ type: 'storeConfiguration', configuration: { ...CONFIGURATION, ...change } });
    expect(afterPowerCut().record.configuration).toMatchObject(change);
  });

  it('close all streams of a log, and report its end only when the recording has stopped', () => {
    const { actions, respond: response, catchupReplays, publisher, reader, rollBack, streams } = start();
    const stops = [catchupReplays.stopAll, streams.publication.close, streams.subscription.close];
    actions.execute({ type: 'closeLog', commitPosition: 640, truncatePosition: -1, truncateTermId: -1 });
    expect([actions.poll(), publisher.publication, reader.image]).toEqual([undefined, undefined, undefined]);
    expect(stops.map(({ mock }) => mock.calls.length)).toEqual([1, 1, 1]);
    expect(rollBack).toHaveBeenCalledWith(640);
    response({ name: 'StopPositionRequest' }, END + 32);
    expect(actions.poll()).toEqual({ type: 'logClosed', appendPosition: END + 32 });
  });

  it.each([0, 288])('truncate the recording first and the terms second, at position %i', (position) => {
    const { actions, afterPowerCut, respond: response, recordingLog, world } = start();
    actions.execute({ type: 'closeLog', commitPosition: 0, truncatePosition: position, truncateTermId: 0 });
    actions.poll();
    response({ name: 'StopPositionRequest' }, END);
    expect([actions.poll(), recordingLog.terms.at(-1)?.leadershipTermId]).toEqual([undefined, 2]);
    response({ name: 'TruncateRecordingRequest', position });
    // The terms are synced in the background.
    expect(actions.poll()).toBeUndefined();
    let result: unknown;
    for (let i = 0; i < 10 && result === undefined; i++) {
      world.step(1e6);
      result = actions.poll();
    }
    expect(result).toEqual({ type: 'logClosed', appendPosition: position });
    expect(afterPowerCut().recordingLog.terms).toMatchObject([{ leadershipTermId: 0, logPosition: position }]);
  });

  it('keep the stored commit position of a member that refuses to truncate its synced log', () => {
    const { actions, memberFiles, open } = start();
    memberFiles.recordCommit(END);
    actions.execute({ type: 'truncationRefused', commonPosition: 640, reason: '' });
    expect(open().record.commitPosition).toBe(END);
  });
});

describe('the positions of the log', () => {
  it('reach the rules as far as they are synced, not as far as they are published or received', () => {
    const watch = new LogMonitor({ ...start(), aeron: {} } as never, 0, {} as never);
    watch.pollAppended();
    expect(watch.poll()).toEqual({ type: 'logProgress', recordedPosition: END, polledPosition: 640 });
  });

  it('reach the services only when the module has applied them, and has stored their commit', () => {
    const member = start();
    const { rules } = new MemberHarness()
      .follow()
      .step(commitPosition(END + 64))
      .record(END + 96, END + 32);
    const published: number[][] = [];
    const set = (position: number) => published.push([position, member.open().record.commitPosition]);
    for (const present of [END, END + 64]) {
      const counters = { commitPosition: { get: () => present, set } };
      publishCommitPosition({ ...member, counters } as never, rules, { signal: nothing } as never);
    }
    expect(published).toEqual([[END + 32, END + 32]]);
  });
});

describe('the read index', () => {
  const ROUND = { leadershipTermId: 3, round: 1, memberId: 1 };

  function queriesOf({ rules: view }: MemberHarness, hasJavaPeer = false) {
    const sent: object[] = [];
    const links = {
      send: (_: number, message: { type: string }) => message.type === 'ReadPosition' && sent.push(message),
    };
    const send = (query: object) => sent.push(query) > 0;
    const serviceLink = { sendQuery: send, sendValidation: send, capabilities: { hasTypedCalls: true } };
    const dependencies = {
      view,
      publisher: { endPosition: END + 32 },
      membership: { memberId: 0 },
      clusterClock: { time: () => 0 },
    };
    const queries = new Queries(dependencies as never, SETTINGS, {
      links,
      serviceLink,
      hasJavaPeer: () => hasJavaPeer,
    } as never);
    return { queries, sent, poll: () => queries.poll(0, { onDiverted: nothing }) };
  }

  it('of a query, and of a standby, is the end of all that the leader has appended', () => {
    const leader = new MemberHarness().lead();
    const { queries, poll, sent } = queriesOf(leader);
    queries.add({ clusterSessionId: 1, buffer: AtomicBuffer.allocate(8), offset: 0, length: 8 }, 'query');
    queries.onMessage({ type: 'ReadPositionRequest', ...ROUND });
    leader.record(END + 32).step(appendPosition(1, END + 32));
    poll();
    expect(sent).toEqual([]);
    queries.onMessage({ type: 'ReadHeartbeatAck', ...ROUND });
    poll();
    expect(sent).toMatchObject([{ logPosition: END + 32 }, { logPosition: END + 32 }]);
  });

  const long = { clusterSessionId: 1, buffer: AtomicBuffer.allocate(9000), offset: 0, length: 9000 };

  it('does not delay an early validation, unless earlier queries wait for it', () => {
    const { queries, sent } = queriesOf(new MemberHarness().lead());
    for (const purpose of ['early', 'query', 'early'] as const) {
      queries.add(long, purpose);
    }
    expect(sent).toMatchObject([{ queryId: 1, logPosition: -1 }]);
  });

  it('is missing beside a Java member, but no long command enters the log unchecked', () => {
    const leader = new MemberHarness().lead();
    const { queries, poll, sent } = queriesOf(leader, true);
    queries.add(long, 'query');
    queries.add(long, 'validation');
    poll();
    expect(sent).toEqual([]);
    leader.record(END + 32).step(appendPosition(1, END + 32));
    poll();
    expect(sent).toMatchObject([{ purpose: 'validation' }]);
  });

  it('is not given by a winner that has not started its term', () => {
    const { queries } = queriesOf(new MemberHarness().winElection());
    queries.onMessage({ type: 'ReadPositionRequest', ...ROUND });
    expect(queries.rules.isIdle).toBe(true);
  });
});

describe('a configuration', () => {
  it('is named to an operator only when it is committed', () => {
    const leader = new MemberHarness().lead().record(END + 32);
    const changes = new MemberChanges(
      { ...start(), view: leader.rules } as never,
      {} as never,
      {} as never,
      {} as never,
    );
    const find = () => changes.decide({ action: 'find', target: '1', address: '' }).code;
    expect(find()).toBe('RETRY');
    leader.step(appendPosition(1, END + 32));
    expect(find()).toBe('DONE');
  });

  it.each([
    ['is adopted while no entry of term 2 is committed', 320, {}, [1, undefined]],
    ['shows a loss of data after such a commit', 352, {}, [0, 'LOST']],
    ['is not taken from a replica', 320, { identity: 'replica:b' }, [0, undefined]],
    ['is not taken from a sender without an incarnation', 320, { hasIncarnation: false }, [0, undefined]],
  ])('that was changed in term 1 %s', (_, position, origin, expected) => {
    const [member, state, adopt] = [start(), new ExchangeState(0), jest.fn()];
    member.memberFiles.change({ incarnationId: 9, commitPosition: position });
    const sender = { memberId: 1, configuration: { ...CONFIGURATION, changeTermId: 1, termId: 3 } };
    new ConfigurationExchange(member as never, {} as never, state, { adopt } as never).onMessage(
      { ...configurationMessage(sender, true, true), type: 'MemberConfiguration' },
      { identity: 'address:b', hasIncarnation: true, ...origin } as never,
    );
    expect([adopt.mock.calls.length, state.fork?.repairCause.kind]).toEqual(expected);
  });
});

describe('the recovery probe', () => {
  const QUERY: LogStateQuery = { type: 'LogStateQuery', correlationId: 1, memberId: 1, isStorageLow: false };

  it('gets the later of vote and last term from a starting member, which does not count as intact', () => {
    const sent: object[] = [];
    const { memberFiles, probe } = start((message) => sent.push(message));
    probe.respond(QUERY, {});
    memberFiles.propose(7, END, 0);
    probe.respond(QUERY, {});
    expect(sent).toMatchObject([2, 7].map((candidateTermId) => ({ candidateTermId, isRejoining: true })));
  });

  it.each([false, true])('gets the log of a running member, and whether it is rejoining: %s', (isRejoining) => {
    const sent: object[] = [];
    const member = start((message) => sent.push(message));
    member.memberFiles.change({ isRejoining });
    member.probe.report(QUERY, member as never, false);
    member.respond({ name: 'StartPositionRequest' }, 320);
    const log = { logStartPosition: 320, logLeadershipTermId: 2, logPosition: END };
    expect(sent).toMatchObject([{ ...log, isRejoining, hasLostData: isRejoining }]);
  });

  it('counts no response from before a change of the members, and none of another incarnation', () => {
    const sent: object[] = [];
    const { memberFiles, membership, probe } = start((message) => sent.push(message));
    const report = (query: object | undefined, memberId: number, incarnationId = 9) =>
      probe.onMessage({ ...query, type: 'LogStateReport', memberId, incarnationId } as LogStateReport);
    memberFiles.change({ incarnationId: 9 });
    const task = probe.queryMembers();
    task.next();
    report(sent[0], 1);
    membership.store({ ...CONFIGURATION, changeTermId: 2 });
    task.next();
    report(sent[0], 1);
    report(sent.at(-1), 2, 8);
    expect(task.next().done).toBe(false);
    report(sent.at(-1), 1);
    expect(task.next().value).toMatchObject([{ memberId: 1 }]);
  });

  it('needs a quorum of the voters and the member itself, which may have lost its promotion', () => {
    const member = start();
    const members = CONFIGURATION.members.map((each) => (each.id < 2 ? { ...each, role: 'standby' as const } : each));
    member.membership.store({ ...CONFIGURATION, changeTermId: 2, members });
    expect(consensusSettings(member as never, member.recording, () => 0).memberIds).toEqual([0, 2]);
  });
});
