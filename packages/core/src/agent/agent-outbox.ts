// SPDX-License-Identifier: Apache-2.0
/**
 * Sends commands to another agent and never loses or blocks on one. If the queue is full the command is kept, in order, and
 * offered again by `flush` in later duty cycles.
 *
 * The list of kept commands has no limit of its own. The sending agent bounds it: it accepts no further work while
 * `isApplyingBackPressure`, or it uses `offer` for commands that others can trigger.
 */
import type { AgentProxy } from './agent-queue.ts';
import type { Duty } from './schedule.ts';

/** @source aeron-driver/SenderProxy, aeron-driver/ReceiverProxy, aeron-driver/DriverConductorProxy */
export class AgentOutbox<Command> {
  readonly #proxy: AgentProxy<Command>;
  readonly #onFailedOffer: (() => void) | undefined;
  /** Oldest first. */
  readonly #unsent: Command[] = [];
  #duty: Duty | undefined = undefined;

  /** @param onFailedOffer called for each offer to a full queue, to count it. */
  constructor(proxy: AgentProxy<Command>, onFailedOffer?: () => void) {
    this.#proxy = proxy;
    this.#onFailedOffer = onFailedOffer;
  }

  /** Whether the queue is full or commands are waiting for room. */
  get isApplyingBackPressure(): boolean {
    return this.#unsent.length > 0 || this.#proxy.isFull;
  }

  /** Names the duty that calls `flush`. It polls after each failed offer, because nothing signals room in the queue. */
  retriesIn(duty: Duty): void {
    this.#duty = duty;
  }

  /** Sends the command now or, if there is no room, later. */
  send(command: Command): void {
    if (!this.offer(command)) {
      this.#unsent.push(command);
    }
  }

  /** Sends the command only if that is possible now. @returns whether it was sent. */
  offer(command: Command): boolean {
    return this.#unsent.length === 0 && this.#tryOffer(command);
  }

  /** Sends the waiting commands as far as there is room. @returns how many were sent. */
  flush(): number {
    let count = 0;
    for (let next = this.#unsent[0]; next !== undefined && this.#tryOffer(next); next = this.#unsent[0]) {
      this.#unsent.shift();
      count++;
    }
    return count;
  }

  /** Removes and returns the waiting commands, for when the other agent is gone. */
  takeUnsent(): Command[] {
    return this.#unsent.splice(0);
  }

  #tryOffer(command: Command): boolean {
    if (this.#proxy.offer(command)) {
      return true;
    }
    this.#onFailedOffer?.();
    this.#duty?.poll();
    return false;
  }
}
