// SPDX-License-Identifier: Apache-2.0
/**
 * The details that an operator gets about a consumer that makes no progress. They never include the values of messages.
 * See docs/internals/typed-services.md#consumers.
 */

export const MAX_INSPECTED_MESSAGES = 20;
export const MAX_INSPECTED_INSTANCES = 100;
/** The maximum length of the message that explains why an instance of a single consumer stopped. */
export const MAX_ERROR_SUFFIX_LENGTH = 300;

/** A loop or a worker that runs under the name of a consumer. */
export interface InstanceInfo {
  /** The id to pass to `evict`. */
  readonly id: number;
  /** The host on which the instance runs, as the instance itself reports it. */
  readonly host: string;
  readonly pid: number;
  /** The number of a worker's in-flight messages. Null for the instance of a single consumer. */
  readonly inFlightCount: number | null;
  /** False for a worker whose session has ended. It keeps its messages until their deadline, because it may return. */
  readonly isConnected: boolean;
}

/** A message that a consumer has not finished. */
export interface WaitingMessage {
  readonly offset: number;
  /** Whether it is a redriven dead letter. Then the offset is that of the dead letter. */
  readonly isRedriven: boolean;
  /**
   * The time of the message. Both the time and the key are null if the message is deleted or corrupt, or if large
   * messages before it have used up the bytes that one inspection may read.
   */
  readonly timeMs: number | null;
  readonly key: string | null;
  /**
   * - `ready`: it waits for an instance with free capacity.
   * - `held`: an instance has it.
   * - `retry`: it failed, and waits for its next attempt.
   * - `delayed`: it waits for the time that its publisher chose.
   * - `behind`: it waits for an earlier message.
   * - `dead-lettering`: it is about to become a dead letter.
   * - `stopped`: the last instance of a single consumer stopped at it. `lastError` says why.
   */
  readonly state: 'ready' | 'held' | 'retry' | 'delayed' | 'behind' | 'dead-lettering' | 'stopped';
  /** The number of deliveries that have started. The cluster does not count the deliveries of a single consumer. */
  readonly deliveryCount: number;
  readonly lastError: string | null;
  /** When the message is due. Null unless it waits for a retry or for its scheduled time. */
  readonly nextAttemptMs: number | null;
  /** The id of the instance that holds it. */
  readonly instance: number | null;
}

/** The result of `inspect`. */
export interface Inspection {
  /** The time of the response by the cluster's clock, which the other times use too. */
  readonly nowMs: number;
  /** At most 100. Those that hold the listed messages come first. */
  readonly instances: readonly InstanceInfo[];
  /**
   * The oldest unfinished messages, at most 20. Messages that are delayed or wait for an earlier one are listed only if
   * the limit allows.
   */
  readonly messages: readonly WaitingMessage[];
}
