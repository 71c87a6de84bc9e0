// SPDX-License-Identifier: Apache-2.0
/**
 * Makes a repeated command harmless. A caller outlives its sessions. Its answers are kept until it says that it has
 * them. A caller that was dropped is refused, so its commands never run twice. See section 6.3 of Ongaro's thesis.
 */
import type { Outcome } from '../wire/envelope.ts';
import type { LoadedSections, Section } from './sections.ts';

/** Bytes that an entry of a map is taken to cost besides its data. */
export const ENTRY_LENGTH = 128;
/** More than the real cost. It bounds the number of callers, and with it the sections of a snapshot. */
const CALLER_LENGTH = 4096;

export interface StoredOutcome {
  readonly outcome: Outcome;
  /** Upper bound of the encoded length. */
  readonly length: number;
}

export interface Caller {
  /** Chosen by the caller. Without it, a client could read the answers of another, or suppress its commands. */
  readonly secret: number;
  /** The caller waits for no command below this id. */
  oldestPendingId: number;
  readonly answers: Map<number, StoredOutcome>;
}

export class Callers {
  /** Ordered by last activity, the longest silent caller first. */
  readonly #callers = new Map<number, Caller>();
  #newestId = -1;
  #length = 0;

  constructor(loaded: LoadedSections) {
    for (const [callerId, [secret, oldestPendingId]] of loaded.get<number, [number, number]>('callers')) {
      const answers = new Map(loaded.get<number, StoredOutcome>(`answers:${callerId}`));
      this.#callers.set(callerId, { secret, oldestPendingId, answers });
      this.#length += lengthOf(answers);
    }
  }

  *sections(): Generator<Section> {
    yield ['callers', new Map(Array.from(this.#callers, ([id, each]) => [id, [each.secret, each.oldestPendingId]]))];
    for (const [callerId, { answers }] of this.#callers) {
      yield [`answers:${callerId}`, answers];
    }
  }

  add(callerId: number, secret: number): void {
    this.#callers.set(callerId, { secret, oldestPendingId: 0, answers: new Map() });
    this.#newestId = callerId;
    this.#length += CALLER_LENGTH;
  }

  /** A caller has sent a command. Drops the answers that it has got. @returns undefined if it is unknown. */
  onCommand(callerId: number, secret: number, oldestPendingId: number): Caller | undefined {
    const caller = this.#callers.get(callerId);
    if (caller?.secret !== secret) {
      return undefined;
    }
    if (callerId !== this.#newestId) {
      this.#newestId = callerId;
      this.#callers.delete(callerId);
      this.#callers.set(callerId, caller);
    }
    const { answers } = caller;
    // The caller chooses the ids, so the range can be far longer than the map.
    if (oldestPendingId - caller.oldestPendingId > answers.size) {
      for (const id of answers.keys()) {
        if (id < oldestPendingId) {
          this.#drop(answers, id);
        }
      }
    } else {
      for (let id = caller.oldestPendingId; id < oldestPendingId; id++) {
        this.#drop(answers, id);
      }
    }
    caller.oldestPendingId = Math.max(caller.oldestPendingId, oldestPendingId);
    return caller;
  }

  store({ answers }: Caller, id: number, stored: StoredOutcome): void {
    answers.set(id, stored);
    this.#length += ENTRY_LENGTH + stored.length;
  }

  trim(maxLength: number): void {
    if (this.#length <= maxLength) {
      return;
    }
    for (const [callerId, { answers }] of this.#callers) {
      this.#callers.delete(callerId);
      this.#length -= lengthOf(answers);
      if (this.#length <= maxLength) {
        return;
      }
    }
  }

  #drop(answers: Caller['answers'], id: number): void {
    const stored = answers.get(id);
    if (stored !== undefined) {
      answers.delete(id);
      this.#length -= ENTRY_LENGTH + stored.length;
    }
  }
}

function lengthOf(answers: Caller['answers']): number {
  return [...answers.values()].reduce((sum, { length }) => sum + ENTRY_LENGTH + length, CALLER_LENGTH);
}
