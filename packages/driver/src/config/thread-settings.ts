// SPDX-License-Identifier: Apache-2.0
/** Settings for threads, idling and timing. */
import {
  choice,
  createIdleStrategy,
  debugTimeoutSetting,
  duration,
  type IdleStrategy,
  type IdleStrategyDependencies,
  idleStrategyArgsSetting,
  idleStrategySetting,
  integer,
  type SettingsConfig,
  type SettingsRule,
  settingsTable,
  text,
} from '@aeron/core/internal';

const cycleThresholdDoc = (agent: string): string =>
  `Time that one duty cycle of the ${agent} may take without counting as slow.`;

const THREADING_MODES = ['DEDICATED', 'SHARED_NETWORK', 'SHARED', 'INVOKER'] as const;

export type ThreadingMode = (typeof THREADING_MODES)[number];

/** Whether sender, receiver and native-resource agent have their own threads. */
export function hasAgentThreads({ threadingMode }: { readonly threadingMode: ThreadingMode }): boolean {
  return threadingMode === 'DEDICATED' || threadingMode === 'SHARED_NETWORK';
}

const NATIVE_IDLE_PROPERTY = 'aeron.driver.native.resource.agent.idle.strategy';

export const threadSettings = settingsTable(
  {
    threadingMode: choice(THREADING_MODES, {
      property: 'aeron.threading.mode',
      isBasic: true,
      default: 'SHARED',
      doc:
        'DEDICATED gives the conductor, sender, receiver and native-resource agent a thread each. With SHARED_NETWORK, the sender and the receiver share a ' +
        'thread. SHARED runs everything in one thread. With INVOKER, the application calls the invoker in a loop instead.',
    }),
    suppliersModule: text({
      property: 'aeron.driver.suppliers.module',
      doc: 'Replaces parts of the driver by a module (package, URL or path) that exports `suppliers`. A relative path must start with `./`. See `DriverSuppliers`.',
    }),
    conductorIdleStrategy: idleStrategySetting('aeron.conductor.idle.strategy', 'wake', 'the conductor thread'),
    conductorIdleStrategyInitArgs: idleStrategyArgsSetting('aeron.conductor.idle.strategy'),
    senderIdleStrategy: idleStrategySetting('aeron.sender.idle.strategy', 'wake', 'the sender thread'),
    senderIdleStrategyInitArgs: idleStrategyArgsSetting('aeron.sender.idle.strategy'),
    receiverIdleStrategy: idleStrategySetting('aeron.receiver.idle.strategy', 'wake', 'the receiver thread'),
    receiverIdleStrategyInitArgs: idleStrategyArgsSetting('aeron.receiver.idle.strategy'),
    nativeResourceAgentIdleStrategy: idleStrategySetting(NATIVE_IDLE_PROPERTY, 'wake', 'the native resource thread'),
    nativeResourceAgentIdleStrategyInitArgs: idleStrategyArgsSetting(NATIVE_IDLE_PROPERTY),
    sharedNetworkIdleStrategy: idleStrategySetting(
      'aeron.sharednetwork.idle.strategy',
      'wake',
      'the sender and receiver thread in SHARED_NETWORK mode',
    ),
    sharedNetworkIdleStrategyInitArgs: idleStrategyArgsSetting('aeron.sharednetwork.idle.strategy'),
    sharedIdleStrategy: idleStrategySetting('aeron.shared.idle.strategy', 'wake', 'the shared thread in SHARED mode'),
    sharedIdleStrategyInitArgs: idleStrategyArgsSetting('aeron.shared.idle.strategy'),
    dormantParkPeriodNs: duration({
      property: 'aeron.driver.dormant.park.period',
      default: '20ms',
      doc:
        'Saves CPU time in threads with the idle strategy `wake`. Heartbeats and other long timers may fire this much later, so that they can share ' +
        'wake-ups. The first command of a Java or C client can be delayed by twice this time, or by 1 ms if that is longer.',
    }),
    timerIntervalNs: duration({
      property: 'aeron.timer.interval',
      default: '1s',
      doc: 'How often the conductor checks timeouts. Must be less than the client liveness timeout.',
    }),
    clientLivenessTimeoutNs: duration({
      property: 'aeron.client.liveness.timeout',
      isBasic: true,
      debugFactor: 1,
      default: '10s',
      doc: 'Time without heartbeats after which the driver releases the resources of a client.',
    }),
    debugTimeoutNs: debugTimeoutSetting(
      'the client liveness timeout, and sets the unblock timeout to 1.5 times the debug timeout,',
    ),
    resourceFreeLimit: integer({
      property: 'aeron.driver.resource.free.limit',
      isClamped: true,
      default: 1,
      min: 1,
      doc: 'Maximum number of log buffers that are deleted per duty cycle.',
    }),
    conductorCycleThresholdNs: duration({
      property: 'aeron.driver.conductor.cycle.threshold',
      default: '100ms',
      doc: cycleThresholdDoc('conductor'),
    }),
    senderCycleThresholdNs: duration({
      property: 'aeron.driver.sender.cycle.threshold',
      default: '100ms',
      doc: cycleThresholdDoc('sender'),
    }),
    receiverCycleThresholdNs: duration({
      property: 'aeron.driver.receiver.cycle.threshold',
      default: '100ms',
      doc: cycleThresholdDoc('receiver'),
    }),
    nameResolverThresholdNs: duration({
      property: 'aeron.name.resolver.threshold',
      environment: 'AERON_DRIVER_NAME_RESOLVER_THRESHOLD',
      default: '5s',
      doc: 'Threshold above which the driver counts a name resolution as slow.',
    }),
  },
  'Threads and timing',
);

/** A driver thread, named after its agents. `network` runs sender and receiver, and `shared` runs all agents. */
export type DriverThread = 'conductor' | 'sender' | 'receiver' | 'native' | 'network' | 'shared';

type ThreadConfig = SettingsConfig<typeof threadSettings>;

const IDLE_SETTING_BY_THREAD = {
  conductor: 'conductorIdleStrategy',
  sender: 'senderIdleStrategy',
  receiver: 'receiverIdleStrategy',
  native: 'nativeResourceAgentIdleStrategy',
  network: 'sharedNetworkIdleStrategy',
  shared: 'sharedIdleStrategy',
} as const satisfies Readonly<Record<DriverThread, keyof ThreadConfig>>;

/** Creates a thread's idle strategy. @throws ConfigurationError if its arguments are invalid. */
export function threadIdleStrategy(
  thread: DriverThread,
  config: ThreadConfig,
  controllableStatus: IdleStrategyDependencies['controllableStatus'],
): IdleStrategy {
  const name = IDLE_SETTING_BY_THREAD[thread];
  return createIdleStrategy(config[name], { initArgs: config[`${name}InitArgs`], controllableStatus });
}

/** Returns the timer slack: how late an idle thread's long timers may fire, so that their wake-ups coalesce. */
export function timerSlackNs(config: ThreadConfig & { readonly statusMessageTimeoutNs: number }): number {
  return Math.min(config.dormantParkPeriodNs, config.timerIntervalNs / 10, config.statusMessageTimeoutNs / 4);
}

export const IDLE_STRATEGY_RULES: readonly SettingsRule<ThreadConfig>[] = (
  Object.keys(IDLE_SETTING_BY_THREAD) as DriverThread[]
).map((thread) => [`idle strategy of the ${thread} thread`, (config) => idleStrategyProblem(thread, config)]);

function idleStrategyProblem(thread: DriverThread, config: ThreadConfig): string | undefined {
  try {
    threadIdleStrategy(thread, config, { get: () => 0, set: () => undefined });
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}
