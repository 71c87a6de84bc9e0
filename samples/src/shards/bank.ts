// SPDX-License-Identifier: Apache-2.0
/**
 * A bank whose accounts are spread over several clusters. Each cluster is one shard. See
 * samples/src/shards/README.md.
 */
import { type ClientOf, type ContextOf, defineService, table } from '@aeron/typed';
import * as v from 'valibot';

const Account = v.pipe(v.string(), v.regex(/^[\w-]{1,64}$/));
const Amount = v.pipe(v.bigint(), v.minValue(1n));
const Count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
/** `sequence` counts the payments from one shard to another, starting at 1. */
const Payment = v.object({ source: Count, target: Count, sequence: Count, to: Account, amount: Amount });

/** FNV-1a. It must never change, because it decides where the rows are. */
export function shardOf(account: string, shardCount: number): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < account.length; i++) {
    hash = Math.imul(hash ^ account.charCodeAt(i), 0x01000193);
  }
  return (hash >>> 8) % shardCount;
}

const base = defineService({
  version: 1,
  state: {
    balances: table<bigint>(),
    /** By target shard: the last sequence number. */
    sent: table<number, number>(),
    /** By source shard: the last payment, and the cursor of its event. */
    received: table<{ sequence: number; checkpoint: string }, number>(),
  },
  events: { sent: Payment },
  errors: { NO_FUNDS: v.bigint(), WRONG_SHARD: Account, GAP: v.object({ expected: Count }) },
  // A dropped event would be lost money.
  limits: { whenEventsFull: 'reject' },
});

/** All members of one cluster must pass the same numbers. */
export function defineShard(shard: number, shardCount: number) {
  function change({ state, fail }: ContextOf<typeof base>, account: string, amount: bigint): void {
    const balance = state.balances.get(account) ?? 0n;
    if (shardOf(account, shardCount) !== shard) {
      fail('WRONG_SHARD', account);
    }
    if (balance + amount < 0n) {
      fail('NO_FUNDS', balance);
    }
    state.balances.set(account, balance + amount);
  }

  return base
    .command('deposit', v.object({ to: Account, amount: Amount }), (context, { to, amount }) =>
      change(context, to, amount),
    )
    .command('transfer', v.object({ from: Account, to: Account, amount: Amount }), (context, { from, to, amount }) => {
      const target = shardOf(to, shardCount);
      change(context, from, -amount);
      if (target === shard) {
        change(context, to, amount);
      } else {
        const sequence = (context.state.sent.get(target) ?? 0) + 1;
        context.state.sent.set(target, sequence);
        context.emit('sent', { source: shard, target, sequence, to, amount });
      }
    })
    .command('receive', v.object({ ...Payment.entries, checkpoint: v.string() }), (context, payment) => {
      const { source, sequence, to, amount, checkpoint } = payment;
      const expected = (context.state.received.get(source)?.sequence ?? 0) + 1;
      if (sequence > expected) {
        context.fail('GAP', { expected });
      }
      // A lower number is a duplicate, however late it arrives.
      if (sequence === expected) {
        change(context, to, amount);
        context.state.received.set(source, { sequence, checkpoint });
      }
    })
    .query('balance', Account, ({ state, fail }, account) =>
      shardOf(account, shardCount) === shard ? (state.balances.get(account) ?? 0n) : fail('WRONG_SHARD', account),
    )
    .query('lastReceived', Count, ({ state }, source) => state.received.get(source) ?? null);
}

export type Shard = ClientOf<ReturnType<typeof defineShard>>;

/**
 * Relays the payments of one shard to another, until the signal aborts. It has no state, so it may be killed at any
 * time, and several may run concurrently. It waits through failovers.
 *
 * @throws CallError INCARNATION_CHANGED if the source has lost payments that were delivered; GAP if the target has.
 */
export async function relay(shards: readonly Shard[], source: number, target: number, signal?: AbortSignal) {
  const [sender, receiver] = [shards[source], shards[target]] as [Shard, Shard];
  const wait = { signal, timeoutMs: Number.POSITIVE_INFINITY };
  // The consumer name makes the source retain the events. The target's checkpoint determines where to resume.
  const lastReceived = async () => (await receiver.lastReceived(source, wait))?.checkpoint;
  for await (const { data, checkpoint } of sender.events.consume(`shard-${target}`, {
    checkpoint: lastReceived,
    signal,
  })) {
    if (data.target === target) {
      await receiver.receive({ ...data, checkpoint }, wait);
    }
  }
}
