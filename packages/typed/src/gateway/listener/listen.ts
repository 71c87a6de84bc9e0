// SPDX-License-Identifier: Apache-2.0
/** Listens on the gateway's single TCP port. */

import { constants, createPrivateKey, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server, STATUS_CODES } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import { createSecureContext } from 'node:tls';
import { AeronError, ConfigurationError, withFields } from '@aeron/base/internal';
import { type ComponentLogger, FORMATS, resolveHost } from '@aeron/core/internal';
import { type CallError, errorMessageOf, GATEWAY_PROTOCOL, MAX_FRAME_LENGTH } from '@aeron/service-protocol/internal';
import { WebSocketServer } from 'ws';
import { AccessControl } from '../access/access-control.ts';
import { type OnError, rejection, versionRejection } from '../access/rejection.ts';
import { WatchedFiles } from '../access/watched-files.ts';
import type { GatewayConfig } from '../config/gateway-config.ts';
import { GATEWAY_LIMITS } from '../config/limits.ts';
import { errorBodyOf, RequestError, statusOf } from '../http/errors.ts';
import { HttpApi } from '../http/http-api.ts';
import { headRejectionOf, Request } from '../http/request.ts';
import type { RelayAcceptor } from '../relay/relay-dependencies.ts';
import { WebSocketPeer } from './web-socket.ts';

const CHECK_INTERVAL_MS = 1000;
/** When the gateway shuts down, clients get this long to read the notice before their sockets are closed. */
const SHUTDOWN_GRACE_MS = 500;
/** The length of the TCP accept queue. It is large, because all clients connect together after a restart. */
const LISTEN_BACKLOG = 4096;
const PROCESS_LIMITS_PATH = '/proc/self/limits';

const SERVER_OPTIONS = {
  IncomingMessage: Request as typeof IncomingMessage,
  maxHeaderSize: GATEWAY_LIMITS.headBytes,
  // Otherwise Node would itself reject a request without a `Host` header, bypassing the gateway's limits. The
  // `checkExpectation` listener below does the same for an unknown `Expect` header.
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
  config: GatewayConfig,
  acceptor: RelayAcceptor,
  onError: OnError,
  logger?: ComponentLogger,
): Promise<{ url: string; close(): Promise<void> }> {
  const maxConnections = Math.min(config.maxConnections, Math.floor(fileDescriptorLimit() / 2));
  const accessControl = new AccessControl({ ...config, maxConnections }, onError, logger);
  const { server, reloadCertificate } = serverOf(config, onError);
  const webSockets = new WebSocketServer(WEB_SOCKET_OPTIONS);
  const api = new HttpApi(accessControl, acceptor);
  server.maxHeadersCount = GATEWAY_LIMITS.headerCount + 1; // Node drops further headers; +1 lets us detect too many
  watchConnections(server, accessControl);
  server.on('checkExpectation', (request, response) => api.onRequest(request, response));
  server.on('request', (request, response) => api.onRequest(request, response));
  server.on('clientError', ({ code, message }: NodeJS.ErrnoException, socket: Socket) => {
    const socketState = accessControl.sockets.find(socket);
    if (socketState !== undefined) {
      accessControl.unauthenticated.onFirstRequest(socketState);
    }
    // Respond only to HTTP parser errors, and only if no earlier request is pending. Otherwise the client would mistake
    // the error response for the response to that earlier request.
    if (code?.startsWith('HPE_') && socket.writable && socketState?.requests.size === 0) {
      const status = code === 'HPE_HEADER_OVERFLOW' ? 431 : 400;
      rejectOnSocket(socket, new RequestError(status, `the request is not valid HTTP: ${message}`));
    } else {
      socket.destroy();
    }
  });
  server.on('upgrade', (request: IncomingMessage, socket: Socket, head: Buffer) => {
    const socketState = accessControl.sockets.find(socket);
    const rejected = headRejectionOf(request) ?? accessControl.rejectionOf(request) ?? protocolRejectionOf(request);
    if (socketState === undefined || socket.destroyed || socketState.requests.size > 0) {
      socket.destroy();
    } else if (rejected !== undefined) {
      accessControl.unauthenticated.onFirstRequest(socketState);
      rejectOnSocket(socket, rejected);
    } else {
      webSockets.handleUpgrade(
        request,
        socket,
        head,
        (webSocket) => new WebSocketPeer(accessControl, socketState, request, webSocket, acceptor),
      );
    }
  });
  const port = await bind(server, config, onError);
  server.on('error', onError);
  const timer = setInterval(() => {
    accessControl.onSecond();
    api.clients.onSecond();
    reloadCertificate();
  }, CHECK_INTERVAL_MS);
  const host = ['0.0.0.0', '[::]'].includes(config.host) ? 'localhost' : config.host;
  return {
    url: `${config.tls === undefined ? 'http' : 'https'}://${host}:${port}`,
    async close() {
      clearInterval(timer);
      const closed = new Promise((resolve) => server.close(resolve));
      const reason = rejection('UNAVAILABLE', 'the gateway is shutting down');
      accessControl.activeClients.forEach((access) => void access.end(reason));
      accessControl.sockets.expire(Number.POSITIVE_INFINITY);
      const closeTimer = setTimeout(() => accessControl.sockets.close(), SHUTDOWN_GRACE_MS);
      await closed;
      clearTimeout(closeTimer);
      api.close();
    },
  };
}

/** Tracks each connection from the moment that it is accepted, before any TLS handshake. */
function watchConnections(server: Server, accessControl: AccessControl): void {
  const { sockets, unauthenticated, config } = accessControl;
  // Remove Node's listener that starts the TLS handshake, and call it later, so that handshakes can be queued.
  const [beginHandshake] =
    config.tls === undefined ? [] : (server.listeners('connection') as ((socket: Socket) => void)[]);
  if (beginHandshake !== undefined) {
    server.off('connection', beginHandshake).on('secureConnection', (socket: Socket) => socket.resume());
  }
  server.on('connection', (socket: Socket) => {
    if (!sockets.add(socket)) {
      accessControl.warnGatewayFull(
        withFields`maxConnections=${config.maxConnections} address=${socket.remoteAddress}`,
      );
    }
    const socketState = sockets.find(socket);
    if (socketState !== undefined) {
      unauthenticated.addConnection(socketState, socket, beginHandshake?.bind(server, socket));
    }
  });
  server.on(config.tls === undefined ? 'connection' : 'secureConnection', (socket: Socket) => {
    const socketState = sockets.find(socket);
    if (socketState !== undefined) {
      unauthenticated.awaitRequest(socketState, socket);
    }
  });
}

function serverOf({ tls }: GatewayConfig, onError: OnError): { server: Server; reloadCertificate(): void } {
  if (tls === undefined) {
    return { server: createServer(SERVER_OPTIONS), reloadCertificate: () => undefined };
  }
  const files = new WatchedFiles([tls.certFile, tls.keyFile], (cert, key) => {
    // A certificate renewal writes the two files one after the other, so certificate and key may not match yet.
    if (!new X509Certificate(cert).checkPrivateKey(createPrivateKey(key))) {
      throw new Error('the key does not match the certificate');
    }
    createSecureContext({ cert, key });
    // Disable TLS renegotiation, which makes the gateway compute a signature but costs an attacker almost nothing.
    return { cert, key, secureOptions: constants.SSL_OP_NO_RENEGOTIATION };
  });
  const server = createSecureServer({ ...SERVER_OPTIONS, pauseOnConnect: true, ...files.value });
  return { server, reloadCertificate: () => files.check(onError) && server.setSecureContext(files.value) };
}

/** Binds the server, falling back to a free port if the default one is taken. @returns the port. */
async function bind(server: Server, config: GatewayConfig, onError: OnError): Promise<number> {
  const { host, port, isDefaultPort } = config;
  try {
    await once(server.listen({ host: await resolveHost(host), port, backlog: LISTEN_BACKLOG }), 'listening');
    return (server.address() as AddressInfo).port;
  } catch (cause) {
    const address = `${host}:${port}`;
    const problem = withFields`the gateway cannot listen: address=${address}: ${errorMessageOf(cause)}`;
    if (!isDefaultPort) {
      throw new ConfigurationError(problem, { cause });
    }
    const freePort = await bind(server, { ...config, port: 0, isDefaultPort: false }, onError);
    onError(
      new AeronError(
        'ENDPOINT_UNAVAILABLE',
        withFields`${problem}. Listening on ${host}:${freePort} instead. Give the gateway a dedicated address`,
      ),
    );
    return freePort;
  }
}

/** The process's file descriptor limit, which the gateway shares with the member. Only Linux reports it cheaply. */
function fileDescriptorLimit(): number {
  const text = existsSync(PROCESS_LIMITS_PATH) ? readFileSync(PROCESS_LIMITS_PATH, 'latin1') : '';
  const fallback = process.platform === 'darwin' ? 10_240 : Number.POSITIVE_INFINITY;
  return Number(/^Max open files +(\d+)/m.exec(text)?.[1] ?? fallback);
}

function protocolRejectionOf({ headers }: IncomingMessage): CallError | undefined {
  const offered = headers['sec-websocket-protocol'] ?? '';
  return offered.split(',').some((name) => name.trim() === GATEWAY_PROTOCOL)
    ? undefined
    : (versionRejection(FORMATS.gatewayFrames, Number(/aeron\.v(\d+)/.exec(offered)?.[1])) ??
        rejection('INVALID_MESSAGE', `a WebSocket must offer the subprotocol ${GATEWAY_PROTOCOL}: offered=${offered}`));
}

function rejectOnSocket(socket: Socket, error: CallError): void {
  const status = statusOf(error);
  const body = errorBodyOf(error);
  const headers = `connection: close\r\ncontent-type: application/json\r\ncontent-length: ${Buffer.byteLength(body)}`;
  const destroy = (): unknown => socket.destroy();
  socket.on('error', destroy).end(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n${headers}\r\n\r\n${body}`, destroy);
}
