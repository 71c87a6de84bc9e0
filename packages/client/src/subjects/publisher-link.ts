// SPDX-License-Identifier: Apache-2.0
/** A subscriber's connection to one publisher. After each loss it starts again with new streams. */
import { AeronError, type AtomicBuffer } from '@aeron/core';
import { Backoff, toError, withFields } from '@aeron/core/internal';
import type { ClientConductor } from '../conductor/client-conductor.ts';
import { addRequesterStreams, type RequesterStreams } from '../requests/request-streams.ts';
import type { StreamOpener } from '../requests/stream-opener.ts';
import type { Header } from '../subscription/header.ts';
import type { Image } from '../subscription/image.ts';
import type { Polling } from '../subscription/polling.ts';
import type { WaitOptions } from '../waiting/resource-conductor.ts';
import { ByteQueue } from './byte-queue.ts';
import { check, Flag, type Frame, Kind, PROTOCOL_VERSION, readFrames, writeHeader } from './frames.ts';
import type { SubjectChannels } from './subject-channels.ts';

/** A publisher sends a heartbeat every 250 ms. This leaves time to repair a loss on a long path. */
const HEARTBEAT_TIMEOUT_MS = 2400;
/** A publisher whose driver does not respond holds up the others for this long. */
const FIRST_RESPONSE_TIMEOUT_MS = 1000;
const UNREACHABLE_AFTER_MS = 3000;
const ATTEMPT_TIMEOUT_MS = 10_000;
/** A publisher that starts waits only briefly for its subscribers, so only an outright conflict gets a long delay. */
const RETRY_DELAY_MS = 100;
const MAX_RETRY_DELAY_MS = 2000;

export interface LinkListener {
  /** The publisher knows none of the subscriptions. */
  onNewConnection(link: PublisherLink): void;
  /** Gets START, RECORDS and PART. */
  onFrame(link: PublisherLink, frame: Frame): void;
  /** `isConnected` or `isAbsent` may have changed, or the client has closed. */
  onChange(): void;
  /** The publisher has gone without delivering its last messages, and has not come back at once. */
  onLost(link: PublisherLink): void;
}

/** One attempt to connect, and the connection if it succeeds. */
interface Attempt extends RequesterStreams {
  readonly polling: Polling;
  /** The stream of messages. Any other image would start in the middle. */
  image?: Image;
  /** Grows with each step of the handshake, and then with each byte. */
  progress: number;
  /** The time since `progress` has changed. */
  quietMs: number;
  /** Publishers of 0.4.0 send none, so only the transport notices that they are gone. */
  hasHeartbeats?: boolean;
  hasEnded?: boolean;
  problem?: string;
}

export class PublisherLink {
  readonly channel: string;
  readonly channels: SubjectChannels;
  /** False while the publisher is silent. The streams stay open then, because it may continue without a loss. */
  isConnected = false;
  /** Whether nobody should wait for this publisher. A new link is neither connected nor absent. */
  isAbsent = false;
  readonly #aeron: StreamOpener;
  readonly #conductor: ClientConductor;
  readonly #listener: LinkListener;
  readonly #frame = new ByteQueue();
  readonly #backoff = new Backoff(RETRY_DELAY_MS, MAX_RETRY_DELAY_MS);
  #attempt: Attempt | undefined;
  /** Infinite during an attempt. */
  #retryInMs = Number.POSITIVE_INFINITY;
  #isClosed = false;
  #isAwaited = false;
  #hasConnected = false;
  /** The time since the publisher was last heard. */
  #outageMs = 0;
  #owesWarning = true;
  #owesLoss = false;
  #lastProblem = 'no response';

  constructor(
    aeron: StreamOpener,
    conductor: ClientConductor,
    channel: string,
    channels: SubjectChannels,
    listener: LinkListener,
  ) {
    this.channel = channel;
    this.channels = channels;
    this.#aeron = aeron;
    this.#conductor = conductor;
    this.#listener = listener;
  }

  /** Sets whether messages are expected. */
  setAwaited(isAwaited: boolean): void {
    this.#isAwaited = isAwaited;
    this.#attempt?.polling.setAwaited(isAwaited);
  }

  /**
   * Makes an attempt, without waiting for the publisher. If it fails, a later `check` makes another one.
   *
   * @throws the errors of `addPublication`, except for a name that does not resolve.
   */
  async open(options: WaitOptions = { timeoutMs: ATTEMPT_TIMEOUT_MS }): Promise<void> {
    this.#retryInMs = Number.POSITIVE_INFINITY;
    try {
      const handlers = { availableImageHandler: null, unavailableImageHandler: null };
      this.#begin(await addRequesterStreams(this.#aeron, this.channels.streams, options, handlers));
    } catch (error) {
      this.#lastProblem = toError(error).message;
      // Neither our driver nor Java's has an error code of its own for this, but both use these words.
      const isUnresolved = this.#lastProblem.includes('unresolved - ');
      this.#retryInMs = isUnresolved ? RETRY_DELAY_MS : this.#backoff.next();
      this.#setState(false, true);
      if (!isUnresolved) {
        throw error;
      }
    }
  }

  /** Sends a frame, unless there is no connection. `onNewConnection` then sends the whole state anyway. */
  send(kind: number, id = 0, value = 0, flags = 0, text = ''): void {
    if (this.#attempt?.image !== undefined) {
      this.#offer(this.#attempt, kind, id, value, flags, text);
    }
  }

  /** Call it often. It enforces all deadlines. */
  check(elapsedMs: number): void {
    this.#outageMs += elapsedMs;
    this.#retryInMs -= elapsedMs;
    if (this.#attempt !== undefined) {
      this.#checkAttempt(this.#attempt, elapsedMs);
    }
    if (!this.isConnected) {
      this.#checkOutage();
    }
    if (this.#retryInMs <= 0 && !this.#isClosed) {
      this.open().catch(() => undefined); // `open` keeps the problem for the warning.
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#closeAttempt();
  }

  #begin({ publication, subscription }: RequesterStreams): void {
    this.#conductor.deliveries.exclude(publication);
    const onMessage = (buffer: AtomicBuffer, offset: number, length: number, header: Header): void =>
      this.#onMessage(attempt, buffer, offset, length, header.context as Image);
    const polling = subscription.startPolling(onMessage, { keepAlive: this.#isAwaited });
    const attempt: Attempt = { publication, subscription, polling, progress: 0, quietMs: 0 };
    this.#attempt = attempt;
    polling.finished.catch(() => undefined).then(() => this.#listener.onChange());
    if (this.#isClosed) {
      this.close();
    } else {
      const { settings, platform } = this.#conductor.config;
      const name = `${settings.clientName}@${platform.host.hostName}`;
      this.#offer(attempt, Kind.HELLO, 0, PROTOCOL_VERSION, Flag.PARTS, name);
    }
  }

  #offer({ publication }: Attempt, kind: number, id: number, value: number, flags: number, text: string): void {
    const frame = this.#frame;
    const textLength = Buffer.byteLength(text);
    writeHeader(frame, kind, id, value, flags, textLength);
    const textOffset = frame.claim(textLength);
    const { buffer, start, length } = frame;
    buffer.putUtf8(textOffset, text);
    if (publication.hasPendingOffers || publication.offer(buffer, start, length) < 0) {
      // It fails only when the attempt ends.
      publication.offerAsync(buffer.subarray(start, length)).catch(() => undefined);
    }
    frame.skip(length);
  }

  #onMessage(attempt: Attempt, buffer: AtomicBuffer, offset: number, length: number, image: Image): void {
    if (attempt.problem !== undefined || (attempt.image ?? image) !== image) {
      return;
    }
    try {
      if (attempt.image === undefined) {
        check(image.joinPosition === 0, 'joinPosition', image.joinPosition);
        attempt.image = image;
        this.#hasConnected = true;
        this.#owesLoss = false;
        this.#lastProblem = 'no heartbeat';
        this.#listener.onNewConnection(this);
        this.#onHeard();
      }
      readFrames(buffer, offset, length, (frame) => this.#onFrame(attempt, frame));
    } catch (error) {
      attempt.problem = toError(error).message;
      this.#conductor.callbacks.reportError(error);
    }
  }

  #onFrame(attempt: Attempt, frame: Frame): void {
    if (frame.kind === Kind.PING) {
      attempt.hasHeartbeats = (frame.flags & Flag.HEARTBEATS) !== 0;
      this.send(Kind.PONG);
    } else if (frame.kind === Kind.END) {
      attempt.hasEnded = true;
    } else {
      check(frame.kind === Kind.START || frame.kind === Kind.RECORDS || frame.kind === Kind.PART, 'kind', frame.kind);
      this.#listener.onFrame(this, frame);
    }
  }

  #checkAttempt(attempt: Attempt, elapsedMs: number): void {
    const { publication, subscription, image } = attempt;
    const isCutOff =
      image === undefined ? attempt.progress > 0 && !publication.isConnected : image.isClosed || image.isEndOfStream;
    const conflict = attempt.problem ?? publication.rejection;
    if (conflict !== undefined || isCutOff || attempt.hasEnded) {
      this.#end(attempt, conflict);
      return;
    }
    const progress = image?.position ?? (publication.isConnected ? 1 + Number(subscription.isConnected) : 0);
    attempt.quietMs = progress === attempt.progress ? attempt.quietMs + elapsedMs : 0;
    attempt.progress = progress;
    if (image === undefined) {
      if (attempt.quietMs >= ATTEMPT_TIMEOUT_MS) {
        this.#end(attempt, undefined);
      }
    } else if (attempt.quietMs === 0 || !attempt.hasHeartbeats) {
      this.#onHeard();
    } else if (attempt.quietMs >= HEARTBEAT_TIMEOUT_MS) {
      this.#setState(false, true);
    }
  }

  #onHeard(): void {
    this.#outageMs = 0;
    this.#owesWarning = true;
    this.#setState(true, false);
  }

  #end({ image, hasEnded, problem }: Attempt, conflict: string | undefined): void {
    this.#closeAttempt();
    this.#lastProblem = conflict ?? 'no response';
    // A new publisher rejects the streams of its predecessor, so the first retry comes at once.
    this.#retryInMs = conflict === undefined ? 0 : this.#backoff.next() - RETRY_DELAY_MS;
    if (image !== undefined) {
      if (problem === undefined) {
        this.#backoff.reset();
      }
      this.#owesLoss = !hasEnded;
      this.#owesWarning &&= !hasEnded;
      this.#setState(false, true);
    }
  }

  #checkOutage(): void {
    const attempt = this.#attempt;
    const quietMs = attempt?.quietMs ?? (Number.isFinite(this.#retryInMs) ? this.#outageMs : 0);
    const isOverdue = this.#outageMs >= ATTEMPT_TIMEOUT_MS;
    // A handshake takes many round trips, and a publisher may have many at once.
    const isConnecting = attempt !== undefined && attempt.image === undefined && attempt.progress > 0 && !isOverdue;
    if (!this.#hasConnected) {
      const isUnheard = this.isAbsent || this.#outageMs >= FIRST_RESPONSE_TIMEOUT_MS;
      this.#setState(false, isConnecting ? quietMs >= UNREACHABLE_AFTER_MS : isUnheard);
    }
    if (!isOverdue && (isConnecting || quietMs < UNREACHABLE_AFTER_MS)) {
      return;
    }
    if (this.#owesLoss) {
      this.#owesLoss = false;
      this.#listener.onLost(this);
    }
    if (this.#owesWarning) {
      this.#owesWarning = false;
      const { details, isIpc, controlAddress } = this.channels;
      const advice = isIpc ? '' : withFields`. Its second port must also be reachable: control=${controlAddress}`;
      const text = withFields`a subject publisher is unreachable, and the subscriber keeps trying: ${details}: ${this.#lastProblem}${advice}`;
      this.#conductor.callbacks.reportError(new AeronError('PUBLISHER_UNREACHABLE', text));
    }
  }

  #setState(isConnected: boolean, isAbsent: boolean): void {
    if (isConnected !== this.isConnected || isAbsent !== this.isAbsent) {
      this.isConnected = isConnected;
      this.isAbsent = isAbsent;
      this.#listener.onChange();
    }
  }

  #closeAttempt(): void {
    this.#attempt?.polling.stop();
    this.#attempt?.subscription.close();
    this.#attempt?.publication.close();
    this.#attempt = undefined;
  }
}
