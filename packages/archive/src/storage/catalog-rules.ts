// SPDX-License-Identifier: Apache-2.0
/** Pure functions for how a change affects a catalog entry's sync mode, recovery mark, epochs and known corruption. */
import { withFields } from '@aeron/core/internal';
import { mergeSpans, singleEpochSpan } from '../checksum/frame-checksums.ts';
import { ArchiveError } from '../common/archive-error.ts';
import type { CatalogSyncMode } from './catalog-file.ts';
import type { CommitRecord, Corruption } from './commit-file.ts';
import { descriptorProblem, NULL_POSITION, type RecordingDescriptor } from './recording-descriptor.ts';
import type { RecoveryMark } from './recovery-mark.ts';

/**
 * Decides when a change of an entry must be synced. A change that removes segment files from a recording, or adds files
 * to it, must be durable immediately. Otherwise a power failure could bring back a descriptor whose files are gone, and
 * recovery would truncate the recording there.
 */
export function chooseSyncMode(before: RecordingDescriptor, after: RecordingDescriptor): CatalogSyncMode {
  const isStoppedBeforeAndAfter = before.stopPosition !== NULL_POSITION && after.stopPosition !== NULL_POSITION;
  const changesStopPosition = isStoppedBeforeAndAfter && before.stopPosition !== after.stopPosition;
  const isStartOrStop = !isStoppedBeforeAndAfter && before.stopPosition !== after.stopPosition;
  const defaultMode = isStartOrStop ? 'later' : 'configured';
  return changesStopPosition || before.startPosition !== after.startPosition || before.state !== after.state
    ? 'always'
    : defaultMode;
}

export function checkDescriptor(descriptor: RecordingDescriptor): void {
  const problem = descriptorProblem(descriptor);
  if (problem !== undefined) {
    throw new ArchiveError('GENERIC', withFields`invalid recording: recordingId=${descriptor.recordingId} ${problem}`);
  }
}

/**
 * Computes the new `RecoveryMark` of a recording whose catalog entry is about to be rewritten.
 * @param oldStopPosition the stop position before the change; 0 for a new recording.
 */
export function nextRecoveryMark(
  mark: RecoveryMark | undefined,
  oldStopPosition: number,
  { startPosition, stopPosition }: RecordingDescriptor,
  boot: number,
): RecoveryMark | undefined {
  if (stopPosition !== NULL_POSITION) {
    return mark && { ...mark, durablePosition: Math.min(mark.durablePosition, stopPosition) };
  }
  if (oldStopPosition === NULL_POSITION || (boot === 0 && mark === undefined)) {
    return mark;
  }
  // The recording becomes active. Assume, as Java Aeron does, that data recorded earlier by a Java archive is durable.
  return { durablePosition: mark?.durablePosition ?? Math.max(startPosition, oldStopPosition), boot, generation: 0 };
}

/**
 * Returns the epoch spans after a change. Extending a recording starts a new epoch. Otherwise recovery would still
 * trust the previous epoch's sync marker, although a truncation may have removed that epoch's frames.
 */
export function nextEpochSpans(
  { spans, generation }: CommitRecord,
  { stopPosition }: RecordingDescriptor,
  after: RecordingDescriptor,
): CommitRecord['spans'] {
  const isExtended = stopPosition !== NULL_POSITION && after.stopPosition === NULL_POSITION;
  return isExtended ? mergeSpans(spans, stopPosition, [singleEpochSpan(stopPosition, generation + 1)]) : spans;
}

/** Returns the corruption that still is within the recording after its start or stop position has changed. */
export function remainingCorruption(
  corruption: Corruption | undefined,
  { startPosition = 0, stopPosition = NULL_POSITION }: Partial<RecordingDescriptor>,
): Corruption | undefined {
  if (corruption === undefined || (stopPosition !== NULL_POSITION && stopPosition <= corruption.position)) {
    return undefined;
  }
  if (startPosition <= corruption.position) {
    return corruption;
  }
  return corruption.end === 'intact' ? undefined : { ...corruption, position: startPosition };
}

/** Merges two corruption reports. The result has the earlier position, and the more severe `end` status. */
export function mergeCorruption(previous: Corruption | undefined, reported: Corruption): Corruption {
  const earlierCorruption = previous !== undefined && previous.position <= reported.position ? previous : reported;
  return {
    ...earlierCorruption,
    end:
      previous === undefined || previous.end === 'intact' || reported.end === 'unknown' ? reported.end : previous.end,
  };
}
