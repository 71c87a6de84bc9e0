// SPDX-License-Identifier: Apache-2.0
/**
 * Decides which messages a late joiner gets, and in which order.
 *
 *     waiting ──snapshot that contains all missed updates──▶ synchronised ──new image──▶ waiting
 *     holds updates                                          passes updates on
 */
import type { Message } from '@aeron/client';

/**
 * The maximum memory, in bytes, for the updates that all sessions buffer while they wait for a snapshot. Beyond this
 * limit, the session with the largest buffer drops its updates, and waits for a snapshot that contains them.
 */
export const MAX_BUFFERED_BYTES = 32 * 1024 * 1024;
/** The memory overhead in bytes of a buffered update, and of a buffer. */
const MESSAGE_BYTES = 320;
const BUFFER_BYTES = 256;

/** A snapshot replaces everything that was received before from the same session. */
export interface Change {
  readonly kind: 'snapshot' | 'update';
  readonly message: Message;
}

/** The part of an image that matters here. */
export interface UpdateImage {
  readonly sessionId: number;
  readonly joinPosition: number;
}

interface Session {
  readonly image: UpdateImage;
  isSynchronised: boolean;
  /**
   * The subscriber needs all updates after this position. They are buffered until a snapshot arrives, and then
   * delivered.
   */
  startPosition: number;
  readonly held: Message[];
  heldBytes: number;
}

export class Sessions {
  readonly #sessions = new Map<number, Session>();
  readonly #onMessage: (message: Change) => void;
  #heldBytes = 0;

  /** @param onMessage receives the messages for the application. */
  constructor(onMessage: (message: Change) => void) {
    this.#onMessage = onMessage;
  }

  onUpdate(image: UpdateImage, message: Message): void {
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
    const length = MESSAGE_BYTES + (buffer === session.held.at(-1)?.data.buffer ? 0 : BUFFER_BYTES + buffer.byteLength);
    session.held.push(message);
    session.heldBytes += length;
    this.#heldBytes += length;
    while (this.#heldBytes > MAX_BUFFERED_BYTES) {
      const largest = [...this.#sessions.values()].reduce((a, b) => (b.heldBytes > a.heldBytes ? b : a));
      largest.startPosition = (this.#takeBuffered(largest).at(-1) as Message).position;
    }
  }

  /**
   * Handles a snapshot. If the session is waiting for one, and no later update is missing, the snapshot and the
   * buffered updates are delivered.
   *
   * @param image the image of the update stream that has the snapshot's session id.
   * @param position the position of the last update that the snapshot contains.
   */
  onSnapshot(image: UpdateImage, message: Message, position: number): void {
    const session = this.#sessionOf(image);
    if (session.isSynchronised || position < session.startPosition) {
      return;
    }
    session.isSynchronised = true;
    session.startPosition = position;
    this.#onMessage({ kind: 'snapshot', message });
    for (const update of this.#takeBuffered(session)) {
      this.onUpdate(image, update);
    }
  }

  /** Removes the session, unless a new image has replaced it. */
  remove(image: UpdateImage): void {
    const session = this.#sessions.get(image.sessionId);
    if (session?.image === image) {
      this.#takeBuffered(session);
      this.#sessions.delete(image.sessionId);
    }
  }

  #takeBuffered(session: Session): Message[] {
    this.#heldBytes -= session.heldBytes;
    session.heldBytes = 0;
    return session.held.splice(0);
  }

  /**
   * Finds or creates the session of an image. If a known session has a new image, it starts over, because updates were
   * missed.
   */
  #sessionOf(image: UpdateImage): Session {
    const existing = this.#sessions.get(image.sessionId);
    if (existing?.image === image) {
      return existing;
    }
    if (existing !== undefined) {
      this.#takeBuffered(existing);
    }
    const startPosition = image.joinPosition;
    const session = { image, isSynchronised: false, startPosition, held: [], heldBytes: 0 };
    this.#sessions.set(image.sessionId, session);
    return session;
  }
}
