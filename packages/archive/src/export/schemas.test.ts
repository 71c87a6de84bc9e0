// SPDX-License-Identifier: Apache-2.0
import { conformingJson } from './conforming-json.ts';
import { parseEncodings } from './encodings.ts';

const section = (header: string) => `${'='.repeat(80)}\n${header}\nfloat64 x\n`;
const parse = (extension: string, text: string) => () =>
  parseEncodings([`1:cdr:demo/msg/Reading:a.${extension}`], () => Buffer.from(text));

it.each([
  ['msg', 'demo/Point point\n', 'demo/Point'],
  ['msg', '# a comment\r\n  Point[<=3] points\r\n', 'Point'],
  ['msg', `demo/Pose pose\n${section('MSG: demo/Pose')}std_msgs/Header header\n`, 'std_msgs/Header'],
  ['idl', '#include "demo/msg/Point.idl"\n', 'demo/msg/Point'],
])('rejects a .%s file that lacks a dependency: %j', (extension, text, type) => {
  expect(parse(extension, text)).toThrow(expect.objectContaining({ fields: expect.objectContaining({ type }) }));
});

it.each([
  ['msg', '# A Reading\nuint8 MAX=3\nstring<=5 name "A b"\nbuiltin_interfaces/Time stamp\nfloat64[3] x\n'],
  ['msg', `Point[] points\ndemo/msg/Point first\n${section('MSG: demo/Point')}`],
  ['idl', `#include "demo/msg/Point.idl"\n${section('IDL: demo/msg/Point')}`],
])('accepts a complete .%s file: %j', (extension, text) => {
  expect(parse(extension, text)).not.toThrow();
});

it('writes each SBE field with the type that its JSON schema states', () => {
  const [string, number, boolean] = [{ type: 'string' }, { type: 'number' }, { type: 'boolean' }];
  const flags = { type: 'array', items: string };
  const properties = { side: string, flags, nan: number, low: number, x: number, odd: boolean, absent: string };
  const fields = { side: 7, flags: ['a', 3], nan: 'NaN', low: '-Infinity', x: 0.5, odd: 2, absent: null };
  const json = conformingJson(fields, { type: 'object', properties }) as string;
  expect(JSON.parse(json)).toEqual({ side: '7', flags: ['a', '3'], low: -Infinity, x: 0.5 });
});
