// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps a control session with an archive open: connects again whenever it is lost. It works only while `poll` is
 * called.
 *
 * @source aeron-archive/AsyncAeronArchive
 */
import type { Aeron } from '@aeron/client';
import { ReconnectingLink } from '@aeron/client/internal';
import type { ArchiveClientConfig } from './archive-client-options.ts';
import type { ArchiveSession } from './archive-session.ts';
import { AsyncConnect } from './async-connect.ts';

export interface ArchiveLinkListener {
  /** A session is open. Called before it is polled. */
  onConnected?(session: ArchiveSession): void;
  /** An attempt to connect has failed. The next one follows by itself. */
  onConnectError(error: Error): void;
}

export class ArchiveLink extends ReconnectingLink<ArchiveSession> {
  /** When the last session was lost. Infinity while there is one, and before the first. */
  lostAtNs = Number.POSITIVE_INFINITY;
  readonly #config: ArchiveClientConfig;
  readonly #listener: ArchiveLinkListener;
  #session: ArchiveSession | undefined;
  #isClosed = false;

  constructor(aeron: Aeron, config: ArchiveClientConfig, listener: ArchiveLinkListener) {
    super(aeron, config);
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
    return this.session?.nextPollNs ?? this.nextConnectNs;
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
    return this.connect();
  }

  close(): void {
    this.#isClosed = true;
    this.stopConnecting();
    this.#session?.close();
  }

  protected beginAttempt(): AsyncConnect {
    return new AsyncConnect(this.aeron, this.#config);
  }

  protected onOpened(session: ArchiveSession): void {
    this.#session = session;
    this.lostAtNs = Number.POSITIVE_INFINITY;
    this.#listener.onConnected?.(session);
  }

  protected onAttemptFailed(error: Error): void {
    this.#listener.onConnectError(error);
  }
}
