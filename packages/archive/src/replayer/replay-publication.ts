// SPDX-License-Identifier: Apache-2.0
/**
 * Writes recorded frames into the log of a publication, block by block. The ExclusivePublication belongs to the
 * conductor, which may run in another thread and never writes to the log itself.
 */
import {
  appendPaddingExclusive,
  commitBlockExclusive,
  DATA_HEADER_BLOCK_LENGTH,
  exclusivePosition,
  initExclusiveWriter,
  isConnected,
  LogBuffers,
  logWaitQueue,
  PublicationLog,
  PublisherLimit,
  prepareBlockExclusive,
} from '@aeron/codecs/internal';
import { type AtomicBuffer, AtomicCounter, type Job, type WaitQueue, type Watch } from '@aeron/core/internal';
import type { ReplayDependencies } from './replay-dependencies.ts';

/** @source aeron-client/ExclusivePublication */
export class ReplayPublication {
  readonly #buffers: LogBuffers;
  readonly #log: PublicationLog;
  readonly #limitCounter: AtomicCounter;
  readonly #limit: PublisherLimit;
  readonly #dataWaitQueue: WaitQueue;
  readonly #windowWatch: Watch;

  /** @throws AeronError if the log can't be mapped, or does not belong to a publication. */
  constructor({ mapper, counters, wakeFile }: ReplayDependencies, logFile: string, limitId: number, job: Job) {
    this.#limitCounter = new AtomicCounter(counters.valuesBuffer, limitId);
    this.#buffers = LogBuffers.map(mapper, logFile);
    this.#log = new PublicationLog(this.#buffers);
    initExclusiveWriter(this.#log);
    this.#limit = new PublisherLimit(this.#log, logWaitQueue(wakeFile, this.#log.metadata, 'consumed'));
    this.#dataWaitQueue = logWaitQueue(wakeFile, this.#log.metadata, 'data');
    this.#windowWatch = job.watch(logWaitQueue(wakeFile, this.#log.metadata, 'window'), 'on-demand');
  }

  get sessionId(): number {
    return this.#log.sessionId;
  }

  get streamId(): number {
    return this.#log.streamId;
  }

  get termLength(): number {
    return this.#log.termLength;
  }

  get initialTermId(): number {
    return this.#log.initialTermId;
  }

  /** Stream position of the next frame. */
  get position(): number {
    return exclusivePosition(this.#log);
  }

  get isConnected(): boolean {
    return isConnected(this.#log.metadata);
  }

  /** Whether the publisher limit and the driver's memory allow a frame with this length now. */
  hasCapacityFor(frameLength: number): boolean {
    this.#limit.value[0] = this.#limitCounter.get();
    this.#limit.position[0] = this.position;
    return this.#limit.admits(frameLength - DATA_HEADER_BLOCK_LENGTH, this.termLength);
  }

  /** The bytes that the driver has reserved memory for, counted from the position at the last `hasCapacityFor` call. */
  get reservedBytes(): number {
    return this.#limit.reservation.availableBytes(this.#limit.position);
  }

  /** Makes the driver wake this thread when the publisher limit advances. */
  watchWindow(): void {
    this.#windowWatch.requestArm();
  }

  /** The term of the next frame; valid after `prepareBlock`. */
  get termBuffer(): AtomicBuffer {
    return this.#log.termBuffer;
  }

  /** Rotates to the next term if this one is full. */
  prepareBlock(): void {
    prepareBlockExclusive(this.#log);
  }

  /**
   * Makes a block of data frames visible to subscribers. The caller has already written the frames to the term at
   * `position`, except for the first frame's length field.
   *
   * @param length the total length of the frames in bytes.
   */
  commitBlock(firstFrameLength: number, length: number): void {
    commitBlockExclusive(this.#log, firstFrameLength, length);
    this.#dataWaitQueue.signal();
  }

  /** Appends padding of `length` bytes, including its header. Padding beyond the maximum message length is split. */
  appendPadding(length: number): void {
    for (let remaining = length; remaining > 0;) {
      const frameLength = Math.min(remaining, this.#log.maxFramedLength);
      appendPaddingExclusive(this.#log, frameLength - DATA_HEADER_BLOCK_LENGTH);
      remaining -= frameLength;
    }
    this.#dataWaitQueue.signal();
  }

  close(): void {
    this.#windowWatch.close();
    this.#buffers.close();
  }
}
