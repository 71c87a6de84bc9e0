// SPDX-License-Identifier: Apache-2.0
/** Counts a consensus module's or service's pauses, and logs their causes. See docs/internals/consensus.md#pauses. */
import type { Counter } from '@aeron/client';
import {
  type ComponentLogger,
  elapsedNs,
  type MessageText,
  NS_PER_MS,
  type Platform,
  Queue,
  type ThreadTimes,
  type ThreadWatch,
  withFields,
} from '@aeron/core/internal';

/** The interval between samples of the thread's CPU times. A pause's breakdown can include this much time before it. */
const SAMPLE_INTERVAL_NS = 20 * NS_PER_MS;
/** Delay before a pause is reported, because Node reports a garbage collection only in a later event loop iteration. */
const REPORT_DELAY_NS = 100 * NS_PER_MS;
/** A pause of this length is logged individually. Shorter ones are summarised once per reporting period. */
const LONG_PAUSE_NS = 1e9;
/** Replaces `LONG_PAUSE_NS` for one reporting period after a long pause, to limit the number of log lines. */
const REPEATED_LONG_PAUSE_NS = 5e9;
const REPORT_PERIOD_NS = 60e9;
/** A cause is named only if it took at least this fraction of the pause. */
const MIN_CAUSE_FRACTION = 0.2;

/** The breakdown of a thread pause. The durations can overlap. */
export interface PauseInfo {
  readonly durationNs: number;
  readonly gcNs: number;
  readonly syncingNs: number;
  /** How long the thread ran, and waited for a CPU. Undefined if the operating system does not report that. */
  readonly scheduler: ThreadTimes['scheduler'];
  /** The longest unit of work that the component has timed itself. */
  readonly work: TimedWork | undefined;
}

export interface TimedWork {
  /** A description of the work, such as `a handler`. */
  readonly name: string;
  readonly durationNs: number;
}

/** Describes the causes of a pause, the longest first. It names only causes that were measured. */
export function describePauseCauses({ durationNs, gcNs, syncingNs, scheduler, work }: PauseInfo): string {
  const parts: [text: string, durationNs: number][] = [
    ['garbage collection took', gcNs],
    ['disk syncs blocked it for', syncingNs],
  ];
  // Don't blame a handler for the time in which the thread collected garbage or waited for a CPU.
  const workNs = (work?.durationNs ?? 0) - Math.max(gcNs, scheduler?.runnableNs ?? 0);
  const isWorkACause = work !== undefined && workNs >= MIN_CAUSE_FRACTION * durationNs;
  if (isWorkACause) {
    parts.push([`${work.name} took`, work.durationNs]);
  }
  if (scheduler !== undefined) {
    const { runningNs, runnableNs } = scheduler;
    const attributedNs = gcNs + (isWorkACause ? workNs : 0);
    const unattributedNs = durationNs - Math.max(runningNs + runnableNs, attributedNs) - syncingNs;
    parts.push(
      ['it waited for a CPU for', runnableNs],
      ['other code in its thread ran for', runningNs - attributedNs],
      ['it was suspended or blocked in a system call for', unattributedNs],
    );
  }
  const causes = parts.filter(([, partNs]) => partNs >= MIN_CAUSE_FRACTION * durationNs).sort(([, a], [, b]) => b - a);
  const texts = causes.map(([text, partNs]) => `${text} ${toMs(Math.min(partNs, durationNs))} ms`);
  return texts.join('; ') || 'the cause is unknown';
}

interface PauseMonitorDependencies {
  /** The prefix of each log line, such as `member 0`. */
  readonly subject: string;
  readonly counter: Pick<Counter, 'increment' | 'isClosed'>;
  readonly platform: Pick<Platform, 'clock' | 'host'>;
  readonly logger: ComponentLogger;
}

interface Stall extends Omit<PauseInfo, 'gcNs'> {
  readonly endNs: number;
}

const NO_PAUSES = { count: 0, totalNs: 0, longestNs: 0, longestText: '' as MessageText };

export class PauseMonitor {
  nextPollNs = 0;
  /** The end of the last stall of this thread. */
  stallEndNs = Number.NEGATIVE_INFINITY;
  /** Returns the longest unit of work since this function was last called. */
  takeLongestWork: (() => TimedWork | undefined) | undefined;
  readonly #dependencies: PauseMonitorDependencies;
  readonly #stalls = new Queue<Stall>();
  /** Measures the thread's CPU and GC times. Undefined until the first `poll`, and in a simulation. */
  #watch: ThreadWatch | undefined;
  #sample: ThreadTimes | undefined;
  /** The previous sample, kept if `#sample` was late, because a late sample may already include an undetected stall. */
  #earlierSample: ThreadTimes | undefined;
  #isWatching = false;
  #periodEndNs = Number.NEGATIVE_INFINITY;
  #longPauseAtNs = Number.NEGATIVE_INFINITY;
  #lastStallNs = 0;
  #suspendedNs = 0;
  /** The short pauses that were not logged yet. */
  #shortPauses = NO_PAUSES;

  constructor(dependencies: PauseMonitorDependencies) {
    this.#dependencies = dependencies;
  }

  /** Samples the thread's times, and reports past stalls. Call it in the monitored thread, after startup. */
  poll(nowNs: number): void {
    if (nowNs < this.nextPollNs) {
      return;
    }
    this.nextPollNs = nowNs + SAMPLE_INTERVAL_NS;
    const { clock, host } = this.#dependencies.platform;
    this.#watch ??= host.watchThread?.();
    if (!this.#isWatching) {
      this.#takeSuspendedNs();
    }
    this.#isWatching = true;
    this.#earlierSample = clock.nanoTime() >= this.nextPollNs ? this.#sample : undefined;
    this.#sample = this.#watch?.times();
    this.takeLongestWork?.();
    for (let stall = this.#stalls.at(0); stall && nowNs - stall.endNs >= REPORT_DELAY_NS; stall = this.#stalls.at(0)) {
      this.#stalls.shift();
      const { durationNs, endNs } = stall;
      const gcNs = this.#watch?.gcNs(clock.nanoTime() - endNs + durationNs, durationNs) ?? 0;
      this.#log(durationNs, describePauseCauses({ ...stall, gcNs }));
    }
    if (nowNs >= this.#periodEndNs) {
      this.#logShortPauseSummary();
    }
  }

  /** Called when a duty cycle of this thread took too long. */
  readonly onStall = (durationNs: number): void => {
    const nowNs = this.#dependencies.platform.clock.nanoTime();
    // Ignores duplicates: a module that shares its thread can report the same stall several times in one duty cycle.
    const isDuplicate = this.#watch !== undefined && durationNs === this.#lastStallNs;
    if (!this.#isWatching || isDuplicate || nowNs - this.stallEndNs < durationNs / 2) {
      return;
    }
    const [before, after] = [this.#earlierSample ?? this.#sample, this.#watch?.times()];
    const scheduler = before?.scheduler &&
      after?.scheduler && {
        runningNs: after.scheduler.runningNs - before.scheduler.runningNs,
        runnableNs: after.scheduler.runnableNs - before.scheduler.runnableNs,
      };
    const syncingNs = (after?.syncingNs ?? 0) - (before?.syncingNs ?? 0);
    this.#sample = after;
    this.#earlierSample = undefined;
    this.stallEndNs = nowNs;
    this.#lastStallNs = durationNs;
    this.#stalls.push({
      durationNs: durationNs + this.#takeSuspendedNs(),
      endNs: this.stallEndNs,
      scheduler,
      syncingNs,
      work: this.takeLongestWork?.(),
    });
    this.#incrementCounter();
  };

  /** Reports a pause in which the cluster's log had to wait, although this thread kept running. */
  report(durationNs: number, cause: MessageText): void {
    this.#incrementCounter();
    this.#log(durationNs, cause);
  }

  close(): void {
    this.#logShortPauseSummary();
    this.#watch?.close();
  }

  /** Returns how long the process was suspended since the last call. `nanoTime` does not count that time. */
  #takeSuspendedNs(): number {
    const { clock } = this.#dependencies.platform;
    const newNs = Math.max(0, elapsedNs(clock) - clock.nanoTime() - this.#suspendedNs);
    this.#suspendedNs += newNs;
    return newNs;
  }

  #incrementCounter(): void {
    const { counter } = this.#dependencies;
    if (!counter.isClosed) {
      counter.increment();
    }
  }

  #log(durationNs: number, cause: MessageText): void {
    const { logger, platform, subject } = this.#dependencies;
    const nowNs = platform.clock.nanoTime();
    const text = withFields`${subject} paused for ${toMs(durationNs)} ms: ${cause}`;
    if (durationNs >= (nowNs < this.#longPauseAtNs + REPORT_PERIOD_NS ? REPEATED_LONG_PAUSE_NS : LONG_PAUSE_NS)) {
      this.#longPauseAtNs = nowNs;
      logger.log('LONG_PAUSE', withFields`${text} (durationMs=${toMs(durationNs)})`);
      return;
    }
    const { count, totalNs, ...earlier } = this.#shortPauses;
    const max = durationNs > earlier.longestNs ? { longestNs: durationNs, longestText: text } : earlier;
    this.#shortPauses = { count: count + 1, totalNs: totalNs + durationNs, ...max };
  }

  #logShortPauseSummary(): void {
    const { logger, platform } = this.#dependencies;
    const { count, totalNs, longestNs, longestText } = this.#shortPauses;
    if (count > 0) {
      this.#shortPauses = NO_PAUSES;
      this.#periodEndNs = platform.clock.nanoTime() + REPORT_PERIOD_NS;
      logger.log(
        'PAUSES',
        withFields`short pauses in the last minute: count=${count} totalMs=${toMs(totalNs)} longestMs=${toMs(longestNs)}. During the longest pause, ${longestText}`,
      );
    }
  }
}

function toMs(durationNs: number): number {
  return Math.round(durationNs / NS_PER_MS);
}
