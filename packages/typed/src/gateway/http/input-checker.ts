// SPDX-License-Identifier: Apache-2.0
/** Asks the service's thread to check the inputs of commands against their schemas. Callers are served round-robin. */
import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { BroadcastChannel } from 'node:worker_threads';
import { MAX_ERROR_MESSAGE_LENGTH } from '@aeron/service-protocol/internal';
import { DEFAULT_TIMEOUT_MS } from '@aeron/thin-client/internal';
import { SerialQueues } from '../access/gateway-quotas.ts';
import { rejection } from '../access/rejection.ts';
import type { InputCheckRequest, InputCheckResponse } from '../config/input-checks.ts';
import type { Exchange } from './exchange.ts';

/**
 * After a check, the checker pauses for this multiple of its duration, so checks use at most a quarter of the service
 * thread's time. They need their own limit because they bypass the cluster's admission control.
 */
const PAUSE_TO_CHECK_TIME_RATIO = 3;
const MIN_PAUSE_MS = 4;
/** The longest pause that a slow check imposes on all callers. Only the caller that caused it pauses for longer. */
const MAX_SHARED_PAUSE_MS = 250;

export class InputChecker {
  readonly #channelName: string;
  #channel: BroadcastChannel | undefined;
  readonly #callerQueues = new SerialQueues();
  readonly #sharedQueue = new SerialQueues();
  /** The callers that are throttled after a slow check. */
  readonly #throttledCallers = new Map<string, Promise<unknown>>();
  #throttledUntilMs = 0;

  constructor(channelName: string) {
    this.#channelName = channelName;
  }

  close(): void {
    this.#channel?.close();
  }

  /**
   * Checks the input of one command.
   *
   * @param createRequest builds the request. It is called only when this check is scheduled, because parsed JSON can
   *   take many times the memory of its text.
   * @returns the validated input, as it will be stored in the log.
   * @throws CallError.
   */
  check(exchange: Exchange, createRequest: () => InputCheckRequest): Promise<unknown> {
    const { caller = '', signal } = exchange;
    const onTimeout = (): void =>
      exchange.end(
        rejection(
          'TIMEOUT',
          `timed out waiting for this member's service to validate the input: timeoutMs=${DEFAULT_TIMEOUT_MS}`,
        ),
      );
    const timer = setTimeout(onTimeout, DEFAULT_TIMEOUT_MS).unref();
    const enqueueCheck = async (): Promise<unknown> => {
      await this.#throttledCallers.get(caller);
      return this.#sharedQueue.run('', () => this.#requestCheck(caller, createRequest, signal));
    };
    return this.#callerQueues.run(caller, enqueueCheck).finally(() => clearTimeout(timer));
  }

  async #requestCheck(caller: string, createRequest: () => InputCheckRequest, signal: AbortSignal): Promise<unknown> {
    const pauseMs = this.#throttledUntilMs - performance.now();
    if (pauseMs >= MIN_PAUSE_MS) {
      await pause(pauseMs);
    }
    signal.throwIfAborted();
    const request = createRequest();
    const startMs = Math.max(this.#throttledUntilMs, performance.now());
    const { stored, failure, durationMs } = await new Promise<InputCheckResponse>((resolve) => {
      // The id is random, because a response for an earlier, failed gateway thread may still arrive on this channel.
      const id = randomUUID();
      this.#channel ??= new BroadcastChannel(this.#channelName);
      this.#channel.onmessage = (event) => {
        const [completedId, response] = (event as { data: [string, InputCheckResponse] }).data;
        if (completedId === id) {
          resolve(response);
        }
      };
      this.#channel.postMessage([id, request]);
    });
    const fullPauseMs = PAUSE_TO_CHECK_TIME_RATIO * durationMs;
    this.#throttledUntilMs = Math.min(startMs + durationMs + fullPauseMs, performance.now() + MAX_SHARED_PAUSE_MS);
    if (fullPauseMs > MAX_SHARED_PAUSE_MS) {
      const throttleEnded = pause(fullPauseMs, undefined, { ref: false }).then(() =>
        this.#throttledCallers.delete(caller),
      );
      this.#throttledCallers.set(caller, throttleEnded);
    }
    if (failure !== undefined) {
      throw rejection(failure.code, `${request.name}: ${failure.text.slice(0, MAX_ERROR_MESSAGE_LENGTH)}`);
    }
    return stored;
  }
}
