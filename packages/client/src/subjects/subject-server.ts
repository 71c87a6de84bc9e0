// SPDX-License-Identifier: Apache-2.0
/** Connects a router to its subscribers. Each has a stream for its frames, and a response stream for its messages. */
import { RECONNECT_REJECTION } from '@aeron/codecs/internal';
import type { AtomicBuffer } from '@aeron/core';
import { type Platform, realTime, toError } from '@aeron/core/internal';
import type { ClientConductor } from '../conductor/client-conductor.ts';
import type { ExclusivePublication } from '../publication/exclusive-publication.ts';
import { addResponsePublication } from '../requests/request-streams.ts';
import type { StreamOpener } from '../requests/stream-opener.ts';
import type { Header } from '../subscription/header.ts';
import type { Image } from '../subscription/image.ts';
import type { ByteQueue } from './byte-queue.ts';
import { check, Flag, type Frame, Kind, PROTOCOL_VERSION, readFrames } from './frames.ts';
import type { SubjectChannels } from './subject-channels.ts';
import type { SubjectRouter } from './subject-router.ts';
import { SubscriberState, type Wire } from './subscriber-state.ts';

const MAX_BATCH_LENGTH = 16 * 1024;
const MAX_NAME_LENGTH = 128;

/** The response stream of one subscriber. */
class Connection implements Wire {
  readonly state = new SubscriberState(this);
  publication: ExclusivePublication | undefined;
  maxBatchLength = 0;
  /** A subscriber sends all its patterns before its first PONG. */
  hasJoined = false;
  readonly #platform: Platform;
  readonly #onFlushed: () => void;
  #isFlushDue = false;

  constructor(platform: Platform, onFlushed: () => void) {
    this.#platform = platform;
    this.#onFlushed = onFlushed;
  }

  get isReady(): boolean {
    return this.publication?.isClosed === false && !this.publication.hasPendingOffers;
  }

  nowNs(): number {
    return this.#platform.clock.nanoTime();
  }

  send({ buffer, start, length }: ByteQueue): void {
    const publication = this.publication as ExclusivePublication;
    if (publication.offer(buffer, start, length) < 0) {
      // If it fails, the subscriber sees the stream end, and connects again.
      publication.offerAsync(buffer.subarray(start, length)).then(
        () => this.requestFlush(),
        () => publication.close(),
      );
    }
  }

  /** Sends in the next event loop iteration, so that the messages of this one share their frames. */
  requestFlush(): void {
    if (!this.#isFlushDue) {
      this.#isFlushDue = true;
      this.#platform.scheduler.soon(this.#flush);
    }
  }

  readonly #flush = (): void => {
    this.state.flush();
    this.#isFlushDue = false;
    this.#onFlushed();
  };
}

export class SubjectServer {
  /** Called after messages were sent, and after a subscriber or a subscription has gone. */
  onProgress: () => void = () => undefined;
  /** When a subscriber was last told to start again. */
  lastRejectionNs = Number.NEGATIVE_INFINITY;
  readonly #aeron: StreamOpener;
  readonly #conductor: ClientConductor;
  readonly #channels: SubjectChannels;
  readonly #router: SubjectRouter;
  readonly #connections = new Map<Image, Connection>();
  readonly #rejected = new WeakSet<Image>();
  #isEnding = false;

  constructor(aeron: StreamOpener, conductor: ClientConductor, channels: SubjectChannels, router: SubjectRouter) {
    this.#aeron = aeron;
    this.#conductor = conductor;
    this.#channels = channels;
    this.#router = router;
  }

  /** An image that starts later was meant for an earlier publisher, so its subscriber must start again. */
  readonly onAvailableImage = (image: Image): void => {
    if (image.joinPosition > 0) {
      // Client calls are not allowed inside an image handler.
      realTime.queueMicrotask(() => this.#reject(image, RECONNECT_REJECTION));
    }
  };

  readonly onMessage = (buffer: AtomicBuffer, offset: number, length: number, header: Header): void => {
    const image = header.context as Image;
    if (image.joinPosition === 0 && !this.#rejected.has(image)) {
      try {
        readFrames(buffer, offset, length, (frame) => this.#onFrame(image, frame));
      } catch (error) {
        this.#conductor.callbacks.reportError(error);
        this.#reject(image, toError(error).message);
      }
    }
  };

  /** Whether the subscriber of an image may still be sending the patterns that it had when it connected. */
  isJoining(image: Image): boolean {
    return !(this.#rejected.has(image) || image.isEndOfStream || this.#connections.get(image)?.hasJoined);
  }

  /** Forgets the subscribers that have gone, or have confirmed the end. */
  sweep(): void {
    for (const [image, { state }] of this.#connections) {
      if (image.isClosed || image.isEndOfStream || state.hasEnded) {
        this.#disconnect(image);
      }
    }
  }

  /** Sends the remaining messages, followed by END. */
  end(): void {
    this.#isEnding = true;
    for (const { state } of this.#connections.values()) {
      state.end();
    }
  }

  close(): void {
    for (const image of this.#connections.keys()) {
      this.#disconnect(image);
    }
  }

  #onFrame(image: Image, frame: Frame): void {
    const connection = this.#connections.get(image);
    if (connection === undefined) {
      check(frame.kind === Kind.HELLO, 'kind', frame.kind);
      check(frame.value === PROTOCOL_VERSION, 'version', frame.value);
      void this.#connect(image, frame);
    } else if (frame.kind === Kind.PONG) {
      connection.hasJoined = true;
      connection.state.window.onPong(connection.nowNs());
      connection.requestFlush();
    } else if (frame.kind !== Kind.SUBSCRIBE || !this.#isEnding) {
      this.#router.onFrame(connection.state, frame);
      this.onProgress();
    }
  }

  async #connect(image: Image, hello: Frame): Promise<void> {
    if (this.#isEnding) {
      return; // The subscriber tries again when the stream disconnects.
    }
    const { config, deliveries, callbacks } = this.#conductor;
    const connection = new Connection(config.platform, this.onProgress);
    connection.state.acceptsParts = (hello.flags & Flag.PARTS) !== 0;
    connection.state.name = nameOf(hello);
    this.#connections.set(image, connection);
    this.#router.subscribers.add(connection.state);
    try {
      const { scheduler } = config.platform;
      const publication = await addResponsePublication(this.#aeron, this.#channels.streams, image, scheduler);
      deliveries.exclude(publication);
      connection.publication = publication;
      connection.maxBatchLength = Math.min(MAX_BATCH_LENGTH, publication.maxMessageLength);
      connection.requestFlush();
      if (!this.#connections.has(image)) {
        publication.close();
      }
    } catch (error) {
      if (this.#connections.has(image) && !image.isClosed) {
        callbacks.reportError(error);
        this.#reject(image, toError(error).message);
      }
    }
  }

  #reject(image: Image, reason: string): void {
    this.lastRejectionNs = this.#conductor.config.platform.clock.nanoTime();
    this.#disconnect(image);
    image.reject(reason).catch((error) => image.isClosed || this.#conductor.callbacks.reportError(error));
  }

  #disconnect(image: Image): void {
    const connection = this.#connections.get(image);
    this.#rejected.add(image);
    if (connection !== undefined) {
      this.#connections.delete(image);
      this.#router.remove(connection.state);
      connection.publication?.close();
      this.onProgress();
    }
  }
}

/** The name becomes part of a counter's label. Subscribers of 0.4.0 send none. */
function nameOf({ buffer, bodyOffset, bodyLength }: Frame): string {
  return buffer.getUtf8(bodyOffset, Math.min(bodyLength, MAX_NAME_LENGTH)).replace(/[^\w.@-]/g, '_') || 'unnamed';
}
