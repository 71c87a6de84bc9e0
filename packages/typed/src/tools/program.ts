// SPDX-License-Identifier: Apache-2.0
/** The command line of aeron-typed. Its commands are in commands.ts. */
import { clusterToolProgram, readToolArguments, TOOL_OPTIONS } from '@aeron/cluster/internal-tool';
import type { Program } from '@aeron/core/internal-program';
import { parentOutput, runInChild } from '../launcher/separate-output.ts';
import { COMMANDS } from './commands.ts';
import { typedToolSettings } from './tool-call.ts';
import { TypedTool } from './typed-tool.ts';

/** These commands run the user's handlers, which may log to standard output. */
const REPLAYING_COMMANDS = ['inspect', 'compare'];

export const typedToolProgram: Program<typeof typedToolSettings> = {
  ...clusterToolProgram,
  name: 'aeron-typed',
  description: 'Inspects and controls the members of a typed service. It also supports all cluster-tool commands',
  commands: COMMANDS,
  settings: typedToolSettings,
  options: { ...TOOL_OPTIONS, fromPosition: '--from <position>' },
  examples: [
    'aeron-typed /data inspect ./service.mjs calls --json',
    'aeron-typed /backups/votes compare ./next.mjs ./service.mjs',
    'aeron-typed /data set-limit tableMemoryBytes 2g',
    'aeron-typed /data members',
  ],
  run: async (call) => {
    const { directory, command, args, options } = readToolArguments(call, COMMANDS);
    const parent = parentOutput();
    if (parent === undefined && REPLAYING_COMMANDS.includes(command)) {
      return await runInChild(options.scratchDirectoryName, call.signal);
    }
    return await new TypedTool(directory, { ...options, ...parent }).run(command, ...args);
  },
};
