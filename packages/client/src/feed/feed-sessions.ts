// SPDX-License-Identifier: Apache-2.0
/**
 * Decides which messages of a feed a subscriber gets, and in which order: see feed-publisher.ts for how its streams are connected.
 *
 *     waiting ──snapshot that contains all missed updates──▶ synchronised ──new image──▶ waiting
 *     holds updates                                          passes updates on
 */
import type { Message } from '../streams/message.ts';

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
