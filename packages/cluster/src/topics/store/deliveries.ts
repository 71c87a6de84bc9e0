// SPDX-License-Identifier: Apache-2.0
/**
 * The messages of a shared consumer that have been looked at, but are not done. These are pure rules: they know offsets
 * and hashes of keys, and no bytes. See ADR 240.
 *
 * ```text
 *  behind its key ──▶ ready ──▶ held ──▶ done
 *                       ▲        │ failed, or its deadline has passed
 *                       └─ delayed ◀─┴──▶ dead, after the last delivery
 * ```
 *
 * Of the messages with one key, only the oldest is ready, held or delayed. So no two workers hold the same key.
 */

import { assert, fail } from '@aeron/core/internal';
import { NO_KEY, type RetryPolicy, type Settlement } from '@aeron/services/internal';

/** What the heap needs for a delivery with the entry of its key, and for a message or a dead letter behind it. */
const DELIVERY_LENGTH = 384;
const BEHIND_LENGTH = 16;
const BEHIND_LETTER_LENGTH = 64;
/** The least wait of a message for which the dead letters have no room. */
const FULL_WAIT_MS = 10_000;
const DEADLINE_ERROR = 'the deadline has passed';

/** Where a message is stored. */
export interface MessagePlace {
  /** Whether it is a dead letter that was sent back. Then the offset is one of the consumer's dead letters. */
  readonly isSentBack: boolean;
  readonly offset: number;
}

export interface Delivery extends MessagePlace {
  readonly keyHash: number;
  /** How often a worker has got it. */
  count: number;
  /** Names this delivery while a worker holds it; otherwise null. */
  lease: number | null;
  /** The caller of the worker that holds it; otherwise null. */
  holder: string | null;
  /** The deadline while it is held, and the end of the wait while it is delayed. */
  dueMs: number;
}

/** A key can have many messages behind it, so each message of the topic itself is kept as its bare offset. */
type Behind = number | MessagePlace;

/** A delivery in a snapshot, with the messages behind it. */
export interface DeliveryRow extends Readonly<Delivery> {
  readonly isReady: boolean;
  readonly behind: readonly Behind[];
}

export interface FailureRules {
  readonly policy: RetryPolicy;
  readonly nowMs: number;
  /** Stores a dead letter, unless the message no longer exists, or the dead letters have no room. */
  readonly bury: (delivery: Delivery, error: string) => 'stored' | 'gone' | 'full';
}

const placeOf = (behind: Behind): MessagePlace =>
  typeof behind === 'number' ? { isSentBack: false, offset: behind } : behind;
const behindLengthOf = ({ isSentBack }: MessagePlace): number => (isSentBack ? BEHIND_LETTER_LENGTH : BEHIND_LENGTH);

export class Deliveries {
  /** Oldest first. */
  readonly ready = new Set<Delivery>();
  /** All messages that are not done. */
  count = 0;
  /** Those that are dead letters which were sent back. */
  sentBackCount = 0;
  /** An estimate of the heap that they take. It is the same on all members. */
  memoryLength = 0;
  /** By lease. */
  readonly #held = new Map<number, Delivery>();
  readonly #delayed = new Set<Delivery>();
  /** Each key that has a delivery, and the messages behind that. */
  readonly #behind = new Map<number, Behind[]>();
  /** Undefined when it has to be searched. Each publish to a full topic asks for it. */
  #lowestOffset: number | undefined;

  constructor(rows: readonly DeliveryRow[] = []) {
    for (const row of rows) {
      const delivery = this.add(row, row.keyHash) ?? fail(`a key has two deliveries: offset=${row.offset}`);
      if (row.lease !== null) {
        this.hold(delivery, row.lease, row.dueMs, row.holder);
      } else if (!row.isReady) {
        this.#delay(delivery, row.dueMs);
      }
      delivery.count = row.count;
      for (const each of row.behind) {
        this.add(placeOf(each), row.keyHash);
      }
    }
  }

  get isHeld(): boolean {
    return this.#held.size > 0;
  }

  /** The lowest offset among the messages of the topic itself; Infinity if there is none. */
  get lowestOffset(): number {
    this.#lowestOffset ??= this.#all().reduce((lowest, { isSentBack, offset, keyHash }) => {
      const first = isSentBack ? this.#behind.get(keyHash)?.find((each) => typeof each === 'number') : offset;
      return Math.min(lowest, first ?? lowest);
    }, Number.POSITIVE_INFINITY);
    return this.#lowestOffset;
  }

  rows(): DeliveryRow[] {
    return this.#all().map((delivery) => {
      const { isSentBack, offset, keyHash, count, lease, holder, dueMs } = delivery;
      const behind = this.#behind.get(keyHash)?.slice() ?? [];
      return { isSentBack, offset, keyHash, count, lease, holder, dueMs, isReady: this.ready.has(delivery), behind };
    });
  }

  /** Only the messages that workers hold, without those behind them. */
  held(): Deliveries {
    return new Deliveries(Array.from(this.#held.values(), (each) => ({ ...each, isReady: false, behind: [] })));
  }

  /** Takes note of the next message. @returns its delivery, which is ready; undefined if it waits behind its key. */
  add(place: MessagePlace, keyHash: number): Delivery | undefined {
    const { isSentBack, offset } = place;
    const behind = this.#behind.get(keyHash);
    this.count++;
    this.sentBackCount += isSentBack ? 1 : 0;
    this.#lowestOffset = undefined;
    if (behind !== undefined) {
      behind.push(isSentBack ? { isSentBack, offset } : offset);
      this.memoryLength += behindLengthOf(place);
      return undefined;
    }
    if (keyHash !== NO_KEY) {
      this.#behind.set(keyHash, []);
    }
    this.memoryLength += DELIVERY_LENGTH;
    return this.#makeReady(place, keyHash);
  }

  /** Gives a ready message to a worker. */
  hold(delivery: Delivery, lease: number, deadlineMs: number, holder: string | null): void {
    assert(this.ready.delete(delivery), 'only a ready message can be given to a worker');
    delivery.count++;
    delivery.lease = lease;
    delivery.holder = holder;
    delivery.dueMs = deadlineMs;
    this.#held.set(lease, delivery);
  }

  /** Takes back all messages from the workers of a caller, whatever their deadlines. */
  takeBackFrom(caller: string): void {
    for (const delivery of this.#held.values()) {
      if (delivery.holder === caller) {
        this.#release(delivery);
      }
    }
  }

  /** Ends a message, and makes the next one of its key ready. */
  finish(delivery: Delivery): void {
    const { isSentBack, keyHash } = delivery;
    const next = this.#behind.get(keyHash)?.shift();
    this.#takeOut(delivery);
    this.count--;
    this.sentBackCount -= isSentBack ? 1 : 0;
    this.#lowestOffset = undefined;
    if (next === undefined) {
      this.#behind.delete(keyHash);
      this.memoryLength -= DELIVERY_LENGTH;
    } else {
      this.memoryLength -= behindLengthOf(this.#makeReady(placeOf(next), keyHash));
    }
  }

  /**
   * Applies the report of a worker. What it says about a message that it no longer holds is ignored.
   *
   * @returns the leases whose deadline could not be extended, and the earliest time that was set.
   */
  settle({ done, failed, returned, extended }: Settlement, rules: FailureRules): { lost: number[]; dueMs: number } {
    const lost: number[] = [];
    let dueMs = Number.POSITIVE_INFINITY;
    for (const lease of done) {
      const delivery = this.#held.get(lease);
      if (delivery !== undefined) {
        this.finish(delivery);
      }
    }
    for (const { lease, error } of failed) {
      const delivery = this.#held.get(lease);
      dueMs = delivery === undefined ? dueMs : Math.min(dueMs, this.#fail(delivery, error, rules));
    }
    for (const lease of returned) {
      const delivery = this.#held.get(lease);
      if (delivery !== undefined) {
        delivery.count--;
        this.#release(delivery);
      }
    }
    for (const { lease, durationMs } of extended) {
      const delivery = this.#held.get(lease);
      if (delivery === undefined) {
        lost.push(lease);
      } else {
        delivery.dueMs = Math.max(delivery.dueMs, rules.nowMs + durationMs);
      }
    }
    return { lost, dueMs };
  }

  /**
   * Ends the deadlines and the waits that are over, the earliest first, and as far as `mayGoOn` allows.
   *
   * @returns when the next one ends.
   */
  expire(rules: FailureRules, mayGoOn: () => boolean): number {
    const due = this.#timed().filter(({ dueMs }) => dueMs <= rules.nowMs);
    for (const delivery of due.sort((a, b) => a.dueMs - b.dueMs)) {
      if (!mayGoOn()) {
        break;
      }
      if (delivery.lease === null) {
        this.#release(delivery);
      } else {
        this.#fail(delivery, DEADLINE_ERROR, rules);
      }
    }
    return this.#timed().reduce((earliestMs, { dueMs }) => Math.min(earliestMs, dueMs), Number.POSITIVE_INFINITY);
  }

  #timed(): Delivery[] {
    return [...this.#held.values(), ...this.#delayed];
  }

  #all(): Delivery[] {
    return [...this.ready, ...this.#timed()];
  }

  /** @returns the end of its wait; Infinity if it does not wait. */
  #fail(delivery: Delivery, error: string, { policy, nowMs, bury }: FailureRules): number {
    const burial = delivery.count >= policy.maxDeliveries ? bury(delivery, error) : undefined;
    const backoffMs = Math.min(policy.backoffMs * 2 ** Math.min(delivery.count - 1, 50), policy.maxBackoffMs);
    const waitMs = burial === 'full' ? Math.max(backoffMs, FULL_WAIT_MS) : backoffMs;
    if (burial === 'stored') {
      this.finish(delivery);
    } else if (burial === 'gone' || waitMs === 0) {
      this.#release(delivery); // if retention has deleted the message, the next worker learns of that
    } else {
      this.#delay(delivery, nowMs + waitMs);
      return delivery.dueMs;
    }
    return Number.POSITIVE_INFINITY;
  }

  #delay(delivery: Delivery, dueMs: number): void {
    this.#takeOut(delivery);
    delivery.dueMs = dueMs;
    this.#delayed.add(delivery);
  }

  #release(delivery: Delivery): void {
    this.#takeOut(delivery);
    this.ready.add(delivery);
  }

  /** Ends the present state of a delivery, whichever that is. */
  #takeOut(delivery: Delivery): void {
    const { lease } = delivery;
    const wasFound =
      lease === null ? this.ready.delete(delivery) || this.#delayed.delete(delivery) : this.#held.delete(lease);
    assert(wasFound, 'a delivery is neither ready, held nor delayed');
    delivery.lease = null;
    delivery.holder = null;
    delivery.dueMs = 0;
  }

  #makeReady({ isSentBack, offset }: MessagePlace, keyHash: number): Delivery {
    const delivery = { isSentBack, offset, keyHash, count: 0, lease: null, holder: null, dueMs: 0 };
    this.ready.add(delivery);
    return delivery;
  }
}
