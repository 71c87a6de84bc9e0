// SPDX-License-Identifier: Apache-2.0
/**
 * Runs only the parts of an agent that have work (ADR 203). Each part is a job. A pass visits the due jobs, stage by
 * stage. A job that is woken for a later stage runs in the same pass, so a message can cross all stages at once.
 *
 *     wake(), a wait queue, a socket, a deadline ─▶ due ─▶ visit ─┬─ it has worked, or was woken again ─▶ due
 *                                                            ├─ it polls ─▶ visited in each pass, between short parks
 *                                                            └─ else ─────▶ rests, and costs nothing
 *
 * The wait queues of a job are armed before each visit. So whatever the visit misses is signalled, and no second look
 * is needed.
 *
 * @hot
 */
import type { Clock, Lag, Threads, WakePipes } from '../platform/platform.ts';
import { NS_PER_MS } from '../platform/time-units.ts';
import { ASLEEP, type WaitQueue } from '../wake/wait-queue.ts';
import { STORE_DELAY_NS, type Watch, type WatchKind, type WatchSet } from '../wake/watch-set.ts';
import { CachedClock, type CycleTime } from './cached-clock.ts';
import type { DutyCycleTracker } from './duty-cycle-tracker.ts';

/** How soon a job needs its next visit. */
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

export interface JobWork {
  /** Does a bounded amount of work. @returns how much; 0 if there was none. */
  doWork(now: CycleTime): number;
}

export interface JobOptions {
  /** Jobs of lower stages run first; default 0. Use small numbers. */
  readonly stage?: number;
  /**
   * Whether it stays due after a visit with work; default true. If not, it must wake itself when it leaves work behind.
   */
  readonly repeats?: boolean;
  /** Whether only a thread with the strategy `wake` learns of its work, as with a socket. In other threads it polls. */
  readonly needsWakeUps?: boolean;
  /** Whether its first visit waits for a wake-up; default false. */
  readonly startsResting?: boolean;
  /** The schedule that the work runs. The job is due whenever that one is. */
  readonly inner?: Schedule | undefined;
}

/** A `ThreadPlatform` has these parts. Without `watches`, all jobs with a wait queue or a socket poll. */
export interface ScheduleDependencies {
  readonly clock: Pick<Clock, 'nanoTime'>;
  readonly watches?: WatchSet | undefined;
  readonly wakePipes?: Pick<WakePipes, 'fallbackIntervalMs'> | undefined;
}

export interface ScheduleOptions {
  /** Is set to the time of each pass. */
  readonly time?: CachedClock;
  /** Gets the durations of the thread's duty cycles, without its long parks. */
  readonly tracker?: DutyCycleTracker;
  /** Takes what a job throws. By default that ends the pass, and the next pass begins with the next stage. */
  readonly onError?: (error: unknown) => void;
}

/** The jobs of one stage that do not rest, in the order of their visits. */
class Stage {
  first: Job | undefined = undefined;
  last: Job | undefined = undefined;
  length = 0;
}

/** A part of an agent. It is due when it is new. Apart from the first, the fields are for its schedule. */
export class Job {
  /**
   * While this is false, its wait queues are not armed again, do not wake it, and do not make it poll. `hasUnarmed`
   * tells what it has missed.
   */
  isWatching = true;
  /** The earliest time that `wakeAt` was given and that has not come yet. */
  deadlineNs = NEVER;
  /** The same with its slack. */
  timerNs = NEVER;
  timerIndex = -1;
  state = RESTING;
  next: Job | undefined = undefined;
  /** During a visit: whether it polls, because one of its wait queues is not armed. */
  hasUnarmed = false;
  isSwept = false;
  watches: readonly JobWatch[] = [];
  readonly schedule: Schedule;
  readonly stage: Stage;
  readonly work: JobWork;
  readonly repeats: boolean;
  readonly needsWakeUps: boolean;
  readonly inner: Schedule | undefined;

  constructor(schedule: Schedule, stage: Stage, work: JobWork, options: JobOptions) {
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
    for (let job: Job | undefined = this; job !== undefined && job.state < state; ) {
      const { stage, schedule }: Job = job;
      const { counts } = schedule;
      if (job.state !== RESTING) {
        counts[job.state] = (counts[job.state] as number) - 1;
      } else if (stage.length++ === 0) {
        stage.first = stage.last = job;
      } else {
        stage.last = (stage.last as Job).next = job;
      }
      counts[state] = (counts[state] as number) + 1;
      job.state = state;
      if (schedule.isRunning) {
        return; // the end of the pass tells the outer job
      }
      job = schedule.outer;
      if (job === undefined) {
        schedule.onWake?.();
      }
    }
  }

  /** Asks for a visit in the next pass, which follows within a millisecond. For work that nothing announces. */
  poll(): void {
    this.wake(POLLING);
  }

  /**
   * Asks for a visit at this time. Only the earliest time is kept, so ask again in each visit. On a hot path, compare
   * with `deadlineNs` first, because the argument can allocate.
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
   * Makes the signals of a wait queue wake this job. It polls while they can't, unless the watch is `optional`.
   *
   * @cold
   */
  watch(waitQueue: WaitQueue, kind: WatchKind = 'standing'): Watch {
    return new JobWatch(this, waitQueue, kind);
  }

  /** Ends the visits, and closes the watches. Idempotent. @cold */
  close(): void {
    for (const watch of this.watches) {
      watch.close();
    }
    this.schedule.remove(this);
  }
}

class JobWatch implements Watch {
  isWanted = false;
  isArmed = false;
  epoch = -1;
  slot = -1;
  readonly waitQueue: WaitQueue;
  readonly kind: WatchKind;
  #job: Job | undefined;

  constructor(job: Job, waitQueue: WaitQueue, kind: WatchKind) {
    this.#job = job;
    this.waitQueue = waitQueue;
    this.kind = kind;
    job.watches = job.watches.concat(this);
    job.schedule.watches?.sleeper.add(waitQueue.key, this);
    if (kind !== 'on-demand') {
      this.want();
    }
  }

  want(): void {
    if (!this.isWanted && this.#job !== undefined) {
      this.isWanted = true;
      this.#job.hasUnarmed = true;
      if (this.#job.isWatching) {
        this.#job.wake();
      }
    }
  }

  fire(): void {
    if (this.isArmed && this.#job !== undefined) {
      this.isArmed = false;
      this.isWanted = this.kind !== 'on-demand';
      this.#job.hasUnarmed = true;
      if (this.#job.isWatching) {
        this.#job.wake();
      }
    }
  }

  /** @cold */
  close(): void {
    const job = this.#job;
    if (job !== undefined) {
      this.#job = undefined;
      job.watches = job.watches.filter((other) => other !== this);
      job.schedule.watches?.sleeper.remove(this.waitQueue.key, this);
    }
  }
}

export class Schedule implements JobWork {
  /** The time of the current pass. */
  readonly now: CycleTime;
  readonly watches: WatchSet | undefined;
  /** Set by the runner. Called when a job needs an earlier pass than the runner was told. */
  onWake: (() => void) | undefined = undefined;
  /** Set by the runner after a long park, which is no part of a duty cycle. */
  hasRested = true;
  /**
   * The number of visits in which only the sweep has found work. Each stands for a wake-up that was lost or forgotten.
   */
  sweptWorkCount = 0;
  /** These three are for its jobs. `counts` has their number in each state. */
  outer: Job | undefined = undefined;
  isRunning = false;
  readonly counts = new Int32Array(CLOSED);
  readonly #now: { ns: number };
  readonly #platform: ScheduleDependencies;
  readonly #tracker: DutyCycleTracker | undefined;
  readonly #onError: ScheduleOptions['onError'];
  readonly #stages: Stage[] = [];
  readonly #jobs = new Set<Job>();
  /**
   * A binary heap. Only the first `#timerCount` are valid, because an array that shrinks allocates when it grows again.
   */
  readonly #timers: Job[] = [];
  #timerCount = 0;
  #visited: Job | undefined = undefined;
  #firstStage = 0;
  #lag: Lag | undefined = undefined;
  #cycleNs = 0;
  #probeNs = Number.NEGATIVE_INFINITY;
  #sweepNs = Number.NEGATIVE_INFINITY;

  /** @cold */
  constructor(platform: ScheduleDependencies, { time = new CachedClock(), tracker, onError }: ScheduleOptions = {}) {
    this.now = this.#now = time.now;
    this.watches = platform.watches;
    this.#platform = platform;
    this.#tracker = tracker;
    this.#onError = onError;
  }

  /** @cold */
  add(work: JobWork, options: JobOptions = {}): Job {
    const { stage = 0, inner } = options;
    while (this.#stages.length <= stage) {
      this.#stages.push(new Stage());
    }
    const job = new Job(this, this.#stages[stage] as Stage, work, options);
    this.#jobs.add(job);
    if (inner !== undefined) {
      inner.outer = job;
    }
    if (options.startsResting !== true) {
      job.wake();
    }
    return job;
  }

  /** Whether a job is due or polls. This and the next two are for a runner that keeps one timer over many passes. */
  get isDue(): boolean {
    const { counts } = this;
    return counts[DUE] !== 0 || counts[UNSIGNALLED] !== 0 || counts[POLLING] !== 0;
  }

  get nextDeadlineNs(): number {
    return this.#timerCount === 0 ? NEVER : (this.#timers[0] as Job).timerNs;
  }

  get nextSweepNs(): number {
    return this.#sweepNs;
  }

  /**
   * Lets a simulation stop the passes of this agent between two stages, as an operating system stops a thread
   * (ADR 210). Call it for each agent that can have a thread of its own. It has no effect on a real platform.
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
    while (this.#timerCount > 0 && (this.#timers[0] as Job).timerNs <= now.ns) {
      const job = this.#timers[0] as Job;
      this.#clearTimer(job);
      job.wake();
    }
    const stages = this.#stages;
    let workCount = 0;
    try {
      while (this.#firstStage < stages.length) {
        const stage = stages[this.#firstStage++] as Stage;
        if (watches !== undefined && ((watches.sleeper.words[watches.sleeper.stateIndex] as number) & ~ASLEEP) !== 0) {
          watches.sleeper.takeSignals();
        }
        // The sockets are scanned once in a pass. A first stage that is due does not wait for that system call.
        if (watches?.isScanDue === true && stage.length === 0 && !isNested) {
          watches.isScanDue = false;
          watches.scanSockets?.();
        }
        if (stage.length > 0) {
          if (this.#lag !== undefined && this.counts[DUE] !== 0 && this.#lag.isStopped()) {
            this.#firstStage--; // the next call goes on with this stage
            return workCount + 1; // so that no caller takes the agent for idle
          }
          workCount += this.#visit(stage);
          if (watches?.isScanDue === true) {
            watches.isScanDue = false;
            watches.scanSockets?.();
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

  /**
   * For the runner, after a pass.
   *
   * @returns the time until the next deadline in ns, at most a second, or a `REST_` constant.
   */
  restNs(): number {
    const { counts } = this;
    if (counts[DUE] !== 0) {
      return REST_DUE;
    }
    if (counts[UNSIGNALLED] !== 0 || counts[POLLING] !== 0) {
      return counts[UNSIGNALLED] === 0 ? REST_POLLING : REST_UNSIGNALLED;
    }
    const nowNs = this.#platform.clock.nanoTime();
    const restNs = this.#timerCount === 0 ? NEVER : (this.#timers[0] as Job).timerNs - nowNs;
    this.#cycleNs = nowNs - this.#now.ns;
    return restNs > 0
      ? Math.ceil(Math.min(restNs, this.watches?.probe?.intervalNs ?? LONGEST_REST_NS, LONGEST_REST_NS)) | 0
      : REST_DUE;
  }

  /**
   * For the runner, after a rest that nothing has cut short.
   *
   * @returns how long it may go on without a pass, in ns; 0 if not at all.
   */
  prolongRest(): number {
    const probe = this.watches?.probe;
    if (probe === undefined || probe.look()) {
      return 0;
    }
    const restNs = this.#timerCount === 0 ? NEVER : (this.#timers[0] as Job).timerNs - this.#platform.clock.nanoTime();
    return Math.ceil(Math.max(Math.min(restNs, probe.intervalNs, LONGEST_REST_NS), 0)) | 0;
  }

  /** For a job whose `timerNs` has become earlier. */
  setTimer(job: Job): void {
    this.#place(job, job.timerIndex < 0 ? this.#timerCount++ : job.timerIndex);
    if (job.timerIndex === 0 && !this.isRunning) {
      if (this.outer === undefined) {
        this.onWake?.();
      } else {
        this.outer.wakeAt(job.timerNs);
      }
    }
  }

  /** For a job that closes. It leaves its stage in the next pass. @cold */
  remove(job: Job): void {
    if (this.#jobs.delete(job)) {
      this.counts[job.state] = (this.counts[job.state] as number) - 1;
      job.state = CLOSED;
      if (job.timerIndex >= 0) {
        this.#clearTimer(job);
      }
      if (job.inner?.outer === job) {
        job.inner.outer = undefined;
      }
    }
  }

  /** Begins a pass that is not part of an outer one. */
  #begin(): void {
    const nowNs = this.#platform.clock.nanoTime();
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
      watches.isScanDue = true;
      if (watches.probe !== undefined && nowNs >= this.#probeNs) {
        this.#probeNs = nowNs + watches.probe.intervalNs / 2; // a timer of the event loop can be early
        watches.probe.look();
      }
    }
  }

  /** After a pass of an inner schedule: tells the outer job what is left. */
  #tellOuter(outer: Job): void {
    const { counts } = this;
    let state = DUE;
    while (state > RESTING && counts[state] === 0) {
      state--;
    }
    if (state > RESTING) {
      outer.wake(state);
    }
    if (this.#timerCount > 0 && (this.#timers[0] as Job).timerNs < outer.timerNs) {
      outer.wakeAt((this.#timers[0] as Job).timerNs);
    }
  }

  /** Visits the jobs that are in the stage now. Those that stay take turns at being the first. */
  #visit(stage: Stage): number {
    const { counts, watches, now } = this;
    const { first } = stage;
    let total = 0;
    for (let left = stage.length; left > 0 && stage.length > 0; left--) {
      const job = stage.first as Job;
      stage.first = job.next;
      stage.length--;
      job.next = undefined;
      if (job.state === CLOSED) {
        continue;
      }
      counts[job.state] = (counts[job.state] as number) - 1;
      job.state = RESTING;
      const isUnsignalled =
        job.hasUnarmed && job.isWatching && (watches?.isArming !== true || !this.#arm(job, watches));
      let workCount = 0;
      this.#visited = job;
      try {
        workCount = job.work.doWork(now);
      } catch (error) {
        this.#onFailed(job, error);
      }
      total += workCount;
      if (job.isSwept) {
        job.isSwept = false;
        this.sweptWorkCount += workCount > 0 ? 1 : 0;
      }
      if (workCount > 0 && job.repeats) {
        job.wake();
      } else if ((isUnsignalled && job.isWatching) || (job.needsWakeUps && watches?.isWoken !== true)) {
        job.wake(UNSIGNALLED);
      }
    }
    if (stage.length > 1 && first !== undefined && stage.first === first) {
      stage.first = first.next;
      stage.last = (stage.last as Job).next = first;
      first.next = undefined;
    }
    return total;
  }

  /** @returns whether all new work of the job will be signalled. */
  #arm(job: Job, { sleeper }: WatchSet): boolean {
    job.hasUnarmed = false;
    for (let i = 0; i < job.watches.length; i++) {
      const watch = job.watches[i] as JobWatch;
      if (watch.isWanted && !watch.isArmed) {
        if (watch.slot < 0) {
          watch.slot = sleeper.slotIn(watch.waitQueue.file);
        }
        const epoch = watch.slot < 0 ? -1 : watch.waitQueue.arm(watch.slot);
        watch.isArmed = epoch >= 0;
        job.hasUnarmed ||= epoch < 0 && watch.kind !== 'optional';
        if (epoch >= 0 && epoch !== watch.epoch) {
          watch.epoch = epoch;
          this.#lookAgain(job);
        }
      }
    }
    return !job.hasUnarmed;
  }

  /** A message without a fence may be on its way: see `WaitQueue`. */
  #lookAgain(job: Job): void {
    job.wakeAt(this.#platform.clock.nanoTime() + STORE_DELAY_NS, NS_PER_MS);
  }

  /** @cold */
  #onFailed(job: Job, error: unknown): void {
    job.poll();
    if (this.#onError === undefined) {
      throw error;
    }
    this.#onError(error);
  }

  /** @cold */
  #onSweepTime(): void {
    const intervalMs = this.#platform.wakePipes?.fallbackIntervalMs ?? DEFAULT_SWEEP_INTERVAL_MS;
    this.#sweepNs = this.#now.ns + intervalMs * (this.watches?.sleeper.fallbackFactor ?? 1) * NS_PER_MS;
    this.#sweep();
  }

  /** Visits all jobs and arms their wait queues anew, so that a lost wake-up is only late. @cold */
  #sweep(): void {
    for (const job of this.#jobs) {
      const isSwept = job.state === RESTING && job.inner === undefined && job.deadlineNs > this.#now.ns;
      job.hasUnarmed = job.watches.length > 0;
      for (const watch of job.watches) {
        watch.isArmed = false;
      }
      job.wake();
      job.isSwept = isSwept;
      if (job.inner !== undefined) {
        job.inner.#now.ns = this.#now.ns;
        job.inner.#sweep();
      }
    }
  }

  #clearTimer(job: Job): void {
    const last = this.#timers[--this.#timerCount] as Job;
    if (last !== job) {
      this.#place(last, job.timerIndex);
    }
    job.timerIndex = -1;
    job.timerNs = NEVER;
    job.deadlineNs = NEVER;
  }

  /** Puts a job into the heap, starting at a free index. */
  #place(job: Job, freeIndex: number): void {
    const timers = this.#timers;
    let index = freeIndex;
    for (;;) {
      let other = (index - 1) >> 1;
      if (index === 0 || (timers[other] as Job).timerNs <= job.timerNs) {
        other = 2 * index + 1;
        if (other + 1 < this.#timerCount && (timers[other + 1] as Job).timerNs < (timers[other] as Job).timerNs) {
          other++;
        }
        if (other >= this.#timerCount || (timers[other] as Job).timerNs >= job.timerNs) {
          break;
        }
      }
      const moved = timers[other] as Job;
      timers[index] = moved;
      moved.timerIndex = index;
      index = other;
    }
    timers[index] = job;
    job.timerIndex = index;
  }
}
