// SPDX-License-Identifier: Apache-2.0
/**
 * Connects to the driver in a directory: waits for its command-and-control file (CnC file), maps and checks it, and
 * checks the age of the driver's heartbeat. Temporary problems are retried until the driver timeout. An incompatible
 * version fails immediately.
 *
 * ```text
 *   no file, no access, not initialised, still growing, no heartbeat yet ── 16 ms ──┐
 *   heartbeat too old ──────────────────────────────────────────────────── 100 ms ──┴─► retry, until the driver timeout
 * ```
 */
import {
  type CncFile,
  cncFilePath,
  defaultAeronDirectory,
  hasDriverProcessExited,
  mapCncFile,
  siblingDriverDirectories,
} from '@aeron/codecs/internal';
import { AeronError, isAeronError } from '@aeron/core';
import { delay, isPermissionError, ManyToOneRingBuffer, NS_PER_MS, withFields } from '@aeron/core/internal';
import { DriverTimeoutError } from '../waiting/client-errors.ts';
import type { ClientConfig } from './client-options.ts';

const CNC_FILE_RETRY_DELAY_MS = 16;
const DEAD_DRIVER_RETRY_DELAY_MS = 100;

/** The connection to a running driver. */
export interface DriverConnection {
  readonly cnc: CncFile;
  readonly toDriver: ManyToOneRingBuffer;
}

/** Why there is no connection yet, and when to retry. */
interface ConnectFailure {
  readonly delayMs: number;
  readonly reason: AeronError;
}

/**
 * Waits for a driver.
 *
 * @throws DriverTimeoutError when no driver is found within `driverTimeoutMs`; AeronError CNC_VERSION, CNC_CORRUPT,
 *   FILE_ACCESS; the signal's reason.
 * @source aeron-client/Aeron.Context
 */
export async function connectToDriver(config: ClientConfig): Promise<DriverConnection> {
  const { platform, settings, dependencies } = config;
  const deadlineNs = platform.clock.nanoTime() + settings.driverTimeoutMs * NS_PER_MS;
  for (;;) {
    dependencies.signal?.throwIfAborted();
    const result = tryConnect(config);
    if (!('reason' in result)) {
      return result;
    }
    if (platform.clock.nanoTime() > deadlineNs) {
      throw toConnectError(result.reason, config);
    }
    await delay(platform.scheduler, result.delayMs, dependencies.signal);
  }
}

/**
 * Connects without waiting. @throws DriverTimeoutError if no driver is running; AeronError CNC_VERSION, CNC_CORRUPT.
 */
export function connectNow(config: ClientConfig): DriverConnection {
  const result = tryConnect(config);
  if ('reason' in result) {
    throw toConnectError(result.reason, config);
  }
  return result;
}

function tryConnect(config: ClientConfig): DriverConnection | ConnectFailure {
  let cnc: CncFile;
  try {
    cnc = mapCncFile(config.platform, cncFilePath(config.aeronDirectory));
  } catch (error) {
    return toConnectFailure(error);
  }
  try {
    rejectOtherUsersDriver(config);
    const toDriver = new ManyToOneRingBuffer(cnc.toDriver);
    const failure = checkHeartbeat(cnc, toDriver, config);
    if (failure === undefined) {
      return { cnc, toDriver };
    }
    cnc.close();
    return failure;
  } catch (error) {
    cnc.close();
    throw error;
  }
}

/**
 * Any user can create the default directory before this user's driver does, and would then receive every message. So
 * only a directory with another name may belong to another user.
 */
function rejectOtherUsersDriver({ platform: { files, host }, aeronDirectory }: ClientConfig): void {
  const defaultDirectory = defaultAeronDirectory(host);
  const name = defaultDirectory.slice(defaultDirectory.lastIndexOf('/') + 1);
  const isDefault = aeronDirectory.endsWith(name) && aeronDirectory === files.canonical(defaultDirectory);
  const paths = isDefault ? [aeronDirectory, cncFilePath(aeronDirectory)] : [];
  const path = paths.find((each) => files.kind(each) !== 'none' && files.isOwnedByOtherUser?.(each));
  if (path !== undefined) {
    throw new AeronError(
      'FILE_ACCESS',
      withFields`refusing to use another user's media driver in this user's default directory: path=${path}. To share a driver between users, give it and its clients another directory (aeron.dir)`,
    );
  }
}

function toConnectFailure(error: unknown): ConnectFailure {
  if (isAeronError(error, 'CNC_VERSION') || !(error instanceof Error)) {
    throw error;
  }
  const reason = isAeronError(error) ? error : new AeronError('FILE_ACCESS', error.message, { cause: error });
  return { reason, delayMs: CNC_FILE_RETRY_DELAY_MS };
}

function checkHeartbeat(cnc: CncFile, toDriver: ManyToOneRingBuffer, config: ClientConfig): ConnectFailure | undefined {
  const heartbeatMs = toDriver.consumerHeartbeatTimeMs;
  const { driverTimeoutMs } = config.settings;
  if (heartbeatMs === 0) {
    return { reason: new DriverTimeoutError('no driver heartbeat detected'), delayMs: CNC_FILE_RETRY_DELAY_MS };
  }
  const ageMs = config.platform.clock.epochMs() - heartbeatMs;
  if (ageMs > driverTimeoutMs) {
    const text =
      heartbeatMs < 0
        ? 'the driver was shut down'
        : withFields`no driver heartbeat detected: ageMs=${ageMs} driverTimeoutMs=${driverTimeoutMs}`;
    return { reason: new DriverTimeoutError(text), delayMs: DEAD_DRIVER_RETRY_DELAY_MS };
  }
  if (hasDriverProcessExited(cnc, config.platform.host)) {
    const reason = new DriverTimeoutError(withFields`the driver process exited: pid=${cnc.pid}`);
    return { reason, delayMs: DEAD_DRIVER_RETRY_DELAY_MS };
  }
  return undefined;
}

/** Builds the error to throw when giving up. Every cause except a corrupt CnC file is reported as a missing driver. */
function toConnectError(reason: AeronError, config: ClientConfig): AeronError {
  const { aeronDirectory, settings } = config;
  if (reason.code === 'CNC_CORRUPT') {
    return reason;
  }
  const details = withFields`aeronDirectory=${aeronDirectory} driverTimeoutMs=${settings.driverTimeoutMs}`;
  return new DriverTimeoutError(
    withFields`no media driver: ${details}: ${reason.message}: ${adviceFor(reason, config)}`,
    { cause: reason },
  );
}

function adviceFor(reason: AeronError, { platform, aeronDirectory }: ClientConfig): string {
  if (isPermissionError(reason)) {
    return "the driver runs as another user. Use the same user, or join that user's group and start the driver with aeron.file.access=group";
  }
  const siblings = siblingDriverDirectories(platform.files, aeronDirectory).filter((path) => path !== aeronDirectory);
  const otherDirectoriesHint = siblings.length === 0 ? '' : `. Other driver directories: ${siblings.join(' ')}`;
  return `start a driver (npx --no-install aeronmd), or set aeronDirectoryName or AERON_DIR to the directory of a running driver${otherDirectoriesHint}`;
}
