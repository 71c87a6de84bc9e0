// SPDX-License-Identifier: Apache-2.0
/**
 * Copies the messages that a service returned from `onTakeSnapshot`. A generator reads the live state, and the service
 * may reuse its buffers. So the next log entry must wait until the last message is copied. It need not wait until the
 * messages are stored.
 */
import type { MessageBytes, MessageParts } from '@aeron/client';
import { awaitPromise, type Clock, type Task, until } from '@aeron/core/internal';
import { cloneMessage } from '../protocol/clone-message.ts';

/** The maximum bytes that are copied but not yet archived. With a larger state, the log waits for the archive. */
const MAX_BUFFERED_BYTES = 64 * 1024 ** 2;
/** The heap overhead per message. */
const MESSAGE_OVERHEAD_BYTES = 64;
/** A step ends after this time or this many messages, so that the service can send heartbeats between steps. */
const MAX_STEP_NS = 5_000_000;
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
  #messages: (string | Uint8Array)[] = [];
  #bufferedLength = 0;
  #stepEndNs = 0;
  #stepMessageCount = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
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

  /** Passes each message to `write`, as soon as it is copied. */
  *drain(write: (message: SnapshotMessage) => Task<void>): Task<void> {
    while (!this.isComplete || this.#messages.length > 0) {
      const messages = this.#messages;
      this.#messages = [];
      for (let i = 0; i < messages.length; i++) {
        const message = messages[i] as string | Uint8Array;
        messages[i] = ''; // lets the garbage collector free the message once it is written
        yield* write(message);
        this.#bufferedLength -= message.length + MESSAGE_OVERHEAD_BYTES;
      }
      if (messages.length === 0) {
        yield 'AWAIT_COPY';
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
    const copy = typeof message === 'string' ? message : cloneMessage(message);
    const length = Buffer.byteLength(copy);
    this.#messages.push(copy);
    this.#bufferedLength += copy.length + MESSAGE_OVERHEAD_BYTES;
    this.totalLength += length;
    this.largestLength = Math.max(this.largestLength, length);
    return (
      this.#bufferedLength < MAX_BUFFERED_BYTES &&
      ++this.#stepMessageCount < MESSAGES_PER_STEP &&
      this.#clock.nanoTime() < this.#stepEndNs
    );
  }

  *#endStep(): Task<void> {
    yield 'COPY_STATE';
    yield* until('AWAIT_ARCHIVE', () => this.#bufferedLength < MAX_BUFFERED_BYTES || undefined);
    this.#beginStep();
  }

  #beginStep(): void {
    this.#stepEndNs = this.#clock.nanoTime() + MAX_STEP_NS;
    this.#stepMessageCount = 0;
  }
}
