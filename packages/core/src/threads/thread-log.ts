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
import type { FromThread } from './thread-messages.ts';

/** The maximum number of log messages waiting for the parent thread. It bounds the memory of the queue. */
const MAX_WAITING_COUNT = 1000;
const OVERDUE_MS = 1000;

export class ThreadLog {
  /**
   * Forwards to the parent thread. This logger throws if the queue is full, so that `ComponentLogger` counts the drop.
   */
  readonly logger: Logger = loggerFromSink((record) => this.#send(record));
  /** A logger for the warnings and errors that the parent thread does not consume within `OVERDUE_MS`. */
  fallback: Logger | undefined;
  readonly #post: (message: FromThread) => void;
  readonly #takenCount = new BigInt64Array(new SharedArrayBuffer(BigInt64Array.BYTES_PER_ELEMENT));
  #sentCount = 0n;

  constructor(post: (message: FromThread) => void) {
    this.#post = post;
  }

  #send(record: LogMessage): void {
    const takenCount = this.#takenCount;
    const fallback = record.level === 'info' ? undefined : this.fallback;
    if (this.#sentCount - Atomics.load(takenCount, 0) >= MAX_WAITING_COUNT) {
      if (fallback !== undefined && record.code !== 'LOG_DROPPED') {
        dispatchLogMessage(fallback, record);
      }
      throw new AeronError('INSUFFICIENT_CAPACITY', 'the parent thread is not accepting log messages');
    }
    const count = ++this.#sentCount;
    this.#post({ kind: 'log', record, takenCount });
    if (fallback !== undefined) {
      realTime
        .setTimeout(() => Atomics.load(takenCount, 0) < count && dispatchLogMessage(fallback, record), OVERDUE_MS)
        .unref();
    }
  }
}
