// SPDX-License-Identifier: Apache-2.0
/** Echoes messages without a pause, until the image is unavailable. */
import type { AtomicBuffer } from '@aeron/client';
import { connect, FRAGMENT_LIMIT, integer, text } from './arguments.ts';
import { yieldToEventLoop } from './window.ts';

const POLLS_PER_YIELD = 100_000;

await using aeron = await connect();
const subscription = await aeron.addSubscription(text('channel'), integer('pingStream'));
const pongs = await aeron.addExclusivePublication(text('channel'), integer('pongStream'));
const pings = await subscription.waitForImage({ timeoutMs: 30_000 });
while (!pings.isClosed && !pings.isEndOfStream) {
  for (let i = 0; i < POLLS_PER_YIELD; i++) {
    pings.poll(onPing, FRAGMENT_LIMIT);
  }
  await yieldToEventLoop();
}

function onPing(buffer: AtomicBuffer, offset: number, length: number): void {
  // Not connected any more: ping has finished.
  while (pongs.offer(buffer, offset, length) < 0 && pongs.isConnected) {}
}
