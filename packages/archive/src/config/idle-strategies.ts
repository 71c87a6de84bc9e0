// SPDX-License-Identifier: Apache-2.0
/** The idle strategy of each thread of an archive. */
import {
  BackoffIdleStrategy,
  createIdleStrategy,
  DEFAULT_BACKOFF,
  type IdleStrategy,
  type SettingsConfig,
  type SettingsRule,
  type ThreadSharing,
} from '@aeron/core/internal';
import type { threadSettings } from './thread-settings.ts';

/** Each thread is named after its agent. Except in DEDICATED mode, all agents run in the conductor's thread. */
export type ArchiveThread = 'conductor' | 'recorder' | 'replayer';

type ThreadConfig = SettingsConfig<typeof threadSettings>;

/**
 * The backoff for a dedicated thread. It yields 100 times before it parks, where Java Aeron yields 20 times. A yield in
 * such a thread is not a system call, so 20 yields would be over in about 5 µs, which is shorter than a single page
 * fault of a publisher. The thread would then park too early, and even the shortest park delays the next message by 50
 * µs. 100 yields take about as long as 20 do in Java Aeron.
 */
const DEDICATED_BACKOFF = { ...DEFAULT_BACKOFF, maxYields: 100 };

/** Creates the idle strategy of a thread. Recorder and replayer use the conductor's, unless they have their own. */
export function threadIdleStrategy(thread: ArchiveThread, config: ThreadConfig, use?: ThreadSharing): IdleStrategy {
  const name = thread === 'conductor' ? undefined : config[`${thread}IdleStrategy`];
  const initArgs =
    thread === 'conductor' || name === undefined
      ? config.idleStrategyInitArgs
      : config[`${thread}IdleStrategyInitArgs`];
  const strategy = createIdleStrategy(name ?? config.idleStrategy, { initArgs });
  const isDefaultBackoff = strategy instanceof BackoffIdleStrategy && initArgs === undefined;
  return isDefaultBackoff && use === 'owner' ? new BackoffIdleStrategy(DEDICATED_BACKOFF, strategy.alias) : strategy;
}

const WOKEN_PARK_NS = 100_000_000;
/** Java and C drivers send no wake-up signals. */
const UNWOKEN_PARK_NS = 20_000_000;

/** The maximum time for which an idle conductor parks. Its timers may be late by that much, but no sync is. */
export function maxParkNs(isWoken: boolean): number {
  return isWoken ? WOKEN_PARK_NS : UNWOKEN_PARK_NS;
}

/** Rules that check that each idle strategy accepts the arguments given for it. */
export const IDLE_STRATEGY_RULES: readonly SettingsRule<ThreadConfig>[] = (
  ['conductor', 'recorder', 'replayer'] as const
).map((thread) => [`idle strategy of the ${thread}`, (config) => idleStrategyProblem(thread, config)]);

function idleStrategyProblem(thread: ArchiveThread, config: ThreadConfig): string | undefined {
  try {
    threadIdleStrategy(thread, config);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}
