// SPDX-License-Identifier: Apache-2.0
/** Parses the JSON of users. Other languages send 64-bit integers as plain numbers, which `JSON.parse` would round. */
import { AeronError, withFields } from '@aeron/base/internal';

/** Shorter integers are safe, and a number with a shorter exponent is finite. */
const MAY_BE_INEXACT_PATTERN = /\d{16}|\d[eE]\+?\d{3}/;
const STRING_OR_NUMBER_PATTERN = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/** @throws SyntaxError if the text is not JSON; AeronError INVALID_ARGUMENT if a number would change. */
export function parseExactJson(text: string): unknown {
  const value: unknown = JSON.parse(text);
  for (const [token] of MAY_BE_INEXACT_PATTERN.test(text) ? text.matchAll(STRING_OR_NUMBER_PATTERN) : []) {
    if (!token.startsWith('"') && !isExact(token)) {
      throw new AeronError(
        'INVALID_ARGUMENT',
        withFields`a number cannot be stored exactly: number=${token.slice(0, 40)}`,
      );
    }
  }
  return value;
}

/** An integer must keep its value, and be printed with the same digits. A fraction is a float in every language. */
function isExact(token: string): boolean {
  const number = Number(token);
  if (Number.isSafeInteger(number) || /[.eE]/.test(token)) {
    return Number.isFinite(number);
  }
  return String(number) === token && BigInt(number) === BigInt(token);
}
