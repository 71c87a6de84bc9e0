// SPDX-License-Identifier: Apache-2.0
/**
 * The ways in which one peer can try to take the memory of all. Each attack measures what it has cost, without the
 * driver's own counting, and checks that another peer is served during it and after it.
 */
import type { SimulatedWorld } from '@aeron/core/internal-testing';
import { expectThat } from '../model/expect.ts';
import { allowedBytesOf, HOST, LimitedDriver, type MemorySizes, MIB } from './limited-driver.ts';

/** The replies to a peer are charged to the identity in `owner`. */
const repliesTo = (address: string, termLength: string): string =>
  `aeron:ipc?owner=address:${address}|term-length=${termLength}`;

/**
 * A server responds to a peer with long messages on many streams, all within one duty cycle, and the peer reads none.
 */
export async function leaveResponsesUnread(world: SimulatedWorld, sizes: MemorySizes): Promise<string> {
  const driver = await LimitedDriver.launch(world, sizes);
  const honest = [driver.add(repliesTo('10.0.0.8', '8m')), driver.add('aeron:ipc?term-length=8m')];
  const idleBytes = driver.usedBytes();
  const quotaBytes = (allowedBytesOf(sizes) - idleBytes) / 2;
  const responseLength = world.random.pick([MIB, 2 * MIB]);
  const count = Math.ceil((1.5 * quotaBytes) / responseLength);
  const unread = Array.from({ length: count }, () => driver.add(repliesTo('10.0.0.9', '16m')));
  const respond = (): boolean => {
    for (const stream of unread) {
      stream.send(responseLength);
    }
    return unread.some(({ sentLength }) => sentLength > 0);
  };
  // The simulation may preempt the conductor, so the rounds begin when it has granted the first memory.
  driver.until('the first response', respond, 10);
  for (let round = 0; round < 3; round++) {
    driver.step(10);
    respond();
  }
  const takenBytes = driver.usedBytes() - idleBytes;
  const details = `takenBytes=${takenBytes} quotaBytes=${quotaBytes} askedBytes=${3 * count * responseLength}`;
  expectThat(takenBytes <= quotaBytes, () => `unread responses pass the quota of their peer: ${details}`);
  expectThat(takenBytes >= responseLength, () => `no response was written: ${details}`);

  honest.push(driver.add(repliesTo('10.0.0.7', '8m')));
  for (const stream of honest) {
    driver.transferLong(stream, MIB);
  }
  // When the peer reads again, each of its streams is served.
  driver.until(
    'the responses',
    () => {
      for (const stream of unread) {
        stream.send(responseLength, stream.sentLength === 0 ? 1 : 0);
        stream.read();
      }
      return unread.every(({ readLength }) => readLength > 0);
    },
    20,
  );
  driver.transfer(honest, MIB / 4);
  return details;
}

const PADDING_PORT = 7100;
const PADDING_TERM_LENGTH = 32 * MIB;
const PADDING_STREAM_COUNT = 3;
/** It holds the page tables of two of the streams. */
const PADDING_QUOTA = 1.5 * MIB;
/** One page table covers this many bytes of a mapping. */
const COVERED_LENGTH = 2 * MIB;
/** A table is one page, in the mappings of the conductor, the receiver and the subscriber. */
const TABLES_LENGTH = 3 * 4096;

/** A peer moves its streams through their logs with padding frames, each of which needs new page tables. */
export async function sendPadding(world: SimulatedWorld, sizes: MemorySizes): Promise<string> {
  const driver = await LimitedDriver.launch(world, sizes, { peerMaxMemoryBytes: PADDING_QUOTA });
  const { aeron } = driver;
  const honest = driver.add('aeron:udp?endpoint=127.0.0.1:7000');
  const targetAddress = world.host(HOST).addresses[0] as string;
  const subscriptionId = aeron.asyncAddSubscription(`aeron:udp?endpoint=${targetAddress}:${PADDING_PORT}`, 1);
  const subscription = driver.until('a subscription', () => aeron.getSubscription(subscriptionId));
  let sentBytes = 0;
  const send = (...words: number[]): void => {
    const content = new Uint8Array(Int32Array.from(words).buffer);
    sentBytes += content.length;
    world.network.inject({
      content,
      sourceAddress: '10.0.0.9',
      sourcePort: 1,
      targetAddress,
      targetPort: PADDING_PORT,
    });
  };
  const hasImages = (): boolean => {
    for (let sessionId = 0; sessionId < PADDING_STREAM_COUNT; sessionId++) {
      send(40, 5 << 16, 0, sessionId, 1, 0, 0, PADDING_TERM_LENGTH, 1408, 0);
    }
    return subscription.images.length > 0;
  };
  driver.until('the images', hasImages, 20);
  for (let step = 0; step < 300; step++) {
    hasImages();
    for (const { position, sessionId } of subscription.images) {
      const termId = Math.floor(position / PADDING_TERM_LENGTH);
      send(COVERED_LENGTH, 0xc000, position % PADDING_TERM_LENGTH, sessionId, 1, termId, 0, 0);
    }
    honest.send(1000);
    honest.read();
    driver.step(20);
    subscription.poll(() => undefined, 10);
  }
  const ends = subscription.images.map(({ position }) => Math.min(position, 3 * PADDING_TERM_LENGTH));
  const tablesBytes = ends.reduce((sum, end) => sum + (end / COVERED_LENGTH) * TABLES_LENGTH, 0);
  const details = `tablesBytes=${tablesBytes} quotaBytes=${PADDING_QUOTA} sentBytes=${sentBytes}`;
  expectThat(tablesBytes <= PADDING_QUOTA, () => `the page tables of a peer pass its quota: ${details}`);
  expectThat(tablesBytes >= PADDING_QUOTA / 4, () => `the padding was not taken: ${details}`);
  expectThat(Math.min(...ends) === 3 * PADDING_TERM_LENGTH, () => `an accepted stream has stalled: ends=${ends}`);
  expectThat(honest.readLength >= 290_000, () => `another peer had to wait: readLength=${honest.readLength}`);
  driver.transfer([honest], MIB / 4);
  return details;
}
