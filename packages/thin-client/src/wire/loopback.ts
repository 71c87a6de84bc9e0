// SPDX-License-Identifier: Apache-2.0
/** The hosts at which a gateway and its clients may talk without TLS. */

const LOOPBACK_HOST = /^(localhost|\[::1\]|127(\.(25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)){3})$/i;

/**
 * Whether the host is `localhost` or a loopback address. No other host name counts, because the owner of a name could
 * change its address in the DNS.
 */
export function isLoopback(host: string): boolean {
  return LOOPBACK_HOST.test(host);
}
