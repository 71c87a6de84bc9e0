// SPDX-License-Identifier: Apache-2.0
/**
 * The clocks of the operating system. `nanoTime` has the same zero in all threads of a process: the first thread sets
 * it, and others inherit it. Allocates nothing but its result, because it is called in every duty cycle.
 *
 * A breakpoint, a signal or a sleeping laptop can stop all threads at once. None of them may blame another for that
 * time, so it can be left out: the threads note when they have last read the clock, and the first one that finds a long
 * gap takes it off for all. See ADR 179.
 */

import { hrtime } from 'node:process';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import type { Clock } from '../platform.ts';

const ZERO_KEY = 'aeron.clock.zero';
const PAUSES_KEY = 'aeron.clock.pauses';
/** Words that all threads share. Times are in ticks, which last for six years. */
const REQUEST_COUNT = 0;
const LAST_READING = 1;
const LEFT_OUT = 2;
const TICK_NS = 100_000_000;
/** A longer time without a reading is a pause. */
const PAUSE_TICKS = 20;
/** This much of a pause counts, so that timers for heartbeats are due after it. */
const COUNTED_TICKS = 10;
const TWO_POW_32 = 4294967296;

// Compiled code creates no BigInt on the way into this array. `performance.now()` allocates a number on Node 20.
const reading = new BigInt64Array(1);
const readingWords = new Uint32Array(reading.buffer);
const readClock = hrtime.bigint;

/** The low and the high word of the zero of this process. */
function zeroWords(): Uint32Array {
  const inherited = getEnvironmentData(ZERO_KEY);
  const zero = typeof inherited === 'bigint' ? inherited : readClock();
  // Accepts any cloneable value, although its type does not say so.
  setEnvironmentData(ZERO_KEY, zero as unknown as number);
  return new Uint32Array(BigInt64Array.of(zero).buffer);
}

function pauseWords(): Int32Array {
  const inherited: unknown = getEnvironmentData(PAUSES_KEY);
  const memory = (inherited ?? new SharedArrayBuffer(3 * Int32Array.BYTES_PER_ELEMENT)) as SharedArrayBuffer;
  setEnvironmentData(PAUSES_KEY, memory as unknown as number);
  return new Int32Array(memory);
}

/**
 * Each thread has its own. A reading takes about 50 ns.
 *
 * @source agrona/SystemNanoClock
 */
export class NodeClock implements Clock {
  readonly #zero = zeroWords();
  readonly #pauses = pauseWords();
  /** The time that is left out, and the real time at which this thread next looks for a pause. */
  readonly #times = new Float64Array(2);

  epochMs(): number {
    return Date.now();
  }

  nanoTime(): number {
    const times = this.#times;
    // As `elapsedNs`, without its call.
    reading[0] = readClock();
    const high = (readingWords[1] as number) - (this.#zero[1] as number);
    const realNs = high * TWO_POW_32 + ((readingWords[0] as number) - (this.#zero[0] as number));
    if (realNs < (times[1] as number)) {
      return realNs - (times[0] as number);
    }
    this.#lookForPause();
    return (times[1] as number) - TICK_NS - (times[0] as number);
  }

  leaveOutPauses(): () => void {
    this.#lookForPause(); // the time up to now is no pause
    Atomics.add(this.#pauses, REQUEST_COUNT, 1);
    return () => void Atomics.sub(this.#pauses, REQUEST_COUNT, 1);
  }

  #lookForPause(): void {
    const pauses = this.#pauses;
    for (;;) {
      const leftOut = Atomics.load(pauses, LEFT_OUT);
      const realNs = this.elapsedNs();
      const now = (Math.floor(realNs / TICK_NS) - leftOut) | 0;
      const last = Atomics.load(pauses, LAST_READING);
      if (Atomics.load(pauses, LEFT_OUT) !== leftOut) {
        continue; // this thread was stopped in between, and another one has found the pause
      }
      if (now - last > PAUSE_TICKS && Atomics.load(pauses, REQUEST_COUNT) > 0) {
        Atomics.compareExchange(pauses, LEFT_OUT, leftOut, leftOut + now - last - COUNTED_TICKS);
      } else if (now <= last || Atomics.compareExchange(pauses, LAST_READING, last, now) === last) {
        this.#times[0] = leftOut * TICK_NS;
        this.#times[1] = realNs + TICK_NS;
        return;
      }
    }
  }

  elapsedNs(): number {
    reading[0] = readClock();
    const low = (readingWords[0] as number) - (this.#zero[0] as number);
    const high = (readingWords[1] as number) - (this.#zero[1] as number);
    return high * TWO_POW_32 + low;
  }
}
