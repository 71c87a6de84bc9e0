// SPDX-License-Identifier: Apache-2.0
/**
 * Makes a repeated command harmless. A caller outlives its sessions. Its answers are kept until it says that it has
 * them. A caller that was dropped is refused, so its commands never run twice. See section 6.3 of Ongaro's thesis.
 */
import type { ServiceLimits } from '../definition/shape.ts';
import {
  decodeOutcomeRow,
  ENTRY_LENGTH,
  type OutcomeRow,
  outcomeRows,
  Shares,
  type StoredOutcome,
  type Work,
} from './budgets.ts';
import type { RowLoader, Section } from './sections.ts';

/** More than the real cost. It bounds the number of callers, and with it the sections of a snapshot. */
const CALLER_LENGTH = 4096;

export interface Caller {
  readonly identity: string;
  /** Chosen by the caller. Without it, a client could read the answers of another, or suppress its commands. */
  readonly secret: number;
  /** The caller waits for no command below this id. */
  oldestPendingId: number;
  /** When it was last heard of. */
  timeMs: number;
  readonly answers: Map<number, StoredOutcome>;
}

type StoredCaller = readonly [identity: string, secret: number, oldestPendingId: number, timeMs: number];

export class Callers {
  readonly shares = new Shares();
  readonly #work: Work;
  /** Ordered by last activity, the longest silent caller first. */
  readonly #callers = new Map<number, Caller>();
  /** The same for each identity, so that finding its silent callers does not visit those of others. */
  readonly #idsByIdentity = new Map<string, Set<number>>();

  constructor(work: Work) {
    this.#work = work;
  }

  sections(): Section[] {
    const callers = [...this.#callers];
    return [
      [['callers'], callers.map(([id, each]) => [id, [each.identity, each.secret, each.oldestPendingId, each.timeMs]])],
      ...callers.map(([id, { answers }]): Section => [['answers', id], outcomeRows([...answers])]),
    ];
  }

  readonly load: RowLoader<number, StoredCaller> = (callerId, [identity, secret, oldestPendingId, timeMs]) => {
    this.add(callerId, identity, secret, timeMs).oldestPendingId = oldestPendingId;
  };

  answerLoader(callerId: number): RowLoader<number, OutcomeRow<StoredOutcome>> {
    return (id, row) => this.store(this.#callers.get(callerId) as Caller, id, decodeOutcomeRow(row));
  }

  add(callerId: number, identity: string, secret: number, timeMs: number): Caller {
    const caller = { identity, secret, oldestPendingId: 0, timeMs, answers: new Map() };
    this.#append(callerId, caller);
    this.shares.add(identity, CALLER_LENGTH);
    return caller;
  }

  /** A caller has sent a command. Drops the answers that it has got. @returns undefined if it is unknown. */
  onCommand(callerId: number, identity: string, secret: number, oldestPendingId: number, nowMs: number) {
    const caller = this.#callers.get(callerId);
    if (caller?.secret !== secret || caller.identity !== identity) {
      return undefined;
    }
    if (caller.timeMs !== nowMs) {
      caller.timeMs = nowMs;
      this.#remove(callerId, caller);
      this.#append(callerId, caller);
    }
    const { answers } = caller;
    // The caller chooses the ids, so the range can be far longer than the map.
    const rangeLength = Math.max(0, oldestPendingId - caller.oldestPendingId);
    this.#work.total += Math.min(rangeLength, answers.size);
    if (rangeLength > answers.size) {
      for (const id of answers.keys()) {
        if (id < oldestPendingId) {
          this.#drop(caller, id);
        }
      }
    } else {
      for (let id = caller.oldestPendingId; id < oldestPendingId; id++) {
        this.#drop(caller, id);
      }
    }
    caller.oldestPendingId += rangeLength;
    return caller;
  }

  store({ identity, answers }: Caller, id: number, stored: StoredOutcome): void {
    answers.set(id, stored);
    this.shares.add(identity, ENTRY_LENGTH + stored.length);
  }

  /** Forgets the longest silent callers: those of anybody that has gone while room is short, then those of this identity. */
  trim(identity: string, nowMs: number, { answerMemoryLength: limit, keyTtlMs }: ServiceLimits): void {
    const { shares } = this;
    if (shares.isFull(identity, limit)) {
      this.#forgetWhile(this.#callers.keys(), ({ timeMs }) => shares.isCrowded(limit) && timeMs < nowMs - keyTtlMs);
      this.#forgetWhile(this.#idsByIdentity.get(identity) ?? [], () => shares.isFull(identity, limit));
    }
  }

  #forgetWhile(callerIds: Iterable<number>, goesOn: (caller: Caller) => boolean): void {
    for (const callerId of callerIds) {
      const caller = this.#callers.get(callerId) as Caller;
      if (!goesOn(caller)) {
        return;
      }
      for (const id of caller.answers.keys()) {
        this.#drop(caller, id);
      }
      this.#remove(callerId, caller);
      this.shares.add(caller.identity, -CALLER_LENGTH);
    }
  }

  #append(callerId: number, caller: Caller): void {
    this.#callers.set(callerId, caller);
    const ids = this.#idsByIdentity.get(caller.identity) ?? new Set();
    this.#idsByIdentity.set(caller.identity, ids.add(callerId));
  }

  #remove(callerId: number, { identity }: Caller): void {
    const ids = this.#idsByIdentity.get(identity);
    this.#callers.delete(callerId);
    if (ids?.delete(callerId) && ids.size === 0) {
      this.#idsByIdentity.delete(identity);
    }
  }

  #drop({ identity, answers }: Caller, id: number): void {
    const stored = answers.get(id);
    if (stored !== undefined) {
      answers.delete(id);
      this.shares.add(identity, -ENTRY_LENGTH - stored.length);
    }
  }
}
