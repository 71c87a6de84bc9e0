// SPDX-License-Identifier: Apache-2.0
/** Opens the gateway transport's WebSockets. Node uses the package `ws`; other runtimes use the global WebSocket. */
import type { IncomingMessage } from 'node:http';
import { AeronError, ConfigurationError, fail, nodeModule, realTime, withFields } from '@aeron/base/internal';
import { allowsPlaintext, GATEWAY_PROTOCOL, UPGRADE_NOT_FORWARDED_TEXT } from '@aeron/service-protocol/internal';
import type { ClientOptions, WebSocket as NodeWebSocket } from 'ws';
import type { OpenFrameSocket } from './gateway-link.ts';

/** How long a closing socket may flush before it is terminated, so a dead gateway cannot keep the process alive. */
const CLOSE_LINGER_MS = 1000;
const NORMAL_CLOSURE = 1000;
/** The TCP keep-alive delay. The kernel sends keep-alives even while the event loop is blocked. */
const KEEP_ALIVE_MS = 1000;
const MAX_ERROR_BODY_LENGTH = 2048;

/** The methods and properties that a socket of the package `ws` shares with a standard WebSocket. */
type StandardSocket = Pick<NodeWebSocket, 'addEventListener' | 'binaryType' | 'bufferedAmount' | 'close' | 'send'>;

interface SocketHooks {
  onProgress(): void;
  /** Reports the cause of an error before the socket closes. */
  onError(cause: Error): void;
}

type CreateSocket = (url: URL, hooks: SocketHooks) => { socket: StandardSocket; needsParts: boolean; close(): void };
type WebSocketLibraries = typeof import('./load-ws.cjs');

/** Converts a gateway URL to the `ws` or `wss` scheme. @throws ConfigurationError. */
export function socketUrlOf(input: string | URL): URL {
  let url: URL | undefined;
  let cause: unknown;
  try {
    // In a browser, the URL may be relative to the page.
    url = new URL(input, (globalThis as { location?: { href: string } }).location?.href);
  } catch (error) {
    cause = error;
  }
  if (url === undefined || !/^(http|ws)s?:$/.test(url.protocol)) {
    throw new ConfigurationError(
      withFields`expected a URL that starts with http://, https://, ws:// or wss://, or an array of them: url=${input}`,
      {
        cause,
      },
    );
  }
  if (url.username !== '' || url.password !== '') {
    throw new ConfigurationError(
      withFields`a URL must not contain a user name or password. Use the token option: host=${url.host}`,
    );
  }
  url.hash = '';
  return new URL(url.href.replace(/^http/, 'ws'));
}

/** Returns a function that opens WebSockets. Each new connection goes to the next URL in the list. */
export async function createWebSocketOpener(urls: readonly URL[]): Promise<OpenFrameSocket> {
  const create = (await nodeSocketFactory(urls)) ?? standardSocketFactory();
  let count = 0;
  return (listener) => {
    const target = urls[count++ % urls.length] as URL;
    // for error messages; omits the query string, which may hold a proxy's secret
    const url = target.origin + target.pathname;
    let cause: (Error & { code?: string }) | undefined;
    const onError = (error: Error): void => {
      cause ??= error; // browsers provide no error here, and only print it to their console
    };
    const { socket, needsParts, close } = create(target, { onError, onProgress: () => listener.onProgress?.() });
    let problem = 'cannot connect to the gateway';
    socket.addEventListener('open', () => {
      problem = 'the connection to the gateway closed';
      listener.onOpen();
    });
    socket.addEventListener('message', ({ data }) => {
      if (typeof data !== 'string') {
        listener.onFrame(ArrayBuffer.isView(data) ? data : new Uint8Array(data as ArrayBuffer));
      }
    });
    socket.addEventListener('error', ({ error }) => onError(error));
    socket.addEventListener('close', ({ code, reason }) => {
      const detail = cause?.message || cause?.code || `closeCode=${code} ${reason}`.trim();
      listener.onClose(new AeronError('CLUSTER', withFields`${problem}: url=${url}: ${detail}`, { cause }));
    });
    return {
      url,
      needsParts,
      get bufferedLength() {
        return socket.bufferedAmount;
      },
      send: (frame) => socket.send(frame),
      close,
    };
  };
}

function standardSocketFactory(): CreateSocket {
  const { WebSocket } = globalThis as unknown as { WebSocket?: new (url: string, protocol: string) => StandardSocket };
  if (WebSocket === undefined) {
    const advice = 'If the application is bundled and runs in Node, bundle it for Node instead of for the browser';
    throw new ConfigurationError(`this platform has no WebSocket and cannot use the ws package. ${advice}`);
  }
  return ({ href }) => {
    const socket = new WebSocket(href, GATEWAY_PROTOCOL);
    socket.binaryType = 'arraybuffer';
    return { socket, needsParts: true, close: () => socket.close(NORMAL_CLOSURE) };
  };
}

/**
 * Whether to use the global WebSocket instead of `ws`: true if it exists, and the runtime is not Node or lacks
 * `node:net`. `process.versions` is unreliable here, because many runtimes imitate it.
 */
function prefersNativeWebSocket(): boolean {
  const { WebSocket, navigator } = globalThis as { WebSocket?: unknown; navigator?: { userAgent?: string } };
  const isOtherRuntime = navigator?.userAgent?.startsWith('Node.js') === false;
  return WebSocket !== undefined && (isOtherRuntime || nodeModule('node:net') === undefined);
}

/**
 * Creates sockets with the package `ws`. Unlike Node's built-in WebSocket, these sockets report the cause of an error,
 * support a proxy, and can be unref'd.
 *
 * @returns undefined if the platform's own WebSocket must be used.
 */
async function nodeSocketFactory(urls: readonly URL[]): Promise<CreateSocket | undefined> {
  const libraries = prefersNativeWebSocket() ? undefined : (await import('./load-ws.cjs')).default;
  // Bundlers for browsers and edge runtimes take the browser build of `ws`, which can't open a socket.
  if (libraries?.WebSocket?.prototype?.terminate === undefined) {
    return undefined;
  }
  const proxies = new Map(urls.map((url) => [url, proxyFor(url, libraries)]));
  return (url, { onError, onProgress }) => {
    const proxy = proxies.get(url);
    const proxyAbortController = new AbortController();
    const options = {
      perMessageDeflate: false,
      ...(proxy && proxyTunnelOptions(url, proxy, libraries, proxyAbortController.signal)),
    };
    const socket = new libraries.WebSocket(url.href, GATEWAY_PROTOCOL, options);
    // only the host, as the full URL may hold a password
    const proxyField = proxy === undefined ? '' : ` proxy=${proxy.host}`;
    socket.once('upgrade', ({ socket: stream }) => {
      stream.unref().setKeepAlive(true, KEEP_ALIVE_MS);
      socket.once('open', () => stream.on('data', onProgress));
    });
    socket.once('unexpected-response', (_, response) =>
      explainFailedUpgrade(response, proxyField, (text) => {
        onError(new Error(text));
        socket.terminate();
      }),
    );
    if (proxy !== undefined) {
      socket.once('error', (cause: NodeJS.ErrnoException) =>
        onError(new Error(`${cause.message || cause.code}${proxyField}`, { cause })),
      );
    }
    const close = (): void => {
      socket.close(NORMAL_CLOSURE);
      realTime
        .setTimeout(() => {
          socket.terminate();
          proxyAbortController.abort();
        }, CLOSE_LINGER_MS)
        .unref();
    };
    return { socket, needsParts: false, close };
  };
}

/** Returns the forward proxy from HTTPS_PROXY and related variables, if any. @throws ConfigurationError. */
function proxyFor(url: URL, libraries: WebSocketLibraries): URL | undefined {
  const envProxy = allowsPlaintext(url.hostname) ? '' : libraries.getProxyForUrl(url.href.replace(/^ws/, 'http'));
  if (envProxy === '') {
    return undefined;
  }
  // For a proxy without a scheme, `getProxyForUrl` assumes the gateway's scheme. Use `http` instead, as curl does.
  const text = Object.values(globalThis.process.env).includes(envProxy) ? envProxy : envProxy.replace(/^https/, 'http');
  if (!/^https?:/i.test(text) || !URL.canParse(text)) {
    throw new ConfigurationError(
      withFields`the proxy in HTTPS_PROXY, HTTP_PROXY or ALL_PROXY must be an http or https URL: proxy=${text.replace(/^([^/]*\/\/)?.*@/s, '$1')}. To connect directly, add ${url.hostname} to NO_PROXY`,
    );
  }
  return new URL(text);
}

/** Returns the socket options for a proxy tunnel. `signal` aborts a pending connection to the proxy. */
function proxyTunnelOptions(
  { hostname }: URL,
  proxy: URL,
  libraries: WebSocketLibraries,
  signal: AbortSignal,
): ClientOptions {
  const tls = nodeModule<typeof import('node:tls')>('node:tls') ?? fail('a proxy needs process.getBuiltinModule');
  // Check against the gateway's host explicitly. If that host is an IP address, the agent would otherwise compare the
  // certificate with the name of the proxy.
  const checkServerIdentity: typeof tls.checkServerIdentity = (_, certificate) =>
    tls.checkServerIdentity(hostname.replace(/^\[|\]$/g, ''), certificate);
  // The cast is needed because the type declarations of `ws` are wrong for `checkServerIdentity`.
  return {
    agent: new (libraries.loadProxyAgent())(proxy, { signal }),
    checkServerIdentity: checkServerIdentity as never,
  };
}

/** Explains why a WebSocket upgrade request got an ordinary HTTP response. */
function explainFailedUpgrade(response: IncomingMessage, proxyField: string, onText: (text: string) => void): void {
  const { statusCode: status = 0 } = response;
  let body = '';
  const end = (): void => {
    const [, code, message] =
      /^\{"code":"(\w+)","outcome":"[\w-]+","message":"((?:[^"\\\p{Cc}]|\\.)*)/u.exec(body) ?? [];
    // Only the gateway's plain HTTP routes return these codes, so a proxy must have removed the upgrade headers.
    const wasUpgradeHeaderDropped = code === 'UNAUTHENTICATED' || code === 'UNKNOWN_CALL';
    const advice =
      status === 407
        ? "Put the proxy's user name and password in the proxy URL"
        : status >= 500
          ? 'A proxy may be unable to reach the gateway'
          : 'Check the URL, and that each proxy forwards WebSocket upgrades';
    onText(
      `WebSocket upgrade rejected: status=${status}${proxyField}${message === undefined ? `. ${advice}` : `: ${wasUpgradeHeaderDropped ? UPGRADE_NOT_FORWARDED_TEXT : message}`}`,
    );
  };
  response.on('data', (chunk) => {
    body += chunk;
    if (body.length > MAX_ERROR_BODY_LENGTH) {
      end();
    }
  });
  response.on('end', end).on('error', end);
}
