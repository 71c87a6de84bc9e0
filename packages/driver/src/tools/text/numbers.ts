// SPDX-License-Identifier: Apache-2.0
/** Formats numbers for the tools. Pure. */

const GROUPING = new Intl.NumberFormat('en-US');

/** With commas between groups of three digits. */
export function groupDigits(value: bigint | number): string {
  return GROUPING.format(value);
}

/** Decimal digits of a non-negative integer. */
export function digitCount(value: number): number {
  return String(Math.max(value, 0)).length;
}
