// SPDX-License-Identifier: Apache-2.0
import type { Clock } from './platform.ts';

export { NS_PER_MS } from '@aeron/base/internal';
export const NS_PER_SECOND = 1_000_000_000;

/**
 * Returns a monotonic time in ns that keeps running while the process is paused. Use it for timers and ages, but use
 * `nanoTime` for timeouts, which must not count such pauses.
 */
export function elapsedNs(clock: Pick<Clock, 'elapsedNs' | 'nanoTime'>): number {
  return clock.elapsedNs?.() ?? clock.nanoTime();
}
