// SPDX-License-Identifier: Apache-2.0
/**
 * Opens the WebSockets of the gateway transport. Node uses the package `ws`, and all other runtimes use the global
 * WebSocket.
 */
import { AeronError, ConfigurationError } from '@aeron/base/internal';
import type { WebSocket as NodeWebSocket } from 'ws';
import { GATEWAY_PROTOCOL } from '../wire/gateway-frames.ts';
import type { OpenFrameSocket } from './gateway-link.ts';

/**
 * How long a closed socket may take to send its buffered data. Then it is terminated, so that a dead gateway can't keep
 * the process alive.
 */
const CLOSE_LINGER_MS = 1000;
const NORMAL_CLOSURE = 1000;

/** The methods and properties that a socket of the package `ws` shares with a standard WebSocket. */
type StandardSocket = Pick<NodeWebSocket, 'addEventListener' | 'binaryType' | 'bufferedAmount' | 'close' | 'send'>;

/** @returns the URL with the scheme `ws` or `wss`. @throws ConfigurationError. */
export function socketUrlOf(given: string | URL): URL {
  let url: URL | undefined;
  let cause: unknown;
  try {
    // In a browser, the URL may be relative to the page.
    url = new URL(given, (globalThis as { location?: { href: string } }).location?.href);
  } catch (error) {
    cause = error;
  }
  if (url === undefined || !/^(http|ws)s?:$/.test(url.protocol)) {
    throw new ConfigurationError(
      `expected a URL that begins with http://, https://, ws:// or wss://, or an array of them: url=${given}`,
      {
        cause,
      },
    );
  }
  if (url.username !== '' || url.password !== '') {
    throw new ConfigurationError(`a URL must not have a user or a password. Use the option token: host=${url.host}`);
  }
  url.hash = '';
  return new URL(url.href.replace(/^http/, 'ws'));
}

/** Returns a function that opens WebSockets. Each new connection goes to the next URL in the list. */
export async function webSocketsTo(urls: readonly URL[]): Promise<OpenFrameSocket> {
  const versions = globalThis.process?.versions;
  const isNode = versions?.node !== undefined && !('bun' in versions || 'deno' in versions || 'document' in globalThis);
  const create = isNode ? await nodeSockets() : standardSocket;
  let count = 0;
  return (listener) => {
    const { href, origin, pathname } = urls[count++ % urls.length] as URL;
    const url = origin + pathname; // for errors; without the query, which may hold a secret for a proxy
    const { socket, close } = create(href);
    let cause: (Error & { code?: string }) | undefined;
    let problem = 'no connection to the gateway is possible';
    socket.addEventListener('open', () => {
      problem = 'the connection to the gateway has ended';
      listener.onOpen();
    });
    socket.addEventListener('message', ({ data }) => {
      if (typeof data !== 'string') {
        listener.onFrame(ArrayBuffer.isView(data) ? data : new Uint8Array(data as ArrayBuffer));
      }
    });
    socket.addEventListener('error', ({ error }) => {
      cause = error; // undefined in a browser, which prints the cause only to its console
    });
    socket.addEventListener('close', ({ code, reason }) => {
      const detail = cause?.message || cause?.code || `closeCode=${code} ${reason}`.trim();
      listener.onClose(new AeronError('CLUSTER', `${problem}: url=${url}: ${detail}`, { cause }));
    });
    return {
      url,
      get bufferedLength() {
        return socket.bufferedAmount;
      },
      send: (frame) => socket.send(frame),
      close,
    };
  };
}

function standardSocket(url: string): { socket: StandardSocket; close(): void } {
  const { WebSocket } = globalThis as unknown as { WebSocket: new (url: string, protocol: string) => StandardSocket };
  const socket = new WebSocket(url, GATEWAY_PROTOCOL);
  socket.binaryType = 'arraybuffer';
  return { socket, close: () => socket.close(NORMAL_CLOSURE) };
}

/**
 * Creates sockets with the package `ws`. Unlike the built-in WebSocket of newer Node versions, they report the cause of
 * an error, and need not keep the process alive.
 */
async function nodeSockets(): Promise<typeof standardSocket> {
  // In a bundle for browsers, this import gives the empty stub that `ws` provides.
  const { WebSocket } = (await import('./load-ws.cjs')).default;
  return (url) => {
    const socket = new WebSocket(url, GATEWAY_PROTOCOL, { perMessageDeflate: false });
    socket.once('upgrade', (response) => response.socket.unref());
    const close = (): void => {
      socket.close(NORMAL_CLOSURE);
      setTimeout(() => socket.terminate(), CLOSE_LINGER_MS).unref();
    };
    return { socket, close };
  };
}
