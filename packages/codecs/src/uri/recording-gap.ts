// SPDX-License-Identifier: Apache-2.0
/** The data that is missing before a recording. It is a gap, or it was deleted. */
import { ChannelUri } from './channel-uri.ts';
import {
  feedKeysOf,
  PREVIOUS_STOP_PARAMETER,
  previousStopOf,
  type RecordingStart,
  resumedAtOf,
  skippedBytesOf,
} from './recording-start.ts';

/**
 * Whether data may have been deleted from the start. Only whole segments are deleted. If no gap is stored, a recording
 * that joined its stream exactly at the start of a later term looks the same.
 */
export function hasLostStart(recording: RecordingStart): boolean {
  const { startPosition, termBufferLength } = recording;
  const firstPosition = resumedAtOf(recording) ?? 0;
  return startPosition > firstPosition && startPosition % termBufferLength === 0;
}

/**
 * The `skippedBytes` of a recording's first message.
 *
 * @param isFromDate whether the reader asked for a date, and so for any data that was deleted after it.
 */
export function missingBytesOf(recording: RecordingStart, isFromDate: boolean): number {
  const { startPosition } = recording;
  const from = previousStopOf(recording) ?? (isFromDate && hasLostStart(recording) ? 0 : startPosition);
  return Math.max(startPosition - from, 0);
}

/** What a reader misses of a deleted recording: its data, and the gap before it. */
export function deletedBytesOf(recording: RecordingStart & { readonly stopPosition: number }): number {
  return missingBytesOf(recording, true) + Math.max(recording.stopPosition - recording.startPosition, 0);
}

export interface ListedRecording extends GapRecording {
  readonly recordingId: number;
  readonly startTimestamp: number;
  readonly stopTimestamp: number;
  readonly isDeleted: boolean;
}

/**
 * The bytes of deleted recordings and segments, by the id of the next recording of their feed that has data.
 *
 * @param recordings sorted by id.
 * @param fromMs only what was recorded since then counts. Without it, a feed starts with its oldest stored recording.
 */
export function deletedBytesBefore(
  recordings: readonly ListedRecording[],
  fromMs: number | undefined,
): Map<number, number> {
  const bytesById = new Map<number, number>();
  for (const feed of Map.groupBy(recordings, (each) => feedKeysOf(each).at(-1)).values()) {
    let [bytes, hasStarted] = [0, fromMs !== undefined];
    for (const recording of feed) {
      if (recording.isDeleted) {
        bytes += hasStarted && recording.stopTimestamp >= (fromMs ?? -Infinity) ? deletedBytesOf(recording) : 0;
      } else if (recording.stopPosition !== recording.startPosition) {
        // A reader from a date finds the deleted segments itself.
        const isInside = hasStarted && fromMs === undefined;
        bytes += isInside ? missingBytesOf(recording, true) - missingBytesOf(recording, false) : 0;
        bytesById.set(recording.recordingId, bytes);
        [bytes, hasStarted] = [0, true];
      }
    }
  }
  return bytesById;
}

type GapRecording = RecordingStart & {
  readonly streamId: number;
  readonly sessionId: number;
  readonly initialTermId: number;
  readonly stopPosition: number;
};

/** Extends the gap before a recording over the parts of its publication that were deleted, hidden or not selected. */
export class MissingParts {
  /** The stop position of each publication's last recording. */
  readonly #stopPositions = new Map<string, number>();

  /** Call it in the order of the ids. @returns the recording, with a gap from the end of the last added part. */
  add<Recording extends GapRecording>(recording: Recording): Recording {
    const key = keyOf(recording, undefined);
    const stopPosition = this.#stopPositions.get(key) ?? -1;
    this.#stopPositions.set(key, recording.stopPosition);
    if (stopPosition < 0 || stopPosition >= (previousStopOf(recording) ?? 0)) {
      return recording;
    }
    const uri = ChannelUri.parse(recording.originalChannel);
    uri.put(PREVIOUS_STOP_PARAMETER, String(stopPosition));
    return { ...recording, originalChannel: uri.toString() };
  }
}

/** The gaps before recordings without a message. The next message of the same publication reports them. */
export class UnreportedGaps<Recording extends GapRecording> {
  /** By publication and stop position. */
  readonly #recordings = new Map<string, Recording>();

  /** The recordings whose gap no message has reported. */
  get recordings(): Recording[] {
    return [...this.#recordings.values()];
  }

  add(recording: Recording): void {
    // A recording without a gap would replace the one that it follows.
    if (skippedBytesOf(recording) > 0) {
      this.#recordings.set(keyOf(recording, recording.stopPosition), recording);
    }
  }

  /** Removes the gaps that lead up to a recording. @returns their bytes. */
  takeBefore(recording: Recording): number {
    let bytes = 0;
    for (let next: Recording | undefined = recording; next !== undefined;) {
      const key = keyOf(next, previousStopOf(next));
      next = this.#recordings.get(key);
      this.#recordings.delete(key);
      bytes += next === undefined ? 0 : missingBytesOf(next, false);
    }
    return bytes;
  }
}

function keyOf({ streamId, sessionId, initialTermId }: GapRecording, position: number | undefined): string {
  return `${streamId}:${sessionId}:${initialTermId}:${position}`;
}
