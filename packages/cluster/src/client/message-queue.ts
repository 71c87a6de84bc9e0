// SPDX-License-Identifier: Apache-2.0
/**
 * A small queue of messages for one `for await` loop. While the queue is full, the client stops reading, so that back
 * pressure reaches the cluster.
 */
import { onAbort, PendingReads, Queue } from '@aeron/core/internal';
import type { ClusterMessage } from './egress-stream.ts';

const MAX_QUEUED_MESSAGES = 64;
const MAX_READ_AHEAD_MESSAGES = 8192;
const MAX_READ_AHEAD_BYTES = 16 * 1024 ** 2;
const DONE: IteratorResult<ClusterMessage, undefined> = { done: true, value: undefined };

type NextResult = Promise<IteratorResult<ClusterMessage, undefined>>;
type OnTaken = (result: NextResult) => NextResult;

/** The queues of all `for await` loops over one client's messages. Each queue gets every message. */
export class MessageQueues {
  readonly #queues = new Set<MessageQueue>();
  readonly #onTaken: OnTaken;

  constructor(onTaken: OnTaken) {
    this.#onTaken = onTaken;
  }

  get size(): number {
    return this.#queues.size;
  }

  get isAwaited(): boolean {
    return [...this.#queues].some((queue) => queue.isAwaited);
  }

  /** Opens the queue for a new loop. @param signal when it fires, the loop rejects with the signal's reason. */
  open(signal: AbortSignal | undefined): MessageQueue {
    const handleAbort = (): void => queue.end({ reason: signal?.reason });
    const queue = new MessageQueue((ended) => {
      this.#queues.delete(ended);
      removeListener();
    }, this.#onTaken);
    this.#queues.add(queue);
    const removeListener = onAbort(signal, handleAbort);
    if (signal?.aborted) {
      handleAbort();
    }
    return queue;
  }

  /** Whether any queue is full. The limit is higher while a response is awaited, as it may be behind other messages. */
  isFull(readsAhead: boolean): boolean {
    for (const queue of this.#queues) {
      if (readsAhead ? queue.isAtLimit : queue.isFull) {
        return true;
      }
    }
    return false;
  }

  push(message: ClusterMessage): void {
    for (const queue of this.#queues) {
      queue.push(message);
    }
  }

  end(failure?: { readonly reason: unknown }): void {
    for (const queue of this.#queues) {
      queue.end(failure);
    }
  }
}

export class MessageQueue implements AsyncIterableIterator<ClusterMessage, undefined> {
  readonly #onEnd: (queue: MessageQueue) => void;
  readonly #onTaken: OnTaken;
  readonly #messages = new Queue<ClusterMessage>();
  readonly #pendingReads = new PendingReads(() => this.#take());
  #queuedBytes = 0;
  #isDone = false;
  #failure: { readonly reason: unknown } | undefined;

  /**
   * @param onEnd is called when the `for await` loop ends.
   * @param onTaken is called when the loop asks for a message, because the queue may then have capacity again. The
   * callback gets the promise of that message, and returns the promise that the loop awaits.
   */
  constructor(onEnd: (queue: MessageQueue) => void, onTaken: OnTaken) {
    this.#onEnd = onEnd;
    this.#onTaken = onTaken;
  }

  get isFull(): boolean {
    return this.#messages.length >= MAX_QUEUED_MESSAGES;
  }

  /** Whether the queue has reached the read-ahead limit, which applies while a request awaits its response. */
  get isAtLimit(): boolean {
    return (
      this.#messages.length >= MAX_READ_AHEAD_MESSAGES || (this.isFull && this.#queuedBytes >= MAX_READ_AHEAD_BYTES)
    );
  }

  get isAwaited(): boolean {
    return this.#pendingReads.length > 0;
  }

  push(message: ClusterMessage): void {
    this.#messages.push(message);
    this.#queuedBytes += message.data.length;
    this.#pendingReads.settle();
  }

  /** Ends the loop after the queued messages. @param failure makes the loop reject instead of ending normally. */
  end(failure?: { readonly reason: unknown }): void {
    if (this.#isDone) {
      return;
    }
    this.#isDone = true;
    this.#failure = failure;
    this.#onEnd(this);
    this.#pendingReads.settle();
  }

  next(): Promise<IteratorResult<ClusterMessage, undefined>> {
    // Add the call first, so that `#onTaken` sees `isAwaited` as true and keeps the process alive.
    return this.#onTaken(this.#pendingReads.next());
  }

  async return(): Promise<IteratorResult<ClusterMessage, undefined>> {
    this.#messages.clear();
    this.end();
    return DONE;
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.return();
  }

  #take(): IteratorResult<ClusterMessage, undefined> | undefined {
    const message = this.#messages.shift();
    if (message !== undefined) {
      this.#queuedBytes -= message.data.length;
      return { done: false, value: message };
    }
    if (this.#failure !== undefined) {
      const { reason } = this.#failure;
      this.#failure = undefined;
      throw reason;
    }
    return this.#isDone ? DONE : undefined;
  }
}
