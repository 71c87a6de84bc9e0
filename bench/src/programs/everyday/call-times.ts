// SPDX-License-Identifier: Apache-2.0
/** Times awaited calls. */
import type { Call } from './job-environment.ts';

export interface CallTimes {
  readonly count: number;
  readonly p50Us: number;
  readonly p99Us: number;
}

/** The length in bytes of each message, or of the message with the given number. */
export type Lengths = number | ((id: number) => number);

let nextId = 0;

/** It starts with a unique number. */
export function nextMessage(lengths: Lengths): Buffer {
  const message = Buffer.alloc(typeof lengths === 'number' ? lengths : lengths(nextId));
  message.writeUInt32LE(nextId++);
  return message;
}

export async function timeCalls(
  call: Call,
  inFlight: number,
  durationMs: number,
  lengths: Lengths = 32,
): Promise<CallTimes & { readonly perSecond: number }> {
  const timesMs: number[] = [];
  const startMs = performance.now();
  const caller = async (): Promise<void> => {
    while (performance.now() - startMs < durationMs) {
      const message = nextMessage(lengths);
      const sentMs = performance.now();
      await call(message);
      timesMs.push(performance.now() - sentMs);
    }
  };
  await Promise.all(Array.from({ length: inFlight }, caller));
  const perSecond = (timesMs.length * 1000) / (performance.now() - startMs);
  return { ...summarize(Float64Array.from(timesMs)), perSecond };
}

export function summarize(timesMs: Float64Array): CallTimes {
  const sorted = timesMs.toSorted();
  const percentileUs = (share: number): number => 1000 * (sorted[Math.floor(sorted.length * share)] ?? Number.NaN);
  return { count: sorted.length, p50Us: percentileUs(0.5), p99Us: percentileUs(0.99) };
}
