// SPDX-License-Identifier: Apache-2.0
/** Sends requests, repeats them after a failover, and says what a failure means for the caller. */
import { isAeronError, NS_PER_MS } from '@aeron/core/internal';
import type { ClusterClient } from '../../client/cluster-client.ts';
import type { ClusterMessage } from '../../client/cluster-message.ts';
import { type Schema, validate } from '../definition/schema.ts';
import { CallError, type CallErrorCode, messageOf } from '../wire/call-error.ts';
import { decode, encode } from '../wire/encoding.ts';
import {
  COMMAND,
  endingWith,
  HELLO,
  isName,
  MAX_VALUE_LENGTH,
  NAME_RULE,
  PROTOCOL_VERSION,
  QUERY,
  type Request,
  STATUS,
} from '../wire/envelope.ts';
import { Sealer } from '../wire/sealer.ts';

/** Longer than an election and a new session. */
export const DEFAULT_TIMEOUT_MS = 30_000;
/** A service that keeps forgetting new callers has too little memory for answers. */
const MAX_ATTEMPTS = 3;
const sealer = new Sealer();

/** How long to wait for an answer. */
export interface CallOptions {
  /** Default 30 s. */
  readonly timeoutMs?: number | undefined;
  /** Ends the wait. The call then fails with ABORTED. */
  readonly signal?: AbortSignal | undefined;
}

/** The options of a command. */
export interface CommandOptions extends CallOptions {
  /** Calls with the same key run once, whichever client makes them, and all get the first result. See `keyTtlMs`. */
  readonly idempotencyKey?: string | undefined;
}

export class Calls {
  readonly #client: ClusterClient;
  /** The ids of the commands that wait. */
  readonly #pendingIds = new Set<number>();
  #nextId = 0;
  #oldestPendingId = 0;
  #callerId: number | undefined;
  #isRegistering = false;

  constructor(client: ClusterClient) {
    this.#client = client;
  }

  /** Gets an id that outlives sessions. */
  async register(wait: () => CallOptions): Promise<number> {
    // Each id costs memory in the service. Other calls wait behind a query, which obeys their own timeout and signal.
    while (this.#isRegistering) {
      await this.ask((id) => [STATUS, id], 'registration', wait());
    }
    this.#isRegistering = true;
    try {
      const what = 'registration, which waits until a member has announced its code';
      this.#callerId ??= (await this.ask((id) => [HELLO, id, PROTOCOL_VERSION], what, wait())) as number;
      return this.#callerId;
    } finally {
      this.#isRegistering = false;
    }
  }

  async command(name: string, schema: Schema, input: unknown, options: CommandOptions = {}): Promise<unknown> {
    const { idempotencyKey = null, signal, timeoutMs = DEFAULT_TIMEOUT_MS } = options;
    const sealed = checkedInput(name, schema, input);
    if (idempotencyKey !== null && !isName(idempotencyKey)) {
      throw invalid(`an idempotency key must be a string of ${NAME_RULE}: name=${name}`);
    }
    const { clock } = this.#client.config.platform;
    const startNs = clock.nanoTime();
    const remainingMs = (): number => Math.max(0, timeoutMs - (clock.nanoTime() - startNs) / NS_PER_MS);
    for (let attempt = 1; ; attempt++) {
      const isFirst = attempt === 1 && this.#callerId !== undefined;
      const callerId = this.#callerId ?? (await this.register(() => ({ signal, timeoutMs: remainingMs() })));
      const id = this.#nextId++;
      this.#pendingIds.add(id);
      while (!this.#pendingIds.has(this.#oldestPendingId)) {
        this.#oldestPendingId++;
      }
      const request = endingWith([COMMAND, id, callerId, this.#oldestPendingId, idempotencyKey, name], sealed);
      let sendCount = 0;
      let message: ClusterMessage;
      try {
        const how = {
          signal,
          timeoutMs: isFirst ? timeoutMs : remainingMs(),
          isRepeatable: true,
          onSent: () => sendCount++,
        };
        message = await this.#client.request(Buffer.from(encode(request)), id, how);
      } catch (error) {
        throw unanswered(name, error, signal, sendCount > 0);
      } finally {
        this.#pendingIds.delete(id);
      }
      const answer = answerOf(message);
      if (answer[1] !== 'CALLER_FORGOTTEN') {
        return resultOf(name, answer, 'not-applied');
      }
      this.#callerId = this.#callerId === callerId ? undefined : this.#callerId;
      // An earlier copy may have been applied before the service forgot this caller.
      if (sendCount > 1 || attempt === MAX_ATTEMPTS) {
        return resultOf(name, answer, sendCount > 1 ? 'unknown' : 'not-applied');
      }
    }
  }

  async query(name: string, schema: Schema, input: unknown, options?: CallOptions): Promise<unknown> {
    const sealed = checkedInput(name, schema, input);
    return this.ask((id) => endingWith([QUERY, id, name], sealed), name, options);
  }

  /** Sends a request that does no harm if it is handled twice. @throws CallError. */
  async ask(build: (id: number) => Request, what: string, options: CallOptions = {}): Promise<unknown> {
    const { signal, timeoutMs = DEFAULT_TIMEOUT_MS } = options;
    const id = this.#nextId++;
    const request = build(id);
    const bytes = Buffer.from(encode(request));
    let message: ClusterMessage;
    try {
      message = await (request[0] === QUERY || request[0] === STATUS
        ? this.#client.query(bytes, id, { signal, timeoutMs })
        : this.#client.request(bytes, id, { signal, timeoutMs, isRepeatable: true }));
    } catch (error) {
      throw unanswered(what, error, signal, false);
    }
    return resultOf(what, answerOf(message), 'not-applied');
  }
}

export function invalid(message: string, cause?: unknown): CallError {
  return new CallError('INVALID_INPUT', message, { outcome: 'not-applied', ...(cause !== undefined && { cause }) });
}

/** The input is sent as given, because the server's schema transforms it itself. */
function checkedInput(name: string, schema: Schema, input: unknown): unknown {
  try {
    validate(schema, input, 'input');
    return sealer.seal(input, 'input', MAX_VALUE_LENGTH);
  } catch (error) {
    throw invalid(`${name}: ${messageOf(error)}`, error);
  }
}

function answerOf({ data }: ClusterMessage): readonly unknown[] {
  const answer = decode(data);
  if (!Array.isArray(answer) || (answer[1] !== null && typeof answer[1] !== 'string')) {
    throw new CallError('INVALID_MESSAGE', 'the answer is not that of a typed service', { outcome: 'unknown' });
  }
  return answer;
}

function resultOf(what: string, [, code, value, data]: readonly unknown[], outcome: CallError['outcome']): unknown {
  if (code !== null) {
    throw new CallError(code as string, `${what}: ${value}`, { outcome, data });
  }
  return value;
}

function unanswered(what: string, cause: unknown, signal: AbortSignal | undefined, mayApply: boolean): CallError {
  const codes = { TIMEOUT: 'TIMEOUT', CLOSED: 'CLOSED', CLUSTER_SESSION_LOST: 'SESSION_LOST' } as const;
  const known: Partial<Record<string, CallErrorCode>> = codes;
  const code = signal?.aborted && cause === signal.reason ? 'ABORTED' : isAeronError(cause) && known[cause.code];
  const outcome = mayApply ? 'unknown' : 'not-applied';
  return new CallError(code || 'INVALID_INPUT', `${what}: ${messageOf(cause)}`, { outcome, cause });
}
