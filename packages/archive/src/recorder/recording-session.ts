// SPDX-License-Identifier: Apache-2.0
/**
 * The recorder's half of an active recording: writes one image into segment files. It maps the log by itself, since the
 * Image belongs to another thread. It publishes its position only after a block is written, so that the publisher can't
 * overwrite data that is being read. The conductor's half is server/recording/active-recording.ts.
 *
 * @source aeron-archive/RecordingSession
 */

import {
  computeTermOffsetFromPosition,
  consumedStepLength,
  DATA_HEADER_BLOCK_LENGTH,
  endOfStreamPosition,
  indexByPosition,
  isPaddingFrame,
  LogBuffers,
  logTopic,
  scanTermBlock,
} from '@aeron/codecs/internal';
import {
  AeronError,
  type AtomicBuffer,
  announcedCounterTopic,
  type CountersReader,
  type Duty,
  type FileMapper,
  NS_PER_MS,
  type Topic,
  type WakeFile,
  type Watch,
} from '@aeron/core/internal';
import type { ArchiveConfig } from '../server/config/archive-config.ts';
import type { FileIoCounters } from '../status/file-io-counters.ts';
import { GuardedCounter } from './guarded-counter.ts';
import type { ArchiveFailure, StartRecordingCommand } from './recorder-commands.ts';
import type { RecordingSync } from './recording-sync.ts';
import { type SegmentDependencies, SegmentWriter } from './segment-writer.ts';

/** Reading the end of an open stream allocates, and takes a cache line from the publisher. */
const END_CHECK_INTERVAL_NS = 50_000;
/** Each write shows whether the image is still there. */
const IMAGE_CHECK_DELAY_NS = 20_000_000;
/** A recording that waits for its syncs holds back the publisher when it is this many bytes ahead of them. */
const MAX_UNSYNCED_LENGTH = 64 * 1024 * 1024;

/** The dependencies that all recordings share. */
export interface RecordingDependencies extends SegmentDependencies {
  readonly counters: CountersReader;
  readonly wakeFile?: WakeFile | undefined;
  readonly mapper: FileMapper;
  readonly fileIo?: FileIoCounters;
  readonly config: Pick<ArchiveConfig, 'archiveDirectoryName' | 'fileIoMaxLength'>;
}

export class RecordingSession {
  readonly sync: RecordingSync;
  readonly writer: Readonly<SegmentWriter>;
  /** Whether data counts as recorded only once it is durable. */
  readonly awaitsSync: boolean;
  /** Whether the stream has ended or the image has gone. */
  isEnded = false;
  /** Whether the last call of `doWork` may have left frames behind. */
  hasMore = false;
  /** Whether it has left them because it is too far ahead of its syncs. */
  isHeldBack = false;
  /** The reason why it ends early. */
  failure: ArchiveFailure | undefined;
  /** The time at which the last block was written. */
  writtenNs = Number.NEGATIVE_INFINITY;
  readonly #dependencies: RecordingDependencies;
  readonly #log: LogBuffers;
  /** Wakes those who wait for the counter `rec-pos`. */
  readonly #recorded: Topic;
  /** Wakes the publisher each time the subscriber position has advanced by a step. */
  readonly #consumed: Topic;
  readonly #stepLength: number;
  /** Wakes the recorder for new data. */
  readonly #data: Watch;
  readonly #duty: Duty;
  readonly #subscriberPosition: GuardedCounter;
  readonly #recordingPosition: GuardedCounter;
  #publishedPosition: number;
  #nextEndCheckNs = 0;

  /** @throws AeronError if the log does not fit the recording or the first segment can't be opened. */
  constructor(command: StartRecordingCommand, dependencies: RecordingDependencies, sync: RecordingSync, duty: Duty) {
    const { joinPosition, segmentFileLength } = command;
    const { counters, mapper, wakeFile } = dependencies;
    this.sync = sync;
    this.awaitsSync = command.syncLevel > 0;
    this.#publishedPosition = joinPosition;
    this.#dependencies = dependencies;
    this.#subscriberPosition = new GuardedCounter(counters, command.subscriberPosition);
    this.#recordingPosition = new GuardedCounter(counters, command.recordingPosition);
    this.#log = LogBuffers.map(mapper, command.logFile, wakeFile ? 'read-write' : 'read-only');
    const { metadata, termLength } = this.#log;
    try {
      checkSegmentLength(segmentFileLength, termLength);
      this.writer = new SegmentWriter(dependencies, command, joinPosition, command.protection?.epoch);
    } catch (error) {
      this.#log.close();
      throw error;
    }
    this.#recorded = announcedCounterTopic(wakeFile, counters, command.recordingPosition.counterId);
    this.#consumed = logTopic(wakeFile, metadata, 'consumed');
    this.#stepLength = consumedStepLength(metadata);
    this.#duty = duty;
    this.#data = duty.watch(logTopic(wakeFile, metadata, 'data'));
  }

  get recordingId(): number {
    return this.sync.recording.recordingId;
  }

  /** Everything before it counts as recorded. */
  get position(): number {
    return this.awaitsSync ? this.sync.durablePosition : this.writer.position;
  }

  /**
   * Writes one block, if there is one.
   *
   * @returns bytes recorded.
   * @throws Error of the file system. What was recorded before stays intact.
   */
  doWork(nowNs: number): number {
    const { writer } = this;
    const { position } = writer;
    this.hasMore = false;
    this.isHeldBack = this.awaitsSync && position - this.sync.durablePosition > MAX_UNSYNCED_LENGTH;
    if (this.sync.isStopped || this.isHeldBack) {
      return 0;
    }
    const { termLength, terms } = this.#log;
    const termBuffer = terms[indexByPosition(position, termLength)] as AtomicBuffer;
    const offset = computeTermOffsetFromPosition(position, termLength);
    const length = scanTermBlock(termBuffer, offset, offset + this.#dependencies.config.fileIoMaxLength) - offset;
    if (length === 0) {
      this.#checkEnd(nowNs);
      return 0;
    }
    const { clock, fileIo } = this.#dependencies;
    const writtenLength = isPaddingFrame(termBuffer, offset) ? DATA_HEADER_BLOCK_LENGTH : length;
    const startNs = clock.nanoTime();
    writer.append(termBuffer, offset, length);
    const endNs = clock.nanoTime();
    this.sync.writtenPosition = writer.position;
    this.publishPosition(endNs);
    this.isEnded = !this.#subscriberPosition.set(writer.position, endNs);
    if ((offset ^ (offset + length)) >= this.#stepLength) {
      this.#consumed.signal(); // only after the subscriber position has passed the block
    }
    this.writtenNs = endNs;
    fileIo?.add(writtenLength, endNs - startNs);
    const end = offset + length;
    this.hasMore = end === termLength || termBuffer.getInt32Volatile(end) > 0;
    if (!this.hasMore && !this.isEnded) {
      this.#checkEnd(nowNs);
    }
    return length;
  }

  #checkEnd(nowNs: number): void {
    if (nowNs >= this.#nextEndCheckNs) {
      this.#nextEndCheckNs = nowNs + END_CHECK_INTERVAL_NS;
      const { position } = this.writer;
      const isImageDue = nowNs - this.writtenNs > IMAGE_CHECK_DELAY_NS;
      this.isEnded =
        (isImageDue && !this.#subscriberPosition.isOurs) || position >= endOfStreamPosition(this.#log.metadata);
    } else if (this.#nextEndCheckNs < this.#duty.deadlineNs) {
      this.#duty.wakeAt(this.#nextEndCheckNs, NS_PER_MS);
    }
  }

  /** Moves the counter `rec-pos`. */
  publishPosition(nowNs: number): void {
    const { position } = this;
    if (position > this.#publishedPosition) {
      this.#publishedPosition = position;
      this.#recordingPosition.set(position, nowNs);
      this.#recorded.signal();
    }
  }

  close(): void {
    this.#data.close();
    this.#log.close();
    this.writer.close(); // last, because it throws if the disk fails
  }
}

function checkSegmentLength(segmentFileLength: number, termBufferLength: number): void {
  if (!(segmentFileLength >= termBufferLength && segmentFileLength % termBufferLength === 0)) {
    throw new AeronError(
      'INVALID_ARGUMENT',
      `segment must hold whole terms: segmentFileLength=${segmentFileLength} termBufferLength=${termBufferLength}`,
    );
  }
}
