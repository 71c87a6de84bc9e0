// SPDX-License-Identifier: Apache-2.0
import { mergeCorruption, nextRecoveryMark, remainingCorruption } from './catalog-rules.ts';
import type { Corruption } from './commit-file.ts';
import { NULL_POSITION, type RecordingDescriptor } from './recording-descriptor.ts';

const MARK = { durablePosition: 128, boot: 7, generation: 0 };

const endingAt = (stopPosition: number) => ({ startPosition: 0, stopPosition }) as RecordingDescriptor;
const corruptionAt = (position: number, end: Corruption['end']): Corruption => ({
  position,
  end,
  reason: 'a flipped bit',
});

it('a truncation lowers the durable position, and a stop does not raise it', () => {
  expect(nextRecoveryMark(MARK, 128, endingAt(64), 7)?.durablePosition).toBe(64);
  expect(nextRecoveryMark(MARK, NULL_POSITION, endingAt(256), 7)?.durablePosition).toBe(128);
});

it('an extension does not make unsynced data durable, and records the current boot', () => {
  expect(nextRecoveryMark(MARK, 256, endingAt(NULL_POSITION), 8)).toEqual({ ...MARK, boot: 8 });
});

it('a truncation clears corruption only if it removes the corrupt frame', () => {
  const corruption = corruptionAt(64, 'corrupt');
  const remaining = [64, 96, NULL_POSITION].map((stopPosition) => remainingCorruption(corruption, { stopPosition }));
  expect(remaining).toEqual([undefined, corruption, corruption]);
});

it('a purge clears corruption only if it removes the corrupt frame, and the end is intact', () => {
  expect(remainingCorruption(corruptionAt(64, 'intact'), { startPosition: 64 })).toEqual(corruptionAt(64, 'intact'));
  expect(remainingCorruption(corruptionAt(64, 'intact'), { startPosition: 96 })).toBeUndefined();
  for (const end of ['corrupt', 'unknown'] as const) {
    expect(remainingCorruption(corruptionAt(64, end), { startPosition: 96 })).toEqual(corruptionAt(96, end));
  }
});

it.each([
  ['intact', 'corrupt'],
  ['intact', 'unknown'],
  ['corrupt', 'unknown'],
] as const)('corruption with the ends %s and %s has the earlier position and the worse end', (better, worse) => {
  const [early, late] = [corruptionAt(32, better), corruptionAt(64, worse)];
  expect([mergeCorruption(early, late), mergeCorruption(late, early)]).toEqual([
    corruptionAt(32, worse),
    corruptionAt(32, worse),
  ]);
});
