// SPDX-License-Identifier: Apache-2.0
/** Publishes price changes. A subscriber joins late, and gets a snapshot first and then each later update. */
import { setTimeout } from 'node:timers/promises';
import { Aeron } from '@aeron/client';
import type { Change } from './late-joiner/sessions.ts';
import { addPublications, readChanges } from './late-joiner/streams.ts';
import { parseOptions } from './options/parse-options.ts';
import { launchEmbedded } from './support/connect.ts';
import { runProgram } from './support/program.ts';

const STREAMS = { channel: 'aeron:ipc?term-length=1m', updateStreamId: 20, snapshotStreamId: 21 };
const UPDATE_INTERVAL_MS = 50;
const UPDATES_PER_SNAPSHOT = 4;

/** An update has the prices that have changed, and a snapshot has all of them. */
interface Prices {
  readonly updateCount: number;
  readonly prices: Readonly<Record<string, number>>;
}

await runProgram('late-joiner', async (stopping) => {
  const options = parseOptions({
    name: 'late-joiner',
    description: 'Joins a stream of prices late, and receives a snapshot followed by each later update.',
    options: ['messages'],
    defaults: { 'aeron.sample.messages': '10' },
  });
  await using driver = await launchEmbedded(options);
  await using aeron = await Aeron.connect({ aeronDirectoryName: driver.aeronDirectoryName });
  using _publisher = await publishPrices(aeron);
  await setTimeout(UPDATES_PER_SNAPSHOT * UPDATE_INTERVAL_MS);
  await printPrices(aeron, options.settings.messages, stopping);
});

async function publishPrices(aeron: Aeron): Promise<Disposable> {
  const { updates, offerSnapshot } = await addPublications(aeron, STREAMS);
  const prices = { EURUSD: 1.08, GBPUSD: 1.27 };
  let updateCount = 0;
  const timer = setInterval(() => {
    const changed = { EURUSD: prices.EURUSD + (Math.random() - 0.5) / 1000 };
    const result = updates.offer(JSON.stringify({ updateCount: updateCount + 1, prices: changed } satisfies Prices));
    // A subscriber would never learn of a change that was back pressured, so such a change is not made.
    if (result < 0 && updates.isConnected) {
      return;
    }
    Object.assign(prices, changed);
    if (++updateCount % UPDATES_PER_SNAPSHOT === 0) {
      offerSnapshot(JSON.stringify({ updateCount, prices } satisfies Prices));
    }
  }, UPDATE_INTERVAL_MS);
  return { [Symbol.dispose]: () => clearInterval(timer) };
}

async function printPrices(aeron: Aeron, count: number, stopping: AbortSignal): Promise<void> {
  const done = new AbortController();
  let printedCount = 0;
  const print = ({ kind, message }: Change): void => {
    const { updateCount, prices }: Prices = JSON.parse(message.text());
    if (kind === 'snapshot') {
      console.log(`snapshot: ${Object.keys(prices).length} prices, after update ${updateCount}`);
    } else if (printedCount++ < count) {
      console.log(`update ${updateCount}: EURUSD=${prices['EURUSD']?.toFixed(5)}`);
    }
    if (printedCount >= count) {
      done.abort();
    }
  };
  await readChanges(aeron, STREAMS, print, AbortSignal.any([stopping, done.signal])).catch((error: unknown) => {
    if (error !== done.signal.reason) {
      throw error;
    }
  });
}
