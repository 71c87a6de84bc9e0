// SPDX-License-Identifier: Apache-2.0
import type { Platform } from '../platform/platform.ts';
import type { SimulatedPlatform } from '../platform/sim/simulated-platform.ts';
import { threadPlatform } from '../threads/run-agent.ts';

const POLLING_SEED_MODULUS = 4;

/**
 * Returns a platform on which each duty cycle runs only the jobs that were woken, as under the idle strategy `wake`.
 * The fallback check for work is disabled, so a missing wake-up makes the test fail.
 *
 * @param seed the seed of a randomized test. If it is a multiple of 4, the agents poll instead, as under the other idle
 *   strategies.
 */
export function wakeDrivenPlatform(platform: SimulatedPlatform, seed = 1): Platform {
  if (seed % POLLING_SEED_MODULUS === 0) {
    return platform;
  }
  const woken = threadPlatform(platform);
  platform.wakePipes.fallbackIntervalMs = Number.POSITIVE_INFINITY;
  woken.watches.isWoken = true;
  woken.watches.isArming = true;
  return woken;
}
