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
 * The backoff for a dedicated thread. It yields 100 times before it parks. That takes as long as Java Aeron's 20
 * yields, because a yield here is not a system call. After only 20 yields (about 5 µs) the thread would park too early,
 * and a park costs at least 50 µs.
 */
const DEDICATED_BACKOFF = { ...DEFAULT_BACKOFF, maxYields: 100 };

/** Creates a thread's idle strategy. The recorder and the replayer default to the conductor's strategy. */
export function threadIdleStrategy(thread: ArchiveThread, config: ThreadConfig, sharing?: ThreadSharing): IdleStrategy {
  const name = thread === 'conductor' ? undefined : config[`${thread}IdleStrategy`];
  const initArgs =
    thread === 'conductor' || name === undefined
      ? config.idleStrategyInitArgs
      : config[`${thread}IdleStrategyInitArgs`];
  const strategy = createIdleStrategy(name ?? config.idleStrategy, { initArgs });
  const isDefaultBackoff = strategy instanceof BackoffIdleStrategy && initArgs === undefined;
  return isDefaultBackoff && sharing === 'owner'
    ? new BackoffIdleStrategy(DEDICATED_BACKOFF, strategy.alias)
    : strategy;
}

const MAX_PARK_WITH_WAKE_UPS_NS = 100_000_000;
/** The maximum park time with a Java or C driver, which sends no wake-up signals. */
const MAX_PARK_WITHOUT_WAKE_UPS_NS = 20_000_000;

/** The maximum park time of an idle conductor. Parking can delay timers, but it does not delay file syncs. */
export function maxParkNs(driverSendsWakeUps: boolean): number {
  return driverSendsWakeUps ? MAX_PARK_WITH_WAKE_UPS_NS : MAX_PARK_WITHOUT_WAKE_UPS_NS;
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
