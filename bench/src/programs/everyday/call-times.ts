// SPDX-License-Identifier: Apache-2.0
/** Times awaited calls. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Call } from './job-environment.ts';

export interface CallTimes {
  readonly p50Us: number;
  readonly p99Us: number;
  readonly perSecond: number;
}

let nextId = 0;

/** It starts with a unique number. */
export function nextMessage(length: number): Buffer {
  const message = Buffer.alloc(length);
  message.writeUInt32LE(nextId++);
  return message;
}

/** @param pauseMs after each call. @param length of each message, in bytes. */
export async function timeCalls(
  call: Call,
  inFlight: number,
  durationMs: number,
  pauseMs = 0,
  length = 32,
): Promise<CallTimes> {
  const timesMs: number[] = [];
  const startMs = performance.now();
  const caller = async (): Promise<void> => {
    while (performance.now() - startMs < durationMs) {
      const message = nextMessage(length);
      const sentMs = performance.now();
      await call(message);
      timesMs.push(performance.now() - sentMs);
      if (pauseMs > 0) {
        await sleep(pauseMs);
      }
    }
  };
  await Promise.all(Array.from({ length: inFlight }, caller));
  const perSecond = (timesMs.length * 1000) / (performance.now() - startMs);
  const sorted = Float64Array.from(timesMs).sort();
  const percentileUs = (share: number): number => 1000 * (sorted[Math.floor(sorted.length * share)] ?? Number.NaN);
  return { p50Us: percentileUs(0.5), p99Us: percentileUs(0.99), perSecond };
}
