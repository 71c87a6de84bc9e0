// SPDX-License-Identifier: Apache-2.0
/** The heartbeat by which health probes see that an archive thread is making progress. */
import {
  AtomicCounter,
  type ComponentLogger,
  type CountersReader,
  type CycleTime,
  type Platform,
  type Schedule,
} from '@aeron/core/internal';

export const HEARTBEAT_INTERVAL_NS = 1e9;
/** The heartbeat stops if syncs are pending and none has completed for this long. */
const SYNC_WAIT_MAX_NS = 5e9;

/** A heartbeat that requires both the thread and its background syncs to make progress. */
export class Heartbeat {
  readonly close: () => void;
  readonly #platform: Platform;
  readonly #counter: AtomicCounter;
  #hasSyncEndedSinceBeat = true;
  #lastDiskProgressNs = 0;

  constructor(platform: Platform, { valuesBuffer }: CountersReader, counterId: number) {
    this.#platform = platform;
    this.#counter = new AtomicCounter(valuesBuffer, counterId);
    this.close = platform.files.onSyncEnd(() => {
      this.#hasSyncEndedSinceBeat = true;
    });
  }

  /** Adds a job that updates the heartbeat, for an agent that has no regular tick. */
  addBeatJob(schedule: Schedule): void {
    let nextBeatNs = 0;
    const doWork = ({ ns }: CycleTime): number => {
      if (ns >= nextBeatNs) {
        nextBeatNs = ns + HEARTBEAT_INTERVAL_NS;
        this.beat(ns);
      }
      job.wakeAt(nextBeatNs, HEARTBEAT_INTERVAL_NS);
      return 0;
    };
    const job = schedule.add({ doWork });
  }

  beat(nowNs: number): void {
    const { clock, files } = this.#platform;
    if (this.#hasSyncEndedSinceBeat || files.pendingSyncCount === 0) {
      this.#hasSyncEndedSinceBeat = false;
      this.#lastDiskProgressNs = nowNs;
    }
    if (nowNs - this.#lastDiskProgressNs <= SYNC_WAIT_MAX_NS) {
      this.#counter.set(Math.floor(clock.epochMs()));
    }
  }
}

/** A thread counts as stalled after this many missed heartbeats. The health probes use the same threshold. */
const MAX_MISSED_HEARTBEATS = 5;

/** Logs when the heartbeat of an archive thread stops, and when it resumes. */
export class StallReporter {
  readonly #name: string;
  readonly #counter: AtomicCounter;
  readonly #logger: ComponentLogger;
  #lastBeatMs = 0;
  #missedCount = 0;
  #logRecovery: ((message: string) => void) | undefined;

  constructor(name: string, counter: AtomicCounter, logger: ComponentLogger) {
    this.#name = name;
    this.#counter = counter;
    this.#logger = logger;
  }

  /** Call once per heartbeat interval. It counts calls, not time, so a clock jump is not mistaken for a stall. */
  check(): void {
    const beatMs = this.#counter.get();
    if (beatMs !== this.#lastBeatMs) {
      this.#lastBeatMs = beatMs;
      this.#missedCount = 0;
      this.#logRecovery?.(`archive-${this.#name} is making progress again`);
      this.#logRecovery = undefined;
    } else if (beatMs > 0 && ++this.#missedCount === MAX_MISSED_HEARTBEATS) {
      const text = `archive-${this.#name} is making no progress, because its thread or its disk is hung`;
      this.#logger.log('ARCHIVE_STALLED', text);
      this.#logRecovery = this.#logger.beginProblem('ARCHIVE_STALLED');
    }
  }
}
