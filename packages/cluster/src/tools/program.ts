// SPDX-License-Identifier: Apache-2.0
/** The command line of cluster-tool, which aeron-topics offers too. Its commands are in commands.ts. */
import { AeronError, findCommand, nodePlatform } from '@aeron/core/internal';
import type { Program } from '@aeron/core/program';
import { clusterBackupSettings } from '../backup/backup-options.ts';
import { parentOutput, runInChild } from '../launcher/separate-output.ts';
import { ClusterTool } from './cluster-tool.ts';
import { COMMANDS } from './commands.ts';
import { clusterToolSettings, TOOL_OPTIONS } from './tool-call.ts';

/** They run the user's handlers, which may log to standard output. */
const REPLAYING_COMMANDS = ['inspect', 'compare'];

export const clusterToolProgram: Program<typeof clusterToolSettings> = {
  name: 'cluster-tool',
  description: 'Inspects and controls the members of a cluster',
  commands: COMMANDS,
  arguments: [
    { usage: '<cluster-dir>', doc: 'the cluster directory of a member or a backup' },
    { usage: '<command>', doc: 'what to do' },
    { usage: '[arguments...]', doc: 'arguments of the command' },
  ],
  settings: clusterToolSettings,
  otherSettings: [clusterBackupSettings],
  options: TOOL_OPTIONS,
  examples: [
    'cluster-tool /data/cluster members',
    'cluster-tool /data/cluster snapshot --timeout 120s',
    'cluster-tool /data/cluster inspect ./service.mjs calls --json',
    'cluster-tool /backups/votes backup a:9003,b:9003,c:9003 --keep-within 14d',
    'cluster-tool /backups/votes restore /data/cluster /data/archive --to 2030-01-31T14:05:00Z',
  ],
  run: async (call) => {
    const [directory = '', command = '', ...args] = call.arguments;
    findCommand(COMMANDS, command, args);
    const { files } = nodePlatform();
    const path = files.canonical(directory);
    if (files.kind(path) === 'none' && command !== 'backup') {
      throw new AeronError('FILE_ACCESS', `there is no such cluster directory: path=${path}`);
    }
    const options = {
      ...call.resolve(),
      isJson: call.has('--json'),
      properties: call.sources.properties,
      signal: call.signal,
    };
    const parent = parentOutput();
    if (parent === undefined && REPLAYING_COMMANDS.includes(command)) {
      return await runInChild(options.scratchDirectoryName, call.signal);
    }
    return await new ClusterTool(directory, { ...options, ...parent }).run(command, ...args);
  },
};
