// SPDX-License-Identifier: Apache-2.0
/**
 * The mark file of an archive: keeps other archives out of the directory, tells tools how to reach this one, and holds
 * its error log.
 *
 * @source aeron-archive/ArchiveMarkFile
 */

import { formatVersion, majorVersion } from '@aeron/codecs/internal';
import {
  ARCHIVE_MARK_SCHEMA,
  MARK_FILE_HEADER_ACTIVITY_TIMESTAMP_OFFSET,
  MARK_FILE_HEADER_PID_OFFSET,
  MARK_FILE_HEADER_START_TIMESTAMP_OFFSET,
  MARK_FILE_HEADER_VERSION_OFFSET,
  MarkFileHeaderFlyweight,
} from '@aeron/codecs/internal-archive';
import type { AtomicBuffer } from '@aeron/core';
import {
  type MarkFile,
  type MarkFileLayout,
  type MarkFileOptions,
  SCHEMA_ID_OFFSET,
  withFields,
} from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import type { ArchiveConfig } from '../../config/archive-config.ts';
import { PAGE_LENGTH } from '../../storage/bad-sectors.ts';
import { ARCHIVE_FILES_VERSION } from '../../storage/catalog-layout.ts';

export const MARK_FILE_NAME = 'archive-mark.dat';
/** A file in the archive directory that holds the path of the mark file's directory, if the two differ. */
export const MARK_LINK_NAME = 'archive-mark.lnk';

/** Bytes before the error log. */
const HEADER_LENGTH = 8192;
/** The offset of the flag that says that the archive holds a file lock. The flag comes after Java Aeron's fields. */
const LOCK_MARK_OFFSET = 120;

/** The layout that Java Aeron wrote before release 1.48. The mark file had no message header then. */
const OLD_LAYOUT = layoutAtOffset(0);
export const MARK_FILE_LAYOUT: MarkFileLayout = layoutAtOffset(ARCHIVE_MARK_SCHEMA.header.length);

type LaunchOptions = Pick<MarkFileOptions, 'logger' | 'signal'>;

/**
 * The options for opening the archive's mark file.
 *
 * @param isKnownCurrentVersion whether other files show that the directory has this implementation's version. If so, a
 *   different version in the mark file counts as corruption, not as an incompatible directory.
 */
export function markFileOptions(
  config: ArchiveConfig,
  launch: LaunchOptions,
  isKnownCurrentVersion = false,
): MarkFileOptions {
  const { markFileDirectoryName, errorBufferLength } = config;
  return {
    ...launch,
    path: `${markFileDirectoryName}/${MARK_FILE_NAME}`,
    pathPrefix: `${markFileDirectoryName}/archive`,
    layout: MARK_FILE_LAYOUT,
    length: Math.ceil((HEADER_LENGTH + errorBufferLength) / PAGE_LENGTH) * PAGE_LENGTH,
    writeMessageHeader: (buffer) => void new MarkFileHeaderFlyweight().wrapAndApplyHeader(buffer, 0),
    checkExisting: (buffer) => checkMarkFileVersion(buffer, isKnownCurrentVersion),
  };
}

/** Writes the fields that tools and clients read. */
export function writeMarkFileHeader({ buffer }: MarkFile, config: ArchiveConfig, archiveId: bigint): void {
  const header = new MarkFileHeaderFlyweight().wrap(buffer, 0);
  header.controlStreamId = config.controlStreamId;
  header.localControlStreamId = config.localControlStreamId;
  header.eventsStreamId = config.recordingEventsStreamId;
  header.headerLength = HEADER_LENGTH;
  header.errorBufferLength = config.errorBufferLength;
  header.archiveId = archiveId;
  header.controlChannel = config.controlChannelEnabled ? config.controlChannel : '';
  header.localControlChannel = config.localControlChannel;
  header.eventsChannel = config.recordingEventsChannel ?? '';
  header.aeronDirectory = config.aeronDirectoryName;
}

function layoutAtOffset(offset: number): MarkFileLayout {
  return {
    version: offset + MARK_FILE_HEADER_VERSION_OFFSET,
    activityTimestamp: offset + MARK_FILE_HEADER_ACTIVITY_TIMESTAMP_OFFSET,
    startTimestamp: offset + MARK_FILE_HEADER_START_TIMESTAMP_OFFSET,
    pid: offset + MARK_FILE_HEADER_PID_OFFSET,
    lockMark: offset + LOCK_MARK_OFFSET,
    errorLog: HEADER_LENGTH,
  };
}

/** Detects whether an existing mark file has the current or the old layout. */
export function existingLayout(buffer: AtomicBuffer): MarkFileLayout {
  return buffer.getUint16(SCHEMA_ID_OFFSET) === ARCHIVE_MARK_SCHEMA.id ? MARK_FILE_LAYOUT : OLD_LAYOUT;
}

/** Checks a mark file's version. @returns `OLD_LAYOUT` if the file uses it, else undefined. @throws ArchiveError. */
function checkMarkFileVersion(buffer: AtomicBuffer, isKnownCurrentVersion: boolean): MarkFileLayout | undefined {
  const layout = existingLayout(buffer);
  const version = buffer.getInt32(layout.version);
  if (!isKnownCurrentVersion && version !== 0 && majorVersion(version) !== majorVersion(ARCHIVE_FILES_VERSION)) {
    const versions = withFields`version=${formatVersion(version)} expected=${formatVersion(ARCHIVE_FILES_VERSION)}`;
    throw new ArchiveError(
      'GENERIC',
      withFields`archive directory has an incompatible version: ${versions}: upgrade an older directory with archive-tool <directory> migrate`,
    );
  }
  return layout === MARK_FILE_LAYOUT ? undefined : OLD_LAYOUT;
}
