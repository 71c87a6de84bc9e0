// SPDX-License-Identifier: Apache-2.0
/** Building blocks of log text. Escapes external input, so that it can't end a quoted string or start a new line. */
import { formatFullIpv6, formatIpAddress } from '@aeron/codecs/internal';
import { NS_PER_SECOND, printable } from '@aeron/core/internal';

/** The text that is printed in place of the missing part of a truncated record. */
export const TRUNCATION_MARK = '...';

/** Formats a time as `[seconds.nnnnnnnnn]`. */
export function timestamp(timeNs: number): string {
  const seconds = Math.floor(timeNs / NS_PER_SECOND);
  return `[${seconds}.${String(timeNs - seconds * NS_PER_SECOND).padStart(9, '0')}]`;
}

/** Quotes a string, and escapes its quotes, backslashes and control characters. */
export function quoteString(text: string): string {
  return printable(JSON.stringify(text));
}

/** Formats the low eight bits, most significant first. */
export function formatBits(value: number): string {
  return (value & 0xff).toString(2).padStart(8, '0');
}

/** Formats an address as Java Aeron up to 1.52 does. An IPv6 address has eight groups without leading zeros. */
export function classicAddress(bytes: Uint8Array | null): string {
  if (bytes === null) {
    return 'unknown-address';
  }
  return bytes.length === 16 ? `[${formatFullIpv6(bytes)}]` : ipv4(bytes);
}

/**
 * Formats an address as Java Aeron does from 1.53 on. An IPv6 address has groups of four digits, and the longest run of
 * two or more zero groups is written as `::`.
 */
export function modernAddress(bytes: Uint8Array): string {
  return bytes.length === 16 ? `[${formatIpAddress(bytes, 4)}]` : ipv4(bytes);
}

function ipv4(bytes: Uint8Array): string {
  return bytes.length === 4 ? formatIpAddress(bytes) : `address of ${bytes.length} bytes`;
}
