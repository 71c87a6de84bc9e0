// SPDX-License-Identifier: Apache-2.0
/** Subscribers that may be left behind (`tether=false`) do not stop their publisher, however few of them there are. */

import type { Publication } from '@aeron/client';
import { Loopback, type LoopbackNode, yieldUntil } from '../support/loopback.ts';
import { freePort } from '../support/ports.ts';

const TIMEOUTS = 'untethered-window-limit-timeout=20ms|untethered-linger-timeout=20ms|untethered-resting-timeout=600s';
const message = Buffer.alloc(1000);

let loopback: Loopback;
let node: LoopbackNode;
let nextStreamId = 1001;

beforeAll(async () => {
  loopback = new Loopback();
  // A timer tick would come too late for these tests: timeouts that are shorter must not wait for it.
  node = await loopback.node({
    timerIntervalNs: '100s',
  });
});

afterAll(() => loopback.close());

/** Publishes far more than a subscriber that does not poll can hold. */
async function publishManyWindows(publication: Publication, onTurn = (): void => undefined): Promise<void> {
  const target = publication.position + 10 * publication.termBufferLength;
  await yieldUntil('the publisher to go on', () => {
    onTurn();
    publication.offer(message);
    return publication.position >= target;
  });
}

describe('a publisher continues without a slow untethered subscriber', () => {
  it.each([
    ['with timeouts on the subscription', '', `|${TIMEOUTS}`],
    ['with timeouts on the publication', `?${TIMEOUTS}`, ''],
  ])('that is the only one, %s @weekly', async (_name, onPublication, onSubscription) => {
    const streamId = nextStreamId++;
    const slow = await node.aeron.addSubscription(`aeron:ipc?tether=false${onSubscription}`, streamId);
    const publication = await node.aeron.addPublication(`aeron:ipc${onPublication}`, streamId);
    await publishManyWindows(publication);
    expect(publication.isConnected).toBe(true);
    publication.close();
    slow.close();
  });

  it('beside another one, which misses nothing', async () => {
    const streamId = nextStreamId++;
    const slow = await node.aeron.addSubscription(`aeron:ipc?tether=false|${TIMEOUTS}`, streamId);
    const fast = await node.aeron.addSubscription('aeron:ipc', streamId);
    const publication = await node.aeron.addPublication('aeron:ipc', streamId);
    let received = 0;
    const poll = () => fast.poll(() => received++, 1000);
    const start = publication.position;
    await publishManyWindows(publication, poll);
    await yieldUntil('all messages', () => poll() === 0 && fast.imageAtIndex(0).position === publication.position);
    expect(received).toBeGreaterThanOrEqual(Math.floor((publication.position - start) / 1056) - 10);
    publication.close();
    slow.close();
    fast.close();
  });

  it('that is the only one of a network stream', async () => {
    const channel = `aeron:udp?endpoint=127.0.0.1:${await freePort()}`;
    const slow = await node.aeron.addSubscription(`${channel}|tether=false|${TIMEOUTS}`, 1);
    const publication = await node.aeron.addPublication(channel, 1);
    await publishManyWindows(publication);
    publication.close();
    slow.close();
  });
});
