// SPDX-License-Identifier: Apache-2.0

import type { ArchiveSession } from '@aeron/archive/low-level';
import type { Task } from '@aeron/core/internal';
import { describeRecording } from '../../recordings/archive-calls.ts';
import { logEvent } from '../events/member-events.ts';
import type { ModuleDependencies } from '../module-dependencies.ts';

/**
 * Marks snapshots as invalid whose recordings the archive does not have any more. An operator asks for it after
 * deleting recordings.
 *
 * @source aeron-cluster/RecordingLogValidator
 */
export function* validateSnapshots(dependencies: ModuleDependencies, archive: ArchiveSession): Task<void> {
  const { notice, recordingLog } = dependencies;
  const isCandidate = ({ type, isValid }: (typeof recordingLog.entries)[number]): boolean =>
    type === 'SNAPSHOT' && isValid;
  for (const entry of recordingLog.entries.filter(isCandidate)) {
    const { recordingId, logPosition, serviceId } = entry;
    const descriptor = yield* describeRecording(archive, recordingId);
    if (descriptor === undefined && recordingLog.entries.includes(entry)) {
      const entryIndex = recordingLog.entries.indexOf(entry);
      logEvent(dependencies, 'SNAPSHOT_ENTRY_INVALIDATION', { entryIndex, recordingId, logPosition, serviceId });
      recordingLog.invalidate(entry);
      notice(
        `snapshot without recording: recordingId=${recordingId} logPosition=${logPosition} serviceId=${serviceId}`,
      );
    }
  }
  recordingLog.sync();
}
