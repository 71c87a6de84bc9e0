// SPDX-License-Identifier: Apache-2.0
/** Opens the archive directory. After a crash, completes pending changes and repairs the recordings. */
import {
  type ComponentLogger,
  type Files,
  type MessageText,
  type Platform,
  replaceIfUnreadable,
  withFields,
} from '@aeron/core/internal';
import { type Checksum, isBuiltInChecksum } from '../checksum/checksum.ts';
import type { ArchiveEvents } from '../common/archive-events.ts';
import type { ArchiveConfig } from '../config/archive-config.ts';
import { Catalog } from '../storage/catalog.ts';
import { CATALOG_FILE_NAME } from '../storage/catalog-layout.ts';
import { commitFilePath, corruptionText, listCommitFiles, readCommitFile } from '../storage/commit-file.ts';
import { NULL_POSITION } from '../storage/recording-descriptor.ts';
import { type RecordingRepair, recoverRecordings } from '../storage/recovery.ts';
import { restoreCatalog } from '../storage/restore-catalog.ts';
import { SegmentStore } from '../storage/segment-store.ts';
import type { ArchiveHooks } from './archive-setup.ts';
import { PendingChanges } from './base/pending-changes.ts';

/** The file name prefix of the mark file, and of the link file that points to it. */
const MARK_FILES_PREFIX = 'archive-mark.';

export interface ArchiveStorage {
  readonly catalog: Catalog;
  readonly store: SegmentStore;
  /** Logs the warnings about settings that weaken durability, at most once. */
  readonly warnWeakSettings: () => void;
  /** Whether frames are recorded with a checksum that only the application can verify. */
  readonly hasCustomChecksum: boolean;
  readonly pendingChanges: PendingChanges;
  /** The number of recordings that were repaired at startup. */
  readonly repairCount: number;
}

/**
 * @param logger reports every repair to the operator.
 * @throws ArchiveError if an incompatible version wrote the catalog; any file system error.
 */
export function openStorage(
  platform: Platform,
  config: ArchiveConfig,
  { logger, events }: Pick<ArchiveHooks, 'logger'> & { readonly events: ArchiveEvents },
  checksum?: Checksum,
): ArchiveStorage {
  const { files, clock, host } = platform;
  const { archiveDirectoryName } = config;
  const { bootId } = host;
  if (config.deleteArchiveOnStart) {
    deleteRecordings(files, archiveDirectoryName);
  }
  const isOwnVersion = usesNativeFileFormat(files, config);
  // Replace unreadable files only if that loses no catalog entry. If there are segments but no commit files, nothing
  // could restore the catalog, so the start fails with the read error instead.
  if (isOwnVersion) {
    replaceUnreadableFile(files, `${archiveDirectoryName}/${CATALOG_FILE_NAME}`, logger);
  }
  const onResize = (oldCatalogLength: number, newCatalogLength: number): void => {
    if (events.isOn.CATALOG_RESIZE) {
      events.log('CATALOG_RESIZE', { oldCatalogLength, newCatalogLength });
    }
  };
  const catalog = new Catalog(config, { files, checksum, bootId, onResize, isOwnVersion });
  try {
    const store = new SegmentStore(files, archiveDirectoryName);
    const commitFiles = restoreCatalog(catalog, store, logger, (_files, directory, recordingId) => {
      try {
        return readCommitFile(files, directory, recordingId);
      } catch {
        // An error with another cause repeats, and then fails the start.
        replaceUnreadableFile(files, commitFilePath(directory, recordingId), logger);
        return readCommitFile(files, directory, recordingId);
      }
    });
    const pendingChanges = new PendingChanges(store);
    pendingChanges.finish(catalog, logger);
    for (const { recordingId, offset, reason } of catalog.problems) {
      logger.log(
        'FILE_CORRUPT',
        withFields`corrupt catalog entry: recordingId=${recordingId ?? 'unknown'} offset=${offset}: ${reason}`,
      );
    }
    const isStrict = config.strictRecovery;
    const repairs = recoverRecordings(catalog, { files, clock, config, checksum, bootId, commitFiles, isStrict });
    reportRecovery(catalog, repairs, logger);
    return {
      catalog,
      store,
      pendingChanges,
      hasCustomChecksum: checksum !== undefined && !isBuiltInChecksum(checksum),
      repairCount: repairs.length,
      warnWeakSettings: weakSettingsWarner(config, checksum, logger),
    };
  } catch (error) {
    catalog.close();
    throw error;
  }
}

/**
 * Whether the directory is known to use this implementation's file format, whatever the mark file or the catalog header
 * says. This is true if there are commit files. It is also assumed if a syncing archive has no segments yet, so that a
 * cluster member whose first files are corrupt can start without an operator.
 */
export function usesNativeFileFormat(files: Files, { archiveDirectoryName, fileSyncLevel }: ArchiveConfig): boolean {
  const isEmpty = fileSyncLevel > 0 && new SegmentStore(files, archiveDirectoryName).list().size === 0;
  return isEmpty || listCommitFiles(files, archiveDirectoryName).length > 0;
}

/** Replaces an unreadable catalog or commit file. No data is lost, because each can be restored from the other. */
function replaceUnreadableFile(files: Files, path: string, logger: ComponentLogger): void {
  const text = replaceIfUnreadable(files, path);
  if (text !== undefined) {
    logger.log('FILE_CORRUPT', text);
  }
}

function reportRecovery(catalog: Catalog, repairs: readonly RecordingRepair[], logger: ComponentLogger): void {
  for (const repair of repairs) {
    const { recordingId, loss } = repair;
    if (catalog.find(recordingId) === undefined) {
      logger.log(
        'ARCHIVE',
        withFields`recording cannot be repaired and is hidden from clients until the archive restarts: recordingId=${recordingId}: ${loss}`,
      );
    } else if (catalog.commitRecords.get(recordingId)?.corruption === undefined) {
      // A kill or a power failure explains a torn tail, but not data after the end of a stopped recording.
      const isExpected = loss === undefined || repair.oldStopPosition === NULL_POSITION;
      logger.log(isExpected ? 'RECOVERED' : 'FILE_CORRUPT', repairText(repair));
    }
  }
  for (const { descriptor, corruption } of catalog.commitRecords.all) {
    if (corruption !== undefined) {
      logger.log('FILE_CORRUPT', corruptionText(descriptor.recordingId, corruption));
    }
  }
}

/** Returns a function that warns once about settings that weaken the durability of a cluster. */
function weakSettingsWarner(
  config: ArchiveConfig,
  checksum: Checksum | undefined,
  logger: ComponentLogger,
): () => void {
  const warnings = [
    config.clusterSyncLevel === 0 &&
      'aeron.archive.file.sync.level=0: a power failure can lose acknowledged data, because data is acknowledged before it is synced to disk',
    isBuiltInChecksum(checksum) &&
      `aeron.archive.record.checksum=${config.recordChecksum} replaces the frame checksums with a weaker checksum, which does not cover frame headers`,
  ].filter((text) => text !== false);
  return () => {
    for (const text of warnings.splice(0)) {
      logger.log('WEAK_DURABILITY', text);
    }
  };
}

/** Deletes everything except the mark file, which shows that this archive is using the directory. */
function deleteRecordings(files: Files, archiveDirectory: string): void {
  for (const name of files.list(archiveDirectory).filter((each) => !each.startsWith(MARK_FILES_PREFIX))) {
    files.deleteTree(`${archiveDirectory}/${name}`);
  }
}

function repairText({ recordingId, oldStopPosition, stopPosition, loss }: RecordingRepair): MessageText {
  const outcome =
    loss === undefined ? 'the recording now ends at its last complete frame' : `trailing data was truncated: ${loss}`;
  const previousState =
    oldStopPosition === NULL_POSITION ? withFields`wasActive=${true}` : withFields`oldStopPosition=${oldStopPosition}`;
  return withFields`recording repaired: recordingId=${recordingId} stopPosition=${stopPosition} ${previousState}: ${outcome}`;
}
