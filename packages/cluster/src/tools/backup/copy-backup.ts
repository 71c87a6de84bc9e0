// SPDX-License-Identifier: Apache-2.0
/** Copies the files of a backup. An archive repairs and changes its files, so none is ever started on the original. */

import { copyRange } from '@aeron/archive/internal';
import { delay } from '@aeron/client/internal';
import { AeronError, withOpenFile } from '@aeron/core/internal';
import { readRecordingLog } from '../../files/recording-log.ts';
import type { RecordingLogEntry } from '../../files/recording-log-entry.ts';
import { whileStopped } from '../mark-files.ts';
import type { ClusterToolCall } from '../tool-call.ts';
import { backupArchiveDirectory } from './own-archive.ts';

const CATALOG = 'archive.catalog';

/** Copies catalog, segments and their commit files. @returns the entries of the recording log that belong to them. */
export function copyBackup(call: ClusterToolCall, target: string): Promise<readonly RecordingLogEntry[]> {
  const { files, scheduler } = call.platform;
  const source = backupArchiveDirectory(call);
  if (files.kind(`${source}/${CATALOG}`) !== 'file') {
    throw new AeronError(
      'FILE_ACCESS',
      `the archive of the backup is not here: path=${source}; name its directory with --archive-dir`,
    );
  }
  return whileStopped(call, async () => {
    const entries = readRecordingLog(files, call.directory);
    files.createDirectories(target);
    for (const name of files.list(source).filter((each) => each === CATALOG || /\.(rec|commit)$/.test(each))) {
      copyFile(call, `${source}/${name}`, `${target}/${name}`);
      await delay(scheduler, 1, call.signal);
    }
    files.syncDirectory(target);
    return entries;
  });
}

/** Keeps holes: a small snapshot has a whole segment file, most of which was never written. */
function copyFile({ platform: { files } }: ClusterToolCall, from: string, to: string): void {
  withOpenFile(files, from, 'read', (source) =>
    withOpenFile(files, to, 'create', (target) => {
      const length = source.length();
      target.truncate(length);
      copyRange(source, target, 0, length);
      target.syncData();
    }),
  );
}
