// SPDX-License-Identifier: Apache-2.0
/**
 * The system counters of a driver. They must be allocated before all other counters, because tools and agents expect each of them at the counter
 * id that equals its system counter id. Conductor's thread only.
 *
 * @source aeron-driver/SystemCounters
 */
import {
  CONTROL_PROTOCOL_VERSION,
  composeVersion,
  formatVersionInfo,
  SYSTEM_COUNTER_TYPE_ID,
  SYSTEM_COUNTERS,
  SystemCounterId,
  type SystemCounterName,
  systemCounterKey,
} from '@aeron/codecs/internal';
import {
  type AtomicCounter,
  assert,
  COMMIT,
  type CountersManager,
  formatDurationNs,
  VERSION,
  VERSION_PARTS,
} from '@aeron/core/internal';
import type { DriverConfig } from '../config/driver-config.ts';

export const NO_OWNER = -1;

/** The settings in the labels. */
export type SystemCounterConfig = Pick<
  DriverConfig,
  | 'threadingMode'
  | 'conductorCycleThresholdNs'
  | 'senderCycleThresholdNs'
  | 'receiverCycleThresholdNs'
  | 'nameResolverThresholdNs'
>;

export class SystemCounters {
  readonly #counters: readonly AtomicCounter[];

  /** @param manager must not have any counters yet. */
  constructor(manager: CountersManager, config: SystemCounterConfig) {
    const suffixes = labelSuffixes(config);
    this.#counters = SYSTEM_COUNTERS.map(({ id, name, label }) => {
      const key = systemCounterKey(id);
      const counter = manager.newCounter(label + (suffixes[name] ?? ''), SYSTEM_COUNTER_TYPE_ID, (buffer) =>
        buffer.putUint8Array(0, key),
      );
      assert(counter.id === id, `system counters must be the first: counterId=${counter.id} systemCounterId=${id}`);
      manager.setCounterRegistrationId(id, id);
      manager.setCounterOwnerId(id, NO_OWNER);
      return counter;
    });
    this.get('AERON_VERSION').set(composeVersion(...VERSION_PARTS));
    this.get('CONTROL_PROTOCOL_VERSION').set(CONTROL_PROTOCOL_VERSION);
  }

  get(name: SystemCounterName): AtomicCounter {
    const counter = this.#counters[SystemCounterId[name]];
    assert(counter !== undefined, `unknown system counter: name=${name}`);
    return counter;
  }
}

function labelSuffixes(config: SystemCounterConfig): Partial<Record<SystemCounterName, string>> {
  const mode = config.threadingMode;
  const threshold = (durationNs: number) => `: threshold=${formatDurationNs(durationNs)}`;
  const version = formatVersionInfo(VERSION, COMMIT);
  return {
    ERRORS: version,
    AERON_VERSION: version,
    CONDUCTOR_MAX_CYCLE_TIME: `: ${mode}`,
    CONDUCTOR_CYCLE_TIME_THRESHOLD_EXCEEDED: `${threshold(config.conductorCycleThresholdNs)} ${mode}`,
    SENDER_MAX_CYCLE_TIME: `: ${mode}`,
    SENDER_CYCLE_TIME_THRESHOLD_EXCEEDED: `${threshold(config.senderCycleThresholdNs)} ${mode}`,
    RECEIVER_MAX_CYCLE_TIME: `: ${mode}`,
    RECEIVER_CYCLE_TIME_THRESHOLD_EXCEEDED: `${threshold(config.receiverCycleThresholdNs)} ${mode}`,
    NAME_RESOLVER_TIME_THRESHOLD_EXCEEDED: threshold(config.nameResolverThresholdNs),
  };
}
