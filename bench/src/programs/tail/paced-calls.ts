// SPDX-License-Identifier: Apache-2.0
/**
 * Calls that start on a fixed schedule, whether or not earlier ones have completed. Each is timed from when it was due,
 * so a pause counts for every call that it delays. That includes up to a millisecond of Node's timer.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Lengths, nextMessage } from '../everyday/call-times.ts';
import type { Call } from '../everyday/job-environment.ts';

interface Pace {
  readonly perSecond: number;
  readonly length: Lengths;
  readonly warmUpMs: number;
  readonly durationMs: number;
}

/** @returns the latency of each call after the warm-up, in ms, in the order of the schedule. */
export async function timePacedCalls(
  call: Call,
  { perSecond, length, warmUpMs, durationMs }: Pace,
): Promise<Float64Array> {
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
  for (let index = 0; endedCount < timesMs.length; await sleep(1)) {
    if (failures.length > 0) {
      throw failures[0];
    }
    while (index < timesMs.length && dueMs(index) <= performance.now()) {
      begin(index++);
    }
  }
  return timesMs.subarray(warmUpCount);
}
