// SPDX-License-Identifier: Apache-2.0
/**
 * `verify`: checks recordings against their files. A recording with errors becomes INVALID, and an INVALID recording
 * without errors becomes VALID again. Missing or wrong stop positions are repaired.
 */

import { alignFrame, DATA_HEADER_BLOCK_LENGTH } from '@aeron/codecs/internal';
import { RecordingState } from '@aeron/codecs/internal-archive';
import { AtomicBuffer, checkOptions, type Progress } from '@aeron/core/internal';
import { type Checksum, loadChecksum } from '../checksum/checksum.ts';
import { segmentBasePosition } from '../common/segment-files.ts';
import { CATALOG_FILE_NAME, ENTRY_HEADER_LENGTH, scanCatalog } from '../storage/catalog-layout.ts';
import type { CommitRecord } from '../storage/commit-file.ts';
import { createFrameBuffer, FrameCursor } from '../storage/frame-cursor.ts';
import { descriptorProblem, NULL_POSITION, type RecordingDescriptor } from '../storage/recording-descriptor.ts';
import { findIntactEnd, isTorn } from '../storage/recording-end.ts';
import { type VerifiedRange, verifyFrames } from '../storage/verify-frames.ts';
import { changeCatalog, findRecording, readCatalog, readCommitRecords } from './catalog-view.ts';
import { ChecksumStats } from './checksum-stats.ts';
import { stateName } from './describe.ts';
import {
  type ArchiveToolContext,
  checkToolContext,
  FRAME_OPTION_TYPES,
  segmentStoreOf,
  startProgress,
  withArchiveStopped,
} from './tool-context.ts';

/** Options of `verify`. */
export interface VerifyOptions {
  /** The recording to verify. If this is left out, all recordings are verified. */
  readonly recordingId?: number | undefined;
  /** Check all segments of a recording without frame checksums, not only the last. Others are checked whole. */
  readonly isComplete?: boolean;
  /** The checksum for verifying frames and descriptors: a function, or a name as in the setting `recordChecksum`. */
  readonly checksum?: string | Checksum | undefined;
}

/**
 * @returns whether there were no errors.
 * @throws AeronError ACTIVE_MARK_FILE if an archive runs in the directory, FILE_ACCESS, FORMAT_TOO_NEW; ArchiveError
 * for an unknown recording or an unreadable catalog.
 */
export async function verify(context: ArchiveToolContext, options: VerifyOptions = {}): Promise<boolean> {
  checkToolContext(context);
  checkOptions('options', options, FRAME_OPTION_TYPES);
  return await withArchiveStopped(context, async () => {
    const commitRecords = readCommitRecords(context);
    const { recordings } = readCatalog(context);
    const { recordingId } = options;
    const selected = recordingId === undefined ? recordings : [findRecording(recordings, recordingId)];
    const checksum = options.checksum === undefined ? undefined : await loadChecksum('checksum', options.checksum);
    const progress = startProgress(context, selected, (id) => options.isComplete === true || commitRecords.has(id));
    const verifier = new Verifier(context, options, checksum, commitRecords, progress);
    let errorCount = 0;
    for (const recording of selected) {
      errorCount += (await verifier.verify(recording)) ? 0 : 1;
    }
    return errorCount === 0;
  });
}

class Verifier {
  readonly #context: ArchiveToolContext;
  readonly #checksAllSegments: boolean;
  readonly #checksum: Checksum | undefined;
  readonly #segments: ReadonlyMap<number, readonly number[]>;
  readonly #mismatchedDescriptors: ReadonlyMap<number, number | undefined>;
  readonly #commitRecords: ReadonlyMap<number, CommitRecord>;
  readonly #progress: Progress;
  readonly #buffer = createFrameBuffer();

  constructor(
    context: ArchiveToolContext,
    { isComplete = false }: VerifyOptions,
    checksum: Checksum | undefined,
    commitRecords: ReadonlyMap<number, CommitRecord>,
    progress: Progress,
  ) {
    this.#progress = progress;
    this.#context = context;
    this.#checksAllSegments = isComplete;
    this.#checksum = checksum;
    this.#segments = segmentStoreOf(context).list();
    this.#commitRecords = commitRecords;
    this.#mismatchedDescriptors = new Map(checksum && findChecksumMismatches(context, checksum));
  }

  /** @returns whether the recording has no error. */
  async verify(recording: RecordingDescriptor): Promise<boolean> {
    const { recordingId, state, stopPosition } = recording;
    if (state !== RecordingState.VALID && state !== RecordingState.INVALID) {
      this.#context.print(`(recordingId=${recordingId}) skipping: ${stateName(state)}`);
      return true;
    }
    const record = this.#commitRecords.get(recordingId);
    const end = record && this.#verifyProtected(record);
    const checksum = record === undefined ? this.#checksum : undefined;
    const checksumStats =
      checksum && new ChecksumStats(checksum, recording.sessionId, !this.#mismatchedDescriptors.has(recordingId));
    const problem =
      end === undefined
        ? (this.#problemOf(recording, checksumStats) ?? this.#checksumProblemOf(recording, checksumStats))
        : end.problem;
    if (problem !== undefined) {
      this.#context.print(problem, { recordingId, isValid: false, problem });
      const undoCommand = `archive-tool ${this.#context.directory} mark-valid ${recordingId}`;
      const effect = `the recording is marked invalid, so it is hidden from clients, and the compact command would delete it. To read its intact part, run: ${undoCommand}`;
      this.#updateCatalogAndReport(recordingId, { state: RecordingState.INVALID }, effect);
      return false;
    }
    if (checksumStats?.isComplete === false) {
      const missingText = `${checksumStats.hasAnyMatch ? 'a part of the recording' : 'the recording'} has no checksums of the type given in --checksum`;
      const advice =
        'Nothing was changed. Verify the recording without --checksum, or with the checksum type that was used to record it';
      this.#context.print(`(recordingId=${recordingId}) NOT VERIFIED: ${missingText}. ${advice}`, {
        recordingId,
        problem: missingText,
      });
      return false;
    }
    const computedValue = end?.position ?? (await this.#computeStopPosition(recording, checksum));
    if (computedValue !== stopPosition) {
      const effect = `corrected the catalog, so the stop position now matches the segment files: stopPosition=${computedValue} oldStopPosition=${stopPosition}`;
      const stopTimestamp = this.#context.platform.clock.epochMs();
      this.#updateCatalogAndReport(recordingId, { stopPosition: computedValue, stopTimestamp }, effect);
    }
    if (state === RecordingState.INVALID && this.#segments.has(recordingId)) {
      const effect = 'the recording is marked valid again, and is visible to clients';
      this.#updateCatalogAndReport(recordingId, { state: RecordingState.VALID }, effect);
    }
    this.#context.print(`(recordingId=${recordingId}) OK`, { recordingId, isValid: true });
    return true;
  }

  #checksumProblemOf(recording: RecordingDescriptor, checksumStats: ChecksumStats | undefined): string | undefined {
    const { recordingId } = recording;
    // A stored value of 0 means that the descriptor has no checksum.
    if (checksumStats?.hasAnyMatch && (this.#mismatchedDescriptors.get(recordingId) ?? 0) !== 0) {
      return `(recordingId=${recordingId}) ERR: invalid Catalog checksum`;
    }
    const position = checksumStats?.corruptPosition;
    return position === undefined
      ? undefined
      : this.#formatProblem(recording, position, `checksum failed at position=${position}`);
  }

  #formatProblem(recording: RecordingDescriptor, position: number, problem: string): string {
    const file = segmentStoreOf(this.#context).pathOf(recording.recordingId, segmentBasePosition(recording, position));
    return `(recordingId=${recording.recordingId}, file=${file}) ERR: ${problem}`;
  }

  #problemOf(recording: RecordingDescriptor, checksumStats: ChecksumStats | undefined): string | undefined {
    const { recordingId, startPosition, stopPosition, segmentFileLength } = recording;
    const lastSegmentBase = this.#segments.get(recordingId)?.at(-1);
    const prefix = `(recordingId=${recordingId}) ERR:`;
    const problem = descriptorProblem(recording);
    if (problem !== undefined) {
      return `${prefix} ${problem}`;
    }
    if (lastSegmentBase === undefined) {
      return stopPosition > startPosition
        ? `${prefix} no segment file exists: stopPosition=${stopPosition}`
        : undefined;
    }
    const end = lastSegmentBase + segmentFileLength;
    if (startPosition >= end || stopPosition > end) {
      const positions = `startPosition=${startPosition} and/or stopPosition=${stopPosition}`;
      return `${prefix} Invariant violation: ${positions} exceed max segment file position=${end - 1}`;
    }
    const from = this.#checksAllSegments ? startPosition : Math.max(startPosition, lastSegmentBase);
    return this.#frameProblemOf(recording, from, checksumStats);
  }

  /** Verifies all frames of a recording that has a commit file. @returns the recording's end, and any problem. */
  #verifyProtected(record: CommitRecord): Pick<VerifiedRange, 'position' | 'problem'> {
    const { descriptor, spans, durablePosition, corruption } = record;
    const { startPosition, stopPosition } = descriptor;
    const store = segmentStoreOf(this.#context);
    const wasActive = stopPosition === NULL_POSITION;
    const to = wasActive ? Number.POSITIVE_INFINITY : stopPosition;
    const range = verifyFrames(store, descriptor, spans, startPosition, to, this.#progress.advance);
    const hasTornTail = wasActive && range.position >= durablePosition && isTorn(store, record, range);
    if (range.problem !== undefined && !hasTornTail) {
      const { position, problem } = range;
      return { position, problem: this.#formatProblem(descriptor, position, `${problem} position=${position}`) };
    }
    // Data may be missing after the stop position, although all frames before it are intact.
    const problem = corruption?.end === 'unknown' ? `${corruption.reason} position=${corruption.position}` : undefined;
    return { position: range.position, problem: problem && this.#formatProblem(descriptor, range.position, problem) };
  }

  #frameProblemOf(
    recording: RecordingDescriptor,
    from: number,
    checksumStats: ChecksumStats | undefined,
  ): string | undefined {
    const { stopPosition } = recording;
    const frame = new FrameCursor(segmentStoreOf(this.#context), recording, from, this.#buffer);
    let missingDataProblem: string | undefined;
    while (frame.next()) {
      this.#progress.advance(alignFrame(frame.frameLength));
      if (!frame.isComplete) {
        const dataLength = alignFrame(frame.frameLength) - DATA_HEADER_BLOCK_LENGTH;
        const offset = frame.fileOffset + DATA_HEADER_BLOCK_LENGTH;
        missingDataProblem ??= `failed to read ${dataLength} byte(s) of data at offset ${offset}`;
      } else if (!frame.isPadding) {
        checksumStats?.add(frame);
      }
    }
    const { position } = frame;
    const problem =
      frame.problem ??
      (stopPosition === NULL_POSITION ? undefined : missingDataProblem) ??
      (position < stopPosition ? `no frame at position=${position}` : undefined);
    frame.close();
    return problem && this.#formatProblem(recording, position, problem);
  }

  /** Finds the end of the frames in the last segment. Asks the user before truncating an incomplete frame. */
  async #computeStopPosition(recording: RecordingDescriptor, checksum: Checksum | undefined): Promise<number> {
    const { recordingId, startPosition, stopPosition } = recording;
    const lastSegmentBase = this.#segments.get(recordingId)?.at(-1);
    if (lastSegmentBase === undefined) {
      return startPosition;
    }
    const store = segmentStoreOf(this.#context);
    const durablePosition =
      stopPosition === NULL_POSITION ? readCatalog(this.#context).entries.get(recordingId)?.durablePosition : 0;
    const from = Math.max(lastSegmentBase, durablePosition ?? 0);
    const { position, corruption, frameEnd } = findIntactEnd(store, recording, from, false, checksum);
    if (corruption === undefined) {
      return position;
    }
    const path = store.pathOf(recordingId, lastSegmentBase);
    if (!(await this.#context.confirm(`${corruption}: position=${position} file=${path}. Truncate it?`))) {
      return stopPosition === NULL_POSITION ? frameEnd : stopPosition;
    }
    store.clearTail(recording, position);
    return position;
  }

  #updateCatalogAndReport(recordingId: number, changes: Partial<RecordingDescriptor>, effect: string): void {
    const checksum = this.#checksum;
    changeCatalog(this.#context, (catalog) => catalog.update(recordingId, changes), checksum && { checksum });
    this.#context.print(`(recordingId=${recordingId}) CHANGED: ${effect}`, { recordingId, effect });
  }
}

/** Returns the id and the stored checksum of each recording whose descriptor fails checksum verification. */
function findChecksumMismatches(context: ArchiveToolContext, checksum: Checksum): [number, number | undefined][] {
  const content = new AtomicBuffer(context.platform.files.read(`${context.directory}/${CATALOG_FILE_NAME}`));
  const { entries } = readCatalog(context);
  return scanCatalog(content)
    .entries.filter(({ recordingId, offset, length }) => {
      const computedValue = checksum(content, offset + ENTRY_HEADER_LENGTH, length - ENTRY_HEADER_LENGTH);
      return computedValue !== entries.get(recordingId)?.checksum;
    })
    .map(({ recordingId }) => [recordingId, entries.get(recordingId)?.checksum]);
}
