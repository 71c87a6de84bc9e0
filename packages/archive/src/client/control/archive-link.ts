// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps a control session with an archive open: connects again whenever it is lost. It works only while `poll` is
 * called.
 *
 * An archive that has gone with its media driver can't say so, and the image of its responses takes ten seconds to time
 * out. So the link opens a second session beside one that is silent. An archive that serves the second session and not
 * the first has restarted. One that only stalls serves neither, and keeps its session. See ADR 242.
 *
 * @source aeron-archive/AsyncAeronArchive
 */
import type { Aeron } from '@aeron/client';
import { RETRY_SOON, ReconnectingLink } from '@aeron/client/internal';
import { ChannelUri } from '@aeron/codecs/internal';
import type { ArchiveClientConfig } from './archive-client-options.ts';
import type { ArchiveSession } from './archive-session.ts';
import { AsyncConnect } from './async-connect.ts';

/** An archive pings its clients once a second by default. After this much silence, the link asks it something. */
const SILENCE_NS = 1_250_000_000;
/** The time for the answer, before the link opens a second session. */
const ANSWER_NS = 250_000_000;
/**
 * The media driver of an archive that is shutting down can take a connect request that nobody will answer. So the first
 * attempt after a lost session waits only this long for its answer, and each further one twice as long.
 */
const FIRST_PATIENCE_NS = 1_000_000_000;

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
  /** Over IPC, the media driver knows when the archive has gone. */
  readonly #isOverNetwork: boolean;
  /** When the archive last sent something to the session. */
  #heardNs = 0;
  #heardCount = 0;
  /** When the link asked the silent archive; Infinity if it has not. */
  #askedNs = Number.POSITIVE_INFINITY;
  #patienceNs = Number.POSITIVE_INFINITY;
  #isClosed = false;

  constructor(aeron: Aeron, config: ArchiveClientConfig, listener: ArchiveLinkListener) {
    super(aeron, config);
    this.#config = config;
    this.#listener = listener;
    this.#isOverNetwork = ChannelUri.parse(config.channels.request).isUdp;
  }

  /** Undefined while there is no connection. */
  get session(): ArchiveSession | undefined {
    // A session learns only at its next poll that the media driver has gone.
    return this.#session?.state === 'CONNECTED' && !this.#session.aeron.isClosed ? this.#session : undefined;
  }

  /** The time at which `poll` has work that no wake-up announces. */
  get nextPollNs(): number {
    const { session } = this;
    if (session === undefined || !this.#isOverNetwork) {
      return session?.nextPollNs ?? this.nextConnectNs;
    }
    const isSilent = this.#askedNs !== Number.POSITIVE_INFINITY;
    return isSilent ? RETRY_SOON : Math.min(session.nextPollNs, this.#heardNs + SILENCE_NS);
  }

  /** Polls the session, or connects. @returns the work count. */
  poll(): number {
    if (this.#isClosed) {
      return 0;
    }
    if (this.#session?.state === 'CONNECTED') {
      const session = this.#session;
      const workCount = session.poll();
      return this.#isOverNetwork && session.state === 'CONNECTED' ? workCount + this.#watchSilence(session) : workCount;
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
    return new AsyncConnect(this.aeron, this.#config, this.#patienceNs);
  }

  protected onOpened(session: ArchiveSession, nowNs: number): void {
    const silent = this.#session;
    silent?.markLost();
    silent?.close();
    if (this.#isClosed) {
      session.close(); // a listener has closed the client
      return;
    }
    this.#session = session;
    this.#noteHeard(session, nowNs);
    this.#patienceNs = this.#isOverNetwork ? FIRST_PATIENCE_NS : Number.POSITIVE_INFINITY;
    this.lostAtNs = Number.POSITIVE_INFINITY;
    this.#listener.onConnected?.(session);
  }

  protected onAttemptFailed(error: Error): void {
    this.#patienceNs *= 2;
    this.#listener.onConnectError(error);
  }

  /** @returns the work count. */
  #watchSilence(session: ArchiveSession): number {
    const nowNs = this.#config.platform.clock.nanoTime();
    if (session.fragmentCount !== this.#heardCount) {
      this.#noteHeard(session, nowNs);
      this.cancelAttempt();
    } else if (nowNs >= this.#askedNs + ANSWER_NS) {
      return this.connect();
    } else if (this.#askedNs === Number.POSITIVE_INFINITY && nowNs >= this.#heardNs + SILENCE_NS) {
      // An archive may ping less often, and any answer shows that it still has the session. The oldest archives know no
      // request for their id.
      if (session.archiveId === -1n) {
        session.request('StopPositionRequest', { recordingId: 0 });
      } else {
        session.abandon(session.request('ArchiveIdRequest', {})); // a pending request would keep the process alive
      }
      this.#askedNs = nowNs;
    }
    return 0;
  }

  #noteHeard({ fragmentCount }: ArchiveSession, nowNs: number): void {
    this.#heardCount = fragmentCount;
    this.#heardNs = nowNs;
    this.#askedNs = Number.POSITIVE_INFINITY;
  }
}
