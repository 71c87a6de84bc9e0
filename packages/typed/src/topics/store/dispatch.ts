// SPDX-License-Identifier: Apache-2.0
/**
 * Decides which worker gets which messages. This is pure logic, without I/O. See
 * docs/internals/typed-services.md#workers.
 *
 * A worker sends a credit, which states how many messages it can take, and then gets one lease. Retries and possible
 * poison messages fill at most half of its concurrency. So keys without failures make progress, however many retries
 * are due.
 */
import { LEASED_LENGTH, MAX_TAKE_COUNT, MAX_VALUE_LENGTH, REDELIVERY_LENGTH } from '@aeron/service-protocol/internal';
import type { Deliveries } from './deliveries.ts';
import { BEHIND, DELAYED, HELD, IS_DONE, IS_POSSIBLE_POISON, IS_REDRIVEN, NONE, RETRY } from './message-table.ts';
import { capacityOf, type Instance, type Lease } from './workers.ts';

/** Retries pause while this many dead letters are pending, because each keeps its error message in memory. */
const MAX_PENDING_DEAD_LETTERS = 1000;
/** The maximum number of spans (the read units of a topic's file) that the leader should read for one lease. */
const MAX_SPANS_PER_LEASE = 48;

/** What the dispatcher needs from the topic. */
export interface MessageSource {
  readonly nowMs: number;
  /** How many new messages `loadMessage` can add now. They are in the message index, and fit into memory. */
  readonly loadableCount: number;
  /** Loads the next message. @returns its row, with the due time in `mark`; NONE if the message is no longer stored. */
  loadMessage(): number;
  /** Returns whether the row's message is still stored in its topic, and removes the row if not. */
  isRetained(row: number): boolean;
  /** Estimates which span (a read unit of the topic's file) holds a message. */
  spanOf(offset: number, isRedriven: boolean): number;
  /** Counts the work for one step, and returns whether the work budget allows it. */
  mayContinue(): boolean;
  nextLease(): number;
  onLease(lease: Lease, spanCount: number): void;
}

export function dispatch(deliveries: Deliveries, source: MessageSource): void {
  const { table, workers } = deliveries;
  let remainingWorkers = workers.available.size;
  for (const instance of workers.available) {
    const dueMs = Math.min(table.ready.dueMs, table.retries.dueMs, table.possiblePoisons.dueMs);
    if (source.loadableCount === 0 && dueMs > source.nowMs) {
      return;
    }
    // Each worker gets at most an even share, so that a few messages are spread over all idle workers.
    new LeaseBuilder(deliveries, source, instance).fill(
      Math.ceil((source.loadableCount + table.ready.size) / remainingWorkers--),
    );
    if (!source.mayContinue()) {
      return;
    }
  }
}

/** Whether any loaded message is due and could be dispatched to this worker. */
export function hasDueMessage(deliveries: Deliveries, instance: Instance, nowMs: number): boolean {
  return deliveries.table.ready.dueMs <= nowMs || nextRetryOf(deliveries, instance, nowMs) !== NONE;
}

function nextRetryOf(
  { table: { possiblePoisons, retries }, pendingDeadLetters }: Deliveries,
  instance: Instance,
  nowMs: number,
): number {
  if (2 * instance.retryCount >= instance.credit.concurrency) {
    return NONE;
  }
  if (instance.possiblePoisonCount === 0 && possiblePoisons.size > 0) {
    return possiblePoisons.rows[0];
  }
  return retries.dueMs <= nowMs && pendingDeadLetters.size < MAX_PENDING_DEAD_LETTERS ? retries.rows[0] : NONE;
}

class LeaseBuilder {
  readonly #deliveries: Deliveries;
  readonly #source: MessageSource;
  readonly #lease: Lease;
  /** The ids of the retries. They go last in the lease, because their scattered reads could exhaust the read limit. */
  readonly #retryIds: number[] = [];
  readonly #spans = new Set<number>();
  #lastSpan = Number.NaN;
  #remainingMessageCount: number;
  #remainingBytes: number;
  /** How many more keys the worker may get in this lease. */
  #remainingKeyCount = 0;
  #isFirstStep = true;

  constructor(deliveries: Deliveries, source: MessageSource, instance: Instance) {
    const { nowMs } = source;
    const { clockMs, leaseMs, maxBytes } = instance.credit;
    this.#deliveries = deliveries;
    this.#source = source;
    this.#remainingMessageCount = Math.min(capacityOf(instance), MAX_TAKE_COUNT);
    this.#remainingBytes = Math.min(maxBytes, MAX_VALUE_LENGTH);
    this.#lease = {
      number: source.nextLease(),
      instance,
      // Subtract 1 ms, because `nowMs` and `takenMs` are rounded down, so their difference can be too large.
      startMs: clockMs + Math.max(0, nowMs - (instance.takenMs ?? nowMs) - 1),
      untilMs: nowMs + leaseMs,
      ids: [],
      inFlightCount: 0,
      extensions: undefined,
    };
  }

  fill(keyCount: number): void {
    const lease = this.#lease;
    const { instance } = lease;
    const { workers } = this.#deliveries;
    this.#remainingKeyCount = keyCount;
    if (!instance.prefersNew) {
      this.#addRetries();
    }
    this.#addSameKeyMessages(this.#addReady());
    this.#loadAndAddMessages();
    if (instance.prefersNew) {
      this.#addRetries();
    }
    if (lease.inFlightCount > 0) {
      lease.ids.push(...this.#retryIds);
      instance.prefersNew = this.#retryIds.length > 0;
      instance.unreceived = lease;
      workers.addLease(lease);
      workers.refresh(instance);
      this.#source.onLease(lease, this.#spans.size);
    }
  }

  /** Whether the lease may grow further. The first step is always allowed, even without work budget. */
  #mayContinue(): boolean {
    const mayContinue = this.#source.mayContinue() || this.#isFirstStep;
    this.#isFirstStep = false;
    return mayContinue && this.#remainingMessageCount > 0;
  }

  #addRetries(): void {
    const deliveries = this.#deliveries;
    const { instance } = this.#lease;
    const { nowMs } = this.#source;
    const { state, flags } = deliveries.table.columns;
    let row = nextRetryOf(deliveries, instance, nowMs);
    for (; row !== NONE && this.#mayContinue(); row = nextRetryOf(deliveries, instance, nowMs)) {
      if (state[row] === RETRY && flags[row] & IS_POSSIBLE_POISON) {
        deliveries.dequeue(row); // its backoff has ended, so move it to the queue of possible poison messages
        deliveries.put(row, nowMs, nowMs);
      } else if (this.#source.isRetained(row)) {
        this.#addMessage(row, 1, this.#retryIds);
      }
    }
  }

  /** Adds the ready messages that are due to the lease. @returns the added rows. */
  #addReady(): number[] {
    const deliveries = this.#deliveries;
    const { nowMs } = this.#source;
    const { ready, columns } = deliveries.table;
    const rows: number[] = [];
    while (ready.dueMs <= nowMs && this.#remainingKeyCount > 0 && this.#mayContinue()) {
      const row = ready.rows[0];
      if (columns.state[row] === DELAYED) {
        deliveries.dequeue(row);
        deliveries.enqueue(row);
        deliveries.put(row, columns.mark[row], nowMs);
      } else if (this.#source.isRetained(row) && this.#addMessage(row, 1, this.#lease.ids)) {
        rows.push(row);
      }
    }
    return rows;
  }

  /** Adds further messages with the keys already in the lease. Round-robin keeps the lease close to file order. */
  #addSameKeyMessages(rows: number[]): void {
    const { next, heapIndex: batchIndex, state, flags } = this.#deliveries.table.columns;
    const { keyBatchLength } = this.#lease.instance.credit;
    for (let at = 0; at < rows.length && this.#remainingMessageCount > 0; at++) {
      const before = rows[at] as number;
      const row = next[before];
      const mayFollow = row !== NONE && state[row] === BEHIND && (flags[row] & (IS_DONE | IS_POSSIBLE_POISON)) === 0;
      if (
        mayFollow &&
        batchIndex[before] < keyBatchLength &&
        this.#mayContinue() &&
        this.#addMessage(row, batchIndex[before] + 1, this.#lease.ids)
      ) {
        rows.push(row);
      }
    }
  }

  #loadAndAddMessages(): void {
    const deliveries = this.#deliveries;
    const source = this.#source;
    const { number, ids, instance } = this.#lease;
    const { nowMs } = source;
    // Stop if a delayed message is due. It must enter the queue of its key before newer messages do.
    while (
      source.loadableCount > 0 &&
      deliveries.table.ready.dueMs > nowMs &&
      this.#remainingKeyCount > 0 &&
      this.#mayContinue()
    ) {
      const row = source.loadMessage();
      if (row === NONE) {
        continue;
      }
      const { mark, state, heapIndex: batchIndex, flags, failureCount } = deliveries.table.columns;
      if (mark[row] > nowMs) {
        deliveries.delay(row, mark[row]);
        continue;
      }
      const before = deliveries.enqueue(row);
      if (before === NONE) {
        if (!this.#addMessage(row, 1, ids)) {
          deliveries.put(row, nowMs, nowMs);
        }
      } else if (
        state[before] === HELD &&
        mark[before] === number &&
        batchIndex[before] < instance.credit.keyBatchLength
      ) {
        if (failureCount[before] === 0 && (flags[before] & IS_POSSIBLE_POISON) === 0) {
          this.#addMessage(row, batchIndex[before] + 1, ids);
        }
      }
    }
  }

  /** Adds one message to the lease. @returns false if the lease is full, which never happens for the first message. */
  #addMessage(row: number, indexInKeyBatch: number, ids: number[]): boolean {
    const { id, offset, length, mark, reason, flags, heapIndex: batchIndex } = this.#deliveries.table.columns;
    const lease = this.#lease;
    const span = this.#source.spanOf(offset[row], (flags[row] & IS_REDRIVEN) !== 0);
    const hasTooManySpans = span !== this.#lastSpan && this.#spans.add(span).size > MAX_SPANS_PER_LEASE;
    this.#lastSpan = span;
    this.#remainingBytes -= LEASED_LENGTH + length[row] + (reason[row] !== 0 || mark[row] < 0 ? REDELIVERY_LENGTH : 0);
    if (hasTooManySpans || (this.#remainingBytes < 0 && lease.inFlightCount > 0)) {
      this.#remainingMessageCount = 0;
      return false;
    }
    this.#deliveries.hold(row, lease);
    batchIndex[row] = indexInKeyBatch;
    ids.push(id[row]);
    lease.inFlightCount++;
    this.#remainingMessageCount--;
    this.#remainingKeyCount -= indexInKeyBatch === 1 && ids === lease.ids ? 1 : 0;
    return true;
  }
}
