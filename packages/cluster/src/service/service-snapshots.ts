// SPDX-License-Identifier: Apache-2.0
/**
 * Takes the snapshots of a service, one at a time, and reports their results to the consensus module. See
 * docs/internals/consensus.md#snapshots.
 *
 * @source aeron-cluster/ServiceSnapshotTaker
 */

import type { ExclusivePublication, MessageBytes } from '@aeron/client';
import { SnapshotWrittenFlyweight } from '@aeron/codecs/internal-cluster';
import {
  AeronError,
  AtomicBuffer,
  awaitPromise,
  type Clock,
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
import { SnapshotCopy, type SnapshotMessage, type SnapshotSequence } from './snapshot-copy.ts';

const FAILED_RECORDING_ID = -1;
/** A background snapshot pauses this many times as long as it works, which leaves CPU time for responses. */
const PAUSE_TO_WORK_RATIO = 2;
/** The maximum pause after a step. It is capped, because a step may be slow only because the thread was preempted. */
const MAX_PAUSE_NS = 1_000_000;

/** The service's part of a snapshot, which is written after `onTakeSnapshot` returns. */
interface Body {
  /** The lengths of the messages; undefined if they are not known before the messages are written. */
  readonly lengths: MessageLengths | undefined;
  readonly write: (writer: BodyWriter) => Task<void>;
}

export class ServiceSnapshots {
  /** The duration of the longest snapshot step since this field was reset. It is used to explain a blocked thread. */
  longestStepNs = 0;
  readonly #dependencies: ServiceDependencies;
  #task: Task<void> | undefined;
  #step = '';
  /** The current step of copying the state, which runs alongside the recording; empty if no copy is running. */
  #copyStep = '';
  #writtenCount = 0;
  #pausedUntilNs = Number.NEGATIVE_INFINITY;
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
    return this.#step === 'AWAIT_SERVICE' || this.#copyStep === 'AWAIT_SERVICE';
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

  /** Must be called in each duty cycle. @returns the work count. */
  poll(): number {
    if (this.#task === undefined) {
      return 0;
    }
    const { clock } = this.#dependencies;
    const startNs = clock.nanoTime();
    if (this.#isAcknowledged && startNs < this.#pausedUntilNs) {
      return 0;
    }
    const wasAcknowledged = this.#isAcknowledged;
    this.#writtenCount = 0;
    const { done, value } = this.#task.next();
    const endNs = clock.nanoTime();
    this.longestStepNs = Math.max(this.longestStepNs, endNs - startNs);
    this.#dependencies.replayCost.onSnapshotStep(endNs - startNs);
    this.#pausedUntilNs = endNs + Math.min(PAUSE_TO_WORK_RATIO * (endNs - startNs), MAX_PAUSE_NS);
    this.#step = done ? '' : value;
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
      if (link.hasExtendedProtocol) {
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
   * @param onStateCaptured is called once the snapshot no longer depends on the state of the service.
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
    if (isBackgroundSnapshot(snapshot)) {
      const contents = toSnapshotSequence(snapshot.inBackground);
      const lengths = declaredLengths(snapshot);
      onStateCaptured();
      return yield* this.#record(head, { lengths, write: (writer) => writer.contents(contents) });
    }
    const copy = new SnapshotCopy(archiveConfig.platform.clock);
    const copying = copy.fill(toSnapshotSequence(snapshot));
    const recording = this.#record(head, {
      get lengths() {
        return copy.isComplete ? copy : undefined;
      },
      write: (writer) => copy.drain((message) => writer.write(message)),
    });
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
  #snapshotHead(): Omit<NewSnapshot, 'bodyLengths' | 'writeBody'> {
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
  *#record(head: Omit<NewSnapshot, 'bodyLengths' | 'writeBody'>, body: Body): Task<number> {
    const { aeron, archiveConfig, files } = this.#dependencies;
    // Yield first, so that the module's response to the acknowledgement is handled before the recording starts.
    yield 'RELEASE_LOG';
    const writeBody = (writer: SnapshotWriter): Task<void> => body.write(this.#bodyWriter(writer));
    const recordingId = yield* withArchive(aeron, archiveConfig, (archive) =>
      writeSnapshot(archive, { ...head, bodyLengths: body.lengths, writeBody }),
    );
    if (files.needsSync) {
      yield* files.makeDurable();
    }
    return recordingId;
  }

  #bodyWriter(writer: SnapshotWriter): BodyWriter {
    const { archiveConfig, service, ioObserver } = this.#dependencies;
    return new BodyWriter(writer, archiveConfig.platform.clock, {
      onWritten: () => this.#writtenCount++,
      onMessage: (message) => {
        if (service.onStart === undefined) {
          const text =
            'the service has no onStart to read what onTakeSnapshot writes, so the snapshot could never be loaded';
          throw new AeronError('SNAPSHOT_FAILED', text);
        }
        ioObserver.onSnapshotMessage(message);
      },
    });
  }
}

// Checks and writes what `onTakeSnapshot` returns. Without the check, a wrong return value would give an empty
// snapshot, and the next start would lose the state.

/** The maximum number of messages that are written in one duty cycle. */
const MESSAGES_PER_STEP = 64;
/** Maximum bytes written per duty cycle, which bounds how long a background snapshot delays log entries. */
const MAX_BYTES_PER_STEP = 256 * 1024;
/** The maximum duration of a step. It limits services that produce messages slowly, e.g. before JIT compilation. */
const MAX_STEP_NS = 500_000;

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

interface BodyListener {
  /** Sees each message of the service before it is written. */
  readonly onMessage: (message: SnapshotMessage) => void;
  /** Called after each message. It counts as work, so that the thread does not sleep between messages. */
  readonly onWritten: () => void;
}

/** Writes the messages of the service in short steps. */
class BodyWriter {
  readonly #writer: SnapshotWriter;
  readonly #publication: ExclusivePublication;
  readonly #clock: Clock;
  readonly #listener: BodyListener;
  #stepEndNs = 0;
  #messageCount = 0;
  #stepStartPosition = 0;

  constructor(writer: SnapshotWriter, clock: Clock, listener: BodyListener) {
    this.#writer = writer;
    this.#publication = writer.publication;
    this.#clock = clock;
    this.#listener = listener;
  }

  *contents(contents: SnapshotSequence): Task<void> {
    if (Symbol.iterator in contents) {
      for (const message of contents) {
        yield* this.write(message);
      }
      return;
    }
    const iterator = contents[Symbol.asyncIterator]();
    for (;;) {
      const { done, value } = yield* awaitPromise('AWAIT_SERVICE', this.#writeBatch(iterator));
      if (done) {
        return;
      }
      yield* this.#write(value);
    }
  }

  write(message: SnapshotMessage): Task<void> {
    this.#listener.onMessage(message);
    return this.#write(message);
  }

  /** Writes a batch, to avoid one event loop iteration per message. @returns the first unwritten iterator result. */
  async #writeBatch(iterator: AsyncIterator<SnapshotMessage>): Promise<IteratorResult<SnapshotMessage>> {
    const endPosition = this.#publication.position + MAX_BYTES_PER_STEP;
    for (;;) {
      const next = await iterator.next();
      if (next.done) {
        return next;
      }
      this.#listener.onMessage(next.value);
      if (this.#publication.position >= endPosition || this.#publication.offer(next.value) < 0) {
        return next;
      }
    }
  }

  *#write(message: SnapshotMessage): Task<void> {
    const isStepLimitReached =
      ++this.#messageCount % MESSAGES_PER_STEP === 0 ||
      this.#publication.position - this.#stepStartPosition >= MAX_BYTES_PER_STEP;
    if (isStepLimitReached || this.#clock.nanoTime() >= this.#stepEndNs) {
      this.#stepStartPosition = this.#publication.position;
      yield 'WRITE'; // lets the member send its heartbeats
      this.#stepEndNs = this.#clock.nanoTime() + MAX_STEP_NS;
    }
    yield* this.#writer.write(message);
    this.#listener.onWritten();
  }
}
