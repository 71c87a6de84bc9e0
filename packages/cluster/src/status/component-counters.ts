// SPDX-License-Identifier: Apache-2.0
/** The counters of the consensus module and of a service container. */
import type { Aeron, Counter } from '@aeron/client';
import {
  addDescribedCounter,
  addLimitCounters,
  awaitAllValues,
  type LimitCounters,
  pollUntil,
} from '@aeron/client/internal';
import { CLUSTER_COUNTERS, type ClusterCounterName, histogramLabels, LatencyHistogram } from '@aeron/codecs/internal';
import { AeronError } from '@aeron/core';
import {
  AtomicCounter,
  type ComponentLogger,
  DutyCycleTracker,
  formatDurationNs,
  joinMessages,
  withFields,
} from '@aeron/core/internal';
import type { ConsensusModuleConfig } from '../config/consensus-module-config.ts';
import { clusterCounter, findClusterCounter, serviceCounter } from './cluster-counter-details.ts';
import { PauseMonitor } from './pause-monitor.ts';

// The counters through which a member reports its status, and operators control it. Its Aeron client owns them.

type RequiredCounterKey = Exclude<keyof typeof MODULE_COUNTER_NAMES, 'standbySnapshots'>;

export interface ModuleCounters extends Readonly<Record<RequiredCounterKey, Counter>> {
  readonly limits: LimitCounters<'module'>;
  readonly commitLatency: LatencyHistogram;
  /** The number of standby snapshots. The counter exists only if the member accepts them. */
  readonly standbySnapshots?: Counter;
}

/** How long to wait for a killed module's counters to disappear. It exceeds the default client liveness timeout. */
const STALE_COUNTER_TIMEOUT_NS = 15e9;

const MODULE_COUNTER_NAMES = {
  moduleState: 'CONSENSUS_MODULE_STATE',
  role: 'CLUSTER_NODE_ROLE',
  controlToggle: 'CONTROL_TOGGLE',
  nodeControlToggle: 'NODE_CONTROL_TOGGLE',
  snapshotCount: 'SNAPSHOT_COUNT',
  failedSnapshots: 'CONSECUTIVE_SNAPSHOT_FAILURES',
  standbySnapshots: 'STANDBY_SNAPSHOTS',
  electionState: 'ELECTION_STATE',
  electionCount: 'ELECTION_COUNT',
  leadershipTermId: 'LEADERSHIP_TERM_ID',
  incarnationId: 'INCARNATION_ID',
  errors: 'CONSENSUS_MODULE_ERRORS',
  clientTimeouts: 'CLIENT_TIMEOUTS',
  maxCycleTime: 'MAX_CYCLE_TIME',
  cycleTimeThresholdExceeded: 'CYCLE_TIME_THRESHOLD_EXCEEDED',
  maxSnapshotDuration: 'TOTAL_MAX_SNAPSHOT_DURATION',
  snapshotDurationThresholdExceeded: 'TOTAL_SNAPSHOT_DURATION_THRESHOLD_EXCEEDED',
  problems: 'PROBLEMS',
  openSessions: 'OPEN_SESSIONS',
  relayedSessions: 'RELAYED_SESSIONS',
  catchupDistance: 'CATCHUP_DISTANCE',
  catchupBytes: 'CATCHUP_BYTES',
  skippedServiceMessages: 'SKIPPED_SERVICE_MESSAGES',
  skewedClocks: 'SKEWED_CLOCKS',
  pauses: 'PAUSES',
  throttledCallers: 'THROTTLED_CALLERS',
  admittedWork: 'ADMITTED_WORK',
  rejectedMessages: 'REJECTED_MESSAGES',
  diskLevel: 'DISK_LEVEL',
  clusterDiskLevel: 'CLUSTER_DISK_LEVEL',
  requests: 'REQUESTS',
  heartbeat: 'HEARTBEAT',
  // Added last, because services treat it as the signal that a member is starting.
  commitPosition: 'COMMIT_POSITION',
} as const satisfies Record<string, ClusterCounterName>;

/** Adds all counters of a consensus module concurrently. */
export async function addModuleCounters(aeron: Aeron, config: ConsensusModuleConfig): Promise<ModuleCounters> {
  const thresholds: Partial<Record<keyof ModuleCounters, number>> = {
    cycleTimeThresholdExceeded: config.cycleThresholdNs,
    snapshotDurationThresholdExceeded: config.totalSnapshotDurationThresholdNs,
  };
  const names = Object.entries(MODULE_COUNTER_NAMES).filter(
    ([key]) => key !== 'standbySnapshots' || config.acceptStandbySnapshots,
  );
  const limits = addLimitCounters(aeron, 'module', `clusterId=${config.clusterId}`).then((all) => ['limits', all]);
  const commitLatency = addCommitLatency(aeron, config.clusterId).then((all) => ['commitLatency', all]);
  const added = names.map(async ([key, name]) => {
    const thresholdNs = thresholds[key as keyof ModuleCounters];
    const suffix = thresholdNs === undefined ? '' : `: threshold=${formatDurationNs(thresholdNs)}`;
    const prefix = name === 'HEARTBEAT' ? 'consensus-module ' : '';
    const details = clusterCounter(name, config.clusterId, `${prefix}${CLUSTER_COUNTERS[name].label}${suffix}`);
    return [key, await addDescribedCounter(aeron, details)] as const;
  });
  return Object.fromEntries(await Promise.all([limits, commitLatency, ...added])) as unknown as ModuleCounters;
}

async function addCommitLatency(aeron: Aeron, clusterId: number): Promise<LatencyHistogram> {
  const { label } = CLUSTER_COUNTERS.COMMIT_LATENCY;
  const add = async (text: string) =>
    (await addDescribedCounter(aeron, clusterCounter('COMMIT_LATENCY', clusterId, text))).id;
  return new LatencyHistogram(aeron.countersReader, await Promise.all(histogramLabels(label).map(add)));
}

/**
 * Waits until the media driver has no consensus module with this cluster id. Services and tools find a module by the
 * cluster id in its counters. The counters of a killed module stay until the driver detects that the module is gone.
 *
 * @throws AeronError CLUSTER if the counters stay for longer than `STALE_COUNTER_TIMEOUT_NS`.
 */
export async function awaitFreeClusterId(
  aeron: Aeron,
  clusterId: number,
  signal: AbortSignal | undefined,
): Promise<void> {
  const { countersReader, platform } = aeron;
  const deadlineNs = platform.clock.nanoTime() + STALE_COUNTER_TIMEOUT_NS;
  const isFree = (): boolean => findClusterCounter(countersReader, 'CONSENSUS_MODULE_STATE', clusterId) === undefined;
  const isFreeOrTimedOut = () => isFree() || platform.clock.nanoTime() >= deadlineNs || undefined;
  await pollUntil(aeron, { platform, agentInvoker: undefined }, isFreeOrTimedOut, signal);
  if (!isFree()) {
    throw new AeronError(
      'CLUSTER',
      joinMessages([
        withFields`existing consensus module detected on this media driver with the same cluster id: clusterId=${clusterId};`,
        'give each member its own media driver, or each cluster its own aeron.cluster.id',
      ]),
    );
  }
}

// The counters by which a service reports its status. They belong to its Aeron client.

export interface ContainerCounters {
  readonly errors: Counter;
  readonly problems: Counter;
  readonly heartbeat: Counter;
  readonly entry: Counter;
  readonly steps: Counter;
  readonly replayTime: Counter;
  readonly snapshotTime: Counter;
  readonly corruptBytes: Counter;
  readonly cycles: DutyCycleTracker;
  readonly snapshots: DutyCycleTracker;
  readonly pauses: PauseMonitor;
}

interface ContainerCounterConfig {
  readonly clusterId: number;
  readonly serviceId: number;
  readonly cycleThresholdNs: number;
  readonly snapshotDurationThresholdNs: number;
}

/** Adds all counters of a service container concurrently. */
export async function addContainerCounters(
  aeron: Aeron,
  config: ContainerCounterConfig,
  logger: ComponentLogger,
): Promise<ContainerCounters> {
  const { cycleThresholdNs, snapshotDurationThresholdNs } = config;
  const add = (name: ClusterCounterName, thresholdNs?: number): Promise<Counter> => {
    const suffix = thresholdNs === undefined ? '' : `: threshold=${formatDurationNs(thresholdNs)}`;
    const prefix = name === 'HEARTBEAT' ? `service-${config.serviceId} ` : '';
    const label = `${prefix}${CLUSTER_COUNTERS[name].label}${suffix}`;
    return addDescribedCounter(aeron, serviceCounter(name, config.clusterId, config.serviceId, label));
  };
  const { maxCycle, longCycles, maxSnapshot, longSnapshots, counter, ...counters } = await awaitAllValues({
    errors: add('CONTAINER_ERRORS'),
    problems: add('PROBLEMS'),
    maxCycle: add('CONTAINER_MAX_CYCLE_TIME'),
    longCycles: add('CONTAINER_CYCLE_TIME_THRESHOLD_EXCEEDED', cycleThresholdNs),
    maxSnapshot: add('CONTAINER_MAX_SNAPSHOT_DURATION'),
    longSnapshots: add('CONTAINER_SNAPSHOT_DURATION_THRESHOLD_EXCEEDED', snapshotDurationThresholdNs),
    entry: add('CONTAINER_ENTRY'),
    steps: add('CONTAINER_ENTRY_STEPS'),
    counter: add('CONTAINER_PAUSES'),
    corruptBytes: add('CONTAINER_CORRUPT_BYTES'),
    replayTime: add('CONTAINER_REPLAY_TIME'),
    snapshotTime: add('CONTAINER_SNAPSHOT_TIME'),
    heartbeat: add('HEARTBEAT'),
  });
  const { platform } = aeron;
  const pauses = new PauseMonitor({ subject: `service ${config.serviceId}`, counter, platform, logger });
  return {
    ...counters,
    pauses,
    cycles: newDutyCycleTracker(aeron, maxCycle, longCycles, cycleThresholdNs, pauses.onStall),
    snapshots: newDutyCycleTracker(aeron, maxSnapshot, longSnapshots, snapshotDurationThresholdNs),
  };
}

function newDutyCycleTracker(
  aeron: Aeron,
  maxCounter: Counter,
  exceededCounter: Counter,
  thresholdNs: number,
  onStall?: (durationNs: number) => void,
): DutyCycleTracker {
  const { valuesBuffer } = aeron.countersReader;
  return new DutyCycleTracker({
    maxCycleTime: new AtomicCounter(valuesBuffer, maxCounter.id),
    cycleTimeThresholdExceededCount: new AtomicCounter(valuesBuffer, exceededCounter.id),
    cycleTimeThresholdNs: thresholdNs,
    onStall,
  });
}
