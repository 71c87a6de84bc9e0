// SPDX-License-Identifier: Apache-2.0
/**
 * The datagram transport for Linux. It sends and receives several datagrams per system call, without copying them. Each
 * thread has its own instance, whose memory and descriptor are released when the thread exits.
 */
import { AeronError, withFields } from '@aeron/base/internal';
import type {
  DatagramOptions,
  DatagramSocket,
  Datagrams,
  NetworkInterface,
  SocketAddress,
  SocketBufferLimits,
} from '../../platform.ts';
import { eventLoop } from '../native/event-loop.ts';
import { MemoryAddresses } from '../native/memory-addresses.ts';
import { type NativeSockets, nativeSockets, UDP_GRO, UDP_SEGMENT } from '../native/native-sockets.ts';
import { SockaddrCache, SourceAddressCache } from './address-caches.ts';
import { type BatchDependencies, BatchSocket } from './batch-socket.ts';
import { probeBufferLimits } from './buffer-limits.ts';
import { listInterfaces } from './interfaces.ts';
import { ReceiveBatch } from './receive-batch.ts';
import { SendBatch } from './send-batch.ts';
import { SockaddrCodec } from './sockaddr-codec.ts';
import { SocketOpener } from './socket-opener.ts';
import { SocketSelector } from './socket-selector.ts';

/** `batch` uses plain system calls. With `offload`, the kernel also segments and coalesces datagrams. */
export type BatchTransportKind = 'batch' | 'offload';

/** Options with which tests replace system calls, to simulate other kernels. */
export interface BatchTransportOptions {
  readonly native?: NativeSockets | Error;
}

/** @source aeron-driver/UdpChannelTransport */
export class BatchTransport implements Datagrams {
  readonly name: BatchTransportKind;
  readonly readiness: SocketSelector;
  readonly scan: () => void;
  readonly watch: Datagrams['watch'];
  readonly #dependencies: BatchDependencies;

  /** @throws AeronError CONFIGURATION if the system calls or the offload can't be used. */
  constructor(kind: BatchTransportKind, options: BatchTransportOptions = {}) {
    const native = options.native ?? nativeSockets();
    if (native instanceof Error) {
      throw unavailableError(kind, native.message, native);
    }
    const dependencies = createDependencies(native);
    this.readiness = dependencies.readiness;
    this.scan = dependencies.readiness.scan;
    const watch = eventLoop()?.watch;
    this.watch = watch && ((listener) => this.readiness.lend((descriptor) => watch(descriptor, listener)));
    try {
      this.name = kind;
      this.#dependencies = kind === 'offload' ? { ...dependencies, ...probeOffload(dependencies) } : dependencies;
      selfTest(this.#dependencies);
    } catch (cause) {
      throw unavailableError(kind, (cause as Error).message, cause);
    }
  }

  open(options: DatagramOptions): DatagramSocket {
    return new BatchSocket(options, this.#dependencies);
  }

  interfaces(): readonly NetworkInterface[] {
    return listInterfaces();
  }

  bufferLimits(): Promise<SocketBufferLimits> {
    return probeBufferLimits();
  }

  readonly wait = (timeoutNs: number): void => {
    this.#dependencies.readiness.wait(timeoutNs);
  };
}

/** Creates the objects that the sockets of a thread share, with offload switched off. */
function createDependencies(native: NativeSockets): BatchDependencies {
  const codec = new SockaddrCodec(native, listInterfaces);
  return {
    native,
    opener: new SocketOpener(native, codec),
    targets: new SockaddrCache(native, codec),
    addresses: new MemoryAddresses(native),
    receiveBatch: new ReceiveBatch(native, new SourceAddressCache(native, codec)),
    sendBatch: new SendBatch(native),
    readiness: new SocketSelector(native),
    segmentLengthMax: 0,
    isCoalescing: false,
  };
}

function unavailableError(kind: BatchTransportKind, reason: string, cause: unknown): AeronError {
  return new AeronError('CONFIGURATION', withFields`datagram transport is unavailable: transport=${kind}: ${reason}`, {
    cause,
  });
}

// Tests the kernel by sending datagrams over loopback when a transport is created. The test is needed because a sandbox
// may forbid a system call even though the call exists.

const LOOPBACK: SocketAddress = { family: 'IPv4', address: '127.0.0.1', port: 0 };
/** The maximum segment length for UDP_SEGMENT: half of 64 KiB, because a message needs at least two segments. */
const SEGMENT_LENGTH_MAX = 32768;
const TEST_DATAGRAM_LENGTHS = Int32Array.of(64, 64, 32);
const TEST_TOTAL_LENGTH = 160;
const MAX_SELF_TEST_POLLS = 16;

/** Detects support for UDP_SEGMENT and UDP_GRO. @throws Error if the kernel supports neither. */
function probeOffload({
  native,
  opener,
}: BatchDependencies): Pick<BatchDependencies, 'segmentLengthMax' | 'isCoalescing'> {
  const descriptor = opener.open({ bind: LOOPBACK }, false);
  try {
    const supportsSegmentation = opener.trySetUdpOption(descriptor, UDP_SEGMENT, SEGMENT_LENGTH_MAX);
    const isCoalescing = opener.trySetUdpOption(descriptor, UDP_GRO, 1);
    if (!supportsSegmentation && !isCoalescing) {
      throw new Error('the kernel does not support UDP_SEGMENT or UDP_GRO');
    }
    return { segmentLengthMax: supportsSegmentation ? SEGMENT_LENGTH_MAX : 0, isCoalescing };
  } finally {
    native.close(descriptor);
  }
}

/** Self-test: sends datagrams over loopback. @throws Error unless all arrive with their original lengths. */
function selfTest(dependencies: BatchDependencies): void {
  const receiver = new BatchSocket({ bind: LOOPBACK, isBulkReceiver: true }, dependencies);
  const sender = new BatchSocket({ bind: LOOPBACK }, dependencies);
  try {
    const target = receiver.localAddress;
    const failure = receiver.error ?? sender.error;
    if (failure !== undefined || target === undefined) {
      throw failure ?? new Error('the receiving socket of the transport self-test has no local address');
    }
    const sentCount = sender.sendBatch(
      new Uint8Array(TEST_TOTAL_LENGTH),
      0,
      TEST_DATAGRAM_LENGTHS,
      TEST_DATAGRAM_LENGTHS.length,
      target,
    );
    const received: number[] = [];
    for (let i = 0; i < MAX_SELF_TEST_POLLS && received.length < sentCount; i++) {
      receiver.poll((_bytes, _offset, length) => received.push(length), 0, TEST_DATAGRAM_LENGTHS.length);
    }
    if (received.join() !== TEST_DATAGRAM_LENGTHS.join()) {
      throw new Error(
        `test datagrams did not arrive intact: sent=${TEST_DATAGRAM_LENGTHS.join()} received=${received.join()}`,
      );
    }
  } finally {
    sender.close();
    receiver.close();
  }
}
