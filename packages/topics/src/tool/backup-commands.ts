// SPDX-License-Identifier: Apache-2.0
/**
 * The commands of aeron-topics for backups and restore points. They run cluster-tool with the addresses and security
 * keys that were given to aeron-topics.
 */
import type { ClusterToolOptions } from '@aeron/cluster';
import { clusterToolSettings, memberFromAddress } from '@aeron/cluster/internal';
import { DEFAULT_DIRECTORY } from '../server/topic-server.ts';
import type { Command } from './commands.ts';
import type { ToolSettings } from './tool-settings.ts';

const HELP_GROUP = 'Backups';
const DEFAULT_ADDRESS = 'localhost:9000';

interface BackupCall extends Pick<ClusterToolOptions, 'isJson' | 'properties' | 'signal'> {
  readonly settings: ToolSettings;
}

interface BackupCommand extends Command {
  /** Runs the command, and returns its exit code. */
  run(call: BackupCall, backupDirectory: string): Promise<number>;
}

export const BACKUP_COMMANDS: Readonly<Record<string, BackupCommand>> = {
  backup: {
    group: HELP_GROUP,
    usage: '<backup-dir>',
    doc: 'Adds a restore point to the backup directory. Only new data is copied.',
    options: [
      'members',
      'securityKeyFile',
      'securityPeersFile',
      'timeoutMs',
      'catchupEndpoint',
      'follow',
      'isQuick',
      'keepLast',
      'keepWithinMs',
      'acceptedIncarnation',
    ],
    run(call, path) {
      const { members = [DEFAULT_ADDRESS], securityKeyFile, securityPeersFile, timeoutMs } = call.settings;
      const properties = {
        'aeron.cluster.backup.response.timeout': `${timeoutMs}ms`,
        ...call.properties,
        ...(securityKeyFile !== undefined && { 'aeron.security.key.file': securityKeyFile }),
        ...(securityPeersFile !== undefined && { 'aeron.security.peers.file': securityPeersFile }),
      };
      const endpoints = members.map((peer) => memberFromAddress(0, peer).consensusEndpoint).join();
      return runClusterTool(path, { ...call, properties }, 'backup', endpoints);
    },
  },
  'list-points': {
    group: HELP_GROUP,
    usage: '<backup-dir>',
    doc: 'Lists the restore points, with the time range that each covers.',
    run: (call, path) => runClusterTool(path, call, 'list-points'),
  },
  'prune-points': {
    group: HELP_GROUP,
    usage: '<backup-dir>',
    doc: 'Deletes old restore points. The newest is always kept.',
    options: ['keepLast', 'keepWithinMs', 'droppedIncarnation', 'isDryRun'],
    run: (call, path) => runClusterTool(path, call, 'prune-points'),
  },
  'verify-backup': {
    group: HELP_GROUP,
    usage: '<backup-dir>',
    doc: 'Verifies all restore points, or only the one given by --point, and reports any corruption.',
    options: ['pointId'],
    run: (call, path) => runClusterTool(path, call, 'verify-backup'),
  },
  repair: {
    group: HELP_GROUP,
    usage: '<backup-dir>',
    doc: "Repairs a member's corrupt messages with intact copies from the backup. Pass the member's data directory as --directory. The member may keep running. Other members then copy the repaired messages from that member.",
    options: ['directory'],
    run: (call, path) =>
      runClusterTool(`${call.settings.directory ?? DEFAULT_DIRECTORY}/cluster`, call, 'repair', path),
  },
  restore: {
    group: HELP_GROUP,
    usage: '<backup-dir>',
    doc: "Restores a backup into a member's empty --directory. Use --members to list all members of the restored cluster. By default, the member list stored in the backup is used.",
    options: ['directory', 'members', 'pointId', 'to'],
    run(call, path) {
      const { directory = DEFAULT_DIRECTORY, members = [] } = call.settings;
      return runClusterTool(path, call, 'restore', `${directory}/cluster`, `${directory}/archive`, ...members);
    },
  },
};

/** Runs a cluster-tool command with the options that both tools have. The lazy import saves members' memory. */
async function runClusterTool(path: string, call: BackupCall, command: string, ...args: string[]): Promise<number> {
  const { ClusterTool } = await import('@aeron/cluster');
  const { settings, ...options } = call;
  const names = BACKUP_COMMANDS[command]?.options?.filter((name) => name in clusterToolSettings.rows) ?? [];
  const common = Object.fromEntries(names.map((name) => [name, settings[name]]));
  return new ClusterTool(path, { ...options, ...common }).run(command, ...args);
}
