// SPDX-License-Identifier: Apache-2.0
/** Checks and writes what `onTakeSnapshot` returns. A snapshot that lacks the state would lose it at the next start. */
import type { ExclusivePublication, MessageBytes, MessageParts } from '@aeron/client';
import { AeronError, AtomicBuffer, type Clock, settledPromise, type Task } from '@aeron/core/internal';
import type { SnapshotWriter } from '../../recordings/snapshot-format.ts';
import type { BackgroundSnapshot, SnapshotContents } from '../clustered-service.ts';

/** Messages that are written in a duty cycle. */
const MESSAGES_PER_STEP = 64;
/** The bytes that are written in a duty cycle. During a background snapshot, log entries wait for that long. */
const LENGTH_PER_STEP = 256 * 1024;
/** Ends the step earlier if the service is slow to produce them, as it is until V8 has compiled that code. */
const STEP_NS = 500_000;

type Message = MessageBytes | MessageParts;

export type SnapshotSequence = Iterable<Message> | AsyncIterable<Message>;

export function isBackgroundSnapshot(snapshot: unknown): snapshot is BackgroundSnapshot {
  return typeof snapshot === 'object' && snapshot !== null && 'inBackground' in snapshot;
}

/** @throws AeronError INVALID_ARGUMENT, which does not show the state. */
export function sequenceOf(contents: SnapshotContents | undefined): SnapshotSequence {
  if (typeof contents === 'string' || ArrayBuffer.isView(contents) || contents instanceof AtomicBuffer) {
    return [contents as MessageBytes];
  }
  // The entries of a Map would pass for messages in two parts, which nobody could split again.
  if (!(contents instanceof Map) && (Symbol.iterator in Object(contents) || Symbol.asyncIterator in Object(contents))) {
    return contents as SnapshotSequence;
  }
  throw new AeronError(
    'INVALID_ARGUMENT',
    'onTakeSnapshot must return a string or bytes, or an array, generator or async generator of those: ' +
      `returned=${Object.prototype.toString.call(contents)}`,
  );
}

interface BodyListener {
  /** Sees each message of the service before it is written. */
  readonly onMessage: (message: Message) => void;
  /** Called for each message, so that the thread does not idle between them. */
  readonly onWritten: () => void;
}

/** Writes the messages of the service in short steps. */
export class BodyWriter {
  readonly #writer: SnapshotWriter;
  readonly #publication: ExclusivePublication;
  readonly #clock: Clock;
  readonly #listener: BodyListener;
  #stepEndNs = 0;
  #count = 0;
  #stepPosition = 0;

  constructor(writer: SnapshotWriter, clock: Clock, listener: BodyListener) {
    this.#writer = writer;
    this.#publication = writer.publication;
    this.#clock = clock;
    this.#listener = listener;
  }

  *contents(contents: SnapshotSequence): Task<void> {
    if (Symbol.iterator in contents) {
      for (const message of contents) {
        this.#listener.onMessage(message);
        yield* this.#write(message);
      }
      return;
    }
    const iterator = contents[Symbol.asyncIterator]();
    for (;;) {
      const { done, value } = yield* settledPromise('AWAIT_SERVICE', this.#writeSome(iterator));
      if (done) {
        return;
      }
      yield* this.#write(value);
    }
  }

  /**
   * Each wait of the task costs a turn of the event loop, which is too much for a single message.
   *
   * @returns the first result that is not written.
   */
  async #writeSome(iterator: AsyncIterator<Message>): Promise<IteratorResult<Message>> {
    const endPosition = this.#publication.position + LENGTH_PER_STEP;
    for (;;) {
      const next = await iterator.next();
      if (next.done) {
        return next;
      }
      this.#listener.onMessage(next.value);
      if (this.#publication.position >= endPosition || this.#publication.offer(next.value) < 0) {
        return next;
      }
    }
  }

  *#write(message: Message): Task<void> {
    const isFull =
      ++this.#count % MESSAGES_PER_STEP === 0 || this.#publication.position - this.#stepPosition >= LENGTH_PER_STEP;
    if (isFull || this.#clock.nanoTime() >= this.#stepEndNs) {
      this.#stepPosition = this.#publication.position;
      yield 'WRITE'; // lets the member send its heartbeats
      this.#stepEndNs = this.#clock.nanoTime() + STEP_NS;
    }
    yield* this.#writer.write(message);
    this.#listener.onWritten();
  }
}
