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
  const idle = IDLE_METRICS.map(({ id, name, unit }) => [name, unit, summaryText(samples.summary(OURS, id))]);
  return [
    markdownTable(['job', 'measure', 'this implementation', 'NATS', 'ours ÷ NATS', 'floor'], jobs),
    markdownTable(['workload', 'unit', 'this implementation'], idle),
  ];
}

function jobCells(
  samples: Samples,
  { job, name }: (typeof EVERYDAY_JOBS)[number],
  { key, name: measure, unit }: (typeof EVERYDAY_MEASURES)[number],
): string[] {
  const summaryOf = (column: string) => samples.summary(column, `everyday.${job}.${key}`);
  const [ours, nats, floor] = [OURS, 'NATS', 'floor'].map(summaryOf);
  const ratio = ours && nats && ours.median / nats.median;
  return [
    ...[key === EVERYDAY_MEASURES[0].key ? `**${name}**` : '', `${measure}, ${unit}`],
    ...[summaryText(ours), summaryText(nats), ratioText(ratio), floor === undefined ? '' : summaryText(floor)],
  ];
}
