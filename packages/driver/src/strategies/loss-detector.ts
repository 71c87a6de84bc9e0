// SPDX-License-Identifier: Apache-2.0
/**
 * Tracks the first gap in the current term of an image. Reports the gap after the NAK delay, and again after each retry
 * delay while the gap is the same. Runs in the conductor.
 */
import { TermGapScanner } from '@aeron/codecs/internal';
import type { AtomicBuffer, CycleTime } from '@aeron/core/internal';
import type { FeedbackDelayGenerator } from './feedback-delay.ts';
import type { ImageLossDetector, RebuildState } from './image-loss-detector.ts';

const NO_OFFSET = -1;

export type GapHandler = (termId: number, termOffset: number, length: number) => void;

/** @source aeron-driver/LossDetector */
export class LossDetector implements ImageLossDetector {
  hasFoundLoss = false;
  readonly #scanner = new TermGapScanner();
  readonly #delays: FeedbackDelayGenerator;
  readonly #onGap: GapHandler;
  #gapTermId = 0;
  #gapTermOffset = NO_OFFSET;
  #gapLength = 0;
  #nakDeadlineNs = 0;

  constructor(delays: FeedbackDelayGenerator, onGap: GapHandler) {
    this.#delays = delays;
    this.#onGap = onGap;
  }

  onComplete(_now: CycleTime): void {
    this.hasFoundLoss = false;
  }

  scan(termBuffer: AtomicBuffer, state: RebuildState, now: CycleTime): number {
    const { rebuildPosition, hwmPosition } = state;
    this.hasFoundLoss = false;
    const termLength = termBuffer.capacity;
    const rebuildOffset = rebuildPosition % termLength;
    if (rebuildPosition >= hwmPosition) {
      return rebuildOffset;
    }
    const termCount = Math.floor(rebuildPosition / termLength);
    const hwmTermCount = Math.floor(hwmPosition / termLength);
    // The scan stops at the end of the term, because a NAK covers only one term. A loss that spans terms needs several
    // NAKs.
    const limitOffset = termCount === hwmTermCount ? hwmPosition % termLength : termLength;
    const gapOffset = this.#scanner.scan(termBuffer, rebuildOffset, limitOffset);
    if (gapOffset < limitOffset) {
      this.#onGapSeen((state.initialTermId + termCount) | 0, gapOffset, this.#scanner.gapLength, now);
    }
    return gapOffset;
  }

  #onGapSeen(termId: number, termOffset: number, length: number, now: CycleTime): void {
    if (termOffset !== this.#gapTermOffset || termId !== this.#gapTermId || length !== this.#gapLength) {
      this.#gapTermId = termId;
      this.#gapTermOffset = termOffset;
      this.#gapLength = length;
      this.#nakDeadlineNs = now.ns + this.#delays.delayNs();
      this.hasFoundLoss = true;
    }
    if (this.#nakDeadlineNs <= now.ns) {
      this.#onGap(termId, termOffset, length);
      this.#nakDeadlineNs = now.ns + this.#delays.retryDelayNs();
    }
  }
}
