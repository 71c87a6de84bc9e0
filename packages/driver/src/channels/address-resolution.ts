// SPDX-License-Identifier: Apache-2.0
/** Parses `host:port`, and resolves it to a socket address. */
import { PORT_MAX, type SocketAddress, withFields } from '@aeron/core/internal';
import { throwInvalidChannel } from './control-protocol-error.ts';
import { needsScope } from './ip-addresses.ts';
import type { NameParameter, NameResolution, NameResolver } from './name-resolver.ts';

// A request to resolve `host:port` to a socket address.

export interface AddressRequest {
  /** `host:port`, or a name that the resolver replaces with a `host:port`. */
  readonly text: string;
  readonly parameter: NameParameter;
  readonly isReResolution: boolean;
}

/** @source aeron-driver/SocketAddressParser */
export class AddressResolution {
  readonly request: AddressRequest;
  /** The host and port to resolve, after any substitution by the resolver's `lookup`. */
  readonly target: HostAndPort;
  readonly #resolution: NameResolution;

  /** @throws AeronError INVALID_URI for a malformed address. */
  constructor(request: AddressRequest, resolver: NameResolver) {
    const { text, parameter, isReResolution } = request;
    this.request = request;
    this.target = parseHostAndPort(resolver.lookup(text, parameter, isReResolution));
    this.#resolution = resolver.resolve(this.target.host, parameter, isReResolution);
  }

  /** Polls the resolution. Returns undefined if the host has no address. */
  step(): 'pending' | SocketAddress | undefined {
    const resolved = this.#resolution.poll();
    if (resolved === 'pending' || resolved === undefined) {
      return resolved;
    }
    const { scope, port } = this.target;
    const { family, address } = resolved;
    const isScoped = scope !== undefined && !address.includes('%') && needsScope(address);
    return { family, address: isScoped ? `${address}%${scope}` : address, port };
  }
}

// The parts of `host:port`, `ip:port` or `[ip6%scope]:port`, before name resolution.

export interface HostAndPort {
  /** A name, or a numeric address without brackets and scope. */
  readonly host: string;
  /** The interface of a link-local IPv6 address. */
  readonly scope: string | undefined;
  readonly port: number;
}

const NAME_AND_PORT = /^([^:]*):(\d+)$/;
const IPV6_AND_PORT = /^\[([:0-9a-fA-F]*)(?:%([\w.~-]*))?\]:(\d+)$/;

/**
 * Parses `host:port`. @throws AeronError INVALID_URI if it is malformed or has no port.
 * @source aeron-driver/SocketAddressParser
 */
export function parseHostAndPort(text: string): HostAndPort {
  if (text === '') {
    return throwInvalidChannel('address must not be empty');
  }
  const named = NAME_AND_PORT.exec(text);
  if (named !== null) {
    return { host: named[1] ?? '', scope: undefined, port: parsePort(named[2] ?? '', text) };
  }
  const numeric = IPV6_AND_PORT.exec(text);
  if (numeric !== null) {
    const scope = numeric[2] === '' ? undefined : numeric[2];
    return { host: numeric[1] ?? '', scope, port: parsePort(numeric[3] ?? '', text) };
  }
  return throwInvalidChannel(invalidFormat(text));
}

function parsePort(digits: string, text: string): number {
  const port = Number(digits);
  return port <= PORT_MAX
    ? port
    : throwInvalidChannel(withFields`port out of range, must be at most ${PORT_MAX}: port=${digits} address=${text}`);
}

function invalidFormat(text: string): string {
  if (!text.includes(':') || text.endsWith(':')) {
    return text.startsWith('[')
      ? `[address]:port is required for ipv6: ${text}`
      : `address:port is required for ipv4: ${text}`;
  }
  return /^\[.*\]$/.test(text)
    ? `[address]:port is required for ipv6: ${text}`
    : `invalid format, must be host:port: ${text}`;
}
