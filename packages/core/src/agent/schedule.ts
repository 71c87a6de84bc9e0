// SPDX-License-Identifier: Apache-2.0
/**
 * Runs only the parts of an agent that have work (docs/internals/transport.md#schedules). Each part is a job. Each job
 * belongs to a numbered stage. A pass is one duty cycle, and runs the due jobs stage by stage. A job that is woken for
 * a later stage runs in the same pass, so a message can cross all stages in one pass.
 *
 *     wake(), wait queue, socket, deadline ─▶ due ─▶ run ────┬─ it did work, or was woken again ─▶ due
 *                                                            ├─ it polls ─▶ runs in each pass, between short parks
 *                                                            └─ else ─────▶ is idle, and costs nothing
 *
 * The wait queues of a job are armed before each run. So any work that arrives too late for the run signals the queue,
 * and no second check is needed.
 *
 * @hot
 */
import type { Clock, Lag, Threads, WakePipes } from '../platform/platform.ts';
import { NS_PER_MS } from '../platform/time-units.ts';
import { ASLEEP, type WaitQueue } from '../wake/wait-queue.ts';
import { MAX_WRITE_VISIBILITY_NS, type Watch, type WatchKind, type WatchSet } from '../wake/watch-set.ts';
import { CachedClock, type CycleTime } from './cached-clock.ts';
import type { DutyCycleTracker } from './duty-cycle-tracker.ts';

/** The states of a job. Each determines how soon the job must run again. */
const IDLE = 0;
const POLLING = 1;
/** The state of a job that must poll, because its source of work sends no wake-up signals. */
const UNSIGNALLED = 2;
const RUNNABLE = 3;
const CLOSED = 4;

/** Special results of `Schedule.idleTimeNs`. Each is negative, and represents a job state instead of a duration. */
export const IDLE_RUNNABLE = -RUNNABLE;
export const IDLE_UNSIGNALLED = -UNSIGNALLED;
export const IDLE_POLLING = -POLLING;
const MAX_IDLE_NS = 1_000_000_000;
const DEFAULT_SWEEP_INTERVAL_MS = 1000;
/** `alignedIntervalNs` shortens an interval by this margin, so that it has elapsed when the shared timer fires. */
const ALIGNMENT_MARGIN_NS = 1000;
const NEVER = Number.POSITIVE_INFINITY;

export interface JobWork {
  /** Does a bounded amount of work. @returns the work count; 0 if there was none. */
  doWork(now: CycleTime): number;
}

export interface JobOptions {
  /** Jobs of lower stages run first; default 0. Use small numbers. */
  readonly stage?: number;
  /**
   * Whether the job runs again after a run in which it did work; default true. If false, the job must wake itself when
   * it leaves work unfinished.
   */
  readonly repeats?: boolean;
  /**
   * Set this if the job's source of work, such as a socket, sends wake-ups only under the idle strategy `wake`. With
   * any other idle strategy, the job then polls.
   */
  readonly needsWakeUps?: boolean;
  /** Whether the new job stays idle until it is woken, instead of running in the next pass; default false. */
  readonly startsIdle?: boolean;
  /** A nested schedule that the job's `doWork` runs. The job runs whenever the nested schedule has a job to run. */
  readonly inner?: Schedule | undefined;
}

/** What a schedule needs of a `ThreadPlatform`. Without `watches`, every job with a wait queue or a socket polls. */
export interface ScheduleDependencies {
  readonly clock: Pick<Clock, 'nanoTime'>;
  readonly watches?: WatchSet | undefined;
  readonly wakePipes?: Pick<WakePipes, 'fallbackIntervalMs'> | undefined;
}

export interface ScheduleOptions {
  /** A cached clock that the schedule sets to the time of each pass. */
  readonly time?: CachedClock;
  /** Receives the duration of each duty cycle, not counting the thread's long parks. */
  readonly tracker?: DutyCycleTracker;
  /** Receives the errors that jobs throw. If unset, an error ends the pass, and the next starts at the next stage. */
  readonly onError?: (error: unknown) => void;
}

/** The jobs of one stage that are not idle, in the order in which they run. */
class Stage {
  first: Job | undefined = undefined;
  last: Job | undefined = undefined;
  length = 0;
}

/**
 * A part of an agent that a schedule runs. A new job is runnable. Only the schedule sets fields, except `isWatching`.
 */
export class Job {
  /**
   * Whether the job watches its wait queues. While this is false, its wait queues are not re-armed, do not wake it, and
   * do not make it poll. `hasUnarmedQueue` then shows whether the job may have missed a signal.
   */
  isWatching = true;
  /** The earliest time passed to `wakeAt` that is still in the future. */
  deadlineNs = NEVER;
  /** The time at which the job's timer fires: the deadline, delayed by at most the slack given to `wakeAt`. */
  timerNs = NEVER;
  timerIndex = -1;
  state = IDLE;
  next: Job | undefined = undefined;
  /** Whether one of the job's wait queues is not armed (set up to signal it). If arming fails, the job polls. */
  hasUnarmedQueue = false;
  isWokenBySweep = false;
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

  /** Requests a run as soon as possible. The argument `state` is only for the schedule's own use. */
  wake(state = RUNNABLE): void {
    this.isWokenBySweep = false;
    for (let job: Job | undefined = this; job !== undefined && job.state < state;) {
      const { stage, schedule }: Job = job;
      const { counts } = schedule;
      if (job.state !== IDLE) {
        counts[job.state] = (counts[job.state] as number) - 1;
      } else if (stage.length++ === 0) {
        stage.first = stage.last = job;
      } else {
        stage.last = (stage.last as Job).next = job;
      }
      counts[state] = (counts[state] as number) + 1;
      job.state = state;
      if (schedule.isRunning) {
        return; // `#notifyOuter` wakes the outer job at the end of the pass.
      }
      job = schedule.outer;
      if (job === undefined) {
        schedule.onWake?.();
      }
    }
  }

  /** Requests a run in the next pass, which follows within 1 ms. Use it to wait for work that sends no signal. */
  poll(): void {
    this.wake(POLLING);
  }

  /**
   * Requests a run at this time. Only the earliest time is kept, so call this method again in each run. On a hot path,
   * compare with `deadlineNs` first, because passing a large number can allocate.
   *
   * @param slackNs how late the run may be. Timers with the same slack are coalesced.
   */
  wakeAt(deadlineNs: number, slackNs = 0): void {
    const { schedule } = this;
    const canCoalesce = slackNs > 0 && schedule.watches?.isWoken === true;
    const phaseNs = canCoalesce ? schedule.watches.timerPhaseNs : 0;
    const timerNs = canCoalesce ? Math.ceil((deadlineNs + phaseNs) / slackNs) * slackNs - phaseNs : deadlineNs;
    this.deadlineNs = Math.min(this.deadlineNs, deadlineNs);
    if (timerNs < this.timerNs && this.state !== CLOSED) {
      this.timerNs = timerNs;
      schedule.setTimer(this);
    }
  }

  /**
   * Makes the signals of a wait queue wake this job. While the wait queue can't be armed, the job polls instead, unless
   * the watch is `optional`.
   *
   * @cold
   */
  watch(waitQueue: WaitQueue, kind: WatchKind = 'persistent'): Watch {
    return new JobWatch(this, waitQueue, kind);
  }

  /** Stops the job, and closes the watches. Idempotent. @cold */
  close(): void {
    for (const watch of this.watches) {
      watch.close();
    }
    this.schedule.remove(this);
  }
}

class JobWatch implements Watch {
  shouldArm = false;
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
      this.requestArm();
    }
  }

  requestArm(): void {
    if (!this.shouldArm && this.#job !== undefined) {
      this.shouldArm = true;
      this.#job.hasUnarmedQueue = true;
      if (this.#job.isWatching) {
        this.#job.wake();
      }
    }
  }

  fire(): void {
    if (this.isArmed && this.#job !== undefined) {
      this.isArmed = false;
      this.shouldArm = this.kind !== 'on-demand';
      this.#job.hasUnarmedQueue = true;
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
  /** A callback that the runner sets. It is called when a job needs to run before the runner's idle time ends. */
  onWake: (() => void) | undefined = undefined;
  /** The runner sets this after a long park, so that the park is not measured as part of a duty cycle. */
  hasParked = true;
  /** The number of lost wake-ups: runs in which a job found work, although only the periodic sweep had woken it. */
  missedWakeUpCount = 0;
  /**
   * The job of an outer schedule that runs this schedule. This field, `isRunning` and `counts` are public only for the
   * class `Job`. `counts` holds the number of jobs in each state.
   */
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
   * A binary heap of the jobs that have a timer. Only the first `#timerCount` elements are valid. The array is never
   * shortened, because growing it again would allocate.
   */
  readonly #timerHeap: Job[] = [];
  #timerCount = 0;
  #runningJob: Job | undefined = undefined;
  #nextStageIndex = 0;
  #simulatedLag: Lag | undefined = undefined;
  #lastCycleDurationNs = 0;
  #nextProbeNs = Number.NEGATIVE_INFINITY;
  #nextSweepNs = Number.NEGATIVE_INFINITY;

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
    if (options.startsIdle !== true) {
      job.wake();
    }
    return job;
  }

  /**
   * Whether any job is runnable or polling. This getter, `nextDeadlineNs` and `nextSweepNs` are for a runner that
   * reuses one timer across passes.
   */
  get isDue(): boolean {
    const { counts } = this;
    return counts[RUNNABLE] !== 0 || counts[UNSIGNALLED] !== 0 || counts[POLLING] !== 0;
  }

  get nextDeadlineNs(): number {
    return this.#timerCount === 0 ? NEVER : (this.#timerHeap[0] as Job).timerNs;
  }

  get nextSweepNs(): number {
    return this.#nextSweepNs;
  }

  /**
   * Rounds an interval that starts in this pass by at most `slackNs`, so that it ends at a multiple of twice the slack.
   * This coalesces the timers of periodic jobs, which then wake the thread half as often as with `wakeAt` alone. In a
   * polling thread, the interval is returned unchanged.
   */
  alignedIntervalNs(intervalNs: number, slackNs: number): number {
    const periodNs = 2 * slackNs;
    if (this.watches?.isWoken !== true || slackNs < NS_PER_MS || intervalNs < periodNs) {
      return intervalNs;
    }
    const startNs = this.#now.ns + this.watches.timerPhaseNs;
    return Math.floor(Math.round((startNs + intervalNs) / periodNs) * periodNs - startNs) - ALIGNMENT_MARGIN_NS;
  }

  /**
   * Lets a simulation preempt this agent between two stages of a pass, as an operating system preempts a thread
   * (docs/internals/testing.md#simulation). Call this method for each agent that can have a dedicated thread. The call
   * has no effect on a real platform.
   *
   * @cold
   */
  enableSimulatedPreemption(threads: Pick<Threads, 'newLag'>): void {
    this.#simulatedLag = threads.newLag?.();
  }

  /** Runs one pass. @returns the sum of the work counts. */
  doWork(): number {
    const { watches, outer } = this;
    const now = this.#now;
    const isNested = outer !== undefined && outer.schedule.#runningJob === outer;
    if (isNested) {
      now.ns = outer.schedule.#now.ns;
      this.#lastCycleDurationNs = outer.schedule.#lastCycleDurationNs;
      this.isRunning = true;
    } else {
      this.#startPass();
    }
    if (this.#tracker !== undefined && this.#lastCycleDurationNs > this.#tracker.reportThresholdNs) {
      this.#tracker.reportMeasurement(this.#lastCycleDurationNs);
    }
    while (this.#timerCount > 0 && (this.#timerHeap[0] as Job).timerNs <= now.ns) {
      const job = this.#timerHeap[0] as Job;
      this.#clearTimer(job);
      job.wake();
    }
    const stages = this.#stages;
    let workCount = 0;
    try {
      while (this.#nextStageIndex < stages.length) {
        const stage = stages[this.#nextStageIndex++] as Stage;
        if (watches !== undefined && ((watches.sleeper.words[watches.sleeper.stateIndex] as number) & ~ASLEEP) !== 0) {
          watches.sleeper.takeSignals();
        }
        // The sockets are scanned once per pass. If the first stage has jobs to run, the scan comes after those jobs,
        // so that the scan's system call does not delay the jobs.
        if (watches?.needsSocketScan === true && stage.length === 0 && !isNested) {
          watches.needsSocketScan = false;
          watches.scanSockets?.();
        }
        if (stage.length > 0) {
          if (this.#simulatedLag !== undefined && this.counts[RUNNABLE] !== 0 && this.#simulatedLag.isStopped()) {
            this.#nextStageIndex--; // the next call continues with this stage
            return workCount + 1; // adds 1, so that no caller thinks that the agent is idle
          }
          workCount += this.#runJobs(stage);
          if (watches?.needsSocketScan === true) {
            watches.needsSocketScan = false;
            watches.scanSockets?.();
          }
        }
      }
      this.#nextStageIndex = 0;
    } finally {
      this.isRunning = false;
      this.#runningJob = undefined;
      if (this.outer !== undefined) {
        this.#notifyOuter(this.outer);
      }
    }
    return workCount;
  }

  /** How long to idle after a pass. @returns the ns until the next deadline, at most 1 s, or an `IDLE_` constant. */
  idleTimeNs(): number {
    const { counts } = this;
    if (counts[RUNNABLE] !== 0) {
      return IDLE_RUNNABLE;
    }
    if (counts[UNSIGNALLED] !== 0 || counts[POLLING] !== 0) {
      return counts[UNSIGNALLED] === 0 ? IDLE_POLLING : IDLE_UNSIGNALLED;
    }
    const nowNs = this.#platform.clock.nanoTime();
    const idleTimeNs = this.#timerCount === 0 ? NEVER : (this.#timerHeap[0] as Job).timerNs - nowNs;
    this.#lastCycleDurationNs = nowNs - this.#now.ns;
    return idleTimeNs > 0
      ? Math.ceil(Math.min(idleTimeNs, this.watches?.probe?.intervalNs ?? MAX_IDLE_NS, MAX_IDLE_NS)) | 0
      : IDLE_RUNNABLE;
  }

  /**
   * Checks whether the runner may stay idle. The runner calls this method after an idle period that no wake-up
   * interrupted.
   *
   * @returns how much longer the runner may idle without a pass, in ns; 0 if a pass is needed now.
   */
  extendIdle(): number {
    const probe = this.watches?.probe;
    if (probe === undefined || probe.check()) {
      return 0;
    }
    const idleTimeNs =
      this.#timerCount === 0 ? NEVER : (this.#timerHeap[0] as Job).timerNs - this.#platform.clock.nanoTime();
    return Math.ceil(Math.max(Math.min(idleTimeNs, probe.intervalNs, MAX_IDLE_NS), 0)) | 0;
  }

  /** Adds a job to the timer heap, or moves it there. A job calls this when its `timerNs` has become earlier. */
  setTimer(job: Job): void {
    this.#insertTimer(job, job.timerIndex < 0 ? this.#timerCount++ : job.timerIndex);
    if (job.timerIndex === 0 && !this.isRunning) {
      if (this.outer === undefined) {
        this.onWake?.();
      } else {
        this.outer.wakeAt(job.timerNs);
      }
    }
  }

  /** Removes a job that is closing. The job stays in the list of its stage until the next pass. @cold */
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

  /** Starts a pass that is not nested in the pass of an outer schedule. */
  #startPass(): void {
    const nowNs = this.#platform.clock.nanoTime();
    if (!this.hasParked) {
      this.#lastCycleDurationNs = nowNs - this.#now.ns;
    }
    this.hasParked = this.outer !== undefined;
    this.#now.ns = nowNs;
    this.isRunning = true;
    if (nowNs >= this.#nextSweepNs) {
      this.#onSweepTime();
    }
    const { watches } = this;
    if (watches?.isWoken === true) {
      watches.needsSocketScan = true;
      if (watches.probe !== undefined && nowNs >= this.#nextProbeNs) {
        // Allow the next `probe.check()` after only half its interval, because event loop timers can fire early.
        this.#nextProbeNs = nowNs + watches.probe.intervalNs / 2;
        watches.probe.check();
      }
    }
  }

  /** After a pass of an inner schedule, reports its most urgent job state and next deadline to the outer job. */
  #notifyOuter(outer: Job): void {
    const { counts } = this;
    let state = RUNNABLE;
    while (state > IDLE && counts[state] === 0) {
      state--;
    }
    if (state > IDLE) {
      outer.wake(state);
    }
    if (this.#timerCount > 0 && (this.#timerHeap[0] as Job).timerNs < outer.timerNs) {
      outer.wakeAt((this.#timerHeap[0] as Job).timerNs);
    }
  }

  /** Runs the jobs that are now queued in the stage. Then rotates the queue, so that they take turns to run first. */
  #runJobs(stage: Stage): number {
    const { counts, watches, now } = this;
    const { first } = stage;
    let total = 0;
    for (let remaining = stage.length; remaining > 0 && stage.length > 0; remaining--) {
      const job = stage.first as Job;
      stage.first = job.next;
      stage.length--;
      job.next = undefined;
      if (job.state === CLOSED) {
        continue;
      }
      counts[job.state] = (counts[job.state] as number) - 1;
      job.state = IDLE;
      const isUnsignalled =
        job.hasUnarmedQueue && job.isWatching && (watches?.isArming !== true || !this.#arm(job, watches));
      let workCount = 0;
      this.#runningJob = job;
      try {
        workCount = job.work.doWork(now);
      } catch (error) {
        this.#onFailed(job, error);
      }
      total += workCount;
      if (job.isWokenBySweep) {
        job.isWokenBySweep = false;
        this.missedWakeUpCount += workCount > 0 ? 1 : 0;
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

  /** Arms the wait queues of a job. @returns whether all new work of the job will be signalled. */
  #arm(job: Job, { sleeper }: WatchSet): boolean {
    job.hasUnarmedQueue = false;
    for (let i = 0; i < job.watches.length; i++) {
      const watch = job.watches[i] as JobWatch;
      if (watch.shouldArm && !watch.isArmed) {
        if (watch.slot < 0) {
          watch.slot = sleeper.slotIn(watch.waitQueue.file);
        }
        const epoch = watch.slot < 0 ? -1 : watch.waitQueue.arm(watch.slot);
        watch.isArmed = epoch >= 0;
        job.hasUnarmedQueue ||= epoch < 0 && watch.kind !== 'optional';
        if (epoch >= 0 && epoch !== watch.epoch) {
          watch.epoch = epoch;
          this.#scheduleRecheck(job);
        }
      }
    }
    return !job.hasUnarmedQueue;
  }

  /**
   * Schedules one more run of the job after a short delay. A producer may have published a message without a memory
   * fence, and that message may not be visible yet. See `WaitQueue`.
   */
  #scheduleRecheck(job: Job): void {
    job.wakeAt(this.#platform.clock.nanoTime() + MAX_WRITE_VISIBILITY_NS, NS_PER_MS);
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
    this.#nextSweepNs = this.#now.ns + intervalMs * (this.watches?.sleeper.fallbackIntervalFactor ?? 1) * NS_PER_MS;
    this.#sweep();
  }

  /** Wakes all jobs and re-arms their wait queues, so that a lost wake-up only delays work. @cold */
  #sweep(): void {
    for (const job of this.#jobs) {
      const isWokenBySweep = job.state === IDLE && job.inner === undefined && job.deadlineNs > this.#now.ns;
      job.hasUnarmedQueue = job.watches.length > 0;
      for (const watch of job.watches) {
        watch.isArmed = false;
      }
      job.wake();
      job.isWokenBySweep = isWokenBySweep;
      if (job.inner !== undefined) {
        job.inner.#now.ns = this.#now.ns;
        job.inner.#sweep();
      }
    }
  }

  #clearTimer(job: Job): void {
    const last = this.#timerHeap[--this.#timerCount] as Job;
    if (last !== job) {
      this.#insertTimer(last, job.timerIndex);
    }
    job.timerIndex = -1;
    job.timerNs = NEVER;
    job.deadlineNs = NEVER;
  }

  /** Inserts a job into the timer heap at the vacant slot `freeIndex`, and sifts it up or down. */
  #insertTimer(job: Job, freeIndex: number): void {
    const timers = this.#timerHeap;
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
