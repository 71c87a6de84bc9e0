// SPDX-License-Identifier: Apache-2.0
/** The idle strategy of each thread of an archive. */
import {
  BackoffIdleStrategy,
  createIdleStrategy,
  DEFAULT_BACKOFF,
  type IdleStrategy,
  type SettingsConfig,
  type SettingsRule,
  type ThreadUse,
} from '@aeron/core/internal';
import type { threadSettings } from './thread-settings.ts';

/** A thread is named by its agent. The conductor's thread has all agents, except in DEDICATED mode. */
export type ArchiveThread = 'conductor' | 'recorder' | 'replayer';

type ThreadConfig = SettingsConfig<typeof threadSettings>;

/**
 * A yield in a dedicated thread is not a system call, so Java Aeron's 20 yields are over in about 5 µs. One page
 * fault of a publisher takes longer, and the shortest park then delays its message by 50 µs. This many yields take
 * about as long as Java Aeron's.
 */
const OWN_THREAD_BACKOFF = { ...DEFAULT_BACKOFF, maxYields: 100 };

/** The strategies of recorder and replayer are that of the conductor unless they are set. */
export function threadIdleStrategy(thread: ArchiveThread, config: ThreadConfig, use?: ThreadUse): IdleStrategy {
  const name = thread === 'conductor' ? undefined : config[`${thread}IdleStrategy`];
  const initArgs =
    thread === 'conductor' || name === undefined
      ? config.idleStrategyInitArgs
      : config[`${thread}IdleStrategyInitArgs`];
  const strategy = createIdleStrategy(name ?? config.idleStrategy, { initArgs });
  const isDefaultBackoff = strategy instanceof BackoffIdleStrategy && initArgs === undefined;
  return isDefaultBackoff && use === 'owner' ? new BackoffIdleStrategy(OWN_THREAD_BACKOFF, strategy.alias) : strategy;
}

/** The events of a Java or C driver wake nobody. */
const UNWOKEN_PARK_NS = 20_000_000;

/** How late the timers of a conductor that rests may be. */
export function longestParkNs({ dormantParkPeriodNs }: ThreadConfig, isWoken: boolean): number {
  return isWoken ? dormantParkPeriodNs : Math.min(dormantParkPeriodNs, UNWOKEN_PARK_NS);
}

/** Each strategy must take its arguments. */
export const IDLE_STRATEGY_RULES: readonly SettingsRule<ThreadConfig>[] = (
  ['conductor', 'recorder', 'replayer'] as const
).map((thread) => [`idle strategy of the ${thread}`, (config) => problemOf(thread, config)]);

function problemOf(thread: ArchiveThread, config: ThreadConfig): string | undefined {
  try {
    threadIdleStrategy(thread, config);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}
