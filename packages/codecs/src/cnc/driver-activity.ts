// SPDX-License-Identifier: Apache-2.0
/**
 * Checks whether a driver is running in a directory, and asks it to shut down. As in Java Aeron, the heartbeat in the
 * CnC file decides whether the driver is running. But if the driver's process has provably exited, there is no need to
 * wait until the heartbeat is too old.
 */
import {
  AeronError,
  AtomicBuffer,
  isAeronError,
  ManyToOneRingBuffer,
  NS_PER_MS,
  type Platform,
  withFields,
} from '@aeron/core/internal';
import { CommandId } from '../command/commands.ts';
import { TerminateDriverFlyweight } from '../command/generated/terminate-driver.ts';
import { cncFilePath } from './aeron-directory.ts';
import { type CncFile, existingLength, mapCncFile, readCncCreator } from './cnc-file.ts';
import { CNC_BLOCK_LENGTH } from './generated/cnc-metadata.ts';

/** The default driver timeout of clients, drivers and tools. A driver with an older heartbeat counts as stopped. */
export const DRIVER_TIMEOUT_MS = 10_000;
/** The interval at which the CnC file of a starting driver is checked. */
const POLL_INTERVAL_MS = 1;

/** The correlation id of a command that gets no response. */
const NO_CORRELATION_ID = -1;

/** The parts of the platform that these functions need. */
export type DriverActivityPlatform = Pick<Platform, 'clock' | 'files' | 'host' | 'mapper' | 'scheduler'>;

/** Options for finding a driver. */
export interface DriverCheckOptions {
  /** Receives diagnostic messages, with Java Aeron's wording. */
  readonly log?: ((text: string) => void) | undefined;
  /** Cancels the wait for a driver that is starting. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Whether a driver is running in the directory, as decided by `isDriverRunning`. False if there is no CnC file.
 *
 * @throws AeronError DRIVER_TIMEOUT if a running process created the file but has not initialised it within
 *   `driverTimeoutMs`; CNC_VERSION; CNC_CORRUPT; the signal's reason.
 * @source aeron-client/CommonContext
 */
export async function isDriverActive(
  platform: DriverActivityPlatform,
  aeronDirectory: string,
  driverTimeoutMs: number,
  options: DriverCheckOptions = {},
): Promise<boolean> {
  const cnc = await mapExistingCncFile(platform, aeronDirectory, driverTimeoutMs, options);
  try {
    return cnc !== undefined && isDriverRunning(platform, cnc, driverTimeoutMs, options.log);
  } finally {
    cnc?.close();
  }
}

/**
 * Maps the CnC file of a directory. Waits while a driver is still creating the file.
 *
 * @returns the file, which the caller closes; undefined when there is no file, or the driver exited before the file was
 *   ready.
 * @throws the same errors as `isDriverActive`.
 */
export async function mapExistingCncFile(
  platform: DriverActivityPlatform,
  aeronDirectory: string,
  driverTimeoutMs: number,
  { log, signal }: DriverCheckOptions = {},
): Promise<CncFile | undefined> {
  const path = cncFilePath(aeronDirectory);
  let pendingStart: { readonly startTimestampMs: number; readonly deadlineNs: number } | undefined;
  for (let attempt = 0; ; attempt++) {
    signal?.throwIfAborted();
    if (platform.files.kind(path) !== 'file' || (existingLength(platform.files, path) ?? 0) <= CNC_BLOCK_LENGTH) {
      return undefined;
    }
    if (attempt === 0) {
      log?.(`INFO: Aeron CnC file exists: ${path}`);
    }
    try {
      return mapCncFile(platform, path, { acceptOlder: true });
    } catch (error) {
      if (!isAeronError(error, 'CNC_NOT_READY')) {
        throw error;
      }
    }
    const { pid, startTimestampMs, state } = findCncCreator(platform, path);
    // Another driver may have replaced the file in the meantime. The timeout then restarts for the new driver.
    if (pendingStart?.startTimestampMs !== startTimestampMs) {
      pendingStart = { startTimestampMs, deadlineNs: platform.clock.nanoTime() + driverTimeoutMs * NS_PER_MS };
    }
    const isOverdue = platform.clock.nanoTime() > pendingStart.deadlineNs;
    // If the timeout has expired and the state of the file's creator is unknown, assume that the creator has exited, as
    // for a driver with a stale heartbeat.
    if (state === 'ended' || (state === 'unknown' && isOverdue)) {
      return undefined;
    }
    if (isOverdue) {
      const text = withFields`CnC file is created but not initialised: path=${path} driverTimeoutMs=${driverTimeoutMs} pid=${pid}`;
      throw new AeronError(
        'DRIVER_TIMEOUT',
        withFields`${text}: if process ${pid} is not a media driver, delete the directory ${aeronDirectory}`,
      );
    }
    await new Promise<void>((resolve) => platform.scheduler.after(POLL_INTERVAL_MS, resolve, true));
  }
}

/**
 * Finds the process that created a CnC file which is not ready yet, and reports whether that process is alive. If the
 * file names our own process id, the state is unknown. Containers reuse process ids, so the creator may be an earlier
 * process with the same id.
 */
function findCncCreator(
  { files, host, mapper }: DriverActivityPlatform,
  path: string,
): { readonly pid: number; readonly startTimestampMs: number; readonly state: 'alive' | 'ended' | 'unknown' } {
  let creator = { pid: 0, pidNamespace: 0, startTimestampMs: 0 };
  try {
    creator = readCncCreator(mapper, path);
  } catch (error) {
    // Another driver may just have deleted the file. The next attempt notices that.
    if ((existingLength(files, path) ?? 0) > CNC_BLOCK_LENGTH) {
      throw error;
    }
  }
  const { pid, pidNamespace, startTimestampMs } = creator;
  if (pid <= 0 || pid === host.pid) {
    return { pid, startTimestampMs, state: 'unknown' };
  }
  if (hasDriverProcessExited(creator, host)) {
    return { pid, startTimestampMs, state: 'ended' };
  }
  const isSamePidNamespace = pidNamespace === host.pidNamespace || pidNamespace === 0;
  return { pid, startTimestampMs, state: isSamePidNamespace && host.isProcessAlive(pid) ? 'alive' : 'unknown' };
}

/** Age of a driver's heartbeat. Infinity before the first heartbeat and after the driver has shut down. */
export function heartbeatAgeMs(heartbeatTimestampMs: number, nowMs: number): number {
  return heartbeatTimestampMs <= 0 ? Number.POSITIVE_INFINITY : Math.max(0, nowMs - heartbeatTimestampMs);
}

/**
 * Whether a driver's process is known to have exited. That can't be known if the process is in another PID namespace,
 * or if the driver is Java Aeron's, which does not store its namespace.
 */
export function hasDriverProcessExited(
  { pid, pidNamespace }: Pick<CncFile, 'pid' | 'pidNamespace'>,
  host: Platform['host'],
): boolean {
  return pidNamespace === host.pidNamespace && !host.isProcessAlive(pid);
}

/** Whether the last heartbeat of the driver is at most `driverTimeoutMs` old, and its process has not exited since. */
export function isDriverRunning(
  platform: Pick<Platform, 'clock' | 'host'>,
  cnc: CncFile,
  driverTimeoutMs: number,
  log?: (text: string) => void,
): boolean {
  const ageMs = platform.clock.epochMs() - new ManyToOneRingBuffer(cnc.toDriver).consumerHeartbeatTimeMs;
  log?.(`INFO: Aeron toDriver consumer heartbeat age is (ms): ${ageMs}`);
  return ageMs <= driverTimeoutMs && !hasDriverProcessExited(cnc, platform.host);
}

/**
 * Asks the driver in a directory to shut down. The driver's termination validator accepts or rejects the request. The
 * driver sends no response.
 *
 * @param token the token that the termination validator checks.
 * @returns false when there is no CnC file, or the driver's command buffer is full.
 * @throws AeronError CNC_VERSION; CNC_CORRUPT.
 * @source aeron-client/CommonContext
 */
export function requestDriverTermination(
  platform: Pick<Platform, 'files' | 'mapper'>,
  aeronDirectory: string,
  token: Uint8Array = new Uint8Array(),
): boolean {
  let cnc: CncFile;
  try {
    cnc = mapCncFile(platform, cncFilePath(aeronDirectory), { acceptOlder: true });
  } catch (error) {
    if (isAeronError(error, 'CNC_NOT_READY')) {
      return false;
    }
    throw error;
  }
  try {
    const ring = new ManyToOneRingBuffer(cnc.toDriver);
    const length = TerminateDriverFlyweight.computeLength(token.length);
    const request = new TerminateDriverFlyweight().wrap(AtomicBuffer.allocate(length), 0);
    request.clientId = ring.nextCorrelationId();
    request.correlationId = NO_CORRELATION_ID;
    request.token = token;
    return ring.write(CommandId.TERMINATE_DRIVER, request.buffer, 0, length);
  } finally {
    cnc.close();
  }
}
