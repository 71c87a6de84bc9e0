// SPDX-License-Identifier: Apache-2.0
/**
 * Decides when the conductor updates a publication or an image: whenever the sender, the receiver or a subscriber has
 * made progress on the stream, and at each timer tick. Conductor only.
 *
 * @hot
 */
import { logWaitQueue } from '@aeron/codecs/internal';
import type { AtomicBuffer, CycleTime, Job, WaitQueue, Watch } from '@aeron/core/internal';
import { type BaseDependencies, ConductorStage } from './base-dependencies.ts';

/**
 * While any client sends no wake-up signals, the conductor polls every stream in every duty cycle, if there are at most
 * this many streams. With more streams, an idle stream is polled only every `IDLE_POLL_INTERVAL_NS`.
 */
export const POLL_ALL_MAX_STREAMS = 64;
/** Number of updates without progress after which a stream is idle. */
export const POLLS_UNTIL_IDLE = 128;
export const IDLE_POLL_INTERVAL_NS = 4_000_000;
/**
 * The refresh interval for the counters of an IPC stream, which can advance without waking the conductor. Above
 * `POLL_ALL_MAX_STREAMS` streams, only the timer tick refreshes them.
 */
const IPC_REFRESH_INTERVAL_NS = 100_000_000;
/** How often an image is updated while it has a gap and its sender is idle. */
const GAP_CHECK_INTERVAL_NS = 10_000_000;

/** A publication or an image. */
export interface TrackedStream {
  /** The index of the stream's slot in the state that is shared with the sender or the receiver. -1 for IPC. */
  readonly stateIndex: number;
  /** Whether the last update found progress. */
  readonly hasMoved: boolean;
  /** Whether the stream must be polled, because it may soon have work that does not wake the conductor. */
  readonly needsPolling: boolean;
  /** Whether the image has a gap in its received data. */
  readonly hasGap?: boolean;
  /** Updates flow control. @returns the amount of work done. */
  track(now: CycleTime): number;
}

export class StreamJob {
  readonly data: WaitQueue;
  readonly window: WaitQueue;
  readonly #stream: TrackedStream;
  readonly #dependencies: BaseDependencies;
  readonly #job: Job;
  readonly #stateIndex: number;
  readonly #receivesWakeUps: boolean;
  #dataWatch: Watch | undefined;
  #idlePollCount = 0;

  constructor(stream: TrackedStream, stateIndex: number, metadata: AtomicBuffer, dependencies: BaseDependencies) {
    const { resources, schedule } = dependencies;
    const consumedWaitQueue = logWaitQueue(resources.wakeFile, metadata, 'consumed');
    this.data = logWaitQueue(resources.wakeFile, metadata, 'data');
    this.window = logWaitQueue(resources.wakeFile, metadata, 'window');
    this.data.isAlwaysSignalled = true;
    this.window.isAlwaysSignalled = true;
    // Declare that subscribers always signal their progress. That is false for some clients, but harmless, because the
    // conductor polls while such a client is connected.
    consumedWaitQueue.isAlwaysSignalled = true;
    this.#stream = stream;
    this.#dependencies = dependencies;
    this.#stateIndex = stateIndex;
    this.#job = schedule.add(this, { stage: ConductorStage.STREAMS });
    this.#receivesWakeUps = schedule.watches?.isWoken === true && resources.wakeFile !== undefined;
    if (this.#receivesWakeUps) {
      this.#job.watch(consumedWaitQueue);
    }
    if (stateIndex >= 0) {
      dependencies.streamWakes.set(stateIndex, this.#job);
    }
    dependencies.streamCount++;
  }

  /** Schedules an update of the stream, after the conductor itself has changed something. */
  wake(): void {
    this.#job.wake();
  }

  /** @cold Sets whether new frames wake the conductor. It needs that while it reads the stream for subscribers. */
  followData(isFollowing: boolean): void {
    if (isFollowing && this.#receivesWakeUps) {
      this.#dataWatch ??= this.#job.watch(this.data);
    } else {
      this.#dataWatch?.close();
      this.#dataWatch = undefined;
    }
  }

  doWork(now: CycleTime): number {
    const stream = this.#stream;
    const { nonSignallingClientCount, streamCount, timerSlackNs } = this.#dependencies;
    const workCount = stream.track(now);
    const mayMissWakeUps = !this.#receivesWakeUps || nonSignallingClientCount > 0;
    const hasFewStreams = streamCount <= POLL_ALL_MAX_STREAMS;
    if (mayMissWakeUps && !hasFewStreams) {
      this.#idlePollCount = workCount > 0 || stream.hasMoved ? 0 : Math.min(this.#idlePollCount + 1, POLLS_UNTIL_IDLE);
    }
    let intervalNs = 0;
    if ((mayMissWakeUps && (hasFewStreams || this.#idlePollCount < POLLS_UNTIL_IDLE)) || stream.needsPolling) {
      this.#job.poll();
    } else if (mayMissWakeUps) {
      intervalNs = IDLE_POLL_INTERVAL_NS;
    } else if (this.#stateIndex < 0) {
      intervalNs = hasFewStreams ? this.#job.schedule.alignedIntervalNs(IPC_REFRESH_INTERVAL_NS, timerSlackNs) : 0;
    } else if (stream.hasGap === true) {
      intervalNs = GAP_CHECK_INTERVAL_NS;
    }
    if (intervalNs > 0 && now.ns + intervalNs < this.#job.deadlineNs) {
      this.#job.wakeAt(now.ns + intervalNs, mayMissWakeUps ? 0 : timerSlackNs);
    }
    return workCount;
  }

  close(): void {
    this.#job.close();
    if (this.#stateIndex >= 0) {
      this.#dependencies.streamWakes.set(this.#stateIndex, undefined);
    }
    this.#dependencies.streamCount--;
  }
}
