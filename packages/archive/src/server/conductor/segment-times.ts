// SPDX-License-Identifier: Apache-2.0
// Tracks when segments were last written, using the monotonic clock. So a jump of the wall clock can't make data look
// older than it is, and a file whose modification time is in the future still ages.
//
// If a file changed between two checks, its modification time is clamped to the time between those checks. Files that
// existed at startup have no earlier check, so their age comes from the wall clock. That age is computed from both the
// wall clock at startup and the current wall clock, and the lower result is used.
import { type Clock, DELETION_DELAY_MS, elapsedNs, LARGE_CLOCK_STEP_MS, NS_PER_MS } from '@aeron/core/internal';
import { segmentBasePosition } from '../../common/segment-files.ts';
import type { RecordingStoppedReply } from '../../recorder/recorder-commands.ts';
import { startsBehindInFiles } from '../../storage/previous-recording.ts';
import type { RecordingDescriptor } from '../../storage/recording-descriptor.ts';
import type { RetainedSegment } from '../../storage/retention-plan.ts';
import type { SegmentStore } from '../../storage/segment-store.ts';

interface SegmentObservation {
  /** When the file was last checked. Any write that is not yet in `write` happened after this time. */
  lastCheckedMs: number;
  startsBehind?: boolean;
  /** The file's wall-clock modification time, and the monotonic time range in which the write happened. */
  write?: Readonly<{ modifiedMs: number; earliestMs: number; latestMs: number; isExact?: boolean }>;
}

export class SegmentTimes {
  readonly #store: SegmentStore;
  readonly #clock: Clock;
  readonly #startupWallClockOffsetMs: number;
  #observations = new Map<string, SegmentObservation>();
  #lastListedMs = Number.NEGATIVE_INFINITY;
  readonly #startupMs: number;
  /** Whether the suspension of age-based retention was logged. */
  isSuspensionLogged = false;

  constructor(store: SegmentStore, clock: Clock) {
    this.#store = store;
    this.#clock = clock;
    this.#startupMs = this.nowMs;
    this.#startupWallClockOffsetMs = clock.epochMs() - this.#startupMs;
    this.list();
  }

  get nowMs(): number {
    return elapsedNs(this.#clock) / NS_PER_MS;
  }

  /**
   * Detects a wall clock that was ahead at startup: a gap of more than a day between the last segment write and the
   * startup. Writes in the hour before startup are ignored, since a previous run may have had the same wrong clock.
   *
   * @param writtenMs the last write time of each segment.
   * @returns the gap while age-based retention must be suspended, and otherwise 0.
   */
  suspectedClockJumpMs(writtenMs: readonly number[]): number {
    const startMs = this.#startupMs;
    if (this.nowMs >= startMs + DELETION_DELAY_MS) {
      return 0;
    }
    const lastWriteBeforeStartMs = writtenMs.reduce(
      (last, each) => (each < startMs - DELETION_DELAY_MS ? Math.max(last, each) : last),
      Number.NEGATIVE_INFINITY,
    );
    const gapMs = Math.round(startMs - lastWriteBeforeStartMs);
    return Number.isFinite(gapMs) && gapMs > LARGE_CLOCK_STEP_MS ? gapMs : 0;
  }

  /** Lists the segments like `SegmentStore.list`, and starts tracking new ones. */
  list(): ReadonlyMap<number, readonly number[]> {
    const { nowMs } = this;
    const segments = this.#store.list();
    const names = [...segments].flatMap(([recordingId, bases]) => bases.map((base) => `${recordingId}-${base}`));
    this.#observations = new Map(
      names.map((name) => [name, this.#observations.get(name) ?? { lastCheckedMs: this.#lastListedMs }]),
    );
    this.#lastListedMs = nowMs;
    return segments;
  }

  /**
   * Computes a lower bound for the file modification times of each recording: the maximum start timestamp of that
   * recording and all earlier ones. An older modification time means that the clock was behind. Start timestamps in the
   * future are ignored.
   *
   * @param recordings sorted by id.
   * @returns wall-clock times, by recording id.
   */
  notBeforeMs(recordings: readonly RecordingDescriptor[]): ReadonlyMap<number, number> {
    const wallMs = Math.min(this.#clock.epochMs(), this.nowMs + this.#startupWallClockOffsetMs);
    const timesMs = new Map<number, number>();
    let latestMs = 0;
    for (const { recordingId, startTimestamp } of recordings) {
      latestMs = startTimestamp > wallMs ? latestMs : Math.max(latestMs, startTimestamp);
      timesMs.set(recordingId, latestMs);
    }
    return timesMs;
  }

  /** The recorder knows the time of its last write, which no step of the wall clock can distort. */
  onStopped(recording: RecordingDescriptor | undefined, { position, lastWriteNs }: RecordingStoppedReply): void {
    const base = recording === undefined ? -1 : segmentBasePosition(recording, position - 1);
    const writtenMs = this.nowMs - (this.#clock.nanoTime() - (lastWriteNs ?? -Infinity)) / NS_PER_MS;
    if (recording !== undefined && Number.isFinite(writtenMs) && this.#store.has(recording.recordingId, base)) {
      const modifiedMs = this.#store.modifiedMs(recording.recordingId, base);
      const write = { modifiedMs, earliestMs: writtenMs, latestMs: writtenMs, isExact: true };
      this.#observations.set(`${recording.recordingId}-${base}`, { lastCheckedMs: writtenMs, write });
    }
  }

  /** Returns when a segment was last written, in monotonic time. `notBeforeMs` is a lower bound in wall-clock time. */
  timesOf(recordingId: number, basePosition: number, notBeforeMs = 0): Omit<RetainedSegment, 'basePosition'> {
    const { nowMs } = this;
    const modifiedMs = this.#store.modifiedMs(recordingId, basePosition);
    const name = `${recordingId}-${basePosition}`;
    // An unknown file is newer than the last listing. Dating it now could put it after files that were written later.
    const observation = this.#observations.getOrInsert(name, { lastCheckedMs: this.#lastListedMs });
    if (observation.write?.modifiedMs !== modifiedMs) {
      observation.write = { modifiedMs, earliestMs: observation.lastCheckedMs, latestMs: nowMs };
    }
    observation.lastCheckedMs = nowMs;
    // If the wall clock has jumped since the start, use whichever offset makes the data look younger.
    const offsetMs = Math.min(this.#startupWallClockOffsetMs, this.#clock.epochMs() - nowMs);
    const wallMs = Math.max(modifiedMs, notBeforeMs);
    const { earliestMs, latestMs, isExact = false } = observation.write;
    return { modifiedMs: Math.min(Math.max(wallMs - offsetMs, earliestMs), latestMs), fileTimeMs: modifiedMs, isExact };
  }

  /** Whether a recording has the mark `BEHIND`. It is read only once if the recording has stopped. */
  startsBehind(recording: RecordingDescriptor): boolean {
    const { recordingId, startPosition, stopPosition } = recording;
    const observation = this.#observations.get(`${recordingId}-${segmentBasePosition(recording, startPosition)}`);
    const startsBehind = observation?.startsBehind ?? startsBehindInFiles(this.#store, recording);
    if (observation !== undefined && stopPosition > startPosition) {
      observation.startsBehind = startsBehind;
    }
    return startsBehind;
  }
}
