// SPDX-License-Identifier: Apache-2.0
/** Formats bytes as a hex dump, with 16 bytes per row and their ASCII characters beside them, as Java Aeron does. */

const COLUMNS = 16;
const HORIZONTAL_RULE = `+--------+${'-'.repeat(49)}+${'-'.repeat(COLUMNS)}+`;
const HEADER_LINES = [
  `         +${'-'.repeat(49)}+`,
  `         |${Array.from({ length: COLUMNS }, (_, i) => `  ${i.toString(16)}`).join('')} |`,
  HORIZONTAL_RULE,
];

/** @source agrona/PrintBufferUtil */
export function hexDump(bytes: Uint8Array): string {
  const lines: string[] = [];
  for (let at = 0; at < bytes.length; at += COLUMNS) {
    const row = [...bytes.subarray(at, at + COLUMNS)];
    const hex = row.map((byte) => ` ${byte.toString(16).padStart(2, '0')}`).join('');
    const text = row.map((byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '.')).join('');
    const address = at.toString(16).padStart(8, '0');
    lines.push(`|${address}|${hex.padEnd(3 * COLUMNS)} |${text.padEnd(COLUMNS)}|`);
  }
  return [...HEADER_LINES, ...lines, HORIZONTAL_RULE].join('\n');
}
