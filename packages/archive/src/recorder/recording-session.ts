// SPDX-License-Identifier: Apache-2.0
/**
 * The recorder's half of an active recording: writes one image into segment files. It maps the log by itself, since the Image belongs to
 * another thread. It publishes its position only after a block is written, so that the publisher can't overwrite data that is being read.
 * The conductor's half is server/recording/active-recording.ts.
 *
 * @source aeron-archive/RecordingSession
 */

import {
  computeTermOffsetFromPosition,
  DATA_HEADER_BLOCK_LENGTH,
  endOfStreamPosition,
  indexByPosition,
  isPaddingFrame,
  LogBuffers,
  scanTermBlock,
} from '@aeron/codecs/internal';
import { AeronError, type AtomicBuffer, type FileMapper, syncFile } from '@aeron/core/internal';
import type { ArchiveConfig } from '../server/config/archive-config.ts';
import type { FileIoCounters } from '../status/file-io-counters.ts';
import { segmentBasePosition, segmentFileName } from '../storage/segment-files.ts';
import { GuardedCounter } from './guarded-counter.ts';
import type { StartRecordingCommand } from './recorder-commands.ts';
import type { RecordingGeometry } from './recording-sync.ts';
import { RecordingTopics, type TopicServices } from './recording-topics.ts';
import { type SegmentServices, SegmentWriter } from './segment-writer.ts';

/** Reading the end of an open stream allocates, and takes a cache line from the publisher. */
const END_CHECK_INTERVAL_NS = 50_000;

/** What all recordings share. */
export interface RecordingServices extends SegmentServices, TopicServices {
  readonly mapper: FileMapper;
  readonly fileIo?: FileIoCounters;
  readonly config: Pick<ArchiveConfig, 'archiveDirectoryName' | 'fileIoMaxLength' | 'fileSyncLevel'>;
}

export class RecordingSession {
  /** Which files it is written to. */
  readonly geometry: RecordingGeometry;
  /** When the last block was written. */
  writtenNs = Number.NEGATIVE_INFINITY;
  readonly #services: RecordingServices;
  readonly #log: LogBuffers;
  readonly #writer: SegmentWriter;
  readonly #topics: RecordingTopics;
  readonly #subscriberPosition: GuardedCounter;
  readonly #recordingPosition: GuardedCounter;
  #isEnded = false;
  #nextEndCheckNs = 0;

  /** @throws AeronError if the log does not fit the recording or the first segment can't be opened. */
  constructor(command: StartRecordingCommand, services: RecordingServices) {
    const { recordingId, joinPosition, startPosition, segmentFileLength } = command;
    this.#services = services;
    this.#subscriberPosition = new GuardedCounter(services.counters, command.subscriberPosition);
    this.#recordingPosition = new GuardedCounter(services.counters, command.recordingPosition);
    this.#log = LogBuffers.map(services.mapper, command.logFile, services.wakeFile ? 'read-write' : 'read-only');
    try {
      const termBufferLength = this.#log.termLength;
      checkSegmentLength(segmentFileLength, termBufferLength);
      this.geometry = { recordingId, startPosition, segmentFileLength, termBufferLength };
      if (services.config.fileSyncLevel > 0) {
        syncSegments(services, this.geometry, command.durablePosition, joinPosition);
      }
      this.#writer = new SegmentWriter(services, this.geometry, joinPosition);
    } catch (error) {
      this.#log.close();
      throw error;
    }
    this.#topics = new RecordingTopics(services, this.#log.metadata, command.recordingPosition.counterId);
  }

  get recordingId(): number {
    return this.geometry.recordingId;
  }

  /** Everything before it is in the segment files. */
  get position(): number {
    return this.#writer.position;
  }

  /** Whether the stream has ended or the image has gone. */
  get isEnded(): boolean {
    return this.#isEnded;
  }

  /**
   * Writes one block, if there is one.
   *
   * @returns bytes recorded.
   * @throws Error of the file system. What was recorded before stays intact.
   */
  doWork(nowNs: number): number {
    const writer = this.#writer;
    const { position } = writer;
    const { termLength, terms } = this.#log;
    const termBuffer = terms[indexByPosition(position, termLength)] as AtomicBuffer;
    const offset = computeTermOffsetFromPosition(position, termLength);
    const length = scanTermBlock(termBuffer, offset, offset + this.#services.config.fileIoMaxLength) - offset;
    if (length === 0) {
      if (nowNs >= this.#nextEndCheckNs) {
        this.#nextEndCheckNs = nowNs + END_CHECK_INTERVAL_NS;
        this.#isEnded = !this.#subscriberPosition.isOurs || position >= endOfStreamPosition(this.#log.metadata);
      }
      return 0;
    }
    const { clock, fileIo } = this.#services;
    const writtenLength = isPaddingFrame(termBuffer, offset) ? DATA_HEADER_BLOCK_LENGTH : length;
    const startNs = clock.nanoTime();
    writer.append(termBuffer, offset, length);
    const endNs = clock.nanoTime();
    this.#recordingPosition.set(writer.position, endNs);
    this.#isEnded = !this.#subscriberPosition.set(writer.position, endNs);
    this.#topics.recorded.signal();
    this.#topics.onConsumed(offset, length);
    this.writtenNs = endNs;
    fileIo?.add(writtenLength, endNs - startNs);
    return length;
  }

  /** Whether the disk has no room for the next segment. */
  get isSpaceShort(): boolean {
    return this.#writer.isSpaceShort;
  }

  /** If somebody deleted the current segment file, writes it again. @returns its path in that case. */
  restoreDeletedSegment(): string | undefined {
    if (!this.#writer.isSegmentDeleted) {
      return undefined;
    }
    this.#writer.restoreSegment();
    return this.#writer.segmentFile;
  }

  /** Removes what a failed write left behind `position`. */
  discardTail(): void {
    this.#writer.discardTail();
  }

  close(): void {
    this.#topics.close();
    this.#log.close();
    this.#writer.close(); // last, because it throws if the disk fails
  }
}

/** From now on recorded data counts as durable at once. Older data that was written without syncs must therefore reach the disk first. */
function syncSegments(services: SegmentServices, recording: RecordingGeometry, from: number, to: number): void {
  const { files, config } = services;
  const firstBase = segmentBasePosition(recording, from);
  for (let basePosition = firstBase; from < to && basePosition < to; basePosition += recording.segmentFileLength) {
    const name = segmentFileName(recording.recordingId, basePosition);
    syncFile(files, `${config.archiveDirectoryName}/${name}`);
  }
  files.syncDirectory(config.archiveDirectoryName);
}

function checkSegmentLength(segmentFileLength: number, termBufferLength: number): void {
  if (!(segmentFileLength >= termBufferLength && segmentFileLength % termBufferLength === 0)) {
    throw new AeronError(
      'INVALID_ARGUMENT',
      `segment must hold whole terms: segmentFileLength=${segmentFileLength} termBufferLength=${termBufferLength}`,
    );
  }
}
