// SPDX-License-Identifier: Apache-2.0
/**
 * The table of in-flight calls, for requesters and for the clients of archive and cluster. Each call completes exactly
 * once: the table's owner takes or fails the call, its deadline passes, or its abort signal fires.
 */

import { DeadlineTimer } from './deadline-timer.ts';
import { onAbort } from './on-abort.ts';
import type { NanoClock, Scheduler } from './time.ts';

/** The minimum delay between two scans for expired calls, per pending call. It bounds the CPU time of the scans. */
const SCAN_DELAY_PER_CALL_NS = 1000;

export interface PendingCall {
  /** Identifies the call. Keys are compared as in a `Map`. */
  readonly key: unknown;
  /** The time at which the call expires. The code that added the call may postpone it. */
  deadlineNs: number;
  readonly signal?: AbortSignal | undefined;
  reject(reason: unknown): void;
}

interface PendingCallsOwner<Call> {
  readonly clock: NanoClock;
  /** With a scheduler, a timer fails overdue calls. Without one, the owner calls `expire`. */
  readonly scheduler?: Scheduler;
  timeoutError(call: Call): Error;
  /** Called when a call's deadline has passed. The call continues if this moves the deadline into the future. */
  extend?(call: Call): void;
  /** Called when a call leaves the table, for whatever reason. */
  onRemoved?(call: Call): void;
}

export class PendingCalls<Call extends PendingCall> {
  readonly #owner: PendingCallsOwner<Call>;
  /**
   * Maps each key to an index in `#slots`. Storing the calls in the Map itself would promote them to V8's old
   * generation: after many removals, V8 replaces a Map's internal table. Each old table then keeps its values and its
   * successor alive until a full garbage collection.
   */
  readonly #slotByKey = new Map<unknown, number>();
  readonly #slots: (Call | undefined)[] = [];
  readonly #freeSlots: number[] = [];
  /** For each slot, the function that removes the call's abort listener. */
  readonly #listenerRemovers: ((() => void) | undefined)[] = [];
  readonly #timer: DeadlineTimer | undefined;
  #nextDeadlineNs = Number.POSITIVE_INFINITY;

  constructor(owner: PendingCallsOwner<Call>) {
    const { clock, scheduler } = owner;
    this.#owner = owner;
    this.#timer = scheduler && new DeadlineTimer({ clock, scheduler }, (nowNs) => this.#failExpiredCalls(nowNs));
  }

  get size(): number {
    return this.#slotByKey.size;
  }

  /** No call expires before this time. */
  get nextDeadlineNs(): number {
    return this.#slotByKey.size === 0 ? Number.POSITIVE_INFINITY : this.#nextDeadlineNs;
  }

  /** Returns all pending calls, in the order in which they were added. */
  all(): Call[] {
    return Array.from(this.#slotByKey.values(), (slot) => this.#slots[slot] as Call);
  }

  get(key: unknown): Call | undefined {
    const slot = this.#slotByKey.get(key);
    return slot === undefined ? undefined : this.#slots[slot];
  }

  /** Adds a call. @param call the new call. Its key must not be in use, and its signal must not have fired. */
  add(call: Call): void {
    const slot = this.#freeSlots.pop() ?? this.#slots.length;
    this.#slots[slot] = call;
    this.#slotByKey.set(call.key, slot);
    this.#listenerRemovers[slot] = call.signal && this.#failOnAbort(call, call.signal);
    if (call.deadlineNs < this.#nextDeadlineNs) {
      this.#nextDeadlineNs = call.deadlineNs;
      this.#timer?.fireBy(call.deadlineNs);
    }
  }

  /** Removes a call, which the caller must then settle. @returns undefined if the call has already completed. */
  take(key: unknown): Call | undefined {
    const slot = this.#slotByKey.get(key);
    if (slot === undefined) {
      return undefined;
    }
    const call = this.#slots[slot] as Call;
    this.#slotByKey.delete(key);
    this.#slots[slot] = undefined;
    this.#freeSlots.push(slot);
    this.#listenerRemovers[slot]?.();
    this.#listenerRemovers[slot] = undefined;
    this.#owner.onRemoved?.(call);
    return call;
  }

  /** Rejects a call, unless it has already completed. */
  fail(call: Call, reason: unknown): void {
    if (this.get(call.key) === call) {
      this.take(call.key)?.reject(reason);
    }
  }

  failAll(reasonOf: (call: Call) => unknown): void {
    this.#timer?.clear();
    this.#nextDeadlineNs = Number.POSITIVE_INFINITY;
    for (const call of this.all()) {
      this.fail(call, reasonOf(call));
    }
  }

  /** Fails the calls that are overdue. */
  expire(): void {
    if (this.#slotByKey.size > 0 && this.#owner.clock.nanoTime() >= this.#nextDeadlineNs) {
      this.#failExpiredCalls(this.#owner.clock.nanoTime());
    }
  }

  #failExpiredCalls(nowNs: number): void {
    let earliestNs = Number.POSITIVE_INFINITY;
    // Reset the deadline first, because a rejection below may add new calls with earlier deadlines.
    this.#nextDeadlineNs = earliestNs;
    for (const call of this.all()) {
      if (nowNs >= call.deadlineNs) {
        this.#owner.extend?.(call);
      }
      if (nowNs >= call.deadlineNs) {
        this.fail(call, this.#owner.timeoutError(call));
      } else {
        earliestNs = Math.min(earliestNs, call.deadlineNs);
      }
    }
    this.#nextDeadlineNs = Math.min(
      this.#nextDeadlineNs,
      Math.max(earliestNs, nowNs + this.size * SCAN_DELAY_PER_CALL_NS),
    );
    this.#timer?.fireBy(this.#nextDeadlineNs);
  }

  #failOnAbort(call: Call, signal: AbortSignal): () => void {
    return onAbort(signal, () => this.fail(call, signal.reason));
  }
}
