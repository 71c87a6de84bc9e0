// SPDX-License-Identifier: Apache-2.0
/**
 * Stores the first result for each idempotency key of a caller, and the first offset for each message id of a topic. A
 * key is always kept for `keyTtlMs`, and for up to `keyMaxTtlMs` if there is enough memory. If a caller's quota is full
 * of keys younger than `keyTtlMs`, that caller's new keys are rejected.
 */

import { fail } from '@aeron/core/internal';
import type { ServiceLimits } from '@aeron/service-protocol/internal';
import { CallerQuotas, type Usage } from './caller-quotas.ts';
import { QUEUE_OVERHEAD, type RecordKey, RecordQueue, type StoredRecord } from './record-queue.ts';
import type { RowLoader, Section } from './sections.ts';

/** The maximum number of keys or responses to drop in one step, which bounds the pause when many expire together. */
export const MAX_DROPS_PER_STEP = 1000;
/** The most records to evict for one new key. This many of the smallest records free enough space for the largest. */
const MAX_EVICTIONS_PER_KEY = 10_000;
const SWEEP_INTERVAL_MS = 1000;

/** Selects a caller's idempotency keys or, with `topicId`, a topic's message ids. `owner` is charged for new ones. */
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

/** The memory that one owner's records use in a `KeyQueue`. */
interface OwnerUsage {
  owner: string;
  memoryLength: number;
}

interface KeyQueue {
  /** The caller's identity, or the topic id for a queue of message ids. */
  readonly id: number | string;
  /** Whether the queue holds a topic's message ids. A record's tag is then an `accounts` index, not a call hash. */
  readonly hasIds: boolean;
  readonly records: RecordQueue;
  /** One entry for each owner of records. The overhead of the queue itself is charged to the first owner. */
  readonly accounts: OwnerUsage[];
}

const idOfScope = ({ owner, topicId }: KeyScope): number | string => topicId ?? owner;

export class IdempotencyKeys {
  readonly quotas = new CallerQuotas();
  readonly #queues = new Map<number | string, KeyQueue>();
  readonly #scalars: { nextKeySweepMs: number };

  constructor(scalars: { nextKeySweepMs: number }) {
    this.#scalars = scalars;
  }

  sections(): Section[] {
    return Array.from(this.#queues.values(), ({ id, accounts, records }) => [
      ['keys', id, accounts.map(({ owner }) => owner)],
      records.frozen(),
    ]);
  }

  loader(id: number | string, owners: readonly string[]): RowLoader<RecordKey, StoredRecord> {
    const queue = this.#createQueue(id, owners);
    return (key, [timeMs, tag, outcome]) => this.#append(queue, key, timeMs, tag, outcome);
  }

  get(scope: KeyScope, key: RecordKey): KeyRecord | undefined {
    const record = this.#queues.get(idOfScope(scope))?.records.get(key);
    return record && { timeMs: record[0], callHash: record[1], outcome: record[2] };
  }

  add(scope: KeyScope, key: RecordKey, { timeMs, callHash, outcome }: KeyRecord): void {
    const { owner } = scope;
    const queue = this.#queues.get(idOfScope(scope)) ?? this.#createQueue(idOfScope(scope), [owner]);
    this.#append(queue, key, timeMs, queue.hasIds ? ownerUsageIndexOf(queue, owner) : callHash, outcome);
  }

  /** While the owner's quota is full, drops the scope's keys that are older than the guaranteed `keyTtlMs`. */
  evictForCapacity(scope: KeyScope, nowMs: number, { keyTtlMs, keyMemoryBytes }: ServiceLimits): Usage {
    const queue = this.#queues.get(idOfScope(scope));
    for (let count = 0; queue !== undefined && count < MAX_EVICTIONS_PER_KEY; count++) {
      if (!(this.quotas.isFull(scope.owner, keyMemoryBytes) && this.#dropOldest(queue, nowMs - keyTtlMs))) {
        break;
      }
    }
    return this.quotas.usageOf(scope.owner, keyMemoryBytes);
  }

  /** Drops expired keys, starting with the queue that has the earliest expiry time. */
  expire(nowMs: number, { keyTtlMs, keyMaxTtlMs, keyMemoryBytes }: ServiceLimits): void {
    if (nowMs < this.#scalars.nextKeySweepMs) {
      return;
    }
    const ttlOf = ({ hasIds }: KeyQueue): number =>
      hasIds || this.quotas.isNearlyFull(keyMemoryBytes) ? keyTtlMs : keyMaxTtlMs;
    const oldestExpiryMsOf = (queue: KeyQueue): number => queue.records.oldestRank + ttlOf(queue);
    const expiredQueues = [...this.#queues.values()]
      .filter((queue) => oldestExpiryMsOf(queue) < nowMs)
      .sort((a, b) => oldestExpiryMsOf(a) - oldestExpiryMsOf(b));
    let dropsLeft = MAX_DROPS_PER_STEP;
    for (const queue of expiredQueues) {
      while (dropsLeft > 0 && this.#dropOldest(queue, nowMs - ttlOf(queue))) {
        dropsLeft--;
      }
    }
    // Schedule the next expiry check at least 1 ms later, so that only the first command of a log entry runs it.
    this.#scalars.nextKeySweepMs = nowMs + (dropsLeft === 0 ? 1 : SWEEP_INTERVAL_MS);
  }

  /** Drops all keys of the scope. */
  delete(scope: KeyScope): void {
    const queue = this.#queues.get(idOfScope(scope));
    if (queue !== undefined) {
      this.#deleteQueue(queue);
    }
  }

  /** Moves the quota charge for a removed caller's message ids to `newOwner`. The ids are kept for deduplication. */
  transferMessageIds(caller: string, newOwner: string): void {
    for (const account of [...this.#queues.values()].flatMap(({ hasIds, accounts }) => (hasIds ? accounts : []))) {
      if (account.owner === caller) {
        this.quotas.add(caller, -account.memoryLength);
        this.quotas.add(newOwner, account.memoryLength);
        account.owner = newOwner;
      }
    }
  }

  #createQueue(id: number | string, owners: readonly string[]): KeyQueue {
    const accounts = owners.map((owner) => ({ owner, memoryLength: 0 }));
    const queue = { id, hasIds: typeof id === 'number', records: new RecordQueue(), accounts };
    this.#queues.set(id, queue);
    this.#charge(queue, 0, QUEUE_OVERHEAD);
    return queue;
  }

  #deleteQueue({ id, accounts }: KeyQueue): void {
    this.#queues.delete(id);
    for (const { owner, memoryLength } of accounts) {
      this.quotas.add(owner, -memoryLength);
    }
  }

  #append(queue: KeyQueue, key: RecordKey, timeMs: number, tag: number, outcome: Uint8Array): void {
    const { memoryLength } = queue.records;
    queue.records.add(key, timeMs, tag, outcome);
    this.#charge(queue, tag, queue.records.memoryLength - memoryLength);
  }

  /** Drops the oldest key if it is older than `beforeMs`. @returns whether a key was dropped. */
  #dropOldest(queue: KeyQueue, beforeMs: number): boolean {
    const { records } = queue;
    if (records.oldestRank >= beforeMs) {
      return false;
    }
    const { memoryLength, oldestTag } = records;
    records.dropOldest(beforeMs);
    this.#charge(queue, oldestTag, records.memoryLength - memoryLength);
    if (records.size === 0) {
      this.#deleteQueue(queue);
    }
    return true;
  }

  #charge({ hasIds, accounts }: KeyQueue, tag: number, length: number): void {
    const account = accounts[hasIds ? tag : 0] ?? fail(`a stored message id has no owner: tag=${tag}`);
    account.memoryLength += length;
    this.quotas.add(account.owner, length);
  }
}

/** Returns the index of the owner's usage entry. A new owner reuses an empty entry, which keeps the list bounded. */
function ownerUsageIndexOf({ accounts }: KeyQueue, owner: string): number {
  const ownerIndex = accounts.findIndex((account) => account.owner === owner);
  if (ownerIndex >= 0) {
    return ownerIndex;
  }
  const emptyIndex = accounts.findIndex(({ memoryLength }) => memoryLength === 0);
  const index = emptyIndex >= 0 ? emptyIndex : accounts.length;
  accounts[index] = { owner, memoryLength: 0 };
  return index;
}
