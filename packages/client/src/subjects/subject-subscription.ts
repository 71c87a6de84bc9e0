// SPDX-License-Identifier: Apache-2.0
/** `for await` over the messages that match a pattern. */
import { AeronError } from '@aeron/core';
import { type EventLoopYielder, PendingReads, realTime, withFields } from '@aeron/core/internal';
import type { Feed } from './feed.ts';
import { Notice } from './inbox.ts';
import type { SubjectMessage } from './subject-message.ts';

type Result = IteratorResult<SubjectMessage, undefined>;

const DONE: Result = { done: true, value: undefined };

/** The loop calls these between two messages, and awaits them. An error in one closes the subscription. */
export interface SubjectCallbacks {
  /** Called instead of throwing STREAM_GAP. The kept values of the publisher with this channel then come again. */
  readonly onGap?: (channel: string) => unknown;
  /** Called when the kept values of all reachable publishers have been read, at first and after each gap. */
  readonly onCaughtUp?: () => unknown;
}

/** The messages that match a pattern. Leaving a loop over it unsubscribes, but STREAM_GAP does not. */
export class SubjectSubscription implements AsyncIterableIterator<SubjectMessage, undefined> {
  readonly pattern: string;
  /** @internal */
  feeds: Feed[] = [];
  readonly #callbacks: SubjectCallbacks;
  readonly #yielder: EventLoopYielder;
  readonly #onClose: () => void;
  readonly #reads = new PendingReads(() => this.#take());
  #feedIndex = 0;
  /** `loaded` means that one feed has caught up since the last gap, and `told` that `onCaughtUp` was called. */
  #progress: 'behind' | 'loaded' | 'told' = 'behind';
  #isInCallback = false;
  #isSettlingSoon = false;
  #isClosed = false;
  #failure: { readonly reason: unknown } | undefined;

  /** @internal */
  constructor(pattern: string, callbacks: SubjectCallbacks, yielder: EventLoopYielder, onClose: () => void) {
    this.pattern = pattern;
    this.#callbacks = callbacks;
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
   * @throws AeronError STREAM_GAP if messages may be missing and there is no `onGap`, after which you can read on;
   * the signal's reason; the error of a callback; the error that closed the client.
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
    while (!this.#isInCallback) {
      if (this.#progress === 'loaded' && !this.feeds.some(({ isCatchingUp }) => isCatchingUp)) {
        this.#progress = 'told';
        this.#call(this.#callbacks.onCaughtUp);
        continue;
      }
      const value = this.#takeInTurn();
      if (!(value instanceof Notice)) {
        return value && { value, done: false };
      }
      if (value.kind === 'gap') {
        this.#onGap(value.channel);
      } else if (this.#progress === 'behind') {
        this.#progress = 'loaded';
      }
    }
    return undefined;
  }

  #takeInTurn(): SubjectMessage | Notice | undefined {
    const { feeds } = this;
    for (let i = 0; i < feeds.length; i++) {
      this.#feedIndex = (this.#feedIndex + 1) % feeds.length;
      const value = (feeds[this.#feedIndex] as Feed).take();
      if (value !== undefined) {
        return value;
      }
    }
    return undefined;
  }

  #onGap(channel: string): void {
    const { onGap } = this.#callbacks;
    this.#progress = 'behind';
    if (onGap === undefined) {
      throw new AeronError(
        'STREAM_GAP',
        withFields`messages may be missing, because the reader was too slow, or the publisher was unreachable or has changed: pattern=${this.pattern} channel=${channel}. Pass onGap to subscribe, or read again`,
      );
    }
    this.#call(() => onGap(channel));
  }

  /** Calls it later, so that it follows the reads that have just been settled, and may use this subscription. */
  #call(callback: (() => unknown) | undefined): void {
    if (callback !== undefined) {
      this.#isInCallback = true;
      void Promise.resolve()
        .then(() => callback())
        .catch((error: unknown) => this.fail(error))
        .then(() => {
          this.#isInCallback = false;
          this.#settle();
        });
    }
  }
}
