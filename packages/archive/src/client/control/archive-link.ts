// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps a control session with an archive open: connects again whenever it is lost. It works only while `poll` is
 * called.
 *
 * @source aeron-archive/AsyncAeronArchive
 */
import type { Aeron } from '@aeron/client';
import { toError } from '@aeron/core/internal';
import type { ArchiveClientConfig } from '../config/archive-client-options.ts';
import { AsyncConnect } from '../connect/async-connect.ts';
import type { ArchiveSession } from './archive-session.ts';

/** Pause after an attempt that has failed at once, such as one with wrong credentials. */
const RETRY_DELAY_NS = 1_000_000_000;

export interface ArchiveLinkListener {
  /** A session is open. Called before it is polled. */
  onConnected?(session: ArchiveSession): void;
  /** An attempt to connect has failed. The next one follows by itself. */
  onConnectError(error: Error): void;
}

export class ArchiveLink {
  /** When the last session was lost. Infinity while there is one, and before the first. */
  lostAtNs = Number.POSITIVE_INFINITY;
  readonly #aeron: () => Aeron;
  readonly #config: ArchiveClientConfig;
  readonly #listener: ArchiveLinkListener;
  #connecting: AsyncConnect | undefined;
  #retryAtNs = Number.NEGATIVE_INFINITY;
  #session: ArchiveSession | undefined;
  #isClosed = false;

  /** @param aeron gives the client of the media driver for each attempt to connect. It may throw. */
  constructor(aeron: () => Aeron, config: ArchiveClientConfig, listener: ArchiveLinkListener) {
    this.#aeron = aeron;
    this.#config = config;
    this.#listener = listener;
  }

  /** Undefined while there is no connection. */
  get session(): ArchiveSession | undefined {
    // A session learns only at its next poll that the media driver has gone.
    return this.#session?.state === 'CONNECTED' && !this.#session.aeron.isClosed ? this.#session : undefined;
  }

  /** The time at which `poll` has work that no wake-up announces. */
  get nextPollNs(): number {
    return (this.session ?? this.#connecting)?.nextPollNs ?? this.#retryAtNs;
  }

  /** Polls the session, or connects. @returns the work count. */
  poll(): number {
    if (this.#isClosed) {
      return 0;
    }
    if (this.#session?.state === 'CONNECTED') {
      return this.#session.poll();
    }
    if (this.#session !== undefined) {
      this.lostAtNs = this.#config.platform.clock.nanoTime();
      this.#session.close();
      this.#session = undefined;
    }
    return this.#connect();
  }

  close(): void {
    this.#isClosed = true;
    this.#connecting?.close();
    this.#session?.close();
  }

  #connect(): number {
    const nowNs = this.#config.platform.clock.nanoTime();
    if (nowNs < this.#retryAtNs) {
      return 0;
    }
    const step = this.#connecting?.step;
    try {
      this.#connecting ??= new AsyncConnect(this.#aeron(), this.#config);
      this.#session = this.#connecting.poll();
      if (this.#session !== undefined) {
        this.#connecting = undefined;
        this.lostAtNs = Number.POSITIVE_INFINITY;
        this.#listener.onConnected?.(this.#session);
      }
    } catch (error) {
      this.#connecting = undefined;
      this.#retryAtNs = nowNs + RETRY_DELAY_NS;
      this.#listener.onConnectError(toError(error));
    }
    return step === this.#connecting?.step ? 0 : 1;
  }
}
