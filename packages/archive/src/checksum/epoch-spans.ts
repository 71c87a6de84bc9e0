// SPDX-License-Identifier: Apache-2.0
/** Maps the frames of a recording to the epochs in which they were recorded. Pure functions. */

/** Applies from its position up to the next span. Frames before the first span have no frame checksum. */
export interface EpochSpan {
  readonly position: number;
  /** `NO_EPOCH` if another implementation wrote frames of this span. */
  readonly minEpoch: number;
  readonly maxEpoch: number;
}

export const NO_EPOCH = 0;
/** The oldest spans are merged beyond this number. */
const MAX_SPANS = 64;

export function spanOf(position: number, epoch: number): EpochSpan {
  return { position, minEpoch: epoch, maxEpoch: epoch };
}

export function spanAt(spans: readonly EpochSpan[], position: number): EpochSpan {
  return spans.findLast((span) => span.position <= position) ?? spanOf(0, NO_EPOCH);
}

/** The spans of `before` up to a position, and those of `after` from there on. */
export function joinSpans(before: readonly EpochSpan[], position: number, after: readonly EpochSpan[]): EpochSpan[] {
  const spans = [
    ...before.filter((span) => span.position < position),
    { ...spanAt(after, position), position },
    ...after.filter((span) => span.position > position),
  ];
  while (spans.length > MAX_SPANS) {
    const pairWithEpochs = spans.findIndex((span, i) => span.minEpoch !== NO_EPOCH && Boolean(spans[i + 1]?.minEpoch));
    const index = Math.max(pairWithEpochs, 0);
    const [first, second] = spans.slice(index) as [EpochSpan, EpochSpan];
    const minEpoch = Math.min(first.minEpoch, second.minEpoch);
    spans.splice(index, 2, { ...first, minEpoch, maxEpoch: Math.max(first.maxEpoch, second.maxEpoch) });
  }
  return spans;
}
