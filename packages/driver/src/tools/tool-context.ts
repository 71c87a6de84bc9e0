// SPDX-License-Identifier: Apache-2.0
/**
 * The interface between the command line and the tools. A tool yields the text to print, so that the tool can be tested
 * without a process. A tool that fails throws an AeronError.
 */

import { siblingDriverDirectories } from '@aeron/codecs/internal';
import {
  boolean,
  choice,
  durationInMs,
  isAeronError,
  isPermissionError,
  type Platform,
  settingsTable,
  size,
  text,
} from '@aeron/core/internal';
import { directorySettings } from '../config/directory-settings.ts';

/** The parts of the platform that tools use. */
export type ToolPlatform = Pick<Platform, 'clock' | 'files' | 'mapper' | 'scheduler' | 'host'>;

/** The input of every tool. */
export interface ToolContext {
  readonly platform: ToolPlatform;
  /** Absolute path of the driver's directory. */
  readonly directory: string;
  /** How long to wait for a driver that is starting. */
  readonly timeoutMs: number;
  /** Whether to print JSON, one document per line. */
  readonly json: boolean;
  /** Aborted when the user stops the tool. */
  readonly signal: AbortSignal;
  /** Prints a warning to standard error. */
  readonly printWarning: (text: string) => void;
}

/** Adds a line terminator to each line. */
export function joinLines(lines: readonly string[]): string {
  return lines.map((line) => `${line}\n`).join('');
}

/** First line of the tools that show counters. */
export function cncFileLine(path: string): string {
  return `Command \`n Control file ${path}`;
}

/** Returns lines of advice on how to fix an error, or undefined if the error's message is enough. */
export function adviceFor(error: Error, platform: ToolPlatform, directory: string | undefined): string[] | undefined {
  if (isPermissionError(error)) {
    return [
      'This user has no permission to read the file. The driver runs as another user.',
      "Run the tool as the same user as the driver, or join that user's group and start the driver with aeron.file.access=group.",
    ];
  }
  if (directory === undefined || !isAeronError(error)) {
    return undefined;
  }
  switch (error.code) {
    case 'CNC_NOT_READY':
      return noDriverAdvice(platform, directory);
    case 'CNC_VERSION':
      return [
        'The driver in this directory runs a different version of Aeron. Use the tools of that version.',
        'Alternatively, the file was not created by a media driver.',
      ];
    case 'CNC_CORRUPT':
      return [
        'The file is corrupt, or does not belong to a driver. If a driver is running there, stop it. Then start it with',
        '  aeron.dir.delete.on.start=true',
      ];
    default:
      return undefined;
  }
}

function noDriverAdvice(platform: ToolPlatform, directory: string): string[] {
  const advice = [
    'No media driver has been started in this directory. Start one:',
    `  aeronmd -Daeron.dir=${directory}`,
    'or specify the directory of a running driver: -d <directory>, -Daeron.dir=<directory> or AERON_DIR=<directory>.',
  ];
  const others = siblingDriverDirectories(platform.files, directory);
  return others.length === 0 ? advice : [...advice, `Other directories with driver files: ${others.join(' ')}`];
}

// Settings of the tools. Options take precedence over properties (`-D`) and the environment.

/** The settings with which a tool finds and maps the driver's files. */
export const toolSettings = settingsTable({
  aeronDirectoryName: directorySettings.rows.aeronDirectoryName,
  mappingProvider: directorySettings.rows.mappingProvider,
});

/** The settings that select the file that error-stat reads. */
export const errorStatSettings = settingsTable({
  errorFileName: text({
    property: 'aeron.samples.error.file.name',
    doc: 'Reads the error log from this file, instead of from the driver.',
  }),
  errorFileOffset: size({
    property: 'aeron.samples.error.file.offset',
    default: '0',
    doc: 'Byte offset at which the error log starts in the given file.',
  }),
});

/** Settings for how aeron-stat updates its output. The tool's `name=value` arguments can set the same values. */
export const aeronStatSettings = settingsTable({
  updateMs: durationInMs({ default: '1s', min: '1ms', doc: 'Interval between updates, in ms or with a unit.' }),
  watch: text({
    doc: 'Whether to keep updating the counters (default: true). With false, prints them once and exits.',
  }),
  explain: boolean({
    default: false,
    doc: 'Watch the machine or the given directory for 3 s, and explain any problems. Exits with 1 if one is critical.',
  }),
});

export const backlogStatSettings = settingsTable({
  all: boolean({
    default: false,
    doc: 'Include IPC subscribers and spies (local subscribers that read a UDP publication from shared memory).',
  }),
});

export const driverToolSettings = settingsTable({
  pid: boolean({ default: false, doc: 'Same as the pid command.' }),
  terminate: boolean({ default: false, doc: 'Same as the terminate command.' }),
});

/** Output format of log-inspector. */
export const logInspectorSettings = settingsTable({
  dataFormat: choice(['hex', 'ascii'], {
    property: 'aeron.log.inspector.data.format',
    default: 'hex',
    aliases: { 'us-ascii': 'ascii', us_ascii: 'ascii' },
    doc: 'Format of message bodies.',
  }),
  skipDefaultHeader: boolean({
    property: 'aeron.log.inspector.skipDefaultHeader',
    default: false,
    doc: 'Do not print the default frame header that is stored in the log buffer.',
  }),
  scanOverZeroes: boolean({
    property: 'aeron.log.inspector.scanOverZeroes',
    default: false,
    doc: 'Keep searching for frames after a zero-filled gap, instead of stopping at the first gap in a term.',
  }),
});
