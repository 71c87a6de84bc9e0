// SPDX-License-Identifier: Apache-2.0
/** Sends the log messages of a worker thread to the parent thread, where the logger runs. */
import {
  AeronError,
  dispatchLogMessage,
  type Logger,
  type LogMessage,
  loggerFromSink,
  realTime,
} from '@aeron/base/internal';
import type { MessageFromWorker } from './thread-messages.ts';

/** The maximum number of log messages waiting for the parent thread. It bounds the memory of the queue. */
const MAX_PENDING_LOG_MESSAGES = 1000;
const FALLBACK_DELAY_MS = 1000;

export class ThreadLog {
  /** Forwards to the parent thread. It throws if the queue is full, so that `ComponentLogger` counts the drop. */
  readonly logger: Logger = loggerFromSink((record) => this.#send(record));
  /** A logger for the warnings and errors that the parent thread does not consume within `FALLBACK_DELAY_MS`. */
  fallback: Logger | undefined;
  readonly #post: (message: MessageFromWorker) => void;
  readonly #consumedCount = new BigInt64Array(new SharedArrayBuffer(BigInt64Array.BYTES_PER_ELEMENT));
  #sentCount = 0n;

  constructor(post: (message: MessageFromWorker) => void) {
    this.#post = post;
  }

  #send(record: LogMessage): void {
    const takenCount = this.#consumedCount;
    const fallback = record.level === 'info' ? undefined : this.fallback;
    if (this.#sentCount - Atomics.load(takenCount, 0) >= MAX_PENDING_LOG_MESSAGES) {
      if (fallback !== undefined && record.code !== 'LOG_DROPPED') {
        dispatchLogMessage(fallback, record);
      }
      throw new AeronError('INSUFFICIENT_CAPACITY', 'the parent thread is not accepting log messages');
    }
    const sequenceNumber = ++this.#sentCount;
    this.#post({ kind: 'log', record, takenCount });
    if (fallback !== undefined) {
      realTime
        .setTimeout(
          () => Atomics.load(takenCount, 0) < sequenceNumber && dispatchLogMessage(fallback, record),
          FALLBACK_DELAY_MS,
        )
        .unref();
    }
  }
}
