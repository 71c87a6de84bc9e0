// SPDX-License-Identifier: Apache-2.0
import { AtomicBuffer, CountersManager } from '@aeron/core/internal';
import { counterReference, GuardedCounter } from './guarded-counter.ts';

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
