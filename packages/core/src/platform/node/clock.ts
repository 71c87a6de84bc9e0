// SPDX-License-Identifier: Apache-2.0
/**
 * The clocks of the operating system. `nanoTime` has the same zero in all threads of a process: the first thread sets it, and others inherit it.
 * Allocates nothing but its result, because it is called in every duty cycle.
 */

import { hrtime } from 'node:process';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import type { Clock } from '../ports.ts';

const ZERO_KEY = 'aeron.clock.zero';
const TWO_POW_32 = 4294967296;

// Compiled code creates no BigInt on the way into this array. `performance.now()` allocates a number on Node 20.
const reading = new BigInt64Array(1);
const readingWords = new Uint32Array(reading.buffer);
const readClock = hrtime.bigint;

/** The low and the high word of the zero of this process. */
function zeroWords(): Uint32Array {
  const inherited = getEnvironmentData(ZERO_KEY);
  const zero = typeof inherited === 'bigint' ? inherited : readClock();
  setEnvironmentData(ZERO_KEY, zero as unknown as number); // accepts any cloneable value, although its type does not say so
  return new Uint32Array(BigInt64Array.of(zero).buffer);
}

/**
 * Each thread has its own. A reading takes about 50 ns.
 *
 * @source agrona/SystemNanoClock
 */
export class NodeClock implements Clock {
  readonly #zero = zeroWords();

  epochMs(): number {
    return Date.now();
  }

  nanoTime(): number {
    reading[0] = readClock();
    const low = (readingWords[0] as number) - (this.#zero[0] as number);
    const high = (readingWords[1] as number) - (this.#zero[1] as number);
    return high * TWO_POW_32 + low;
  }
}
