// SPDX-License-Identifier: Apache-2.0
/** What a client that writes its own requests can make a topic server spend. */

import { outlineOf } from '@aeron/services/definition/rules';
import { type Definition, defineService } from '@aeron/services/definition/service-definition';
import { decode, encode } from '@aeron/services/wire/encoding';
import { encodeRecord } from '@aeron/services/wire/records';
import { TAKE_RESULT } from '@aeron/services/wire/results';
import * as v from 'valibot';
import { Requests } from '../../typed/service/requests.ts';
import { ServiceState } from '../../typed/state/service-state.ts';
import { memoryFiles } from '../store/fixtures/memory-files.ts';
import { consumerInfo } from '../store/topic.ts';

const MIB = 1024 ** 2;
const OF = { topic: 't', consumer: 'c' };
const TAKE = { count: 1, maxLength: 500_000, deadlineMs: 1e6, done: [], failed: [], returned: [], extended: [] };
const JOIN = { from: 'start', maxDeliveries: 1, backoffMs: 0, maxBackoffMs: 0 };
const READ = { topic: 't', from: 'now', maxLength: 100, only: null, reader: 1, consumer: null, epoch: 0 };
const server = defineService({ version: 1, topics: true });

const range = (count: number): number[] => [...Array(count).keys()];
const recordOf = (length: number, id?: string): Buffer =>
  encodeRecord({ key: undefined, id, headers: {}, value: new Uint8Array(length), isPacked: false });

function start({ rules }: Definition = server.allow('topics', () => true)) {
  const answers: unknown[][] = [];
  const sessions = new Map<string, never>();
  const sessionOf = (name: string): never => {
    const send = (bytes: Uint8Array) => answers.push(decode(bytes.slice()) as unknown[]);
    const facts = { id: sessions.size, responseChannel: 'aeron:ipc', encodedPrincipal: Buffer.from(name), send };
    return (sessions.get(name) ?? sessions.set(name, facts as never).get(name)) as never;
  };
  const nothing = (): void => undefined;
  const cluster = {
    time: 1e12,
    logPosition: 0,
    markRefused: nothing,
    aeron: { platform: { clock: { nanoTime: () => 0 } } },
    scheduleTimer: nothing,
    asQuery: (act: () => void) => act(),
  };
  const files = new Map<string, Buffer>();
  const state = new ServiceState(memoryFiles(files));
  const listener = { onSwitch: nothing, onChange: nothing, onEntryEnd: nothing };
  const requests = new Requests(cluster as never, state, rules, {
    ...listener,
    run: (_, execute) => execute(),
    runTopicQuery: (_, answer) => answer(),
  });
  requests.onMessage(undefined, [rules.version, outlineOf(rules), 'secret', 2 ** 32, 2 ** 36, 2 ** 29]);
  const send = (name: string, message: unknown): unknown[] => {
    const { length } = answers;
    requests.onMessage(sessionOf(name), decode(Buffer.from(encode(message))));
    return answers.splice(length, 1)[0] as unknown[];
  };
  let id = 1;
  const callerOf = (name: string) => {
    const callerId = send(name, [0, 0, 1, 7])[2];
    const command = (call: string, input: unknown) => [1, id, callerId, 7, id++, null, call, input];
    const codeOf = (call: string, input: unknown) => send(name, command(call, input))[1];
    const take = (input: object = {}) =>
      TAKE_RESULT.unpack(send(name, command('aeron.take', { ...OF, ...TAKE, ...input }))[2]);
    return { command, codeOf, take };
  };
  const ask = (name: string, call: string, input: unknown) => requests.onQuery(sessionOf(name), [2, id++, call, input]);
  return { callerOf, send, ask, sessionOf, requests, state, cluster, files, answers };
}

it('ids count for the creator of their topic, end with their window, and go with the topic', () => {
  const { callerOf, send, state, cluster } = start();
  send('member', [6, 1, 'keyMemoryLength', MIB]);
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
  expect([publish(ann, 'own'), state.keys.shares.usage(MIB).used < 1.1 * MIB]).toEqual([null, true]);
  cluster.time += 121_000;
  eve.codeOf('aeron.delete', { topic: 'a' });
  expect(state.keys.shares.usage(MIB).used).toBe(0);
});

it('a list begins only a few commands that look at all topics, but every publish, and none out of order', () => {
  const { callerOf, send, answers } = start();
  const { command, codeOf } = callerOf('eve');
  codeOf('aeron.create', { topic: 't', settings: {} });
  const publish = () => command('aeron.publish', { topic: 't', records: recordOf(0) });
  /** Its client still waits for all answers. */
  const pending = (fields: unknown[]) => fields.map((field, index) => (index === 4 ? 0 : field));
  const late = publish();
  const list = [...range(50).map(() => command('aeron.configure', { topic: 't', settings: {} })), publish()];
  const codes = ([send('eve', list.map(pending)), ...answers.splice(0)].flat() as unknown[][]).map(([, code]) => code);
  expect(codes).toEqual([...Array(40).fill(null), ...Array(10).fill('NOT_STARTED'), null]);
  expect(send('eve', pending(late))[1]).toBe('OUT_OF_ORDER');
});

it('dead letters have a limit, at which a message stays with its consumer', () => {
  const { callerOf, files, state } = start();
  const { codeOf, take } = callerOf('eve');
  codeOf('aeron.create', { topic: 't', settings: { maxBytes: MIB } });
  codeOf('aeron.publish', { topic: 't', records: recordOf(400_000) });
  codeOf('aeron.join', { ...OF, ...JOIN });
  for (let round = 0; round < 10; round++) {
    codeOf('aeron.reset', { ...OF, from: 'start' });
    codeOf('aeron.redeliver', OF);
    for (let taken = take(); taken.messages.length > 0; ) {
      taken = take({ failed: [{ lease: taken.messages[0]?.lease, error: '' }] });
    }
  }
  const topic = state.topics.get('t');
  expect([...files.values()].reduce((sum, { length }) => sum + length, 0)).toBeLessThan(3 * MIB);
  expect(consumerInfo(topic, topic.consumers.get('c') as never, 0)).toMatchObject({ lagMessages: 1 });
});

it('access lists and the files of a topic are bounded', () => {
  const { callerOf, cluster, files, requests } = start();
  const { codeOf } = callerOf('eve');
  const read = range(32).map((index) => `${index}`.padEnd(255));
  expect(codeOf('aeron.create', { topic: 't', settings: { access: { read } } })).toBe('INVALID_INPUT');
  codeOf('aeron.create', { topic: 't', settings: { maxAgeMs: 1000, keepUnread: true } });
  codeOf('aeron.acquire', { ...OF, from: 'start', instance: 1 });
  for (let count = 0; count < 500; count++) {
    cluster.time += 125;
    codeOf('aeron.publish', { topic: 't', records: recordOf(0) });
    requests.onTimer(0);
  }
  expect(files.size).toBeLessThan(20);
});

it('waits without news cost an entry nothing, and a change of access ends them', () => {
  let askedCount = 0;
  const { callerOf, ask, answers } = start(server.allow('topics', () => ++askedCount > 0));
  const { codeOf } = callerOf('ann');
  codeOf('aeron.create', { topic: 't', settings: { access: { share: ['eve'] } } });
  codeOf('aeron.acquire', { ...OF, from: 'start', instance: 1 });
  for (const reader of range(100)) {
    ask('eve', 'aeron.await', { ...OF, reader: 2 * reader });
    ask('eve', 'aeron.read', { ...READ, reader: 2 * reader + 1 });
  }
  const change = () => codeOf('aeron.acquire', { topic: 't', consumer: 'other', from: 'start', instance: 1 });
  change();
  askedCount = 0;
  change();
  expect([askedCount, answers.length]).toEqual([2, 0]);
  codeOf('aeron.configure', { topic: 't', settings: { access: { read: [] } } });
  expect(answers.map(([, code]) => code)).toEqual(Array(200).fill('FORBIDDEN'));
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
  expect([eve.codeOf('aeron.take', { ...of, ...TAKE }), ann.take(of).messages.length]).toEqual(['FORBIDDEN', 1]);
});

it('a standby refuses a query with a stray field', () => {
  const { requests, sessionOf, answers } = start();
  const query = [2, 1, 'aeron.topics', { after: '', maxLength: 100, from: null }];
  requests.onStandbyQuery(sessionOf('eve'), query, { ageMs: 0, mayWait: true } as never);
  expect(answers).toEqual([[1, null, [0, 'INVALID_INPUT', 'the input has an unknown field: field=from']]]);
});
