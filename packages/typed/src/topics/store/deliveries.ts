// SPDX-License-Identifier: Apache-2.0
/**
 * The states through which each message of a shared consumer passes. These are pure rules: they know the offsets of
 * messages and the hashes of their keys, but no payloads. `dispatch.ts` decides which worker gets which message. See
 * docs/internals/typed-services.md#workers.
 *
 * ```text
 *  DELAYED ──▶ BEHIND its key ──▶ READY ──▶ HELD ──▶ done
 *                                            │  ▲
 *                        it has failed, or   ▼  │ when it is due
 *                      its worker is lost   RETRY, POSSIBLE_POISON ──▶ DEAD_LETTERING (last failure) ──▶ dead letter
 * ```
 *
 * 1. Of the messages with one key, a worker gets only the first, or several consecutive ones that begin with the first.
 * 2. An acknowledgement is accepted from any worker, however late, if the earlier messages with its key are done too.
 * 3. Only a message's own failures count against it. When a worker is lost, its messages become possible poison
 *    messages.
 * 4. When a message is to be redelivered, its row records the reason.
 *
 * The `mark` of a row is the message's due time while it waits, and the number of its lease while it is held. If the
 * worker is lost, the mark is the negated lease number: interpreted as a due time, that value is in the past, so the
 * message is due, and a late report can still be matched to its lease.
 */

import { fail, mixHashWord } from '@aeron/core/internal';
import {
  type ExtendedMessage,
  type FailedMessage,
  REDELIVERY_REASONS,
  type RedeliveryReason,
  type RetryPolicy,
  type TakeResult,
  type WorkReport,
} from '@aeron/service-protocol/internal';
import {
  BEHIND,
  DEAD_LETTERING,
  DELAYED,
  ENDED,
  ErrorMessages,
  HELD,
  IS_DONE,
  IS_FIRST,
  IS_ISOLATED,
  IS_NEXT,
  IS_POSSIBLE_POISON,
  IS_REDRIVEN,
  MessageTable,
  messageLength,
  NONE,
  POSSIBLE_POISON,
  READY,
  RETRY,
  ROW_LENGTH,
  toSnapshotSafeString,
  WAS_DELAYED,
} from './message-table.ts';
import {
  type BackoffOptions,
  backoffMsOf,
  DEFERRED_WAIT_MS,
  maxDeliveriesOf,
  REJECTION_POLICY,
} from './retry-policy.ts';
import { type Instance, type Lease, Workers } from './workers.ts';

/** The error message of a pending dead letter is truncated to this length while memory is low. */
const TRUNCATED_ERROR_LENGTH = 200;

export interface DeliveryContext {
  readonly policy: RetryPolicy;
  readonly nowMs: number;
  /** Whether the consumer's owner has used up its memory quota. */
  readonly isMemoryLow: boolean;
}

export interface MessageLocation {
  /** Whether the message is a redriven dead letter. If so, `offset` refers to the consumer's dead-letter topic. */
  readonly isRedriven: boolean;
  readonly offset: number;
  /** The length of the message's record, in bytes. */
  readonly length: number;
}

/** A message whose last attempt failed. It becomes a dead letter once the leader has read its record. */
export interface PendingDeadLetter extends MessageLocation {
  readonly id: number;
  readonly deliveryCount: number;
  readonly reason: RedeliveryReason;
  readonly error: string;
}

export type StoredDeliveries = ReturnType<Deliveries['stored']>;

export class Deliveries {
  table: MessageTable;
  readonly workers: Workers;
  /** The pending dead letters by message id, oldest first. */
  readonly pendingDeadLetters = new Map<number, PendingDeadLetter>();
  readonly scalars: {
    /** This consumer's lowest lease number. Lower numbers belong to an earlier consumer with the same name. */
    readonly firstLease: number;
    nextId: number;
    /** The offset after the newest message ever loaded. Earlier ones are loaded again only after a consumer reset. */
    seenOffset: number;
    /** The progress of `sweep`: messages before `sweptId`, and before `sweptOffset`, were checked for retention. */
    sweptId: number;
    sweptOffset: number;
    redrivenCount: number;
    expiredCount: number;
    /** The expired messages not yet reported to any worker. */
    unreported: TakeResult['expired'];
    /** True after a consumer reset, until workers finish their in-flight messages. Nothing is dispatched meanwhile. */
    isReset: boolean;
  };
  #errors: ErrorMessages;
  #pendingErrorBytes = 0;
  readonly #seed: number;

  /**
   * @param from for a new consumer, its first lease number. Otherwise the state from a snapshot, whose rows the caller
   *   then adds with `table.load`.
   */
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
            redrivenCount: 0,
            expiredCount: 0,
            unreported: null,
            isReset: false,
          };
    this.table = new MessageTable(seed, stored?.count);
    this.workers = new Workers(stored?.workers);
    this.#errors = new ErrorMessages(stored?.errors);
    stored?.pendingDeadLetters.forEach((each) => void this.#addPendingDeadLetter(each));
  }

  /** Returns the state for a snapshot, except for the rows. */
  stored(): {
    scalars: Deliveries['scalars'];
    count: number;
    workers: ReturnType<Workers['stored']>;
    errors: ReturnType<ErrorMessages['stored']>;
    pendingDeadLetters: PendingDeadLetter[];
  } {
    return {
      scalars: { ...this.scalars },
      count: this.table.count,
      workers: this.workers.stored((lease) => this.idsOf(lease)),
      errors: this.#errors.stored(),
      pendingDeadLetters: [...this.pendingDeadLetters.values()],
    };
  }

  /** An estimate of the memory in bytes. It is the same on all members. */
  get memoryLength(): number {
    return (
      ROW_LENGTH * this.table.count + this.workers.memoryLength + this.#errors.memoryLength + this.#pendingErrorBytes
    );
  }

  /** The lowest offset in the table, ignoring redriven dead letters; Infinity if there is none. */
  get lowestOffset(): number {
    const { table } = this;
    const { state, flags, offset } = table.columns;
    while (table.oldest < table.end && (state[table.oldest] === ENDED || flags[table.oldest] & IS_REDRIVEN)) {
      table.oldest++;
    }
    return table.oldest < table.end ? offset[table.oldest] : Number.POSITIVE_INFINITY;
  }

  /** The last error text of a waiting message. Undefined if it has none, or there was no memory to store it. */
  errorOf(row: number): string | undefined {
    return this.#errors.textOf(this.table.columns.error[row]);
  }

  /** Why a row's message will be redelivered or, if it is in flight, why it was redelivered. */
  reasonOf(row: number): RedeliveryReason | undefined {
    const { mark, reason } = this.table.columns;
    return mark[row] < 0 ? 'lost' : REDELIVERY_REASONS[reason[row] - 1];
  }

  /** The ids of the messages that are still in flight under a lease. */
  idsOf({ ids, number }: Lease): number[] {
    return ids.filter((id) => this.#isInFlightUnder(this.table.find(id), number));
  }

  /** Adds the next message, and returns its row. The caller must then call `delay` or `enqueue`. */
  add(offset: number, key: number, length: number, isRedriven: boolean): number {
    const { scalars } = this;
    const row = this.table.append(scalars.nextId++, offset, key, length);
    if (isRedriven) {
      scalars.redrivenCount++;
      this.table.columns.flags[row] = IS_REDRIVEN;
      this.#setReason(row, 'redriven');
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

  /** Appends a row to its key's queue; `hold` or `put` must follow. @returns the previous row of the key, or NONE. */
  enqueue(row: number): number {
    const before = this.table.enqueue(row);
    if (before === NONE) {
      this.table.columns.flags[row] |= IS_FIRST | IS_NEXT;
    }
    return before;
  }

  hold(row: number, lease: Lease): void {
    const { mark, state, deliveryCount } = this.table.columns;
    if (state[row] !== BEHIND) {
      this.dequeue(row);
    }
    if (mark[row] < 0) {
      this.#setReason(row, 'lost');
    }
    mark[row] = lease.number;
    state[row] = HELD;
    deliveryCount[row]++;
    this.#adjustWorkerRetryCounts(row, lease.instance, 1);
  }

  /** Removes a row from its lease, its queue or the pending dead letters, and sets its state to `BEHIND`. */
  dequeue(row: number): void {
    const { id, mark, state } = this.table.columns;
    if (state[row] === HELD) {
      const lease = this.workers.leases.get(mark[row]) ?? fail('a message is in flight without a lease');
      this.#adjustWorkerRetryCounts(row, lease.instance, -1);
      this.workers.release(lease, id[row]);
    } else if (state[row] === DEAD_LETTERING) {
      this.#pendingErrorBytes -= messageLength(this.pendingDeadLetters.get(id[row])?.error ?? '');
      this.pendingDeadLetters.delete(id[row]);
    } else {
      this.table.queueOf(row)?.remove(row);
    }
    state[row] = BEHIND;
  }

  /** Requeues a row after `dequeue`. It can be dispatched once it heads its key's queue and `dueMark` has passed. */
  put(row: number, dueMark: number, nowMs: number): void {
    const { mark, state, flags, failureCount } = this.table.columns;
    mark[row] = dueMark;
    flags[row] &= ~IS_ISOLATED;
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

  /** Removes a message that is delayed or first in its key's queue, and the done messages that directly follow it. */
  end(first: number, nowMs: number): void {
    const { table } = this;
    const { next, mark, state, flags, error } = table.columns;
    for (let row = first; row !== NONE;) {
      if (state[row] !== BEHIND) {
        this.dequeue(row);
      }
      if (error[row] !== 0) {
        this.#errors.remove(error[row]);
      }
      state[row] = ENDED;
      table.count--;
      this.scalars.redrivenCount -= flags[row] & IS_REDRIVEN;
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

  /** Whether a call of `done` with these arguments would be the first to mark the message as done. */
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
    const isHeldByLease = state[row] === HELD && mark[row] === lease;
    if ((flags[row] & IS_NEXT) === 0) {
      if (isHeldByLease) {
        this.#scheduleRedelivery(row, 'order', nowMs, nowMs);
      }
    } else if (flags[row] & IS_FIRST && (isHeldByLease || state[row] !== HELD)) {
      this.end(row, nowMs);
    } else {
      // Another worker still holds this message or an earlier one of its key, so the key stays blocked. Only mark the
      // message as done, which prevents its redelivery.
      if (isHeldByLease) {
        this.dequeue(row);
      }
      flags[row] |= IS_DONE;
      if (next[row] !== NONE) {
        flags[next[row]] |= IS_NEXT;
      }
    }
  }

  /** Applies a worker's report. @returns the ids in `extended` whose leases were lost. */
  settle({ done, failed, released, extended }: WorkReport, deliveryContext: DeliveryContext): number[] {
    const { nowMs } = deliveryContext;
    for (const { lease, ids } of done) {
      this.#ackAll(lease, ids, nowMs);
    }
    for (const failure of failed) {
      this.#onFailed(failure, deliveryContext);
    }
    for (const { lease, ids } of released) {
      this.releaseUnread(lease, ids, nowMs);
    }
    // Compact the leases' id lists, which could otherwise use far more memory than the messages still in flight.
    for (const { lease: number } of [...done, ...failed, ...released]) {
      this.compactLease(number);
    }
    return extended.filter((each) => !this.#extend(each, nowMs)).map(({ id }) => id);
  }

  /** Removes from a lease's list the ids that the lease no longer holds, if those are more than half of the list. */
  compactLease(number: number): void {
    const lease = this.workers.leases.get(number);
    if (lease !== undefined) {
      lease.ids = lease.ids.length > 2 * lease.inFlightCount ? this.idsOf(lease) : lease.ids;
    }
  }

  /** Requeues messages that no handler has seen. If their worker was lost, they are no longer possible poison. */
  releaseUnread(lease: number, ids: readonly number[], nowMs: number): void {
    const { mark, flags, deliveryCount } = this.table.columns;
    for (const id of ids) {
      const row = this.#lastDeliveredBy(lease, id);
      if (row !== NONE) {
        this.dequeue(row);
        flags[row] &= mark[row] < 0 ? ~IS_POSSIBLE_POISON : ~0;
        deliveryCount[row]--;
        this.put(row, nowMs, nowMs);
      }
    }
  }

  /** Reclaims a worker's messages whose leases have expired. @returns the time of the next expiry. */
  expire(instance: Instance, deliveryContext: DeliveryContext, endMs = deliveryContext.nowMs): number {
    if (instance.untilMs > endMs) {
      return instance.inFlightCount > 0 ? instance.untilMs : Number.POSITIVE_INFINITY;
    }
    let dueMs = Number.POSITIVE_INFINITY;
    // At most `concurrency` messages were running, so only that many become possible poison messages. The others are
    // marked as such only if their worker is lost a second time.
    let runningCount = instance.credit.concurrency;
    for (const lease of [...instance.leases]) {
      for (const id of this.idsOf(lease)) {
        const untilMs = Math.max(lease.untilMs, lease.extensions?.get(id) ?? 0);
        if (untilMs > endMs) {
          dueMs = Math.min(dueMs, untilMs);
        } else {
          const row = this.table.find(id);
          this.#markLost(row, (this.table.columns.flags[row] & IS_FIRST) !== 0 && runningCount-- > 0, deliveryContext);
          instance.takenMs = null;
        }
      }
      this.compactLease(lease.number);
    }
    this.workers.refresh(instance);
    return dueMs;
  }

  /** Whether a message is free to complete: it does not wait for an earlier, unfinished message with the same key. */
  isUnblocked(row: number): boolean {
    const { state, flags } = this.table.columns;
    return state[row] === DELAYED || (flags[row] & (IS_NEXT | IS_DONE)) === IS_NEXT;
  }

  /** Completes a message at an operator's request, as if it were acknowledged late. Requires `isUnblocked(row)`. */
  skip(row: number, nowMs: number): void {
    const { id, state } = this.table.columns;
    if (state[row] === DELAYED) {
      this.end(row, nowMs);
    } else {
      this.done(Number.POSITIVE_INFINITY, id[row], nowMs);
    }
  }

  /** Makes a delayed or retrying message due now, at an operator's request. */
  retryNow(row: number, nowMs: number): void {
    const { mark, state } = this.table.columns;
    const isDelayed = state[row] === DELAYED;
    const dueMark = Math.min(mark[row], nowMs);
    this.dequeue(row);
    if (isDelayed) {
      this.delay(row, dueMark);
    } else {
      this.put(row, dueMark, nowMs);
    }
  }

  /** Immediately reclaims all of a worker's messages, and removes the worker. */
  evict(instance: Instance, deliveryContext: DeliveryContext): void {
    instance.isStopping = true;
    this.expire(instance, deliveryContext, Number.POSITIVE_INFINITY);
  }

  /** Schedules a delayed redelivery for a pending dead letter that can't be stored now. */
  deferDeadLetter({ id, error }: PendingDeadLetter, { policy, nowMs, isMemoryLow }: DeliveryContext): void {
    const row = this.table.find(id);
    const waitMs = this.#backoffMsOf(row, this.table.columns.failureCount[row], policy);
    this.#setError(row, error, isMemoryLow);
    this.#scheduleRedelivery(row, 'dead-letter-deferred', nowMs + Math.max(waitMs, DEFERRED_WAIT_MS), nowMs);
  }

  /** Removes a waiting message that retention deleted. The next `aeron.take` reports it as expired. */
  drop(row: number, nowMs: number): void {
    this.countExpired(this.table.columns.offset[row], 1);
    this.end(row, nowMs);
  }

  countExpired(offset: number, addedCount: number): void {
    const { scalars } = this;
    const { count = 0, firstOffset = offset } = scalars.unreported ?? {};
    scalars.expiredCount += addedCount;
    scalars.unreported = { count: count + addedCount, firstOffset };
  }

  /**
   * Drops the waiting messages before `firstOffset`, which retention deleted. In-flight messages are dropped later,
   * when they would be redelivered. @returns false if it ran out of work budget.
   */
  sweep(firstOffset: number, nowMs: number, mayContinue: () => boolean): boolean {
    const { scalars, table } = this;
    const { id, offset, state, flags } = table.columns;
    if (firstOffset <= scalars.sweptOffset) {
      return true;
    }
    for (let row = table.from(scalars.sweptId); row < table.end; row++) {
      if (state[row] === ENDED) {
        continue;
      }
      const isOriginal = (flags[row] & IS_REDRIVEN) === 0;
      if (isOriginal && offset[row] >= firstOffset) {
        break;
      }
      scalars.sweptId = id[row] + 1;
      if (isOriginal && state[row] !== HELD && state[row] !== BEHIND) {
        this.drop(row, nowMs);
      }
      if (!mayContinue()) {
        return false;
      }
    }
    scalars.sweptOffset = firstOffset;
    return true;
  }

  /** Discards all messages. In-flight ones and pending dead letters stay, but are not redelivered. */
  reset(): void {
    const { columns } = this.table;
    const inFlightIds = [...this.workers.leases.values()].flatMap((lease) => this.idsOf(lease));
    const rows = [...inFlightIds, ...this.pendingDeadLetters.keys()]
      .sort((a, b) => a - b)
      .map((id) => this.table.find(id));
    this.table = new MessageTable(this.#seed, rows.length);
    this.#errors = new ErrorMessages();
    this.scalars.redrivenCount = 0;
    this.scalars.isReset = true;
    for (const row of rows) {
      const rowFields = [columns.id[row], columns.offset[row], 0, columns.length[row], columns.mark[row]] as const;
      const counts = [columns.deliveryCount[row], columns.failureCount[row]] as const;
      const flags = columns.flags[row] | IS_FIRST | IS_NEXT;
      this.table.load([...rowFields, ...counts, NONE, columns.state[row], flags, columns.reason[row], 0]);
      this.scalars.redrivenCount += flags & IS_REDRIVEN;
    }
  }

  /** This loop is outside `settle`, so that V8 does not deoptimise `settle` for each report kind. */
  #ackAll(lease: number, ids: readonly number[], nowMs: number): void {
    for (let at = 0; at < ids.length; at++) {
      this.done(lease, ids[at] as number, nowMs);
    }
  }

  #onFailed({ lease, id, reason, error, next }: FailedMessage, deliveryContext: DeliveryContext): void {
    const { nowMs, isMemoryLow } = deliveryContext;
    const { state, flags, deliveryCount } = this.table.columns;
    const row = this.#lastDeliveredBy(lease, id);
    if (row === NONE || (reason === 'lost' && state[row] !== HELD)) {
      return;
    }
    if (reason === 'lost') {
      this.#markLost(row, true, deliveryContext);
      return;
    }
    // The worker survived to report the failure, so this is not a poison message.
    this.dequeue(row);
    flags[row] &= ~IS_POSSIBLE_POISON;
    if ((flags[row] & IS_FIRST) === 0) {
      this.#scheduleRedelivery(row, 'order', nowMs, nowMs);
    } else if (reason === 'rejected') {
      this.#setError(row, error, isMemoryLow);
      this.#scheduleRedelivery(
        row,
        reason,
        nowMs + this.#backoffMsOf(row, deliveryCount[row], REJECTION_POLICY),
        nowMs,
      );
    } else {
      this.#countFailure(row, { reason, error, next }, deliveryContext);
    }
  }

  #markLost(row: number, mayHaveRun: boolean, deliveryContext: DeliveryContext): void {
    const { mark, flags } = this.table.columns;
    this.dequeue(row);
    if (flags[row] & IS_ISOLATED) {
      this.#countFailure(row, { reason: 'lost', error: '', next: null }, deliveryContext);
    } else {
      flags[row] |= mayHaveRun || this.reasonOf(row) === 'lost' ? IS_POSSIBLE_POISON : 0;
      this.put(row, -mark[row], deliveryContext.nowMs);
    }
  }

  /** Counts a failure of a dequeued message that is the first of its key, and schedules a retry or a dead letter. */
  #countFailure(
    row: number,
    failure: Pick<FailedMessage, 'reason' | 'error' | 'next'>,
    deliveryContext: DeliveryContext,
  ): void {
    const { policy, nowMs, isMemoryLow } = deliveryContext;
    const { reason, error, next } = failure;
    const { id, offset, length, mark, state, flags, deliveryCount, failureCount } = this.table.columns;
    const isLastAttempt = ++failureCount[row] >= maxDeliveriesOf(policy) || next === 'never';
    if (isLastAttempt && (flags[row] & IS_DONE) === 0) {
      state[row] = DEAD_LETTERING;
      mark[row] = 0;
      this.#addPendingDeadLetter({
        id: id[row],
        isRedriven: (flags[row] & IS_REDRIVEN) !== 0,
        offset: offset[row],
        length: length[row],
        deliveryCount: deliveryCount[row],
        reason,
        error: toSnapshotSafeString(isMemoryLow ? error.slice(0, TRUNCATED_ERROR_LENGTH) : error),
      });
    } else {
      const waitMs = typeof next === 'number' ? next : this.#backoffMsOf(row, failureCount[row], policy);
      this.#setError(row, error, isMemoryLow);
      this.#scheduleRedelivery(row, reason, nowMs + waitMs, nowMs);
    }
  }

  #scheduleRedelivery(row: number, reason: RedeliveryReason, dueMs: number, nowMs: number): void {
    this.dequeue(row);
    this.#setReason(row, reason);
    this.put(row, dueMs, nowMs);
  }

  #extend({ lease: number, id, durationMs, isIsolated }: ExtendedMessage, nowMs: number): boolean {
    const { flags } = this.table.columns;
    const lease = this.workers.leases.get(number);
    const row = this.table.find(id);
    const isPossiblePoison =
      (flags[row] & (IS_POSSIBLE_POISON | IS_FIRST | IS_DONE)) === (IS_POSSIBLE_POISON | IS_FIRST);
    if (lease === undefined || !this.#isInFlightUnder(row, number) || (isIsolated && !isPossiblePoison)) {
      return false;
    }
    flags[row] |= isIsolated ? IS_ISOLATED : 0;
    this.workers.extend(lease, id, nowMs + durationMs);
    return true;
  }

  #backoffMsOf(row: number, count: number, policy: BackoffOptions): number {
    const random =
      (mixHashWord(mixHashWord(this.scalars.firstLease % 2 ** 31, this.table.columns.id[row]), count) >>> 0) / 2 ** 32;
    return backoffMsOf(policy, count, random);
  }

  #isInFlightUnder(row: number, lease: number): boolean {
    const { state, mark } = this.table.columns;
    return row !== NONE && state[row] === HELD && mark[row] === lease;
  }

  /** Returns the message's row if its latest delivery was under this lease, even a lost one. Otherwise NONE. */
  #lastDeliveredBy(lease: number, id: number): number {
    const row = this.table.find(id);
    return this.#isInFlightUnder(row, lease) || (row !== NONE && lease > 0 && this.table.columns.mark[row] === -lease)
      ? row
      : NONE;
  }

  #adjustWorkerRetryCounts(row: number, instance: Instance, change: 1 | -1): void {
    const { flags, failureCount } = this.table.columns;
    const isPossiblePoison = (flags[row] & IS_POSSIBLE_POISON) !== 0;
    instance.retryCount += isPossiblePoison || failureCount[row] > 0 ? change : 0;
    instance.possiblePoisonCount += isPossiblePoison ? change : 0;
  }

  #setReason(row: number, reason: RedeliveryReason): void {
    this.table.columns.reason[row] = 1 + REDELIVERY_REASONS.indexOf(reason);
  }

  #setError(row: number, text: string, isMemoryLow: boolean): void {
    const { error } = this.table.columns;
    this.#errors.remove(error[row]);
    error[row] = this.#errors.add(toSnapshotSafeString(text), !isMemoryLow);
  }

  #addPendingDeadLetter(pendingDeadLetters: PendingDeadLetter): void {
    this.pendingDeadLetters.set(pendingDeadLetters.id, pendingDeadLetters);
    this.#pendingErrorBytes += messageLength(pendingDeadLetters.error);
  }
}
