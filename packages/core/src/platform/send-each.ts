// SPDX-License-Identifier: Apache-2.0
/** Sends a batch of datagrams on a transport that sends them one by one. @hot */
import type { DatagramSocket, SocketAddress } from './platform.ts';

/** See `DatagramSocket.sendBatch`. */
export function sendEach(
  socket: Pick<DatagramSocket, 'send'>,
  source: Uint8Array,
  offset: number,
  lengths: Int32Array,
  count: number,
  target: SocketAddress | undefined,
): number {
  let datagramOffset = offset;
  for (let i = 0; i < count; i++) {
    const length = lengths[i] as number;
    if (!trySendOne(socket, source, datagramOffset, length, i > 0, target)) {
      return i;
    }
    datagramOffset += length;
  }
  return count;
}

/**
 * Sends one datagram of a batch, and returns whether the socket accepted it. As with `sendmmsg`, only the first
 * datagram's error is thrown. If a later datagram fails, the next call starts with it and throws then.
 */
function trySendOne(
  socket: Pick<DatagramSocket, 'send'>,
  source: Uint8Array,
  offset: number,
  length: number,
  isAfterFirst: boolean,
  target: SocketAddress | undefined,
): boolean {
  try {
    return socket.send(source, offset, length, target) === length;
  } catch (error) {
    if (isAfterFirst) {
      return false;
    }
    throw error;
  }
}
