// SPDX-License-Identifier: Apache-2.0
/**
 * Sends consecutive datagrams with one system call, without copying them. If the kernel supports it (UDP_SEGMENT),
 * datagrams of the same length are sent as one message, which the kernel splits. The last datagram of a message can be
 * shorter.
 *
 *     batch      [1376][1376][1376][ 512 ][1376][1376]
 *     messages   └─── split by 1376 ─────┘└ by 1376 ─┘
 *
 * All sockets of a thread share one instance, which holds no state between calls.
 *
 * @hot
 */

import type { NativeSockets } from '../native/native-sockets.ts';
import {
  ControlMessage,
  Iovec,
  MessageHeader,
  SEND_FLAGS,
  SOL_UDP,
  UDP_SEGMENT,
  UDP_SEGMENTS_MAX,
} from '../native/native-sockets.ts';
import { NativeBlock } from './native-block.ts';

/** The maximum number of messages per `sendmmsg` call. */
const SEND_BATCH_MAX = 64;
/** Maximum length of a message, for IPv4 and IPv6. */
export const MESSAGE_LENGTH_MAX = 65507;
/** The length (CMSG_LEN) of the control message that holds the 16-bit UDP_SEGMENT value. */
const SEGMENT_CONTROL_LENGTH = ControlMessage.VALUE + 2;

/**
 * Indexes into `SendBatch.registers`. The first entry holds the memory address of the next datagram. The second holds
 * the memory address of the target's `sockaddr` record.
 */
export const CONTENT_REGISTER = 0;
export const TARGET_REGISTER = 1;

export class SendBatch {
  /**
   * Memory addresses for the next send. They are kept in a typed array, because V8 would allocate such large numbers on
   * the heap if they were return values or fields.
   */
  readonly registers: Float64Array;
  /** The length of the target's `sockaddr` record; 0 for a connected socket. */
  sockaddrLength = 0;
  /** Set by `send`: the number of datagrams in the first message that was not sent. */
  unsentCount = 0;
  readonly #native: NativeSockets;
  readonly #headers: NativeBlock;
  readonly #iovecs: NativeBlock;
  readonly #controlMessages: NativeBlock;
  readonly #datagramsPerMessage: Int32Array;
  readonly #bytesPerMessage: Int32Array;

  constructor(native: NativeSockets) {
    this.registers = new Float64Array(2);
    this.#native = native;
    this.#headers = new NativeBlock(native, SEND_BATCH_MAX * MessageHeader.LENGTH);
    this.#iovecs = new NativeBlock(native, SEND_BATCH_MAX * Iovec.LENGTH);
    this.#controlMessages = new NativeBlock(native, SEND_BATCH_MAX * ControlMessage.LENGTH);
    this.#datagramsPerMessage = new Int32Array(SEND_BATCH_MAX);
    this.#bytesPerMessage = new Int32Array(SEND_BATCH_MAX);
    for (let i = 0; i < SEND_BATCH_MAX; i++) {
      const control = i * ControlMessage.LENGTH;
      this.#headers.putWord(i * MessageHeader.LENGTH + MessageHeader.IOVEC, this.#iovecs.address + i * Iovec.LENGTH);
      this.#headers.putWord(i * MessageHeader.LENGTH + MessageHeader.IOVEC_COUNT, 1);
      this.#headers.putWord(i * MessageHeader.LENGTH + MessageHeader.CONTROL, this.#controlMessages.address + control);
      this.#controlMessages.putWord(control + ControlMessage.BYTES, SEGMENT_CONTROL_LENGTH);
      this.#controlMessages.putInt32(control + ControlMessage.LEVEL, SOL_UDP);
      this.#controlMessages.putInt32(control + ControlMessage.TYPE, UDP_SEGMENT);
    }
  }

  /** Sends one datagram. @returns false if it failed; see `errno`. */
  sendOne(descriptor: number, length: number): boolean {
    this.#writeHeaders(0, length);
    this.#headers.view.setInt32(MessageHeader.CONTROL_LENGTH, 0, true);
    return this.#native.sendmmsg(descriptor, this.#headers.bytes, 1, SEND_FLAGS) === 1;
  }

  /**
   * Sends the datagrams that start at the address in `registers[CONTENT_REGISTER]`, and advances that address.
   *
   * @param lengths the lengths of the datagrams. The datagrams from index `from` to before index `to` are sent.
   * @param segmentLengthMax the maximum length of each datagram when the kernel splits a message into datagrams; 0 if
   *   the kernel can't split messages.
   * @returns the number of datagrams sent; 0 if the call failed, see `errno`.
   */
  send(descriptor: number, lengths: Int32Array, from: number, to: number, segmentLengthMax: number): number {
    const start = this.registers[CONTENT_REGISTER] as number;
    let messageCount = 0;
    for (let i = from; i < to && messageCount < SEND_BATCH_MAX; messageCount++) {
      const count = datagramsInMessageAt(lengths, i, to, segmentLengthMax);
      this.#addMessage(messageCount, lengths, i, count);
      i += count;
    }
    this.registers[CONTENT_REGISTER] = start;
    const sentCount = this.#native.sendmmsg(descriptor, this.#headers.bytes, messageCount, SEND_FLAGS);
    return this.#countSent(sentCount, messageCount);
  }

  /** Adds one message to the batch, and advances `registers[CONTENT_REGISTER]` past its bytes. */
  #addMessage(index: number, lengths: Int32Array, from: number, count: number): void {
    let bytes = 0;
    for (let i = from; i < from + count; i++) {
      bytes += lengths[i] as number;
    }
    this.#writeHeaders(index, bytes);
    const header = index * MessageHeader.LENGTH;
    this.#headers.view.setInt32(header + MessageHeader.CONTROL_LENGTH, count > 1 ? ControlMessage.LENGTH : 0, true);
    if (count > 1) {
      this.#controlMessages.putUint16(index * ControlMessage.LENGTH + ControlMessage.VALUE, lengths[from] as number);
    }
    this.#datagramsPerMessage[index] = count;
    this.#bytesPerMessage[index] = bytes;
    this.registers[CONTENT_REGISTER] = (this.registers[CONTENT_REGISTER] as number) + bytes;
  }

  #writeHeaders(index: number, length: number): void {
    const header = index * MessageHeader.LENGTH;
    const iovec = index * Iovec.LENGTH;
    this.#iovecs.putWord(iovec + Iovec.BASE, this.registers[CONTENT_REGISTER] as number);
    this.#iovecs.putWord(iovec + Iovec.BYTES, length);
    this.#headers.putWord(
      header + MessageHeader.NAME,
      this.sockaddrLength > 0 ? (this.registers[TARGET_REGISTER] as number) : 0,
    );
    this.#headers.view.setInt32(header + MessageHeader.NAME_LENGTH, this.sockaddrLength, true);
  }

  #countSent(sentCount: number, messageCount: number): number {
    let datagramCount = 0;
    let bytesSent = 0;
    for (let i = 0; i < sentCount; i++) {
      datagramCount += this.#datagramsPerMessage[i] as number;
      bytesSent += this.#bytesPerMessage[i] as number;
    }
    this.registers[CONTENT_REGISTER] = (this.registers[CONTENT_REGISTER] as number) + bytesSent;
    const firstUnsent = Math.max(sentCount, 0);
    this.unsentCount = firstUnsent < messageCount ? (this.#datagramsPerMessage[firstUnsent] as number) : 0;
    return datagramCount;
  }
}

/**
 * Returns how many datagrams, starting at index `from`, fit into one message. A message holds datagrams of the same
 * length, and may end with one shorter datagram.
 */
export function datagramsInMessageAt(lengths: Int32Array, from: number, to: number, segmentLengthMax: number): number {
  const segmentLength = lengths[from] as number;
  if (segmentLength > segmentLengthMax || segmentLength === 0) {
    return 1;
  }
  let bytes = segmentLength;
  let count = 1;
  for (let i = from + 1; i < to && count < UDP_SEGMENTS_MAX; i++) {
    const length = lengths[i] as number;
    bytes += length;
    if (length > segmentLength || length === 0 || bytes > MESSAGE_LENGTH_MAX) {
      break;
    }
    count++;
    if (length < segmentLength) {
      break;
    }
  }
  return count;
}
