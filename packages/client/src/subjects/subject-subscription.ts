// SPDX-License-Identifier: Apache-2.0
/** `for await` over the messages that match a pattern. */
import { AeronError } from '@aeron/core';
import { type EventLoopYielder, PendingReads, realTime, withFields } from '@aeron/core/internal';
import { GAP, type Inbox } from './inbox.ts';
import type { PublisherLink } from './publisher-link.ts';
import type { SubjectMessage } from './subject-message.ts';

type Result = IteratorResult<SubjectMessage, undefined>;

const DONE: Result = { done: true, value: undefined };

/** The part of a subscription that comes from one publisher. */
export interface Feed {
  readonly link: PublisherLink;
  readonly inbox: Inbox;
  hasStarted: boolean;
}

/** The messages that match a pattern. Leaving a loop over it unsubscribes, but STREAM_GAP does not. */
export class SubjectSubscription implements AsyncIterableIterator<SubjectMessage, undefined> {
  readonly pattern: string;
  readonly #feeds: readonly Feed[];
  readonly #yielder: EventLoopYielder;
  readonly #onClose: () => void;
  readonly #reads = new PendingReads(() => this.#take());
  #feedIndex = 0;
  #isSettlingSoon = false;
  #isClosed = false;
  #failure: { readonly reason: unknown } | undefined;

  /** @internal */
  constructor(pattern: string, feeds: readonly Feed[], yielder: EventLoopYielder, onClose: () => void) {
    this.pattern = pattern;
    this.#feeds = feeds;
    this.#yielder = yielder;
    this.#onClose = onClose;
  }

  /** Whether the subscription, its subscriber or its client was closed. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  /**
   * Waits for the next message.
   *
   * @returns the message, or `done` once the subscription is closed.
   * @throws AeronError STREAM_GAP if messages may be missing, after which you can read on; the signal's reason; the
   * error that closed the client.
   */
  next(): Promise<Result> {
    // Yield before a message is taken, because a newer value may arrive in the meantime.
    const nextIteration = this.#yielder.yieldIfDue();
    nextIteration?.then(this.#settle);
    return nextIteration === undefined ? this.#reads.next() : this.#reads.wait();
  }

  /** Same as `close`, for a loop that is left early. It never rejects. */
  async return(): Promise<Result> {
    this.close();
    return DONE;
  }

  /** Returns this subscription, so that `for await` can use it. */
  [Symbol.asyncIterator](): this {
    return this;
  }

  /** Unsubscribes, discards the unread messages, and ends the loop. Idempotent. */
  close(): void {
    if (!this.#isClosed) {
      this.#isClosed = true;
      this.#onClose();
      this.#settle();
    }
  }

  /** Same as `close`, for `using`. */
  [Symbol.dispose](): void {
    this.close();
  }

  /** Closes the subscription, and makes its loop throw. @internal */
  fail(reason: unknown): void {
    if (!this.#isClosed) {
      this.#failure = { reason };
      this.close();
    }
  }

  /** Settles the pending calls after the current poll, which may bring newer values. @internal */
  wake(): void {
    if (this.#reads.length > 0 && !this.#isSettlingSoon) {
      this.#isSettlingSoon = true;
      realTime.queueMicrotask(this.#settle);
    }
  }

  readonly #settle = (): void => {
    this.#isSettlingSoon = false;
    this.#reads.settle();
  };

  #take(): Result | undefined {
    if (this.#isClosed) {
      if (this.#failure !== undefined) {
        throw this.#failure.reason;
      }
      return DONE;
    }
    const feeds = this.#feeds;
    for (let i = 0; i < feeds.length; i++) {
      this.#feedIndex = (this.#feedIndex + 1) % feeds.length;
      const { inbox, link } = feeds[this.#feedIndex] as Feed;
      const value = inbox.take();
      if (value === GAP) {
        throw new AeronError(
          'STREAM_GAP',
          withFields`messages may be missing, because the reader was too slow or the publisher was unreachable: pattern=${this.pattern} ${link.channels.details}. Read again to continue after the gap`,
        );
      }
      if (value !== undefined) {
        return { value, done: false };
      }
    }
    return undefined;
  }
}
