// SPDX-License-Identifier: Apache-2.0
/** Sends a list to a client, as fast as the client reads it. */
import type { AtomicBuffer } from '@aeron/core';
import type { Session } from '../conductor/sessions.ts';
import type { ControlRequest } from '../control/control-request.ts';

/** Writes one item of a list as a message with its header. @returns its length. */
export type EncodeItem = (target: AtomicBuffer, controlSessionId: number) => number;

/** Bounded, so that a long list does not delay other clients. */
const ITEMS_PER_CYCLE = 64;

export class ListingSession implements Session {
  readonly #request: ControlRequest;
  readonly #nextItem: () => EncodeItem | undefined;
  readonly #onEnd: () => void;
  /** The number of items that the client still wants. */
  #remaining: number;
  /** Item that the client has no room for yet. */
  #waiting: EncodeItem | undefined;
  #isDone = false;

  /**
   * @param count most items to send.
   * @param nextItem @returns undefined at the end of the list.
   * @param onEnd tells the client that the list has fewer items than it asked for.
   */
  constructor(request: ControlRequest, count: number, nextItem: () => EncodeItem | undefined, onEnd: () => void) {
    request.session.checkNotListing();
    this.#request = request;
    this.#nextItem = nextItem;
    this.#remaining = count;
    this.#onEnd = onEnd;
    request.session.isListing = true;
  }

  get isDone(): boolean {
    return this.#isDone || this.#request.session.isDone;
  }

  doWork(): number {
    let sent = 0;
    while (sent < ITEMS_PER_CYCLE && !this.isDone && this.#sendNext()) {
      sent++;
    }
    return sent;
  }

  fail(error: Error): void {
    this.#request.fail(error);
  }

  close(): void {
    this.#request.session.isListing = false;
  }

  /** @returns false if the client has no room. */
  #sendNext(): boolean {
    if (this.#remaining > 0) {
      this.#waiting ??= this.#nextItem();
    }
    if (this.#waiting === undefined) {
      this.#isDone = true;
      this.#onEnd();
      return true;
    }
    if (!this.#request.session.responses.tryDescriptor(this.#waiting)) {
      return false;
    }
    this.#waiting = undefined;
    this.#remaining--;
    this.#isDone = this.#remaining === 0;
    return true;
  }
}
