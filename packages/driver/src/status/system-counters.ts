// SPDX-License-Identifier: Apache-2.0
/**
 * The system counters of a driver. They must be allocated before all other counters, because tools and agents expect
 * them at fixed counter ids, starting from 0. Conductor's thread only.
 *
 * @source aeron-driver/SystemCounters
 */
import {
  CONTROL_PROTOCOL_VERSION,
  composeVersion,
  formatVersionInfo,
  LIMIT_COUNTER_TYPE_ID,
  type LimitNameOf,
  limitLabel,
  limitsOf,
  SYSTEM_COUNTER_TYPE_ID,
  SYSTEM_COUNTERS,
  SystemCounterId,
  type SystemCounterName,
  systemCounterKey,
} from '@aeron/codecs/internal';
import {
  type AtomicBuffer,
  AtomicCounter,
  assert,
  COMMIT,
  type CountersManager,
  DATAGRAM_TRANSPORTS,
  formatDurationNs,
  VERSION,
  VERSION_PARTS,
} from '@aeron/core/internal';
import type { DriverConfig } from '../config/driver-config.ts';

export const NO_OWNER = -1;

/** The settings whose values appear in the labels of system counters. */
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

  /** Allocates the system counters. `manager` must not have any counters yet. */
  constructor(manager: CountersManager, config: SystemCounterConfig) {
    const suffixes = labelSuffixes(config);
    this.#counters = SYSTEM_COUNTERS.map(({ id, name, label }) => {
      const key = systemCounterKey(id);
      const counter = manager.newCounter(label + (suffixes[name] ?? ''), SYSTEM_COUNTER_TYPE_ID, (buffer) =>
        buffer.putUint8Array(0, key),
      );
      assert(
        counter.id === id,
        `system counters must be allocated first: counterId=${counter.id} systemCounterId=${id}`,
      );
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

// A counter that shows how the driver sends and receives datagrams. Java Aeron has no such counter.

export const DATAGRAM_TRANSPORT_COUNTER = {
  typeId: 10_001,
  label: 'Datagram transport',
  key: 'none',
  doc: 'How the driver sends and receives datagrams: 0 one at a time (dgram), 1 in batches (batch), 2 with segmentation offload (offload).',
} as const;

/** The datagram transports, slowest first. A transport's index is the value of the counter. */
const TRANSPORTS_BY_SPEED: readonly string[] = [...DATAGRAM_TRANSPORTS].reverse();

export function allocateDatagramTransportCounter(counters: CountersManager, transport: string): void {
  const { typeId, label } = DATAGRAM_TRANSPORT_COUNTER;
  const counter = counters.newCounter(`${label}: ${transport}`, typeId);
  counters.setCounterOwnerId(counter.id, NO_OWNER);
  counter.set(Math.max(0, TRANSPORTS_BY_SPEED.indexOf(transport)));
}

// The names of the counters that show how often a resource limit was reached. Their ids are fixed, so every thread can
// find them.

const LIMIT_NAMES = limitsOf('driver');
/** The limit counters follow the system counters and the datagram transport counter. */
const FIRST_LIMIT_COUNTER_ID = SYSTEM_COUNTERS.length + 1;

export type LimitCounterLookup = (name: LimitNameOf<'driver'>) => { increment(): unknown };

export function allocateLimitCounters(counters: CountersManager): LimitCounterLookup {
  for (const [index, name] of LIMIT_NAMES.entries()) {
    const { id } = counters.newCounter(limitLabel(name), LIMIT_COUNTER_TYPE_ID);
    assert(id === FIRST_LIMIT_COUNTER_ID + index, `unexpected id for limit counter: name=${name} counterId=${id}`);
    counters.setCounterOwnerId(id, NO_OWNER);
  }
  return (name) => limitCounter(counters.valuesBuffer, name);
}

export function limitCounter(values: AtomicBuffer, name: LimitNameOf<'driver'>): AtomicCounter {
  return new AtomicCounter(values, FIRST_LIMIT_COUNTER_ID + LIMIT_NAMES.indexOf(name));
}
