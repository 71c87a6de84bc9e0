// SPDX-License-Identifier: Apache-2.0
/**
 * The first result for each idempotency key. A key is never dropped early: when memory is used up, new ones are
 * refused.
 */
import { ENTRY_LENGTH, type StoredOutcome } from './callers.ts';
import type { PagedMap } from './paged-map.ts';
import type { LoadedSections, Section } from './sections.ts';

/** Bounds the pause after a quiet time, in which all keys have expired. */
const MAX_DROPS_PER_SWEEP = 10_000;
/** A map finds its first entry slowly after many deletions, so not each command may look for it. */
const SWEEP_INTERVAL_MS = 1000;

export interface KeyRecord extends StoredOutcome {
  /** The hash of the command's name and input. */
  readonly callHash: number;
  readonly timeMs: number;
}

export class IdempotencyKeys {
  /** Bytes in use. */
  length = 0;
  /** Oldest first. */
  readonly #records: PagedMap<string, KeyRecord>;
  #nextSweepMs: number;

  constructor(loaded: LoadedSections) {
    this.#records = loaded.get('keys');
    this.#nextSweepMs = loaded.get<string, number>('keySweep').get('nextMs') ?? 0;
    for (const [key, record] of this.#records) {
      this.length += lengthOf(key, record);
    }
  }

  sections(): Section[] {
    return [
      ['keys', this.#records],
      ['keySweep', new Map([['nextMs', this.#nextSweepMs]])],
    ];
  }

  get(key: string): KeyRecord | undefined {
    return this.#records.get(key);
  }

  add(key: string, record: KeyRecord): void {
    this.#records.set(key, record);
    this.length += lengthOf(key, record);
  }

  expire(nowMs: number, ttlMs: number): void {
    if (nowMs < this.#nextSweepMs) {
      return;
    }
    let dropCount = 0;
    for (const [key, record] of this.#records) {
      if (record.timeMs + ttlMs >= nowMs) {
        break;
      }
      this.#records.delete(key);
      this.length -= lengthOf(key, record);
      if (++dropCount === MAX_DROPS_PER_SWEEP) {
        return;
      }
    }
    this.#nextSweepMs = nowMs + SWEEP_INTERVAL_MS;
  }
}

function lengthOf(key: string, { length }: KeyRecord): number {
  return 2 * ENTRY_LENGTH + key.length + length;
}
