// SPDX-License-Identifier: Apache-2.0
/** Name lookup by the operating system, in Node's thread pool. */

import { type LookupAddress, lookup } from 'node:dns';
import { isIP } from 'node:net';
import type { Dns, NameLookup } from '../platform.ts';
import { readSystemFile } from './system-file.ts';

/** The number of concurrent DNS lookups in Node: half of its default thread pool. Further lookups are queued. */
const MAX_CONCURRENT_LOOKUPS = 2;
const HOSTS_FILE = '/etc/hosts';

class NodeNameLookup implements NameLookup {
  state: NameLookup['state'] = 'pending';
  addresses: NameLookup['addresses'] = [];
  error: Error | undefined = undefined;

  resolve(addresses: readonly LookupAddress[]): void {
    this.addresses = addresses.map(({ address, family }) => ({ address, family: family === 6 ? 'IPv6' : 'IPv4' }));
    this.state = 'resolved';
  }

  fail(error: Error): void {
    this.error = error;
    this.state = 'failed';
  }
}

/**
 * Looks up host names. The addresses are in the order that the operating system's resolver returns.
 *
 * @source aeron-driver/DefaultNameResolver
 */
export class NodeDns implements Dns {
  /**
   * The lookups in progress, by name. Requests for the same name share one lookup, so that retries do not fill Node's
   * queue while a name server does not respond.
   */
  readonly #pending = new Map<string, NodeNameLookup>();

  lookup(host: string): NameLookup {
    const result = new NodeNameLookup();
    const localAddresses = this.#resolveWithoutDns(host);
    if (localAddresses.length > 0) {
      result.resolve(localAddresses);
      return result;
    }
    const pending = this.#pending.get(host);
    if (pending !== undefined) {
      return pending;
    }
    lookup(host, { all: true, verbatim: true }, (error, addresses) => {
      this.#pending.delete(host);
      if (error === null) {
        result.resolve(addresses);
      } else {
        result.fail(error);
      }
    });
    this.#pending.set(host, result);
    return result;
  }

  /**
   * Resolves a numeric address immediately. If all lookup threads are busy, this method also reads the hosts file, so
   * that a name such as `localhost` does not wait behind lookups that need a name server.
   */
  #resolveWithoutDns(host: string): readonly LookupAddress[] {
    const family = isIP(host);
    if (family !== 0) {
      return [{ address: host, family }];
    }
    return this.#pending.size < MAX_CONCURRENT_LOOKUPS ? [] : addressesInHostsFile(host);
  }
}

function addressesInHostsFile(host: string): LookupAddress[] {
  // Without the file, the operating system resolves the name instead.
  const text = readSystemFile(HOSTS_FILE) ?? '';
  return text.split('\n').flatMap((line) => {
    const [address = '', ...names] = line.replace(/#.*/, '').trim().toLowerCase().split(/\s+/);
    const family = isIP(address);
    return family !== 0 && names.includes(host.toLowerCase()) ? [{ address, family }] : [];
  });
}
