// SPDX-License-Identifier: Apache-2.0
/** Limits the memory that Node's HTTP parser holds for a request before the gateway inspects it. */
import { IncomingMessage } from 'node:http';
import type { SocketState } from '../access/sockets.ts';
import { headBytesOf } from '../access/unauthenticated.ts';
import { GATEWAY_LIMITS } from '../config/limits.ts';
import { RequestError } from './errors.ts';

const MAX_UNREAD_CHUNK_COUNT = 32;

export class Request extends IncomingMessage {
  /** Uses `declare`, because Node sets this field in the base constructor, and an initializer would overwrite it. */
  declare offersUpgrade: boolean;
  /** The body chunks that arrived before the gateway started reading the body. */
  #unreadChunks: Buffer[] = [];

  /**
   * Ignores offers to upgrade to anything but a WebSocket. Java's HTTP client offers an HTTP/2 upgrade with each
   * request, which would otherwise keep Node from serving it as an ordinary request.
   *
   * A request on a destroyed socket counts as an upgrade, because only that stops the parser. The parser would
   * otherwise go on to parse all received data, which can be thousands of requests.
   */
  get upgrade(): boolean {
    return (
      this.socket?.destroyed ||
      (this.offersUpgrade && (this.method === 'CONNECT' || this.headers.upgrade?.toLowerCase() === 'websocket'))
    );
  }

  set upgrade(isOffered: boolean) {
    this.offersUpgrade = isOffered;
  }

  /** Applies back pressure until the body is read. Buffered chunks are merged, as each has a large overhead. */
  override push(chunk: Buffer | null): boolean {
    if (chunk === null || this.readableFlowing) {
      this.#flush();
      return super.push(chunk);
    }
    if (this.#unreadChunks.push(chunk) > MAX_UNREAD_CHUNK_COUNT) {
      this.#unreadChunks = [Buffer.concat(this.#unreadChunks)];
    }
    return Number(this.headers['content-length']) <= GATEWAY_LIMITS.headBytes;
  }

  override resume(): this {
    this.#flush();
    return super.resume();
  }

  #flush(): void {
    if (this.#unreadChunks.length > 0) {
      super.push(Buffer.concat(this.#unreadChunks.splice(0)));
    }
  }
}

/** Whether the connection's limits allow one more pipelined request. */
export function hasCapacityFor({ requests }: SocketState, request: IncomingMessage): boolean {
  let unauthenticatedHeadBytes = 0;
  for (const { caller, headBytes } of requests) {
    unauthenticatedHeadBytes += caller === undefined ? headBytes : 0;
  }
  return (
    requests.size < GATEWAY_LIMITS.pipelinedCount &&
    (unauthenticatedHeadBytes === 0 || unauthenticatedHeadBytes + headBytesOf(request) <= GATEWAY_LIMITS.headBytes)
  );
}

export function headRejectionOf({ rawHeaders, headers, httpVersion }: IncomingMessage): RequestError | undefined {
  if (rawHeaders.length > 2 * GATEWAY_LIMITS.headerCount) {
    return new RequestError(431, `the request has too many headers: maxCount=${GATEWAY_LIMITS.headerCount}`);
  }
  return headers.host === undefined && httpVersion === '1.1'
    ? new RequestError(400, 'the request has no Host header')
    : undefined;
}
