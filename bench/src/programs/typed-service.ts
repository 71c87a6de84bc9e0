// SPDX-License-Identifier: Apache-2.0
/** The typed service of the benchmark. Each call is validated, and changes one row. */
import { defineService, table } from '@aeron/cluster/typed';
import * as v from 'valibot';

export const counters = defineService({ version: 1, state: { counts: table<number, number>() } }).command(
  'add',
  v.object({ id: v.number(), amount: v.number() }),
  ({ state }, { id, amount }) => {
    const count = (state.counts.get(id) ?? 0) + amount;
    state.counts.set(id, count);
    return count;
  },
);

export const { createService } = counters;
