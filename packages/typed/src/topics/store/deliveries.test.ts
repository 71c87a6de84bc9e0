// SPDX-License-Identifier: Apache-2.0
import { NO_KEY } from '@aeron/service-protocol/wire/records';
import type { RetryPolicy } from '@aeron/service-protocol/wire/work-values';
import * as fc from 'fast-check';
import { Deliveries } from './deliveries.ts';
import { hasDueMessage } from './dispatch.ts';
import { A, B, LEASE_MS, RUNS, range, start } from './fixtures/delivery-fixture.ts';
import { WAS_DELAYED } from './message-table.ts';

const NEVER = Number.POSITIVE_INFINITY;

describe('the order of a key', () => {
  it('holds while its first message waits for a retry, and other keys continue', () => {
    const { take, pass } = start([A, A, NO_KEY, NO_KEY, B, B]);
    const first = take();
    first.fail(0);
    first.done(2, 3, 4);
    expect([first.ids, take().ids, take().ids]).toEqual([[0, 2, 3, 4], [5], []]);
    pass(100);
    const retry = take();
    retry.done();
    expect([retry.ids, take().ids]).toEqual([[0], [1]]);
  });

  it('lets one worker hold a batch, and no other worker anything of that key', () => {
    const { take, infoOf } = start([A, B, A, A, A, B, A, A, A]);
    const first = take(1, RUNS);
    first.done(0, 1);
    expect([first.ids, take(2, RUNS).ids]).toEqual([[0, 1, 2, 3, 5], []]);
    first.fail(2, { next: 0 });
    first.release(3);
    const retry = take(2, RUNS);
    retry.done();
    expect([retry.ids, infoOf(3), take(2, RUNS).ids]).toEqual([[2], 'undefined 0 0', [3, 4, 6]]);
  });

  it('redelivers a message that is reported before an earlier one is done', () => {
    const { take, infoOf, deliveries } = start([A, A, A]);
    const { lease, done, fail } = take(1, RUNS);
    expect(range(4).map((id) => deliveries.isOpen(lease, id))).toEqual([true, false, false, false]);
    done(1);
    fail(2);
    done(1);
    expect(range(3).map(infoOf)).toEqual(['undefined 1 0', 'order 1 0', 'order 1 0']);
  });

  it('makes its next message due when the one before is done, so that it overtakes no other key', () => {
    const { take, pass } = start([A, A, B]);
    const { done, release } = take();
    release(2);
    pass(1);
    done(0);
    expect(take().ids).toEqual([2, 1]);
  });

  it('gets a delayed message when that is due, before newer ones', () => {
    const { take, pass, unseen } = start([
      { key: A, dueMs: 3000 },
      { key: A, dueMs: 2000 },
      A,
      { key: B, dueMs: 1000 },
    ]);
    const first = take();
    first.done();
    pass(999);
    expect([first.ids, take().ids]).toEqual([[2, 3], []]);
    pass(1001);
    unseen.push(A);
    const second = take();
    second.done();
    expect([second.ids, take(1, RUNS).ids]).toEqual([[1], [0, 4]]);
  });
});

describe('a failure', () => {
  const waitsOf = (policy: Partial<RetryPolicy>, count: number): number[][] => {
    const { take, waitOf, pass } = start(Array(100).fill(NO_KEY), { maxDeliveries: 99, ...policy });
    return range(count).map(() => {
      const { ids, fail } = take(1, { concurrency: 200 });
      ids.forEach((id) => void fail(id));
      const waits = ids.map(waitOf);
      pass(Math.max(...waits));
      return waits;
    });
  };

  it.each<[string, Partial<RetryPolicy>, number[][]]>([
    [
      'doubles up to its limit',
      { backoffMs: 1000, maxBackoffMs: 3000 },
      [
        [1000, 1250],
        [2000, 2500],
        [2400, 3000],
      ],
    ],
    [
      'has defaults',
      { backoffMs: null, maxBackoffMs: null },
      [...range(8).map((n) => [1000 * 2 ** n, 1250 * 2 ** n]), [240_000, 300_000]],
    ],
    [
      'is not cut by a default',
      { backoffMs: 1e6, maxBackoffMs: null },
      [...range(4).map((n) => [1e6 * 2 ** n, 1.25e6 * 2 ** n]), [12.8e6, 16e6]],
    ],
    ['obeys a limit below the default', { backoffMs: null, maxBackoffMs: 100 }, [[100, 100]]],
    ['can be none', { backoffMs: 0 }, [[0, 0]]],
  ])('causes a wait with jitter that %s', (_, policy, ranges) => {
    for (const [index, waits] of waitsOf(policy, ranges.length).entries()) {
      const [low, high] = ranges[index] as [number, number];
      const tenths = [Math.min(...waits) - low, high - Math.max(...waits)].map(
        (gap) => gap >= 0 && gap <= (high - low) / 10,
      );
      expect([index, ...tenths]).toEqual([index, true, true]);
    }
  });

  it('has a jitter that is the same on all members, but differs between consumers', () => {
    const waitAt = (seed: number, firstLease: number): number => {
      const fixture = start([A], { backoffMs: 1e6, maxBackoffMs: null });
      fixture.deliveries = new Deliveries(seed, firstLease);
      fixture.take().fail(0);
      return fixture.waitOf(0);
    };
    expect(waitAt(2, 10)).toBe(waitAt(1, 10));
    expect(waitAt(1, 20)).not.toBe(waitAt(1, 10));
  });

  it('that is the last one takes memory for its error, and outlasts a snapshot', () => {
    const fixture = start([A]);
    fixture.take().fail(0, { next: 'never' });
    fixture.reload();
    expect([fixture.pendingDeadLetters(), fixture.deliveries.memoryLength]).toMatchObject([
      [{ id: 0, error: 'bad' }],
      768 + 68 + 70,
    ]);
  });

  it('makes a dead letter the fifth time, or immediately if the handler requests it', () => {
    const { take, pass, pendingDeadLetters, infoOf, deliveries } = start([
      A,
      { key: B, isRedriven: true, offset: 50, length: 11 },
    ]);
    const first = take();
    first.fail(1, { next: 'never', error: 'no\ud800' });
    first.fail(0);
    for (const _ of range(4)) {
      expect(pendingDeadLetters()).toHaveLength(1);
      pass(100);
      take().fail(0, { reason: 'deadline' });
    }
    expect(pendingDeadLetters()).toEqual([
      { id: 1, isRedriven: true, offset: 50, length: 11, deliveryCount: 1, reason: 'failed', error: 'no?' },
      { id: 0, isRedriven: false, offset: 0, length: 9, deliveryCount: 5, reason: 'deadline', error: 'bad' },
    ]);
    first.done();
    expect([pendingDeadLetters(), infoOf(0), deliveries.memoryLength, deliveries.scalars.redrivenCount]).toEqual([
      [],
      'ended',
      768,
      0,
    ]);
  });

  it('waits as long as the handler has chosen, and keeps its error meanwhile', () => {
    const { take, waitOf, infoOf, errorOf, deliveries } = start([A, B]);
    const { fail, done } = take();
    fail(0, { next: 1e9 });
    fail(1, { error: 'bad' });
    expect([waitOf(0), infoOf(0), errorOf(0), deliveries.memoryLength]).toEqual([
      1e9,
      'failed 1 1',
      'bad',
      768 + 2 * 68 + 70,
    ]);
    done(0);
    expect(errorOf(1)).toBe('bad');
  });

  it('keeps no new error messages while memory is scarce, and only so many otherwise', () => {
    const fixture = start(Array(300).fill(NO_KEY));
    const { fail, done } = fixture.take(1, { concurrency: 300 });
    range(256).forEach((id) => void fail(id, { error: `e${id}` }));
    done(3);
    fail(256, { error: 'new' });
    done(4);
    fixture.isMemoryLow = true;
    fail(257, { error: 'newer' });
    fail(258, { error: 'e0' });
    fail(259, { error: 'x'.repeat(999), next: 'never' });
    expect(range(5, 254).map(fixture.errorOf)).toEqual(['e254', undefined, 'new', undefined, 'e0']);
    expect(fixture.pendingDeadLetters()[0]?.error).toHaveLength(200);
  });

  it('is not charged if the cluster has rejected the publishes', () => {
    const { take, waitOf, infoOf, errorOf } = start([A], { maxDeliveries: 1 });
    take().fail(0, { reason: 'rejected' });
    expect([infoOf(0), errorOf(0), waitOf(0) >= 1000 && waitOf(0) <= 1250]).toEqual(['rejected 1 0', 'bad', true]);
  });

  it('waits at most 30 s, however often the cluster has rejected', () => {
    const { take, pass, infoOf } = start([A]);
    for (const _ of range(8)) {
      take().fail(0, { reason: 'rejected' });
      pass(30_000);
    }
    expect(infoOf(0)).toBe('rejected 8 0');
  });

  it.each([
    [100, 10_000],
    [20_000, 20_000],
  ])('without space for its dead letter is redelivered, with a back-off of %i ms after %i ms', (backoffMs, waitMs) => {
    const fixture = start([A], { maxDeliveries: 1, backoffMs, maxBackoffMs: backoffMs });
    fixture.take().fail(0);
    fixture
      .pendingDeadLetters()
      .forEach((each) => void fixture.deliveries.deferDeadLetter(each, fixture.deliveryContext()));
    expect([fixture.pendingDeadLetters(), fixture.infoOf(0), fixture.errorOf(0), fixture.waitOf(0)]).toEqual([
      [],
      'dead-letter-deferred 1 1',
      'bad',
      waitMs,
    ]);
  });
});

describe('a lease', () => {
  it('is renewed by each take, and an extension keeps only its own message', () => {
    const { take, pass, credit, infoOf, instanceOf } = start([A, B, 9]);
    const { extend } = take();
    pass(4000);
    credit(1);
    expect([extend(0, 20_000), extend(0, 1), extend(2, 9000), pass(4999), instanceOf(1).takenMs]).toEqual([
      true,
      true,
      true,
      10_000,
      5000,
    ]);
    expect([pass(1), extend(1, 1), instanceOf(1).takenMs]).toEqual([14_000, false, null]);
    expect(range(3).map(infoOf)).toEqual(['undefined 1 0', 'lost 1 0 poison?', 'undefined 1 0']);
    expect([pass(4000), pass(11_000), pass(0)]).toEqual([25_000, NEVER, NEVER]);
  });

  it('starts when it is granted, by the clock of its worker', () => {
    const { credit, pass, unseen, dispatch, instanceOf } = start([]);
    credit(1, { clockMs: 50 });
    expect(pass(1)).toBe(NEVER);
    pass(60_000);
    unseen.push(A);
    dispatch();
    expect([instanceOf(1).unreceived?.startMs, pass(1)]).toEqual([60_050, 66_001]);
  });

  it('outlives the session of its worker, unlike the credit', () => {
    const { take, credit, deliveries, pass } = start([A]);
    take();
    [1, 2, 3].forEach((id) => void credit(id));
    [1, 2].forEach((id) => void deliveries.workers.onSessionClose(id));
    const { instances, available: open } = deliveries.workers;
    expect([[...instances.keys()], open.size, deliveries.workers.inFlightCount]).toEqual([[1, 3], 1, 1]);
    pass(LEASE_MS);
    expect([...instances.keys()]).toEqual([3]);
  });

  it('ends immediately with the eviction of its worker', () => {
    const { take, deliveries, instanceOf, deliveryContext, infoOf } = start([A]);
    take().extend(0, 1e9);
    deliveries.evict(instanceOf(1), deliveryContext());
    expect([infoOf(0), deliveries.memoryLength]).toEqual(['lost 1 0 poison?', 68]);
  });

  it('discards the ids that it no longer holds', () => {
    const { take, instanceOf } = start(Array(8).fill(NO_KEY));
    const { done, fail, release } = take();
    const idsAfter = (_: unknown) => [...(instanceOf(1).unreceived?.ids ?? [])];
    expect([idsAfter(done(0, 1, 2, 3)), idsAfter(fail(4)), idsAfter(release(5, 6))]).toEqual([
      range(8),
      [5, 6, 7],
      [7],
    ]);
  });
});

describe('a worker that is lost', () => {
  it('costs no message a failure, except a possible poison message that it has announced', () => {
    const { take, pass, infoOf, pendingDeadLetters, waitOf } = start([A, B, 9], { maxDeliveries: 2 });
    expect(take().extend(0, 1, true)).toBe(false);
    for (const count of [1, 2]) {
      pass(LEASE_MS);
      const trial = take();
      expect([trial.ids, take().ids, trial.extend(0, 1, true)]).toEqual([[0], [], true]);
      pass(LEASE_MS);
      expect([infoOf(0), count === 2 || waitOf(0)]).toEqual([`lost ${count + 1} ${count} poison?`, count === 2 || 100]);
      for (const id of count === 1 ? [1, 2] : []) {
        const other = take(2);
        other.done();
        expect(other.ids).toEqual([id]);
      }
    }
    expect(pendingDeadLetters()).toMatchObject([{ id: 0, reason: 'lost', error: '' }]);
  });

  it('marks those that it may have run as possible poison messages, and the others the second time', () => {
    const { take, pass, infoOf } = start([A, A, B, 9]);
    take(1, { ...RUNS, concurrency: 2 });
    pass(LEASE_MS);
    expect(range(4).map(infoOf)).toEqual(['lost 1 0 poison?', 'lost 1 0', 'lost 1 0 poison?', 'lost 1 0']);
    take(2, { concurrency: 1 }).done();
    take(3, { concurrency: 1 }).done();
    expect(take(1, { ...RUNS, concurrency: 1 }).ids).toEqual([1, 3]);
    pass(LEASE_MS);
    expect([1, 3].map(infoOf)).toEqual(['lost 2 0 poison?', 'lost 2 0 poison?']);
  });

  it('can still report, as long as no other worker has got the message', () => {
    const { take, pass, infoOf } = start(Array(6).fill(NO_KEY));
    const late = take();
    pass(LEASE_MS);
    const other = take(2, { concurrency: 1 });
    for (const id of [0, 3]) {
      late.release(id);
      late.fail(id + 1);
    }
    late.fail(2, { reason: 'lost' });
    late.done(5);
    expect([other.ids, ...range(6).map(infoOf)]).toEqual([
      [0],
      ...['lost 2 0 poison?', 'failed 1 1', 'lost 1 0 poison?', 'undefined 0 0', 'failed 1 1', 'ended'],
    ]);
    other.release();
    expect(infoOf(0)).toBe('lost 1 0 poison?');
  });

  it('is not charged for a late failure while another worker holds an earlier message of the key', () => {
    const { take, pass, infoOf } = start([A, A]);
    const late = take(1, RUNS);
    pass(LEASE_MS);
    const other = take(2);
    late.done(0);
    late.fail(1);
    expect(infoOf(1)).toBe('order 1 0');
    expect(take(3).ids).toEqual([]);
    other.release();
    expect(take(3).ids).toEqual([1]);
  });

  it('during an isolated run makes that message wait like any other that has failed', () => {
    const { take, pass, unseen } = start([A]);
    take().fail(0, { reason: 'lost' });
    take().extend(0, 1, true);
    pass(LEASE_MS);
    unseen.push(B);
    expect(take().ids).toEqual([1]);
    pass(100);
    expect(take().ids).toEqual([0]);
  });

  it('may report its own loss, and a possible poison message that fails in the usual way is cleared', () => {
    const { take, infoOf } = start([A]);
    take().fail(0, { reason: 'lost' });
    expect(infoOf(0)).toBe('lost 1 0 poison?');
    const first = take();
    first.extend(0, 1, true);
    first.release();
    take().fail(0, { reason: 'lost' });
    take().fail(0);
    expect(infoOf(0)).toBe('failed 3 1');
  });
});

describe('finished work', () => {
  it.each(['done', 'release', 'fail', 'pass'] as const)('counts late, whatever the next worker does: %s', (kind) => {
    const fixture = start([A, A, A, A], { maxDeliveries: 1 });
    const late = fixture.take(1, RUNS);
    fixture.pass(LEASE_MS);
    const other = fixture.take(2, RUNS);
    late.done();
    expect([
      other.ids,
      other.extend(0, 1, true),
      fixture.deliveries.isOpen(other.lease, 0),
      fixture.take(3).ids,
    ]).toEqual([[0], false, false, []]);
    kind === 'pass' ? fixture.pass(LEASE_MS, 2) : other[kind](0);
    expect([fixture.pendingDeadLetters(), fixture.take(3).ids, fixture.deliveries.table.count]).toEqual([[], [3], 1]);
  });

  it('leaves its lease immediately, although another worker holds an earlier message of its key', () => {
    const { take, pass, instanceOf } = start([A, A, A]);
    const late = take(1, RUNS);
    late.extend(1, 2 * LEASE_MS);
    pass(LEASE_MS);
    const other = take(2);
    late.done(0, 1);
    expect([instanceOf(1).inFlightCount, take(3).ids]).toEqual([0, []]);
    other.done();
    expect(take(3).ids).toEqual([2]);
  });

  it('of an earlier consumer with the same name is ignored', () => {
    const { take, settle, deliveries, infoOf } = start([A]);
    take().release();
    settle({ done: [{ lease: 1e6 - 1, ids: [0] }], released: [{ lease: 0, ids: [0] }] });
    expect([infoOf(0), deliveries.isOpen(1e6 - 1, 0), deliveries.isOpen(1e6, 0)]).toEqual([
      'undefined 0 0',
      false,
      true,
    ]);
    settle({ done: [{ lease: 1e6, ids: [0, 9] }] });
    expect(infoOf(0)).toBe('ended');
  });
});

describe('a report changes nothing', () => {
  it.each([
    ['out of order, about a message that another lease holds', 3e6, 1],
    ['with the lease 0, about a message that no worker has had', 0, 3],
    ['with a lease whose number is the due time of the message', 2e6, 4],
  ])('%s', (_, lease, id) => {
    const { take, settle, stored, infoOf } = start([A, A, A, A, { dueMs: 2e6 }]);
    take(1, RUNS);
    const before = stored();
    const lost = settle({
      done: [{ lease, ids: [id] }],
      failed: [{ lease, id, reason: 'failed', error: 'bad', next: null }],
      released: [{ lease, ids: [id] }],
      extended: [{ lease, id, durationMs: 1, isIsolated: false }],
    });
    expect([lost, stored(), infoOf(3)]).toEqual([[id], before, 'undefined 0 0']);
  });
});

describe('an operator', () => {
  it('skips the next message of a key or a delayed one, but the key stays with the worker that holds it', () => {
    const { take, deliveries, infoOf, nowMs } = start([A, A, B, B, { key: A, dueMs: 1e9 }]);
    const { table } = deliveries;
    const nextAmong = (ids: number[]) => ids.filter((id) => deliveries.isUnblocked(table.find(id)));
    const { fail } = take();
    fail(2);
    expect(nextAmong(range(5))).toEqual([0, 2, 4]);
    [0, 2, 4].forEach((id) => void deliveries.skip(table.find(id), nowMs));
    expect([nextAmong([0, 1, 3]), infoOf(4), take(2).ids]).toEqual([[1, 3], 'ended', [3]]);
    fail(0);
    expect(take(2).ids).toEqual([1]);
  });

  it('ends the wait for a retry or a delay, and the delayed message still queues behind its key', () => {
    const { take, deliveries, nowMs } = start([A, { key: A, dueMs: 1e9 }]);
    const { table } = deliveries;
    take().fail(0);
    range(2).forEach((id) => void deliveries.retryNow(table.find(id), nowMs));
    const retry = take();
    expect(range(2).filter((id) => table.columns.flags[table.find(id)] & WAS_DELAYED)).toEqual([1]);
    retry.done();
    expect([retry.ids, take().ids]).toEqual([[0], [1]]);
  });
});

describe('a hand-out', () => {
  it('shares a few messages among the idle workers, and gives each one lease for its credit', () => {
    const { credit, dispatch, instanceOf, unseen } = start(Array(5).fill(NO_KEY));
    [3, 1, 2].forEach((id) => void credit(id));
    dispatch();
    unseen.push(A);
    dispatch();
    expect([[3, 1, 2].map((id) => instanceOf(id).unreceived?.ids), unseen]).toEqual([[[0, 1], [2, 3], [4]], [A]]);
  });

  it('leaves half of a worker to new messages, and lets a single slot alternate', () => {
    const { take, unseen, deliveries, instanceOf, nowMs } = start(Array(20).fill(NO_KEY));
    const first = take(1, { concurrency: 20 });
    first.ids.forEach((id) => void first.fail(id, { next: 0 }));
    expect([take(1, { prefetchCount: 50 }).ids, hasDueMessage(deliveries, instanceOf(1), nowMs)]).toEqual([
      range(5),
      false,
    ]);
    unseen.push(NO_KEY, NO_KEY);
    const turns = range(4).flatMap(() => {
      const { ids, done } = take(2, { concurrency: 1 });
      done();
      return ids;
    });
    expect(turns).toEqual([5, 20, 6, 21]);
  });

  it('counts only the retries and possible poison messages of a worker against their limits', () => {
    const { take, instanceOf } = start([A, B, 9]);
    const { fail } = take();
    fail(0, { next: 0 });
    fail(1, { reason: 'lost' });
    const { done } = take();
    expect(instanceOf(1)).toMatchObject({ inFlightCount: 3, retryCount: 2, possiblePoisonCount: 1 });
    done();
    expect(instanceOf(1)).toMatchObject({ inFlightCount: 1, retryCount: 0, possiblePoisonCount: 0 });
  });

  it('bounds the bytes and the spans of a lease, but gives any message alone', () => {
    const scattered = range(60).map((index) => ({ offset: 1000 * index + 1000 }));
    const { take } = start([{ length: 5000 }, { length: 468 }, { length: 468 }, {}, ...scattered]);
    const counts = [1000, 1000, 1e6].map((maxBytes) => take(1, { maxBytes, concurrency: 100 }).ids.length);
    expect(counts).toEqual([1, 2, 48]);
  });
});

it('retention ends the messages that wait, in steps, and frees their keys', () => {
  const fixture = start([{ isRedriven: true, offset: 0 }, A, A, { dueMs: 1e9 }, B, B, A]);
  const { deliveries, take, infoOf, nowMs } = fixture;
  const first = take();
  first.fail(0);
  first.fail(1);
  expect([deliveries.lowestOffset, deliveries.sweep(6, nowMs, () => false), infoOf(1)]).toEqual([
    1,
    false,
    'failed 1 1',
  ]);
  expect([deliveries.sweep(6, nowMs, () => true), deliveries.sweep(6, nowMs, () => false)]).toEqual([true, true]);
  expect(deliveries.scalars).toMatchObject({ expiredCount: 3, unreported: { count: 3, firstOffset: 1 } });
  expect([deliveries.lowestOffset, take().ids]).toEqual([4, [6]]);
});

it('retention takes one step for each message that has not ended, and none if it has deleted nothing', () => {
  const { take, deliveries, nowMs } = start([{ isRedriven: true }, A, B]);
  take().done(1);
  const steps = [0, 3, 3, 3].map((firstOffset) => deliveries.sweep(firstOffset, nowMs, () => false));
  expect([steps, deliveries.scalars.expiredCount]).toEqual([[true, false, false, true], 0]);
});

it('retention ignores the copy of a row that a compaction has left after the end of the table', () => {
  const { take, deliveries, unseen, nowMs } = start(Array(16).fill(NO_KEY));
  const { ids, fail, done } = take(1, { concurrency: 16 });
  fail(2);
  done(...ids.filter((id) => id !== 2));
  unseen.push(A);
  take();
  deliveries.sweep(17, nowMs, () => true);
  expect([deliveries.table.end, deliveries.table.count, deliveries.scalars.expiredCount]).toEqual([2, 1, 1]);
});

it('a reset still finds a pending dead letter that is older than the leased ones', () => {
  const { take, deliveries, infoOf } = start([A, B, 9]);
  take().fail(0, { next: 'never' });
  deliveries.reset();
  expect(range(3).map(infoOf)).not.toContain('ended');
});

it('a reset keeps only what is leased or a pending dead letter, which then is not redelivered', () => {
  const fixture = start([A, A, { key: B, isRedriven: true }, 9, 10, { isRedriven: true }]);
  const { deliveries, take, infoOf, unseen } = fixture;
  const first = take(1, RUNS);
  first.fail(3);
  first.fail(4, { next: 'never' });
  first.fail(5);
  deliveries.reset();
  expect([deliveries.table.count, deliveries.scalars.redrivenCount, infoOf(3)]).toEqual([4, 1, 'ended']);
  first.release(1);
  first.fail(0);
  first.done(2, 4);
  expect([deliveries.memoryLength, deliveries.lowestOffset]).toEqual([768, NEVER]);
  deliveries.scalars.isReset = false;
  unseen.push({ offset: 4 }, { offset: 5 }, { isRedriven: true });
  expect(take().ids.map(infoOf)).toEqual(['reset 1 0', 'undefined 1 0', 'redriven 1 0']);
});

it('a worker cannot overflow the stack with a long queue of messages that are done', () => {
  const { take, settle, deliveries } = start([A]);
  const { lease, done } = take();
  range(20_000, 1).forEach((offset) => void deliveries.enqueue(deliveries.add(offset, A, 9, false)));
  settle({ done: [{ lease: lease + 1, ids: range(20_000) }] });
  done();
  expect(take().ids).toEqual([20_000]);
});

it('whatever workers report, a key has one holder, each message ends in its order, and a snapshot changes nothing', async () => {
  const kinds = ['add', 'add', 'take', 'take', 'done', 'done', 'fail', 'release', 'try', 'pass', 'load'] as const;
  const actions = fc.array(fc.tuple(fc.constantFrom(...kinds), fc.nat(), fc.nat()), { maxLength: 150, size: 'max' });
  const play = (steps: readonly (readonly [(typeof kinds)[number], number, number])[], loads: boolean) => {
    const fixture = start([], { maxDeliveries: 3 });
    const leases: ReturnType<typeof fixture.take>[] = [];
    const keys: number[] = [];
    for (const [kind, first, second] of steps) {
      const lease = leases.at(-1 - (first % 4));
      const id = lease?.ids[second % 2 === 0 ? 0 : second % lease.ids.length] ?? 0;
      if (kind === 'add') {
        keys.push(...range(1 + (second % 20)).map((index) => (first + index) % 5));
        fixture.unseen.push(...keys.slice(fixture.deliveries.scalars.nextId + fixture.unseen.length));
      } else if (kind === 'take') {
        leases.push(fixture.take(first % 3, second % 2 === 0 ? RUNS : {}));
      } else if (kind === 'pass') {
        fixture.pass(second % 4000, first % 3);
        fixture
          .pendingDeadLetters()
          .forEach((each) => void fixture.deliveries.end(fixture.deliveries.table.find(each.id), fixture.nowMs));
      } else if (kind === 'load') {
        loads && fixture.reload();
      } else if (kind === 'try') {
        lease?.extend(id, 1, true);
      } else {
        kind === 'done' && second % 3 === 0 ? lease?.done() : lease?.[kind](id);
      }
      const { workers, table } = fixture.deliveries;
      const open = range(fixture.deliveries.scalars.nextId).filter((each) => table.find(each) >= 0);
      table.shrink();
      for (const key of range(4, 1)) {
        const ofKey = range(fixture.deliveries.scalars.nextId).filter((each) => keys[each] === key);
        const waiting = ofKey.filter((each) => open.includes(each));
        // A worker that failed on a message does not start the following messages, but may not have returned them yet.
        const holders = [...workers.leases.values()].filter((each) =>
          fixture.deliveries.idsOf(each).includes(waiting[0] as number),
        );
        expect([holders.length <= 1, waiting]).toEqual([true, ofKey.slice(ofKey.length - waiting.length)]);
      }
      expect(fixture.deliveries.lowestOffset).toBe(open[0] ?? NEVER);
    }
    const stored = fixture.stored();
    range(3).forEach((worker) => void fixture.pass(LEASE_MS, worker));
    for (let left = keys.length + 2; left > 0 && fixture.deliveries.table.count + fixture.unseen.length > 0; left--) {
      fixture
        .pendingDeadLetters()
        .forEach((each) => void fixture.deliveries.end(fixture.deliveries.table.find(each.id), fixture.nowMs));
      fixture.nowMs += 100;
      fixture.take().done();
    }
    expect(fixture.deliveries.memoryLength).toBe(3 * 768);
    return stored;
  };
  await fc.assert(
    fc.property(actions, (steps) => expect(play(steps, true)).toEqual(play(steps, false))),
    { numRuns: 15 },
  );
});
