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
    options: ['timeoutNs'],
    run: withMarkFile(showMembers),
  },
  'is-leader': {
    group: 'Inspect the state',
    doc: 'Exits with code 0 if the member is the leader, otherwise with 1.',
    options: ['timeoutNs'],
    run: withMarkFile(reportIsLeader),
  },
  errors: {
    group: 'Inspect the state',
    doc: 'Prints the error logs of the member, its media driver and services.',
    options: ['timeoutNs'],
    run: printErrors,
  },
  describe: {
    group: 'Inspect the state',
    doc: 'Prints the mark files of the member and its services.',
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
    options: ['timeoutNs'],
    run: withMarkFile(listMembers),
  },
  'transfer-leadership': {
    group: 'Operate',
    usage: '[member-id]',
    doc: 'On the leader: transfers leadership to another member.',
    options: ['timeoutNs'],
    run: withMarkFile(transferLeadership),
  },
  snapshot: {
    group: 'Operate',
    doc: 'On the leader: all members take a snapshot.',
    options: ['timeoutNs'],
    run: toggleCommand({ action: 'SNAPSHOT' }),
  },
  purge: {
    group: 'Operate',
    usage: '[sets-to-keep]',
    doc: 'Deletes old snapshots, and the old log entries that no member needs.',
    options: ['timeoutNs', 'isDryRun'],
    run: withMarkFile(purge),
  },
  suspend: {
    group: 'Operate',
    doc: 'On the leader: stops appending to the log.',
    options: ['timeoutNs'],
    run: toggleCommand({ action: 'SUSPEND' }),
  },
  resume: {
    group: 'Operate',
    doc: 'On the leader: resumes appending to the log.',
    options: ['timeoutNs'],
    run: toggleCommand({ action: 'RESUME', during: 'SUSPENDED' }),
  },
  shutdown: {
    group: 'Operate',
    doc: 'On the leader: all members take a snapshot and stop. It fails if the leader stores no snapshot.',
    options: ['timeoutNs'],
    run: toggleCommand({ action: 'SHUTDOWN' }),
  },
  abort: {
    group: 'Operate',
    doc: 'On the leader: all members stop without a snapshot.',
    options: ['timeoutNs'],
    run: toggleCommand({ action: 'ABORT' }),
  },
  'add-member': {
    group: 'Change the membership',
    usage: '<address> [standby]',
    doc: 'Adds a member. The member becomes a voter once it has caught up, unless it is added as a standby.',
    options: ['timeoutNs'],
    run: withMarkFile(addMember),
  },
  'promote-member': {
    group: 'Change the membership',
    usage: '<id-or-address>',
    doc: 'Promotes a standby to a voter.',
    options: ['timeoutNs'],
    run: withMarkFile(changeMembers('promote')),
  },
  'move-member': {
    group: 'Change the membership',
    usage: '<id-or-address> <new-address>',
    doc: "Changes a member's address.",
    options: ['timeoutNs'],
    run: withMarkFile(changeMembers('move')),
  },
  'remove-member': {
    group: 'Change the membership',
    usage: '<id-or-address>',
    doc: 'Removes a member, which then stops.',
    options: ['timeoutNs'],
    run: withMarkFile(changeMembers('remove')),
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
    doc: 'Verifies all restore points, or the one given by --point. With service modules, it also replays the newest restore point in a temporary node.',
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
    doc: 'Prints or sets the time at which a ClusterBackup next checks for new snapshots.',
    options: ['timeoutNs'],
    run: withMarkFile(backupQuery),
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
    doc: 'On the leader: only standby nodes take a snapshot.',
    options: ['timeoutNs'],
    run: toggleCommand({ action: 'STANDBY_SNAPSHOT' }),
  },
  'replicate-standby-snapshot': {
    group: 'Back up and restore',
    doc: 'Makes the member copy the newest standby snapshot.',
    options: ['timeoutNs'],
    run: toggleCommand({ action: 'REPLICATE_STANDBY_SNAPSHOT' }),
  },
  'recording-log': {
    group: 'Inspect the log and the snapshots',
    doc: 'Prints all leadership terms and snapshots.',
    run: printRecordingLog,
  },
  'recovery-plan': {
    group: 'Inspect the log and the snapshots',
    usage: '<service-count>',
    doc: 'Prints the newest snapshots and the log after them.',
    run: printRecoveryPlan,
  },
  'describe-latest-cm-snapshot': {
    group: 'Inspect the log and the snapshots',
    doc: 'Prints the newest snapshot of the consensus module.',
    run: describeSnapshot,
  },
  'force-new-cluster': {
    group: 'Repair',
    doc: 'After the loss of a majority: makes this stopped member the only member of a new cluster. It can lose acknowledged writes.',
    options: ['timeoutNs', 'archiveDirectoryName', 'isDryRun'],
    run: withMarkFile(forceNewCluster),
  },
  salvage: {
    group: 'Repair',
    doc: 'If no other member can repair a corrupt log or snapshot: retains the intact data, and reports what is lost.',
    options: ['archiveDirectoryName', 'isDryRun'],
    run: salvage,
  },
  reconfigure: {
    group: 'Repair',
    doc: 'Run on each member: shuts the cluster down, and prepares a new log with a new term length or MTU.',
    options: ['timeoutNs'],
    run: withMarkFile(reconfigure),
  },
  'validate-recording-log': {
    group: 'Repair',
    doc: 'Invalidates snapshots whose recordings are missing.',
    options: ['timeoutNs'],
    run: toggleCommand({ action: 'VALIDATE_RECORDING_LOG' }),
  },
  'invalidate-latest-snapshot': {
    group: 'Repair',
    doc: 'Makes the member load the previous snapshot when it next starts.',
    run: invalidateLatestSnapshot,
  },
  'sort-recording-log': {
    group: 'Repair',
    doc: 'Rewrites the recording log in sorted order.',
    run: sortRecordingLog,
  },
  'seed-recording-log-from-snapshot': {
    group: 'Repair',
    doc: 'Drops the log, and retains only the newest snapshot.',
    run: seedRecordingLog,
  },
};

/** Wraps a command that needs the mark file of a member, which may still be starting. */
export function withMarkFile(run: CommandRow['run']): CommandRow['run'] {
  return async (context, args) =>
    (await awaitMarkFile(context)) ? run(context, args) : fail(context, NO_MARK_FILE_MESSAGE);
}

function toggleCommand(row: ToggleRequest): CommandRow['run'] {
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
