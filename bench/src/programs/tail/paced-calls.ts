// SPDX-License-Identifier: Apache-2.0
/**
 * Calls that begin on a fixed schedule, whether or not earlier ones are answered. Each is timed from when it was due,
 * so a pause counts for every call that it delays. That includes up to a millisecond of Node's timer.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { nextMessage } from '../everyday/call-times.ts';
import type { Call } from '../everyday/site.ts';

export interface Pace {
  readonly perSecond: number;
  readonly length: number;
  readonly warmUpMs: number;
  readonly durationMs: number;
}

/** Calls that are under way. */
export interface PacedCalls {
  /** When the first call after the warm-up is due, by `performance.now`. */
  readonly startMs: number;
  /** The time of each call after the warm-up, in the order of the schedule. It rejects if a call has failed. */
  readonly timesMs: Promise<Float64Array>;
}

export function startPacedCalls(call: Call, { perSecond, length, warmUpMs, durationMs }: Pace): PacedCalls {
  const warmUpCount = Math.round((perSecond * warmUpMs) / 1000);
  const timesMs = new Float64Array(warmUpCount + Math.round((perSecond * durationMs) / 1000));
  const firstMs = performance.now();
  const dueMs = (index: number): number => firstMs + (1000 * index) / perSecond;
  const failures: unknown[] = [];
  let endedCount = 0;
  const begin = (index: number): void => {
    const onEnd = (): void => {
      timesMs[index] = performance.now() - dueMs(index);
      endedCount++;
    };
    call(nextMessage(length)).then(onEnd, (error) => failures.push(error));
  };
  const run = async (): Promise<Float64Array> => {
    for (let index = 0; endedCount < timesMs.length; await sleep(1)) {
      if (failures.length > 0) {
        throw failures[0];
      }
      while (index < timesMs.length && dueMs(index) <= performance.now()) {
        begin(index++);
      }
    }
    return timesMs.subarray(warmUpCount);
  };
  return { startMs: dueMs(warmUpCount), timesMs: run() };
}
