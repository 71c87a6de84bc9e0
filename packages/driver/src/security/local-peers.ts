// SPDX-License-Identifier: Apache-2.0
/**
 * Decides whether the local peers of one socket belong to the driver's user.
 * See docs/internals/transport.md#local-users.
 */
import {
  type Clock,
  type ComponentLogger,
  type DatagramSocket,
  type Host,
  type MessageText,
  NS_PER_MS,
  toError,
  withFields,
} from '@aeron/core/internal';

/** How long a port counts as its last owner's. It bounds what a user gets who takes over the port of a dead peer. */
export const OWNER_MAX_AGE_NS = 250 * NS_PER_MS;
/** How long the last datagrams of a closed socket, such as the end of its streams, are still accepted. */
export const CLOSED_GRACE_NS = 1000 * NS_PER_MS;
const REMEMBERED_NS = OWNER_MAX_AGE_NS + CLOSED_GRACE_NS;
const MAX_WARNINGS = 16;

export interface LocalPeersDependencies {
  readonly clock: Pick<Clock, 'nanoTime'>;
  readonly socketOwner: NonNullable<Host['socketOwner']>;
  readonly logger: Pick<ComponentLogger, 'log'>;
  /** The causes that were logged. The sockets of one agent share them. */
  readonly warnings: Set<unknown>;
}

export class LocalPeers {
  readonly #socket: Pick<DatagramSocket, 'localAddress'>;
  readonly #dependencies: LocalPeersDependencies;
  /** When the kernel last confirmed each address and port. It spares each datagram a query. */
  readonly #confirmedAtNs = new Map<string, Map<number, number>>();
  #prunedAtNs = Number.NEGATIVE_INFINITY;

  constructor(socket: Pick<DatagramSocket, 'localAddress'>, dependencies: LocalPeersDependencies) {
    this.#socket = socket;
    this.#dependencies = dependencies;
  }

  /** Whether the address was recently bound by this user or root. It is false for a port that nobody has bound. */
  isOwn(address: string, port: number): boolean {
    return this.#wasConfirmedWithin(OWNER_MAX_AGE_NS, address, port) || this.isOwnNow(address, port);
  }

  /** Whether this user had the address a moment ago, and nobody has it now. Call it after `isOwn`. */
  hasJustClosed(address: string, port: number): boolean {
    return this.#wasConfirmedWithin(REMEMBERED_NS, address, port);
  }

  /** Like `isOwn`, but it always asks the kernel. A stream starts only after this check. */
  isOwnNow(address: string, port: number): boolean {
    const local = this.#socket.localAddress;
    if (local === undefined) {
      return false;
    }
    const target = { address: unmapped(address), port };
    // A connected socket is found only with the address that it is connected to.
    const source = { address: sourceAddress(unmapped(local.address), target.address), port: local.port };
    try {
      const owner = this.#dependencies.socketOwner(source, target);
      if (owner === undefined) {
        return false;
      }
      if (owner.otherUserId === undefined) {
        this.#confirm(address, port);
        return true;
      }
      this.#warnOnce(
        owner.otherUserId,
        withFields`ignoring a port of another local user: address=${address} port=${port} uid=${owner.otherUserId}. Run both programs as one user, or give them keys`,
      );
    } catch (error) {
      const text = withFields`dropping local datagrams, because the user of a port is unknown: ${toError(error).message}. Correct that, use keys, or admit all local users with aeron.security.same.user=false`;
      this.#warnOnce(text.text, text);
    }
    this.#confirmedAtNs.get(address)?.delete(port);
    return false;
  }

  #wasConfirmedWithin(ageNs: number, address: string, port: number): boolean {
    const confirmedAtNs = this.#confirmedAtNs.get(address)?.get(port);
    return confirmedAtNs !== undefined && this.#dependencies.clock.nanoTime() - confirmedAtNs < ageNs;
  }

  #confirm(address: string, port: number): void {
    const nowNs = this.#dependencies.clock.nanoTime();
    if (nowNs - this.#prunedAtNs >= REMEMBERED_NS) {
      this.#prunedAtNs = nowNs;
      for (const [each, ports] of this.#confirmedAtNs) {
        for (const [eachPort, atNs] of ports) {
          if (nowNs - atNs >= REMEMBERED_NS) {
            ports.delete(eachPort);
          }
        }
        if (ports.size === 0) {
          this.#confirmedAtNs.delete(each);
        }
      }
    }
    this.#confirmedAtNs.set(address, (this.#confirmedAtNs.get(address) ?? new Map()).set(port, nowNs));
  }

  #warnOnce(cause: unknown, text: MessageText): void {
    const { warnings, logger } = this.#dependencies;
    if (warnings.size < MAX_WARNINGS && !warnings.has(cause)) {
      warnings.add(cause);
      logger.log('OTHER_USER', text);
    }
  }
}

function unmapped(address: string): string {
  return address.replace(/^::ffff:(?=.*\.)/i, '');
}

/** Returns the address from which the kernel sends to a loopback target. */
function sourceAddress(bound: string, target: string): string {
  const isWildcard = /^[0:.]+$/.test(bound);
  const loopback = target.includes(':') ? '::1' : '127.0.0.1';
  return isWildcard ? loopback : bound;
}
