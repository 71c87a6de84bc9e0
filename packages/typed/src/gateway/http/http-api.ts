// SPDX-License-Identifier: Apache-2.0
/** Validates, authenticates and routes HTTP requests. See docs/internals/typed-services.md#the-gateway. */
import { isUtf8 } from 'node:buffer';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { unescape as unescapeQuery } from 'node:querystring';
import { FORMATS } from '@aeron/core/internal';
import { UPGRADE_NOT_FORWARDED_TEXT } from '@aeron/service-protocol/internal';
import { TrieRouter } from 'hono/router/trie-router';
import type { AccessControl } from '../access/access-control.ts';
import { rejection, versionRejection } from '../access/rejection.ts';
import { GATEWAY_LIMITS } from '../config/limits.ts';
import type { RelayAcceptor } from '../relay/relay-dependencies.ts';
import { BUILT_IN_ROUTES, encodeSegment, serviceRoutes } from './call-routes.ts';
import { Clients } from './clients.ts';
import { RequestError } from './errors.ts';
import { EventCache } from './event-cache.ts';
import { EventStream, type StreamDependencies } from './event-stream.ts';
import { Exchange, JSON_TYPE, STREAM_TYPE } from './exchange.ts';
import { InputChecker } from './input-checker.ts';
import { estimateParsedHeapBytes, parseJson } from './json.ts';
import { openApiOf } from './openapi.ts';
import { hasCapacityFor, headRejectionOf } from './request.ts';
import { checkParameters, type Route } from './route.ts';
import { TOPIC_ROUTES } from './topic-routes.ts';
import { WORK_ROUTES } from './work-routes.ts';

const TOKEN_PARAMETER = 'access_token';
/** The scheme and authority of a target in absolute form, which a server must accept (RFC 9112, 3.2.2). */
const ABSOLUTE_FORM_PATTERN = /^https?:\/\/[^/?]*\/?/i;
const NO_BODY = Buffer.alloc(0);
/** The maximum bytes of heap per received byte, for a string that is decoded from a URL or from JSON. */
const HEAP_BYTES_PER_INPUT_BYTE = 2;

export class HttpApi {
  readonly clients: Clients;
  readonly #inputChecker: InputChecker;
  readonly #accessControl: AccessControl;
  readonly #acceptor: RelayAcceptor;
  readonly #router = new TrieRouter<Route>();
  readonly #openApi: string;
  readonly #streams: StreamDependencies;

  constructor(accessControl: AccessControl, acceptor: RelayAcceptor) {
    this.#inputChecker = new InputChecker(accessControl.config.checkChannel);
    const serviceCallRoutes = serviceRoutes(accessControl.config.service, this.#inputChecker);
    const routes = [...serviceCallRoutes, ...TOPIC_ROUTES, ...WORK_ROUTES, ...BUILT_IN_ROUTES];
    this.clients = new Clients(acceptor, accessControl.onError);
    this.#accessControl = accessControl;
    this.#acceptor = acceptor;
    this.#streams = { acceptor, slices: accessControl.timeSlices, cache: new EventCache() };
    this.#openApi = JSON.stringify(openApiOf(routes, accessControl.config));
    for (const each of routes) {
      this.#router.add('ALL', each.path.replace(/\{(\w+)\}/g, ':$1'), each);
    }
  }

  close(): void {
    this.clients.close();
    this.#inputChecker.close();
  }

  onRequest(request: IncomingMessage, response: ServerResponse): void {
    const socketState = this.#accessControl.sockets.find(request.socket);
    if (socketState === undefined || !hasCapacityFor(socketState, request)) {
      request.socket.destroy();
      return;
    }
    const exchange = new Exchange(this.#accessControl, socketState, request, response);
    void exchange.run(() => this.#serve(exchange));
  }

  async #serve(exchange: Exchange): Promise<void> {
    const { request, response } = exchange;
    const [path = '', search = ''] = (request.url ?? '').replace(ABSOLUTE_FORM_PATTERN, '/').split(/\?(.*)/);
    response.setHeader('cache-control', 'no-store').setHeader('x-content-type-options', 'nosniff');
    if (path === '/ready') {
      // This route needs no token. So the response omits why the gateway is not ready, which would reveal members.
      const isReady = this.#acceptor.unavailableReason === undefined;
      return exchange.respond(isReady ? 200 : 503, JSON.stringify({ isReady }));
    }
    const rejected = headRejectionOf(request) ?? this.#accessControl.rejectionOf(request);
    if (rejected !== undefined) {
      throw rejected;
    }
    if ('sec-websocket-key' in request.headers) {
      response.setHeader('upgrade', 'websocket').setHeader('connection', 'upgrade, close');
      throw new RequestError(426, UPGRADE_NOT_FORWARDED_TEXT);
    }
    if (setCorsHeaders(exchange) === 'preflight') {
      return exchange.respond(200, '{}');
    }
    checkVersion(String(request.headers['aeron-version'] ?? 1));
    // Parsed input can be many times larger than its text. So keep it across an await only if it is charged to the
    // caller's quota.
    const { caller } = await exchange.admit(tokenOf(request, search));
    if (path === '/openapi.json' && methodOf(request) === 'GET') {
      return exchange.respond(200, this.#openApi);
    }
    exchange.chargeBytes(HEAP_BYTES_PER_INPUT_BYTE * (path.length + search.length));
    const [route, nonBodyParameters] = this.#resolveRoute(exchange, path, search);
    const body = route.method === 'POST' ? await exchange.body() : NO_BODY;
    exchange.dropBody();
    const mediaType = mediaTypeOf(route, request, body);
    exchange.chargeBytes(
      mediaType === JSON_TYPE
        ? HEAP_BYTES_PER_INPUT_BYTE * body.length + estimateParsedHeapBytes(body, route.maxInputValues)
        : 0,
    );
    const input = {
      ...nonBodyParameters,
      ...checkParameters(
        route.parameters,
        'body',
        route.content === undefined && body.length > 0 ? parseJson(body) : {},
      ),
    };
    if (exchange.hasEnded) {
      return;
    }
    const selection = request.headers.accept?.includes(STREAM_TYPE) ? route.streamOf?.(input) : undefined;
    if (selection !== undefined && request.method === 'HEAD') {
      return exchange.respondWithStreamHead();
    }
    if (selection !== undefined) {
      this.#accessControl.openLimiter.count(caller);
      exchange.source = new EventStream(exchange, this.#streams, caller, selection);
      return;
    }
    const { signal } = exchange;
    return this.clients.use(caller, async (client) => {
      if (!route.isQuery) {
        exchange.markMayHaveApplied();
      }
      const result = await route.run({ ...client, exchange, signal, body, mediaType }, input);
      exchange.respond(200, JSON.stringify(result ?? null));
    });
  }

  /** @returns the route, and the validated values of its path, query and header parameters. */
  #resolveRoute(exchange: Exchange, path: string, search: string): [Route, object] {
    const [route, names] = this.#findRoute(exchange, path);
    const values = {
      ...checkParameters(route.parameters, 'path', names),
      ...checkParameters(route.parameters, 'query', queryValuesOf(route, search)),
      ...checkParameters(route.parameters, 'header', headerValuesOf(route, exchange.request)),
    };
    return [route, values];
  }

  /** Finds the route for a request. @returns the route, and the values of its path parameters. */
  #findRoute({ request, response }: Exchange, path: string): [Route, object] {
    const method = methodOf(request);
    const parts = splitUrlPart(path, '/', 'path').map((part) => encodeSegment(decodeSegment(part)));
    const [matches] = this.#router.match('ALL', parts.join('/'));
    const [route, names = {}] = matches.find(([each]) => each.method === method) ?? [];
    if (route !== undefined) {
      return [
        route,
        Object.fromEntries(Object.entries(names).map(([name, part]) => [name, decodeSegment(String(part))])),
      ];
    }
    if (matches.length === 0) {
      throw rejection('UNKNOWN_CALL', `route not found: path=${path.slice(0, 200)}. /openapi.json lists all routes`);
    }
    const allowed = matches.map(([each]) => (each.method === 'GET' ? 'GET, HEAD' : each.method)).join(', ');
    response.setHeader('allow', allowed);
    throw new RequestError(405, `method not allowed: method=${request.method}. Use ${allowed}`);
  }
}

/** HEAD is served as GET, and Node omits the body. */
function methodOf({ method }: IncomingMessage): string | undefined {
  return method === 'HEAD' ? 'GET' : method;
}

/** Sets the CORS headers for an accepted origin. They never allow credentials, since the gateway ignores cookies. */
function setCorsHeaders({ request: { method, headers }, response }: Exchange): 'preflight' | 'request' {
  if (headers.origin === undefined) {
    return 'request';
  }
  response.setHeader('access-control-allow-origin', headers.origin).setHeader('vary', 'origin');
  if (method !== 'OPTIONS') {
    response.setHeader('access-control-expose-headers', '*');
    return 'request';
  }
  response
    .setHeader('access-control-allow-methods', 'GET, HEAD, POST')
    .setHeader('access-control-allow-headers', 'authorization, *')
    .setHeader('access-control-allow-private-network', 'true')
    .setHeader('access-control-max-age', '600');
  return 'preflight';
}

/**
 * Returns the token of a request. Proxies log URLs, so a token belongs in the `Authorization` header. Only an event
 * stream may have it in the URL, because an EventSource can't set headers.
 */
function tokenOf(request: IncomingMessage, search: string): string | undefined {
  const { headers } = request;
  const mayBeInUrl = methodOf(request) === 'GET' && headers.accept?.includes(STREAM_TYPE);
  const tokenFromUrl = () => parseQuery(search).find(([name]) => name === TOKEN_PARAMETER)?.[1];
  return /^bearer +(\S+)$/i.exec(headers.authorization ?? '')?.[1] ?? (mayBeInUrl ? tokenFromUrl() : undefined);
}

/** Splits the URL's path or query. The number of pieces is limited, because each has a large memory overhead. */
function splitUrlPart(text: string, separator: string, partName: 'path' | 'query'): string[] {
  const { urlPartCount } = GATEWAY_LIMITS;
  const parts = text.split(separator, urlPartCount + 1);
  if (parts.length > urlPartCount) {
    throw new RequestError(414, `the ${partName} has too many parts: maxCount=${urlPartCount}`);
  }
  return parts;
}

/** Avoids `URLSearchParams`, where a value with many `+` takes 16 times its length in memory. */
function parseQuery(search: string): [name: string, value: string][] {
  const decodePart = (encoded: string): string => unescapeQuery(encoded.split('+').join(' '));
  return splitUrlPart(search, '&', 'query')
    .filter((part) => part !== '')
    .map((part) => {
      const [name = '', value = ''] = part.split(/=(.*)/s);
      return [decodePart(name), decodePart(value)];
    });
}

function decodeSegment(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    throw rejection('INVALID_INPUT', `the path has a malformed percent-encoding: part=${part.slice(0, 200)}`);
  }
}

/**
 * Returns the media type of the body, and rejects a type that the route does not accept. This catches `curl -d`, which
 * labels JSON as form data. If such a body were published as bytes, a new topic would get the encoding `bytes`, and
 * would reject structured values from then on.
 */
function mediaTypeOf({ content }: Route, { headers }: IncomingMessage, body: Buffer): string {
  const acceptedTypes = content === undefined ? [JSON_TYPE] : Object.keys(content);
  const { 'content-type': sent = '', 'content-encoding': encoding = 'identity' } = headers;
  const mediaType = sent.replace(/;.*/, '').trim().toLowerCase();
  if (encoding !== 'identity') {
    throw new RequestError(415, `compressed bodies are not supported: content-encoding=${encoding}`);
  }
  if (body.length > 0 && !acceptedTypes.includes(mediaType)) {
    throw new RequestError(415, `expected ${acceptedTypes.join(' or ')}: content-type=${sent}. With curl, use --json`);
  }
  return acceptedTypes.includes(mediaType) ? mediaType : JSON_TYPE;
}

function queryValuesOf({ parameters }: Route, search: string): object {
  const values = new Map<string, unknown>();
  for (const [name, text] of parseQuery(search).filter(([each]) => each !== TOKEN_PARAMETER)) {
    if (values.has(name)) {
      throw rejection('INVALID_INPUT', `duplicate query parameter: name=${name}`);
    }
    const isNumber = Object.hasOwn(parameters, name) && /^\d+$/.test(text) && !parameters[name]?.kind.accepts(text);
    values.set(name, isNumber ? Number(text) : text);
  }
  return Object.fromEntries(values);
}

/**
 * Returns the route's header parameters. For a write, it always includes `idempotency-key`, so that a route without
 * support for the key rejects the request instead of ignoring the key.
 */
function headerValuesOf({ parameters, isQuery }: Route, { headers }: IncomingMessage): object {
  const names = Object.keys(parameters).filter((name) => parameters[name]?.in === 'header');
  const sent = [...names, ...(isQuery ? [] : ['idempotency-key'])].filter((name) => name in headers);
  return Object.fromEntries(sent.map((name) => [name, decodeUtf8Header(String(headers[name]))]));
}

/** Re-decodes a header from Node's Latin-1 as UTF-8 if valid, so that idempotency keys match other clients' keys. */
function decodeUtf8Header(header: string): string {
  const bytes = Buffer.from(header, 'latin1');
  return isUtf8(bytes) ? bytes.toString() : header;
}

function checkVersion(text: string): void {
  const rejected = /^[1-9]\d{0,3}$/.test(text)
    ? versionRejection(FORMATS.http, Number(text))
    : rejection('INVALID_INPUT', `the version must be an integer from 1 to 9999: aeron-version=${text.slice(0, 20)}`);
  if (rejected !== undefined) {
    throw rejected;
  }
}
