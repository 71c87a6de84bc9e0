// SPDX-License-Identifier: Apache-2.0
/** Asks Linux how many segments a TCP socket has received. Node does not expose segments without data, such as ACKs. */
import { NativeBlock } from './datagram/native-block.ts';
import { nativeSockets } from './native/native-sockets.ts';

const IPPROTO_TCP = 6;
const TCP_INFO = 11;
/** The offset of `tcpi_segs_in` in `struct tcp_info`, and the length of the struct up to the end of that field. */
const SEGMENTS_IN_OFFSET = 140;
const TCP_INFO_LENGTH = 144;

let scratch: NativeBlock | undefined;

/**
 * Returns the number of TCP segments that a Node TCP or TLS socket has received.
 *
 * @returns a count that wraps around, or undefined if this system does not report it.
 */
export function receivedSegmentCount(socket: object): number | undefined {
  const native = nativeSockets();
  const descriptor: unknown = Reflect.get(socket, '_handle')?.fd;
  if (native instanceof Error || typeof descriptor !== 'number') {
    return undefined;
  }
  scratch ??= new NativeBlock(native, TCP_INFO_LENGTH + Int32Array.BYTES_PER_ELEMENT);
  scratch.putInt32(TCP_INFO_LENGTH, TCP_INFO_LENGTH);
  const result = native.getsockopt(
    descriptor,
    IPPROTO_TCP,
    TCP_INFO,
    scratch.address,
    scratch.address + TCP_INFO_LENGTH,
  );
  const hasSegmentCount = result === 0 && scratch.getInt32(TCP_INFO_LENGTH) === TCP_INFO_LENGTH;
  // Sandboxes that imitate Linux leave the field at 0.
  return (hasSegmentCount && scratch.getInt32(SEGMENTS_IN_OFFSET)) || undefined;
}
