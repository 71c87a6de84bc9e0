// SPDX-License-Identifier: Apache-2.0
// A member with many rows: large-member.mjs OPTIONS_AS_JSON. With `fill`, it adds rows. It prints what the table holds.
import { defineService, serve, table } from '@aeron/typed';
import * as v from 'valibot';

const ROWS_PER_CALL = 2000;
const { fill = 0, ...options } = JSON.parse(process.argv[2]);

// A row counts as 964 bytes and takes about 390. So three million exceed the default limit, but fit the default heap.
const limits = { tableMemoryBytes: '2800m' };

const shop = defineService({ version: 1, limits, state: { orders: table().index('customer', ['customer', '-total']) } })
  .command('fill', v.number(), ({ state }, from) => {
    for (let i = from; i < from + ROWS_PER_CALL; i++) {
      const lines = [
        { sku: 'a-1', count: 1, price: 5 },
        { sku: 'b-2', count: 2, price: 7 },
      ];
      state.orders.set(`order-${i}`, { customer: `c${i % 1000}`, total: i, createdMs: 1.7e12 + i, lines });
    }
  })
  .query('summary', v.void(), ({ state }) => `${state.orders.size} ${state.orders.first('customer', ['c999'])?.[0]}`);

const member = await serve(shop, options);
process.once('SIGTERM', member.close);
const client = await member.connect({ connectTimeoutMs: Number.POSITIVE_INFINITY });
const patient = { timeoutMs: 600_000 };
for (let from = 0; from < fill; from += ROWS_PER_CALL) {
  await client.fill(from, patient);
}
console.log(`rows: ${await client.summary(undefined, patient)}`);
