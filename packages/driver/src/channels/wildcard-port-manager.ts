// SPDX-License-Identifier: Apache-2.0
/**
 * Assigns a port from a configured range to each channel that specifies port 0, so that a firewall can allow those
 * ports. The sender and the receiver each have their own manager. A manager does not know which ports other processes
 * use.
 */
import { AeronError, assert, type SocketAddress } from '@aeron/core/internal';
import type { UdpChannel } from './udp-channel.ts';

/** An inclusive range of ports. */
export interface PortRange {
  readonly low: number;
  readonly high: number;
}

/** Parses a validated port range in the format `low high`. Returns undefined if the OS is to choose the ports. */
export function parsePortRange(text: string | undefined): PortRange | undefined {
  const ports = /^(\d+) +(\d+)$/.exec(text ?? '');
  const high = Number(ports?.[2] ?? 0);
  return high === 0 ? undefined : { low: Math.max(1, Number(ports?.[1])), high };
}

/** @source aeron-driver/WildcardPortManager */
export class WildcardPortManager {
  readonly #range: PortRange | undefined;
  readonly #isSender: boolean;
  /** Number of sockets by port. Multicast receivers can share a port. */
  readonly #socketCounts = new Map<number, number>();
  #nextPort: number;

  /**
   * @param isSender whether this is the sender's manager. It assigns ports only to channels with a `control` address.
   */
  constructor(range: PortRange | undefined, isSender: boolean) {
    this.#range = range;
    this.#isSender = isSender;
    this.#nextPort = range?.low ?? 0;
  }

  /**
   * Returns the address for a socket of the channel. Release the address when the socket is closed or can't be opened.
   *
   * @throws AeronError CHANNEL_ENDPOINT if all ports of the range are in use.
   */
  acquire(channel: Pick<UdpChannel, 'hasExplicitControl'>, bindAddress: SocketAddress): SocketAddress {
    const isWildcard = bindAddress.port === 0 && this.#range !== undefined;
    // A publication without `control` needs no port from the range, because its receivers respond to the source address
    // of the data.
    const needsPortFromRange = isWildcard && (!this.#isSender || channel.hasExplicitControl);
    const port = needsPortFromRange ? this.#pickFreePort(this.#range) : bindAddress.port;
    if (port !== 0) {
      this.#socketCounts.set(port, (this.#socketCounts.get(port) ?? 0) + 1);
    }
    return { ...bindAddress, port };
  }

  /** Releases an address from `acquire`. */
  release({ port }: SocketAddress): void {
    const count = this.#socketCounts.get(port) ?? 0;
    if (port !== 0) {
      assert(count > 0, `port is not in use: port=${port}`);
      if (count === 1) {
        this.#socketCounts.delete(port);
      } else {
        this.#socketCounts.set(port, count - 1);
      }
    }
  }

  /** Picks the next free port round-robin, so that a port that was just released or failed to bind is tried last. */
  #pickFreePort({ low, high }: PortRange): number {
    const count = high - low + 1;
    for (let i = 0; i < count; i++) {
      const port = low + ((this.#nextPort - low + i) % count);
      if (!this.#socketCounts.has(port)) {
        this.#nextPort = port === high ? low : port + 1;
        return port;
      }
    }
    throw new AeronError(
      'CHANNEL_ENDPOINT',
      `no available ports in range ${low} ${high}: increase the wildcard port range`,
    );
  }
}
