// SPDX-License-Identifier: Apache-2.0
/** What a client that writes its own requests can make a topic server spend. */

import { DISK_EXHAUSTED, DISK_OK, TIME_AHEAD_TIMER_ID } from '@aeron/cluster/internal';
import { schemaHashOf } from '@aeron/service-protocol/definition/rules';
import { type Definition, defineService } from '@aeron/service-protocol/definition/service-definition';
import {
  BUILT_IN_CALLS,
  type BuiltInCommand,
  isBuiltInCommand,
  isBuiltInQuery,
} from '@aeron/service-protocol/wire/built-in-calls';
import { decode, encode } from '@aeron/service-protocol/wire/encoding';
import { decodeResponse, SET_LIMIT } from '@aeron/service-protocol/wire/envelope';
import { decodeRecord, encodeRecord, INPUT_HEADER } from '@aeron/service-protocol/wire/records';
import { RESOURCE_NAMES } from '@aeron/service-protocol/wire/resources';
import * as v from 'valibot';
import { QUEUE_OVERHEAD } from '../../machine/record-queue.ts';
import { TestWorker } from '../../service/fixtures/test-worker.ts';
import { emptyLossOf, valid } from '../../service/fixtures/valid-inputs.ts';
import { Requests } from '../../service/requests.ts';
import { ServiceState } from '../../state/service-state.ts';
import { memoryFiles } from '../store/fixtures/memory-files.ts';
import { consumerInfo, deadLetterCountOf, sharedConsumerOf } from '../store/topic.ts';
import { TOPICS_TIMER_ID } from './topic-timer.ts';
import { reportedConsumers, reportedTopics } from './topic-usage.ts';

const MIB = 1024 ** 2;
/** These give topics a limit of 8 MiB, and dead letters one of 4 MiB. */
const DISK_LENGTH = 40 * MIB;
const RESERVE_LENGTH = 16 * MIB;
const OF = { topic: 't', consumer: 'c' };
const ORIGIN = { instance: 1, host: '', pid: 1 };
const JOIN = { from: 'start', ...ORIGIN, maxDeliveries: 1, backoffMs: 0, maxBackoffMs: 0 };
const READ = { topic: 't', from: 'now', maxBytes: 100, only: null, reader: 1, consumer: null, epoch: 0 };
const server = defineService({ version: 1, topics: true });

const range = (count: number): number[] => [...Array(count).keys()];
const recordOf = (length: number, id?: string): Buffer =>
  encodeRecord({ key: undefined, id, headers: {}, value: new Uint8Array(length), isPacked: false });
const delayedOf = (length: number, delayMs: number): Buffer =>
  encodeRecord({ ...decodeRecord(recordOf(length), 0), headers: { [INPUT_HEADER]: '' }, delayMs });

function start(
  { rules }: Definition = server.allow('topics', () => true),
  diskBytes = DISK_LENGTH,
  reserveBytes = RESERVE_LENGTH,
) {
  const responses: unknown[][] = [];
  const leaderEntries: Buffer[] = [];
  const sessions = new Map<string, never>();
  const sessionOf = (name: string): never => {
    const send = (bytes: Uint8Array) => responses.push(decode(bytes.slice()) as unknown[]);
    const info = {
      id: sessions.size,
      responseChannel: 'aeron:ipc',
      encodedPrincipal: Buffer.from(name),
      maxMessageLength: MIB,
      send,
    };
    return (sessions.get(name) ?? sessions.set(name, info as never).get(name)) as never;
  };
  const nothing = (): void => undefined;
  const cluster = {
    time: 1e12,
    logPosition: 0,
    markRejected: nothing,
    /** Cluster time minus the wall clock. */
    aheadMs: 0,
    aeron: { platform: { clock: { nanoTime: () => 0, epochMs: (): number => cluster.time - cluster.aheadMs } } },
    scheduleTimer: nothing,
    maxOfferLength: 16_352,
    offerFromLeader: (leaderEntry: Uint8Array) => leaderEntries.push(Buffer.from(leaderEntry)),
    asQuery: (action: () => void) => action(),
  };
  const files = new Map<string, Buffer>();
  const state = new ServiceState(memoryFiles(files));
  const listener = { onSwitch: nothing, onChange: nothing, onEntryEnd: nothing };
  const requests = new Requests(cluster as never, state, rules, {
    ...listener,
    run: (_, execute) => execute(),
    runTopicQuery: (_, response) => response(),
  });
  requests.onMessage(undefined, [rules.version, schemaHashOf(rules), 'secret', 2 ** 32, diskBytes, reserveBytes, 1]);
  const logLeaderEntries = (): void => {
    for (let leaderEntry = leaderEntries.shift(); leaderEntry !== undefined; leaderEntry = leaderEntries.shift()) {
      requests.onMessage(undefined, decode(leaderEntry));
    }
  };
  const send = (name: string, message: unknown): unknown[] => {
    const { length } = responses;
    requests.onMessage(sessionOf(name), decode(Buffer.from(encode(message))));
    logLeaderEntries();
    return responses.splice(length, 1)[0] as unknown[];
  };
  let id = 1;
  const callerOf = (name: string) => {
    const clientId = send(name, [0, 0, 1, 7])[2];
    const command = (call: string, input: unknown) => [1, id, clientId, 7, id++, null, call, input];
    const codeOf = (call: string, input: unknown) => send(name, command(call, input))[1];
    const attempt = (call: string, input: unknown) => {
      const { length } = responses;
      if (isBuiltInQuery(call)) {
        ask(name, call, input);
      }
      return decodeResponse(isBuiltInQuery(call) ? responses.splice(length)[0] : send(name, command(call, input)))
        ?.outcome;
    };
    const worker = new TestWorker(attempt, { ...OF, leaseMs: 1e6 });
    const take = worker.take.bind(worker);
    /** Takes all that it gets, and keeps it. @returns the number of messages. */
    const holdAll = (of: object): number => {
      const { length } = take({ ...of, count: 1000 }).messages;
      return length === 0 ? 0 : length + holdAll(of);
    };
    /** Lets each message that it gets fail. */
    const failAll = (of: object): void => {
      for (let { messages } = take({ ...of }); messages.length > 0;) {
        messages = take({ ...of, failed: messages }).messages;
      }
    };
    /** @returns how many messages of 100 KB the topic accepted before it rejected one; at most 200. */
    const fill = (topic: string): number =>
      range(200).filter(() => codeOf('aeron.publish', { topic, records: recordOf(100_000) }) === null).length;
    return { command, codeOf, take, holdAll, failAll, fill, worker };
  };
  const ask = (name: string, call: string, input: unknown) => requests.onQuery(sessionOf(name), [2, id++, call, input]);
  /** Lets time pass, with the timer of the topics. @returns the number of entries that the timer has added. */
  const advance = (durationMs: number): number => {
    const endMs = cluster.time + durationMs;
    let entryCount = 0;
    for (let dueMs = state.scalars.topicTimerMs; dueMs !== null && dueMs <= endMs; dueMs = state.scalars.topicTimerMs) {
      cluster.time = dueMs;
      requests.onTimer(TOPICS_TIMER_ID);
      logLeaderEntries();
      entryCount++;
    }
    cluster.time = endMs;
    return entryCount;
  };
  return { advance, callerOf, send, ask, sessionOf, requests, state, cluster, files, responses };
}

it('ids count for their publisher, end with their window, and go with the topic', () => {
  const { callerOf, send, state, cluster } = start();
  send('member', [6, 1, 'keyMemoryBytes', MIB]);
  const [eve, ann] = [callerOf('eve'), callerOf('ann')];
  let count = 0;
  const publish = (caller: typeof eve, topic: string) =>
    caller.codeOf('aeron.publish', {
      topic,
      records: Buffer.concat(range(100).map(() => recordOf(0, `${count++}`.padEnd(255)))),
    });
  for (const topic of ['a', 'b', 'c']) {
    eve.codeOf('aeron.create', { topic, settings: { duplicateWindowMs: 1e12 } });
    expect(range(50).map(() => publish(eve, topic))).toContain('LIMIT_REACHED');
  }
  ann.codeOf('aeron.create', { topic: 'own', settings: {} });
  expect([publish(ann, 'own'), state.keys.quotas.usage(MIB).used < 1.1 * MIB]).toEqual([null, true]);
  cluster.time += 121_000;
  eve.codeOf('aeron.delete', { topic: 'a' });
  expect(state.keys.quotas.usage(MIB).used).toBe(0);
});

it('a list starts only a few commands that scan all topics, but every publish, and none out of order', () => {
  const { callerOf, send, responses } = start();
  const { command, codeOf } = callerOf('eve');
  codeOf('aeron.create', { topic: 't', settings: {} });
  const publish = () => command('aeron.publish', { topic: 't', records: recordOf(0) });
  /** Its client still waits for all responses. */
  const pending = (fields: unknown[]) => fields.map((field, index) => (index === 4 ? 0 : field));
  const late = publish();
  const list = [...range(50).map(() => command('aeron.configure', { topic: 't', settings: {} })), publish()];
  const codes = ([send('eve', list.map(pending)), ...responses.splice(0)].flat() as unknown[][]).map(
    ([, code]) => code,
  );
  expect(codes).toEqual([...Array(40).fill(null), ...Array(10).fill('NOT_STARTED'), null]);
  expect(send('eve', pending(late))[1]).toBe('OUT_OF_ORDER');
});

it('dead letters have a limit, at which a message stays with its consumer', () => {
  const { callerOf, files, send, state } = start();
  send('member', [SET_LIMIT, 1, 'deadLetterDiskBytes', 1024 * MIB]);
  const { codeOf, take } = callerOf('eve');
  codeOf('aeron.create', { topic: 't', settings: { maxBytes: MIB } });
  codeOf('aeron.publish', { topic: 't', records: recordOf(400_000) });
  codeOf('aeron.join', { ...OF, ...JOIN });
  for (let round = 0; round < 10; round++) {
    codeOf('aeron.reset', { ...OF, isForced: false, from: 'start' });
    codeOf('aeron.redrive', OF);
    for (let taken = take(); taken.messages.length > 0;) {
      taken = take({ failed: taken.messages });
    }
  }
  const topic = state.topics.get('t');
  expect([...files.values()].reduce((sum, { length }) => sum + length, 0)).toBeLessThan(3 * MIB);
  expect(consumerInfo(topic, topic.consumers.get('c') as never)).toMatchObject({ lagMessages: 1 });
});

it('ACLs and the files of a topic are bounded', () => {
  const { callerOf, cluster, files, requests } = start();
  const { codeOf } = callerOf('eve');
  const read = range(32).map((index) => `${index}`.padEnd(255));
  expect(codeOf('aeron.create', { topic: 't', settings: { access: { read } } })).toBe('INVALID_INPUT');
  codeOf('aeron.create', { topic: 't', settings: { maxAgeMs: 1000, keepUnread: true } });
  codeOf('aeron.acquire', { ...OF, from: 'start', hasOwnCheckpoint: false, ...ORIGIN });
  for (let count = 0; count < 500; count++) {
    cluster.time += 125;
    codeOf('aeron.publish', { topic: 't', records: recordOf(0) });
    requests.onTimer(0);
  }
  expect(files.size).toBeLessThan(20);
});

it('waits that get no response cost an entry nothing, and a change of access ends them', () => {
  let requestCount = 0;
  const { callerOf, ask, responses } = start(server.allow('topics', () => ++requestCount > 0));
  const { codeOf } = callerOf('ann');
  codeOf('aeron.create', { topic: 't', settings: { access: { share: ['eve'] } } });
  codeOf('aeron.acquire', { ...OF, from: 'start', hasOwnCheckpoint: false, ...ORIGIN });
  for (const reader of range(100)) {
    ask('eve', 'aeron.await', { ...OF, reader: 2 * reader });
    ask('eve', 'aeron.read', { ...READ, reader: 2 * reader + 1 });
  }
  const change = () =>
    codeOf('aeron.acquire', { topic: 't', consumer: 'other', from: 'start', hasOwnCheckpoint: false, ...ORIGIN });
  change();
  requestCount = 0;
  change();
  expect([requestCount, responses.length]).toEqual([2, 0]);
  codeOf('aeron.configure', { topic: 't', settings: { access: { read: [] } } });
  expect(responses.map(([, code]) => code)).toEqual(Array(200).fill('FORBIDDEN'));
});

it('a worker that may not see an event does not take it from one that may', () => {
  const service = defineService({ version: 1, events: { placed: v.void() } })
    .command('place', v.null(), ({ emit }) => emit('placed'))
    .allow('placed', ({ caller }) => caller === 'ann')
    .allow('consumers', () => true);
  const { callerOf } = start(service);
  const [ann, eve] = [callerOf('ann'), callerOf('eve')];
  const of = { ...OF, topic: '$events' };
  ann.codeOf('aeron.join', { ...of, ...JOIN });
  ann.codeOf('place', null);
  const { outcome } = eve.take(of);
  eve.take({ ...of, isStopping: true });
  expect([outcome?.code, ann.take(of).messages]).toMatchObject(['FORBIDDEN', [{ repeat: undefined }]]);
});

it('a standby rejects a query with a stray field', () => {
  const { requests, sessionOf, responses } = start();
  const query = [2, 1, 'aeron.topics', { after: '', maxBytes: 100, from: null }];
  requests.onStandbyQuery(sessionOf('eve'), query, { ageMs: 0, mayWait: true } as never);
  expect(responses).toEqual([[1, null, [0, 'INVALID_INPUT', 'the input has an unknown field: field=from']]]);
});

describe('the bytes of topics', () => {
  it('have a quota for each publisher, which a deletion frees, and which an operator can raise', () => {
    const { callerOf, send, requests } = start();
    const [eve, ann] = [callerOf('eve'), callerOf('ann')];
    ['a', 'b'].forEach((topic) => void eve.codeOf('aeron.create', { topic, settings: {} }));
    ann.codeOf('aeron.create', { topic: 'own', settings: {} });
    expect([eve.fill('a'), eve.fill('b'), ann.fill('own')]).toEqual([84, 0, 42]);
    expect(requests.usage().topicDiskBytes.identity).toBe('eve');
    eve.codeOf('aeron.delete', { topic: 'a' });
    expect(ann.fill('own')).toBe(42);
    send('member', [SET_LIMIT, 1, 'topicDiskBytes', 9 * MIB]);
    expect(ann.fill('own')).toBe(11);
  });

  it('count for their publisher in the topics of another, until retention deletes them', () => {
    const { callerOf, state } = start();
    const [eve, ann] = [callerOf('eve'), callerOf('ann')];
    const names = ['a', 'b', 'c', 'own'];
    names.forEach((topic) => void ann.codeOf('aeron.create', { topic, settings: { maxBytes: 5 * MIB } }));
    expect([eve.fill('a'), eve.fill('b') < 40, eve.fill('c'), ann.fill('a')]).toEqual([200, true, 0, 200]);
    const sumOf = (lengths: number[]) => lengths.reduce((sum, length) => sum + length);
    const counted = ['eve', 'ann'].map((name) => state.topics.ownerUsage.topicBytes.amountOf(name));
    expect(sumOf(counted)).toBe(sumOf(names.map((name) => state.topics.get(name).log.diskBytes)));
    expect(eve.fill('c')).toBeGreaterThan(15);
  });

  it('get space again from a lower maxBytes, as the rejection advises @weekly', () => {
    const eve = start().callerOf('eve');
    eve.codeOf('aeron.create', { topic: 't', settings: {} });
    eve.fill('t');
    eve.codeOf('aeron.configure', { topic: 't', settings: { maxBytes: 2 * MIB } });
    expect(eve.fill('t')).toBe(200);
  });

  it('have no default limit without keys, and take no space from the keys that come later @weekly', () => {
    const { callerOf, send } = start();
    const [anybody, ann] = [callerOf(''), callerOf('ann')];
    anybody.codeOf('aeron.create', { topic: 't', settings: { maxBytes: 12 * MIB } });
    ann.codeOf('aeron.create', { topic: 'own', settings: {} });
    expect([anybody.fill('t'), ann.fill('own')]).toEqual([200, 84]);
    send('', [SET_LIMIT, 1, 'topicDiskBytes', 9 * MIB]);
    expect(anybody.fill('t')).toBe(0);
  });
});

it('the ids of another publisher leave the owner space, and each gets its own back', async () => {
  const { callerOf, send, state, files, requests, cluster } = start();
  send('member', [SET_LIMIT, 1, 'keyMemoryBytes', MIB]);
  const [eve, ann] = [callerOf('eve'), callerOf('ann')];
  ann.codeOf('aeron.create', { topic: 't', settings: {} });
  const batchOf = (round: number) =>
    Buffer.concat(range(100).map((index) => recordOf(0, `${round} ${index}`.padEnd(255))));
  expect(range(50).map((round) => eve.codeOf('aeron.publish', { topic: 't', records: batchOf(round) }))).toContain(
    'LIMIT_REACHED',
  );
  cluster.time += 60_000;
  expect(ann.codeOf('aeron.publish', { topic: 't', records: batchOf(99) })).toBeNull();
  const loaded = new ServiceState(memoryFiles(files));
  await loaded.load(
    Array.from(state.snapshot(), (data) => ({ data })),
    () => requests.rules,
  );
  range(5).forEach((step) => void loaded.keys.expire(cluster.time + 61_000 + step, requests.rules.limits));
  expect(['eve', 'ann'].map((name) => loaded.keys.quotas.amountOf(name))).toEqual([
    QUEUE_OVERHEAD,
    state.keys.quotas.amountOf('ann'),
  ]);
});

describe('dead letters', () => {
  function withMessages(settings: object = {}) {
    const fixture = start();
    const [eve, ann] = [fixture.callerOf('eve'), fixture.callerOf('ann')];
    ann.codeOf('aeron.create', { topic: 't', settings });
    range(10).forEach(() => void ann.codeOf('aeron.publish', { topic: 't', records: recordOf(300_000) }));
    const letterCountOf = (consumer: string) => deadLetterCountOf(fixture.state.topics.get('t'), consumer);
    const bury = (caller: typeof eve, consumer: string): number => {
      caller.codeOf('aeron.join', { ...OF, ...JOIN, consumer });
      caller.failAll({ consumer });
      return letterCountOf(consumer);
    };
    return { ...fixture, eve, ann, bury, letterCountOf };
  }

  it('of all consumers of one caller have one quota, also when a lost worker makes them', () => {
    const { eve, ann, bury, advance, letterCountOf } = withMessages();
    expect([bury(eve, 'a'), bury(eve, 'b'), bury(eve, 'c')]).toEqual([10, 4, 0]);
    eve.codeOf('aeron.join', { ...OF, ...JOIN, consumer: 'hung' });
    const hung = { consumer: 'hung', leaseMs: 1 };
    eve.take(hung);
    advance(1000);
    const [{ lease, id } = { lease: 0, id: 0 }] = eve.take(hung).messages;
    expect(eve.take({ ...hung, count: 0, extended: [{ lease, id, durationMs: 1, isIsolated: true }] }).lost).toEqual(
      [],
    );
    advance(1000);
    expect([letterCountOf('hung'), bury(ann, 'own')]).toEqual([0, 7]);
  });

  it('count until their deleted files have left the disk, also after a restart', async () => {
    const { eve, bury, advance, state, files, requests } = withMessages();
    bury(eve, 'a');
    expect([eve.codeOf('aeron.delete', { topic: 't/a/dead' }), bury(eve, 'b')]).toEqual([null, 4]);
    const loaded = new ServiceState(memoryFiles(files));
    await loaded.load(
      Array.from(state.snapshot(), (data) => ({ data })),
      () => requests.rules,
    );
    expect(loaded.usage(requests.rules)).toEqual(state.usage(requests.rules));
    advance(660_000);
    expect(bury(eve, 'c')).toBe(10);
  });

  it('that were redriven make space for new ones, also if one fails again at a full quota', () => {
    const { eve, bury, advance } = withMessages();
    bury(eve, 'c');
    bury(eve, 'rest');
    eve.codeOf('aeron.redrive', OF);
    eve.take({ count: 0, failed: eve.take().messages });
    for (let { messages } = eve.take(); messages.length > 0;) {
      messages = eve.take({ done: messages }).messages;
    }
    advance(660_000);
    expect(bury(eve, 'next')).toBe(9);
  });

  it.each([
    [{ maxAgeMs: 16_000 }, 0],
    [{ maxAgeMs: 16_000, keepUnread: true }, 10],
  ])('of a topic that is later given %j are down to %d after that age', (settings, count) => {
    const { eve, ann, bury, advance, letterCountOf } = withMessages();
    bury(eve, 'c');
    eve.codeOf('aeron.acquire', {
      topic: 't/c/dead',
      consumer: 'behind',
      from: 'start',
      hasOwnCheckpoint: false,
      ...ORIGIN,
    });
    ann.codeOf('aeron.configure', { topic: 't', settings });
    advance(15_000);
    expect(letterCountOf('c')).toBe(10);
    advance(2000);
    expect(letterCountOf('c')).toBe(count);
  });
});

it('the messages that the workers of one caller hold leave space for those of another', () => {
  const { callerOf, requests, ask, responses } = start(undefined, 2 ** 40);
  const [eve, ann] = [callerOf('eve'), callerOf('ann')];
  eve.codeOf('aeron.create', { topic: 't', settings: {} });
  eve.codeOf('aeron.publish', { topic: 't', records: Buffer.concat(Array(10_000).fill(recordOf(0))) });
  const hold = (caller: typeof eve, consumer: string): number => {
    caller.codeOf('aeron.join', { ...OF, ...JOIN, consumer });
    return caller.holdAll({ consumer });
  };
  const counts = range(12).map((index) => hold(eve, `w${index}`));
  expect([counts[0], counts.at(-1), hold(ann, 'own')]).toEqual([10_000, 120, 10_000]);
  expect(requests.usage().inFlightMemoryBytes.identity).toBe('eve');
  // A worker of another topic waits for that capacity.
  const other = { ...OF, topic: 'other' };
  eve.codeOf('aeron.create', { topic: 'other', settings: {} });
  eve.codeOf('aeron.publish', { topic: 'other', records: Buffer.concat(Array(200).fill(recordOf(0))) });
  eve.codeOf('aeron.join', { ...other, ...JOIN });
  eve.holdAll(other);
  ask('eve', ...valid('aeron.receive', { ...other, instance: eve.worker.instance, isLimitKnown: true }));
  expect([responses.length, eve.codeOf('aeron.delete', { topic: 't' }), responses.length]).toEqual([0, null, 1]);
});

it('the workers of one caller have a quota, and end with their session or their last message', () => {
  const { callerOf, requests, sessionOf } = start();
  const [eve, ann] = [callerOf('eve'), callerOf('ann')];
  const join = (caller: typeof eve, consumer: string, instance: number) =>
    caller.codeOf('aeron.join', { ...OF, ...JOIN, consumer, instance });
  eve.codeOf('aeron.create', { topic: 't', settings: {} });
  eve.codeOf('aeron.publish', { topic: 't', records: recordOf(0) });
  join(eve, 'c', 1);
  const { messages } = eve.take();
  const codes = range(9999).map((index) => join(eve, 'c', 1e6 + index));
  expect([codes.indexOf('LIMIT_REACHED'), join(ann, 'own', 1)]).toEqual([9998, null]);
  requests.onSessionClose(sessionOf('eve'));
  expect(requests.usage().workers.used).toBe(1);
  eve.take({ done: messages, isStopping: true });
  expect(requests.usage().workers).toMatchObject({ identity: 'ann', used: 1 });
});

it('a million waiting retries fit the default limit, and a healthy key continues beside them @weekly', () => {
  const { callerOf, requests, state } = start(undefined, 2 ** 40, 640 * MIB);
  const { codeOf, take } = callerOf('eve');
  codeOf('aeron.create', { topic: 't', settings: {} });
  codeOf('aeron.join', { ...OF, ...JOIN, maxDeliveries: 5 });
  const consumer = sharedConsumerOf(state.topics.get('t'), 'c');
  const { deliveries } = consumer;
  // Going through the log would take a minute.
  for (let key = 1; key <= 1_000_000; key++) {
    const row = deliveries.add(0, key, 8, false);
    deliveries.enqueue(row);
    deliveries.table.columns.failureCount[row] = 1;
    deliveries.put(row, 1e12 + (key % 2) * 3_600_000, 1e12);
  }
  codeOf('aeron.publish', { topic: 't', records: Buffer.concat(Array(5000).fill(recordOf(0))) });
  const isNew = ({ id }: { id: number }): boolean => id >= 1_000_000;
  expect([take({ count: 10 }).messages.filter(isNew).length, consumer.isAtLimit]).toEqual([5, false]);
  const { used, limit } = requests.usage().inFlightMemoryBytes;
  const { columns, retries } = deliveries.table;
  const arrays = [...Object.values(columns), retries.rows] as Uint8Array[];
  const slotsLength = 6 * columns.id.length;
  expect([used < 0.9 * limit, limit]).toEqual([true, 80 * MIB]);
  expect(arrays.reduce((sum, { byteLength }) => sum + byteLength, slotsLength)).toBeLessThan(72 * MIB);
});

it('the consumers of one caller evict another caller neither from a topic nor from the metrics', () => {
  const { callerOf, state, requests } = start();
  const [eve, ann] = [callerOf('eve'), callerOf('ann')];
  const acquire = (caller: typeof eve, consumer: string, from: string) =>
    caller.codeOf('aeron.acquire', { ...OF, consumer, from, hasOwnCheckpoint: false, ...ORIGIN });
  for (const topic of [...range(100).map((index) => `e${index}`), 't']) {
    const owner = topic === 't' ? ann : eve;
    owner.codeOf('aeron.create', { topic, settings: {} });
    owner.codeOf('aeron.publish', { topic, records: Buffer.concat(Array(1000).fill(recordOf(0))) });
  }
  expect(
    range(1001)
      .map((index) => acquire(eve, `c${index}`, 'start'))
      .indexOf('LIMIT_REACHED'),
  ).toBe(1000);
  expect(acquire(ann, 'own', 'now')).toBeNull();
  const shown = reportedConsumers(state.topics).map(({ consumer }) => consumer.name);
  expect([shown.length, shown.includes('own'), reportedTopics(state.topics).includes(state.topics.get('t'))]).toEqual([
    100,
    true,
    true,
  ]);
  expect(requests.usage()).toMatchObject({
    consumerMetrics: { identity: 'eve', used: 1000 },
    topicConsumers: { identity: 'eve', used: 1000 },
  });
});

describe('the timer', () => {
  function aging(fixture: ReturnType<typeof start>, owner: string, names: readonly string[], settings: object) {
    const caller = fixture.callerOf(owner);
    for (const topic of names) {
      caller.codeOf('aeron.create', { topic, settings });
      caller.codeOf('aeron.publish', { topic, records: recordOf(0) });
      caller.codeOf('aeron.acquire', { ...OF, topic, from: 'start', hasOwnCheckpoint: false, ...ORIGIN });
    }
    return caller;
  }
  const many = range(600).map((index) => `g${index}`);

  it('leaves a topic alone while a consumer blocks it, and continues when that has moved', () => {
    const fixture = start();
    const eve = aging(fixture, 'eve', many, { maxAgeMs: 1000, keepUnread: true });
    fixture.advance(2000);
    expect(fixture.advance(60_000)).toBe(0);
    eve.codeOf('aeron.reset', { ...OF, topic: 'g7', isForced: false, from: 'now' });
    fixture.advance(100);
    expect(many.filter((name) => fixture.state.topics.get(name).log.isEmpty)).toEqual(['g7']);
  });

  it('serves the earliest deadline first, and lets the owners alternate @weekly', () => {
    const fixture = start();
    aging(fixture, 'eve', many, { maxAgeMs: 1001 });
    aging(fixture, 'eve', ['earliest'], { maxAgeMs: 1000 });
    aging(fixture, 'ann', ['latest'], { maxAgeMs: 1002 });
    fixture.cluster.time += 2000;
    fixture.requests.onTimer(TOPICS_TIMER_ID);
    const requested = fixture.state.topics.leaderEntries.all().map(({ topic }) => topic);
    expect(['earliest', 'latest', 'g599'].map((name) => requested.includes(name))).toEqual([true, true, false]);
  });
});

describe('removing a caller', () => {
  const REMOVE = { caller: 'eve', newOwner: null, isForced: false };

  function withUsage() {
    const fixture = start(server);
    const [member, eve, ann] = [fixture.callerOf('member'), fixture.callerOf('eve'), fixture.callerOf('ann')];
    member.codeOf('aeron.grant', { caller: 'eve', topics: 'e*', permissions: ['create'] });
    member.codeOf('aeron.create', { topic: 't', settings: { access: { read: ['eve', 'ann'], consume: ['eve'] } } });
    member.codeOf('aeron.publish', { topic: 't', records: Buffer.concat(Array(200).fill(recordOf(0))) });
    for (const topic of range(250).map((index) => `e${index}`)) {
      eve.codeOf('aeron.create', { topic, settings: { access: { publish: ['ann'] } } });
      eve.codeOf('aeron.publish', { topic, records: recordOf(10, 'id') });
    }
    ['c', 'held'].forEach((consumer) => void eve.codeOf('aeron.join', { ...OF, ...JOIN, consumer }));
    eve.failAll({});
    eve.holdAll({ consumer: 'held' });
    const mentionsEve = () => /\xa3eve/.test(Buffer.concat([...fixture.state.snapshot()]).toString('latin1'));
    return { ...fixture, member, ann, mentionsEve };
  }

  it('deletes all its data, in steps, and keeps what others have', () => {
    const { member, send, state, files, mentionsEve, requests } = withUsage();
    const remove = () => send('member', member.command('aeron.removeCaller', REMOVE))[2];
    expect([remove(), mentionsEve(), remove(), mentionsEve()]).toEqual([
      { topicCount: 200, consumerCount: 2, grantCount: 1, hasMore: true },
      true,
      { topicCount: 50, consumerCount: 0, grantCount: 0, hasMore: false },
      false,
    ]);
    expect(Object.values(requests.usage()).filter(({ identity }) => identity === 'eve')).toEqual([]);
    expect([files.size, state.topics.get('t').settings.access]).toEqual([1, { read: ['ann'], consume: [] }]);
  });

  it('deletes the messages of other callers only by force', () => {
    const { member, ann, state } = withUsage();
    ann.codeOf('aeron.publish', { topic: 'e249', records: recordOf(1) });
    expect([member.codeOf('aeron.removeCaller', REMOVE), state.topics.all.has('e0')]).toEqual(['INVALID_INPUT', true]);
    expect(member.codeOf('aeron.removeCaller', { ...REMOVE, isForced: true })).toBeNull();
  });

  it.each([
    ['a list lets another read', 'aeron.configure', { topic: 'e9', settings: { access: { read: ['ann'] } } }],
    ['a grant lets another read', 'aeron.grant', { caller: 'ann', topics: 'e9*', permissions: ['read'] }],
    ['has the consumer of another', 'aeron.join', { ...OF, ...JOIN, topic: 'e9' }],
  ])('keeps a topic that %s', (_, call, input) => {
    const { member } = withUsage();
    expect([member.codeOf(call, input), member.codeOf('aeron.removeCaller', REMOVE)]).toEqual([null, 'INVALID_INPUT']);
  });

  it('keeps a consumer that another caller runs too', () => {
    const { member } = withUsage();
    member.take();
    expect(member.codeOf('aeron.removeCaller', REMOVE)).toBe('INVALID_INPUT');
  });

  it('reclaims what its workers hold of the consumer of another, also during a reset', () => {
    const { callerOf } = start(server);
    const [member, eve] = [callerOf('member'), callerOf('eve')];
    member.codeOf('aeron.grant', { caller: 'eve', topics: 't', permissions: ['read', 'consume', 'share'] });
    member.codeOf('aeron.create', { topic: 't', settings: {} });
    member.codeOf('aeron.publish', { topic: 't', records: recordOf(0) });
    member.codeOf('aeron.join', { ...OF, ...JOIN });
    eve.take({ leaseMs: 3e12 });
    member.codeOf('aeron.reset', { ...OF, isForced: false, from: 'start' });
    expect([member.holdAll({}), member.codeOf('aeron.removeCaller', REMOVE), member.holdAll({})]).toEqual([0, null, 1]);
  });

  it('keeps a topic that another member has created', () => {
    const { callerOf } = start(server);
    callerOf('member').codeOf('aeron.create', { topic: 't', settings: {} });
    expect(callerOf('').codeOf('aeron.removeCaller', { ...REMOVE, caller: 'member' })).toBe('INVALID_INPUT');
  });

  it('with a new owner deletes nothing, and moves each quota', () => {
    const { member, ann, state, mentionsEve } = withUsage();
    const heldBy = (name: string) => ({
      ...state.topics.ownerUsage.infoOf(name),
      name: '',
      inFlightBytes: state.topics.ownerUsage.inFlightMemory.amountOf(name) > 0, // its leases end
      ids: state.keys.quotas.amountOf(name),
    });
    const before = [heldBy('eve'), heldBy('ann')];
    member.codeOf('aeron.removeCaller', { ...REMOVE, newOwner: 'ann' });
    expect([heldBy('ann'), heldBy('eve'), mentionsEve()]).toEqual([...before, false]);
    expect(ann.codeOf('aeron.delete', { topic: 'e0' })).toBeNull();
  });
});

describe('delayed messages', () => {
  const open = (settings = {}) => {
    const service = start();
    service.state.scalars.featureLevel = 4;
    const [member, ann] = [service.callerOf('member'), service.callerOf('ann')];
    member.codeOf('aeron.create', { topic: 't', settings });
    const publish = (records: Buffer, caller = ann) => caller.codeOf('aeron.publish', { topic: 't', records });
    const fill = () => range(20).filter(() => publish(delayedOf(100_000, 60_000)) === null).length;
    const { topics } = service.state;
    return { ...service, member, publish, fill, topic: topics.get('t'), quotas: topics.ownerUsage.delayedMemory };
  };

  it('have a quota for each publisher, which blocks no other message, and is free again when they are due', () => {
    const { advance, member, publish, fill, topic, quotas } = open({ maxAgeMs: 10_000 });
    expect([fill(), publish(delayedOf(0, 1))]).toEqual([14, 'LIMIT_REACHED']); // the limit is 1/32 of the disk
    expect([publish(recordOf(0)), publish(delayedOf(0, 1e6), member)]).toEqual([null, null]);
    advance(59_999);
    expect(topic.log.nextOffset).toBe(1);
    advance(100);
    expect([topic.log.nextOffset - topic.log.firstOffset, quotas.amountOf('ann')]).toEqual([14, 0]);
  });

  it('enter a topic that has become full, but wait while the disk is', () => {
    const { advance, state, member, publish, fill, topic } = open({ maxBytes: MIB, keepUnread: true });
    member.codeOf('aeron.join', { ...OF, ...JOIN });
    const count = fill() + member.fill('t');
    expect(publish(delayedOf(0, 1))).toBe('LIMIT_REACHED');
    state.scalars.diskLevel = DISK_EXHAUSTED;
    expect(advance(70_000)).toBeLessThan(5);
    expect(topic.log.nextOffset).toBe(count - 14);
    state.scalars.diskLevel = DISK_OK;
    advance(6000);
    expect([topic.log.firstOffset, topic.log.nextOffset]).toEqual([0, count]);
  });

  it('keep their order and their quota in a snapshot', async () => {
    const { state, publish, quotas } = open();
    range(9).forEach((index) => void publish(delayedOf(index, 3 - (index % 3))));
    const loaded = new ServiceState(memoryFiles(new Map()));
    await loaded.load(
      Array.from(state.snapshot(), (data) => ({ data })),
      () => server.rules,
    );
    expect([...loaded.snapshot()]).toEqual([...state.snapshot()]);
    expect(loaded.topics.ownerUsage.delayedMemory.amountOf('ann')).toBe(quotas.amountOf('ann'));
    const lengths = Array.from(loaded.topics.get('t').delayed.take(), ({ record }) => record.length);
    expect(lengths.map((length) => length - delayedOf(0, 1).length)).toEqual([2, 5, 8, 1, 4, 7, 0, 3, 6]);
  });

  it('pass to the heir of their publisher, and go with their topic', () => {
    const { state, member, fill, quotas } = open();
    fill();
    const length = quotas.amountOf('ann');
    expect(state.topics.get('t').delayed.heap.length).toBe(14);
    expect(member.codeOf('aeron.removeCaller', { caller: 'ann', newOwner: 'bob', isForced: false })).toBe(null);
    expect([quotas.amountOf('ann'), quotas.amountOf('bob')]).toEqual([0, length]);
    member.codeOf('aeron.delete', { topic: 't' });
    expect([...quotas.identities]).toEqual([]);
  });

  it.each([5000, -5000])('with a time follow the wall clock if cluster time gains %d ms on it', (gainMs) => {
    const { advance, cluster, state, publish, topic } = open();
    const fields = { ...decodeRecord(recordOf(0), 0), headers: { [INPUT_HEADER]: '' } };
    state.topics.setTimeAhead(5000, cluster.time);
    publish(encodeRecord({ ...fields, atMs: cluster.time + 5000 }));
    publish(delayedOf(0, 30_000));
    state.topics.setTimeAhead(5000 + gainMs, cluster.time);
    publish(delayedOf(0, 1e6)); // The end of an entry sets the timer.
    const countAfter = (durationMs: number) => [advance(durationMs), topic.log.nextOffset][1];
    expect([9999 + gainMs, 20, 19_980 - gainMs, 20].map(countAfter)).toEqual([0, 1, 1, 2]);
  });

  it('enter their topic at once before feature level 4', () => {
    const { state, publish, topic } = open();
    state.scalars.featureLevel = 3;
    expect([publish(delayedOf(0, 1e6)), topic.log.nextOffset]).toEqual([null, 1]);
  });
});

it('a command makes only those resources grow that its row names', () => {
  const { callerOf, requests, state } = start();
  state.scalars.featureLevel = 4;
  const { codeOf, take } = callerOf('member');
  const named = { ...OF, consumer: 'exclusive' };
  const grant = { caller: 'eve', topics: '*', permissions: ['read'] };
  const records = Buffer.concat([...range(999).map((index) => recordOf(0, `${index}`)), delayedOf(0, 1e6)]);
  let taken: ReturnType<typeof take>['messages'] = [];
  const preparations: Partial<Record<BuiltInCommand, () => unknown>> = {
    'aeron.publish': () => codeOf('aeron.join', { ...OF, ...JOIN, consumer: 'early' }),
    'aeron.acquire': () => codeOf('aeron.publish', { topic: 't', records: recordOf(0) }),
    'aeron.evict': () => codeOf('aeron.acquire', { ...named, from: 'start', hasOwnCheckpoint: false, ...ORIGIN }),
    'aeron.take': () => (taken = take({ count: 2 }).messages),
    'aeron.reset': () => {
      take({ isStopping: true, done: taken });
      codeOf('aeron.reset', { ...OF, isForced: false, from: 'now' });
    },
  };
  const inputs: Record<BuiltInCommand, () => object> = {
    'aeron.create': () => ({ topic: 't', settings: {} }),
    'aeron.configure': () => ({ topic: 't', settings: { keepUnread: true } }),
    'aeron.declare': () => ({ topic: 't', settings: { maxBytes: null } }),
    'aeron.publish': () => ({ topic: 't', records }),
    'aeron.acquire': () => ({ ...named, from: 'start', hasOwnCheckpoint: false, ...ORIGIN }),
    'aeron.commit': () => ({ ...named, epoch: state.scalars.lastToken, offset: 500, isLast: true, error: null }),
    'aeron.commitLate': () => ({ ...named, epoch: 1e15, offset: 1 }),
    'aeron.join': () => ({ ...OF, ...JOIN }),
    'aeron.take': () => {
      const failed = [{ lease: taken[0]?.lease, id: taken[0]?.id, reason: 'failed', error: '', next: null }];
      return valid('aeron.take', { ...OF, concurrency: 100, maxBytes: 100_000, failed })[1];
    },
    'aeron.finish': () => {
      const outputs = [{ topic: 't', records: Buffer.concat([...Array(100).fill(recordOf(0)), delayedOf(0, 1e6)]) }];
      return { ...OF, lease: taken[1]?.lease, id: taken[1]?.id, outputs };
    },
    'aeron.redrive': () => OF,
    'aeron.reset': () => ({ ...OF, isForced: false, from: { offset: 0 } }),
    'aeron.retryNow': () => ({ ...OF, offset: null, isRedriven: false, fromId: 0 }),
    'aeron.skip': () => ({ ...named, offset: 500, isRedriven: false }),
    'aeron.evict': () => ({ ...named, instance: ORIGIN.instance }),
    'aeron.dropConsumer': () => OF,
    'aeron.grant': () => grant,
    'aeron.revoke': () => grant,
    'aeron.holdFeatureLevel': () => ({ isHeld: true }),
    'aeron.removeCaller': () => ({ caller: 'eve', newOwner: null, isForced: false }),
    'aeron.acceptLoss': () => ({ topic: 't', loss: emptyLossOf(state.topics.get('t')) }),
    'aeron.delete': () => ({ topic: 't' }),
  };
  for (const name of Object.keys(inputs).filter(isBuiltInCommand)) {
    preparations[name]?.();
    const before = requests.usage();
    const code = codeOf(name, inputs[name]());
    const grown = RESOURCE_NAMES.filter(
      (resource) => resource !== 'responseMemoryBytes' && requests.usage()[resource].used > before[resource].used,
    );
    expect([name, code, new Set(grown)]).toEqual([name, null, new Set(BUILT_IN_CALLS[name].grows)]);
  }
});

it('the loops of a caller that sees no event cost the entry of another little', () => {
  let requestCount = 0;
  const service = defineService({ version: 1, events: { placed: v.void() } })
    .command('place', v.null(), ({ emit }) => range(1000).forEach(() => void emit('placed')))
    .allow('placed', () => ++requestCount < 0);
  const { callerOf, ask, responses } = start(service);
  range(256).forEach((reader) => void ask('eve', 'aeron.read', { ...READ, topic: '$events', reader }));
  callerOf('ann').codeOf('place', null);
  expect([requestCount, responses.length]).toEqual([4000, 256]);
});

it('what callers can put into a snapshot fits a small disk', () => {
  const { keyMemoryBytes, responseMemoryBytes, inFlightMemoryBytes } = start().requests.usage();
  expect(keyMemoryBytes.limit + responseMemoryBytes.limit + inFlightMemoryBytes.limit).toBeLessThan(DISK_LENGTH / 10);
});

it('what grows at a full disk fits a small reserve', () => {
  const { responseMemoryBytes, inFlightMemoryBytes } = start(undefined, 2 ** 40).requests.usage();
  expect([responseMemoryBytes.limit, inFlightMemoryBytes.limit]).toEqual([RESERVE_LENGTH / 8, RESERVE_LENGTH / 8]);
});

describe('retention by age', () => {
  const [HOUR_MS, DAY_MS] = [3_600_000, 86_400_000];

  /** A topic with a message and a dead letter, which it keeps for a week. */
  function startWithMessages() {
    const fixture = start();
    const { cluster, requests, state } = fixture;
    const caller = fixture.callerOf('a');
    caller.codeOf('aeron.create', { topic: 't', settings: { maxAgeMs: 7 * DAY_MS } });
    caller.codeOf('aeron.publish', { topic: 't', records: recordOf(10) });
    caller.codeOf('aeron.join', { ...OF, ...JOIN });
    caller.failAll(OF);
    const counts = () =>
      [...state.topics.all.values()].flatMap(({ kind, log }) =>
        kind === 'events' ? [] : [log.nextOffset - log.firstOffset],
      );
    expect(counts()).toEqual([1, 1]);
    /** A step makes the timer of the topics late. */
    const step = (stepMs: number): void => {
      cluster.time += stepMs;
      state.scalars.topicTimerMs = cluster.time;
    };
    const logAhead = (aheadMs: number): void => requests.onTimer(TIME_AHEAD_TIMER_ID - aheadMs);
    return { ...fixture, caller, counts, step, logAhead };
  }

  it('waits for an hour after a long downtime, and then needs no operator', () => {
    const { advance, caller, counts, step } = startWithMessages();
    step(30 * DAY_MS);
    caller.codeOf('aeron.configure', { topic: 't', settings: { maxAgeMs: 6 * DAY_MS } });
    advance(HOUR_MS - 1000);
    expect(counts()).toEqual([1, 1]);
    advance(2000);
    expect(counts()).toEqual([0, 0]);
  });

  it('follows a clock that was corrected within that hour, with few log entries', () => {
    const { advance, cluster, counts, step } = startWithMessages();
    step(30 * DAY_MS);
    advance(HOUR_MS / 2);
    cluster.aheadMs = 30 * DAY_MS;
    expect(advance(6.9 * DAY_MS)).toBeLessThan(2 * 7 * 24);
    expect(counts()).toEqual([1, 1]);
    advance(0.2 * DAY_MS);
    expect(counts()).toEqual([0, 0]);
  });

  it('waits again if the clock is ahead for a second time, although cluster time makes no step then', () => {
    const { advance, cluster, counts, logAhead, step } = startWithMessages();
    step(30 * DAY_MS);
    cluster.aheadMs = 30 * DAY_MS;
    logAhead(cluster.aheadMs);
    advance(DAY_MS);
    cluster.aheadMs = 0;
    advance(2 * HOUR_MS);
    logAhead(0);
    advance(HOUR_MS - 1000);
    expect(counts()).toEqual([1, 1]);
  });

  it('does not wait after a gap in the log that the leader has seen pass', () => {
    const { advance, caller, cluster, counts, requests } = startWithMessages();
    cluster.aeron.platform.clock.nanoTime = () => (cluster.time - 1e12) * 1e6;
    requests.time.onEntry();
    advance(2 * DAY_MS);
    requests.time.onEntry();
    caller.codeOf('aeron.configure', { topic: 't', settings: { maxAgeMs: DAY_MS } });
    expect(counts()[0]).toBe(0);
  });
});
