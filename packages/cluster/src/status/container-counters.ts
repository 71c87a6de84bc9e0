// SPDX-License-Identifier: Apache-2.0
/** The counters by which a service shows how it is doing. They belong to its Aeron client. */
import type { Aeron, Counter } from '@aeron/client';
import { AtomicCounter, DutyCycleTracker, formatDurationNs } from '@aeron/core/internal';
import { serviceCounter } from './cluster-counter-details.ts';
import { CLUSTER_COUNTERS, type ClusterCounterName } from './cluster-counters.ts';

export interface ContainerCounters {
  readonly errors: Counter;
  readonly problems: Counter;
  readonly entry: Counter;
  readonly steps: Counter;
  readonly cycles: DutyCycleTracker;
  readonly snapshots: DutyCycleTracker;
}

interface CountedService {
  readonly clusterId: number;
  readonly serviceId: number;
  readonly cycleThresholdNs: number;
  readonly snapshotDurationThresholdNs: number;
}

/** Adds all of them at once. */
export async function addContainerCounters(aeron: Aeron, config: CountedService): Promise<ContainerCounters> {
  const { cycleThresholdNs, snapshotDurationThresholdNs } = config;
  const add = (name: ClusterCounterName, thresholdNs?: number): Promise<Counter> => {
    const suffix = thresholdNs === undefined ? '' : `: threshold=${formatDurationNs(thresholdNs)}`;
    const label = `${CLUSTER_COUNTERS[name].label}${suffix}`;
    const details = serviceCounter(name, config.clusterId, config.serviceId, label);
    return aeron.addCounter(details.typeId, details);
  };
  const [errors, problems, maxCycle, longCycles, maxSnapshot, longSnapshots, entry, steps] = await Promise.all([
    add('CONTAINER_ERRORS'),
    add('PROBLEMS'),
    add('CONTAINER_MAX_CYCLE_TIME'),
    add('CONTAINER_CYCLE_TIME_THRESHOLD_EXCEEDED', cycleThresholdNs),
    add('CONTAINER_MAX_SNAPSHOT_DURATION'),
    add('CONTAINER_SNAPSHOT_DURATION_THRESHOLD_EXCEEDED', snapshotDurationThresholdNs),
    add('CONTAINER_ENTRY'),
    add('CONTAINER_ENTRY_STEPS'),
  ]);
  return {
    errors,
    problems,
    entry,
    steps,
    cycles: tracker(aeron, maxCycle, longCycles, cycleThresholdNs),
    snapshots: tracker(aeron, maxSnapshot, longSnapshots, snapshotDurationThresholdNs),
  };
}

function tracker(aeron: Aeron, longest: Counter, exceeded: Counter, thresholdNs: number): DutyCycleTracker {
  const { valuesBuffer } = aeron.countersReader;
  return new DutyCycleTracker({
    maxCycleTime: new AtomicCounter(valuesBuffer, longest.id),
    cycleTimeThresholdExceededCount: new AtomicCounter(valuesBuffer, exceeded.id),
    cycleTimeThresholdNs: thresholdNs,
  });
}
