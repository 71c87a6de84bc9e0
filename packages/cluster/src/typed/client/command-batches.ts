// SPDX-License-Identifier: Apache-2.0
/**
 * Commands that are called together share a message, because the way through the log costs more than most handlers.
 * None of them waits for that longer than a microtask.
 */
import type { ClusterClient } from '../../client/cluster-client.ts';
import { encode } from '../wire/encoding.ts';
import { type Answer, type Command, MAX_LIST_LENGTH } from '../wire/envelope.ts';

/** A request of the `ClusterClient`. Its key is the id of its first command. */
interface Batch {
  readonly key: number;
  readonly commands: Command[];
  readonly signal: AbortSignal | undefined;
  readonly timeoutMs: number;
  /** Upper bound of the encoded length. */
  length: number;
  sendCount: number;
  unansweredCount: number;
}

/** The end of a command: its answer, or the error of its request. */
export interface Ending {
  readonly sendCount: number;
  readonly answer?: Answer;
  readonly error?: unknown;
}

export class CommandBatches {
  readonly #client: ClusterClient;
  /** Keyed by id. */
  readonly #pending = new Map<number, { readonly batch: Batch; readonly settle: (ending: Ending) => void }>();
  #oldestPendingId = 0;
  #open: Batch | undefined;

  constructor(client: ClusterClient) {
    this.#client = client;
  }

  /** The lowest id whose answer is still wanted, if `nextId` is that of the next command. */
  oldestPendingId(nextId: number): number {
    while (this.#oldestPendingId < nextId && !this.#pending.has(this.#oldestPendingId)) {
      this.#oldestPendingId++;
    }
    return this.#oldestPendingId;
  }

  /** @param length upper bound of the encoded length. */
  add(command: Command, length: number, signal: AbortSignal | undefined, timeoutMs: number): Promise<Ending> {
    const open = this.#open;
    const fits = open?.timeoutMs === timeoutMs && open.signal === signal && open.length + length <= MAX_LIST_LENGTH;
    const batch = fits ? open : this.#begin(command[1], signal, timeoutMs);
    batch.commands.push(command);
    batch.length += length;
    batch.unansweredCount++;
    return new Promise((settle) => this.#pending.set(command[1], { batch, settle }));
  }

  /** Call it before any other request, so that all are sent in the order of the calls. */
  readonly flush = (): void => {
    const batch = this.#open;
    if (batch === undefined) {
      return;
    }
    this.#open = undefined;
    const { key, commands, signal, timeoutMs } = batch;
    const how = { signal, timeoutMs, isRepeatable: true, onSent: () => batch.sendCount++ };
    this.#client.request(Buffer.from(encode(commands)), key, how).catch((error) => {
      for (const [, id] of commands) {
        this.#pending.get(id)?.settle({ sendCount: batch.sendCount, error });
        this.#pending.delete(id);
      }
    });
  };

  /** @param answers all are for one batch. @returns its key if that has all its answers now. */
  onAnswers(answers: readonly Answer[]): number | undefined {
    let key: number | undefined;
    for (const answer of answers) {
      const pending = this.#pending.get(answer[0]);
      if (pending !== undefined) {
        const { batch } = pending;
        this.#pending.delete(answer[0]);
        pending.settle({ sendCount: batch.sendCount, answer });
        key = --batch.unansweredCount === 0 ? batch.key : undefined;
      }
    }
    return key;
  }

  #begin(key: number, signal: AbortSignal | undefined, timeoutMs: number): Batch {
    this.flush();
    queueMicrotask(this.flush);
    this.#open = { key, commands: [], signal, timeoutMs, length: 0, sendCount: 0, unansweredCount: 0 };
    return this.#open;
  }
}
