// SPDX-License-Identifier: Apache-2.0
/**
 * The messages of a shared consumer that have been looked at, but are not done. These are pure rules: they know items and
 * hashes of keys, and no bytes. See ADR 240.
 *
 * ```text
 *  behind its key ──▶ ready ──▶ held ──▶ done
 *                       ▲        │ failed, or its deadline has passed
 *                       └─ delayed ◀─┴──▶ dead, after the last delivery
 * ```
 *
 * Of the messages with one key, only the oldest is ready, held or delayed. So no two workers hold the same key.
 */
import { NO_KEY, type RetryPolicy, type Settlement } from '@aeron/services/internal';

/** What the heap needs for a delivery with the entry of its key, and for an item behind it. */
const DELIVERY_LENGTH = 384;
const BEHIND_LENGTH = 16;
const NOT_HELD = 0;
/** The least wait of a message for which the dead letters have no room. */
const FULL_WAIT_MS = 10_000;
const DEADLINE_ERROR = 'the deadline has passed';

export interface Delivery {
  /** The offset of the message. For a dead letter that was sent back, -1 less its offset in the dead-letter topic. */
  readonly item: number;
  readonly keyHash: number;
  /** How often a worker has got it. */
  count: number;
  /** Names the `aeron.take` that has handed it out. */
  lease: number;
  /** The deadline while it is held, and the end of the wait while it is delayed. */
  dueMs: number;
}

/** A delivery in a snapshot, with the items behind it. */
export type DeliveryRow = readonly [
  item: number,
  keyHash: number,
  count: number,
  lease: number,
  dueMs: number | null,
  behind: readonly number[],
];

export interface FailureRules {
  readonly policy: RetryPolicy;
  readonly nowMs: number;
  /** Stores a dead letter, unless the message no longer exists, or the dead letters have no room. */
  readonly bury: (delivery: Delivery, error: string) => 'stored' | 'gone' | 'full';
}

export class Deliveries {
  /** Oldest first. */
  readonly ready = new Set<Delivery>();
  /** All messages that are not done. */
  count = 0;
  /** Those that are dead letters which were sent back. */
  sentBackCount = 0;
  /** An estimate of the heap that they take. It is the same on all members. */
  memoryLength = 0;
  /** The held and the delayed ones, by item. */
  readonly #timed = new Map<number, Delivery>();
  /** Each key that has a delivery, and the items behind that. */
  readonly #behind = new Map<number, number[]>();

  /** Undefined when it has to be searched. Each publish to a full topic asks for it. */
  #lowestOffset: number | undefined;

  constructor(rows: readonly DeliveryRow[] = []) {
    for (const [item, keyHash, count, lease, dueMs, behind] of rows) {
      const delivery = this.add(item, keyHash) as Delivery;
      Object.assign(delivery, { count, lease });
      if (dueMs !== null) {
        this.#time(delivery, dueMs);
      }
      for (const each of behind) {
        this.add(each, keyHash);
      }
    }
  }

  get isHeld(): boolean {
    return [...this.#timed.values()].some(({ lease }) => lease !== NOT_HELD);
  }

  /** The lowest offset among them; Infinity if there is none. */
  get lowestOffset(): number {
    this.#lowestOffset ??= this.#findLowestOffset();
    return this.#lowestOffset;
  }

  #findLowestOffset(): number {
    let lowest = Number.POSITIVE_INFINITY;
    for (const { item, keyHash } of [...this.ready, ...this.#timed.values()]) {
      const offset = item >= 0 ? item : this.#behind.get(keyHash)?.find((each) => each >= 0);
      lowest = Math.min(lowest, offset ?? lowest);
    }
    return lowest;
  }

  rows(): DeliveryRow[] {
    const rowOf = ({ item, keyHash, count, lease }: Delivery, dueMs: number | null): DeliveryRow => [
      item,
      keyHash,
      count,
      lease,
      dueMs,
      this.#behind.get(keyHash)?.slice() ?? [],
    ];
    return [
      ...Array.from(this.ready, (each) => rowOf(each, null)),
      ...Array.from(this.#timed.values(), (each) => rowOf(each, each.dueMs)),
    ];
  }

  /** Only the messages that workers hold, without those behind them. */
  held(): Deliveries {
    const held = [...this.#timed.values()].filter(({ lease }) => lease !== NOT_HELD);
    return new Deliveries(
      held.map(({ item, keyHash, count, lease, dueMs }) => [item, keyHash, count, lease, dueMs, []]),
    );
  }

  /** Takes note of the next message. @returns its delivery, which is ready; undefined if it waits behind its key. */
  add(item: number, keyHash: number): Delivery | undefined {
    const behind = this.#behind.get(keyHash);
    this.count++;
    this.sentBackCount += item < 0 ? 1 : 0;
    this.#lowestOffset = undefined;
    if (behind !== undefined) {
      behind.push(item);
      this.memoryLength += BEHIND_LENGTH;
      return undefined;
    }
    if (keyHash !== NO_KEY) {
      this.#behind.set(keyHash, []);
    }
    this.memoryLength += DELIVERY_LENGTH;
    return this.#makeReady(item, keyHash);
  }

  /** Gives a ready message to a worker. */
  hold(delivery: Delivery, lease: number, deadlineMs: number): void {
    delivery.count++;
    delivery.lease = lease;
    this.#time(delivery, deadlineMs);
  }

  /** Ends a message, and makes the next one of its key ready. */
  finish(delivery: Delivery): void {
    const { item, keyHash } = delivery;
    const next = this.#behind.get(keyHash)?.shift();
    this.ready.delete(delivery);
    this.#timed.delete(item);
    this.count--;
    this.sentBackCount -= item < 0 ? 1 : 0;
    this.#lowestOffset = undefined;
    if (next === undefined) {
      this.#behind.delete(keyHash);
      this.memoryLength -= DELIVERY_LENGTH;
    } else {
      this.memoryLength -= BEHIND_LENGTH;
      this.#makeReady(next, keyHash);
    }
  }

  /**
   * Applies the report of a worker. What it says about a message that it no longer holds is ignored.
   *
   * @returns the items whose deadline could not be extended, and the earliest time that was set.
   */
  settle({ done, failed, returned, extended }: Settlement, rules: FailureRules): { lost: number[]; dueMs: number } {
    const lost: number[] = [];
    let dueMs = Number.POSITIVE_INFINITY;
    for (const [item, lease] of done) {
      const delivery = this.#held(item, lease);
      if (delivery !== undefined) {
        this.finish(delivery);
      }
    }
    for (const [item, lease, error] of failed) {
      const delivery = this.#held(item, lease);
      dueMs = delivery === undefined ? dueMs : Math.min(dueMs, this.#fail(delivery, error, rules));
    }
    for (const [item, lease] of returned) {
      const delivery = this.#held(item, lease);
      if (delivery !== undefined) {
        delivery.count--;
        this.#release(delivery);
      }
    }
    for (const [item, lease, deadlineMs] of extended) {
      const delivery = this.#held(item, lease);
      if (delivery === undefined) {
        lost.push(item);
      } else {
        delivery.dueMs = Math.max(delivery.dueMs, rules.nowMs + deadlineMs);
      }
    }
    return { lost, dueMs };
  }

  /** Ends the deadlines and the waits that are over, as far as `mayGoOn` allows. @returns when the next one ends. */
  expire(rules: FailureRules, mayGoOn: () => boolean): number {
    let dueMs = Number.POSITIVE_INFINITY;
    for (const delivery of this.#timed.values()) {
      if (delivery.dueMs > rules.nowMs || !mayGoOn()) {
        dueMs = Math.min(dueMs, delivery.dueMs);
      } else if (delivery.lease === NOT_HELD) {
        this.#release(delivery);
      } else {
        dueMs = Math.min(dueMs, this.#fail(delivery, DEADLINE_ERROR, rules));
      }
    }
    return dueMs;
  }

  #held(item: number, lease: number): Delivery | undefined {
    const delivery = this.#timed.get(item);
    return lease !== NOT_HELD && delivery?.lease === lease ? delivery : undefined;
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
      delivery.lease = NOT_HELD;
      delivery.dueMs = nowMs + waitMs;
      return delivery.dueMs;
    }
    return Number.POSITIVE_INFINITY;
  }

  #time(delivery: Delivery, dueMs: number): void {
    delivery.dueMs = dueMs;
    this.ready.delete(delivery);
    this.#timed.set(delivery.item, delivery);
  }

  #release(delivery: Delivery): void {
    delivery.lease = NOT_HELD;
    this.#timed.delete(delivery.item);
    this.ready.add(delivery);
  }

  #makeReady(item: number, keyHash: number): Delivery {
    const delivery = { item, keyHash, count: 0, lease: NOT_HELD, dueMs: 0 };
    this.ready.add(delivery);
    return delivery;
  }
}
