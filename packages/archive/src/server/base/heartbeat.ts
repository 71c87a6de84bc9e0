// SPDX-License-Identifier: Apache-2.0
/** The heartbeat by which health probes see that an archive thread is making progress. */
import { AtomicCounter, type CountersReader, type CycleTime, type Platform, type Schedule } from '@aeron/core/internal';

export const HEARTBEAT_INTERVAL_NS = 1e9;
/** The heartbeat stops if syncs are pending and none has completed for this long. */
const SYNC_WAIT_MAX_NS = 5e9;

/** A heartbeat that requires both the thread and its background syncs to make progress. */
export class Heartbeat {
  readonly close: () => void;
  readonly #platform: Platform;
  readonly #counter: AtomicCounter;
  #hasSyncEnded = true;
  #lastDiskProgressNs = 0;

  constructor(platform: Platform, { valuesBuffer }: CountersReader, counterId: number) {
    this.#platform = platform;
    this.#counter = new AtomicCounter(valuesBuffer, counterId);
    this.close = platform.files.onSyncEnd(() => {
      this.#hasSyncEnded = true;
    });
  }

  /** Adds a job that updates the heartbeat, for an agent that has no regular tick. */
  addBeatJob(schedule: Schedule): void {
    let dueNs = 0;
    const doWork = ({ ns }: CycleTime): number => {
      if (ns >= dueNs) {
        dueNs = ns + HEARTBEAT_INTERVAL_NS;
        this.beat(ns);
      }
      job.wakeAt(dueNs, HEARTBEAT_INTERVAL_NS);
      return 0;
    };
    const job = schedule.add({ doWork });
  }

  beat(nowNs: number): void {
    const { clock, files } = this.#platform;
    if (this.#hasSyncEnded || files.pendingSyncCount === 0) {
      this.#hasSyncEnded = false;
      this.#lastDiskProgressNs = nowNs;
    }
    if (nowNs - this.#lastDiskProgressNs <= SYNC_WAIT_MAX_NS) {
      this.#counter.set(Math.floor(clock.epochMs()));
    }
  }
}
