// SPDX-License-Identifier: Apache-2.0
/** A histogram of durations, stored in counters: one for each bucket, followed by one for the sum. */
import { AtomicCounter, type CountersReader } from '@aeron/core/internal';

const BOUNDS_NS = [0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 1000, 5000].map((ms) => ms * 1e6);

/** The upper bound of each bucket in seconds, as Prometheus writes it. */
export const BUCKET_BOUNDS: readonly string[] = [...BOUNDS_NS.map((ns) => String(ns / 1e9)), '+Inf'];

/** The labels of a histogram's counters, in the order that `LatencyHistogram` expects. */
export function histogramLabels(label: string): string[] {
  return [...BUCKET_BOUNDS.map((bound) => `${label}: bucket up to ${bound} s`), `${label}: sum in ns`];
}

/** Extracts the bucket's upper bound from a histogram counter's label. Undefined for the sum counter. */
export function bucketBoundInLabel(label: string): string | undefined {
  return /: bucket up to (\S+) s/.exec(label)?.[1];
}

/** Writes a histogram, from one thread only. Buckets are not cumulative: the reader computes the cumulative counts. */
export class LatencyHistogram {
  readonly #counters: readonly AtomicCounter[];

  constructor({ valuesBuffer }: CountersReader, counterIds: readonly number[]) {
    this.#counters = counterIds.map((id) => new AtomicCounter(valuesBuffer, id));
  }

  record(durationNs: number): void {
    let index = 0;
    while (index < BOUNDS_NS.length && durationNs > (BOUNDS_NS[index] as number)) {
      index++;
    }
    this.#counters[index]?.addRelease(1);
    this.#counters[BUCKET_BOUNDS.length]?.addRelease(Math.round(durationNs));
  }
}
