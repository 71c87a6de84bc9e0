// SPDX-License-Identifier: Apache-2.0
// A member of a small ledger: ledger-member.mjs OPTIONS_AS_JSON.
import { defineService, serve, table } from '@aeron/typed';
import * as v from 'valibot';

const ledger = defineService({ version: 1, state: { balances: table() }, events: { paid: v.string() } })
  .command('pay', v.string(), ({ state, emit }, name) => {
    state.balances.set(name, (state.balances.get(name) ?? 0) + 1);
    emit('paid', name);
  })
  .query('balance', v.string(), ({ state }, name) => state.balances.get(name));

await serve(ledger, JSON.parse(process.argv[2]));
