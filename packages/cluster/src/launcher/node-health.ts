// SPDX-License-Identifier: Apache-2.0
/** Reads the liveness, the readiness and the metrics of a node from the counters of its media driver. */

import { archiveSettings } from '@aeron/archive/internal';
import { defaultAeronDirectory } from '@aeron/codecs/internal';
import type { CountersReader } from '@aeron/core';
import { nodePlatform, readCounters, resolveSettings, threadModule } from '@aeron/core/internal';
import {
  answerProbes,
  familyLines,
  gaugeLines,
  type Health,
  type HealthSubject,
  unhealthy,
} from '@aeron/driver/health';
import { directorySettings } from '../config/directory-settings.ts';
import { ELECTION_STATES, MODULE_STATES, type ModuleState, ROLES } from '../consensus/states.ts';
import { enumNames } from '../protocol/enum-names.ts';
import { CLUSTER_ROLES } from '../state/service-log-state.ts';
import { findClusterCounter } from '../status/cluster-counter-details.ts';
import { CLUSTER_COUNTERS, type ClusterCounterName } from '../status/cluster-counters.ts';
import { readDiskWarning, readProblems } from '../status/readiness.ts';
import { SERVICE_METRIC_TYPE_ID, SERVICE_METRICS } from '../status/service-metrics.ts';
import type { NodeSources } from './node-defaults.ts';
import type { Part } from './start-parts.ts';

/**
 * The module states in which a member is ready. A suspended member is ready because it still counts for the quorum, so
 * a rolling restart may go on.
 */
const READY_STATES: readonly (ModuleState | undefined)[] = ['ACTIVE', 'SNAPSHOT', 'SUSPENDED'];

/**
 * The health of a node. A member is healthy even without a quorum, because restarting it would not bring the other
 * members back. It is ready if it reports no problem, and either leads or has caught up with a leader.
 */
export interface NodeHealth extends Health {
  /** Names the members that are low on disk space. This warning does not affect readiness. */
  readonly warning?: string;
  readonly role?: string | undefined;
  readonly moduleState?: string | undefined;
  readonly electionState?: string | undefined;
  readonly leadershipTermId?: number;
  readonly commitPosition?: number;
}

/** Does nothing without an endpoint. @returns a part that never ends by itself. @throws as `answerProbes`. */
export async function answerNodeProbes(endpoint: string | undefined, sources: NodeSources): Promise<Part> {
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
  return { closed, ...(await answerProbes({ endpoint, aeronDirectoryName, info }, module, memberSubject)) };
}

interface MemberInfo {
  readonly clusterId: number;
  readonly directories: readonly string[];
}

export function memberSubject({ clusterId, directories }: MemberInfo): HealthSubject<NodeHealth> {
  return {
    directories,
    healthOf: (counters) => healthOf(counters, clusterId),
    metricLines: (health, counters) => [
      ...memberLines(health),
      ...(counters ? [...counterLines(counters, clusterId), ...serviceLines(counters)] : []),
    ],
  };
}

export function healthOf(counters: CountersReader, clusterId: number): NodeHealth {
  const read = (name: ClusterCounterName): number => findClusterCounter(counters, name, clusterId)?.get() ?? -1;
  const moduleState = enumNames(MODULE_STATES)(read('CONSENSUS_MODULE_STATE'));
  if (moduleState === undefined || moduleState === 'CLOSED') {
    return unhealthy('the consensus module does not run');
  }
  const electionState = enumNames(ELECTION_STATES)(read('ELECTION_STATE'));
  const problem = readProblems(counters, clusterId).join('; ');
  const warning = readDiskWarning(counters, clusterId);
  return {
    isHealthy: true,
    isReady: electionState === 'CLOSED' && READY_STATES.includes(moduleState) && problem === '',
    ...(problem !== '' && { problem }),
    ...(warning !== undefined && { warning }),
    role: enumNames(ROLES)(read('CLUSTER_NODE_ROLE')),
    moduleState,
    electionState,
    leadershipTermId: read('LEADERSHIP_TERM_ID'),
    commitPosition: read('COMMIT_POSITION'),
  };
}

// The metrics of a node in the text format of Prometheus: those of the member and of its typed service.

const MEMBER_PREFIX = 'aeron_cluster_';
export const SERVICE_PREFIX = 'aeron_service_';

function memberLines({ isHealthy, isReady, role, leadershipTermId, commitPosition }: NodeHealth): string[] {
  const gauge: typeof gaugeLines = (name, help, values) => gaugeLines(MEMBER_PREFIX + name, help, values);
  const roles = CLUSTER_ROLES.map((each) => ({ value: +(each === role), labels: { role: each } }));
  return [
    gauge('up', '1 if the member runs.', isHealthy),
    gauge('ready', '1 if the member leads, or has caught up with a leader.', isReady),
    gauge('role', '1 for the role of the member.', roles),
    gauge('leadership_term_id', 'The current leadership term.', leadershipTermId),
    gauge('commit_position_bytes', 'The log position that a majority has confirmed.', commitPosition),
  ].flat();
}

/**
 * The counters of a member that are shown as metrics. The names of callers are left out, because anybody may read the
 * metrics. If several services have the same counter, the newest counter is shown.
 */
export const MEMBER_METRICS = [
  { name: 'elections_total', counter: 'ELECTION_COUNT', type: 'counter', divisor: 1 },
  { name: 'snapshots_total', counter: 'SNAPSHOT_COUNT', type: 'counter', divisor: 1 },
  { name: 'errors_total', counter: 'CONSENSUS_MODULE_ERRORS', type: 'counter', divisor: 1 },
  { name: 'service_errors_total', counter: 'CONTAINER_ERRORS', type: 'counter', divisor: 1 },
  { name: 'pauses_total', counter: 'PAUSES', type: 'counter', divisor: 1 },
  { name: 'service_damaged_bytes', counter: 'CONTAINER_DAMAGED_BYTES', type: 'gauge', divisor: 1 },
  { name: 'service_pauses_total', counter: 'CONTAINER_PAUSES', type: 'counter', divisor: 1 },
  { name: 'open_sessions', counter: 'OPEN_SESSIONS', type: 'gauge', divisor: 1 },
  { name: 'relayed_sessions', counter: 'RELAYED_SESSIONS', type: 'gauge', divisor: 1 },
  { name: 'held_back_callers', counter: 'HELD_BACK_CALLERS', type: 'gauge', divisor: 1 },
  { name: 'work_ahead_seconds', counter: 'WORK_AHEAD', type: 'gauge', divisor: 1e9 },
  { name: 'rejected_messages_total', counter: 'REJECTED_MESSAGES', type: 'counter', divisor: 1 },
  { name: 'member_disk_level', counter: 'DISK_LEVEL', type: 'gauge', divisor: 1 },
  { name: 'disk_level', counter: 'CLUSTER_DISK_LEVEL', type: 'gauge', divisor: 1 },
] as const;

function counterLines(counters: CountersReader, clusterId: number): string[] {
  return MEMBER_METRICS.flatMap(({ name, counter, type, divisor }) => {
    const value = findClusterCounter(counters, counter, clusterId)?.get();
    const samples = value === undefined ? [] : [`${MEMBER_PREFIX}${name} ${value / divisor}`];
    return familyLines(MEMBER_PREFIX + name, type, CLUSTER_COUNTERS[counter].doc.replace(/\. .*/, '.'), samples);
  });
}

function serviceLines(counters: CountersReader): string[] {
  // For each label, only the newest counter is shown. The counters of a killed service stay for some seconds beside
  // those of its successor.
  const samples = new Map<string, { readonly registrationId: number; readonly line: string }>();
  const metrics = readCounters(counters, SERVICE_METRIC_TYPE_ID, (id) => ({
    label: counters.getCounterLabel(id),
    registrationId: counters.getCounterRegistrationId(id),
    value: counters.getCounterValue(id),
  }));
  for (const { label, registrationId, value } of metrics) {
    const divisor = /^\w+_seconds(_sum)?\{/.test(label) ? 1e9 : 1;
    if (registrationId >= (samples.get(label)?.registrationId ?? 0)) {
      samples.set(label, { registrationId, line: `${SERVICE_PREFIX}${label} ${value / divisor}` });
    }
  }
  const lines = Array.from(samples.values(), ({ line }) => line);
  return Object.entries(SERVICE_METRICS).flatMap(([metric, [type, help]]) => {
    const name = SERVICE_PREFIX + metric;
    const pattern = new RegExp(`^${name}(_bucket|_sum|_count)?(\\{[ -~]*\\})? \\S+$`);
    return familyLines(
      name,
      type,
      help,
      lines.filter((line) => pattern.test(line)),
    );
  });
}
