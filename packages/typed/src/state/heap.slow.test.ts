// SPDX-License-Identifier: Apache-2.0
/**
 * Compares what the state counts with what V8 really holds, for ordinary data and for data that is chosen to cost more.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { Cluster } from '@aeron/cluster/service/cluster';
import { defineService } from '@aeron/service-protocol/definition/service-definition';
import { type Schema, table } from '@aeron/service-protocol/definition/shape';
import { decode, encode } from '@aeron/service-protocol/wire/encoding';
import { variants } from '../../../../tests/support/variants.ts';
import { packed, storableBytes } from '../machine/budgets.ts';
import { Executor } from '../service/executor.ts';
import { memoryFiles } from '../topics/store/fixtures/memory-files.ts';
import { ServiceState } from './service-state.ts';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;
/** Large against the noise of the test runner. */
const FILLED_LENGTH = 8 * 1024 ** 2;
const any = { '~standard': { version: 1, vendor: 'none', validate: (value: unknown) => ({ value }) } } as Schema;
let nextKey = 0;

const { rules } = defineService({ version: 1, state: { rows: table<NonNullable<unknown>>() } })
  .timer('later', any, () => undefined)
  .command('row', any, ({ state }, value) => void state.rows.set(`row-${nextKey++}`, value as object))
  .command(
    'excerpt',
    any,
    ({ state }, text) =>
      void state.rows.set(
        `${nextKey++}`,
        [20, 300].map((end) => String(text).slice(0, end)),
      ),
  )
  .command('timer', any, ({ after }, value) => void after(1000).later(value))
  .command('echo', any, (_, value) => value);

const SHAPES: Readonly<Record<string, (index: number) => unknown>> = {
  'a number': (index) => index,
  'an order': (index) => ({ id: `order-${index}`, symbol: 'AERN', price: index + 0.5, isOpen: true }),
  'a long text': (index) => `${index}`.padEnd(5000, 'x'),
  'a text of two bytes a character': (index) => `${index}`.padEnd(2000, '\u4e16'),
  'empty objects': () => Array.from({ length: 200 }, () => ({})),
  'empty arrays': () => Array.from({ length: 200 }, () => []),
  'fractions and bigints': (index) =>
    Array.from({ length: 100 }, (_, i) => (i % 2 ? index + i / 7 : BigInt(index + i))),
  'names that no other row has': (index) => ({
    [`a${index}`]: 1,
    [`b${index}`]: 2,
    [`c${index}`]: { [`d${index}`]: 3 },
  }),
  'numbers as names': () => Array.from({ length: 4 }, () => ({ 1000: true })),
  'short bytes': () => Array.from({ length: 20 }, () => new Uint8Array(3)),
  'long bytes': () => new Uint8Array(5000),
};

function usage(): NodeJS.MemoryUsage {
  collect();
  collect(); // the first one only marks buffers for release
  return process.memoryUsage();
}

/** @param add runs one command. @returns the real memory for each byte that is counted. */
function ratioOf(add: (executor: Executor, state: ServiceState, index: number) => number): number {
  const state = new ServiceState(memoryFiles());
  state.scalars.heapBytes = 2 ** 32;
  const replies = { request() {} } as never;
  const executor = new Executor({ cluster: { time: 0 } as Cluster, state, replies }, rules);
  const before = usage();
  let countedLength = 0;
  for (let index = 0; countedLength < FILLED_LENGTH; index++) {
    countedLength = add(executor, state, index);
  }
  const after = usage();
  // The buffers of the test before may be released only now.
  const ratio =
    (after.heapUsed - before.heapUsed + Math.max(0, after.arrayBuffers - before.arrayBuffers)) / countedLength;
  state.tables = state.tables.copy(); // it must be alive until here
  return ratio;
}

const received = (value: unknown): unknown => decode(encode(value).slice());

const KEPT_SHAPES = ['a number', 'empty objects', 'names that no other row has'];
const inputOf = (shape: string, index: number): unknown => received(SHAPES[shape]?.(index));

const CASES = [
  ...Object.keys(SHAPES).map((shape) => [shape, 'row'] as const),
  ...KEPT_SHAPES.map((shape) => [shape, 'timer'] as const),
];
const IN_CI = ['names that no other row has,row', 'numbers as names,row', 'empty objects,timer'];
const cases = variants(CASES, (each) => IN_CI.includes(each.join()));

it.each(cases)('%s as a %s takes less than twice what is counted', (shape, name) => {
  const ratio = ratioOf((executor, state, index) => {
    executor.apply('commands', name, inputOf(shape, index));
    return state.tableMemoryUsedBytes;
  });
  expect(ratio).toBeLessThan(2);
});

describe.each(['keys', 'clients'] as const)('what the %s keep', (part) => {
  const results = variants(['a number', 'an order', 'long bytes'], (shape) => shape === 'a number');

  // They keep bytes, so only the length of a result matters.
  it.each(results)('of %s takes less than twice what is counted', (shape) => {
    let client: ReturnType<ServiceState['clients']['add']> | undefined;
    const ratio = ratioOf((executor, state, index) => {
      const stored = storableBytes(packed(executor.apply('commands', 'echo', inputOf(shape, index))));
      client ??= state.clients.add(1, '', 0, 0);
      if (part === 'keys') {
        state.keys.add({ owner: '' }, received(`key-${index}`) as string, {
          outcome: stored,
          callHash: index,
          timeMs: 1.7e12 + index,
        });
      } else {
        state.clients.store(client, index, stored);
      }
      return state[part].quotas.usage(1).used;
    });
    expect(ratio).toBeLessThan(2);
  });
});

it('a million keys take at most 150 MiB, nearly all of it outside the heap, and what is counted for them is true @weekly', () => {
  const { keys } = new ServiceState(memoryFiles());
  const outcome = storableBytes(
    packed({ outcome: { code: null, result: { orderId: 123_456, isOpen: true } }, length: 0 }),
  );
  const keyOf = (index: number): string => `${index}`.padStart(36, '0'); // as long as a UUID
  const before = usage();
  for (let index = 0; index < 1_000_000; index++) {
    keys.add({ owner: '' }, keyOf(index), { outcome, callHash: index, timeMs: 1.7e12 + index });
  }
  const after = usage();
  const heapBytes = after.heapUsed - before.heapUsed;
  const length = heapBytes + after.external - before.external;
  expect(length).toBeLessThan(150 * 1024 ** 2);
  expect(heapBytes).toBeLessThan(length / 6);
  expect(length).toBeLessThan(1.25 * keys.quotas.usage(1).used);
  expect([0, 500_000, 999_999, -1].map((index) => keys.get({ owner: '' }, keyOf(index))?.callHash)).toEqual([
    0,
    500_000,
    999_999,
    undefined,
  ]);
});

it('clients that once had many responses take less than twice what is counted', () => {
  const outcome = new Uint8Array(40);
  const ratio = ratioOf((_, { clients }, index) => {
    const client = clients.add(index, '', 0, 0);
    for (let id = 0; id < 200; id++) {
      clients.store(client, id, outcome);
    }
    clients.onCommand(index, '', 0, 199, 0);
    return clients.quotas.usage(1).used;
  });
  expect(ratio).toBeLessThan(2);
});

it('an excerpt of a long input does not keep that input alive', () => {
  const ratio = ratioOf((executor, state, index) => {
    executor.apply('commands', 'excerpt', received(`${index}`.padEnd(4000, 'x')));
    return state.tableMemoryUsedBytes;
  });
  expect(ratio).toBeLessThan(2);
});
