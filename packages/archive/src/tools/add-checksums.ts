// SPDX-License-Identifier: Apache-2.0
/** `checksum`: computes the checksums of frames and descriptors, and stores them. */
import { alignFrame, DATA_HEADER_BLOCK_LENGTH, DATA_HEADER_SESSION_ID_OFFSET } from '@aeron/codecs/internal';
import type { OpenFile, Progress } from '@aeron/core/internal';
import { checkOptions, Expect } from '@aeron/core/internal';
import { type Checksum, isBuiltInChecksum, loadChecksum } from '../checksum/checksum.ts';
import type { EpochSpan } from '../checksum/frame-checksums.ts';
import { FrameVerifier } from '../checksum/frame-verifier.ts';
import type { Catalog } from '../storage/catalog.ts';
import { FrameCursor } from '../storage/frame-cursor.ts';
import type { RecordingDescriptor } from '../storage/recording-descriptor.ts';
import { changeCatalog, findRecording, readCatalog, readCommitRecords } from './catalog-view.ts';
import {
  type ArchiveToolContext,
  checkToolContext,
  FRAME_OPTION_TYPES,
  segmentStoreOf,
  startProgress,
  withArchiveStopped,
} from './tool-context.ts';

/** Options of `addChecksums`. */
export interface AddChecksumsOptions {
  /** A checksum function, or a name as in the setting `recordChecksum`. */
  readonly checksum: string | Checksum;
  /** The recording to process. If this is left out, all recordings are processed. */
  readonly recordingId?: number | undefined;
  /** Whether to process all segments of each recording, and not only its last segment. */
  readonly isComplete?: boolean;
}

/** Adds checksums to frames and descriptors. The archive must be stopped. @throws the errors of `verify`. */
export async function addChecksums(context: ArchiveToolContext, options: AddChecksumsOptions): Promise<void> {
  checkToolContext(context);
  checkOptions('options', options, { ...FRAME_OPTION_TYPES, checksum: Expect.required(FRAME_OPTION_TYPES.checksum) });
  return await withArchiveStopped(context, async () => {
    const checksum = await loadChecksum('checksum', options.checksum);
    const commitRecords = readCommitRecords(context);
    const { recordings } = readCatalog(context);
    const { recordingId } = options;
    const selected = recordingId === undefined ? recordings : [findRecording(recordings, recordingId)];
    const segments = segmentStoreOf(context).list();
    const progress = startProgress(context, selected, () => options.isComplete === true);
    for (const recording of selected) {
      const lastSegmentBase = segments.get(recording.recordingId)?.at(-1);
      const spans = commitRecords.get(recording.recordingId)?.spans;
      if (!isBuiltInChecksum(checksum) && spans !== undefined) {
        context.print(
          `(recordingId=${recording.recordingId}) skipping: the recording keeps its frame checksums, which a custom checksum cannot replace`,
        );
      } else if (lastSegmentBase !== undefined) {
        const { startPosition } = recording;
        const from = options.isComplete ? startPosition : Math.max(startPosition, lastSegmentBase);
        writeFrameChecksums(context, recording, from, { checksum, progress, spans: spans ?? [] });
      }
    }
    const rewriteEntries = (catalog: Catalog): void =>
      selected.forEach((each) => void catalog.update(each.recordingId, {}));
    changeCatalog(context, rewriteEntries, { checksum });
  });
}

function writeFrameChecksums(
  context: ArchiveToolContext,
  recording: RecordingDescriptor,
  from: number,
  { checksum, progress, spans }: { checksum: Checksum; progress: Progress; spans: readonly EpochSpan[] },
): void {
  const checksumView = new DataView(new ArrayBuffer(4));
  const bytes = new Uint8Array(checksumView.buffer);
  const frame = new FrameCursor(segmentStoreOf(context), recording, from);
  const verifier = new FrameVerifier(recording, spans);
  let file: OpenFile | undefined;
  let openSegmentBase = -1;
  try {
    while (frame.next()) {
      progress.advance(alignFrame(frame.frameLength));
      const basePosition = frame.position - frame.fileOffset;
      if (basePosition !== openSegmentBase) {
        file?.close();
        file = segmentStoreOf(context).open(recording.recordingId, basePosition, 'read-write');
        openSegmentBase = basePosition;
      }
      // An incomplete or corrupt frame gets no checksum, because a valid checksum would hide the corruption.
      if (!frame.isComplete || !verifier.isIntact(frame.buffer, frame.offset, frame.frameLength, frame.position)) {
        context.print(`(recordingId=${recording.recordingId}) skipping a corrupt frame: position=${frame.position}`);
      } else if (!frame.isPadding) {
        const payloadLength = alignFrame(frame.frameLength) - DATA_HEADER_BLOCK_LENGTH;
        checksumView.setInt32(0, checksum(frame.buffer, frame.offset + DATA_HEADER_BLOCK_LENGTH, payloadLength), true);
        file?.write(frame.fileOffset + DATA_HEADER_SESSION_ID_OFFSET, bytes, 0, bytes.length);
      }
    }
  } finally {
    file?.close();
    frame.close();
  }
}
