// SPDX-License-Identifier: Apache-2.0
/**
 * The rules of an exchange: order books with price-time priority, orders that expire, and accounts with permissions.
 * Callers are identified by key name. Version 2 adds orders that never rest in the book, and lists the orders of an
 * account.
 */
import { type ContextOf, defineService, table } from '@aeron/typed';
import * as v from 'valibot';

const Name = v.pipe(v.string(), v.regex(/^[\w-]{1,32}$/));
const upTo = (max: number) => v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(max));
const Side = v.picklist(['bids', 'asks']);
const Order = v.object({
  account: Name,
  symbol: v.pipe(v.string(), v.regex(/^[A-Z]{1,8}$/)),
  side: Side,
  /** In cents. */
  price: upTo(1_000_000),
  quantity: upTo(1_000_000),
  ttlMs: v.optional(upTo(86_400_000)),
});
const OrderId = v.object({ side: Side, id: v.number() });
const Level = v.object({ symbol: v.string(), side: Side, price: v.number(), quantity: v.number() });

type Order = v.InferOutput<typeof Order>;
type Side = Order['side'];
type Resting = Pick<Order, 'account' | 'symbol' | 'price' | 'quantity'> & { timerId?: number };

export const CASH = 'cash';
const SHOWN_LEVELS = 100;

// An index keeps equal prices in the order of their arrival.
const bids = table<Resting, number>().index('book', ['symbol', '-price']);
const asks = table<Resting, number>().index('book', ['symbol', 'price']);

const base = defineService({
  version: 1,
  state: {
    bids,
    asks,
    /** The quantity at each price. */
    levels: table<v.InferOutput<typeof Level>>().index('book', ['symbol', 'side', 'price']),
    /** The callers that may trade for an account. */
    traders: table<string[]>(),
    /** An account's balance of an asset, excluding the amount reserved by its orders. */
    balances: table<number>(),
    lastIds: table<number>(),
  },
  events: {
    level: Level,
    trade: v.object({ symbol: Name, price: v.number(), quantity: v.number(), bidId: v.number(), askId: v.number() }),
  },
  errors: { NO_FUNDS: v.object({ asset: v.string(), available: v.number() }), NO_ORDER: v.number() },
  // Pages need only the latest events. No trade may be lost, so trading stops before the disk limit drops one.
  limits: { whenEventsFull: 'reject' },
});
type Context = ContextOf<typeof base>;

function credit({ state, fail }: Context, account: string, asset: string, amount: number): void {
  const available = state.balances.get(`${account} ${asset}`) ?? 0;
  if (available + amount < 0) {
    fail('NO_FUNDS', { asset, available });
  }
  state.balances.set(`${account} ${asset}`, available + amount);
}

/** Releases the amount that an order reserves for a quantity, or reserves it if the quantity is negative. */
function release(context: Context, side: Side, { account, symbol, price }: Resting, quantity: number): void {
  credit(context, account, side === 'bids' ? CASH : symbol, side === 'bids' ? price * quantity : quantity);
}

/** Adds a quantity to a resting order and to its level. */
function change({ state, emit, cancel }: Context, side: Side, id: number, order: Resting, added: number): void {
  const { symbol, price, timerId } = order;
  if (order.quantity + added > 0) {
    state[side].set(id, { ...order, quantity: order.quantity + added });
  } else {
    state[side].delete(id);
    if (timerId !== undefined) {
      cancel(timerId);
    }
  }
  const key = `${symbol} ${side} ${price}`;
  const level = { symbol, side, price, quantity: (state.levels.get(key)?.quantity ?? 0) + added };
  if (level.quantity > 0) {
    state.levels.set(key, level);
  } else {
    state.levels.delete(key);
  }
  emit('level', level);
}

function withdraw(context: Context, { side, id }: v.InferOutput<typeof OrderId>): void {
  const order = context.state[side].get(id) ?? context.fail('NO_ORDER', id);
  release(context, side, order, order.quantity);
  change(context, side, id, order, -order.quantity);
}

const timed = base.timer('expire', OrderId, withdraw);

/** Trades at the prices of the resting orders. A failure rolls back all changes. */
function place(context: ContextOf<typeof timed>, order: Order, mayRest: boolean): { id: number; filled: number } {
  const { state, emit, after } = context;
  const { account, symbol, side, price, ttlMs } = order;
  const isBid = side === 'bids';
  const otherSide = isBid ? 'asks' : 'bids';
  const id = (state.lastIds.get('order') ?? 0) + 1;
  let left = order.quantity;
  state.lastIds.set('order', id);
  release(context, side, order, -left);
  for (const [otherId, other] of state[otherSide].range('book', [symbol], isBid ? { lte: price } : { gte: price })) {
    const quantity = Math.min(left, other.quantity);
    const [buyer, seller] = isBid ? [account, other.account] : [other.account, account];
    credit(context, buyer, symbol, quantity);
    credit(context, buyer, CASH, isBid ? (price - other.price) * quantity : 0);
    credit(context, seller, CASH, other.price * quantity);
    change(context, otherSide, otherId, other, -quantity);
    emit('trade', { symbol, price: other.price, quantity, bidId: isBid ? id : otherId, askId: isBid ? otherId : id });
    left -= quantity;
    if (left === 0) {
      break;
    }
  }
  if (left > 0 && mayRest) {
    const timer = ttlMs !== undefined && { timerId: after(ttlMs).expire({ side, id }) };
    change(context, side, id, { account, symbol, price, quantity: 0, ...timer }, left);
  } else {
    release(context, side, order, left);
  }
  return { id, filled: order.quantity - left };
}

type Caller = { caller: string; state: { traders: { get(account: string): readonly string[] | undefined } } };
const mayTrade = ({ state, caller }: Caller, account = ''): boolean =>
  state.traders.get(account)?.includes(caller) === true;

export const v1 = timed
  .command('open', v.object({ account: Name, traders: v.array(Name) }), ({ state }, { account, traders }) =>
    state.traders.set(account, traders),
  )
  .command('deposit', v.object({ account: Name, asset: Name, amount: upTo(1e12) }), (context, deposit) =>
    credit(context, deposit.account, deposit.asset, deposit.amount),
  )
  .command('place', Order, (context, order) => place(context, order, true))
  .command('cancel', OrderId, withdraw)
  .query('balance', v.object({ account: Name, asset: Name }), ({ state }, { account, asset }) => {
    return state.balances.get(`${account} ${asset}`) ?? 0;
  })
  .query('book', Name, ({ state, checkpoint }, symbol) => {
    const best = (side: Side) =>
      first(SHOWN_LEVELS, state.levels.range('book', [symbol, side], { reverse: side === 'bids' }));
    return { levels: [...best('bids'), ...best('asks')].map(([, level]) => level), checkpoint };
  })
  .allow('*', ({ caller }) => caller === 'operator')
  .allow('admin', ({ caller }) => caller === 'operator')
  .allow('consumers', ({ caller }) => caller === 'recorder')
  .allowInput('place', (context, { account }) => mayTrade(context, account))
  .allowInput('cancel', (context, { side, id }) => {
    const order = context.state[side].get(id);
    return order === undefined || mayTrade(context, order.account);
  })
  .allowInput('balance', (context, { account }) => mayTrade(context, account))
  .allow('book', () => true)
  .allow('level', () => true)
  .allow('trade', () => true);

export const v2 = v1
  .upgrade({
    version: 2,
    activation: 'manual',
    state: { bids: bids.index('mine', ['account']), asks: asks.index('mine', ['account']) },
  })
  .command('take', Order, (context, order) => place(context, order, false))
  .query('orders', v.object({ account: Name, side: Side }), ({ state }, { account, side }) =>
    first(1000, state[side].range('mine', [account])).map(([id, order]) => ({ id, ...order })),
  )
  .allowInput('take', (context, { account }) => mayTrade(context, account))
  .allowInput('orders', (context, { account }) => mayTrade(context, account));

function first<Item>(count: number, items: Iterable<Item>): Item[] {
  const taken: Item[] = [];
  for (const item of items) {
    if (taken.push(item) === count) {
      break;
    }
  }
  return taken;
}
