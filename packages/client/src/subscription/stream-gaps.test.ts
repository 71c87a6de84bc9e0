// SPDX-License-Identifier: Apache-2.0
import { DATA_HEADER_BEGIN_FLAG, putEndOfStreamPosition, putIsPublicationRevoked } from '@aeron/codecs/internal';
import { SubscriptionFixture } from '../testing/subscription-fixture.ts';

/** The subscription loses its image at position 0, and gets a new one after `missedCount` messages. */
function rejoin(missedCount: number, channel?: string): SubscriptionFixture {
  const fixture = new SubscriptionFixture(channel);
  const { image, log } = fixture.addImage();
  fixture.subscription.removeImage(image.correlationId);
  for (let i = 0; i < missedCount; i++) {
    log.append({ payload: Buffer.from('missed') });
  }
  fixture.addImageOf(log);
  log.append({ payload: Buffer.from('after') });
  return fixture;
}

describe('a gap in a session', () => {
  it.each([true, false])('fails one iteration, and the next continues after it: copy=%s', async (copy) => {
    const { subscription } = rejoin(2);
    await expect(subscription.messages({ copy }).next()).rejects.toMatchObject({
      code: 'STREAM_GAP',
      fields: { fromPosition: 0, toPosition: 128 },
    });
    expect((await subscription.messages({ copy }).next()).value?.text()).toBe('after');
  });

  it('fails batches', async () => {
    await expect(rejoin(1).subscription.batches().next()).rejects.toMatchObject({ code: 'STREAM_GAP' });
  });

  it('is reported once by startPolling, which continues', async () => {
    const { subscription, loop, conductor } = rejoin(1);
    const lengths: number[] = [];
    subscription.startPolling((_buffer, _offset, length) => lengths.push(length));
    await loop.runIteration(1);
    await loop.runIteration(1);
    expect(conductor.reported).toMatchObject([{ code: 'STREAM_GAP' }]);
    expect(lengths).toEqual([5]);
  });

  it.each([
    [0, 'aeron:ipc'],
    [1, 'aeron:ipc?tether=false'],
    [1, 'aeron-spy:aeron:udp?endpoint=localhost:9000|tether=false'],
    [1, 'aeron:udp?endpoint=localhost:9000|reliable=false'],
  ])('is no error after %i missed messages on %s', async (missedCount, channel) => {
    expect((await rejoin(missedCount, channel).subscription.messages().next()).value?.text()).toBe('after');
  });

  it('includes a message whose first fragments were in the old image', async () => {
    const fixture = new SubscriptionFixture();
    const { image, log } = fixture.addImage();
    log.append({ payload: new Uint8Array(32), flags: DATA_HEADER_BEGIN_FLAG });
    const next = fixture.subscription.messages().next();
    const outcome = next.catch((error) => error);
    fixture.subscription.removeImage(image.correlationId);
    fixture.addImageOf(log);
    await fixture.loop.runIteration(1);
    expect(await outcome).toMatchObject({ code: 'STREAM_GAP' });
  });

  it('excludes the view that the loop is processing', async () => {
    const fixture = new SubscriptionFixture();
    const { image, log } = fixture.addImage();
    log.append();
    const iterator = fixture.subscription.messages({ copy: false });
    await iterator.next();
    fixture.subscription.removeImage(image.correlationId);
    fixture.addImageOf(log);
    log.append();
    expect((await iterator.next()).value?.position).toBe(64);
  });

  it('includes the unread end of a stream', async () => {
    const fixture = new SubscriptionFixture();
    const { image, log } = fixture.addImage();
    log.append();
    putEndOfStreamPosition(log.logBuffers.metadata, log.writePosition);
    fixture.subscription.removeImage(image.correlationId);
    await expect(fixture.subscription.messages().next()).rejects.toMatchObject({ code: 'STREAM_GAP' });
  });
});

describe('endOnDisconnect', () => {
  it.each([
    [false, { done: true }],
    [true, { code: 'IMAGE_LOST' }],
  ])('notices an image that closes while the loop is busy: revoked=%s', async (isRevoked, outcome) => {
    const fixture = new SubscriptionFixture();
    const { image, log } = fixture.addImage();
    log.append();
    const iterator = fixture.subscription.messages({ endOnDisconnect: true });
    await iterator.next();
    putEndOfStreamPosition(log.logBuffers.metadata, log.writePosition);
    putIsPublicationRevoked(log.logBuffers.metadata, isRevoked);
    fixture.subscription.removeImage(image.correlationId);
    expect(await iterator.next().catch((error) => error)).toMatchObject(outcome);
  });
});
