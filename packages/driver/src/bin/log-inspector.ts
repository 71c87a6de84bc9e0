#!/usr/bin/env node
// SPDX-License-Identifier: Apache-2.0
/** The log-inspector command. Implementation: tools/log-inspector.ts. */
import { toByteCount } from '@aeron/core/internal';
import { inspectLog } from '../tools/log-inspector.ts';
import { logInspectorSettings } from '../tools/tool-context.ts';
import { runToolProgram } from './tool-program.ts';

void runToolProgram({
  name: 'log-inspector',
  description: 'Prints the metadata and all frames of a log buffer file',
  usesDirectory: false,
  examples: ['log-inspector -f ascii -d true /dev/shm/aeron-user/publications/5.logbuffer 100'],
  arguments: [
    { usage: '<file>', doc: 'log buffer file of a publication or an image' },
    { usage: '[bytes]', doc: 'maximum number of bytes to print of each message (default: all)' },
  ],
  settings: logInspectorSettings,
  options: {
    skipDefaultHeader: '-d, --skip-default-header <boolean>',
    dataFormat: '-f, --format <format>',
    scanOverZeroes: '-z, --scan-over-zeroes <boolean>',
  },
  run: (context, { dataFormat, skipDefaultHeader, scanOverZeroes }, [path = '', limit]) =>
    inspectLog(context, {
      path,
      dumpLimit: limit === undefined ? Number.MAX_SAFE_INTEGER : toByteCount('bytes', limit),
      format: dataFormat,
      skipDefaultHeader,
      scanOverZeroes,
      isTerminal: process.stdout.isTTY,
    }),
});
