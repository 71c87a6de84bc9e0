// SPDX-License-Identifier: Apache-2.0
import { lookup } from 'node:dns';
import { ConfigurationError, isLoopback, withFields } from '@aeron/base/internal';
import { preferredAddress } from '../preferred-address.ts';

/**
 * Resolves a host as the media driver does, for code that opens a Node socket. Node itself would take the first address
 * of a name, which for `localhost` is often `::1`.
 *
 * @param host a name or an address. An IPv6 address may have brackets.
 * @throws the error of the lookup; ConfigurationError if `localhost` does not resolve to a loopback address, because a
 *   server on `localhost` may require no credentials.
 */
export function resolveHost(host: string): Promise<string> {
  return new Promise((resolve, reject) => {
    lookup(host.replace(/^\[|\]$/g, ''), { all: true, verbatim: true }, (error, all = []) => {
      const resolved = preferredAddress(
        all.map(({ address, family }) => ({ address, family: family === 6 ? 'IPv6' : 'IPv4' })),
      );
      if (resolved === undefined) {
        reject(error ?? new ConfigurationError(withFields`host name did not resolve to an address: host=${host}`));
      } else if (isLoopback(host) && !isLoopback(resolved.address)) {
        const details = withFields`host=${host} address=${resolved.address}`;
        reject(
          new ConfigurationError(
            withFields`this host name denotes the local machine, so it must resolve to a loopback address: ${details}. Fix /etc/hosts`,
          ),
        );
      } else {
        resolve(resolved.address);
      }
    });
  });
}
