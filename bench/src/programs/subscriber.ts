// SPDX-License-Identifier: Apache-2.0
/** Receives at the maximum rate for some time, then exits. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Subscription } from '@aeron/client';
import { connect, FRAGMENT_LIMIT, integer, text } from './arguments.ts';
import { Receiving } from './receiving.ts';
import { MeasuredWindow, report, Stopwatch, yieldToEventLoop } from './window.ts';

const POLLS_PER_BATCH = 1_000;
const SLICE_MS = 50;
/** Long enough for the publisher to get some hundred cache lines ahead. */
const PAUSE_MS = 0.02;

await using aeron = await connect();
const receiving = await Receiving.open(aeron, text('channel'));
await receiving.waitForConnections();
const [subscription] = receiving.subscriptions as [Subscription];
let received = 0;

const READINGS: Readonly<Record<string, () => Promise<void>>> = {
  poll: () => spin(pollEagerly),
  patient: () => spin(pollWithDelay),
  callback: () => inEventLoop(callBack()),
  iterate: () => inEventLoop(iterate()),
  batches: () => inEventLoop(iterateBatches()),
};
const reading = READINGS[text('reading')];
if (reading === undefined) {
  throw new Error(`unknown way of reading: ${text('reading')}`);
}
await reading();

function pollEagerly(from: Receiving): void {
  for (let i = 0; i < POLLS_PER_BATCH; i++) {
    from.poll();
  }
}

/** Pauses when it has caught up, so that it does not read the cache line that the publisher is writing. */
function pollWithDelay(from: Receiving): void {
  for (let i = 0; i < POLLS_PER_BATCH; i++) {
    if (from.poll() < FRAGMENT_LIMIT) {
      const pause = new Stopwatch();
      while (pause.elapsedMs < PAUSE_MS) {}
      return;
    }
  }
}

async function spinFor(poll: (from: Receiving) => void, durationMs: number): Promise<void> {
  const whole = new Stopwatch();
  while (whole.elapsedMs < durationMs) {
    const slice = new Stopwatch();
    while (slice.elapsedMs < Math.min(SLICE_MS, durationMs)) {
      poll(receiving);
    }
    await yieldToEventLoop();
  }
}

async function spin(poll: (from: Receiving) => void): Promise<void> {
  await spinFor(poll, integer('warmUpMs'));
  const window = new MeasuredWindow(receiving.received);
  await spinFor(poll, integer('windowMs'));
  report(window.end(receiving.received));
}

/** Measures a reader that shares the event loop, as in a typical Node program. */
async function inEventLoop(finished: Promise<void>): Promise<void> {
  await sleep(integer('warmUpMs'));
  const window = new MeasuredWindow(received);
  await sleep(integer('windowMs'));
  report(window.end(received));
  subscription.close();
  await finished;
}

function callBack(): Promise<void> {
  return subscription.startPolling(() => {
    received++;
  }).finished;
}

async function iterate(): Promise<void> {
  for await (const message of subscription.messages()) {
    received += message.length === 0 ? 0 : 1;
  }
}

async function iterateBatches(): Promise<void> {
  for await (const batch of subscription.batches()) {
    for (const message of batch) {
      received += message.length === 0 ? 0 : 1;
    }
  }
}
