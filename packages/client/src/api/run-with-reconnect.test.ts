// SPDX-License-Identifier: Apache-2.0
import type { AeronError } from '@aeron/core';
import type { AeronOptions } from '../conductor/client-options.ts';
import { FAKE_DIRECTORY, FakeDriver } from '../testing/fake-driver.ts';
import { Aeron } from './aeron.ts';

const NS_PER_MS = 1e6;
const LIMIT_MS = 60_000;

const DRIVER_HAS_SHUT_DOWN = -1;

/** A run against a fake driver in a simulated world. */
class Run {
  readonly driver = FakeDriver.started();
  readonly errors: string[] = [];
  isDriverAlive = true;

  options(options: AeronOptions = {}): AeronOptions {
    return {
      aeronDirectoryName: FAKE_DIRECTORY,
      platform: this.driver.clientPlatform(),
      driverTimeoutMs: 1000,
      errorHandler: (error) => this.errors.push((error as AeronError).code),
      ...options,
    };
  }

  /** Calls back after this simulated time. */
  after(delayMs: number, callback: () => void): void {
    this.driver.clientPlatform().scheduler.after(delayMs, callback, true);
  }

  /** Advances the time until the promise settles. */
  async settle<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false;
    const settled = (): void => {
      isSettled = true;
    };
    promise.then(settled, settled);
    for (let ms = 0; !isSettled; ms++) {
      if (ms > LIMIT_MS) {
        throw new Error('not settled');
      }
      if (this.isDriverAlive) {
        this.driver.readCommands();
      }
      this.driver.world.step(NS_PER_MS);
      await new Promise((resolve) => setImmediate(resolve));
    }
    return promise;
  }
}

async function fired(signal: AbortSignal): Promise<void> {
  if (!signal.aborted) {
    await new Promise((resolve) => signal.addEventListener('abort', resolve, { once: true }));
  }
}

describe('Aeron.run', () => {
  it('returns the result of the callback and closes the client', async () => {
    const run = new Run();
    let client: Aeron | undefined;
    const result = await run.settle(
      Aeron.run(run.options(), async (aeron) => {
        client = aeron;
        const publication = await aeron.addPublication('aeron:ipc', 1001);
        return publication.streamId;
      }),
    );
    expect(result).toBe(1001);
    expect(client).toMatchObject({ isClosed: true, closeReason: undefined });
  });

  it('rejects with the error of the callback while the driver is running', async () => {
    const run = new Run();
    const program = async (): Promise<never> => {
      throw new Error('a bug');
    };
    await expect(run.settle(Aeron.run(run.options(), program))).rejects.toThrow('a bug');
    expect(run.errors).toEqual([]);
  });

  it('runs the callback again when the driver is back, and reports each failed search in between', async () => {
    const run = new Run();
    const reasons: unknown[] = [];
    const result = await run.settle(
      Aeron.run(run.options(), async (aeron, signal) => {
        if (reasons.length === 2) {
          return `client ${aeron.isClosed ? 'closed' : 'open'}`;
        }
        run.isDriverAlive = false;
        run.driver.ring.putConsumerHeartbeatTimeMs(DRIVER_HAS_SHUT_DOWN);
        await fired(signal);
        reasons.push((signal.reason as AeronError).code);
        run.after(3000, () => {
          run.isDriverAlive = true;
        });
        throw new Error('whatever follows from it');
      }),
    );
    expect(result).toBe('client open');
    expect(reasons).toEqual(['DRIVER_TIMEOUT', 'DRIVER_TIMEOUT']);
    expect(new Set(run.errors)).toEqual(new Set(['DRIVER_TIMEOUT']));
  });

  it('is cancelled by its signal, while the program runs and while there is no driver', async () => {
    const run = new Run();
    const running = new AbortController();
    const program = async (_: Aeron, signal: AbortSignal): Promise<void> => {
      running.abort(new Error('enough'));
      await fired(signal);
      signal.throwIfAborted();
    };
    await expect(run.settle(Aeron.run(run.options({ signal: running.signal }), program))).rejects.toThrow('enough');
    run.isDriverAlive = false;
    run.driver.ring.putConsumerHeartbeatTimeMs(DRIVER_HAS_SHUT_DOWN);
    const searching = new AbortController();
    const { signal } = searching;
    run.after(3000, () => searching.abort(new DOMException('too late', 'TimeoutError')));
    await expect(run.settle(Aeron.run(run.options({ signal }), program))).rejects.toMatchObject({
      name: 'TimeoutError',
    });
  });

  it('rejects immediately when waiting cannot help', async () => {
    const run = new Run();
    const options = run.options({ keepAliveIntervalNs: '60s' });
    await expect(run.settle(Aeron.run(options, () => undefined))).rejects.toMatchObject({ code: 'CONFIGURATION' });
  });
});
