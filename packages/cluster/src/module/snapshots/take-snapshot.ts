// SPDX-License-Identifier: Apache-2.0
import type { ArchiveSession } from '@aeron/archive';
import type { Task } from '@aeron/archive/internal';
import { AeronError, assert, type ErrorHandler } from '@aeron/core/internal';
import type { TakeSnapshot } from '../../consensus/effects.ts';
import { CONSENSUS_MODULE_ID } from '../../files/recording-log-entry.ts';
import type { ModuleServices } from '../module-services.ts';
import type { ReplicatedState } from '../replicated-state.ts';
import { writeModuleSnapshot } from './module-snapshot.ts';
import { recordSnapshot } from './record-snapshot.ts';

/** Writes the snapshot of the module, and makes it and those of the services known. They only count together. */
export function* takeSnapshot(
  { clusterClock, config, counters, extension, onError, recordingLog }: ModuleServices,
  archive: ArchiveSession,
  state: ReplicatedState,
  { leadershipTermId, logPosition, snapshotRecordingIds }: TakeSnapshot,
): Task<void> {
  const term = recordingLog.terms.find((entry) => entry.leadershipTermId === leadershipTermId);
  assert(
    term !== undefined,
    `the recording log does not have the term of the snapshot: leadershipTermId=${leadershipTermId}`,
  );
  reportMissingMessages(state, onError);
  const target = { channel: config.snapshotChannel, streamId: config.snapshotStreamId };
  const facts = { leadershipTermId, logPosition, appVersion: config.appVersion, timeUnit: config.timeUnit };
  const moduleRecordingId = yield* recordSnapshot(
    archive,
    target,
    (write) => writeModuleSnapshot(state, facts, write),
    extension?.takeSnapshot(),
  );
  const { termBaseLogPosition } = term;
  const common = { leadershipTermId, termBaseLogPosition, logPosition, timestamp: clusterClock.time() };
  for (const [serviceId, recordingId] of [...snapshotRecordingIds.entries()].reverse()) {
    recordingLog.appendSnapshot({ ...common, serviceId, recordingId });
  }
  // The last one completes the set.
  recordingLog.appendSnapshot({ ...common, serviceId: CONSENSUS_MODULE_ID, recordingId: moduleRecordingId });
  recordingLog.sync();
  counters.snapshotCount.increment();
}

/** At a snapshot the services have applied the whole log, so they must have sent every message that it has of them. */
function reportMissingMessages({ serviceMessages }: ReplicatedState, onError: ErrorHandler): void {
  for (const { serviceId, missingCount } of serviceMessages) {
    if (missingCount > 0) {
      const facts = `serviceId=${serviceId} missingCount=${missingCount}`;
      const advice = 'it must call cluster.offer in the same way on all members; fix it, and restart this member';
      onError(new AeronError('CLUSTER', `a service has sent fewer messages than on the leader: ${facts}; ${advice}`));
    }
  }
}
