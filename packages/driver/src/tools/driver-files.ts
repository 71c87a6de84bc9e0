// SPDX-License-Identifier: Apache-2.0
/**
 * Opens the command-and-control file of a driver, of this or the reference implementation, for reading or for one
 * write. Waits for a driver that is starting.
 */
import { type CncFile, cncFilePath, DRIVER_TIMEOUT_MS, isDriverRunning, mapCncFile } from '@aeron/codecs/internal';
import { AeronError, isAeronError } from '@aeron/core/internal';
import type { ToolCall, ToolPorts } from './tool-call.ts';

const POLL_INTERVAL_MS = 10;

export type DriverFileCall = Pick<ToolCall, 'ports' | 'directory' | 'timeoutMs' | 'signal'>;

/**
 * Maps the file. Waits until its driver has completed it. The caller closes it.
 *
 * @throws AeronError CNC_NOT_READY if there is none within `timeoutMs`; CNC_VERSION; CNC_CORRUPT; FILE_ACCESS or
 * MAPPING.
 */
export async function openCncFile(
  { ports, directory, timeoutMs, signal }: DriverFileCall,
  access: 'read-only' | 'read-write' = 'read-only',
): Promise<CncFile> {
  const path = cncFilePath(directory);
  const deadlineMs = ports.clock.epochMs() + timeoutMs;
  for (;;) {
    try {
      return mapCncFile(ports, path, { access, acceptOlder: true });
    } catch (error) {
      if (!isAeronError(error, 'CNC_NOT_READY') || signal.aborted || ports.clock.epochMs() >= deadlineMs) {
        throw error;
      }
    }
    await pause(ports, POLL_INTERVAL_MS, signal);
  }
}

/** @throws AeronError DRIVER_TIMEOUT if the file's driver is not running. */
export function checkDriverLives(ports: ToolPorts, cnc: CncFile): void {
  if (!isDriverRunning(ports, cnc, DRIVER_TIMEOUT_MS)) {
    throw new AeronError('DRIVER_TIMEOUT', goneText(cnc));
  }
}

/** Error message for a file whose driver is not running. */
export function goneText({ pid, path }: Pick<CncFile, 'pid' | 'path'>): string {
  return `the media driver is not running: pid=${pid} path=${path}`;
}

/** Resolves after `durationMs`, or once `signal` is aborted. */
export function pause(ports: Pick<ToolPorts, 'scheduler'>, durationMs: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) {
      resolve();
      return;
    }
    const end = (): void => {
      signal.removeEventListener('abort', end);
      ports.scheduler.cancel(timer);
      resolve();
    };
    const timer = ports.scheduler.after(durationMs, end, true);
    signal.addEventListener('abort', end);
  });
}
