// SPDX-License-Identifier: Apache-2.0
/** The errors of the last owner of a mark file, which are moved to a text file. */
import type { AtomicBuffer } from '../buffer/atomic-buffer.ts';
import { alignErrorRecord } from '../errors/distinct-error-log.ts';
import { formatErrorLog, saveErrorText } from '../errors/error-log-text.ts';
import { toError } from '../errors/to-error.ts';
import type { Platform } from '../platform/ports.ts';

export interface SaveErrorsOptions {
  /** Start of the path of the text file. Date and time follow. */
  readonly pathPrefix: string;
  /** Takes messages for the operator. */
  readonly notice: (text: string) => void;
}

/**
 * Writes the errors to a text file and clears the log. Never fails: if the file can't be written, the errors stay in the log, and the next
 * start tries again.
 *
 * @returns where new errors may be recorded: 0, or the end of the errors that could not be saved.
 */
export function saveOldErrors(
  ports: Pick<Platform, 'files' | 'clock'>,
  errorLog: AtomicBuffer,
  { pathPrefix, notice }: SaveErrorsOptions,
): number {
  const usedLength = usedErrorLogLength(errorLog);
  if (usedLength === 0) {
    return 0;
  }
  let path: string;
  try {
    path = saveErrorText(ports, pathPrefix, formatErrorLog(errorLog).text);
  } catch (error) {
    notice(`WARNING: could not save the errors of the last run, they stay in the mark file: ${toError(error).message}`);
    return usedLength;
  }
  errorLog.setMemory(0, usedLength, 0);
  notice(`WARNING: errors of the last run saved to: ${path}`);
  return 0;
}

/** Where the next error would be recorded. */
function usedErrorLogLength(errorLog: AtomicBuffer): number {
  let offset = 0;
  while (offset + 4 <= errorLog.capacity) {
    const length = errorLog.getInt32Volatile(offset);
    if (length <= 0) {
      return offset;
    }
    if (length > errorLog.capacity - offset) {
      break; // corrupt
    }
    offset += alignErrorRecord(length);
  }
  return errorLog.capacity;
}
