// SPDX-License-Identifier: Apache-2.0
/**
 * Commands of the archive's conductor to the replayer, and the replayer's replies. They are plain data, because the
 * replayer may run in another thread. The replayer maps the log of the publication itself and is its only writer. The
 * conductor keeps the ExclusivePublication open until it gets `replayEnded`, and never offers to it.
 */

import type { CounterReference } from '@aeron/core/internal';
import type { EpochSpan } from '../checksum/frame-checksums.ts';
import type { ArchiveFailure } from '../recorder/recorder-commands.ts';

/** Replays a part of a recording into a publication whose initial position is `replayPosition`. */
export interface StartReplayCommand {
  readonly type: 'startReplay';
  readonly replaySessionId: bigint;
  readonly recordingId: number;
  /** First position to send. */
  readonly replayPosition: number;
  /**
   * The position at which the replay ends. A frame that begins before this position is sent in full. The value 2^63
   * follows a live recording until it stops.
   */
  readonly replayLimit: number;
  /**
   * The limit for reading the recording: either its stop position or a counter. The counter is `rec-pos` for a live
   * recording, or the limit counter of a bounded replay. When the counter is closed, its last value becomes the end of
   * the replay.
   */
  readonly readLimit: number | CounterReference;
  /** Path of the publication's log. */
  readonly logFile: string;
  /** The id of the counter that holds the position up to which the publication may write. */
  readonly publicationLimitId: number;
  /** The maximum size of one read. */
  readonly fileIoMaxLength: number;
  /** The start position from the recording's descriptor. */
  readonly startPosition: number;
  /** Stream id in the recorded frames. */
  readonly streamId: number;
  /** The length in bytes. */
  readonly segmentFileLength: number;
  /** The length in bytes. */
  readonly termBufferLength: number;
  readonly initialTermId: number;
  /** The recording's epochs, against which each frame is verified. If omitted, only the headers are checked. */
  readonly spans?: readonly EpochSpan[] | undefined;
}

/** Reports that a protected recording was extended. Bounded replays may continue into the appended data. */
export interface EpochStartedCommand {
  readonly type: 'epochStarted';
  readonly recordingId: number;
  readonly spans: readonly EpochSpan[];
}

/** Stops a replay at its current position. The replayer replies `replayEnded`. No-op for an unknown replay. */
export interface StopReplayCommand {
  readonly type: 'stopReplay';
  readonly replaySessionId: bigint;
}

/**
 * A live recording has stopped. Replays whose `readLimit` is that recording's `rec-pos` end at the stop position. The
 * conductor sends this command before it closes the counter, because the counter's value may be gone when the replayer
 * next reads it.
 */
export interface RecordingEndedCommand {
  readonly type: 'recordingEnded';
  readonly recordingPosition: CounterReference;
  readonly stopPosition: number;
}

export type ReplayerCommand = StartReplayCommand | StopReplayCommand | RecordingEndedCommand | EpochStartedCommand;

/** The segment file exists and the first frame is valid, so the conductor can respond OK to the client. */
export interface ReplayStartedReply {
  readonly type: 'replayStarted';
  readonly replaySessionId: bigint;
}

/** The replayer has released the replay and its log. Always the last reply, even without a `replayStarted`. */
export interface ReplayEndedReply {
  readonly type: 'replayEnded';
  readonly replaySessionId: bigint;
  /** Everything before this position was sent. */
  readonly position: number;
  /** Whether the replay reached its end. The conductor closes the publication if so, and revokes it if not. */
  readonly isComplete: boolean;
  readonly error?: ArchiveFailure;
}

export type ReplayerReply = ReplayStartedReply | ReplayEndedReply;
