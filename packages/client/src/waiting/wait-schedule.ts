// SPDX-License-Identifier: Apache-2.0
/**
 * Runs the `Schedule` of one client with one pass over its due jobs per event loop iteration
 * (docs/internals/transport.md#waiting-in-a-client). The client needs only one wake pipe, one immediate and one timer,
 * regardless of the number of waiters. The schedule has two stages:
 *
 *     a wait queue is signalled ─▶ the job of its `WakeSource` ─▶ the job of each `Waiter` that sleeps on this source
 */
import {
  DeadlineTimer,
  EventLoopYielder,
  type Job,
  NS_PER_MS,
  type Platform,
  Schedule,
  Sleeper,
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
  /** The shared file through which the driver and its clients wake each other. Undefined without driver wake-ups. */
  readonly file: WakeFile | undefined;
  readonly schedule: Schedule;
  /** Notified on every event of this client: a driver event, new data in an image, or the end of back pressure. */
  readonly anyEventSource: WakeSource;
  readonly yielder: EventLoopYielder;
  readonly #sleeper = new Sleeper();
  readonly #watches = new WatchSet(this.#sleeper);
  /** One callback for each watch that wakes the agent. It moves the watch to the new job when `agentJob` changes. */
  readonly #agentWatchUpdaters = new Set<(changedSource: WakeSource) => void>();
  readonly #timer: DeadlineTimer;
  /** The `setImmediate` handle of the next pass. */
  #immediate: unknown;
  #isImmediateRefed = false;
  /** Whether a job in this pass requested that the process stay alive until the next pass. */
  #shouldRefNextImmediate = false;
  /** The number of sleeping waiters that keep the process alive. */
  #keepAliveCount = 0;
  #isWakePipeRefed = false;
  #isStarted = false;
  #isInPass = false;
  #hasYieldedCpuInPass = false;
  /** Whether an application listener threw and interrupted the last pass. */
  #hasLastPassThrown = false;

  constructor(platform: WaitPlatform, file?: WakeFile) {
    const { clock, wakePipes } = platform;
    this.platform = platform;
    this.file = file;
    this.yielder = new EventLoopYielder(platform);
    this.#watches.isArming = true;
    this.schedule = new Schedule({ clock, wakePipes, watches: this.#watches });
    this.schedule.onWake = () => this.#scheduleNextPass();
    this.#timer = new DeadlineTimer(platform, () => this.#runPass());
    this.anyEventSource = new WakeSource(this);
  }

  /** Whether other threads can wake this client. The first access claims a wake pipe. */
  get canBeWoken(): boolean {
    if (!this.#isStarted) {
      this.#startWakePipe();
    }
    return this.#sleeper.wakePipe !== undefined;
  }

  /** A signal on the queue wakes the client's agent, and the waiters that sleep on `source` or `anyEventSource`. */
  watch(waitQueue: WaitQueue, kind: WatchKind, source?: WakeSource): Watch {
    const sourceWatch = source?.watch(waitQueue, kind);
    const anyEventWatch = this.anyEventSource.watch(waitQueue, kind);
    const agentWatch = this.#watchForAgent(waitQueue, kind, source);
    return {
      requestArm: () => {
        sourceWatch?.requestArm();
        anyEventWatch.requestArm();
        agentWatch.requestArm();
      },
      close: () => {
        sourceWatch?.close();
        anyEventWatch.close();
        agentWatch.close();
      },
    };
  }

  /** Moves the agent's watches to the source's new `agentJob`. Call it when that job has changed. */
  updateAgentWatches(changedSource: WakeSource): void {
    for (const updateWatch of this.#agentWatchUpdaters) {
      updateWatch(changedSource);
    }
  }

  /**
   * Schedules a job for the next pass.
   *
   * @param keepAlive whether the process stays alive until the job has run. If not, the job can run a millisecond late.
   */
  scheduleNow(job: Job, keepAlive: boolean): void {
    if (this.#isInPass) {
      this.#shouldRefNextImmediate ||= keepAlive;
    } else {
      this.#requestImmediate(keepAlive);
    }
    job.wake();
  }

  /** Schedules a job to run after `delayMs`, which must be an integer. */
  scheduleAfter(job: Job, delayMs: number): void {
    // Subtract 0.5 ms, because a timer can fire early, and the job would then have to wait for a second timer.
    job.wakeAt(this.platform.clock.nanoTime() + (delayMs - 0.5) * NS_PER_MS);
  }

  /** Closes a job, and cancels the pending `setImmediate` and timer if no other job needs them. */
  remove(job: Job): void {
    job.close();
    if (!this.schedule.isDue) {
      this.#cancelImmediate();
    }
    if (this.#nextDeadlineNs() === Number.POSITIVE_INFINITY) {
      this.#timer.clear();
    }
    this.#scheduleNextPass();
  }

  /** Yields the CPU to other threads, at most once per pass, even if many waiters are spinning. */
  yieldCpu(): void {
    if (!this.#hasYieldedCpuInPass) {
      this.#hasYieldedCpuInPass = true;
      this.platform.wakePipes?.yieldCpu();
    }
  }

  /** Adjusts the count of sleeping waiters that keep the process alive. */
  adjustKeepAlive(change: 1 | -1): void {
    this.#keepAliveCount += change;
    this.#scheduleNextPass();
  }

  /** Releases the wake pipe. The remaining waiters poll from now on. */
  close(): void {
    this.#watches.isArming = false; // the memory of the wait queues is about to be unmapped
    this.#sleeper.fireAll();
    this.#sleeper.close();
    this.anyEventSource.notify();
    this.#timer.clear();
    this.#scheduleNextPass();
    this.file?.close();
  }

  #watchForAgent(waitQueue: WaitQueue, kind: WatchKind, source?: WakeSource): Watch {
    const add = (): Watch | undefined => (source?.agentJob ?? this.anyEventSource.agentJob)?.watch(waitQueue, kind);
    let watch = add();
    const updateWatch = (changedSource: WakeSource): void => {
      if (changedSource === source || (changedSource === this.anyEventSource && source?.agentJob === undefined)) {
        watch?.close();
        watch = add();
        watch?.requestArm();
      }
    };
    this.#agentWatchUpdaters.add(updateWatch);
    return {
      requestArm: () => watch?.requestArm(),
      close: () => {
        watch?.close();
        this.#agentWatchUpdaters.delete(updateWatch);
      },
    };
  }

  #startWakePipe(): void {
    this.#isStarted = true;
    if (this.#sleeper.slotIn(this.file) >= 0) {
      this.#sleeper.listen(() => this.#runPass());
      this.#requestImmediate(true);
      this.#scheduleNextPass();
    }
  }

  /**
   * The time of the next pass if no signal arrives. With a wake pipe, this includes the periodic check for lost
   * wake-ups. Without one, that check is unnecessary, because all waiters poll.
   */
  #nextDeadlineNs(): number {
    const { nextDeadlineNs, nextSweepNs } = this.schedule;
    return this.#sleeper.wakePipe === undefined ? nextDeadlineNs : Math.min(nextDeadlineNs, nextSweepNs);
  }

  #runPass(): void {
    this.#hasYieldedCpuInPass = false;
    // If the previous pass threw, this pass only runs the jobs that it skipped. Other ready jobs may need one more
    // pass, so keep the process alive until then.
    this.#shouldRefNextImmediate = this.#hasLastPassThrown;
    this.#hasLastPassThrown = true;
    this.#isInPass = true;
    try {
      this.#sleeper.takeSignals();
      this.schedule.doWork();
      this.#hasLastPassThrown = false;
    } finally {
      // If an application listener threw, some jobs have not run. Another iteration is requested for them below.
      this.#isInPass = false;
      if ((this.#shouldRefNextImmediate || this.#hasLastPassThrown) && this.schedule.isDue) {
        this.#requestImmediate(true);
      }
      this.#scheduleNextPass();
    }
  }

  /** Schedules the next pass: immediately if a job is ready to run, and otherwise at the next signal or deadline. */
  #scheduleNextPass(): void {
    if (this.#isInPass) {
      return;
    }
    const { wakePipe } = this.#sleeper;
    const keepAlive = this.#keepAliveCount > 0;
    if (keepAlive !== this.#isWakePipeRefed && wakePipe !== undefined) {
      this.#isWakePipeRefed = keepAlive;
      wakePipe.setKeepAlive(keepAlive);
    }
    if (this.#isImmediateRefed) {
      return;
    }
    if (!this.#sleeper.prepareSleep()) {
      this.#requestImmediate(true);
    } else if (this.schedule.isDue) {
      this.#requestImmediate(keepAlive);
    } else {
      this.#timer.fireBy(this.#nextDeadlineNs(), keepAlive && wakePipe === undefined);
    }
  }

  #requestImmediate(keepAlive: boolean): void {
    if (this.#immediate === undefined || (keepAlive && !this.#isImmediateRefed)) {
      this.#cancelImmediate();
      this.#isImmediateRefed = keepAlive;
      this.#immediate = this.platform.scheduler.soon(this.#onScheduled, keepAlive);
    }
  }

  #cancelImmediate(): void {
    if (this.#immediate !== undefined) {
      this.platform.scheduler.cancel(this.#immediate);
      this.#immediate = undefined;
      this.#isImmediateRefed = false;
    }
  }

  readonly #onScheduled = (): void => {
    this.#immediate = undefined;
    this.#isImmediateRefed = false;
    this.#runPass();
  };
}

interface SleepingWaiter {
  wake(): void;
}

/**
 * An event source that a `Waiter` can sleep on: a subscription, a publication's flow-control window, or all events of a
 * client. One job watches the source's wait queues. It requests wake-ups from them (arms them) only while a waiter
 * sleeps. So a producer sends no wake-ups to a consumer that is busy or polling.
 */
export class WakeSource {
  readonly waitSchedule: WaitSchedule;
  /** The job that this source wakes in the agent that runs the client; see `registerJob`. */
  agentJob: Job | undefined = undefined;
  /** Changes with each `notify`. A waiter may sleep only if it has polled since the last change. */
  version = 0;
  /** Whether one of the source's producers sends no wake-ups. Updated whenever wake-ups are requested. */
  hasProducerWithoutWakeUps = false;
  readonly #sleepingWaiters: SleepingWaiter[] = [];
  /** The job that owns this source's wait queues. Undefined while it has none. */
  #job: Job | undefined;

  constructor(waitSchedule: WaitSchedule) {
    this.waitSchedule = waitSchedule;
  }

  /** Watches a wait queue. Its signals wake only the waiters that sleep on this source. */
  watch(waitQueue: WaitQueue, kind: WatchKind = 'persistent'): Watch {
    const job = this.#job ?? this.#addJob();
    const watch = job.watch(waitQueue, kind);
    return {
      requestArm: () => watch.requestArm(),
      close: () => {
        watch.close();
        if (job === this.#job && job.watches.length === 0) {
          this.#job = undefined;
          this.hasProducerWithoutWakeUps = false;
          this.waitSchedule.remove(job);
          this.notify(); // A sleeping waiter may have relied on the removed job to wake it.
        }
      },
    };
  }

  /**
   * Makes the wait queues of this source wake `job`, which belongs to the agent that runs the client. A job that is
   * registered on `WaitSchedule.anyEventSource` is woken by the driver's events, and by every source without a
   * registered job.
   */
  registerJob(job: Job | undefined): void {
    this.agentJob = job;
    job?.wake();
    this.waitSchedule.updateAgentWatches(this);
  }

  /**
   * Makes sure that the source is notified of any new work. If wake-ups are not yet requested from a wait queue, the
   * next pass requests them and notifies the source.
   *
   * @param pollIntervalMs if a producer sends no wake-ups, the source is notified after this time instead.
   */
  expectSignal(pollIntervalMs: number): void {
    const job = this.#job;
    if (job === undefined) {
      return;
    }
    job.isWatching = true;
    if (this.hasProducerWithoutWakeUps) {
      this.waitSchedule.scheduleAfter(job, pollIntervalMs);
    } else if (job.hasUnarmedQueue) {
      this.waitSchedule.scheduleNow(job, true);
    }
  }

  /** Registers `waiter`, so that the next `notify` wakes it. */
  add(waiter: SleepingWaiter): void {
    this.#sleepingWaiters.push(waiter);
  }

  remove(waiter: SleepingWaiter): void {
    const sleeping = this.#sleepingWaiters;
    const index = sleeping.lastIndexOf(waiter);
    if (index >= 0) {
      // Shift by hand, because `copyWithin` is much slower, which matters when hundreds of clients wait.
      for (let i = index + 1; i < sleeping.length; i++) {
        sleeping[i - 1] = sleeping[i] as SleepingWaiter;
      }
      sleeping.pop();
    }
  }

  /** Wakes sleeping waiters and `agentJob`. Call it after a change that no wait queue signals, such as a new image. */
  notify(): void {
    this.agentJob?.wake();
    this.#wakeSleepingWaiters();
  }

  #wakeSleepingWaiters(): void {
    this.version = (this.version + 1) & 0x3fffffff;
    // Iterate backwards, because each waiter removes itself from the list.
    for (let i = this.#sleepingWaiters.length - 1; i >= 0; i--) {
      this.#sleepingWaiters[i]?.wake();
    }
  }

  #addJob(): Job {
    const doWork = (): number => {
      if (job.isWatching) {
        job.isWatching = false;
        this.hasProducerWithoutWakeUps = job.hasUnarmedQueue;
      }
      this.#wakeSleepingWaiters();
      return 0;
    };
    const job = this.waitSchedule.schedule.add({ doWork }, { stage: SOURCE_STAGE, startsIdle: true });
    // Read `canBeWoken` before the job requests wake-ups. Either step claims the wake pipe, but only `canBeWoken`
    // starts listening to it.
    job.isWatching = this.#sleepingWaiters.length > 0 && this.waitSchedule.canBeWoken;
    this.#job = job;
    return job;
  }
}
