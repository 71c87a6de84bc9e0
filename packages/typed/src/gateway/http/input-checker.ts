// SPDX-License-Identifier: Apache-2.0
/** Asks the service's thread to check the inputs of commands against their schemas. The callers take turns. */
import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { BroadcastChannel } from 'node:worker_threads';
import { DEFAULT_TIMEOUT_MS, LONGEST_MESSAGE } from '@aeron/thin-client/internal';
import { Queues } from '../access/gateway-quotas.ts';
import { refusal } from '../access/refusal.ts';
import type { InputAnswer, InputQuestion } from '../plan/input-checks.ts';
import type { Exchange } from './exchange.ts';

/**
 * After a check, the checker rests three times as long as the check took. So input checks use at most a quarter of the
 * time of the service's thread. The limit is needed because they run outside the cluster's admission.
 */
const REST_PER_WORK = 3;
const MIN_REST_MS = 4;
/** After a slow check, all callers wait at most this long. Only the caller that has caused it waits for the rest. */
const MAX_COMMON_REST_MS = 250;

export class InputChecker {
  readonly #channelName: string;
  #channel: BroadcastChannel | undefined;
  readonly #ofCallers = new Queues();
  readonly #ofAll = new Queues();
  /** The callers that rest after a slow check. */
  readonly #rests = new Map<string, Promise<unknown>>();
  #restUntilMs = 0;

  constructor(channelName: string) {
    this.#channelName = channelName;
  }

  close(): void {
    this.#channel?.close();
  }

  /**
   * Checks the input of one command.
   *
   * @param questionOf builds the question. It is called only when this check has its turn, because parsed JSON can take
   * many times the memory of its text.
   * @returns the input in the form in which it goes into the log.
   * @throws CallError.
   */
  check(exchange: Exchange, questionOf: () => InputQuestion): Promise<unknown> {
    const { caller = '', signal } = exchange;
    const onTimeout = (): void =>
      exchange.end(
        refusal('TIMEOUT', `the service of this member has not checked the input: timeoutMs=${DEFAULT_TIMEOUT_MS}`),
      );
    const timer = setTimeout(onTimeout, DEFAULT_TIMEOUT_MS).unref();
    const askInTurn = async (): Promise<unknown> => {
      await this.#rests.get(caller);
      return this.#ofAll.run('', () => this.#ask(caller, questionOf, signal));
    };
    return this.#ofCallers.run(caller, askInTurn).finally(() => clearTimeout(timer));
  }

  async #ask(caller: string, questionOf: () => InputQuestion, signal: AbortSignal): Promise<unknown> {
    const restMs = this.#restUntilMs - performance.now();
    if (restMs >= MIN_REST_MS) {
      await pause(restMs);
    }
    signal.throwIfAborted();
    const question = questionOf();
    const startMs = Math.max(this.#restUntilMs, performance.now());
    const { stored, failure, durationMs } = await new Promise<InputAnswer>((resolve) => {
      // The id is random, because an answer for an earlier gateway thread that has failed may still arrive on this
      // channel.
      const id = randomUUID();
      this.#channel ??= new BroadcastChannel(this.#channelName);
      this.#channel.onmessage = (event) => {
        const [answeredId, answer] = (event as { data: [string, InputAnswer] }).data;
        if (answeredId === id) {
          resolve(answer);
        }
      };
      this.#channel.postMessage([id, question]);
    });
    const fullRestMs = REST_PER_WORK * durationMs;
    this.#restUntilMs = Math.min(startMs + durationMs + fullRestMs, performance.now() + MAX_COMMON_REST_MS);
    if (fullRestMs > MAX_COMMON_REST_MS) {
      const rested = pause(fullRestMs, undefined, { ref: false }).then(() => this.#rests.delete(caller));
      this.#rests.set(caller, rested);
    }
    if (failure !== undefined) {
      throw refusal(failure.code, `${question.name}: ${failure.text.slice(0, LONGEST_MESSAGE)}`);
    }
    return stored;
  }
}
