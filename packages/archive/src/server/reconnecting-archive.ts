// SPDX-License-Identifier: Apache-2.0
/**
 * Starts an archive again after it has lost its media driver. Everything that it holds belongs to its Aeron client, so
 * a new start is the way to reconnect: the catalog and the stored requests carry all that must outlast it.
 */
import { Aeron } from '@aeron/client';
import { isAeronError, type RunningServer, toError } from '@aeron/core/internal';
import type { ArchiveSetup } from './archive-setup.ts';
import { isDriverLoss } from './conductor/archive-conductor.ts';
import type { RunningArchive } from './start-archive.ts';

const DRIVER_POLL_MS = 200;

export class ReconnectingArchive implements Pick<RunningServer, 'closed' | 'close' | 'setKeepAlive'> {
  readonly closed: Promise<void>;
  readonly #setup: ArchiveSetup;
  readonly #start: (setup: ArchiveSetup) => Promise<RunningArchive>;
  #server: RunningServer;
  #isClosing = false;
  #keepsAlive = true;
  #endSleep: (() => void) | undefined;

  constructor(first: RunningArchive, setup: ArchiveSetup, start: (setup: ArchiveSetup) => Promise<RunningArchive>) {
    // Clients and dashboards know the archive by its id. Only the first start deletes, or can be cancelled.
    const config = { ...setup.config, archiveId: first.archiveId, deleteArchiveOnStart: false };
    this.#setup = { ...setup, config, signal: undefined };
    this.#start = start;
    this.#server = first.server;
    this.closed = this.#supervise();
  }

  close(): Promise<void> {
    this.#isClosing = true;
    this.#endSleep?.();
    this.#server.close().catch(() => undefined); // `closed` has the error
    return this.closed;
  }

  setKeepAlive(keepsAlive: boolean): void {
    this.#keepsAlive = keepsAlive;
    this.#server.setKeepAlive(keepsAlive);
  }

  async #supervise(): Promise<void> {
    do {
      try {
        return await this.#server.closed;
      } catch (error) {
        if (!isDriverLoss(error)) {
          throw error;
        }
      }
    } while (await this.#restart());
  }

  /** @returns false if the archive was closed before a driver came. */
  async #restart(): Promise<boolean> {
    const { platform, config, hooks } = this.#setup;
    while (!this.#isClosing) {
      try {
        // A start would wait for the driver too, but `close` could not interrupt that.
        const { aeronDirectoryName, driverTimeoutMs } = config;
        await Aeron.connectNow({ platform, aeronDirectoryName, driverTimeoutMs }).close();
        this.#server = (await this.#start(this.#setup)).server;
        this.#server.setKeepAlive(this.#keepsAlive);
        if (this.#isClosing) {
          void this.close();
        }
        return true;
      } catch (error) {
        if (!isAeronError(error, 'DRIVER_TIMEOUT')) {
          hooks.onError(toError(error)); // `closed` may have no handler
          throw error;
        }
      }
      const { promise, resolve } = Promise.withResolvers<void>();
      const timer = platform.scheduler.after(DRIVER_POLL_MS, resolve, this.#keepsAlive);
      this.#endSleep = resolve;
      await promise;
      platform.scheduler.cancel(timer);
    }
    return false;
  }
}
