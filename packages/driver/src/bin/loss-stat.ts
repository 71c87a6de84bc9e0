#!/usr/bin/env node
// SPDX-License-Identifier: Apache-2.0
/** The loss-stat command. Implementation: tools/loss-stat.ts. */
import { lossStat } from '../tools/loss-stat.ts';
import { runToolProgram } from './tool-program.ts';

void runToolProgram({
  name: 'loss-stat',
  description: 'Shows the packet loss that this driver detected, by stream, as comma-separated values',
  run: (context) => lossStat(context),
});
