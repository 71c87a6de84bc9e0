// SPDX-License-Identifier: Apache-2.0
/**
 * Prepares the next segment file while the current one fills up, and reserves its disk space step by step. A disk that
 * is almost full is therefore noticed half a segment before data would be lost. Until it is needed, the file has a
 * different suffix, so that no archive reads it as a segment.
 */
import { AeronError, type Clock, type Files, type OpenFile } from '@aeron/core/internal';
import { PREPARED_SEGMENT_SUFFIX, SEGMENT_SUFFIX } from '../common/segment-files.ts';

const ALLOCATION_STEP_LENGTH = 1024 * 1024;
/** The maximum number of allocation steps per `reserve` call, so that one call never blocks for a whole segment. */
const MAX_STEPS_PER_RESERVE = 8;
/**
 * A longer allocation step counts as slow. In-memory file systems have such steps (docs/internals/archive.md#syncs).
 */
const SLOW_STEP_THRESHOLD_NS = 150_000;
/** Preallocation stops after this many slow steps in a row. One alone may only mean that the thread was preempted. */
const MAX_CONSECUTIVE_SLOW_STEPS = 3;

const OUT_OF_SPACE_CODES: ReadonlySet<unknown> = new Set(['ENOSPC', 'EDQUOT', 'STORAGE_SPACE']);

export class NextSegment {
  /** Whether the disk had no space for the file. */
  isDiskNearlyFull = false;
  readonly #files: Files;
  readonly #clock: Pick<Clock, 'nanoTime'>;
  /** Path that the file gets when it becomes a segment. */
  readonly #segmentPath: string;
  readonly #file: OpenFile;
  #reservedLength = 0;
  #consecutiveSlowSteps = 0;
  #isReserving = true;

  constructor(files: Files, clock: Pick<Clock, 'nanoTime'>, path: string) {
    this.#files = files;
    this.#clock = clock;
    this.#segmentPath = path;
    this.#file = files.open(this.#preparedPath, 'open-or-create');
    this.#file.truncate(0); // a file may be left over from a crash
  }

  /** Whether another process has deleted the file. */
  get isDeleted(): boolean {
    return this.#file.linkCount() === 0;
  }

  /** Reserves up to `length` bytes in total. Stops if the disk is full, or if reserving is too slow or unsupported. */
  reserve(length: number, segmentFileLength: number): void {
    const end = Math.min(length, segmentFileLength);
    for (let steps = MAX_STEPS_PER_RESERVE; steps > 0 && this.#isReserving && this.#reservedLength < end; steps--) {
      try {
        if (!this.#hasSpaceForStep(segmentFileLength)) {
          return;
        }
        const startNs = this.#clock.nanoTime();
        this.#file.allocate(
          Math.min(this.#reservedLength + ALLOCATION_STEP_LENGTH, segmentFileLength),
          this.#reservedLength,
        );
        this.#reservedLength += ALLOCATION_STEP_LENGTH;
        this.#consecutiveSlowSteps =
          this.#clock.nanoTime() - startNs < SLOW_STEP_THRESHOLD_NS ? 0 : this.#consecutiveSlowSteps + 1;
        this.#isReserving = this.#consecutiveSlowSteps < MAX_CONSECUTIVE_SLOW_STEPS;
      } catch (error) {
        // A failed reservation does not end the recording. If a write fails later, its error says what is wrong.
        this.#isReserving = false;
        this.isDiskNearlyFull = isOutOfSpace(error);
      }
    }
  }

  /** Renames the prepared file to the segment file. @throws AeronError FILE_ACCESS if that already exists. */
  take(segmentFileLength: number): OpenFile {
    if (this.#files.kind(this.#segmentPath) !== 'none') {
      throw new AeronError('FILE_ACCESS', `segment file already exists: ${this.#segmentPath}`);
    }
    this.#file.truncate(segmentFileLength);
    this.#files.rename(this.#preparedPath, this.#segmentPath);
    return this.#file;
  }

  /** Closes and deletes the prepared file. Call it if the recording ends before it needs the next segment. */
  discard(): void {
    const { isDeleted } = this;
    this.#file.close();
    if (!isDeleted) {
      this.#files.deleteFile(this.#preparedPath);
    }
  }

  /** Whether another step would still leave one segment's length free on the disk, for example for a snapshot. */
  #hasSpaceForStep(segmentFileLength: number): boolean {
    const usableLength = this.#files.usableSpace(this.#preparedPath);
    this.isDiskNearlyFull = usableLength < segmentFileLength - this.#reservedLength;
    this.#isReserving = usableLength >= Math.min(ALLOCATION_STEP_LENGTH, segmentFileLength) + segmentFileLength;
    return this.#isReserving;
  }

  get #preparedPath(): string {
    return this.#segmentPath.slice(0, -SEGMENT_SUFFIX.length) + PREPARED_SEGMENT_SUFFIX;
  }
}

/** Whether an error indicates that the disk is full, or that the user's disk quota is used up. */
export function isOutOfSpace(error: unknown): boolean {
  return OUT_OF_SPACE_CODES.has((error as { readonly code?: unknown }).code);
}
