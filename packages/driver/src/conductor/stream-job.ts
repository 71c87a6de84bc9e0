// SPDX-License-Identifier: Apache-2.0
/**
 * Decides when the conductor updates a publication or an image: when sender, receiver or a subscriber has moved it, and
 * at each tick. Conductor only.
 *
 * @hot
 */
import { logWaitQueue } from '@aeron/codecs/internal';
import type { AtomicBuffer, CycleTime, Job, WaitQueue } from '@aeron/core/internal';
import { type BaseDependencies, ConductorStage } from './base-dependencies.ts';

/**
 * Up to this number, streams whose clients do not signal are updated in each pass. With more, the idle ones take turns.
 */
export const FEW_STREAMS = 64;
/** Number of updates without progress after which a stream is idle. */
export const VISITS_UNTIL_IDLE = 128;
export const IDLE_TURN_NS = 4_000_000;
/** How old the counters of a stream may be that moves without a signal. With many streams, the tick is enough. */
const REFRESH_INTERVAL_NS = 100_000_000;
/** The interval for a gap whose sender is silent. */
const GAP_INTERVAL_NS = 10_000_000;

/** A publication or an image. */
export interface TrackedStream {
  /** Slot of the state that is shared with sender or receiver; -1 for IPC. */
  readonly stateIndex: number;
  /** Whether the last update has found progress. */
  readonly hasMoved: boolean;
  /** Whether it can have work soon that nobody signals. */
  readonly needsPolling: boolean;
  /** Whether data is missing. */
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
  readonly #isWatched: boolean;
  #idleVisitCount = 0;

  constructor(stream: TrackedStream, stateIndex: number, metadata: AtomicBuffer, dependencies: BaseDependencies) {
    const { resources, schedule } = dependencies;
    const consumed = logWaitQueue(resources.wakeFile, metadata, 'consumed');
    this.data = logWaitQueue(resources.wakeFile, metadata, 'data');
    this.window = logWaitQueue(resources.wakeFile, metadata, 'window');
    this.data.isAnnounced = true;
    this.window.isAnnounced = true;
    consumed.isAnnounced = true; // a client that does not signal makes the conductor poll anyway
    this.#stream = stream;
    this.#dependencies = dependencies;
    this.#stateIndex = stateIndex;
    this.#job = schedule.add(this, { stage: ConductorStage.STREAMS });
    this.#isWatched = schedule.watches?.isWoken === true && resources.wakeFile !== undefined;
    if (this.#isWatched) {
      this.#job.watch(consumed);
    }
    if (stateIndex >= 0) {
      dependencies.streamWakes.set(stateIndex, this.#job);
    }
    dependencies.streamCount++;
  }

  /** For a change that the conductor has made. */
  wake(): void {
    this.#job.wake();
  }

  doWork(now: CycleTime): number {
    const stream = this.#stream;
    const { silentClientCount, streamCount, timerSlackNs } = this.#dependencies;
    const workCount = stream.track(now);
    const isUnsignalled = !this.#isWatched || silentClientCount > 0;
    const isFew = streamCount <= FEW_STREAMS;
    if (isUnsignalled && !isFew) {
      this.#idleVisitCount =
        workCount > 0 || stream.hasMoved ? 0 : Math.min(this.#idleVisitCount + 1, VISITS_UNTIL_IDLE);
    }
    let intervalNs = 0;
    if ((isUnsignalled && (isFew || this.#idleVisitCount < VISITS_UNTIL_IDLE)) || stream.needsPolling) {
      this.#job.poll();
    } else if (isUnsignalled) {
      intervalNs = IDLE_TURN_NS;
    } else if (this.#stateIndex < 0) {
      intervalNs = isFew ? REFRESH_INTERVAL_NS : 0;
    } else if (stream.hasGap === true) {
      intervalNs = GAP_INTERVAL_NS;
    }
    if (intervalNs > 0 && now.ns + intervalNs < this.#job.deadlineNs) {
      this.#job.wakeAt(now.ns + intervalNs, isUnsignalled ? 0 : timerSlackNs);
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
