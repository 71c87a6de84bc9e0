// SPDX-License-Identifier: Apache-2.0
/**
 * Creates an empty directory for the driver. If the directory exists, this module checks that no other driver is active
 * in it, saves the error log of the previous driver, and empties the directory. Runs in the event loop of the caller,
 * before any thread of the driver starts.
 *
 * @source aeron-driver/MediaDriver
 */
import {
  type CncFile,
  cncFilePath,
  type DriverActivityPlatform,
  IMAGES_DIRECTORY,
  isDriverRunning,
  mapCncFile,
  mapExistingCncFile,
  PUBLICATIONS_DIRECTORY,
  SystemCounterId,
} from '@aeron/codecs/internal';
import {
  AeronError,
  type AeronErrorCode,
  AtomicCounter,
  type ComponentLogger,
  DistinctErrorLog,
  type Files,
  formatDurationNs,
  formatErrorLog,
  isAeronError,
  ManyToOneRingBuffer,
  NS_PER_MS,
  type Platform,
  saveErrorText,
  WAKE_DIRECTORY,
  withFields,
} from '@aeron/core/internal';
import type { DriverConfig } from '../config/driver-config.ts';
import { signalShutdown } from './create-cnc-file.ts';
import {
  deleteDirectory,
  emptyDirectory,
  LOCK_FILE,
  LOST_AND_FOUND,
  OwnedDirectory,
  type PreviousDriver,
  removeAbandonedDirectories,
} from './owned-directory.ts';

/** The names of the files and subdirectories that may exist in a driver's directory. */
const DRIVER_ENTRIES: ReadonlySet<string> = new Set([
  'cnc.dat',
  'loss-report.dat',
  LOCK_FILE,
  LOST_AND_FOUND,
  WAKE_DIRECTORY,
  PUBLICATIONS_DIRECTORY,
  IMAGES_DIRECTORY,
]);

const DELETE_HINT = 'delete the directory, or set aeron.dir.delete.on.start=true';

/** The hint suggests SIGTERM, because by default a driver denies the request of `driver-tool terminate`. */
const ACTIVE_DRIVER_HINT =
  'stop that driver (send SIGTERM to that process), or use a different directory for the new driver (aeron.dir)';
/** The advice when another driver holds the directory, but has not written its process id yet. */
const STARTING_DRIVER_HINT = 'that driver is still starting. Use a different directory for this driver (aeron.dir)';

/**
 * The advice when the heartbeat of another driver is recent, but its process can't be found. That does not prove a
 * crash, because the process may run in another container.
 */
function processNotFoundHint(driverTimeoutMs: number): string {
  const wait = `retry in ${formatDurationNs(driverTimeoutMs * NS_PER_MS)}, when its heartbeat has expired`;
  return `the process is not running on this host. If it crashed, ${wait}, or set aeron.dir.delete.on.start=true`;
}

export interface PrepareOptions {
  readonly logger: ComponentLogger;
  /** Aborts the wait for another driver that is starting in the same directory. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Creates or empties the driver's directory, and locks it.
 *
 * @returns the directory, empty except for its lock. The caller must release the directory.
 * @throws AeronError ACTIVE_DRIVER; DRIVER_TIMEOUT if another driver is starting; CNC_VERSION or CNC_CORRUPT if the
 * directory belongs to another version or is corrupt; FILE_ACCESS; STORAGE_SPACE. If the signal is aborted, the
 * function throws the signal's reason.
 */
export async function prepareDirectory(
  platform: DriverActivityPlatform,
  config: DriverConfig,
  preparation: PrepareOptions,
): Promise<OwnedDirectory> {
  const { files } = platform;
  const path = config.aeronDirectoryName;
  const kind = files.kind(path);
  if (kind !== 'directory' && kind !== 'none') {
    throw new AeronError('FILE_ACCESS', withFields`aeron.dir must be a directory: aeron.dir=${path}`);
  }
  removeAbandonedDirectories(platform);
  if (kind === 'directory') {
    if (config.dirWarnIfExists) {
      preparation.logger.log('DIRECTORY_EXISTS', `${path} exists`);
    }
    withFileErrors(path, 'delete', () => checkNoForeignFiles(files, path));
    // If another user owns the directory, delete and recreate it. That user could otherwise replace the driver's files.
    const isOwnedByOtherUser = files.isOwnedByOtherUser?.(path) === true;
    if (isOwnedByOtherUser && !config.dirDeleteOnStart) {
      await checkPreviousDriver(platform, config, preparation, 'unknown');
    }
    if (isOwnedByOtherUser || config.dirDeleteOnStart) {
      withFileErrors(path, 'delete', () => (isOwnedByOtherUser ? deleteDirectory : emptyDirectory)(files, path));
    }
  }
  const directory = withFileErrors(path, 'create', () => OwnedDirectory.lock(files, path));
  try {
    if (kind === 'directory' || directory.previousDriver === 'active') {
      await checkPreviousDriver(platform, config, preparation, directory.previousDriver);
    }
    withFileErrors(path, 'delete', () => directory.takeOver(config.dirDeleteOnShutdown));
    return directory;
  } catch (error) {
    directory.closeWithoutTakeOver();
    throw error;
  }
}

/** Throws if the directory has unknown files and no cnc.dat, so a wrong aeron.dir can't get user files deleted. */
function checkNoForeignFiles(files: Files, directory: string): void {
  const unknownNames = files.list(directory).filter((name) => !DRIVER_ENTRIES.has(name));
  if (unknownNames.length > 0 && files.kind(cncFilePath(directory)) === 'none') {
    const text = withFields`refusing to delete a directory that is not an Aeron directory: aeron.dir=${directory} contains ${unknownNames[0]}`;
    throw new AeronError('FILE_ACCESS', text);
  }
}

/**
 * Throws if another driver is active in the directory, and otherwise saves the error log of the previous driver. The
 * directory's lock shows whether a driver is active. The driver's heartbeat is used only if the lock is inconclusive.
 */
async function checkPreviousDriver(
  platform: DriverActivityPlatform,
  config: DriverConfig,
  { logger, signal }: PrepareOptions,
  previousDriver: PreviousDriver,
): Promise<void> {
  const log = config.dirWarnIfExists
    ? (text: string) => logger.log('DIRECTORY_EXISTS', text.replace(/^INFO: /, ''))
    : undefined;
  const driverTimeoutMs = previousDriver === 'unknown' ? config.driverTimeoutMs : 0;
  const mapping = mapExistingCncFile(platform, config.aeronDirectoryName, driverTimeoutMs, { log, signal });
  using cnc = await mapping.catch((error: unknown) => {
    if (isAeronError(error, 'CNC_CORRUPT') || isAeronError(error, 'CNC_VERSION')) {
      throw new AeronError(error.code, `${error.message}: ${DELETE_HINT}`, { cause: error });
    }
    if (previousDriver === 'unknown' || !isAeronError(error, 'DRIVER_TIMEOUT')) {
      throw error;
    }
    return undefined;
  });
  const hasHeartbeat = cnc !== undefined && isDriverRunning(platform, cnc, config.driverTimeoutMs, log);
  if (previousDriver === 'active' || (previousDriver === 'unknown' && hasHeartbeat)) {
    const isProcessAlive = previousDriver === 'active' || platform.host.isProcessAlive(cnc?.pid ?? 0);
    const hint =
      cnc === undefined
        ? STARTING_DRIVER_HINT
        : isProcessAlive
          ? ACTIVE_DRIVER_HINT
          : processNotFoundHint(config.driverTimeoutMs);
    const details = withFields`pid=${cnc?.pid ?? 'unknown'} path=${cncFilePath(config.aeronDirectoryName)}`;
    throw new AeronError('ACTIVE_DRIVER', withFields`active media driver detected: ${details}: ${hint}`);
  }
  if (cnc !== undefined) {
    savePreviousErrors(platform, config, cnc, logger);
  }
}

/**
 * Writes the error log of the previous driver to a file next to the directory. With `dirDeleteOnShutdown` the driver
 * must leave no files behind, so the errors are printed instead.
 */
function savePreviousErrors(
  platform: DriverActivityPlatform,
  config: DriverConfig,
  cnc: CncFile,
  logger: ComponentLogger,
): void {
  const directory = config.aeronDirectoryName;
  const report = formatErrorLog(cnc.errorLog);
  if (report.distinctErrorCount > 0 && config.dirDeleteOnShutdown) {
    // The stack traces are removed, because an old trace that is printed at startup would look like a new crash.
    const text = report.text.replace(/^[ \t]+at .*\n/gm, '');
    logger.log('PREVIOUS_RUN_ERRORS', `the previous driver in ${directory} logged these errors:\n${text}`);
  } else if (report.distinctErrorCount > 0) {
    try {
      logger.log('PREVIOUS_RUN_ERRORS', `Existing errors saved to: ${saveErrorText(platform, directory, report.text)}`);
    } catch {
      // Print the errors instead. If the directory is a mount point, its parent directory is often read-only.
      logger.log(
        'PREVIOUS_RUN_ERRORS',
        `Existing errors cannot be saved next to: ${directory}. The previous driver logged these errors:\n${report.text}`,
      );
    }
  }
}

const DISK_FULL_CODES: ReadonlySet<unknown> = new Set(['ENOSPC', 'EDQUOT']);

function withFileErrors<T>(path: string, action: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    if (isAeronError(error)) {
      throw error;
    }
    const reason = (error as { code?: unknown }).code;
    const code: AeronErrorCode = DISK_FULL_CODES.has(reason) ? 'STORAGE_SPACE' : 'FILE_ACCESS';
    throw new AeronError(code, withFields`failed to ${action}: ${String(reason ?? error)} path=${path}`, {
      cause: error,
    });
  }
}

/**
 * Records the error of a crashed driver thread in the driver's error log, and notifies the clients. Runs in the thread
 * that launched the driver. Does nothing if the CnC file does not exist. @throws AeronError if the driver's files can't
 * be used.
 */
export function cleanUpCrashedDriver(platform: Platform, config: DriverConfig, failure: Error): void {
  const path = cncFilePath(config.aeronDirectoryName);
  if (platform.files.kind(path) === 'none') {
    return;
  }
  const cnc = mapCncFile(platform, path);
  new DistinctErrorLog(cnc.errorLog, platform.clock).record(failure);
  new AtomicCounter(cnc.countersValues, SystemCounterId.ERRORS).increment();
  signalShutdown(cnc, new ManyToOneRingBuffer(cnc.toDriver));
}
