// SPDX-License-Identifier: Apache-2.0
/** The rules of a ledger: accounts, transfers, and holds that expire. Version 2 charges a fee. */
import { type ContextOf, createTypedService, defineService, table } from '@aeron/typed';
import * as v from 'valibot';

const Name = v.pipe(v.string(), v.regex(/^[\w-]{1,64}$/));
const Amount = v.pipe(v.bigint(), v.minValue(1n));
const Transfer = v.object({ from: Name, to: Name, amount: Amount, reference: v.optional(Name, 'none') });
const Hold = v.object({
  ...Transfer.entries,
  id: Name,
  ttlMs: v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(86_400_000)),
});
const Opening = v.object({ account: Name, amount: v.pipe(v.bigint(), v.minValue(0n)) });
type Transfer = v.InferOutput<typeof Transfer>;

/** No customer can have this name. */
export const FEE_ACCOUNT = '$fees';

const base = defineService({
  version: 1,
  state: {
    accounts: table<{ balance: bigint; held: bigint }>(),
    holds: table<{ transfer: Transfer; timerId: number }>(),
  },
  events: {
    opened: Opening,
    transferred: v.object({ ...Transfer.entries, fee: v.bigint() }),
    held: Hold,
    expired: v.object({ id: Name }),
  },
  errors: { EXISTS: Name, NO_ACCOUNT: Name, NO_HOLD: Name, NO_FUNDS: v.object({ available: v.bigint() }) },
});
type Context = ContextOf<typeof base>;

/** A failure rolls back the whole command, so the order of the changes does not matter. */
function change({ state, fail }: Context, name: string, amount: bigint, heldAmount = 0n): void {
  const { balance, held } = state.accounts.get(name) ?? fail('NO_ACCOUNT', name);
  if (balance + amount < held + heldAmount) {
    fail('NO_FUNDS', { available: balance - held });
  }
  state.accounts.set(name, { balance: balance + amount, held: held + heldAmount });
}

function pay(context: Context, transfer: Transfer, fee = 0n): { fee: bigint } {
  change(context, transfer.from, -transfer.amount - fee);
  change(context, transfer.to, transfer.amount);
  context.emit('transferred', { ...transfer, fee });
  return { fee };
}

function endHold(context: Context, id: string): Transfer {
  const { transfer, timerId } = context.state.holds.get(id) ?? context.fail('NO_HOLD', id);
  change(context, transfer.from, 0n, -transfer.amount);
  context.state.holds.delete(id);
  context.cancel(timerId);
  return transfer;
}

export const v1 = base
  .timer('expire', Name, (context, id) => {
    endHold(context, id);
    context.emit('expired', { id });
  })
  .command('open', Opening, ({ state, emit, fail }, { account, amount }) => {
    if (state.accounts.has(account)) {
      fail('EXISTS', account);
    }
    state.accounts.set(account, { balance: amount, held: 0n });
    emit('opened', { account, amount });
  })
  .command('transfer', Transfer, (context, transfer) => pay(context, transfer))
  .command('hold', Hold, (context, hold) => {
    const { id, ttlMs, ...transfer } = hold;
    if (context.state.holds.has(id)) {
      context.fail('EXISTS', id);
    }
    change(context, transfer.from, 0n, transfer.amount);
    context.state.holds.set(id, { transfer, timerId: context.after(ttlMs).expire(id) });
    context.emit('held', hold);
  })
  .command('capture', Name, (context, id) => pay(context, endHold(context, id)))
  .query('balance', Name, ({ state, fail }, name) => state.accounts.get(name) ?? fail('NO_ACCOUNT', name))
  .query('balances', v.void(), ({ state }) => Array.from(state.accounts, ([account, row]) => ({ account, ...row })));

/** The payer of a transfer pays 1 % more, rounded up. Holds have no fee. */
export const v2 = v1.upgrade({ version: 2 }).command('transfer', Transfer, (context, transfer) => {
  const fee = (transfer.amount + 99n) / 100n;
  const { accounts } = context.state;
  accounts.set(FEE_ACCOUNT, { balance: (accounts.get(FEE_ACCOUNT)?.balance ?? 0n) + fee, held: 0n });
  return pay(context, transfer, fee);
});

/** For `aeron-cluster dev ledger.ts`. */
export const createService = () => createTypedService(v2);
