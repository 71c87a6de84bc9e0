// SPDX-License-Identifier: Apache-2.0
/**
 * Serves container health probes and Prometheus scrapes. Any host may connect, so the server sends one response per
 * connection and bounds the work for each. It always accepts a new connection. Node's HTTP server is not used, because
 * it would parse every pipelined request. See docs/internals/transport.md#observability.
 */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { ConfigurationError, resolveHost, toError, withFields } from '@aeron/core/internal';
import type { Health } from './health-reader.ts';

const PROBES = new Map<string, (health: Health) => boolean>([
  ['/health', ({ isHealthy }) => isHealthy],
  ['/ready', ({ isReady }) => isReady],
]);
const METRICS_PATH = '/metrics';
const ENDPOINT_PATTERN = /^\[?(.+?)\]?:(\d{1,5})$/;
const REQUEST_LINE = /^(GET|HEAD) (?:https?:\/\/[^\s/?]+)?(\/[^\s?]*)(?:\?\S*)? HTTP\/1\.[01]\r?\n/;
const END_OF_HEAD = /\r?\n\r?\n/;
const STATUS = {
  ok: '200 OK',
  bad: '400 Bad Request',
  notFound: '404 Not Found',
  unavailable: '503 Service Unavailable',
};
const TEXT_CONTENT_TYPE = 'text/plain';

export const MAX_CONNECTIONS = 256;
/** The timeout for a whole connection, however slowly the peer sends or reads. */
const CONNECTION_TIMEOUT_MS = 10_000;
const MAX_HEAD_LENGTH = 8192;
/** The most socket reads for one request. It bounds the work that a peer can cause by sending byte by byte. */
const MAX_READ_COUNT = 32;
/** `somaxconn` may cap this value. It is large, because a full queue would drop the connection of a probe. */
const LISTEN_BACKLOG = 4096;
/** A health check scans all counters, so probes that arrive within this time share one result. */
const HEALTH_CACHE_TTL_MS = 10;
/** The minimum pause between two metrics collections, as a multiple of the time that the last one took. */
const METRICS_DELAY_FACTOR = 10;
const MAX_METRICS_DELAY_MS = 1000;

export interface HealthSource {
  read(): Health;
  metrics(): Promise<string>;
}

export interface HealthServer {
  readonly port: number;
  close(): void;
}

interface HttpResponse {
  readonly status: string;
  readonly type: string;
  readonly body: Buffer;
}

/**
 * The server never keeps the process alive. @throws ConfigurationError if the endpoint is invalid or can't be bound.
 */
export async function serveHealth(endpoint: string, source: HealthSource): Promise<HealthServer> {
  const [, host, port] = ENDPOINT_PATTERN.exec(endpoint) ?? [];
  if (host === undefined) {
    throw new ConfigurationError(withFields`expected host:port: healthEndpoint=${endpoint}`);
  }
  const connections = new Connections();
  const responses = new ResponseProvider(source);
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    connections.add(socket);
    readHead(socket, (head) => {
      const [, method, path] = REQUEST_LINE.exec(head) ?? [];
      responses.find(path, socket, ({ status, type, body }) => {
        socket.cork();
        socket.write(
          `HTTP/1.1 ${status}\r\nContent-Type: ${type}\r\nContent-Length: ${body.length}\r\nConnection: close\r\n\r\n`,
        );
        socket.end(method === 'HEAD' ? '' : body, () => socket.destroy());
      });
    });
  });
  try {
    await once(
      server.listen({ port: Number(port), host: await resolveHost(host), backlog: LISTEN_BACKLOG }),
      'listening',
    );
  } catch (error) {
    throw new ConfigurationError(
      withFields`failed to listen for health probes: healthEndpoint=${endpoint}: ${toError(error).message}`,
    );
  }
  // After startup, an error means that one connection could not be accepted. The prober notices, and retries.
  server.on('error', () => undefined).unref();
  return {
    port: (server.address() as AddressInfo).port,
    close() {
      server.close();
      connections.close();
      responses.close();
    },
  };
}

/** Reads the head of an HTTP request, and nothing after it. A peer that exceeds a limit gets no response. */
function readHead(socket: Socket, onHead: (head: string) => void): void {
  let head = '';
  let readCount = 0;
  const onEnd = (): void => void socket.destroy();
  const onData = (bytes: Buffer): void => {
    head += bytes.toString('latin1', 0, MAX_HEAD_LENGTH - head.length);
    if (END_OF_HEAD.test(head)) {
      socket.off('data', onData).off('end', onEnd).pause();
      onHead(head);
    } else if (head.length >= MAX_HEAD_LENGTH || ++readCount >= MAX_READ_COUNT) {
      socket.destroy();
    }
  };
  socket.on('data', onData).on('end', onEnd);
}

/** The open connections. At `MAX_CONNECTIONS`, a new one evicts the oldest connection of the busiest address. */
class Connections {
  /** The connections of each remote address, oldest first. */
  readonly #byAddress = new Map<string, Set<Socket>>();
  #count = 0;

  add(socket: Socket): void {
    if (this.#count >= MAX_CONNECTIONS) {
      const [address, [oldest]] = [...this.#byAddress].reduce((most, each) =>
        each[1].size > most[1].size ? each : most,
      );
      this.#drop(address, oldest as Socket);
    }
    const address = socket.remoteAddress ?? '';
    this.#byAddress.getOrInsertComputed(address, () => new Set()).add(socket);
    this.#count++;
    const timer = setTimeout(() => socket.destroy(), CONNECTION_TIMEOUT_MS).unref();
    // Ignore connection errors. They concern only the peer, and logging them would let an attacker fill the log.
    socket.unref().on('error', () => undefined);
    socket.on('close', () => {
      clearTimeout(timer);
      this.#drop(address, socket);
    });
  }

  close(): void {
    for (const socket of [...this.#byAddress.values()].flatMap((sockets) => [...sockets])) {
      socket.destroy();
    }
  }

  #drop(address: string, socket: Socket): void {
    const sockets = this.#byAddress.get(address);
    if (sockets?.delete(socket) === true) {
      this.#count--;
      socket.destroy();
      if (sockets.size === 0) {
        this.#byAddress.delete(address);
      }
    }
  }
}

/** Produces the responses, with a bounded amount of work however many requests arrive. */
class ResponseProvider {
  readonly #source: HealthSource;
  #health: Health | undefined;
  #healthExpiryMs = 0;
  /**
   * The connections that wait for the next collection of metrics. Waiting ensures that no request gets values that were
   * collected before the request arrived.
   */
  readonly #waitingScrapers = new Map<Socket, (response: HttpResponse) => void>();
  #timer: NodeJS.Timeout | undefined;
  #nextMetricsMs = 0;

  constructor(source: HealthSource) {
    this.#source = source;
  }

  /** Sends the response for `path`, which is undefined if the request is invalid. */
  find(path: string | undefined, socket: Socket, send: (response: HttpResponse) => void): void {
    const probe = PROBES.get(path ?? '');
    if (probe !== undefined) {
      const health = this.#currentHealth();
      const status = probe(health) ? STATUS.ok : STATUS.unavailable;
      send(createResponse(status, 'application/json', `${JSON.stringify(health)}\n`));
    } else if (path === METRICS_PATH) {
      this.#waitingScrapers.set(socket, send);
      socket.on('close', () => this.#waitingScrapers.delete(socket));
      this.#scheduleMetrics();
    } else {
      const text = `supported requests: GET ${[...PROBES.keys(), METRICS_PATH].join(', ')}\n`;
      send(createResponse(path === undefined ? STATUS.bad : STATUS.notFound, TEXT_CONTENT_TYPE, text));
    }
  }

  close(): void {
    clearTimeout(this.#timer);
    this.#waitingScrapers.clear();
  }

  #currentHealth(): Health {
    if (this.#health === undefined || performance.now() >= this.#healthExpiryMs) {
      this.#health = this.#source.read();
      this.#healthExpiryMs = performance.now() + HEALTH_CACHE_TTL_MS;
    }
    return this.#health;
  }

  #scheduleMetrics(): void {
    if (this.#timer === undefined && this.#waitingScrapers.size > 0) {
      const delayMs = Math.max(this.#nextMetricsMs - performance.now(), 0);
      this.#timer = setTimeout(() => void this.#sendMetrics(), delayMs).unref();
    }
  }

  async #sendMetrics(): Promise<void> {
    const waiting = [...this.#waitingScrapers.values()];
    const startMs = performance.now();
    this.#waitingScrapers.clear();
    const response = await this.#source.metrics().then(
      (text) => createResponse(STATUS.ok, `${TEXT_CONTENT_TYPE}; version=0.0.4`, text),
      (error) => createResponse(STATUS.unavailable, TEXT_CONTENT_TYPE, `${toError(error).message}\n`),
    );
    for (const send of waiting) {
      send(response);
    }
    const nowMs = performance.now();
    this.#nextMetricsMs = nowMs + Math.min(METRICS_DELAY_FACTOR * (nowMs - startMs), MAX_METRICS_DELAY_MS);
    this.#timer = undefined;
    this.#scheduleMetrics();
  }
}

function createResponse(status: string, type: string, text: string): HttpResponse {
  return { status, type, body: Buffer.from(text) };
}
