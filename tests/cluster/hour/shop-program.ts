// SPDX-License-Identifier: Apache-2.0
/**
 * A program of the shop that `main.ts` runs for an hour. It has default settings, so the client prints what a
 * user would see. It closes when its input ends.
 *
 *     shop-program.ts shop|worker NAME OPTIONS_OF_CONNECT
 *
 * A worker makes an invoice for each order. A shop does that too, publishes orders, and checks the order of all. For
 * each line of its input, a shop prints a `Report`.
 */
import { strictEqual } from 'node:assert/strict';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import type * as topics from '@aeron/topics';

export interface Report {
  readonly confirmedCount: number;
  /** Of the publishes since the last report, each timed from when it was due. */
  readonly p99Ms: number;
  readonly longestMs: number;
}

const BURST_INTERVAL_MS = 500;
const ORDERS_PER_BURST = 10;
const ORDER_LENGTH = 4096;
const KEY_COUNT = 1000;
/** One in this many orders fails at its first delivery, outlasts its deadline, or always fails. */
const ONE_IN = { failing: 101, hanging: 4999, poisonous: 1009 };

const [role, name, json] = process.argv.slice(2) as [string, string, string];
const options = JSON.parse(json);
const { connect } = (await import('url' in options ? '@aeron/thin-client' : '@aeron/topics')) as typeof topics;
const client = await connect(options);
const orders = await client.topic('orders');
const invoices = await client.topic('invoices');
const input = createInterface({ input: process.stdin });
const ended = once(input, 'close');

const loops = role === 'shop' ? [work(), audit()] : [work()];
await (role === 'shop' ? publishOrders() : ended);
await ended;
await client.close();
await Promise.all(loops);

function work(): Promise<void> {
  return orders.work('billing', { onError: () => undefined }, async ({ offset, deliveryCount, signal, publish }) => {
    publish(invoices, String(offset));
    if (offset % ONE_IN.poisonous === 1 || (offset % ONE_IN.failing === 0 && deliveryCount === 1)) {
      throw new Error('the handler fails on purpose');
    }
    if (offset % ONE_IN.hanging === 2 && deliveryCount === 1) {
      await once(signal, 'abort');
      signal.throwIfAborted();
    }
  });
}

async function audit(): Promise<void> {
  const expected = new Map<string, number>();
  for await (const { value } of orders.consume(`audit-${name}`)) {
    const [shop, number] = String(value).split(' ', 2) as [string, string];
    strictEqual(Number(number), expected.get(shop) ?? 0);
    expected.set(shop, Number(number) + 1);
  }
}

/** Publishes until the line `stop`. A publish that fails terminates the process. */
async function publishOrders(): Promise<void> {
  const timesMs: number[] = [];
  let confirmedCount = 0;
  let isStopped = false;
  input.on('line', (line) => {
    isStopped ||= line === 'stop';
    const sorted = Float64Array.from(timesMs.splice(0)).sort();
    const p99Ms = sorted[Math.floor(0.99 * sorted.length)] ?? 0;
    console.log(JSON.stringify({ confirmedCount, p99Ms, longestMs: sorted.at(-1) ?? 0 } satisfies Report));
  });
  const publish = async (number: number, dueMs: number): Promise<void> => {
    const id = `${name} ${number}`;
    await orders.publish(id.padEnd(ORDER_LENGTH), { id, key: `customer-${number % KEY_COUNT}` });
    timesMs.push(performance.now() - dueMs);
    confirmedCount++;
  };
  for (let number = 0, dueMs = performance.now(); !isStopped; dueMs += BURST_INTERVAL_MS) {
    await delay(Math.max(0, dueMs - performance.now()));
    for (let count = 0; count < ORDERS_PER_BURST; count++) {
      void publish(number++, dueMs);
    }
  }
}
