// SPDX-License-Identifier: Apache-2.0
/**
 * Tests the kernel by sending datagrams over loopback when a transport is created. A sandbox may have a system call, but reject its use.
 */
import type { SocketAddress } from '../../../ports.ts';
import { type BatchDependencies, BatchSocket } from './batch-socket.ts';
import { UDP_GRO, UDP_SEGMENT } from './linux-constants.ts';

const LOOPBACK: SocketAddress = { family: 'IPv4', address: '127.0.0.1', port: 0 };
/** At least two fit into one message. */
const SEGMENT_LENGTH_MAX = 32768;
/** Lengths of the test datagrams. */
const LENGTHS = Int32Array.of(64, 64, 32);
const TOTAL_LENGTH = 160;
const POLLS_MAX = 16;

/** @throws Error if the kernel does not support UDP_SEGMENT or UDP_GRO. */
export function probeOffload({
  native,
  opener,
}: BatchDependencies): Pick<BatchDependencies, 'segmentLengthMax' | 'isCoalescing'> {
  const descriptor = opener.open({ bind: LOOPBACK }, false);
  try {
    const isCutting = opener.trySetUdpOption(descriptor, UDP_SEGMENT, SEGMENT_LENGTH_MAX);
    const isCoalescing = opener.trySetUdpOption(descriptor, UDP_GRO, 1);
    if (!isCutting && !isCoalescing) {
      throw new Error('the kernel does not support UDP_SEGMENT or UDP_GRO');
    }
    return { segmentLengthMax: isCutting ? SEGMENT_LENGTH_MAX : 0, isCoalescing };
  } finally {
    native.close(descriptor);
  }
}

/** Sends and receives datagrams. @throws Error unless all arrive as they were sent. */
export function exchange(dependencies: BatchDependencies): void {
  const receiver = new BatchSocket({ bind: LOOPBACK, isBulkReceiver: true }, dependencies);
  const sender = new BatchSocket({ bind: LOOPBACK }, dependencies);
  try {
    const target = receiver.localAddress;
    const failure = receiver.error ?? sender.error;
    if (failure !== undefined || target === undefined) {
      throw failure ?? new Error('a socket has no address');
    }
    const sentCount = sender.sendRun(new Uint8Array(TOTAL_LENGTH), 0, LENGTHS, LENGTHS.length, target);
    const received: number[] = [];
    for (let i = 0; i < POLLS_MAX && received.length < sentCount; i++) {
      receiver.poll((_bytes, _offset, length) => received.push(length), 0, LENGTHS.length);
    }
    if (received.join() !== LENGTHS.join()) {
      throw new Error(
        `test datagrams did not arrive as they were sent: sent=${LENGTHS.join()} received=${received.join()}`,
      );
    }
  } finally {
    sender.close();
    receiver.close();
  }
}
