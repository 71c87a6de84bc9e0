// SPDX-License-Identifier: Apache-2.0
/**
 * Group commit: a busy leader commits larger batches. Each commit costs all members a write, a sync and several
 * wake-ups, however few entries it has. So while a batch of entries is being replicated, the leader lets the next batch
 * accumulate in its ingress, as Nagle's algorithm does. See docs/internals/consensus.md#replication.
 *
 * After a small batch, the wait ends after twice the time of the leader's own sync. That covers a commit with nearby
 * members, and the next batch would have waited for that sync anyway. With distant members, commits still overlap.
 */
import { NS_PER_MS } from '@aeron/core/internal';

/** A batch is small if it has fewer uncommitted entries than this. */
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
  /** When the wait after a small batch began. Undefined once the leader has synced it, and for any other batch. */
  #smallBatchNs: number | undefined;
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

  /** @returns whether the paused ingress must be polled, because the wait is over or has an earlier deadline. */
  onProgress(nowNs: number, commitPosition: number, recordedPosition: number): boolean {
    if (this.#awaitedPosition === 0 || commitPosition >= this.#awaitedPosition) {
      return this.#awaitedPosition > 0;
    }
    if (this.#smallBatchNs === undefined || recordedPosition < this.#awaitedPosition) {
      return false;
    }
    this.deadlineNs = Math.min(this.deadlineNs, nowNs + (nowNs - this.#smallBatchNs));
    this.#smallBatchNs = undefined;
    return true;
  }

  /** Pauses the ingress until the batch is committed. Call it when the leader has appended everything from there. */
  onIngressDrained(nowNs: number, commitPosition: number, { endPosition, entryCount }: AppendedLog): void {
    const isSmall = entryCount - this.#batchStartEntryCount < MIN_BATCH_ENTRY_COUNT;
    if (!isSmall) {
      this.#batchStartPosition = endPosition;
      this.#batchStartEntryCount = entryCount;
    }
    this.#smallBatchNs = isSmall ? nowNs : undefined;
    this.#awaitedPosition = endPosition - commitPosition < FULL_BATCH_LENGTH ? endPosition : 0;
    this.deadlineNs = nowNs + MAX_WAIT_NS;
  }
}
