// SPDX-License-Identifier: Apache-2.0
/**
 * Makes this process the owner of the directory of a server (an archive, a cluster member or a clustered service).
 * Fails if another process owns the directory. The last owner is known to be dead, and the mark file can be claimed, if
 * any of these holds:
 *
 * - it exited cleanly, or its last heartbeat is older than the liveness timeout;
 * - it held the file lock, that lock is free now, and the machine was not restarted since;
 * - it sent no heartbeat during a wait of the liveness timeout. This covers owners in other containers and on other
 *   machines, whose process ids mean nothing here, and owners whose clock was ahead.
 *
 * @source agrona/MarkFile, aeron-archive/ArchiveMarkFile, aeron-cluster/ClusterMarkFile
 */

import { AeronError, type MessageText, toError, withFields } from '@aeron/base/internal';
import { isWarningText } from '../base/error-data.ts';
import { AtomicBuffer } from '../buffer/atomic-buffer.ts';
import { alignErrorRecord, distinctErrors, formatErrorLog, saveErrorText } from '../counters/distinct-error-log.ts';
import type { ComponentLogger } from '../log/component-logger.ts';
import { asFileError } from '../platform/map-range.ts';
import type { MappedFile, OpenFile, Platform } from '../platform/platform.ts';
import { NS_PER_MS } from '../platform/time-units.ts';
import { replaceIfUnreadable } from '../platform/unreadable-files.ts';
import { deleteUnfinishedMarkFile, MarkFile } from './mark-file.ts';
import { lockScopeOf, MarkFileHeader, type MarkFileLayout, MESSAGE_HEADER_LENGTH } from './mark-file-header.ts';

const DEFAULT_LIVENESS_TIMEOUT_MS = 10_000;
/** The minimum size of the error log in the mark file. If less space is left, errors are kept in process memory. */
const ERROR_LOG_MIN_LENGTH = 64 * 1024;

export interface MarkFileOptions {
  readonly path: string;
  /** The path prefix of the text file that gets the previous owner's errors. The date and time are appended to it. */
  readonly pathPrefix: string;
  readonly logger: ComponentLogger;
  readonly layout: MarkFileLayout;
  /** The length of the whole file in bytes, including its error log. A longer existing file is not shortened. */
  readonly length: number;
  /** Writes only the SBE message header, at the start of the file. */
  readonly writeMessageHeader: (buffer: AtomicBuffer) => void;
  /**
   * Checks an existing file before the claim changes the file. The file's version is 0 if the server's first start was
   * interrupted.
   *
   * @returns the file's layout if it is an old one, which makes `claimMarkFile` convert the file.
   * @throws Error if this release can't use the file.
   */
  readonly checkExisting?: (buffer: AtomicBuffer) => MarkFileLayout | undefined;
  /** The version to write if the start fails. By default an existing file keeps its version; a new one is deleted. */
  readonly failedVersion?: number;
  /** The heartbeat age at which an owner counts as dead; default 10,000. Owners write a heartbeat every second. */
  readonly livenessTimeoutMs?: number;
  /** Aborts the wait that checks whether the previous owner is still alive. */
  readonly signal?: AbortSignal | undefined;
}

export type MarkFilePlatform = Pick<Platform, 'clock' | 'files' | 'mapper' | 'host' | 'scheduler'>;

/**
 * Claims the mark file, which is created if needed. Waits up to the liveness timeout if it is not known whether the
 * last owner is alive.
 *
 * The caller writes the rest of the header, completes its start and calls `signalReady`. If the start fails, the caller
 * must call `close`, or the next start may have to wait; `startWithMarkFile` does that.
 *
 * @throws AeronError ACTIVE_MARK_FILE if another process owns the file; FILE_ACCESS, STORAGE_SPACE or MAPPING; the
 * signal's reason; any error from `checkExisting`.
 */
export async function claimMarkFile(platform: MarkFilePlatform, options: MarkFileOptions): Promise<MarkFile> {
  const { path } = options;
  const replacement = withFileErrors('open', path, () => replaceIfUnreadable(platform.files, path));
  if (replacement !== undefined) {
    options.logger.log('FILE_CORRUPT', replacement);
  }
  const file = withFileErrors('open', path, () => platform.files.open(path, 'open-or-create'));
  let mapped: MappedFile | undefined;
  let claimedHeader: MarkFileHeader | undefined;
  let isNew = false;
  try {
    const isLocked = lockFile(file);
    isNew = file.length() === 0;
    const hasReservedSpace = reserveDiskSpace(file, options);
    mapped = platform.mapper.map(path, { access: 'read-write' });
    const buffer = new AtomicBuffer(mapped.memory, mapped.memoryOffset, mapped.length);
    const hasMessageHeader = buffer.getBigInt64(0) !== 0n;
    const oldLayout = hasMessageHeader ? options.checkExisting?.(buffer) : undefined;
    const previousHeader = new MarkFileHeader(buffer, oldLayout ?? options.layout);
    await awaitClaim(platform, options, previousHeader, isLocked);
    claimedHeader = previousHeader;
    const errorLog = openErrorLog(platform, options, { buffer, oldLayout, hasReservedSpace });
    claimedHeader = writeOwner(platform, options, { buffer, oldLayout, isLocked });
    const { failedVersion } = options;
    return new MarkFile({ platform, file, mapped, buffer, errorLog, header: claimedHeader, failedVersion });
  } catch (error) {
    if (isNew) {
      deleteUnfinishedMarkFile(platform.files, file);
    }
    claimedHeader?.putClosed();
    mapped?.unmap();
    file.close();
    throw error;
  }
}

/** Claims the mark file, calls `start`, and closes the file if that fails. `start` must call `signalReady` last. */
export async function startWithMarkFile<T>(
  platform: MarkFilePlatform,
  options: MarkFileOptions,
  start: (markFile: MarkFile) => Promise<T>,
): Promise<T> {
  const markFile = await claimMarkFile(platform, options);
  try {
    return await start(markFile);
  } catch (error) {
    markFile.close();
    throw error;
  }
}

/** The state of the claimed file, which `claimMarkFile` passes to its helpers. */
interface Claim {
  readonly buffer: AtomicBuffer;
  /** The layout from which the file must be converted, or undefined if it has the current layout. */
  readonly oldLayout: MarkFileLayout | undefined;
}

/** Extends the file to `length`. @returns whether its error log can be written without running out of disk space. */
function reserveDiskSpace(file: OpenFile, { path, layout, length }: MarkFileOptions): boolean {
  try {
    file.allocate(length);
    return true;
  } catch (error) {
    if (file.length() >= layout.errorLog) {
      return false; // A full disk must not block startup, because the server may be needed to free space.
    }
    throw asFileError(error, 'create', path, length);
  }
}

/** Saves the previous owner's errors to a text file, and returns the buffer for the new error log. */
function openErrorLog(
  platform: MarkFilePlatform,
  options: MarkFileOptions,
  { buffer, oldLayout, hasReservedSpace }: Claim & { readonly hasReservedSpace: boolean },
): AtomicBuffer {
  const start = (oldLayout ?? options.layout).errorLog;
  const oldErrorsLength = saveOldErrors(platform, buffer.slice(start, buffer.capacity - start), options);
  const newStart = options.layout.errorLog + oldErrorsLength;
  if (hasReservedSpace && buffer.capacity - newStart >= ERROR_LOG_MIN_LENGTH) {
    return buffer.slice(newStart, buffer.capacity - newStart);
  }
  options.logger.log(
    'STORAGE_SPACE',
    withFields`no space for the error log in the mark file, so tools cannot show errors: path=${options.path}`,
  );
  return AtomicBuffer.allocate(ERROR_LOG_MIN_LENGTH);
}

/**
 * Converts the file if it has an old layout, and writes the owner's fields (see `MarkFileLayout`). Other processes see
 * the file as claimed during all of these writes.
 */
function writeOwner(
  { clock, host }: MarkFilePlatform,
  { layout, writeMessageHeader }: MarkFileOptions,
  { buffer, oldLayout, isLocked }: Claim & { readonly isLocked: boolean },
): MarkFileHeader {
  const header = new MarkFileHeader(buffer, layout);
  const nowMs = clock.epochMs();
  header.putStarting(nowMs);
  writeMessageHeader(buffer);
  if (oldLayout !== undefined) {
    clearOldLayoutFields(buffer, layout);
  }
  header.putOwner(host.pid, nowMs, isLocked ? lockScopeOf(host) : undefined);
  return header;
}

/** Clears the file's header, except for the message header and the activity timestamp. */
function clearOldLayoutFields(buffer: AtomicBuffer, { activityTimestamp, errorLog }: MarkFileLayout): void {
  const end = activityTimestamp + BigInt64Array.BYTES_PER_ELEMENT;
  buffer.setMemory(MESSAGE_HEADER_LENGTH, activityTimestamp - MESSAGE_HEADER_LENGTH, 0);
  buffer.setMemory(end, errorLog - end, 0);
}

function withFileErrors<T>(action: string, path: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw asFileError(error, action, path);
  }
}

// Determines whether the last owner of a mark file is alive, and claims the file if not.

const POLL_MS = 100;

/**
 * Locks the file without waiting.
 *
 * @returns true if the file is locked now, and false if locks are not supported.
 * @throws AeronError ACTIVE_MARK_FILE if another process has the lock.
 */
export function lockFile(file: OpenFile): boolean {
  const result = file.tryLock();
  if (result === 'busy') {
    throw activeMarkFileError(file.path, 'locked by another process');
  }
  return result === 'locked';
}

/**
 * Waits until the previous owner is known to be dead, then claims the file.
 * @param header the header of the file, in the layout that the last owner used.
 * @throws AeronError ACTIVE_MARK_FILE if the owner is alive; the signal's reason.
 */
async function awaitClaim(
  { clock, host, scheduler }: MarkFilePlatform,
  { path, livenessTimeoutMs = DEFAULT_LIVENESS_TIMEOUT_MS, logger, signal }: MarkFileOptions,
  header: MarkFileHeader,
  isLocked: boolean,
): Promise<void> {
  const initialHeartbeatMs = header.activityTimestampMs;
  const hasCrashed = isLocked && header.hasMatchingLockMarker(lockScopeOf(host));
  const deadlineNs = clock.nanoTime() + livenessTimeoutMs * NS_PER_MS;
  if (!hasCrashed && !header.isOwnerGone(clock.epochMs(), livenessTimeoutMs)) {
    logger.log(
      'PREVIOUS_RUN',
      withFields`waiting to check whether the mark file's previous owner is still running: path=${path} pid=${header.pid}`,
    );
  }
  while (!hasCrashed && !header.isOwnerGone(clock.epochMs(), livenessTimeoutMs) && clock.nanoTime() < deadlineNs) {
    signal?.throwIfAborted();
    const activityMs = header.activityTimestampMs;
    if (activityMs !== initialHeartbeatMs && activityMs > 0) {
      throw activeMarkFileError(path, withFields`its owner is still running: pid=${header.pid}`);
    }
    await new Promise<void>((resolve) => scheduler.after(POLL_MS, resolve, true));
  }
  // Java Aeron does not update its timestamp while it starts, so check a starting Java owner by its process id.
  if (header.isJavaOwnerStarting && header.pid !== host.pid && host.isProcessAlive(header.pid)) {
    throw activeMarkFileError(path, withFields`another process is starting: pid=${header.pid}`);
  }
  const latestHeartbeatMs = header.activityTimestampMs;
  const isUnchanged =
    latestHeartbeatMs === initialHeartbeatMs || header.isOwnerGone(clock.epochMs(), livenessTimeoutMs);
  if (!isUnchanged || !header.tryClaim(latestHeartbeatMs, clock.epochMs())) {
    throw activeMarkFileError(path, withFields`another process just claimed the file: pid=${header.pid}`);
  }
}

function activeMarkFileError(path: string, reason: MessageText): AeronError {
  return new AeronError(
    'ACTIVE_MARK_FILE',
    withFields`active mark file detected: ${reason}: path=${path}: stop that process, or use another directory`,
  );
}

/**
 * Writes the errors to a text file and clears the log. Never fails: if the file can't be written, the errors stay in
 * the log, and the next start retries.
 *
 * @returns the offset at which to record new errors: 0, or the end of the errors that could not be saved.
 */
function saveOldErrors(
  platform: Pick<Platform, 'files' | 'clock'>,
  errorLog: AtomicBuffer,
  { pathPrefix, logger }: MarkFileOptions,
): number {
  const usedLength = usedErrorLogLength(errorLog);
  if (usedLength === 0) {
    return 0;
  }
  let path: string;
  try {
    path = saveErrorText(platform, pathPrefix, formatErrorLog(errorLog).text);
  } catch (error) {
    logger.log(
      'PREVIOUS_RUN_ERRORS',
      `failed to save the previous run's errors to a separate file, so they remain in the mark file: ${toError(error).message}`,
    );
    return usedLength;
  }
  // Distinguish warnings from errors. Each election logs a warning, which should not alarm an operator at the next
  // restart.
  const hasOnlyWarnings = distinctErrors(errorLog).every(({ text }) => isWarningText(text));
  errorLog.setMemory(0, usedLength, 0);
  if (hasOnlyWarnings) {
    logger.log('PREVIOUS_RUN', withFields`notices from the previous run saved to: path=${path}`);
  } else {
    logger.log('PREVIOUS_RUN_ERRORS', withFields`errors from the previous run saved to: path=${path}`);
  }
  return 0;
}

/** Returns the offset at which the next error would be recorded. */
function usedErrorLogLength(errorLog: AtomicBuffer): number {
  let offset = 0;
  while (offset + 4 <= errorLog.capacity) {
    const length = errorLog.getInt32Volatile(offset);
    if (length <= 0) {
      return offset;
    }
    if (length > errorLog.capacity - offset) {
      break; // the length is corrupt, so treat the log as full
    }
    offset += alignErrorRecord(length);
  }
  return errorLog.capacity;
}

/**
 * Locks a mark file without changing it, so that its server can't start while a tool is running.
 *
 * @returns a function that unlocks the file, or undefined if the server is running.
 */
export function lockUnusedMarkFile(
  platform: Pick<Platform, 'clock' | 'files' | 'host' | 'mapper'>,
  path: string,
  layoutOf: (content: AtomicBuffer) => MarkFileLayout,
): (() => void) | undefined {
  const { files, mapper, clock, host } = platform;
  if (files.kind(path) !== 'file') {
    return () => undefined;
  }
  const file = files.open(path, 'read-write');
  let isRunning = true;
  try {
    const lock = file.tryLock();
    const mapped = mapper.map(path, { access: 'read-only' });
    const content = new AtomicBuffer(mapped.memory, mapped.memoryOffset, mapped.length);
    const header = new MarkFileHeader(content, layoutOf(content));
    const hasCrashed = lock === 'locked' && header.hasMatchingLockMarker(lockScopeOf(host));
    isRunning = lock === 'busy' || !(hasCrashed || header.isOwnerGone(clock.epochMs(), DEFAULT_LIVENESS_TIMEOUT_MS));
    mapped.unmap();
  } finally {
    if (isRunning) {
      file.close();
    }
  }
  return isRunning ? undefined : () => file.close();
}
