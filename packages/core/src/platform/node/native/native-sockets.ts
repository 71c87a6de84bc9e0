// SPDX-License-Identifier: Apache-2.0
/**
 * The functions of the C library for sockets, called through koffi. They are loaded on first use, in each thread.
 * Memory addresses are passed as numbers, which are exact because user space ends below 2^53. Frequently called
 * functions take typed arrays instead, because V8 would allocate a heap number for each address.
 */
import { getSystemErrorName } from 'node:util';
import { bindKoffi, type Koffi, lazyBinding } from './bind-koffi.ts';
import { cancelCloseAtThreadExit, closeAtThreadExit } from './thread-exit.ts';

/** Bindings of the C socket functions. A result of -1 means a failure: call `errno` directly afterwards. */
export interface NativeSockets {
  socket(family: number, type: number, protocol: number): number;
  close(descriptor: number): number;
  bind(descriptor: number, name: number, nameLength: number): number;
  connect(descriptor: number, name: number, nameLength: number): number;
  getsockname(descriptor: number, name: number, nameLength: number): number;
  setsockopt(descriptor: number, level: number, option: number, value: number, length: number): number;
  getsockopt(descriptor: number, level: number, option: number, value: number, length: number): number;
  send(descriptor: number, bytes: number, length: number, flags: number): number;
  recv(descriptor: number, bytes: number, length: number, flags: number): number;
  sendmmsg(descriptor: number, headers: Uint8Array, count: number, flags: number): number;
  recvmmsg(descriptor: number, headers: Uint8Array, count: number, flags: number, timespec: null): number;
  epollCreate(flags: number): number;
  epollControl(epoll: number, operation: number, descriptor: number, event: number): number;
  epollWait(epoll: number, events: Uint8Array, capacity: number, timeoutMs: number): number;
  schedYield(): number;
  ppoll(descriptors: Uint8Array, count: number, timespec: Uint8Array, signalMask: null): number;
  inetPton(family: number, text: string, target: number): number;
  inetNtop(family: number, source: number, target: number, length: number): string | null;
  /** The view's memory must not move. That is guaranteed for mapped memory, and for views of more than 64 bytes. */
  addressOf(memory: Uint8Array, value: number, length: number): number;
  errno(): number;
}

const SUPPORTED_ARCHITECTURES: ReadonlySet<string> = new Set(['x64', 'arm64']);

/** Returns the native socket functions, or an Error if they can't be used on this machine. */
export const nativeSockets = lazyBinding(load);

/** Returns the symbolic name of an errno value, such as `EINVAL` for 22. */
function errorName(errno: number): string {
  return errno === 0 ? 'no error' : getSystemErrorName(-errno);
}

/** Creates the error of a failed system call, with `code`, `errno` and `syscall` as in Node's errors. */
export function systemCallError(syscall: string, errno: number, details: string): Error {
  const code = errorName(errno);
  return Object.assign(new Error(`${code}: ${syscall} failed: ${details}`), { code, errno: -errno, syscall });
}

function load(): NativeSockets | Error {
  const { platform, arch } = process;
  if (platform !== 'linux' || !SUPPORTED_ARCHITECTURES.has(arch)) {
    return new Error(`the batch transport requires Linux on x64 or arm64: platform=${platform} arch=${arch}`);
  }
  return bindKoffi(bind);
}

/** Registers a new descriptor to be closed when its thread exits, as Node does with its own descriptors. */
function trackDescriptor(descriptor: number): number {
  if (descriptor >= 0) {
    closeAtThreadExit(descriptor);
  }
  return descriptor;
}

function bind(koffi: Koffi): NativeSockets {
  const library = koffi.load(null);
  const socket = library.func<NativeSockets['socket']>('int socket(int, int, int)');
  const close = library.func<NativeSockets['close']>('int close(int)');
  const epollCreate = library.func<NativeSockets['epollCreate']>('int epoll_create1(int)');
  return {
    socket: (family, type, protocol) => trackDescriptor(socket(family, type, protocol)),
    close: (descriptor) => {
      cancelCloseAtThreadExit(descriptor);
      return close(descriptor);
    },
    bind: library.func('int bind(int, uintptr_t, uint32_t)'),
    connect: library.func('int connect(int, uintptr_t, uint32_t)'),
    getsockname: library.func('int getsockname(int, uintptr_t, uintptr_t)'),
    setsockopt: library.func('int setsockopt(int, int, int, uintptr_t, uint32_t)'),
    getsockopt: library.func('int getsockopt(int, int, int, uintptr_t, uintptr_t)'),
    send: library.func('long send(int, uintptr_t, size_t, int)'),
    recv: library.func('long recv(int, uintptr_t, size_t, int)'),
    sendmmsg: library.func('int sendmmsg(int, void *, uint32_t, int)'),
    recvmmsg: library.func('int recvmmsg(int, void *, uint32_t, int, void *)'),
    epollCreate: (flags) => trackDescriptor(epollCreate(flags)),
    epollControl: library.func('int epoll_ctl(int, int, int, uintptr_t)'),
    epollWait: library.func('int epoll_wait(int, void *, int, int)'),
    schedYield: library.func('int sched_yield()'),
    ppoll: library.func('int ppoll(void *, size_t, void *, void *)'),
    inetPton: library.func('int inet_pton(int, const char *, uintptr_t)'),
    inetNtop: library.func('const char *inet_ntop(int, uintptr_t, uintptr_t, uint32_t)'),
    // `memset` with length 0 writes nothing, and returns the address of its argument.
    addressOf: library.func('uintptr_t memset(void *, int, size_t)'),
    errno: () => koffi.errno(),
  };
}

/** Constants and record layouts of the Linux socket interface. They are the same on x64 and arm64. */

export const AF_INET = 2;
export const AF_INET6 = 10;
/** SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC */
export const DATAGRAM_SOCKET = 2 | 0x800 | 0x80000;

export const SOL_SOCKET = 1;
export const SO_REUSEADDR = 2;
export const SO_SNDBUF = 7;
export const SO_RCVBUF = 8;

export const IPPROTO_IP = 0;
export const IP_MTU_DISCOVER = 10;
export const IP_MTU = 14;
/** Values of IP_MTU_DISCOVER and IPV6_MTU_DISCOVER: fragment what exceeds the route's MTU (the default), or never. */
export const PMTUDISC_DO = 2;
export const IP_MULTICAST_IF = 32;
export const IP_TOS = 1;
export const IP_MULTICAST_TTL = 33;
export const IP_MULTICAST_LOOP = 34;
export const IP_ADD_MEMBERSHIP = 35;
export const IP_DROP_MEMBERSHIP = 36;
export const IP_MULTICAST_ALL = 49;

export const IPPROTO_IPV6 = 41;
export const IPV6_MULTICAST_IF = 17;
export const IPV6_MULTICAST_HOPS = 18;
export const IPV6_MULTICAST_LOOP = 19;
export const IPV6_JOIN_GROUP = 20;
export const IPV6_LEAVE_GROUP = 21;
export const IPV6_MTU_DISCOVER = 23;
export const IPV6_MTU = 24;
export const IPV6_TCLASS = 67;
export const IPV6_MULTICAST_ALL = 29;

export const SOL_UDP = 17;
/** The socket option that makes the kernel split one sent message into datagrams of the given length. */
export const UDP_SEGMENT = 103;
/** UDP_GRO: makes the kernel coalesce received datagrams into one message, and report the length of each datagram. */
export const UDP_GRO = 104;
/** The maximum number of datagrams per message that every kernel with UDP_SEGMENT supports. */
export const UDP_SEGMENTS_MAX = 64;

/** MSG_DONTWAIT | MSG_NOSIGNAL */
export const SEND_FLAGS = 0x40 | 0x4000;
/** MSG_DONTWAIT */
export const RECEIVE_FLAGS = 0x40;

export const EPOLL_CTL_ADD = 1;
export const EPOLLIN = 1;
export const POLLIN = 1;

/**
 * `struct mmsghdr`: one message of sendmmsg or recvmmsg.
 *
 *     0 name*   8 name length   16 iovec*   24 iovec count   32 control*   40 control length
 *     48 flags   56 number of bytes
 */
export const MessageHeader = {
  LENGTH: 64,
  NAME: 0,
  NAME_LENGTH: 8,
  IOVEC: 16,
  IOVEC_COUNT: 24,
  CONTROL: 32,
  CONTROL_LENGTH: 40,
  FLAGS: 48,
  MSG_LEN: 56,
} as const;

/** `struct iovec`. */
export const Iovec = { LENGTH: 16, BASE: 0, BYTES: 8 } as const;

/** `struct cmsghdr`, followed by a value of at most 8 bytes. */
export const ControlMessage = { LENGTH: 24, BYTES: 0, LEVEL: 8, TYPE: 12, VALUE: 16 } as const;

/** `struct sockaddr_in` and `struct sockaddr_in6`. Ports are in network byte order. */
export const Sockaddr = {
  LENGTH: 32,
  IPV4_LENGTH: 16,
  IPV6_LENGTH: 28,
  FAMILY: 0,
  PORT: 2,
  IPV4_ADDRESS: 4,
  IPV6_ADDRESS: 8,
  IPV6_SCOPE: 24,
} as const;
