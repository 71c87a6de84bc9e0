// SPDX-License-Identifier: Apache-2.0
/** The hosts at which a gateway and its clients may talk without TLS. */
import { isLoopback } from '@aeron/base/internal';

/**
 * Whether the host is loopback, and IPv6 only in the notation `[::1]`. No host name but `localhost` counts, because the
 * owner of a name could change its address in the DNS.
 */
export function allowsPlaintext(host: string): boolean {
  return host === '[::1]' || (!host.includes(':') && isLoopback(host));
}
