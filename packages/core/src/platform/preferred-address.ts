// SPDX-License-Identifier: Apache-2.0
import type { NameLookup } from './platform.ts';

type Address = NameLookup['addresses'][number];

/**
 * Chooses the address for a name: its first IPv4 address, or else its first address. Both listeners and senders use
 * this rule, so that both ends choose the same address.
 */
export function preferredAddress(addresses: readonly Address[]): Address | undefined {
  const found = addresses.find(({ family }) => family === 'IPv4') ?? addresses[0];
  return found === undefined ? undefined : { family: found.family, address: found.address };
}
