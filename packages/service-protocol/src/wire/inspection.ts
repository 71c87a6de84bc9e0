// SPDX-License-Identifier: Apache-2.0
/**
 * The types that `inspect` returns for a stuck consumer. They never include message values. See
 * docs/internals/typed-services.md#consumers.
 */

export const MAX_INSPECTED_MESSAGES = 20;
export const MAX_INSPECTED_INSTANCES = 100;
/** The maximum length of the error text that explains why an instance of an exclusive consumer stopped. */
export const MAX_ERROR_SUFFIX_LENGTH = 300;

/** One instance of a named consumer: a `consume` loop or a worker. */
export interface InstanceInfo {
  /** The id to pass to `evict`. */
  readonly id: number;
  /** The host on which the instance runs, as the instance itself reports it. */
  readonly host: string;
  readonly pid: number;
  /** The number of a worker's in-flight messages. Null for the instance of an exclusive consumer. */
  readonly inFlightCount: number | null;
  /** False if the worker's session closed. The worker may reconnect, so it keeps its messages until their deadline. */
  readonly isConnected: boolean;
}

/** A message that a consumer has not acknowledged yet. */
export interface WaitingMessage {
  readonly offset: number;
  /** Whether the message is a redriven dead letter. If so, `offset` is its offset in the dead-letter topic. */
  readonly isRedriven: boolean;
  /**
   * The message's timestamp. This field and `key` are null if the message is deleted or corrupt, or if the inspection
   * reached its read limit first.
   */
  readonly timeMs: number | null;
  readonly key: string | null;
  /**
   * The message's state:
   * - `ready`: it waits for an instance with free capacity.
   * - `held`: it is in flight at an instance.
   * - `retry`: it failed, and waits for its next attempt.
   * - `delayed`: it waits for the time that its publisher chose.
   * - `behind`: it waits for an earlier message.
   * - `dead-lettering`: it is about to become a dead letter.
   * - `stopped`: the last instance of an exclusive consumer stopped at it. `lastError` says why.
   */
  readonly state: 'ready' | 'held' | 'retry' | 'delayed' | 'behind' | 'dead-lettering' | 'stopped';
  /** The number of deliveries that have started. The cluster does not count the deliveries of an exclusive consumer. */
  readonly deliveryCount: number;
  readonly lastError: string | null;
  /** When the message is due. Null unless it waits for a retry or for its scheduled time. */
  readonly nextAttemptMs: number | null;
  /** The id of the instance that is processing the message. */
  readonly instance: number | null;
}

/** The result of `inspect`. */
export interface Inspection {
  /** The cluster time of the response. The other timestamps use the same clock. */
  readonly nowMs: number;
  /** Up to 100 instances, starting with those that hold the listed messages. */
  readonly instances: readonly InstanceInfo[];
  /** Up to 20 of the oldest unacknowledged messages. Beyond that, `delayed` and `behind` ones are omitted first. */
  readonly messages: readonly WaitingMessage[];
}
