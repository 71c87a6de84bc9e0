// SPDX-License-Identifier: Apache-2.0
/** Drivers in this process, each with its threading mode and a client. They communicate over the loopback interface. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Aeron } from '@aeron/client';
import { warningLogger } from '@aeron/core/internal-testing';
import { MediaDriver, type MediaDriverOptions } from '@aeron/driver';

const SHARED_MEMORY = '/dev/shm';
const LIMIT_MS = 60_000;

/** One driver and its client. */
export interface LoopbackNode {
  readonly driver: MediaDriver;
  readonly aeron: Aeron;
  /** Errors that driver and client reported. Empty after a successful run. */
  readonly errors: Error[];
}

export class Loopback {
  readonly #directory = mkdtempSync(join(existsSync(SHARED_MEMORY) ? SHARED_MEMORY : tmpdir(), 'aeron-loopback-'));
  readonly #nodes: LoopbackNode[] = [];
  #directories = 0;
  #isClosed = false;

  get directory(): string {
    return this.#directory;
  }

  async node(options: MediaDriverOptions = {}): Promise<LoopbackNode> {
    const errors: Error[] = [];
    const report = (error: Error) => errors.push(error);
    const aeronDirectoryName = join(this.#directory, `aeron-${this.#directories++}`);
    const driver = await MediaDriver.launch({
      aeronDirectoryName,
      dirDeleteOnShutdown: true,
      publicationTermBufferLength: '64k',
      ipcTermBufferLength: '64k',
      timerIntervalNs: '20ms',
      publicationLingerTimeoutNs: '100ms',
      logger: warningLogger((text) => errors.push(new Error(text))),
      errorHandler: report,
      ...options,
    });
    if (driver.config.threadingMode === 'INVOKER') {
      this.#invoke(driver);
    }
    const aeron = await Aeron.connect({ aeronDirectoryName, errorHandler: report });
    const node = { driver, aeron, errors };
    this.#nodes.push(node);
    return node;
  }

  /** Closes clients and drivers, and deletes their files. */
  async close(): Promise<void> {
    for (const { aeron, driver } of this.#nodes) {
      await aeron.close();
      await driver.close().catch(() => undefined);
    }
    this.#isClosed = true;
    rmSync(this.#directory, { recursive: true, force: true });
  }

  /** Invokes the driver, as an application does between its own work. */
  #invoke(driver: MediaDriver): void {
    const turn = () => {
      if (!this.#isClosed && !driver.invoker.isClosed) {
        driver.invoker.invoke();
        setImmediate(turn);
      }
    };
    turn();
  }
}

/** Checks a condition once per event loop iteration, until it holds. */
export async function yieldUntil(what: string, condition: () => boolean): Promise<void> {
  const deadlineMs = Date.now() + LIMIT_MS;
  while (!condition()) {
    if (Date.now() > deadlineMs) {
      throw new Error(`timeout: ${what}`);
    }
    await new Promise((resolve) => setImmediate(resolve));
  }
}
