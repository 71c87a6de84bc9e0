// SPDX-License-Identifier: Apache-2.0
/** Receives at the maximum rate for some time, then exits. */
import { connect, integer, text } from './arguments.ts';
import { Receiving } from './receiving.ts';
import { MeasuredWindow, report, Stopwatch, yieldToEventLoop } from './window.ts';

const POLLS_PER_BATCH = 1_000;
const SLICE_MS = 50;

await using aeron = await connect();
const receiving = await Receiving.open(aeron, text('channel'));
await receiving.waitForConnections();
await spinFor(integer('warmUpMs'));
const window = new MeasuredWindow(receiving.received);
await spinFor(integer('windowMs'));
report(window.end(receiving.received));

function pollBatch(from: Receiving): void {
  for (let i = 0; i < POLLS_PER_BATCH; i++) {
    from.poll();
  }
}

async function spinFor(durationMs: number): Promise<void> {
  const whole = new Stopwatch();
  while (whole.elapsedMs < durationMs) {
    const slice = new Stopwatch();
    while (slice.elapsedMs < Math.min(SLICE_MS, durationMs)) {
      pollBatch(receiving);
    }
    await yieldToEventLoop();
  }
}
