// SPDX-License-Identifier: Apache-2.0
/** `npm run bench -- --docs`: generates the figures of docs/performance.md and the README's charts from the record. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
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
    summary: `${headlineText(record)}\n\n${originOf(record, method)}`,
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

/** The sentences give figures and no judgement, so they are true whichever side is ahead. */
function headlineText(record: readonly Measurement[]): string {
  const times = (figure: Figure): string => `${rounded(compare(record, figure).ratio.median, 2)} times`;
  const time = (figure: Figure, side: 'ours' | 'peer' = 'ours'): string =>
    `${rounded(compare(record, figure)[side].median)} ${figure.unit}`;
  const { ipcRate, udpRate, clusterRate } = AGAINST_JAVA;
  const { ipc, udp, rawCall, typedCall } = AGAINST_NATS;
  return [
    `This implementation reaches ${times(ipcRate)} the throughput of Java Aeron over shared memory (IPC),`,
    `${times(udpRate)} over UDP, and ${times(clusterRate)} in a cluster that syncs to disk.`,
    `Back-to-back requests take ${time(ipc)} over IPC and ${time(udp)} over UDP,`,
    `against ${time(udp, 'peer')} with NATS.`,
    `A replicated, synced call takes ${time(rawCall)} with a clustered service and ${time(typedCall)} with a typed one,`,
    `against ${time(rawCall, 'peer')} for a publish to NATS JetStream.`,
  ].join(' ');
}

/** The figures on the first screen of the README and of the site. */
function pitchText(record: readonly Measurement[]): string {
  const { ours, ratio } = compare(record, AGAINST_JAVA.ipcRate);
  const [ipc, udp] = [compare(record, AGAINST_NATS.ipc), compare(record, AGAINST_NATS.udp)];
  return [
    `${rounded(ours.median, 2)} million 32-byte messages per second over shared memory,`,
    `which is ${rounded(ratio.median, 2)} times Java Aeron's throughput.`,
    `A round trip takes ${rounded(ipc.ours.median)} µs over shared memory and ${rounded(udp.ours.median)} µs over loopback UDP,`,
    `against ${rounded(udp.peer.median)} µs with NATS.`,
  ].join(' ');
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
  const failed = record.filter(({ values }) => values === undefined).map(({ job }) => `\`${job}\``);
  return [
    `All figures are ${method} at commit ${commit}, with their ranges in brackets.`,
    `One machine (${machine}) ran ${versions}.`,
    ...(failed.length === 0 ? [] : [`These runs failed and were repeated: ${failed.join(', ')}.`]),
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
