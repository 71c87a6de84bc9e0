// SPDX-License-Identifier: Apache-2.0
/**
 * Warnings about network faults that the operating system does not report. The sender and the receiver share these
 * messages. See docs/internals/transport.md#loss-and-flow-control.
 */
import { AeronError, type DatagramSocket, joinMessages, withFields } from '@aeron/core/internal';
import { type DroppedStream, LARGE_DATAGRAMS } from './large-datagrams-warning.ts';

// This section is about MTU black holes: network paths that silently drop large datagrams.

/** A datagram length that every IP path carries. With headers and encryption, it stays within 576 bytes. */
export const SMALL_DATAGRAM_BYTES = 512;
/**
 * The MTU values that the warning suggests. With headers and encryption, the first fits Ethernet, and the second fits
 * the 1280 bytes that IPv6 demands of every tunnel.
 */
const COMMON_MTU_LENGTHS = [1408, 1184];
/**
 * The interval at which a warning is repeated while its fault lasts, so that tools can tell a current fault from a past
 * fault.
 */
export const PATH_WARNING_INTERVAL_NS = 10_000_000_000;

/**
 * Creates the warning about a path that drops large datagrams.
 *
 * @param lostLength the length of the datagram that does not arrive, or an upper bound.
 */
export function largeDatagramsWarning(stream: DroppedStream, lostLength: number, channel: string): AeronError {
  const mtuLength = COMMON_MTU_LENGTHS.find((length) => length < lostLength) ?? SMALL_DATAGRAM_BYTES;
  const text = joinMessages([
    `${LARGE_DATAGRAMS}: small ones arrive, but lost data is never recovered, so the stream is stalled.`,
    withFields`Heavy packet loss can look the same, but then the stream recovers automatically. If this warning repeats, add the publication again with mtu=${mtuLength} in its channel, or fix the network path:`,
    withFields`streamId=${stream.streamId} sessionId=${stream.sessionId} lostLength=${lostLength} channel=${channel}`,
  ]);
  return new AeronError('LARGE_DATAGRAMS_DROPPED', text);
}

// When an interface is deleted and created again, for example by a VPN or a container runtime, its multicast sockets
// stay open but carry no more traffic.

/** Keeps the sockets of one multicast channel on their interface. */
export class MulticastMembership {
  readonly #channel: string;
  #isMissing = false;

  constructor(channel: string) {
    this.#channel = channel;
  }

  /**
   * Makes the sockets join the multicast group again if necessary. Call it about once a second.
   *
   * @returns a warning when the interface disappears, and another when the interface returns.
   */
  renew(sockets: readonly DatagramSocket[]): AeronError | undefined {
    const wasMissing = this.#isMissing;
    try {
      const hasJoined = sockets.map((socket) => socket.rejoin?.()).includes(true);
      this.#isMissing = false;
      return hasJoined || wasMissing
        ? this.#warning('the multicast interface is back, and the driver rejoined its group')
        : undefined;
    } catch (error) {
      this.#isMissing = true;
      const problem =
        'the multicast interface is unavailable. The driver rejoins its group when the interface is back with the same address';
      return wasMissing ? undefined : this.#warning(`${problem}: ${(error as Error).message}`);
    }
  }

  #warning(text: string): AeronError {
    return new AeronError('MULTICAST_INTERFACE', withFields`${text}: channel=${this.#channel}`);
  }
}
