// SPDX-License-Identifier: Apache-2.0
import { createHash } from 'node:crypto';
import { EventLoopYielder } from '@aeron/base/internal';
import { NO_RULES, nextRules } from '@aeron/service-protocol/definition/rules';
import {
  type Bounds,
  type ServiceLimits,
  type Table,
  type TableKey,
  table,
} from '@aeron/service-protocol/definition/shape';
import { decode, encode } from '@aeron/service-protocol/wire/encoding';
import type { Outcome } from '@aeron/service-protocol/wire/envelope';
import { decodeRecord, encodeRecord } from '@aeron/service-protocol/wire/records';
import { EVENTS_TOPIC } from '@aeron/service-protocol/wire/topic-values';
import * as fc from 'fast-check';
import { packed, storableBytes } from '../machine/budgets.ts';
import { CallerQuotas } from '../machine/caller-quotas.ts';
import type { IdempotencyKeys } from '../machine/idempotency-keys.ts';
import { Deliveries } from '../topics/store/deliveries.ts';
import { memoryFiles } from '../topics/store/fixtures/memory-files.ts';
import { MessageIndex } from '../topics/store/message-index.ts';
import { DEFAULT_SETTINGS, rootOf } from '../topics/store/topic.ts';
import { ServiceState } from './service-state.ts';

interface Row {
  readonly a?: number | undefined;
  readonly b: number;
}

type Indexes = { both: readonly [number, number] };

const rules = nextRules(NO_RULES, {
  version: 1,
  state: { rows: table<Row>().index('both', ['a', '-b']) },
  limits: { keyMemoryBytes: 3000 },
});
const { limits } = rules;
const bytesOf = (outcome: Outcome) => storableBytes(packed({ outcome, length: 0 })).slice();
const NO_RESULT = bytesOf({ code: null, result: undefined });
const rowsOf = <Each>({ tables }: ServiceState) => tables.view(['rows'])['rows'] as Table<Each, TableKey, Indexes>;

function newState(contents?: Map<string, Buffer>): ServiceState {
  const state = new ServiceState(memoryFiles(contents));
  state.scalars.version = 1;
  state.tables.declare(rules.tables);
  return state;
}

function commit(state: ServiceState, change: () => unknown): void {
  state.tables.begin();
  change();
  state.tables.commit();
}

async function load(chunks: Iterable<Uint8Array>, files?: Map<string, Buffer>): Promise<ServiceState> {
  async function* messages() {
    for (const data of chunks) {
      yield { data };
    }
  }
  const state = newState(files);
  await state.load(messages(), () => rules);
  return state;
}

/** The first call makes the topic, with a consumer of each kind. */
function publish({ topics }: ServiceState, count: number): void {
  const entryContext = { nowMs: 1, logPosition: 32 };
  const owned = { owner: 'shop', isOwnerMember: false, settings: DEFAULT_SETTINGS };
  const topic = rootOf(topics.all.get('t') ?? topics.create({ kind: 'messages', name: 't', ...owned }, entryContext));
  if (topic.consumers.size === 0) {
    const policy = { maxDeliveries: 3, backoffMs: 1, maxBackoffMs: 2 };
    topics.create({ kind: 'events', name: EVENTS_TOPIC, ...owned }, entryContext);
    topics.grants.set({ caller: 'mailer', topics: 't*', permissions: ['read'] });
    const deliveries = new Deliveries(0, 1);
    const row = deliveries.add(0, 7, 9, false);
    const credit = { concurrency: 1, prefetchCount: 0, keyBatchLength: 1, maxBytes: 100, leaseMs: 500, clockMs: 4 };
    deliveries.enqueue(row);
    deliveries.put(row, 1, 1);
    [1, 2].forEach((offset) => void deliveries.enqueue(deliveries.add(offset, 7, 9, false)));
    deliveries.workers.join({ id: 8, caller: 'shop', host: 'a', pid: 2, sessionId: 9 });
    for (const instance of deliveries.workers.instances.values()) {
      const lease = {
        number: 99,
        instance,
        startMs: 4,
        untilMs: 500,
        ids: [0],
        inFlightCount: 1,
        extensions: undefined,
      };
      deliveries.workers.onTake(instance, { ...credit, received: 0, isStopping: false }, 9, 1);
      deliveries.hold(row, lease);
      deliveries.workers.addLease(lease);
    }
    const named = { owner: 'shop', hasOtherUsers: false, evicted: [7], offset: 3 };
    topics.addConsumer(topic, {
      kind: 'shared',
      name: 'billing',
      ...named,
      dead: topics.createDeadLetters(topic, 'billing', 'shop', entryContext),
      policy,
      deliveries,
      dueMs: 500,
      deadOffset: 0,
      messageIndex: new MessageIndex(3),
      deadLetterIndex: new MessageIndex(0),
      deadLetter: { id: 0, parts: [Uint8Array.of(1)] },
      isAtLimit: false,
    });
    topics.leaderEntries.add({ owner: 'shop', topic: 't', consumer: 'billing' });
    topics.addConsumer(topic, {
      kind: 'exclusive',
      name: 'journal',
      ...named,
      initialOffset: 0,
      epoch: 5,
      firstEpoch: 1,
      lateOffset: 0,
      instance: 6,
      origin: { host: 'a', pid: 2 },
      isReset: false,
      hasOwnCheckpoint: true,
      skipped: [[1, 2]],
      lastError: 'no number',
      sessionId: 9,
    });
  }
  for (let i = 0; i < count; i++) {
    const value = encode(topic.log.nextOffset);
    topics.append(
      topic,
      encodeRecord({ key: undefined, id: undefined, headers: {}, value, isPacked: true }),
      1,
      entryContext,
    );
  }
}

const valuesOf = ({ topics }: ServiceState): unknown[] =>
  Array.from({ length: topics.get('t').log.nextOffset }, (_, offset) =>
    decode(decodeRecord(topics.readerOf(topics.get('t')).requireBatchAt(offset).records, 0).value),
  );

describe('a table', () => {
  const keys = fc.constantFrom<TableKey>('a', 'b', '', '1', 1, 1n, 0, -0, Number.NaN, ...Array(60).keys());
  const small = fc.nat(3);
  const rowValues = fc.record({ a: fc.option(small, { nil: undefined }), b: small });
  const changes = fc.array(fc.tuple(keys, fc.option(rowValues, { freq: 3 }), fc.boolean()), { size: 'medium' });
  const bound = fc.option(small, { nil: undefined });
  const ranges = fc.tuple(fc.array(small, { maxLength: 1 }), bound, bound, fc.boolean(), fc.boolean(), fc.boolean());

  function expectedRange(model: Map<TableKey, Row>, prefix: number[], bounds: Bounds<number>) {
    const { gt = -1, gte = -1, lt = 9, lte = 9, reverse } = bounds;
    const within = [...model].filter(([, { a, b }]) => {
      const value = (prefix.length === 0 ? a : b) as number;
      return a !== undefined && a === (prefix[0] ?? a) && value > gt && value >= gte && value < lt && value <= lte;
    });
    within.sort(([, x], [, y]) => (x.a as number) - (y.a as number) || y.b - x.b);
    return reverse ? within.reverse() : within;
  }

  it('behaves as a Map, also for a loop that runs meanwhile, and its index as a sorted copy', async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(changes, fc.boolean(), ranges)), (transactions) => {
        const state = newState();
        const rows = rowsOf<Row>(state);
        let model = new Map<TableKey, Row>();
        for (const [steps, commits, [prefix, low, high, isLowOpen, isHighOpen, reverse]] of transactions) {
          const before = new Map(model);
          const [loop, modelLoop] = [rows.entries(), model.entries()];
          state.tables.begin();
          for (const [key, row, advances] of steps) {
            const [own, expected] = [rows, model].map((each) =>
              row === null ? each.delete(key) : void each.set(key, row),
            );
            expect([own, rows.size, rows.has(key), rows.get(key)]).toEqual([
              expected,
              model.size,
              model.has(key),
              model.get(key),
            ]);
            expect(advances && loop.next().value).toEqual(advances && modelLoop.next().value);
          }
          state.tables[commits ? 'commit' : 'rollBack']();
          model = commits ? model : before;
          expect([...rows]).toEqual([...model]);
          const bounds = { [isLowOpen ? 'gt' : 'gte']: low, [isHighOpen ? 'lt' : 'lte']: high, reverse };
          expect([...rows.range('both', prefix as [], bounds)]).toEqual(expectedRange(model, prefix, bounds));
        }
      }),
      { numRuns: 60 },
    );
  });

  it.each([false, true])('can be emptied by a loop over an index: reverse=%s', (reverse) => {
    const state = newState();
    const rows = rowsOf<Row>(state);
    const seen: TableKey[] = [];
    commit(state, () => {
      for (let key = 0; key < 200; key++) {
        rows.set(key, { a: 1, b: -key });
      }
      for (const [key] of rows.range('both', [1], { reverse })) {
        seen.push(key);
        rows.delete(key);
      }
    });
    expect([rows.size, reverse ? seen.reverse() : seen]).toEqual([0, [...Array(200).keys()]]);
  });

  it('is consistent after a command that has run out of stack', () => {
    const state = newState();
    const rows = rowsOf<Row>(state);
    const recurse = (key: number): void => void [rows.set(key, { a: key, b: 0 }), recurse(key + 1)];
    // If the probe's arguments only just fit, the stack overflows in the function that receives them.
    const inProbe = /call stack.*\n(.*at isNaN .*\n)?.*at TableStore.*change/;
    for (let padding = 0; padding < 3; padding++) {
      state.tables.begin();
      expect(() => Reflect.apply(() => recurse(0), undefined, Array(padding).fill(0))).toThrow(
        expect.objectContaining({ stack: expect.stringMatching(inProbe) }),
      );
      state.tables.rollBack();
      expect([rows.size, [...rows.range('both')]]).toEqual([0, []]);
    }
  });

  it('treats a null bound as no bound', () => {
    const state = newState();
    commit(state, () => rowsOf<Row>(state).set('a', { a: 1, b: 1 }));
    expect([...rowsOf<Row>(state).range('both', [], { gt: null, lt: null } as never)]).toHaveLength(1);
  });

  it('changes only by set and delete, within a command', () => {
    const state = newState();
    const rows = rowsOf<{ list: number[]; bytes: Uint8Array }>(state);
    const row = { list: [1], bytes: Buffer.of(1) };
    commit(state, () => rows.set('a', row));
    row.list.push(2);
    row.bytes.fill(2);
    rows.get('a')?.bytes.fill(3);
    expect(() => (rows.get('a')?.list as number[] | undefined)?.push(3)).toThrow('not extensible');
    expect(() => rows.delete('a')).toThrow('only while a command');
    expect(rows.get('a')).toEqual({ list: [1], bytes: Uint8Array.of(1) });
  });
});

describe('a snapshot', () => {
  function filled(files?: Map<string, Buffer>): ServiceState {
    const state = newState(files);
    commit(state, () => {
      for (let i = 0; i < 500; i++) {
        const row = i % 100 === 0 ? { long: new Uint8Array(7900 + 100 * i).fill(i) } : { n: BigInt(i), a: i % 3, b: 1 };
        rowsOf(state).set(`key ${i}`, row);
      }
    });
    state.clients.store(state.clients.add(7, 'shop', 42, 0), 4, bytesOf({ code: null, result: 'kept' }));
    state.keys.add({ owner: 'shop' }, 'key', { outcome: NO_RESULT, callHash: -1, timeMs: 5 });
    publish(state, 101);
    state.timers.set(1, ['expire', 'id'], 538);
    return state;
  }

  it('lets the event loop run while a loaded table is sorted', async () => {
    let [nowNs, yieldCount] = [0, 0];
    const scheduler = { soon: (callback: () => void) => setImmediate(() => void [yieldCount++, callback()]) };
    const yielder = new EventLoopYielder({ clock: { nanoTime: () => (nowNs += 2e6) }, scheduler });
    const files = new Map<string, Buffer>();
    const chunks = Array.from(filled(files).snapshot(), (data) => ({ data }));
    await new ServiceState(memoryFiles(files), undefined, yielder).load(chunks, () => rules);
    expect(yieldCount).toBeGreaterThan(0);
  });

  it('holds the state of its beginning, whatever changes while it is written', async () => {
    const files = new Map<string, Buffer>();
    const state = filled(files);
    const chunks: Uint8Array[] = [];
    const snapshot = state.snapshot();
    for (const consumer of state.topics.get('t').consumers.values()) {
      consumer.offset++;
      if (consumer.kind === 'shared') {
        consumer.deliveries.enqueue(consumer.deliveries.add(3, 7, 9, false));
      }
    }
    publish(state, 10);
    for (const chunk of snapshot) {
      chunks.push(chunk);
      commit(state, () => {
        rowsOf(state).delete(`key ${500 - chunks.length}`);
        rowsOf(state).set('key 450', chunks.length);
      });
      publish(state, 2); // uses the encoder
      state.clients.onCommand(7, 'shop', 42, 5, 0);
    }
    const loaded = await load(chunks, files);
    expect(Math.max(...chunks.map(({ length }) => length))).toBeLessThan(8192);
    expect([...rowsOf(loaded)]).toEqual([...rowsOf(filled())]);
    expect([...rowsOf(loaded).range('both')]).toEqual([...rowsOf(filled()).range('both')]);
    expect(Object.isFrozen(rowsOf(loaded).get('key 1'))).toBe(true);
    expect(valuesOf(loaded)).toEqual([...Array(101).keys()]);
    const inForce = { ...rules, anonymousDiskBytes: 1 };
    expect(loaded.usage(inForce)).toEqual(filled().usage(inForce));
    expect(Buffer.concat([...loaded.snapshot()]).equals(Buffer.concat([...filled().snapshot()]))).toBe(true);
  });

  it('has the bytes that earlier releases have written', async () => {
    const state = newState();
    const client = state.clients.add(7, 'shop', 42, 0);
    state.clients.store(client, 4, bytesOf({ code: null, result: 'kept' }));
    state.clients.store(client, 5, bytesOf({ code: 'SOLD_OUT', message: 'text', data: 3 }));
    state.keys.add({ owner: 'shop' }, 'key', { outcome: NO_RESULT, callHash: -1, timeMs: 5 });
    const announcement = {
      memberId: 1,
      voterIds: [0, 1],
      fromVersion: 1,
      version: 2,
      schemaHash: 'o',
      needsActivation: true,
      featureLevel: 0,
    };
    state.announcements.set(1, { sessionId: 9, announcement });
    state.earlyHellos.set(9, { type: 0, id: 3, protocolVersion: 1, secret: 42 });
    publish(state, 3);
    const hashOf = (each: ServiceState): string =>
      createHash('sha256')
        .update(Buffer.concat([...each.snapshot()]))
        .digest('hex')
        .slice(0, 16);
    expect([hashOf(state), hashOf(await load(state.snapshot()))]).toEqual(['23e18eba431a34f0', '23e18eba431a34f0']);
  });

  it('terminates the member, without a repair, if it has a later format or feature level', async () => {
    const state = newState();
    state.scalars.featureLevel = 99;
    const rejection = (text: string) => ({ code: 'TERMINATED', message: expect.stringContaining(text) });
    await expect(load(state.snapshot())).rejects.toMatchObject(rejection('featureLevel=99'));
    await expect(load([Buffer.from('\x01\xaeaeron-typed-99', 'latin1')])).rejects.toMatchObject(
      rejection('format=aeron-typed-99'),
    );
  });

  it('is rejected if it is truncated, or of another service', async () => {
    await expect(load([...filled().snapshot()].slice(0, -1))).rejects.toThrow(
      expect.objectContaining({ code: 'SNAPSHOT_UNUSABLE', message: expect.stringContaining('is truncated') }),
    );
    await expect(load([Buffer.from('42')])).rejects.toThrow(
      expect.objectContaining({
        code: 'SNAPSHOT_UNUSABLE',
        message: expect.stringContaining('not from a typed service'),
      }),
    );
  });
});

it('a client keeps only the responses that it may be missing, and no other identity can evict it', () => {
  const { clients } = newState();
  const small = { ...limits, responseMemoryBytes: 20_000 };
  clients.add(1, 'shop', 42, 0);
  for (let id = 0; id < 1000; id++) {
    clients.store(
      clients.onCommand(1, 'shop', 42, id - 2, id) as never,
      id,
      bytesOf({ code: null, result: 'x'.repeat(100) }),
    );
    clients.trim('shop', id, small);
    clients.add(2 + id, 'greedy', 1, id);
    clients.trim('greedy', id, small);
  }
  expect(clients.quotas.usage(20_000).used).toBeLessThan(20_000);
  expect(Array.from(clients.onCommand(1, 'shop', 42, 0, 0)?.responses.frozen() ?? [], ([, [id]]) => id)).toEqual([
    997, 998, 999,
  ]);
  expect(clients.onCommand(1, 'greedy', 42, 0, 0)).toBeUndefined();
  expect(clients.onCommand(1, 'shop', 42, Number.MAX_SAFE_INTEGER, 0)?.responses.size).toBe(0);
});

function makesRoom(keys: IdempotencyKeys, owner: string, nowMs: number, scaled: ServiceLimits): boolean {
  const { used, limit } = keys.evictForCapacity({ owner }, nowMs, scaled);
  return used < limit;
}

it('a sweep drops the keys that have been due for longest, wherever their caller stands in the list', () => {
  const { keys } = newState();
  for (let key = 0; key < 5000; key++) {
    keys.add({ owner: 'busy' }, `${key}`, { outcome: NO_RESULT, callHash: 0, timeMs: 2 });
  }
  keys.add({ owner: 'quiet' }, 'key', { outcome: NO_RESULT, callHash: 0, timeMs: 1 });
  keys.expire(1e9, NO_RULES.limits);
  expect([...keys.quotas.identities]).toEqual(['busy']);
});

it('identities that have gone leave space for new ones', () => {
  const { clients, keys } = newState();
  const scaled = { ...NO_RULES.limits, keyMemoryBytes: 40_000, responseMemoryBytes: 40_000 };
  const admitted = Array.from({ length: 200 }, (_, id) => {
    const [identity, timeMs] = [`user ${id}`, 60_000 * id];
    clients.add(id, identity, 42, timeMs);
    clients.trim(identity, timeMs, scaled);
    keys.expire(timeMs, scaled);
    for (let key = 0; key < 20 && makesRoom(keys, identity, timeMs, scaled); key++) {
      keys.add({ owner: identity }, `${key}`, { outcome: NO_RESULT, callHash: 0, timeMs });
    }
    return (
      clients.onCommand(id, identity, 42, 0, timeMs) !== undefined && keys.get({ owner: identity }, '19') !== undefined
    );
  });
  expect(admitted.indexOf(false)).toBe(-1);
});

it('the default limits sustain 10,000 keys a second indefinitely, each for two minutes', () => {
  const { keyMemoryBytes, keyTtlMs } = NO_RULES.limits;
  const { keys } = newState();
  // A hundredth of the rate in a hundredth of the memory, with UUIDs as keys and results of 100 bytes.
  const scaled = { ...NO_RULES.limits, keyMemoryBytes: keyMemoryBytes / 100 };
  const keyAt = (timeMs: number) => String(timeMs).padStart(36);
  for (let timeMs = 0; timeMs <= 3 * keyTtlMs; timeMs += 10) {
    if (makesRoom(keys, '', timeMs, scaled)) {
      keys.add({ owner: '' }, keyAt(timeMs), { outcome: new Uint8Array(100), callHash: 0, timeMs });
    }
  }
  const held = Array.from({ length: keyTtlMs / 10 }, (_, age) =>
    keys.get({ owner: '' }, keyAt(3 * keyTtlMs - 10 * age)),
  );
  expect([keyTtlMs, held.includes(undefined), keys.get({ owner: '' }, keyAt(0))]).toEqual([120_000, false, undefined]);
});

it('identities that take all they can get leave space for the next, and stay below twice the limit', () => {
  const quotas = new CallerQuotas();
  const amounts = ['a', 'b', 'c', 'd'].map((identity) => {
    let amount = 0;
    for (; !quotas.isFull(identity, 1024); amount++) {
      quotas.add(identity, 1);
    }
    return amount;
  });
  expect(amounts).toEqual([1024, 512, 256, 128]);
});
