// SPDX-License-Identifier: Apache-2.0
/**
 * The table of cluster-tool's commands. A command that also exists in Java Aeron prints the same output as Java's.
 *
 * @source aeron-cluster/ClusterTool
 */

import { AeronError, type CommandInfo, EXIT_FAILURE, EXIT_SUCCESS } from '@aeron/core/internal';
import { describe, describeSnapshot, printErrors } from './describe.ts';
import { forceNewCluster } from './force-new-cluster.ts';
import { withNode } from './live-node.ts';
import { awaitMarkFile, NO_MARK_FILE_MESSAGE, readMark } from './mark-files.ts';
import { isLeader, listMembers, showMembers } from './members.ts';
import { addMember, backupQuery, changeMembers, purge, transferLeadership } from './operator-commands.ts';
import { listPoints, prunePoints } from './point-commands.ts';
import {
  invalidateLatestSnapshot,
  printRecordingLog,
  printRecoveryPlan,
  reconfigure,
  seedRecordingLog,
  sortRecordingLog,
} from './recording-log-commands.ts';
import { repair } from './repair.ts';
import { restore } from './restore.ts';
import { salvage } from './salvage.ts';
import { takeBackup } from './take-backup.ts';
import { applyToggle, type ToggleRequest } from './toggles.ts';
import { type ClusterToolContext, fail } from './tool-context.ts';
import { verifyBackup } from './verify-backup.ts';

export interface CommandRow<Call extends ClusterToolContext = ClusterToolContext> extends CommandInfo {
  readonly options?: readonly (keyof Call['settings'] & string)[];
  /** Whether the command also accepts a directory of restore points. */
  readonly acceptsRestorePoints?: true;
  /** @returns the exit code. */
  readonly run: (context: Call, args: readonly string[]) => number | Promise<number>;
}

export const CLUSTER_COMMANDS: Readonly<Record<string, CommandRow>> = {
  members: {
    group: 'Inspect the state',
    doc: 'Prints a table of the members with their roles, builds, lag and last contact.',
    ...withMarkFile(showMembers),
  },
  'is-leader': {
    group: 'Inspect the state',
    doc: 'Exits with code 0 if the member is the leader, otherwise with 1.',
    ...withMarkFile(reportIsLeader),
  },
  errors: {
    group: 'Inspect the state',
    doc: 'Prints the error logs of the member, its media driver and services.',
    options: ['timeoutNs'],
    run: printErrors,
  },
  describe: {
    group: 'Inspect the state',
    doc: 'Prints process and configuration details from the mark files of the member and its services.',
    options: ['timeoutNs'],
    run: describe,
  },
  pid: {
    group: 'Inspect the state',
    doc: 'Prints the process id of the member or backup.',
    options: ['timeoutNs'],
    run: printPid,
  },
  'list-members': {
    group: 'Inspect the state',
    doc: 'Prints the leader and all members, in the format of the Java tool.',
    ...withMarkFile(listMembers),
  },
  'transfer-leadership': {
    group: 'Operate',
    usage: '[member-id]',
    doc: 'Transfers leadership to another member. Run it on the leader.',
    ...withMarkFile(transferLeadership),
  },
  snapshot: {
    group: 'Operate',
    doc: 'Makes all members take a snapshot. Run it on the leader.',
    ...toggleCommand({ action: 'SNAPSHOT' }),
  },
  purge: {
    group: 'Operate',
    usage: '[sets-to-keep]',
    doc: 'Deletes old snapshots, and the old log entries that no member needs.',
    ...withMarkFile(purge, 'isDryRun'),
  },
  suspend: {
    group: 'Operate',
    doc: 'Suspends the cluster, so that nothing is appended to the log. Run it on the leader.',
    ...toggleCommand({ action: 'SUSPEND' }),
  },
  resume: {
    group: 'Operate',
    doc: 'Resumes a suspended cluster. Run it on the leader.',
    ...toggleCommand({ action: 'RESUME', during: 'SUSPENDED' }),
  },
  shutdown: {
    group: 'Operate',
    doc: 'Makes all members take a snapshot and stop. Run it on the leader. The command fails if the leader cannot store its snapshot.',
    ...toggleCommand({ action: 'SHUTDOWN' }),
  },
  abort: {
    group: 'Operate',
    doc: 'Stops all members without taking a snapshot. Run it on the leader.',
    ...toggleCommand({ action: 'ABORT' }),
  },
  'add-member': {
    group: 'Change the membership',
    usage: '<address> [standby]',
    doc: 'Adds a member. The member becomes a voter once it has caught up, unless it is added as a standby.',
    ...withMarkFile(addMember),
  },
  'promote-member': {
    group: 'Change the membership',
    usage: '<id-or-address>',
    doc: 'Promotes a standby to a voter.',
    ...withMarkFile(changeMembers('promote')),
  },
  'move-member': {
    group: 'Change the membership',
    usage: '<id-or-address> <new-address>',
    doc: "Changes a member's address.",
    ...withMarkFile(changeMembers('move')),
  },
  'remove-member': {
    group: 'Change the membership',
    usage: '<id-or-address>',
    doc: 'Removes a member, which then stops.',
    ...withMarkFile(changeMembers('remove')),
  },
  backup: {
    group: 'Back up and restore',
    usage: '<consensus-endpoints>',
    doc: 'Adds a restore point to the backup directory. Only new data is copied.',
    options: ['catchupEndpoint', 'follow', 'isQuick', 'keepLast', 'keepWithinMs', 'acceptedIncarnation'],
    acceptsRestorePoints: true,
    run: takeBackup,
  },
  'list-points': {
    group: 'Back up and restore',
    doc: 'Prints the restore points, with the times and positions that each covers.',
    acceptsRestorePoints: true,
    run: listPoints,
  },
  'prune-points': {
    group: 'Back up and restore',
    doc: 'Deletes old restore points. The newest is always kept.',
    options: ['keepLast', 'keepWithinMs', 'droppedIncarnation', 'isDryRun'],
    acceptsRestorePoints: true,
    run: prunePoints,
  },
  'verify-backup': {
    group: 'Back up and restore',
    usage: '[service...]',
    doc: 'Verifies all restore points, or the one given by --point. If you pass service modules, it also replays the newest restore point in a temporary node.',
    options: ['archiveDirectoryName', 'scratchDirectoryName', 'pointId'],
    acceptsRestorePoints: true,
    run: verifyBackup,
  },
  restore: {
    group: 'Back up and restore',
    usage: '<new-cluster-dir> <new-archive-dir> [address...]',
    doc: "Creates a member's directories from a restore point. If addresses are given, they become the cluster's members.",
    options: ['archiveDirectoryName', 'scratchDirectoryName', 'pointId', 'to'],
    acceptsRestorePoints: true,
    run: restore,
  },
  'backup-query': {
    group: 'Back up and restore',
    usage: '[delay]',
    doc: 'Prints or sets the time at which a running continuous backup (ClusterBackup) next checks for new snapshots.',
    ...withMarkFile(backupQuery),
  },
  repair: {
    group: 'Back up and restore',
    usage: '<backup-dir>',
    doc: 'Repairs corrupt service files from a backup. The member may be running or stopped.',
    options: ['archiveDirectoryName', 'timeoutNs'],
    run: repair,
  },
  'standby-snapshot': {
    group: 'Back up and restore',
    doc: 'Makes only the standbys take a snapshot. Run it on the leader.',
    ...toggleCommand({ action: 'STANDBY_SNAPSHOT' }),
  },
  'replicate-standby-snapshot': {
    group: 'Back up and restore',
    doc: 'Makes the member copy the newest snapshot that a standby has taken.',
    ...toggleCommand({ action: 'REPLICATE_STANDBY_SNAPSHOT' }),
  },
  'recording-log': {
    group: 'Inspect the log and the snapshots',
    doc: 'Prints all leadership terms and snapshots.',
    run: printRecordingLog,
  },
  'recovery-plan': {
    group: 'Inspect the log and the snapshots',
    usage: '<service-count>',
    doc: 'Prints what the member would load at startup: the newest snapshots and the log range after them.',
    run: printRecoveryPlan,
  },
  'describe-latest-cm-snapshot': {
    group: 'Inspect the log and the snapshots',
    doc: 'Prints the newest snapshot of the consensus module.',
    run: describeSnapshot,
  },
  'force-new-cluster': {
    group: 'Repair',
    doc: 'Recovers from the loss of a majority by making this stopped member the only member of a new cluster. Acknowledged writes can be lost.',
    ...withMarkFile(forceNewCluster, 'archiveDirectoryName', 'isDryRun'),
  },
  salvage: {
    group: 'Repair',
    doc: 'Recovers the intact data from a corrupt log or snapshot, and reports what is lost. Use it if no other member can repair the corruption.',
    options: ['archiveDirectoryName', 'isDryRun'],
    run: salvage,
  },
  reconfigure: {
    group: 'Repair',
    doc: 'Shuts the cluster down and prepares a new log, so that you can change the term length or MTU of the log. Run it on each member.',
    ...withMarkFile(reconfigure),
  },
  'validate-recording-log': {
    group: 'Repair',
    doc: 'Marks snapshots as invalid if their data is missing from the archive.',
    ...toggleCommand({ action: 'VALIDATE_RECORDING_LOG' }),
  },
  'invalidate-latest-snapshot': {
    group: 'Repair',
    doc: 'Marks the newest snapshot as invalid, so that the member loads the previous one when it next starts.',
    run: invalidateLatestSnapshot,
  },
  'sort-recording-log': {
    group: 'Repair',
    doc: 'Sorts the file recording.log, which lists the leadership terms and snapshots.',
    run: sortRecordingLog,
  },
  'seed-recording-log-from-snapshot': {
    group: 'Repair',
    doc: 'Makes the member start a new log from its newest snapshot. All later log entries are discarded.',
    run: seedRecordingLog,
  },
};

/** Wraps a command that needs the mark file of a member, which may still be starting. It takes a timeout. */
export function withMarkFile(run: CommandRow['run'], ...options: NonNullable<CommandRow['options']>): RunAndOptions {
  return {
    options: ['timeoutNs', ...options],
    run: async (context, args) =>
      (await awaitMarkFile(context)) ? run(context, args) : fail(context, NO_MARK_FILE_MESSAGE),
  };
}

function toggleCommand(row: ToggleRequest): RunAndOptions {
  return withMarkFile((context) => applyToggle(context, row));
}

async function reportIsLeader(context: ClusterToolContext): Promise<number> {
  const isCurrentLeader = await withNode(context, isLeader);
  context.print('', { isLeader: isCurrentLeader });
  return isCurrentLeader ? EXIT_SUCCESS : EXIT_FAILURE;
}

/** Prints the process id and nothing else, because scripts pass the output to `kill`. */
async function printPid(context: ClusterToolContext): Promise<number> {
  if (!(await awaitMarkFile(context))) {
    throw new AeronError('FILE_ACCESS', NO_MARK_FILE_MESSAGE);
  }
  const { pid } = readMark(context).header;
  context.print(String(pid), { pid });
  return EXIT_SUCCESS;
}

type RunAndOptions = Pick<CommandRow, 'run' | 'options'>;
