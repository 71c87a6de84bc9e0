// SPDX-License-Identifier: Apache-2.0
/**
 * Asks the service's thread to check the inputs of commands against their schemas. A round trip between the threads
 * costs far more than a check, so the waiting checks go in one batch. Callers are served round-robin.
 */
import { randomUUID } from 'node:crypto';
import { setImmediate as nextTurn, setTimeout as pause } from 'node:timers/promises';
import { BroadcastChannel } from 'node:worker_threads';
import { MAX_ERROR_MESSAGE_LENGTH } from '@aeron/service-protocol/internal';
import { DEFAULT_TIMEOUT_MS } from '@aeron/thin-client/internal';
import { rejection } from '../access/rejection.ts';
import type { InputCheckRequest, InputCheckResponse } from '../config/input-checks.ts';
import { FairQueue } from '../relay/fair-queue.ts';
import type { Exchange } from './exchange.ts';

/**
 * After a check, the checker pauses for this multiple of its duration, so checks use at most a quarter of the service
 * thread's time. They need their own limit because they bypass the cluster's admission control.
 */
const PAUSE_TO_CHECK_TIME_RATIO = 3;
const MIN_PAUSE_MS = 4;
/** The longest pause that a slow check imposes on all callers. Only the caller that caused it pauses for longer. */
const MAX_SHARED_PAUSE_MS = 250;
const MAX_BATCH_CHECKS = 64;
/** A batch ends after this much JSON text. */
const MAX_BATCH_LENGTH = 64 * 1024;

/** The input of one command. */
export interface UncheckedInput {
  /** The length of its JSON text. */
  readonly length: number;
  /** Called only when the check is scheduled, because parsed JSON can take many times the memory of its text. */
  createRequest(): InputCheckRequest;
}

interface Check {
  readonly caller: string;
  readonly signal: AbortSignal;
  readonly input: UncheckedInput;
  readonly resolve: (stored: unknown) => void;
  readonly reject: (error: unknown) => void;
}

export class InputChecker {
  readonly #channelName: string;
  #channel: BroadcastChannel | undefined;
  readonly #checks = new FairQueue<Check>();
  /** The callers that are throttled after a slow check, each with its waiting checks. */
  readonly #throttledChecks = new Map<string, Check[]>();
  #throttledUntilMs = 0;
  #isRunning = false;

  constructor(channelName: string) {
    this.#channelName = channelName;
  }

  close(): void {
    this.#channel?.close();
  }

  /**
   * Checks the input of one command.
   *
   * @returns the validated input, as it will be stored in the log.
   * @throws CallError.
   */
  check(exchange: Exchange, input: UncheckedInput): Promise<unknown> {
    const { caller = '', signal } = exchange;
    const onTimeout = (): void =>
      exchange.end(
        rejection(
          'TIMEOUT',
          `timed out waiting for this member's service to validate the input: timeoutMs=${DEFAULT_TIMEOUT_MS}`,
        ),
      );
    const timer = setTimeout(onTimeout, DEFAULT_TIMEOUT_MS).unref();
    return new Promise((resolve, reject) => this.#enqueue({ caller, signal, input, resolve, reject })).finally(() =>
      clearTimeout(timer),
    );
  }

  #enqueue(check: Check): void {
    const throttled = this.#throttledChecks.get(check.caller);
    if (throttled !== undefined) {
      throttled.push(check);
      return;
    }
    this.#checks.add(check.caller, check);
    if (!this.#isRunning) {
      this.#isRunning = true;
      void this.#run();
    }
  }

  async #run(): Promise<void> {
    while (!this.#checks.isEmpty) {
      // The next turn of the event loop comes after all requests that have already arrived.
      const pauseMs = this.#throttledUntilMs - performance.now();
      await (pauseMs >= MIN_PAUSE_MS ? pause(pauseMs) : nextTurn());
      const batch = this.#nextBatch();
      if (batch.size === 0) {
        continue;
      }
      try {
        await this.#checkBatch(batch);
      } catch (error) {
        for (const check of batch.keys()) {
          this.#fail(check, error);
        }
      }
    }
    this.#isRunning = false;
  }

  /** The checks stay queued, because the service's thread leaves out those for which it has no time. */
  #nextBatch(): Map<Check, InputCheckRequest> {
    const batch = new Map<Check, InputCheckRequest>();
    let length = 0;
    for (const check of this.#checks.peek(MAX_BATCH_CHECKS)) {
      try {
        check.signal.throwIfAborted();
        length += check.input.length;
        if (length > MAX_BATCH_LENGTH && length > check.input.length) {
          break;
        }
        batch.set(check, check.input.createRequest());
      } catch (error) {
        this.#fail(check, error);
      }
    }
    return batch;
  }

  async #checkBatch(batch: ReadonlyMap<Check, InputCheckRequest>): Promise<void> {
    let busyUntilMs = Math.max(this.#throttledUntilMs, performance.now());
    const responses = (await this.#send([...batch.values()])).values();
    for (const [check, { name }] of batch) {
      const response: InputCheckResponse | undefined = responses.next().value;
      if (response === undefined) {
        break;
      }
      const { stored, failure, durationMs } = response;
      const pauseMs = PAUSE_TO_CHECK_TIME_RATIO * durationMs;
      busyUntilMs += durationMs + pauseMs;
      this.#remove(check);
      if (pauseMs > MAX_SHARED_PAUSE_MS) {
        this.#throttle(check.caller, pauseMs);
      }
      if (failure === undefined) {
        check.resolve(stored);
      } else {
        check.reject(rejection(failure.code, `${name}: ${failure.text.slice(0, MAX_ERROR_MESSAGE_LENGTH)}`));
      }
    }
    this.#throttledUntilMs = Math.min(busyUntilMs, performance.now() + MAX_SHARED_PAUSE_MS);
  }

  #send(requests: readonly InputCheckRequest[]): Promise<readonly InputCheckResponse[]> {
    return new Promise((resolve) => {
      // The id is random, because a response for an earlier, failed gateway thread may still arrive on this channel.
      const id = randomUUID();
      this.#channel ??= new BroadcastChannel(this.#channelName);
      this.#channel.onmessage = (event) => {
        const [completedId, responses] = (event as { data: [string, InputCheckResponse[]] }).data;
        if (completedId === id) {
          resolve(responses);
        }
      };
      this.#channel.postMessage([id, requests]);
    });
  }

  #fail(check: Check, error: unknown): void {
    this.#remove(check);
    check.reject(error);
  }

  #remove(check: Check): void {
    this.#checks.delete(check.caller, check);
    this.#checks.moveToBack(check.caller);
  }

  #throttle(caller: string, pauseMs: number): void {
    const checks = this.#checks.takeAll(caller);
    this.#throttledChecks.set(caller, checks);
    const resume = (): void => {
      this.#throttledChecks.delete(caller);
      for (const check of checks) {
        this.#enqueue(check);
      }
    };
    setTimeout(resume, pauseMs).unref();
  }
}
