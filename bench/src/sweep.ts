// SPDX-License-Identifier: Apache-2.0
/**
 * `npm run bench -- --sweep`: times each public interface at a usual size and at ten times that size, and fails if the
 * cost grows faster than the job. It judges CPU time, which depends little on the load of the machine.
 */
import { ours } from './contenders/contender.ts';
import { Program } from './contenders/program.ts';
import type { Options } from './options.ts';
import { SWEEP_GROUPS } from './programs/sweep/groups.ts';
import type { RowInfo } from './programs/sweep/row.ts';
import { describeMachine } from './report/machine.ts';

const SIZE_FACTOR = 10;
/** Caches and garbage collection make a large job somewhat slower per item. A quadratic job has an excess of 10. */
const MAX_EXCESS = 2.5;
const ROUNDS = 3;
const WORST_ROW_COUNT = 5;

interface Cost {
  readonly cpuMs: number;
  readonly elapsedMs: number;
}

export interface Measured {
  readonly id: string;
  readonly row: RowInfo;
  readonly usual: Cost;
  readonly large: Cost;
}

/** @returns the exit code, which is 1 if a row grows too fast or fails. */
export async function sweep({ only }: Options): Promise<number> {
  const isChosen = (id: string): boolean => only.length === 0 || only.some((text) => id.includes(text));
  const groups = Object.entries(SWEEP_GROUPS)
    .map(([name, { rows }]) => ({ name, rows: Object.entries(rows).filter(([key]) => isChosen(`${name}.${key}`)) }))
    .filter(({ rows }) => rows.length > 0);
  if (groups.length === 0) {
    throw new Error(`--only matches no row: ${only.join(',')}`);
  }
  console.log(describeMachine());
  const results: Measured[] = [];
  const failedIds: string[] = [];
  for (const { name, rows } of groups) {
    let program: Program | undefined;
    for (const [key, row] of rows) {
      const id = `${name}.${key}`;
      program ??= new Program(ours.program('sweep', { group: name }, {}));
      try {
        const measured = { id, row, ...(await measure(program, key, row)) };
        results.push(measured);
        console.log(rowText(measured));
      } catch (error) {
        failedIds.push(id);
        console.log(`${id} FAILED: ${(error as Error).message}`);
        program = undefined;
      }
    }
    await program?.stop();
  }
  const worst = results.toSorted((one, other) => excessOf(other) - excessOf(one)).slice(0, WORST_ROW_COUNT);
  console.log(['', 'The rows that grow most:', ...worst.map(rowText)].join('\n'));
  failedIds.push(...results.filter(isSuperlinear).map(({ id }) => id));
  if (failedIds.length > 0) {
    console.log(`FAILED: ${failedIds.join(', ')}`);
  }
  return failedIds.length > 0 ? 1 : 0;
}

/** How many times more the large job costs than it should. */
function excessOf({ row, usual, large }: Omit<Measured, 'id'>): number {
  return large.cpuMs / usual.cpuMs / (row.isConstant ? 1 : SIZE_FACTOR);
}

export function isSuperlinear(measured: Omit<Measured, 'id'>): boolean {
  return excessOf(measured) > MAX_EXCESS;
}

/** Takes the cheapest round, because noise only adds time. The large job is repeated only while it looks too slow. */
async function measure(program: Program, key: string, row: RowInfo): Promise<Pick<Measured, 'usual' | 'large'>> {
  const cheaper = async (size: number, best?: Cost): Promise<Cost> => {
    const cost = (await program.ask({ key, size })) as unknown as Cost;
    return best === undefined || cost.cpuMs < best.cpuMs ? cost : best;
  };
  let usual = await cheaper(row.size);
  for (let round = 1; round < ROUNDS; round++) {
    usual = await cheaper(row.size, usual);
  }
  let large = await cheaper(SIZE_FACTOR * row.size);
  for (let round = 1; round < ROUNDS && isSuperlinear({ row, usual, large }); round++) {
    large = await cheaper(SIZE_FACTOR * row.size, large);
  }
  return { usual, large };
}

function rowText(measured: Measured): string {
  const { id, row, usual, large } = measured;
  const costText = ({ cpuMs, elapsedMs }: Cost): string =>
    `${cpuMs.toFixed(1).padStart(8)} ms CPU ${`(${elapsedMs.toFixed(0)} ms)`.padEnd(10)}`;
  const verdict = `excess ${excessOf(measured).toFixed(1)}${isSuperlinear(measured) ? ' SUPERLINEAR' : ''}`;
  return `${id.padEnd(28)} ${`${row.size} ${row.unit}`.padEnd(30)} ${costText(usual)} x10: ${costText(large)} ${verdict}`;
}
