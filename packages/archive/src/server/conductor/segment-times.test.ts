// SPDX-License-Identifier: Apache-2.0
import type { Clock } from '@aeron/core/internal';
import type { SegmentStore } from '../../storage/segment-store.ts';
import { SegmentTimes } from './segment-times.ts';

it('dates a segment that was created after the last listing by its write, and not by its first inspection', () => {
  const startMs = 1_700_000_000_000;
  let nowMs = 0;
  const clock = { nanoTime: () => nowMs * 1e6, epochMs: () => startMs + nowMs } as Clock;
  const store = { list: () => new Map(), modifiedMs: () => startMs + 100 } as unknown as SegmentStore;
  const times = new SegmentTimes(store, clock);
  nowMs = 500;
  expect(times.timesOf(0, 0).modifiedMs).toBe(100);
});
