// SPDX-License-Identifier: Apache-2.0
/** For tests: recorder and replayer over one archive directory, in one thread, with their counters and queues. */
import {
  AgentOutbox,
  AtomicBuffer,
  type CounterReference,
  CountersManager,
  type Platform,
  ThreadLocalQueue,
} from '@aeron/core/internal';
import { crc32c } from '../checksum/checksum.ts';
import { Recorder, type RecorderDependencies } from '../recorder/recorder.ts';
import type { RecorderCommand, RecorderReply, SyncPolicy } from '../recorder/recorder-commands.ts';
import { Replayer, type ReplayerDependencies } from '../replayer/replayer.ts';
import type { ReplayerCommand, ReplayerReply } from '../replayer/replayer-commands.ts';
import type { RecordingDescriptor } from '../storage/recording-descriptor.ts';
import { newTestCounter, TestStream, type TestStreamOptions } from './test-stream.ts';

const COUNTERS = 256;
const FILE_IO_MAX_LENGTH = 64 * 1024;
const CONNECT_TIMEOUT_NS = 5_000_000_000;

export type StorageFixtureOptions = Partial<
  RecorderDependencies['config'] &
    ReplayerDependencies['config'] & { fileSyncLevel: number } & Record<
      'recordChecksum' | 'replayChecksum',
      'CRC-32C' | undefined
    >
>;

export type TestRecording = Pick<
  RecordingDescriptor,
  'recordingId' | 'startPosition' | 'segmentFileLength' | 'termBufferLength' | 'initialTermId' | 'streamId'
>;

export interface TestReplay {
  readonly replaySessionId: bigint;
  readonly position: number;
  readonly limit: number;
  /** The position up to which the replay may read. Defaults to `limit`. */
  readonly readLimit?: number | CounterReference;
}

export class StorageFixture {
  readonly archiveDirectory: string;
  readonly counters: CountersManager;
  readonly recorderReplies: RecorderReply[] = [];
  readonly replayerReplies: ReplayerReply[] = [];
  readonly errors: Error[] = [];
  /** The value of the recorder's `hasDedicatedThread`. */
  hasRecorderThread = false;
  readonly #platform: Platform;
  readonly #fileIoMaxLength: number;
  readonly #syncLevel: number;
  readonly #toRecorder = new ThreadLocalQueue<RecorderCommand>();
  readonly #fromRecorder = new ThreadLocalQueue<RecorderReply>();
  readonly #toReplayer = new ThreadLocalQueue<ReplayerCommand>();
  readonly #fromReplayer = new ThreadLocalQueue<ReplayerReply>();
  readonly #recorder: Recorder;
  readonly #replayer: Replayer;

  constructor(platform: Platform, archiveDirectory: string, options: StorageFixtureOptions = {}) {
    this.#platform = platform;
    this.archiveDirectory = archiveDirectory;
    this.counters = new CountersManager(AtomicBuffer.allocate(COUNTERS * 512), AtomicBuffer.allocate(COUNTERS * 128), {
      epochClock: platform.clock,
    });
    platform.files.createDirectories(archiveDirectory);
    const { files, mapper, clock } = platform;
    const { counters } = this;
    const config = {
      archiveDirectoryName: archiveDirectory,
      fileIoMaxLength: FILE_IO_MAX_LENGTH,
      fileSyncLevel: 0,
      connectTimeoutNs: CONNECT_TIMEOUT_NS,
      fileSyncIntervalNs: 0,
      fileSyncBytes: undefined,
      lowStorageSpaceThreshold: 0,
      replayStallTimeoutNs: undefined,
      ...options,
    };
    this.#syncLevel = config.fileSyncLevel;
    this.#fileIoMaxLength = config.fileIoMaxLength;
    const onError = (error: Error): void => {
      this.errors.push(error);
    };
    this.#recorder = new Recorder(
      {
        files,
        mapper,
        clock,
        counters,
        config,
        checksum: options.recordChecksum && crc32c,
        hasDedicatedThread: () => this.hasRecorderThread,
      },
      { commands: this.#toRecorder, replies: new AgentOutbox(this.#fromRecorder) },
      onError,
    );
    this.#replayer = new Replayer(
      { files, mapper, clock, counters, config, checksum: options.replayChecksum && crc32c },
      { commands: this.#toReplayer, replies: new AgentOutbox(this.#fromReplayer) },
      onError,
    );
  }

  newStream(options: TestStreamOptions): TestStream {
    return new TestStream(this.#platform.mapper, this.counters, options);
  }

  newCounter(value: number): CounterReference {
    return newTestCounter(this.counters, value);
  }

  valueOf({ counterId }: CounterReference): number {
    return this.counters.getCounterValue(counterId);
  }

  /** Starts to record the stream from the publisher's current position. @returns the counter `rec-pos`. */
  record(
    stream: TestStream,
    recording: TestRecording,
    durablePosition = stream.position,
    protection?: SyncPolicy['protection'],
  ): CounterReference {
    const recordingPosition = this.newCounter(stream.position);
    this.sendToRecorder({
      type: 'startRecording',
      recordingId: recording.recordingId,
      indexesTimes: false,
      hasDiskLimit: false,
      logFile: stream.logFile,
      joinPosition: stream.position,
      startPosition: recording.startPosition,
      segmentFileLength: recording.segmentFileLength,
      subscriberPosition: stream.subscriberPosition,
      recordingPosition,
      durablePosition,
      termBufferLength: recording.termBufferLength,
      revision: 0,
      syncLevel: this.#syncLevel,
      protection,
    });
    return recordingPosition;
  }

  /** Starts a replay into a new stream. */
  replay(recording: TestRecording, replay: TestReplay): TestStream {
    const { replaySessionId, position, limit, readLimit = limit } = replay;
    const target = this.newStream({
      logFile: `${this.archiveDirectory}-replay-${replaySessionId}.logbuffer`,
      sessionId: 9000 + Number(replaySessionId),
      streamId: 2002,
      position,
      termLength: recording.termBufferLength,
      initialTermId: recording.initialTermId,
    });
    this.sendToReplayer({
      type: 'startReplay',
      replaySessionId,
      recordingId: recording.recordingId,
      replayPosition: position,
      replayLimit: limit,
      readLimit,
      logFile: target.logFile,
      publicationLimitId: target.publicationLimitId,
      fileIoMaxLength: this.#fileIoMaxLength,
      startPosition: recording.startPosition,
      streamId: recording.streamId,
      segmentFileLength: recording.segmentFileLength,
      termBufferLength: recording.termBufferLength,
      initialTermId: recording.initialTermId,
    });
    return target;
  }

  sendToRecorder(command: RecorderCommand): void {
    this.#toRecorder.offer(command);
  }

  sendToReplayer(command: ReplayerCommand): void {
    this.#toReplayer.offer(command);
  }

  /** Runs both agents until neither has work. */
  settle(): void {
    while (this.doWork() > 0) {
      // Each check of the condition runs one duty cycle.
    }
  }

  /** Runs one duty cycle of the recorder and of the replayer, and collects their replies. */
  doWork(): number {
    const workCount = this.#recorder.doWork() + this.#replayer.doWork();
    this.#fromRecorder.drain((reply) => this.recorderReplies.push(reply), Number.MAX_SAFE_INTEGER);
    this.#fromReplayer.drain((reply) => this.replayerReplies.push(reply), Number.MAX_SAFE_INTEGER);
    return workCount;
  }

  close(): void {
    this.#recorder.onClose();
    this.#replayer.onClose();
  }
}
