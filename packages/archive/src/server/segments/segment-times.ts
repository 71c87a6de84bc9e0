// SPDX-License-Identifier: Apache-2.0
/**
 * Tells when segments were last written, by the monotonic clock. So no step of the wall clock makes data look older
 * than it is, and data with a time in the future still ages.
 *
 * The time of a file is converted once, when it is first seen. The result must lie between the last look that did not
 * see that time, and now. Only the files that were there at the start have no such lower bound.
 */
import { type Clock, elapsedNs, NS_PER_MS } from '@aeron/core/internal';
import type { SegmentStore } from '../../storage/segment-store.ts';

interface Sighting {
  /** A change that is not noted here has happened after this time. */
  seenMs: number;
  /** The time of the file, by the wall clock. */
  modifiedMs?: number;
  writtenMs?: number;
}

export class SegmentTimes {
  readonly #store: SegmentStore;
  readonly #clock: Clock;
  readonly #startOffsetMs: number;
  #sightings = new Map<string, Sighting>();
  #listedMs = Number.NEGATIVE_INFINITY;

  constructor(store: SegmentStore, clock: Clock) {
    this.#store = store;
    this.#clock = clock;
    this.#startOffsetMs = clock.epochMs() - this.nowMs;
    this.list();
  }

  get nowMs(): number {
    return elapsedNs(this.#clock) / NS_PER_MS;
  }

  /** As `SegmentStore.list`. */
  list(): ReadonlyMap<number, readonly number[]> {
    const { nowMs } = this;
    const segments = this.#store.list();
    const names = [...segments].flatMap(([recordingId, bases]) => bases.map((base) => `${recordingId}-${base}`));
    this.#sightings = new Map(names.map((name) => [name, this.#sightings.get(name) ?? { seenMs: this.#listedMs }]));
    this.#listedMs = nowMs;
    return segments;
  }

  /** @returns a time of the same clock as `nowMs`. */
  writtenMs(recordingId: number, basePosition: number): number {
    const { nowMs } = this;
    const modifiedMs = this.#store.modifiedMs(recordingId, basePosition);
    const sighting = this.#sightings.get(`${recordingId}-${basePosition}`) ?? { seenMs: nowMs };
    if (sighting.writtenMs === undefined || sighting.modifiedMs !== modifiedMs) {
      // If the wall clock has stepped since the start, the reading counts that makes the data younger.
      const offsetMs = Math.min(this.#startOffsetMs, this.#clock.epochMs() - nowMs);
      sighting.modifiedMs = modifiedMs;
      sighting.writtenMs = Math.min(Math.max(modifiedMs - offsetMs, sighting.seenMs), nowMs);
    }
    sighting.seenMs = nowMs;
    return sighting.writtenMs;
  }
}
