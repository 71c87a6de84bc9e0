// SPDX-License-Identifier: Apache-2.0
/**
 * Runs the bank under random faults with many seeds: `npm run script -- tests/sim/typed/main.ts COUNT [FIRST_SEED]`.
 */
import { randomInt } from 'node:crypto';
import { runRandomBank } from './random-bank.ts';

const [count = 1, firstSeed = randomInt(2 ** 30)] = process.argv.slice(2).map(Number);
for (let seed = firstSeed; seed < firstSeed + count; seed++) {
  try {
    const { virtualMs, entryCount } = await runRandomBank(seed);
    console.log(`passed: seed=${seed} virtualMs=${virtualMs} entryCount=${entryCount}`);
  } catch (error) {
    console.error(error);
    process.exitCode = 1;
  }
}
