// SPDX-License-Identifier: Apache-2.0
/** Keeps one thin client per HTTP caller. Each reaches the relay through an in-process pipe instead of a WebSocket. */
import { AeronError, isAeronError } from '@aeron/base/internal';
import { CallError, encodeControlFrame, errorMessageOf } from '@aeron/service-protocol/internal';
import {
  Calls,
  type CallTransport,
  type ClientHost,
  type OpenFrameSocket,
  openGatewayTransport,
  portableHost,
  TopicLink,
} from '@aeron/thin-client/internal';
import { type OnError, rejection } from '../access/rejection.ts';
import type { RelayAcceptor } from '../relay/relay-dependencies.ts';

const [OPEN_FRAME_TYPE] = encodeControlFrame({ type: 'open', token: null });
/** The timeout for connecting. It is longer than an election takes. */
const CONNECT_TIMEOUT_MS = 15_000;
const IDLE_TIMEOUT_MS = 60_000;
const MAX_IDLE_CLIENTS = 1000;

export interface Client {
  readonly link: TopicLink;
  readonly transport: CallTransport;
}

interface Entry {
  readonly opened: Promise<Client>;
  readonly closing: AbortController;
  useCount: number;
}

export class Clients {
  readonly #acceptor: RelayAcceptor;
  readonly #host: ClientHost;
  readonly #entries = new Map<string, Entry>();
  /** For each caller without a running request, the time at which it became idle. Oldest first. */
  readonly #idleSinceMs = new Map<string, number>();

  constructor(acceptor: RelayAcceptor, onError: OnError) {
    this.#acceptor = acceptor;
    // Don't log cluster restores, because thousands of clients would each report one. Requests that a restore aborts
    // still fail with an error.
    this.#host = portableHost((error) => isAeronError(error, 'CLUSTER_INCARNATION_CHANGED') || onError(error));
  }

  /** Runs `run` with the caller's client, which is opened on demand. @throws CallError. */
  async use<Result>(caller: string, run: (client: Client) => Promise<Result>): Promise<Result> {
    const entry = this.#entries.get(caller) ?? this.#open(caller);
    entry.useCount++;
    this.#idleSinceMs.delete(caller);
    try {
      return await run(await entry.opened);
    } catch (error) {
      // A transport never reconnects after failed authentication. Discard it, so that the next request opens a new one.
      if (isAeronError((error as Error).cause, 'AUTHENTICATION_REJECTED') && this.#entries.get(caller) === entry) {
        this.#remove(caller);
      }
      throw error;
    } finally {
      if (--entry.useCount === 0 && this.#entries.get(caller) === entry) {
        this.#idleSinceMs.set(caller, performance.now());
      }
    }
  }

  onSecond(): void {
    for (const [caller, idleSinceMs] of this.#idleSinceMs) {
      if (this.#idleSinceMs.size > MAX_IDLE_CLIENTS || performance.now() > idleSinceMs + IDLE_TIMEOUT_MS) {
        this.#remove(caller);
      }
    }
  }

  close(): void {
    this.#entries.forEach((_, caller) => void this.#remove(caller));
  }

  #remove(caller: string): void {
    this.#entries.get(caller)?.closing.abort();
    this.#entries.delete(caller);
    this.#idleSinceMs.delete(caller);
  }

  #open(caller: string): Entry {
    const closing = new AbortController();
    const { signal } = closing;
    const config = { open: pipeTo(this.#acceptor, caller), host: this.#host, timeoutMs: CONNECT_TIMEOUT_MS, signal };
    const opened = openGatewayTransport(config).then(
      (transport) => {
        signal.addEventListener('abort', () => void transport.close());
        // The client registers with the service only at its first command, so a read-only caller costs the service no
        // memory.
        return { transport, link: new TopicLink(transport, new Calls(transport)) };
      },
      (error) => {
        this.#remove(caller);
        throw error instanceof CallError ? error : rejection('UNAVAILABLE', errorMessageOf(error));
      },
    );
    const entry = { opened, closing, useCount: 0 };
    this.#entries.set(caller, entry);
    return entry;
  }
}

/** Connects a client to this thread's relay. The client gets frames in microtasks, as neither side is re-entrant. */
function pipeTo(acceptor: RelayAcceptor, caller: string): OpenFrameSocket {
  return (listener) => {
    const socket = {
      bufferedLength: 0,
      send: (frame: Uint8Array) => frame[0] === OPEN_FRAME_TYPE || connection.onFrame(frame),
      close: () => connection.close(),
    };
    listener.onOpen();
    const connection = acceptor.accept(caller, {
      bufferedLength: 0,
      send: (frame) => queueMicrotask(() => listener.onFrame(frame)),
      pause() {
        socket.bufferedLength = Number.POSITIVE_INFINITY;
      },
      resume() {
        socket.bufferedLength = 0;
      },
      close: () => queueMicrotask(() => listener.onClose(new AeronError('CLOSED', 'the relay closed the session'))),
    });
    return socket;
  };
}
