// SPDX-License-Identifier: Apache-2.0
import type { Clock } from './platform.ts';

export { NS_PER_MS } from '@aeron/base/internal';
export const NS_PER_SECOND = 1_000_000_000;

/** Monotonic time in ns that runs on while the process is paused. Timeouts use `nanoTime`; timers and ages use this. */
export function elapsedNs(clock: Pick<Clock, 'elapsedNs' | 'nanoTime'>): number {
  return clock.elapsedNs?.() ?? clock.nanoTime();
}
