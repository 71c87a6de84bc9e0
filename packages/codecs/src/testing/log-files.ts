// SPDX-License-Identifier: Apache-2.0
/** For tests: creates log files. Drivers create a file and initialise it in different agents. */
import type { FileMapper } from '@aeron/core/internal';
import { computeLogLength } from '../logbuffer/log-buffer-descriptor.ts';
import { LogBuffers, wrapMetadata } from '../logbuffer/log-buffers.ts';
import { initialiseLog, type LogParameters } from '../logbuffer/log-parameters.ts';

/**
 * Creates the file of a new log and initialises its metadata.
 *
 * @throws what the mapper throws. Then no file stays mapped.
 */
export function createLog(mapper: FileMapper, path: string, parameters: LogParameters): LogBuffers {
  const length = computeLogLength(parameters.termLength, parameters.pageSize);
  const file = mapper.create(path, length, { sparse: parameters.sparse ?? false });
  try {
    initialiseLog(wrapMetadata(file), parameters);
    const log = new LogBuffers(file);
    if (!parameters.sparse) {
      log.preTouch();
    }
    return log;
  } catch (error) {
    file.unmap();
    throw error;
  }
}
