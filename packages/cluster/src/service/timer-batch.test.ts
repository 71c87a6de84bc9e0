// SPDX-License-Identifier: Apache-2.0
import type { Header } from '@aeron/client';
import { TimerEventFlyweight } from '@aeron/codecs/internal-cluster';
import { AtomicBuffer } from '@aeron/core';
import { TIMER_BATCH_MARK } from '../protocol/session-header.ts';
import { TimerBatch } from './timer-batch.ts';

/** Applies the event of a timer at the time 100. `next` follows it, and `extraLength` bytes of that are its own. */
function isDue(batch: TimerBatch, id: number, position: number, extraLength = 4, next = TIMER_BATCH_MARK): boolean {
  const event = new TimerEventFlyweight().wrapAndApplyHeader(AtomicBuffer.allocate(64), 0);
  const { buffer, encodedLength } = event.set({ leadershipTermId: 0, correlationId: id, timestamp: 100 });
  buffer.putInt32(encodedLength, next);
  return batch.isDue(event, { position, frameLength: 32 + encodedLength + extraLength } as Header);
}

it.each([
  ['a mark', 4, TIMER_BATCH_MARK, false],
  ['no mark', 0, TIMER_BATCH_MARK, true],
  ['other bytes', 4, 1, true],
])('the event of a moved timer with %s', (_, extraLength, next, expected) => {
  const batch = new TimerBatch();
  isDue(batch, 1, 64, 0);
  batch.onChange(2, 101, 64);
  expect(isDue(batch, 2, 128, extraLength, next)).toBe(expected);
});

it('keeps only the changes by the callbacks of timers, so that messages cost no memory', () => {
  const batch = new TimerBatch();
  isDue(batch, 1, 64, 0);
  batch.onChange(2, 101, 128);
  expect(isDue(batch, 2, 192)).toBe(true);
});
