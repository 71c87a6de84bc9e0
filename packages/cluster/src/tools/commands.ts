// SPDX-License-Identifier: Apache-2.0
/**
 * The commands of cluster-tool: one row each. Those that the reference has keep its output and exit codes.
 *
 * @source aeron-cluster/ClusterTool
 */

import { compare } from './compare.ts';
import { describe, describeSnapshot, printErrors } from './describe.ts';
import { forceNewCluster } from './force-new-cluster.ts';
import { inspect } from './inspect.ts';
import { withNode } from './live-node.ts';
import { awaitMark, noMarkText, readMark } from './mark-files.ts';
import { isLeader, listMembers, showMembers } from './members.ts';
import { addMember, backupQuery, changeMembers, purge, transferLeadership } from './operator-commands.ts';
import {
  invalidateLatestSnapshot,
  printRecordingLog,
  printRecoveryPlan,
  reconfigure,
  seedRecordingLog,
  sortRecordingLog,
} from './recording-log-commands.ts';
import { setServiceLimit } from './set-limit.ts';
import { restore, takeBackup } from './take-and-restore.ts';
import { applyToggle, type ToggleRow } from './toggles.ts';
import { type ClusterToolCall, FAILURE, fail, SUCCESS } from './tool-call.ts';
import { verifyBackup } from './verify-backup.ts';

const NOT_LEADER = 1;

export interface CommandRow {
  /** The arguments: `<required>` and `[optional]`. */
  readonly usage?: string;
  readonly doc: string;
  /** @returns the exit code. */
  readonly run: (call: ClusterToolCall, args: readonly string[]) => number | Promise<number>;
}

export const COMMANDS: Readonly<Record<string, CommandRow>> = {
  describe: { doc: 'Prints the mark files of the member and its services.', run: describe },
  pid: { doc: 'Prints the process id of the member or backup.', run: printPid },
  errors: { doc: 'Prints the error logs of member, media driver and services.', run: printErrors },
  members: {
    doc: 'Prints the role and the address of each member, whether it is reachable, and how far it is behind.',
    run: withMark(showMembers),
  },
  'list-members': {
    doc: 'Prints the leader and all members, in the format of the reference.',
    run: withMark(listMembers),
  },
  'add-member': {
    usage: '<address> [standby]',
    doc: 'Adds a member. It votes when it has caught up, unless it is a standby.',
    run: withMark(addMember),
  },
  'promote-member': {
    usage: '<id-or-address>',
    doc: 'Lets a standby vote.',
    run: withMark(changeMembers('promote')),
  },
  'move-member': {
    usage: '<id-or-address> <new-address>',
    doc: 'Gives a member another address.',
    run: withMark(changeMembers('move')),
  },
  'remove-member': {
    usage: '<id-or-address>',
    doc: 'Removes a member, which then ends.',
    run: withMark(changeMembers('remove')),
  },
  'force-new-cluster': {
    doc: 'After the loss of a majority: makes this stopped member the only one of a new cluster. It can lose answered calls.',
    run: withMark(forceNewCluster),
  },
  'is-leader': {
    doc: 'Exits with 0 if the member leads, otherwise with 1.',
    run: withMark(async (call) => ((await withNode(call, isLeader)) ? SUCCESS : NOT_LEADER)),
  },
  snapshot: {
    doc: 'On the leader: all members take a snapshot.',
    run: toggle({ action: 'SNAPSHOT', isAwaited: true }),
  },
  suspend: { doc: 'On the leader: stops appending to the log.', run: toggle({ action: 'SUSPEND', isAwaited: false }) },
  resume: {
    doc: 'On the leader: goes on after suspend.',
    run: toggle({ action: 'RESUME', during: 'SUSPENDED', isAwaited: true }),
  },
  shutdown: {
    doc: 'On the leader: all members take a snapshot and stop.',
    run: toggle({ action: 'SHUTDOWN', isAwaited: false }),
  },
  abort: {
    doc: 'On the leader: all members stop without a snapshot.',
    run: toggle({ action: 'ABORT', isAwaited: false }),
  },
  'transfer-leadership': {
    usage: '[member-id]',
    doc: 'On the leader: transfers leadership to another member.',
    run: withMark(transferLeadership),
  },
  'set-limit': {
    usage: '<name> <size-or-default>',
    doc: 'Changes a memory limit of a typed service on all members, such as: set-limit tableMemoryLength 2g.',
    run: withMark(setServiceLimit),
  },
  purge: {
    usage: '[sets-to-keep]',
    doc: 'Deletes old snapshots, and the log that no member needs.',
    run: withMark(purge),
  },
  'standby-snapshot': {
    doc: 'On the leader: only standby nodes take a snapshot.',
    run: toggle({ action: 'STANDBY_SNAPSHOT', isAwaited: true }),
  },
  'replicate-standby-snapshot': {
    doc: 'Makes the member copy the newest snapshot of a standby.',
    run: toggle({ action: 'REPLICATE_STANDBY_SNAPSHOT', isAwaited: false }),
  },
  'recording-log': { doc: 'Prints all leadership terms and snapshots.', run: printRecordingLog },
  'recovery-plan': {
    usage: '<service-count>',
    doc: 'Prints the newest snapshots and the log after them.',
    run: printRecoveryPlan,
  },
  'describe-latest-cm-snapshot': { doc: 'Prints the newest snapshot of the consensus module.', run: describeSnapshot },
  'validate-recording-log': {
    doc: 'Invalidates snapshots whose recordings are gone.',
    run: toggle({ action: 'VALIDATE_RECORDING_LOG', isAwaited: true }),
  },
  'invalidate-latest-snapshot': {
    doc: 'Makes the next start use the snapshot before the newest.',
    run: invalidateLatestSnapshot,
  },
  'sort-recording-log': { doc: 'Rewrites the recording log in the order of use.', run: sortRecordingLog },
  'seed-recording-log-from-snapshot': {
    doc: 'Drops the log, and keeps only the newest snapshot.',
    run: seedRecordingLog,
  },
  reconfigure: {
    doc: 'On each member: shuts the cluster down, and prepares a new log with another term length or MTU.',
    run: withMark(reconfigure),
  },
  backup: {
    usage: '<consensus-endpoints>',
    doc: 'Copies the snapshot and log of a cluster into the directory.',
    run: takeBackup,
  },
  'verify-backup': {
    usage: '[service...]',
    doc: 'Lets the services load and replay a backup in a scratch node.',
    run: verifyBackup,
  },
  restore: {
    usage: '<new-cluster-dir> <new-archive-dir> [address...]',
    doc: 'Makes the directories of a member from a backup. With addresses, the cluster goes on with those members.',
    run: restore,
  },
  inspect: {
    usage: '<service> [calls | tables] [name...]',
    doc: 'Prints the past calls or the tables of a typed service, from the files of a member or a backup.',
    run: inspect,
  },
  compare: {
    usage: '<new-service> [deployed-service]',
    doc: 'Replays the history of a typed service with new code, and names the first difference.',
    run: compare,
  },
  'backup-query': {
    usage: '[delay]',
    doc: 'Prints or sets when a backup next asks for snapshots.',
    run: withMark(backupQuery),
  },
};

/** One line for each command. */
export function commandHelp(): string {
  return Object.entries(COMMANDS)
    .map(([name, { usage, doc }]) => `  ${usage === undefined ? name : `${name} ${usage}`}: ${doc}`)
    .join('\n');
}

function withMark(run: CommandRow['run']): CommandRow['run'] {
  return async (call, args) => ((await awaitMark(call)) ? run(call, args) : fail(call, noMarkText(call)));
}

function toggle(row: ToggleRow): CommandRow['run'] {
  return withMark((call) => applyToggle(call, row));
}

/** Prints nothing else, because scripts pass the output to `kill`. */
async function printPid(call: ClusterToolCall): Promise<number> {
  if (!(await awaitMark(call))) {
    return FAILURE;
  }
  call.print(String(readMark(call).header.pid));
  return SUCCESS;
}
