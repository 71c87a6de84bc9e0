// SPDX-License-Identifier: Apache-2.0
/**
 * Commands of the archive's conductor to the recorder, and the recorder's replies. They are plain data, because the
 * recorder may run in another thread. The recorder maps the log of the image itself. The conductor keeps the Image open
 * until it gets `recordingStopped`.
 */

import { type CounterReference, type MessageText, withFields } from '@aeron/core/internal';
import type { CommitVersion } from '../checksum/frame-digest.ts';
import type { ArchiveErrorCode } from '../common/archive-error.ts';
import type { RecordingGeometry } from '../common/segment-files.ts';
import type { SyncMarker } from '../storage/commit-file.ts';

/** The durability state of a recording, as tracked by the conductor. */
export interface SyncedRecording extends RecordingGeometry {
  /** Everything before this position is already durable. */
  readonly durablePosition: number;
  /** How often the recording was truncated. A sync that started before the latest truncation is stale. */
  readonly revision: number;
}

export interface SyncPolicy {
  /**
   * The sync level, with the same values as `fileSyncLevel`. If it is above 0, the sender must first make the catalog
   * entry and all data before the join position durable.
   */
  readonly syncLevel: number;
  /** The values, other than the position, to write into each `SyncMarker`. Unset if there is no commit file. */
  readonly protection?: (Omit<SyncMarker, 'position'> & { readonly version: CommitVersion }) | undefined;
}

/** Records an image from its join position on. */
export interface StartRecordingCommand extends SyncedRecording, SyncPolicy {
  readonly type: 'startRecording';
  /** Whether the recorder writes the time index. */
  readonly indexesTimes: boolean;
  /** For a new recording: the last time of its stream's previous recording, if that has stopped. */
  readonly previousEndMs?: number | undefined;
  /** Whether the recorder must ask for each segment, with `segmentNeeded`. */
  readonly hasDiskLimit: boolean;
  /** Path of the image's log. */
  readonly logFile: string;
  /** Whether the channel has `latest=true`, so that the driver may clear frames before they are recorded. */
  readonly mayBeOverrun?: boolean;
  /** The join position of the image. It must equal the stop position if the recording is extended. */
  readonly joinPosition: number;
  /** The subscriber position of the image. The recorder advances this counter itself, without the Image object. */
  readonly subscriberPosition: CounterReference;
  /**
   * The counter `rec-pos`, which starts at the join position. It shows the written position at sync level 0, and the
   * synced position at higher levels.
   */
  readonly recordingPosition: CounterReference;
}

/** Stops a recording at its written position. The recorder replies `recordingStopped`. No-op for an unknown id. */
export interface StopRecordingCommand {
  readonly type: 'stopRecording';
  readonly recordingId: number;
}

/**
 * The image of a recording is unavailable. The recorder writes the frames that the log still has, and then replies
 * `recordingStopped`. No-op for an unknown recording.
 */
export interface DrainRecordingCommand {
  readonly type: 'drainRecording';
  readonly recordingId: number;
}

/** The recorder writes the time index from now on, because a replication has stopped copying it. */
export interface IndexTimesCommand {
  readonly type: 'indexTimes';
  readonly recordingId: number;
}

/** The response to `segmentNeeded`: the recording may be written up to `writeLimit`. */
export interface GrantSegmentCommand {
  readonly type: 'grantSegment';
  readonly recordingId: number;
  readonly writeLimit: number;
}

/** Syncs all written data of a recording to disk now. The recorder replies `recordingDurable`. */
export interface SyncRecordingCommand extends SyncedRecording {
  readonly type: 'syncRecording';
  /** The recording has been written at least up to this position. */
  readonly position: number;
}

export type RecorderCommand =
  | StartRecordingCommand
  | StopRecordingCommand
  | DrainRecordingCommand
  | IndexTimesCommand
  | GrantSegmentCommand
  | SyncRecordingCommand;

/** The reason why a recording or replay ended early. The client that requested it gets this error. */
export interface ArchiveFailure {
  readonly code: ArchiveErrorCode;
  readonly message: string;
}

/**
 * The recorder no longer uses the recording, its log buffer or its counters. Sent after `stopRecording`, at the end of
 * the stream, or after an error.
 */
export interface RecordingStoppedReply {
  readonly type: 'recordingStopped';
  readonly recordingId: number;
  /** All data before this position is in the segment files. */
  readonly position: number;
  /** The `nanoTime` of the last write, or -Infinity if there was none. A failed recording omits it. */
  readonly lastWriteNs?: number;
  readonly error?: ArchiveFailure;
}

/**
 * Everything before the position survives a power failure. The conductor first updates the catalog, and then tells the
 * clients. This reply may also come after `recordingStopped`. With a `fileSyncLevel` above 0, the counter `rec-pos`
 * shows the durable position sooner than this reply.
 */
export interface RecordingDurableReply {
  readonly type: 'recordingDurable';
  readonly recordingId: number;
  readonly position: number;
  readonly revision: number;
}

/** A recording with a disk limit needs the segment that holds `position`, which is its current write limit. */
export interface SegmentNeededReply {
  readonly type: 'segmentNeeded';
  readonly recordingId: number;
  readonly position: number;
  /** Whether everything before the position is written, so that the recording waits. */
  readonly isBlocked: boolean;
}

/** A sync failed, so data after the last durable position may be lost, although it is still readable. */
export interface SyncFailedReply {
  readonly type: 'syncFailed';
  readonly recordingId: number;
}

/** A problem that operators must know about, although recordings continue. */
export type RecordingWarning =
  /** The archive directory's usable space fell below the threshold or, if `isLow` is false, rose above it again. */
  | {
      readonly kind: 'lowSpace';
      readonly usableBytes: number;
      readonly thresholdBytes: number;
      readonly isLow: boolean;
    }
  /** A segment file was deleted while it was being written. The recorder restored it. */
  | { readonly kind: 'segmentRestored'; readonly recordingId: number; readonly segmentFile: string };

export interface RecordingWarningReply {
  readonly type: 'recordingWarning';
  readonly warning: RecordingWarning;
}

/** Returns the log message for a warning. */
export function warningText(warning: RecordingWarning): MessageText {
  if (warning.kind === 'segmentRestored') {
    const { recordingId, segmentFile } = warning;
    return withFields`segment file was deleted while being written, and was restored: recordingId=${recordingId} file=${segmentFile}`;
  }
  const { isLow, usableBytes, thresholdBytes } = warning;
  const problem = isLow ? 'archive disk is almost full' : 'archive disk has enough free space again';
  return withFields`${problem}: usableBytes=${usableBytes} thresholdBytes=${thresholdBytes}`;
}

export type RecorderReply =
  RecordingStoppedReply | RecordingDurableReply | SegmentNeededReply | SyncFailedReply | RecordingWarningReply;
