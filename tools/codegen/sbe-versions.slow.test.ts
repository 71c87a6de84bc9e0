// SPDX-License-Identifier: Apache-2.0
/** Code that writes an earlier version gives the bytes of the code that was generated from that version's schema. */

import * as fc from 'fast-check';
import { AtomicBuffer } from '../../packages/codecs/src/sbe.ts';
import { readSchema } from '../../packages/sbe/src/schema/schema.ts';
import { earlierSchema } from '../../tests/interop/sbe/earlier-schema.ts';
import { loadMessages, type MessageClass } from '../../tests/interop/sbe/load-code.ts';
import { EVOLVED_VERSION, randomSchema } from '../../tests/interop/sbe/random-schema.ts';
import { seedOf } from '../../tests/support/seed.ts';
import { variants } from '../../tests/support/variants.ts';
import { valuesOf } from './sbe-values.ts';

const SEEDS = Array.from({ length: 100 }, (_, index) => index + 1);
const DIRT = 0xa5;
const scratch = AtomicBuffer.allocate(1 << 17);
const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

it.each(variants(SEEDS, (seed) => seed <= 8))(
  'each version of a random schema has its own bytes: run %d',
  async (runNumber) => {
    const seed = seedOf(runNumber);
    const xml = randomSchema(seed, true);
    const current = loadMessages(xml);
    for (let version = 0; version <= EVOLVED_VERSION; version++) {
      const file = { path: 'earlier.xml', text: earlierSchema(xml, version) };
      const { messages, definitions } = readSchema(file, () => file, 'bigint');
      const earlier = loadMessages(file.text);
      for (const [templateId, Current] of current) {
        const message = messages.find((row) => row.templateId === templateId);
        if (message === undefined) {
          expect(() => Current.encode({}, { version })).toThrow('the message did not exist');
          continue;
        }
        const Earlier = earlier.get(templateId) as MessageClass;
        for (const values of await fc.sample(valuesOf(message, definitions), { seed, numRuns: 10 })) {
          const bytes = Earlier.encode(values);
          // A field can have another name in the two versions, if names clash. So the values travel as bytes.
          const same = Current.decode(bytes);
          expect(hex(Current.encode(same, { version }))).toBe(hex(bytes));
          scratch.bytes.fill(DIRT);
          const { encodedLength } = new Current().wrapAndApplyHeader(scratch, 3, version).set(same);
          expect(hex(scratch.subarray(3, encodedLength))).toBe(hex(bytes));
          expect(scratch.getUint8(3 + encodedLength)).toBe(DIRT);
        }
      }
    }
  },
);
