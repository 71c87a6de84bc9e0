// SPDX-License-Identifier: Apache-2.0
/**
 * Runs the `Schedule` of one client on the event loop, one pass in a turn (ADR 211). It needs one wake pipe, one
 * immediate and one timer, however much is awaited. The schedule has two stages:
 *
 *     a wait queue is signalled ─▶ the job of its `WakeSource` ─▶ the job of each `Waiter` that sleeps on this source
 */
import {
  DeadlineTimer,
  type Job,
  NS_PER_MS,
  type Platform,
  Schedule,
  Sleeper,
  Turns,
  type WaitQueue,
  type WakeFile,
  type Watch,
  type WatchKind,
  WatchSet,
} from '@aeron/core/internal';

const SOURCE_STAGE = 0;
export const WAITER_STAGE = 1;

export type WaitPlatform = Pick<Platform, 'clock' | 'scheduler'> & Partial<Pick<Platform, 'wakePipes'>>;

export class WaitSchedule {
  readonly platform: WaitPlatform;
  /** Undefined if the driver wakes nobody. */
  readonly file: WakeFile | undefined;
  readonly schedule: Schedule;
  /** Any event of the driver, any image, and the window of any publication that has refused an offer. */
  readonly anything: WakeSource;
  readonly turns: Turns;
  readonly #sleeper = new Sleeper();
  readonly #watches = new WatchSet(this.#sleeper);
  /** For each watch of the agent that runs the client: what moves it to the job that it belongs to now. */
  readonly #agentRoutes = new Set<(changed: WakeSource) => void>();
  readonly #timer: DeadlineTimer;
  /** The immediate that runs the next pass. */
  #turn: unknown;
  #isTurnHeld = false;
  /** Whether a job has asked during this pass that the next one keep the process alive. */
  #wantsHeldTurn = false;
  /** The number of sleeping waiters that keep the process alive. */
  #holdCount = 0;
  #isWakePipeHeld = false;
  #isStarted = false;
  #isInPass = false;
  #hasYielded = false;
  /** Whether a listener of the application has cut the last pass short. */
  #hasThrown = false;

  constructor(platform: WaitPlatform, file?: WakeFile) {
    const { clock, wakePipes } = platform;
    this.platform = platform;
    this.file = file;
    this.turns = new Turns(platform);
    this.#watches.isArming = true;
    this.schedule = new Schedule({ clock, wakePipes, watches: this.#watches });
    this.schedule.onWake = () => this.#planNextPass();
    this.#timer = new DeadlineTimer(platform, () => this.#runPass());
    this.anything = new WakeSource(this);
  }

  /** Claims the wake pipe on first use. */
  get canBeWoken(): boolean {
    if (!this.#isStarted) {
      this.#start();
    }
    return this.#sleeper.wakePipe !== undefined;
  }

  /** Makes a wait queue wake those who sleep on `source` or on `anything`, and the agent that runs the client. */
  watch(waitQueue: WaitQueue, kind: WatchKind, source?: WakeSource): Watch {
    const own = source?.watch(waitQueue, kind);
    const common = this.anything.watch(waitQueue, kind);
    const ofAgent = this.#watchForAgent(waitQueue, kind, source);
    return {
      want: () => {
        own?.want();
        common.want();
        ofAgent.want();
      },
      close: () => {
        own?.close();
        common.close();
        ofAgent.close();
      },
    };
  }

  /** For a source whose `agentJob` has changed. */
  reroute(changed: WakeSource): void {
    for (const route of this.#agentRoutes) {
      route(changed);
    }
  }

  /**
   * Makes a job due.
   *
   * @param keepAlive whether the process stays alive for its visit. If not, the visit can be a millisecond late.
   */
  visitSoon(job: Job, keepAlive: boolean): void {
    if (this.#isInPass) {
      this.#wantsHeldTurn ||= keepAlive;
    } else {
      this.#requestTurn(keepAlive);
    }
    job.wake();
  }

  /** Makes a job due with the timer that fires after this many whole milliseconds. */
  visitAfter(job: Job, delayMs: number): void {
    // A timer can fire early. With the exact time, the job would then wait for one more timer.
    job.wakeAt(this.platform.clock.nanoTime() + (delayMs - 0.5) * NS_PER_MS);
  }

  /** Closes a job, and takes back the callbacks of the event loop that no other job needs. */
  remove(job: Job): void {
    job.close();
    if (!this.schedule.isDue) {
      this.#cancelTurn();
    }
    if (this.#nextDeadlineNs === Number.POSITIVE_INFINITY) {
      this.#timer.clear();
    }
    this.#planNextPass();
  }

  /** Offers the core to other threads, once in a pass. Otherwise 100 spinning loops would give it away 100 times. */
  yieldCore(): void {
    if (!this.#hasYielded) {
      this.#hasYielded = true;
      this.platform.wakePipes?.yieldCore();
    }
  }

  /** Counts the sleeping waiters that keep the process alive. */
  hold(change: 1 | -1): void {
    this.#holdCount += change;
    this.#planNextPass();
  }

  /** Releases the wake pipe. Whoever still waits, polls from now on. */
  close(): void {
    this.#watches.isArming = false; // the memory of the wait queues is about to be unmapped
    this.#sleeper.fireAll();
    this.#sleeper.close();
    this.anything.notify();
    this.#timer.clear();
    this.#planNextPass();
    this.file?.close();
  }

  #watchForAgent(waitQueue: WaitQueue, kind: WatchKind, source?: WakeSource): Watch {
    const add = (): Watch | undefined => (source?.agentJob ?? this.anything.agentJob)?.watch(waitQueue, kind);
    let watch = add();
    const route = (changed: WakeSource): void => {
      if (changed === source || (changed === this.anything && source?.agentJob === undefined)) {
        watch?.close();
        watch = add();
        watch?.want();
      }
    };
    this.#agentRoutes.add(route);
    return {
      want: () => watch?.want(),
      close: () => {
        watch?.close();
        this.#agentRoutes.delete(route);
      },
    };
  }

  #start(): void {
    this.#isStarted = true;
    if (this.#sleeper.slotIn(this.file) >= 0) {
      this.#sleeper.listen(() => this.#runPass());
      this.#requestTurn(true);
      this.#planNextPass();
    }
  }

  /** Without a wake pipe all waiters poll, so they need no sweep. */
  get #nextDeadlineNs(): number {
    const { nextDeadlineNs, nextSweepNs } = this.schedule;
    return this.#sleeper.wakePipe === undefined ? nextDeadlineNs : Math.min(nextDeadlineNs, nextSweepNs);
  }

  #runPass(): void {
    this.#hasYielded = false;
    // The pass after an exception only completes the one that was cut short, so the jobs that are due may need one
    // more.
    this.#wantsHeldTurn = this.#hasThrown;
    this.#hasThrown = true;
    this.#isInPass = true;
    try {
      this.#sleeper.takeSignals();
      this.schedule.doWork();
      this.#hasThrown = false;
    } finally {
      // Jobs are left over if a listener of the application has thrown.
      this.#isInPass = false;
      if ((this.#wantsHeldTurn || this.#hasThrown) && this.schedule.isDue) {
        this.#requestTurn(true);
      }
      this.#planNextPass();
    }
  }

  /**
   * Afterwards either a pass follows at once, or the next signal wakes this thread and the timer covers the next
   * deadline.
   */
  #planNextPass(): void {
    if (this.#isInPass) {
      return;
    }
    const { wakePipe } = this.#sleeper;
    const isHeld = this.#holdCount > 0;
    if (isHeld !== this.#isWakePipeHeld && wakePipe !== undefined) {
      this.#isWakePipeHeld = isHeld;
      wakePipe.holdProcess(isHeld);
    }
    if (this.#isTurnHeld) {
      return;
    }
    if (!this.#sleeper.fallAsleep()) {
      this.#requestTurn(true);
    } else if (this.schedule.isDue) {
      this.#requestTurn(isHeld);
    } else {
      this.#timer.cover(this.#nextDeadlineNs, isHeld && wakePipe === undefined);
    }
  }

  #requestTurn(keepAlive: boolean): void {
    if (this.#turn === undefined || (keepAlive && !this.#isTurnHeld)) {
      this.#cancelTurn();
      this.#isTurnHeld = keepAlive;
      this.#turn = this.platform.scheduler.soon(this.#onTurn, keepAlive);
    }
  }

  #cancelTurn(): void {
    if (this.#turn !== undefined) {
      this.platform.scheduler.cancel(this.#turn);
      this.#turn = undefined;
      this.#isTurnHeld = false;
    }
  }

  readonly #onTurn = (): void => {
    this.#turn = undefined;
    this.#isTurnHeld = false;
    this.#runPass();
  };
}

interface Sleeping {
  wake(): void;
}

/**
 * What a `Waiter` can sleep on: a subscription, the window of a publication, or anything of a client. Its wait queues
 * belong to one job. They are armed only for a waiter that sleeps, so a producer pays nothing for a consumer that is
 * busy or polls by itself.
 */
export class WakeSource {
  readonly waits: WaitSchedule;
  /** See `wakes`. */
  agentJob: Job | undefined = undefined;
  /** Changes with each `notify`. A waiter may sleep only if it has polled since the last change. */
  version = 0;
  /** Whether one of its producers wakes nobody, as of the last attempt to arm the wait queues. */
  hasSilentProducer = false;
  readonly #sleeping: Sleeping[] = [];
  /** Exists while the source has wait queues. */
  #job: Job | undefined;

  constructor(waits: WaitSchedule) {
    this.waits = waits;
  }

  /** Makes a wait queue wake only those who sleep on this source. */
  watch(waitQueue: WaitQueue, kind: WatchKind = 'standing'): Watch {
    const job = this.#job ?? this.#addJob();
    const watch = job.watch(waitQueue, kind);
    return {
      want: () => watch.want(),
      close: () => {
        watch.close();
        if (job === this.#job && job.watches.length === 0) {
          this.#job = undefined;
          this.hasSilentProducer = false;
          this.waits.remove(job);
          this.notify(); // a waiter may have relied on a visit of this job
        }
      },
    };
  }

  /**
   * For an agent that runs the client: makes the wait queues of this source wake a job of the agent. The job of
   * `WaitSchedule.anything` gets the events of the driver, and the wait queues of all sources without such a job.
   */
  wakes(job: Job | undefined): void {
    this.agentJob = job;
    job?.wake();
    this.waits.reroute(this);
  }

  /**
   * Makes sure that `notify` follows any new work. If a wait queue is not armed, the next pass arms it and notifies.
   *
   * @param pollIntervalMs when to notify if a producer wakes nobody.
   */
  expectSignal(pollIntervalMs: number): void {
    const job = this.#job;
    if (job === undefined) {
      return;
    }
    job.isWatching = true;
    if (this.hasSilentProducer) {
      this.waits.visitAfter(job, pollIntervalMs);
    } else if (job.hasUnarmed) {
      this.waits.visitSoon(job, true);
    }
  }

  /** Wakes `waiter` with the next `notify`. */
  add(waiter: Sleeping): void {
    this.#sleeping.push(waiter);
  }

  remove(waiter: Sleeping): void {
    const sleeping = this.#sleeping;
    const index = sleeping.lastIndexOf(waiter);
    if (index >= 0) {
      // `copyWithin` is many times slower, which matters when hundreds of clients wait.
      for (let i = index + 1; i < sleeping.length; i++) {
        sleeping[i - 1] = sleeping[i] as Sleeping;
      }
      sleeping.pop();
    }
  }

  /** Call it after a change that no wait queue announces, such as a new image. */
  notify(): void {
    this.agentJob?.wake();
    this.#wakeSleeping();
  }

  #wakeSleeping(): void {
    this.version = (this.version + 1) & 0x3fffffff;
    // Each waiter removes itself.
    for (let i = this.#sleeping.length - 1; i >= 0; i--) {
      this.#sleeping[i]?.wake();
    }
  }

  #addJob(): Job {
    const doWork = (): number => {
      if (job.isWatching) {
        job.isWatching = false;
        this.hasSilentProducer = job.hasUnarmed;
      }
      this.#wakeSleeping();
      return 0;
    };
    const job = this.waits.schedule.add({ doWork }, { stage: SOURCE_STAGE, startsResting: true });
    // Arming claims the wake pipe. `canBeWoken` comes first, so that somebody listens to it.
    job.isWatching = this.#sleeping.length > 0 && this.waits.canBeWoken;
    this.#job = job;
    return job;
  }
}
