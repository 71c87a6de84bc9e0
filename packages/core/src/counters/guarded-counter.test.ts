// SPDX-License-Identifier: Apache-2.0
import { AtomicBuffer } from '../buffer/atomic-buffer.ts';
import { CountersManager } from './counters-manager.ts';
import { counterReference, GuardedCounter, readCounter } from './guarded-counter.ts';

it('a guarded counter stores positions on both sides of each word boundary', () => {
  const counters = new CountersManager(AtomicBuffer.allocate(2048), AtomicBuffer.allocate(512), {
    epochClock: { epochMs: () => 0 },
  });
  counters.allocate('other');
  const counterId = counters.allocate('position');
  const counter = new GuardedCounter(counters, counterReference(counters, counterId));
  for (const position of [2 ** 31, 2 ** 32, 2 ** 41].flatMap((edge) => [edge - 64, edge - 32, edge, edge + 32])) {
    counter.set(position, 0);
    expect(counters.getCounterValue(counterId)).toBe(position);
  }
});

it('a guarded counter neither reads nor changes the counter that has got its id', () => {
  const counters = new CountersManager(AtomicBuffer.allocate(2048), AtomicBuffer.allocate(512), {
    epochClock: { epochMs: () => 0 },
    freeToReuseTimeoutMs: 0,
  });
  const counterId = counters.allocate('toggle');
  counters.setCounterRegistrationId(counterId, 7);
  const counter = new GuardedCounter(counters, counterReference(counters, counterId));
  expect(counter.compareAndSet(0, 1)).toBe(true);
  counters.free(counterId);
  expect(counters.allocate('other')).toBe(counterId);
  expect([counter.isStillAllocated, counter.get(), counter.compareAndSet(0, 1)]).toEqual([false, undefined, false]);
  expect(counters.getCounterValue(counterId)).toBe(0);
});

it("reads a new counter whose registration id is set during the read, as Java's driver does", () => {
  const counters = new CountersManager(AtomicBuffer.allocate(2048), AtomicBuffer.allocate(512), {
    epochClock: { epochMs: () => 0 },
    freeToReuseTimeoutMs: 0,
  });
  const counterId = counters.allocate('rec-pos', 100);
  const typeId = readCounter(counters, counterId, (id) => {
    counters.setCounterRegistrationId(id, 7);
    return counters.getCounterTypeId(id);
  });
  expect(typeId).toBe(100);
});
