// SPDX-License-Identifier: Apache-2.0
/**
 * Samples the state of the drivers, and stores the samples as time series. HTTP requests trigger the sampling. While
 * there are no requests, a slow timer triggers it.
 */
import { NS_PER_MS, type Platform } from '@aeron/core/internal';
import { type DriverState, groupIntoClusters } from '@aeron/driver/internal-findings';
import type { MachineObserver } from '@aeron/driver/internal-observe';
import { flowKeyOfSeries, measure } from '../snapshot/series.ts';
import {
  FIVE_MINUTES_MS,
  HOUR_MS,
  type Plots,
  phaseOf,
  SNAPSHOT_FORMAT,
  type Snapshot,
  type TimelineSpan,
  withLatestRecordings,
} from '../snapshot/snapshot.ts';
import { EventLog } from './event-log.ts';
import type { RemoteView } from './remote-view.ts';

/** A sample is reused for this long. Each page polls once a second, so several pages share one sample. */
const SAMPLE_TTL_MS = 800;
const WATCH_TIMEOUT_MS = 5000;
/** How long the first request of a page waits for the other machines. */
const REMOTE_WAIT_MS = 1000;
/** While no browser is polling, the sampling interval is 300 times the duration of a sample, within these limits. */
const IDLE_BACKOFF = { factor: 300, minMs: 5000, maxMs: 60_000 };

type MonitorPlatform = Pick<Platform, 'clock' | 'scheduler'>;

export class Monitor {
  readonly #platform: MonitorPlatform;
  readonly #observer: MachineObserver;
  readonly #remotes: readonly RemoteView[];
  readonly #timeSeries = new TimeSeries();
  readonly #timeline = new Timeline();
  readonly #eventLog = new EventLog();
  #localDrivers: readonly DriverState[] = [];
  #sampleEpochMs = 0;
  #lastSampledAtMs = Number.NEGATIVE_INFINITY;
  #lastRequestAtMs = Number.NEGATIVE_INFINITY;
  #allRecordingsRequestedAtMs = Number.NEGATIVE_INFINITY;
  #lastSampleDurationMs = 0;
  #isClosed = false;
  #cancelTimer = (): void => undefined;

  constructor(platform: MonitorPlatform, observer: MachineObserver, remotes: readonly RemoteView[]) {
    this.#platform = platform;
    this.#observer = observer;
    this.#remotes = remotes;
  }

  get isWatched(): boolean {
    return this.#nowMs() - this.#lastRequestAtMs < WATCH_TIMEOUT_MS;
  }

  /**
   * Returns this machine's drivers to other aeron-view servers. Remote drivers are omitted, so that two servers can
   * connect to each other without a loop.
   */
  localDrivers(hasAllRecordings: boolean): readonly DriverState[] {
    this.refresh();
    return hasAllRecordings ? this.#localDrivers : this.#localDrivers.map(withLatestRecordings);
  }

  /** Waits briefly for fresh data from the other machines, which is fetched only rarely while no page is open. */
  async refreshRemotes(hasAllRecordings: boolean): Promise<void> {
    const responses = Promise.all(this.#remotes.map((remote) => remote.refresh(hasAllRecordings)));
    await Promise.race([
      responses,
      new Promise<void>((resolve) => this.#platform.scheduler.after(REMOTE_WAIT_MS, resolve, false)),
    ]);
  }

  /** Returns the current snapshot. @param flowKeys the streams whose plots to include. */
  snapshot(flowKeys: readonly string[] | 'all', hasAllRecordings = true): Snapshot {
    this.#lastRequestAtMs = this.#nowMs();
    if (hasAllRecordings) {
      this.#allRecordingsRequestedAtMs = this.#lastRequestAtMs;
    }
    this.refresh();
    const drivers = this.#drivers(this.#remotes.filter(({ outage }) => outage === undefined));
    return {
      format: SNAPSHOT_FORMAT,
      timeMs: this.#sampleEpochMs,
      drivers: hasAllRecordings ? drivers : drivers.map(withLatestRecordings),
      unreachable: this.#remotes.flatMap(({ machine, outage }) =>
        outage === undefined ? [] : { machine, problem: outage },
      ),
      plots: this.#timeSeries.plots((name) => {
        const flowKey = flowKeyOfSeries(name);
        return flowKeys === 'all' || flowKey === undefined || flowKeys.includes(flowKey);
      }),
      timeline: this.#timeline.spans,
      events: this.#eventLog.events,
    };
  }

  /** Takes a sample, unless the last one is less than `SAMPLE_TTL_MS` old. */
  refresh(): void {
    const startMs = this.#nowMs();
    if (this.#isClosed || startMs - this.#lastSampledAtMs < SAMPLE_TTL_MS) {
      return;
    }
    this.#localDrivers = this.#observer.sample();
    // plots need strictly increasing times
    this.#sampleEpochMs = Math.max(this.#platform.clock.epochMs(), this.#sampleEpochMs + 1);
    // Between two idle samples, every response grows old. Only while a page polls does that mean an outage.
    const drivers = this.#drivers(this.#remotes.filter(({ outage }) => outage === undefined || !this.isWatched));
    if (Number.isFinite(this.#lastSampledAtMs)) {
      this.#timeSeries.add(this.#sampleEpochMs, measure(drivers)); // the first sample has no rates
    }
    this.#timeline.add(this.#sampleEpochMs, drivers);
    this.#eventLog.add(this.#sampleEpochMs, drivers);
    for (const remote of this.#remotes) {
      // Do not wait, because a slow machine must not delay the others.
      void remote.refresh(startMs - this.#allRecordingsRequestedAtMs < WATCH_TIMEOUT_MS);
    }
    this.#lastSampledAtMs = this.#nowMs();
    this.#scheduleSample(this.#lastSampledAtMs - startMs);
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelTimer();
    this.#observer.close();
    for (const remote of this.#remotes) {
      remote.close();
    }
  }

  #scheduleSample(sampleDurationMs: number): void {
    const { scheduler } = this.#platform;
    // Use the shorter of the last two sample durations, because one sample may have been slowed by waiting for a CPU.
    const idleDelayMs = Math.min(sampleDurationMs, this.#lastSampleDurationMs) * IDLE_BACKOFF.factor;
    this.#lastSampleDurationMs = sampleDurationMs;
    this.#cancelTimer();
    const timer = scheduler.after(
      Math.min(Math.max(idleDelayMs, IDLE_BACKOFF.minMs), IDLE_BACKOFF.maxMs),
      () => this.refresh(),
      false,
    );
    this.#cancelTimer = () => scheduler.cancel(timer);
  }

  #drivers(remotes: readonly RemoteView[]): DriverState[] {
    return [...this.#localDrivers, ...remotes.flatMap(({ drivers }) => drivers)];
  }

  #nowMs(): number {
    return this.#platform.clock.nanoTime() / NS_PER_MS;
  }
}

// Stores one hour of values in bounded memory: every sample of the last few minutes, and averages of older samples.

const AVERAGING_WINDOW_MS = 15_000;
/** The maximum number of series that are kept. Each takes about 5 KiB. */
const SERIES_MAX = 12_000;

export class TimeSeries {
  /** The times of the averages, followed by those of the samples. */
  readonly #timesMs: number[] = [];
  #averageCount = 0;
  /** Each series has an entry for each time, which is NaN where it has no value. */
  readonly #series = new Map<string, { readonly values: number[]; lastMs: number }>();

  /**
   * Adds one sample.
   *
   * @param values the value of each series. The more important series must come first, because new series are ignored
   * once there are `SERIES_MAX` of them.
   */
  add(timeMs: number, values: ReadonlyMap<string, number>): void {
    this.#evictStaleSeries(timeMs, values);
    for (const name of values.keys()) {
      if (!this.#series.has(name) && this.#series.size < SERIES_MAX) {
        this.#series.set(name, { values: this.#timesMs.map(() => Number.NaN), lastMs: timeMs });
      }
    }
    this.#timesMs.push(timeMs);
    for (const [name, series] of this.#series) {
      series.values.push(values.get(name) ?? Number.NaN);
    }
    this.#downsample(timeMs);
  }

  plots(isWanted: (name: string) => boolean): Plots {
    const round = (value: number): number | null => (Number.isFinite(value) ? Math.round(value * 10) / 10 : null);
    const series = [...this.#series].flatMap(([name, { values }]) =>
      isWanted(name) ? { name, values: values.map(round) } : [],
    );
    return { timesMs: [...this.#timesMs], series };
  }

  /**
   * Removes the series that have had no value for some minutes. The delay lets a series survive a short outage of its
   * machine. Once there are `SERIES_MAX` series, series without a value are removed immediately.
   */
  #evictStaleSeries(timeMs: number, values: ReadonlyMap<string, number>): void {
    const isFull = this.#series.size >= SERIES_MAX;
    for (const [name, series] of this.#series) {
      if (values.has(name)) {
        series.lastMs = timeMs;
      } else if (isFull || timeMs - series.lastMs > FIVE_MINUTES_MS) {
        this.#series.delete(name);
      }
    }
  }

  #downsample(nowMs: number): void {
    const timesMs = this.#timesMs;
    const windowEndMs = (): number => (timesMs[this.#averageCount] ?? nowMs) + AVERAGING_WINDOW_MS;
    while (windowEndMs() <= nowMs - FIVE_MINUTES_MS) {
      const count = timesMs.findIndex((timeMs) => timeMs >= windowEndMs()) - this.#averageCount;
      const start = this.#averageCount++;
      timesMs.splice(start + 1, count - 1);
      for (const { values } of this.#series.values()) {
        values.splice(start, count, values.slice(start, start + count).reduce((sum, value) => sum + value) / count);
      }
    }
    const expiredCount = timesMs.findIndex((timeMs) => nowMs - timeMs <= HOUR_MS);
    this.#averageCount -= expiredCount;
    for (const { values } of [{ values: timesMs }, ...this.#series.values()]) {
      values.splice(0, expiredCount);
    }
  }
}

// The timeline records the phases of each cluster member during the last hour, such as leader or follower.

const SPANS_MAX = 5000;
/**
 * If a member's phase changed between samples that are further apart than this, the timeline shows a gap, because the
 * time of the change is unknown. Samples are that far apart only while no page is open.
 */
const MAX_SAMPLE_GAP_MS = 10_000;

type OpenSpan = TimelineSpan & { toMs: number };

export class Timeline {
  #spans: TimelineSpan[] = [];
  #openSpans = new Map<string, OpenSpan>();

  get spans(): readonly TimelineSpan[] {
    return this.#spans;
  }

  add(timeMs: number, drivers: readonly DriverState[]): void {
    const nextOpenSpans = new Map<string, OpenSpan>();
    for (const { key: clusterKey, nodes } of groupIntoClusters(drivers)) {
      for (const { driver, member } of nodes) {
        const { clusterId, memberId, termId } = member;
        const key = `${driver.id} ${clusterKey} ${memberId}`;
        const phase = phaseOf(driver, member);
        let span = this.#openSpans.get(key);
        if (
          span !== undefined &&
          timeMs - span.toMs > MAX_SAMPLE_GAP_MS &&
          (span.phase !== phase || member.elections.rate > 0)
        ) {
          span = undefined;
        }
        if (span !== undefined && span.phase !== 'election' && phase !== 'election' && member.elections.rate > 0) {
          // An election started and finished between two samples.
          this.#spans.push({ ...span, phase: 'election', fromMs: span.toMs, toMs: timeMs });
          span = undefined;
        }
        if (span !== undefined) {
          span.toMs = timeMs;
        }
        if (span?.phase !== phase || (phase !== 'election' && span.termId !== termId)) {
          span = { clusterId, clusterKey, memberId, termId, phase, fromMs: timeMs, toMs: timeMs };
          this.#spans.push(span);
        }
        nextOpenSpans.set(key, span);
      }
    }
    this.#openSpans = nextOpenSpans;
    this.#spans = this.#spans.filter(({ toMs }) => timeMs - toMs <= HOUR_MS).slice(-SPANS_MAX);
  }
}
