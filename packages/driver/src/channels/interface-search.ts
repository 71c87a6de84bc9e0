// SPDX-License-Identifier: Apache-2.0
/**
 * Finds the network interface that the `interface` parameter names. The formats are `address[:port][/prefix]` and
 * `{name}[:port]`. These functions have no side effects.
 *
 * @source aeron-driver/InterfaceSearchAddress, aeron-driver/NamedInterface
 */

import { isPrefixEqual, parseIpAddress } from '@aeron/codecs/internal';
import { type NetworkInterface, PORT_MAX, type SocketAddress, withFields } from '@aeron/core/internal';
import { throwInvalidChannel } from './control-protocol-error.ts';
import { hostAddressText, isWildcardAddress } from './ip-addresses.ts';

export type InterfaceSpec =
  | {
      readonly kind: 'search';
      /** A host name or numeric address, without brackets. */
      readonly host: string;
      readonly port: number;
      /** The length of the subnet prefix in bits. Undefined means that the whole address must match. */
      readonly prefixLength: number | undefined;
    }
  | { readonly kind: 'named'; readonly name: string; readonly port: number };

/** The default for channels without an `interface` parameter. */
export const ANY_INTERFACE: InterfaceSpec = { kind: 'search', host: '0.0.0.0', port: 0, prefixLength: 0 };

const SEARCH_PATTERN = /^(?:\[([^\]]*)\]|([^:/[\]]*))(?::(\d+))?(?:\/(\d+))?$/;
const NAMED_INTERFACE_PATTERN = /^\{(.+)\}(?::(\d+))?$/;

/** Parses the `interface` parameter. @throws AeronError INVALID_URI if it is malformed. */
export function parseInterfaceSpec(text: string): InterfaceSpec {
  if (text.startsWith('{')) {
    const named = NAMED_INTERFACE_PATTERN.exec(text);
    return named === null
      ? throwInvalidChannel(
          withFields`must have the format '{interface_name}' or '{interface_name}:port': interface=${text}`,
        )
      : { kind: 'named', name: named[1] ?? '', port: parsePort(named[2], text) };
  }
  const search = text === '' ? null : SEARCH_PATTERN.exec(text);
  if (search === null) {
    return throwInvalidChannel(
      withFields`must have the format address[:port][/prefix] or {interface_name}: interface=${text}`,
    );
  }
  const prefixLength = search[4] === undefined ? undefined : Number(search[4]);
  return { kind: 'search', host: search[1] ?? search[2] ?? '', port: parsePort(search[3], text), prefixLength };
}

export interface FoundInterface {
  /** The name of the interface. Undefined for the wildcard address. */
  readonly name: string | undefined;
  readonly address: SocketAddress;
  /** The address as it is written in the canonical form of a channel. */
  readonly hostText: string;
}

export interface InterfaceSearch {
  readonly address: SocketAddress;
  /** The length of the subnet prefix in bits. */
  readonly prefixLength: number;
}

/**
 * Finds an interface with an address in the subnet. The interface must support multicast or be a loopback interface.
 * Loopback interfaces come last, and longer prefixes come first. The wildcard address needs no search, except for
 * multicast channels.
 *
 * @param interfaces lists the interfaces. Listing is slow, so this callback is called only if a search is needed.
 * @throws AeronError INVALID_URI if no interface matches.
 */
export function searchInterface(
  search: InterfaceSearch,
  isMulticast: boolean,
  interfaces: () => readonly NetworkInterface[],
): FoundInterface {
  const { address, prefixLength } = search;
  if (!isMulticast && isWildcardAddress(address.address)) {
    return { name: undefined, address, hostText: hostAddressText(address.address, undefined) };
  }
  const subnetBytes = parseIpAddress(address.address) ?? new Uint8Array();
  if (prefixLength > subnetBytes.length * 8) {
    throwInvalidChannel(
      `prefix out of range, must be at most ${subnetBytes.length * 8}: ${address.address}/${prefixLength}`,
    );
  }
  const firstMatches = new Map<string, NetworkInterface>();
  for (const candidate of interfaces()) {
    const bytes = parseIpAddress(candidate.address);
    if (bytes !== undefined && isPrefixEqual(bytes, subnetBytes, prefixLength)) {
      firstMatches.getOrInsert(candidate.name, candidate);
    }
  }
  const candidates = [...firstMatches.values()].sort(byPreference);
  const match = candidates.find(({ supportsMulticast, isLoopback }) => supportsMulticast || isLoopback);
  if (match === undefined) {
    const list = candidates.map(({ name, address: text, prefixLength: bits }) => `${name}=${text}/${bits}`).join(' ');
    return throwInvalidChannel(
      'Unable to find multicast or loopback interface matching criteria: ' +
        `${address.address}/${prefixLength} candidates=[${list}]`,
    );
  }
  return toFoundInterface(match, address.port);
}

/** Finds the named interface's first address in `family`. @throws AeronError INVALID_URI if there is none. */
export function findNamedInterface(
  { name, port }: { readonly name: string; readonly port: number },
  family: SocketAddress['family'],
  interfaces: readonly NetworkInterface[],
): FoundInterface {
  const interfacesWithName = interfaces.filter((candidate) => candidate.name === name);
  const match = interfacesWithName.find((candidate) => candidate.family === family);
  if (match === undefined) {
    return throwInvalidChannel(
      interfacesWithName.length === 0
        ? `unknown interface ${name}`
        : `no ${family} addresses found on interface ${name}`,
    );
  }
  return toFoundInterface(match, port);
}

function toFoundInterface({ name, family, address }: NetworkInterface, port: number): FoundInterface {
  return { name, address: { family, address, port }, hostText: hostAddressText(address, name) };
}

function byPreference(a: NetworkInterface, b: NetworkInterface): number {
  return Number(a.isLoopback) - Number(b.isLoopback) || b.prefixLength - a.prefixLength;
}

function parsePort(digits: string | undefined, text: string): number {
  const port = Number(digits ?? '0');
  return port <= PORT_MAX
    ? port
    : throwInvalidChannel(withFields`port out of range, must be at most ${PORT_MAX}: interface=${text}`);
}
