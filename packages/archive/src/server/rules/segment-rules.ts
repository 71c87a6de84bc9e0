// SPDX-License-Identifier: Apache-2.0
/** Checks whether segments may be removed from a recording, or moved to another one. Pure functions. */

import { FRAME_ALIGNMENT } from '@aeron/codecs/internal';
import { withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import { segmentBasePosition } from '../../common/segment-files.ts';
import { NULL_POSITION, type RecordingDescriptor } from '../../storage/recording-descriptor.ts';

/** The fields that must match for a segment migration. */
const MATCHING_FIELDS = ['segmentFileLength', 'termBufferLength', 'initialTermId', 'streamId', 'mtuLength'] as const;

/** @throws ArchiveError ACTIVE_RECORDING if the recording is still active. The message includes `action`. */
export function checkStopped({ recordingId, stopPosition }: RecordingDescriptor, action: 'truncate' | 'purge'): void {
  if (stopPosition === NULL_POSITION) {
    throw new ArchiveError(
      'ACTIVE_RECORDING',
      `cannot ${action} active recording${action === 'purge' ? ` ${recordingId}` : ''}`,
    );
  }
}

/** @throws ArchiveError ACTIVE_RECORDING or INVALID_POSITION. */
export function checkTruncate(recording: RecordingDescriptor, position: number): void {
  checkStopped(recording, 'truncate');
  const { startPosition, stopPosition } = recording;
  if (!(position >= startPosition && position <= stopPosition && position % FRAME_ALIGNMENT === 0)) {
    const details = withFields`start=${startPosition} stop=${stopPosition} alignment=${FRAME_ALIGNMENT}`;
    throw new ArchiveError('INVALID_POSITION', withFields`invalid position ${position}: ${details}`);
  }
}

/**
 * Checks a new start position for a recording. It must be the start of a later segment, and the recording must keep its
 * last segment.
 *
 * @param endPosition how far the recording has been written.
 * @throws ArchiveError GENERIC.
 */
export function checkNewStartPosition(
  recording: RecordingDescriptor,
  newStartPosition: number,
  endPosition: number,
): void {
  const { startPosition, segmentFileLength } = recording;
  const lowerBound = segmentBasePosition(recording, startPosition) + segmentFileLength;
  const upperBound = segmentBasePosition(recording, endPosition);
  const basePosition = segmentBasePosition(recording, newStartPosition);
  const newStartText = withFields`newStartPosition=${newStartPosition}`;
  if (newStartPosition !== basePosition) {
    throw new ArchiveError('GENERIC', withFields`invalid segment start: ${newStartText}`);
  }
  if (newStartPosition < lowerBound) {
    throw new ArchiveError('GENERIC', withFields`invalid detach: ${newStartText} lowerBound=${lowerBound}`);
  }
  if (newStartPosition > upperBound) {
    const details = withFields`upperBound=${upperBound}`;
    throw new ArchiveError('GENERIC', withFields`invalid detach: in use, ${newStartText} ${details}`);
  }
}

/**
 * Checks that segments can move between two recordings. One recording must begin where the other ends, and that
 * position must be a segment boundary in both.
 *
 * @throws ArchiveError that describes the mismatch.
 */
export function checkMigration(source: RecordingDescriptor, destination: RecordingDescriptor): void {
  if (source.stopPosition === NULL_POSITION) {
    throw new ArchiveError('GENERIC', `recording ${source.recordingId} is still active`);
  }
  const mismatchedField = MATCHING_FIELDS.find((name) => source[name] !== destination[name]);
  if (mismatchedField !== undefined) {
    const name = mismatchedField.replace(/^./, (first) => first.toUpperCase());
    const values = `src${name}=${source[mismatchedField]} dst${name}=${destination[mismatchedField]}`;
    throw new ArchiveError('GENERIC', `invalid migrate: ${values}`);
  }
  const isSourceBeforeDestination = source.stopPosition === destination.startPosition;
  if (!isSourceBeforeDestination && source.startPosition !== destination.stopPosition) {
    const src = withFields`srcStartPosition=${source.startPosition} srcStopPosition=${source.stopPosition}`;
    const dst = withFields`dstStartPosition=${destination.startPosition} dstStopPosition=${destination.stopPosition}`;
    throw new ArchiveError('GENERIC', withFields`invalid migrate: src and dst are not contiguous ${src} ${dst}`);
  }
  const joinPosition = isSourceBeforeDestination ? source.stopPosition : source.startPosition;
  for (const [label, recording] of Object.entries({ src: source, dst: destination })) {
    if (segmentBasePosition(recording, joinPosition) !== joinPosition) {
      const problem = `join position is not on segment boundary of ${label} recording`;
      const range = withFields`startPosition=${recording.startPosition} stopPosition=${recording.stopPosition}`;
      const lengths = withFields`termBufferLength=${recording.termBufferLength} segmentFileLength=${recording.segmentFileLength}`;
      const details = withFields`seamPosition=${joinPosition} ${range} ${lengths}`;
      throw new ArchiveError('GENERIC', withFields`invalid migrate: ${problem} ${details}`);
    }
  }
}
