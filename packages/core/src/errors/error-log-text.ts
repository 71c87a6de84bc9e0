// SPDX-License-Identifier: Apache-2.0
/** The text form of a distinct error log, for tools and for saved error files. */

import type { AtomicBuffer } from '../buffer/atomic-buffer.ts';
import type { OpenFile, Platform } from '../platform/ports.ts';
import { readErrorLog } from './distinct-error-log-reader.ts';

export interface ErrorLogReport {
  readonly distinctErrorCount: number;
  readonly text: string;
}

/**
 * Formats all errors of a log, each with its number of observations and their times.
 *
 * @source aeron-client/CommonContext
 */
export function formatErrorLog(errorLog: AtomicBuffer): ErrorLogReport {
  const lines: string[] = [];
  const count = readErrorLog(errorLog, (observationCount, firstObservationMs, lastObservationMs, text) => {
    const from = formatTimestamp(firstObservationMs);
    const to = formatTimestamp(lastObservationMs);
    lines.push('', `${observationCount} observations from ${from} to ${to} for:`, text);
  });
  lines.push('', `${count} distinct errors observed${count === 0 ? '' : '.'}`, '');
  return { distinctErrorCount: count, text: lines.join('\n') };
}

/**
 * Path of the file for saved errors.
 *
 * @param prefix start of the path: that of a directory or a mark file.
 * @param epochMs the current time.
 */
export function savedErrorsPath(prefix: string, epochMs: number): string {
  return `${prefix}-${formatTimestamp(epochMs).replace(/[ :.]/g, '-')}-error.log`;
}

/**
 * Writes errors to a new file. It may lie in a directory of all users, so a name that is taken is never used.
 *
 * @returns the path. @throws what the file system reports, and then leaves no file.
 */
export function saveErrorText(
  { files, clock }: Pick<Platform, 'files' | 'clock'>,
  prefix: string,
  text: string,
): string {
  const content = new TextEncoder().encode(text);
  for (let epochMs = clock.epochMs(); ; epochMs++) {
    let file: OpenFile | undefined;
    try {
      file = files.open(savedErrorsPath(prefix, epochMs), 'create');
      file.write(0, content, 0, content.length);
      return file.path;
    } catch (error) {
      if (file !== undefined) {
        files.deleteFile(file.path);
      }
      if ((error as { readonly code?: unknown }).code !== 'EEXIST') {
        throw error;
      }
    } finally {
      file?.close();
    }
  }
}

const FIRST_EPOCH_MS = -62_135_596_800_000;
const LAST_EPOCH_MS = 253_402_300_799_999;

/** Formats as `yyyy-MM-dd HH:mm:ss.SSS+0000`. A time outside of the calendar becomes the nearest valid one. */
function formatTimestamp(epochMs: number): string {
  const time = new Date(Math.min(Math.max(epochMs, FIRST_EPOCH_MS), LAST_EPOCH_MS));
  return time.toISOString().replace('T', ' ').replace('Z', '+0000');
}
