// SPDX-License-Identifier: Apache-2.0
import { decodeTextFile } from './text-file.ts';

const TEXT = 'user:alice\nuser:zoë\n';

it.each([
  ['as it is', TEXT],
  ['with a byte order mark', `\ufeff${TEXT}`],
  ['with CRLF', TEXT.replaceAll('\n', '\r\n')],
  ['with CR', TEXT.replaceAll('\n', '\r')],
])('reads UTF-8 %s', (_, text) => {
  expect(decodeTextFile(Buffer.from(text), 'revoked.txt')).toBe(TEXT);
});

it.each([
  ['Windows-1252', Buffer.from(TEXT, 'latin1')],
  ['UTF-16', Buffer.from(`\ufeff${TEXT}`, 'utf16le')],
  ['UTF-16 without a byte order mark', Buffer.from('user:alice\n', 'utf16le')],
  ['big-endian UTF-16 without a byte order mark', Buffer.from('user:alice\n', 'utf16le').swap16()],
  ['UTF-8 with a line that PowerShell appended', Buffer.concat([Buffer.from(TEXT), Buffer.from('bob\r\n', 'utf16le')])],
])('rejects %s, and names the file', (_, bytes) => {
  expect(() => decodeTextFile(bytes, 'revoked.txt')).toThrow(
    expect.objectContaining({ code: 'CONFIGURATION', fields: { file: 'revoked.txt' } }),
  );
});

it('reads a declared encoding', () => {
  expect(decodeTextFile(Buffer.from(TEXT, 'latin1'), 'a.xml', 'ISO-8859-1')).toBe(TEXT);
  expect(decodeTextFile(Buffer.from(`\ufeff${TEXT}`, 'utf16le'), 'a.xml', 'utf-16le')).toBe(TEXT);
});
