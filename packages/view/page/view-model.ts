// SPDX-License-Identifier: Apache-2.0
/** The view model that all parts of the page render. */
import {
  buildFlows,
  type Cluster,
  explain,
  type Finding,
  type Flow,
  groupIntoClusters,
} from '@aeron/driver/internal-findings';
import { createContext } from 'preact';
import type { Snapshot } from '../src/snapshot/snapshot.ts';

export interface ViewModel extends Snapshot {
  readonly clusters: readonly Cluster[];
  readonly flows: readonly Flow[];
  readonly findings: readonly Finding[];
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
  const findings = [...unreachable, ...explain(snapshot.drivers, flows)];
  const all = findings.flatMap((finding) => [finding, ...(finding.symptoms ?? [])]);
  return {
    ...snapshot,
    clusters: groupIntoClusters(snapshot.drivers).sort((a, b) => a.key.localeCompare(b.key)),
    flows,
    findings,
    findingByFlow: new Map(all.toReversed().map((each) => [each.flowKey, each])),
  };
}
