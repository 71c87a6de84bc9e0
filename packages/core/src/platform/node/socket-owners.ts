// SPDX-License-Identifier: Apache-2.0
/** Asks Linux whose UDP socket would receive a datagram. The kernel looks it up in a hash table. See sock_diag(7). */

import type { SocketOwner, UdpPort } from '../platform.ts';
import { NativeBlock } from './datagram/native-block.ts';
import type { NativeSockets } from './native/native-sockets.ts';
import {
  AF_INET,
  AF_INET6,
  DATAGRAM_SOCKET,
  nativeSockets,
  Sockaddr,
  systemCallError,
} from './native/native-sockets.ts';
import { readSystemFile } from './system-file.ts';

const AF_NETLINK = 16;
const NETLINK_SOCK_DIAG = 4;
const SOCK_DIAG_BY_FAMILY = 20;
const NLM_F_REQUEST = 1;
const IPPROTO_UDP = 17;
const ENOENT = 2;
const LOOPBACK_INTERFACE = 1;
/** `struct nlmsghdr`, followed by `struct inet_diag_req_v2`. */
const Request = { LENGTH: 72, TYPE: 4, FLAGS: 6, FAMILY: 16, PROTOCOL: 17, INTERFACE: 60, COOKIE: 64 } as const;
const SOURCE = { PORT: 24, ADDRESS: 28 } as const;
const TARGET = { PORT: 26, ADDRESS: 44 } as const;
/** `struct nlmsghdr`, followed by `struct inet_diag_msg` or by a negative errno. The kernel cuts off the rest. */
const Reply = { LENGTH: 88, TYPE: 4, ERROR: 16, USER_ID: 80 } as const;
const DEFAULT_OVERFLOW_USER_ID = 65534;

let scratch: NativeBlock | undefined;
let hasFoundSocket = false;
let ambiguousUserId: number | undefined;

/** Implements `Host.socketOwner`. */
export function socketOwner(source: UdpPort, target: UdpPort): SocketOwner | undefined {
  const native = nativeSockets();
  if (native instanceof Error) {
    throw native;
  }
  scratch ??= new NativeBlock(native, Reply.LENGTH);
  const userId = queryUserId(native, scratch, source, target);
  // A kernel without the module reports every port as free.
  hasFoundSocket ||= userId !== undefined || findsNewSocket(native, scratch);
  if (!hasFoundSocket) {
    throw new Error('the kernel lacks the module udp_diag');
  }
  ambiguousUserId ??= findAmbiguousUserId(readSystemFile);
  return userId === undefined ? undefined : ownerOf(userId, process.geteuid?.() ?? 0, ambiguousUserId);
}

/** @throws Error if the id stands for this user and for others. */
export function ownerOf(userId: number, ownUserId: number, ambiguousId: number): SocketOwner {
  if (userId === ownUserId && userId === ambiguousId) {
    throw new Error(`this process has the id ${userId}, which a user namespace also gives to all unmapped users`);
  }
  return { otherUserId: userId === ownUserId || userId === 0 ? undefined : userId };
}

/** Returns the id that unmapped users get in this user namespace, or -1 if it is known to map all users. */
export function findAmbiguousUserId(read: (path: string) => string | undefined): number {
  return /^\s*0\s+0\s+4294967295\s*$/.test(read('/proc/self/uid_map') ?? '')
    ? -1
    : Number(read('/proc/sys/kernel/overflowuid') ?? DEFAULT_OVERFLOW_USER_ID);
}

function queryUserId(native: NativeSockets, block: NativeBlock, source: UdpPort, target: UdpPort): number | undefined {
  const family = target.address.includes(':') ? AF_INET6 : AF_INET;
  block.bytes.fill(0).fill(0xff, Request.COOKIE, Request.LENGTH); // this cookie matches any socket
  block.putInt32(0, Request.LENGTH);
  block.putUint16(Request.TYPE, SOCK_DIAG_BY_FAMILY);
  block.putUint16(Request.FLAGS, NLM_F_REQUEST);
  block.bytes[Request.FAMILY] = family;
  block.bytes[Request.PROTOCOL] = IPPROTO_UDP;
  block.putInt32(Request.INTERFACE, LOOPBACK_INTERFACE);
  for (const [offsets, { address, port }] of [
    [SOURCE, source],
    [TARGET, target],
  ] as const) {
    block.putUint16BigEndian(offsets.PORT, port);
    if (native.inetPton(family, address.replace(/%.*/, ''), block.address + offsets.ADDRESS) !== 1) {
      return undefined; // no datagram goes from one family to the other
    }
  }
  const descriptor = checked(native, 'socket', native.socket(AF_NETLINK, DATAGRAM_SOCKET, NETLINK_SOCK_DIAG));
  try {
    checked(native, 'send', native.send(descriptor, block.address, Request.LENGTH, 0));
    checked(native, 'recv', native.recv(descriptor, block.address, Reply.LENGTH, 0)); // the kernel replies in `send`
  } finally {
    native.close(descriptor);
  }
  if (block.getUint16(Reply.TYPE) === SOCK_DIAG_BY_FAMILY) {
    return block.getInt32(Reply.USER_ID) >>> 0;
  }
  const errno = -block.getInt32(Reply.ERROR);
  if (errno !== ENOENT) {
    throw systemCallError('sock_diag', errno, 'the kernel rejected the query');
  }
  return undefined;
}

function findsNewSocket(native: NativeSockets, block: NativeBlock): boolean {
  const descriptor = checked(native, 'socket', native.socket(AF_INET, DATAGRAM_SOCKET, 0));
  try {
    block.bytes.fill(0).set([127, 0, 0, 1], Sockaddr.IPV4_ADDRESS);
    block.putUint16(Sockaddr.FAMILY, AF_INET);
    block.putInt32(Sockaddr.LENGTH, Sockaddr.IPV4_LENGTH);
    checked(native, 'bind', native.bind(descriptor, block.address, Sockaddr.IPV4_LENGTH));
    checked(native, 'getsockname', native.getsockname(descriptor, block.address, block.address + Sockaddr.LENGTH));
    const self = { address: '127.0.0.1', port: block.getUint16BigEndian(Sockaddr.PORT) };
    return queryUserId(native, block, self, self) !== undefined;
  } finally {
    native.close(descriptor);
  }
}

function checked(native: NativeSockets, syscall: string, result: number): number {
  if (result < 0) {
    throw systemCallError(syscall, native.errno(), 'a query through AF_NETLINK');
  }
  return result;
}
