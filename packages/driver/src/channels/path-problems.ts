// SPDX-License-Identifier: Apache-2.0
/**
 * Warnings about network faults that the operating system does not report. The sender and the receiver share these
 * messages. See docs/internals/transport.md#loss-and-flow-control.
 */
import { AeronError, type DatagramSocket, joinMessages, withFields } from '@aeron/core/internal';

/** Small enough for every IP network. With headers and encryption, such a datagram stays within 576 bytes. */
export const SMALL_DATAGRAM_BYTES = 512;
/** The MTUs to suggest. With headers and encryption, 1408 fits Ethernet, and 1184 the IPv6 minimum of 1280 bytes. */
const COMMON_MTU_LENGTHS = [1408, 1184];
/** How often a warning repeats while its fault lasts, so that tools can tell current faults from past ones. */
export const PATH_WARNING_INTERVAL_NS = 10_000_000_000;

interface DroppedStream {
  readonly streamId: number;
  readonly sessionId: number;
}

/** Warns that the network drops large datagrams. `lostLength` is the lost datagram's length, or an upper bound. */
export function largeDatagramsWarning(stream: DroppedStream, lostLength: number, channel: string): AeronError {
  const mtuLength = COMMON_MTU_LENGTHS.find((length) => length < lostLength) ?? SMALL_DATAGRAM_BYTES;
  const text = joinMessages([
    'the network seems to drop large datagrams: small ones arrive, but lost data is never recovered, so the stream is stalled.',
    withFields`Heavy packet loss has the same symptoms, but in that case the stream recovers automatically. If this warning repeats, add the publication again with mtu=${mtuLength} in its channel, or fix the network path:`,
    withFields`streamId=${stream.streamId} sessionId=${stream.sessionId} lostLength=${lostLength} channel=${channel}`,
  ]);
  return new AeronError('LARGE_DATAGRAMS_DROPPED', text);
}

/**
 * Rejoins a channel's multicast group after its interface is recreated, for example by a VPN or a container runtime.
 * The sockets would otherwise stay open without traffic.
 */
export class MulticastMembership {
  readonly #channel: string;
  #isInterfaceDown = false;

  constructor(channel: string) {
    this.#channel = channel;
  }

  /** Rejoins the multicast group; call it once a second. Returns a warning when the interface goes down or comes up. */
  rejoinIfNeeded(sockets: readonly DatagramSocket[]): AeronError | undefined {
    const wasInterfaceDown = this.#isInterfaceDown;
    try {
      const hasRejoined = sockets.map((socket) => socket.rejoin?.()).includes(true);
      this.#isInterfaceDown = false;
      return hasRejoined || wasInterfaceDown
        ? this.#createWarning('the multicast interface is back, and the driver rejoined its multicast group')
        : undefined;
    } catch (error) {
      this.#isInterfaceDown = true;
      const problem =
        'the multicast interface is unavailable. The driver rejoins the multicast group when the interface is back with the same address';
      return wasInterfaceDown ? undefined : this.#createWarning(`${problem}: ${(error as Error).message}`);
    }
  }

  #createWarning(text: string): AeronError {
    return new AeronError('MULTICAST_INTERFACE', withFields`${text}: channel=${this.#channel}`);
  }
}
