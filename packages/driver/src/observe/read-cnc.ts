// SPDX-License-Identifier: Apache-2.0
/** Copies what an observer needs from a driver's command-and-control file. */

import {
  CNC_BLOCK_LENGTH,
  CNC_PID_NAMESPACE_OFFSET,
  type CncMetadata,
  checkCncVersion,
  cncSections,
  cncVersionVolatile,
  DRIVER_TIMEOUT_MS,
  readCncMetadata,
} from '@aeron/codecs/internal';
import {
  AeronError,
  type AtomicBuffer,
  CONSUMER_HEARTBEAT_OFFSET,
  COUNTER_LENGTH,
  COUNTER_METADATA_LENGTH,
  CountersReader,
  type OpenFile,
  type Platform,
  RING_BUFFER_TRAILER_LENGTH,
  withFields,
} from '@aeron/core/internal';
import { CounterTable } from './counter-table.ts';
import { copyUsedPart, readFileRange } from './file-copies.ts';
import { ERROR_LOG_LENGTH_MAX } from './read-errors.ts';

export type ObserverPlatform = Pick<Platform, 'clock' | 'files' | 'host'>;

/**
 * The maximum number of counters to read, which is a driver's default capacity. This limit bounds the memory that a
 * corrupt file can make the observer allocate.
 */
const COUNTERS_MAX = 65_536;

export interface CncHeader extends CncMetadata {
  readonly isRunning: boolean;
  /** Whether the driver has announced its shutdown. A driver that was killed has not. */
  readonly hasShutDown: boolean;
  /** Whether the driver's process is known to be gone. This is never known for Java and C drivers. */
  readonly hasProcessExited: boolean;
  /** The driver's last heartbeat, as epoch time. */
  readonly heartbeatMs: number;
}

/** @throws AeronError CNC_NOT_READY, CNC_VERSION or CNC_CORRUPT. */
export function readCncHeader({ clock, host }: ObserverPlatform, file: OpenFile): CncHeader {
  const header = readFileRange(file, 0, CNC_BLOCK_LENGTH);
  if (cncVersionVolatile(header) === 0) {
    throw new AeronError(
      'CNC_NOT_READY',
      'the command-and-control file of the driver (CnC file) is empty or not yet initialised',
    );
  }
  checkCncVersion(cncVersionVolatile(header));
  const metadata = readCncMetadata(header);
  const { toClients, minFileLength } = cncSections(metadata);
  if (file.length() < minFileLength) {
    throw new AeronError(
      'CNC_CORRUPT',
      withFields`CnC file too short: length=${file.length()} required=${minFileLength}`,
    );
  }
  const trailer = readFileRange(file, toClients.offset - RING_BUFFER_TRAILER_LENGTH, RING_BUFFER_TRAILER_LENGTH);
  const heartbeatMs = trailer.getRoundedInt64(CONSUMER_HEARTBEAT_OFFSET);
  const namespace = header.getInt32(CNC_PID_NAMESPACE_OFFSET) >>> 0;
  const hasProcessExited = namespace !== 0 && namespace === host.pidNamespace && !host.isProcessAlive(metadata.pid);
  const isRunning = clock.epochMs() - heartbeatMs <= DRIVER_TIMEOUT_MS && !hasProcessExited;
  return { ...metadata, isRunning, hasShutDown: heartbeatMs < 0, hasProcessExited, heartbeatMs };
}

export function copyCounters(file: OpenFile, header: CncHeader): CounterTable {
  const { countersMetadata, countersValues } = cncSections(header);
  const capacity = Math.min(countersValues.length / COUNTER_LENGTH, COUNTERS_MAX);
  const metadata = copyUsedPart(file, countersMetadata.offset, capacity * COUNTER_METADATA_LENGTH);
  const count = metadata.capacity / COUNTER_METADATA_LENGTH;
  const values = readFileRange(file, countersValues.offset, count * COUNTER_LENGTH);
  return new CounterTable(new CountersReader(metadata, values));
}

export function copyErrorLog(file: OpenFile, header: CncHeader): AtomicBuffer {
  const { offset, length } = cncSections(header).errorLog;
  return copyUsedPart(file, offset, Math.min(length, ERROR_LOG_LENGTH_MAX));
}
