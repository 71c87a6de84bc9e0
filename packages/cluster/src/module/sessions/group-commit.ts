// SPDX-License-Identifier: Apache-2.0
/**
 * Group commit: a busy leader commits larger batches. Each commit costs all members a write, a sync and several
 * wake-ups, however few entries it has. So while a batch of entries is being replicated, the leader lets the next batch
 * accumulate in its ingress, as Nagle's algorithm does. See docs/internals/consensus.md#replication.
 */
import { NS_PER_MS } from '@aeron/core/internal';

/** The leader pauses its ingress only once a batch has at least this many uncommitted entries. */
const MIN_BATCH_ENTRY_COUNT = 128;
/** The ingress is not paused if this many bytes are uncommitted, because a larger batch would gain little. */
const FULL_BATCH_LENGTH = 1024 ** 2;
/**
 * The maximum time for which the ingress is paused. It is longer than the commit latency of a busy machine. If commits
 * take even longer, several batches are in flight concurrently.
 */
const MAX_WAIT_NS = 25 * NS_PER_MS;

interface AppendedLog {
  readonly endPosition: number;
  readonly entryCount: number;
}

export class GroupCommit {
  /** The deadline of the current wait. */
  deadlineNs = 0;
  /** The ingress is paused until this position is committed. 0 if it is not paused. */
  #awaitedPosition = 0;
  /** The current batch's start, as a position and an entry count. Both are reset when the commit position passes it. */
  #batchStartPosition = 0;
  #batchStartEntryCount = 0;

  /** Whether the leader must postpone reading its ingress. */
  mustWait(nowNs: number, commitPosition: number, log: AppendedLog): boolean {
    if (commitPosition > this.#batchStartPosition || commitPosition >= log.endPosition) {
      this.#batchStartPosition = log.endPosition;
      this.#batchStartEntryCount = log.entryCount;
    }
    if (commitPosition >= this.#awaitedPosition || nowNs >= this.deadlineNs) {
      this.#awaitedPosition = 0;
    }
    return this.#awaitedPosition > 0;
  }

  /** Whether this commit position lets the paused ingress resume. */
  isReleasedBy(commitPosition: number): boolean {
    return this.#awaitedPosition > 0 && commitPosition >= this.#awaitedPosition;
  }

  /**
   * Decides whether to pause the ingress until the current batch is committed. Call it when the leader has appended
   * everything from its ingress.
   */
  onIngressDrained(nowNs: number, commitPosition: number, { endPosition, entryCount }: AppendedLog): void {
    if (entryCount - this.#batchStartEntryCount >= MIN_BATCH_ENTRY_COUNT) {
      this.#batchStartPosition = endPosition;
      this.#batchStartEntryCount = entryCount;
      this.#awaitedPosition = endPosition - commitPosition < FULL_BATCH_LENGTH ? endPosition : 0;
      this.deadlineNs = nowNs + MAX_WAIT_NS;
    }
  }
}
