// SPDX-License-Identifier: Apache-2.0
/** `npx tsx tests/sim/cluster-nodes/main.ts FIRST [COUNT]` runs seeds of whole nodes. Without a count it prints the trace of one seed. */
import { randomRun } from './random-run.ts';

async function main([first = 1, count]: readonly number[]): Promise<void> {
  for (let seed = first; seed < first + (count ?? 1); seed++) {
    try {
      const { virtualMs, entryCount } = await randomRun(seed, count === undefined ? console.log : undefined);
      console.log(`seed ${seed} passed: virtualMs=${virtualMs} entries=${entryCount}`);
    } catch (error) {
      console.log(`seed ${seed} failed: ${(error as Error).message.split('\nThe same seed')[0]}`);
      process.exitCode = 1;
    }
  }
}

void main(process.argv.slice(2).map(Number));
