// SPDX-License-Identifier: Apache-2.0
// Exchanges messages with the fall-back timer switched off. So a lost wake-up makes it wait forever.
//   node wake.mjs DIRECTORY echo      responds to the last message of each burst
//   node wake.mjs DIRECTORY ping N    sends N bursts, and awaits the response to each
//   node wake.mjs DIRECTORY hog       claims all free wake pipes
import { readdirSync } from 'node:fs';
import { Aeron } from '@aeron/client';
import { nodePlatform } from '@aeron/core/internal';

/** Longer than a spin, so that messages meet the other side before, while and after it falls asleep. */
const MAX_PAUSE_MS = 0.15;
/** Enough to fill the window, and to make the publisher drop its fence. */
const LONG_BURST = 700;
const [MORE, LAST] = [Uint8Array.of(0), Uint8Array.of(1)];

const [aeronDirectoryName, role, count] = process.argv.slice(2);
const platform = nodePlatform();
platform.wakePipes.fallbackIntervalMs = Number.POSITIVE_INFINITY;

function pause() {
  const endMs = performance.now() + Math.random() * MAX_PAUSE_MS;
  while (performance.now() < endMs) {
    // a timer would be too coarse
  }
}

async function open(sentStreamId, receivedStreamId) {
  const aeron = await Aeron.connect({ aeronDirectoryName, platform });
  const subscription = await aeron.addSubscription('aeron:ipc', receivedStreamId);
  const publication = await aeron.addExclusivePublication('aeron:ipc', sentStreamId);
  console.log(`ready canBeWoken=${aeron.waitSchedule.canBeWoken}`);
  return { aeron, publication, messages: subscription.messages() };
}

if (role === 'hog') {
  const directory = `${aeronDirectoryName}/wake`;
  const wakePipes = readdirSync(directory).map((name) => platform.wakePipes.claim(`${directory}/${name}`));
  console.log('ready');
  process.stdin.on('data', () => wakePipes.length);
} else if (role === 'echo') {
  const { publication, messages } = await open(2, 1);
  for await (const message of messages) {
    if (message.getUint8(0) === LAST[0]) {
      pause();
      await publication.offerAsync(LAST);
    }
  }
} else {
  const { aeron, publication, messages } = await open(1, 2);
  for (let burst = 0; burst < Number(count); burst++) {
    for (let i = 0; burst % 10 === 0 && i < LONG_BURST; i++) {
      await publication.offerAsync(MORE);
    }
    pause();
    await publication.offerAsync(LAST);
    await messages.next();
  }
  await aeron.close();
}
