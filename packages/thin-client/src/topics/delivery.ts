// SPDX-License-Identifier: Apache-2.0
/** A message that a worker has received: its delivery state, and the operations available to its handler. */

import type { Bytes, Duration } from '@aeron/base/internal';
import {
  CallError,
  errorMessageOf,
  type FailedMessage,
  MAX_ERROR_LENGTH,
  MAX_OUTPUT_COUNT,
  MAX_RECORD_LENGTH,
  type Redelivery,
  type RedeliveryReason,
} from '@aeron/service-protocol/internal';
import { invalid } from '../session/calls.ts';
import type { MessageOptions } from './messages.ts';
import { parseBoundedDurationMs, parseTimeMs } from './topic-link.ts';

/** Each message in an error's `cause` chain is truncated to this length, to leave space for the other messages. */
const MAX_CAUSE_LENGTH = 300;
const MAX_CAUSE_COUNT = 6;

/** The options of a handler's `publish`. There is no deduplication `id`, because the message is stored exactly once. */
export type OutputOptions = Omit<MessageOptions, 'id'>;

/** The delivery metadata and operations of a message that a worker receives. */
export interface Delivered {
  /** How many times the message has been delivered, including this delivery. */
  readonly deliveryCount: number;
  /** Why the message is redelivered. Undefined for its first delivery. */
  readonly redeliveryReason: RedeliveryReason | undefined;
  /**
   * Fires when the deadline passes, or when the worker can no longer be sure that its lease is valid. From then on,
   * another worker may get this message and later messages with the same key.
   */
  readonly signal: AbortSignal;
  /**
   * Extends the deadline until `duration` from now. The default duration is the worker's option `deadline`. If the
   * handler returns first, a pending call still resolves.
   *
   * @throws CallError FENCED if the deadline has passed already.
   */
  extend(duration?: Duration): Promise<void>;
  /**
   * Makes this delivery fail when the handler returns, and chooses when the message is redelivered: `return
   * message.retry('30s')`. The failure counts towards `maxDeliveries`.
   *
   * @param when a delay or a time. `maxBackoff` does not limit it. Default: the usual back-off.
   * @param error the error to report. If the message becomes a dead letter, the error is stored with it.
   */
  retry(when?: Duration | Date, error?: unknown): void;
  /** Makes the message a dead letter when the handler returns, without retries: `return message.fail(error)`. */
  fail(error: unknown): void;
  /**
   * Publishes a message atomically with marking this message as done. The new message is stored only once, even if the
   * handler runs several times. It is not stored if the handler fails.
   *
   * @param topic a topic that the same client has opened.
   * @throws CallError INVALID_INPUT.
   */
  publish<Input>(topic: { publish(value: Input): unknown }, value: NoInfer<Input>, options?: OutputOptions): void;
}

/** A failed delivery. */
export interface FailedDelivery {
  readonly offset: number;
  readonly key: string | undefined;
  readonly deliveryCount: number;
  readonly reason: RedeliveryReason;
  /** Whether this was the last allowed delivery. If so, the message becomes a dead letter. */
  readonly isLast: boolean;
}

/** The state shared by the messages of one lease. */
export interface Batch {
  readonly lease: number;
  readonly records: Bytes;
  readonly maxDeliveries: number;
  readonly arrivedMs: number;
  /** The lease lasts at least until this time. */
  readonly endMs: number;
}

/** The functions of the worker that a `Delivery` calls. */
export interface DeliveryHost {
  extend(inFlight: InFlightMessage, duration: Duration | undefined): Promise<void>;
  outputOf(topic: object, value: unknown, options: OutputOptions): { readonly topic: string; readonly record: Bytes };
  epochMs(): number;
}

/** A message that is leased to a worker. */
export class InFlightMessage {
  readonly batch: Batch;
  readonly id: number;
  readonly offset: number;
  readonly timeMs: number;
  /** The byte position of the message's record in `batch.records`; -1 for an event that the caller may not see. */
  readonly start: number;
  /** `overdue` means that the worker abandoned the message, but its handler is still running. */
  state: 'queued' | 'running' | 'overdue' | 'ended' = 'queued';
  redelivery: Redelivery | undefined;
  /** The next message with the same key. It is queued when this message is done. */
  nextWithKey: InFlightMessage | undefined;
  /**
   * True if the handler of the previous message with this key published nothing. That message is acknowledged by the
   * next periodic `take` command, which must be sent before this message's result.
   */
  followsDeferredAck = false;
  deadlineMs = 0;
  /** A lower bound for the expiry of the message's lease. A later `take` command may have renewed the lease. */
  leaseEndMs: number;
  /** The outcome that the handler chose with `retry` or `fail`. */
  choice: { readonly next: FailedMessage['next']; readonly error: unknown } | undefined;
  /** The records that the handler has published, by topic. */
  outputs: Map<string, Bytes[]> | undefined;
  outputLength = 0;
  #abortController: AbortController | undefined;

  constructor(batch: Batch, id: number, offset: number, timeMs: number, start: number) {
    this.batch = batch;
    this.id = id;
    this.offset = offset;
    this.timeMs = timeMs;
    this.start = start;
    this.leaseEndMs = batch.endMs;
  }

  /** The controller of the handler's `signal`. It is created on demand, because few handlers use the signal. */
  get abort(): AbortController {
    this.#abortController ??= new AbortController();
    return this.#abortController;
  }

  get deliveryCount(): number {
    return this.redelivery?.deliveryCount ?? 1;
  }

  get isLast(): boolean {
    return this.redelivery?.isLast ?? this.batch.maxDeliveries === 1;
  }
}

/**
 * Implements the methods of a message that a worker receives. Each is a getter that creates a bound function on demand.
 * This lets a handler destructure the methods, and costs nothing if they are not used.
 */
export class Delivery implements Delivered {
  readonly deliveryCount: number;
  readonly redeliveryReason: RedeliveryReason | undefined;
  readonly #inFlight: InFlightMessage;
  readonly #host: DeliveryHost;

  constructor(inFlight: InFlightMessage, host: DeliveryHost) {
    this.deliveryCount = inFlight.deliveryCount;
    this.redeliveryReason = inFlight.redelivery?.reason;
    this.#inFlight = inFlight;
    this.#host = host;
  }

  get signal(): AbortSignal {
    return this.#inFlight.abort.signal;
  }

  get extend(): Delivered['extend'] {
    return (duration) => this.#host.extend(this.#inFlight, duration);
  }

  get retry(): Delivered['retry'] {
    return (when, error = new Error('the handler requested a retry')) => {
      const retryDelay =
        typeof when === 'object' ? Math.max(0, parseTimeMs('when', when) - this.#host.epochMs()) : when;
      this.#checkActive('retry').choice = {
        next: retryDelay === undefined ? null : parseBoundedDurationMs('when', retryDelay, 0),
        error,
      };
    };
  }

  get fail(): Delivered['fail'] {
    return (error) => {
      this.#checkActive('fail').choice = { next: 'never', error };
    };
  }

  get publish(): Delivered['publish'] {
    return (target, value, options = {}) => {
      const inFlight = this.#checkActive('publish');
      const { topic, record } = this.#host.outputOf(target, value, options);
      const outputs = inFlight.outputs ?? new Map<string, Bytes[]>();
      const records = outputs.get(topic) ?? [];
      const length = inFlight.outputLength + record.length;
      if (length > MAX_RECORD_LENGTH || (records.length === 0 && outputs.size === MAX_OUTPUT_COUNT)) {
        const limits = `maxLength=${MAX_RECORD_LENGTH} maxTopicCount=${MAX_OUTPUT_COUNT}`;
        throw invalid(`the handler published too much data: length=${length} ${limits}`);
      }
      records.push(record);
      inFlight.outputs = outputs.set(topic, records);
      inFlight.outputLength = length;
    };
  }

  #checkActive(call: string): InFlightMessage {
    if (this.#inFlight.state === 'ended') {
      throw invalid(`${call} was called after the handler finished: offset=${this.#inFlight.offset}`);
    }
    return this.#inFlight;
  }
}

/** Joins the messages of an error and its causes, because a message such as "fetch failed" says little alone. */
export function formatHandlerError(thrown: unknown, maxLength = MAX_ERROR_LENGTH): string {
  const texts: string[] = [];
  // Replace the message of an INVALID_VALUE error, because its advice applies to `read` and `consume`, not workers.
  const isSchemaMismatch = thrown instanceof CallError && thrown.code === 'INVALID_VALUE';
  let error = isSchemaMismatch ? new Error('the message does not match the schema', { cause: thrown.cause }) : thrown;
  try {
    do {
      const { code, cause, errors } = Object(error) as { code?: unknown; cause?: unknown; errors?: unknown[] };
      const hasNoMessage = typeof error === 'object' && error !== null && !('message' in error);
      const message = (hasNoMessage ? JSON.stringify(error) : errorMessageOf(error)).slice(0, MAX_CAUSE_LENGTH);
      texts.push(typeof code === 'string' && !message.includes(code) ? `${message} code=${code}`.trim() : message);
      error = cause ?? errors?.[0];
    } while (error !== undefined && texts.length < MAX_CAUSE_COUNT);
  } catch {
    texts.push(errorMessageOf(error)); // the error has a cycle, or a getter that throws
  }
  return texts
    .join('; caused by: ')
    .slice(0, maxLength)
    .replace(/[\p{Cs}\ufeff]/gu, '?');
}
