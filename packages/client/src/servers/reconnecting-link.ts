// SPDX-License-Identifier: Apache-2.0
/**
 * The reconnect logic that archive clients and cluster clients share. It retries connecting, one attempt at a time. If
 * the underlying Aeron client loses its media driver, it is replaced too, unless the application supplied it.
 */
import { toError } from '@aeron/core/internal';
import { Aeron } from '../api/aeron.ts';
import type { ConnectConfig } from './connect-dependencies.ts';
import type { SessionConnector } from './session-runner.ts';

/** Retry delay after an attempt that failed immediately, such as one with wrong credentials. */
const RETRY_DELAY_NS = 1_000_000_000;

type Config = ConnectConfig<{ readonly aeronDirectoryName: string | undefined; readonly clientName: string }>;

/** One attempt to open a session. If its `poll` throws, the attempt has already closed itself. */
export interface ConnectAttempt<Opened> extends SessionConnector<Opened> {
  close(): void;
}

/** Builds the options for the Aeron client that an archive or cluster client creates when none is supplied. */
export function ownAeronOptions(config: Config, signal?: AbortSignal) {
  const { settings, platform, errorHandler, logger } = config;
  const { aeronDirectoryName, clientName } = settings;
  return { aeronDirectoryName, clientName, platform, errorHandler, logger, ...(signal && { signal }) };
}

/** The base class of a client that reconnects. It makes progress only while its subclass keeps calling `connect`. */
export abstract class ReconnectingLink<Opened> {
  /** The Aeron client. If it closes, the next connect attempt replaces it, unless the application supplied it. */
  aeron: Aeron;
  /** `connect` does nothing before this time. */
  protected retryAtNs = Number.NEGATIVE_INFINITY;
  readonly #config: Config;
  #attempt: ConnectAttempt<Opened> | undefined;
  #isStopped = false;

  constructor(aeron: Aeron, config: Config) {
    this.aeron = aeron;
    this.#config = config;
  }

  /** Closes the Aeron client, unless it was passed in the options. */
  async closeOwnAeron(): Promise<void> {
    if (this.#config.aeron === undefined) {
      await this.aeron.close();
    }
  }

  /** Starts an attempt to connect. If this method throws, that counts as a failed attempt. */
  protected abstract startAttempt(): ConnectAttempt<Opened>;

  protected abstract onOpened(opened: Opened, nowNs: number): void;

  /** Called when an attempt fails. The next attempt follows automatically. */
  protected abstract onAttemptFailed(error: Error): void;

  /** A subclass can return false to defer the next connect attempt. */
  protected mayStartAttempt(): boolean {
    return true;
  }

  /** The next time at which `connect` must be called, even if no wake-up comes. */
  protected get nextConnectNs(): number {
    return this.#attempt?.nextPollNs ?? this.retryAtNs;
  }

  /** Advances the connect attempt by one step, and returns the work count. Call it while there is no session. */
  protected connect(): number {
    const nowNs = this.#config.platform.clock.nanoTime();
    if (this.#isStopped || nowNs < this.retryAtNs || (this.#attempt === undefined && !this.mayStartAttempt())) {
      return 0;
    }
    const step = this.#attempt?.step;
    try {
      if (this.#attempt === undefined) {
        this.#replaceClosedAeron();
        this.#attempt = this.startAttempt();
      }
      const opened = this.#attempt.poll();
      if (opened !== undefined) {
        this.#attempt = undefined;
        this.onOpened(opened, nowNs);
      }
    } catch (error) {
      this.#attempt = undefined;
      this.retryAtNs = nowNs + RETRY_DELAY_NS;
      this.onAttemptFailed(toError(error));
    }
    return step === this.#attempt?.step ? 0 : 1;
  }

  /** Abandons the current attempt. The next call of `connect` starts a new one. */
  protected cancelAttempt(): void {
    this.#attempt?.close();
    this.#attempt = undefined;
  }

  /** Abandons the current attempt, and starts no new one. */
  protected stopConnecting(): void {
    this.#isStopped = true;
    this.#attempt?.close();
  }

  #replaceClosedAeron(): void {
    if (this.aeron.isClosed && this.#config.aeron === undefined) {
      this.aeron = Aeron.connectNow(ownAeronOptions(this.#config));
    }
  }
}
