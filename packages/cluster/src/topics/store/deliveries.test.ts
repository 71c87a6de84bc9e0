// SPDX-License-Identifier: Apache-2.0
import { NO_KEY } from '@aeron/services/wire/records';
import type { RetryPolicy, Settlement } from '@aeron/services/wire/topic-values';
import { Deliveries, type Delivery } from './deliveries.ts';

const NEVER = Number.POSITIVE_INFINITY;
const NOW_MS = 1000;
const KEY = 7;

/** The messages have the offsets from 0 on. To keep the tests short, the lease of each is its offset. */
function start(keys: number[], given: Partial<RetryPolicy> = {}) {
  const deliveries = new Deliveries();
  const policy = { maxDeliveries: 10, backoffMs: 100, maxBackoffMs: 500, ...given };
  const settle = (report: Partial<Settlement>) =>
    deliveries.settle({ done: [], failed: [], returned: [], extended: [], ...report }, { policy, nowMs: NOW_MS });
  keys.forEach((key, offset) => void deliveries.add({ isSentBack: false, offset, length: 9 }, key));
  return {
    deliveries,
    dying: () => Array.from(deliveries.dying, ({ offset, error }) => `${offset}: ${error}`),
    spare: (delivery: Delivery) => deliveries.spare(delivery, { policy, nowMs: NOW_MS }),
    settle,
    ready: () => Array.from(deliveries.ready, ({ offset }) => offset),
    /** Gives the oldest ready message to a worker. */
    take(deadlineMs = 5000, caller = 'ann'): Delivery {
      const [delivery] = [...deliveries.ready] as [Delivery];
      deliveries.hold(delivery, delivery.offset, deadlineMs, caller);
      return delivery;
    },
    fail: (...leases: number[]) => settle({ failed: leases.map((lease) => ({ lease, error: 'bad' })) }).dueMs,
    expire: (nowMs: number, mayGoOn = () => true) => deliveries.expire({ policy, nowMs }, mayGoOn),
  };
}

it('only the oldest message of a key is ready, also while it waits for a retry', () => {
  const { ready, take, settle, fail, expire } = start([KEY, KEY, NO_KEY, NO_KEY, KEY]);
  expect(ready()).toEqual([0, 2, 3]);
  const dueMs = fail(take().offset);
  expect(ready()).toEqual([2, 3]);
  expire(dueMs);
  settle({ done: [take(), take(), take()].map(({ offset }) => offset) });
  expect(ready()).toEqual([1]);
});

it('the counts, the memory and the lowest offset follow messages and dead letters that were sent back', () => {
  const { deliveries, take } = start([]);
  const facts = () => [deliveries.count, deliveries.sentBackCount, deliveries.memoryLength, deliveries.lowestOffset];
  const add = (offset: number, isSentBack: boolean, key = KEY) => {
    deliveries.add({ isSentBack, offset, length: 9 }, key);
    return facts();
  };
  const finish = () => {
    deliveries.finish(take());
    return facts();
  };
  expect(add(0, true, NO_KEY)).toEqual([1, 1, 384, NEVER]);
  expect(finish()).toEqual([0, 0, 0, NEVER]);
  expect(add(1, true)).toEqual([1, 1, 384, NEVER]);
  expect(add(2, true)).toEqual([2, 2, 384 + 24, NEVER]);
  expect(add(50, false)).toEqual([3, 2, 384 + 48, 50]);
  expect(finish()).toEqual([2, 1, 384 + 24, 50]);
  expect(finish()).toEqual([1, 0, 384, 50]);
  expect(finish()).toEqual([0, 0, 0, NEVER]);
  expect(add(51, false)).toEqual([1, 0, 384, 51]);
});

it('the wait doubles up to its limit, and the last failure makes a dead letter', () => {
  const { deliveries, take, fail, expire, dying, ready } = start([KEY, KEY], { maxDeliveries: 5 });
  for (const waitMs of [100, 200, 400, 500]) {
    const dueMs = NOW_MS + waitMs;
    expect([fail(take().offset), expire(dueMs - 1), ready(), expire(dueMs)]).toEqual([dueMs, dueMs, [], NEVER]);
  }
  const last = take();
  expect([fail(last.offset), dying(), ready(), deliveries.memoryLength]).toEqual([NEVER, ['0: bad'], [], 384 + 24 + 6]);
  expect(new Deliveries(deliveries.rows()).held().rows()).toEqual([{ ...last, isReady: false, behind: [] }]);
  deliveries.finish(last);
  expect([dying(), ready(), deliveries.memoryLength]).toEqual([[], [1], 384]);
});

it('a failed message without a backoff is ready at once', () => {
  const { take, fail, ready } = start([KEY, KEY], { backoffMs: 0 });
  expect([fail(take().offset), ready()]).toEqual([NEVER, [0]]);
});

it.each([
  [100, 10_000],
  [20_000, 20_000],
])(
  'a message that can not become a dead letter comes again, with a backoff of %i ms after %i ms',
  (backoffMs, waitMs) => {
    const { take, fail, spare, dying, ready, expire } = start([KEY, KEY], {
      maxDeliveries: 1,
      backoffMs,
      maxBackoffMs: 1e6,
    });
    const delivery = take();
    fail(delivery.offset);
    expect([spare(delivery), dying(), ready(), delivery.error]).toEqual([NOW_MS + waitMs, [], [], null]);
    expect([expire(NOW_MS + waitMs), ready()]).toEqual([NEVER, [0]]);
  },
);

it('a message that is returned has not been delivered, and a later report about it is ignored', () => {
  const { deliveries, take, settle, fail } = start([KEY]);
  const before = deliveries.rows();
  expect([take().count, deliveries.isHeld]).toEqual([1, true]);
  settle({ returned: [0] });
  const late = settle({ done: [0], returned: [0], extended: [{ lease: 0, durationMs: 1 }] });
  expect([late, fail(0)]).toEqual([{ lost: [0], dueMs: NEVER }, NEVER]);
  expect([deliveries.rows(), deliveries.isHeld]).toEqual([before, false]);
});

it('an extension never shortens a deadline', () => {
  const { take, settle, expire } = start([KEY]);
  take(5000);
  const extend = (durationMs: number) => [settle({ extended: [{ lease: 0, durationMs }] }).lost, expire(NOW_MS)];
  expect(extend(1)).toEqual([[], 5000]);
  expect(extend(9000)).toEqual([[], NOW_MS + 9000]);
});

it('deadlines end the earliest first, as far as the work allows', () => {
  const { take, expire, dying } = start([1, 2, 3, 4], { maxDeliveries: 1 });
  [30, 20, 10, 40].forEach((deadlineMs) => void take(deadlineMs));
  expect(expire(50, () => dying().length < 2)).toBe(30);
  expect(dying()).toEqual(['2: the deadline has passed', '1: the deadline has passed']);
});

it('a snapshot keeps each state and does not follow later changes, and a reset keeps what workers hold', () => {
  const { deliveries, take, fail } = start([KEY, 8, NO_KEY, KEY]);
  take(5000);
  fail(take().offset);
  const common = {
    isSentBack: false,
    length: 9,
    error: null,
    count: 1,
    lease: null,
    holder: null,
    isReady: false,
    behind: [],
  };
  const held = { ...common, offset: 0, keyHash: KEY, lease: 0, holder: 'ann', dueMs: 5000 };
  const rows = deliveries.rows();
  deliveries.add({ isSentBack: false, offset: 4, length: 9 }, KEY);
  expect(rows).toEqual([
    { ...common, offset: 2, keyHash: NO_KEY, count: 0, dueMs: 0, isReady: true },
    { ...held, behind: [3, 9] },
    { ...common, offset: 1, keyHash: 8, dueMs: NOW_MS + 100 },
  ]);
  expect([new Deliveries(rows).rows(), deliveries.held().rows()]).toStrictEqual([rows, [held]]);
});

it('a broken invariant throws', () => {
  const { deliveries, take } = start([KEY]);
  const delivery = take();
  expect(() => new Deliveries([...deliveries.rows(), ...deliveries.rows()])).toThrow('two deliveries');
  expect(() => deliveries.hold(delivery, 1, 1, 'ann')).toThrow('only a ready message');
  deliveries.finish(delivery);
  expect(() => deliveries.finish(delivery)).toThrow('neither ready, held, delayed nor dying');
});

it('only the messages of the removed caller are taken back', () => {
  const { deliveries, ready, take } = start([NO_KEY, NO_KEY]);
  take(5000, 'ann');
  take(5000, 'eve');
  deliveries.takeBackFrom('eve');
  expect(ready()).toEqual([1]);
});
