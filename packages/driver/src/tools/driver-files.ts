// SPDX-License-Identifier: Apache-2.0
/**
 * Opens the command-and-control file of a driver, for reading or for a single write. The driver may be from this
 * implementation, or from Java or C Aeron. Waits for a driver that is starting.
 */
import { type CncFile, cncFilePath, DRIVER_TIMEOUT_MS, isDriverRunning, mapCncFile } from '@aeron/codecs/internal';
import { AeronError, delay, isAeronError, type MessageText, withFields } from '@aeron/core/internal';
import type { ToolContext, ToolPlatform } from './tool-context.ts';

const POLL_INTERVAL_MS = 10;

export type DriverFileContext = Pick<ToolContext, 'platform' | 'directory' | 'timeoutMs' | 'signal'>;

/**
 * Maps the command-and-control file, and waits until the driver has finished creating it. The caller must close the
 * file.
 *
 * @throws AeronError CNC_NOT_READY if the file is not ready within `timeoutMs`; CNC_VERSION; CNC_CORRUPT; FILE_ACCESS
 * or MAPPING.
 */
export async function openCncFile(
  { platform, directory, timeoutMs, signal }: DriverFileContext,
  access: 'read-only' | 'read-write' = 'read-only',
): Promise<CncFile> {
  const path = cncFilePath(directory);
  const deadlineMs = platform.clock.epochMs() + timeoutMs;
  for (;;) {
    try {
      return mapCncFile(platform, path, { access, acceptOlder: true });
    } catch (error) {
      if (!isAeronError(error, 'CNC_NOT_READY') || signal.aborted || platform.clock.epochMs() >= deadlineMs) {
        throw error;
      }
    }
    await delay(platform.scheduler, POLL_INTERVAL_MS, signal);
  }
}

/** @throws AeronError DRIVER_TIMEOUT if the file's driver is not running. */
export function checkDriverAlive(platform: ToolPlatform, cnc: CncFile): void {
  if (!isDriverRunning(platform, cnc, DRIVER_TIMEOUT_MS)) {
    throw new AeronError('DRIVER_TIMEOUT', driverStoppedMessage(cnc));
  }
}

/** Error message for a file whose driver is not running. */
export function driverStoppedMessage({ pid, path }: Pick<CncFile, 'pid' | 'path'>): MessageText {
  return withFields`the media driver is not running: pid=${pid} path=${path}`;
}
