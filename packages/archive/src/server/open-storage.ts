// SPDX-License-Identifier: Apache-2.0
/** Opens the archive directory. If the last archive was killed, finishes its changes and repairs its recordings. */
import { type Files, type Platform, toError } from '@aeron/core/internal';
import { createChecksum } from '../checksum/checksum.ts';
import type { ArchiveEvents } from '../events/archive-events.ts';
import { Catalog } from '../storage/catalog.ts';
import { type RecordingRepair, recoverRecordings } from '../storage/recovery.ts';
import type { ArchiveConfig } from './config/archive-config.ts';
import { finishChange } from './segments/finish-changes.ts';
import { PendingChanges } from './segments/pending-changes.ts';
import type { ArchiveHooks } from './threads/archive-setup.ts';

/** Begins the names of the mark file and of the link to it. */
const MARK_FILES_PREFIX = 'archive-mark.';

export interface ArchiveStorage {
  readonly catalog: Catalog;
  readonly pendingChanges: PendingChanges;
  /** Recordings that needed a repair. */
  readonly repairCount: number;
}

/**
 * @param notice reports every repair to the operator.
 * @throws ArchiveError if an incompatible version wrote the catalog; or what the file system reports.
 */
export function openStorage(
  platform: Platform,
  config: ArchiveConfig,
  { notice, events }: Pick<ArchiveHooks, 'notice'> & { readonly events: ArchiveEvents },
): ArchiveStorage {
  const { files, clock, host } = platform;
  const { archiveDirectoryName, recordChecksum } = config;
  const { bootId } = host;
  const checksum = recordChecksum && createChecksum(recordChecksum);
  if (config.deleteArchiveOnStart) {
    deleteRecordings(files, archiveDirectoryName);
  }
  const onResize = (oldCatalogLength: number, newCatalogLength: number): void => {
    if (events.isOn.CATALOG_RESIZE) {
      events.log('CATALOG_RESIZE', { oldCatalogLength, newCatalogLength });
    }
  };
  const catalog = new Catalog(config, { files, checksum, bootId, onResize });
  try {
    const pendingChanges = new PendingChanges(files, archiveDirectoryName);
    const services = { files, archiveDirectory: archiveDirectoryName, catalog };
    for (const change of pendingChanges.takeLeft(notice)) {
      notice(finished(() => finishChange(change, services)));
    }
    pendingChanges.forgetLeft();
    for (const { recordingId, offset, reason } of catalog.problems) {
      notice(`damaged entry in the catalog: recordingId=${recordingId ?? 'unknown'} offset=${offset}: ${reason}`);
    }
    const repairs = recoverRecordings(catalog, { files, clock, config, bootId, isStrict: config.strictRecovery });
    for (const repair of repairs) {
      const { recordingId, loss } = repair;
      const isExcluded = catalog.find(recordingId) === undefined;
      notice(
        isExcluded
          ? `a recording can't be repaired, and is hidden until the next start: recordingId=${recordingId}: ${loss}`
          : repairText(repair),
      );
    }
    return { catalog, pendingChanges, repairCount: repairs.length };
  } catch (error) {
    catalog.close();
    throw error;
  }
}

/** Deletes everything but the mark file, which shows that the directory belongs to this archive. */
function deleteRecordings(files: Files, archiveDirectory: string): void {
  for (const name of files.list(archiveDirectory).filter((each) => !each.startsWith(MARK_FILES_PREFIX))) {
    files.deleteTree(`${archiveDirectory}/${name}`);
  }
}

/** One change that can't be finished does not keep the archive from starting. */
function finished(finish: () => string): string {
  try {
    return finish();
  } catch (error) {
    return `a change of segment files could not be finished: ${toError(error).message}`;
  }
}

function repairText({ recordingId, oldStopPosition, stopPosition, loss }: RecordingRepair): string {
  const outcome = loss === undefined ? 'nothing was lost' : `what followed was removed: ${loss}`;
  const positions = `stopPosition=${stopPosition} oldStopPosition=${oldStopPosition}`;
  return `repaired a recording: recordingId=${recordingId} ${positions}: ${outcome}`;
}
