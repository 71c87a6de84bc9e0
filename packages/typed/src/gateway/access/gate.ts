// SPDX-License-Identifier: Apache-2.0
/**
 * The checks and the limits that a WebSocket and an HTTP request have in common. See ADR 283 and
 * docs/internals/typed-services.md#the-gateway.
 */

import type { IncomingMessage } from 'node:http';
import { BlockList, isIP } from 'node:net';
import { AeronError, type MessageText, withFields } from '@aeron/base/internal';
import type { ComponentLogger } from '@aeron/core/internal';
import { type CallError, isPlainLoopback } from '@aeron/thin-client/internal';
import { GATEWAY_LIMITS } from '../plan/limits.ts';
import type { GatewayPlan } from '../plan/plan.ts';
import { TimeSlices, threadHost } from '../relay/time-slices.ts';
import { GatewayQuotas, type Holder, OpenRate, Queues } from './gateway-quotas.ts';
import { type OnError, refusal, textOf } from './refusal.ts';
import { RefusedTokens } from './refused-tokens.ts';
import { type Line, networkOf, Sockets } from './sockets.ts';
import { type Bearer, familyOf, type Pass, Tokens } from './tokens.ts';
import { headBytesOf, Unauthenticated } from './unauthenticated.ts';

const WARNING_INTERVAL_MS = 60_000;
/** A usual head does not count against the caller's memory, because the number of connections bounds its sum. */
const FREE_HEAD_BYTES = 4096;
const PROXY_HEADERS = ['forwarded', 'x-forwarded-for', 'x-forwarded-host', 'x-forwarded-proto', 'x-real-ip'];

export class Gate {
  readonly plan: GatewayPlan;
  readonly onError: OnError;
  readonly tokens: Tokens;
  readonly refusedTokens: RefusedTokens;
  readonly sockets: Sockets;
  readonly unauthenticated: Unauthenticated;
  readonly connections: GatewayQuotas;
  readonly buffers = new GatewayQuotas('bufferLength', GATEWAY_LIMITS.bufferLength);
  readonly opens: OpenRate;
  /** Shares the time for making and writing JSON. */
  readonly slices: TimeSlices;
  readonly conversions = new Queues();
  readonly visits = new Set<Visit>();
  readonly #proxies = new BlockList();
  #warnedMs = Number.NEGATIVE_INFINITY;

  /** @throws ConfigurationError. */
  constructor(plan: GatewayPlan, onError: OnError, logger?: ComponentLogger) {
    this.plan = plan;
    this.onError = onError;
    this.tokens = new Tokens(plan, onError);
    this.refusedTokens = new RefusedTokens(logger);
    this.sockets = new Sockets(plan.maxConnections);
    this.connections = new GatewayQuotas('maxConnections', plan.maxConnections);
    this.slices = new TimeSlices(threadHost(onError));
    this.opens = new OpenRate(plan.maxConnections);
    this.unauthenticated = new Unauthenticated(plan.tls !== undefined, (network) =>
      this.warnOfFull(withFields`unauthenticatedBytes=${GATEWAY_LIMITS.unauthenticatedBytes} network=${network}`),
    );
    plan.proxies.forEach((network) => void this.#proxies.addSubnet(...network));
  }

  onSecond(): void {
    this.tokens.check();
    this.refusedTokens.report(performance.now());
    this.sockets.expire(performance.now());
    this.opens.onSecond();
  }

  warnOfFull(details: MessageText): void {
    if (performance.now() > this.#warnedMs + WARNING_INTERVAL_MS) {
      this.#warnedMs = performance.now();
      this.onError(
        new AeronError(
          'LIMIT_REACHED',
          withFields`the gateway is full, and ends connections that no caller uses: ${details}`,
        ),
      );
    }
  }

  /** @returns why a request must not be served, whatever token it has. */
  refusalOf({ headers, socket }: IncomingMessage): CallError | undefined {
    const { needsTokens, origins, proxies, tls } = this.plan;
    const { host = '', origin, 'sec-fetch-site': site } = headers;
    const forbidden = (text: string): CallError => refusal('FORBIDDEN', text);
    if (proxies.length > 0 && tls === undefined && !this.#isProxy(socket.remoteAddress)) {
      return forbidden(`a gateway without TLS serves only its proxies: address=${socket.remoteAddress}`);
    }
    // Prevents DNS rebinding: a web page can point its own host name at 127.0.0.1, and would then pass the origin
    // check.
    if (!needsTokens && !isPlainLoopback(host.replace(/:\d+$/, ''))) {
      return forbidden(`a gateway without tokens answers only to localhost: host=${host}`);
    }
    if (!needsTokens && PROXY_HEADERS.some((name) => name in headers)) {
      return forbidden('a gateway without tokens serves no proxy. Declare it in proxies (--gateway-proxies)');
    }
    // A browser sends no `Origin` header for an image, a script or a frame. Then `Sec-Fetch-Site` tells whether the
    // request comes from another site.
    const isAllowed =
      origin === undefined
        ? needsTokens || site === undefined || site === 'none' || site === 'same-origin'
        : origins.includes(origin) || origins.includes('*') || origin.replace(/^https?:\/\//, '') === host;
    return isAllowed
      ? undefined
      : forbidden(`this web page may not use the gateway: origin=${origin}. Add it to origins (--gateway-origins)`);
  }

  /**
   * Returns the client's network. Behind a known proxy, it uses the last address in `X-Forwarded-For`, which the proxy
   * has added. The network is only used for fair scheduling, and never for rights.
   */
  networkOf({ headers, socket }: IncomingMessage, line: Line): string {
    const addresses = String(headers['x-forwarded-for'] ?? '');
    const client = addresses.slice(addresses.lastIndexOf(',') + 1).trim();
    return isIP(client) !== 0 && this.#isProxy(socket.remoteAddress) ? networkOf(client) : line.network;
  }

  /** Whether a request is known to come through a proxy. Anybody can claim that, so it must grant nothing. */
  isProxied({ headers }: IncomingMessage): boolean {
    return PROXY_HEADERS.some((name) => name in headers);
  }

  #isProxy(address = ''): boolean {
    return this.#proxies.check(address, familyOf(address));
  }
}

/**
 * A WebSocket or an HTTP request. It tracks the gateway's resources that it holds, and releases them when it closes.
 */
export abstract class Visit implements Bearer, Holder {
  readonly address: string;
  readonly network: string;
  readonly headBytes: number;
  hasEnded = false;
  /** Undefined until a token was accepted. */
  caller: string | undefined;
  protected readonly gate: Gate;
  readonly #line: Line;
  /** A body in chunks can end with trailers, which may be as long as a head. */
  readonly #trailerBytes: number;

  constructor(gate: Gate, line: Line, request: IncomingMessage) {
    this.gate = gate;
    this.#line = line;
    this.address = request.socket.remoteAddress ?? '';
    this.network = gate.networkOf(request, line);
    line.requests.add(this);
    gate.visits.add(this);
    this.headBytes = headBytesOf(request);
    this.#trailerBytes = 'transfer-encoding' in request.headers ? GATEWAY_LIMITS.headBytes : 0;
    gate.unauthenticated.onArrival(line);
    gate.unauthenticated.addRequest(this, request);
  }

  /** Ends the visit, and tells the client why. */
  abstract end(reason: CallError): void;

  /** @throws CallError. */
  async admit(token: string | undefined): Promise<Pass> {
    const pass = await this.gate.tokens.admit(this, token).catch((error: CallError) => {
      if (error.code === 'UNAUTHENTICATED') {
        this.gate.refusedTokens.add(this.network, textOf(error));
      }
      throw error;
    });
    if (this.hasEnded) {
      throw refusal('UNAVAILABLE', 'the connection has ended');
    }
    if (this.caller === undefined) {
      this.gate.connections.add(pass.caller, this, 1);
      this.gate.sockets.use(this.#line);
      this.caller = pass.caller;
      this.gate.unauthenticated.remove(this);
      this.hold(Math.max(0, this.headBytes - FREE_HEAD_BYTES) + this.#trailerBytes);
    }
    return pass;
  }

  /**
   * Counts bytes in memory against the caller's quota.
   *
   * @param length the number of bytes. A negative number releases bytes.
   * @throws CallError LIMIT_REACHED.
   */
  hold(length: number): void {
    if (this.caller !== undefined && length !== 0 && this.#line.requests.has(this)) {
      this.gate.buffers.add(this.caller, this, length);
    }
  }

  evict(reason: CallError): void {
    this.end(reason);
    // Only the end of the socket frees what waits in it. The reason leaves first, unless the client reads nothing.
    setImmediate(() => this.#line.socket.destroy());
  }

  /** Releases all resources that this visit holds. Idempotent. */
  onClose(): void {
    this.hasEnded = true;
    this.gate.tokens.release(this);
    this.gate.visits.delete(this);
    this.gate.unauthenticated.remove(this);
    if (this.#line.requests.delete(this) && this.caller !== undefined) {
      this.gate.connections.release(this.caller, this);
      this.gate.buffers.release(this.caller, this);
      this.gate.sockets.release(this.#line);
    }
  }
}
