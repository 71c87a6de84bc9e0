// SPDX-License-Identifier: Apache-2.0
/** Finds the address at which an archive on another machine can reach this client. */

import { delay } from '@aeron/client/internal';
import { isPrefixEqual, parseIpAddress } from '@aeron/codecs/internal';
import {
  ConfigurationError,
  type NetworkInterface,
  type Platform,
  preferredAddress,
  withFields,
} from '@aeron/core/internal';

const LOOKUP_POLL_MS = 1;

/**
 * @param endpoint the endpoint of the archive.
 * @returns a function that finds this machine's current address on the network interface that leads to the archive, in
 *   the form of an endpoint's host. Its result is undefined if none or several interfaces could lead there.
 * @throws ConfigurationError if the archive's host name is unknown.
 */
export async function localAddressFinder(
  { dns: resolver, datagrams, scheduler }: Platform,
  endpoint: string,
  signal: AbortSignal | undefined,
): Promise<() => string | undefined> {
  const lookup = resolver.lookup(endpoint.slice(0, endpoint.lastIndexOf(':')).replace(/^\[|\]$/g, ''));
  while (lookup.state === 'pending') {
    signal?.throwIfAborted();
    await delay(scheduler, LOOKUP_POLL_MS, signal);
  }
  const target = preferredAddress(lookup.addresses);
  if (target === undefined) {
    const text = withFields`cannot resolve the archive's host name: endpoint=${endpoint}: ${lookup.error?.message}`;
    throw new ConfigurationError(text, { cause: lookup.error });
  }
  return () => {
    const localInterface = chooseInterface(datagrams.interfaces(), target);
    return localInterface?.family === 'IPv6' ? `[${localInterface.address}]` : localInterface?.address;
  };
}

/** Returns the interface in the target's subnet, or else the only non-loopback interface. */
function chooseInterface(
  interfaces: readonly NetworkInterface[],
  target: Pick<NetworkInterface, 'family' | 'address'>,
): NetworkInterface | undefined {
  const candidates = interfaces.filter(
    ({ family, address }) => family === target.family && !address.startsWith('fe80:'),
  );
  const targetBytes = parseIpAddress(target.address) ?? new Uint8Array();
  const [subnetInterface] = candidates
    .filter(({ family, address, prefixLength }) =>
      family === 'IPv4'
        ? isPrefixEqual(parseIpAddress(address) as Uint8Array, targetBytes, prefixLength)
        : address === target.address,
    )
    .sort((a, b) => b.prefixLength - a.prefixLength);
  const nonLoopback = candidates.filter(({ isLoopback }) => !isLoopback);
  return subnetInterface ?? (nonLoopback.length === 1 ? nonLoopback[0] : undefined);
}
