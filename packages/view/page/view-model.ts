// SPDX-License-Identifier: Apache-2.0
/** The view model that all parts of the page render. */
import {
  buildFlows,
  bySeverity,
  type Cluster,
  explain,
  type Finding,
  type Flow,
  groupIntoClusters,
  type Severity,
  worstSeverityOf,
} from '@aeron/driver/internal-findings';
import { createContext } from 'preact';
import type { Snapshot } from '../src/snapshot/snapshot.ts';

export interface ViewModel extends Snapshot {
  readonly clusters: readonly Cluster[];
  readonly flows: readonly Flow[];
  readonly findings: readonly Finding[];
  /**
   * The worst severity of the matching findings and symptoms. The tabs take their problem colours from here, so they
   * can't show a problem that the banner omits.
   */
  severityOf(matches: (finding: Finding) => boolean): Severity | undefined;
  /** The most urgent finding of each stream that has one. */
  readonly findingByFlow: ReadonlyMap<string | undefined, Finding>;
}

export type Range = readonly [fromMs: number, toMs: number];

/** All plots and timelines show the same range. */
export const TimeAxis = createContext({ range: [0, 1] as Range, zoomTo: (_range?: Range): void => undefined });

export function createViewModel(snapshot: Snapshot): ViewModel {
  const flows = buildFlows(snapshot.drivers);
  const unreachable = snapshot.unreachable.map(
    ({ machine, problem }): Finding => ({
      code: 'VIEW_UNREACHABLE',
      severity: 'warning',
      driverId: '',
      text: `Cannot fetch data from aeron-view on ${machine}: ${problem}`,
      advice: 'Check that aeron-view is running there, that the tunnel is open, and that the token is current.',
    }),
  );
  const findings = [...unreachable, ...explain(snapshot.drivers, flows)].sort(bySeverity);
  const all = findings.flatMap((finding) => [finding, ...(finding.symptoms ?? [])]);
  return {
    ...snapshot,
    clusters: groupIntoClusters(snapshot.drivers).sort((a, b) => a.key.localeCompare(b.key)),
    flows,
    findings,
    severityOf: (matches) => worstSeverityOf(all.filter(matches)),
    findingByFlow: new Map(
      all
        .toSorted(bySeverity)
        .toReversed()
        .map((each) => [each.flowKey, each]),
    ),
  };
}
