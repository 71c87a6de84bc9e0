// SPDX-License-Identifier: Apache-2.0
import { SubscriptionFixture, settle } from '../testing/subscription-fixture.ts';
import type { Message } from './message.ts';

describe('Subscription.batches', () => {
  it('yields all available messages of all images, and then those that arrive later', async () => {
    const fixture = new SubscriptionFixture();
    const [first, second] = [fixture.addImage(), fixture.addImage()];
    for (let i = 0; i < 100; i++) {
      first.log.append({ payload: Buffer.of(i) });
      second.log.append({ payload: Buffer.of(i) });
    }
    const batches = fixture.subscription.batches({ maxMessages: 150 });
    const lengths: number[] = [];
    const received: Message[] = [];
    const reading = (async () => {
      for await (const batch of batches) {
        lengths.push(batch.length);
        received.push(...batch);
        if (received.length === 201) {
          return;
        }
      }
    })();
    await settle();
    await fixture.loop.runIteration(1);
    expect(lengths).toEqual([150, 50]);
    first.log.append({ payload: Buffer.of(100) });
    await fixture.loop.runIteration(1);
    await fixture.loop.runIteration(1);
    await reading;
    const ofFirst = received.filter(({ image }) => image === first.image);
    expect(ofFirst.map(({ data }) => data[0])).toEqual(Array.from({ length: 101 }, (_, i) => i));
    expect(fixture.publishedPosition(first.image)).toBe(first.image.position);
  });

  it('assembles fragments, and keeps copies of every length intact', async () => {
    const fixture = new SubscriptionFixture();
    const { log } = fixture.addImage();
    const payloads = Array.from({ length: 90 }, (_, i) => Buffer.alloc(i * 7, i));
    for (const payload of payloads) {
      log.append({ payload: payload.subarray(0, 64), flags: 0x80 });
      log.append({ payload: payload.subarray(64), flags: 0x40 });
    }
    const { value = [] } = await fixture.subscription.batches().next();
    expect(value.map(({ data }) => data.toString('hex'))).toEqual(payloads.map((each) => each.toString('hex')));
  });

  it('ends when the subscription closes, and rejects with the reason of its signal', async () => {
    const fixture = new SubscriptionFixture();
    fixture.addImage();
    await expect(
      fixture.subscription.batches({ signal: AbortSignal.abort(new Error('enough')) }).next(),
    ).rejects.toThrow('enough');
    const pending = fixture.subscription.batches().next();
    await settle();
    fixture.subscription.close();
    for (let i = 0; i < 20; i++) {
      await fixture.loop.runIteration(1);
    }
    await expect(pending).resolves.toEqual({ done: true, value: undefined });
  });
});
