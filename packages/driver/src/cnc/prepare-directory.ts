// SPDX-License-Identifier: Apache-2.0
/**
 * Creates an empty directory for the driver. If it exists: checks that no other driver is active in it, saves the error log of the last one, and
 * deletes it. Runs in the event loop of the caller, before all threads of the driver.
 *
 * @source aeron-driver/MediaDriver
 */
import {
  type CncFile,
  cncFilePath,
  type DriverActivityPorts,
  type DriverLookOptions,
  IMAGES_DIRECTORY,
  isDriverRunning,
  mapExistingCncFile,
  PUBLICATIONS_DIRECTORY,
} from '@aeron/codecs/internal';
import {
  AeronError,
  type AeronErrorCode,
  formatDurationNs,
  formatErrorLog,
  isAeronError,
  NS_PER_MS,
  savedErrorsPath,
  WAKE_DIRECTORY,
} from '@aeron/core/internal';
import type { DriverConfig } from '../config/driver-config.ts';

/** The files and directories of a driver. */
const OWN_ENTRIES: ReadonlySet<string> = new Set([
  'cnc.dat',
  'loss-report.dat',
  WAKE_DIRECTORY,
  PUBLICATIONS_DIRECTORY,
  IMAGES_DIRECTORY,
]);

const HINT = 'delete the directory, or set aeron.dir.delete.on.start=true';

const ACTIVE_HINT = 'stop it (driver-tool terminate), or use another directory for this one (aeron.dir)';

/** The process id alone proves nothing, because the process can be in another container. */
function killedHint(driverTimeoutMs: number): string {
  const wait = `try again in ${formatDurationNs(driverTimeoutMs * NS_PER_MS)}, when its heartbeat has expired`;
  return `no such process here. If it has crashed, ${wait}, or set aeron.dir.delete.on.start=true`;
}

/** Prints a message for the user. */
export type Notice = (text: string) => void;

export interface Preparation {
  readonly notice: Notice;
  /** Aborts waiting for another driver that is starting. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * @throws AeronError ACTIVE_DRIVER; DRIVER_TIMEOUT if another driver is starting; CNC_VERSION or CNC_CORRUPT if the directory belongs to another
 * version or is damaged; FILE_ACCESS; STORAGE_SPACE. The reason of the signal if it was aborted.
 */
export async function prepareDirectory(
  ports: DriverActivityPorts,
  config: DriverConfig,
  preparation: Preparation,
): Promise<void> {
  const directory = config.aeronDirectoryName;
  const kind = ports.files.kind(directory);
  if (kind === 'directory') {
    if (config.dirWarnIfExists) {
      preparation.notice(`WARNING: ${directory} exists`);
    }
    if (!config.dirDeleteOnStart) {
      await refuseIfActive(ports, config, preparation);
    }
    deleteDirectory(ports, directory);
  } else if (kind !== 'none') {
    throw new AeronError('FILE_ACCESS', `aeron.dir must be a directory: aeron.dir=${directory}`);
  }
  onFiles(directory, 'create', () => ports.files.createDirectories(directory));
}

/**
 * Does nothing if the directory does not exist.
 *
 * @throws AeronError FILE_ACCESS if it can't be deleted, or does not look like the directory of a driver.
 */
export function deleteDirectory(ports: Pick<DriverActivityPorts, 'files'>, directory: string): void {
  onFiles(directory, 'delete', () => {
    if (ports.files.kind(directory) === 'none') {
      return;
    }
    const others = ports.files.list(directory).filter((name) => !OWN_ENTRIES.has(name));
    // Protects the user's files from a wrong aeron.dir.
    if (others.length > 0 && ports.files.kind(cncFilePath(directory)) === 'none') {
      const text = `refusing to delete a directory that is not an Aeron directory: aeron.dir=${directory} contains ${others[0]}`;
      throw new AeronError('FILE_ACCESS', text);
    }
    ports.files.deleteTree(directory);
  });
}

async function refuseIfActive(
  ports: DriverActivityPorts,
  config: DriverConfig,
  { notice, signal }: Preparation,
): Promise<void> {
  const log = config.dirWarnIfExists ? notice : undefined;
  const cnc = await mapOldCncFile(ports, config, { log, signal });
  if (cnc === undefined) {
    return;
  }
  try {
    if (isDriverRunning(ports, cnc, config.driverTimeoutMs, log)) {
      const hint = ports.host.isProcessAlive(cnc.pid) ? ACTIVE_HINT : killedHint(config.driverTimeoutMs);
      throw new AeronError('ACTIVE_DRIVER', `active media driver detected: pid=${cnc.pid} path=${cnc.path}: ${hint}`);
    }
    saveErrors(ports, config.aeronDirectoryName, cnc, notice);
  } finally {
    cnc.close();
  }
}

async function mapOldCncFile(
  ports: DriverActivityPorts,
  config: DriverConfig,
  options: DriverLookOptions,
): Promise<CncFile | undefined> {
  try {
    return await mapExistingCncFile(ports, config.aeronDirectoryName, config.driverTimeoutMs, options);
  } catch (error) {
    if (isAeronError(error, 'CNC_CORRUPT') || isAeronError(error, 'CNC_VERSION')) {
      throw new AeronError(error.code, `${error.message}: ${HINT}`, { cause: error });
    }
    throw error;
  }
}

/** Writes the error log of the previous driver to a file next to the directory. */
function saveErrors(ports: DriverActivityPorts, directory: string, cnc: CncFile, notice: Notice): void {
  const report = formatErrorLog(cnc.errorLog);
  if (report.distinctErrorCount > 0) {
    const path = savedErrorsPath(directory, ports.clock.epochMs());
    notice(`WARNING: Existing errors saved to: ${path}`);
    onFiles(path, 'write', () => ports.files.write(path, Buffer.from(report.text)));
  }
}

const SPACE_CODES: ReadonlySet<unknown> = new Set(['ENOSPC', 'EDQUOT']);

function onFiles<T>(path: string, action: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    if (isAeronError(error)) {
      throw error;
    }
    const reason = (error as { code?: unknown }).code;
    const code: AeronErrorCode = SPACE_CODES.has(reason) ? 'STORAGE_SPACE' : 'FILE_ACCESS';
    throw new AeronError(code, `can't ${action}: ${String(reason ?? error)} path=${path}`, { cause: error });
  }
}
