// SPDX-License-Identifier: Apache-2.0
/** The two settings for a thread's idle strategy: its name and its arguments. All components with threads use them. */

import {
  ConfigurationError,
  checkArgument,
  checkOptions,
  Expect,
  parseDurationNs,
  withFields,
} from '@aeron/base/internal';
import {
  BackoffIdleStrategy,
  ControllableIdle,
  ControllableIdleStrategy,
  DEFAULT_BACKOFF,
  FixedIdleStrategy,
  IDLE_CONTINUE,
  IDLE_YIELD,
  type IdleStrategy,
} from '../agent/idle-strategy.ts';
import { text } from './setting-kinds.ts';
import type { Setting } from './settings.ts';

/**
 * Creates the setting that names an idle strategy. Its value is an alias or a class name of Java Aeron.
 *
 * @param defaultName the default strategy, or undefined if another setting provides the default.
 * @param thread describes the thread in the documentation.
 */
export function idleStrategySetting<const D extends string | undefined>(
  property: string,
  defaultName: D,
  thread: string,
): Setting<undefined extends D ? string | undefined : string, string> {
  const info = {
    property,
    check: (name: string) =>
      idleStrategyAlias(name) === undefined ? `expected one of ${IDLE_STRATEGY_ALIASES.join(', ')}` : undefined,
    doc: `Idle strategy of ${thread}: ${IDLE_STRATEGY_ALIASES.join(', ')}.`,
  };
  const setting = defaultName === undefined ? text(info) : text({ ...info, default: defaultName });
  return setting as Setting<undefined extends D ? string | undefined : string, string>;
}

/** Creates the setting for the arguments of the idle strategy that the setting `property` selects. */
export function idleStrategyArgsSetting(property: string): Setting<string | undefined, string> {
  return text({
    property: `${property}.init.args`,
    doc: 'Tunes the idle strategy. The backoff strategy takes spins-yields-minPark-maxPark, such as 10-20-1us-1ms. The sleep-ns and sleep-ms strategies take one duration.',
  });
}

// Creates idle strategies by the names used in settings: the aliases and class names of the Java implementation, and
// the names and init arguments of the C implementation.
//
// @source agrona/IdleStrategy, aeron-driver/Configuration.agentIdleStrategy, aeron_agent.c

/** The dependencies that some strategies need besides their name. */
export interface IdleStrategyDependencies {
  /** The init arguments: a duration for `sleep-ns` and `sleep-ms`, or `spins-yields-minPark-maxPark` for `backoff`. */
  readonly initArgs?: string | undefined;
  /** The counter whose value selects how the `controllable` strategy idles. */
  readonly controllableStatus?:
    | {
        /** Returns one of the `ControllableIdle` values. */
        get(): number;
        /** Called once when the strategy is created, with `ControllableIdle.PARK`. */
        set(value: number): void;
      }
    | undefined;
}

interface IdleStrategyDefinition {
  readonly otherNames: readonly string[];
  create(alias: string, dependencies: IdleStrategyDependencies): IdleStrategy;
}

const DEFAULT_SLEEP_NS = 1_000;
const DEFAULT_MILLIS_SLEEP_NS = 1_000_000;

const STRATEGIES: Readonly<Record<string, IdleStrategyDefinition>> = {
  noop: {
    otherNames: ['org.agrona.concurrent.NoOpIdleStrategy', 'aeron_idle_strategy_noop'],
    create: (alias) => new FixedIdleStrategy(alias, IDLE_CONTINUE),
  },
  spin: {
    otherNames: ['org.agrona.concurrent.BusySpinIdleStrategy', 'aeron_idle_strategy_busy_spinning'],
    create: (alias) => new FixedIdleStrategy(alias, IDLE_CONTINUE),
  },
  yield: {
    otherNames: ['org.agrona.concurrent.YieldingIdleStrategy', 'aeron_idle_strategy_yielding'],
    create: (alias) => new FixedIdleStrategy(alias, IDLE_YIELD),
  },
  'sleep-ns': {
    otherNames: ['org.agrona.concurrent.SleepingIdleStrategy', 'aeron_idle_strategy_sleeping', 'sleeping'],
    create: (alias, dependencies) => new FixedIdleStrategy(alias, sleepNs(alias, dependencies, DEFAULT_SLEEP_NS)),
  },
  'sleep-ms': {
    otherNames: ['org.agrona.concurrent.SleepingMillisIdleStrategy'],
    create: (alias, dependencies) =>
      new FixedIdleStrategy(alias, sleepNs(alias, dependencies, DEFAULT_MILLIS_SLEEP_NS)),
  },
  backoff: {
    otherNames: ['org.agrona.concurrent.BackoffIdleStrategy', 'aeron_idle_strategy_backoff'],
    create: (_alias, dependencies) => createBackoff(dependencies.initArgs),
  },
  // With `wake`, the thread's runner sleeps instead of the strategy: see threads/wake-idle.ts. If init arguments are
  // given, the ordinary backoff strategy is used instead.
  wake: {
    otherNames: [],
    create: (alias, { initArgs }) =>
      initArgs ? createBackoff(initArgs) : new BackoffIdleStrategy(DEFAULT_BACKOFF, alias),
  },
  controllable: {
    otherNames: ['org.agrona.concurrent.ControllableIdleStrategy'],
    create: (_alias, dependencies) => createControllable(dependencies),
  },
};

/** The short names that settings accept, such as `backoff`. */
export const IDLE_STRATEGY_ALIASES: readonly string[] = Object.keys(STRATEGIES);

/** Returns the alias of a strategy for any of its names, or undefined. */
export function idleStrategyAlias(name: string): string | undefined {
  checkArgument('name', name, Expect.text);
  return IDLE_STRATEGY_ALIASES.find((alias) => alias === name || STRATEGIES[alias]?.otherNames.includes(name));
}

/** Creates an idle strategy by name. @throws ConfigurationError for an unknown name or malformed init arguments. */
export function createIdleStrategy(name: string, dependencies: IdleStrategyDependencies = {}): IdleStrategy {
  checkOptions('dependencies', dependencies, {
    initArgs: Expect.text,
    controllableStatus: Expect.object('a counter', 'get', 'set'),
  });
  const alias = idleStrategyAlias(name);
  const row = alias === undefined ? undefined : STRATEGIES[alias];
  if (alias === undefined || row === undefined) {
    throw new ConfigurationError(
      withFields`unknown idle strategy: name=${name} (expected one of ${IDLE_STRATEGY_ALIASES.join(', ')})`,
    );
  }
  return row.create(alias, dependencies);
}

function sleepNs(alias: string, dependencies: IdleStrategyDependencies, defaultNs: number): number {
  const { initArgs } = dependencies;
  return initArgs === undefined || initArgs === '' ? defaultNs : Math.max(1, durationNs(alias, initArgs));
}

function createBackoff(initArgs: string | undefined): IdleStrategy {
  if (initArgs === undefined || initArgs === '') {
    return new BackoffIdleStrategy();
  }
  const match = /^(\d+)-(\d+)-(\w+)-(\w+)$/.exec(initArgs);
  const [, spins, yields, minPark, maxPark] = match ?? [];
  if (spins === undefined || yields === undefined || minPark === undefined || maxPark === undefined) {
    throw new ConfigurationError(
      withFields`malformed init arguments for idle strategy backoff: initArgs=${initArgs} (expected spins-yields-minPark-maxPark)`,
    );
  }
  const minParkPeriodNs = durationNs('backoff', minPark);
  const maxParkPeriodNs = durationNs('backoff', maxPark);
  if (!(minParkPeriodNs >= 1 && minParkPeriodNs <= maxParkPeriodNs)) {
    throw new ConfigurationError(
      withFields`idle strategy backoff requires 1 ns <= minPark <= maxPark: minParkPeriodNs=${minParkPeriodNs} maxParkPeriodNs=${maxParkPeriodNs}`,
    );
  }
  const counts = { maxSpins: Number(spins), maxYields: Number(yields) };
  return new BackoffIdleStrategy({ ...counts, minParkPeriodNs, maxParkPeriodNs });
}

function createControllable(dependencies: IdleStrategyDependencies): IdleStrategy {
  if (dependencies.controllableStatus === undefined) {
    throw new ConfigurationError(
      'idle strategy controllable requires a status counter that selects its mode, but this component provides none',
    );
  }
  dependencies.controllableStatus.set(ControllableIdle.PARK);
  return new ControllableIdleStrategy(dependencies.controllableStatus);
}

function durationNs(alias: string, text: string): number {
  const value = parseDurationNs(text);
  if (value === undefined) {
    throw new ConfigurationError(withFields`malformed duration in the init arguments of ${alias}: initArgs=${text}`);
  }
  return value;
}
