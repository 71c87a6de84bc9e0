// SPDX-License-Identifier: Apache-2.0
import { parseJson, toJson } from './json.ts';

const parse = (text: string) => parseJson(Buffer.from(text));

it('each kind of plain data comes back as it was', () => {
  const tagged = [Buffer.of(0, 255), -(2n ** 70n), new Date(5), new Date(-1e15), Number.NaN, -1 / 0];
  const value = { tagged, alike: [{ $date: 1n }, { $$bytes: 'a' }, { $bigint: '1', other: null }] };
  expect(parse(JSON.stringify(toJson(value)))).toEqual(value);
});

it.each(['', '{"$bigint":1}', '{"$bytes":"?"}', '{"$date":"2030-01-01T00:00"}', '['.repeat(99) + ']'.repeat(99)])(
  'refuses %s',
  (text) => expect(() => parse(text)).toThrow('code=INVALID_INPUT'),
);
