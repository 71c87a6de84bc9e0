// SPDX-License-Identifier: Apache-2.0
/**
 * Publishes a client's messages to one topic, batched and in call order. Each batch is a command, so it is applied
 * exactly once, even across a failover.
 */

import { type Bytes, fail, onAbort, Queue, realTime } from '@aeron/base/internal';
import {
  CallError,
  decodeRecord,
  errorMessageOf,
  isPackedAt,
  PUBLISH_RESULT,
  type PublishResult,
  recycleBytes,
} from '@aeron/service-protocol/internal';
import {
  type CallOptions,
  DEFAULT_TIMEOUT_MS,
  durationOptionMs,
  MAX_REGISTRATION_EXPIRIES,
  type Registration,
} from '../session/calls.ts';
import { hasCode, type TopicLink } from './topic-link.ts';

/** With this many batches in flight, only full batches are sent. A log entry's overhead exceeds 100 messages' cost. */
const MAX_IN_FLIGHT_IF_PARTIAL = 2;
const MAX_IN_FLIGHT_IF_FULL = 16;
const MAX_MESSAGES_PER_BATCH = 1000;
const NO_RECORDS = new Uint8Array(0);

/** The cluster's acknowledgement of a published message. */
export interface Published {
  /** The message's offset, or for a duplicate, the offset of the original message. -1 if that is delayed. */
  readonly offset: number;
  /** Whether the topic had this message already, with the same id, so that nothing was added. */
  readonly isDuplicate: boolean;
}

interface PendingMessage {
  readonly record: Bytes;
  readonly resolve: (published: Published) => void;
  readonly reject: (error: unknown) => void;
}

interface Batch {
  readonly entries: PendingMessage[];
  length: number;
  readonly maxLength: number;
  /** Whether the values are MessagePack. Encodings are not mixed, because a topic can only reject an entire batch. */
  readonly isPacked: boolean;
  attemptCount: number;
  /** The latest deadline of the batch's `publish` calls, if their timeouts exceed the default. Otherwise 0. */
  deadlineMs: number;
}

export class Producer {
  readonly #link: TopicLink;
  readonly #topic: string;
  /** The batches that have not been sent, oldest first. */
  #queue = new Queue<Batch>();
  /** The batches that the service rejected, which must be resent under a new client id. */
  #rejectedBatches: Batch[] = [];
  #inFlightBatchCount = 0;
  /**
   * The registration under which all pending batches were sent. They must share one client id. Otherwise the service
   * could reject a batch with an expired id, and accept a later batch with a new id, which would reorder the messages.
   */
  #registration: Registration | undefined;
  /** Whether a send is already scheduled, either in a microtask or for when the client's registration completes. */
  #isSendScheduled = false;
  #onIdle: (() => void) | undefined;
  readonly #drain = (): Promise<void> =>
    new Promise((resolve) => {
      this.#onIdle = resolve;
    });

  constructor(link: TopicLink, topic: string) {
    this.#link = link;
    this.#topic = topic;
  }

  /**
   * Queues a record from `encodeMessage`, and recycles it when the cluster acknowledges it.
   *
   * @throws CallError ABORTED synchronously if the signal is already aborted.
   */
  publish(record: Bytes, options: CallOptions): Promise<Published> {
    if (options.signal?.aborted) {
      const cause = options.signal.reason;
      throw new CallError('ABORTED', `publish: ${errorMessageOf(cause)}`, { outcome: 'not-applied', cause });
    }
    return new Promise((resolve, reject) => {
      const entry = { record, resolve, reject };
      const hasTimeoutOrSignal = options.signal !== undefined || options.timeoutMs !== undefined;
      const timeoutMs = options.timeoutMs === undefined ? undefined : durationOptionMs('timeoutMs', options.timeoutMs);
      const deadlineMs = timeoutMs !== undefined && timeoutMs > DEFAULT_TIMEOUT_MS ? this.#link.nowMs() + timeoutMs : 0;
      this.#add(hasTimeoutOrSignal ? this.#withTimeoutAndSignal(entry, options.signal, timeoutMs) : entry, deadlineMs);
    });
  }

  #add(entry: PendingMessage, deadlineMs: number): void {
    const last = this.#queue.at(-1);
    const { length } = entry.record;
    const isPacked = isPackedAt(entry.record, 0);
    if (
      last?.isPacked === isPacked &&
      last.length + length <= last.maxLength &&
      last.entries.length < MAX_MESSAGES_PER_BATCH &&
      (last.deadlineMs === 0) === (deadlineMs === 0)
    ) {
      last.deadlineMs = Math.max(last.deadlineMs, deadlineMs);
      last.entries.push(entry);
      last.length += length;
    } else {
      const maxLength = this.#link.publishLength;
      this.#queue.push({ entries: [entry], length, maxLength, isPacked, attemptCount: 0, deadlineMs });
    }
    if (!this.#isSendScheduled) {
      this.#isSendScheduled = true;
      this.#link.beforeClose.add(this.#drain);
      realTime.queueMicrotask(this.#runScheduledSend); // so that calls in the same tick share a batch
    }
  }

  /**
   * Adds a timeout and an abort signal to an entry. The message stays in its batch when the caller stops waiting, so
   * the error has the outcome `unknown`.
   */
  #withTimeoutAndSignal(
    { record, resolve, reject }: PendingMessage,
    signal: AbortSignal | undefined,
    timeoutMs: number | undefined,
  ): PendingMessage {
    const withCleanup =
      <Value>(settle: (value: Value) => void) =>
      (value: Value): void => {
        cancel?.();
        removeListener();
        settle(value);
      };
    const abandon = (code: string, text: string, cause: unknown): void =>
      withCleanup(reject)(new CallError(code, `publish: ${text}: topic=${this.#topic}`, { outcome: 'unknown', cause }));
    const handleAbort = (): void => abandon('ABORTED', errorMessageOf(signal?.reason), signal?.reason);
    const onTimeout = (): void => abandon('TIMEOUT', `no response from the cluster within ${timeoutMs} ms`, undefined);
    const cancel = timeoutMs === undefined ? undefined : this.#link.after(timeoutMs, onTimeout);
    const removeListener = onAbort(signal, handleAbort);
    return { record, resolve: withCleanup(resolve), reject: withCleanup(reject) };
  }

  readonly #runScheduledSend = (): void => {
    this.#isSendScheduled = false;
    this.#sendMore();
  };

  #sendMore(): void {
    if (this.#isSendScheduled || (this.#rejectedBatches.length > 0 && this.#inFlightBatchCount > 0)) {
      return;
    }
    if (this.#inFlightBatchCount === 0) {
      this.#queue =
        this.#rejectedBatches.length === 0
          ? this.#queue
          : new Queue([...this.#rejectedBatches.splice(0), ...this.#queue]);
      this.#registration = this.#link.calls.registration;
    }
    if (this.#queue.length === 0 && this.#inFlightBatchCount === 0) {
      this.#link.beforeClose.delete(this.#drain);
      this.#onIdle?.();
    } else if (this.#registration === undefined) {
      this.#isSendScheduled = true;
      this.#link.calls
        .register(() => ({}))
        .catch((error) => this.#failQueue(error))
        .then(this.#runScheduledSend);
    } else {
      while (
        this.#queue.length > 0 &&
        this.#inFlightBatchCount < (this.#queue.length > 1 ? MAX_IN_FLIGHT_IF_FULL : MAX_IN_FLIGHT_IF_PARTIAL)
      ) {
        this.#send(this.#queue.shift() ?? fail('the batch queue is empty'));
      }
    }
  }

  #send(batch: Batch): void {
    const { entries, deadlineMs } = batch;
    this.#inFlightBatchCount++;
    batch.attemptCount++;
    const timeoutMs = deadlineMs === 0 ? undefined : Math.max(DEFAULT_TIMEOUT_MS, deadlineMs - this.#link.nowMs());
    const options = { timeoutMs, trailingBytes: entries.map(entryRecord) };
    this.#link.calls
      .command('aeron.publish', undefined, { topic: this.#topic, records: NO_RECORDS }, options, this.#registration)
      .then(
        (result) => this.#onCompleted(() => acknowledge(this.#topic, entries, PUBLISH_RESULT.unpack(result))),
        (error) => this.#onCompleted(() => this.#onError(batch, error)),
      );
  }

  /**
   * Settles the `publish` calls of a batch after its response. If it is time to yield to the event loop, this batch and
   * all later ones wait for the next iteration. Yielding per call instead of per batch could acknowledge a later
   * message before an earlier one.
   */
  #onCompleted(settle: () => void): void {
    const proceed = (): void => {
      settle();
      this.#inFlightBatchCount--;
      this.#sendMore();
    };
    const yielding = this.#link.yieldIfDue();
    if (yielding === undefined) {
      proceed();
    } else {
      void yielding.then(proceed);
    }
  }

  #onError(batch: Batch, error: CallError): void {
    if (
      hasCode(error, 'CLIENT_EXPIRED') &&
      error.outcome === 'not-applied' &&
      batch.attemptCount < MAX_REGISTRATION_EXPIRIES
    ) {
      this.#rejectedBatches.push(batch);
      return;
    }
    for (const { reject } of batch.entries) {
      reject(error);
    }
    // Fail the queued batches too. After a timeout, each of them would also wait until it times out. After a change of
    // incarnation, they must not be sent, because they were meant for the previous incarnation.
    if (hasCode(error, 'TIMEOUT') || hasCode(error, 'INCARNATION_CHANGED')) {
      this.#failQueue(error);
    }
  }

  #failQueue(cause: CallError): void {
    const text = `publish: the message was not sent, because an earlier call failed: topic=${this.#topic}`;
    const error = new CallError(cause.code, text, { outcome: 'not-applied', cause });
    const nowMs = this.#link.nowMs();
    for (const batch of this.#queue.take()) {
      if (cause.code === 'TIMEOUT' && batch.deadlineMs > nowMs) {
        this.#queue.push(batch);
      } else {
        batch.entries.forEach(({ reject }) => void reject(error));
      }
    }
  }
}

function entryRecord({ record }: PendingMessage): Bytes {
  return record;
}

/** The error for a message whose id belongs to the other message at `offset`. */
export function reusedIdError(topic: string, id: string | undefined, offset: number): CallError {
  const text = `publish: the id was already used for a message with another key or value: topic=${topic} id=${id} offset=${offset}. Give each message its own id`;
  return new CallError('KEY_REUSED', text, { outcome: 'not-applied', data: { offset } });
}

function acknowledge(topic: string, entries: readonly PendingMessage[], { offset, duplicates }: PublishResult): void {
  let index = 0;
  let duplicateCount = 0;
  for (const { record, resolve, reject } of entries) {
    const duplicate = duplicates[duplicateCount];
    if (duplicate?.index === index) {
      duplicateCount++;
      if (duplicate.differs) {
        reject(reusedIdError(topic, decodeRecord(record, 0).id, duplicate.offset));
      } else {
        resolve({ offset: duplicate.offset, isDuplicate: duplicate.differs !== false });
      }
    } else {
      resolve({ offset: offset + index - duplicateCount, isDuplicate: false });
    }
    recycleBytes(record);
    index++;
  }
}
