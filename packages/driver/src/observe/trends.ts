// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps the values of one sample until the next sample, to derive rates and durations. Values are stored by key, and a
 * key that is missing from a sample is discarded.
 */
import type { CountReading, MetricReading } from './driver-state.ts';
import { RECENT_EVENT_WINDOW_MS } from './driver-state.ts';

interface TrendEntry {
  readonly value: number;
  readonly sinceMs: number;
  readonly recent: number;
}

export class Trends {
  #previousEntries = new Map<string, TrendEntry>();
  #currentEntries = new Map<string, TrendEntry>();
  #nowMs = 0;
  #elapsedMs = 0;

  /** Starts a new sample. @param nowMs the time from a monotonic clock. */
  beginSample(nowMs: number): void {
    this.#previousEntries = this.#currentEntries;
    this.#currentEntries = new Map();
    this.#elapsedMs = nowMs - this.#nowMs;
    this.#nowMs = nowMs;
  }

  reading(key: string, value = 0): MetricReading {
    return { value, rate: this.count(key, value).rate };
  }

  count(key: string, value = 0): CountReading {
    const previousEntry = this.#previousEntries.get(key) ?? { value, sinceMs: this.#nowMs, recent: 0 };
    const growth = Math.max(0, value - previousEntry.value);
    const recent = growth + (this.#nowMs - previousEntry.sinceMs < RECENT_EVENT_WINDOW_MS ? previousEntry.recent : 0);
    this.#currentEntries.set(key, { value, sinceMs: growth > 0 ? this.#nowMs : previousEntry.sinceMs, recent });
    return { value, rate: Math.round((growth * 100_000) / Math.max(this.#elapsedMs, 1)) / 100, recent };
  }

  /** Computes a value once, and keeps it for as long as every sample asks for it. */
  constant(key: string, compute: () => number): number {
    const entry = this.#currentEntries.get(key) ?? this.#previousEntries.get(key);
    const value = entry?.value ?? compute();
    this.#currentEntries.set(key, { value, sinceMs: this.#nowMs, recent: 0 });
    return value;
  }

  /** Returns how long the condition `key` has been true in every sample. The time restarts when `value` changes. */
  conditionDurationMs(key: string, isTrue: boolean, value = 0): number {
    if (!isTrue) {
      return 0;
    }
    const previousEntry = this.#previousEntries.get(key);
    const entry = previousEntry?.value === value ? previousEntry : { value, sinceMs: this.#nowMs, recent: 0 };
    this.#currentEntries.set(key, entry);
    return Math.round(this.#nowMs - entry.sinceMs);
  }
}
