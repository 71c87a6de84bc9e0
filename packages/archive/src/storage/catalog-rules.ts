// SPDX-License-Identifier: Apache-2.0
/** The consequences of a change to a catalog entry. Pure functions. */
import { ArchiveError } from '../common/archive-error.ts';
import type { CatalogSync } from './catalog-file.ts';
import type { Damage } from './commit-file.ts';
import { descriptorProblem, NULL_POSITION, type RecordingDescriptor } from './recording-descriptor.ts';
import type { RecoveryMark } from './recovery-mark.ts';

/**
 * A change that gives up or takes over segment files must be on the disk at once. Otherwise a power failure could bring
 * back a description whose files are gone, and recovery would cut the recording there.
 */
export function syncOf(before: RecordingDescriptor, after: RecordingDescriptor): CatalogSync {
  const staysStopped = before.stopPosition !== NULL_POSITION && after.stopPosition !== NULL_POSITION;
  const movesEnd = staysStopped && before.stopPosition !== after.stopPosition;
  const isStartOrStop = !staysStopped && before.stopPosition !== after.stopPosition;
  const usual = isStartOrStop ? 'later' : 'configured';
  return movesEnd || before.startPosition !== after.startPosition || before.state !== after.state ? 'always' : usual;
}

export function checkDescriptor(descriptor: RecordingDescriptor): void {
  const problem = descriptorProblem(descriptor);
  if (problem !== undefined) {
    throw new ArchiveError('GENERIC', `invalid recording: recordingId=${descriptor.recordingId} ${problem}`);
  }
}

/** The mark of a recording that is about to be described anew. @param oldStopPosition 0 for a new recording. */
export function nextMark(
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
  // Active from now on. Data that a Java archive recorded before counts as durable, as it does there.
  return { durablePosition: mark?.durablePosition ?? Math.max(startPosition, oldStopPosition), boot, generation: 0 };
}

/** Damage is gone once the recording is truncated before it, or starts after it. */
export function remainingDamage(
  damage: Damage | undefined,
  { startPosition = 0, stopPosition = NULL_POSITION }: Partial<RecordingDescriptor>,
): Damage | undefined {
  if (damage === undefined || (stopPosition !== NULL_POSITION && stopPosition <= damage.position)) {
    return undefined;
  }
  if (startPosition <= damage.position) {
    return damage;
  }
  return damage.end === 'intact' ? undefined : { ...damage, position: startPosition };
}

/** One report for two findings: the first position, and the worse end. */
export function joinDamage(known: Damage | undefined, found: Damage): Damage {
  const first = known !== undefined && known.position <= found.position ? known : found;
  return {
    ...first,
    end: known === undefined || known.end === 'intact' || found.end === 'unknown' ? found.end : known.end,
  };
}
