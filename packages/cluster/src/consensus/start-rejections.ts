// SPDX-License-Identifier: Apache-2.0
/**
 * The reasons why a member refuses to start, and what the operator can do about each. In the randomised tests, a
 * simulated operator finds these fixes in the error messages and applies them. So each fix must work for every
 * rejection that offers it. See docs/internals/recovery.md#startup and docs/internals/testing.md#testing-advice.
 */
import { ConfigurationError } from '@aeron/core';

export const FIXES = {
  JOIN: 'To add this member to the running cluster, start it with empty directories and the join setting (aeron.cluster.join). If that cluster does not list the address of this member, first run on an existing member: cluster-tool CLUSTER_DIR add-member ADDRESS',
  RESTORE:
    'To roll back to a backup, stop all members, and restore the same backup into empty directories on each: cluster-tool BACKUP_DIR restore CLUSTER_DIR ARCHIVE_DIR',
  RESTORE_AGAIN:
    'To finish the restore, delete this cluster directory and its archive directory, which contain only the incomplete restore, and run the same command again',
  LIST_MEMBERS:
    'To use other members or addresses, restore again on each member, and pass the addresses of all members: cluster-tool BACKUP_DIR restore CLUSTER_DIR ARCHIVE_DIR ADDRESSES',
  FORCE:
    'To continue from the data of one member or standby, stop all members, and run on the chosen node: cluster-tool CLUSTER_DIR force-new-cluster',
  SALVAGE:
    "To continue with the intact part of this member's data, stop all members, and run salvage (--dry-run only reports what would be lost)",
  BOOTSTRAP:
    'For a new cluster without data, stop all members, empty their directories, and give them all the same member list',
  OWN_DIRECTORIES:
    'Give this member its own directories, or empty ones. With empty directories, it copies the data from the other members',
  OWN_ARCHIVE:
    "If this member's archive directory is not mounted or was swapped, stop the member, and put the original directory back",
  OWN_ADDRESS: "To keep this member's data, start it at the address that the cluster configuration lists for it",
  UNSET_JOIN: 'To continue as a separate cluster, unset the join setting (aeron.cluster.join)',
  UPDATE_JOIN:
    "If this member should join that cluster, list the cluster's current members in the join setting (aeron.cluster.join)",
  LIST_INITIAL_MEMBERS:
    'To continue with the other members, list all of them in the members setting (aeron.cluster.members)',
  LIST_NEW_ADDRESSES:
    'If all members have new addresses, list them in the members setting (aeron.cluster.members) on each member',
} as const;

export type Fix = keyof typeof FIXES;

export const REJECTIONS = {
  REMOVED: { problem: 'the directory belongs to a member that was removed from the cluster', fixes: ['JOIN'] },
  IS_BACKUP: { problem: 'the directory is a backup, and cannot be used to run a member', fixes: ['RESTORE'] },
  RESTORE_INCOMPLETE: {
    problem: 'the restore into this directory was interrupted',
    fixes: ['RESTORE_AGAIN', 'RESTORE', 'JOIN'],
  },
  NOT_IN_BACKUP: {
    problem: 'the directory was restored for members or addresses that differ from the configuration',
    fixes: ['LIST_MEMBERS', 'JOIN'],
  },
  OTHER_OWNER: { problem: 'the directory belongs to another member', fixes: ['OWN_DIRECTORIES'] },
  NOT_IN_DIRECTORY: {
    problem: "the member list stored in this directory does not contain this member's endpoints",
    fixes: ['OWN_DIRECTORIES'],
  },
  FEWER_MEMBERS: {
    problem: 'aeron.cluster.members has fewer members than at the last start',
    fixes: ['LIST_INITIAL_MEMBERS', 'FORCE', 'BOOTSTRAP'],
  },
  OWN_CLUSTER: {
    problem: 'this member bootstrapped its own cluster, so it cannot join another cluster without losing its data',
    fixes: ['UNSET_JOIN', 'JOIN'],
  },
  CLAIMED: {
    problem:
      "refusing to bootstrap: an existing cluster with a different configuration already lists this member's address",
    fixes: ['JOIN', 'BOOTSTRAP'],
  },
  CLUSTER_RUNNING: {
    problem:
      'refusing to start a new incarnation (cluster history): a member of another incarnation of the cluster is running, and may have newer data',
    fixes: ['JOIN', 'RESTORE', 'FORCE'],
  },
  NOT_LISTED: {
    problem:
      'this member has a new directory, and the cluster does not list this address under the configured member id',
    fixes: ['JOIN'],
  },
  MOVED: {
    problem: "this member's address differs from the one in the cluster configuration",
    fixes: ['OWN_ADDRESS', 'JOIN'],
  },
  NO_SOURCE: { problem: 'this member cannot be repaired from any other member', fixes: ['SALVAGE', 'RESTORE'] },
  NO_LOG: {
    problem: "this member's archive directory is missing or unreadable, and cannot be repaired from any other member",
    fixes: ['OWN_ARCHIVE', 'SALVAGE', 'RESTORE'],
  },
  OTHER_LOG: { problem: 'the archive directory belongs to another member', fixes: ['OWN_ARCHIVE', 'RESTORE'] },
} as const satisfies Record<string, { readonly problem: string; readonly fixes: readonly Fix[] }>;

export interface Rejection {
  readonly action: 'reject';
  readonly code: keyof typeof REJECTIONS;
  /** The values for the error message, as `name=value` pairs. */
  readonly details: string;
}

export function reject(code: Rejection['code'], details: string): Rejection {
  return { action: 'reject', code, details };
}

/** Returns the description of a fix. For SALVAGE, it appends the full command. */
export function fixText(name: Fix, path: string): string {
  return name === 'SALVAGE' ? `${FIXES[name]}: cluster-tool ${path} salvage` : FIXES[name];
}

/** Builds the error for a rejected start. @param path the cluster directory. */
export function startRejectionError({ code, details }: Rejection, path: string): ConfigurationError {
  const { problem, fixes } = REJECTIONS[code];
  const allDetails = `${details} path=${path} rejection=${code}`.trim();
  return new ConfigurationError([`${problem}: ${allDetails}`, ...fixes.map((name) => fixText(name, path))].join('. '));
}
