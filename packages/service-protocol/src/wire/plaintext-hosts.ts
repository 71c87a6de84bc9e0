// SPDX-License-Identifier: Apache-2.0
/** Decides for which hosts a gateway and its clients may connect without TLS. */
import { isLoopback } from '@aeron/base/internal';

/**
 * Whether the host is a loopback address (for IPv6, only `[::1]`) or `localhost`. Other host names are not trusted,
 * because their DNS records can change.
 */
export function allowsPlaintext(host: string): boolean {
  return host === '[::1]' || (!host.includes(':') && isLoopback(host));
}
