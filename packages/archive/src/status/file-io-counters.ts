// SPDX-License-Identifier: Apache-2.0
/** Shows in counters how much the recorder writes or the replayer reads, and how long that takes. */
import { AtomicCounter, type CountersReader } from '@aeron/core/internal';

/** Plain data: it goes to another thread. */
export interface FileIoCounterIds {
  readonly maxTime: number;
  readonly totalBytes: number;
  readonly totalTime: number;
}

/** Accumulates locally, to avoid three atomic stores per call. */
export class FileIoCounters {
  readonly #counters: Readonly<Record<keyof FileIoCounterIds, AtomicCounter>>;
  #maxTimeNs = 0;
  #totalBytes = 0;
  #totalTimeNs = 0;
  #hasChanged = false;

  constructor({ valuesBuffer }: CountersReader, ids: FileIoCounterIds) {
    this.#counters = {
      maxTime: new AtomicCounter(valuesBuffer, ids.maxTime),
      totalBytes: new AtomicCounter(valuesBuffer, ids.totalBytes),
      totalTime: new AtomicCounter(valuesBuffer, ids.totalTime),
    };
  }

  add(length: number, durationNs: number): void {
    this.#maxTimeNs = Math.max(this.#maxTimeNs, durationNs);
    this.#totalBytes += length;
    this.#totalTimeNs += durationNs;
    this.#hasChanged = true;
  }

  /** Makes the sums visible to others. */
  publish(): void {
    if (this.#hasChanged) {
      this.#hasChanged = false;
      this.#counters.maxTime.set(this.#maxTimeNs);
      this.#counters.totalBytes.set(this.#totalBytes);
      this.#counters.totalTime.set(this.#totalTimeNs);
    }
  }
}
