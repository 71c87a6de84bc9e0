// SPDX-License-Identifier: Apache-2.0
/** Computes the position range of a replay request, and checks that the recording contains it. Pure function. */

import { FRAME_ALIGNMENT } from '@aeron/codecs/internal';
import { withFields } from '@aeron/core/internal';
import { FROM_START, REPLAY_ALL_AND_STOP } from '../../client/control/replay-params.ts';
import { ArchiveError } from '../../common/archive-error.ts';
import { NULL_POSITION, type RecordingDescriptor } from '../../storage/recording-descriptor.ts';

/** The replay limit for following a live recording until it stops. */
const NO_LIMIT = 2 ** 63;

export interface ReplayRequestRange {
  /** FROM_START, or the start of a frame. */
  readonly position: number;
  /** A length in bytes, REPLAY_ALL_AND_FOLLOW or REPLAY_ALL_AND_STOP. */
  readonly length: number;
  /** The maximum size of one file read. If it is 0 or less, the archive's own setting applies. */
  readonly fileIoMaxLength?: number;
}

export interface ReplayRange {
  readonly replayPosition: number;
  /** Position after the last byte to send; 2^63 to follow a live recording until it stops. */
  readonly replayLimit: number;
}

/**
 * @param limitPosition the position up to which a live recording may be read now, or undefined for a stopped recording.
 * @throws ArchiveError if the recording does not contain the requested range.
 */
export function replayRange(
  recording: Pick<RecordingDescriptor, 'recordingId' | 'startPosition' | 'stopPosition' | 'mtuLength'>,
  { position, length, fileIoMaxLength = 0 }: ReplayRequestRange,
  limitPosition: number | undefined,
): ReplayRange {
  const { recordingId, startPosition, stopPosition, mtuLength } = recording;
  const isLive = limitPosition !== undefined;
  const endPosition = limitPosition ?? stopPosition;
  const replayPosition = position === FROM_START ? startPosition : position;
  const requestedText = withFields`requested replay start position=${replayPosition}`;
  if (replayPosition % FRAME_ALIGNMENT !== 0) {
    const text = `is not a multiple of FRAME_ALIGNMENT (${FRAME_ALIGNMENT}) for recording ${recordingId}`;
    throw new ArchiveError('GENERIC', withFields`${requestedText} ${text}`);
  }
  if (replayPosition < startPosition) {
    const text = withFields`is less than recording start position=${startPosition} for recording ${recordingId}`;
    throw new ArchiveError('INVALID_POSITION', withFields`${requestedText} ${text}`);
  }
  // A replay may start at the end of a live recording, but not at the end of a stopped one. FROM_START always passes
  // this check, so it is the only way to replay an empty stopped recording.
  const isAtOrAfterStop = stopPosition !== NULL_POSITION && position >= stopPosition;
  if (!isAtOrAfterStop && fileIoMaxLength > 0 && fileIoMaxLength < mtuLength) {
    throw new ArchiveError('GENERIC', withFields`fileIoMaxLength=${fileIoMaxLength} < mtuLength=${mtuLength}`);
  }
  if (isAtOrAfterStop || replayPosition > endPosition) {
    const text = withFields`must be less than the limit position=${isAtOrAfterStop ? stopPosition : endPosition} for recording ${recordingId}`;
    throw new ArchiveError('INVALID_POSITION', withFields`${requestedText} ${text}`);
  }
  if (length === REPLAY_ALL_AND_STOP && endPosition === replayPosition) {
    const text = withFields`when replaying and stopping the replay length must be non-zero, recordingId=${recordingId}`;
    throw new ArchiveError('EMPTY_RECORDING', text);
  }
  if (length < REPLAY_ALL_AND_STOP) {
    const details = withFields`replayLength=${length}, length=${length}, stopPosition=${endPosition}, replayPosition=${replayPosition}`;
    throw new ArchiveError(
      'GENERIC',
      withFields`replay length must be positive: ${details} for recording ${recordingId}`,
    );
  }
  const maxReplayLimit = isLive && length !== REPLAY_ALL_AND_STOP ? NO_LIMIT : endPosition;
  return {
    replayPosition,
    replayLimit: length < 0 ? maxReplayLimit : Math.min(replayPosition + length, maxReplayLimit),
  };
}
