// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { AGAINST_JAVA, AGAINST_NATS, COLD_START, compare, LIFE_CYCLE } from './figures.ts';
import { jobsOfRound } from './jobs.ts';
import { PAIRED_TABLES } from './paired-tables.ts';
import { publishedFiles } from './publish.ts';
import { type Measurement, readRecord } from './record.ts';

const ROOT = join(__dirname, '..', '..', '..');
const FIGURES = [AGAINST_JAVA, AGAINST_NATS, COLD_START].flatMap((figures) => Object.values(figures));
const TAILS = [200, 1000].flatMap((perSecond) => ['p50Ms', 'p99Ms', 'memoryMib'].map((name) => `${name}.${perSecond}`));
const NAMES = [
  ...Object.values(PAIRED_TABLES).flatMap(({ figures }) => figures.flatMap(({ values }) => Object.values(values))),
  ...FIGURES.map(({ value }) => value),
  ...Object.keys(LIFE_CYCLE),
  ...TAILS,
];
const ORIGIN = { commit: 'a', isDirty: false, isQuick: false, machine: 'm', versions: 'v', date: 'd' };

/** Each of our values is the number of its round, and each value of a peer is 6. */
const RECORD: readonly Measurement[] = [1, 2, 3, 4, 5].flatMap((round) =>
  jobsOfRound(round).map(({ id }) => ({
    ...ORIGIN,
    round,
    job: id,
    values: {
      ...Object.fromEntries(NAMES.map((name) => [name, /java|nats|tcp|bbr/.test(id + name) ? 6 : round])),
      ...(id === 'replicated.typed' && round === 2 ? { 'p99Ms.1000': 101 } : {}),
    },
  })),
);
const FIRST = RECORD[0] as Measurement;

const withValues = (values: Record<string, number>) =>
  RECORD.map((each) => ({ ...each, values: { ...each.values, ...values } }));
const pageOf = (record: readonly Measurement[]) => publishedFiles(ROOT, record)['docs/performance.md'];

describe('the published figures', () => {
  it('match the record; if not, run `npm run bench -- --docs`', () => {
    for (const [path, content] of Object.entries(publishedFiles(ROOT, readRecord(ROOT)))) {
      expect(readFileSync(join(ROOT, path), 'utf8')).toBe(content);
    }
  });

  it('are medians with their ranges', () => {
    expect(pageOf(RECORD)).toContain('| awaited request over IPC | µs | 3 (1–5) | 6 (6–6) |');
    expect(pageOf(RECORD)).toContain('mixed sizes | MB/s | 3 (1–5) | 6 (6–6) | 6 (6–6) | 6 (6–6) |');
  });

  it('put each side of a paired job into its column', () => {
    const page = pageOf(
      withValues({
        'event-loop-echo.200.1000.p999Us': 11,
        'ours.200.1000.p999Us': 12,
        'ipc-echo.200.1000.p999Us': 13,
        'bbr.mixed.100/30/50/1%.megabitsPerSecond': 14,
        'nats.mixed.5000.p99Us': 15,
      }),
    );
    expect(page).toContain('| job | unit | UDP, event loop | UDP, `aeronmd` | IPC | TCP socket |');
    expect(page).toContain('| one each ms: p99.9 | µs | 11 (11–11) | 12 (12–12) | 13 (13–13) | 6 (6–6) |');
    expect(page).toContain('| 1 % loss: goodput | Mbit/s | 3 (1–5) | 6 (6–6) | 14 (14–14) | 6 (6–6) |');
    expect(page).toContain('| no loss: retransmitted | % | 3 (1–5) |  |  | 6 (6–6) |');
    expect(page).toContain('| 5,000 messages/s: p99 | µs | 3 (1–5) | 15 (15–15) |');
  });

  it.each([
    ['At full speed', 'ours.mixed.memoryMiB', 42, '7 times its memory'],
    ['At 1,000 calls', 'ours.200.1000.cpuUs', 42, '7 times the CPU time'],
    ['On a 100 Mbit/s link', 'ours.mixed.100/30/50/1%.cpuPercent', 42, "7 times BBR's CPU time"],
  ])('name the cost of the headline "%s"', (start, name, value, cost) => {
    const lines = publishedFiles(ROOT, withValues({ [name]: value }))['README.md']?.split('\n');
    expect(lines?.find((line) => line.startsWith(`- **${start}`))).toContain(cost);
  });

  it('count a lower throughput as worse, and a lower latency as better', () => {
    expect(compare(RECORD, AGAINST_JAVA.ipcRate).ratio).toEqual({ median: 0.5, min: 1 / 6, max: 5 / 6 });
    expect(compare(RECORD, AGAINST_JAVA.ipcTrip).ratio).toEqual({ median: 2, min: 1.2, max: 6 });
  });

  it('compare tails only at a rate that both sides have always sustained', () => {
    expect(pageOf(RECORD)).toContain('| clustered service: p99 at 1,000/s |');
    expect(pageOf(RECORD)).toContain('| typed service: p99 at 200/s |');
  });

  it('are drawn also if a side sustains no rate', () => {
    const charts = Object.entries(publishedFiles(ROOT, withValues({ 'p99Ms.200': 101 })));
    expect(charts.filter(([path, text]) => path.endsWith('.svg') && /NaN|Infinity/.test(text))).toEqual([]);
  });

  it('claim no difference where the ranges overlap', () => {
    const chartOf = (record: readonly Measurement[]) => publishedFiles(ROOT, record)['docs/images/against-java.svg'];
    expect(chartOf(RECORD)).not.toContain('no clear difference');
    expect(chartOf(RECORD.with(0, { ...FIRST, values: { [AGAINST_JAVA.ipcRate.value]: 7 } }))).toContain(
      'no clear difference',
    );
  });

  it('use the repetition of a run that failed', () => {
    expect(pageOf([{ ...FIRST, values: undefined }, ...RECORD])).toBe(pageOf(RECORD));
  });

  it.each([
    ['four rounds', RECORD.filter(({ round }) => round < 5), 'needs 5 rounds'],
    ['no bottleneck', RECORD.filter(({ job }) => job !== 'bottleneck'), 'job=bottleneck'],
    ['a failed run', RECORD.with(0, { ...FIRST, values: undefined }), 'job=ipc-rate.ours'],
    ['a dirty tree', RECORD.with(0, { ...FIRST, isDirty: true }), 'uncommitted changes'],
    ['two commits', RECORD.with(0, { ...FIRST, commit: 'b' }), 'commit=b and a'],
    ['two machines', RECORD.with(0, { ...FIRST, machine: 'n' }), 'machine=n and m'],
    ['a claim whose ranges overlap', withValues({ 'nats.mixed.messagesPerSecond': 5 }), 'side=nats'],
    ['quick runs', RECORD.map((each) => ({ ...each, isQuick: true })), '--quick'],
  ])('are rejected for a record with %s', (_, record, reason) => {
    expect(() => pageOf(record)).toThrow(reason);
  });
});
