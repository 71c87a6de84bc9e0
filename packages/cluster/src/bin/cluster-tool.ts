#!/usr/bin/env node
// SPDX-License-Identifier: Apache-2.0
/** The program cluster-tool. Its commands are in tools/commands.ts. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { runProgram } from '@aeron/core/program';
import { clusterBackupSettings } from '../backup/backup-options.ts';
import { parentOutput, runInChild } from '../launcher/separate-output.ts';
import { ClusterTool, usageText } from '../tools/cluster-tool.ts';
import { commandHelp } from '../tools/commands.ts';
import { clusterToolSettings, FAILURE, TOOL_OPTIONS } from '../tools/tool-call.ts';

/** They run the user's handlers, which may log to standard output. */
const REPLAYING_COMMANDS = ['inspect', 'compare'];

void runProgram({
  name: 'cluster-tool',
  description: `Inspects and controls the members of a cluster\n\n${commandHelp()}`,
  arguments: [
    { usage: '[cluster-dir]', doc: 'the cluster directory of a member or a backup' },
    { usage: '[command]', doc: 'what to do' },
    { usage: '[arguments...]', doc: 'arguments of the command' },
  ],
  settings: clusterToolSettings,
  otherSettings: clusterBackupSettings,
  // An interrupted command must not look like a success to a script.
  signalStatus: (signalNumber) => 128 + signalNumber,
  options: TOOL_OPTIONS,
  examples: [
    'cluster-tool /data/cluster members',
    'cluster-tool /data/cluster snapshot --timeout 120s',
    'cluster-tool /data/cluster inspect ./service.mjs calls --json',
    'cluster-tool /backups/today backup a:9003,b:9003,c:9003 --endpoint backup-host:0',
  ],
  run: async (call) => {
    const [directory, command, ...args] = call.arguments;
    if (directory === undefined || command === undefined) {
      console.log(usageText());
      return FAILURE;
    }
    if (!existsSync(directory) && command !== 'backup') {
      console.error(`ERR: cluster directory not found: ${resolve(directory)}`);
      console.log(usageText());
      return FAILURE;
    }
    const options = { ...call.resolve(), properties: call.sources.properties, signal: call.signal };
    const parent = parentOutput();
    if (parent === undefined && REPLAYING_COMMANDS.includes(command)) {
      return await runInChild(options.scratchDirectoryName, call.signal);
    }
    const status = await new ClusterTool(directory, { ...options, ...parent }).run(command, ...args);
    return call.signal.aborted && status === FAILURE ? undefined : status; // the signal has set the status
  },
});
