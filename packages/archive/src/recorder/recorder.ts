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
  toError,
} from '@aeron/core/internal';
import { createChecksum } from '../checksum/checksum.ts';
import type { ArchiveConfig } from '../server/config/archive-config.ts';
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
import { type RecordingDependencies, RecordingSession } from './recording-session.ts';
import { RecordingSync, type SyncDependencies } from './recording-sync.ts';

const COMMANDS_PER_CYCLE = 10;
/**
 * The interval for checking disk space and segment files. It is short, since a fast recording can write a gigabyte in a
 * second.
 */
const WATCH_INTERVAL_NS = 100_000_000;
/** The interval while nothing is written. */
const QUIET_WATCH_INTERVAL_NS = 500_000_000;
/**
 * The length of a duty cycle while frames keep coming. The rest of a cycle takes half as long as a short write, and
 * would delay each write.
 */
const BUSY_CYCLE_NS = 500_000;
/** The cycle ends after this many polls in a row without a frame: about two microseconds. */
const EMPTY_POLLS_MAX = 100;

/** The dependencies that the recorder's thread provides. */
export interface RecorderDependencies extends Omit<RecordingDependencies, 'store' | 'checksum' | 'copyBuffer'> {
  readonly config: RecordingDependencies['config'] &
    SyncDependencies['config'] &
    Pick<ArchiveConfig, 'recordChecksum' | 'lowStorageSpaceThreshold'>;
  /** Whether nothing else in the thread is urgent, so that a duty cycle may wait for further frames. Default: never. */
  readonly hasThreadToItself?: () => boolean;
}

/** The queues between the recorder and the conductor. */
export interface RecorderQueues {
  readonly commands: AgentInbox<RecorderCommand>;
  readonly replies: AgentOutbox<RecorderReply>;
}

export class Recorder implements Agent {
  readonly roleName = 'archive-recorder';
  readonly #dependencies: RecordingDependencies & RecorderDependencies;
  readonly #queues: RecorderQueues;
  readonly #onError: ErrorHandler;
  /** The syncs by recording id, also of recordings that have stopped. */
  readonly #syncs = new Map<number, RecordingSync>();
  readonly #onCommand = (command: RecorderCommand): void => this.#execute(command);
  /** Replaced and never changed, so that a session may end during a loop. */
  #sessions: readonly RecordingSession[] = [];
  #lastWatchNs = 0;
  #nextWatchNs = 0;
  #isSpaceLow = false;

  /** @param onError takes errors that concern no client. */
  constructor(dependencies: RecorderDependencies, queues: RecorderQueues, onError: ErrorHandler) {
    const { archiveDirectoryName, recordChecksum, fileIoMaxLength } = dependencies.config;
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
      checksum: recordChecksum && createChecksum(recordChecksum),
    };
    this.#queues = queues;
    this.#onError = onError;
  }

  get isDormant(): boolean {
    return !this.#queues.replies.hasUnsent;
  }

  get longestParkNs(): number {
    let nextNs = Number.POSITIVE_INFINITY;
    for (const sync of this.#syncs.values()) {
      nextNs = Math.min(nextNs, sync.nextDeadlineNs);
    }
    return nextNs - this.#dependencies.clock.nanoTime();
  }

  hasPendingWork(): boolean {
    return (
      !this.#queues.commands.isEmpty ||
      this.#syncs.size > 0 ||
      this.#sessions.length > 0 ||
      this.#dependencies.clock.nanoTime() >= this.#nextWatchNs
    );
  }

  doWork(): number {
    const nowNs = this.#dependencies.clock.nanoTime();
    this.#queues.replies.flush();
    let workCount = this.#queues.commands.drain(this.#onCommand, COMMANDS_PER_CYCLE);
    workCount += this.#recordAll(nowNs);
    for (const sync of this.#syncs.values()) {
      workCount += this.#pollSync(sync, nowNs);
    }
    for (const session of this.#sessions) {
      session.publishPosition(nowNs);
      if (session.sync.isDone) {
        this.#end(session);
        workCount++;
      }
    }
    if (workCount > 0) {
      this.#nextWatchNs = Math.min(this.#nextWatchNs, this.#lastWatchNs + WATCH_INTERVAL_NS);
    }
    if (nowNs >= this.#nextWatchNs) {
      this.#lastWatchNs = nowNs;
      this.#nextWatchNs = nowNs + QUIET_WATCH_INTERVAL_NS;
      this.#watch();
    }
    return workCount;
  }

  onClose(): void {
    for (const { sync } of this.#sessions.filter(({ awaitsSync }) => awaitsSync)) {
      try {
        sync.finishNow();
        this.#reportDurable(sync);
      } catch (error) {
        this.#failSync(sync, error);
      }
    }
    for (const session of this.#sessions) {
      this.#end(session);
    }
  }

  #execute(command: RecorderCommand): void {
    if (command.type === 'startRecording') {
      this.#start(command);
      return;
    }
    if (command.type === 'syncRecording') {
      this.#syncOf(command, command.position).request();
      return;
    }
    const session = this.#find(command.recordingId);
    if (session !== undefined) {
      this.#stop(session);
    }
  }

  #start(command: StartRecordingCommand): void {
    const { recordingId, joinPosition } = command;
    const sync = this.#syncOf(command, joinPosition);
    try {
      this.#sessions = [...this.#sessions, new RecordingSession(command, this.#dependencies, sync)];
      sync.onStarted(command, this.#dependencies.clock.nanoTime());
    } catch (error) {
      if (sync.durablePosition < joinPosition) {
        this.#failSync(sync, error); // clearing the tail syncs the file
      }
      const failure = failureOf(error);
      this.#warnIfFull(failure);
      this.#queues.replies.send({ type: 'recordingStopped', recordingId, position: joinPosition, error: failure });
    }
  }

  #find(recordingId: number): RecordingSession | undefined {
    return this.#sessions.find((session) => session.recordingId === recordingId);
  }

  /** Gives each session a turn, and further turns while frames keep coming. @returns bytes recorded. */
  #recordAll(nowNs: number): number {
    const mayGoOn = this.#dependencies.hasThreadToItself?.() === true;
    let totalLength = 0;
    let emptyPolls = 0;
    let isLate = false;
    do {
      for (const session of this.#sessions) {
        const length = this.#record(session, nowNs);
        totalLength += length;
        emptyPolls = length > 0 ? 0 : emptyPolls + 1;
        isLate ||= session.writtenNs - nowNs > BUSY_CYCLE_NS;
      }
    } while (mayGoOn && totalLength > 0 && emptyPolls < EMPTY_POLLS_MAX && !isLate && this.#sessions.length > 0);
    return totalLength;
  }

  #record(session: RecordingSession, nowNs: number): number {
    try {
      const length = session.doWork(nowNs);
      if (session.isEnded) {
        this.#stop(session);
      }
      return length;
    } catch (error) {
      session.failure = failureOf(error);
      this.#stop(session);
      return 1;
    }
  }

  /** Writes no more. A session that waits for its syncs ends after the last one. */
  #stop(session: RecordingSession): void {
    session.sync.onStopped();
    if (!session.awaitsSync) {
      this.#end(session);
    }
  }

  /** Removes what a failed write or sync has left after the end. */
  #discardTail({ sync, position }: RecordingSession): void {
    try {
      if (sync.writtenPosition > position) {
        this.#dependencies.store.removeFollowing(sync.recording, position);
      }
      this.#dependencies.store.clearTail(sync.recording, position);
    } catch (error) {
      this.#failSync(sync, error); // clearing the tail syncs the file
    }
  }

  #end(session: RecordingSession): void {
    const { recordingId, position, failure: error } = session;
    session.publishPosition(this.#dependencies.clock.nanoTime());
    this.#sessions = this.#sessions.filter((other) => other !== session);
    this.#warnIfFull(error);
    this.#attempt(() => session.close());
    if (error !== undefined) {
      this.#discardTail(session);
    }
    const reply = { type: 'recordingStopped', recordingId, position } as const;
    this.#queues.replies.send(error === undefined ? reply : { ...reply, error });
  }

  /** Finds or creates the sync of a recording. @param position a lower bound of the written position. */
  #syncOf(recording: SyncedRecording, position: number): RecordingSync {
    const sync = this.#syncs.get(recording.recordingId) ?? new RecordingSync(this.#dependencies, recording);
    this.#syncs.set(recording.recordingId, sync);
    sync.update(recording, position);
    return sync;
  }

  /** @returns the work count. */
  #pollSync(sync: RecordingSync, nowNs: number): number {
    try {
      const { checkpointPosition } = sync;
      let workCount = sync.doWork(nowNs);
      if (sync.checkpointPosition > checkpointPosition) {
        workCount++;
        this.#reportDurable(sync);
      }
      if (sync.isDone) {
        this.#syncs.delete(sync.recording.recordingId);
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

  /**
   * After a failed sync the operating system may drop the unwritten data. Another sync could succeed nevertheless, so
   * none is tried. The recording ends, so that it has no gap.
   */
  #failSync(sync: RecordingSync, error: unknown): void {
    const { recordingId } = sync.recording;
    sync.retractConfirmation();
    if (sync.durablePosition > sync.checkpointPosition) {
      this.#reportDurable(sync);
    }
    this.#syncs.delete(recordingId);
    this.#queues.replies.send({ type: 'syncFailed', recordingId });
    const session = this.#find(recordingId);
    if (session === undefined) {
      this.#onError(toError(error));
    } else {
      session.failure ??= failureOf(error);
      this.#end(session);
    }
  }

  #watch(): void {
    this.#dependencies.fileIo?.publish();
    this.#watchSpace(this.#sessions.some((session) => session.writer.isSpaceShort));
    for (const session of this.#sessions) {
      this.#attempt(() => {
        const segmentFile = session.writer.restoreDeletedSegment();
        if (segmentFile !== undefined) {
          this.#warn({ kind: 'segmentRestored', recordingId: session.recordingId, segmentFile });
        }
      });
    }
  }

  /**
   * The disk may have filled up since the last check. The next check is delayed, or it could withdraw the warning
   * before it is sent.
   */
  #warnIfFull(failure: ArchiveFailure | undefined): void {
    if (failure?.code === 'STORAGE_SPACE') {
      this.#watchSpace(true);
      this.#lastWatchNs = this.#dependencies.clock.nanoTime();
      this.#nextWatchNs = this.#lastWatchNs + WATCH_INTERVAL_NS;
    }
  }

  /** Warns when space has become low, and when it has recovered. @param isShort whether a recording lacks space. */
  #watchSpace(isShort: boolean): void {
    const { config, files } = this.#dependencies;
    const thresholdBytes = config.lowStorageSpaceThreshold;
    this.#attempt(() => {
      const usableBytes = files.usableSpace(config.archiveDirectoryName);
      const isLow = isShort || usableBytes <= thresholdBytes;
      if (isLow !== this.#isSpaceLow) {
        this.#isSpaceLow = isLow;
        this.#warn({ kind: 'lowSpace', usableBytes, thresholdBytes, isLow });
      }
    });
  }

  #warn(warning: RecordingWarning): void {
    this.#queues.replies.send({ type: 'recordingWarning', warning });
  }

  /** Reports an error of this step instead of ending the duty cycle. */
  #attempt(step: () => void): void {
    try {
      step();
    } catch (error) {
      this.#onError(toError(error));
    }
  }
}

function failureOf(error: unknown): ArchiveFailure {
  return { code: isOutOfSpace(error) ? 'STORAGE_SPACE' : 'GENERIC', message: toError(error).message };
}
