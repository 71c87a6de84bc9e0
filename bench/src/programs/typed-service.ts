// SPDX-License-Identifier: Apache-2.0
/** The typed services of the benchmark. */
import { createTypedService, defineService, table } from '@aeron/typed';
import * as v from 'valibot';

/** Each call is validated, and changes one row. */
export const counters = defineService({ version: 1, state: { counts: table<number, number>() } }).command(
  'add',
  v.object({ id: v.number(), amount: v.number() }),
  ({ state }, { id, amount }) => {
    const count = (state.counts.get(id) ?? 0) + amount;
    state.counts.set(id, count);
    return count;
  },
);

export const createService = () => createTypedService(counters);

/** Its rows are like those of the ledger sample. */
export const accounts = defineService({ version: 1, state: { accounts: table<{ balance: bigint; held: bigint }>() } })
  .command('open', v.object({ first: v.number(), count: v.number() }), ({ state }, { first, count }) => {
    for (let id = first; id < first + count; id++) {
      state.accounts.set(`account-${id}`, { balance: BigInt(1000 + id), held: 0n });
    }
  })
  .command('deposit', v.string(), ({ state }, id) => {
    const { balance, held } = state.accounts.get(id) ?? { balance: 0n, held: 0n };
    state.accounts.set(id, { balance: balance + 1n, held });
  });

export const COSTLY_CALL_MS = 20;
const NEVER_SET = new Int32Array(new SharedArrayBuffer(4));

/**
 * Its handler blocks the thread without using a core. That time dominates all other costs, and is the same on each
 * machine.
 */
export const costly = defineService({ version: 1 })
  .command('ping', v.void(), () => undefined)
  .command('work', v.void(), () => void Atomics.wait(NEVER_SET, 0, 0, COSTLY_CALL_MS));
