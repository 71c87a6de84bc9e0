// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps a control session with an archive open, and reconnects whenever the session is lost. The link works only while
 * `poll` is called.
 *
 * If an archive stops together with its media driver, it can't notify the client, and the response stream takes ten
 * seconds to time out. To notice a restart sooner, the link opens a second session when the first one becomes
 * unresponsive. An archive that serves the second session but not the first has restarted. An archive that has only
 * stalled serves neither, and the link keeps the first session. See docs/internals/archive.md#readers-and-copies.
 *
 * @source aeron-archive/AsyncAeronArchive
 */
import type { Aeron } from '@aeron/client';
import { RETRY_SOON, ReconnectingLink } from '@aeron/client/internal';
import { ChannelUri } from '@aeron/codecs/internal';
import type { ArchiveClientConfig } from './archive-client-options.ts';
import type { ArchiveSession } from './archive-session.ts';
import { AsyncConnect } from './async-connect.ts';

/** After this much idle time, the link sends a probe request. By default an archive pings its clients once a second. */
const IDLE_TIME_BEFORE_PROBE_NS = 1_250_000_000;
/** How long the link waits for the response to its probe request before it opens a second session. */
const PROBE_TIMEOUT_NS = 250_000_000;
/**
 * Timeout for the first reconnect attempt, doubled for each retry. It is short because an archive that is shutting down
 * may never respond, although its driver still accepts the request.
 */
const INITIAL_CONNECT_TIMEOUT_NS = 1_000_000_000;

export interface ArchiveLinkListener {
  /** Called when a session has opened, before its first poll. */
  onConnected?(session: ArchiveSession): void;
  /** Called when a connect attempt fails. The next attempt follows automatically. */
  onConnectError(error: Error): void;
}

export class ArchiveLink extends ReconnectingLink<ArchiveSession> {
  /** When the last session was lost. It is Infinity while a session is open, and before the first session. */
  lostAtNs = Number.POSITIVE_INFINITY;
  readonly #config: ArchiveClientConfig;
  readonly #listener: ArchiveLinkListener;
  #session: ArchiveSession | undefined;
  /** Only network sessions are checked for liveness. Over IPC, the media driver knows when the archive is gone. */
  readonly #isOverNetwork: boolean;
  /** When the archive last sent something to the session. */
  #lastContactNs = 0;
  /** When the link sent a probe request to the unresponsive archive; Infinity if it has sent none. */
  #probeSentNs = Number.POSITIVE_INFINITY;
  #connectTimeoutNs = Number.POSITIVE_INFINITY;
  #isClosed = false;

  constructor(aeron: Aeron, config: ArchiveClientConfig, listener: ArchiveLinkListener) {
    super(aeron, config);
    this.#config = config;
    this.#listener = listener;
    this.#isOverNetwork = ChannelUri.parse(config.channels.request).isUdp;
  }

  /** The current control session. Undefined while the link is disconnected. */
  get session(): ArchiveSession | undefined {
    // Check the Aeron client too, because a session learns only at its next poll that the media driver is gone.
    return this.#session?.state === 'CONNECTED' && !this.#session.aeron.isClosed ? this.#session : undefined;
  }

  /** The time by which `poll` must be called even if nothing wakes the thread. */
  get nextPollNs(): number {
    const { session } = this;
    if (session === undefined || !this.#isOverNetwork) {
      return session?.nextPollNs ?? this.nextConnectNs;
    }
    const isUnresponsive = this.#probeSentNs !== Number.POSITIVE_INFINITY;
    return isUnresponsive ? RETRY_SOON : Math.min(session.nextPollNs, this.#lastContactNs + IDLE_TIME_BEFORE_PROBE_NS);
  }

  /** Polls the session, or connects. @returns the work count. */
  poll(): number {
    if (this.#isClosed) {
      return 0;
    }
    if (this.#session?.state === 'CONNECTED') {
      const session = this.#session;
      const workCount = session.poll();
      return this.#isOverNetwork && session.state === 'CONNECTED'
        ? workCount + this.#checkLiveness(session)
        : workCount;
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

  protected startAttempt(): AsyncConnect {
    return new AsyncConnect(this.aeron, this.#config, this.#connectTimeoutNs);
  }

  protected onOpened(session: ArchiveSession): void {
    const oldSession = this.#session;
    oldSession?.markLost();
    oldSession?.close();
    if (this.#isClosed) {
      session.close(); // a listener has closed the client
      return;
    }
    this.#session = session;
    this.#recordContact(session);
    this.#connectTimeoutNs = this.#isOverNetwork ? INITIAL_CONNECT_TIMEOUT_NS : Number.POSITIVE_INFINITY;
    this.lostAtNs = Number.POSITIVE_INFINITY;
    this.#listener.onConnected?.(session);
  }

  protected onAttemptFailed(error: Error): void {
    this.#connectTimeoutNs *= 2;
    this.#listener.onConnectError(error);
  }

  /** Probes an idle session. If the probe request times out, opens a second session. @returns the work count. */
  #checkLiveness(session: ArchiveSession): number {
    const nowNs = this.#config.platform.clock.nanoTime();
    if (session.lastContactNs !== this.#lastContactNs) {
      this.#recordContact(session);
      this.cancelAttempt();
    } else if (nowNs >= this.#probeSentNs + PROBE_TIMEOUT_NS) {
      return this.connect();
    } else if (
      this.#probeSentNs === Number.POSITIVE_INFINITY &&
      nowNs >= this.#lastContactNs + IDLE_TIME_BEFORE_PROBE_NS
    ) {
      // Send a probe request, because a silent archive may just have a longer ping interval. The oldest archives do not
      // support `ArchiveIdRequest`.
      if (session.archiveId === -1n) {
        session.request('StopPositionRequest', { recordingId: 0 });
      } else {
        session.abandon(session.request('ArchiveIdRequest', {})); // a pending request would keep the process alive
      }
      this.#probeSentNs = nowNs;
    }
    return 0;
  }

  #recordContact({ lastContactNs }: ArchiveSession): void {
    this.#lastContactNs = lastContactNs;
    this.#probeSentNs = Number.POSITIVE_INFINITY;
  }
}
