// SPDX-License-Identifier: Apache-2.0
/**
 * `npm run bench -- --restart`: the maximum call latency while a member restarts after SIGTERM. See
 * docs/internals/consensus.md#leadership-transfer.
 */
import { ours } from './contenders/contender.ts';
import { Program } from './contenders/program.ts';
import type { Options } from './options.ts';
import { describeMachine } from './report/machine.ts';

export async function restart({ scale }: Options): Promise<number> {
  const rows = [];
  console.log(describeMachine());
  for (let round = 1; round <= scale.rounds; round++) {
    for (const system of ['ours', 'floor']) {
      rows.push({ system, ...(await new Program(ours.program('restart', { system }, {})).result()) });
    }
  }
  console.log('The longest call in ms, by the member that restarts and by the kind of client:');
  console.table(rows);
  return 0;
}
