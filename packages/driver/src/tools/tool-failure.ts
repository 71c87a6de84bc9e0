// SPDX-License-Identifier: Apache-2.0
/** Explains why a tool failed, and how to fix it. Slow path. */
import { driverDirectoriesNearby } from '@aeron/codecs/internal';
import { type AeronErrorCode, isAeronError } from '@aeron/core/internal';
import { USAGE_ADVICE } from '@aeron/core/program';
import type { ToolPorts } from './tool-call.ts';

const PERMISSION_CODES = /\b(EACCES|EPERM)\b/;

/** Lines for standard error. Unexpected errors include their stack. */
export function failureLines(error: unknown, ports: ToolPorts, directory: string | undefined): string[] {
  const code = isAeronError(error) ? error.code : undefined;
  const isRefused = PERMISSION_CODES.test(String((error as Error).message));
  if (code === undefined && !isRefused) {
    return [String((error as Error)?.stack ?? error)];
  }
  const what = code === undefined ? String((error as Error).message) : `${code}: ${(error as Error).message}`;
  return [what, ...(isRefused ? permissionAdvice() : adviceFor(code, ports, directory))];
}

function permissionAdvice(): string[] {
  return [
    'This user has no access to the file. The driver runs as another user.',
    'Run the tool as the same user as the driver, or join its group and start the driver with aeron.file.access=group.',
  ];
}

function adviceFor(code: AeronErrorCode | undefined, ports: ToolPorts, directory: string | undefined): string[] {
  if (code === 'INVALID_ARGUMENT' || code === 'CONFIGURATION') {
    return [USAGE_ADVICE];
  }
  if (directory === undefined) {
    return [];
  }
  switch (code) {
    case 'CNC_NOT_READY':
      return noDriverAdvice(ports, directory);
    case 'CNC_VERSION':
      return [
        'The driver of this directory has another version of Aeron. Use the tools of that version.',
        'Or the file does not belong to a driver.',
      ];
    case 'CNC_CORRUPT':
      return [
        'The file is damaged, or does not belong to a driver. If a driver is running there, stop it. Then start it with',
        '  aeron.dir.delete.on.start=true',
      ];
    default:
      return [];
  }
}

function noDriverAdvice(ports: ToolPorts, directory: string): string[] {
  const advice = [
    'No media driver has been started in this directory. Start one:',
    `  aeronmd -Daeron.dir=${directory}`,
    'or specify the directory of a running driver: -d <directory>, -Daeron.dir=<directory> or AERON_DIR=<directory>.',
  ];
  const others = driverDirectoriesNearby(ports.files, directory);
  return others.length === 0 ? advice : [...advice, `Other directories with driver files: ${others.join(' ')}`];
}
