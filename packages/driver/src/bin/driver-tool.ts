#!/usr/bin/env node
// SPDX-License-Identifier: Apache-2.0
/** The driver-tool command. Implementation: tools/driver-tool.ts. */
import { type CommandInfo, findCommand, type SettingsConfig } from '@aeron/core/internal';
import { type DriverToolTask, driverTool } from '../tools/driver-tool.ts';
import { driverToolSettings } from '../tools/tool-context.ts';
import { runToolProgram } from './tool-program.ts';

const options = ['aeronDirectoryName', 'timeoutMs'];
const COMMANDS = {
  describe: {
    group: 'Inspect',
    doc: 'Prints the version, the process id, the start time and the last heartbeat.',
    options,
  },
  alive: { group: 'Inspect', doc: 'Like describe, but fails if the driver is not running.', options },
  pid: { group: 'Inspect', doc: 'Prints only the process id.', options },
  terminate: { group: 'Control', doc: 'Asks the driver to shut down.', options },
} satisfies Record<DriverToolTask, CommandInfo>;

void runToolProgram({
  name: 'driver-tool',
  description: 'Shows whether a media driver is running in a directory, or terminates it',
  examples: [
    'driver-tool                 version, process id, start time and last heartbeat of the driver',
    'kill $(driver-tool pid)',
    'driver-tool alive > /dev/null && echo yes',
  ],
  arguments: [{ usage: '[command]', doc: 'command to run; default: describe' }],
  commands: COMMANDS,
  settings: driverToolSettings,
  options: { pid: '-P', terminate: '-T' },
  run: (context, settings, [task]) => driverTool(context, selectTask(task, settings)),
});

/** Picks the command from the argument, `-P` or `-T`. `-P` takes precedence, as in Java Aeron. */
function selectTask(argument: string | undefined, settings: SettingsConfig<typeof driverToolSettings>): DriverToolTask {
  findCommand(COMMANDS, argument ?? 'describe', []);
  if (argument === 'pid' || settings.pid) {
    return 'pid';
  }
  if (argument === 'terminate' || settings.terminate) {
    return 'terminate';
  }
  return argument === 'alive' ? 'alive' : 'describe';
}
