// SPDX-License-Identifier: Apache-2.0
/**
 * The first result for each idempotency key of a caller, and the first offset for each id of a topic's messages. A key
 * holds for `keyMaxTtlMs` if there is room, and always for `keyTtlMs`. When the younger keys of an owner use all of its
 * share, its new ones are refused.
 */

import { endingWith, type ServiceLimits } from '@aeron/services/internal';
import { QUEUE_LENGTH, type RecordKey, RecordQueue, type StoredRecord } from './record-queue.ts';
import type { Section } from './sections.ts';
import { Shares, type Usage } from './shares.ts';

/** Bounds the pause when many keys or answers are due at once. Each takes less than a microsecond. */
export const MAX_DROPS_PER_STEP = 1000;
/** So many of the shortest keys make room for the longest. */
const MAX_DROPS_FOR_ROOM = 10_000;
const SWEEP_INTERVAL_MS = 1000;

/** The keys of a caller, or with `topicId`, the ids of a topic. Both count for the share of `owner`. */
export interface KeyScope {
  readonly owner: string;
  readonly topicId?: number | undefined;
}

export interface KeyRecord {
  readonly outcome: Uint8Array;
  /** The hash of the command's name and input. */
  readonly callHash: number;
  readonly timeMs: number;
}

interface KeyQueue extends KeyScope {
  owner: string;
  readonly records: RecordQueue;
}

const idOfScope = ({ owner, topicId }: KeyScope): number | string => topicId ?? owner;

export class IdempotencyKeys {
  readonly shares = new Shares();
  readonly #queues = new Map<number | string, KeyQueue>();
  readonly #scalars: { nextKeySweepMs: number };

  constructor(scalars: { nextKeySweepMs: number }) {
    this.#scalars = scalars;
  }

  sections(): Section[] {
    return Array.from(this.#queues.values(), ({ owner, topicId, records }) => [
      endingWith(['keys', owner], topicId),
      records.frozen(),
    ]);
  }

  get(scope: KeyScope, key: string): KeyRecord | undefined {
    const record = this.#queues.get(idOfScope(scope))?.records.get(key);
    return record && keyRecordOf(record);
  }

  add(scope: KeyScope, key: RecordKey, { timeMs, callHash, outcome }: KeyRecord): void {
    let queue = this.#queues.get(idOfScope(scope));
    if (queue === undefined) {
      queue = { owner: scope.owner, topicId: scope.topicId, records: new RecordQueue() };
      this.#queues.set(idOfScope(scope), queue);
      this.shares.add(queue.owner, QUEUE_LENGTH);
    }
    const { memoryLength } = queue.records;
    queue.records.add(key, timeMs, callHash, outcome);
    this.shares.add(queue.owner, queue.records.memoryLength - memoryLength);
  }

  memoryLengthOf(scope: KeyScope): number {
    const queue = this.#queues.get(idOfScope(scope));
    return queue === undefined ? 0 : QUEUE_LENGTH + queue.records.memoryLength;
  }

  /** Drops keys from before that time while `usage` has no room. @returns the usage that is left. */
  makeRoom(scope: KeyScope, beforeMs: number, usage: () => Usage): Usage {
    for (let count = 0; ; count++) {
      const present = usage();
      if (present.used < present.limit || count === MAX_DROPS_FOR_ROOM || !this.#dropOldest(scope, beforeMs)) {
        return present;
      }
    }
  }

  /** Drops keys whose time is over. It begins with the scope whose oldest key has been due for longest. */
  expire(nowMs: number, { keyTtlMs, keyMaxTtlMs, keyMemoryLength }: ServiceLimits): void {
    if (nowMs < this.#scalars.nextKeySweepMs) {
      return;
    }
    const ttlOf = ({ topicId }: KeyQueue): number =>
      topicId !== undefined || this.shares.isCrowded(keyMemoryLength) ? keyTtlMs : keyMaxTtlMs;
    const dueOf = (queue: KeyQueue): number => queue.records.oldestRank + ttlOf(queue);
    const due = [...this.#queues.values()].filter((queue) => dueOf(queue) < nowMs).sort((a, b) => dueOf(a) - dueOf(b));
    let dropsLeft = MAX_DROPS_PER_STEP;
    for (const queue of due) {
      while (dropsLeft > 0 && this.#dropOldest(queue, nowMs - ttlOf(queue))) {
        dropsLeft--;
      }
    }
    // All commands of an entry have the same time, so only the first one sweeps.
    this.#scalars.nextKeySweepMs = nowMs + (dropsLeft === 0 ? 1 : SWEEP_INTERVAL_MS);
  }

  /** Drops all keys of the scope. */
  delete(scope: KeyScope): void {
    this.shares.add(scope.owner, -this.memoryLengthOf(scope));
    this.#queues.delete(idOfScope(scope));
  }

  /** The ids of a topic go with it to its next owner. */
  passOn(topicId: number, heir: string): void {
    const queue = this.#queues.get(topicId);
    if (queue !== undefined) {
      this.shares.add(queue.owner, -this.memoryLengthOf(queue));
      this.shares.add(heir, this.memoryLengthOf(queue));
      queue.owner = heir;
    }
  }

  /** @returns false if the scope has no key from before that time. */
  #dropOldest(scope: KeyScope, beforeMs: number): boolean {
    const records = this.#queues.get(idOfScope(scope))?.records;
    const memoryLength = records?.memoryLength ?? 0;
    if (records === undefined || !records.dropOldest(beforeMs)) {
      return false;
    }
    this.shares.add(scope.owner, records.memoryLength - memoryLength);
    if (records.size === 0) {
      this.delete(scope);
    }
    return true;
  }
}

export function keyRecordOf([timeMs, callHash, outcome]: StoredRecord): KeyRecord {
  return { timeMs, callHash, outcome };
}
