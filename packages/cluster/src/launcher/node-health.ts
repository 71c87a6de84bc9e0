// SPDX-License-Identifier: Apache-2.0
/** Reads the liveness, the readiness and the metrics of a node from the counters of its media driver. */

import { type CounterLabels, registerPrometheusMetrics } from '@aeron/client/metrics';
import {
  type CncFile,
  cncFilePath,
  DRIVER_TIMEOUT_MS,
  isDriverRunning,
  LIMIT_COUNTER_TYPE_ID,
  mapCncFile,
} from '@aeron/codecs/internal';
import { CountersReader, NULL_COUNTER_ID } from '@aeron/core';
import { type OpenFile, type Platform, toError } from '@aeron/core/internal';
import { ELECTION_STATES, MODULE_STATES, type ModuleState, ROLES } from '../consensus/states.ts';
import { enumNames } from '../protocol/enum-names.ts';
import { CLUSTER_ROLES } from '../state/service-log-state.ts';
import { findClusterCounter } from '../status/cluster-counter-details.ts';
import type { ClusterCounterName } from '../status/cluster-counters.ts';
import { readProblems } from '../status/readiness.ts';
import { SERVICE_METRIC_TYPE_ID, SERVICE_METRICS } from '../typed/service/observer.ts';

/** A suspended member still counts for the quorum, so a rolling restart may go on. */
const READY_STATES: readonly (ModuleState | undefined)[] = ['ACTIVE', 'SNAPSHOT', 'SUSPENDED'];

export interface NodeHealth {
  /** True also without a quorum: a restart would not bring the other members back. */
  readonly isHealthy: boolean;
  /** The member leads, or has caught up with a leader, and reports no problem. */
  readonly isReady: boolean;
  readonly problem?: string;
  readonly role?: string | undefined;
  readonly moduleState?: string | undefined;
  readonly electionState?: string | undefined;
  readonly leadershipTermId?: number;
  readonly commitPosition?: number;
}

export interface HealthTarget {
  readonly aeronDirectoryName: string;
  readonly clusterId: number;
}

/** Keeps the driver's file mapped, because each new mapping of that size causes a full garbage collection. */
export class NodeHealthReader {
  readonly #platform: Platform;
  readonly #target: HealthTarget;
  /** Detects that a new driver has deleted the mapped file. */
  #file: OpenFile | undefined;
  #cnc: CncFile | undefined;

  constructor(platform: Platform, target: HealthTarget) {
    this.#platform = platform;
    this.#target = target;
  }

  read(): NodeHealth {
    try {
      const cnc = this.#currentCnc();
      return isDriverRunning(this.#platform, cnc, DRIVER_TIMEOUT_MS)
        ? healthOf(new CountersReader(cnc.countersMetadata, cnc.countersValues), this.#target.clusterId)
        : unhealthy('the media driver does not run');
    } catch (error) {
      this.close();
      return unhealthy(toError(error).message);
    }
  }

  /** In the text format of Prometheus. */
  metrics(): Promise<string> {
    const health = this.read();
    const cnc = health.isHealthy ? this.#cnc : undefined;
    return metricsText(health, cnc && new CountersReader(cnc.countersMetadata, cnc.countersValues));
  }

  #currentCnc(): CncFile {
    if (this.#cnc === undefined || (this.#file?.linkCount() ?? 0) === 0) {
      this.close();
      const { files } = this.#platform;
      const path = cncFilePath(this.#target.aeronDirectoryName);
      // Opened first: if the file is replaced in between, the next request notices that.
      this.#file = files.kind(path) === 'file' ? files.open(path, 'read') : undefined;
      this.#cnc = mapCncFile(this.#platform, path);
    }
    return this.#cnc;
  }

  /** The next `read` maps the file again. */
  close(): void {
    this.#cnc?.close();
    this.#file?.close();
    this.#cnc = undefined;
    this.#file = undefined;
  }
}

export function healthOf(counters: CountersReader, clusterId: number): NodeHealth {
  const read = (name: ClusterCounterName): number => {
    const id = findClusterCounter(counters, name, clusterId);
    return id === NULL_COUNTER_ID ? -1 : counters.getCounterValue(id);
  };
  const moduleState = enumNames(MODULE_STATES)(read('CONSENSUS_MODULE_STATE'));
  if (moduleState === undefined || moduleState === 'CLOSED') {
    return unhealthy('the consensus module does not run');
  }
  const electionState = enumNames(ELECTION_STATES)(read('ELECTION_STATE'));
  const problem = readProblems(counters, clusterId).join('; ');
  return {
    isHealthy: true,
    isReady: electionState === 'CLOSED' && READY_STATES.includes(moduleState) && problem === '',
    ...(problem !== '' && { problem }),
    role: enumNames(ROLES)(read('CLUSTER_NODE_ROLE')),
    moduleState,
    electionState,
    leadershipTermId: read('LEADERSHIP_TERM_ID'),
    commitPosition: read('COMMIT_POSITION'),
  };
}

function unhealthy(problem: string): NodeHealth {
  return { isHealthy: false, isReady: false, problem };
}

// The metrics of a node in the text format of Prometheus: those of the member, its typed service and its driver.

const MEMBER_PREFIX = 'aeron_cluster_';
export const SERVICE_PREFIX = 'aeron_service_';

interface MemberFacts {
  readonly isHealthy: boolean;
  readonly isReady: boolean;
  readonly role?: string | undefined;
  readonly leadershipTermId?: number;
  readonly commitPosition?: number;
}

/** What a registry gets from each metric of the driver. */
interface Collected {
  readonly name: string;
  readonly help: string;
  readonly type: string;
  readonly values: readonly { readonly value: number; readonly labels: CounterLabels }[];
}

/** @param counters undefined if the node does not run. */
async function metricsText(member: MemberFacts, counters: CountersReader | undefined): Promise<string> {
  const collected = [...memberMetrics(member), ...(await Promise.all(counters ? driverMetrics(counters) : []))];
  const lines = collected.flatMap(({ name, type, help, values }) => {
    const samples = values.map(({ labels, value }) => `${name}${labelsText(labels)} ${value}`);
    return familyLines(name, type, help, samples);
  });
  return `${[...lines, ...(counters ? serviceLines(counters) : [])].join('\n')}\n`;
}

function memberMetrics({ isHealthy, isReady, role, leadershipTermId, commitPosition }: MemberFacts): Collected[] {
  const gauge = (name: string, help: string, values: Collected['values']): Collected => {
    return { name: MEMBER_PREFIX + name, help, type: 'gauge', values };
  };
  const one = (value: number | boolean | undefined) => (value === undefined ? [] : [{ value: +value, labels: {} }]);
  const roles = CLUSTER_ROLES.map((each) => ({ value: +(each === role), labels: { role: each } }));
  return [
    gauge('up', '1 if the member runs.', one(isHealthy)),
    gauge('ready', '1 if the member leads, or has caught up with a leader.', one(isReady)),
    gauge('role', '1 for the role of the member.', roles),
    gauge('leadership_term_id', 'The current leadership term.', one(leadershipTermId)),
    gauge('commit_position_bytes', 'The log position that a majority has confirmed.', one(commitPosition)),
  ];
}

/** Those of single streams are left out: they are many, and would show the addresses of clients. */
function driverMetrics(countersReader: CountersReader): Promise<Collected>[] {
  const metrics: { get(): Promise<Collected> }[] = [];
  registerPrometheusMetrics(
    { registerMetric: (metric) => metrics.push(metric), removeSingleMetric: () => undefined },
    { countersReader },
    { filter: ({ labels, typeId }) => typeId === LIMIT_COUNTER_TYPE_ID || Object.keys(labels).length === 0 },
  );
  return metrics.map((metric) => metric.get());
}

function serviceLines(counters: CountersReader): string[] {
  // The counters of a service that was killed stay for some seconds beside those of the next one.
  const samples = new Map<string, { readonly registrationId: number; readonly line: string }>();
  for (let id = counters.nextAllocated(0); id !== NULL_COUNTER_ID; id = counters.nextAllocated(id + 1)) {
    if (counters.getCounterTypeId(id) === SERVICE_METRIC_TYPE_ID) {
      const label = counters.getCounterLabel(id);
      const divisor = /^\w+_seconds_sum\{/.test(label) ? 1e9 : 1;
      const registrationId = counters.getCounterRegistrationId(id);
      if (registrationId >= (samples.get(label)?.registrationId ?? 0)) {
        samples.set(label, {
          registrationId,
          line: `${SERVICE_PREFIX}${label} ${counters.getCounterValue(id) / divisor}`,
        });
      }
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

function familyLines(name: string, type: string, help: string, samples: readonly string[]): string[] {
  return samples.length === 0 ? [] : [`# HELP ${name} ${help}`, `# TYPE ${name} ${type}`, ...samples];
}

function labelsText(labels: CounterLabels): string {
  const pairs = Object.entries(labels).map(([name, value]) => `${name}="${value.replace(/["\\\n]/g, '_')}"`);
  return pairs.length === 0 ? '' : `{${pairs.join()}}`;
}
