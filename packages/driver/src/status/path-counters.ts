// SPDX-License-Identifier: Apache-2.0
/** The counters of the sender's paths. See docs/internals/transport.md#congestion-control. Conductor only. */
import type { AtomicCounter, CountersManager } from '@aeron/core/internal';
import { newChannelCounter } from './driver-counters.ts';

const NAMES = ['PATH_RATE', 'PATH_RTT', 'PATH_LOSS_PERCENT', 'PATH_LIMIT'] as const;
export type PathValues = Readonly<Record<(typeof NAMES)[number], number>>;
/** Streams need counters more, and peers can cause any number of paths. */
const MAX_PATH_COUNT = 256;

export class PathCounters {
  readonly #counters: CountersManager;
  readonly #byPath = new Map<string, AtomicCounter[]>();

  constructor(counters: CountersManager) {
    this.#counters = counters;
  }

  /** Without values, it frees the counters of the path. */
  update(path: string, values: PathValues | undefined): void {
    if (values === undefined) {
      this.#byPath.get(path)?.forEach((counter) => void counter.close());
      this.#byPath.delete(path);
    } else if (this.#byPath.has(path) || this.#byPath.size < MAX_PATH_COUNT) {
      const counters = this.#byPath.getOrInsert(path, []);
      for (const [index, name] of NAMES.entries()) {
        counters[index] ??= newChannelCounter(this.#counters, name, 0, path);
        counters[index].set(values[name]);
      }
    }
  }
}
