// SPDX-License-Identifier: Apache-2.0
/** For tests: a client connected to a fake driver, in a simulated world with virtual time. */
import { NS_PER_MS } from '@aeron/core/internal';
import { Aeron } from '../api/aeron.ts';
import type { AeronOptions } from '../conductor/client-options.ts';
import { FAKE_DIRECTORY, FakeDriver } from './fake-driver.ts';

const DEFAULT_SETTLE_TIMEOUT_MS = 60_000;

export class ClientHarness {
  readonly driver: FakeDriver;
  readonly aeron: Aeron;
  /** Errors that the error handler received. */
  readonly errors: Error[];
  /** Whether the fake driver reads commands and writes its heartbeat on each `tick`. */
  isDriverAlive = true;

  private constructor(driver: FakeDriver, aeron: Aeron, errors: Error[]) {
    this.driver = driver;
    this.aeron = aeron;
    this.errors = errors;
  }

  static open(options: AeronOptions = {}, driver = FakeDriver.started()): ClientHarness {
    const errors: Error[] = [];
    const aeron = Aeron.connectNow({
      aeronDirectoryName: FAKE_DIRECTORY,
      platform: driver.clientPlatform(),
      errorHandler: (error) => errors.push(error),
      ...options,
    });
    return new ClientHarness(driver, aeron, errors);
  }

  /** Advances the time in steps of 1 ms. In each step the driver responds to commands, and promises settle. */
  async advance(durationMs: number): Promise<void> {
    for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs++) {
      this.tick();
      await flushPromises();
    }
  }

  /** Advances the time until the promise settles. @returns its value. */
  async settle<T>(promise: Promise<T>, limitMs = DEFAULT_SETTLE_TIMEOUT_MS): Promise<T> {
    let isSettled = false;
    const markSettled = (): void => {
      isSettled = true;
    };
    promise.then(markSettled, markSettled);
    for (let elapsedMs = 0; !isSettled; elapsedMs++) {
      if (elapsedMs > limitMs) {
        throw new Error(`promise has not settled: limitMs=${limitMs}`);
      }
      this.tick();
      await flushPromises();
    }
    return promise;
  }

  /** Advances the time by 1 ms, after letting the driver read commands. */
  tick(): void {
    if (this.isDriverAlive) {
      this.driver.readCommands();
    }
    this.driver.world.step(NS_PER_MS);
  }
}

/** Lets settled promises run their callbacks. */
function flushPromises(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
