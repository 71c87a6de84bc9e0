// SPDX-License-Identifier: Apache-2.0
/**
 * Creates and closes the driver's command-and-control file. Runs in the conductor's thread, because each thread has its
 * own mappings. Clients wait until `signalReady` sets the version of the file.
 *
 * @source aeron-driver/MediaDriver.Context
 */
import { CncFile, cncFilePath } from '@aeron/codecs/internal';
import {
  AeronError,
  type Clock,
  type FileMapper,
  isAeronError,
  type ManyToOneRingBuffer,
  type MappedFile,
  type Platform,
} from '@aeron/core/internal';
import { cncFileLength, cncLengths, type DriverConfig } from '../config/driver-config.ts';

/** The heartbeat timestamp that marks a driver as shut down. */
const NO_HEARTBEAT = -1;

/**
 * Creates the file with all metadata except the version. The file is preallocated, because writing to a sparse mapping
 * on a full disk crashes the process.
 *
 * @throws AeronError STORAGE_SPACE, FILE_ACCESS.
 */
export function createCncFile(
  { mapper, clock, host }: Pick<Platform, 'mapper' | 'clock' | 'host'>,
  config: DriverConfig,
): CncFile {
  const mapped = createPreallocatedFile(mapper, cncFilePath(config.aeronDirectoryName), cncFileLength(config));
  const cnc = CncFile.create(mapped, {
    ...cncLengths(config),
    clientLivenessTimeoutNs: config.clientLivenessTimeoutNs,
    startTimestampMs: clock.epochMs(),
    pid: host.pid,
    filePageSize: config.filePageSize,
  });
  cnc.pidNamespace = host.pidNamespace;
  return cnc;
}

function createPreallocatedFile(mapper: FileMapper, path: string, length: number): MappedFile {
  try {
    return mapper.create(path, length, { sparse: false });
  } catch (error) {
    if (isAeronError(error, 'STORAGE_SPACE')) {
      const advice = 'enlarge the file system, or set aeron.dir to a directory on another file system';
      throw new AeronError('STORAGE_SPACE', `${error.message}: ${advice}`, { cause: error });
    }
    throw error;
  }
}

/**
 * Lets clients connect. The version is written last, because clients and other drivers wait for it.
 */
export function signalReady(cnc: CncFile, toDriver: ManyToOneRingBuffer, clock: Clock): void {
  toDriver.nextCorrelationId();
  toDriver.putConsumerHeartbeatTimeMs(clock.epochMs());
  cnc.publishVersion();
  cnc.sync();
}

/**
 * Notifies the clients that the driver has stopped, and unmaps the file.
 *
 * @param isRemoved whether the file has been deleted, in which case it can't be synced.
 */
export function signalShutdown(cnc: CncFile, toDriver: ManyToOneRingBuffer, isRemoved = false): void {
  toDriver.putConsumerHeartbeatTimeMs(NO_HEARTBEAT);
  if (!isRemoved) {
    cnc.sync();
  }
  cnc.close();
}
