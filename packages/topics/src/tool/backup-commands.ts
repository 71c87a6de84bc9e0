// SPDX-License-Identifier: Apache-2.0
/**
 * The commands of aeron-topics for backups and restore points. They run cluster-tool with the addresses and security
 * keys that were given to aeron-topics.
 */
import type { ClusterToolOptions } from '@aeron/cluster';
import { memberFromAddress } from '@aeron/cluster/internal';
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
    run({ settings, ...call }, path) {
      const { members = [DEFAULT_ADDRESS], securityKeyFile, securityPeersFile, timeoutMs } = settings;
      const { catchupEndpoint, follow, isQuick, keepLast, keepWithinMs, acceptedIncarnation } = settings;
      const properties = {
        'aeron.cluster.backup.response.timeout': `${timeoutMs}ms`,
        ...call.properties,
        ...(securityKeyFile !== undefined && { 'aeron.security.key.file': securityKeyFile }),
        ...(securityPeersFile !== undefined && { 'aeron.security.peers.file': securityPeersFile }),
      };
      const options = { catchupEndpoint, follow, isQuick, keepLast, keepWithinMs, acceptedIncarnation };
      const endpoints = members.map((peer) => memberFromAddress(0, peer).consensusEndpoint);
      return runClusterTool(path, { ...call, properties, ...options }, 'backup', endpoints.join());
    },
  },
  'list-points': {
    group: HELP_GROUP,
    usage: '<backup-dir>',
    doc: 'Lists the restore points, with the time range that each covers.',
    run: ({ settings, ...call }, path) => runClusterTool(path, call, 'list-points'),
  },
  'prune-points': {
    group: HELP_GROUP,
    usage: '<backup-dir>',
    doc: 'Deletes old restore points. The newest is always kept.',
    options: ['keepLast', 'keepWithinMs', 'droppedIncarnation', 'isDryRun'],
    run({ settings, ...call }, path) {
      const { keepLast, keepWithinMs, droppedIncarnation, isDryRun } = settings;
      return runClusterTool(path, { ...call, keepLast, keepWithinMs, droppedIncarnation, isDryRun }, 'prune-points');
    },
  },
  'verify-backup': {
    group: HELP_GROUP,
    usage: '<backup-dir>',
    doc: 'Verifies all restore points, or only the one given by --point, and reports any corruption.',
    options: ['pointId'],
    run: ({ settings, ...call }, path) => runClusterTool(path, { ...call, pointId: settings.pointId }, 'verify-backup'),
  },
  repair: {
    group: HELP_GROUP,
    usage: '<backup-dir>',
    doc: "Repairs a member's corrupt messages with intact copies from the backup. Pass the member's data directory as --directory. The member may keep running. Other members then copy the repaired messages from that member.",
    options: ['directory'],
    run: ({ settings: { directory = DEFAULT_DIRECTORY }, ...call }, path) =>
      runClusterTool(`${directory}/cluster`, call, 'repair', path),
  },
  restore: {
    group: HELP_GROUP,
    usage: '<backup-dir>',
    doc: "Restores a backup into a member's empty --directory. Use --members to list all members of the restored cluster. By default, the member list stored in the backup is used.",
    options: ['directory', 'members', 'pointId', 'to'],
    run({ settings, ...call }, path) {
      const { directory = DEFAULT_DIRECTORY, members = [], pointId, to } = settings;
      const targets = [`${directory}/cluster`, `${directory}/archive`];
      return runClusterTool(path, { ...call, pointId, to }, 'restore', ...targets, ...members);
    },
  },
};

/** Runs a cluster-tool command. The tool is loaded lazily, to save memory on members. */
async function runClusterTool(
  path: string,
  options: ClusterToolOptions,
  command: string,
  ...args: string[]
): Promise<number> {
  const { ClusterTool } = await import('@aeron/cluster');
  return new ClusterTool(path, options).run(command, ...args);
}
