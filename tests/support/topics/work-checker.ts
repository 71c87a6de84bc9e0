// SPDX-License-Identifier: Apache-2.0
/** Evaluates the workers of a topic, by "Worker semantics" and "Redelivery reasons" in docs/reference/TOPICS.md. */
import {
  type Consumer,
  FAILING_KEYS,
  type Handling,
  type History,
  isStreamProcessor,
  type Moment,
  type Publish,
  type Remains,
  type TopicPlan,
} from './history.ts';

export type WorkFindingKind = 'two holders' | 'reordered' | 'false repeat' | 'early' | 'innocent' | 'doubled' | 'lost';

/** The clocks of a run agree this well. */
const CLOCK_TOLERANCE_MS = 100;
/** A worker reports well within this time after a function has ended. */
const REPORT_MS = 500;
/** A lease outlasts the deadline by this much. */
const LEASE_SLACK_MS = 1000;
/** After these, a worker can get again the messages of a key that another has handled in a row. */
const RUN_REASONS: readonly (string | undefined)[] = ['lost', 'rejected', 'order'];

export function stepOf(moment: Moment | undefined): number {
  return moment?.step ?? Number.POSITIVE_INFINITY;
}

/**
 * A reset and a restore take names and messages from their holders immediately, who may continue until their deadline.
 */
export function isDisrupted(
  { deadlineMs, restores }: History,
  { resets }: Consumer,
  from: Moment,
  to: Moment,
): boolean {
  return [...resets, ...restores.map(({ at }) => ({ began: at, ended: at }))].some(
    ({ began, ended }) => began.step < to.step && (ended?.timeMs ?? to.timeMs) + deadlineMs >= from.timeMs,
  );
}

export class WorkCheck {
  readonly #history: History;
  readonly #plan: TopicPlan;
  readonly #consumer: Consumer;
  readonly #report: (kind: WorkFindingKind, text: string) => void;
  /** The handlings of each call that have been checked. */
  readonly #byCall = new Map<number, Handling[]>();

  constructor(
    history: History,
    plan: TopicPlan,
    consumer: Consumer,
    report: (kind: WorkFindingKind, text: string) => void,
  ) {
    this.#history = history;
    this.#plan = plan;
    this.#consumer = consumer;
    this.#report = report;
  }

  run(): void {
    const holders = new Map<string, Handling>();
    const inOrder = new Map<string, Handling>();
    for (const handling of this.#consumer.handlings) {
      const { call } = handling.message;
      const { key = `of call ${call}`, delayMs } = this.#history.publishes[call] ?? {};
      const earlier = this.#byCall.get(call) ?? [];
      this.#checkHolders(holders.get(key), handling);
      holders.set(key, handling);
      // A delayed message takes its place when it is due.
      if (delayMs === undefined) {
        this.#checkOrder(inOrder.get(key), handling, earlier);
        inOrder.set(key, handling);
      }
      this.#checkRepeat(handling, earlier);
      this.#checkTime(handling, earlier.at(-1), delayMs);
      this.#byCall.set(call, [...earlier, handling]);
    }
    const remains = this.#history.remains[this.#plan.name] as Remains;
    this.#checkLetters(remains);
    if (isStreamProcessor(this.#plan)) {
      this.#checkOutputs(remains);
    }
  }

  #checkHolders(before: Handling | undefined, handling: Handling): void {
    if (before === undefined || stepOf(before.released) < handling.began.step || this.#isDisrupted(before, handling)) {
      return;
    }
    // The signal of a blocked program can't fire. Its function has started with at least half of a deadline left.
    if (!(before.wasBlocked && handling.began.timeMs - before.began.timeMs >= this.#history.deadlineMs / 2)) {
      this.#report('two holders', `two workers hold one key: ${infoOf(before, handling)}`);
    }
  }

  #checkOrder(before: Handling | undefined, handling: Handling, earlier: readonly Handling[]): void {
    if (before === undefined || this.#isDisrupted(before, handling)) {
      return;
    }
    const isRunRepeated =
      RUN_REASONS.includes(handling.redeliveryReason) && earlier.some(({ done }) => done !== undefined);
    if (handling.message.offset < before.message.offset && !isRunRepeated) {
      this.#report('reordered', `a worker has got an earlier message of a key: ${infoOf(before, handling)}`);
    }
    if (handling.message.offset > before.message.offset && this.#callOf(before).key === FAILING_KEYS[0]) {
      this.#report('reordered', `a message has passed one that waits: ${infoOf(before, handling)}`);
    }
  }

  #checkRepeat(handling: Handling, all: readonly Handling[]): void {
    const { redeliveryReason: reason, began } = handling;
    const earlier = all.filter((each) => !this.#isDisrupted(each, handling));
    const last = earlier.at(-1);
    if (last === undefined) {
      return;
    }
    const hasRejection = this.#consumer.rejections.some(({ step }) => step < began.step);
    const isTrue: Record<string, boolean> = {
      failed: all.some(({ failed }) => stepOf(failed) < began.step),
      deadline: all.some(({ isOverdue, released }) => isOverdue === true && stepOf(released) < began.step),
      // Whether the cluster has learned of a worker is known only if a later call got a response. See below.
      lost: true,
      // The first response about a rejection can come after the redelivery at another worker.
      order: this.#consumer.rejections.length > 0 || this.#mayHaveFailedBehindLost(last, handling),
      rejected: hasRejection,
      // Only a full disk keeps a dead letter from being written in these runs, after a last failure.
      kept: all.length > 1 && all.some(isUnclean),
      reset: this.#consumer.resets.length > 0,
    };
    if (isTrue[reason ?? ''] !== true) {
      this.#report('false repeat', `a message has come again without its reason: ${infoOf(last, handling)}`);
    }
    const latestMs = began.timeMs - this.#history.deadlineMs - LEASE_SLACK_MS;
    const reported =
      hasRejection || reason === 'reset' ? undefined : earlier.find((each) => this.#isReported(each, latestMs));
    if (reported !== undefined) {
      this.#report('false repeat', `finished work has not counted: ${infoOf(reported, handling)}`);
    }
  }

  /**
   * A worker can run two messages of a key in a row, and report only after their lease has ended. If the first message
   * is then with another worker, the failure of the second does not count, and it is redelivered for the sake of order.
   * The other worker need not have started the first message, so the history may not show that delivery.
   */
  #mayHaveFailedBehindLost(last: Handling, repeat: Handling): boolean {
    const { key } = this.#callOf(last);
    const before = this.#consumer.handlings.findLast(
      (each) => each.began.step < last.began.step && this.#callOf(each).key === key,
    );
    if (key === undefined || before?.program !== last.program || before.message.call === last.message.call) {
      return false;
    }
    // This is the earliest end of the lease, because a worker starts a message only while half a deadline is left.
    const leaseEndMs = before.began.timeMs + this.#history.deadlineMs / 2;
    return isUnclean(last) && repeat.began.timeMs >= leaseEndMs && !this.#isReported(before, leaseEndMs);
  }

  /** The commands of a client keep their order. So the report has arrived if a later publish was acknowledged. */
  #isReported({ done, program }: Handling, latestMs: number): boolean {
    return (
      done !== undefined &&
      this.#history.publishes.some(
        ({ program: publisher, began, ended, outcome }) =>
          publisher === program &&
          outcome === 'stored' &&
          began.timeMs > done.timeMs + REPORT_MS &&
          (ended as Moment).timeMs < latestMs,
      )
    );
  }

  #checkTime(handling: Handling, last: Handling | undefined, delayMs = 0): void {
    const { message, began, redeliveryReason } = handling;
    if (began.timeMs + CLOCK_TOLERANCE_MS < this.#callOf(handling).began.timeMs + delayMs) {
      this.#report('early', `a message has come before its time: offset=${message.offset} delayMs=${delayMs}`);
    }
    // After its deadline, a function no longer decides.
    const isChosen =
      last?.retryMs !== undefined && !last.isOverdue && !last.wasBlocked && redeliveryReason === 'failed';
    const dueMs =
      isChosen && !this.#isDisrupted(last, handling) ? (last.failed as Moment).timeMs + (last.retryMs ?? 0) : 0;
    if (began.timeMs + CLOCK_TOLERANCE_MS < dueMs) {
      this.#report('early', `a retry has come before its time: ${infoOf(last as Handling, handling)}`);
    }
  }

  #checkLetters({ deadLetters }: Remains): void {
    for (const { call, offset } of deadLetters) {
      if (!this.#byCall.get(call)?.some(isUnclean) && !FAILING_KEYS.includes(this.#history.publishes[call]?.key)) {
        this.#report('innocent', `a message is a dead letter without a failure of its own: offset=${offset}`);
      }
    }
  }

  /** A restore reverts an output together with its acknowledgement. */
  #checkOutputs({ messages, deadLetters, outputs }: Remains): void {
    const calls = new Set(outputs);
    const dead = new Set(deadLetters.map(({ call }) => call));
    const lastOffsets = new Map<string, number>();
    const offsets = new Map(messages.map(({ call, offset }) => [call, offset]));
    if (calls.size < outputs.length) {
      const twice = outputs.filter((call, index) => outputs.indexOf(call) < index);
      this.#report('doubled', `a stream processor has published twice: calls=${twice}`);
    }
    // The last message may be done, while its report is in flight.
    for (const { call, offset } of messages.slice(0, -1)) {
      if (!FAILING_KEYS.includes(this.#history.publishes[call]?.key) && calls.has(call) === dead.has(call)) {
        const kind = calls.has(call) ? 'doubled' : 'lost';
        this.#report(
          kind,
          `a stream processor must make either an output or a dead letter: offset=${offset} call=${call}`,
        );
      }
    }
    for (const call of outputs) {
      const { key, delayMs } = this.#history.publishes[call] as Publish;
      const offset = offsets.get(call) ?? -1;
      if (key !== undefined && delayMs === undefined) {
        if (offset < (lastOffsets.get(key) ?? 0)) {
          this.#report('reordered', `a stream processor has changed the order of a key: key=${key} offset=${offset}`);
        }
        lastOffsets.set(key, offset);
      }
    }
  }

  #isDisrupted(before: Handling, handling: Handling): boolean {
    return isDisrupted(this.#history, this.#consumer, before.began, handling.began);
  }

  #callOf({ message }: Handling): Publish {
    return this.#history.publishes[message.call] as Publish;
  }
}

function isUnclean({ done, isOverdue, hasCrashed, wasBlocked }: Handling): boolean {
  return done === undefined || isOverdue === true || hasCrashed === true || wasBlocked === true;
}

function infoOf(first: Handling, second: Handling): string {
  const both = (of: (handling: Handling) => unknown): string => `${of(first)},${of(second)}`;
  return [
    `offsets=${both(({ message }) => message.offset)}`,
    `programs=${both(({ program }) => program)}`,
    `timesMs=${both(({ began }) => began.timeMs)}`,
    `reason=${second.redeliveryReason}`,
  ].join(' ');
}
