// SPDX-License-Identifier: Apache-2.0
/**
 * Detects loopback addresses. Three security checks use stricter definitions of their own: `allowsPlaintext` for
 * gateways and their clients, `LOOPBACK_HOST_PATTERN` for aeron-view, and `QUOTA_EXEMPT_ADDRESS` for the quotas of
 * peers.
 */

const LOOPBACK_IPV4 = /^127(\.(25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)){3}$/;
/** Matches `::1` and the IPv4-mapped form of 127.0.0.0/8, in the notation to which `URL` normalises them. */
const LOOPBACK_IPV6 = /^\[::(1|ffff:7f[\da-f]{2}:[\da-f]+)\]$/;
const IPV6 = /^\[?([\da-f]*:[\da-f:.]+)(%[^\]]+)?\]?$/i;

/**
 * Whether a host is `localhost`, an address of 127.0.0.0/8, or `::1`. An IPv6 address may be in any notation, with or
 * without brackets. No DNS lookup is made.
 */
export function isLoopback(host: string): boolean {
  const ipv6 = IPV6.exec(host)?.[1];
  if (ipv6 === undefined) {
    return LOOPBACK_IPV4.test(host) || host.toLowerCase() === 'localhost';
  }
  try {
    return LOOPBACK_IPV6.test(new URL(`http://[${ipv6}]`).hostname);
  } catch {
    return false; // not a valid IPv6 address
  }
}

/** Whether the host of `host:port` is loopback. */
export function isLoopbackEndpoint(endpoint: string): boolean {
  return isLoopback(/^(.*):\d+$/.exec(endpoint)?.[1] ?? '');
}
