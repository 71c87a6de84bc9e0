// SPDX-License-Identifier: Apache-2.0
/**
 * Group commit: a busy leader commits larger batches. Each commit costs all members a write, a sync and several
 * wake-ups, however few entries it has. So while a batch of entries is being replicated, the leader lets the next batch
 * accumulate in its ingress, as Nagle's algorithm does. See docs/internals/consensus.md#replication.
 */
import { NS_PER_MS } from '@aeron/core/internal';

/** Fewer uncommitted entries than this don't count as load, so nothing waits for them. */
const MIN_ENTRY_COUNT = 128;
/** A batch of this length gains little from growing. The next one is replicated concurrently. */
const FULL_BATCH_LENGTH = 1024 ** 2;
/**
 * The maximum wait. It exceeds the commit latency on a busy machine. With distant members or slow disks, several
 * batches are in flight at the same time.
 */
const MAX_WAIT_NS = 25 * NS_PER_MS;

interface AppendedLog {
  readonly endPosition: number;
  readonly entryCount: number;
}

export class GroupCommit {
  /** The deadline of the current wait. */
  deadlineNs = 0;
  /** The end of the batch for whose commit the ingress waits; 0 if it does not wait. */
  #awaitedPosition = 0;
  /**
   * Where the current batch begins, as a position and as a number of entries. A new batch begins whenever the commit
   * passes that position, so a batch holds no committed entry.
   */
  #startPosition = 0;
  #startCount = 0;

  /** Whether the leader leaves its ingress unread now. */
  mustWait(nowNs: number, commitPosition: number, log: AppendedLog): boolean {
    if (commitPosition > this.#startPosition || commitPosition >= log.endPosition) {
      this.#startPosition = log.endPosition;
      this.#startCount = log.entryCount;
    }
    if (commitPosition >= this.#awaitedPosition || nowNs >= this.deadlineNs) {
      this.#awaitedPosition = 0;
    }
    return this.#awaitedPosition > 0;
  }

  /** Whether this commit position ends a wait. */
  isReleasedBy(commitPosition: number): boolean {
    return this.#awaitedPosition > 0 && commitPosition >= this.#awaitedPosition;
  }

  /** Call it when the leader has appended everything from its ingress. */
  onIngressDrained(nowNs: number, commitPosition: number, { endPosition, entryCount }: AppendedLog): void {
    if (entryCount - this.#startCount >= MIN_ENTRY_COUNT) {
      this.#startPosition = endPosition;
      this.#startCount = entryCount;
      this.#awaitedPosition = endPosition - commitPosition < FULL_BATCH_LENGTH ? endPosition : 0;
      this.deadlineNs = nowNs + MAX_WAIT_NS;
    }
  }
}
