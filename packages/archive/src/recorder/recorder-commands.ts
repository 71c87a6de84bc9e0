// SPDX-License-Identifier: Apache-2.0
/**
 * Commands of the archive's conductor to the recorder, and the recorder's replies. They are plain data, because the recorder may run in
 * another thread. The recorder maps the log of the image itself. The conductor keeps the Image open until it gets `recordingStopped`.
 */

import type { ArchiveErrorCode } from '../errors/archive-error.ts';
import type { CounterReference } from './guarded-counter.ts';
import type { RecordingGeometry } from './recording-sync.ts';

/** Records an image from its join position on. */
export interface StartRecordingCommand {
  readonly type: 'startRecording';
  readonly recordingId: number;
  /** Path of the image's log. */
  readonly logFile: string;
  /** Where the image was joined. It must be the stop position if the recording is extended. */
  readonly joinPosition: number;
  /** Start of the whole recording. It decides where segment files begin. */
  readonly startPosition: number;
  /** Bytes. */
  readonly segmentFileLength: number;
  /** The subscriber position of the image. The recorder moves it in place of the Image. */
  readonly subscriberPosition: CounterReference;
  /** The counter `rec-pos`: how far the recording was written. The conductor initialises it to the join position. */
  readonly recordingPosition: CounterReference;
  /** Everything before it is on the disk already: `catalog.durablePosition(recordingId)`. */
  readonly durablePosition: number;
}

/** Stops at the position that has been written. The recorder replies `recordingStopped`. No-op for an unknown recording. */
export interface StopRecordingCommand {
  readonly type: 'stopRecording';
  readonly recordingId: number;
}

/** Forces the rest of a stopped recording to disk. The recorder replies `recordingDurable`. No-op while it is doing so. */
export interface SyncRecordingCommand extends RecordingGeometry {
  readonly type: 'syncRecording';
  readonly durablePosition: number;
  readonly stopPosition: number;
}

export type RecorderCommand = StartRecordingCommand | StopRecordingCommand | SyncRecordingCommand;

/** Why a recording or replay ended early. The client that requested it gets this error. */
export interface ArchiveFailure {
  readonly code: ArchiveErrorCode;
  readonly message: string;
}

/**
 * The recorder has finished with the recording, its log and its counters: after `stopRecording`, at the end of the stream, or
 * because of an error.
 */
export interface RecordingStoppedReply {
  readonly type: 'recordingStopped';
  readonly recordingId: number;
  /** Everything before it is in the segment files. */
  readonly position: number;
  readonly error?: ArchiveFailure;
}

/**
 * Everything before the position survives a power failure. The conductor updates the catalog first, then the clients. This reply may also
 * follow `recordingStopped`. With a `fileSyncLevel` above 0, data is durable as soon as it is recorded.
 */
export interface RecordingDurableReply {
  readonly type: 'recordingDurable';
  readonly recordingId: number;
  readonly position: number;
}

/** A problem that operators must know about, although recordings go on. */
export type RecordingWarning =
  /** Usable space of the archive directory is below the threshold. `isLow` false: above it again. */
  | {
      readonly kind: 'lowSpace';
      readonly usableBytes: number;
      readonly thresholdBytes: number;
      readonly isLow: boolean;
    }
  /** Somebody deleted a segment file while it was written. The recorder has written it again. */
  | { readonly kind: 'segmentRestored'; readonly recordingId: number; readonly segmentFile: string };

export interface RecordingWarningReply {
  readonly type: 'recordingWarning';
  readonly warning: RecordingWarning;
}

/** The text of a warning in logs. */
export function warningText(warning: RecordingWarning): string {
  if (warning.kind === 'segmentRestored') {
    const { recordingId, segmentFile } = warning;
    return `segment file was deleted while it was written, and is restored: recordingId=${recordingId} file=${segmentFile}`;
  }
  const { isLow, usableBytes, thresholdBytes } = warning;
  const problem = isLow ? 'disk of the archive is almost full' : 'disk of the archive has space again';
  return `${problem}: usableBytes=${usableBytes} thresholdBytes=${thresholdBytes}`;
}

export type RecorderReply = RecordingStoppedReply | RecordingDurableReply | RecordingWarningReply;
