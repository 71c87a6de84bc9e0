// SPDX-License-Identifier: Apache-2.0
/** What an operator sees of a consumer that does not get on. It has no values of messages. See ADR 275. */

export const MAX_INSPECTED_MESSAGES = 20;
export const MAX_INSPECTED_INSTANCES = 100;

/** A loop or a worker that runs under the name of a consumer. */
export interface InstanceInfo {
  /** What `evict` takes. */
  readonly id: number;
  /** The instance itself says where it runs. */
  readonly host: string;
  readonly pid: number;
  /** The messages that a worker holds. Null for the instance of a single consumer. */
  readonly heldCount: number | null;
}

/** A message that a consumer has not done. */
export interface WaitingMessage {
  readonly offset: number;
  /** Whether it is a dead letter that was sent back. Then the offset is that of the dead letter. */
  readonly isSentBack: boolean;
  /** Null, like the key, if the message is deleted or damaged, or if long ones before it have used up the read. */
  readonly timeMs: number | null;
  readonly key: string | null;
  /**
   * - `ready`: it waits for an instance that has room.
   * - `held`: an instance has it.
   * - `retry`: it has failed, and waits for its next attempt.
   * - `delayed`: it waits for the time that its publisher has chosen.
   * - `behind`: it waits for an earlier message.
   * - `dying`: it is about to become a dead letter.
   */
  readonly state: 'ready' | 'held' | 'retry' | 'delayed' | 'behind' | 'dying';
  /** The attempts that have begun. The cluster does not count those of a single consumer. */
  readonly deliveryCount: number;
  readonly lastError: string | null;
  /** Null unless it waits for a time. */
  readonly nextAttemptMs: number | null;
  /** The id of the instance that holds it. */
  readonly instance: number | null;
}

/** The result of `inspect`. */
export interface Inspection {
  /** At most 100. Those that hold the listed messages come first. */
  readonly instances: readonly InstanceInfo[];
  /** At most 20: the oldest, where those that are delayed or wait for an earlier one get only the places left. */
  readonly messages: readonly WaitingMessage[];
}
