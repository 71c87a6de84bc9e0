// SPDX-License-Identifier: Apache-2.0
/** A feed is a stream of updates with snapshots for late subscribers. This file has both of its sides. */

import type { AtomicBuffer } from '@aeron/core';
import { checkOptions, Expect, onAbort, WAIT_OPTIONS } from '@aeron/core/internal';
import type { ClientConductor } from '../conductor/client-conductor.ts';
import type { ExclusivePublication } from '../publication/exclusive-publication.ts';
import type { AwaitableMessage } from '../publication/offer-queue.ts';
import { FragmentAssembler } from '../subscription/fragment-assemblers.ts';
import type { Header } from '../subscription/header.ts';
import { copyMessage, type Message } from '../subscription/message.ts';
import type { Subscription } from '../subscription/subscription.ts';
import type { WaitOptions } from '../waiting/resource-conductor.ts';
import { Waiter } from '../waiting/waiter.ts';
import { withParameters } from './request-channels.ts';
import type { StreamOpener } from './stream-opener.ts';

// The publisher's side of a feed: a stream of updates, and a second stream with snapshots for subscribers that join
// late or have missed something.
//
// Both streams have the same session id. The reserved value in a snapshot's frame header is the position of the last
// update that the snapshot contains. From the session id and that position, a subscriber finds the first update after
// the snapshot.

/** Where a feed is published. Publisher and subscribers use the same values. */
export interface FeedStreams {
  readonly channel: string;
  readonly updateStreamId: number;
  readonly snapshotStreamId: number;
}

/** @throws AeronError INVALID_ARGUMENT. */
export function checkFeedArguments(streams: FeedStreams, options: WaitOptions): void {
  checkOptions('streams', streams, {
    channel: Expect.required(Expect.text),
    updateStreamId: Expect.required(Expect.int32),
    snapshotStreamId: Expect.required(Expect.int32),
  });
  checkOptions('options', options, WAIT_OPTIONS);
}

/** Publishes a feed: updates, and now and then a snapshot. */
export class FeedPublisher {
  /** The publication on which the application offers the updates. */
  readonly updates: ExclusivePublication;
  readonly #snapshots: ExclusivePublication;

  private constructor(updates: ExclusivePublication, snapshots: ExclusivePublication) {
    this.updates = updates;
    this.#snapshots = snapshots;
  }

  /** @internal For `Aeron.addFeedPublisher`. */
  static async open(aeron: StreamOpener, streams: FeedStreams, options: WaitOptions): Promise<FeedPublisher> {
    checkFeedArguments(streams, options);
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
   * Publishes a snapshot, without waiting. It must contain all updates that were published before this call.
   * Subscribers that are already synchronised ignore it.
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
 * Reads a feed, and yields copies of its messages. Only a few messages are read ahead. The rest stay in the log until
 * the application's loop asks for them.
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
  const updateAssembler = assemblerOf((message) => sessions.onUpdate(message.image, message));
  const updates = await aeron.addSubscription(channel, updateStreamId, {
    ...options,
    unavailableImageHandler: (image) => {
      sessions.remove(image);
      updateAssembler.freeSessionBuffer(image.sessionId);
    },
  });
  let snapshots: Subscription | undefined;
  const removeListener = onAbort(signal, () => waiter.wake());
  try {
    const snapshotAssembler = assemblerOf((message) => {
      const image = updates.imageBySessionId(message.sessionId);
      if (image !== undefined) {
        sessions.onSnapshot(image, message, Number(message.reservedValue));
      }
    });
    snapshots = await aeron.addSubscription(channel, snapshotStreamId, {
      ...options,
      unavailableImageHandler: (image) => void snapshotAssembler.freeSessionBuffer(image.sessionId),
    });
    while (!updates.isClosed) {
      signal?.throwIfAborted();
      const workCount =
        snapshots.poll(snapshotAssembler.onFragment, FRAGMENT_LIMIT) +
        updates.poll(updateAssembler.onFragment, FRAGMENT_LIMIT);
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

/** Passes on complete messages as copies. */
function assemblerOf(onMessage: (message: Message) => void): FragmentAssembler {
  return new FragmentAssembler((buffer: AtomicBuffer, offset: number, length: number, header: Header) =>
    onMessage(copyMessage(buffer, offset, length, header)),
  );
}

// Decides which messages of a feed a subscriber gets, and in which order.
//
//     waiting ──snapshot that contains all missed updates──▶ synchronised ──new image──▶ waiting
//     holds updates                                          passes updates on

/**
 * The most memory, in bytes, for the updates that all sessions hold while they wait for a snapshot. Beyond this limit,
 * the session that holds the most drops its updates, and waits for a snapshot that contains them.
 */
export const MAX_HELD_LENGTH = 32 * 1024 * 1024;
/** The memory overhead in bytes of a held update, and of a buffer. */
const MESSAGE_LENGTH = 320;
const BUFFER_LENGTH = 256;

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
  /**
   * The subscriber needs all updates after this position. They are held until a snapshot arrives, and then passed on.
   */
  startPosition: number;
  readonly held: Message[];
  heldLength: number;
}

export class FeedSessions {
  readonly #sessions = new Map<number, FeedSession>();
  readonly #onMessage: (message: FeedMessage) => void;
  #heldLength = 0;

  /** @param onMessage receives the messages for the application. */
  constructor(onMessage: (message: FeedMessage) => void) {
    this.#onMessage = onMessage;
  }

  onUpdate(image: FeedImage, message: Message): void {
    const session = this.#sessionOf(image);
    if (session.isSynchronised) {
      // Skip the updates that the snapshot already contains. They can arrive after it, because it travels on another
      // stream.
      if (message.position > session.startPosition) {
        this.#onMessage({ kind: 'update', message });
      }
      return;
    }
    // Short messages share a buffer, and one of them keeps the whole buffer alive. So each buffer counts once, in full.
    const { buffer } = message.data;
    const length =
      MESSAGE_LENGTH + (buffer === session.held.at(-1)?.data.buffer ? 0 : BUFFER_LENGTH + buffer.byteLength);
    session.held.push(message);
    session.heldLength += length;
    this.#heldLength += length;
    while (this.#heldLength > MAX_HELD_LENGTH) {
      const largest = [...this.#sessions.values()].reduce((a, b) => (b.heldLength > a.heldLength ? b : a));
      largest.startPosition = (this.#takeHeld(largest).at(-1) as Message).position;
    }
  }

  /**
   * Handles a snapshot. If the session is waiting for one, and no later update is missing, the snapshot and the held
   * updates are passed on.
   *
   * @param image the image of the update stream that has the snapshot's session id.
   * @param position the position of the last update that the snapshot contains.
   */
  onSnapshot(image: FeedImage, message: Message, position: number): void {
    const session = this.#sessionOf(image);
    if (session.isSynchronised || position < session.startPosition) {
      return;
    }
    session.isSynchronised = true;
    session.startPosition = position;
    this.#onMessage({ kind: 'snapshot', message });
    for (const update of this.#takeHeld(session)) {
      this.onUpdate(image, update);
    }
  }

  /** Forgets the session, unless a new image has taken its place. */
  remove(image: FeedImage): void {
    const session = this.#sessions.get(image.sessionId);
    if (session?.image === image) {
      this.#takeHeld(session);
      this.#sessions.delete(image.sessionId);
    }
  }

  #takeHeld(session: FeedSession): Message[] {
    this.#heldLength -= session.heldLength;
    session.heldLength = 0;
    return session.held.splice(0);
  }

  /**
   * Finds or creates the session of an image. If a known session has a new image, it starts anew, because updates were
   * missed.
   */
  #sessionOf(image: FeedImage): FeedSession {
    const existing = this.#sessions.get(image.sessionId);
    if (existing?.image === image) {
      return existing;
    }
    if (existing !== undefined) {
      this.#takeHeld(existing);
    }
    const startPosition = image.joinPosition;
    const session = { image, isSynchronised: false, startPosition, held: [], heldLength: 0 };
    this.#sessions.set(image.sessionId, session);
    return session;
  }
}
