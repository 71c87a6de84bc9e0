// SPDX-License-Identifier: Apache-2.0
/**
 * Runs only the parts of an agent that have work (ADR 203). Each part is a duty. A pass visits the due duties, stage by stage.
 * A duty that is woken for a later stage runs in the same pass, so a message can cross all stages at once.
 *
 *     wake(), a topic, a socket, a deadline ─▶ due ─▶ visit ─┬─ it has worked, or was woken again ─▶ due
 *                                                            ├─ it polls ─▶ visited in each pass, between short parks
 *                                                            └─ else ─────▶ rests, and costs nothing
 *
 * The topics of a duty are armed before each visit. So whatever the visit misses is signalled, and no second look is needed.
 *
 * @hot
 */
import type { Clock, Doorbells, Lag, Threads } from '../platform/ports.ts';
import { NS_PER_MS } from '../platform/time-units.ts';
import { ASLEEP, type Topic } from '../wake/wait-queue.ts';
import { STORE_DELAY_NS, type Watch, type WatchKind, type WatchSet } from '../wake/watch-set.ts';
import { CachedClock, type CycleTime } from './cached-clock.ts';
import type { DutyCycleTracker } from './duty-cycle-tracker.ts';

/** How soon a duty needs its next visit. */
const RESTING = 0;
const POLLING = 1;
/** It polls for a producer that does not signal. */
const UNSIGNALLED = 2;
const DUE = 3;
const CLOSED = 4;

/** Results of `Schedule.restNs` that are no durations. */
export const REST_DUE = -DUE;
export const REST_UNSIGNALLED = -UNSIGNALLED;
export const REST_POLLING = -POLLING;
const LONGEST_REST_NS = 1_000_000_000;
const DEFAULT_SWEEP_INTERVAL_MS = 1000;
const NEVER = Number.POSITIVE_INFINITY;

export interface DutyWork {
  /** Does a bounded amount of work. @returns how much; 0 if there was none. */
  doWork(now: CycleTime): number;
}

export interface DutyOptions {
  /** Duties of lower stages run first; default 0. Use small numbers. */
  readonly stage?: number;
  /** Whether it stays due after a visit with work; default true. If not, it must wake itself when it leaves work behind. */
  readonly repeats?: boolean;
  /** Whether only a thread with the strategy `wake` learns of its work, as with a socket. In other threads it polls. */
  readonly needsWakeUps?: boolean;
  /** Whether its first visit waits for a wake-up; default false. */
  readonly startsResting?: boolean;
  /** The schedule that the work runs. The duty is due whenever that one is. */
  readonly inner?: Schedule | undefined;
}

/** A `ThreadPlatform` has these ports. Without `watches`, all duties with a topic or a socket poll. */
export interface ScheduleDependencies {
  readonly clock: Pick<Clock, 'nanoTime'>;
  readonly watches?: WatchSet | undefined;
  readonly doorbells?: Pick<Doorbells, 'fallbackIntervalMs'> | undefined;
}

export interface ScheduleOptions {
  /** Is set to the time of each pass. */
  readonly time?: CachedClock;
  /** Gets the durations of the thread's duty cycles, without its long parks. */
  readonly tracker?: DutyCycleTracker;
  /** Takes what a duty throws. By default that ends the pass, and the next pass begins with the next stage. */
  readonly onError?: (error: unknown) => void;
}

/** The duties of one stage that do not rest, in the order of their visits. */
class Stage {
  first: Duty | undefined = undefined;
  last: Duty | undefined = undefined;
  length = 0;
}

/** A part of an agent. It is due when it is new. Apart from the first, the fields are for its schedule. */
export class Duty {
  /** While this is false, its topics are not armed again, do not wake it, and do not make it poll. `hasUnarmed` tells what it has missed. */
  isWatching = true;
  /** The earliest time that `wakeAt` was given and that has not come yet. */
  deadlineNs = NEVER;
  /** The same with its slack. */
  timerNs = NEVER;
  timerIndex = -1;
  state = RESTING;
  next: Duty | undefined = undefined;
  /** During a visit: whether it polls, because one of its topics is not armed. */
  hasUnarmed = false;
  isSwept = false;
  watches: readonly DutyWatch[] = [];
  readonly schedule: Schedule;
  readonly stage: Stage;
  readonly work: DutyWork;
  readonly repeats: boolean;
  readonly needsWakeUps: boolean;
  readonly inner: Schedule | undefined;

  constructor(schedule: Schedule, stage: Stage, work: DutyWork, options: DutyOptions) {
    this.schedule = schedule;
    this.stage = stage;
    this.work = work;
    this.repeats = options.repeats ?? options.inner === undefined;
    this.needsWakeUps = options.needsWakeUps ?? false;
    this.inner = options.inner;
  }

  /** Asks for a visit as soon as possible. The parameter is for the schedule. */
  wake(state = DUE): void {
    this.isSwept = false;
    for (let duty: Duty | undefined = this; duty !== undefined && duty.state < state; ) {
      const { stage, schedule }: Duty = duty;
      const { counts } = schedule;
      if (duty.state !== RESTING) {
        counts[duty.state] = (counts[duty.state] as number) - 1;
      } else if (stage.length++ === 0) {
        stage.first = stage.last = duty;
      } else {
        stage.last = (stage.last as Duty).next = duty;
      }
      counts[state] = (counts[state] as number) + 1;
      duty.state = state;
      if (schedule.isRunning) {
        return; // the end of the pass tells the outer duty
      }
      duty = schedule.outer;
      if (duty === undefined) {
        schedule.onWake?.();
      }
    }
  }

  /** Asks for a visit in the next pass, which follows within a millisecond. For work that nothing announces. */
  poll(): void {
    this.wake(POLLING);
  }

  /**
   * Asks for a visit at this time. Only the earliest time is kept, so ask again in each visit. On a hot path, compare with
   * `deadlineNs` first, because the argument can allocate.
   *
   * @param slackNs how late the visit may be. Deadlines with the same slack share their wake-ups.
   */
  wakeAt(deadlineNs: number, slackNs = 0): void {
    const { schedule } = this;
    const isLazy = slackNs > 0 && schedule.watches?.isWoken === true;
    const timerNs = isLazy ? Math.ceil(deadlineNs / slackNs) * slackNs : deadlineNs;
    this.deadlineNs = Math.min(this.deadlineNs, deadlineNs);
    if (timerNs < this.timerNs && this.state !== CLOSED) {
      this.timerNs = timerNs;
      schedule.setTimer(this);
    }
  }

  /**
   * Makes the signals of a topic wake this duty. It polls while they can't, unless the watch is `optional`.
   *
   * @cold
   */
  watch(topic: Topic, kind: WatchKind = 'standing'): Watch {
    return new DutyWatch(this, topic, kind);
  }

  /** Ends the visits, and closes the watches. Idempotent. @cold */
  close(): void {
    for (const watch of this.watches) {
      watch.close();
    }
    this.schedule.remove(this);
  }
}

class DutyWatch implements Watch {
  isWanted = false;
  isArmed = false;
  epoch = -1;
  slot = -1;
  readonly topic: Topic;
  readonly kind: WatchKind;
  #duty: Duty | undefined;

  constructor(duty: Duty, topic: Topic, kind: WatchKind) {
    this.#duty = duty;
    this.topic = topic;
    this.kind = kind;
    duty.watches = duty.watches.concat(this);
    duty.schedule.watches?.sleeper.add(topic.key, this);
    if (kind !== 'on-demand') {
      this.want();
    }
  }

  want(): void {
    if (!this.isWanted && this.#duty !== undefined) {
      this.isWanted = true;
      this.#duty.hasUnarmed = true;
      if (this.#duty.isWatching) {
        this.#duty.wake();
      }
    }
  }

  fire(): void {
    if (this.isArmed && this.#duty !== undefined) {
      this.isArmed = false;
      this.isWanted = this.kind !== 'on-demand';
      this.#duty.hasUnarmed = true;
      if (this.#duty.isWatching) {
        this.#duty.wake();
      }
    }
  }

  /** @cold */
  close(): void {
    const duty = this.#duty;
    if (duty !== undefined) {
      this.#duty = undefined;
      duty.watches = duty.watches.filter((other) => other !== this);
      duty.schedule.watches?.sleeper.remove(this.topic.key, this);
    }
  }
}

export class Schedule implements DutyWork {
  /** The time of the current pass. */
  readonly now: CycleTime;
  readonly watches: WatchSet | undefined;
  /** Set by the runner. Called when a duty needs an earlier pass than the runner was told. */
  onWake: (() => void) | undefined = undefined;
  /** Set by the runner after a long park, which is no part of a duty cycle. */
  hasRested = true;
  /** The number of visits in which only the sweep has found work. Each stands for a wake-up that was lost or forgotten. */
  sweptWorkCount = 0;
  /** These three are for its duties. `counts` has their number in each state. */
  outer: Duty | undefined = undefined;
  isRunning = false;
  readonly counts = new Int32Array(CLOSED);
  readonly #now: { ns: number };
  readonly #ports: ScheduleDependencies;
  readonly #tracker: DutyCycleTracker | undefined;
  readonly #onError: ScheduleOptions['onError'];
  readonly #stages: Stage[] = [];
  readonly #duties = new Set<Duty>();
  /** A binary heap. Only the first `#timerCount` are valid, because an array that shrinks allocates when it grows again. */
  readonly #timers: Duty[] = [];
  #timerCount = 0;
  #visited: Duty | undefined = undefined;
  #firstStage = 0;
  #lag: Lag | undefined = undefined;
  #cycleNs = 0;
  #probeNs = Number.NEGATIVE_INFINITY;
  #sweepNs = Number.NEGATIVE_INFINITY;

  /** @cold */
  constructor(ports: ScheduleDependencies, { time = new CachedClock(), tracker, onError }: ScheduleOptions = {}) {
    this.now = this.#now = time.now;
    this.watches = ports.watches;
    this.#ports = ports;
    this.#tracker = tracker;
    this.#onError = onError;
  }

  /** @cold */
  add(work: DutyWork, options: DutyOptions = {}): Duty {
    const { stage = 0, inner } = options;
    while (this.#stages.length <= stage) {
      this.#stages.push(new Stage());
    }
    const duty = new Duty(this, this.#stages[stage] as Stage, work, options);
    this.#duties.add(duty);
    if (inner !== undefined) {
      inner.outer = duty;
    }
    if (options.startsResting !== true) {
      duty.wake();
    }
    return duty;
  }

  /** Whether a duty is due or polls. This and the next two are for a runner that keeps one timer over many passes. */
  get isDue(): boolean {
    const { counts } = this;
    return counts[DUE] !== 0 || counts[UNSIGNALLED] !== 0 || counts[POLLING] !== 0;
  }

  get nextDeadlineNs(): number {
    return this.#timerCount === 0 ? NEVER : (this.#timers[0] as Duty).timerNs;
  }

  get nextSweepNs(): number {
    return this.#sweepNs;
  }

  /**
   * Lets a simulation stop the passes of this agent between two stages, as an operating system stops a thread (ADR 210). Call it for
   * each agent that can have a thread of its own. It has no effect on a real platform.
   *
   * @cold
   */
  interleave(threads: Pick<Threads, 'newLag'>): void {
    this.#lag = threads.newLag?.();
  }

  /** Runs one pass. @returns the sum of the work counts. */
  doWork(): number {
    const { watches, outer } = this;
    const now = this.#now;
    const isNested = outer !== undefined && outer.schedule.#visited === outer;
    if (isNested) {
      now.ns = outer.schedule.#now.ns;
      this.#cycleNs = outer.schedule.#cycleNs;
      this.isRunning = true;
    } else {
      this.#begin();
    }
    if (this.#tracker !== undefined && this.#cycleNs > this.#tracker.unremarkableNs) {
      this.#tracker.reportMeasurement(this.#cycleNs);
    }
    while (this.#timerCount > 0 && (this.#timers[0] as Duty).timerNs <= now.ns) {
      const duty = this.#timers[0] as Duty;
      this.#clearTimer(duty);
      duty.wake();
    }
    const stages = this.#stages;
    let workCount = 0;
    try {
      while (this.#firstStage < stages.length) {
        const stage = stages[this.#firstStage++] as Stage;
        if (watches !== undefined && ((watches.sleeper.words[watches.sleeper.stateIndex] as number) & ~ASLEEP) !== 0) {
          watches.sleeper.takeSignals();
        }
        // The sockets are surveyed once in a pass. A first stage that is due does not wait for that system call.
        if (watches?.isSurveyDue === true && stage.length === 0 && !isNested) {
          watches.isSurveyDue = false;
          watches.surveySockets?.();
        }
        if (stage.length > 0) {
          if (this.#lag !== undefined && this.counts[DUE] !== 0 && this.#lag.isStopped()) {
            this.#firstStage--; // the next call goes on with this stage
            return workCount + 1; // so that no caller takes the agent for idle
          }
          workCount += this.#visit(stage);
          if (watches?.isSurveyDue === true) {
            watches.isSurveyDue = false;
            watches.surveySockets?.();
          }
        }
      }
      this.#firstStage = 0;
    } finally {
      this.isRunning = false;
      this.#visited = undefined;
      if (this.outer !== undefined) {
        this.#tellOuter(this.outer);
      }
    }
    return workCount;
  }

  /** For the runner, after a pass. @returns the time until the next deadline in ns, at most a second, or a `REST_` constant. */
  restNs(): number {
    const { counts } = this;
    if (counts[DUE] !== 0) {
      return REST_DUE;
    }
    if (counts[UNSIGNALLED] !== 0 || counts[POLLING] !== 0) {
      return counts[UNSIGNALLED] === 0 ? REST_POLLING : REST_UNSIGNALLED;
    }
    const nowNs = this.#ports.clock.nanoTime();
    const restNs = this.#timerCount === 0 ? NEVER : (this.#timers[0] as Duty).timerNs - nowNs;
    this.#cycleNs = nowNs - this.#now.ns;
    return restNs > 0
      ? Math.ceil(Math.min(restNs, this.watches?.probe?.intervalNs ?? LONGEST_REST_NS, LONGEST_REST_NS)) | 0
      : REST_DUE;
  }

  /** For the runner, after a rest that nothing has cut short. @returns how long it may go on without a pass, in ns; 0 if not at all. */
  prolongRest(): number {
    const probe = this.watches?.probe;
    if (probe === undefined || probe.look()) {
      return 0;
    }
    const restNs = this.#timerCount === 0 ? NEVER : (this.#timers[0] as Duty).timerNs - this.#ports.clock.nanoTime();
    return Math.ceil(Math.max(Math.min(restNs, probe.intervalNs, LONGEST_REST_NS), 0)) | 0;
  }

  /** For a duty whose `timerNs` has become earlier. */
  setTimer(duty: Duty): void {
    this.#place(duty, duty.timerIndex < 0 ? this.#timerCount++ : duty.timerIndex);
    if (duty.timerIndex === 0 && !this.isRunning) {
      if (this.outer === undefined) {
        this.onWake?.();
      } else {
        this.outer.wakeAt(duty.timerNs);
      }
    }
  }

  /** For a duty that closes. It leaves its stage in the next pass. @cold */
  remove(duty: Duty): void {
    if (this.#duties.delete(duty)) {
      this.counts[duty.state] = (this.counts[duty.state] as number) - 1;
      duty.state = CLOSED;
      if (duty.timerIndex >= 0) {
        this.#clearTimer(duty);
      }
      if (duty.inner?.outer === duty) {
        duty.inner.outer = undefined;
      }
    }
  }

  /** Begins a pass that is not part of an outer one. */
  #begin(): void {
    const nowNs = this.#ports.clock.nanoTime();
    if (!this.hasRested) {
      this.#cycleNs = nowNs - this.#now.ns;
    }
    this.hasRested = this.outer !== undefined;
    this.#now.ns = nowNs;
    this.isRunning = true;
    if (nowNs >= this.#sweepNs) {
      this.#onSweepTime();
    }
    const { watches } = this;
    if (watches?.isWoken === true) {
      watches.isSurveyDue = true;
      if (watches.probe !== undefined && nowNs >= this.#probeNs) {
        this.#probeNs = nowNs + watches.probe.intervalNs / 2; // a timer of the event loop can be early
        watches.probe.look();
      }
    }
  }

  /** After a pass of an inner schedule: tells the outer duty what is left. */
  #tellOuter(outer: Duty): void {
    const { counts } = this;
    let state = DUE;
    while (state > RESTING && counts[state] === 0) {
      state--;
    }
    if (state > RESTING) {
      outer.wake(state);
    }
    if (this.#timerCount > 0 && (this.#timers[0] as Duty).timerNs < outer.timerNs) {
      outer.wakeAt((this.#timers[0] as Duty).timerNs);
    }
  }

  /** Visits the duties that are in the stage now. Those that stay take turns at being the first. */
  #visit(stage: Stage): number {
    const { counts, watches, now } = this;
    const { first } = stage;
    let total = 0;
    for (let left = stage.length; left > 0 && stage.length > 0; left--) {
      const duty = stage.first as Duty;
      stage.first = duty.next;
      stage.length--;
      duty.next = undefined;
      if (duty.state === CLOSED) {
        continue;
      }
      counts[duty.state] = (counts[duty.state] as number) - 1;
      duty.state = RESTING;
      const isUnsignalled =
        duty.hasUnarmed && duty.isWatching && (watches?.isArming !== true || !this.#arm(duty, watches));
      let workCount = 0;
      this.#visited = duty;
      try {
        workCount = duty.work.doWork(now);
      } catch (error) {
        this.#onFailed(duty, error);
      }
      total += workCount;
      if (duty.isSwept) {
        duty.isSwept = false;
        this.sweptWorkCount += workCount > 0 ? 1 : 0;
      }
      if (workCount > 0 && duty.repeats) {
        duty.wake();
      } else if ((isUnsignalled && duty.isWatching) || (duty.needsWakeUps && watches?.isWoken !== true)) {
        duty.wake(UNSIGNALLED);
      }
    }
    if (stage.length > 1 && first !== undefined && stage.first === first) {
      stage.first = first.next;
      stage.last = (stage.last as Duty).next = first;
      first.next = undefined;
    }
    return total;
  }

  /** @returns whether all new work of the duty will be signalled. */
  #arm(duty: Duty, { sleeper }: WatchSet): boolean {
    duty.hasUnarmed = false;
    for (let i = 0; i < duty.watches.length; i++) {
      const watch = duty.watches[i] as DutyWatch;
      if (watch.isWanted && !watch.isArmed) {
        if (watch.slot < 0) {
          watch.slot = sleeper.slotIn(watch.topic.file);
        }
        const epoch = watch.slot < 0 ? -1 : watch.topic.arm(watch.slot);
        watch.isArmed = epoch >= 0;
        duty.hasUnarmed ||= epoch < 0 && watch.kind !== 'optional';
        if (epoch >= 0 && epoch !== watch.epoch) {
          watch.epoch = epoch;
          this.#lookAgain(duty);
        }
      }
    }
    return !duty.hasUnarmed;
  }

  /** A message without a fence may be on its way: see `Topic`. */
  #lookAgain(duty: Duty): void {
    duty.wakeAt(this.#ports.clock.nanoTime() + STORE_DELAY_NS, NS_PER_MS);
  }

  /** @cold */
  #onFailed(duty: Duty, error: unknown): void {
    duty.poll();
    if (this.#onError === undefined) {
      throw error;
    }
    this.#onError(error);
  }

  /** @cold */
  #onSweepTime(): void {
    const intervalMs = this.#ports.doorbells?.fallbackIntervalMs ?? DEFAULT_SWEEP_INTERVAL_MS;
    this.#sweepNs = this.#now.ns + intervalMs * (this.watches?.sleeper.fallbackFactor ?? 1) * NS_PER_MS;
    this.#sweep();
  }

  /** Visits all duties and arms their topics anew, so that a lost wake-up is only late. @cold */
  #sweep(): void {
    for (const duty of this.#duties) {
      const isSwept = duty.state === RESTING && duty.inner === undefined && duty.deadlineNs > this.#now.ns;
      duty.hasUnarmed = duty.watches.length > 0;
      for (const watch of duty.watches) {
        watch.isArmed = false;
      }
      duty.wake();
      duty.isSwept = isSwept;
      if (duty.inner !== undefined) {
        duty.inner.#now.ns = this.#now.ns;
        duty.inner.#sweep();
      }
    }
  }

  #clearTimer(duty: Duty): void {
    const last = this.#timers[--this.#timerCount] as Duty;
    if (last !== duty) {
      this.#place(last, duty.timerIndex);
    }
    duty.timerIndex = -1;
    duty.timerNs = NEVER;
    duty.deadlineNs = NEVER;
  }

  /** Puts a duty into the heap, starting at a free index. */
  #place(duty: Duty, freeIndex: number): void {
    const timers = this.#timers;
    let index = freeIndex;
    for (;;) {
      let other = (index - 1) >> 1;
      if (index === 0 || (timers[other] as Duty).timerNs <= duty.timerNs) {
        other = 2 * index + 1;
        if (other + 1 < this.#timerCount && (timers[other + 1] as Duty).timerNs < (timers[other] as Duty).timerNs) {
          other++;
        }
        if (other >= this.#timerCount || (timers[other] as Duty).timerNs >= duty.timerNs) {
          break;
        }
      }
      const moved = timers[other] as Duty;
      timers[index] = moved;
      moved.timerIndex = index;
      index = other;
    }
    timers[index] = duty;
    duty.timerIndex = index;
  }
}
