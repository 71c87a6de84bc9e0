// SPDX-License-Identifier: Apache-2.0
/** Converts IP addresses between bytes and strings. The strings follow RFC 5952, and have no scope such as `%eth0`. */
import ipaddr from 'ipaddr.js';

export const IPV4_ADDRESS_LENGTH = 4;
export const IPV6_ADDRESS_LENGTH = 16;

/** Formats an IP address as text, such as `127.0.0.1` or `::1`. @throws RangeError unless there are 4 or 16 bytes. */
export function formatIpAddress(bytes: Uint8Array, minGroupDigits = 1): string {
  if (bytes.length === IPV4_ADDRESS_LENGTH) {
    return bytes.join('.');
  }
  if (bytes.length !== IPV6_ADDRESS_LENGTH) {
    throw new RangeError(`address must be 4 or 16 bytes: length=${bytes.length}`);
  }
  return new ipaddr.IPv6([...bytes]).toRFC5952String().replace(/\w+/g, (group) => group.padStart(minGroupDigits, '0'));
}

/** Formats an IPv6 address with all eight groups, such as `0:0:0:0:0:0:0:1`. */
export function formatFullIpv6(bytes: Uint8Array): string {
  return new ipaddr.IPv6([...bytes]).toNormalizedString();
}

/** `ip:port` or `[ip6]:port`. */
export function formatAddressAndPort(address: string, port: number): string {
  return address.includes(':') ? `[${address}]:${port}` : `${address}:${port}`;
}

/** Parses an address. A scope (`%eth0`) is ignored. @returns the bytes; undefined if the text is not an address. */
export function parseIpAddress(text: string): Uint8Array | undefined {
  const address = text.replace(/%.*/s, '');
  return address.includes(':') ? parseIpv6(address) : parseIpv4(address);
}

/** Whether two addresses have the same first `prefixLength` bits. @source aeron-driver/NetworkUtil */
export function isPrefixEqual(a: Uint8Array, b: Uint8Array, prefixLength: number): boolean {
  return a.length === b.length && ipaddr.fromByteArray([...a]).match(ipaddr.fromByteArray([...b]), prefixLength);
}

/** Accepts only four decimal numbers. ipaddr.js would also accept `127.1`, and read `010` as octal. */
function parseIpv4(text: string): Uint8Array | undefined {
  const parts = text.split('.');
  const isAddress =
    parts.length === IPV4_ADDRESS_LENGTH && parts.every((part) => /^\d{1,3}$/.test(part) && Number(part) < 256);
  return isAddress ? Uint8Array.from(parts, Number) : undefined;
}

/** Rewrites a trailing IPv4 address in hex before parsing, because ipaddr.js reads `::1.2.3.4` as `::ffff:1.2.3.4`. */
function parseIpv6(text: string): Uint8Array | undefined {
  const start = text.lastIndexOf(':') + 1;
  const ipv4 = parseIpv4(text.slice(start));
  const hex = ipv4 === undefined ? text : `${text.slice(0, start)}${hexGroupAt(ipv4, 0)}:${hexGroupAt(ipv4, 2)}`;
  return !hex.includes('.') && ipaddr.IPv6.isValid(hex)
    ? Uint8Array.from(ipaddr.IPv6.parse(hex).toByteArray())
    : undefined;
}

function hexGroupAt(bytes: Uint8Array, offset: number): string {
  return (((bytes[offset] ?? 0) << 8) | (bytes[offset + 1] ?? 0)).toString(16);
}
