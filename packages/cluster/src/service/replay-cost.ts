// SPDX-License-Identifier: Apache-2.0
/** Publishes what a restart and a snapshot cost this service. `SnapshotSchedule` weighs the two. */
import type { ContainerCounters } from '../status/component-counters.ts';

type CostCounters = Pick<ContainerCounters, 'replayTime' | 'snapshotTime'>;

export class ReplayCost {
  readonly #counters: CostCounters;
  #replayNs = 0;
  #snapshotNs = 0;

  constructor(counters: CostCounters) {
    this.#counters = counters;
  }

  /** Followers and replays count too, so that no election and no restart postpones a snapshot. */
  onApplied(durationNs: number): void {
    this.#replayNs += Math.round(durationNs);
    this.#counters.replayTime.set(this.#replayNs);
  }

  /** A snapshot that fails also resets the count, so the next attempt comes only after as much work again. */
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
