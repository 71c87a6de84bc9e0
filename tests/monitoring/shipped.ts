// SPDX-License-Identifier: Apache-2.0
/** Reads the alert rules and the dashboard that `@aeron/cluster` ships. Tests run in the root of the repository. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { parse } from 'yaml';

const DIRECTORY = resolve('packages', 'cluster', 'monitoring');
export const ALERTS_FILE = resolve(DIRECTORY, 'alerts.yaml');

interface AlertRule {
  readonly alert: string;
  readonly expr: string;
}

export function alertRules(): AlertRule[] {
  const { groups } = parse(readFileSync(ALERTS_FILE, 'utf8')) as { groups: { rules: AlertRule[] }[] };
  return groups.flatMap(({ rules }) => rules).filter((rule) => 'alert' in rule);
}

/** With values in place of Grafana's variables. */
export function dashboardQueries(): string[] {
  const text = readFileSync(resolve(DIRECTORY, 'dashboard.json'), 'utf8');
  const { panels } = JSON.parse(text) as { panels: { targets: { expr: string }[] }[] };
  return panels.flatMap(({ targets }) =>
    targets.map(({ expr }) => expr.replaceAll('$job', 'aeron').replaceAll('$__rate_interval', '1m')),
  );
}

/** The names of all metrics of this project that rules and dashboard use. */
export function usedMetrics(): string[] {
  const queries = [...alertRules().map(({ expr }) => expr), ...dashboardQueries()];
  return [...new Set(queries.join(' ').match(/\b(aeron|process)_\w+/g))];
}
