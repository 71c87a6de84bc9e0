// SPDX-License-Identifier: Apache-2.0
/**
 * One instance of a shared consumer. It has one `aeron.take` on its way at a time, which reports what has become of its
 * messages and asks for more. See ADR 240.
 */

import { AeronError, type Duration, fail } from '@aeron/core/portable';
import { CallError, messageOf } from '../wire/call-error.ts';
import { bufferOf, type DecodedRecord, decodeRecord } from '../wire/records.ts';
import {
  MAX_ERROR_LENGTH,
  MAX_FAILED_COUNT,
  MAX_TAKE_COUNT,
  type RetryPolicy,
  type Settlement,
  type Start,
  type Taken,
  type TakeResult,
} from '../wire/topic-values.ts';
import { inConsumerSpan } from '../wire/tracing.ts';
import type { MessageFacts } from './messages.ts';
import { type Source, untilAborted } from './reading.ts';
import { boundedMs, hasCode } from './topic-link.ts';

const WITHOUT_END = Number.POSITIVE_INFINITY;
/**
 * A worker asks in advance for the messages that it will handle during its next request, but for no longer than this.
 */
const MAX_AHEAD_MS = 20;
/** A message that no handler has begun is given back after this time, or a quarter of its deadline. */
const MAX_QUEUED_MS = 1000;
/** The weight of the last handler in the estimate of their duration. */
const SMOOTHING = 0.1;
const MIN_HANDLER_MS = 0.01;
/** Upper bound for an entry of a report, besides its text. */
const REPORT_ENTRY_LENGTH = 36;

/** What a worker's message has besides its contents. */
export interface Delivered {
  /** 1 for the first delivery. */
  readonly deliveryCount: number;
  /**
   * Fires when the deadline passes or the client closes. From then on, another worker can get the message and its key.
   */
  readonly signal: AbortSignal;
  /**
   * Moves the deadline to this long from now; by default, to the worker's `deadline`.
   *
   * @throws CallError FENCED if the deadline has passed already.
   */
  extend(duration?: Duration): Promise<void>;
}

export interface WorkPlan extends RetryPolicy {
  readonly consumer: string;
  readonly from: Start;
  readonly concurrency: number;
  readonly deadlineMs: number;
  readonly signal: AbortSignal | undefined;
  readonly handle: (message: never) => unknown;
  readonly onError: ((error: unknown, facts: FailedDelivery) => void) | undefined;
}

/** The message whose handler has failed. */
export interface FailedDelivery {
  readonly offset: number;
  readonly key: string | undefined;
  readonly deliveryCount: number;
  /** Whether it becomes a dead letter. */
  readonly isLast: boolean;
}

/** A message that this worker holds. */
interface Holding {
  readonly taken: Taken;
  readonly record: DecodedRecord;
  /** When its request was sent. The cluster counts the deadline from a later time. */
  readonly sentMs: number;
  deadlineMs: number;
  isOverdue: boolean;
  abort: AbortController | undefined;
}

interface Extension {
  readonly holding: Holding;
  readonly durationMs: number;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

/** A class, because an object literal with a getter costs more than all the rest of a delivery. */
class Delivery implements Delivered {
  readonly deliveryCount: number;
  readonly extend: Delivered['extend'];
  readonly #holding: Holding;

  constructor(holding: Holding, extend: Delivered['extend']) {
    this.deliveryCount = holding.taken.deliveryCount;
    this.extend = extend;
    this.#holding = holding;
  }

  /** It is made on demand, because few handlers ask for it. */
  get signal(): AbortSignal {
    this.#holding.abort ??= new AbortController();
    return this.#holding.abort.signal;
  }
}

export class Worker {
  readonly #source: Source;
  readonly #plan: WorkPlan;
  readonly #queued: Holding[] = [];
  readonly #running = new Set<Holding>();
  readonly #done: number[] = [];
  readonly #failed: Settlement['failed'][number][] = [];
  readonly #returned: number[] = [];
  readonly #extensions: Extension[] = [];
  readonly #abort = new AbortController();
  #handlerMs = WITHOUT_END;
  #requestMs = 0;
  /** The events of the last take that this caller may not see. They cost no handler, so it asks for as many more. */
  #hiddenCount = 0;
  #mayHaveWork = true;
  /**
   * The leader wakes one worker. Its next request wakes another, if it leaves work. So that request is due even without
   * room.
   */
  #owesRequest = false;
  /** The reader id of the wait for work. */
  #awaiting: number | undefined;
  #isStopping = false;
  #isClosing = false;
  #failure: { readonly error: unknown } | undefined;
  #wake: (() => void) | undefined;
  /** The worker has stopped, and no handler runs. */
  #onHandled: (() => void) | undefined;
  #timer: { readonly dueMs: number; readonly cancel: () => void } | undefined;

  constructor(source: Source, plan: WorkPlan) {
    this.#source = source;
    this.#plan = plan;
  }

  async run(): Promise<void> {
    const { link, topic } = this.#source;
    const { consumer, from, maxDeliveries, backoffMs, maxBackoffMs, signal } = this.#plan;
    const checkHistory = link.watchHistory(topic, consumer);
    const stop = (): void => this.#stop();
    const finish = async (): Promise<void> => {
      this.#stop();
      await link.linger(ended);
      this.#isClosing = true; // a handler that still runs can't report any more
      this.#wake?.();
    };
    const fields = { topic, consumer, maxDeliveries, backoffMs, maxBackoffMs };
    const joined = link.withStart(topic, from, signal, (start) =>
      link.command('aeron.join', { ...fields, from: start }, { signal, timeoutMs: WITHOUT_END }),
    );
    const ended = untilAborted(joined, signal)
      .then(() => this.#exchange(checkHistory))
      .catch((error) => this.#fail(error));
    signal?.addEventListener('abort', stop);
    link.beforeClose.add(finish);
    link.loopCount++;
    const handled = new Promise<void>((resolve) => {
      this.#onHandled = resolve;
    });
    await Promise.race([ended, handled]);
    await link.linger(ended);
    link.loopCount--;
    link.beforeClose.delete(finish);
    signal?.removeEventListener('abort', stop);
    this.#timer?.cancel();
    for (const holding of this.#running) {
      this.#lose(holding, 'the worker has ended');
    }
    for (const { holding, reject } of this.#extensions.splice(0)) {
      reject(this.#lostError(holding, 'the worker has ended'));
    }
    const error = this.#failure?.error;
    if (this.#failure !== undefined && !hasCode(error, 'CLOSED') && !(signal?.aborted && error === signal.reason)) {
      checkHistory();
      throw error;
    }
  }

  /** Runs until the worker has stopped, and has reported all its messages. */
  async #exchange(checkHistory: () => void): Promise<void> {
    for (;;) {
      const hasReport = this.#done.length + this.#failed.length + this.#returned.length + this.#extensions.length > 0;
      if (hasReport || this.#owesRequest || (this.#mayHaveWork && this.#wantedCount > 0)) {
        this.#owesRequest = false;
        checkHistory();
        await this.#take();
      } else if (this.#isStopping && (this.#running.size === 0 || this.#isClosing)) {
        return;
      } else {
        this.#awaitWork();
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
      }
    }
  }

  get #wantedCount(): number {
    const { concurrency } = this.#plan;
    const aheadCount = Math.floor((concurrency * Math.min(this.#requestMs, MAX_AHEAD_MS)) / this.#handlerMs);
    const count = concurrency + Math.min(aheadCount, MAX_TAKE_COUNT) - this.#running.size - this.#queued.length;
    return this.#isStopping || count <= 0 ? 0 : Math.min(count + this.#hiddenCount, MAX_TAKE_COUNT);
  }

  async #take(): Promise<void> {
    const { link, topic } = this.#source;
    const { consumer, deadlineMs } = this.#plan;
    const reportCount = Math.min(MAX_TAKE_COUNT, Math.floor(link.batchLength / REPORT_ENTRY_LENGTH / 4));
    const extensions = this.#extensions.splice(0, reportCount);
    const input = {
      topic,
      consumer,
      count: this.#wantedCount,
      maxLength: Math.min(link.batchLength, link.readLength),
      deadlineMs,
      done: this.#done.splice(0, reportCount),
      failed: this.#failed.splice(
        0,
        Math.min(MAX_FAILED_COUNT, Math.ceil((reportCount * REPORT_ENTRY_LENGTH) / (4 * MAX_ERROR_LENGTH))),
      ),
      returned: this.#returned.splice(0, reportCount),
      extended: extensions.map(({ holding, durationMs }) => ({ lease: holding.taken.lease, durationMs })),
    };
    const sentMs = link.nowMs();
    this.#mayHaveWork = false;
    const result = await link.command('aeron.take', input, { timeoutMs: WITHOUT_END }).catch((error) => {
      for (const { reject } of extensions) {
        reject(error);
      }
      if (!hasCode(error, 'MESSAGES_GONE')) {
        throw error;
      }
      this.#fail(error); // the handlers that run can still report
    });
    if (result === undefined) {
      return;
    }
    const { messages, hasMore, lost } = result;
    this.#requestMs = link.nowMs() - sentMs;
    this.#mayHaveWork ||= hasMore;
    for (const { holding, durationMs, resolve, reject } of extensions) {
      if (lost.includes(holding.taken.lease) || holding.isOverdue) {
        this.#lose(holding, 'its deadline has passed, or its consumer was reset');
        reject(this.#lostError(holding, 'its deadline has passed, or its consumer was reset'));
      } else {
        holding.deadlineMs = Math.max(holding.deadlineMs, sentMs + durationMs);
        resolve();
      }
    }
    for (const taken of messages) {
      const record = decodeRecord(bufferOf(taken.record), 0);
      this.#queued.push({ taken, record, sentMs, deadlineMs: sentMs + deadlineMs, isOverdue: false, abort: undefined });
    }
    this.#startMore();
    this.#checkAt(sentMs + (this.#queued.length > 0 ? this.#maxQueuedMs : deadlineMs));
    await this.#settleUnread(result);
  }

  /** Deals with the messages that this worker holds, but has not got. */
  async #settleUnread({ hidden, unread, refusal }: TakeResult): Promise<void> {
    this.#hiddenCount = hidden.length;
    this.#done.push(...hidden);
    this.#returned.push(...unread.map(({ lease }) => lease));
    if (refusal?.code === 'BEING_REPAIRED') {
      await this.#source.link.waitForRepair();
    } else if (refusal !== null) {
      this.#fail(new CallError(refusal.code, refusal.message, { outcome: 'not-applied', data: refusal.data }));
    }
  }

  get #maxQueuedMs(): number {
    return Math.min(MAX_QUEUED_MS, this.#plan.deadlineMs / 4);
  }

  #awaitWork(): void {
    const { link, topic } = this.#source;
    if (this.#awaiting !== undefined || this.#isStopping || this.#mayHaveWork || this.#wantedCount === 0) {
      return;
    }
    this.#awaiting = link.nextReader();
    const input = { topic, consumer: this.#plan.consumer, reader: this.#awaiting };
    link.query('aeron.await', input, { signal: this.#abort.signal, timeoutMs: WITHOUT_END, waitsForNews: true }).then(
      () => {
        this.#awaiting = undefined;
        this.#owesRequest = true;
        this.#wake?.();
      },
      (error) => this.#isStopping || this.#fail(error),
    );
  }

  #startMore(): void {
    const { link } = this.#source;
    while (this.#queued.length > 0 && (this.#isStopping || this.#running.size < this.#plan.concurrency)) {
      const holding = this.#queued.shift() ?? fail('the queue of the worker is empty');
      const nowMs = link.nowMs();
      // After a failover or a pause of this process, most of the deadline can be over.
      if (this.#isStopping || holding.deadlineMs - nowMs < this.#plan.deadlineMs / 2) {
        this.#giveBack(holding);
      } else {
        this.#running.add(holding);
        this.#handle(holding, nowMs).catch((error) => this.#fail(error));
      }
    }
    if (this.#isStopping && this.#running.size === 0) {
      this.#onHandled?.();
    }
  }

  #giveBack({ taken }: Holding): void {
    this.#returned.push(taken.lease);
    this.#wake?.();
  }

  async #handle(holding: Holding, startMs: number): Promise<void> {
    const { link, topic, decode } = this.#source;
    const { consumer, handle } = this.#plan;
    const { record } = holding;
    const { lease, offset, timeMs } = holding.taken;
    try {
      const message = this.#delivered(decode(record, offset, timeMs, undefined), holding);
      await inConsumerSpan({ topic, consumer, offset, traceparent: record.headers.traceparent }, () =>
        handle(message as never),
      );
      this.#done.push(lease);
    } catch (error) {
      const text = messageOf(error)
        .slice(0, MAX_ERROR_LENGTH)
        .replace(/[\p{Cs}\ufeff]/gu, '?');
      this.#failed.push({ lease, error: text });
      if (!holding.isOverdue) {
        this.#report(error, holding);
      }
    } finally {
      const durationMs = link.nowMs() - startMs;
      const earlierMs = this.#handlerMs === WITHOUT_END ? durationMs : this.#handlerMs;
      this.#handlerMs = Math.max(MIN_HANDLER_MS, earlierMs + SMOOTHING * (durationMs - earlierMs));
      await link.turn(); // a handler that fails at once must not start the next within this call
      this.#running.delete(holding);
      this.#startMore();
      this.#wake?.();
    }
  }

  #delivered(facts: MessageFacts, holding: Holding): MessageFacts & Delivered {
    const extend = (duration: Duration = this.#plan.deadlineMs): Promise<void> =>
      new Promise((resolve, reject) => {
        const durationMs = boundedMs('duration', duration, 1);
        if (holding.isOverdue || !this.#running.has(holding)) {
          throw this.#lostError(holding, 'its deadline has passed, or its handler has ended');
        }
        this.#extensions.push({ holding, durationMs, resolve, reject });
        this.#wake?.();
      });
    return Object.assign(new Delivery(holding, extend), facts);
  }

  #report(error: unknown, { taken, record }: Holding): void {
    const { offset, deliveryCount } = taken;
    const { consumer, maxDeliveries, onError } = this.#plan;
    const { link, topic } = this.#source;
    const isLast = deliveryCount >= maxDeliveries;
    if (onError !== undefined) {
      onError(error, { offset, key: record.key, deliveryCount, isLast });
      return;
    }
    const consequence = isLast ? 'it becomes a dead letter' : 'it will come again';
    const details = `topic=${topic} consumer=${consumer} offset=${offset} delivery=${deliveryCount}/${maxDeliveries}`;
    const text = `a message has failed, so ${consequence}: ${details}: ${messageOf(error)}`;
    link.report(new AeronError('CLUSTER', text, { category: isLast ? 'ERROR' : 'WARN', cause: error }));
  }

  #checkAt(dueMs: number): void {
    const { link } = this.#source;
    if (this.#running.size + this.#queued.length > 0 && dueMs < (this.#timer?.dueMs ?? WITHOUT_END)) {
      this.#timer?.cancel();
      this.#timer = { dueMs, cancel: link.after(dueMs - link.nowMs(), () => this.#checkTimes()) };
    }
  }

  #checkTimes(): void {
    const nowMs = this.#source.link.nowMs();
    this.#timer = undefined;
    while (nowMs >= (this.#queued[0]?.sentMs ?? WITHOUT_END) + this.#maxQueuedMs) {
      this.#giveBack(this.#queued.shift() ?? fail('the queue of the worker is empty'));
      this.#handlerMs = WITHOUT_END; // the handlers have become slow
    }
    let dueMs = (this.#queued[0]?.sentMs ?? WITHOUT_END) + this.#maxQueuedMs;
    for (const holding of this.#running) {
      if (!holding.isOverdue && holding.deadlineMs <= nowMs) {
        const error = this.#lose(holding, 'its deadline has passed. Raise deadline, or call extend() in the handler');
        try {
          this.#report(error, holding);
        } catch (thrown) {
          this.#fail(thrown);
        }
      }
      dueMs = holding.isOverdue ? dueMs : Math.min(dueMs, holding.deadlineMs);
    }
    this.#checkAt(dueMs);
  }

  #lose(holding: Holding, reason: string): CallError {
    const error = this.#lostError(holding, reason);
    holding.isOverdue = true;
    holding.abort ??= new AbortController();
    holding.abort.abort(error);
    return error;
  }

  #lostError({ taken }: Holding, reason: string): CallError {
    const facts = `topic=${this.#source.topic} consumer=${this.#plan.consumer} deliveryCount=${taken.deliveryCount}`;
    return new CallError('FENCED', `the worker no longer holds the message: ${reason}: ${facts}`, {
      outcome: 'not-applied',
    });
  }

  #fail(error: unknown): void {
    this.#failure ??= { error };
    this.#stop();
  }

  #stop(): void {
    if (this.#awaiting !== undefined && !this.#isStopping) {
      this.#source.link.stop(this.#awaiting);
      this.#owesRequest = true; // the answer may be on its way
    }
    this.#isStopping = true;
    this.#abort.abort();
    this.#startMore();
    this.#wake?.();
  }
}
