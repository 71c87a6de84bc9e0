// SPDX-License-Identifier: Apache-2.0
/**
 * Bounds the memory and the time for connections and requests that have no caller yet. Node does not report its
 * parsers' memory use, so each is charged its maximum. See docs/internals/typed-services.md#the-gateway.
 */
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { GATEWAY_LIMITS } from '../config/limits.ts';
import { FairQueue } from '../relay/fair-queue.ts';

/** The objects of a connection, and an incomplete head or frame. */
const CONNECTION_BYTES = 2 * GATEWAY_LIMITS.headBytes;
/** A socket from which nothing is read yet. */
const ACCEPTED_BYTES = 2048;
const TLS_BYTES = 32 * 1024;
/** OpenSSL keeps an incomplete ClientHello of up to 128 KiB, which is this much more than the two above. */
const HANDSHAKE_BYTES = 64 * 1024;
/** Node reads this much from a socket in one read. */
const READ_BYTES = 64 * 1024;
const STRING_OVERHEAD_BYTES = 32;
/** This many new connections may deliver their requests in one event loop iteration before the others are paused. */
const ARRIVALS_PER_ITERATION = 2;
/**
 * One read can hold 10,000 chunks or frames, and parsers can't be interrupted. If a new connection has sent more than a
 * head, and that made an event loop iteration long, its network's new connections wait for a multiple of that time.
 */
const LONG_ITERATION_MS = 4;
const PAUSE_PER_WORK = 3;
const MAX_PAUSE_MS = 200;
/**
 * Node accepts one connection per event loop iteration, and the kernel's queue is not fair. So while connections
 * arrive, a network with this many holders gets one in `ACCEPT_ITERATION_COUNT` iterations. The rest quickly drain that
 * queue.
 */
const CONGESTED_COUNT = 32;
const ACCEPT_ITERATION_COUNT = 16;

/** A connection that has sent no request yet, or a request. */
interface PendingConnection {
  readonly network: string;
}

interface Network {
  bytes: number;
  /** Oldest first. */
  readonly holders: Map<PendingConnection, { readonly socket: Socket; readonly bytes: number }>;
}

/** The memory that the head of a request takes. Node keeps a second copy of each name, in lower case. */
export function headBytesOf({ url = '', rawHeaders }: IncomingMessage): number {
  const charBytes = ({ length }: string, index: number) => STRING_OVERHEAD_BYTES + (index % 2 === 0 ? 2 : 1) * length;
  return rawHeaders.reduce((sum, text, index) => sum + charBytes(text, index), url.length);
}

export class Unauthenticated {
  readonly #connectionBytes: number;
  readonly #handshakeBytes: number;
  readonly #onFull: (network: string) => void;
  readonly #networks = new Map<string, Network>();
  #bytes = 0;
  /** The connections without a request that have not been paused yet. */
  readonly #reading = new Map<PendingConnection, Socket>();
  /** The paused connections of each network. The first network is resumed next. */
  readonly #paused = new Map<string, Map<PendingConnection, Socket>>();
  /** The functions that start the TLS handshakes of congested networks. */
  readonly #handshakes = new FairQueue<() => void>();
  #hasAccepted = false;
  #iterationCount = 0;
  readonly #throttledNetworks = new Set<string>();
  /** The first connection of this event loop iteration that has sent more than a head. */
  #longArrival: { readonly network: string; readonly startMs: number } | undefined;
  #arrivalCount = 0;
  #turn: NodeJS.Immediate | undefined;

  constructor(hasTls: boolean, onFull: (network: string) => void) {
    this.#connectionBytes = CONNECTION_BYTES + (hasTls ? TLS_BYTES : 0);
    this.#handshakeBytes = hasTls ? HANDSHAKE_BYTES : 0;
    this.#onFull = onFull;
  }

  /** @param beginHandshake only with TLS. It is called when the connection is scheduled. */
  addConnection(connection: PendingConnection, socket: Socket, beginHandshake?: () => void): void {
    const { network } = connection;
    const begin = (): void => {
      this.#handshakes.delete(network, begin);
      if (!socket.destroyed) {
        beginHandshake?.();
        this.#add(connection, socket, this.#connectionBytes + this.#handshakeBytes);
      }
    };
    socket.on('close', () => {
      this.#handshakes.delete(network, begin);
      this.remove(connection);
    });
    this.#hasAccepted = true;
    this.#scheduleIteration();
    if (beginHandshake !== undefined && this.#isCongested(network)) {
      this.#handshakes.add(network, begin);
      this.#add(connection, socket, ACCEPTED_BYTES);
    } else {
      begin();
    }
  }

  /** @param socket the socket from which the HTTP parser reads. With TLS, it exists only after the handshake. */
  awaitRequest(connection: PendingConnection, socket: Socket): void {
    this.#reading.set(connection, socket);
    if (this.#throttledNetworks.has(connection.network)) {
      // The HTTP server starts to read in the next tick, even from a socket that was paused before.
      process.nextTick(() => this.#reading.has(connection) && this.#pause(connection, socket));
    }
  }

  addRequest(access: PendingConnection & { readonly headBytes: number }, { headers, socket }: IncomingMessage): void {
    const isUnbounded = 'transfer-encoding' in headers;
    const bodyBytes = isUnbounded ? READ_BYTES : Math.min(READ_BYTES, Number(headers['content-length']) || 0);
    this.#add(access, socket, this.#connectionBytes + access.headBytes + bodyBytes);
  }

  /**
   * Records that a connection has sent a request, valid or not. If many new connections do that together, only one
   * proceeds per event loop iteration. Otherwise the callers would wait until all those requests are parsed.
   */
  onArrival(connection: PendingConnection & { readonly socket: Socket }): void {
    if (!this.remove(connection)) {
      return;
    }
    if (connection.socket.bytesRead > GATEWAY_LIMITS.headBytes) {
      this.#longArrival ??= { network: connection.network, startMs: performance.now() };
    }
    this.#scheduleIteration();
    if (++this.#arrivalCount >= ARRIVALS_PER_ITERATION) {
      this.#reading.forEach((socket, each) => void this.#pause(each, socket));
    }
  }

  /** @returns whether the holder was counted. */
  remove(holder: PendingConnection): boolean {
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

  /** Frees capacity by closing the oldest connections of the network that holds most. */
  #add(holder: PendingConnection, socket: Socket, bytes: number): void {
    const network = this.#networks.get(holder.network) ?? { bytes: 0, holders: new Map() };
    this.#networks.set(holder.network, network);
    const addedBytes = bytes - (network.holders.get(holder)?.bytes ?? 0);
    network.holders.set(holder, { socket, bytes });
    network.bytes += addedBytes;
    this.#bytes += addedBytes;
    while (this.#bytes > GATEWAY_LIMITS.unauthenticatedBytes) {
      const { holders } = [...this.#networks.values()].reduce((most, each) => (each.bytes > most.bytes ? each : most));
      const [oldest = holder] = holders.keys();
      holders.get(oldest)?.socket.destroy();
      this.remove(oldest);
      this.#onFull(oldest.network);
    }
  }

  #isCongested(network: string): boolean {
    return (this.#networks.get(network)?.holders.size ?? 0) >= CONGESTED_COUNT;
  }

  #pause(connection: PendingConnection, socket: Socket): void {
    const { network } = connection;
    this.#reading.delete(connection);
    this.#paused.set(network, (this.#paused.get(network) ?? new Map()).set(connection, socket.pause()));
  }

  #throttleAfter(network: string, workMs: number): void {
    if (workMs >= LONG_ITERATION_MS && !this.#throttledNetworks.has(network)) {
      this.#throttledNetworks.add(network);
      const onThrottleEnd = (): void => {
        this.#throttledNetworks.delete(network);
        this.#scheduleIteration();
      };
      setTimeout(onThrottleEnd, Math.min(MAX_PAUSE_MS, PAUSE_PER_WORK * workMs)).unref();
    }
  }

  #scheduleIteration(): void {
    this.#turn ??= setImmediate(() => this.#onIteration());
  }

  #onIteration(): void {
    if (this.#longArrival !== undefined) {
      this.#throttleAfter(this.#longArrival.network, performance.now() - this.#longArrival.startMs);
      this.#longArrival = undefined;
    }
    const isAccepting = this.#hasAccepted && ++this.#iterationCount % ACCEPT_ITERATION_COUNT !== 0;
    const mayRead = (network: string) =>
      !(this.#throttledNetworks.has(network) || (isAccepting && this.#isCongested(network)));
    const next = [...this.#paused].find(([network]) => mayRead(network));
    this.#hasAccepted = false;
    this.#arrivalCount = 0;
    this.#turn = undefined;
    if (isAccepting || next !== undefined || !this.#handshakes.isEmpty) {
      this.#scheduleIteration();
    }
    if (!isAccepting) {
      const [, [begin]] = this.#handshakes.nextTurn();
      begin?.();
    }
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
