// SPDX-License-Identifier: Apache-2.0
/** Pure functions that classify and compare numeric IP addresses. */
import { formatFullIpv6, IPV4_ADDRESS_LENGTH, isPrefixEqual, parseIpAddress } from '@aeron/codecs/internal';
import type { SocketAddress } from '@aeron/core/internal';

/** Whether the address is in 224.0.0.0/4 or ff00::/8. */
export function isMulticastAddress(address: string): boolean {
  const bytes = parseIpAddress(address);
  if (bytes === undefined) {
    return false;
  }
  const first = bytes[0] ?? 0;
  return bytes.length === IPV4_ADDRESS_LENGTH ? (first & 0xf0) === 0xe0 : first === 0xff;
}

/** Whether the address is `0.0.0.0` or `::`. */
export function isWildcardAddress(address: string): boolean {
  return parseIpAddress(address)?.every((byte) => byte === 0) ?? false;
}

const PRIVATE_NETWORKS: readonly (readonly [address: string, prefixLength: number])[] = [
  ['10.0.0.0', 8],
  ['100.64.0.0', 10],
  ['169.254.0.0', 16],
  ['172.16.0.0', 12],
  ['192.168.0.0', 16],
  ['fc00::', 7],
  ['fe80::', 10],
];

/** Whether the address is in a private network, which the internet does not route. False for loopback addresses. */
export function isPrivateAddress(address: string): boolean {
  const bytes = parseIpAddress(address);
  return (
    bytes !== undefined &&
    PRIVATE_NETWORKS.some(([start, length]) => isPrefixEqual(bytes, parseIpAddress(start) as Uint8Array, length))
  );
}

/** Whether the address is only valid together with an interface: fe80::/10, ff01::/16 and ff02::/16. */
export function needsScope(address: string): boolean {
  const bytes = parseIpAddress(address);
  if (bytes === undefined || bytes.length === IPV4_ADDRESS_LENGTH) {
    return false;
  }
  const first = bytes[0] ?? 0;
  const second = bytes[1] ?? 0;
  return first === 0xfe ? (second & 0xc0) === 0x80 : first === 0xff && ((second & 0xf) === 1 || (second & 0xf) === 2);
}

export function wildcardAddress(family: SocketAddress['family']): string {
  return family === 'IPv4' ? '0.0.0.0' : '::';
}

/** Whether two addresses are equal, ignoring their notation and their scope. */
export function isSameAddress(a: string, b: string): boolean {
  const bytesA = parseIpAddress(a);
  const bytesB = parseIpAddress(b);
  return bytesA !== undefined && bytesB !== undefined && isPrefixEqual(bytesA, bytesB, bytesA.length * 8);
}

export function isSameSocketAddress(a: SocketAddress, b: SocketAddress): boolean {
  return a.port === b.port && isSameAddress(a.address, b.address);
}

/**
 * Formats an address for a channel's canonical form. An IPv6 address is written with all eight groups, followed by
 * `%interface` if an interface is given.
 */
export function hostAddressText(address: string, interfaceName: string | undefined): string {
  const bytes = parseIpAddress(address);
  if (bytes === undefined || bytes.length === IPV4_ADDRESS_LENGTH) {
    return address;
  }
  return formatFullIpv6(bytes) + (interfaceName === undefined ? '' : `%${interfaceName}`);
}
