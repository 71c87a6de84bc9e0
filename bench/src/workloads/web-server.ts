// SPDX-License-Identifier: Apache-2.0
/** What idle subscriptions cost the other work of a program. */
import { Agent, get } from 'node:http';
import { freePort } from '../../../tests/support/ports.ts';
import type { Values } from '../contenders/program.ts';
import { onceStarted } from '../programs/everyday/job-environment.ts';
import type { Scale } from './scale.ts';
import type { RunningDriver, Workload } from './workload.ts';

const ID = 'idle.http';
const SUBSCRIPTIONS = 1000;
/** In windows. The p99 of one window differs by a fifth between two equal servers. */
const HTTP_DURATION = 20;

export const webServer: Workload = {
  group: 'An HTTP server with 1,000 idle subscriptions',
  isOursOnly: true,
  metrics: [
    {
      id: ID,
      name: 'p99, relative to a server without them',
      unit: 'x',
      isHigherBetter: false,
      targets: { '': { atMost: 1.1 } },
    },
  ],
  run: (fixture) => fixture.withDriver({}, (driver) => measure(driver, fixture.scale)),
};

async function measure(driver: RunningDriver, { settleMs, windowMs }: Scale): Promise<Values> {
  const [plain, holding] = [await startServer(driver, 0), await startServer(driver, SUBSCRIPTIONS)];
  try {
    await Promise.all([onceStarted(plain.call), onceStarted(holding.call)]);
    await compareP99(plain.call, holding.call, settleMs);
    return { [ID]: await compareP99(plain.call, holding.call, HTTP_DURATION * windowMs) };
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
  for (const endMs = performance.now() + durationMs; performance.now() < endMs;) {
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
