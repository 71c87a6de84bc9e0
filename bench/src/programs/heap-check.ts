// SPDX-License-Identifier: Apache-2.0
/**
 * Loaded into a process under load: `node --import ./bench/dist/heap-check.js …`. After a warm-up it watches the heap
 * of the main thread for one minute, and prints how much garbage was collected, how long that took, and how much the
 * heap has grown.
 */
import { GCProfiler } from 'node:v8';
import { median } from '../report/samples.ts';

const WARM_UP_MS = 15_000;
const WINDOW_MS = 60_000;

const profiler = new GCProfiler();
setTimeout(() => profiler.start(), WARM_UP_MS).unref();
setTimeout(report, WARM_UP_MS + WINDOW_MS).unref();

function report(): void {
  const { statistics } = profiler.stop();
  const before = statistics.map(({ beforeGC }) => beforeGC.heapStatistics.usedHeapSize);
  const after = statistics.map(({ afterGC }) => afterGC.heapStatistics.usedHeapSize);
  const pausesUs = statistics.map(({ cost }) => Math.round(cost)).sort((a, b) => a - b);
  console.log({
    collections: statistics.length,
    garbageBytes: before.reduce((sum, bytes, i) => sum + bytes - (after[i] as number), 0),
    growthBytes: (after.at(-1) ?? 0) - (after[0] ?? 0),
    medianPauseUs: median(pausesUs),
    longestPauseUs: pausesUs.at(-1),
  });
}
