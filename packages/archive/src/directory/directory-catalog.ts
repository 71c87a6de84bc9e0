// SPDX-License-Identifier: Apache-2.0
/** Finds the recordings of an archive directory, and where they end. An archive may be running. */
import { FRAME_ALIGNMENT, type ListedRecording } from '@aeron/codecs/internal';
import { RecordingState } from '@aeron/codecs/internal-archive';
import { AeronError, AtomicBuffer } from '@aeron/core/internal';
import type { EpochSpan } from '../checksum/frame-checksums.ts';
import { CATALOG_FILE_NAME, type CatalogProblem, readEntry, scanCatalog } from '../storage/catalog-layout.ts';
import { type Corruption, readCommitFile } from '../storage/commit-file.ts';
import { descriptorProblem, NULL_POSITION, type RecordingDescriptor } from '../storage/recording-descriptor.ts';
import { findIntactEnd } from '../storage/recording-end.ts';
import type { SegmentStore } from '../storage/segment-store.ts';
import { verifyFrames } from '../storage/verify-frames.ts';

export interface DirectoryCatalog {
  /** The recordings that an archive would show to its clients, sorted by id. */
  readonly recordings: readonly RecordingDescriptor[];
  /** The recordings that are hidden, or whose entries are corrupt. */
  readonly unreadable: readonly RecordingDescriptor[];
  /** The recordings with an intact entry, whatever their state. */
  readonly history: readonly (RecordingDescriptor & ListedRecording)[];
  readonly problems: readonly CatalogProblem[];
}

/** @throws AeronError FILE_ACCESS if there is no catalog. */
export function readDirectoryCatalog({ files, directory }: SegmentStore): DirectoryCatalog {
  const path = `${directory}/${CATALOG_FILE_NAME}`;
  if (files.kind(path) !== 'file') {
    throw new AeronError('FILE_ACCESS', `not an archive directory: missing ${path}`);
  }
  const content = new AtomicBuffer(files.read(path));
  const { entries, problems } = scanCatalog(content);
  const stored = entries.map(({ offset }) => readEntry(content, offset));
  const all = stored.filter(({ state }) => state !== RecordingState.DELETED);
  const isReadable = (each: RecordingDescriptor): boolean =>
    each.state === RecordingState.VALID && descriptorProblem(each) === undefined;
  const unreadable = all.filter((each) => !isReadable(each));
  return { recordings: all.filter(isReadable), unreadable, history: historyOf(stored), problems };
}

export function historyOf(recordings: readonly RecordingDescriptor[]): DirectoryCatalog['history'] {
  return recordings
    .filter((each) => descriptorProblem(each) === undefined)
    .map((each) => ({ ...each, isDeleted: each.state !== RecordingState.VALID }));
}

/** A recording as it was at one moment. */
export interface RecordingExtent {
  readonly descriptor: RecordingDescriptor;
  readonly endPosition: number;
  readonly spans: readonly EpochSpan[];
  /** The corruption that an archive has found. */
  readonly corruption: Corruption | undefined;
}

/** Finds the end of a recording. If it is active or was interrupted, that is the end of its last complete frame. */
export function findExtent(store: SegmentStore, descriptor: RecordingDescriptor): RecordingExtent {
  const { recordingId, startPosition, stopPosition, segmentFileLength } = descriptor;
  const { record, syncMarker } = readCommitFile(store.files, store.directory, recordingId);
  const extent = { descriptor, spans: record?.spans ?? [], corruption: record?.corruption };
  if (stopPosition !== NULL_POSITION) {
    return { ...extent, endPosition: stopPosition };
  }
  // A marker of an earlier epoch may be from before a truncation.
  const syncedPosition = syncMarker?.epoch === extent.spans.at(-1)?.maxEpoch ? (syncMarker?.position ?? 0) : 0;
  const lastBase = store.list().get(recordingId)?.at(-1) ?? 0;
  const verifyFrom = (from: number) =>
    verifyFrames(store, descriptor, extent.spans, from, lastBase + segmentFileLength);
  const first = verifyFrom(Math.max(startPosition, syncedPosition, lastBase));
  // A frame that is being written is invalid only for a moment, and a torn one has unwritten sectors.
  const { position, problem, isUnwritten } = verifyFrom(first.position);
  const isCorrupt = problem !== undefined && !isUnwritten && position === first.position;
  const endPosition = isCorrupt
    ? Math.max(findIntactEnd(store, descriptor, position).frameEnd, position + FRAME_ALIGNMENT)
    : position;
  return { ...extent, endPosition };
}
