// SPDX-License-Identifier: Apache-2.0
/** Formats JSON and numbers for the tools' output. */

import { jsonText } from '@aeron/core/internal';

// Formats the output for `--json`: one document per line. Pure.

/** Formats a line of JSON. Integers above 2^53 become strings, because many JSON parsers would round them. */
export function jsonLine(value: unknown): string {
  return `${jsonText(value)}\n`;
}

const THOUSANDS_FORMAT = new Intl.NumberFormat('en-US');

/** Formats a number with thousands separators. */
export function groupDigits(value: bigint | number): string {
  return THOUSANDS_FORMAT.format(value);
}
