// SPDX-License-Identifier: Apache-2.0
/** Controls tests/system/programs/client.mjs, a client in another process that executes one command per line. */
import { createInterface } from 'node:readline';
import type { Child, Ended } from './child.ts';

const CALL_LIMIT_MS = 120_000;

export interface RemoteClientOptions {
  readonly driverTimeoutMs?: number;
  readonly keepAliveIntervalNs?: string;
  readonly clientName?: string;
}

/** An error that the remote program caught. */
class RemoteError extends Error {
  override readonly name = 'RemoteError';
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.code = code;
  }
}

interface Response {
  readonly id: number;
  readonly result?: unknown;
  readonly error?: { readonly code: string; readonly message: string };
}

/** Messages that a subscriber has received. */
export interface Received {
  /** Publisher number → received messages. */
  readonly counts: Readonly<Record<string, number>>;
  readonly images: number;
  /** The first error in the received messages; null without one. */
  readonly problem: string | null;
}

export class RemoteClient {
  readonly child: Child;
  readonly #waiting = new Map<number, { resolve: (value: unknown) => void; reject: (error: Error) => void }>();
  #nextId = 0;

  constructor(child: Child) {
    this.child = child;
    const { stdout } = child.process;
    if (stdout === null) {
      throw new Error('the client has no output');
    }
    createInterface({ input: stdout }).on('line', (line) => this.#onResponse(JSON.parse(line) as Response));
    void child.ended.then((ended) => this.#onEnd(ended));
  }

  /** @throws RemoteError if the client reports an error; Error if its process has exited. */
  async call<T = unknown>(operation: string, parameters: Readonly<Record<string, unknown>> = {}): Promise<T> {
    const id = this.#nextId++;
    let timer: NodeJS.Timeout | undefined;
    const response = new Promise<unknown>((resolve, reject) => {
      this.#waiting.set(id, { resolve, reject });
      timer = setTimeout(() => {
        reject(new Error(`no response within ${CALL_LIMIT_MS} ms: ${operation} ${this.child.stderr}`));
      }, CALL_LIMIT_MS);
    });
    this.child.process.stdin?.write(`${JSON.stringify({ id, operation, ...parameters })}\n`);
    try {
      return (await response) as T;
    } finally {
      clearTimeout(timer);
      this.#waiting.delete(id);
    }
  }

  /** Adds a publication. @returns its handle. */
  publication(streamId: number, options: { channel?: string; isExclusive?: boolean } = {}): Promise<number> {
    return this.call('addPublication', { channel: 'aeron:ipc', streamId, ...options });
  }

  /** Adds a subscription that checks its messages. @returns its handle. */
  subscription(
    streamId: number,
    options: { channel?: string; way?: string; maxLength?: number; isLate?: boolean } = {},
  ): Promise<number> {
    return this.call('addSubscription', { channel: 'aeron:ipc', streamId, ...options });
  }

  received(subscription: number): Promise<Received> {
    return this.call('received', { handle: subscription });
  }

  /** Lets the process exit. It closes its client first only if asked to. */
  async exit(): Promise<Ended> {
    this.child.process.stdin?.end();
    return this.child.ended;
  }

  #onResponse({ id, result, error }: Response): void {
    const waiting = this.#waiting.get(id);
    if (error === undefined) {
      waiting?.resolve(result);
    } else {
      waiting?.reject(new RemoteError(error.code, error.message));
    }
  }

  #onEnd({ code, signal, stderr }: Ended): void {
    for (const { reject } of this.#waiting.values()) {
      reject(new Error(`the client's process has ended: code=${code} signal=${signal} ${stderr}`));
    }
  }
}
