// SPDX-License-Identifier: Apache-2.0
/** The one TCP port of a gateway. */

import { constants, createPrivateKey, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server, STATUS_CODES } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import { createSecureContext } from 'node:tls';
import { AeronError, ConfigurationError, withFields } from '@aeron/base/internal';
import { type ComponentLogger, FORMATS, resolveHost } from '@aeron/core/internal';
import { type CallError, GATEWAY_PROTOCOL, MAX_FRAME_LENGTH, messageOf } from '@aeron/thin-client/internal';
import { WebSocketServer } from 'ws';
import { Gate } from '../access/gate.ts';
import { type OnError, refusal, versionRefusal } from '../access/refusal.ts';
import { Watched } from '../access/watched.ts';
import { errorBodyOf, RequestError, statusOf } from '../http/errors.ts';
import { HttpApi } from '../http/http-api.ts';
import { headRefusalOf, Request } from '../http/request.ts';
import { GATEWAY_LIMITS } from '../plan/limits.ts';
import type { GatewayPlan } from '../plan/plan.ts';
import type { Entrance } from '../relay/relay-dependencies.ts';
import { WebSocketPeer } from './web-socket.ts';

const CHECK_INTERVAL_MS = 1000;
/** When the gateway shuts down, clients get this long to read the notice before their sockets are closed. */
const CLOSE_MS = 500;
/**
 * The length of the queue of pending TCP connections. It is long, because all clients connect at once after a restart.
 */
const BACKLOG = 4096;
const PROCESS_LIMITS = '/proc/self/limits';

const SERVER_OPTIONS = {
  IncomingMessage: Request as typeof IncomingMessage,
  maxHeaderSize: GATEWAY_LIMITS.headBytes,
  // Node would answer a request without a host, or with an unknown `Expect` header, by itself, outside all our limits.
  requireHostHeader: false,
  headersTimeout: GATEWAY_LIMITS.arrivalMs,
  requestTimeout: GATEWAY_LIMITS.arrivalMs + GATEWAY_LIMITS.drainMs,
  keepAliveTimeout: GATEWAY_LIMITS.idleMs,
  connectionsCheckingInterval: CHECK_INTERVAL_MS,
  noDelay: true,
  keepAlive: true,
  keepAliveInitialDelay: 15_000,
};

const WEB_SOCKET_OPTIONS = {
  noServer: true,
  clientTracking: false,
  perMessageDeflate: false,
  autoPong: false,
  maxPayload: MAX_FRAME_LENGTH,
  // Fragments and chunks are limited in number, because each costs far more memory than its bytes.
  maxFragments: 256,
  maxBufferedChunks: 2048,
  handleProtocols: () => GATEWAY_PROTOCOL,
};

/**
 * Serves WebSocket and HTTP. The service's commands work over HTTP only if some thread runs `serveInputChecks`.
 *
 * @throws ConfigurationError if a file or the address can't be used.
 */
export async function listen(
  plan: GatewayPlan,
  entrance: Entrance,
  onError: OnError,
  logger?: ComponentLogger,
): Promise<{ url: string; close(): Promise<void> }> {
  const maxConnections = Math.min(plan.maxConnections, Math.floor(descriptorLimit() / 2));
  const gate = new Gate({ ...plan, maxConnections }, onError, logger);
  const { server, renewCertificate } = serverOf(plan, onError);
  const webSockets = new WebSocketServer(WEB_SOCKET_OPTIONS);
  const api = new HttpApi(gate, entrance);
  server.maxHeadersCount = GATEWAY_LIMITS.headerCount + 1; // Node drops further headers, and one more shows the excess
  watchConnections(server, gate);
  server.on('checkExpectation', (request, response) => api.onRequest(request, response));
  server.on('request', (request, response) => api.onRequest(request, response));
  server.on('clientError', ({ code, message }: NodeJS.ErrnoException, socket: Socket) => {
    const line = gate.sockets.find(socket);
    if (line !== undefined) {
      gate.unauthenticated.onArrival(line);
    }
    // Only errors of the HTTP parser get an answer. No earlier request may be open, or the client would take the answer
    // for the response to that request.
    if (code?.startsWith('HPE_') && socket.writable && line?.requests.size === 0) {
      const status = code === 'HPE_HEADER_OVERFLOW' ? 431 : 400;
      refuseOnSocket(socket, new RequestError(status, `the request is not valid HTTP: ${message}`));
    } else {
      socket.destroy();
    }
  });
  server.on('upgrade', (request: IncomingMessage, socket: Socket, head: Buffer) => {
    const line = gate.sockets.find(socket);
    const refused = headRefusalOf(request) ?? gate.refusalOf(request) ?? protocolRefusalOf(request);
    if (line === undefined || socket.destroyed || line.requests.size > 0) {
      socket.destroy();
    } else if (refused !== undefined) {
      gate.unauthenticated.onArrival(line);
      refuseOnSocket(socket, refused);
    } else {
      webSockets.handleUpgrade(request, socket, head, (made) => new WebSocketPeer(gate, line, request, made, entrance));
    }
  });
  const port = await bind(server, plan, onError);
  server.on('error', onError);
  const timer = setInterval(() => {
    gate.onSecond();
    api.clients.onSecond();
    renewCertificate();
  }, CHECK_INTERVAL_MS);
  const host = ['0.0.0.0', '[::]'].includes(plan.host) ? 'localhost' : plan.host;
  return {
    url: `${plan.tls === undefined ? 'http' : 'https'}://${host}:${port}`,
    async close() {
      clearInterval(timer);
      const closed = new Promise((resolve) => server.close(resolve));
      const reason = refusal('UNAVAILABLE', 'the gateway is ending');
      gate.visits.forEach((visit) => void visit.end(reason));
      gate.sockets.expire(Number.POSITIVE_INFINITY);
      const overdue = setTimeout(() => gate.sockets.close(), CLOSE_MS);
      await closed;
      clearTimeout(overdue);
      api.close();
    },
  };
}

/** Counts each connection from its first byte, which may be that of a TLS handshake. */
function watchConnections(server: Server, gate: Gate): void {
  const { sockets, unauthenticated, plan } = gate;
  // Node's own listener begins the handshake, which costs many times more than accepting. It has to wait for its turn.
  const [beginHandshake] =
    plan.tls === undefined ? [] : (server.listeners('connection') as ((socket: Socket) => void)[]);
  if (beginHandshake !== undefined) {
    server.off('connection', beginHandshake).on('secureConnection', (socket: Socket) => socket.resume());
  }
  server.on('connection', (socket: Socket) => {
    if (!sockets.add(socket)) {
      gate.warnOfFull(withFields`maxConnections=${plan.maxConnections} address=${socket.remoteAddress}`);
    }
    const line = sockets.find(socket);
    if (line !== undefined) {
      unauthenticated.addConnection(line, socket, beginHandshake?.bind(server, socket));
    }
  });
  server.on(plan.tls === undefined ? 'connection' : 'secureConnection', (socket: Socket) => {
    const line = sockets.find(socket);
    if (line !== undefined) {
      unauthenticated.awaitRequest(line, socket);
    }
  });
}

function serverOf({ tls }: GatewayPlan, onError: OnError): { server: Server; renewCertificate(): void } {
  if (tls === undefined) {
    return { server: createServer(SERVER_OPTIONS), renewCertificate: () => undefined };
  }
  const files = new Watched([tls.certFile, tls.keyFile], (cert, key) => {
    // A renewal writes the two files one after the other, so certificate and key may not match yet.
    if (!new X509Certificate(cert).checkPrivateKey(createPrivateKey(key))) {
      throw new Error('the key is not that of the certificate');
    }
    createSecureContext({ cert, key });
    // Each renegotiation would cost the gateway a signature, and the client almost nothing.
    return { cert, key, secureOptions: constants.SSL_OP_NO_RENEGOTIATION };
  });
  const server = createSecureServer({ ...SERVER_OPTIONS, pauseOnConnect: true, ...files.value });
  return { server, renewCertificate: () => files.check(onError) && server.setSecureContext(files.value) };
}

/** @returns the port. */
async function bind(server: Server, plan: GatewayPlan, onError: OnError): Promise<number> {
  const { host, port, isDefaultPort } = plan;
  try {
    await once(server.listen({ host: await resolveHost(host), port, backlog: BACKLOG }), 'listening');
    return (server.address() as AddressInfo).port;
  } catch (cause) {
    const address = `${host}:${port}`;
    const problem = withFields`the gateway can't listen: address=${address}: ${messageOf(cause)}`;
    if (!isDefaultPort) {
      throw new ConfigurationError(problem, { cause });
    }
    const freePort = await bind(server, { ...plan, port: 0, isDefaultPort: false }, onError);
    onError(
      new AeronError(
        'ENDPOINT_UNAVAILABLE',
        withFields`${problem}. It listens at ${host}:${freePort} instead. Give it an address of its own`,
      ),
    );
    return freePort;
  }
}

/**
 * Returns the process's limit of file descriptors. The gateway must leave some to the member, which fails if it can't
 * open its files. Only Linux tells the limit cheaply, so it is assumed on other systems.
 */
function descriptorLimit(): number {
  const text = existsSync(PROCESS_LIMITS) ? readFileSync(PROCESS_LIMITS, 'latin1') : '';
  const assumed = process.platform === 'darwin' ? 10_240 : Number.POSITIVE_INFINITY;
  return Number(/^Max open files +(\d+)/m.exec(text)?.[1] ?? assumed);
}

function protocolRefusalOf({ headers }: IncomingMessage): CallError | undefined {
  const offered = headers['sec-websocket-protocol'] ?? '';
  return offered.split(',').some((name) => name.trim() === GATEWAY_PROTOCOL)
    ? undefined
    : (versionRefusal(FORMATS.gatewayFrames, Number(/aeron\.v(\d+)/.exec(offered)?.[1])) ??
        refusal('INVALID_MESSAGE', `a WebSocket must offer the subprotocol ${GATEWAY_PROTOCOL}: offered=${offered}`));
}

function refuseOnSocket(socket: Socket, error: CallError): void {
  const status = statusOf(error);
  const body = errorBodyOf(error);
  const headers = `connection: close\r\ncontent-type: application/json\r\ncontent-length: ${Buffer.byteLength(body)}`;
  const destroy = (): unknown => socket.destroy();
  socket.on('error', destroy).end(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n${headers}\r\n\r\n${body}`, destroy);
}
