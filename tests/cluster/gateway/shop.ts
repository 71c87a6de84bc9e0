// SPDX-License-Identifier: Apache-2.0
/** A service for the tests of the HTTP API. */
import { defineService, table } from '@aeron/typed';
import * as v from 'valibot';

const Tree: v.GenericSchema = v.object({ children: v.array(v.lazy(() => Tree)) });
const Order = v.object({ cents: v.bigint(), id: v.optional(v.string(), () => crypto.randomUUID()) });

export const shop = defineService({
  version: 1,
  topics: true,
  state: { counts: table<number>() },
  events: { ordered: v.bigint(), counted: v.number() },
  errors: { TOO_CHEAP: v.bigint() },
})
  .command('order', Order, ({ emit, fail, caller }, order) => {
    if (order.cents < 1n) {
      fail('TOO_CHEAP', 1n);
    }
    emit('ordered', order.cents);
    return { ...order, caller };
  })
  .command('add', v.optional(v.number(), 1), ({ state, emit }, step) => {
    state.counts.set('n', (state.counts.get('n') ?? 0) + step);
    emit('counted', step);
    return state.counts.get('n');
  })
  .query('width', Tree, (_, tree) => (tree as { children: unknown[] }).children.length);
