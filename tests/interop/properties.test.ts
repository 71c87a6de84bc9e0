// SPDX-License-Identifier: Apache-2.0
/** Compares our reader of properties files with `java.util.Properties.load`, on random files. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { decodeTextFile, isAeronError } from '@aeron/core/internal';
import { parseProperties } from '@aeron/core/internal-testing';
import * as fc from 'fast-check';

const JAVA_SOURCE = join(__dirname, 'java/src/main/java/interop/LoadProperties.java');
const PIECES = [
  ...['a', 'b.c', 'u', 'é', '=', ':', '#', '!', ' ', '\t', '\f', '\u00a0', '\u2028', '\n', '\r', '\r\n'],
  ...['\\', '\\\\', '\\\n', '\\\r\n', '\\n', '\\t', '\\u0041', '\\u00'],
];
/** The one known difference: Java skips a line with only a backslash, and the library starts a name there. */
const LONE_BACKSLASH_PATTERN = /(^|[\r\n])[ \t\f]*\\[\r\n]/;

const hex = (text: string): string => Buffer.from(text).toString('hex');

function load(text: string): string {
  try {
    const pairs = Object.entries(parseProperties(decodeTextFile(Buffer.from(text), 'a')));
    return pairs
      .map(([name, value]) => `${hex(name)}=${hex(value)}`)
      .sort()
      .join();
  } catch (error) {
    return isAeronError(error, 'CONFIGURATION') ? 'rejected' : String(error);
  }
}

it('reads the same names and values as Java', async () => {
  const file = fc.array(fc.constantFrom(...PIECES), { minLength: 1, maxLength: 12 }).map((pieces) => pieces.join(''));
  const texts = (await fc.sample(file, { numRuns: 20_000 })).filter((text) => !LONE_BACKSLASH_PATTERN.test(text));
  const input = `${texts.map(hex).join('\n')}\n`;
  const ofJava = execFileSync('java', [JAVA_SOURCE], { input, encoding: 'utf8' }).split(/\r?\n/);
  // We reject a line without a name, which Java accepts.
  const expected = ofJava.map((pairs) => (/(^|,)=/.test(pairs) ? 'rejected' : pairs));
  expect(expected.filter((pairs) => pairs.includes('=')).length).toBeGreaterThan(5000);
  const results = texts.map((text, index) => ({ text, ours: load(text), java: expected[index] }));
  expect(results.filter(({ ours, java }) => ours !== java).slice(0, 10)).toEqual([]);
}, 120_000);
