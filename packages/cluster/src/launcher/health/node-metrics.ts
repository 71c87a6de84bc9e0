// SPDX-License-Identifier: Apache-2.0
/** The metrics of a node in the text format of Prometheus: those of the member, its typed service and its driver. */
import { type CounterLabels, registerPrometheusMetrics } from '@aeron/client/metrics';
import { LIMIT_COUNTER_TYPE_ID } from '@aeron/codecs/internal';
import { type CountersReader, NULL_COUNTER_ID } from '@aeron/core';
import { CLUSTER_ROLES } from '../../service/log-state.ts';
import { SERVICE_METRIC_TYPE_ID, SERVICE_METRICS } from '../../typed/service/observer.ts';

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
export async function metricsText(member: MemberFacts, counters: CountersReader | undefined): Promise<string> {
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
