// SPDX-License-Identifier: Apache-2.0
/** Publishes this service's replay time and snapshot time, which `SnapshotSchedule` compares. */
import type { ContainerCounters } from '../status/component-counters.ts';

type CostCounters = Pick<ContainerCounters, 'replayTime' | 'snapshotTime'>;

export class ReplayCost {
  readonly #counters: CostCounters;
  #replayNs = 0;
  #snapshotNs = 0;

  constructor(counters: CostCounters) {
    this.#counters = counters;
  }

  /** Adds to the replay time. Followers and replays count too, so elections and restarts don't postpone snapshots. */
  onApplied(durationNs: number): void {
    this.#replayNs += Math.round(durationNs);
    this.#counters.replayTime.set(this.#replayNs);
  }

  /** Resets the times when a snapshot begins. So if that snapshot fails, the next attempt waits a full interval. */
  onSnapshotBegin(): void {
    this.#replayNs = 0;
    this.#snapshotNs = 0;
    this.#counters.replayTime.set(0);
  }

  onSnapshotStep(durationNs: number): void {
    this.#snapshotNs += Math.round(durationNs);
    this.#counters.snapshotTime.set(this.#snapshotNs);
  }
}
