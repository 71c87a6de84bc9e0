// SPDX-License-Identifier: Apache-2.0
/** Takes samples and keeps their history. Requests cause samples. Without requests, a slow timer does. */

import { NS_PER_MS, type Platform } from '@aeron/core/internal';
import type { DriverState } from '@aeron/driver/findings';
import type { MachineObserver } from '@aeron/driver/observe';
import type { RemoteView } from '../http/remote-view.ts';
import { flowOfSeries, measure } from '../snapshot/series.ts';
import { SNAPSHOT_FORMAT, type Snapshot } from '../snapshot/snapshot.ts';
import { History } from './history.ts';
import { Timeline } from './timeline.ts';

/** Pages ask once a second. Several pages share a sample. */
const FRESH_MS = 800;
const WATCHED_MS = 5000;
/** Unwatched, it rests 300 times as long as a sample takes, within these limits. */
const REST = { factor: 300, minMs: 5000, maxMs: 60_000 };

type MonitorPorts = Pick<Platform, 'clock' | 'scheduler'>;

export class Monitor {
  readonly #ports: MonitorPorts;
  readonly #observer: MachineObserver;
  readonly #remotes: readonly RemoteView[];
  readonly #history = new History();
  readonly #timeline = new Timeline();
  #local: readonly DriverState[] = [];
  #timeMs = 0;
  #sampledMs = Number.NEGATIVE_INFINITY;
  #watchedMs = Number.NEGATIVE_INFINITY;
  #lastCostMs = 0;
  #cancelTimer = (): void => undefined;

  constructor(ports: MonitorPorts, observer: MachineObserver, remotes: readonly RemoteView[]) {
    this.#ports = ports;
    this.#observer = observer;
    this.#remotes = remotes;
  }

  get isWatched(): boolean {
    return this.#nowMs() - this.#watchedMs < WATCHED_MS;
  }

  /** For other views. They get no remote drivers, so two views can show each other. */
  localDrivers(): readonly DriverState[] {
    this.refresh();
    return this.#local;
  }

  /** @param flowKeys the streams whose plots are wanted. */
  snapshot(flowKeys: readonly string[] | 'all'): Snapshot {
    this.#watchedMs = this.#nowMs();
    this.refresh();
    return {
      format: SNAPSHOT_FORMAT,
      timeMs: this.#timeMs,
      drivers: this.#drivers(),
      unreachable: this.#remotes.flatMap(({ machine, problem }) => (problem === undefined ? [] : { machine, problem })),
      plots: this.#history.plots((name) => {
        const flowKey = flowOfSeries(name);
        return flowKeys === 'all' || flowKey === undefined || flowKeys.includes(flowKey);
      }),
      timeline: this.#timeline.spans,
    };
  }

  /** Takes a sample, unless the last one is fresh. */
  refresh(): void {
    const startMs = this.#nowMs();
    if (startMs - this.#sampledMs < FRESH_MS) {
      return;
    }
    this.#local = this.#observer.sample();
    this.#timeMs = Math.max(this.#ports.clock.epochMs(), this.#timeMs + 1); // plots need times in order
    const drivers = this.#drivers();
    if (Number.isFinite(this.#sampledMs)) {
      this.#history.add(this.#timeMs, measure(drivers)); // the first sample has no rates
    }
    this.#timeline.add(this.#timeMs, drivers);
    for (const remote of this.#remotes) {
      void remote.refresh(); // a slow machine must not hold up the others
    }
    this.#sampledMs = this.#nowMs();
    this.#rest(this.#sampledMs - startMs);
  }

  close(): void {
    this.#cancelTimer();
    for (const remote of this.#remotes) {
      remote.close();
    }
  }

  #rest(costMs: number): void {
    const { scheduler } = this.#ports;
    // One slow sample says little: the process may have waited for a core.
    const restMs = Math.min(costMs, this.#lastCostMs) * REST.factor;
    this.#lastCostMs = costMs;
    this.#cancelTimer();
    const timer = scheduler.after(Math.min(Math.max(restMs, REST.minMs), REST.maxMs), () => this.refresh(), false);
    this.#cancelTimer = () => scheduler.cancel(timer);
  }

  #drivers(): DriverState[] {
    return [...this.#local, ...this.#remotes.flatMap(({ drivers }) => drivers)];
  }

  #nowMs(): number {
    return this.#ports.clock.nanoTime() / NS_PER_MS;
  }
}
