// SPDX-License-Identifier: Apache-2.0
import { PublicationFixture } from '../testing/publication-fixture.ts';
import { settle } from '../testing/subscription-fixture.ts';
import { DirectBufferVector } from './direct-buffer-vector.ts';

const TERM_LENGTH = 65536;

describe('an awaited offer', () => {
  it('is published immediately if flow control allows it', async () => {
    const fixture = new PublicationFixture();
    await expect(fixture.concurrent().offerAsync('now')).resolves.toBe(64);
    expect(fixture.loop.pendingCount).toBe(0);
  });

  it('continues in the next term by itself', async () => {
    const fixture = new PublicationFixture({ position: TERM_LENGTH - 64 });
    const pending = fixture.concurrent().offerAsync('x'.repeat(100));
    await fixture.loop.runIteration();
    await expect(pending).resolves.toBe(TERM_LENGTH + 160);
  });

  it('waits for flow control and subscribers, in the order of the calls', async () => {
    const fixture = new PublicationFixture();
    fixture.limit = 0;
    fixture.isConnected = false;
    const publication = fixture.exclusive();
    const done: string[] = [];
    const offers = ['one', 'two', 'three'].map(async (text) => {
      await publication.offerAsync([new DirectBufferVector(Buffer.from(text))]);
      done.push(text);
    });
    await fixture.loop.runIteration(5);
    fixture.isConnected = true;
    await fixture.loop.runIteration(5);
    expect(done).toEqual([]);
    fixture.limit = 64;
    await fixture.loop.runIteration(1);
    expect(done).toEqual(['one']);
    fixture.limit = 1024;
    await fixture.loop.runIteration(1);
    await Promise.all(offers);
    expect(fixture.read().map(({ text }) => text)).toEqual(['one', 'two', 'three']);
    expect(fixture.loop.pendingCount).toBe(0);
  });

  it('resolves with the position of its own message when several are published together', async () => {
    const fixture = new PublicationFixture();
    fixture.limit = 0;
    const publication = fixture.exclusive();
    const texts = ['one', 'x'.repeat(100), '', 'y'.repeat(3000), 'five'];
    const offers = [
      ...texts.map((text) => publication.offerAsync(text)),
      publication.offerAsync(['two ', 'parts']),
      publication.offerAsync('last', { reservedValueSupplier: () => 7n }),
    ];
    fixture.limit = TERM_LENGTH / 2;
    await fixture.loop.runIteration();
    const positions = await Promise.all(offers);
    const messages = fixture.read();
    expect(messages.map(({ text }) => text)).toEqual([...texts, 'two parts', 'last']);
    expect(positions).toEqual(messages.map(({ position }) => position));
    expect(messages.at(-1)?.reservedValue).toBe(7n);
    expect(fixture.loop.pendingCount).toBe(0);
  });

  it.each([
    ['bytes', (length: number) => new Uint8Array(length)],
    ['text', (length: number) => 'é'.repeat(length / 2)],
    ['parts', (length: number) => [new Uint8Array(length - 2), 'é']],
  ])('rejects too long %s without waiting for a subscriber', async (_, messageOf) => {
    const fixture = new PublicationFixture();
    fixture.limit = 0;
    fixture.isConnected = false;
    const publication = fixture.concurrent();
    const longest = publication.offerAsync(messageOf(publication.maxMessageLength));
    const tooLong = publication.offerAsync(messageOf(publication.maxMessageLength + 2));
    await expect(tooLong).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
    fixture.limit = TERM_LENGTH / 2;
    await fixture.loop.runIteration();
    await expect(longest).resolves.toBeGreaterThan(publication.maxMessageLength);
  });

  it.each([1, 2, 7])('publishes the other offers in order if all but each %dth is aborted', async (step) => {
    const fixture = new PublicationFixture();
    fixture.limit = 0;
    const publication = fixture.exclusive();
    const controller = new AbortController();
    const texts = Array.from({ length: 50 }, (_, index) => String(index));
    const isKept = (text: string): boolean => Number(text) % step === 0 && text !== '20';
    const offers = Promise.allSettled(
      texts.map((text) => publication.offerAsync(text, isKept(text) ? {} : { signal: controller.signal })),
    );
    controller.abort();
    fixture.limit = TERM_LENGTH / 2;
    await fixture.loop.runIteration();
    const positions = (await offers).flatMap((offer) => (offer.status === 'fulfilled' ? [offer.value] : []));
    expect(fixture.read().map(({ text, position }) => [text, position])).toEqual(
      texts.filter(isKept).map((text, index) => [text, positions[index]]),
    );
    expect(publication.hasPendingOffers).toBe(false);
  });

  it('retries on each event loop iteration first, then once per millisecond', async () => {
    const fixture = new PublicationFixture();
    fixture.limit = 0;
    const pending = fixture.concurrent().offerAsync('x');
    for (let i = 0; i < 99; i++) {
      await fixture.loop.runIteration();
      expect(fixture.loop.pendingCount).toBe(1);
    }
    fixture.limit = 64;
    await fixture.loop.runIteration(0);
    await fixture.loop.runIteration(1);
    await expect(pending).resolves.toBe(64);
  });

  it('rejects with TIMEOUT', async () => {
    const fixture = new PublicationFixture();
    fixture.limit = 0;
    const pending = fixture.concurrent().offerAsync('x', { timeoutMs: 10 });
    pending.catch(() => undefined);
    await fixture.loop.runIteration(9);
    await fixture.loop.runIteration(2);
    await expect(pending).rejects.toMatchObject({
      code: 'TIMEOUT',
      message: expect.stringContaining('BACK_PRESSURED'),
    });
    expect(fixture.loop.pendingCount).toBe(0);
  });

  it('rejects with the reason of its signal, and the next offer continues', async () => {
    const fixture = new PublicationFixture();
    fixture.limit = 0;
    const publication = fixture.concurrent();
    const controller = new AbortController();
    const first = publication.offerAsync('one', { signal: controller.signal });
    const second = publication.offerAsync('two');
    controller.abort(new Error('no more'));
    await expect(first).rejects.toThrow('no more');
    await expect(publication.offerAsync('three', { signal: controller.signal })).rejects.toThrow('no more');
    fixture.limit = 64;
    await fixture.loop.runIteration();
    await expect(second).resolves.toBe(64);
    expect(fixture.read().map(({ text }) => text)).toEqual(['two']);
  });

  it('rejects when the publication is closed', async () => {
    const fixture = new PublicationFixture();
    fixture.limit = 0;
    const publication = fixture.concurrent();
    const pending = publication.offerAsync('x');
    publication.close();
    await expect(pending).rejects.toMatchObject({ code: 'CLOSED' });
    await expect(publication.offerAsync('y')).rejects.toMatchObject({ code: 'CLOSED' });
    await settle();
    expect(fixture.loop.pendingCount).toBe(0);
  });

  it('rejects at the last position, and for a message that is too long', async () => {
    const end = TERM_LENGTH * 2 ** 31;
    const fixture = new PublicationFixture({ position: end - 32 });
    fixture.limit = end;
    const publication = fixture.concurrent();
    await expect(publication.offerAsync('x')).rejects.toMatchObject({ code: 'MAX_POSITION_EXCEEDED' });
    const other = new PublicationFixture();
    other.limit = 0;
    const pending = other.concurrent().offerAsync(Buffer.alloc(9000));
    const next = expect(pending).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
    other.limit = 64;
    await other.loop.runIteration();
    await next;
  });
});

describe('waiting for a subscriber', () => {
  it('lasts until the driver has set the first limit, so that the first offer succeeds', async () => {
    const fixture = new PublicationFixture();
    const { limit } = fixture;
    fixture.limit = 0;
    const publication = fixture.concurrent();
    const offered = publication.waitForSubscriber().then(() => publication.offer('first'));
    await fixture.loop.runIteration(1);
    fixture.limit = limit;
    await fixture.loop.runIteration(1);
    expect(await offered).toBeGreaterThan(0);
  });

  it('resolves when one is connected, or rejects at the timeout', async () => {
    const fixture = new PublicationFixture();
    fixture.isConnected = false;
    const publication = fixture.concurrent();
    const connected = publication.waitForSubscriber();
    const inVain = publication.waitForSubscriber({ timeoutMs: 5 });
    inVain.catch(() => undefined);
    for (let i = 0; i < 20; i++) {
      await fixture.loop.runIteration(1);
    }
    await expect(inVain).rejects.toMatchObject({ code: 'TIMEOUT' });
    fixture.isConnected = true;
    await fixture.loop.runIteration(1);
    await connected;
    publication.close();
    await expect(publication.waitForSubscriber()).rejects.toMatchObject({ code: 'CLOSED' });
  });
});
