// SPDX-License-Identifier: Apache-2.0
/**
 * The received datagram that is being processed. An endpoint reuses one object, so that receiving allocates nothing.
 * The contents are valid only while the datagram's handler runs. Runs in the receiver.
 *
 * @hot
 */

import type { Identity } from '@aeron/codecs/internal';
import { AtomicBuffer, type SocketAddress } from '@aeron/core/internal';
import type { PeerKey } from '../security/keyring.ts';
import { PADDED_HEADER_LENGTH, paddedFramesLength } from '../shared/padded-datagram.ts';

export class ReceivedDatagram {
  buffer: AtomicBuffer;
  offset = 0;
  length = 0;
  /** Index of the receiving transport. */
  transportIndex = 0;
  sourceAddress = '';
  sourcePort = 0;
  /** The authenticated peer that sent the datagram. Undefined on a channel without security keys. */
  sender: PeerKey | undefined = undefined;
  /**
   * Caches one wrapper for each receive buffer. Real transports reuse a few buffers. The map is weak, because a
   * simulated network uses a new buffer for each datagram.
   */
  readonly #buffers: WeakMap<Uint8Array, AtomicBuffer>;
  #bytes: Uint8Array;

  constructor() {
    this.#bytes = new Uint8Array(0);
    this.buffer = new AtomicBuffer(this.#bytes);
    this.#buffers = new WeakMap();
  }

  /** Wraps the memory of a datagram. */
  wrap(bytes: Uint8Array, offset: number, length: number): void {
    if (bytes !== this.#bytes) {
      this.#switchBuffer(bytes);
    }
    this.offset = offset;
    this.length = length;
  }

  /** If this is a padded datagram, reduces it to its frames. */
  removePadding(): void {
    const framesLength = paddedFramesLength(this.buffer.view, this.offset, this.length);
    if (framesLength > 0) {
      this.offset += PADDED_HEADER_LENGTH;
      this.length = framesLength;
    }
  }

  /**
   * Source address of the datagram.
   *
   * @cold
   */
  get source(): SocketAddress {
    const { sourceAddress: address, sourcePort: port } = this;
    return { family: address.includes(':') ? 'IPv6' : 'IPv4', address, port };
  }

  /** @cold */
  get identity(): Identity {
    return this.sender?.identity ?? `address:${this.sourceAddress}`;
  }

  /** @cold */
  #switchBuffer(bytes: Uint8Array): void {
    let buffer = this.#buffers.get(bytes);
    if (buffer === undefined) {
      buffer = new AtomicBuffer(bytes);
      this.#buffers.set(bytes, buffer);
    }
    this.#bytes = bytes;
    this.buffer = buffer;
  }
}
