// SPDX-License-Identifier: Apache-2.0
/**
 * The control counter through which operators request an action from one member, leader or not.
 *
 * @source aeron-cluster/NodeControl
 */

import type { ArchiveSession } from '@aeron/archive/low-level';
import { type Task, withFields } from '@aeron/core/internal';
import { describeRecording } from '../../recordings/archive-calls.ts';
import { logEvent } from '../base/member-events.ts';
import { logCommand, type ModuleDependencies } from '../base/module-dependencies.ts';
import { TaskQueue } from '../base/task-queue.ts';
import { fetchStandbySnapshots } from '../recovery/standby-snapshots.ts';

const NEUTRAL = 1;
const REPLICATE_STANDBY_SNAPSHOT = 2;
const VALIDATE_RECORDING_LOG = 3;

export const NODE_TOGGLE = { INACTIVE: 0, NEUTRAL, REPLICATE_STANDBY_SNAPSHOT, VALIDATE_RECORDING_LOG };

export class NodeControl {
  readonly #dependencies: ModuleDependencies;
  readonly #archive: ArchiveSession;
  readonly #tasks = new TaskQueue();

  constructor(dependencies: ModuleDependencies, archive: ArchiveSession) {
    this.#dependencies = dependencies;
    this.#archive = archive;
  }

  /** Starts to accept requests. Call it when an election has ended. */
  activate(): void {
    this.#dependencies.counters.nodeControlToggle.set(NEUTRAL);
  }

  /** Must be called every few milliseconds while the module is active. */
  poll(): void {
    const { counters, onError } = this.#dependencies;
    this.#tasks.poll();
    const requested = counters.nodeControlToggle.get();
    // Leave a new request in the counter until the previous request has finished.
    if (requested <= NEUTRAL || !this.#tasks.isEmpty) {
      return;
    }
    if (requested === VALIDATE_RECORDING_LOG) {
      logCommand(this.#dependencies, 'VALIDATE_RECORDING_LOG');
      this.#tasks.add(this.#validate(), { reject: onError });
      return;
    }
    counters.nodeControlToggle.set(NEUTRAL);
    if (requested === REPLICATE_STANDBY_SNAPSHOT) {
      logCommand(this.#dependencies, 'REPLICATE_STANDBY_SNAPSHOT');
      this.#tasks.add(fetchStandbySnapshots(this.#dependencies, this.#archive), { reject: onError });
    }
  }

  /** Validates the snapshots, and only then resets the counter. The tool waits for that reset as completion. */
  *#validate(): Task<void> {
    try {
      yield* validateSnapshots(this.#dependencies, this.#archive);
    } finally {
      this.activate();
    }
  }
}

/**
 * Marks a snapshot as invalid if the archive no longer has its recording. An operator requests this check after
 * deleting recordings.
 *
 * @source aeron-cluster/RecordingLogValidator
 */
function* validateSnapshots(dependencies: ModuleDependencies, archive: ArchiveSession): Task<void> {
  const { logger, recordingLog } = dependencies;
  for (const entry of recordingLog.snapshots) {
    const { recordingId, logPosition, serviceId } = entry;
    const descriptor = yield* describeRecording(archive, recordingId);
    if (descriptor === undefined && recordingLog.entries.includes(entry)) {
      const entryIndex = recordingLog.entries.indexOf(entry);
      logEvent(dependencies, 'SNAPSHOT_ENTRY_INVALIDATION', { entryIndex, recordingId, logPosition, serviceId });
      recordingLog.invalidate((each) => each === entry);
      logger.log(
        'SNAPSHOT_DISCARDED',
        withFields`snapshot has no recording in the archive, so it is no longer used: recordingId=${recordingId} logPosition=${logPosition} serviceId=${serviceId}`,
      );
    }
  }
  yield* dependencies.memberFiles.storeInBackground();
}
