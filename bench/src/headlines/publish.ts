// SPDX-License-Identifier: Apache-2.0
/** `npm run bench -- --docs`: generates the figures of docs/performance.md and the README's charts from the record. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { System } from '../paired/workloads.ts';
import { OFFERED_RATES } from '../programs/tail/offered-rates.ts';
import type { Summary } from '../report/samples.ts';
import { markdownTable } from '../report/table.ts';
import {
  AGAINST_JAVA,
  AGAINST_NATS,
  COLD_START,
  type Comparison,
  compare,
  type Figure,
  LIFE_CYCLE,
  rounded,
  summaryOf,
  withTails,
} from './figures.ts';
import { ORDINARY, ORDINARY_COLUMNS, type OrdinaryFigure } from './ordinary.ts';
import { ratioChart } from './ratio-chart.ts';
import { checkOrigins, type Measurement, readRecord, roundsOf } from './record.ts';
import { type Curve, curvesOf, tailChart } from './tail-curves.ts';

const PAGE = 'docs/performance.md';
const FIRST_PAGES = ['README.md', 'docs/README.md'];

/** @returns the paths of the files. */
export async function writeDocs(root: string): Promise<string[]> {
  const record = readRecord(root);
  const files = { ...publishedFiles(root, record), 'docs/images/tail.svg': await tailChart(curvesOf(record)) };
  for (const [path, content] of Object.entries(files)) {
    writeFileSync(join(root, path), content);
  }
  return Object.keys(files);
}

/** @returns the content of each file, by its path. @throws Error if the record must not be published. */
export function publishedFiles(root: string, record: readonly Measurement[]): Record<string, string> {
  checkOrigins(record);
  if (record.some(({ isQuick }) => isQuick)) {
    throw new Error('a record of --quick has too little warm-up to be published');
  }
  const rowsOf = (figures: Record<string, Figure>) =>
    withTails(record, Object.values(figures)).map((figure) => compare(record, figure));
  const [java, nats] = [rowsOf(AGAINST_JAVA), rowsOf(AGAINST_NATS)];
  const method = `medians of ${Math.max(...record.map(({ round }) => round))} alternating rounds`;
  const parts = {
    summary: originOf(record, method),
    ordinary: ordinaryTable(record),
    java: tableOf('Java Aeron', java),
    nats: tableOf('NATS', nats),
    tail: tailTable(curvesOf(record)),
    life: lifeCycleTable(record),
    cold: tableOf('NATS', rowsOf(COLD_START)),
  };
  const subtitle = `Warm, on one machine over loopback; ${method}.`;
  return {
    [PAGE]: Object.entries(parts).reduce(withPart, readFileSync(join(root, PAGE), 'utf8')),
    ...Object.fromEntries(
      FIRST_PAGES.map((path) => [path, withPitch(readFileSync(join(root, path), 'utf8'), pitchText(record))]),
    ),
    'docs/images/against-java.svg': ratioChart('Java Aeron', `${subtitle} The programs poll in a loop.`, java),
    'docs/images/against-nats.svg': ratioChart(
      'NATS',
      `${subtitle} Services, topics and JetStream have three synced members.`,
      nats,
    ),
  };
}

/** The figures on the first screen of the README and of the site. They hold no judgement, whichever side is ahead. */
function pitchText(record: readonly Measurement[]): string {
  const { ipcMixed, udpMixed, clusterRate } = ORDINARY;
  const medianOf = (figure: OrdinaryFigure, system: System): number =>
    ordinarySummary(record, figure, system)?.median ?? Number.NaN;
  const times = (figure: OrdinaryFigure, system: System): string =>
    `${rounded(medianOf(figure, 'ours') / medianOf(figure, system), 2)} times`;
  const [ipc, udp] = [compare(record, AGAINST_NATS.ipc), compare(record, AGAINST_NATS.udp)];
  return [
    'With `await`, default settings and mixed message sizes,',
    `a stream carries ${rounded(medianOf(ipcMixed, 'ours'))} MB/s over shared memory and ${rounded(medianOf(udpMixed, 'ours'))} MB/s over loopback UDP.`,
    `A TCP socket carries ${rounded(medianOf(udpMixed, 'tcp'))} MB/s.`,
    `An awaited request takes ${rounded(ipc.ours.median)} µs and ${rounded(udp.ours.median)} µs, against ${rounded(udp.peer.median)} µs with NATS.`,
    `A synced cluster has ${times(clusterRate, 'nats')} the throughput of JetStream.`,
    `Polled IPC has ${rounded(compare(record, AGAINST_JAVA.ipcRate).ratio.median, 2)} times that of Java Aeron.`,
  ].join(' ');
}

function ordinarySummary(
  record: readonly Measurement[],
  { job, values }: OrdinaryFigure,
  system: System,
): Summary | undefined {
  const name = values[system];
  return name === undefined ? undefined : summaryOf(roundsOf(record, job, name));
}

function ordinaryTable(record: readonly Measurement[]): string {
  const lines = Object.values(ORDINARY).map((figure) => {
    const summaries = Object.keys(ORDINARY_COLUMNS).map((system) => ordinarySummary(record, figure, system as System));
    return [figure.name, figure.unit, ...summaries.map((summary) => (summary === undefined ? '' : cell(summary)))];
  });
  return markdownTable(['job', 'unit', ...Object.values(ORDINARY_COLUMNS)], lines);
}

function withPitch(page: string, text: string): string {
  const pitch = /(?<=^\*\*\[Performance\].* on two cores:\*\* ).*/m;
  if (!pitch.test(page)) {
    throw new Error(`each of these pages needs its line about performance: pages=${FIRST_PAGES}`);
  }
  return page.replace(pitch, text);
}

function originOf(record: readonly Measurement[], method: string): string {
  const { commit, machine, versions } = record[0] as Measurement;
  return [
    `All figures are ${method} at commit ${commit}, with their ranges in brackets.`,
    `One machine (${machine}) ran ${versions}.`,
  ].join(' ');
}

function tableOf(peerName: string, rows: readonly Comparison[]): string {
  const lines = rows.map(({ name, unit, ours, peer }) => [name, unit, cell(ours), cell(peer)]);
  return markdownTable(['job', 'unit', 'ours', peerName], lines);
}

function tailTable(curves: readonly Curve[]): string {
  const lines = OFFERED_RATES.flatMap((perSecond, index) => {
    const points = curves.map((curve) => curve.points[index]);
    const cells = points.map((point) =>
      point === undefined ? '' : `${rounded(point.p50.median)}; ${cell(point.p99)}`,
    );
    return points.some((point) => point !== undefined) ? [[`${rounded(perSecond)}/s: p50; p99`, 'ms', ...cells]] : [];
  });
  const rates = ['sustained throughput', 'calls/s', ...curves.map(({ sustainedRate }) => cell(sustainedRate))];
  return markdownTable(['load', 'unit', ...curves.map(({ name }) => name)], [...lines, rates]);
}

function lifeCycleTable(record: readonly Measurement[]): string {
  const lines = Object.entries(LIFE_CYCLE).map(([value, name]) => [
    name,
    'ms',
    ...['life.ours', 'life.nats', 'life.etcd'].map((job) => cell(summaryOf(roundsOf(record, job, value)))),
  ]);
  return markdownTable(['event', 'unit', 'topics', 'JetStream', 'etcd'], lines);
}

function cell({ median, min, max }: Summary): string {
  return `${rounded(median)} (${rounded(min)}–${rounded(max)})`;
}

function withPart(page: string, [name, text]: [string, string]): string {
  const part = new RegExp(`(<!-- generated:${name} -->).*?(<!-- end -->)`, 's');
  if (!part.test(page)) {
    throw new Error(`the page must contain <!-- generated:${name} --> and then <!-- end -->: page=${PAGE}`);
  }
  return page.replace(part, (_, start, end) => `${start}\n\n${text}\n\n${end}`);
}
