#!/usr/bin/env node
// SPDX-License-Identifier: Apache-2.0
/** The error-stat command. Implementation: tools/error-stat.ts. */
import { errorStat } from '../tools/error-stat.ts';
import { errorStatSettings } from '../tools/tool-context.ts';
import { runToolProgram } from './tool-program.ts';

void runToolProgram({
  name: 'error-stat',
  description: 'Shows the distinct errors in the error log of a media driver',
  settings: errorStatSettings,
  options: { errorFileName: '-f, --file <path>', errorFileOffset: '-o, --offset <bytes>' },
  inapplicableOptions: ({ errorFileName }) =>
    errorFileName === undefined ? ['without --file', '--offset'] : ['with --file', '--directory', '--timeout'],
  run: (context, { errorFileName, errorFileOffset }) =>
    errorStat(context, { file: errorFileName, fileOffset: errorFileOffset }),
});
