// SPDX-License-Identifier: Apache-2.0
/** The service of these tests. Version 2 takes a fee, so an entry that is applied under the wrong version shows. */
import { type ContextOf, defineService, type ServiceLimits, table } from '@aeron/typed';
import * as v from 'valibot';

export const OPENING_BALANCE = 1000n;
const Transfer = v.object({ id: v.number(), from: v.string(), to: v.string(), amount: v.bigint() });

const declare = (limits: Partial<ServiceLimits>) =>
  defineService({
    version: 1,
    state: { accounts: table<{ balance: bigint }>(), applied: table<number, number>() },
    events: { transferred: v.object({ id: v.number(), fee: v.bigint() }), reminded: v.string() },
    errors: { NO_FUNDS: v.object({ balance: v.bigint() }) },
    limits,
  });

type Context = ContextOf<ReturnType<typeof declare>>;

function add({ state, fail }: Context, id: string, amount: bigint): void {
  const { balance } = state.accounts.get(id) ?? { balance: OPENING_BALANCE };
  if (balance + amount < 0n) {
    fail('NO_FUNDS', { balance });
  }
  state.accounts.set(id, { balance: balance + amount });
}

/** The check comes last, so that a rejection has much to undo. */
function transfer(context: Context, { id, from, to, amount }: v.InferOutput<typeof Transfer>, fee: bigint) {
  context.state.applied.set(id, (context.state.applied.get(id) ?? 0) + 1);
  context.emit('transferred', { id, fee });
  add(context, to, amount);
  add(context, 'fees', fee);
  add(context, from, -amount - fee);
  return { fee, timeMs: Date.now(), luck: Math.random() };
}

/** @param hidden changes the rules without changing the text of a handler. */
export function bankWith(limits: Partial<ServiceLimits> = {}, hidden = { fee: 0n }) {
  return declare(limits)
    .timer('remind', v.string(), ({ emit }, text) => emit('reminded', text))
    .command('transfer', Transfer, (context, input) => transfer(context, input, hidden.fee))
    .command('remind', v.tuple([v.number(), v.string()]), ({ after }, [delayMs, text]) => after(delayMs).remind(text))
    .command('forget', v.number(), ({ cancel }, timerId) => cancel(timerId))
    .query('balance', v.string(), ({ state }, id) => state.accounts.get(id)?.balance)
    .query('applied', v.number(), ({ state }, id) => state.applied.get(id) ?? 0);
}

export const bankV1 = bankWith();

export const bankV2 = bankV1
  .upgrade({
    version: 2,
    state: { notes: table<number>() },
    migrate: ({ state }) => state.notes.set('migrations', (state.notes.get('migrations') ?? 0) + 1),
  })
  .command('transfer', Transfer, (context, input) => transfer(context, input, 1n))
  .query('migrations', v.void(), ({ state }) => state.notes.get('migrations') ?? 0);

/** The release after `bankV2`, which has dropped version 1. */
export const bankV2Alone = defineService({
  version: 2,
  state: { accounts: table<{ balance: bigint }>(), applied: table<number, number>(), notes: table<number>() },
  events: { transferred: v.object({ id: v.number(), fee: v.bigint() }), reminded: v.string() },
  errors: { NO_FUNDS: v.object({ balance: v.bigint() }) },
})
  .timer('remind', v.string(), ({ emit }, text) => emit('reminded', text))
  .command('remind', v.tuple([v.number(), v.string()]), ({ after }, [delayMs, text]) => after(delayMs).remind(text))
  .command('forget', v.number(), ({ cancel }, timerId) => cancel(timerId))
  .command('transfer', Transfer, (context, input) => transfer(context, input, 1n))
  .query('balance', v.string(), ({ state }, id) => state.accounts.get(id)?.balance)
  .query('applied', v.number(), ({ state }, id) => state.applied.get(id) ?? 0)
  .query('migrations', v.void(), ({ state }) => state.notes.get('migrations') ?? 0);

export const pay = (id: number, amount = 1n) => ({ id, from: 'a', to: 'b', amount });
