// SPDX-License-Identifier: Apache-2.0
/**
 * `npm run bench -- --tail`: latency at fixed rates, beside NATS and Java Aeron. See
 * docs/internals/testing.md#measuring.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { ours } from './contenders/contender.ts';
import { missingPeer } from './contenders/peers.ts';
import { Program } from './contenders/program.ts';
import { type JavaPrograms, prepareJavaPrograms } from './java/maven.ts';
import type { Options } from './options.ts';
import type { TailFigures } from './programs/tail/tail-figures.ts';
import { writeTailCharts } from './report/chart.ts';
import { describeMachine } from './report/machine.ts';
import { TAIL_ROWS, type TailResults, type TailRow, tailTables } from './report/tail-part.ts';

/** Three snapshots at the distance at which our members would take them by themselves. */
const DEFAULT_SECONDS = 36;
/** A cluster has the most code to compile, in three members at once. */
const WARM_UP_MS = { transport: 3000, archive: 3000, cluster: 10_000, snapshot: 3000 };
/** For one call at a time, and for 1,000 in flight. */
const WINDOW_MS = 1500;
/** For the start, the rows and a backlog, on a busy machine. */
const ALLOWANCE_MS = 300_000;

/** @returns the exit status: 1 if a run has failed. The other runs go on. */
export async function tail(root: string, options: Options): Promise<number> {
  const { only, isOursAlone, seconds = DEFAULT_SECONDS, scale } = options;
  const chosen = TAIL_ROWS.filter(
    ({ id, system }) =>
      (only.length === 0 || only.some((text) => id.includes(text))) && (system === 'ours' || !isOursAlone),
  );
  if (chosen.length === 0) {
    throw new Error(`--only matches no row: only=${only.join()} rows=${TAIL_ROWS.map(({ id }) => id).join()}`);
  }
  const java = chosen.some(({ system }) => system === 'java') ? prepareJavaPrograms() : { missing: 'it is not needed' };
  const rows = chosen.filter((row) => isPossible(row, java));
  const measured: Record<string, NonNullable<TailResults[string]>> = {};
  let status = 0;
  console.log(describeMachine());
  for (let round = 1; round <= scale.rounds; round++) {
    for (const row of rows) {
      try {
        const figures = await measure(row, seconds, java);
        measured[row.id] = { seconds, rounds: [...(measured[row.id]?.rounds ?? []), figures] };
        const values = Object.entries(figures.values).map(([name, value]) => `${name}=${Number(value.toPrecision(3))}`);
        console.log(`round=${round} ${row.id} ${values.join(' ')}`);
      } catch (error) {
        console.error(`round=${round} ${row.id} has failed: ${(error as Error).message}`);
        status = 1;
      }
    }
  }
  const folder = join(root, '.build', 'tail');
  mkdirSync(folder, { recursive: true });
  console.log(`\n${tailTables(measured).join('\n\n')}\n`);
  console.log(`wrote ${(await writeTailCharts(folder, measured)).join(', ') || 'no chart'}`);
  return status;
}

function isPossible({ id, system }: TailRow, java: JavaPrograms): boolean {
  const ofJava = 'missing' in java ? java.missing : undefined;
  const reason = system === 'nats' ? missingPeer('NATS') : system === 'java' ? ofJava : undefined;
  if (reason !== undefined) {
    console.log(`${id} is left out: ${reason}`);
  }
  return reason === undefined;
}

async function measure(row: TailRow, seconds: number, java: JavaPrograms): Promise<TailFigures> {
  const { system, job, rowCount = 0, load } = row;
  const times = {
    warmUpMs: WARM_UP_MS[row.group],
    durationMs: 1000 * seconds,
    windowMs: row.group === 'cluster' ? WINDOW_MS : 0,
  };
  const limitMs = times.durationMs + ALLOWANCE_MS;
  const args = { java: JSON.stringify(java), limitMs, ...load, ...times, rowCount, system, job };
  const program = new Program({ ...ours.program('tail', args, {}), plannedMs: limitMs });
  return (await program.result()) as unknown as TailFigures;
}
