// SPDX-License-Identifier: Apache-2.0
import { NS_PER_SECOND } from '../time-units.ts';

/** The headers of Ethernet, IPv4 and UDP. */
const HEADERS_LENGTH = 42;
const BITS_PER_BYTE = 8;

export interface BottleneckOptions {
  readonly bitsPerSecond: number;
  /** The number of bytes that can wait. Further packets are dropped. */
  readonly queueLength: number;
  /** A policer delays nothing. It is a token bucket of `queueLength` bytes. */
  readonly isPolicer?: boolean | undefined;
}

/**
 * A router's slow link, which several links and competing flows can share. Unlike with `LinkModel.bandwidth`, a sender
 * does not notice that the queue is full.
 */
export class Bottleneck {
  /** The bytes of all packets that have arrived, including the dropped ones. */
  offeredLength = 0;
  readonly #isPolicer: boolean;
  readonly #nsPerByte: number;
  readonly #queueLength: number;
  #busyUntilNs = 0;

  constructor({ bitsPerSecond, queueLength, isPolicer = false }: BottleneckOptions) {
    this.#isPolicer = isPolicer;
    this.#nsPerByte = (BITS_PER_BYTE * NS_PER_SECOND) / bitsPerSecond;
    this.#queueLength = queueLength;
  }

  /** How long a packet that arrives now waits in the queue. */
  delayNs(nowNs: number): number {
    return this.#isPolicer ? 0 : Math.max(this.#busyUntilNs - nowNs, 0);
  }

  /** Queues a packet with this payload length. @returns the time until it has left, or -1 if it is dropped. */
  enqueue(length: number, nowNs: number): number {
    const packetLength = length + HEADERS_LENGTH;
    this.offeredLength += packetLength;
    if (Math.max(this.#busyUntilNs - nowNs, 0) / this.#nsPerByte + packetLength > this.#queueLength) {
      return -1;
    }
    this.#busyUntilNs = Math.max(this.#busyUntilNs, nowNs) + packetLength * this.#nsPerByte;
    return Math.ceil(this.delayNs(nowNs));
  }
}
