// SPDX-License-Identifier: Apache-2.0
/** Checks and limits for both WebSockets and HTTP. See ADR 283 and docs/internals/typed-services.md#the-gateway. */

import type { IncomingMessage } from 'node:http';
import { BlockList, isIP } from 'node:net';
import { AeronError, type MessageText, withFields } from '@aeron/base/internal';
import type { ComponentLogger } from '@aeron/core/internal';
import type { CallError } from '@aeron/service-protocol/internal';
import type { GatewayConfig } from '../config/gateway-config.ts';
import { GATEWAY_LIMITS } from '../config/limits.ts';
import { TimeSlices, threadHost } from '../relay/time-slices.ts';
import { GatewayQuotas, OpenRateLimiter, type QuotaHolder, SerialQueues } from './gateway-quotas.ts';
import { RejectedTokens } from './rejected-tokens.ts';
import { type OnError, rejection, rejectionMessage } from './rejection.ts';
import { networkOf, type SocketState, Sockets } from './sockets.ts';
import { type Bearer, ipFamilyOf, Tokens, type VerifiedToken } from './tokens.ts';
import { headBytesOf, UnauthenticatedLimiter } from './unauthenticated.ts';

const WARNING_INTERVAL_MS = 60_000;
/** The bytes of HTTP headers per request that are not charged to the caller. The connection limit bounds them. */
const UNCHARGED_HEADER_BYTES = 4096;
const PROXY_HEADERS = ['forwarded', 'x-forwarded-for', 'x-forwarded-host', 'x-forwarded-proto', 'x-real-ip'];

export class AccessControl {
  readonly config: GatewayConfig;
  readonly onError: OnError;
  readonly tokens: Tokens;
  readonly rejectedTokens: RejectedTokens;
  readonly sockets: Sockets;
  readonly unauthenticated: UnauthenticatedLimiter;
  readonly connectionQuotas: GatewayQuotas;
  readonly buffers = new GatewayQuotas('bufferLength', GATEWAY_LIMITS.bufferLength);
  readonly openLimiter: OpenRateLimiter;
  /** Schedules the CPU time for encoding and writing JSON fairly among callers. */
  readonly timeSlices: TimeSlices;
  readonly conversionQueues = new SerialQueues();
  readonly activeClients = new Set<ClientAccess>();
  readonly #proxies = new BlockList();
  #lastWarningMs = Number.NEGATIVE_INFINITY;

  /** @throws ConfigurationError. */
  constructor(config: GatewayConfig, onError: OnError, logger?: ComponentLogger) {
    this.config = config;
    this.onError = onError;
    this.tokens = new Tokens(config, onError);
    this.rejectedTokens = new RejectedTokens(logger);
    this.sockets = new Sockets(config.maxConnections);
    this.connectionQuotas = new GatewayQuotas('maxConnections', config.maxConnections);
    this.timeSlices = new TimeSlices(threadHost(onError));
    this.openLimiter = new OpenRateLimiter(config.maxConnections);
    this.unauthenticated = new UnauthenticatedLimiter(config.tls !== undefined, (network) =>
      this.warnGatewayFull(withFields`unauthenticatedBytes=${GATEWAY_LIMITS.unauthenticatedBytes} network=${network}`),
    );
    config.proxies.forEach((network) => void this.#proxies.addSubnet(...network));
  }

  onSecond(): void {
    this.tokens.check();
    this.rejectedTokens.report(performance.now());
    this.sockets.expire(performance.now());
    this.openLimiter.expire(performance.now());
  }

  warnGatewayFull(details: MessageText): void {
    if (performance.now() > this.#lastWarningMs + WARNING_INTERVAL_MS) {
      this.#lastWarningMs = performance.now();
      this.onError(
        new AeronError('LIMIT_REACHED', withFields`the gateway is full and is closing unused connections: ${details}`),
      );
    }
  }

  /** Checks the source address and origin of a request. @returns the rejection, if any. */
  rejectionOf({ headers, socket }: IncomingMessage): CallError | undefined {
    const { origins, proxies, tls } = this.config;
    const { host = '', origin } = headers;
    const forbidden = (text: string): CallError => rejection('FORBIDDEN', text);
    if (proxies.length > 0 && tls === undefined && !this.#isProxy(socket.remoteAddress)) {
      return forbidden(
        `a gateway without TLS accepts connections only from its proxies: address=${socket.remoteAddress}`,
      );
    }
    const isAllowed =
      origin === undefined ||
      origins.includes(origin) ||
      origins.includes('*') ||
      origin.replace(/^https?:\/\//, '') === host;
    return isAllowed
      ? undefined
      : forbidden(`origin not allowed: origin=${origin}. Add it to origins (--gateway-origins)`);
  }

  /**
   * Returns the client's network. Behind a configured proxy, it is derived from the last address in `X-Forwarded-For`,
   * which that proxy added. The network is used only for fair scheduling, and never for permissions.
   */
  networkOf({ headers, socket }: IncomingMessage, socketState: SocketState): string {
    const addresses = String(headers['x-forwarded-for'] ?? '');
    const client = addresses.slice(addresses.lastIndexOf(',') + 1).trim();
    return isIP(client) !== 0 && this.#isProxy(socket.remoteAddress) ? networkOf(client) : socketState.network;
  }

  /** Whether a request has proxy headers. Any client can forge them, so never base a permission on the result. */
  isProxied({ headers }: IncomingMessage): boolean {
    return PROXY_HEADERS.some((name) => name in headers);
  }

  #isProxy(address = ''): boolean {
    return this.#proxies.check(address, ipFamilyOf(address));
  }
}

/** One client's WebSocket or HTTP request. Tracks the gateway resources that it uses, and releases them on close. */
export abstract class ClientAccess implements Bearer, QuotaHolder {
  readonly address: string;
  readonly network: string;
  readonly headBytes: number;
  hasEnded = false;
  /** The client's identity. Undefined until its token has been accepted. */
  caller: string | undefined;
  protected readonly accessControl: AccessControl;
  readonly #socketState: SocketState;
  /** Memory reserved for the trailers of a chunked body, which may be as large as the headers. */
  readonly #trailerBytes: number;

  constructor(accessControl: AccessControl, socketState: SocketState, request: IncomingMessage) {
    this.accessControl = accessControl;
    this.#socketState = socketState;
    this.address = request.socket.remoteAddress ?? '';
    this.network = accessControl.networkOf(request, socketState);
    socketState.requests.add(this);
    accessControl.activeClients.add(this);
    this.headBytes = headBytesOf(request);
    this.#trailerBytes = 'transfer-encoding' in request.headers ? GATEWAY_LIMITS.headBytes : 0;
    accessControl.unauthenticated.onFirstRequest(socketState);
    accessControl.unauthenticated.addRequest(this, request);
  }

  /** Closes the WebSocket or request, and tells the client why. */
  abstract end(reason: CallError): void;

  /** Verifies the token, and charges this connection to its caller. @throws CallError. */
  async admit(token: string | undefined): Promise<VerifiedToken> {
    const verified = await this.accessControl.tokens.admit(this, token).catch((error: CallError) => {
      if (error.code === 'UNAUTHENTICATED') {
        this.accessControl.rejectedTokens.add(this.network, rejectionMessage(error));
      }
      throw error;
    });
    if (this.hasEnded) {
      throw rejection('UNAVAILABLE', 'the connection closed');
    }
    if (this.caller === undefined) {
      this.accessControl.connectionQuotas.add(verified.caller, this, 1);
      this.accessControl.sockets.markInUse(this.#socketState);
      this.caller = verified.caller;
      this.accessControl.unauthenticated.remove(this);
      this.chargeBytes(Math.max(0, this.headBytes - UNCHARGED_HEADER_BYTES) + this.#trailerBytes);
    }
    return verified;
  }

  /** Charges bytes to the caller's memory quota, or releases them if negative. @throws CallError LIMIT_REACHED. */
  chargeBytes(length: number): void {
    if (this.caller !== undefined && length !== 0 && this.#socketState.requests.has(this)) {
      this.accessControl.buffers.add(this.caller, this, length);
    }
  }

  evict(reason: CallError): void {
    this.end(reason);
    // Destroy the socket, because only that frees its buffered data. The reason was sent first, but a client that does
    // not read never receives it.
    setImmediate(() => this.#socketState.socket.destroy());
  }

  /** Releases all resources of this WebSocket or request. Idempotent. */
  onClose(): void {
    this.hasEnded = true;
    this.accessControl.tokens.release(this);
    this.accessControl.activeClients.delete(this);
    this.accessControl.unauthenticated.remove(this);
    if (this.#socketState.requests.delete(this) && this.caller !== undefined) {
      this.accessControl.connectionQuotas.release(this.caller, this);
      this.accessControl.buffers.release(this.caller, this);
      this.accessControl.sockets.release(this.#socketState);
    }
  }
}
