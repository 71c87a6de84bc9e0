// SPDX-License-Identifier: Apache-2.0
/** Sends envelopes as another language would, without the checks of our client. */
import * as v from 'valibot';
import type { Cluster } from '../../service/cluster.ts';
import type { ClientSession } from '../../service/sessions/client-session.ts';
import { table } from '../definition/shape.ts';
import { type Definition, defineService } from '../service-definition.ts';
import { ServiceState } from '../state/service-state.ts';
import { decode } from '../wire/encoding.ts';
import { Requests } from './requests.ts';
import { nextVersion } from './versions.ts';

const TIME_MS = 1_700_000_000_000;
const SECRET = 2 ** 52 + 1;
const base = defineService({ version: 1, state: { rows: table<number>() } });

function start({ rules }: Definition, beforeFirstVersion: readonly unknown[] = []) {
  const answers: unknown[][] = [];
  const sessionOf = (principal: string) =>
    ({
      id: 1,
      responseChannel: 'aeron:ipc',
      encodedPrincipal: Buffer.from(principal),
      send: (bytes: Uint8Array) => answers.push(decode(bytes.slice()) as unknown[]),
    }) as unknown as ClientSession;
  const cluster = { time: TIME_MS * 1000, timeUnit: 'MICROS', logPosition: 0, random: () => 0.25 } as Cluster;
  const requests = new Requests(cluster, new ServiceState(), rules, { onSwitch() {}, onChange() {} });
  const send = (message: unknown, principal = '', path: 'onMessage' | 'onQuery' = 'onMessage') => {
    requests[path](sessionOf(principal), message);
    return answers.pop();
  };
  beforeFirstVersion.forEach((message) => void send(message));
  requests.onFirstVersion([rules.version, nextVersion(rules, 0)?.code as string, 'secret']);
  const callerId = send([0, 0, 1, SECRET])?.[2];
  let nextId = 1;
  const call = (name: string, input?: unknown) =>
    send([1, nextId, callerId, SECRET, nextId++, null, name, input])?.slice(1);
  return { send, call, callerId, answers };
}

describe('the service', () => {
  const counter = base
    .command('add', v.pipe(v.string(), v.transform(Number)), ({ state }, n) => {
      state.rows.set('n', (state.rows.get('n') ?? 0) + n);
      return state.rows.get('n');
    })
    .query('get', v.void(), ({ state }) => state.rows.get('n'));

  it('validates and transforms the input itself', () => {
    const { call } = start(counter);
    expect(call('add', 5)).toEqual(['INVALID_INPUT', expect.stringContaining('Expected string')]);
    expect(call('add', new Date(0))?.[0]).toBe('INVALID_INPUT');
    expect(call('constructor')?.[0]).toBe('UNKNOWN_CALL');
    expect(call('add', '5')).toEqual([null, 5]);
  });

  it('answers a copy from memory, and ignores one that comes after its answer was dropped', () => {
    const { send, callerId } = start(counter);
    const add = (id: number, oldestPendingId: number) =>
      send([1, id, callerId, SECRET, oldestPendingId, null, 'add', '1']);
    expect([add(1, 1), add(1, 1), add(2, 2), add(1, 1)]).toEqual([[1, null, 1], [1, null, 1], [2, null, 2], undefined]);
    expect(send([1, 1, 4711, SECRET, 1, null, 'add', '1'])?.[1]).toBe('CALLER_FORGOTTEN');
    expect(send([2, 9, 'get'])).toEqual([9, null, 2]);
  });

  it('runs each command of a list by itself, and answers in lists that fit the shortest term', () => {
    const { send, callerId, answers } = start(counter.command('text', v.number(), (_, length) => 'x'.repeat(length)));
    const command = (id: number, name: string, input: unknown) => [1, id, callerId, SECRET, 1, null, name, input];
    const list = [command(1, 'add', '1'), command(2, 'add', 5), [5, 3], command(1, 'add', '1'), command(4, 'add', '1')];
    expect(send(list)?.map((each) => (each as unknown[]).slice(0, 3))).toEqual([
      [1, null, 1],
      [2, 'INVALID_INPUT', expect.any(String)],
      [3, 'INVALID_MESSAGE', expect.any(String)],
      [1, null, 1],
      [4, null, 2],
    ]);
    expect(send(list, '', 'onQuery')?.[1]).toBe('INVALID_MESSAGE');
    const last = send([3000, 3000, 3000, 100_000, 1].map((length, index) => command(5 + index, 'text', length)));
    expect([...answers, last].map((each) => each?.length)).toEqual([2, 1, 1, 1]);
  });

  it('lets no other client read the answers of a caller, or suppress its commands', () => {
    const { send, call, callerId } = start(counter);
    call('add', '7');
    expect(send([0, 0, 1, 99])?.[2]).not.toBe(callerId);
    for (const [id, oldestPendingId] of [
      [1, 1],
      [2, 2],
      [1000, 1000],
    ]) {
      expect(send([1, id, callerId, 99, oldestPendingId, null, 'add', '1'])?.[1]).toBe('CALLER_FORGOTTEN');
    }
    expect(call('add', '1')).toEqual([null, 8]);
  });

  it('takes its first version from no client', () => {
    const forged = ['mine', ''].map((secret) => [6, 0, 1, 0, 7, 'code', secret]);
    const { send } = start(counter, [...forged, [7, 'code', 'mine']]);
    send([6, 0, 1, 1, 2, 'code', 'mine']);
    expect(send([5, 1])?.[2]).toMatchObject({ version: 1, readyMembers: [] });
  });

  it('answers a query in the same way on both paths, and runs no command that is marked as a query', () => {
    const { send, call, callerId } = start(counter);
    call('add', '3');
    expect(send([1, 5, callerId, SECRET, 5, null, 'add', '1'], '', 'onQuery')?.[1]).toBe('INVALID_MESSAGE');
    expect([send([2, 6, 'get'], '', 'onQuery'), send([2, 6, 'get'])]).toEqual([
      [6, null, 3],
      [6, null, 3],
    ]);
    expect(send(undefined)?.slice(0, 2)).toEqual([null, 'INVALID_MESSAGE']);
  });

  it('takes an announcement only from a member', () => {
    const { send } = start(counter);
    send([6, 0, 1, 1, 2, 'code', 'secret'], 'mallory');
    send([6, 0, 3, 0, 2, 'code', 'mine']);
    send([6, 0, 1, 1, 2, 'code', 'mine']);
    send([6, 0, 1, 1, 2, 'code']);
    expect(send([5, 1])?.[2]).toMatchObject({ version: 1, readyMembers: [] });
    expect(() => send([6, 0, 1, 1, 2, 'code', 'secret'], 'member')).toThrow('lacks the rules');
  });
});

describe('a handler', () => {
  const resultOf = (run: () => unknown) => start(base.command('run', v.void(), () => run())).call('run');

  it('gets the time and the random numbers of the cluster, and leaves the globals as they were', () => {
    const globals = () => [Date, Date.now, Math.random, performance.now, crypto.randomUUID, crypto.getRandomValues];
    const before = globals();
    const read = () => [
      Date.now(),
      Date.parse(new Date().toISOString()),
      new Date(5).getTime(),
      new Date() instanceof Date,
      Math.random(),
    ];
    expect(resultOf(read)).toEqual([null, [TIME_MS, TIME_MS, 5, true, 0.25]]);
    resultOf(() => JSON.parse('{'));
    expect(globals()).toEqual(before);
  });

  it.each([
    [() => performance.now(), 'performance.now() is not possible'],
    [() => crypto.randomUUID(), 'pass the id as input'],
    [() => Promise.reject(new Error('late')), 'must not be async'],
    [() => new Set(), 'type=Set'],
  ])('fails for %s', (run, problem) => {
    expect(resultOf(run)).toEqual(['HANDLER_FAILED', expect.stringContaining(problem)]);
  });

  it('of a query can neither read the time nor change a table', () => {
    const { send } = start(
      base
        .query('time', v.void(), () => Date.now())
        // @ts-expect-error the tables of a query have no set
        .query('write', v.void(), ({ state }) => state.rows.set('a', 1)),
    );
    expect(send([2, 1, 'time'])?.[2]).toContain('reading the time in a query');
    expect(send([2, 1, 'write'])?.[2]).toContain('only while a command');
  });
});

it.each([
  [() => defineService({ version: 0 }), 'version=0'],
  [() => base.upgrade({ version: 1 }), 'above 1'],
  [() => defineService({ version: 1, errors: { TIMEOUT: v.void() } }), 'code=TIMEOUT'],
  [() => defineService({ version: 1, limits: { keyTtlMs: -1 } }), 'keyTtlMs=-1'],
  [() => base.command('then', v.void(), () => 1), 'reserved'],
  [() => base.command('a', v.void(), async () => 1), 'async'],
  [() => base.command('a', {} as never, () => 1), 'Standard Schema'],
  [() => base.command('a', v.void(), () => 1).query('a', v.void(), () => 1), 'same name'],
  [() => base.command('a', v.void(), () => 1).command('a', v.void(), () => 2), 'twice'],
])('a definition is refused: %s', (define, problem) => {
  expect(define).toThrow(problem);
});
