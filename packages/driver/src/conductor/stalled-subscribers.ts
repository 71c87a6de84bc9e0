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

/**
 * How long a stall must last before a warning is logged. This exceeds the liveness timeouts, so that a dead client is
 * reported as dead and not as stalled.
 */
const STALL_WARNING_DELAY_NS = 30e9;

interface Stall {
  readonly position: number;
  readonly sinceNs: number;
  /** Logs that the stall has ended. Undefined until the stall itself has been logged. */
  logEnd?: () => void;
}

export class StalledSubscribers {
  readonly #stalls = new Map<AtomicCounter, Stall>();
  readonly #logger: ComponentLogger;
  readonly #describeSubscriber: (position: AtomicCounter) => MessageText;

  constructor(logger: ComponentLogger, describe: (position: AtomicCounter) => MessageText) {
    this.#logger = logger;
    this.#describeSubscriber = describe;
  }

  /** Tracks one subscriber, which blocks the stream while its position is at or below `limitPosition`. */
  check(counter: AtomicCounter, limitPosition: number, nowNs: number): void {
    const position = counter.get();
    const stall = this.#stalls.get(counter);
    if (position > limitPosition) {
      this.remove(counter);
    } else if (stall?.logEnd !== undefined) {
      // The stall was already logged. It ends only when the subscriber passes `limitPosition`.
    } else if (stall?.position !== position) {
      this.#stalls.set(counter, { position, sinceNs: nowNs });
    } else if (nowNs - stall.sinceNs >= STALL_WARNING_DELAY_NS) {
      const details = this.#describeSubscriber(counter);
      const stalledMs = Math.round((nowNs - stall.sinceNs) / NS_PER_MS);
      this.#logger.log(
        'SUBSCRIBER_BLOCKING',
        withFields`a subscriber stopped reading and is back pressuring its stream: ${details} stalledMs=${stalledMs}. Poll or close the subscription, or add tether=false to its channel`,
      );
      const logEnd = this.#logger.beginProblem('SUBSCRIBER_BLOCKING');
      stall.logEnd = () => logEnd(withFields`the subscriber no longer back pressures its stream: ${details}`);
    }
  }

  /** Stops tracking a subscriber, and logs the end of any reported stall. */
  remove(counter: AtomicCounter): void {
    this.#stalls.get(counter)?.logEnd?.();
    this.#stalls.delete(counter);
  }
}
