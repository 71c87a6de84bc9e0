#!/usr/bin/env node
// SPDX-License-Identifier: Apache-2.0
/** The stream-stat command. Implementation: tools/stream-stat.ts. */
import { streamStat } from '../tools/stream-stat.ts';
import { runToolProgram } from './tool-program.ts';

void runToolProgram({
  name: 'stream-stat',
  description: 'Shows the positions of all streams, one line per stream',
  run: (context) => streamStat(context),
});
