#!/usr/bin/env node
// SPDX-License-Identifier: Apache-2.0
/** The set-controllable-idle-strategy command. Implementation: tools/controllable-idle.ts. */
import { IDLE_STATUS_NAMES, parseIdleStatus, setControllableIdle } from '../tools/controllable-idle.ts';
import { runToolProgram } from './tool-program.ts';

const idleStatusChoices = [...IDLE_STATUS_NAMES].map(([name, status]) => `${status} ${name}`).join(', ');

void runToolProgram({
  name: 'set-controllable-idle-strategy',
  description: 'Changes the idle strategy of a running media driver, if its agents use the strategy `controllable`',
  arguments: [{ usage: '<n>', doc: `number or name: ${idleStatusChoices}` }],
  run: (context, _settings, [status = '']) => setControllableIdle(context, parseIdleStatus(status)),
});
