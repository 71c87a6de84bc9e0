// SPDX-License-Identifier: Apache-2.0
/** A feed is a stream of updates with snapshots for late subscribers. This file has both of its sides. */

import type { AtomicBuffer } from '@aeron/core';
import type { ClientConductor } from '../conductor/client-conductor.ts';
import type { ExclusivePublication } from '../publication/exclusive-publication.ts';
import type { AwaitableMessage } from '../publication/offer-queue.ts';
import { FragmentAssembler } from '../subscription/fragment-assemblers.ts';
import type { Header } from '../subscription/header.ts';
import { copyMessage, type Message } from '../subscription/message.ts';
import type { Subscription } from '../subscription/subscription.ts';
import { onAbort } from '../waiting/on-abort.ts';
import type { WaitOptions } from '../waiting/ports.ts';
import { Waiter } from '../waiting/waiter.ts';
import { withParameters } from './request-channels.ts';
import type { StreamOpener } from './stream-opener.ts';

// The publisher's side of a feed: a stream of updates, and a second stream with snapshots for subscribers that join late or have missed
// something.
//
// Both streams have the same session id. The reserved value in the frame header of a snapshot is the position of the updates that it
// contains. With both, a subscriber finds the first update that follows.

/** Where a feed is published. Publisher and subscribers use the same values. */
export interface FeedStreams {
  readonly channel: string;
  readonly updateStreamId: number;
  readonly snapshotStreamId: number;
}

/** Publishes a feed: updates, and now and then a snapshot. */
export class FeedPublisher {
  /** For the updates. */
  readonly updates: ExclusivePublication;
  readonly #snapshots: ExclusivePublication;

  private constructor(updates: ExclusivePublication, snapshots: ExclusivePublication) {
    this.updates = updates;
    this.#snapshots = snapshots;
  }

  /** @internal For `Aeron.addFeedPublisher`. */
  static async open(aeron: StreamOpener, streams: FeedStreams, options: WaitOptions): Promise<FeedPublisher> {
    const { channel, updateStreamId, snapshotStreamId } = streams;
    const updates = await aeron.addExclusivePublication(channel, updateStreamId, options);
    try {
      const snapshotChannel = withParameters(channel, { 'session-id': updates.sessionId });
      return new FeedPublisher(
        updates,
        await aeron.addExclusivePublication(snapshotChannel, snapshotStreamId, options),
      );
    } catch (error) {
      updates.close();
      throw error;
    }
  }

  /**
   * Publishes a snapshot, without waiting. It must contain all updates that were published before this call. Subscribers that have
   * the stream already ignore it.
   *
   * @returns as `Publication.offer`. After a negative result nothing was published: try again with the next snapshot.
   */
  offerSnapshot(message: AwaitableMessage): number {
    const position = BigInt(this.updates.position);
    return this.#snapshots.offer(message, () => position);
  }

  /** Closes both streams. Idempotent. */
  close(): void {
    this.#snapshots.close();
    this.updates.close();
  }

  /** As `close`, for `using`. */
  [Symbol.dispose](): void {
    this.close();
  }
}

// The subscriber's side of a feed: a snapshot first, then every update that follows.

const FRAGMENT_LIMIT = 64;

/**
 * Reads a feed. Messages are copies. Whatever the loop has not asked for stays in the log, apart from a few.
 *
 * @internal For `Aeron.readFeed`.
 */
export async function* readFeed(
  aeron: StreamOpener,
  conductor: ClientConductor,
  { channel, updateStreamId, snapshotStreamId }: FeedStreams,
  options: WaitOptions,
): AsyncGenerator<FeedMessage, undefined> {
  const { signal } = options;
  const ready: FeedMessage[] = [];
  const sessions = new FeedSessions((message) => ready.push(message));
  const waiter = new Waiter(conductor.waits.anything);
  const updates = await aeron.addSubscription(channel, updateStreamId, {
    ...options,
    unavailableImageHandler: (image) => sessions.remove(image),
  });
  let snapshots: Subscription | undefined;
  const removeListener = onAbort(signal, () => waiter.wake());
  try {
    snapshots = await aeron.addSubscription(channel, snapshotStreamId, options);
    const pollSnapshots = pollOf(snapshots, (message) => {
      const image = updates.imageBySessionId(message.sessionId);
      if (image !== undefined) {
        sessions.onSnapshot(image, message, Number(message.reservedValue));
      }
    });
    const pollUpdates = pollOf(updates, (message) => sessions.onUpdate(message.image, message));
    while (!updates.isClosed) {
      signal?.throwIfAborted();
      const workCount = pollSnapshots() + pollUpdates();
      yield* ready.splice(0);
      await waiter.untilNextPoll(workCount);
    }
    if (conductor.closeReason !== undefined) {
      throw conductor.closeReason;
    }
  } finally {
    waiter.cancel();
    removeListener();
    snapshots?.close();
    updates.close();
  }
}

/** Polls complete messages as copies. */
function pollOf(subscription: Subscription, onMessage: (message: Message) => void): () => number {
  const assembler = new FragmentAssembler((buffer: AtomicBuffer, offset: number, length: number, header: Header) =>
    onMessage(copyMessage(buffer, offset, length, header)),
  );
  return () => subscription.poll(assembler.onFragment, FRAGMENT_LIMIT);
}

// Decides which messages of a feed a subscriber gets, and in which order.
//
//     waiting ──snapshot that contains all missed updates──▶ synchronised ──new image──▶ waiting
//     holds updates                                          passes updates on

/** Held updates of one session, in bytes. Beyond that they are dropped, and the next snapshot contains them. */
const MAX_HELD_LENGTH = 16 * 1024 * 1024;

/** A message of a feed. A snapshot replaces everything that was received before from the same session. */
export interface FeedMessage {
  readonly kind: 'snapshot' | 'update';
  readonly message: Message;
}

/** The part of an image that matters here. */
export interface FeedImage {
  readonly sessionId: number;
  readonly joinPosition: number;
}

interface FeedSession {
  readonly image: FeedImage;
  isSynchronised: boolean;
  /** All updates behind this position are held, or passed on after the snapshot. */
  startPosition: number;
  held: Message[];
  heldLength: number;
}

export class FeedSessions {
  readonly #sessions = new Map<number, FeedSession>();
  readonly #onMessage: (message: FeedMessage) => void;

  /** @param onMessage receives the messages for the application. */
  constructor(onMessage: (message: FeedMessage) => void) {
    this.#onMessage = onMessage;
  }

  onUpdate(image: FeedImage, message: Message): void {
    const session = this.#sessionOf(image);
    if (session.isSynchronised) {
      // The snapshot travels on another stream, so it can arrive before the updates that it contains.
      if (message.position > session.startPosition) {
        this.#onMessage({ kind: 'update', message });
      }
      return;
    }
    session.held.push(message);
    session.heldLength += message.data.length;
    if (session.heldLength > MAX_HELD_LENGTH) {
      session.startPosition = message.position;
      session.held = [];
      session.heldLength = 0;
    }
  }

  /**
   * @param image of the updates with the session id of the snapshot.
   * @param position of the last update that the snapshot contains.
   */
  onSnapshot(image: FeedImage, message: Message, position: number): void {
    const session = this.#sessionOf(image);
    if (session.isSynchronised || position < session.startPosition) {
      return;
    }
    session.isSynchronised = true;
    session.startPosition = position;
    this.#onMessage({ kind: 'snapshot', message });
    for (const update of session.held) {
      this.onUpdate(image, update);
    }
    session.held = [];
  }

  /** Forgets the session, unless a new image has taken its place. */
  remove(image: FeedImage): void {
    if (this.#sessions.get(image.sessionId)?.image === image) {
      this.#sessions.delete(image.sessionId);
    }
  }

  /** A new image of a known session starts anew, because updates were missed. */
  #sessionOf(image: FeedImage): FeedSession {
    const existing = this.#sessions.get(image.sessionId);
    if (existing?.image === image) {
      return existing;
    }
    const startPosition = image.joinPosition;
    const session = { image, isSynchronised: false, startPosition, held: [], heldLength: 0 };
    this.#sessions.set(image.sessionId, session);
    return session;
  }
}
