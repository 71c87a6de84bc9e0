// SPDX-License-Identifier: Apache-2.0
/** A read-only view of the catalog for tools. It can also be used while an archive is running. */
import {
  CATALOG_HEADER_VERSION_OFFSET,
  RECORDING_DESCRIPTOR_HEADER_CHECKSUM_OFFSET,
} from '@aeron/codecs/internal-archive';
import { AeronError, AtomicBuffer, ComponentLogger, checkNoNewerFiles, loggerFromSink } from '@aeron/core/internal';
import type { Checksum } from '../checksum/checksum.ts';
import { ArchiveError } from '../common/archive-error.ts';
import { Catalog } from '../storage/catalog.ts';
import {
  CATALOG_FILE_NAME,
  type CatalogProblem,
  ENTRY_HEADER_LENGTH,
  readEntry,
  scanCatalog,
} from '../storage/catalog-layout.ts';
import type { CommitRecord } from '../storage/commit-file.ts';
import type { RecordingDescriptor } from '../storage/recording-descriptor.ts';
import { readRecoveryMark } from '../storage/recovery-mark.ts';
import { restoreCatalog } from '../storage/restore-catalog.ts';
import { type ArchiveToolContext, segmentStoreOf, unknownRecording } from './tool-context.ts';

/** The header fields of a catalog entry, which are not part of the recording's descriptor. */
export interface EntryInfo {
  /** The length of the descriptor in bytes, including padding. */
  readonly length: number;
  readonly checksum: number;
  /** The position before which all data is known to be durable. 0 if only Java Aeron has written the entry. */
  readonly durablePosition: number;
}

export interface CatalogView {
  /** The length of the file in bytes. */
  readonly capacity: number;
  readonly version: number;
  /** The recordings in all states, sorted by id. */
  readonly recordings: readonly RecordingDescriptor[];
  /** The header fields of each catalog entry, keyed by recording id. */
  readonly entries: ReadonlyMap<number, EntryInfo>;
  readonly problems: readonly CatalogProblem[];
}

/** @throws AeronError FILE_ACCESS if there is no catalog. */
export function readCatalog({ platform, directory }: ArchiveToolContext): CatalogView {
  const path = `${directory}/${CATALOG_FILE_NAME}`;
  if (platform.files.kind(path) !== 'file') {
    throw new AeronError('FILE_ACCESS', `not an archive directory: missing ${path}`);
  }
  checkNoNewerFiles(platform.files, directory);
  const content = new AtomicBuffer(platform.files.read(path));
  const { entries: scannedEntries, problems } = scanCatalog(content);
  const recordings = scannedEntries.map(({ offset }) => readEntry(content, offset));
  const entries = new Map(
    scannedEntries.map((entry) => {
      const { recordingId, offset, length } = entry;
      const durablePosition = readRecoveryMark(content, entry)?.durablePosition ?? 0;
      const checksum = content.getInt32(offset + RECORDING_DESCRIPTOR_HEADER_CHECKSUM_OFFSET);
      return [recordingId, { length: length - ENTRY_HEADER_LENGTH, checksum, durablePosition }];
    }),
  );
  const version = content.getInt32(CATALOG_HEADER_VERSION_OFFSET);
  return { capacity: content.capacity, version, recordings, entries, problems };
}

/** @throws ArchiveError UNKNOWN_RECORDING */
export function findRecording(recordings: readonly RecordingDescriptor[], recordingId: number): RecordingDescriptor {
  const recording = recordings.find((each) => each.recordingId === recordingId);
  if (recording === undefined) {
    throw new ArchiveError('UNKNOWN_RECORDING', unknownRecording(recordingId));
  }
  return recording;
}

/** Returns the commit records by recording id. It first restores the catalog and the commit files from each other. */
export function readCommitRecords(context: ArchiveToolContext): ReadonlyMap<number, CommitRecord> {
  const records = changeCatalog(context, (catalog) => catalog.commitRecords.all);
  return new Map(records.map((record) => [record.descriptor.recordingId, record]));
}

/** Opens an existing catalog, calls `change` with it, and closes it. The archive must not be running. */
export function changeCatalog<T>(
  context: ArchiveToolContext,
  change: (catalog: Catalog) => T,
  { catalogCapacity = 0, checksum }: { readonly catalogCapacity?: number; readonly checksum?: Checksum } = {},
): T {
  readCatalog(context);
  const config = { archiveDirectoryName: context.directory, catalogCapacity, catalogFileSyncLevel: 1 };
  const catalog = new Catalog(config, { files: context.platform.files, checksum });
  try {
    const printer = loggerFromSink(({ message }) => context.print(message));
    restoreCatalog(catalog, segmentStoreOf(context), new ComponentLogger('archive', printer));
    return change(catalog);
  } finally {
    catalog.close();
  }
}
