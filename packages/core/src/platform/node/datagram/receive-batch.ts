// SPDX-License-Identifier: Apache-2.0
/**
 * Receives several datagrams with one system call into preallocated memory, and passes each one to a handler in place.
 * All sockets of a thread share one instance, which holds no state between calls.
 *
 *     headers    [ name* iovec* control* ][ … ]   the pointers are written once; the kernel writes the lengths
 *     content    [ 64 KiB ][ 64 KiB ] …           one datagram each, or several that the kernel coalesced
 *
 * @hot
 */
import type { DatagramBatchHandler, DatagramHandler } from '../../platform.ts';
import type { NativeSockets } from '../native/native-sockets.ts';
import {
  ControlMessage,
  Iovec,
  MessageHeader,
  RECEIVE_FLAGS,
  SOL_UDP,
  Sockaddr,
  UDP_GRO,
} from '../native/native-sockets.ts';
import type { SourceAddressCache } from './address-caches.ts';
import { NativeBlock } from './native-block.ts';

/** The maximum number of messages per `recvmmsg` call. */
const RECEIVE_BATCH_MAX = 16;
/** Maximum length of a message: one datagram, or several that the kernel coalesced. */
const MAX_MESSAGE_LENGTH = 65536;
/** The offset at which the iovecs start, in the native block that holds the message headers. */
const IOVECS_OFFSET = RECEIVE_BATCH_MAX * MessageHeader.LENGTH;

const { min } = Math;

export class ReceiveBatch {
  readonly #native: NativeSockets;
  readonly #sources: SourceAddressCache;
  readonly #headers: NativeBlock;
  readonly #sockaddrs: NativeBlock;
  readonly #controlMessages: NativeBlock;
  readonly #content: Uint8Array;
  readonly #segmentLengths: Int32Array;

  constructor(native: NativeSockets, sources: SourceAddressCache) {
    const content = new NativeBlock(native, RECEIVE_BATCH_MAX * MAX_MESSAGE_LENGTH);
    const headers = new NativeBlock(native, IOVECS_OFFSET + RECEIVE_BATCH_MAX * Iovec.LENGTH);
    this.#native = native;
    this.#sources = sources;
    this.#headers = headers;
    this.#sockaddrs = new NativeBlock(native, RECEIVE_BATCH_MAX * Sockaddr.LENGTH);
    this.#controlMessages = new NativeBlock(native, RECEIVE_BATCH_MAX * ControlMessage.LENGTH);
    this.#content = content.bytes;
    this.#segmentLengths = new Int32Array(RECEIVE_BATCH_MAX);
    for (let i = 0; i < RECEIVE_BATCH_MAX; i++) {
      const header = i * MessageHeader.LENGTH;
      const iovec = IOVECS_OFFSET + i * Iovec.LENGTH;
      headers.putWord(iovec + Iovec.BASE, content.address + i * MAX_MESSAGE_LENGTH);
      headers.putWord(iovec + Iovec.BYTES, MAX_MESSAGE_LENGTH);
      headers.putWord(header + MessageHeader.NAME, this.#sockaddrs.address + i * Sockaddr.LENGTH);
      headers.putWord(header + MessageHeader.IOVEC, headers.address + iovec);
      headers.putWord(header + MessageHeader.IOVEC_COUNT, 1);
      headers.putWord(header + MessageHeader.CONTROL, this.#controlMessages.address + i * ControlMessage.LENGTH);
      this.#resetHeader(header);
    }
  }

  /** Receives a batch of messages for `deliver`. @returns the message count, or -1 on failure (see `errno`). */
  receive(descriptor: number, limit: number): number {
    const headers = this.#headers;
    const maxCount = min(limit, RECEIVE_BATCH_MAX);
    const count = this.#native.recvmmsg(descriptor, headers.bytes, maxCount, RECEIVE_FLAGS, null);
    // All headers are reset before the first delivery, so that they are ready for the next call even if a handler
    // throws.
    for (let i = 0; i < count; i++) {
      const header = i * MessageHeader.LENGTH;
      const hasControl = headers.view.getInt32(header + MessageHeader.CONTROL_LENGTH, true) > 0;
      this.#segmentLengths[i] = hasControl ? this.#segmentLengthAt(i * ControlMessage.LENGTH) : 0;
      this.#resetHeader(header);
    }
    return count;
  }

  /** Passes the datagrams from the last `receive` to the handler. @returns the number of bytes received. */
  deliver(count: number, handler: DatagramHandler, context: number, onBatch: DatagramBatchHandler | undefined): number {
    let bytesReceived = 0;
    for (let i = 0; i < count; i++) {
      const length = this.#headers.view.getInt32(i * MessageHeader.LENGTH + MessageHeader.MSG_LEN, true);
      const name = i * Sockaddr.LENGTH;
      const address = this.#sources.textOf(this.#sockaddrs, name);
      const port = this.#sockaddrs.getUint16BigEndian(name + Sockaddr.PORT);
      const segmentLength = this.#segmentLengths[i] as number;
      const start = i * MAX_MESSAGE_LENGTH;
      bytesReceived += length;
      if (segmentLength <= 0 || segmentLength >= length) {
        handler(this.#content, start, length, address, port, context);
      } else if (onBatch?.(this.#content, start, length, address, port, context, segmentLength) !== true) {
        for (let at = 0; at < length; at += segmentLength) {
          handler(this.#content, start + at, min(segmentLength, length - at), address, port, context);
        }
      }
    }
    return bytesReceived;
  }

  /**
   * Returns the length of each datagram in a message that the kernel coalesced, or 0 if the message is not coalesced.
   * The last datagram can be shorter.
   */
  #segmentLengthAt(control: number): number {
    const controls = this.#controlMessages;
    const isSegmentLength =
      controls.getInt32(control + ControlMessage.LEVEL) === SOL_UDP &&
      controls.getInt32(control + ControlMessage.TYPE) === UDP_GRO;
    return isSegmentLength ? controls.getInt32(control + ControlMessage.VALUE) : 0;
  }

  /**
   * Resets the length fields of a header for the next call. The kernel reads the buffer capacities from these fields,
   * and overwrites them with the lengths that it used.
   */
  #resetHeader(header: number): void {
    this.#headers.view.setInt32(header + MessageHeader.NAME_LENGTH, Sockaddr.LENGTH, true);
    this.#headers.view.setInt32(header + MessageHeader.CONTROL_LENGTH, ControlMessage.LENGTH, true);
  }
}
