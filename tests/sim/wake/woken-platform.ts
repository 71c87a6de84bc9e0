// SPDX-License-Identifier: Apache-2.0
import { type ThreadPlatform, threadPlatform } from '@aeron/core/internal';
import type { SimulatedPlatform } from '@aeron/core/testing';

/**
 * For agents that a test invokes. Their passes visit only the duties that were woken, as under the idle strategy `wake`. The sweep
 * is off, so work that nothing announces is never done, and the test fails.
 */
export function wokenPlatform(platform: SimulatedPlatform): ThreadPlatform {
  const woken = threadPlatform(platform);
  platform.doorbells.fallbackIntervalMs = Number.POSITIVE_INFINITY;
  woken.watches.isWoken = true;
  woken.watches.isArming = true;
  return woken;
}
