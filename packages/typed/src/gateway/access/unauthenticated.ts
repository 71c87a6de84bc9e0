// SPDX-License-Identifier: Apache-2.0
/**
 * Limits the memory and the CPU time that unauthenticated connections and requests can use. Node does not report its
 * parsers' memory use, so each connection or request is charged its worst-case memory. See
 * docs/internals/typed-services.md#the-gateway.
 */
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { GATEWAY_LIMITS } from '../config/limits.ts';
import { FairQueue } from '../relay/fair-queue.ts';

/** The memory charged per connection: its objects, plus incomplete headers or an incomplete frame. */
const CONNECTION_BYTES = 2 * GATEWAY_LIMITS.headBytes;
/** The memory charged for an accepted socket that is not being read yet. */
const ACCEPTED_BYTES = 2048;
const TLS_BYTES = 32 * 1024;
/** Extra memory charged during a TLS handshake, because OpenSSL buffers a ClientHello of up to 128 KiB. */
const HANDSHAKE_BYTES = 64 * 1024;
/** The size of one socket read in Node. */
const READ_BYTES = 64 * 1024;
const STRING_OVERHEAD_BYTES = 32;
/** Once this many new connections have sent a request in one event loop iteration, the other new ones are paused. */
const ARRIVALS_PER_ITERATION = 2;
/**
 * One socket read can contain 10,000 HTTP chunks or WebSocket frames, and parsing them can't be interrupted. So a
 * client network is throttled if one of its new connections sends more than the header limit and that event loop
 * iteration takes at least this long. The throttling lasts for a multiple of the iteration's duration.
 */
const LONG_ITERATION_MS = 4;
const PAUSE_PER_WORK = 3;
const MAX_PAUSE_MS = 200;
/**
 * A network with this many pending connections is congested. While new connections keep arriving, the gateway reads
 * from that network only once every `ACCEPT_ITERATION_COUNT` event loop iterations. The other iterations drain the
 * kernel's accept queue, which all networks share, and from which Node takes only one connection per iteration.
 */
const CONGESTED_COUNT = 32;
const ACCEPT_ITERATION_COUNT = 16;

/** A connection that has not sent a request yet, or a request that is not authenticated yet. */
interface PendingConnection {
  readonly network: string;
}

interface Network {
  bytes: number;
  /** The network's pending connections and the memory charged to each, oldest first. */
  readonly holders: Map<PendingConnection, { readonly socket: Socket; readonly bytes: number }>;
}

/** The memory used by a request's URL and headers. Node keeps a second, lower-case copy of each header name. */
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
  /** The connections that have not sent a request yet, and are not paused. */
  readonly #reading = new Map<PendingConnection, Socket>();
  /** The paused connections of each client network. Networks are resumed round-robin, in the order of this map. */
  readonly #pausedSockets = new Map<string, Map<PendingConnection, Socket>>();
  /** The deferred TLS handshakes of congested networks, as functions that start them. */
  readonly #handshakes = new FairQueue<() => void>();
  #hasAccepted = false;
  #iterationCount = 0;
  readonly #throttledNetworks = new Set<string>();
  /** The first connection in this event loop iteration that sent more than the header limit. */
  #oversizedArrival: { readonly network: string; readonly startMs: number } | undefined;
  #arrivalCount = 0;
  #immediate: NodeJS.Immediate | undefined;

  constructor(hasTls: boolean, onFull: (network: string) => void) {
    this.#connectionBytes = CONNECTION_BYTES + (hasTls ? TLS_BYTES : 0);
    this.#handshakeBytes = hasTls ? HANDSHAKE_BYTES : 0;
    this.#onFull = onFull;
  }

  /**
   * Tracks a new connection. With TLS, calls `beginHandshake` at once, or later (round-robin) if the connection's
   * network is congested.
   */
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

  /** Waits for the first request on `socket`, which the HTTP parser reads. With TLS, call it after the handshake. */
  awaitRequest(connection: PendingConnection, socket: Socket): void {
    this.#reading.set(connection, socket);
    if (this.#throttledNetworks.has(connection.network)) {
      // Pause in the next tick, because the HTTP server starts reading then, even if the socket is already paused.
      process.nextTick(() => this.#reading.has(connection) && this.#pause(connection, socket));
    }
  }

  addRequest(access: PendingConnection & { readonly headBytes: number }, { headers, socket }: IncomingMessage): void {
    const isUnbounded = 'transfer-encoding' in headers;
    const bodyBytes = isUnbounded ? READ_BYTES : Math.min(READ_BYTES, Number(headers['content-length']) || 0);
    this.#add(access, socket, this.#connectionBytes + access.headBytes + bodyBytes);
  }

  /**
   * Records a connection's first request, valid or not. In a burst of new connections, only one proceeds per event loop
   * iteration, so that parsing them does not stall authenticated callers.
   */
  onArrival(connection: PendingConnection & { readonly socket: Socket }): void {
    if (!this.remove(connection)) {
      return;
    }
    if (connection.socket.bytesRead > GATEWAY_LIMITS.headBytes) {
      this.#oversizedArrival ??= { network: connection.network, startMs: performance.now() };
    }
    this.#scheduleIteration();
    if (++this.#arrivalCount >= ARRIVALS_PER_ITERATION) {
      this.#reading.forEach((socket, each) => void this.#pause(each, socket));
    }
  }

  /** Stops tracking a connection or request. @returns whether it was tracked. */
  remove(holder: PendingConnection): boolean {
    const network = this.#networks.get(holder.network);
    const charge = network?.holders.get(holder);
    this.#reading.delete(holder);
    if (network === undefined || charge === undefined) {
      return false;
    }
    this.#pausedSockets.get(holder.network)?.get(holder)?.resume();
    this.#pausedSockets.get(holder.network)?.delete(holder);
    network.holders.delete(holder);
    network.bytes -= charge.bytes;
    this.#bytes -= charge.bytes;
    if (network.holders.size === 0) {
      this.#networks.delete(holder.network);
    }
    return true;
  }

  /**
   * Sets the memory charged to `holder` to `bytes`. While the total exceeds the limit, closes the oldest connection of
   * the network that uses the most memory.
   */
  #add(holder: PendingConnection, socket: Socket, bytes: number): void {
    const network = this.#networks.get(holder.network) ?? { bytes: 0, holders: new Map() };
    this.#networks.set(holder.network, network);
    const addedBytes = bytes - (network.holders.get(holder)?.bytes ?? 0);
    network.holders.set(holder, { socket, bytes });
    network.bytes += addedBytes;
    this.#bytes += addedBytes;
    while (this.#bytes > GATEWAY_LIMITS.unauthenticatedBytes) {
      const { holders } = [...this.#networks.values()].reduce((largest, each) =>
        each.bytes > largest.bytes ? each : largest,
      );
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
    this.#pausedSockets.set(network, (this.#pausedSockets.get(network) ?? new Map()).set(connection, socket.pause()));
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
    this.#immediate ??= setImmediate(() => this.#onIteration());
  }

  #onIteration(): void {
    if (this.#oversizedArrival !== undefined) {
      this.#throttleAfter(this.#oversizedArrival.network, performance.now() - this.#oversizedArrival.startMs);
      this.#oversizedArrival = undefined;
    }
    const isAccepting = this.#hasAccepted && ++this.#iterationCount % ACCEPT_ITERATION_COUNT !== 0;
    const mayRead = (network: string) =>
      !(this.#throttledNetworks.has(network) || (isAccepting && this.#isCongested(network)));
    const next = [...this.#pausedSockets].find(([network]) => mayRead(network));
    this.#hasAccepted = false;
    this.#arrivalCount = 0;
    this.#immediate = undefined;
    if (isAccepting || next !== undefined || !this.#handshakes.isEmpty) {
      this.#scheduleIteration();
    }
    if (!isAccepting) {
      const [, [begin]] = this.#handshakes.nextCaller();
      begin?.();
    }
    if (next === undefined) {
      return;
    }
    const [network, connections] = next;
    const [first] = connections;
    this.#pausedSockets.delete(network);
    if (first !== undefined) {
      const [connection, socket] = first;
      connections.delete(connection);
      socket.resume();
      this.#pausedSockets.set(network, connections);
    }
  }
}
