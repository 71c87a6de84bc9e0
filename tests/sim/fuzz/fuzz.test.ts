// SPDX-License-Identifier: Apache-2.0
/** Short rounds of fuzzing. `npm run sim -- --fuzz-minutes N` runs long ones. */

import { seedOf } from '../../support/seed.ts';
import { variants } from '../../support/variants.ts';
import { receiverOutcome, senderOutcome } from './expected-counts.ts';
import { FuzzFailure, fuzzRound } from './fuzz.ts';

const FRAMES_AND_COMMANDS = 50_000;
const SEEDS = variants([1, 2, 3], (seed) => seed === 1).map(seedOf);

describe('mutated and random frames and commands', () => {
  it.each(SEEDS)('crash nothing, use bounded memory, and are counted correctly: seed %i', (seed) => {
    fuzzRound(seed, FRAMES_AND_COMMANDS);
  });

  it('report the seed that reproduces a failure', () => {
    expect(new FuzzFailure(77, 'sender', new Error('why')).message).toMatch(
      /sender failed with seed=77: Error: why[\s\S]*npm run sim -- --fuzz \d+ --first 77$/,
    );
  });
});

describe('the expected counters', () => {
  const view = new DataView(new ArrayBuffer(2048));
  it('distinguish frames that are too short, of another version, or of an unknown type', () => {
    const known = { sessionId: 1, streamId: 2, termLength: 65536 };
    const outcomes = (set: () => void, length: number) => {
      new Uint8Array(view.buffer).fill(0);
      view.setUint16(6, 3, true);
      set();
      return [receiverOutcome(view, 0, length), senderOutcome(view, 0, length, known)];
    };
    expect(outcomes(() => undefined, 36)).toEqual(['valid', 'STATUS_MESSAGES_RECEIVED']);
    expect(outcomes(() => undefined, 35)).toEqual(['invalid', 'INVALID_PACKETS']);
    expect(outcomes(() => view.setUint8(4, 1), 36)).toEqual(['invalid', 'INVALID_PACKETS']);
    expect(outcomes(() => view.setUint16(6, 8, true), 64)).toEqual(['invalid', 'INVALID_PACKETS']);
    expect(outcomes(() => view.setInt32(24, -1, true), 36)).toEqual(['valid', 'INVALID_PACKETS']);
  });
});
