// SPDX-License-Identifier: Apache-2.0
/**
 * The reconnect logic that archive clients and cluster clients share. It repeats attempts to connect, one at a time. If
 * the client has created its own Aeron client, and that Aeron client loses its media driver, the link also creates a
 * new Aeron client.
 */
import { toError } from '@aeron/core/internal';
import { Aeron } from '../api/aeron.ts';
import type { ConnectConfig } from './connect-dependencies.ts';
import type { SessionConnector } from './session-runner.ts';

/** Pause after an attempt that has failed at once, such as one with wrong credentials. */
const RETRY_DELAY_NS = 1_000_000_000;

type Config = ConnectConfig<{ readonly aeronDirectoryName: string | undefined; readonly clientName: string }>;

/** One attempt to open a session. If its `poll` throws, the attempt has already closed itself. */
export interface ConnectAttempt<Opened> extends SessionConnector<Opened> {
  close(): void;
}

/**
 * The options with which a client of an archive or a cluster connects an Aeron client of its own.
 */
export function ownAeronOptions(config: Config, signal?: AbortSignal) {
  const { settings, platform, errorHandler, logger } = config;
  return {
    aeronDirectoryName: settings.aeronDirectoryName,
    clientName: settings.clientName,
    platform,
    errorHandler,
    logger,
    ...(signal && { signal }),
  };
}

/** The base class of a client that reconnects. It makes progress only while its subclass keeps calling `connect`. */
export abstract class ReconnectingLink<Opened> {
  /**
   * The Aeron client. If it has closed, the next attempt to connect replaces it, unless it was passed in the options.
   */
  aeron: Aeron;
  /** No attempt begins or goes on before this time. */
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

  /** Called when an attempt has failed. The next attempt follows automatically. */
  protected abstract onAttemptFailed(error: Error): void;

  /** Lets a subclass put off the next attempt. */
  protected mayStartAttempt(): boolean {
    return true;
  }

  /** The next time at which `connect` must be called, even if no wake-up comes. */
  protected get nextConnectNs(): number {
    return this.#attempt?.nextPollNs ?? this.retryAtNs;
  }

  /** Takes one step towards a session. Call it while there is none. @returns the work count. */
  protected connect(): number {
    const nowNs = this.#config.platform.clock.nanoTime();
    if (this.#isStopped || nowNs < this.retryAtNs || (this.#attempt === undefined && !this.mayStartAttempt())) {
      return 0;
    }
    const step = this.#attempt?.step;
    try {
      if (this.#attempt === undefined) {
        this.#renewAeron();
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

  /** Gives up the current attempt. The next call of `connect` begins another one. */
  protected cancelAttempt(): void {
    this.#attempt?.close();
    this.#attempt = undefined;
  }

  /** Gives up the current attempt, and begins no other. */
  protected stopConnecting(): void {
    this.#isStopped = true;
    this.#attempt?.close();
  }

  #renewAeron(): void {
    if (this.aeron.isClosed && this.#config.aeron === undefined) {
      this.aeron = Aeron.connectNow(ownAeronOptions(this.#config));
    }
  }
}
