// SPDX-License-Identifier: Apache-2.0
/**
 * Counts the pauses of a consensus module or a service, and names their causes in the log of the member. See ADR 232.
 */
import type { Counter } from '@aeron/client';
import { NS_PER_MS, type Platform, type ThreadTimes, type ThreadWatch } from '@aeron/core/internal';

/** The times of a pause are measured from the last sample, so they can include this much from before it. */
const SAMPLE_INTERVAL_NS = 20 * NS_PER_MS;
/** The runtime reports a garbage collection only when the event loop turns. */
const REPORT_DELAY_NS = 100 * NS_PER_MS;
/** A machine that is always overloaded must not fill the log. */
const LINES_PER_PERIOD = 10;
const PERIOD_NS = 10e9;
/** A part of a pause that is shorter than this fraction of it is not named. */
const MIN_FRACTION = 0.2;

/** What is known about a pause of a thread. The parts can overlap. */
export interface PauseInfo {
  readonly durationNs: number;
  readonly collectingNs: number;
  readonly syncingNs: number;
  /** Undefined if the operating system does not tell. */
  readonly scheduler: ThreadTimes['scheduler'];
  /** The longest piece of work that the component has timed itself. */
  readonly work: TimedWork | undefined;
}

export interface TimedWork {
  /** What it was, such as `a handler`. */
  readonly name: string;
  readonly durationNs: number;
}

/** Names only what was measured, the longest part first. */
export function causeOf({ durationNs, collectingNs, syncingNs, scheduler, work }: PauseInfo): string {
  const parts: [text: string, durationNs: number][] = [
    ['garbage collection took', collectingNs],
    ['syncs of the disk blocked it for', syncingNs],
  ];
  // A handler during which the thread has collected garbage or lost its processor is not slow.
  const workNs = (work?.durationNs ?? 0) - Math.max(collectingNs, scheduler?.runnableNs ?? 0);
  const isWorkNamed = work !== undefined && workNs >= MIN_FRACTION * durationNs;
  if (isWorkNamed) {
    parts.push([`${work.name} took`, work.durationNs]);
  }
  if (scheduler !== undefined) {
    const { runningNs, runnableNs } = scheduler;
    const namedNs = collectingNs + (isWorkNamed ? workNs : 0);
    const restNs = durationNs - Math.max(runningNs + runnableNs, namedNs) - syncingNs;
    parts.push(
      ['it waited for a processor for', runnableNs],
      ['other code in its thread ran for', runningNs - namedNs],
      ['it was stopped, or blocked in a system call, for', restNs],
    );
  }
  const named = parts.filter(([, partNs]) => partNs >= MIN_FRACTION * durationNs).sort(([, a], [, b]) => b - a);
  const texts = named.map(([text, partNs]) => `${text} ${inMs(Math.min(partNs, durationNs))} ms`);
  return texts.join('; ') || 'the cause is unknown';
}

interface PausesDependencies {
  /** Begins each line, such as `member 0`. */
  readonly subject: string;
  readonly counter: Pick<Counter, 'increment' | 'isClosed'>;
  readonly platform: Pick<Platform, 'clock' | 'host'>;
  readonly notice: (text: string) => void;
}

interface Stall extends Omit<PauseInfo, 'collectingNs'> {
  readonly endNs: number;
}

export class Pauses {
  /** The time from which the next `poll` is due. */
  pollAtNs = 0;
  /** The end of the last stall of this thread. */
  stallEndNs = Number.NEGATIVE_INFINITY;
  /** Returns the longest piece of work since its last call. */
  takeWork: (() => TimedWork | undefined) | undefined;
  readonly #dependencies: PausesDependencies;
  readonly #stalls: Stall[] = [];
  /** Undefined until the first `poll`, and in a simulation. */
  #watch: ThreadWatch | undefined;
  #sample: ThreadTimes | undefined;
  #isWatching = false;
  #periodEndNs = Number.NEGATIVE_INFINITY;
  #lineCount = 0;
  #omittedCount = 0;

  constructor(dependencies: PausesDependencies) {
    this.#dependencies = dependencies;
  }

  /** Call it in the thread that is watched, once the component has started. Nobody waits for it before that. */
  poll(nowNs: number): void {
    if (nowNs < this.pollAtNs) {
      return;
    }
    this.pollAtNs = nowNs + SAMPLE_INTERVAL_NS;
    const { clock, host } = this.#dependencies.platform;
    this.#watch ??= host.watchThread?.();
    this.#isWatching = true;
    this.#sample = this.#watch?.times();
    this.takeWork?.();
    for (let stall = this.#stalls[0]; stall && nowNs - stall.endNs >= REPORT_DELAY_NS; stall = this.#stalls[0]) {
      this.#stalls.shift();
      const { durationNs, endNs } = stall;
      const collectingNs = this.#watch?.collectingNs(clock.nanoTime() - endNs + durationNs, durationNs) ?? 0;
      this.#print(durationNs, causeOf({ ...stall, collectingNs }));
    }
  }

  /** A duty cycle of this thread has taken too long. */
  readonly onStall = (durationNs: number): void => {
    const nowNs = this.#dependencies.platform.clock.nanoTime();
    // A module that shares its thread can run several times in one pass, and learns of the same stall each time.
    if (!this.#isWatching || nowNs - this.stallEndNs < durationNs / 2) {
      return;
    }
    const [before, after] = [this.#sample, this.#watch?.times()];
    const scheduler = before?.scheduler &&
      after?.scheduler && {
        runningNs: after.scheduler.runningNs - before.scheduler.runningNs,
        runnableNs: after.scheduler.runnableNs - before.scheduler.runnableNs,
      };
    const syncingNs = (after?.syncingNs ?? 0) - (before?.syncingNs ?? 0);
    this.#sample = after;
    this.stallEndNs = nowNs;
    this.#stalls.push({ durationNs, endNs: this.stallEndNs, scheduler, syncingNs, work: this.takeWork?.() });
    this.#count();
  };

  /** The log has waited, although this thread has run. */
  report(durationNs: number, cause: string): void {
    this.#count();
    this.#print(durationNs, cause);
  }

  close(): void {
    this.#watch?.close();
  }

  #count(): void {
    const { counter } = this.#dependencies;
    if (!counter.isClosed) {
      counter.increment();
    }
  }

  #print(durationNs: number, cause: string): void {
    const { notice, platform, subject } = this.#dependencies;
    const nowNs = platform.clock.nanoTime();
    if (nowNs >= this.#periodEndNs) {
      this.#periodEndNs = nowNs + PERIOD_NS;
      this.#lineCount = 0;
    }
    if (++this.#lineCount > LINES_PER_PERIOD) {
      this.#omittedCount++;
      return;
    }
    const omitted = this.#omittedCount === 0 ? '' : ` (earlier pauses without a line: count=${this.#omittedCount})`;
    this.#omittedCount = 0;
    notice(`${subject} has paused for ${inMs(durationNs)} ms: ${cause}${omitted}`);
  }
}

function inMs(durationNs: number): number {
  return Math.round(durationNs / NS_PER_MS);
}
