// SPDX-License-Identifier: Apache-2.0
/**
 * Takes the snapshots of a service, one at a time, and tells the consensus module how they end. See ADR 86.
 *
 * @source aeron-cluster/ServiceSnapshotTaker
 */

import type { ArchiveSession } from '@aeron/archive/low-level';
import { SnapshotProgressFlyweight } from '@aeron/codecs/cluster';
import { AeronError, type Task, toError, until } from '@aeron/core/internal';
import { withArchive } from '../../recordings/archive-calls.ts';
import { type SnapshotEntry, type SnapshotWriter, writeSnapshot } from '../../recordings/snapshot-format.ts';
import type { ServiceDependencies } from '../service-dependencies.ts';
import { BodyWriter, isBackgroundSnapshot, type SnapshotSequence, sequenceOf } from './snapshot-contents.ts';

const FAILED = -1;
/** A background snapshot pauses this many times as long as it works, to leave processor time for answers. */
const REST_FACTOR = 2;
/** A step also takes long if the thread has lost the processor. That must not slow the snapshot twice. */
const LONGEST_REST_NS = 1_000_000;

export class ServiceSnapshots {
  readonly #dependencies: ServiceDependencies;
  #task: Task<void> | undefined;
  #step = '';
  #writtenCount = 0;
  #restUntilNs = Number.NEGATIVE_INFINITY;
  /** Whether the log goes on meanwhile. */
  #isInBackground = false;
  /** The recording with which the current snapshot was acknowledged; undefined until then. */
  #acknowledgedId: number | undefined;

  constructor(dependencies: ServiceDependencies) {
    this.#dependencies = dependencies;
  }

  get isWriting(): boolean {
    return this.#task !== undefined;
  }

  /** Whether it waits for a promise of the service. */
  get needsEventLoop(): boolean {
    return this.#step === 'AWAIT_SERVICE';
  }

  /** Ends when the service may handle the next entry. */
  *take(): Task<void> {
    this.#isInBackground = false;
    yield* until('AWAIT_EARLIER_SNAPSHOT', () => !this.isWriting || undefined);
    this.#acknowledgedId = undefined;
    this.#task = this.#write();
    yield* until('AWAIT_SNAPSHOT', () => this.#acknowledgedId !== undefined || undefined);
  }

  /** Call it in each duty cycle. @returns the number of messages written. */
  poll(): number {
    if (this.#task === undefined) {
      return 0;
    }
    const { clock } = this.#dependencies;
    const startNs = clock.nanoTime();
    if (this.#isInBackground && startNs < this.#restUntilNs) {
      return 0;
    }
    this.#writtenCount = 0;
    const { done, value } = this.#task.next();
    const endNs = clock.nanoTime();
    this.#restUntilNs = endNs + Math.min(REST_FACTOR * (endNs - startNs), LONGEST_REST_NS);
    this.#step = done ? '' : value;
    if (done) {
      this.#task = undefined;
    }
    return this.#writtenCount;
  }

  close(): void {
    this.#task?.return();
  }

  *#write(): Task<void> {
    const { aeron, archiveConfig, clock, config, link, onError, snapshotTracker, state } = this.#dependencies;
    const startNs = clock.nanoTime();
    const { service, tap } = this.#dependencies;
    const { logPosition } = state;
    tap.onSnapshotBegin();
    let recordingId = FAILED;
    try {
      if (service.onTakeSnapshot === undefined) {
        throw new AeronError(
          'SNAPSHOT_FAILED',
          'the service has no onTakeSnapshot; if it has no state, let that return []',
        );
      }
      recordingId = yield* withArchive(aeron, archiveConfig, (archive) => this.#record(archive));
    } catch (cause) {
      const text = `taking a snapshot has failed: serviceId=${config.serviceId}: ${toError(cause).message}`;
      onError(new AeronError('SNAPSHOT_FAILED', text, { cause }));
    }
    tap.onSnapshotEnd(logPosition, recordingId !== FAILED);
    snapshotTracker.reportMeasurement(clock.nanoTime() - startNs);
    if (this.#acknowledgedId === undefined) {
      this.#acknowledge(recordingId);
    } else {
      const hasFailed = recordingId === FAILED;
      link.post(new SnapshotProgressFlyweight(), { recordingId: this.#acknowledgedId, hasEnded: true, hasFailed });
    }
  }

  /** Writes an entry for each client session, and then the messages of the service. @returns the recording id. */
  #record(archive: ArchiveSession): Task<number> {
    const { config, sessions, state } = this.#dependencies;
    const entries = Array.from(sessions.values(), (session): SnapshotEntry => {
      const { id: clusterSessionId, responseStreamId, responseChannel, encodedPrincipal } = session;
      return ['ClientSession', { clusterSessionId, responseStreamId, responseChannel, encodedPrincipal }];
    });
    return writeSnapshot(archive, {
      owner: 'service',
      channel: config.snapshotChannel,
      streamId: config.snapshotStreamId,
      leadershipTermId: state.leadershipTermId,
      logPosition: state.logPosition,
      appVersion: config.appVersion,
      timeUnit: state.timeUnit ?? 'MILLIS',
      entries,
      writeBody: (writer) => this.#writeBody(writer),
    });
  }

  #writeBody(writer: SnapshotWriter): Task<void> {
    const { archiveConfig, service, tap } = this.#dependencies;
    return new BodyWriter(writer, archiveConfig.platform.clock, {
      onWritten: () => this.#writtenCount++,
      onMessage: (message) => {
        if (service.onStart === undefined) {
          const text = 'the service has no onStart that could read what onTakeSnapshot writes';
          throw new AeronError('SNAPSHOT_FAILED', text);
        }
        tap.onSnapshotMessage(message);
      },
    }).contents(this.#contents(writer.recording.recordingId));
  }

  #contents(recordingId: number): SnapshotSequence {
    const { callbacks, link, service } = this.#dependencies;
    const snapshot = callbacks.run('onTakeSnapshot', () => service.onTakeSnapshot?.());
    if (!isBackgroundSnapshot(snapshot)) {
      return sequenceOf(snapshot);
    }
    // The reference treats an acknowledged snapshot as complete.
    if (link.hasExtendedProtocol) {
      link.post(new SnapshotProgressFlyweight(), { recordingId, hasEnded: false, hasFailed: false });
      this.#acknowledge(recordingId);
      this.#isInBackground = true;
    }
    return sequenceOf(snapshot.inBackground);
  }

  #acknowledge(recordingId: number): void {
    const { link, state } = this.#dependencies;
    this.#acknowledgedId = recordingId;
    link.acknowledge(state.logPosition, state.time, recordingId);
  }
}
