// SPDX-License-Identifier: Apache-2.0
/**
 * The agent that writes images into segment files. A disk error ends only the recording in which it happens.
 *
 * @source aeron-archive/ArchiveConductor.Recorder, aeron-archive/SessionWorker
 */
import {
  type Agent,
  type AgentInbox,
  type AgentOutbox,
  AtomicBuffer,
  type ErrorHandler,
  type Job,
  NS_PER_MS,
  Queue,
  Schedule,
  type Task,
  toError,
} from '@aeron/core/internal';
import type { ArchiveConfig } from '../config/archive-config.ts';
import { SegmentStore } from '../storage/segment-store.ts';
import { isOutOfSpace } from './next-segment.ts';
import type {
  ArchiveFailure,
  RecorderCommand,
  RecorderReply,
  RecordingWarning,
  StartRecordingCommand,
  SyncedRecording,
} from './recorder-commands.ts';
import { RecordingClock } from './recording-clock.ts';
import { type RecordingDependencies, RecordingSession } from './recording-session.ts';
import { RecordingSync, type SyncDependencies } from './recording-sync.ts';

const COMMANDS_PER_CYCLE = 10;
/** The interval for checking disk space and segment files. It is short, since a recording can write 1 GB a second. */
const DISK_CHECK_INTERVAL_NS = 100_000_000;
/** The interval for checking disk space and segment files while nothing is written. */
const IDLE_DISK_CHECK_INTERVAL_NS = 500_000_000;
/** How long one duty cycle may keep writing frames. Ending the cycle after each write would add latency. */
const MAX_BUSY_CYCLE_NS = 500_000;
/**
 * The maximum number of empty polls after a write. They take a few microseconds in total. That is long enough for a
 * publisher that waits for each acknowledgement to send its next message.
 */
const MAX_EMPTY_POLLS = 400;

/** The dependencies that the recorder's thread provides. */
export interface RecorderDependencies
  extends Omit<RecordingDependencies, 'store' | 'copyBuffer' | 'onError' | 'sendReply' | 'recordingClock'> {
  readonly config: RecordingDependencies['config'] &
    SyncDependencies['config'] &
    Pick<ArchiveConfig, 'lowStorageSpaceThreshold'>;
  /** Whether the thread has no other urgent work, so that a duty cycle may spin for more frames. Default: false. */
  readonly hasDedicatedThread?: () => boolean;
  /** An empty schedule for the recorder's jobs. By default the recorder creates one that polls and gets no wake-ups. */
  readonly schedule?: Schedule;
}

/** The queues between the recorder and the conductor. */
export interface RecorderQueues {
  readonly commands: AgentInbox<RecorderCommand>;
  readonly replies: AgentOutbox<RecorderReply>;
}

/** The state and job of one recording. It exists from the start or first sync request until the last sync ends. */
interface RecordingEntry {
  readonly sync: RecordingSync;
  readonly job: Job;
  /** Undefined while no image is being recorded. */
  session: RecordingSession | undefined;
  /** Whether the entry was removed, because its syncs are complete or one of them failed. */
  isRemoved: boolean;
}

export class Recorder implements Agent {
  readonly roleName = 'archive-recorder';
  readonly schedule: Schedule;
  readonly #dependencies: RecordingDependencies & RecorderDependencies;
  readonly #queues: RecorderQueues;
  readonly #onError: ErrorHandler;
  /** By recording id. */
  readonly #recordings = new Map<number, RecordingEntry>();
  /** The jobs of the recordings that are waiting for a sync. */
  readonly #syncingJobs: Job[] = [];
  readonly #diskCheckJob: Job;
  readonly #removeSyncEndListener: () => void;
  readonly #onCommand = (command: RecorderCommand): void => this.#execute(command);
  /** The cleanup tasks of failed recordings. Each step blocks on a sync, so only one runs per duty cycle. */
  readonly #cleanupTasks = new Queue<Task<void>>();
  readonly #cleanupJob: Job;
  #lastDiskCheckNs = 0;
  #nextDiskCheckNs = 0;
  #isSpaceLow = false;
  /** The free disk space at the time when a recording failed to reserve its next segment. 0 if space is not low. */
  #usableBytesWhenLow = 0;

  /** @param onError receives the errors that are not reported to a client. */
  constructor(dependencies: RecorderDependencies, queues: RecorderQueues, onError: ErrorHandler) {
    const { archiveDirectoryName, fileIoMaxLength } = dependencies.config;
    const store = new SegmentStore(dependencies.files, archiveDirectoryName);
    let buffer: AtomicBuffer | undefined;
    const copyBuffer = (): AtomicBuffer => {
      buffer ??= AtomicBuffer.allocate(fileIoMaxLength);
      return buffer;
    };
    this.#dependencies = {
      ...dependencies,
      store,
      copyBuffer,
      recordingClock: new RecordingClock(dependencies.clock),
      onError,
      sendReply: (reply) => queues.replies.send(reply),
    };
    this.#queues = queues;
    this.#onError = onError;
    this.schedule = dependencies.schedule ?? new Schedule(dependencies);
    const commandJob = this.schedule.add({ doWork: () => this.#takeCommands() });
    this.#diskCheckJob = this.schedule.add({ doWork: ({ ns }) => this.#checkDiskPeriodically(ns) }, { stage: 2 });
    this.#cleanupJob = this.schedule.add({ doWork: () => this.#pollCleanup() });
    queues.commands.registerJob(commandJob);
    queues.replies.registerRetryJob(commandJob);
    this.#removeSyncEndListener = dependencies.files.onSyncEnd(() => {
      while (this.#syncingJobs.length > 0) {
        this.#syncingJobs.pop()?.wake();
      }
    });
  }

  doWork(): number {
    return this.schedule.doWork();
  }

  onClose(): void {
    this.#removeSyncEndListener();
    for (const { sync } of this.#sessions().filter(({ requiresSync }) => requiresSync)) {
      try {
        sync.finishNow();
        this.#reportDurable(sync);
      } catch (error) {
        this.#failSync(sync, error);
      }
    }
    for (const session of this.#sessions()) {
      this.#endSession(session);
    }
    while (this.#pollCleanup() > 0) {
      // Finish the failed recordings before closing, because the conductor needs their stop positions.
    }
    for (const { sync } of this.#recordings.values()) {
      this.#runReportingErrors(() => sync.close());
    }
  }

  #sessions(): RecordingSession[] {
    return [...this.#recordings.values()].flatMap(({ session }) => session ?? []);
  }

  #takeCommands(): number {
    const { commands, replies } = this.#queues;
    replies.flush();
    return commands.drain(this.#onCommand, COMMANDS_PER_CYCLE);
  }

  #execute(command: RecorderCommand): void {
    if (command.type === 'startRecording') {
      this.#start(command);
      return;
    }
    if (command.type === 'syncRecording') {
      this.#getOrCreateEntry(command, command.position).sync.request();
      return;
    }
    const recording = this.#recordings.get(command.recordingId);
    if (recording?.session === undefined) {
      return;
    }
    recording.job.wake();
    if (command.type === 'drainRecording') {
      recording.session.isDraining = true;
    } else if (command.type === 'grantSegment') {
      recording.session.writeLimit.raise(command.writeLimit);
    } else if (command.type === 'indexTimes') {
      recording.session.indexTimes();
    } else {
      this.#stop(recording.session);
    }
  }

  #start(command: StartRecordingCommand): void {
    const { recordingId, joinPosition } = command;
    const recording = this.#getOrCreateEntry(command, joinPosition);
    const { sync, job } = recording;
    try {
      recording.session = new RecordingSession(command, this.#dependencies, sync, job);
      sync.onStarted(command, this.#dependencies.clock.nanoTime());
    } catch (error) {
      if (sync.durablePosition < joinPosition) {
        // The error may be a failed sync, because opening the segment clears its tail and syncs it. Treat it as one.
        this.#failSync(sync, error);
      }
      const failure = toArchiveFailure(error);
      this.#warnIfFull(failure);
      this.#queues.replies.send({ type: 'recordingStopped', recordingId, position: joinPosition, error: failure });
    }
  }

  /** Writes new frames, and advances the syncs. @returns the work count, which includes the bytes recorded. */
  #pollRecording(recording: RecordingEntry, nowNs: number): number {
    const { session, sync, job } = recording;
    const length = session === undefined ? 0 : this.#recordAll(session, nowNs);
    const syncWorkCount = recording.isRemoved ? 0 : this.#pollSync(sync, nowNs);
    let workCount = length + syncWorkCount;
    recording.session?.publishPosition(nowNs);
    if (sync.isDone) {
      if (recording.session !== undefined) {
        this.#endSession(recording.session);
        workCount++;
      }
      this.#removeRecording(recording);
    }
    const { isSyncing, nextDeadlineNs } = sync;
    if (isSyncing && !this.#syncingJobs.includes(job)) {
      this.#syncingJobs.push(job);
    }
    if (nextDeadlineNs < job.deadlineNs) {
      job.wakeAt(nextDeadlineNs, NS_PER_MS);
    }
    const hasPendingSync = sync.isStopped || (!isSyncing && sync.durablePosition < sync.writtenPosition);
    if (session?.hasMore || (syncWorkCount > 0 && (hasPendingSync || session?.isThrottled))) {
      job.wake();
    }
    if (workCount > 0 && this.#nextDiskCheckNs > this.#lastDiskCheckNs + DISK_CHECK_INTERVAL_NS) {
      this.#nextDiskCheckNs = this.#lastDiskCheckNs + DISK_CHECK_INTERVAL_NS;
      this.#diskCheckJob.wake();
    }
    return workCount;
  }

  #removeRecording(recording: RecordingEntry): void {
    if (!recording.isRemoved) {
      recording.isRemoved = true;
      this.#recordings.delete(recording.sync.recording.recordingId);
      recording.job.close();
      this.#runReportingErrors(() => recording.sync.close());
    }
  }

  /** Writes one block of frames, and keeps writing while more arrive. @returns the number of bytes recorded. */
  #recordAll(session: RecordingSession, nowNs: number): number {
    let totalLength = this.#recordBlock(session, nowNs);
    if (totalLength > 0) {
      const canSpin = this.#dependencies.hasDedicatedThread?.() === true;
      for (let emptyPolls = 0; canSpin && emptyPolls < MAX_EMPTY_POLLS;) {
        if (session.sync.isStopped || session.lastWriteNs - nowNs > MAX_BUSY_CYCLE_NS) {
          break;
        }
        const length = this.#recordBlock(session, nowNs);
        totalLength += length;
        emptyPolls = length > 0 ? 0 : emptyPolls + 1;
      }
    }
    return totalLength;
  }

  #recordBlock(session: RecordingSession, nowNs: number): number {
    try {
      const length = session.doWork(nowNs);
      if (session.isEnded) {
        this.#stop(session);
      }
      return length;
    } catch (error) {
      session.failure = toArchiveFailure(error);
      this.#stop(session);
      return 1;
    }
  }

  /** Stops writing the session's recording. If the session is waiting for syncs, it ends after the last of them. */
  #stop(session: RecordingSession): void {
    session.sync.onStopped();
    if (!session.requiresSync) {
      this.#endSession(session);
    }
  }

  #pollCleanup(): number {
    const task = this.#cleanupTasks.at(0);
    if (task?.next().done === true) {
      this.#cleanupTasks.shift();
    }
    return task === undefined ? 0 : 1;
  }

  /** Removes the data that a failed write or sync has left beyond the end of the recording, and reports that end. */
  *#cleanUpFailedRecording(
    { recordingId, sync }: RecordingSession,
    position: number,
    error: ArchiveFailure,
  ): Task<void> {
    try {
      if (sync.writtenPosition > position) {
        this.#dependencies.store.removeSegmentsAfter(sync.recording, position);
        yield 'CLEAR_TAIL';
      }
      this.#dependencies.store.clearTail(sync.recording, position);
    } catch (thrown) {
      this.#failSync(sync, thrown); // counts as a failed sync, because clearing the tail syncs the file
    }
    this.#queues.replies.send({ type: 'recordingStopped', recordingId, position, error });
  }

  #endSession(session: RecordingSession): void {
    const { recordingId, position, lastWriteNs, failure: error } = session;
    session.publishPosition(this.#dependencies.clock.nanoTime());
    const recording = this.#recordings.get(recordingId);
    if (recording?.session === session) {
      recording.session = undefined;
    }
    this.#warnIfFull(error);
    this.#runReportingErrors(() => session.close());
    if (error === undefined) {
      this.#queues.replies.send({ type: 'recordingStopped', recordingId, position, lastWriteNs });
    } else {
      this.#cleanupTasks.push(this.#cleanUpFailedRecording(session, position, error));
      this.#cleanupJob.wake();
    }
  }

  /** Finds or creates a recording's state, and wakes its job. `position` is a lower bound of the written position. */
  #getOrCreateEntry(state: SyncedRecording, position: number): RecordingEntry {
    const recording = this.#recordings.getOrInsertComputed(state.recordingId, () => ({
      sync: new RecordingSync(this.#dependencies, state),
      job: this.schedule.add({ doWork: ({ ns }) => this.#pollRecording(recording, ns) }, { stage: 1, repeats: false }),
      session: undefined,
      isRemoved: false,
    }));
    recording.sync.update(state, position);
    recording.job.wake();
    return recording;
  }

  #pollSync(sync: RecordingSync, nowNs: number): number {
    try {
      const { checkpointPosition } = sync;
      let workCount = sync.doWork(nowNs);
      if (sync.checkpointPosition > checkpointPosition) {
        workCount++;
        this.#reportDurable(sync);
      }
      return workCount;
    } catch (error) {
      this.#failSync(sync, error);
      return 1;
    }
  }

  #reportDurable({ recording: { recordingId, revision }, durablePosition: position }: RecordingSync): void {
    this.#queues.replies.send({ type: 'recordingDurable', recordingId, position, revision });
  }

  /** Ends a recording after a failed sync. There is no retry, as one could succeed although the OS dropped the data. */
  #failSync(sync: RecordingSync, error: unknown): void {
    const { recordingId } = sync.recording;
    sync.resetSyncMarker();
    if (sync.durablePosition > sync.checkpointPosition) {
      this.#reportDurable(sync);
    }
    const recording = this.#recordings.get(recordingId);
    const session = recording?.session;
    if (recording !== undefined) {
      recording.session = undefined;
      this.#removeRecording(recording);
    }
    this.#queues.replies.send({ type: 'syncFailed', recordingId });
    if (session === undefined) {
      this.#onError(toError(error));
    } else {
      session.failure ??= toArchiveFailure(error);
      this.#endSession(session);
    }
  }

  #checkDiskPeriodically(nowNs: number): number {
    if (nowNs >= this.#nextDiskCheckNs) {
      this.#lastDiskCheckNs = nowNs;
      this.#nextDiskCheckNs = nowNs + IDLE_DISK_CHECK_INTERVAL_NS;
      this.#checkDisk();
      // An image can disappear without a wake-up, so wake each recording's job to check for that.
      for (const { job } of this.#recordings.values()) {
        job.wake();
      }
    }
    this.#diskCheckJob.wakeAt(this.#nextDiskCheckNs, DISK_CHECK_INTERVAL_NS);
    return 0;
  }

  #checkDisk(): void {
    const sessions = this.#sessions();
    this.#dependencies.fileIo?.publish();
    this.#updateLowSpaceState({ isLowOnSpace: sessions.some((session) => session.writer.isDiskNearlyFull) });
    // Restoring a segment blocks for two syncs, so each check restores at most one.
    let segmentFile: string | undefined;
    for (let index = 0; index < sessions.length && segmentFile === undefined; index++) {
      const session = sessions[index] as RecordingSession;
      this.#runReportingErrors(() => {
        segmentFile = session.writer.restoreDeletedSegment();
        if (segmentFile !== undefined) {
          this.#warn({ kind: 'segmentRestored', recordingId: session.recordingId, segmentFile });
        }
      });
    }
  }

  /**
   * Warns if a write failed for lack of space. Postpones the next disk check, which could clear the warning at once.
   */
  #warnIfFull(failure: ArchiveFailure | undefined): void {
    if (failure?.code === 'STORAGE_SPACE') {
      this.#updateLowSpaceState({ hasWriteFailed: true });
      this.#lastDiskCheckNs = this.#dependencies.clock.nanoTime();
      this.#nextDiskCheckNs = this.#lastDiskCheckNs + DISK_CHECK_INTERVAL_NS;
      this.#diskCheckJob.wake();
    }
  }

  /** Reports changes of the low-space state. `isLowOnSpace` means that a recording cannot reserve its next segment. */
  #updateLowSpaceState({ isLowOnSpace = false, hasWriteFailed = false }): void {
    const { config, files } = this.#dependencies;
    const thresholdBytes = config.lowStorageSpaceThreshold;
    this.#runReportingErrors(() => {
      const usableBytes = files.usableSpace(config.archiveDirectoryName);
      // Stay in the low-space state until space is freed. `isLowOnSpace` cannot show that, because it resets with each
      // new segment.
      const lowBytes = Math.max(this.#usableBytesWhenLow, isLowOnSpace ? usableBytes : 0);
      const isLow = hasWriteFailed || usableBytes <= Math.max(thresholdBytes, lowBytes);
      this.#usableBytesWhenLow = isLow ? lowBytes : 0;
      if (isLow !== this.#isSpaceLow) {
        this.#isSpaceLow = isLow;
        this.#warn({ kind: 'lowSpace', usableBytes, thresholdBytes, isLow });
      }
    });
  }

  #warn(warning: RecordingWarning): void {
    this.#queues.replies.send({ type: 'recordingWarning', warning });
  }

  #runReportingErrors(step: () => void): void {
    try {
      step();
    } catch (error) {
      this.#onError(toError(error));
    }
  }
}

function toArchiveFailure(error: unknown): ArchiveFailure {
  return { code: isOutOfSpace(error) ? 'STORAGE_SPACE' : 'GENERIC', message: toError(error).message };
}
