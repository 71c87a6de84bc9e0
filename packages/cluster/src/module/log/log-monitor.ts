// SPDX-License-Identifier: Apache-2.0
/** Monitors how far the log is recorded and applied, and whether it has failed. Also publishes the commit position. */

import type { Image } from '@aeron/client';
import { CounterWatch } from '@aeron/client/internal';
import { DRIVER_COUNTERS, readStreamCounterKey, resendWindowLength } from '@aeron/codecs/internal';
import { counterValueOf, type Job, NS_PER_MS, readCounters, type WaitQueue } from '@aeron/core/internal';
import type { ConsensusView } from '../../consensus/consensus-rules.ts';
import type { LocalStatus, LogAppended, LogFailed, LogProgress } from '../../consensus/inputs.ts';
import type { LogDependencies } from './log-dependencies.ts';

/**
 * The minimum interval between gap checks. An idle driver updates the receiver position late, which looks like a gap.
 */
const MIN_GAP_CHECK_INTERVAL_NS = 500_000_000;
const LOG_DISCONNECTED_REASON = 'log disconnected from leader';

export class LogMonitor {
  /** When the archive last resumed recording after a stall that `pollStalledPosition` reported. */
  recordingResumedNs: number | undefined;
  readonly #dependencies: LogDependencies;
  readonly #counterWatch: CounterWatch;
  #recordedPosition = -1;
  #polledPosition: number;
  #publishedPosition = 0;
  #lastCheckedPosition = -1;
  #isRecordingStalled = false;
  #lastStatusNs: number | undefined;
  #lastGapCheckNs = Number.NEGATIVE_INFINITY;
  /** The position of the gap that the last check found in the image, if any. */
  #gapPosition: number | undefined;

  /**
   * @param polledPosition the position up to which the module has applied the log.
   * @param job the job that calls `poll`. It is woken when the recorded position changes.
   */
  constructor(dependencies: LogDependencies, polledPosition: number, job: Job) {
    this.#counterWatch = new CounterWatch(dependencies.aeron, job);
    this.#dependencies = dependencies;
    this.#polledPosition = polledPosition;
  }

  /** Returns the positions up to which the log is recorded and applied, or undefined if neither has changed. */
  poll(): LogProgress | undefined {
    const { reader, recording } = this.#dependencies;
    if (recording.counterId !== this.#counterWatch.counterId) {
      this.#counterWatch.follow(recording.counterId);
    }
    const recordedPosition = recording.position;
    const polledPosition = Math.max(this.#polledPosition, reader.image?.position ?? 0);
    if (recordedPosition === this.#recordedPosition && polledPosition === this.#polledPosition) {
      return undefined;
    }
    if (this.#isRecordingStalled && recordedPosition !== this.#lastCheckedPosition) {
      this.#isRecordingStalled = false;
      this.recordingResumedNs = this.#dependencies.platform.clock.nanoTime();
    }
    this.#recordedPosition = recordedPosition;
    this.#polledPosition = polledPosition;
    return { type: 'logProgress', recordedPosition, polledPosition };
  }

  /** Returns the end position of the leader's log, or undefined if it has not changed since the last call. */
  pollAppended(): LogAppended | undefined {
    const publishedPosition = this.#dependencies.streams.publication?.position;
    if (publishedPosition === undefined || publishedPosition === this.#publishedPosition) {
      return undefined;
    }
    this.#publishedPosition = publishedPosition;
    return { type: 'logAppended', publishedPosition };
  }

  status(
    nowNs: number,
    info: Pick<LocalStatus, 'hasClientContact' | 'hasSnapshotAdvanced' | 'diskLevel'>,
  ): LocalStatus {
    const { image } = this.#dependencies.reader;
    const { publication } = this.#dependencies.streams;
    const intervalMs = (nowNs - (this.#lastStatusNs ?? nowNs)) / NS_PER_MS;
    this.#lastStatusNs = nowNs;
    return {
      type: 'localStatus',
      intervalMs,
      syncMs: this.#dependencies.memberFiles.syncTimer.syncMs,
      ...info,
      publishedPosition: publication?.position ?? 0,
      receivesLiveLog: image !== undefined && image.activeTransportCount > 1,
    };
  }

  /** Returns the recorded position if it has not advanced since the last call, although there is more to record. */
  pollStalledPosition(): number | undefined {
    const { reader, recording, streams } = this.#dependencies;
    const { image } = reader;
    const { position } = recording;
    if (position !== this.#lastCheckedPosition) {
      this.#lastCheckedPosition = position;
      return undefined; // returning early also avoids `image.lag`, which iterates over the frames of the image
    }
    const endPosition = streams.publication?.position ?? (image === undefined ? 0 : image.position + image.lag);
    this.#isRecordingStalled = position < endPosition;
    this.recordingResumedNs = undefined;
    return this.#isRecordingStalled ? position : undefined;
  }

  /** Makes `poll` report the positions again, because the consensus rules ignore reports during a log operation. */
  forceReport(): void {
    this.#recordedPosition = -1;
  }

  /** The reason why the member can't continue with this log; undefined if it can. */
  failure(nowNs: number, view: ConsensusView): LogFailed | undefined {
    const { reader, recording, streams } = this.#dependencies;
    const { image } = reader;
    if (recording.failure !== undefined) {
      // The end of the stream also stops its recording. That is not a fault of the archive or the disk.
      const hasImageEnded = streams.subscription !== undefined && (image?.isClosed || image?.isEndOfStream);
      return {
        type: 'logFailed',
        reason: hasImageEnded ? LOG_DISCONNECTED_REASON : recording.failure,
        isEndOfStream: false,
      };
    }
    if (streams.publication?.isClosed === true) {
      return { type: 'logFailed', reason: 'the log publication was closed', isEndOfStream: false };
    }
    if (streams.subscription === undefined || image === undefined) {
      return undefined;
    }
    if (!image.isClosed && !image.isEndOfStream) {
      const reason = 'the leader did not retransmit a missing part of its log';
      return this.#hasPersistentGap(image, nowNs, view)
        ? { type: 'logFailed', reason, isEndOfStream: false }
        : undefined;
    }
    const isEndOfStream = image.isEndOfStream && recording.position >= image.endOfStreamPosition;
    return { type: 'logFailed', reason: LOG_DISCONNECTED_REASON, isEndOfStream };
  }

  close(): void {
    this.#counterWatch.close();
  }

  /**
   * Whether the image has a gap that the leader does not fill, because the missing data is no longer in the leader's
   * log buffer. Such an image never times out, because heartbeats still arrive. The follower must abandon the image,
   * and catch up from the leader's archive.
   */
  #hasPersistentGap(image: Image, nowNs: number, view: ConsensusView): boolean {
    const { aeron, config, recording } = this.#dependencies;
    const isUnrecoverable =
      isBeyondRetransmit(view, recording.position, image.termBufferLength) && this.#areReadersCaughtUp(image, view);
    const maxWaitNs = isUnrecoverable ? 0 : config.leaderHeartbeatTimeoutNs;
    if (nowNs - this.#lastGapCheckNs < Math.max(maxWaitNs, MIN_GAP_CHECK_INTERVAL_NS)) {
      return false;
    }
    const [position = 0, highestPosition = 0] = [DRIVER_COUNTERS.RECEIVER_POSITION, DRIVER_COUNTERS.RECEIVER_HWM].map(
      ({ typeId }) => counterValueOf(aeron.countersReader, typeId, image.correlationId),
    );
    // A follower that is too far behind for a retransmit has a gap that the counters don't show: its driver drops
    // packets that are too far ahead, so `highestPosition` does not rise.
    const hasGap = isUnrecoverable || position < highestPosition;
    const isPersistent = hasGap && position === this.#gapPosition;
    this.#gapPosition = hasGap && !isPersistent ? position : undefined;
    this.#lastGapCheckNs = nowNs;
    return isPersistent;
  }

  /** Whether the archive and the services have read all available data. A catch-up would fail while one is blocked. */
  #areReadersCaughtUp(image: Image, { commitPosition }: ConsensusView): boolean {
    const { aeron, config, recording } = this.#dependencies;
    const counters = aeron.countersReader;
    const positions = readCounters(counters, DRIVER_COUNTERS.SUBSCRIBER_POSITION.typeId, (id) => {
      const stream = readStreamCounterKey(counters.getCounterKey(id));
      const isLogStream = stream?.sessionId === image.sessionId && stream.streamId === config.logStreamId;
      return isLogStream ? counters.getRoundedCounterValue(id) : undefined;
    });
    return Math.min(...positions) >= commitPosition && recording.position >= image.position + image.lag;
  }
}

/** Whether `position` is too old to retransmit. False during a catch-up, because a replay waits for the follower. */
function isBeyondRetransmit(view: ConsensusView, position: number, termLength: number): boolean {
  // The retransmit window ends at the driver's send position, which can be half a term behind the end of the leader's
  // log.
  const minSentPosition = (view.leaderPosition ?? 0) - termLength / 2;
  return view.electionState === 'CLOSED' && position < minSentPosition - resendWindowLength(termLength);
}

/**
 * Releases committed entries to the services, by setting the commit position counter. The services apply the log up to
 * that counter, so its value must never decrease.
 */
export function publishCommitPosition(dependencies: LogDependencies, view: ConsensusView, waitQueue: WaitQueue): void {
  const { counters, memberFiles, syncLevel = 0 } = dependencies;
  if (view.commitPosition > counters.commitPosition.get()) {
    if (syncLevel > 0) {
      // Store the position before the services see it. After a restart, the member then knows that all entries that its
      // services have responded to are committed.
      memberFiles.recordCommit(view.commitPosition);
    }
    counters.commitPosition.set(view.commitPosition);
    waitQueue.signal();
  }
}
