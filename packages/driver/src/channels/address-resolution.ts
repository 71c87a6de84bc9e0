// SPDX-License-Identifier: Apache-2.0
/** Parses `host:port`, and resolves it to a socket address. */
import { PORT_MAX, type SocketAddress, withFields } from '@aeron/core/internal';
import { throwInvalidChannel } from './control-protocol-error.ts';
import { needsScope } from './ip-addresses.ts';
import type { NameParameter, NameResolution, NameResolver } from './name-resolver.ts';

/** A request to resolve `host:port` to a socket address. */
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
    const shouldAppendScope = scope !== undefined && !address.includes('%') && needsScope(address);
    return { family, address: shouldAppendScope ? `${address}%${scope}` : address, port };
  }
}

/** The parts of `host:port`, `ip:port` or `[ip6%scope]:port`, before name resolution. */
export interface HostAndPort {
  /** A name, or a numeric address without brackets and scope. */
  readonly host: string;
  /** The interface of a link-local IPv6 address. */
  readonly scope: string | undefined;
  readonly port: number;
}

const NAME_AND_PORT = /^(?<host>[^:]*):(?<digits>\d+)$/;
const IPV6_AND_PORT = /^\[(?<host>[:0-9a-fA-F]*)(?:%(?<scope>[\w.~-]*))?\]:(?<digits>\d+)$/;

/**
 * Parses `host:port`. @throws AeronError INVALID_URI if it is malformed or has no port.
 * @source aeron-driver/SocketAddressParser
 */
export function parseHostAndPort(text: string): HostAndPort {
  if (text === '') {
    return throwInvalidChannel('address must not be empty');
  }
  const parts = (NAME_AND_PORT.exec(text) ?? IPV6_AND_PORT.exec(text))?.groups;
  const { host = '', scope, digits } = parts ?? throwInvalidChannel(invalidFormatMessage(text));
  const port = Number(digits);
  if (port > PORT_MAX) {
    throwInvalidChannel(withFields`port out of range, must be at most ${PORT_MAX}: port=${digits} address=${text}`);
  }
  return { host, scope: scope || undefined, port };
}

function invalidFormatMessage(text: string): string {
  const hasNoPort = !text.includes(':') || text.endsWith(':');
  if (hasNoPort ? text.startsWith('[') : /^\[.*\]$/.test(text)) {
    return `[address]:port is required for ipv6: ${text}`;
  }
  return hasNoPort ? `address:port is required for ipv4: ${text}` : `invalid format, must be host:port: ${text}`;
}
