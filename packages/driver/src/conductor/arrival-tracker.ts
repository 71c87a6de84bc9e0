// SPDX-License-Identifier: Apache-2.0
/**
 * Turns the receiver's counts, which wrap around, into the input of an image's congestion control. Conductor only.
 *
 * @hot
 */
import type { ArrivalCounts, SharedImageState } from '../shared/shared-image-state.ts';
import type { PathProgress } from '../strategies/path-window.ts';

export class ArrivalTracker implements PathProgress {
  consumptionPosition: number;
  rebuildPosition: number;
  lastStatusMessagePosition: number;
  hasFoundLoss = false;
  arrivedPosition: number;
  deliveredLength = 0;
  lostLength = 0;
  senderFlags = 0;
  wantedWindowLength = 0;
  #countedLostLength = 0;
  readonly #counts: ArrivalCounts = { arrivedLength: 0, deliveredLength: 0 };
  #countedPosition: number;

  /** @cold */
  constructor(joinPosition: number) {
    this.consumptionPosition = joinPosition;
    this.rebuildPosition = joinPosition;
    this.lastStatusMessagePosition = joinPosition;
    this.arrivedPosition = joinPosition;
    this.#countedPosition = joinPosition;
  }

  /** Call this after setting `rebuildPosition`. */
  update(state: SharedImageState): void {
    const counts = this.#counts;
    const { arrivedLength, deliveredLength } = counts;
    state.readArrivals(counts);
    this.#countedPosition += (counts.arrivedLength - arrivedLength) | 0;
    // The receiver publishes its counts only at the end of its pass, so they may lag behind the log.
    this.arrivedPosition = Math.max(this.#countedPosition, this.rebuildPosition);
    this.deliveredLength = (counts.deliveredLength - deliveredLength) | 0;
    this.lostLength = (state.lostLength - this.#countedLostLength) | 0;
    this.#countedLostLength = state.lostLength;
    this.wantedWindowLength = state.wantedWindowLength;
  }
}
