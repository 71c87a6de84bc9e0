// SPDX-License-Identifier: Apache-2.0
// Exits while V8 compiles functions in the background, just after a file of the size of a log buffer was mapped.
import { nodePlatform } from '@aeron/core/internal';

const { mapper } = nodePlatform();
const [, , directory] = process.argv;
const mappings = [mapper.create(`${directory}/small`, 4096, { sparse: true })];
const statements = Array.from({ length: 400 }, (_, index) => `sum += values[${index}];`).join('');
const functions = Array.from(
  { length: 100 },
  (_, index) => new Function('values', `let sum = ${index}.5; if (values.length > 0) { ${statements} } return sum;`),
);
for (let round = 0; round < 20; round++) {
  for (const each of functions) {
    each([]);
  }
}
mappings.push(mapper.create(`${directory}/large`, 192 * 1024 ** 2, { sparse: true }));
process.exit(7);
