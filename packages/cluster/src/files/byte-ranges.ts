// SPDX-License-Identifier: Apache-2.0
/** Operations on lists of byte ranges in a file. Each list is sorted, and its ranges do not overlap. */
import { type MessageText, withFields } from '@aeron/core/internal';

export interface ByteRange {
  readonly from: number;
  /** The position after the last byte. */
  readonly to: number;
}

const MAX_PRINTED_RANGES = 5;

export function rangeAt<Range extends ByteRange>(ranges: readonly Range[], position: number): Range | undefined {
  return ranges.find(({ from, to }) => from <= position && position < to);
}

/** Returns the list with one more range. Ranges that overlap or touch are merged. */
export function addRange(ranges: readonly ByteRange[], { from, to }: ByteRange): ByteRange[] {
  const rangesToMerge = ranges.filter((each) => each.to >= from && each.from <= to);
  const joined = {
    from: Math.min(from, rangesToMerge[0]?.from ?? from),
    to: Math.max(to, rangesToMerge.at(-1)?.to ?? to),
  };
  return [...ranges.filter((each) => each.to < from), joined, ...ranges.filter((each) => each.from > to)];
}

/** The parts of a range that are in none of the other ranges. */
export function subtractRanges({ from, to }: ByteRange, others: readonly ByteRange[]): ByteRange[] {
  const parts: ByteRange[] = [];
  let position = from;
  for (const other of [...others, { from: to, to }]) {
    if (position < Math.min(other.from, to)) {
      parts.push({ from: position, to: Math.min(other.from, to) });
    }
    position = Math.max(position, other.to);
  }
  return parts;
}

export function lengthOfRanges(ranges: readonly ByteRange[]): number {
  return ranges.reduce((sum, { from, to }) => sum + to - from, 0);
}

export function rangesText(ranges: readonly ByteRange[]): MessageText {
  const firstRanges = ranges.slice(0, MAX_PRINTED_RANGES).map(({ from, to }) => `${from}-${to}`);
  return withFields`positions=${firstRanges}${ranges.length > MAX_PRINTED_RANGES ? ',...' : ''} length=${lengthOfRanges(ranges)}`;
}
