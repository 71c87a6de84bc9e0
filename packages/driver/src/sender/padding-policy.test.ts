// SPDX-License-Identifier: Apache-2.0
import type { CycleTime } from '@aeron/core/internal';
import { PaddingPolicy } from './padding-policy.ts';

const BATCH_LENGTH = 64 * 1024;

interface Stream {
  /** The throughput with and without padding, in bytes per ns. */
  readonly padded: number;
  readonly plain: number;
  readonly isDrained?: boolean;
  readonly isLost?: (batch: number) => boolean;
}

/** @returns the share of the batches that were padded. */
function paddedShareOf({ padded, plain, isDrained = false, isLost = () => false }: Stream): number {
  const policy = new PaddingPolicy();
  const count = 50_000;
  let [ns, paddedCount] = [0, 0];
  for (let batch = 0; batch < count; batch++) {
    paddedCount += Number(policy.shouldPad);
    ns += BATCH_LENGTH / (policy.shouldPad ? padded : plain);
    policy.onSent(BATCH_LENGTH, isDrained, { ns } as CycleTime);
    if (isLost(batch)) {
      policy.onCongestion();
    }
  }
  return paddedCount / count;
}

it('pads while the CPU is the bottleneck', () => {
  expect(paddedShareOf({ padded: 0.5, plain: 0.2 })).toBeGreaterThan(0.9);
  expect(paddedShareOf({ padded: 0.1, plain: 0.1, isDrained: true })).toBe(1);
});

it('pads only to compare while the link is the bottleneck', () => {
  expect(paddedShareOf({ padded: 0.09, plain: 0.12 })).toBeLessThan(0.07);
});

it('does not pad while data is lost, and pads again afterwards', () => {
  const stream = { padded: 0.5, plain: 0.2 };
  expect(paddedShareOf({ ...stream, isLost: (batch) => batch % 20 === 0 })).toBeLessThan(0.001);
  expect(paddedShareOf({ ...stream, isLost: (batch) => batch < 1000 })).toBeGreaterThan(0.9);
});
