// SPDX-License-Identifier: Apache-2.0
/** The rows of the table: workloads, variants and metrics with their measurements. */
import { JAVA, OURS } from '../contenders/contender.ts';
import { PEERS, type PeerName } from '../contenders/peers.ts';
import { columnOf, variantsOf } from '../run.ts';
import type { Metric, Target, Workload } from '../workloads/workload.ts';
import type { Samples, Summary } from './samples.ts';

export interface Row {
  readonly group: string;
  readonly name: string;
  readonly variant: string;
  readonly metric: Metric;
  readonly ours: Summary | undefined;
  readonly java: Summary | undefined;
  readonly peers: Readonly<Record<PeerName, Summary | undefined>>;
  /** Above 1 if this implementation is better, for any direction of the metric. */
  readonly ratio: number | undefined;
  readonly target: Target | undefined;
  /** Whether the target is met. Undefined if there is none, or if a required value was not measured. */
  readonly isMet: boolean | undefined;
  readonly failures: readonly string[];
}

/** @returns the rows with measurements. */
export function rowsOf(workloads: readonly Workload[], samples: Samples): Row[] {
  return workloads
    .flatMap((workload) =>
      variantsOf(workload).flatMap(({ name }) =>
        workload.metrics.map((metric) => rowOf(samples, workload, metric, name)),
      ),
    )
    .filter((row) => row.ours !== undefined || row.java !== undefined || row.failures.length > 0);
}

function rowOf(samples: Samples, workload: Workload, metric: Metric, variant: string): Row {
  const { group, metrics } = workload;
  const column = columnOf(OURS, variant);
  const ours = samples.summary(column, metric.id);
  const java = samples.summary(JAVA, metric.id);
  const peers = Object.fromEntries(PEERS.map((peer) => [peer, samples.summary(peer, metric.id)]));
  const target = metric.targets?.[variant];
  const isFirst = metric === metrics[0];
  const failures = [column, JAVA, ...PEERS].flatMap((one) => {
    const reason = samples.failure(one, metric.id);
    return reason === undefined || !isFirst ? [] : [`${one}: ${reason}`];
  });
  const row = {
    group,
    variant,
    metric,
    ours,
    java,
    target,
    failures,
    name: variant === '' || metric.name.startsWith(' ') ? metric.name : `${metric.name} [${variant}]`,
    peers: peers as Row['peers'],
    ratio: ratioOf(ours, java, metric.isHigherBetter),
  };
  return { ...row, isMet: target === undefined ? undefined : isMet(row, target) };
}

function ratioOf(ours: Summary | undefined, theirs: Summary | undefined, isHigherBetter: boolean): number | undefined {
  if (ours === undefined || theirs === undefined) {
    return undefined;
  }
  return isHigherBetter ? ours.median / theirs.median : theirs.median / ours.median;
}

function isMet(row: Pick<Row, 'ours' | 'ratio' | 'peers' | 'metric'>, target: Target): boolean | undefined {
  const responses = [
    ...(target.ratio === undefined ? [] : [row.ratio === undefined ? undefined : row.ratio >= target.ratio]),
    ...(target.atMost === undefined ? [] : [row.ours === undefined ? undefined : row.ours.median <= target.atMost]),
    ...(target.atLeast === undefined ? [] : [row.ours === undefined ? undefined : row.ours.median >= target.atLeast]),
    ...(target.peer === undefined ? [] : [isPeerTargetMet(row, target.peer)]),
  ];
  return responses.includes(false) ? false : responses.includes(undefined) ? undefined : true;
}

function isPeerTargetMet(
  { ours, peers, metric }: Pick<Row, 'ours' | 'peers' | 'metric'>,
  { name, ratio }: NonNullable<Target['peer']>,
): boolean | undefined {
  const reached = ratioOf(ours, peers[name], metric.isHigherBetter);
  return reached === undefined ? undefined : reached >= ratio;
}
