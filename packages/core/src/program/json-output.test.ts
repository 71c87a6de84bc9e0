// SPDX-License-Identifier: Apache-2.0
import { withFields } from '@aeron/base/internal';
import { printer } from './json-output.ts';

function linesOf(isJson: boolean): string[] {
  const lines: string[] = [];
  const print = printer(isJson, (line) => lines.push(line));
  print('pid 7', { pid: 7n, id: 2n ** 60n });
  print('', { isLeader: true });
  print(withFields`done: position=${-96} isDry=${false}, path=${'/a b'} count=${3}.`);
  return lines;
}

it('prints the human-readable output, and omits what only scripts need', () => {
  expect(linesOf(false)).toEqual(['pid 7', expect.stringMatching(/^done: /)]);
});

it('prints the details with --json, and takes the fields of a sentence as its details', () => {
  expect(linesOf(true).map((line) => JSON.parse(line))).toEqual([
    { pid: 7, id: '1152921504606846976' },
    { isLeader: true },
    { position: -96, isDry: false, path: '/a b', count: 3, message: expect.stringMatching(/^done: /) },
  ]);
});

it('prints no control character of a stored text, in either format', () => {
  const lines: string[] = [];
  for (const isJson of [false, true]) {
    printer(isJson, (line) => lines.push(line))('a\u001b[2J\u009b');
  }
  expect(lines).toEqual(['a\\u001b[2J\\u009b', '{"message":"a\\u001b[2J\\u009b"}']);
});
