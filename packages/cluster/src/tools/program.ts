// SPDX-License-Identifier: Apache-2.0
/** The command line of cluster-tool. Its commands are in commands.ts. */
import {
  AeronError,
  type CommandInfo,
  findCommand,
  nodePlatform,
  type SettingsTable,
  withFields,
} from '@aeron/core/internal';
import type { Program, ProgramContext } from '@aeron/core/internal-program';
import { clusterBackupSettings } from '../backup/backup-options.ts';
import { ClusterTool } from './cluster-tool.ts';
import { CLUSTER_COMMANDS } from './commands.ts';
import { clusterToolSettings, TOOL_OPTIONS } from './tool-context.ts';

export const clusterToolProgram: Program<typeof clusterToolSettings> = {
  name: 'cluster-tool',
  description:
    'Inspects and controls the members of a cluster\n\nThe commands for typed services and topics are in aeron-typed.',
  commands: CLUSTER_COMMANDS,
  arguments: [
    { usage: '<cluster-dir>', doc: 'the cluster directory of a member or a backup' },
    { usage: '<command>', doc: 'the command to run' },
    { usage: '[arguments...]', doc: 'arguments of the command' },
  ],
  settings: clusterToolSettings,
  otherSettings: [clusterBackupSettings],
  options: TOOL_OPTIONS,
  examples: [
    'cluster-tool /data/cluster members',
    'cluster-tool /data/cluster snapshot --timeout 120s',
    'cluster-tool /backups/votes backup a:9003,b:9003,c:9003 --keep-within 14d',
    'cluster-tool /backups/votes restore /data/cluster /data/archive --to 2030-01-31T14:05:00Z',
  ],
  run: async (context) => {
    const { directory, command, args, options } = readToolArguments(context, CLUSTER_COMMANDS);
    return await new ClusterTool(directory, options).run(command, ...args);
  },
};

/** Parses `<cluster-dir> <command> [arguments...]` and options. @throws ConfigurationError; AeronError FILE_ACCESS. */
export function readToolArguments<Table extends SettingsTable>(
  context: ProgramContext<Table>,
  commands: Readonly<Record<string, CommandInfo>>,
) {
  const [directory = '', command = '', ...args] = context.arguments;
  findCommand(commands, command, args);
  const { files } = nodePlatform();
  const path = files.canonical(directory);
  if (files.kind(path) === 'none' && command !== 'backup') {
    throw new AeronError('FILE_ACCESS', withFields`cluster directory not found: path=${path}`);
  }
  const options = {
    ...context.resolve(),
    isJson: context.has('--json'),
    properties: context.sources.properties,
    signal: context.signal,
  };
  return { directory, command, args, options };
}
