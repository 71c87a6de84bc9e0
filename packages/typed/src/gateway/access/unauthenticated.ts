// SPDX-License-Identifier: Apache-2.0
/**
 * Bounds the memory and the time for connections and requests that have no caller yet. Node does not tell what its
 * parsers hold, so each counts as much as it can come to hold. See ADR 284.
 */
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { GATEWAY_LIMITS } from '../plan/limits.ts';

/** The objects of a connection, and an incomplete head or frame. */
const CONNECTION_BYTES = 2 * GATEWAY_LIMITS.headBytes;
const TLS_BYTES = 32 * 1024;
/** Node reads this much from a socket at once. */
const READ_BYTES = 64 * 1024;
const STRING_OVERHEAD_BYTES = 32;
/** So many new connections may bring their requests in one turn of the event loop, before the others are paused. */
const ARRIVALS_PER_TURN = 2;

/** A connection that has sent no request yet, or a request. */
interface Holder {
  readonly network: string;
}

interface Network {
  bytes: number;
  /** Oldest first. */
  readonly holders: Map<Holder, { readonly socket: Socket; readonly bytes: number }>;
}

/** The memory that the head of a request takes. */
export function headBytesOf({ url = '', rawHeaders }: IncomingMessage): number {
  return rawHeaders.reduce((sum, text) => sum + STRING_OVERHEAD_BYTES + text.length, url.length);
}

export class Unauthenticated {
  readonly #connectionBytes: number;
  readonly #onFull: (network: string) => void;
  readonly #networks = new Map<string, Network>();
  #bytes = 0;
  /** The connections without a request that have not been paused yet. */
  readonly #reading = new Map<Holder, Socket>();
  /** The paused connections of each network. The first network has the next turn. */
  readonly #paused = new Map<string, Map<Holder, Socket>>();
  #arrivalCount = 0;
  #turn: NodeJS.Immediate | undefined;

  constructor(hasTls: boolean, onFull: (network: string) => void) {
    this.#connectionBytes = CONNECTION_BYTES + (hasTls ? TLS_BYTES : 0);
    this.#onFull = onFull;
  }

  addConnection(connection: Holder, socket: Socket): void {
    socket.on('close', () => this.remove(connection));
    this.#add(connection, socket, this.#connectionBytes);
  }

  /** @param socket the socket from which the HTTP parser reads. With TLS, it exists only after the handshake. */
  awaitRequest(connection: Holder, socket: Socket): void {
    this.#reading.set(connection, socket);
  }

  addRequest(visit: Holder & { readonly headBytes: number }, { headers, socket }: IncomingMessage): void {
    const isUnbounded = 'transfer-encoding' in headers;
    const bodyBytes = isUnbounded ? READ_BYTES : Math.min(READ_BYTES, Number(headers['content-length']) || 0);
    this.#add(visit, socket, this.#connectionBytes + visit.headBytes + bodyBytes);
  }

  /**
   * Notes that a connection has sent a request, valid or not. If many new connections do that at once, they go on one
   * per turn of the event loop. Otherwise the callers would wait until all those requests are parsed.
   */
  onArrival(connection: Holder): void {
    if (!this.remove(connection)) {
      return;
    }
    this.#turn ??= setImmediate(() => this.#onTurn());
    if (++this.#arrivalCount >= ARRIVALS_PER_TURN) {
      for (const [each, socket] of this.#reading) {
        this.#paused.set(each.network, (this.#paused.get(each.network) ?? new Map()).set(each, socket.pause()));
      }
      this.#reading.clear();
    }
  }

  /** @returns whether the holder was counted. */
  remove(holder: Holder): boolean {
    const network = this.#networks.get(holder.network);
    const held = network?.holders.get(holder);
    this.#reading.delete(holder);
    if (network === undefined || held === undefined) {
      return false;
    }
    this.#paused.get(holder.network)?.get(holder)?.resume();
    this.#paused.get(holder.network)?.delete(holder);
    network.holders.delete(holder);
    network.bytes -= held.bytes;
    this.#bytes -= held.bytes;
    if (network.holders.size === 0) {
      this.#networks.delete(holder.network);
    }
    return true;
  }

  /** Makes room by closing the oldest connections of the network that holds most. */
  #add(holder: Holder, socket: Socket, bytes: number): void {
    const network = this.#networks.get(holder.network) ?? { bytes: 0, holders: new Map() };
    this.#networks.set(holder.network, network);
    network.holders.set(holder, { socket, bytes });
    network.bytes += bytes;
    this.#bytes += bytes;
    while (this.#bytes > GATEWAY_LIMITS.unauthenticatedBytes) {
      const { holders } = [...this.#networks.values()].reduce((most, each) => (each.bytes > most.bytes ? each : most));
      const [oldest = holder] = holders.keys();
      holders.get(oldest)?.socket.destroy();
      this.remove(oldest);
      this.#onFull(oldest.network);
    }
  }

  #onTurn(): void {
    const [next] = this.#paused;
    this.#arrivalCount = 0;
    this.#turn = next && setImmediate(() => this.#onTurn());
    if (next === undefined) {
      return;
    }
    const [network, connections] = next;
    const [first] = connections;
    this.#paused.delete(network);
    if (first !== undefined) {
      const [connection, socket] = first;
      connections.delete(connection);
      socket.resume();
      this.#paused.set(network, connections);
    }
  }
}
