// SPDX-License-Identifier: Apache-2.0
import { joinDamage, nextMark, remainingDamage } from './catalog-rules.ts';
import type { Damage } from './commit-file.ts';
import { NULL_POSITION, type RecordingDescriptor } from './recording-descriptor.ts';

const MARK = { durablePosition: 128, boot: 7, generation: 0 };

const endingAt = (stopPosition: number) => ({ startPosition: 0, stopPosition }) as RecordingDescriptor;
const damageAt = (position: number, end: Damage['end']): Damage => ({ position, end, reason: 'a flipped bit' });

it('a truncation lowers the durable position, and a stop does not raise it', () => {
  expect(nextMark(MARK, 128, endingAt(64), 7)?.durablePosition).toBe(64);
  expect(nextMark(MARK, NULL_POSITION, endingAt(256), 7)?.durablePosition).toBe(128);
});

it('an extension does not make unsynced data durable, and notes the present boot', () => {
  expect(nextMark(MARK, 256, endingAt(NULL_POSITION), 8)).toEqual({ ...MARK, boot: 8 });
});

it('a truncation ends damage only if it removes the damaged frame', () => {
  const damage = damageAt(64, 'damaged');
  const remaining = [64, 96, NULL_POSITION].map((stopPosition) => remainingDamage(damage, { stopPosition }));
  expect(remaining).toEqual([undefined, damage, damage]);
});

it('a purge ends damage only if it removes the damaged frame, and the end is intact', () => {
  expect(remainingDamage(damageAt(64, 'intact'), { startPosition: 64 })).toEqual(damageAt(64, 'intact'));
  expect(remainingDamage(damageAt(64, 'intact'), { startPosition: 96 })).toBeUndefined();
  for (const end of ['damaged', 'unknown'] as const) {
    expect(remainingDamage(damageAt(64, end), { startPosition: 96 })).toEqual(damageAt(96, end));
  }
});

it.each([
  ['intact', 'damaged'],
  ['intact', 'unknown'],
  ['damaged', 'unknown'],
] as const)('damage with the ends %s and %s has the earlier position and the worse end', (better, worse) => {
  const [early, late] = [damageAt(32, better), damageAt(64, worse)];
  expect([joinDamage(early, late), joinDamage(late, early)]).toEqual([damageAt(32, worse), damageAt(32, worse)]);
});
