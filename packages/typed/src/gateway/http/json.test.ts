// SPDX-License-Identifier: Apache-2.0
import { estimateParsedHeapBytes, parseJson, toJson } from './json.ts';

const parse = (text: string) => parseJson(Buffer.from(text));

it('each kind of plain data comes back as it was', () => {
  const tagged = [Buffer.of(0, 255), -(2n ** 70n), new Date(5), new Date(-1e15), Number.NaN, -1 / 0];
  const value = { tagged, matching: [{ $date: 1n }, { $$bytes: 'a' }, { $bigint: '1', other: null }] };
  expect(parse(JSON.stringify(toJson(value)))).toEqual(value);
});

it.each(['', '{"$bigint":1}', '{"$bytes":"?"}', '{"$date":"2030-01-01T00:00"}', '['.repeat(99) + ']'.repeat(99)])(
  'rejects %s',
  (text) => expect(() => parse(text)).toThrow('code=INVALID_INPUT'),
);

it('counts values without parsing them, and no characters of strings', () => {
  const countOf = (text: string) =>
    estimateParsedHeapBytes(Buffer.from(text)) / estimateParsedHeapBytes(Buffer.from('0'));
  expect(countOf('{ "a": [1, { }, "\\",[{"], "b": [] }')).toBe(6);
  expect(() => countOf('['.repeat(81))).toThrow('maxDepth=80');
  for (const item of ['{"1000":0}', '{"2500":0,"1030":0,"0":0}', '{"\\u0031000" :0}', `[${Array(70).fill(0)}]`]) {
    expect(() => countOf(`[${Array(1000).fill(item)}]`)).toThrow('too many values');
  }
});

describe('a JSON number', () => {
  const parse = (text: string): unknown => parseJson(Buffer.from(text));

  it.each(['1234567890123456789', '-9007199254740993', '1152921504606846976', '1152921504606847000', '1e999'])(
    'is rejected if it would change: %s',
    (number) => {
      expect(() => parse(`{"text":"\\"","ids":[1,${number}]}`)).toThrow(
        expect.objectContaining({ code: 'INVALID_INPUT', message: expect.stringContaining(`number=${number}`) }),
      );
    },
  );

  it.each([
    '9007199254740991',
    '9007199254740992',
    '100000000000000000000',
    '0.12345678901234568',
    '1.5e300',
    '"1234567890123456789"',
  ])('is accepted if it stays the same: %s', (number) => expect(parse(`[${number}]`)).toEqual([JSON.parse(number)]));
});
