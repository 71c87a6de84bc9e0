// SPDX-License-Identifier: Apache-2.0
/** `decode` either rejects random bytes with INVALID_MESSAGE, or returns values that `encode` accepts. */

import * as fc from 'fast-check';
import { AtomicBuffer } from '../../packages/codecs/src/sbe.ts';
import { SeededRandom } from '../../packages/core/src/platform/sim/seeded-random.ts';
import { readSchema } from '../../packages/sbe/src/schema/schema.ts';
import { loadMessages, type MessageClass } from '../../tests/interop/sbe/load-code.ts';
import { randomSchema } from '../../tests/interop/sbe/random-schema.ts';
import { seedOf } from '../../tests/support/seed.ts';
import { variants } from '../../tests/support/variants.ts';
import { valuesOf } from './sbe-values.ts';

const SEEDS = Array.from({ length: 100 }, (_, index) => index + 1);
const EDGES = [0, 1, 2, 0x7f, 0x80, 0xff];

/** @returns whether `decode` has accepted the bytes. */
function checkSymmetry(Message: MessageClass, bytes: Uint8Array, schemaVersion: number): boolean {
  let values: object;
  try {
    values = Message.decode(bytes);
  } catch (error) {
    expect(error).toMatchObject({ code: 'INVALID_MESSAGE' });
    return false;
  }
  const version = Math.min(new Message().wrap(new AtomicBuffer(bytes), 0).actingVersion, schemaVersion);
  expect(Message.decode(Message.encode(values, { version }))).toEqual(values);
  return true;
}

// With seeds 24 and 45, all members of an optional composite read as empty, although their bytes are not null values.
it.each(variants(SEEDS, (seed) => seed <= 8 || seed === 24 || seed === 45))(
  'encode accepts all that decode returns: run %d',
  async (runNumber) => {
    const seed = seedOf(runNumber);
    const file = { path: 'trial.xml', text: randomSchema(seed, true) };
    const { schema, messages, definitions } = readSchema(file, () => file, 'bigint');
    const writers = loadMessages(file.text);
    const readers = seed % 2 === 0 ? writers : loadMessages(file.text, 'number');
    const random = new SeededRandom(seed);
    const outcomes = new Set<boolean>();
    for (const message of messages) {
      const [Writer, Reader] = [writers, readers].map((all) => all.get(message.templateId)) as [
        MessageClass,
        MessageClass,
      ];
      for (const values of await fc.sample(valuesOf(message, definitions), { seed, numRuns: 20 })) {
        const valid = Writer.encode(values);
        expect(checkSymmetry(Writer, valid, schema.version)).toBe(true);
        for (let round = 0; round < 25; round++) {
          const bytes = valid.slice();
          // Entirely random bytes are nearly always rejected, so most rounds change only a few.
          for (let count = round === 0 ? bytes.length : 1 + random.nextInt(3); count > 0; count--) {
            bytes[random.nextInt(bytes.length)] = random.chance(0.5) ? random.pick(EDGES) : random.nextInt(256);
          }
          outcomes.add(checkSymmetry(Reader, bytes, schema.version));
        }
      }
    }
    expect(outcomes).toContain(false);
  },
);
