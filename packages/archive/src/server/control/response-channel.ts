// SPDX-License-Identifier: Apache-2.0
/**
 * Sends messages to one client, in order. `send` queues a message if the client has no room. Code that produces many
 * messages, such as a listing, uses `offer` and tries again later. Once the connection is lost, messages are dropped.
 */

import { CLOSED, type ExclusivePublication, MAX_POSITION_EXCEEDED, NOT_CONNECTED } from '@aeron/client';
import { TERM_MIN_LENGTH } from '@aeron/codecs/internal';
import type { AtomicBuffer } from '@aeron/core';
import { ArchiveError } from '../../errors/archive-error.ts';

/** The log may rotate to its next term, or the client may make room, right after a failed attempt. */
const SEND_ATTEMPTS = 3;

/** The reason why a client can't be reached any more. */
export type ChannelLoss = 'not connected' | 'closed' | 'max position exceeded';

const LOSSES: ReadonlyMap<number, ChannelLoss> = new Map([
  [NOT_CONNECTED, 'not connected'],
  [CLOSED, 'closed'],
  [MAX_POSITION_EXCEEDED, 'max position exceeded'],
]);

export class ResponseChannel {
  readonly #publication: ExclusivePublication;
  readonly #waiting: Uint8Array[] = [];
  #loss: ChannelLoss | undefined;

  constructor(publication: ExclusivePublication) {
    this.#publication = publication;
  }

  /** Undefined while the client can be reached. */
  get loss(): ChannelLoss | undefined {
    return this.#loss;
  }

  /** Whether messages wait because the client has no room. */
  get isBlocked(): boolean {
    return this.#waiting.length > 0;
  }

  /** Whether a quarter of the shortest term could be sent at once. */
  get hasAmpleRoom(): boolean {
    return this.#publication.availableWindow > TERM_MIN_LENGTH / 4;
  }

  /** Sends the message now or, if there is no room, later. */
  send(message: AtomicBuffer, length: number): void {
    if (!this.offer(message, length)) {
      this.#waiting.push(message.subarray(0, length).slice());
    }
  }

  /**
   * Sends the message if that is possible now.
   *
   * @returns false if there is no room.
   * @throws ArchiveError for a message that is too long for the channel.
   */
  offer(message: AtomicBuffer, length: number): boolean {
    const { maxMessageLength } = this.#publication;
    if (length > maxMessageLength) {
      const lengths = `length=${length} max=${maxMessageLength}`;
      throw new ArchiveError('GENERIC', `response is too long: use a response channel with longer terms: ${lengths}`);
    }
    return !this.isBlocked && this.#tryOffer(message, length);
  }

  /** Sends queued messages while there is room. @returns the number of messages sent. */
  flush(): number {
    let count = 0;
    for (
      let next = this.#waiting[0];
      next !== undefined && this.#tryOffer(next, next.length);
      next = this.#waiting[0]
    ) {
      this.#waiting.shift();
      count++;
    }
    return count;
  }

  #tryOffer(message: AtomicBuffer | Uint8Array, length: number): boolean {
    for (let attempt = 0; attempt < SEND_ATTEMPTS && this.#loss === undefined; attempt++) {
      const result = this.#publication.offer(message, 0, length);
      if (result > 0) {
        return true;
      }
      this.#loss = LOSSES.get(result);
    }
    return this.#loss !== undefined;
  }
}
