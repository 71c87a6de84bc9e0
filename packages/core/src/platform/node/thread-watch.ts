// SPDX-License-Identifier: Apache-2.0
/** Measures how the calling thread spends its time, so that the cause of a pause can be identified. */

import * as fs from 'node:fs';
import { PerformanceObserver } from 'node:perf_hooks';
import { Queue, realTime } from '@aeron/base/internal';
import type { ThreadTimes, ThreadWatch } from '../platform.ts';
import { NS_PER_MS } from '../time-units.ts';

/** Garbage collections shorter than this are ignored, because they can't explain a pause. */
const MIN_GC_MS = 1;
const MAX_GC_ENTRIES = 64;

/** The total time that this thread has spent in blocking file syncs. Each thread has its own copy of this variable. */
let totalSyncMs = 0;

/** Runs a file sync that blocks this thread, and records its duration. */
export function blockingSync(sync: (descriptor: number) => void, descriptor: number): void {
  const startMs = realTime.nowMs();
  try {
    sync(descriptor);
  } finally {
    totalSyncMs += realTime.nowMs() - startMs;
  }
}

export class NodeThreadWatch implements ThreadWatch {
  readonly #schedstatBuffer = Buffer.alloc(128);
  readonly #gcEntries = new Queue<{ readonly startMs: number; readonly endMs: number }>();
  readonly #observer: PerformanceObserver | undefined;
  /** The descriptor of the file with the Linux scheduler's statistics for this thread. Undefined on other systems. */
  #schedstatDescriptor: number | undefined;

  constructor() {
    try {
      this.#schedstatDescriptor = fs.openSync('/proc/thread-self/schedstat', 'r');
    } catch {
      // Without this file, the scheduler's times are reported as unknown.
    }
    const { supportedEntryTypes } = PerformanceObserver as { readonly supportedEntryTypes?: readonly string[] };
    if (supportedEntryTypes?.includes('gc') === true) {
      this.#observer = new PerformanceObserver((list) => {
        for (const { startTime, duration } of list.getEntries()) {
          if (duration >= MIN_GC_MS) {
            this.#gcEntries.push({ startMs: startTime, endMs: startTime + duration });
          }
        }
        this.#gcEntries.take(this.#gcEntries.length - MAX_GC_ENTRIES);
      });
      this.#observer.observe({ entryTypes: ['gc'] });
    }
  }

  times(): ThreadTimes {
    const length =
      this.#schedstatDescriptor === undefined
        ? 0
        : fs.readSync(this.#schedstatDescriptor, this.#schedstatBuffer, 0, this.#schedstatBuffer.length, 0);
    const [runningNs, runnableNs] = this.#schedstatBuffer.toString('latin1', 0, length).split(' ').map(Number);
    // A kernel that does not keep these statistics shows zeros.
    const scheduler = runningNs && runnableNs !== undefined ? { runningNs, runnableNs } : undefined;
    return { scheduler, syncingNs: totalSyncMs * NS_PER_MS };
  }

  gcNs(agoNs: number, durationNs: number): number {
    const fromMs = realTime.nowMs() - agoNs / NS_PER_MS;
    const toMs = fromMs + durationNs / NS_PER_MS;
    let sumMs = 0;
    for (const { startMs, endMs } of this.#gcEntries) {
      sumMs += Math.max(0, Math.min(endMs, toMs) - Math.max(startMs, fromMs));
    }
    return sumMs * NS_PER_MS;
  }

  close(): void {
    this.#observer?.disconnect();
    if (this.#schedstatDescriptor !== undefined) {
      fs.closeSync(this.#schedstatDescriptor);
      this.#schedstatDescriptor = undefined;
    }
  }
}
