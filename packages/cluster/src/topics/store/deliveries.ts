// SPDX-License-Identifier: Apache-2.0
/**
 * The messages of a shared consumer that have been looked at, but are not done. These are pure rules: they know offsets
 * and hashes of keys, and no bytes. See ADR 240.
 *
 * ```text
 *  behind its key ──▶ ready ──▶ held ──▶ done
 *                       ▲        │ failed, or its deadline has passed
 *                       └─ delayed ◀─┴──▶ dying, after the last delivery ──▶ dead
 * ```
 *
 * Of the messages with one key, only the oldest is past the first state. So no two workers hold the same key.
 */

import { assert, fail } from '@aeron/core/internal';
import { NO_KEY, type RetryPolicy, type Settlement } from '@aeron/services/internal';

/** What the heap needs for a delivery with the entry of its key, and for a message behind it. */
const DELIVERY_LENGTH = 384;
const BEHIND_LENGTH = 24;
/** The least wait of a message that can't become a dead letter now. */
const SPARED_WAIT_MS = 10_000;
const DEADLINE_ERROR = 'the deadline has passed';

/** Where a message is stored. */
export interface MessagePlace {
  /** Whether it is a dead letter that was sent back. Then the offset is one of the consumer's dead letters. */
  readonly isSentBack: boolean;
  readonly offset: number;
  /** That of its record. */
  readonly length: number;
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
  /** The error for its dead letter while it is dying; otherwise null. */
  error: string | null;
}

/**
 * A key can have many messages behind it, so each is only two numbers: its offset and its length. The length of a dead
 * letter that was sent back is negative.
 */
type Behind = number[];

/** A delivery in a snapshot, with the messages behind it. */
export interface DeliveryRow extends Readonly<Delivery> {
  readonly isReady: boolean;
  readonly behind: Readonly<Behind>;
}

export interface FailureRules {
  readonly policy: RetryPolicy;
  readonly nowMs: number;
}

function placeAt(behind: Readonly<Behind>, at: number): MessagePlace {
  const length = behind[at + 1] as number;
  return { isSentBack: length < 0, offset: behind[at] as number, length: Math.abs(length) };
}

export class Deliveries {
  /** Oldest first. */
  readonly ready = new Set<Delivery>();
  /** Those that wait for the leader to read them for their dead letters, oldest first. */
  readonly dying = new Set<Delivery>();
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
  readonly #behind = new Map<number, Behind>();
  /** Undefined when it has to be searched. Each publish to a full topic asks for it. */
  #lowestOffset: number | undefined;

  constructor(rows: readonly DeliveryRow[] = []) {
    for (const row of rows) {
      const delivery = this.add(row, row.keyHash) ?? fail(`a key has two deliveries: offset=${row.offset}`);
      if (row.lease !== null) {
        this.hold(delivery, row.lease, row.dueMs, row.holder);
      } else if (row.error !== null) {
        this.#condemn(delivery, row.error);
      } else if (!row.isReady) {
        this.#delay(delivery, row.dueMs);
      }
      delivery.count = row.count;
      for (let at = 0; at < row.behind.length; at += 2) {
        this.add(placeAt(row.behind, at), row.keyHash);
      }
    }
  }

  get isHeld(): boolean {
    return this.#held.size > 0;
  }

  /** The lowest offset among the messages of the topic itself; Infinity if there is none. */
  get lowestOffset(): number {
    this.#lowestOffset ??= this.#all().reduce((lowest, { isSentBack, offset, keyHash }) => {
      const first = isSentBack
        ? this.#behind.get(keyHash)?.find((_, at, behind) => at % 2 === 0 && !placeAt(behind, at).isSentBack)
        : offset;
      return Math.min(lowest, first ?? lowest);
    }, Number.POSITIVE_INFINITY);
    return this.#lowestOffset;
  }

  rows(): DeliveryRow[] {
    return this.#all().map((delivery) => {
      const behind = this.#behind.get(delivery.keyHash)?.slice() ?? [];
      return { ...delivery, isReady: this.ready.has(delivery), behind };
    });
  }

  /** Only the messages that workers hold and the dying ones, without those behind them. */
  held(): Deliveries {
    return new Deliveries(
      [...this.#held.values(), ...this.dying].map((each) => ({ ...each, isReady: false, behind: [] })),
    );
  }

  /** Takes note of the next message. @returns its delivery, which is ready; undefined if it waits behind its key. */
  add(place: MessagePlace, keyHash: number): Delivery | undefined {
    const { isSentBack, offset, length } = place;
    const behind = this.#behind.get(keyHash);
    this.count++;
    this.sentBackCount += isSentBack ? 1 : 0;
    this.#lowestOffset = undefined;
    if (behind !== undefined) {
      behind.push(offset, isSentBack ? -length : length);
      this.memoryLength += BEHIND_LENGTH;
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
        this.release(delivery);
      }
    }
  }

  /** Ends a message, and makes the next one of its key ready. */
  finish(delivery: Delivery): void {
    const { isSentBack, keyHash } = delivery;
    const behind = this.#behind.get(keyHash) ?? [];
    this.#takeOut(delivery);
    this.count--;
    this.sentBackCount -= isSentBack ? 1 : 0;
    this.#lowestOffset = undefined;
    if (behind.length === 0) {
      this.#behind.delete(keyHash);
      this.memoryLength -= DELIVERY_LENGTH;
    } else {
      this.#makeReady(placeAt(behind, 0), keyHash);
      behind.shift(); // V8 moves the start of the array for this, while `splice` would move all of it
      behind.shift();
      this.memoryLength -= BEHIND_LENGTH;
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
        this.release(delivery);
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
        this.release(delivery);
      } else {
        this.#fail(delivery, DEADLINE_ERROR, rules);
      }
    }
    return this.#timed().reduce((earliestMs, { dueMs }) => Math.min(earliestMs, dueMs), Number.POSITIVE_INFINITY);
  }

  /** A dying message can't be stored now, so it is delivered again after a wait. @returns the end of that wait. */
  spare(delivery: Delivery, { policy, nowMs }: FailureRules): number {
    this.#delay(delivery, nowMs + Math.max(backoffMsOf(delivery, policy), SPARED_WAIT_MS));
    return delivery.dueMs;
  }

  /** Makes a message ready again. */
  release(delivery: Delivery): void {
    this.#takeOut(delivery);
    this.ready.add(delivery);
  }

  #timed(): Delivery[] {
    return [...this.#held.values(), ...this.#delayed];
  }

  #all(): Delivery[] {
    return [...this.ready, ...this.#timed(), ...this.dying];
  }

  /** @returns the end of its wait; Infinity if it does not wait. */
  #fail(delivery: Delivery, error: string, { policy, nowMs }: FailureRules): number {
    const waitMs = backoffMsOf(delivery, policy);
    if (delivery.count >= policy.maxDeliveries) {
      this.#condemn(delivery, error);
    } else if (waitMs === 0) {
      this.release(delivery);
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

  #condemn(delivery: Delivery, error: string): void {
    this.#takeOut(delivery);
    delivery.error = error;
    this.memoryLength += 2 * error.length;
    this.dying.add(delivery);
  }

  /** Ends the present state of a delivery, whichever that is. */
  #takeOut(delivery: Delivery): void {
    const { lease } = delivery;
    const wasFound =
      lease === null
        ? this.ready.delete(delivery) || this.#delayed.delete(delivery) || this.dying.delete(delivery)
        : this.#held.delete(lease);
    assert(wasFound, 'a delivery is neither ready, held, delayed nor dying');
    this.memoryLength -= 2 * (delivery.error?.length ?? 0);
    delivery.error = null;
    delivery.lease = null;
    delivery.holder = null;
    delivery.dueMs = 0;
  }

  #makeReady({ isSentBack, offset, length }: MessagePlace, keyHash: number): Delivery {
    const delivery = {
      isSentBack,
      offset,
      length,
      keyHash,
      count: 0,
      lease: null,
      holder: null,
      dueMs: 0,
      error: null,
    };
    this.ready.add(delivery);
    return delivery;
  }
}

function backoffMsOf({ count }: Delivery, { backoffMs, maxBackoffMs }: RetryPolicy): number {
  return Math.min(backoffMs * 2 ** Math.min(count - 1, 50), maxBackoffMs);
}
