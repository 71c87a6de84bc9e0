// SPDX-License-Identifier: Apache-2.0
/**
 * Takes the snapshots of a service, one at a time, and reports their results to the consensus module. See
 * docs/internals/consensus.md#snapshots.
 *
 * @source aeron-cluster/ServiceSnapshotTaker
 */

import type { MessageBytes } from '@aeron/client';
import { SnapshotWrittenFlyweight } from '@aeron/codecs/internal-cluster';
import {
  AeronError,
  AtomicBuffer,
  checkDuplicatePackage,
  joinMessages,
  type Task,
  toByteCount,
  toError,
  until,
  withFields,
} from '@aeron/core/internal';
import { declaredVersions } from '../config/snapshot-versions.ts';
import { withArchive } from '../recordings/archive-calls.ts';
import {
  type MessageLengths,
  type NewSnapshot,
  type SnapshotEntry,
  type SnapshotWriter,
  WRITTEN_IN_BACKGROUND,
  writeSnapshot,
} from '../recordings/snapshot-format.ts';
import type { BackgroundSnapshot, SnapshotContents } from './clustered-service.ts';
import type { ServiceDependencies } from './service-dependencies.ts';
import { type CopyLimits, SnapshotCopy, type SnapshotSequence } from './snapshot-copy.ts';

const FAILED_RECORDING_ID = -1;
/** A background snapshot pauses this many times as long as it works, which leaves CPU time for responses. */
const PAUSE_TO_WORK_RATIO = 2;
/** The maximum pause after a step. It is capped, because a step may be slow only because the thread was preempted. */
const MAX_PAUSE_NS = 1_000_000;
/** A service that had no other work for this long writes its snapshot without pauses. */
const QUIET_NS = 100_000_000;

/** The log waits for this copy. If the state exceeds the buffer, the log also waits for the archive. */
const BLOCKING_LIMITS: CopyLimits = { maxBufferedBytes: 64 * 1024 ** 2, maxStepNs: 5_000_000 };
/** The steps of a background snapshot are short, because each delays the log entries. */
const BACKGROUND_LIMITS: CopyLimits = { maxBufferedBytes: 1024 ** 2, maxStepNs: 500_000 };

type SnapshotHead = Omit<NewSnapshot, 'bodyLengths' | 'writeBody'>;

export class ServiceSnapshots {
  /** The duration of the longest snapshot step since this field was reset. It is used to explain a blocked thread. */
  longestStepNs = 0;
  readonly #dependencies: ServiceDependencies;
  #task: Task<void> | undefined;
  /** The current step of copying the state, which runs alongside the recording; empty if no copy is running. */
  #copyStep = '';
  #writtenCount = 0;
  #pausedUntilNs = Number.NEGATIVE_INFINITY;
  #busyUntilNs = Number.NEGATIVE_INFINITY;
  /**
   * Whether the current snapshot was acknowledged to the consensus module. The service then resumes applying the log.
   */
  #isAcknowledged = false;
  #termBaseLogPosition = -1;

  constructor(dependencies: ServiceDependencies) {
    this.#dependencies = dependencies;
  }

  get isWriting(): boolean {
    return this.#task !== undefined;
  }

  /** Whether the snapshot is waiting for a promise of the service. */
  get needsEventLoop(): boolean {
    return this.#copyStep === 'AWAIT_SERVICE';
  }

  /** Takes a snapshot. The task completes when the service may handle the next entry. */
  *take(termBaseLogPosition: number): Task<void> {
    // Waits for an earlier background snapshot. With `#isAcknowledged` cleared, that snapshot no longer pauses between
    // steps.
    this.#isAcknowledged = false;
    yield* until('AWAIT_EARLIER_SNAPSHOT', () => !this.isWriting || undefined);
    this.#dependencies.replayCost.onSnapshotBegin();
    this.#termBaseLogPosition = termBaseLogPosition;
    this.#task = this.#write();
    yield* until('AWAIT_SNAPSHOT', () => this.#isAcknowledged || undefined);
  }

  /** Must be called in each duty cycle, with the work done for entries and queries. @returns the work count. */
  poll(otherWorkCount: number): number {
    if (this.#task === undefined) {
      return 0;
    }
    const { clock } = this.#dependencies;
    const startNs = clock.nanoTime();
    this.#busyUntilNs = otherWorkCount > 0 ? startNs + QUIET_NS : this.#busyUntilNs;
    if (this.#isAcknowledged && startNs < Math.min(this.#pausedUntilNs, this.#busyUntilNs)) {
      return 0;
    }
    const wasAcknowledged = this.#isAcknowledged;
    this.#writtenCount = 0;
    const { done } = this.#task.next();
    const endNs = clock.nanoTime();
    this.longestStepNs = Math.max(this.longestStepNs, endNs - startNs);
    this.#dependencies.replayCost.onSnapshotStep(endNs - startNs);
    this.#pausedUntilNs = endNs + Math.min(PAUSE_TO_WORK_RATIO * (endNs - startNs), MAX_PAUSE_NS);
    if (done) {
      this.#task = undefined;
    }
    return this.#writtenCount + (this.#copyStep === 'COPY_STATE' || this.#isAcknowledged !== wasAcknowledged ? 1 : 0);
  }

  close(): void {
    this.#task?.return();
  }

  *#write(): Task<void> {
    const { clock, config, link, onError, snapshotTracker, state, ioObserver } = this.#dependencies;
    const startNs = clock.nanoTime();
    const { logPosition, time } = state;
    let isInBackground = false;
    const onStateCaptured = (): void => {
      // Acknowledge before the snapshot is written. A Java consensus module would treat it as complete, so it must
      // wait.
      if (link.hasExtendedProtocol && !isInBackground) {
        isInBackground = this.#isAcknowledged = true;
        link.acknowledge(logPosition, time, WRITTEN_IN_BACKGROUND);
      }
    };
    ioObserver.onSnapshotBegin();
    let recordingId = FAILED_RECORDING_ID;
    try {
      recordingId = yield* this.#captureAndRecord(onStateCaptured);
    } catch (cause) {
      const text = withFields`failed to take snapshot: serviceId=${config.serviceId}: ${toError(cause).message}`;
      onError(new AeronError('SNAPSHOT_FAILED', text, { cause }));
    }
    ioObserver.onSnapshotEnd(logPosition, recordingId !== FAILED_RECORDING_ID);
    snapshotTracker.reportMeasurement(clock.nanoTime() - startNs);
    if (isInBackground) {
      link.post(new SnapshotWrittenFlyweight(), { logPosition, recordingId, serviceId: config.serviceId });
    } else {
      this.#isAcknowledged = true;
      link.acknowledge(logPosition, time, recordingId);
    }
  }

  /**
   * Captures the state of the service, and records it. The state is captured before any request to the driver or the
   * archive.
   *
   * @param onStateCaptured is called, maybe twice, when the snapshot no longer depends on the state of the service.
   * @returns the recording id.
   */
  *#captureAndRecord(onStateCaptured: () => void): Task<number> {
    const { archiveConfig, callbacks, service } = this.#dependencies;
    if (service.onTakeSnapshot === undefined) {
      throw new AeronError(
        'SNAPSHOT_FAILED',
        'the service has no onTakeSnapshot; if it has no state, add an onTakeSnapshot that returns []',
      );
    }
    const head = this.#snapshotHead();
    const snapshot = callbacks.run('onTakeSnapshot', () => service.onTakeSnapshot?.());
    const isInBackground = isBackgroundSnapshot(snapshot);
    const copy = new SnapshotCopy(archiveConfig.platform.clock, isInBackground ? BACKGROUND_LIMITS : BLOCKING_LIMITS);
    const copying = copy.fill(toSnapshotSequence(isInBackground ? snapshot.inBackground : snapshot));
    const recording = this.#record(head, copy, isInBackground ? declaredLengths(snapshot) : undefined);
    if (isInBackground) {
      onStateCaptured();
    }
    try {
      // Write while copying. That frees memory sooner, and shows the consensus module that the snapshot is progressing.
      for (let step = copying.next(); step.done !== true; step = copying.next()) {
        this.#copyStep = step.value;
        // the recording can't finish before the copy, so the value is always a step name
        yield recording.next().value as string;
      }
      this.#copyStep = '';
      onStateCaptured();
      return yield* recording;
    } finally {
      this.#copyStep = '';
      recording.return(FAILED_RECORDING_ID);
      copying.return();
    }
  }

  /** Returns the head of the snapshot: its label, the client sessions, the file list and the rollback state. */
  #snapshotHead(): SnapshotHead {
    const { config, files, rollbackGuard, service, sessions, state } = this.#dependencies;
    const entries = sessions.infos().map((info): SnapshotEntry => ['ClientSession', info]);
    return {
      owner: 'service',
      channel: config.snapshotChannel,
      streamId: config.snapshotStreamId,
      leadershipTermId: state.leadershipTermId,
      termBaseLogPosition: this.#termBaseLogPosition,
      logPosition: state.logPosition,
      ...declaredVersions(config.appVersion, service),
      timeUnit: state.timeUnit ?? 'MILLIS',
      entries: [...entries, ...files.list(), ...rollbackGuard.snapshotEntries()],
    };
  }

  /** Records the snapshot in the archive. @returns the recording id. */
  *#record(head: SnapshotHead, copy: SnapshotCopy, declared?: MessageLengths): Task<number> {
    const { aeron, archiveConfig, files } = this.#dependencies;
    // Yield first, so that the module's response to the acknowledgement is handled before the recording starts.
    yield 'RELEASE_LOG';
    const writeBody = (writer: SnapshotWriter): Task<void> => this.#writeBody(writer, copy, head.logPosition);
    const recordingId = yield* withArchive(aeron, archiveConfig, (archive) =>
      writeSnapshot(archive, { ...head, bodyLengths: declared ?? (copy.isComplete ? copy : undefined), writeBody }),
    );
    if (files.needsSync) {
      yield* files.makeDurable();
    }
    return recordingId;
  }

  /** Writes the messages of the service in short steps. */
  *#writeBody(writer: SnapshotWriter, copy: SnapshotCopy, logPosition: number): Task<void> {
    const { ioObserver, logger, service } = this.#dependencies;
    const subject = withFields`writing the snapshot: logPosition=${logPosition}`;
    const logProgress = logger.beginProgress('SNAPSHOT_PROGRESS', subject);
    for (const messages of copy.drain()) {
      logProgress(writer.publication.position);
      if (messages === undefined) {
        yield 'AWAIT_COPY';
        continue;
      }
      if (service.onStart === undefined) {
        const text =
          'the service has no onStart to read what onTakeSnapshot writes, so the snapshot could never be loaded';
        throw new AeronError('SNAPSHOT_FAILED', text);
      }
      for (const message of messages) {
        ioObserver.onSnapshotMessage(message);
      }
      yield* writer.write(messages);
      this.#writtenCount += messages.length;
      yield 'WRITE'; // lets the member send its heartbeats
    }
  }
}

// Checks what `onTakeSnapshot` returns. Without the check, a wrong return value would give an empty snapshot, and the
// next start would lose the state.

function isBackgroundSnapshot(snapshot: unknown): snapshot is BackgroundSnapshot {
  return typeof snapshot === 'object' && snapshot !== null && 'inBackground' in snapshot;
}

/** @throws AeronError INVALID_ARGUMENT. */
function declaredLengths(snapshot: BackgroundSnapshot): MessageLengths | undefined {
  const maxMessageLength = toByteCount('maxMessageLength', snapshot.maxMessageLength);
  if (maxMessageLength === undefined) {
    return undefined;
  }
  if (!Number.isSafeInteger(maxMessageLength) || maxMessageLength < 0) {
    const details = withFields`maxMessageLength=${maxMessageLength}`;
    throw new AeronError(
      'INVALID_ARGUMENT',
      withFields`the maximum snapshot message length must be a number of bytes: ${details}`,
    );
  }
  return { largestLength: maxMessageLength, totalLength: Number.POSITIVE_INFINITY };
}

/** Converts the result of `onTakeSnapshot` to a message sequence. Error messages never include the service's data. */
function toSnapshotSequence(contents: SnapshotContents | undefined): SnapshotSequence {
  if (typeof contents === 'string' || ArrayBuffer.isView(contents) || contents instanceof AtomicBuffer) {
    return [contents as MessageBytes];
  }
  // Reject a Map: each key-value pair would be treated as two parts of one message, which can't be split again.
  if (!(contents instanceof Map) && (Symbol.iterator in Object(contents) || Symbol.asyncIterator in Object(contents))) {
    return contents as SnapshotSequence;
  }
  checkDuplicatePackage(contents, AtomicBuffer);
  throw new AeronError(
    'INVALID_ARGUMENT',
    joinMessages([
      'onTakeSnapshot must return a string or bytes, or an array, generator or async generator of those:',
      withFields`returned=${Object.prototype.toString.call(contents)}`,
    ]),
  );
}
