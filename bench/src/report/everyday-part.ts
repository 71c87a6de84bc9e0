// SPDX-License-Identifier: Apache-2.0
/** The first results of docs/performance.md: the everyday workloads beside NATS. */
import { OURS } from '../contenders/contender.ts';
import { EVERYDAY_JOBS, EVERYDAY_MEASURES, IDLE_METRICS } from '../workloads/everyday.ts';
import type { Samples } from './samples.ts';
import { markdownTable, ratioText, summaryText } from './table.ts';

/** Whether the run has each job, by both contenders. */
export function hasEverydayJobs(samples: Samples): boolean {
  return EVERYDAY_JOBS.every(({ job }) =>
    [OURS, 'NATS'].every((column) => samples.summary(column, `everyday.${job}.single`) !== undefined),
  );
}

/** @returns the table of the jobs, and that of idle subscriptions. */
export function everydayTables(samples: Samples): string[] {
  const jobs = EVERYDAY_JOBS.flatMap((job) => EVERYDAY_MEASURES.map((measure) => jobCells(samples, job, measure)));
  const idle = IDLE_METRICS.map(({ id, name, unit, limit }) => {
    const summary = samples.summary(OURS, id);
    return [name, unit, summaryText(summary), verdict(summary?.median, limit, false)];
  });
  return [
    markdownTable(['job', 'measure', 'this implementation', 'NATS', 'ours ÷ NATS', 'target'], jobs),
    markdownTable(['workload', 'unit', 'this implementation', 'target'], idle),
  ];
}

function jobCells(
  samples: Samples,
  { job, name, targets }: (typeof EVERYDAY_JOBS)[number],
  { key, name: measure, unit, isMoreBetter }: (typeof EVERYDAY_MEASURES)[number],
): string[] {
  const [ours, nats] = [OURS, 'NATS'].map((column) => samples.summary(column, `everyday.${job}.${key}`));
  const ratio = ours && nats && ours.median / nats.median;
  return [
    ...[key === EVERYDAY_MEASURES[0].key ? `**${name}**` : '', `${measure}, ${unit}`],
    ...[summaryText(ours), summaryText(nats), ratioText(ratio)],
    key === 'memory' || key === 'heap' ? '' : verdict(ratio, targets[key], isMoreBetter),
  ];
}

function verdict(value: number | undefined, target: number, isMoreBetter: boolean): string {
  const isMet = value !== undefined && (isMoreBetter ? value >= target : value <= target);
  return `${isMoreBetter ? '≥' : '≤'} ${target}: ${value === undefined ? 'not known' : isMet ? 'met' : 'MISSED'}`;
}
