// SPDX-License-Identifier: Apache-2.0
/**
 * Buffers received datagrams until the next poll, in a fixed-size ring of bytes with one descriptor per datagram.
 * Datagrams are rejected if the ring is full. A datagram is never split: a datagram that does not fit at the end of the
 * ring is stored at the start.
 *
 * @hot
 */
import type { DatagramHandler } from '../../platform.ts';

/** The minimum ring length. With it, an empty ring fits a datagram of the maximum length at any write position. */
export const RING_LENGTH_MIN = 2 * 65536;

/** A ring buffer of received datagrams. One thread both fills and drains it. */
export class DatagramRing {
  readonly #bytes: Uint8Array;
  readonly #offsets: Int32Array;
  readonly #lengths: Int32Array;
  readonly #ports: Int32Array;
  readonly #addresses: string[];
  readonly #mask: number;
  #head = 0; // next descriptor to deliver; head and tail count up modulo 2^32
  #tail = 0;
  #writeOffset = 0;

  /**
   * @param length bytes for the datagrams, at least RING_LENGTH_MIN.
   * @param maxDatagramCount maximum number of datagrams, a power of two.
   */
  constructor(length: number, maxDatagramCount: number) {
    if (!(length >= RING_LENGTH_MIN && maxDatagramCount > 0 && (maxDatagramCount & (maxDatagramCount - 1)) === 0)) {
      throw new RangeError(
        `the datagram ring buffer is too short, or its maximum datagram count is not a power of two: length=${length} countMax=${maxDatagramCount}`,
      );
    }
    this.#bytes = new Uint8Array(length);
    this.#offsets = new Int32Array(maxDatagramCount);
    this.#lengths = new Int32Array(maxDatagramCount);
    this.#ports = new Int32Array(maxDatagramCount);
    this.#addresses = new Array<string>(maxDatagramCount).fill('');
    this.#mask = maxDatagramCount - 1;
  }

  /** Number of waiting datagrams. */
  get count(): number {
    return (this.#tail - this.#head) | 0;
  }

  /** @returns false if the ring is full. */
  push(datagram: Uint8Array, address: string, port: number): boolean {
    const length = datagram.length;
    const offset = this.#claim(length);
    if (offset < 0) {
      return false;
    }
    this.#bytes.set(datagram, offset);
    const index = this.#tail & this.#mask;
    this.#offsets[index] = offset;
    this.#lengths[index] = length;
    this.#ports[index] = port;
    this.#addresses[index] = address;
    this.#tail = (this.#tail + 1) | 0;
    this.#writeOffset = offset + length;
    return true;
  }

  /** Delivers at most `limit` of the waiting datagrams. @returns number of bytes delivered. */
  poll(handler: DatagramHandler, context: number, limit: number): number {
    let bytesReceived = 0;
    const count = Math.min(limit, this.count);
    for (let i = 0; i < count; i++) {
      const index = this.#head & this.#mask;
      const length = this.#lengths[index] as number;
      bytesReceived += length;
      handler(
        this.#bytes,
        this.#offsets[index] as number,
        length,
        this.#addresses[index] as string,
        this.#ports[index] as number,
        context,
      );
      this.#head = (this.#head + 1) | 0; // advance only after the handler has finished reading the bytes
    }
    return bytesReceived;
  }

  /** Returns the offset for `length` bytes, or -1 if they do not fit. */
  #claim(length: number): number {
    const count = this.count;
    if (count === 0) {
      return length <= this.#bytes.length ? 0 : -1;
    }
    if (count > this.#mask) {
      return -1;
    }
    const readOffset = this.#offsets[this.#head & this.#mask] as number;
    const lastIndex = (this.#tail - 1) & this.#mask;
    const hasWrapped = (this.#offsets[lastIndex] as number) < readOffset;
    if (hasWrapped) {
      // The write offset must stay below the offset of the oldest datagram. If both were equal, a full ring would look
      // empty.
      return this.#writeOffset + length < readOffset ? this.#writeOffset : -1;
    }
    if (this.#writeOffset + length <= this.#bytes.length) {
      return this.#writeOffset;
    }
    return length < readOffset ? 0 : -1;
  }
}
