// SPDX-License-Identifier: Apache-2.0
/** Keeps a connection to a gateway: it presents and renews the token, notices silence, and connects again. */
import { AeronError, toError } from '@aeron/base/internal';
import type { ClientHost } from '../session/call-transport.ts';
import { messageOf } from '../wire/call-error.ts';
import {
  ANSWER_FRAME,
  type ControlFrame,
  decodeControlFrame,
  encodeControlFrame,
  MAX_TOKEN_LENGTH,
} from '../wire/gateway-frames.ts';

/**
 * The link measures a gateway's silence in ticks of this length. A blocked event loop misses ticks, so its pause does
 * not count as silence.
 */
export const TICK_MS = 2000;
const PING_AFTER_TICKS = 2;
const DEAD_AFTER_TICKS = 5;
/**
 * On a slow network, the transfer of one long frame looks like silence. So each time that a connection is closed for
 * silence, the allowed number of silent ticks doubles, up to this maximum.
 */
const MAX_DEAD_AFTER_TICKS = 40;
const FIRST_BACK_OFF_MS = 50;
const LONGEST_BACK_OFF_MS = 3000;
/**
 * How many times the link asks the token function again after a token was refused. A retry can help, because the
 * function may have returned a cached token that was just expiring.
 */
const MAX_TOKEN_REFUSALS = 3;
const RENEW_AHEAD_MS = 60_000;
const MIN_RENEW_PAUSE_MS = 250;

/** A connection that carries whole frames in order. */
interface FrameSocket {
  /** Names the other end in errors. */
  readonly url?: string;
  /** The bytes that `send` has taken, and that have not left this process. */
  readonly bufferedLength: number;
  /**
   * Sends a frame. The socket may keep a reference to it. This method must not call the socket's listener
   * synchronously.
   */
  send(frame: Uint8Array): void;
  close(): void;
}

/**
 * Opens a socket. Of the listener's methods, only `onOpen` may be called before this function returns. The listener
 * keeps the frames that it receives, so the socket must not reuse them.
 */
export type OpenFrameSocket = (listener: {
  onOpen(): void;
  onFrame(frame: Uint8Array): void;
  onClose(cause: Error): void;
}) => FrameSocket;

/**
 * A token, or a function that returns one. The client calls the function for each connection, and before a token
 * expires.
 */
export type TokenSource = string | (() => string | Promise<string>);

export interface LinkPlan {
  readonly open: OpenFrameSocket;
  readonly host: ClientHost;
  readonly token?: TokenSource | undefined;
}

export type Ready = Extract<ControlFrame, { type: 'ready' }>;

interface LinkListener {
  onAnswer(frame: Uint8Array): void;
  onReady(ready: Ready): void;
  onAway(cause: Error): void;
  /**
   * Called when a connection, or an attempt to connect, has ended.
   *
   * @param code the code of the gateway's refusal, or TIMEOUT if the gateway was silent.
   */
  onLost(cause: Error, code: string | undefined): void;
  /** Called when the link has closed itself for good, because it can't get a token that is accepted. */
  onRejected(problem: string): void;
}

/** The state of one connection, starting with the wait for its token. */
interface Attempt {
  socket?: FrameSocket;
  isOpen: boolean;
  wasReady: boolean;
  tickCount: number;
  silentTickCount: number;
}

export class GatewayLink {
  readonly #plan: LinkPlan;
  readonly #listener: LinkListener;
  #attempt: Attempt | undefined;
  /** Cancels the next attempt, or the renewal of the token. */
  #cancelTimer: (() => void) | undefined;
  #backOffMs = FIRST_BACK_OFF_MS;
  #deadAfterTicks = DEAD_AFTER_TICKS;
  #refusalCount = 0;
  #caller = '';

  constructor(plan: LinkPlan, listener: LinkListener) {
    this.#plan = plan;
    this.#listener = listener;
  }

  get socket(): FrameSocket | undefined {
    return this.#attempt?.socket;
  }

  /** Names what the current attempt is waiting for, for error messages: the token function or the gateway. */
  get awaitedName(): string {
    return this.socket === undefined ? 'the function for the token' : this.#name;
  }

  connect(): void {
    const attempt: Attempt = { isOpen: false, wasReady: false, tickCount: 0, silentTickCount: 0 };
    this.#attempt = attempt;
    const ifCurrent =
      <Value = void>(run: (value: Value) => void) =>
      (value: Value) =>
        this.#attempt === attempt ? run(value) : undefined;
    const onClose = ifCurrent((cause: unknown) => this.#onLost(toError(cause)));
    const open = (token: string | null): void => {
      const onOpen = ifCurrent(() => {
        attempt.isOpen = true;
        this.send({ type: 'open', token });
      });
      attempt.silentTickCount = 0;
      attempt.socket = this.#plan.open({
        onOpen: () => (attempt.socket === undefined ? queueMicrotask(onOpen) : onOpen()),
        onFrame: ifCurrent((frame: Uint8Array) => this.#onFrame(attempt, frame)),
        onClose,
      });
    };
    tokenOf(this.#plan.token).then(ifCurrent(open)).catch(onClose);
  }

  send(frame: ControlFrame): void {
    this.socket?.send(encodeControlFrame(frame));
  }

  /** Call it every TICK_MS. */
  tick(): void {
    const attempt = this.#attempt;
    if (attempt === undefined) {
      return;
    }
    // The back-off is reset only when a connection has lasted, because a gateway may drop each connection right after
    // accepting it.
    if (attempt.wasReady && ++attempt.tickCount > 1) {
      this.#backOffMs = FIRST_BACK_OFF_MS;
    }
    if (attempt.tickCount > 2 * MAX_DEAD_AFTER_TICKS) {
      this.#deadAfterTicks = DEAD_AFTER_TICKS;
    }
    const silentCount = ++attempt.silentTickCount;
    if (silentCount >= (attempt.wasReady ? this.#deadAfterTicks : DEAD_AFTER_TICKS)) {
      this.#deadAfterTicks = Math.min((attempt.wasReady ? 2 : 1) * this.#deadAfterTicks, MAX_DEAD_AFTER_TICKS);
      const text = `${this.awaitedName} does not answer: waitedMs=${(silentCount - 1) * TICK_MS}`;
      this.#onLost(new AeronError('TIMEOUT', text), 'TIMEOUT');
    } else if (silentCount >= PING_AFTER_TICKS && attempt.isOpen) {
      this.send({ type: 'ping' });
    }
  }

  close(): void {
    const { socket } = this;
    this.#attempt = undefined;
    this.#cancelTimer?.();
    socket?.close();
  }

  get #name(): string {
    return this.socket?.url === undefined ? 'the gateway' : `the gateway at ${this.socket.url}`;
  }

  #onFrame(attempt: Attempt, bytes: Uint8Array): void {
    attempt.silentTickCount = 0;
    if (bytes[0] === ANSWER_FRAME) {
      this.#listener.onAnswer(bytes);
      return;
    }
    const frame = decodeControlFrame(bytes);
    switch (frame?.type) {
      case 'accepted':
        this.#onAccepted(frame.caller, frame.expiresInMs);
        break;
      case 'ready':
        attempt.wasReady = true;
        this.#refusalCount = 0;
        this.#listener.onReady(frame);
        break;
      case 'away':
        this.#listener.onAway(new AeronError('CLUSTER', `${this.#name} reaches no leader: ${frame.cause}`));
        break;
      case 'refused':
        this.#onRefused(frame.code, `${this.#name} does not serve this client: ${frame.message}`);
        break;
    }
  }

  #onAccepted(caller: string, expiresInMs: number | null): void {
    if (this.#caller !== '' && caller !== this.#caller) {
      // The link must close, or the pending calls would run with the rights of another caller.
      this.#reject(`the new token names another caller: caller=${caller} lastCaller=${this.#caller}`);
      return;
    }
    this.#caller = caller;
    if (expiresInMs !== null && typeof this.#plan.token === 'function') {
      this.#renewBefore(this.#plan.host.nowMs() + expiresInMs);
    }
  }

  #renewBefore(expiryMs: number): void {
    const { host, token: source } = this.#plan;
    const attempt = this.#attempt;
    const renew = async (): Promise<void> => {
      const token = await tokenOf(source).catch(toError);
      if (this.#attempt !== attempt) {
        return;
      }
      if (token instanceof Error) {
        this.#renewBefore(expiryMs);
        host.report(token);
      } else {
        this.send({ type: 'open', token });
      }
    };
    const leftMs = expiryMs - host.nowMs();
    this.#cancelTimer?.();
    this.#cancelTimer = host.after(Math.max(leftMs - RENEW_AHEAD_MS, leftMs / 2, MIN_RENEW_PAUSE_MS), renew);
  }

  #onRefused(code: string, problem: string): void {
    const hasOtherTokens = typeof this.#plan.token === 'function';
    if (code === 'UNAUTHENTICATED' && (!hasOtherTokens || ++this.#refusalCount > MAX_TOKEN_REFUSALS)) {
      this.#reject(problem);
    } else {
      this.#onLost(new AeronError('CLUSTER', problem), code);
    }
  }

  #reject(problem: string): void {
    this.close();
    this.#listener.onRejected(problem);
  }

  #onLost(cause: Error, code?: string): void {
    const { host } = this.#plan;
    this.close();
    // The delay is random, from half the back-off to the full back-off, so that a gateway's clients do not all
    // reconnect at once.
    const delayMs = Math.ceil(this.#backOffMs * (0.75 + host.randomInt32() / 2 ** 33));
    this.#backOffMs = Math.min(2 * this.#backOffMs, LONGEST_BACK_OFF_MS);
    this.#cancelTimer = host.after(delayMs, () => this.connect());
    this.#listener.onLost(cause, code);
  }
}

/**
 * Checks a token.
 *
 * @returns the problem, or undefined if the value can be sent as a token. The text never contains the token, which is a
 * secret.
 */
export function tokenProblem(token: unknown): string | undefined {
  if (typeof token === 'string' && token.length > 0 && token.length <= MAX_TOKEN_LENGTH) {
    return undefined;
  }
  const found = typeof token === 'string' ? `length=${token.length}` : `type=${typeof token}`;
  return `a token is a string of 1 to ${MAX_TOKEN_LENGTH} characters: ${found}`;
}

/**
 * Gets the token from its source. The token is trimmed, because one that was read from a file ends with a line break.
 */
async function tokenOf(source: TokenSource | undefined): Promise<string | null> {
  if (typeof source !== 'function') {
    return source?.trim() ?? null;
  }
  try {
    const token = await source();
    const problem = tokenProblem(token);
    if (problem !== undefined) {
      throw new TypeError(problem);
    }
    return token.trim();
  } catch (cause) {
    throw new AeronError('AERON', `the function for the token has failed: ${messageOf(cause)}`, { cause });
  }
}
