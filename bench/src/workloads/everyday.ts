// SPDX-License-Identifier: Apache-2.0
/** The performance of an application that uses `await` and default settings, compared with NATS doing the same job. */
import { Agent, get } from 'node:http';
import { freePort } from '../../../tests/support/ports.ts';
import { ours } from '../contenders/contender.ts';
import { Program, type Values } from '../contenders/program.ts';
import { onceStarted } from '../programs/everyday/job-environment.ts';
import { loadOf } from './cluster.ts';
import type { Scale } from './scale.ts';
import type { Metric, RunningDriver, Workload } from './workload.ts';

const GROUP = 'Everyday programs';
const SUBSCRIPTIONS = 1000;
/** In windows. The p99 of one window differs by a fifth between two equal servers. */
const HTTP_WARM_UP = 2;
const HTTP_DURATION = 20;

/** The targets are ratios of this implementation to NATS. */
const EVERYDAY_JOBS = [
  { job: 'ipc', name: 'request over IPC', targets: { single: 0.2, paced: 0.6, cpu: 1.5, rate: 10 } },
  { job: 'udp', name: 'request over UDP', targets: { single: 1, paced: 1.25, cpu: 1.5, rate: 5 } },
  { job: 'archive', name: 'publish until recorded', targets: { single: 0.5, paced: 0.8, cpu: 1.5, rate: 10 } },
  { job: 'cluster', name: 'cluster request, synced', targets: { single: 1, paced: 1, cpu: 1.5, rate: 6, memory: 1.5 } },
  { job: 'typed', name: 'typed command, synced', targets: { single: 1, paced: 1, cpu: 1.5, rate: 5, memory: 1.5 } },
] as const;

/** The job that the floor does too. */
const FLOOR_JOB = 'cluster';

const EVERYDAY_MEASURES = [
  { key: 'single', name: 'one at a time', unit: 'µs', isHigherBetter: false },
  { key: 'paced', name: 'one every 20 ms', unit: 'µs', isHigherBetter: false },
  { key: 'cpu', name: 'CPU meanwhile', unit: '% of a core', isHigherBetter: false },
  { key: 'rate', name: '1,000 in flight', unit: 'k calls/s', isHigherBetter: true },
  { key: 'memory', name: 'memory', unit: 'MiB', isHigherBetter: false },
  { key: 'heap', name: 'memory without mapped files', unit: 'MiB', isHigherBetter: false },
] as const;

const IDLE_METRICS = [
  { id: 'everyday.idle.program', name: '1,000 idle subscriptions: the program', unit: '% of a core', limit: 1 },
  { id: 'everyday.idle.driver', name: '1,000 idle subscriptions: its driver', unit: '% of a core', limit: 1 },
  { id: 'everyday.idle.http', name: 'p99 of an HTTP server with them, relative to one without', unit: 'x', limit: 1.1 },
] as const;

const jobs = EVERYDAY_JOBS.map(({ job, name: jobName, targets }): Workload => {
  const metrics = EVERYDAY_MEASURES.map(({ key, name, unit, isHigherBetter }): Metric => {
    const metric = { id: `everyday.${job}.${key}`, name: `${jobName}: ${name}`, unit, isHigherBetter };
    const target = (targets as Readonly<Record<string, number>>)[key];
    if (target === undefined) {
      return metric;
    }
    const ratio = isHigherBetter ? target : Number((1 / target).toFixed(2));
    return { ...metric, targets: { '': { peer: { name: 'NATS', ratio } } } };
  });
  return {
    group: GROUP,
    metrics,
    isOursOnly: true,
    peers: [
      { peer: 'NATS', run: (scale) => runJob('nats', job, scale) },
      ...(job === FLOOR_JOB ? [{ peer: 'floor', run: (scale: Scale) => runJob('floor', job, scale) } as const] : []),
    ],
    run: ({ scale }) => runJob('ours', job, scale),
  };
});

const idleSubscriptions: Workload = {
  group: GROUP,
  isOursOnly: true,
  metrics: IDLE_METRICS.map(({ limit, ...metric }) => ({
    ...metric,
    isHigherBetter: false,
    targets: { '': { atMost: limit } },
  })),
  run: (fixture) => fixture.withDriver({}, (driver) => measureIdle(driver, fixture.scale)),
};

export const everyday: readonly Workload[] = [...jobs, idleSubscriptions];

async function runJob(system: 'ours' | 'nats' | 'floor', job: string, scale: Scale): Promise<Values> {
  const { warmUpMs, windowMs, settleMs, idleMs } = scale;
  const result = await new Program(
    ours.program('everyday', { role: 'main', system, job, warmUpMs, windowMs, pacedMs: settleMs + idleMs }, {}),
  ).result();
  return Object.fromEntries(Object.entries(result).map(([key, value]) => [`everyday.${job}.${key}`, value]));
}

async function measureIdle(driver: RunningDriver, { settleMs, idleMs, windowMs }: Scale): Promise<Values> {
  const [plain, holding] = [await startServer(driver, 0), await startServer(driver, SUBSCRIPTIONS)];
  try {
    await Promise.all([onceStarted(plain.call), onceStarted(holding.call)]);
    // V8 compacts the heap twice in the first minute. In a short window, that CPU time would hide the cost of idling.
    const durationMs = 4 * settleMs + idleMs;
    const [program, ofDriver] = await Promise.all([
      loadOf(holding.program, durationMs),
      loadOf(driver.program, durationMs),
    ]);
    await compareP99(plain.call, holding.call, HTTP_WARM_UP * windowMs);
    const http = await compareP99(plain.call, holding.call, HTTP_DURATION * windowMs);
    return { 'everyday.idle.program': program, 'everyday.idle.driver': ofDriver, 'everyday.idle.http': http };
  } finally {
    await Promise.all([plain.program.stop(), holding.program.stop()]);
  }
}

/** @returns the p99 of the second server divided by that of the first. Each request goes to a random server. */
async function compareP99(
  first: () => Promise<void>,
  second: () => Promise<void>,
  durationMs: number,
): Promise<number> {
  const [ofFirst, ofSecond]: [number[], number[]] = [[], []];
  for (const endMs = performance.now() + durationMs; performance.now() < endMs; ) {
    const [call, timesMs] = Math.random() < 0.5 ? [first, ofFirst] : [second, ofSecond];
    const startMs = performance.now();
    await call();
    timesMs.push(performance.now() - startMs);
  }
  return p99Of(ofSecond) / p99Of(ofFirst);
}

function p99Of(values: readonly number[]): number {
  return Float64Array.from(values).sort()[Math.floor(values.length * 0.99)] ?? Number.NaN;
}

async function startServer(driver: RunningDriver, subscriptions: number) {
  const options = { host: '127.0.0.1', port: await freePort(), agent: new Agent({ keepAlive: true }) };
  const program = driver.start('web-server', { port: options.port, subscriptions });
  const call = (): Promise<void> =>
    new Promise((resolve, reject) => {
      get(options, (response) => response.resume().once('end', resolve)).once('error', reject);
    });
  return { program, call };
}
