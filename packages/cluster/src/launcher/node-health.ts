// SPDX-License-Identifier: Apache-2.0
/** Reads the liveness, the readiness and the metrics of a node from the counters of its media driver. */

import { archiveSettings } from '@aeron/archive/internal';
import {
  ARCHIVE_COUNTERS,
  CLUSTER_COUNTERS,
  type ClusterCounterName,
  defaultAeronDirectory,
  isMemberActive,
} from '@aeron/codecs/internal';
import { CLUSTER_READY_FAMILY, CLUSTER_UP_FAMILY, type CounterLabels } from '@aeron/codecs/internal-metrics';
import type { AtomicBuffer, CountersReader, Logger } from '@aeron/core';
import { nodePlatform, readCounters, resolveSettings, threadModule } from '@aeron/core/internal';
import {
  gaugeLines,
  type Health,
  type HealthTarget,
  metricFamilyLines,
  serveProbes,
  stuckAgents,
  unhealthy,
  withProblems,
} from '@aeron/driver/internal-health';
import { directorySettings } from '../config/directory-settings.ts';
import { ELECTION_STATES, MODULE_STATES, ROLES } from '../consensus/states.ts';
import { enumNames } from '../protocol/enum-names.ts';
import { CLUSTER_ROLES } from '../state/service-log-state.ts';
import { CLUSTER_KEY_OFFSETS, findClusterCounter } from '../status/cluster-counter-details.ts';
import { readDiskWarning, readFileWarnings, readProblems } from '../status/readiness.ts';
import { SERVICE_METRIC_TYPE_ID, SERVICE_METRICS } from '../status/service-metrics.ts';
import type { NodeSources } from './node-defaults.ts';
import type { Component } from './start-parts.ts';

/**
 * The health of a node. A member is healthy even without a quorum, because restarting it would not bring the other
 * members back. It is ready if it reports no problem, and either leads or has caught up with a leader.
 */
export interface NodeHealth extends Health {
  readonly role?: string | undefined;
  readonly moduleState?: string | undefined;
  readonly electionState?: string | undefined;
  readonly leadershipTermId?: number;
  readonly commitPosition?: number;
}

/**
 * Serves the health probes, if an endpoint is set. @returns a component whose `closed` promise never settles. @throws
 * the errors of `serveProbes`.
 */
export async function serveNodeProbes(
  endpoint: string | undefined,
  sources: NodeSources,
  logger: Logger,
): Promise<Component> {
  const closed = new Promise<void>(() => undefined);
  if (endpoint === undefined) {
    return { closed, close: async () => undefined };
  }
  const settings = resolveSettings(directorySettings, sources);
  const { aeronDirectoryName = defaultAeronDirectory(nodePlatform().host), clusterId } = settings;
  const { clusterDirectoryName, servicesDirectoryName, storageDirectoryName } = settings;
  const { archiveDirectoryName } = resolveSettings(archiveSettings, sources);
  const directories = [clusterDirectoryName, servicesDirectoryName, storageDirectoryName ?? archiveDirectoryName];
  const info = { clusterId, directories: directories.filter((path) => path !== undefined) };
  const module = threadModule('health-thread', '../bin', import.meta.url);
  return { closed, ...(await serveProbes({ endpoint, aeronDirectoryName, info }, module, memberHealthTarget, logger)) };
}

interface MemberInfo {
  readonly clusterId: number;
  readonly directories: readonly string[];
}

export function memberHealthTarget({ clusterId, directories }: MemberInfo): HealthTarget<NodeHealth> {
  const isOfThisCluster = (key: AtomicBuffer): boolean => key.getInt32(CLUSTER_KEY_OFFSETS.clusterId) === clusterId;
  const labels = { cluster_id: String(clusterId) };
  return {
    directories,
    healthOf: (counters, nowMs) =>
      withProblems(healthOf(counters, clusterId), [
        ...stuckAgents(counters, CLUSTER_COUNTERS.HEARTBEAT.typeId, nowMs, isOfThisCluster),
        ...stuckAgents(counters, ARCHIVE_COUNTERS.HEARTBEAT.typeId, nowMs),
      ]),
    metricLines: ({ isReady }, counters) => [
      ...gaugeLines('aeron_cluster_ready', CLUSTER_READY_FAMILY.help, [{ value: Number(isReady), labels }]),
      ...(counters === undefined ? stoppedMemberMetricLines(labels) : serviceMetricLines(counters)),
    ],
  };
}

/** The health that the member itself reports. */
export function healthOf(counters: CountersReader, clusterId: number): NodeHealth {
  const read = (name: ClusterCounterName): number => findClusterCounter(counters, name, clusterId)?.get() ?? -1;
  const moduleState = enumNames(MODULE_STATES)(read('CONSENSUS_MODULE_STATE'));
  if (moduleState === undefined || moduleState === 'CLOSED') {
    return unhealthy(
      moduleState === 'CLOSED'
        ? 'the consensus module stopped'
        : 'the consensus module has not started yet, or has stopped',
    );
  }
  const electionState = enumNames(ELECTION_STATES)(read('ELECTION_STATE'));
  const problem = readProblems(counters, clusterId).join('; ') || stateProblem(moduleState, electionState);
  const warning = [readDiskWarning(counters, clusterId) ?? [], readFileWarnings(counters, clusterId)].flat().join('; ');
  return {
    isHealthy: true,
    isReady: problem === '',
    ...(problem !== '' && { problem }),
    ...(warning !== '' && { warning }),
    role: enumNames(ROLES)(read('CLUSTER_NODE_ROLE')),
    moduleState,
    electionState,
    leadershipTermId: read('LEADERSHIP_TERM_ID'),
    commitPosition: read('COMMIT_POSITION'),
  };
}

/** Why a member that reports no problem is not ready. Empty if it is ready. */
function stateProblem(moduleState: string, electionState: string | undefined): string {
  if (isMemberActive(moduleState, electionState)) {
    return '';
  }
  if (moduleState === 'INIT') {
    return 'the member is starting';
  }
  return electionState === 'CLOSED' ? 'the member is stopping' : 'the member is in an election, or is catching up';
}

// The name prefix of the Prometheus metrics that services report.

export const SERVICE_METRIC_PREFIX = 'aeron_service_';

/** Returns the metric lines that the Prometheus alert rules need while the member is stopped and has no counters. */
function stoppedMemberMetricLines(labels: CounterLabels): string[] {
  const roles = CLUSTER_ROLES.map((role) => ({ value: 0, labels: { ...labels, role } }));
  return [
    ...gaugeLines('aeron_cluster_up', CLUSTER_UP_FAMILY.help, [{ value: 0, labels }]),
    ...gaugeLines('aeron_cluster_role', CLUSTER_COUNTERS.CLUSTER_NODE_ROLE.doc, roles),
  ];
}

function serviceMetricLines(counters: CountersReader): string[] {
  // Keep only the newest counter per label, because a killed service's counters linger for some seconds.
  const samples = new Map<string, { readonly registrationId: number; readonly line: string }>();
  const metrics = readCounters(counters, SERVICE_METRIC_TYPE_ID, (id) => ({
    label: counters.getCounterLabel(id),
    registrationId: counters.getRoundedRegistrationId(id),
    value: counters.getRoundedCounterValue(id),
  }));
  for (const { label, registrationId, value } of metrics) {
    const divisor = /^\w+_seconds(_sum)?\{/.test(label) ? 1e9 : 1;
    if (registrationId >= (samples.get(label)?.registrationId ?? 0)) {
      samples.set(label, { registrationId, line: `${SERVICE_METRIC_PREFIX}${label} ${value / divisor}` });
    }
  }
  const lines = Array.from(samples.values(), ({ line }) => line);
  return Object.entries(SERVICE_METRICS).flatMap(([metric, [type, help]]) => {
    const name = SERVICE_METRIC_PREFIX + metric;
    const pattern = new RegExp(`^${name}(_bucket|_sum|_count)?(\\{[ -~]*\\})? \\S+$`);
    return metricFamilyLines(
      name,
      type,
      help,
      lines.filter((line) => pattern.test(line)),
    );
  });
}
