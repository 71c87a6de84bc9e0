// SPDX-License-Identifier: Apache-2.0
/** The idle strategies of the driver's threads. Pure. */
import {
  createIdleStrategy,
  type IdleStrategy,
  type IdleStrategyDependencies,
  type SettingsConfig,
  type SettingsRule,
} from '@aeron/core/internal';
import type { threadSettings } from './thread-settings.ts';

/** Named after the agents in the thread. `network`: sender and receiver. `shared`: all agents. */
export type DriverThread = 'conductor' | 'sender' | 'receiver' | 'native' | 'network' | 'shared';

type ThreadConfig = SettingsConfig<typeof threadSettings>;

const NAMES = {
  conductor: 'conductorIdleStrategy',
  sender: 'senderIdleStrategy',
  receiver: 'receiverIdleStrategy',
  native: 'nativeResourceAgentIdleStrategy',
  network: 'sharedNetworkIdleStrategy',
  shared: 'sharedIdleStrategy',
} as const satisfies Readonly<Record<DriverThread, keyof ThreadConfig>>;

/** @throws ConfigurationError for invalid arguments of the strategy. */
export function threadIdleStrategy(
  thread: DriverThread,
  config: ThreadConfig,
  controllableStatus: IdleStrategyDependencies['controllableStatus'],
): IdleStrategy {
  const name = NAMES[thread];
  return createIdleStrategy(config[name], { initArgs: config[`${name}InitArgs`], controllableStatus });
}

/** How late the long timers of a sleeping thread may be, so that they share their wake-ups: a small part of their interval. */
export function timerSlackNs(config: ThreadConfig & { readonly statusMessageTimeoutNs: number }): number {
  return Math.min(config.dormantParkPeriodNs, config.timerIntervalNs / 10, config.statusMessageTimeoutNs / 4);
}

export const IDLE_STRATEGY_RULES: readonly SettingsRule<ThreadConfig>[] = (Object.keys(NAMES) as DriverThread[]).map(
  (thread) => [`idle strategy of the ${thread} thread`, (config) => idleStrategyProblem(thread, config)],
);

function idleStrategyProblem(thread: DriverThread, config: ThreadConfig): string | undefined {
  try {
    threadIdleStrategy(thread, config, { get: () => 0, set: () => undefined });
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}
