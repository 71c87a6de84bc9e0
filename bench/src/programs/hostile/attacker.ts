// SPDX-License-Identifier: Apache-2.0
/** The sockets of an attacker. It writes HTTP and WebSocket frames manually, so that it can break their rules. */
import { connect, type Socket } from 'node:net';
import { connect as connectSecurely, createSecureContext } from 'node:tls';
import {
  COMMAND,
  decode,
  decodeControlFrame,
  encode,
  encodeControlFrame,
  GATEWAY_PROTOCOL,
  HELLO,
  MESSAGE_FRAME,
  QUERY,
  QUERY_FRAME,
  RESPONSE_FRAME,
} from '@aeron/service-protocol/internal';
import { type Target, tokenOf } from './victim.ts';

const SECRET = 7;
const BINARY = 0x82;
export const UPGRADE = [
  'GET / HTTP/1.1\r\nhost: a\r\nconnection: upgrade\r\nupgrade: websocket\r\nsec-websocket-version: 13',
  `sec-websocket-key: ${'A'.repeat(22)}==\r\nsec-websocket-protocol: ${GATEWAY_PROTOCOL}\r\n\r\n`,
].join('\r\n');

/** A WebSocket frame with a mask of zeros. */
export function frame(payload: Uint8Array, firstByte = BINARY): Buffer {
  const { length } = payload;
  const header = Buffer.alloc(length < 126 ? 6 : 14);
  header.set([firstByte, 0x80 + (length < 126 ? length : 127)]);
  if (length >= 126) {
    header.writeUInt32BE(length, 6);
  }
  return Buffer.concat([header, payload]);
}

/** Resolves when the socket gets data, or is closed. */
export function completed(socket: Socket): Promise<unknown> {
  return new Promise((resolve) =>
    socket.destroyed ? resolve(0) : socket.once('data', resolve).once('close', resolve),
  );
}

export class Attacker {
  sentBytes = 0;
  onNextWrite: (() => void) | undefined;
  readonly #target: Target;
  readonly #secureContext = createSecureContext();
  readonly #sockets = new Set<Socket>();
  readonly #tokens = new Map<string, string>();

  constructor(target: Target) {
    this.#target = target;
  }

  /** The user `forged` gets a token with the signature of another payload, which anyone can create. */
  token(name: string): string {
    const token = this.#tokens.get(name) ?? tokenOf(this.#target, name);
    this.#tokens.set(name, token);
    return name === 'forged' ? token.replace(/[^.]+$/, this.token('other').split('.')[2] as string) : token;
  }

  head(line: string, name: string, more = ''): string {
    return `${line} HTTP/1.1\r\nhost: a\r\nauthorization: Bearer ${this.token(name)}\r\n${more}\r\n`;
  }

  post(path: string, name: string, length: number): string {
    return this.head(`POST ${path}`, name, `content-type: application/json\r\ncontent-length: ${length}\r\n`);
  }

  /** It also resolves if the gateway closes the connection, which an attacker must expect at any time. */
  connect(hasTls = this.#target.hasTls, port = this.#target.port): Promise<Socket> {
    const options = {
      host: '127.0.0.1',
      port,
      localAddress: '127.0.0.9',
      rejectUnauthorized: false,
      secureContext: this.#secureContext,
    };
    return new Promise((resolve) => {
      const done = (): void => resolve(socket);
      const socket: Socket = hasTls ? connectSecurely(options, done) : connect(options, done);
      socket.on('error', done).on('close', done).setNoDelay().resume();
      this.#sockets.add(socket.on('close', () => this.#sockets.delete(socket)));
    });
  }

  connectToHealth(): Promise<Socket> {
    return this.connect(false, this.#target.healthPort);
  }

  /** Requests `/ready` on a new connection. Its bytes do not count as sent. */
  async awaitReady(): Promise<void> {
    const socket = await this.connect();
    socket.write('GET /ready HTTP/1.1\r\nhost: a\r\n\r\n');
    await completed(socket);
  }

  /** Closes all its connections. */
  close(): void {
    this.#sockets.forEach((socket) => void socket.destroy());
  }

  write(socket: Socket, data: string | Uint8Array): Socket {
    this.onNextWrite?.();
    this.onNextWrite = undefined;
    if (socket.writable) {
      this.sentBytes += data.length;
      socket.write(data);
    }
    return socket;
  }

  /** Opens a session. Its calls take encoded inputs, and resolve with undefined after the connection closes. */
  async session(name: string) {
    const socket = this.write(await this.connect(), UPGRADE);
    await completed(socket);
    const waiting = new Map<unknown, (result?: unknown) => void>();
    const send = (id: unknown, payload: Uint8Array) =>
      new Promise((resolve) =>
        this.write(socket, frame(payload)).destroyed ? resolve(undefined) : waiting.set(id, resolve),
      );
    const endWaits = (): void => waiting.forEach((resolve) => void resolve());
    onFrames(socket.on('close', endWaits), (payload) => {
      const control = decodeControlFrame(payload);
      if (control?.type === 'ready') {
        this.write(socket, frame(encodeControlFrame({ type: 'begin', round: control.round })));
        endWaits();
      } else if (payload[0] === RESPONSE_FRAME) {
        const [id, , result] = decode(payload.subarray(1)) as unknown[];
        waiting.get(id)?.(result);
        waiting.delete(id);
      }
    });
    await send('ready', encodeControlFrame({ type: 'open', token: this.token(name) }));
    const call = (kind: number, fields: unknown[], input: Uint8Array) =>
      send(fields[1], Buffer.concat([Buffer.of(kind), encode([...fields, null]).subarray(0, -1), input]));
    let id = 0;
    let clientId: unknown;
    return {
      socket,
      query: (query: string, input: Uint8Array) => call(QUERY_FRAME, [QUERY, ++id, query], input),
      async command(command: string, input: Uint8Array) {
        clientId ??= await call(MESSAGE_FRAME, [HELLO, ++id, 1], Buffer.of(SECRET));
        return call(MESSAGE_FRAME, [COMMAND, ++id, clientId ?? 0, SECRET, id, null, command], input);
      },
    };
  }
}

function onFrames(socket: Socket, onFrame: (payload: Buffer) => void): void {
  let rest = Buffer.alloc(0);
  socket.on('data', (chunk: Buffer) => {
    for (rest = Buffer.concat([rest, chunk]); rest.length >= 2;) {
      const marker = rest[1] as number;
      const start = marker < 126 ? 2 : marker === 126 ? 4 : 10;
      const end = start + (marker < 126 ? marker : rest.subarray(2, start).reduce((sum, byte) => 256 * sum + byte, 0));
      if (rest.length < end) {
        return;
      }
      if (rest[0] === BINARY) {
        onFrame(rest.subarray(start, end));
      }
      rest = rest.subarray(end);
    }
  });
}
