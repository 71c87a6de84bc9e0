// SPDX-License-Identifier: Apache-2.0
/** The driver itself: its start-up time, and its resources while idle. */
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort } from '../../../tests/support/ports.ts';
import { processFootprint } from '../../../tests/support/proc.ts';
import type { Values } from '../contenders/program.ts';
import { TRANSPORTS } from './transports.ts';
import { namedValue, type RunningDriver, type Workload, type WorkloadFixture } from './workload.ts';

/** Time until a client has its stream and the driver is idle. */
const HOLDER_START_MS = 1_500;

export const driverLifecycle: readonly Workload[] = [
  {
    group: 'Driver',
    isQuick: true,
    metrics: [
      {
        id: 'start.first-message',
        name: 'start of the process to first message, embedded',
        unit: 'ms',
        isHigherBetter: false,
        targets: { '': { atMost: 400 } },
      },
    ],
    run: async (fixture) => {
      const result = await fixture.runAlone('first-message', { channel: 'aeron:ipc', stream: 1001, length: 32 });
      return { 'start.first-message': namedValue(result, 'firstMessageMs') };
    },
  },
  idleWorkload('idle', 'idle driver', [], (fixture) =>
    fixture.withDriver({}, (driver) => idle('idle', fixture, driver)),
  ),
  idleWorkload('idle.udp', 'idle driver with a UDP stream', TRANSPORTS, idleWithStream),
];

function idleWorkload(
  id: string,
  name: string,
  variants: NonNullable<Workload['variants']>,
  run: Workload['run'],
): Workload {
  const hasTarget = id === 'idle';
  return {
    group: 'Driver',
    isQuick: hasTarget,
    ...(variants.length === 0 ? {} : { variants }),
    metrics: [
      {
        id: `${id}.cpu`,
        name: `${name}, CPU`,
        unit: '% of a core',
        isHigherBetter: false,
        ...(hasTarget ? { targets: { '': { atMost: 1 } } } : {}),
      },
      {
        id: `${id}.memory`,
        name: `${name}, resident`,
        unit: 'MB',
        isHigherBetter: false,
        ...(hasTarget ? { targets: { '': { atMost: 80 } } } : {}),
      },
    ],
    run,
  };
}

/**
 * Start-up work that continues while idle: V8 compiles for some seconds, and runs a full garbage collection after eight
 * seconds.
 */
export async function idle(id: string, { scale }: WorkloadFixture, { program }: RunningDriver): Promise<Values> {
  const { settleMs, idleMs } = scale;
  await sleep(settleMs);
  const before = processFootprint(program.pid);
  const startMs = performance.now();
  await sleep(idleMs);
  const elapsedMs = performance.now() - startMs;
  const after = processFootprint(program.pid);
  return {
    [`${id}.cpu`]: ((after.cpuMs - before.cpuMs) * 100) / elapsedMs,
    [`${id}.memory`]: after.residentBytes / 1e6,
  };
}

/** The client that owns the stream does nothing. */
function idleWithStream(fixture: WorkloadFixture): Promise<Values> {
  return fixture.withDriver({}, async (driver) => {
    const channel = `aeron:udp?endpoint=127.0.0.1:${await freePort()}`;
    const holder = driver.start('churn', { channel, holdMs: 0 });
    try {
      await sleep(HOLDER_START_MS);
      return await idle('idle.udp', fixture, driver);
    } finally {
      await holder.stop();
    }
  });
}
