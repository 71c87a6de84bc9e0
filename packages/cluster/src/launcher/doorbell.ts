// SPDX-License-Identifier: Apache-2.0
/**
 * Lets the thread of a node and the threads of its services wake each other up, so that they need not poll. Each thread has its own instance.
 * All waits are limited, so a lost wake-up only delays.
 *
 *     node:     ring ──▶ awaitAnswer ················▶ sends the answers
 *     service:  wait ··▶ handles the entries ──▶ wait
 */
import { NS_PER_MS } from '@aeron/core/internal';

/** Index of the number of rings. */
const RINGS = 0;
/** Index of the number of rings that a service had heard when it went back to sleep. */
const ANSWERED = 1;
/** The node does not see datagrams while it waits for a service. */
const ANSWER_WAIT_MS = 0.2;
const MOST_ANSWER_WAITS = 5;

export class Doorbell {
  readonly memory: SharedArrayBuffer;
  readonly #words: Int32Array;
  #heardRings = 0;
  #answerWaitsLeft = 0;

  constructor(memory = new SharedArrayBuffer(2 * Int32Array.BYTES_PER_ELEMENT)) {
    this.memory = memory;
    this.#words = new Int32Array(memory);
  }

  ring(expectsAnswer: boolean): void {
    this.#answerWaitsLeft = expectsAnswer ? MOST_ANSWER_WAITS : 0;
    Atomics.add(this.#words, RINGS, 1);
    Atomics.notify(this.#words, RINGS);
  }

  /** Blocks the node briefly, until a service is done. @returns false at once if no answer is expected. */
  awaitAnswer(): boolean {
    if (this.#answerWaitsLeft === 0) {
      return false;
    }
    const words = this.#words;
    const answered = Atomics.load(words, ANSWERED);
    if (answered !== Atomics.load(words, RINGS)) {
      Atomics.wait(words, ANSWERED, answered, ANSWER_WAIT_MS);
    }
    const isDone = Atomics.load(words, ANSWERED) === Atomics.load(words, RINGS);
    this.#answerWaitsLeft = isDone ? 0 : this.#answerWaitsLeft - 1;
    return true;
  }

  /** Blocks a service until the bell rings or the time is over. Returns at once if it has rung since the last call. */
  wait(durationNs: number): void {
    const words = this.#words;
    if (Atomics.exchange(words, ANSWERED, this.#heardRings) !== this.#heardRings) {
      Atomics.notify(words, ANSWERED);
    }
    Atomics.wait(words, RINGS, this.#heardRings, durationNs / NS_PER_MS);
    this.#heardRings = Atomics.load(words, RINGS);
  }
}
