// SPDX-License-Identifier: Apache-2.0
/** Settings rows: the directories of the archive, its catalog, its error log and its identity. */
import { boolean, fileAccessSetting, INT32_MAX, int64, integer, settingsTable, size, text } from '@aeron/core/internal';

const MARK_FILE_HEADER_LENGTH = 8192;

export const directorySettings = settingsTable(
  {
    archiveDirectoryName: text({
      property: 'aeron.archive.dir',
      default: 'aeron-archive',
      doc: 'Directory with the catalog and the recordings. It is created if it does not exist.',
    }),
    markFileDirectoryName: text({
      property: 'aeron.archive.mark.file.dir',
      doc: 'Directory of the mark file, which shows that the archive is running and holds its error log. Unset: the archive directory.',
    }),
    fileAccess: fileAccessSetting,
    deleteArchiveOnStart: boolean({
      property: 'aeron.archive.dir.delete.on.start',
      default: false,
      doc: 'Delete the archive directory with all recordings when the archive starts.',
    }),
    strictRecovery: boolean({
      property: 'aeron.archive.recovery.strict',
      default: false,
      doc: 'Refuse to start after a crash if a recording has an incomplete frame or has lost its end. By default it is cut there.',
    }),
    aeronDirectoryName: text({
      property: 'aeron.dir',
      doc: 'Directory of the media driver. Unset: the default directory of this user.',
    }),
    driverTimeoutMs: integer({
      property: 'aeron.driver.timeout',
      default: 10_000,
      min: 1,
      doc: 'How long to wait for the media driver: for its start, for its answers, and for its next heartbeat. Unit: ms.',
    }),
    archiveId: int64({
      property: 'aeron.archive.id',
      doc: 'Identifies the archive in its counters and to its clients. Unset: an id that the media driver assigns at each start.',
    }),
    catalogCapacity: size({
      property: 'aeron.archive.catalog.capacity',
      default: '1m',
      min: '32',
      max: String(INT32_MAX),
      doc: 'Initial length of the catalog file. It grows when it is full.',
    }),
    catalogFileSyncLevel: integer({
      property: 'aeron.archive.catalog.file.sync.level',
      min: 0,
      max: 2,
      doc: 'When changes of the catalog are forced to disk: as fileSyncLevel. Unset: the same as fileSyncLevel; it may not be less.',
    }),
    errorBufferLength: size({
      property: 'aeron.archive.error.buffer.length',
      default: '1m',
      min: '1m',
      max: String(INT32_MAX - MARK_FILE_HEADER_LENGTH),
      doc: 'Length of the error log in the mark file.',
    }),
  },
  'Directories and identity',
);
