// SPDX-License-Identifier: Apache-2.0
import {
  encodeFormatHeaders,
  FORMAT_HEADER_LENGTH,
  FORMATS,
  parseFormatVersion,
  skipFormatHeaders,
} from './formats.ts';
import { storedCodec } from './stored-names.ts';

it.each(Object.values(FORMATS))(
  'distinguishes a newer format header of $magic from a flipped bit and from a torn write',
  (format) => {
    const formatHeader = encodeFormatHeaders(format);
    const newer = encodeFormatHeaders({ ...format, version: format.version + 1 });
    const read = (content: Uint8Array) => skipFormatHeaders(formatHeader, content, '/file');
    expect([formatHeader.length, read(Uint8Array.of(...formatHeader, 7))]).toEqual([
      FORMAT_HEADER_LENGTH,
      Uint8Array.of(7),
    ]);
    expect(() => read(newer)).toThrow(`format=${format.magic} version=${format.version + 1}`);
    const corrupt = [...formatHeader.keys()].flatMap((at) => [
      formatHeader.slice(0, at),
      formatHeader.slice().fill(0, at),
      ...[1, 2, 4, 8, 16, 32, 64, 128].map((mask) =>
        formatHeader.map((byte, each) => (each === at ? byte ^ mask : byte)),
      ),
    ]);
    expect(corrupt.filter(read)).toEqual([]);
  },
);

it('finds an unknown format behind a corrupt format header', () => {
  const content = encodeFormatHeaders(FORMATS.memberRecord, { magic: 'aeron-future', version: 1 }).fill(0, 0, 5);
  expect(() => skipFormatHeaders(encodeFormatHeaders(FORMATS.memberRecord), content, '/file')).toThrow(
    'format=aeron-future',
  );
});

it.each([
  ['aeron-revocations-2\nann', 2],
  ['\uFEFF# managed by a tool\r\n\r\n  aeron-revocations-2\r\nann', 2],
  ['# aeron-revocations-2\nann', 1],
  ['aeron-revocations-2-reader\n', 1],
  ['ann\naeron-revocations-2', 1],
])('the string %j has version %d', (text, version) => {
  expect(parseFormatVersion(FORMATS.revocations, text)).toBe(version);
});

it('stores the names and the order of the table, and nothing else', () => {
  const form = storedCodec<{ count: number; items: ({ id: number } | null)[]; note?: string }>({
    count: 'n',
    items: ['list', { id: 'key' }],
    note: 'note',
  });
  const value = { items: [{ id: 1, cache: 2 }, null], count: 0 };
  expect(JSON.stringify(form.encode(value))).toBe('{"n":0,"list":[{"key":1},null]}');
  expect(form.decode(form.encode(value))).toStrictEqual({ count: 0, items: [{ id: 1 }, null] });
});
