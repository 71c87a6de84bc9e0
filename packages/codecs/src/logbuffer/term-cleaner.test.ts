// SPDX-License-Identifier: Apache-2.0
import { AtomicBuffer } from '@aeron/core/internal';
import { TermCleaner } from './term-cleaner.ts';

const TERM_LENGTH = 256;

/**
 * Records the offset of each word that is cleared with release order, and whether other bytes were still dirty then.
 */
function dirtyLog(kind: 'publication' | 'image', position: number) {
  const terms = [0, 1, 2].map(() => AtomicBuffer.allocate(TERM_LENGTH));
  const zeroOffsets = () =>
    terms.flatMap((term) => [...term.subarray(0, TERM_LENGTH)]).flatMap((byte, at) => (byte === 0 ? at : []));
  const releases: { offset: number; zeroCount: number }[] = [];
  for (const term of terms) {
    term.setMemory(0, TERM_LENGTH, 1);
    const put = term.putBigInt64Release.bind(term);
    term.putBigInt64Release = (offset, value) => {
      releases.push({ offset, zeroCount: zeroOffsets().length });
      put(offset, value);
    };
  }
  return { cleaner: new TermCleaner(kind, terms, position), releases, zeroOffsets };
}

describe.each(['publication', 'image'] as const)('the cleaner of a log of the kind %s', (kind) => {
  it.each([
    [32, -32, 0],
    [32, 31, 0],
    [32, 95, 64],
    [192, 1000, 64],
    [4 * TERM_LENGTH + 32, 64, 64],
  ])('at position %i with %i dirty bytes clears exactly %i', (position, dirtyLength, length) => {
    const { cleaner, zeroOffsets } = dirtyLog(kind, position);
    cleaner.clean(dirtyLength);
    expect(zeroOffsets()).toEqual(Array.from({ length }, (_, index) => (position % (3 * TERM_LENGTH)) + index));
    expect(cleaner.position).toBe(position + length);
  });

  it('clears the word last that another thread checks first', () => {
    const { cleaner, releases } = dirtyLog(kind, 32);
    cleaner.clean(64);
    expect(releases).toEqual([{ offset: kind === 'publication' ? 32 : 88, zeroCount: 56 }]);
  });
});

it.each([
  [64, 128, 128],
  [32, 128, 128],
  [96, 128, 64],
  [0, 32, 64],
])('a cleaner at 64 that may skip %i to %i skips no dirty byte, and is then at %i', (start, end, position) => {
  const { cleaner } = dirtyLog('publication', 64);
  cleaner.skip(start, end);
  expect(cleaner.position).toBe(position);
});
