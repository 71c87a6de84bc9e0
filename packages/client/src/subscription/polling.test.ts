// SPDX-License-Identifier: Apache-2.0
import { FixedIdleStrategy } from '@aeron/core/internal';
import { bytes, SubscriptionFixture } from '../testing/subscription-fixture.ts';

describe('Subscription.startPolling', () => {
  it('calls the handler from the event loop until it is stopped', async () => {
    const fixture = new SubscriptionFixture();
    const { log } = fixture.addImage();
    const lengths: number[] = [];
    log.append({ payload: bytes(1) });
    const polling = fixture.subscription.startPolling((_buffer, _offset, length) => lengths.push(length));
    expect(lengths).toEqual([]);
    await fixture.loop.runIteration();
    expect(lengths).toEqual([1]);
    log.append({ payload: bytes(2) });
    await fixture.loop.runIteration();
    expect(lengths).toEqual([1, 2]);
    expect(polling.isRunning).toBe(true);
    polling.stop();
    polling[Symbol.dispose]();
    log.append({ payload: bytes(3) });
    await fixture.loop.runIteration();
    expect(lengths).toEqual([1, 2]);
    expect(polling.isRunning).toBe(false);
    expect(fixture.loop.pendingCount).toBe(0);
    await polling.finished;
  });

  it('uses the fragment limit and idle strategy of the options', async () => {
    const fixture = new SubscriptionFixture();
    const { image, log } = fixture.addImage();
    for (let i = 0; i < 5; i++) {
      log.append();
    }
    const published: number[] = [];
    const idleStrategy = new FixedIdleStrategy('sleep', 5_000_000);
    fixture.subscription.startPolling(() => published.push(fixture.publishedPosition(image)), {
      fragmentLimit: 2,
      idleStrategy,
    });
    await fixture.loop.runIteration();
    expect(published).toEqual([0, 0, 64, 64, 128]);
    log.append();
    await fixture.loop.runIteration(4);
    expect(published).toHaveLength(5);
    await fixture.loop.runIteration(1);
    expect(published).toHaveLength(6);
  });

  it('lets other work run while messages keep arriving', async () => {
    const fixture = new SubscriptionFixture();
    const { log } = fixture.addImage();
    for (let i = 0; i < 1000; i++) {
      log.append();
    }
    let count = 0;
    fixture.subscription.startPolling(() => {
      fixture.loop.advanceBusy(50_000);
      count++;
    });
    await fixture.loop.runIteration();
    expect(count).toBeLessThanOrEqual(60);
    for (let i = 0; i < 60; i++) {
      await fixture.loop.runIteration();
    }
    expect(count).toBe(1000);
  });

  it('can be stopped by the handler', async () => {
    const fixture = new SubscriptionFixture();
    const { log } = fixture.addImage();
    log.append();
    log.append();
    let count = 0;
    const polling = fixture.subscription.startPolling(
      () => {
        count++;
        polling.stop();
      },
      { fragmentLimit: 1 },
    );
    await fixture.loop.runIteration();
    expect(count).toBe(1);
    expect(fixture.loop.pendingCount).toBe(0);
  });

  it('stops when its signal aborts, even before the start', async () => {
    const fixture = new SubscriptionFixture();
    const abort = new AbortController();
    const polling = fixture.subscription.startPolling(() => undefined, { signal: abort.signal });
    await fixture.loop.runIteration();
    abort.abort();
    await polling.finished;
    const late = fixture.subscription.startPolling(() => undefined, { signal: abort.signal });
    await late.finished;
    expect(fixture.loop.pendingCount).toBe(0);
  });

  it.each(['subscription', 'client'])('stops when the %s closes', async (what) => {
    const fixture = new SubscriptionFixture();
    const polling = fixture.subscription.startPolling(() => undefined);
    await fixture.loop.runIteration();
    if (what === 'client') {
      fixture.conductor.isClosed = true;
    } else {
      fixture.subscription.close();
    }
    await fixture.loop.runIteration(1);
    await polling.finished;
    expect(polling.isRunning).toBe(false);
  });

  it('continues after an error that the error handler has taken', async () => {
    const fixture = new SubscriptionFixture();
    const { log } = fixture.addImage();
    log.append();
    log.append();
    let count = 0;
    fixture.subscription.startPolling(() => {
      count++;
      throw new Error('handler');
    });
    await fixture.loop.runIteration();
    expect(count).toBe(2);
    expect(fixture.errors).toHaveLength(2);
  });

  it('stops with the error when the error handler throws, and reports it', async () => {
    const fixture = new SubscriptionFixture();
    const { log } = fixture.addImage();
    log.append();
    fixture.errorHandler = (error) => {
      throw error;
    };
    const failure = new Error('handler');
    const polling = fixture.subscription.startPolling(() => {
      throw failure;
    });
    await fixture.loop.runIteration();
    await expect(polling.finished).rejects.toBe(failure);
    expect(fixture.conductor.reported).toEqual([failure]);
    expect(polling.isRunning).toBe(false);
    expect(fixture.loop.pendingCount).toBe(0);
  });

  it('reports the error of a poll that has also stopped it', async () => {
    const fixture = new SubscriptionFixture();
    const { log } = fixture.addImage();
    log.append();
    fixture.errorHandler = (error) => {
      throw error;
    };
    const failure = new Error('handler');
    const polling = fixture.subscription.startPolling(() => {
      polling.stop();
      throw failure;
    });
    await fixture.loop.runIteration();
    await polling.finished;
    expect(fixture.conductor.reported).toEqual([failure]);
  });
});
