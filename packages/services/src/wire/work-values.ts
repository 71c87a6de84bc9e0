// SPDX-License-Identifier: Apache-2.0
/**
 * The values that workers and members exchange. A worker knows a message by the number of its lease, and by an id that
 * its consumer has given it. See ADR 268.
 */

/** The most messages in one lease, and in each list of a report. A worker takes at most as many in advance. */
export const MAX_TAKE_COUNT = 2048;
export const MAX_CONCURRENCY = 10_000;
/** The text of an error with its causes. */
export const MAX_ERROR_LENGTH = 1000;
export const MAX_HOST_LENGTH = 64;
/** The topics to which one handler may publish. */
export const MAX_OUTPUT_COUNT = 16;
/** Upper bounds for what a lease says about a message besides its record, and about a repeat in addition. */
export const LEASED_LENGTH = 32;
export const REPEAT_LENGTH = 96;

/** The state has the index of a reason, so a new one goes to the end. */
export const REPEAT_REASONS = ['failed', 'deadline', 'lost', 'refused', 'order', 'kept', 'sentBack', 'reset'] as const;
export const FAILURE_REASONS = ['failed', 'deadline', 'lost', 'refused'] as const;

/**
 * Why a message comes again.
 *
 * - `failed`: the handler has thrown, or has called `retry`, or the value does not fit the schema.
 * - `deadline`: the handler has not ended in time.
 * - `lost`: its worker has crashed, or was blocked or cut off for longer than the deadline.
 * - `refused`: the cluster has refused what the handler has published.
 * - `order`: an earlier message of its key had to come again.
 * - `kept`: there was no room for its dead letter.
 * - `sentBack`: it is a dead letter that was sent back.
 * - `reset`: the consumer was reset to an earlier place.
 */
export type RepeatReason = 'failed' | 'deadline' | 'lost' | 'refused' | 'order' | 'kept' | 'sentBack' | 'reset';

/** The retry options of a shared consumer. Null stands for one that no worker has given. */
export interface RetryPolicy {
  readonly maxDeliveries: number | null;
  /** The wait before the second delivery. It doubles for each further one. */
  readonly backoffMs: number | null;
  readonly maxBackoffMs: number | null;
}

/** Where an instance of a consumer runs, as it says itself. */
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
  /** What the handler has chosen. Null leaves it to the policy. */
  readonly next: number | 'never' | null;
}

export interface ExtendedMessage extends LeasedMessage {
  readonly durationMs: number;
  /**
   * The worker is about to run this possible poison message, and no other. If the worker is lost then, the message is
   * charged.
   */
  readonly isTrial: boolean;
}

/** What has become of the messages of a worker. The messages of a key are done in their order. */
export interface WorkReport {
  readonly done: readonly LeasedMessages[];
  readonly failed: readonly FailedMessage[];
  /** No handler has seen these, so they do not count as deliveries. */
  readonly returned: readonly LeasedMessages[];
  readonly extended: readonly ExtendedMessage[];
}

/** What a worker has room for. It holds for one lease, which the members grant as soon as they have messages. */
export interface Credit {
  readonly concurrency: number;
  /** The messages that it may hold beyond its concurrency. */
  readonly aheadCount: number;
  /** The most messages of one key. */
  readonly runLength: number;
  /** The most bytes of one lease. */
  readonly maxBytes: number;
  /** For how long it holds its messages if it is not heard of again. */
  readonly leaseMs: number;
  /** Its own clock. A lease tells its start by that clock, so the clocks need not agree. */
  readonly clockMs: number;
}

export interface TakeResult {
  /** The ids in `extended` that the worker must not go on with. */
  readonly lost: readonly number[];
  /** Messages that retention has deleted while they waited, and of which no worker has been told. */
  readonly expired: { readonly count: number; readonly firstOffset: number } | null;
}

export interface Repeat {
  /** In the lists of its lease. */
  readonly index: number;
  readonly reason: RepeatReason;
  readonly deliveryCount: number;
  /** Whether one more failure makes it a dead letter. */
  readonly isLast: boolean;
  /** Whether it may have ended the process of a worker. */
  readonly isPossiblePoison: boolean;
}

/** A lease with its records. Each list of numbers has an item for each message, unless it says otherwise. */
export interface Leased {
  readonly lease: number;
  /** By the clock of the worker. It is never later than the true time. */
  readonly startMs: number;
  readonly maxDeliveries: number;
  readonly ids: readonly number[];
  /** A dead letter that was sent back has the offset and the time of its first copy. */
  readonly offsets: readonly number[];
  readonly timesMs: readonly number[];
  /** The index of the message that must be done before it; -1 if there is none. */
  readonly follows: readonly number[];
  readonly records: Uint8Array;
  readonly repeats: readonly Repeat[];
  /** The indexes of events that the caller may not see. They have no record, and the worker reports them as done. */
  readonly hidden: readonly number[];
  /** The ids of further messages, which the leader has not read. The worker gives them back. */
  readonly unread: readonly number[];
}

/** Without a lease, the worker must send a take before it asks again. */
export interface Received {
  readonly leased: Leased | null;
  /** Whether it must join before that. */
  readonly isUnknown: boolean;
  /** Whether the consumer looks at no newer messages, because its memory is used up. */
  readonly isAtLimit: boolean;
}
