// SPDX-License-Identifier: Apache-2.0
/** Copies the files of a backup. An archive repairs and changes its files, so none is ever started on the original. */
import { delay } from '@aeron/client/internal';
import { AeronError } from '@aeron/core/internal';
import type { RecordingLogEntry } from '../../files/recording-log-entry.ts';
import { readRecordingLog } from '../../files/whole-recording-log.ts';
import { whileStopped } from '../mark-files.ts';
import type { ClusterToolCall } from '../tool-call.ts';
import { backupArchiveDirectory } from './own-archive.ts';

const CATALOG = 'archive.catalog';
const CHUNK_LENGTH = 1024 * 1024;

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
  const chunk = new Uint8Array(CHUNK_LENGTH);
  const source = files.open(from, 'read');
  try {
    const target = files.open(to, 'create');
    try {
      const end = source.length();
      target.truncate(end);
      for (let position = source.nextData(0) ?? 0; position < end; ) {
        const length = Math.min(CHUNK_LENGTH, (source.nextHole(position) ?? end) - position);
        target.write(position, chunk, 0, source.read(position, chunk, 0, length));
        position = source.nextData(position + length) ?? position + length;
      }
      target.syncData();
    } finally {
      target.close();
    }
  } finally {
    source.close();
  }
}
