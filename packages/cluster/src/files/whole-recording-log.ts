// SPDX-License-Identifier: Apache-2.0
/** recording.log as a whole, for tools. */
import { type Files, replaceFile } from '@aeron/core/internal';
import { RECORDING_LOG_NAME, readAll } from './recording-log.ts';
import { ENTRY_ALIGNMENT, encodeEntry, entryLength, type RecordingLogEntry } from './recording-log-entry.ts';

export interface IndexedEntry extends RecordingLogEntry {
  /** The index in the file. Removed entries count too. */
  readonly entryIndex: number;
}

/**
 * The entries in the order of use. It changes nothing.
 *
 * @throws AeronError FILE_ACCESS if the file is missing or damaged.
 */
export function readRecordingLog(files: Files, directory: string): IndexedEntry[] {
  const file = files.open(`${directory}/${RECORDING_LOG_NAME}`, 'read');
  try {
    const stored = readAll(file);
    const longOnes = stored.filter(({ entry }) => entryLength(entry) > ENTRY_ALIGNMENT);
    return stored.map(({ entry, offset }) => {
      const excess = longOnes
        .filter((long) => long.offset < offset)
        .reduce((sum, long) => sum + entryLength(long.entry) - ENTRY_ALIGNMENT, 0);
      return { ...entry, entryIndex: (offset - excess) / ENTRY_ALIGNMENT };
    });
  } finally {
    file.close();
  }
}

/** After a crash the directory has either the old file or the new one. */
export function replaceRecordingLog(files: Files, directory: string, entries: readonly RecordingLogEntry[]): void {
  const path = `${directory}/${RECORDING_LOG_NAME}`;
  replaceFile(files, path, Uint8Array.from(entries.flatMap((entry) => [...encodeEntry(entry)])));
}
