// SPDX-License-Identifier: Apache-2.0
/** Opens and configures sockets. */
import { isLoopback } from '@aeron/base/internal';
import type { DatagramOptions, SocketAddress } from '../../platform.ts';
import * as linux from '../native/native-sockets.ts';
import { type NativeSockets, systemCallError } from '../native/native-sockets.ts';
import { NativeBlock } from './native-block.ts';
import { type MulticastCalls, rejoinGroup } from './rejoin-group.ts';
import type { SockaddrCodec } from './sockaddr-codec.ts';

type Multicast = NonNullable<DatagramOptions['multicast']>;

/** Length of the scratch buffer for socket options and addresses. */
const SCRATCH_LENGTH = 128;
const SECOND_ARG_OFFSET = 64;
const INT_LENGTH = 4;
const IPV4_LENGTH = 4;
const IPV6_LENGTH = 16;
const IPV4_AND_UDP_HEADER_LENGTH = 28;
const IPV6_AND_UDP_HEADER_LENGTH = 48;
/**
 * A larger MTU to another host belongs to a network stack in user space, such as that of a rootless container. Its host
 * sends each datagram again and fragments it, so probes can't find the real MTU.
 */
const MAX_PHYSICAL_MTU = 16 * 1024;
const ETHERNET_MTU = 1500;

/** Opens and configures UDP sockets. Each thread has one instance. */
export class SocketOpener {
  readonly #native: NativeSockets;
  readonly #codec: SockaddrCodec;
  readonly #scratch: NativeBlock;

  constructor(native: NativeSockets, codec: SockaddrCodec) {
    this.#native = native;
    this.#codec = codec;
    this.#scratch = new NativeBlock(native, SCRATCH_LENGTH);
  }

  /**
   * Opens, configures and binds a socket, and connects it if requested.
   *
   * @param isCoalescing whether the kernel should coalesce received datagrams (UDP_GRO), if it can.
   * @returns the descriptor.
   * @throws Error with `code`, after closing the socket.
   */
  open(options: DatagramOptions, isCoalescing: boolean): number {
    const { bind, multicast } = options;
    const family = bind.family === 'IPv6' ? linux.AF_INET6 : linux.AF_INET;
    const descriptor = this.#requireSuccess(
      'socket',
      this.#native.socket(family, linux.DATAGRAM_SOCKET, 0),
      bind.family,
    );
    try {
      this.#setCommonOptions(descriptor, options, isCoalescing);
      this.#callWithSockaddr(descriptor, 'bind', bind);
      if (multicast !== undefined) {
        this.#join(descriptor, bind, multicast);
      }
      if (options.connect !== undefined) {
        this.connect(descriptor, options.connect);
      }
      return descriptor;
    } catch (error) {
      this.#native.close(descriptor);
      throw error;
    }
  }

  /** Connects or reconnects the socket. Its local address and port stay the same. */
  connect(descriptor: number, target: SocketAddress): void {
    this.#callWithSockaddr(descriptor, 'connect', target);
  }

  /** Makes a socket forget its source address. Linux then also frees a port that it chose, so that is bound again. */
  disconnect(descriptor: number, bind: SocketAddress): void {
    this.#scratch.putInt32(0, 0); // the family AF_UNSPEC
    this.#native.connect(descriptor, this.#scratch.address, linux.Sockaddr.IPV4_LENGTH);
    if (this.localAddress(descriptor).port === 0) {
      this.#callWithSockaddr(descriptor, 'bind', bind);
    }
  }

  /** See `DatagramSocket.rejoin`. */
  rejoin(descriptor: number, { bind, multicast }: DatagramOptions): boolean {
    return multicast !== undefined && rejoinGroup(this.#multicastCalls(descriptor, bind, multicast));
  }

  /** Tries to set a UDP option, and returns whether the kernel supports the option. */
  trySetUdpOption(descriptor: number, option: number, value: number): boolean {
    this.#scratch.putInt32(0, value);
    return this.#native.setsockopt(descriptor, linux.SOL_UDP, option, this.#scratch.address, INT_LENGTH) === 0;
  }

  localAddress(descriptor: number): SocketAddress {
    const { address } = this.#scratch;
    this.#scratch.putInt32(SECOND_ARG_OFFSET, linux.Sockaddr.LENGTH);
    this.#requireSuccess(
      'getsockname',
      this.#native.getsockname(descriptor, address, address + SECOND_ARG_OFFSET),
      'own address',
    );
    return this.#codec.decode(this.#scratch, 0, new NativeBlock(this.#native, SCRATCH_LENGTH));
  }

  /** Returns the length of a socket buffer. @param option SO_RCVBUF or SO_SNDBUF. */
  bufferLength(descriptor: number, option: number): number {
    return this.#getIntOption(descriptor, linux.SOL_SOCKET, option);
  }

  /** See `DatagramSocket.maxLengthTo`. Only a connected socket has a route, so this opens one, which sends nothing. */
  maxLengthTo(local: SocketAddress, target: SocketAddress): number {
    let descriptor = -1;
    try {
      descriptor = this.open({ bind: { ...local, port: 0 }, connect: target }, false);
      const isIPv6 = local.family === 'IPv6';
      const mtu = isIPv6
        ? this.#getIntOption(descriptor, linux.IPPROTO_IPV6, linux.IPV6_MTU)
        : this.#getIntOption(descriptor, linux.IPPROTO_IP, linux.IP_MTU);
      const isPlausible =
        mtu <= MAX_PHYSICAL_MTU ||
        isLoopback(target.address) ||
        this.localAddress(descriptor).address === target.address;
      return (isPlausible ? mtu : ETHERNET_MTU) - (isIPv6 ? IPV6_AND_UDP_HEADER_LENGTH : IPV4_AND_UDP_HEADER_LENGTH);
    } catch {
      return 0; // Sending reports a missing route. In every other case, datagrams only stay small.
    } finally {
      if (descriptor >= 0) {
        this.#native.close(descriptor);
      }
    }
  }

  /** Sets how the socket treats datagrams above the path's MTU. @returns the previous mode. */
  swapMtuDiscoveryMode(descriptor: number, { family }: SocketAddress, mode: number): number {
    const [level, option] =
      family === 'IPv6' ? [linux.IPPROTO_IPV6, linux.IPV6_MTU_DISCOVER] : [linux.IPPROTO_IP, linux.IP_MTU_DISCOVER];
    const previousMode = this.#getIntOption(descriptor, level, option);
    this.#setIntOption(descriptor, level, option, mode);
    return previousMode;
  }

  #getIntOption(descriptor: number, level: number, option: number): number {
    const { address } = this.#scratch;
    this.#scratch.putInt32(SECOND_ARG_OFFSET, INT_LENGTH);
    const result = this.#native.getsockopt(descriptor, level, option, address, address + SECOND_ARG_OFFSET);
    this.#requireSuccess('getsockopt', result, `option=${option}`);
    return this.#scratch.getInt32(0);
  }

  #setCommonOptions(descriptor: number, options: DatagramOptions, isCoalescing: boolean): void {
    const { reuseAddress, receiveBufferLength = 0, sendBufferLength = 0, bind } = options;
    if (reuseAddress) {
      this.#setIntOption(descriptor, linux.SOL_SOCKET, linux.SO_REUSEADDR, 1);
    }
    if (receiveBufferLength > 0) {
      this.#setIntOption(descriptor, linux.SOL_SOCKET, linux.SO_RCVBUF, receiveBufferLength);
    }
    if (sendBufferLength > 0) {
      this.#setIntOption(descriptor, linux.SOL_SOCKET, linux.SO_SNDBUF, sendBufferLength);
    }
    if (options.tos !== undefined) {
      const [level, option] =
        bind.family === 'IPv6' ? [linux.IPPROTO_IPV6, linux.IPV6_TCLASS] : [linux.IPPROTO_IP, linux.IP_TOS];
      this.#setIntOption(descriptor, level, option, options.tos);
    }
    if (isCoalescing) {
      this.trySetUdpOption(descriptor, linux.UDP_GRO, 1);
    }
    // Switches MULTICAST_ALL off. Otherwise a socket on the wildcard address would receive the datagrams of all groups
    // that any socket of this machine has joined. Kernels before 4.20 do not have this option for IPv6.
    this.#scratch.putInt32(0, 0);
    const [level, option] =
      bind.family === 'IPv6'
        ? [linux.IPPROTO_IPV6, linux.IPV6_MULTICAST_ALL]
        : [linux.IPPROTO_IP, linux.IP_MULTICAST_ALL];
    this.#native.setsockopt(descriptor, level, option, this.#scratch.address, INT_LENGTH);
  }

  #join(descriptor: number, bind: SocketAddress, multicast: Multicast): void {
    const { ttl, loopback } = multicast;
    const { select, join } = this.#multicastCalls(descriptor, bind, multicast);
    const [level, ttlOption, loopOption] =
      bind.family === 'IPv6'
        ? [linux.IPPROTO_IPV6, linux.IPV6_MULTICAST_HOPS, linux.IPV6_MULTICAST_LOOP]
        : [linux.IPPROTO_IP, linux.IP_MULTICAST_TTL, linux.IP_MULTICAST_LOOP];
    select();
    join?.();
    if (ttl !== undefined) {
      this.#setIntOption(descriptor, level, ttlOption, ttl);
    }
    if (loopback !== undefined) {
      this.#setIntOption(descriptor, level, loopOption, loopback ? 1 : 0);
    }
  }

  #multicastCalls(descriptor: number, { family }: SocketAddress, multicast: Multicast): MulticastCalls {
    return family === 'IPv6' ? this.#callsForIPv6(descriptor, multicast) : this.#callsForIPv4(descriptor, multicast);
  }

  #callsForIPv4(descriptor: number, { group, interfaceAddress }: Multicast): MulticastCalls {
    // Builds a `struct ip_mreqn`: the group address, the interface address and the interface index.
    const call = (option: number, groupAddress: string) => (): void => {
      this.#scratch.bytes.fill(0, 0, 3 * IPV4_LENGTH);
      this.#codec.encodeAddress(this.#scratch, 0, 'IPv4', groupAddress);
      this.#codec.encodeAddress(this.#scratch, IPV4_LENGTH, 'IPv4', interfaceAddress);
      const details = `${group === undefined ? '' : `group=${group.address} `}interface=${interfaceAddress}`;
      this.#setOptionFromScratch(descriptor, linux.IPPROTO_IP, option, 3 * IPV4_LENGTH, details);
    };
    return {
      select: call(linux.IP_MULTICAST_IF, '0.0.0.0'),
      join: group && call(linux.IP_ADD_MEMBERSHIP, group.address),
      leave: call(linux.IP_DROP_MEMBERSHIP, group?.address ?? '0.0.0.0'),
    };
  }

  #callsForIPv6(descriptor: number, { group, interfaceAddress, interfaceName }: Multicast): MulticastCalls {
    const [address, scope] = interfaceAddress.split('%') as [string, string?];
    let index = 0;
    // Builds a `struct ipv6_mreq`: the group address and the interface index.
    const call = (option: number) => (): void => {
      this.#codec.encodeAddress(this.#scratch, 0, 'IPv6', group?.address.split('%', 1)[0] ?? '');
      this.#scratch.putInt32(IPV6_LENGTH, index);
      const details = `group=${group?.address} interface=${interfaceAddress}`;
      this.#setOptionFromScratch(descriptor, linux.IPPROTO_IPV6, option, IPV6_LENGTH + INT_LENGTH, details);
    };
    return {
      select: () => {
        index = this.#codec.indexOfInterface(interfaceName ?? scope, address);
        this.#setIntOption(descriptor, linux.IPPROTO_IPV6, linux.IPV6_MULTICAST_IF, index);
      },
      join: group && call(linux.IPV6_JOIN_GROUP),
      leave: call(linux.IPV6_LEAVE_GROUP),
    };
  }

  #callWithSockaddr(descriptor: number, call: 'bind' | 'connect', address: SocketAddress): void {
    const length = this.#codec.encode(this.#scratch, 0, address);
    const result = this.#native[call](descriptor, this.#scratch.address, length);
    this.#requireSuccess(call, result, `${address.address}:${address.port}`);
  }

  #setIntOption(descriptor: number, level: number, option: number, value: number): void {
    this.#scratch.putInt32(SECOND_ARG_OFFSET, value);
    const result = this.#native.setsockopt(
      descriptor,
      level,
      option,
      this.#scratch.address + SECOND_ARG_OFFSET,
      INT_LENGTH,
    );
    this.#requireSuccess('setsockopt', result, `level=${level} option=${option} value=${value}`);
  }

  #setOptionFromScratch(descriptor: number, level: number, option: number, length: number, details: string): void {
    const result = this.#native.setsockopt(descriptor, level, option, this.#scratch.address, length);
    this.#requireSuccess('setsockopt', result, details);
  }

  #requireSuccess(call: string, result: number, details: string): number {
    if (result < 0) {
      throw systemCallError(call, this.#native.errno(), details);
    }
    return result;
  }
}
