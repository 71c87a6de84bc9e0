// SPDX-License-Identifier: Apache-2.0
/**
 * error-stat: shows the distinct errors in the error log of a driver, or of another file that contains one (a mark file
 * of an archive or cluster).
 *
 * @source aeron-samples/ErrorStat, error_stat.c
 */
import { DRIVER_TIMEOUT_MS, isDriverRunning } from '@aeron/codecs/internal';
import {
  AeronError,
  AtomicBuffer,
  type DistinctError,
  distinctErrors,
  errorLines,
  formatTimestamp,
  plainText,
  withFields,
} from '@aeron/core/internal';
import { driverStoppedMessage, openCncFile } from './driver-files.ts';
import { jsonLine } from './text.ts';
import { cncFileLine, joinLines, type ToolContext } from './tool-context.ts';

const LOG_ALIGNMENT = 8;

export interface ErrorStatOptions {
  /** A file whose error log is read instead of the driver's error log. */
  readonly file?: string | undefined;
  /** The byte offset of the error log in `file`. */
  readonly fileOffset: number;
}

/**
 * Prints the distinct errors. @throws AeronError as `openCncFile`; FILE_ACCESS, MAPPING or INVALID_ARGUMENT if
 * `options.file` has no error log at the offset.
 */
export async function* errorStat(context: ToolContext, options: ErrorStatOptions): AsyncGenerator<string> {
  const { path, title, errors } =
    options.file === undefined
      ? await errorsOfDriver(context)
      : errorsOfFile(context, options.file, options.fileOffset);
  yield context.json
    ? jsonLine({ path, distinctErrorCount: errors.length, errors })
    : joinLines([title, ...errorLines(errors, formatTimestamp), '', `${errors.length} distinct errors observed.`]);
}

interface FoundErrors {
  readonly path: string;
  readonly title: string;
  readonly errors: readonly DistinctError[];
}

async function errorsOfDriver(context: ToolContext): Promise<FoundErrors> {
  using cnc = await openCncFile(context);
  if (!isDriverRunning(context.platform, cnc, DRIVER_TIMEOUT_MS)) {
    context.printWarning(plainText(driverStoppedMessage(cnc)));
  }
  return { path: cnc.path, title: cncFileLine(cnc.path), errors: distinctErrors(cnc.errorLog) };
}

function errorsOfFile({ platform }: ToolContext, path: string, offset: number): FoundErrors {
  const mapped = platform.mapper.map(path, { access: 'read-only' });
  try {
    if (offset % LOG_ALIGNMENT !== 0 || offset >= mapped.length) {
      const bounds = withFields`path=${path} length=${mapped.length} alignment=${LOG_ALIGNMENT}`;
      throw new AeronError(
        'INVALID_ARGUMENT',
        withFields`invalid offset of an error log, it must be aligned and within the file: offset=${offset} ${bounds}`,
      );
    }
    const log = new AtomicBuffer(mapped.memory, mapped.memoryOffset + offset, mapped.length - offset);
    return { path, title: `Error file ${path}`, errors: distinctErrors(log) };
  } finally {
    mapped.unmap();
  }
}
