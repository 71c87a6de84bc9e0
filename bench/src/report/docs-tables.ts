// SPDX-License-Identifier: Apache-2.0
/** Generates the tables of the docs. Each row shows the latest run that measured it, and says when that was. */
import { WORKLOADS } from '../workloads/all.ts';
import { HEADLINES, USUAL_VARIANTS } from '../workloads/headlines.ts';
import { everydayTables, hasEverydayJobs } from './everyday-part.ts';
import { describeHardware } from './machine.ts';
import type { Results } from './results.ts';
import { type Row, rowsOf } from './rows.ts';
import { cellsOf, columnsOf, markdownTable, ratioText, summaryText } from './table.ts';

export type NamedResults = Results & { readonly name: string };

type CurrentRow = Row & { readonly run: NamedResults };

/** The latest run with all everyday jobs. @param runs sorted by time, here and below. */
export function everydayRun(runs: readonly NamedResults[]): NamedResults | undefined {
  return runs.filter(({ samples }) => hasEverydayJobs(samples)).at(-1);
}

/** The comparison with NATS. */
export function everydayPart(runs: readonly NamedResults[]): string {
  const run = everydayRun(runs);
  return run === undefined ? 'Not measured yet.' : [...everydayTables(run.samples), runText(run)].join('\n\n');
}

/** The headlines that have been measured, under their short names. */
export function headlineRows(runs: readonly NamedResults[]): CurrentRow[] {
  const rows = currentRows(runs).filter(({ variant }) => USUAL_VARIANTS.includes(variant));
  return Object.entries(HEADLINES).flatMap(([id, name]) =>
    rows.filter(({ metric }) => metric.id === id).map((row) => ({ ...row, name })),
  );
}

/** The comparison with Java Aeron. */
export function headlinesPart(runs: readonly NamedResults[]): string {
  const rows = headlineRows(runs);
  const table = markdownTable(
    ['workload', 'unit', 'this implementation', 'Java', 'times as good', 'measured'],
    rows.map((row) => [
      ...[row.name, row.metric.unit, summaryText(row.ours), summaryText(row.java), ratioText(row.ratio)],
      dayOf(row.run),
    ]),
  );
  return [table, ...runsOf(rows).map(runText)].join('\n\n');
}

/** All rows, for users: figures and ratios. */
export function allRowsPart(runs: readonly NamedResults[]): string {
  return sections(currentRows(runs), { hasTarget: false });
}

/** The rows that have a target, for contributors: each says whether its target is met. */
export function targetsPart(runs: readonly NamedResults[]): string {
  const rows = currentRows(runs).filter(({ target }) => target !== undefined);
  return sections(rows, { hasTarget: true });
}

/** A section for each group and run. */
function sections(rows: readonly CurrentRow[], { hasTarget }: { readonly hasTarget: boolean }): string {
  return [...new Set(rows.map(({ group }) => group))]
    .flatMap((group) => {
      const members = rows.filter((row) => row.group === group);
      return [`## ${group}`, ...runsOf(members).flatMap((run) => runSection(run, members, hasTarget))];
    })
    .join('\n\n');
}

function runSection(run: NamedResults, members: readonly CurrentRow[], hasTarget: boolean): string[] {
  const rows = members.filter((row) => row.run === run);
  const columns = { hasJava: rows.some(({ java }) => java !== undefined), hasTarget };
  const lines = [columnsOf(columns), ...rows.map((row) => cellsOf(row, columns))];
  const isUsed = (_: string, column: number): boolean =>
    lines.slice(1).some((line) => !/^–?$/.test(line[column] ?? ''));
  const [head = [], ...body] = lines.map((line) => line.filter(isUsed));
  const failures = rows.flatMap((row) => row.failures.map((failure) => `FAILED ${failure.split('\n')[0]}`));
  return [runText(run), markdownTable(head, body), ...failures];
}

/** In the order of the workloads. */
function currentRows(runs: readonly NamedResults[]): CurrentRow[] {
  return WORKLOADS.flatMap((workload) => {
    const rows = runs.flatMap((run) => rowsOf([workload], run.samples).map((row) => ({ ...row, run })));
    return [...new Map(rows.map((row) => [`${row.variant} ${row.metric.id}`, row])).values()];
  });
}

/** The latest first. */
function runsOf(rows: readonly CurrentRow[]): NamedResults[] {
  return [...new Set(rows.map(({ run }) => run))].sort((a, b) => b.info.date.localeCompare(a.info.date));
}

function dayOf({ info }: NamedResults): string {
  return info.date.slice(0, 'YYYY-MM-DD'.length);
}

function runText({ name, info: { machine, java, scale } }: NamedResults): string {
  const rounds = scale.rounds === 1 ? 'one round' : `${scale.rounds} rounds`;
  const javaText = java.startsWith('not measured') ? '' : `Java Aeron ${java}; `;
  return (
    `Run ${name}: ${describeHardware(machine)}, Node ${machine.node}; ${javaText}${rounds}, ` +
    `${scale.warmUpMs} ms of warm-up and windows of ${scale.windowMs} ms.`
  );
}
