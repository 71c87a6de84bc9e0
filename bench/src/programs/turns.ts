// SPDX-License-Identifier: Apache-2.0
/**
 * Measures the CPU time of sending and receiving without waiting: one thread alternately sends a batch and receives it,
 * and measures both. Other busy processes have little influence.
 */
import type { Publication } from '@aeron/client';
import { connect, integer, text } from './arguments.ts';
import { type Batch, openPublishing } from './publishing.ts';
import { Receiving } from './receiving.ts';
import { report, yieldToEventLoop } from './window.ts';

const MESSAGES_PER_ROUND = 10_000;
const NS_PER_US = 1e3;

interface Costs {
  sendNs: number;
  receiveNs: number;
  messages: number;
}

await using aeron = await connect();
const receiving = await Receiving.open(aeron, text('channel'));
const { publication, batch } = await openPublishing(aeron, text('channel'));
await receiving.waitForConnections();
await publication.waitForSubscriber({ timeoutMs: 30_000 });
await alternate(publication, batch, receiving, integer('count'));
const { sendNs, receiveNs, messages } = await alternate(publication, batch, receiving, integer('count'));
report({ sendNs: sendNs / messages, receiveNs: receiveNs / messages });

function receive(from: Receiving, expected: number): void {
  while (from.received < expected) {
    from.poll();
  }
}

async function alternate(to: Publication, send: Batch, from: Receiving, messageCount: number): Promise<Costs> {
  const costs = { sendNs: 0, receiveNs: 0, messages: 0 };
  while (costs.messages < messageCount) {
    const start = process.cpuUsage();
    const sent = send(to, MESSAGES_PER_ROUND);
    const sending = process.cpuUsage(start);
    const middle = process.cpuUsage();
    receive(from, from.received + sent);
    const receiving = process.cpuUsage(middle);
    if (sent >= MESSAGES_PER_ROUND) {
      costs.sendNs += (sending.user + sending.system) * NS_PER_US;
      costs.receiveNs += (receiving.user + receiving.system) * NS_PER_US;
      costs.messages += sent;
    }
    await yieldToEventLoop();
  }
  return costs;
}
