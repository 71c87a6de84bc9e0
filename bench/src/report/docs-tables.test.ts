// SPDX-License-Identifier: Apache-2.0
import { JAVA, OURS } from '../contenders/contender.ts';
import { EVERYDAY_JOBS } from '../workloads/everyday.ts';
import { FULL } from '../workloads/scale.ts';
import { allRowsPart, everydayPart, headlinesPart, type NamedResults, targetsPart } from './docs-tables.ts';
import { machine } from './machine.ts';
import { Samples } from './samples.ts';

function run(date: string, ids: readonly string[], columns: Readonly<Record<string, number>>): NamedResults {
  const values = Object.entries(columns).map(([column, value]) => [
    column,
    Object.fromEntries(ids.map((id) => [id, [value]])),
  ]);
  return {
    name: date,
    info: { date, machine: machine(), scale: FULL, java: '1.51.0' },
    samples: Samples.from({ values: Object.fromEntries(values), failures: {} }),
  };
}

const [SHORT, LONG] = ['ipc.rate.offer.32.1x1.poll', 'ipc.rate.offer.1344.1x1.poll'];
const RUNS = [
  run('2026-01-01', [SHORT, LONG, 'ipc.rate.claim.32.1x1.poll'], { [OURS]: 5, [JAVA]: 10 }),
  run('2026-02-02', [SHORT], { [OURS]: 20, [JAVA]: 10 }),
];

describe('the tables of the docs', () => {
  it('show each headline from the latest run that has it, with its day', () => {
    const part = headlinesPart(RUNS);
    expect(part).toMatch(/\| IPC rate, 32 bytes \| M msg\/s \| 20.0 \| 10.0 \| 2.00 \| 2026-02-02 \|/);
    expect(part).toMatch(/\| IPC rate, 1,344 bytes \| M msg\/s \| 5.00 \| 10.0 \| 0.50 \| 2026-01-01 \|/);
    expect(part.match(/^\| IPC/gm)).toHaveLength(2);
  });

  it('take the headlines from the transport that a driver chooses by itself', () => {
    const columns = { [`${OURS} dgram`]: 1, [`${OURS} offload`]: 30, [JAVA]: 10 };
    const rows = headlinesPart([run('2026-01-01', ['udp.rate.32.1408'], columns)]).match(/^\| UDP.*?\| 10.0/gm);
    expect(rows).toEqual(process.platform === 'linux' ? ['| UDP rate, 32 bytes | k msg/s | 30.0 | 10.0'] : null);
  });

  it('list each row once, below its run, without empty columns', () => {
    const [, latest, earlier] = allRowsPart(RUNS).split(/^Run /m);
    expect(latest).toMatch(/^2026-02-02: [\s\S]*\| concurrent, 32 bytes \| M msg\/s \| 20.0 \|/);
    expect(earlier).toContain('| tryClaim, 32 bytes | M msg/s | 5.00 | 10.0 | 0.50 |\n');
    expect(earlier).not.toContain('concurrent, 32 bytes');
  });

  it('show the everyday workloads as ratios to NATS', () => {
    const ids = EVERYDAY_JOBS.flatMap(({ job }) => [`everyday.${job}.single`, `everyday.${job}.rate`]);
    const part = everydayPart([run('2026-01-01', ids, { [OURS]: 4, NATS: 8, floor: 2 }), ...RUNS]);
    expect(part).toContain('| **request over IPC** | one at a time, µs | 4.00 | 8.00 | 0.50 | 2.00 |\n');
    expect(part).toContain('| **request over UDP** | one at a time, µs | 4.00 | 8.00 | 0.50 | 2.00 |\n');
    expect(part).toContain('| 1,000 in flight, k calls/s | 4.00 | 8.00 | 0.50 | 2.00 |\n');
  });

  it('leave out our targets', () => {
    expect(headlinesPart(RUNS) + allRowsPart(RUNS)).not.toMatch(/target|: met|MISSED|not known/);
  });
});

describe('the tables of targets', () => {
  it('have only the rows with a target, and say whether it is met', () => {
    const ids = ['everyday.ipc.single', 'everyday.udp.single', 'everyday.udp.memory'];
    const part = targetsPart([run('2026-01-01', ids, { [OURS]: 4, NATS: 8 })]);
    expect(part).toContain('| request over IPC: one at a time | µs | 4.00 | ≥ 5x NATS: MISSED | 8.00 |');
    expect(part).toContain('| request over UDP: one at a time | µs | 4.00 | ≥ 1x NATS: met | 8.00 |');
    expect(part).not.toContain('memory');
  });
});
