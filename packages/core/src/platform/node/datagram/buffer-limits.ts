// SPDX-License-Identifier: Apache-2.0
/** Determines the operating system's limits for socket buffers, by setting buffer lengths on a test socket. */
import { createSocket, type Socket } from 'node:dgram';
import type { SocketBufferLimits } from '../../platform.ts';

const PROBE_BUFFER_BYTES = 0x7fffffff;
const UNKNOWN_LIMITS: SocketBufferLimits = { defaultReceive: 0, maxReceive: 0, defaultSend: 0, maxSend: 0 };

let runningProbe: Promise<SocketBufferLimits> | undefined;

/**
 * Returns the default and maximum buffer lengths, as the operating system reports them. Linux reports twice the
 * requested length.
 *
 * Concurrent calls share one socket. The result is not cached, because an operator may raise the limits at any time.
 */
export function probeBufferLimits(): Promise<SocketBufferLimits> {
  runningProbe ??= probe().finally(() => {
    runningProbe = undefined;
  });
  return runningProbe;
}

function probe(): Promise<SocketBufferLimits> {
  return new Promise((resolve) => {
    const socket = createSocket('udp4');
    const finish = (limits: SocketBufferLimits): void => {
      socket.close();
      resolve(limits);
    };
    socket.once('error', () => finish(UNKNOWN_LIMITS));
    socket.bind({ port: 0, address: '127.0.0.1', exclusive: true }, () => finish(measure(socket)));
  });
}

function measure(socket: Socket): SocketBufferLimits {
  const defaultReceive = socket.getRecvBufferSize();
  const defaultSend = socket.getSendBufferSize();
  return {
    defaultReceive,
    defaultSend,
    maxReceive: maxBufferLength(
      (length) => socket.setRecvBufferSize(length),
      () => socket.getRecvBufferSize(),
    ),
    maxSend: maxBufferLength(
      (length) => socket.setSendBufferSize(length),
      () => socket.getSendBufferSize(),
    ),
  };
}

/**
 * Finds the largest buffer length that the system grants. Linux accepts any length and caps it. BSD systems reject
 * lengths that are too large, so this function does a binary search.
 */
function maxBufferLength(set: (length: number) => void, get: () => number): number {
  let low = 1;
  let high = PROBE_BUFFER_BYTES;
  for (let length = high; low < high; length = low + Math.ceil((high - low) / 2)) {
    try {
      set(length);
      low = length;
    } catch {
      high = length - 1;
    }
  }
  return get();
}
