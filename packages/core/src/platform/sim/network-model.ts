// SPDX-License-Identifier: Apache-2.0
/** The behavior of a simulated network. Plain data, which can be changed at any time. */

/** One direction between two addresses. */
export interface LinkModel {
  /** Probability that a datagram is lost. */
  readonly lossRate: number;
  /** Probability that a datagram is duplicated. */
  readonly duplicateRate: number;
  /**
   * The probability that a datagram is delayed by up to `reorderNs`, so that later datagrams can overtake it. Datagrams
   * that are not delayed in this way keep their order.
   */
  readonly reorderRate: number;
  readonly reorderNs: number;
  readonly delayNs: number;
  /** Maximum additional delay, which is random. */
  readonly jitterNs: number;
  /** Bits per second; 0 for no limit. */
  readonly bandwidth: number;
  /** Maximum number of bytes queued for a link with limited bandwidth. Further datagrams are lost. */
  readonly queueLength: number;
}

/** Default between hosts: 50 us, no losses. */
export const DEFAULT_LINK: LinkModel = {
  lossRate: 0,
  duplicateRate: 0,
  reorderRate: 0,
  reorderNs: 1_000_000,
  delayNs: 50_000,
  jitterNs: 0,
  bandwidth: 0,
  queueLength: 1024 * 1024,
};

/** Default between sockets of the same host. */
export const DEFAULT_LOOPBACK: LinkModel = { ...DEFAULT_LINK, delayNs: 10_000 };

/** A datagram in the network. */
export interface DatagramInFlight {
  readonly content: Uint8Array;
  readonly sourceAddress: string;
  readonly sourcePort: number;
  readonly targetAddress: string;
  readonly targetPort: number;
  /** The name of the receiving host. The name is needed because a multicast address does not identify the host. */
  readonly targetHost: string;
}

/** Number of datagrams by outcome. */
export interface NetworkCounts {
  sent: number;
  delivered: number;
  /** Lost by `lossRate`, a full queue of a link, or an interceptor. */
  lost: number;
  duplicated: number;
  reordered: number;
  partitioned: number;
  /** No host has the address, or no socket is bound to the port. */
  unreachable: number;
  /** The receive buffer of the socket was full. */
  overflowed: number;
}

const MULTICAST = /^(22[4-9]\.|23\d\.|ff)/i;

/** Whether a numeric address is a multicast group. */
export function isMulticast(address: string): boolean {
  return (address[0] === '2' || address[0] === 'f' || address[0] === 'F') && MULTICAST.test(address);
}

/** Whether a numeric address is the wildcard address. */
export function isWildcard(address: string): boolean {
  return address === '0.0.0.0' || address === '::';
}
