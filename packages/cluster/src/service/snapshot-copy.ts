// SPDX-License-Identifier: Apache-2.0
/**
 * Copies the messages that a service returned from `onTakeSnapshot`, because the service may reuse its buffers. Unless
 * the snapshot is written in the background, its generator reads the live state. So the next log entry must wait until
 * the last message is copied. It need not wait until the messages are stored.
 */
import type { MessageBytes, MessageParts } from '@aeron/client';
import { awaitPromise, type Clock, type Task, until } from '@aeron/core/internal';
import { messageView } from '../protocol/clone-message.ts';

export interface CopyLimits {
  /** The maximum bytes that are copied but not yet archived. */
  readonly maxBufferedBytes: number;
  /** A step ends after this time, so that the service can do its other work between steps. */
  readonly maxStepNs: number;
}

/** Messages are written in batches of this size or age, because the archive wakes up and syncs for each batch. */
const BATCH_BYTES = 256 * 1024;
const MAX_BATCH_DELAY_NS = 50_000_000;
/** This much is published at once in one duty cycle, so that the archive is not woken for each message. */
const BLOCK_BYTES = 64 * 1024;
/** The heap overhead per message. */
const MESSAGE_OVERHEAD_BYTES = 64;
const MESSAGES_PER_STEP = 4096;

export type SnapshotMessage = MessageBytes | MessageParts;

export type SnapshotSequence = Iterable<SnapshotMessage> | AsyncIterable<SnapshotMessage>;

export class SnapshotCopy {
  /** Whether the service has returned its last message. */
  isComplete = false;
  /** The total length of all messages so far, in bytes. */
  totalLength = 0;
  largestLength = 0;
  readonly #clock: Clock;
  readonly #limits: CopyLimits;
  readonly #messages: (string | Uint8Array)[] = [];
  #bufferedLength = 0;
  #stepEndNs = 0;
  #stepMessageCount = 0;

  constructor(clock: Clock, limits: CopyLimits) {
    this.#clock = clock;
    this.#limits = limits;
  }

  /** Completes when the copy is finished. @throws what the service throws; AeronError INVALID_ARGUMENT. */
  *fill(contents: SnapshotSequence): Task<void> {
    this.#beginStep();
    if (Symbol.iterator in contents) {
      for (const message of contents) {
        if (!this.#add(message)) {
          yield* this.#endStep();
        }
      }
    } else {
      const iterator = contents[Symbol.asyncIterator]();
      while (!(yield* awaitPromise('AWAIT_SERVICE', this.#copyBatch(iterator)))) {
        yield* this.#endStep();
      }
    }
    this.isComplete = true;
  }

  /** Yields the messages in blocks soon after they are copied, and undefined while there is nothing to write. */
  *drain(): Generator<readonly (string | Uint8Array)[] | undefined> {
    while (!this.isComplete || this.#messages.length > 0) {
      const dueNs = this.#clock.nanoTime() + MAX_BATCH_DELAY_NS;
      while (!this.isComplete && this.#bufferedLength < BATCH_BYTES && this.#clock.nanoTime() < dueNs) {
        yield undefined;
      }
      // Popping lets the garbage collector free each message once it is written.
      for (const messages = this.#messages.splice(0).reverse(); messages.length > 0;) {
        const block: (string | Uint8Array)[] = [];
        let length = 0;
        while (messages.length > 0 && length < BLOCK_BYTES) {
          const message = messages.pop() as string | Uint8Array;
          block.push(message);
          length += message.length + MESSAGE_OVERHEAD_BYTES;
        }
        yield block;
        this.#bufferedLength -= length;
      }
    }
  }

  /** Copies a batch, to avoid one event loop iteration per message. @returns true if the iterator has ended. */
  async #copyBatch(iterator: AsyncIterator<SnapshotMessage>): Promise<boolean> {
    for (;;) {
      const { done, value } = await iterator.next();
      if (done === true || !this.#add(value)) {
        return done === true;
      }
    }
  }

  /** Copies one message. @returns whether the current step may continue. */
  #add(message: SnapshotMessage): boolean {
    const copy = typeof message === 'string' ? message : Buffer.from(messageView(message));
    const length = Buffer.byteLength(copy);
    this.#messages.push(copy);
    this.#bufferedLength += copy.length + MESSAGE_OVERHEAD_BYTES;
    this.totalLength += length;
    this.largestLength = Math.max(this.largestLength, length);
    return (
      this.#bufferedLength < this.#limits.maxBufferedBytes &&
      ++this.#stepMessageCount < MESSAGES_PER_STEP &&
      this.#clock.nanoTime() < this.#stepEndNs
    );
  }

  *#endStep(): Task<void> {
    yield 'COPY_STATE';
    yield* until('AWAIT_ARCHIVE', () => this.#bufferedLength < this.#limits.maxBufferedBytes || undefined);
    this.#beginStep();
  }

  #beginStep(): void {
    this.#stepEndNs = this.#clock.nanoTime() + this.#limits.maxStepNs;
    this.#stepMessageCount = 0;
  }
}
