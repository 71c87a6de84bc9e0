// SPDX-License-Identifier: Apache-2.0

import type { ArchiveSession } from '@aeron/archive/low-level';
import { AeronError, type Task, toError } from '@aeron/core/internal';
import type { RecordingLogEntry } from '../../files/recording-log-entry.ts';
import { standbyCandidates } from '../../files/snapshot-sets.ts';
import { copySnapshots } from '../../recordings/copy-snapshots.ts';
import { type CopySource, sourceAt } from '../../recordings/replicate.ts';
import { logEvent } from '../events/member-events.ts';
import type { ModuleDependencies } from '../module-dependencies.ts';

/**
 * Copies the newest snapshots that a standby has announced, and makes them snapshots of this member. A standby that
 * fails is reported and skipped.
 *
 * @source aeron-cluster/StandbySnapshotReplicator
 */
export function* fetchStandbySnapshots(dependencies: ModuleDependencies, archive: ArchiveSession): Task<void> {
  const { config, counters, onError, recordingLog } = dependencies;
  for (const set of config.acceptStandbySnapshots ? standbyCandidates(recordingLog.entries, config.serviceCount) : []) {
    const [{ archiveEndpoint }] = set;
    let copies: RecordingLogEntry[];
    try {
      const source = standbySource(dependencies, archive, archiveEndpoint);
      copies = yield* copySnapshots(archive, source, set, dependencies.memberFiles);
    } catch (cause) {
      const text = `standby snapshots can't be copied: archiveEndpoint=${archiveEndpoint}: ${toError(cause).message}`;
      onError(new AeronError('CLUSTER', text, { category: 'WARN', cause }));
      continue;
    }
    for (const copy of copies.reverse()) {
      recordingLog.appendSnapshot(copy);
    }
    recordingLog.sync();
    counters.snapshotCount.increment();
    return;
  }
}

function standbySource(dependencies: ModuleDependencies, archive: ArchiveSession, endpoint: string): CopySource {
  const source = sourceAt(dependencies.config, archive, endpoint);
  return {
    ...source,
    onEnded: (copy) =>
      logEvent(dependencies, 'REPLICATION_ENDED', {
        ...copy,
        purpose: 'STANDBY_SNAPSHOT',
        channel: source.controlChannel,
      }),
  };
}
