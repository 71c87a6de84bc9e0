// SPDX-License-Identifier: Apache-2.0
/**
 * The values that workers and members exchange. A worker identifies a message by the number of its lease, and by an id
 * that the consumer has assigned to the message. See docs/internals/typed-services.md#workers.
 */

/** The maximum number of messages in a lease, in each list of a `WorkReport`, and that a worker may prefetch. */
export const MAX_TAKE_COUNT = 2048;
export const MAX_CONCURRENCY = 10_000;
/** The maximum length of an error's message, including its causes. */
export const MAX_ERROR_LENGTH = 1000;
export const MAX_HOST_LENGTH = 64;
/** The maximum number of topics to which one handler may publish. */
export const MAX_OUTPUT_COUNT = 16;
/** The maximum overhead per message in a lease, in bytes. */
export const LEASED_LENGTH = 32;
/** The maximum additional overhead per redelivered message in a lease, in bytes. */
export const REDELIVERY_LENGTH = 96;

/** The replicated state stores a reason as its index in this list, so add new reasons at the end. */
export const REDELIVERY_REASONS = [
  'failed',
  'deadline',
  'lost',
  'rejected',
  'order',
  'dead-letter-deferred',
  'redriven',
  'reset',
] as const;
export const FAILURE_REASONS = ['failed', 'deadline', 'lost', 'rejected'] as const;

/**
 * Why a message is redelivered.
 *
 * - `failed`: the handler threw or called `retry`, or the value does not fit the schema.
 * - `deadline`: the handler did not finish in time.
 * - `lost`: its worker crashed, or was blocked or partitioned for longer than the deadline.
 * - `rejected`: the cluster rejected what the handler published.
 * - `order`: an earlier message with its key had to be redelivered.
 * - `dead-letter-deferred`: it should have become a dead letter, but could not be stored as one.
 * - `redriven`: it is a redriven dead letter.
 * - `reset`: the consumer was reset to an earlier position.
 */
export type RedeliveryReason =
  'failed' | 'deadline' | 'lost' | 'rejected' | 'order' | 'dead-letter-deferred' | 'redriven' | 'reset';

/** The retry options of a shared consumer. An option is null if no worker has set it. */
export interface RetryPolicy {
  readonly maxDeliveries: number | null;
  /** The delay before the second delivery. It doubles for each further one. */
  readonly backoffMs: number | null;
  readonly maxBackoffMs: number | null;
}

/** The host and process of a consumer's instance, as the instance itself reports them. */
export interface InstanceOrigin {
  readonly host: string;
  readonly pid: number;
}

export interface LeasedMessage {
  readonly lease: number;
  readonly id: number;
}

export interface LeasedMessages {
  readonly lease: number;
  readonly ids: readonly number[];
}

export interface FailedMessage extends LeasedMessage {
  readonly reason: (typeof FAILURE_REASONS)[number];
  readonly error: string;
  /** The handler's choice for the next delivery: a delay in ms, or never. With null, the retry policy decides. */
  readonly next: number | 'never' | null;
}

export interface ExtendedMessage extends LeasedMessage {
  readonly durationMs: number;
  /** True if the worker runs no other possible poison message, so that a crash can be attributed to this one. */
  readonly isIsolated: boolean;
}

/** The results that a worker reports. Messages with the same key must be reported as done in order. */
export interface WorkReport {
  readonly done: readonly LeasedMessages[];
  readonly failed: readonly FailedMessage[];
  /** The messages that the worker returns unprocessed. They do not count as deliveries. */
  readonly released: readonly LeasedMessages[];
  readonly extended: readonly ExtendedMessage[];
}

/** A worker's flow-control credit. It is valid for one lease, which is granted as soon as messages are available. */
export interface Credit {
  readonly concurrency: number;
  /** How many messages the worker may hold in addition to its concurrency. */
  readonly prefetchCount: number;
  /** The maximum number of messages with the same key that the worker may hold. */
  readonly keyBatchLength: number;
  /** The maximum length of one lease, in bytes. */
  readonly maxBytes: number;
  /** The lease duration: how long the worker keeps its messages without contacting the cluster again. */
  readonly leaseMs: number;
  /** The worker's current time. Lease start times use the worker's clock, so it need not match the cluster's clock. */
  readonly clockMs: number;
}

export interface TakeResult {
  /** The ids from the report's `extended` list that the worker no longer holds, and must stop handling. */
  readonly lost: readonly number[];
  /** The pending messages that retention deleted, and that were not yet reported to any worker. */
  readonly expired: { readonly count: number; readonly firstOffset: number } | null;
}

export interface Redelivery {
  /** The index of the message in the arrays of `Leased`. */
  readonly index: number;
  readonly reason: RedeliveryReason;
  readonly deliveryCount: number;
  /** Whether this is the last delivery before the message becomes a dead letter. */
  readonly isLast: boolean;
  /** Whether the message may have crashed a worker's process. */
  readonly isPossiblePoison: boolean;
}

/** A lease with its records. Unless noted otherwise, the number arrays have one item per message. */
export interface Leased {
  readonly lease: number;
  /** A lower bound for the start time of the lease, on the worker's clock. */
  readonly startMs: number;
  readonly maxDeliveries: number;
  readonly ids: readonly number[];
  /** For a redriven dead letter, the offset and the time are those of the original message. */
  readonly offsets: readonly number[];
  readonly timesMs: readonly number[];
  /** For each message, the index of the message that must be done before it, or -1 if there is none. */
  readonly follows: readonly number[];
  readonly records: Uint8Array;
  readonly redeliveries: readonly Redelivery[];
  /** The indexes of events that the caller may not see. They have no record, and the worker reports them as done. */
  readonly hidden: readonly number[];
  /** The ids of further messages in the lease whose records the leader has not read. The worker releases them. */
  readonly unread: readonly number[];
}

/** The response to `aeron.receive`. If it has no lease, the worker must send `aeron.take` before polling again. */
export interface Received {
  readonly leased: Leased | null;
  /** True if the cluster does not know the worker, which must rejoin before its next `aeron.take`. */
  readonly isUnknown: boolean;
  /** Whether the consumer stopped loading new messages, because it reached its memory limit. */
  readonly isAtLimit: boolean;
}
