#!/usr/bin/env node
// SPDX-License-Identifier: Apache-2.0
/** The backlog-stat command. Implementation: tools/backlog-stat.ts. */
import { backlogStat } from '../tools/backlog-stat.ts';
import { backlogStatSettings } from '../tools/tool-context.ts';
import { runToolProgram } from './tool-program.ts';

void runToolProgram({
  name: 'backlog-stat',
  description: 'Shows how many bytes of each stream are pending at the sender, the receiver and the subscribers',
  settings: backlogStatSettings,
  options: { all: '-a, --all' },
  run: (context, { all }) => backlogStat(context, { all }),
});
