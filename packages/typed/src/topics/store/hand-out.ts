// SPDX-License-Identifier: Apache-2.0
/**
 * Decides which worker gets which messages. This is pure logic, without I/O. See
 * docs/internals/typed-services.md#workers.
 *
 * A worker that has sent a credit, which says how much it can take, gets one lease. Retries and possible poison
 * messages fill at most half of its concurrency. So healthy keys make progress, however many retries are due.
 */
import { LEASED_LENGTH, MAX_TAKE_COUNT, MAX_VALUE_LENGTH, REPEAT_LENGTH } from '@aeron/thin-client/internal';
import type { Deliveries } from './deliveries.ts';
import { BEHIND, DELAYED, HELD, IS_DONE, IS_POSSIBLE_POISON, IS_SENT_BACK, NONE, RETRY } from './message-table.ts';
import { type Instance, type Lease, roomOf } from './workers.ts';

/**
 * No retry is given out while this many messages wait to become dead letters, because each of those keeps its error
 * text in memory.
 */
const MAX_DYING_COUNT = 1000;
/**
 * The most spans that the leader should have to read for one lease. A span is the part of a topic's file that is read
 * as a whole.
 */
const MAX_SPAN_COUNT = 48;

/** What a hand-out needs from the topic. */
export interface Supply {
  readonly nowMs: number;
  /** How many new messages `takeIn` can add now. They are in the message index, and fit into memory. */
  readonly unseenCount: number;
  /** Adds the next message. @returns its row, whose mark is its due time; NONE if it is no longer stored. */
  takeIn(): number;
  /**
   * Checks whether the row's message is still stored in its topic, and ends the row if it is not.
   *
   * @returns true if the message is still stored.
   */
  keeps(row: number): boolean;
  /**
   * Estimates the number of the span that holds a message. A span is the part of a topic's file that is read as a
   * whole, so the leader will probably read messages with the same number together.
   */
  spanOf(offset: number, isSentBack: boolean): number;
  /** Counts the work for one step, and returns whether the work budget allows it. */
  mayGoOn(): boolean;
  nextLease(): number;
  onLease(lease: Lease, spanCount: number): void;
}

export function handOut(deliveries: Deliveries, supply: Supply): void {
  const { table, workers } = deliveries;
  let leftCount = workers.open.size;
  for (const instance of workers.open) {
    const dueMs = Math.min(table.ready.dueMs, table.retries.dueMs, table.possiblePoisons.dueMs);
    if (supply.unseenCount === 0 && dueMs > supply.nowMs) {
      return;
    }
    // Each worker gets at most an even share, so that a few messages are spread over all idle workers.
    new Grant(deliveries, supply, instance).fill(Math.ceil((supply.unseenCount + table.ready.size) / leftCount--));
    if (!supply.mayGoOn()) {
      return;
    }
  }
}

/** Whether a message that has been taken in is due, and this worker could get it. */
export function hasDue(deliveries: Deliveries, instance: Instance, nowMs: number): boolean {
  return deliveries.table.ready.dueMs <= nowMs || nextRetryOf(deliveries, instance, nowMs) !== NONE;
}

function nextRetryOf(
  { table: { possiblePoisons, retries }, dying }: Deliveries,
  instance: Instance,
  nowMs: number,
): number {
  if (2 * instance.retryCount >= instance.credit.concurrency) {
    return NONE;
  }
  if (instance.possiblePoisonCount === 0 && possiblePoisons.size > 0) {
    return possiblePoisons.rows[0];
  }
  return retries.dueMs <= nowMs && dying.size < MAX_DYING_COUNT ? retries.rows[0] : NONE;
}

/** Makes one lease. */
class Grant {
  readonly #deliveries: Deliveries;
  readonly #supply: Supply;
  readonly #lease: Lease;
  /**
   * The ids of the retries, which go last in the lease. They are scattered over the files, and so are costly to read.
   * If they came first, the leader could reach its read limit before it gets to the other messages.
   */
  readonly #retryIds: number[] = [];
  readonly #spans = new Set<number>();
  #lastSpan = Number.NaN;
  #roomCount: number;
  #roomLength: number;
  /** How many more keys the worker may get in this lease. */
  #keyCount = 0;
  #isFirstStep = true;

  constructor(deliveries: Deliveries, supply: Supply, instance: Instance) {
    const { nowMs } = supply;
    const { clockMs, leaseMs, maxBytes } = instance.credit;
    this.#deliveries = deliveries;
    this.#supply = supply;
    this.#roomCount = Math.min(roomOf(instance), MAX_TAKE_COUNT);
    this.#roomLength = Math.min(maxBytes, MAX_VALUE_LENGTH);
    this.#lease = {
      number: supply.nextLease(),
      instance,
      // Subtract 1 ms, because `nowMs` and `takenMs` are rounded down, so their difference can be too large.
      startMs: clockMs + Math.max(0, nowMs - (instance.takenMs ?? nowMs) - 1),
      untilMs: nowMs + leaseMs,
      ids: [],
      heldCount: 0,
      extensions: undefined,
    };
  }

  fill(keyCount: number): void {
    const lease = this.#lease;
    const { instance } = lease;
    const { workers } = this.#deliveries;
    this.#keyCount = keyCount;
    if (!instance.prefersNew) {
      this.#addRetries();
    }
    this.#addRuns(this.#addReady());
    this.#addUnseen();
    if (instance.prefersNew) {
      this.#addRetries();
    }
    if (lease.heldCount > 0) {
      lease.ids.push(...this.#retryIds);
      instance.prefersNew = this.#retryIds.length > 0;
      instance.unreceived = lease;
      workers.addLease(lease);
      workers.review(instance);
      this.#supply.onLease(lease, this.#spans.size);
    }
  }

  /**
   * Whether the lease may grow by another step. Each worker that is served gets at least one step, however little work
   * budget its consumer has left.
   */
  #mayGoOn(): boolean {
    const mayGoOn = this.#supply.mayGoOn() || this.#isFirstStep;
    this.#isFirstStep = false;
    return mayGoOn && this.#roomCount > 0;
  }

  #addRetries(): void {
    const deliveries = this.#deliveries;
    const { instance } = this.#lease;
    const { nowMs } = this.#supply;
    const { state, flags } = deliveries.table.columns;
    let row = nextRetryOf(deliveries, instance, nowMs);
    for (; row !== NONE && this.#mayGoOn(); row = nextRetryOf(deliveries, instance, nowMs)) {
      if (state[row] === RETRY && flags[row] & IS_POSSIBLE_POISON) {
        deliveries.takeOut(row); // its wait is over, so it joins the possible poison messages
        deliveries.put(row, nowMs, nowMs);
      } else if (this.#supply.keeps(row)) {
        this.#give(row, 1, this.#retryIds);
      }
    }
  }

  /**
   * Adds the ready messages that are due to the lease.
   *
   * @returns the rows that it has added.
   */
  #addReady(): number[] {
    const deliveries = this.#deliveries;
    const { nowMs } = this.#supply;
    const { ready, columns } = deliveries.table;
    const rows: number[] = [];
    while (ready.dueMs <= nowMs && this.#keyCount > 0 && this.#mayGoOn()) {
      const row = ready.rows[0];
      if (columns.state[row] === DELAYED) {
        deliveries.takeOut(row);
        deliveries.lineUp(row);
        deliveries.put(row, columns.mark[row], nowMs);
      } else if (this.#supply.keeps(row) && this.#give(row, 1, this.#lease.ids)) {
        rows.push(row);
      }
    }
    return rows;
  }

  /**
   * Adds further messages of the keys that the lease already has. The keys take turns, so the lease stays close to the
   * order of the files.
   */
  #addRuns(rows: number[]): void {
    const { next, place, state, flags } = this.#deliveries.table.columns;
    const { runLength } = this.#lease.instance.credit;
    for (let at = 0; at < rows.length && this.#roomCount > 0; at++) {
      const before = rows[at] as number;
      const row = next[before];
      const mayFollow = row !== NONE && state[row] === BEHIND && (flags[row] & (IS_DONE | IS_POSSIBLE_POISON)) === 0;
      if (
        mayFollow &&
        place[before] < runLength &&
        this.#mayGoOn() &&
        this.#give(row, place[before] + 1, this.#lease.ids)
      ) {
        rows.push(row);
      }
    }
  }

  #addUnseen(): void {
    const deliveries = this.#deliveries;
    const supply = this.#supply;
    const { number, ids, instance } = this.#lease;
    const { nowMs } = supply;
    // Stop if a delayed message is due. It must enter the queue of its key before newer messages do.
    while (supply.unseenCount > 0 && deliveries.table.ready.dueMs > nowMs && this.#keyCount > 0 && this.#mayGoOn()) {
      const row = supply.takeIn();
      if (row === NONE) {
        continue;
      }
      const { mark, state, place, flags, failureCount } = deliveries.table.columns;
      if (mark[row] > nowMs) {
        deliveries.delay(row, mark[row]);
        continue;
      }
      const before = deliveries.lineUp(row);
      if (before === NONE) {
        if (!this.#give(row, 1, ids)) {
          deliveries.put(row, nowMs, nowMs);
        }
      } else if (state[before] === HELD && mark[before] === number && place[before] < instance.credit.runLength) {
        if (failureCount[before] === 0 && (flags[before] & IS_POSSIBLE_POISON) === 0) {
          this.#give(row, place[before] + 1, ids);
        }
      }
    }
  }

  /**
   * Adds one message to the lease.
   *
   * @returns false if the lease is full. The first message of a lease always fits.
   */
  #give(row: number, placeInRun: number, ids: number[]): boolean {
    const { id, offset, length, mark, reason, flags, place } = this.#deliveries.table.columns;
    const lease = this.#lease;
    const span = this.#supply.spanOf(offset[row], (flags[row] & IS_SENT_BACK) !== 0);
    const isFar = span !== this.#lastSpan && this.#spans.add(span).size > MAX_SPAN_COUNT;
    this.#lastSpan = span;
    this.#roomLength -= LEASED_LENGTH + length[row] + (reason[row] !== 0 || mark[row] < 0 ? REPEAT_LENGTH : 0);
    if (isFar || (this.#roomLength < 0 && lease.heldCount > 0)) {
      this.#roomCount = 0;
      return false;
    }
    this.#deliveries.hold(row, lease);
    place[row] = placeInRun;
    ids.push(id[row]);
    lease.heldCount++;
    this.#roomCount--;
    this.#keyCount -= placeInRun === 1 && ids === lease.ids ? 1 : 0;
    return true;
  }
}
