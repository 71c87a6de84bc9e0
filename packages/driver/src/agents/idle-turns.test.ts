// SPDX-License-Identifier: Apache-2.0
import { FEW_STREAMS, FEW_TURNS, IdleTurns, idlePassesAfter, MANY_TURNS, PASSES_UNTIL_IDLE } from './idle-turns.ts';

const MS = 1_000_000;

interface Passes {
  readonly count: number;
  readonly passes: number;
  readonly passNs?: number;
  readonly turns?: typeof FEW_TURNS | typeof MANY_TURNS;
  readonly moves?: (index: number) => boolean;
}

/** Returns how often each stream was updated. */
function countUpdates({ count, passes, passNs = 1000, turns = MANY_TURNS, moves = () => false }: Passes): number[] {
  const idleTurns = new IdleTurns(turns);
  const idlePasses = new Array<number>(count).fill(0);
  const updates = new Array<number>(count).fill(0);
  for (let pass = 0; pass < passes; pass++) {
    idleTurns.begin(count, { ns: 5 * MS + pass * passNs });
    for (let i = 0; i < count; i++) {
      if (!idleTurns.canSkip(i, idlePasses[i] as number)) {
        updates[i] = (updates[i] as number) + 1;
        idlePasses[i] = idlePassesAfter(idlePasses[i] as number, moves(i));
      }
    }
  }
  return updates;
}

describe('many idle streams', () => {
  it.each([
    ['64', MANY_TURNS, 640],
    ['8 (without wake-ups)', FEW_TURNS, 80],
  ] as const)('are updated in one of %s duty cycles', (_what, turns, passes) => {
    const updates = countUpdates({ count: 100, passes: PASSES_UNTIL_IDLE + passes, turns });
    expect(new Set(updates)).toEqual(new Set([PASSES_UNTIL_IDLE + 10]));
  });

  it.each([
    ['0.3 ms', 300_000],
    ['1 ms', MS],
    ['5 ms', 5 * MS],
    ['20 ms', 20 * MS],
  ])('are updated every 8 ms, or in every duty cycle if it takes longer: %s', (_what, passNs) => {
    const rounds = 30;
    const passes = Math.ceil((rounds * 8 * MS) / passNs);
    const updates = countUpdates({ count: 100, passes: PASSES_UNTIL_IDLE + passes, passNs });
    const expected = PASSES_UNTIL_IDLE + Math.min(rounds, passes);
    for (const count of updates) {
      expect(Math.abs(count - expected)).toBeLessThanOrEqual(1);
    }
  });

  it('do not delay active streams', () => {
    const updates = countUpdates({ count: 100, passes: PASSES_UNTIL_IDLE + 640, moves: (index) => index === 17 });
    expect(updates[17]).toBe(PASSES_UNTIL_IDLE + 640);
    expect(updates[18]).toBe(PASSES_UNTIL_IDLE + 10);
  });

  it('are updated in every duty cycle up to a certain number', () => {
    expect(new Set(countUpdates({ count: FEW_STREAMS, passes: 1000 }))).toEqual(new Set([1000]));
  });

  it('are not skipped any more after they have moved', () => {
    expect(idlePassesAfter(PASSES_UNTIL_IDLE, true)).toBe(0);
    expect(idlePassesAfter(PASSES_UNTIL_IDLE, false)).toBe(PASSES_UNTIL_IDLE);
  });
});
