// SPDX-License-Identifier: Apache-2.0
/** The rows of `--tail`, and their tables. */
import type { TailFigures } from '../programs/tail/tail-figures.ts';
import { Samples, type Summary } from './samples.ts';
import { markdownTable, ratioText, summaryText } from './table.ts';

const HEAVY = { perSecond: 5000, length: 2048 };
/** Light, so that the longest call without a snapshot is short. */
const LIGHT = { perSecond: 1000, length: 32 };

export interface TailRow {
  readonly id: string;
  /** The rows of a group share their charts. */
  readonly group: 'transport' | 'archive' | 'cluster' | 'snapshot';
  readonly name: string;
  readonly system: 'ours' | 'nats' | 'java' | 'floor';
  /** One of the everyday jobs. */
  readonly job: 'udp' | 'archive' | 'cluster' | 'typed';
  readonly load: typeof HEAVY;
  /** Of the typed service's table. */
  readonly rowCount?: number;
}

const row = (id: `${TailRow['group']}.${string}`, name: string, system: TailRow['system'], job: TailRow['job']) =>
  ({ id, group: id.split('.')[0] as TailRow['group'], name, system, job, load: HEAVY }) satisfies TailRow;

export const TAIL_ROWS: readonly TailRow[] = [
  row('transport.ours', 'this implementation', 'ours', 'udp'),
  row('transport.nats', 'NATS', 'nats', 'udp'),
  row('transport.java', 'Java', 'java', 'udp'),
  row('archive.ours', 'this implementation', 'ours', 'archive'),
  row('archive.nats', 'JetStream', 'nats', 'archive'),
  row('archive.java', 'Java', 'java', 'archive'),
  row('cluster.raw', 'clustered service', 'ours', 'cluster'),
  row('cluster.typed', 'typed service', 'ours', 'typed'),
  row('cluster.nats', 'JetStream', 'nats', 'cluster'),
  row('cluster.java', 'Java', 'java', 'cluster'),
  row('cluster.floor', 'floor, bare Node', 'floor', 'cluster'),
  { ...row('snapshot.empty', 'typed, no rows', 'ours', 'typed'), load: LIGHT },
  { ...row('snapshot.million', 'typed, a million rows', 'ours', 'typed'), load: LIGHT, rowCount: 1_000_000 },
];

/** By the ids of the rows. */
export type TailResults = Readonly<
  Record<string, { readonly seconds: number; readonly rounds: readonly TailFigures[] } | undefined>
>;

const COLUMNS = { p50: 'p50, ms', p99: 'p99, ms', p999: 'p99.9, ms', longest: 'longest, ms', memory: 'memory, MiB' };
const COMPARED = [
  ['p99', `${loadText(HEAVY)}: p99, ms`, '≤ 1'],
  ['longest', 'the same: longest call, ms', '≤ 1'],
  ['memory', 'the same: memory, MiB', '≤ 2'],
  ['single', 'one call at a time, µs', '≤ 1'],
  ['rate', '1,000 in flight, k calls/s', 'raw ≥ 5, typed ≥ 4'],
] as const;

export function measuredRows(results: TailResults): TailRow[] {
  return TAIL_ROWS.filter(({ id }) => results[id] !== undefined);
}

/** @returns those that have a row. */
export function tailTables(results: TailResults): string[] {
  const rows = measuredRows(results);
  const samples = new Samples();
  for (const { id } of rows) {
    for (const { values } of results[id]?.rounds ?? []) {
      samples.add(id, values);
    }
  }
  const all = rows.map(({ id, group, name, load }) => [
    `${group}, ${loadText(load)}`,
    name,
    ...Object.keys(COLUMNS).map((key) => summaryText(samples.summary(id, key))),
    `${results[id]?.rounds.length} × ${results[id]?.seconds} s`,
  ]);
  const compared = (results['cluster.nats'] === undefined ? [] : COMPARED).map(([key, name, target]) => {
    const [raw, typed, nats, floor] = ['raw', 'typed', 'nats', 'floor'].map((each) =>
      samples.summary(`cluster.${each}`, key),
    );
    return [
      name,
      target,
      ...[raw, typed, nats].map(summaryText),
      ...[raw, typed, floor].map((each) => ratioOf(each, nats)),
    ];
  });
  const snapshots = rows.flatMap(({ id, name, load }) => {
    const [during, without] = [samples.summary(id, 'during'), samples.summary(id, 'without')];
    return during === undefined
      ? []
      : [[name, loadText(load), ...[during, without].map(summaryText), ratioOf(during, without)]];
  });
  const tables: [string[], string[][]][] = [
    [['job', 'system', ...Object.values(COLUMNS), 'runs'], all],
    [
      [
        'three synced members',
        'target',
        'raw',
        'typed',
        'JetStream',
        'raw ÷ JetStream',
        'typed ÷ JetStream',
        'floor ÷ JetStream',
      ],
      compared,
    ],
    [['service', 'load', 'longest call during a snapshot, ms', 'longest without, ms', 'during ÷ without'], snapshots],
  ];
  return tables.filter(([, lines]) => lines.length > 0).map(([head, lines]) => markdownTable(head, lines));
}

function loadText({ perSecond, length }: TailRow['load']): string {
  return `${perSecond.toLocaleString('en')} × ${length.toLocaleString('en')} bytes a second`;
}

function ratioOf(summary: Summary | undefined, other: Summary | undefined): string {
  return ratioText(summary && other && summary.median / other.median);
}
