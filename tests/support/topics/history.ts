// SPDX-License-Identifier: Apache-2.0
/**
 * What the programs of a random run have done and seen with topics. It is plain data. See
 * docs/internals/testing.md#random-runs.
 */

/** A moment of the run. `step` orders moments that have the same time. */
export interface Moment {
  readonly step: number;
  /** Since 1970, as the times of messages are. */
  readonly timeMs: number;
}

export interface TopicPlan {
  readonly name: string;
  readonly maxAge?: number;
  readonly maxBytes?: number;
  readonly keepUnread?: boolean;
}

/** At the end of a run, the messages with these keys wait for an hour or hang. No other key may notice that. */
export const FAILING_KEYS: readonly (string | undefined)[] = ['waits', 'hangs-1', 'hangs-2'];

/** The workers of a topic that deletes nothing publish the number of each call to another topic. */
export function isStreamProcessor({ maxAge, maxBytes }: TopicPlan): boolean {
  return maxAge === undefined && maxBytes === undefined;
}

/** A message as a loop or a worker has got it. */
export interface Seen {
  /** The index of the call in `publishes`, which is the start of the value. */
  readonly call: number;
  readonly offset: number;
  readonly timeMs: number;
  /** Of key, id, headers and value. */
  readonly checksum: number;
}

export interface Publish {
  readonly topic: string;
  readonly program: number;
  readonly key: string | undefined;
  readonly id: string | undefined;
  readonly length: number;
  readonly checksum: number;
  readonly delayMs: number | undefined;
  readonly began: Moment;
  /** A call whose program has crashed stays `unknown`. */
  outcome: 'unknown' | 'not-applied' | 'stored' | 'duplicate';
  offset?: number;
  ended?: Moment;
}

/** One loop of `read`. */
export interface Loop {
  readonly topic: string;
  readonly isAtStandby: boolean;
  readonly began: Moment;
  readonly from: 'start' | 'now' | { readonly offset: number } | { readonly timeMs: number } | { readonly after: Seen };
  readonly messages: Seen[];
  /** Whether it should still run at the end. */
  isOpen: boolean;
}

/** The body of a `consume` loop, or the function of a worker, for one message. */
export interface Handling {
  readonly message: Seen;
  readonly program: number;
  /** Only for a consumer with a checkpoint. */
  readonly epoch?: number;
  readonly began: Moment;
  /** When the function ended, its signal aborted, or its program crashed, whichever was first. */
  released?: Moment;
  /** When the function succeeded. For a consumer with a checkpoint, that is its transaction. */
  done?: Moment;
  /** The rest is only for a worker. This is what its message reported. */
  readonly redeliveryReason?: string | undefined;
  /** When the function threw, or asked for another attempt. */
  failed?: Moment;
  /** The wait that the function has chosen. */
  retryMs?: number;
  /** Whether its signal has aborted. */
  isOverdue?: boolean;
  /** Whether its program has crashed while it ran. */
  hasCrashed?: boolean;
  /** Whether its program was blocked while it ran. Then its signal may be late. */
  wasBlocked?: boolean;
}

export interface Reset {
  readonly began: Moment;
  ended?: Moment;
  offset?: number;
}

export interface Consumer {
  readonly topic: string;
  readonly name: 'journal' | 'plain' | 'shared';
  readonly handlings: Handling[];
  /** The calls of its function `checkpoint`. */
  readonly grants: { readonly epoch: number; readonly at: Moment }[];
  /** Each follows an error that has reported a gap. The stored checkpoint is deleted at its beginning. */
  readonly resets: Reset[];
  /** When the workers were told that the publishes of a function were not stored. */
  readonly rejections: Moment[];
}

/** An error that has ended a loop or a worker. */
export interface LoopError {
  readonly topic: string;
  readonly consumer: string | undefined;
  readonly code: string;
  readonly text: string;
  readonly at: Moment;
}

export interface Restore {
  readonly backupBegan: Moment;
  /** A moment at which no member ran, well after the last response of the old ones. */
  readonly at: Moment;
}

/** A topic at the end of the run. */
export interface Remains {
  readonly firstOffset: number;
  readonly nextOffset: number;
  readonly messages: Seen[];
  /** With the offsets and times that they had in the topic. */
  readonly deadLetters: Seen[];
  /** The dead letters that were written, and that retention has deleted since. */
  readonly deletedLetterCount: number;
  /** The messages that retention has deleted while they waited for the workers, as the consumer has counted them. */
  readonly expiredCount: number;
  /**
   * The calls whose functions have published, in the order of the output. Only for a topic that `isStreamProcessor`.
   */
  readonly outputs: number[];
  readonly at: Moment;
}

export interface History {
  readonly topics: readonly TopicPlan[];
  /** The deadline of all workers. */
  readonly deadlineMs: number;
  readonly publishes: Publish[];
  readonly loops: Loop[];
  readonly consumers: Consumer[];
  readonly errors: LoopError[];
  readonly restores: Restore[];
  readonly remains: Record<string, Remains>;
}
