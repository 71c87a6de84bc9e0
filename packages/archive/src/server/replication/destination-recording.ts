// SPDX-License-Identifier: Apache-2.0
/** Prepares the destination recording of a replication. */

import { NULL_VALUE } from '@aeron/codecs/internal';
import { joinMessages, withFields } from '@aeron/core/internal';
import type { RecordingDescriptor as SourceDescriptor } from '../../client/control/recording-descriptor.ts';
import { ArchiveError } from '../../common/archive-error.ts';
import { segmentBasePosition } from '../../common/segment-files.ts';
import { NULL_POSITION, type RecordingDescriptor } from '../../storage/recording-descriptor.ts';
import type { ConductorDependencies } from '../base/conductor-dependencies.ts';
import { requireRecording } from '../rules/recording-rules.ts';

/** Fields that must match before a replication can extend the destination recording. */
const MATCHING_FIELDS = ['initialTermId', 'termBufferLength', 'mtuLength', 'streamId'] as const;

/**
 * Creates or finds the recording that a replication writes to. A new recording starts empty, with the properties of its
 * source. An existing empty recording also takes over the source's properties.
 *
 * @param isForMember whether the recording belongs to a cluster member. An empty recording then keeps its own start
 *   position, start time and original channel. A member's log begins at its snapshots, so the start position must not
 *   move. The member also recognises its log by the start time and the original channel.
 * @throws ArchiveError UNKNOWN_RECORDING, ACTIVE_RECORDING, or GENERIC if the recording can't be continued from its
 *   source.
 */
export function prepareDestination(
  { catalog, store }: ConductorDependencies,
  dstRecordingId: number,
  source: SourceDescriptor,
  isForMember: boolean,
): RecordingDescriptor {
  const { recordingId, ...info } = source;
  const { startPosition, startTimestamp } = source;
  const empty = { ...info, stopPosition: startPosition, stopTimestamp: startTimestamp };
  if (dstRecordingId === NULL_VALUE) {
    return catalog.add(empty);
  }
  const destination = requireRecording(catalog, dstRecordingId);
  if (destination.stopPosition === NULL_POSITION) {
    throw new ArchiveError('ACTIVE_RECORDING', `cannot replicate to active recording ${dstRecordingId}`);
  }
  if (destination.startPosition === destination.stopPosition) {
    const changes = isForMember ? { ...empty, ...fieldsKeptForMember(destination) } : empty;
    checkContinuation({ ...destination, ...changes }, source);
    // Delete the empty segment file, because the new segments may have a different length.
    store.remove(dstRecordingId, segmentBasePosition(destination, destination.startPosition));
    // No sync is needed yet: the catalog entry is empty, and is synced before any copied data counts as durable.
    return catalog.updateWithoutSync(dstRecordingId, changes);
  }
  checkContinuation(destination, source);
  return destination;
}

function fieldsKeptForMember(empty: RecordingDescriptor): Partial<RecordingDescriptor> {
  const { startPosition, stopPosition, startTimestamp, stopTimestamp, originalChannel } = empty;
  return { startPosition, stopPosition, startTimestamp, stopTimestamp, originalChannel };
}

function checkContinuation(destination: RecordingDescriptor, source: SourceDescriptor): void {
  const differences = MATCHING_FIELDS.filter((name) => destination[name] !== source[name]).map(
    (name) => withFields`${name}=${source[name]} expected=${destination[name]}`,
  );
  const { stopPosition, recordingId } = destination;
  const isBeforeSourceStart = stopPosition < source.startPosition;
  const isAfterSourceStop = source.stopPosition !== NULL_POSITION && stopPosition > source.stopPosition;
  if (isBeforeSourceStart || isAfterSourceStop) {
    differences.push(
      withFields`startPosition=${source.startPosition} stopPosition=${source.stopPosition} wanted=${stopPosition}`,
    );
  }
  if (differences.length > 0) {
    const text = `source recording ${source.recordingId} is not a continuation of recording ${recordingId}`;
    throw new ArchiveError('GENERIC', withFields`${text}: ${joinMessages(differences)}`);
  }
}
