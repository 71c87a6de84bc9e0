// SPDX-License-Identifier: Apache-2.0
/** Converts socket addresses between strings and sockaddr records, with functions of the C library. */
import type { NetworkInterface, SocketAddress } from '../../platform.ts';
import type { NativeSockets } from '../native/native-sockets.ts';
import { AF_INET, AF_INET6, Sockaddr } from '../native/native-sockets.ts';
import type { NativeBlock } from './native-block.ts';

/** The buffer length for an address as text. It must be at least INET6_ADDRSTRLEN. */
export const ADDRESS_TEXT_LENGTH = 64;

/** Lists the network interfaces. They are needed to convert the scope of an IPv6 address between name and index. */
export type ListInterfaces = () => readonly Pick<NetworkInterface, 'name' | 'index' | 'address'>[];

export class SockaddrCodec {
  readonly #native: NativeSockets;
  readonly #listInterfaces: ListInterfaces;

  constructor(native: NativeSockets, listInterfaces: ListInterfaces) {
    this.#native = native;
    this.#listInterfaces = listInterfaces;
  }

  /**
   * Writes an address as a `sockaddr` record.
   *
   * @returns number of bytes written.
   * @throws Error unless `address` is a numeric address of the given `family`.
   */
  encode(block: NativeBlock, offset: number, { family, address, port }: SocketAddress): number {
    const [text, scope] = address.split('%') as [string, string?];
    const isIPv6 = family === 'IPv6';
    block.bytes.fill(0, offset, offset + Sockaddr.LENGTH);
    block.putUint16(offset + Sockaddr.FAMILY, isIPv6 ? AF_INET6 : AF_INET);
    block.putUint16BigEndian(offset + Sockaddr.PORT, port);
    const at = offset + (isIPv6 ? Sockaddr.IPV6_ADDRESS : Sockaddr.IPV4_ADDRESS);
    this.encodeAddress(block, at, family, text);
    if (isIPv6 && scope !== undefined) {
      block.putInt32(offset + Sockaddr.IPV6_SCOPE, this.interfaceIndex(scope));
    }
    return isIPv6 ? Sockaddr.IPV6_LENGTH : Sockaddr.IPV4_LENGTH;
  }

  /** Writes only the IP address (4 or 16 bytes), without the rest of the `sockaddr` record. */
  encodeAddress(block: NativeBlock, offset: number, family: SocketAddress['family'], text: string): void {
    if (this.#native.inetPton(family === 'IPv6' ? AF_INET6 : AF_INET, text, block.address + offset) !== 1) {
      throw Object.assign(new Error(`EINVAL: not a numeric ${family} address: ${text}`), { code: 'EINVAL' });
    }
  }

  /** Reads the IP address from a `sockaddr` record. @param scratch a buffer of `ADDRESS_TEXT_LENGTH` bytes. */
  decodeAddress(block: NativeBlock, offset: number, scratch: NativeBlock): string {
    const family = block.getUint16(offset + Sockaddr.FAMILY);
    const at = offset + (family === AF_INET6 ? Sockaddr.IPV6_ADDRESS : Sockaddr.IPV4_ADDRESS);
    const text = this.#native.inetNtop(family, block.address + at, scratch.address, ADDRESS_TEXT_LENGTH) ?? '';
    const scope = family === AF_INET6 ? block.getInt32(offset + Sockaddr.IPV6_SCOPE) : 0;
    return scope === 0 ? text : `${text}%${this.#interfaceName(scope)}`;
  }

  decode(block: NativeBlock, offset: number, scratch: NativeBlock): SocketAddress {
    return {
      family: block.getUint16(offset + Sockaddr.FAMILY) === AF_INET6 ? 'IPv6' : 'IPv4',
      address: this.decodeAddress(block, offset, scratch),
      port: block.getUint16BigEndian(offset + Sockaddr.PORT),
    };
  }

  /** Returns an interface's index. `scope` is its name, or its index as a string. @throws Error ENODEV. */
  interfaceIndex(scope: string): number {
    const index = this.#listInterfaces().find(({ name }) => name === scope)?.index ?? Number(scope);
    if (!Number.isInteger(index)) {
      throw Object.assign(new Error(`ENODEV: no such interface: ${scope}`), { code: 'ENODEV' });
    }
    return index;
  }

  /**
   * Returns the index of an interface. The interface is found by `scope`, which is a name or an index, or else by
   * `address`. The result is 0 for the wildcard address, which lets the system select an interface.
   */
  indexOfInterface(scope: string | undefined, address: string): number {
    if (scope !== undefined) {
      return this.interfaceIndex(scope);
    }
    return this.#listInterfaces().find((candidate) => candidate.address === address)?.index ?? 0;
  }

  #interfaceName(scope: number): string {
    return this.#listInterfaces().find(({ index }) => index === scope)?.name ?? String(scope);
  }
}
