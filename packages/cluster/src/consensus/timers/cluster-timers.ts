// SPDX-License-Identifier: Apache-2.0
/**
 * Timers and the log. The leader appends an entry for each timer that expires; with that entry the timer is gone on all members. If the entry is never
 * committed, the timer comes back.
 */
import { compareTimers } from './timer-heap.ts';
import type { Timer, TimerService } from './timer-service.ts';

interface LoggedTimer {
  readonly timer: Timer;
  readonly logPosition: number;
}

export class ClusterTimers {
  readonly #service: TimerService;
  #uncommitted: LoggedTimer[] = [];
  /** Timers that have expired in the log before this member's own, slower service has scheduled them; and how often. */
  readonly #expiredEarly = new Map<bigint, number>();

  constructor(service: TimerService) {
    this.#service = service;
  }

  get size(): number {
    return this.#service.size;
  }

  /** A service schedules a timer. */
  schedule(timer: Timer): void {
    const { correlationId } = timer;
    const count = this.#expiredEarly.get(correlationId) ?? 0;
    if (count > 1) {
      this.#expiredEarly.set(correlationId, count - 1);
    } else if (count === 1) {
      this.#expiredEarly.delete(correlationId);
    } else {
      this.#service.schedule(timer);
    }
  }

  /** A service cancels a timer. */
  cancel(correlationId: bigint): void {
    this.#service.cancel(correlationId);
    this.#uncommitted = this.#uncommitted.filter(({ timer }) => timer.correlationId !== correlationId);
  }

  /**
   * On the leader: appends the timers that are due.
   *
   * @param append returns the end of the entry, or undefined if there is no room now.
   * @returns how many.
   */
  poll(now: number, append: (correlationId: bigint) => number | undefined): number {
    return this.#service.poll(now, (timer) => {
      const logPosition = append(timer.correlationId);
      if (logPosition === undefined) {
        return false;
      }
      this.#uncommitted.push({ timer, logPosition });
      return true;
    });
  }

  /** A member that does not lead has read a TimerEvent. */
  onTimerEvent(correlationId: bigint): void {
    if (!this.#service.cancel(correlationId)) {
      this.#expiredEarly.set(correlationId, (this.#expiredEarly.get(correlationId) ?? 0) + 1);
    }
  }

  onCommit(commitPosition: number): void {
    if (this.#uncommitted.length > 0) {
      this.#uncommitted = this.#uncommitted.filter(({ logPosition }) => logPosition > commitPosition);
    }
  }

  /** The leadership has ended: what was appended after `commitPosition` may never have happened. */
  rollBack(commitPosition: number): void {
    this.onCommit(commitPosition);
    const scheduledAgain = new Set([...this.#service.timers()].map(({ correlationId }) => correlationId));
    for (const { timer } of this.#uncommitted.splice(0)) {
      if (!scheduledAgain.has(timer.correlationId)) {
        this.#service.schedule(timer);
      }
    }
  }

  /** For a snapshot; in an order that is the same on all members. */
  snapshot(): readonly Timer[] {
    return [...this.#service.timers()].sort(compareTimers);
  }
}
