// SPDX-License-Identifier: Apache-2.0
/** Reads the recordings in an archive's catalog file. */
import {
  deletedBytesBefore,
  FRAME_ALIGNMENT,
  feedKeysOf,
  INTERRUPTED,
  type ListedRecording,
  skippedBytesOf,
} from '@aeron/codecs/internal';
import {
  RecordingState as EntryState,
  RECORDING_DESCRIPTOR_HEADER_STATE_OFFSET,
  RecordingDescriptorFlyweight,
} from '@aeron/codecs/internal-archive';
import type { Files, OpenFile } from '@aeron/core/internal';
import type { RecordingState } from './driver-state.ts';
import { copyUsedPart, ifReadable, readFileRange, withFile } from './file-copies.ts';

/** The length of the catalog's header, and also of the header of each catalog entry. */
const CATALOG_HEADER_LENGTH = 32;
/** The maximum number of catalog bytes to read, which is enough for about 60,000 recordings. */
const CATALOG_LENGTH_MAX = 16 * 1024 * 1024;
/** Only our archive writes this field of an entry's header. */
const BOOT_OFFSET = 24;
const SCAN_LENGTH = 64 * 1024;

interface CatalogEntry extends ListedRecording {
  readonly strippedChannel: string;
  readonly segmentFileLength: number;
  readonly isInterrupted: boolean | null;
}

export interface Catalog {
  readonly directory: string;
  /** By recording id. */
  readonly entries: ReadonlyMap<number, CatalogEntry & { readonly recording: RecordingState }>;
  readonly isTruncated: boolean;
}

/** @returns undefined if the directory has no readable catalog. */
export function readCatalog(files: Files, directory: string): Catalog | undefined {
  return ifReadable(() => ({ directory, ...withFile(files, `${directory}/archive.catalog`, readEntries) }));
}

function readEntries(file: OpenFile): Omit<Catalog, 'directory'> {
  const buffer = copyUsedPart(file, 0, CATALOG_LENGTH_MAX);
  const descriptor = new RecordingDescriptorFlyweight();
  const all: CatalogEntry[] = [];
  let offset = CATALOG_HEADER_LENGTH;
  while (offset + CATALOG_HEADER_LENGTH <= buffer.capacity) {
    const length = buffer.getInt32(offset);
    const descriptorOffset = offset + CATALOG_HEADER_LENGTH;
    if (
      length <= 0 ||
      descriptorOffset + length > buffer.capacity ||
      descriptor.wrapWithoutHeader(buffer, descriptorOffset).validate(length) !== undefined
    ) {
      break;
    }
    const isDeleted = buffer.getInt32(offset + RECORDING_DESCRIPTOR_HEADER_STATE_OFFSET) !== EntryState.VALID;
    const isOurs = buffer.getInt32(offset + BOOT_OFFSET) !== 0;
    const isInterrupted = isOurs ? descriptor.correlationId === INTERRUPTED || descriptor.stopPosition < 0 : null;
    all.push({ ...descriptor.toObject(), isDeleted, isInterrupted } as CatalogEntry);
    offset = descriptorOffset + length;
  }
  const isTruncated = buffer.capacity === CATALOG_LENGTH_MAX && readFileRange(file, offset, 4).getInt32(0) > 0;
  const deleted = ifReadable(() => deletedBytesBefore(all, undefined));
  const latest = new Set(new Map(all.map((entry) => [feedKeysOf(entry)[0], entry])).values());
  const entries = new Map<number, CatalogEntry & { recording: RecordingState }>();
  for (const entry of all.filter(({ isDeleted }) => !isDeleted)) {
    const gap = (ifReadable(() => skippedBytesOf(entry)) ?? 0) + (deleted?.get(entry.recordingId) ?? 0);
    entries.set(entry.recordingId, { ...entry, recording: stateOf(entry, gap, latest.has(entry)) });
  }
  return { entries, isTruncated };
}

function stateOf(entry: CatalogEntry, skippedBytes: number, isLatest: boolean): RecordingState {
  const { startPosition, stopPosition, startTimestamp, stopTimestamp } = entry;
  return {
    id: entry.recordingId,
    streamId: entry.streamId,
    channel: entry.strippedChannel,
    bytes: stopPosition < 0 ? null : Math.max(0, stopPosition - startPosition),
    recorded: null,
    startMs: startTimestamp < 0 ? null : startTimestamp,
    stopMs: stopTimestamp < 0 ? null : stopTimestamp,
    skippedBytes,
    isInterrupted: entry.isInterrupted && isLatest,
  };
}

/** Finds the length of a recording that a crash left without a stop position, from the frames of its last segment. */
export function scanLength(files: Files, directory: string, { recordingId, startPosition }: CatalogEntry): number {
  const base = files
    .list(directory)
    .filter((name) => name.startsWith(`${recordingId}-`) && name.endsWith('.rec'))
    .map((name) => Number.parseInt(name.slice(name.indexOf('-') + 1), 10))
    .reduce((a, b) => Math.max(a, b), 0);
  let offset = Math.max(startPosition - base, 0);
  withFile(files, `${directory}/${recordingId}-${base}.rec`, (file) => {
    for (let length = 1; length > 0;) {
      const [start, block] = [offset, readFileRange(file, offset, SCAN_LENGTH)];
      while (length > 0 && offset < start + SCAN_LENGTH) {
        length = Math.max(block.getInt32(offset - start), 0);
        offset += Math.ceil(length / FRAME_ALIGNMENT) * FRAME_ALIGNMENT;
      }
    }
  });
  return base + offset - startPosition;
}
