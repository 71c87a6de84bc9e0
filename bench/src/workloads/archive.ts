// SPDX-License-Identifier: Apache-2.0
/**
 * The archive: how fast it records and replays, how soon a message is recorded, how much it slows a publisher down, and
 * what it costs while idle.
 */
import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { processFootprint } from '../../../tests/support/proc.ts';
import { newDirectory } from '../contenders/directories.ts';
import type { Program, Values } from '../contenders/program.ts';
import {
  latencyMetrics,
  latencyValues,
  namedValue,
  type RunningDriver,
  type Variant,
  type Workload,
  type WorkloadFixture,
} from './workload.ts';

const NS_PER_SECOND = 1e9;
const HEADER_LENGTH = 32;
const DEFAULT_CONTROL_STREAM_ID = 10;

const VARIANTS: readonly Variant[] = [
  { name: 'archive alone', properties: {}, ourProgram: 'archive' },
  { name: 'with our driver and client', properties: {} },
];
const TARGETS = Object.fromEntries(VARIANTS.map(({ name }) => [name, { ratio: 1 }]));

export const archive: readonly Workload[] = [...[32, 288, 1344].map(recordingOf), idleArchive()];

function recordingOf(length: number): Workload {
  const id = `archive.${length}`;
  return {
    group: 'Archive',
    isQuick: length === 288,
    variants: VARIANTS,
    metrics: [
      ...(['record', 'replay'] as const).map((what) => ({
        id: `${id}.${what}`,
        name: `${what}, ${length} bytes`,
        unit: 'k msg/s',
        isHigherBetter: true,
        targets: TARGETS,
      })),
      ...latencyMetrics(`${id}.delay`, `from publishing to recorded, ${length} bytes`, [TARGETS]),
      {
        id: `${id}.slowdown`,
        name: `slow-down of a publisher, ${length} bytes`,
        unit: 'x',
        isHigherBetter: false,
        targets: TARGETS,
      },
    ],
    run: (fixture) =>
      withArchive(fixture, async (driver) => {
        const count = Math.floor(fixture.scale.recordedBytes / (length + HEADER_LENGTH));
        const { pings: delays } = fixture.scale;
        const args = { length, count, warmUpCount: count, delays };
        const result = await driver.start('recording', args).result();
        return {
          [`${id}.record`]: NS_PER_SECOND / namedValue(result, 'recordNs') / 1e3,
          [`${id}.replay`]: NS_PER_SECOND / namedValue(result, 'replayNs') / 1e3,
          [`${id}.slowdown`]: namedValue(result, 'recordedBurstNs') / namedValue(result, 'plainBurstNs'),
          ...latencyValues(`${id}.delay`, result),
        };
      }),
  };
}

function idleArchive(): Workload {
  return {
    group: 'Archive',
    metrics: [
      {
        id: 'archive.idle.cpu',
        name: 'idle, CPU',
        unit: '% of a core',
        isHigherBetter: false,
        targets: { '': { atMost: 1 } },
      },
    ],
    run: (fixture) =>
      withArchive(fixture, async (_driver, { pid }) => {
        const { settleMs, idleMs } = fixture.scale;
        await sleep(settleMs);
        const startMs = performance.now();
        const before = processFootprint(pid);
        await sleep(idleMs);
        const cpuMs = processFootprint(pid).cpuMs - before.cpuMs;
        return { 'archive.idle.cpu': (cpuMs * 100) / (performance.now() - startMs) };
      }),
  };
}

function withArchive(
  fixture: WorkloadFixture,
  use: (driver: RunningDriver, archive: Program) => Promise<Values>,
): Promise<Values> {
  return fixture.withDriver({}, async (driver) => {
    const directory = newDirectory('archive');
    const program = driver.start('archive', { archive: directory, controlStream: DEFAULT_CONTROL_STREAM_ID });
    try {
      return await use(driver, program);
    } catch (error) {
      throw program.hasEnded ? new Error(program.errorOutput(), { cause: error }) : error;
    } finally {
      await program.stop();
      rmSync(directory, { recursive: true, force: true });
    }
  });
}
