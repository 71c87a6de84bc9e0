// SPDX-License-Identifier: Apache-2.0
/**
 * How long a receiver waits before it sends a NAK, and before it repeats the NAK. A single receiver sends its NAK
 * immediately. In a multicast group, each receiver waits a random time. All receivers see the first NAK, so the others
 * need not send theirs.
 */

/** @source aeron-driver/FeedbackDelayGenerator */
export interface FeedbackDelayGenerator {
  /** Delay before the first NAK for a gap. */
  delayNs(): number;
  /** Delay before each repeated NAK. */
  retryDelayNs(): number;
}

/** @source aeron-driver/StaticDelayGenerator */
export class StaticDelayGenerator implements FeedbackDelayGenerator {
  readonly #delayNs: number;
  readonly #retryDelayNs: number;

  constructor(delayNs: number, retryDelayNs: number = delayNs) {
    this.#delayNs = delayNs;
    this.#retryDelayNs = retryDelayNs;
  }

  delayNs(): number {
    return this.#delayNs;
  }

  retryDelayNs(): number {
    return this.#retryDelayNs;
  }
}

/** A generator without delay, for unreliable streams. They fill a gap with padding at once instead of sending a NAK. */
export const NO_DELAY: FeedbackDelayGenerator = new StaticDelayGenerator(0, 0);

/**
 * Generates random delays of up to `maxBackoffNs` for a group of `groupSize` receivers. The delays are exponentially
 * distributed, as in "Optimal Multicast Feedback" (Nonnenmacher, Biersack). As a result, few receivers get a short
 * delay, and most see another receiver's NAK before they would send their own.
 *
 * @source aeron-driver/OptimalMulticastDelayGenerator
 */
export class OptimalMulticastDelayGenerator implements FeedbackDelayGenerator {
  readonly #lambdaOverT: number;
  readonly #base: number;
  readonly #tOverLambda: number;
  readonly #scale: number;
  readonly #random: () => number;

  /** @param random returns uniformly distributed numbers in [0, 1), like `Math.random`. */
  constructor(maxBackoffNs: number, groupSize: number, random: () => number) {
    const lambda = Math.log(groupSize) + 1;
    const exponent = Math.exp(lambda) - 1;
    this.#lambdaOverT = lambda / maxBackoffNs;
    this.#base = lambda / (maxBackoffNs * exponent);
    this.#tOverLambda = maxBackoffNs / lambda;
    this.#scale = (exponent * maxBackoffNs) / lambda;
    this.#random = random;
  }

  delayNs(): number {
    const x = this.#random() * this.#lambdaOverT + this.#base;
    return Math.round(this.#tOverLambda * Math.log(x * this.#scale));
  }

  retryDelayNs(): number {
    return this.delayNs();
  }
}
