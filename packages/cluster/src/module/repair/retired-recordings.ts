// SPDX-License-Identifier: Apache-2.0
/** A repair writes new recordings. The old ones stay until the member has caught up, and that is durable. */
import type { ArchiveSession } from '@aeron/archive/low-level';
import type { Task } from '@aeron/core/internal';
import { describeRecording, purgeRecording } from '../../recordings/archive-calls.ts';
import type { ModuleDependencies } from '../module-dependencies.ts';

/** The default of the containers. If the setting is given, it applies to module and services alike. */
const SERVICE_SNAPSHOT_STREAM_ID = 106;

/** Leaves out ids that the archive does not know, because it may give them to other recordings. */
export function* recordingsToRetire(dependencies: ModuleDependencies, archive: ArchiveSession): Task<number[]> {
  const ids: number[] = [];
  for (const id of new Set([...dependencies.memberFiles.state.retiredRecordingIds, ...namedRecordings(dependencies)])) {
    if (yield* isOfCluster(dependencies, archive, id)) {
      ids.push(id);
    }
  }
  return ids;
}

export function* purgeRetired(dependencies: ModuleDependencies, archive: ArchiveSession): Task<void> {
  const { memberFiles, notice } = dependencies;
  const { retiredRecordingIds } = memberFiles.state;
  for (const id of retiredRecordingIds) {
    if ((yield* isOfCluster(dependencies, archive, id)) && !namedRecordings(dependencies).includes(id)) {
      yield* purgeRecording(archive, id);
    }
  }
  memberFiles.change({ retiredRecordingIds: [] });
  notice(`the repair is complete, and the old recordings are deleted: recordingIds=${retiredRecordingIds}`);
}

function namedRecordings({ recordingLog }: ModuleDependencies): number[] {
  return recordingLog.entries.filter(({ type }) => type !== 'STANDBY_SNAPSHOT').map(({ recordingId }) => recordingId);
}

/** An id from a damaged file may name a recording of the application. */
function* isOfCluster({ config }: ModuleDependencies, archive: ArchiveSession, recordingId: number): Task<boolean> {
  const streamId = (yield* describeRecording(archive, recordingId))?.streamId;
  return [config.logStreamId, config.snapshotStreamId, SERVICE_SNAPSHOT_STREAM_ID].some((each) => each === streamId);
}
