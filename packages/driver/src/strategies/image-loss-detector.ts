// SPDX-License-Identifier: Apache-2.0
/** Loss detection of an image, called in each duty cycle of the conductor. */
import type { AtomicBuffer, CycleTime } from '@aeron/core/internal';

/** The progress of an image, as stream positions. */
export interface RebuildState {
  readonly rebuildPosition: number;
  readonly hwmPosition: number;
  /**
   * True if `hwmPosition` was lowered to the reserved position, up to which the receiver may write the log. That
   * position can be inside a frame.
   */
  readonly isScanTruncated?: boolean;
  readonly initialTermId: number;
}

export interface ImageLossDetector {
  /** Whether the last `scan` found a new gap. */
  readonly hasFoundLoss: boolean;

  /** Scans the term that holds `rebuildPosition` for gaps. @returns the offset up to which the term is complete. */
  scan(termBuffer: AtomicBuffer, state: RebuildState, now: CycleTime): number;

  /** Called instead of `scan` when everything up to the highest received position is complete. */
  onComplete(now: CycleTime): void;
}
