// SPDX-License-Identifier: Apache-2.0
/**
 * Timers in a wheel of ticks: scheduling and cancelling cost the same for any number. Due timers are sorted in a heap.
 *
 * @source aeron-cluster/WheelTimerService
 */
import { assert } from '@aeron/core/internal';
import { TimerHeap } from './timer-heap.ts';
import type { Timer, TimerHandler, TimerService } from './timer-service.ts';

export class TimerWheel implements TimerService {
  readonly #tickResolution: number;
  /** Timers by id, for each tick modulo the number of ticks. */
  readonly #spokes: readonly Map<bigint, Timer>[];
  readonly #spokeById = new Map<bigint, Map<bigint, Timer>>();
  readonly #due = new TimerHeap();
  /** The current tick. All timers before it are due. */
  #tick = 0;
  /** No timer in a spoke is due before this time. Undefined if it has passed. */
  #earliest: number | undefined;

  /** @param tickResolution in units of the cluster time. */
  constructor(tickResolution: number, ticksPerWheel: number) {
    assert(tickResolution > 0, `tickResolution=${tickResolution} must be positive`);
    assert(ticksPerWheel > 0, `ticksPerWheel=${ticksPerWheel} must be positive`);
    this.#tickResolution = tickResolution;
    this.#spokes = Array.from({ length: ticksPerWheel }, () => new Map());
  }

  get size(): number {
    return this.#spokeById.size + this.#due.size;
  }

  get earliestDeadline(): number {
    this.#earliest ??= this.#findEarliest();
    return Math.min(this.#earliest, this.#due.earliestDeadline);
  }

  get(correlationId: bigint): Timer | undefined {
    return this.#spokeById.get(correlationId)?.get(correlationId) ?? this.#due.get(correlationId);
  }

  schedule(timer: Timer): void {
    this.cancel(timer.correlationId);
    const spoke = this.#spoke(Math.max(this.#tick, this.#tickOf(Number(timer.deadline))));
    spoke.set(timer.correlationId, timer);
    this.#spokeById.set(timer.correlationId, spoke);
    if (this.#earliest !== undefined) {
      this.#earliest = Math.min(this.#earliest, Number(timer.deadline));
    }
  }

  cancel(correlationId: bigint): boolean {
    this.#spokeById.get(correlationId)?.delete(correlationId);
    return this.#spokeById.delete(correlationId) || this.#due.cancel(correlationId);
  }

  poll(now: number, onExpired: TimerHandler): number {
    const lastTick = this.#tickOf(now);
    // After a long pause one turn of the wheel meets every timer.
    const firstTick = Math.max(this.#tick, lastTick - this.#spokes.length + 1);
    for (let tick = firstTick; tick <= lastTick; tick++) {
      for (const timer of this.#spoke(tick).values()) {
        if (timer.deadline <= now) {
          this.cancel(timer.correlationId);
          this.#due.schedule(timer);
        }
      }
    }
    // Timers of the current tick may still be scheduled or due.
    this.#tick = Math.max(this.#tick, lastTick);
    if (this.#earliest !== undefined && this.#earliest <= now) {
      this.#earliest = undefined;
    }
    return this.#due.poll(now, onExpired);
  }

  *timers(): Iterable<Timer> {
    yield* this.#due.timers();
    for (const spoke of this.#spokes) {
      yield* spoke.values();
    }
  }

  /** Stops at the first spoke with a timer of this turn. */
  #findEarliest(): number {
    let earliest = Number.POSITIVE_INFINITY;
    for (let tick = this.#tick; tick < this.#tick + this.#spokes.length; tick++) {
      for (const { deadline } of this.#spoke(tick).values()) {
        earliest = Math.min(earliest, Number(deadline));
      }
      if (this.#tickOf(earliest) <= tick) {
        break;
      }
    }
    return earliest;
  }

  #tickOf(time: number): number {
    return Math.floor(time / this.#tickResolution);
  }

  #spoke(tick: number): Map<bigint, Timer> {
    const length = this.#spokes.length;
    return this.#spokes[((tick % length) + length) % length] as Map<bigint, Timer>;
  }
}
