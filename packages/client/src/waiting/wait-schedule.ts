// SPDX-License-Identifier: Apache-2.0
/**
 * Runs the `Schedule` of one client with one pass in each turn of the event loop
 * (docs/internals/transport.md#waiting-in-a-client). It needs one wake pipe, one immediate and one timer, however much
 * is awaited. The schedule has two stages:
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
  /**
   * The wake source for everything in this client. It is notified by each event of the driver, by new data in any
   * image, and by a new limit for any publication that has refused an offer.
   */
  readonly anything: WakeSource;
  readonly turns: Turns;
  readonly #sleeper = new Sleeper();
  readonly #watches = new WatchSet(this.#sleeper);
  /**
   * One function for each watch that the client's agent has on a wait queue. After the `agentJob` of a source has
   * changed, the function moves its watch to the job that must be woken now.
   */
  readonly #agentRoutes = new Set<(changed: WakeSource) => void>();
  readonly #timer: DeadlineTimer;
  /** The handle of the immediate (as in `setImmediate`) that runs the next pass. */
  #turn: unknown;
  #isTurnHeld = false;
  /** Whether a job has asked, during this pass, that the process stay alive for the next pass. */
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

  /** Whether other threads can wake this client. The first use claims the wake pipe. */
  get canBeWoken(): boolean {
    if (!this.#isStarted) {
      this.#start();
    }
    return this.#sleeper.wakePipe !== undefined;
  }

  /**
   * Watches a wait queue. Its signals wake the waiters that sleep on `source` or on `anything`, and the agent that runs
   * the client.
   */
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

  /** Moves the agent's watches to the right job. Call it when the `agentJob` of a source has changed. */
  reroute(changed: WakeSource): void {
    for (const route of this.#agentRoutes) {
      route(changed);
    }
  }

  /**
   * Makes a job due.
   *
   * @param keepAlive whether the process stays alive until the job has run. If not, the job can run a millisecond late.
   */
  visitSoon(job: Job, keepAlive: boolean): void {
    if (this.#isInPass) {
      this.#wantsHeldTurn ||= keepAlive;
    } else {
      this.#requestTurn(keepAlive);
    }
    job.wake();
  }

  /** Makes a job due after `delayMs`, which is a whole number of milliseconds. */
  visitAfter(job: Job, delayMs: number): void {
    // Subtract half a millisecond, because a timer can fire early. With the exact time, the job would then have to wait
    // for a second timer.
    job.wakeAt(this.platform.clock.nanoTime() + (delayMs - 0.5) * NS_PER_MS);
  }

  /** Closes a job, and cancels the immediate and the timer if no other job needs them. */
  remove(job: Job): void {
    job.close();
    if (!this.schedule.isDue) {
      this.#cancelTurn();
    }
    if (this.#nextDeadlineNs() === Number.POSITIVE_INFINITY) {
      this.#timer.clear();
    }
    this.#planNextPass();
  }

  /**
   * Offers the CPU core to other threads, at most once per pass. Otherwise 100 spinning loops would yield the core 100
   * times.
   */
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

  /** Releases the wake pipe. The remaining waiters poll from now on. */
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

  /**
   * The time of the next pass if nothing signals. The sweep, which finds lost wake-ups, counts only if there is a wake
   * pipe. Without a wake pipe, all waiters poll, so no wake-up can be lost.
   */
  #nextDeadlineNs(): number {
    const { nextDeadlineNs, nextSweepNs } = this.schedule;
    return this.#sleeper.wakePipe === undefined ? nextDeadlineNs : Math.min(nextDeadlineNs, nextSweepNs);
  }

  #runPass(): void {
    this.#hasYielded = false;
    // A pass after an exception only completes the pass that was cut short. Jobs that are due may need a further pass,
    // so keep the process alive for that.
    this.#wantsHeldTurn = this.#hasThrown;
    this.#hasThrown = true;
    this.#isInPass = true;
    try {
      this.#sleeper.takeSignals();
      this.schedule.doWork();
      this.#hasThrown = false;
    } finally {
      // If a listener of the application has thrown, some jobs have not run. Another turn is requested for them below.
      this.#isInPass = false;
      if ((this.#wantsHeldTurn || this.#hasThrown) && this.schedule.isDue) {
        this.#requestTurn(true);
      }
      this.#planNextPass();
    }
  }

  /**
   * Arranges the next pass. Either that pass follows at once, or the thread sleeps until the next signal, with the
   * timer set for the next deadline.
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
      this.#timer.cover(this.#nextDeadlineNs(), isHeld && wakePipe === undefined);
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
 * Something that a `Waiter` can sleep on: a subscription, the window of a publication, or all events of a client. The
 * source's wait queues belong to one job. They are armed only while a waiter sleeps, so a producer pays nothing for a
 * consumer that is busy or polls by itself.
 */
export class WakeSource {
  readonly waits: WaitSchedule;
  /** See `wakes`. */
  agentJob: Job | undefined = undefined;
  /** Changes with each `notify`. A waiter may sleep only if it has polled since the last change. */
  version = 0;
  /** Whether the source has a producer that sends no wake-ups. It is updated at each attempt to arm the wait queues. */
  hasSilentProducer = false;
  readonly #sleeping: Sleeping[] = [];
  /** Exists while the source has wait queues. */
  #job: Job | undefined;

  constructor(waits: WaitSchedule) {
    this.waits = waits;
  }

  /** Watches a wait queue. Its signals wake only the waiters that sleep on this source. */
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
          this.notify(); // A sleeping waiter may have relied on the removed job to wake it.
        }
      },
    };
  }

  /**
   * Makes the wait queues of this source wake `job`, which belongs to the agent that runs the client. The job that is
   * set for `WaitSchedule.anything` is woken by the driver's events, and by the wait queues of all sources that have no
   * job of their own.
   */
  wakes(job: Job | undefined): void {
    this.agentJob = job;
    job?.wake();
    this.waits.reroute(this);
  }

  /**
   * Makes sure that the source is notified of any new work. If a wait queue is not armed, the next pass arms it, and
   * notifies the source.
   *
   * @param pollIntervalMs if a producer sends no wake-ups, the source is notified after this time instead.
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

  /**
   * Wakes the sleeping waiters and the agent's job. Call it after a change that no wait queue announces, such as a new
   * image.
   */
  notify(): void {
    this.agentJob?.wake();
    this.#wakeSleeping();
  }

  #wakeSleeping(): void {
    this.version = (this.version + 1) & 0x3fffffff;
    // Iterate backwards, because each waiter removes itself from the list.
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
    // Read `canBeWoken` before arming. Arming would claim the wake pipe too, but only `canBeWoken` also starts
    // listening to it.
    job.isWatching = this.#sleeping.length > 0 && this.waits.canBeWoken;
    this.#job = job;
    return job;
  }
}
