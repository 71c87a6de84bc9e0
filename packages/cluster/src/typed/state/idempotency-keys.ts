// SPDX-License-Identifier: Apache-2.0
/**
 * The first result for each idempotency key of each identity. A key holds for `keyMaxTtlMs` if there is room, and
 * always for `keyTtlMs`. When an identity's younger keys use all of its memory, its new ones are refused.
 */
import type { ServiceLimits } from '../definition/shape.ts';
import { ENTRY_LENGTH, outcomeRows, Shares, type StoredOutcome } from './budgets.ts';
import { OrderedMap } from './ordered-map.ts';
import type { Section } from './sections.ts';

/** Bounds the pause after a quiet time, in which all keys have expired. */
const MAX_DROPS_PER_SWEEP = 5000;
const SWEEP_INTERVAL_MS = 1000;

export interface KeyRecord extends StoredOutcome {
  /** The hash of the command's name and input. */
  readonly callHash: number;
  readonly timeMs: number;
}

export class IdempotencyKeys {
  readonly shares = new Shares();
  readonly #byIdentity = new Map<string, OrderedMap<string, KeyRecord>>();
  readonly #scalars: { nextKeySweepMs: number };

  constructor(scalars: { nextKeySweepMs: number }) {
    this.#scalars = scalars;
  }

  sections(): Section[] {
    return Array.from(this.#byIdentity, ([identity, records]) => [['keys', identity], outcomeRows(records.frozen())]);
  }

  get(identity: string, key: string): KeyRecord | undefined {
    return this.#byIdentity.get(identity)?.get(key);
  }

  add(identity: string, key: string, record: KeyRecord): void {
    const records = this.#byIdentity.get(identity) ?? new OrderedMap();
    this.#byIdentity.set(identity, records);
    records.set(key, record);
    this.shares.add(identity, lengthOf(key, record));
  }

  /** @returns whether the identity has room for another key. */
  makeRoom(identity: string, nowMs: number, { keyTtlMs, keyMemoryLength }: ServiceLimits): boolean {
    for (let count = 0; this.shares.isFull(identity, keyMemoryLength); count++) {
      if (count === MAX_DROPS_PER_SWEEP || !this.#dropOldest(identity, nowMs - keyTtlMs)) {
        return false;
      }
    }
    return true;
  }

  expire(nowMs: number, { keyTtlMs, keyMaxTtlMs, keyMemoryLength }: ServiceLimits): void {
    if (nowMs < this.#scalars.nextKeySweepMs) {
      return;
    }
    let dropsLeft = MAX_DROPS_PER_SWEEP;
    const beforeMs = (): number => nowMs - (this.shares.isCrowded(keyMemoryLength) ? keyTtlMs : keyMaxTtlMs);
    for (const identity of this.#byIdentity.keys()) {
      while (dropsLeft > 0 && this.#dropOldest(identity, beforeMs())) {
        dropsLeft--;
      }
    }
    // All commands of an entry have the same time, so only the first one sweeps.
    this.#scalars.nextKeySweepMs = nowMs + (dropsLeft === 0 ? 1 : SWEEP_INTERVAL_MS);
  }

  /** @returns false if the identity has no key from before that time. */
  #dropOldest(identity: string, beforeMs: number): boolean {
    const records = this.#byIdentity.get(identity);
    const oldest = records?.oldest;
    if (records === undefined || oldest === undefined || oldest.value.timeMs >= beforeMs) {
      return false;
    }
    records.delete(oldest.key);
    this.shares.add(identity, -lengthOf(oldest.key, oldest.value));
    if (records.size === 0) {
      this.#byIdentity.delete(identity);
    }
    return true;
  }
}

function lengthOf(key: string, { length }: KeyRecord): number {
  return 2 * ENTRY_LENGTH + key.length + length;
}
