// SPDX-License-Identifier: Apache-2.0
/**
 * What becomes of the messages of a shared consumer. These are pure rules: they know offsets and hashes of keys, and no
 * bytes. `hand-out.ts` decides which worker gets which. See ADR 268 and ADR 269.
 *
 * ```text
 *  DELAYED ──▶ BEHIND its key ──▶ READY ──▶ HELD ──▶ done
 *                                            │  ▲
 *                        it has failed, or   ▼  │ when it is due
 *                      its worker is lost   RETRY, POSSIBLE_POISON ──▶ DYING, at the last failure ──▶ dead letter
 * ```
 *
 * 1. Of the messages of one key, only the first is given out, or a run that begins with it.
 * 2. A message that is done is done, whoever says so and however late. Only the messages before it must be done too.
 * 3. A message is charged only for a failure of its own. A worker that is lost marks its messages as possible poison
 * messages.
 * 4. Whatever makes a message come again leaves a reason in its row.
 *
 * The `mark` of a row is its due time while it waits, and the number of its lease while it is held. After its worker
 * was lost, it is that number with a minus sign: so it is due, and a late report can still be matched to it.
 */

import { fail, mix } from '@aeron/core/internal';
import {
  type ExtendedMessage,
  type FailedMessage,
  REPEAT_REASONS,
  type RepeatReason,
  type RetryPolicy,
  type TakeResult,
  type WorkReport,
} from '@aeron/services/internal';
import {
  BEHIND,
  DELAYED,
  DYING,
  ENDED,
  ErrorTexts,
  HELD,
  lengthOfText,
  MessageTable,
  NONE,
  POSSIBLE_POISON,
  READY,
  RETRY,
  ROW_LENGTH,
} from './message-table.ts';
import { backoffMsOf, maxDeliveriesOf, type Waits } from './retry-policy.ts';
import { type Instance, type Lease, Workers } from './workers.ts';

/** The flags of a row. Snapshots have these numbers. */
export const IS_SENT_BACK = 1;
/** No message of its key is before it. */
const IS_FIRST = 2;
/** All messages of its key that are before it are done. */
const IS_NEXT = 4;
/** It is done, but another worker still holds it or an earlier message of its key. */
export const IS_DONE = 8;
export const IS_POSSIBLE_POISON = 16;
/** Its worker has said that it runs this possible poison message now. */
const IS_ON_TRIAL = 32;
/** Its age says nothing about its consumer. */
export const WAS_DELAYED = 64;

/** A message whose publishes were refused has not failed, so the options of the consumer do not apply. */
const REFUSAL_POLICY = { backoffMs: 1000, maxBackoffMs: 30_000 };
/** The least wait of a message that can't become a dead letter now. */
const KEPT_WAIT_MS = 10_000;
/** What is kept of the error of a dying message while memory is scarce. */
const SHORT_ERROR_LENGTH = 200;

export interface Circumstances {
  readonly policy: RetryPolicy;
  readonly nowMs: number;
  /** Whether the owner's quota of memory is used up. */
  readonly isScarce: boolean;
}

/** Where a message is stored. */
export interface MessagePlace {
  /** Whether it is a dead letter that was sent back. Then the offset is one of the consumer's dead letters. */
  readonly isSentBack: boolean;
  readonly offset: number;
  /** That of its record. */
  readonly length: number;
}

/** A message that waits for the leader to read it for its dead letter. */
export interface Dying extends MessagePlace {
  readonly id: number;
  readonly deliveryCount: number;
  readonly reason: RepeatReason;
  readonly error: string;
}

export type StoredDeliveries = ReturnType<Deliveries['stored']>;

export class Deliveries {
  table: MessageTable;
  readonly workers: Workers;
  /** By id, oldest first. */
  readonly dying = new Map<number, Dying>();
  readonly scalars: {
    /** An earlier lease was given out by another consumer of this name, for other ids. */
    readonly firstLease: number;
    nextId: number;
    /** It has taken in a message before this offset only if it was reset. */
    seenOffset: number;
    /** The messages before this id have been checked against retention, and all that are before that offset. */
    sweptId: number;
    sweptOffset: number;
    sentBackCount: number;
    expiredCount: number;
    /** The expired messages of which no worker has been told. */
    untold: TakeResult['expired'];
    /** After a reset, it hands out nothing until the workers have ended what they hold. */
    isReset: boolean;
  };
  #errors: ErrorTexts;
  #dyingLength = 0;
  readonly #seed: number;

  /** @param from the next lease of a new consumer, or a snapshot, whose rows `table.load` must get next. */
  constructor(seed: number, from: number | StoredDeliveries) {
    const stored = typeof from === 'number' ? undefined : from;
    this.#seed = seed;
    this.scalars =
      typeof from !== 'number'
        ? from.scalars
        : {
            firstLease: from,
            nextId: 0,
            seenOffset: 0,
            sweptId: 0,
            sweptOffset: 0,
            sentBackCount: 0,
            expiredCount: 0,
            untold: null,
            isReset: false,
          };
    this.table = new MessageTable(seed, stored?.count);
    this.workers = new Workers(stored?.workers);
    this.#errors = new ErrorTexts(stored?.errors);
    stored?.dying.forEach((each) => void this.#addDying(each));
  }

  /** All that a snapshot needs besides the rows. */
  stored(): {
    scalars: Deliveries['scalars'];
    count: number;
    workers: ReturnType<Workers['stored']>;
    errors: ReturnType<ErrorTexts['stored']>;
    dying: Dying[];
  } {
    return {
      scalars: { ...this.scalars },
      count: this.table.count,
      workers: this.workers.stored((lease) => this.idsOf(lease)),
      errors: this.#errors.stored(),
      dying: [...this.dying.values()],
    };
  }

  /** An estimate that is the same on all members. */
  get memoryLength(): number {
    return ROW_LENGTH * this.table.count + this.workers.memoryLength + this.#errors.memoryLength + this.#dyingLength;
  }

  /** The lowest offset among the messages of the topic itself; Infinity if there is none. */
  get lowestOffset(): number {
    const { table } = this;
    const { state, flags, offset } = table.columns;
    while (table.oldest < table.end && (state[table.oldest] === ENDED || flags[table.oldest] & IS_SENT_BACK)) {
      table.oldest++;
    }
    return table.oldest < table.end ? offset[table.oldest] : Number.POSITIVE_INFINITY;
  }

  /** The last error of a waiting message, if there was room for it. */
  errorOf(row: number): string | undefined {
    return this.#errors.textOf(this.table.columns.error[row]);
  }

  /** Why the message of a row comes again, or has come again if it is held. */
  reasonOf(row: number): RepeatReason | undefined {
    const { mark, reason } = this.table.columns;
    return mark[row] < 0 ? 'lost' : REPEAT_REASONS[reason[row] - 1];
  }

  /** The messages that a lease still holds. */
  idsOf({ ids, number }: Lease): number[] {
    return ids.filter((id) => this.#isHeld(this.table.find(id), number));
  }

  /** Takes in the next message. The caller goes on with `delay`, or with `lineUp`. @returns its row. */
  add(offset: number, key: number, length: number, isSentBack: boolean): number {
    const { scalars } = this;
    const row = this.table.append(scalars.nextId++, offset, key, length);
    if (isSentBack) {
      scalars.sentBackCount++;
      this.table.columns.flags[row] = IS_SENT_BACK;
      this.#setReason(row, 'sentBack');
    } else if (offset < scalars.seenOffset) {
      this.#setReason(row, 'reset');
    } else {
      scalars.seenOffset = offset + 1;
    }
    return row;
  }

  delay(row: number, dueMs: number): void {
    this.table.columns.mark[row] = dueMs;
    this.table.columns.state[row] = DELAYED;
    this.table.columns.flags[row] |= WAS_DELAYED;
    this.table.ready.push(row);
  }

  /** A message gets its place in its key. The caller goes on with `hold` or `put`. @returns the row before it. */
  lineUp(row: number): number {
    const before = this.table.lineUp(row);
    if (before === NONE) {
      this.table.columns.flags[row] |= IS_FIRST | IS_NEXT;
    }
    return before;
  }

  hold(row: number, lease: Lease): void {
    const { mark, state, deliveryCount } = this.table.columns;
    if (state[row] !== BEHIND) {
      this.takeOut(row);
    }
    if (mark[row] < 0) {
      this.#setReason(row, 'lost');
    }
    mark[row] = lease.number;
    state[row] = HELD;
    deliveryCount[row]++;
    this.#countRetry(row, lease.instance, 1);
  }

  /** Ends the present state of a row, whichever that is. */
  takeOut(row: number): void {
    const { id, mark, state } = this.table.columns;
    if (state[row] === HELD) {
      const lease = this.workers.leases.get(mark[row]) ?? fail('a message is held without a lease');
      this.#countRetry(row, lease.instance, -1);
      this.workers.release(lease, id[row]);
    } else if (state[row] === DYING) {
      this.#dyingLength -= lengthOfText(this.dying.get(id[row])?.error ?? '');
      this.dying.delete(id[row]);
    } else {
      this.table.queueOf(row)?.remove(row);
    }
    state[row] = BEHIND;
  }

  /** Lets a row that has been taken out wait until it is first in its key, and until the mark. */
  put(row: number, dueMark: number, nowMs: number): void {
    const { mark, state, flags, failureCount } = this.table.columns;
    mark[row] = dueMark;
    flags[row] &= ~IS_ON_TRIAL;
    if ((flags[row] & IS_FIRST) === 0) {
      return;
    }
    if (flags[row] & IS_DONE || this.scalars.isReset) {
      this.end(row, nowMs);
    } else {
      state[row] =
        flags[row] & IS_POSSIBLE_POISON && dueMark <= nowMs ? POSSIBLE_POISON : failureCount[row] > 0 ? RETRY : READY;
      this.table.queueOf(row)?.push(row);
    }
  }

  /** Forgets a message that is first in its key or delayed, and those behind it that are done. */
  end(first: number, nowMs: number): void {
    const { table } = this;
    const { next, mark, state, flags, error } = table.columns;
    for (let row = first; row !== NONE; ) {
      if (state[row] !== BEHIND) {
        this.takeOut(row);
      }
      if (error[row] !== 0) {
        this.#errors.remove(error[row]);
      }
      state[row] = ENDED;
      table.count--;
      this.scalars.sentBackCount -= flags[row] & IS_SENT_BACK;
      row = next[row];
      if (row !== NONE) {
        flags[row] |= IS_FIRST | IS_NEXT;
        if (state[row] === HELD) {
          return;
        }
        if ((flags[row] & IS_DONE) === 0) {
          this.put(row, mark[row] < 0 ? mark[row] : nowMs, nowMs);
          return;
        }
      }
    }
  }

  /** Whether `done` would end a delivery of this message for the first time. */
  isOpen(lease: number, id: number): boolean {
    const row = this.table.find(id);
    return (
      row !== NONE &&
      lease >= this.scalars.firstLease &&
      (this.table.columns.flags[row] & (IS_NEXT | IS_DONE)) === IS_NEXT
    );
  }

  done(lease: number, id: number, nowMs: number): void {
    const row = this.table.find(id);
    if (row === NONE || lease < this.scalars.firstLease) {
      return;
    }
    const { next, mark, state, flags } = this.table.columns;
    const isOwn = state[row] === HELD && mark[row] === lease;
    if ((flags[row] & IS_NEXT) === 0) {
      if (isOwn) {
        this.#repeat(row, 'order', nowMs, nowMs);
      }
    } else if (flags[row] & IS_FIRST && (isOwn || state[row] !== HELD)) {
      this.end(row, nowMs);
    } else {
      // The key is not free before the other worker has stopped. Whatever that reports, this does not come again.
      if (isOwn) {
        this.takeOut(row);
      }
      flags[row] |= IS_DONE;
      if (next[row] !== NONE) {
        flags[next[row]] |= IS_NEXT;
      }
    }
  }

  /** Applies the report of a worker. @returns the ids in `extended` that it must not go on with. */
  settle({ done, failed, returned, extended }: WorkReport, circumstances: Circumstances): number[] {
    const { nowMs } = circumstances;
    for (const { lease, ids } of done) {
      this.#allDone(lease, ids, nowMs);
    }
    for (const failure of failed) {
      this.#onFailed(failure, circumstances);
    }
    for (const { lease, ids } of returned) {
      this.giveBack(lease, ids, nowMs);
    }
    // Otherwise a worker could make its leases take far more memory than their messages.
    for (const { lease: number } of [...done, ...failed, ...returned]) {
      this.tidy(number);
    }
    return extended.filter((each) => !this.#extend(each, nowMs)).map(({ id }) => id);
  }

  /** Forgets the ids that a lease no longer holds, if they are most. */
  tidy(number: number): void {
    const lease = this.workers.leases.get(number);
    if (lease !== undefined) {
      lease.ids = lease.ids.length > 2 * lease.heldCount ? this.idsOf(lease) : lease.ids;
    }
  }

  /** No handler has seen these messages. If their worker was thought lost, they are cleared again. */
  giveBack(lease: number, ids: readonly number[], nowMs: number): void {
    const { mark, flags, deliveryCount } = this.table.columns;
    for (const id of ids) {
      const row = this.#lastDeliveredBy(lease, id);
      if (row !== NONE) {
        this.takeOut(row);
        flags[row] &= mark[row] < 0 ? ~IS_POSSIBLE_POISON : ~0;
        deliveryCount[row]--;
        this.put(row, nowMs, nowMs);
      }
    }
  }

  /** Takes from a worker the messages whose leases are over. @returns when the next one is. */
  expire(instance: Instance, circumstances: Circumstances, endMs = circumstances.nowMs): number {
    if (instance.untilMs > endMs) {
      return instance.heldCount > 0 ? instance.untilMs : Number.POSITIVE_INFINITY;
    }
    let dueMs = Number.POSITIVE_INFINITY;
    // The worker can have been running only so many of them. The others are possible poison messages if they are lost a
    // second time.
    let runningCount = instance.credit.concurrency;
    for (const lease of [...instance.leases]) {
      for (const id of this.idsOf(lease)) {
        const untilMs = Math.max(lease.untilMs, lease.extensions?.get(id) ?? 0);
        if (untilMs > endMs) {
          dueMs = Math.min(dueMs, untilMs);
        } else {
          const row = this.table.find(id);
          this.#lose(row, (this.table.columns.flags[row] & IS_FIRST) !== 0 && runningCount-- > 0, circumstances);
          instance.takenMs = null;
        }
      }
      this.tidy(lease.number);
    }
    this.workers.review(instance);
    return dueMs;
  }

  /** Whether a message waits for no earlier one that is not done. */
  isNext(row: number): boolean {
    const { state, flags } = this.table.columns;
    return state[row] === DELAYED || (flags[row] & (IS_NEXT | IS_DONE)) === IS_NEXT;
  }

  /** An operator ends a message that `isNext`. That is like the late report of a worker that never held it. */
  skip(row: number, nowMs: number): void {
    const { id, state } = this.table.columns;
    if (state[row] === DELAYED) {
      this.end(row, nowMs);
    } else {
      this.done(Number.POSITIVE_INFINITY, id[row], nowMs);
    }
  }

  /** An operator ends the wait of a message that is in a queue. */
  hasten(row: number, nowMs: number): void {
    const { mark, state } = this.table.columns;
    const isDelayed = state[row] === DELAYED;
    const dueMark = Math.min(mark[row], nowMs);
    this.takeOut(row);
    if (isDelayed) {
      this.delay(row, dueMark);
    } else {
      this.put(row, dueMark, nowMs);
    }
  }

  /** Takes all messages from a worker at once, and forgets it. */
  evict(instance: Instance, circumstances: Circumstances): void {
    instance.isStopping = true;
    this.expire(instance, circumstances, Number.POSITIVE_INFINITY);
  }

  /** A dying message can't be stored now, so it is delivered again after a wait. */
  keep({ id, error }: Dying, { policy, nowMs, isScarce }: Circumstances): void {
    const row = this.table.find(id);
    const waitMs = this.#backoffMsOf(row, this.table.columns.failureCount[row], policy);
    this.#setError(row, error, isScarce);
    this.#repeat(row, 'kept', nowMs + Math.max(waitMs, KEPT_WAIT_MS), nowMs);
  }

  /** Forgets a waiting message that retention has deleted. A worker will be told. */
  drop(row: number, nowMs: number): void {
    this.countExpired(this.table.columns.offset[row], 1);
    this.end(row, nowMs);
  }

  countExpired(offset: number, addedCount: number): void {
    const { scalars } = this;
    const { count = 0, firstOffset = offset } = scalars.untold ?? {};
    scalars.expiredCount += addedCount;
    scalars.untold = { count: count + addedCount, firstOffset };
  }

  /**
   * Drops the waiting messages before an offset. One that is held now is dropped if it is to come again.
   *
   * @returns whether it has looked at all of them.
   */
  sweep(firstOffset: number, nowMs: number, mayGoOn: () => boolean): boolean {
    const { scalars, table } = this;
    const { id, offset, state, flags } = table.columns;
    if (firstOffset <= scalars.sweptOffset) {
      return true;
    }
    for (let row = table.from(scalars.sweptId); row < table.end; row++) {
      if (state[row] === ENDED) {
        continue;
      }
      const isOfTopic = (flags[row] & IS_SENT_BACK) === 0;
      if (isOfTopic && offset[row] >= firstOffset) {
        break;
      }
      scalars.sweptId = id[row] + 1;
      if (isOfTopic && state[row] !== HELD && state[row] !== BEHIND) {
        this.drop(row, nowMs);
      }
      if (!mayGoOn()) {
        return false;
      }
    }
    scalars.sweptOffset = firstOffset;
    return true;
  }

  /** The consumer moves. It keeps only the held and the dying messages, which end whatever becomes of them. */
  reset(): void {
    const { columns } = this.table;
    const held = [...this.workers.leases.values()].flatMap((lease) => this.idsOf(lease));
    const rows = [...held, ...this.dying.keys()].sort((a, b) => a - b).map((id) => this.table.find(id));
    this.table = new MessageTable(this.#seed, rows.length);
    this.#errors = new ErrorTexts();
    this.scalars.sentBackCount = 0;
    this.scalars.isReset = true;
    for (const row of rows) {
      const place = [columns.id[row], columns.offset[row], 0, columns.length[row], columns.mark[row]] as const;
      const counts = [columns.deliveryCount[row], columns.failureCount[row]] as const;
      const flags = columns.flags[row] | IS_FIRST | IS_NEXT;
      this.table.load([...place, ...counts, NONE, columns.state[row], flags, columns.reason[row], 0]);
      this.scalars.sentBackCount += flags & IS_SENT_BACK;
    }
  }

  /** A function of its own, or V8 would compile all of `settle` anew for each new kind of report. */
  #allDone(lease: number, ids: readonly number[], nowMs: number): void {
    for (let at = 0; at < ids.length; at++) {
      this.done(lease, ids[at] as number, nowMs);
    }
  }

  #onFailed({ lease, id, reason, error, next }: FailedMessage, circumstances: Circumstances): void {
    const { nowMs, isScarce } = circumstances;
    const { state, flags, deliveryCount } = this.table.columns;
    const row = this.#lastDeliveredBy(lease, id);
    if (row === NONE || (reason === 'lost' && state[row] !== HELD)) {
      return;
    }
    if (reason === 'lost') {
      this.#lose(row, true, circumstances);
      return;
    }
    // Its worker has lived to tell of it.
    this.takeOut(row);
    flags[row] &= ~IS_POSSIBLE_POISON;
    if ((flags[row] & IS_FIRST) === 0) {
      this.#repeat(row, 'order', nowMs, nowMs);
    } else if (reason === 'refused') {
      this.#setError(row, error, isScarce);
      this.#repeat(row, reason, nowMs + this.#backoffMsOf(row, deliveryCount[row], REFUSAL_POLICY), nowMs);
    } else {
      this.#charge(row, { reason, error, next }, circumstances);
    }
  }

  #lose(row: number, mayHaveRun: boolean, circumstances: Circumstances): void {
    const { mark, flags } = this.table.columns;
    this.takeOut(row);
    if (flags[row] & IS_ON_TRIAL) {
      this.#charge(row, { reason: 'lost', error: '', next: null }, circumstances);
    } else {
      flags[row] |= mayHaveRun || this.reasonOf(row) === 'lost' ? IS_POSSIBLE_POISON : 0;
      this.put(row, -mark[row], circumstances.nowMs);
    }
  }

  /** @param row one that is first in its key, and has been taken out. */
  #charge(row: number, failure: Pick<FailedMessage, 'reason' | 'error' | 'next'>, circumstances: Circumstances): void {
    const { policy, nowMs, isScarce } = circumstances;
    const { reason, error, next } = failure;
    const { id, offset, length, mark, state, flags, deliveryCount, failureCount } = this.table.columns;
    const isLast = ++failureCount[row] >= maxDeliveriesOf(policy) || next === 'never';
    if (isLast && (flags[row] & IS_DONE) === 0) {
      state[row] = DYING;
      mark[row] = 0;
      this.#addDying({
        id: id[row],
        isSentBack: (flags[row] & IS_SENT_BACK) !== 0,
        offset: offset[row],
        length: length[row],
        deliveryCount: deliveryCount[row],
        reason,
        error: wellFormed(isScarce ? error.slice(0, SHORT_ERROR_LENGTH) : error),
      });
    } else {
      const waitMs = typeof next === 'number' ? next : this.#backoffMsOf(row, failureCount[row], policy);
      this.#setError(row, error, isScarce);
      this.#repeat(row, reason, nowMs + waitMs, nowMs);
    }
  }

  #repeat(row: number, reason: RepeatReason, dueMs: number, nowMs: number): void {
    this.takeOut(row);
    this.#setReason(row, reason);
    this.put(row, dueMs, nowMs);
  }

  #extend({ lease: number, id, durationMs, isTrial }: ExtendedMessage, nowMs: number): boolean {
    const { flags } = this.table.columns;
    const lease = this.workers.leases.get(number);
    const row = this.table.find(id);
    const isPossiblePoison =
      (flags[row] & (IS_POSSIBLE_POISON | IS_FIRST | IS_DONE)) === (IS_POSSIBLE_POISON | IS_FIRST);
    if (lease === undefined || !this.#isHeld(row, number) || (isTrial && !isPossiblePoison)) {
      return false;
    }
    flags[row] |= isTrial ? IS_ON_TRIAL : 0;
    this.workers.extend(lease, id, nowMs + durationMs);
    return true;
  }

  #backoffMsOf(row: number, count: number, policy: Waits): number {
    const chance = (mix(mix(this.scalars.firstLease % 2 ** 31, this.table.columns.id[row]), count) >>> 0) / 2 ** 32;
    return backoffMsOf(policy, count, chance);
  }

  #isHeld(row: number, lease: number): boolean {
    const { state, mark } = this.table.columns;
    return row !== NONE && state[row] === HELD && mark[row] === lease;
  }

  /** @returns NONE unless this lease holds the message, or has lost it and no other has held it since. */
  #lastDeliveredBy(lease: number, id: number): number {
    const row = this.table.find(id);
    return this.#isHeld(row, lease) || (row !== NONE && lease > 0 && this.table.columns.mark[row] === -lease)
      ? row
      : NONE;
  }

  #countRetry(row: number, instance: Instance, change: 1 | -1): void {
    const { flags, failureCount } = this.table.columns;
    const isPossiblePoison = (flags[row] & IS_POSSIBLE_POISON) !== 0;
    instance.retryCount += isPossiblePoison || failureCount[row] > 0 ? change : 0;
    instance.possiblePoisonCount += isPossiblePoison ? change : 0;
  }

  #setReason(row: number, reason: RepeatReason): void {
    this.table.columns.reason[row] = 1 + REPEAT_REASONS.indexOf(reason);
  }

  #setError(row: number, text: string, isScarce: boolean): void {
    const { error } = this.table.columns;
    this.#errors.remove(error[row]);
    error[row] = this.#errors.add(wellFormed(text), !isScarce);
  }

  #addDying(dying: Dying): void {
    this.dying.set(dying.id, dying);
    this.#dyingLength += lengthOfText(dying.error);
  }
}

/** A text must come back unchanged from a snapshot. */
export function wellFormed(text: string): string {
  return text.replace(/[\p{Cs}\ufeff]/gu, '?');
}
