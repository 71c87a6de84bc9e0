// SPDX-License-Identifier: Apache-2.0
/**
 * Logs a subscriber that has back pressured its stream for a long time without reading. A publisher sees only
 * BACK_PRESSURED, and can't tell which subscriber is the cause. Conductor only, at each timer tick.
 */
import {
  type AtomicCounter,
  type ComponentLogger,
  type MessageText,
  NS_PER_MS,
  withFields,
} from '@aeron/core/internal';

/** Longer than the liveness timeouts, so that a client that has crashed or hangs is reported as such instead. */
const STALL_WARNING_NS = 30e9;

interface Stall {
  readonly position: number;
  readonly sinceNs: number;
  /** Set once the stall was logged. */
  logEnd?: () => void;
}

export class StalledSubscribers {
  readonly #stalls = new Map<AtomicCounter, Stall>();
  readonly #logger: ComponentLogger;
  readonly #describe: (position: AtomicCounter) => MessageText;

  /** @param describe returns the fields that identify a subscriber and its stream. */
  constructor(logger: ComponentLogger, describe: (position: AtomicCounter) => MessageText) {
    this.#logger = logger;
    this.#describe = describe;
  }

  /** @param limitPosition a subscriber up to this position blocks the stream. */
  check(counter: AtomicCounter, limitPosition: number, nowNs: number): void {
    const position = counter.get();
    const stall = this.#stalls.get(counter);
    if (position > limitPosition) {
      this.remove(counter);
    } else if (stall?.logEnd !== undefined) {
      // A subscriber that reads a little and keeps lagging is still the same problem.
    } else if (stall?.position !== position) {
      this.#stalls.set(counter, { position, sinceNs: nowNs });
    } else if (nowNs - stall.sinceNs >= STALL_WARNING_NS) {
      const details = this.#describe(counter);
      const stalledMs = Math.round((nowNs - stall.sinceNs) / NS_PER_MS);
      this.#logger.log(
        'SUBSCRIBER_BLOCKING',
        withFields`a subscriber stopped reading and is back pressuring its stream: ${details} stalledMs=${stalledMs}. Poll or close the subscription, or add tether=false to its channel`,
      );
      const logEnd = this.#logger.beginProblem('SUBSCRIBER_BLOCKING');
      stall.logEnd = () => logEnd(withFields`the subscriber no longer back pressures its stream: ${details}`);
    }
  }

  /** Call it when a subscriber no longer takes part in flow control. */
  remove(counter: AtomicCounter): void {
    this.#stalls.get(counter)?.logEnd?.();
    this.#stalls.delete(counter);
  }
}
