// SPDX-License-Identifier: Apache-2.0
/**
 * The reasons why a member refuses to start, and what the operator can do about each. In the randomised tests, a
 * simulated operator finds these fixes in the error messages and applies them. So each fix must work for every
 * rejection that offers it. See docs/internals/recovery.md#the-start and docs/internals/testing.md#testing-advice.
 */
import { ConfigurationError } from '@aeron/core';

export const FIXES = {
  JOIN: 'To bring it into the running cluster, start it with empty directories and join (aeron.cluster.join); if that cluster does not list its address, first run on a member: cluster-tool CLUSTER_DIR add-member ADDRESS',
  RESTORE:
    'To go back to a backup, stop all members, and restore the same backup into empty directories on each: cluster-tool BACKUP_DIR restore CLUSTER_DIR ARCHIVE_DIR',
  RESTORE_AGAIN:
    'To finish the restore, delete this cluster directory and its archive directory, which have only what it has left, and run the same command again',
  LIST_MEMBERS:
    'For other members or addresses, restore again on each, and name all members: cluster-tool BACKUP_DIR restore CLUSTER_DIR ARCHIVE_DIR ADDRESSES',
  FORCE:
    'To go on from the data of one member or standby, stop all members, and run on that one: cluster-tool CLUSTER_DIR force-new-cluster',
  SALVAGE:
    'To go on with the intact part of the data of this member, stop all members, and run salvage, which with --dry-run only says what it would give up',
  BOOTSTRAP: 'For a new cluster without data, stop all members, empty their directories, and give all the same peers',
  OWN_DIRECTORIES: 'Give this member its own directories, or empty ones, which it fills from the other members',
  OWN_ARCHIVE:
    'If the archive directory of this member is not mounted or was exchanged, stop the member, and put it back',
  OWN_ADDRESS: 'To keep its data, start it at the address that the cluster lists',
  UNSET_JOIN: 'To go on alone, unset join (aeron.cluster.join)',
  UPDATE_JOIN: 'If that is its cluster, name the present members in join (aeron.cluster.join)',
  LIST_INITIAL_MEMBERS: 'To go on with the others, name all of them in peers (aeron.cluster.members)',
  LIST_NEW_ADDRESSES: 'If all members have new addresses, name these in peers (aeron.cluster.members) of each member',
} as const;

export type Fix = keyof typeof FIXES;

export const REJECTIONS = {
  REMOVED: { problem: 'the directory belongs to a member that was removed', fixes: ['JOIN'] },
  IS_BACKUP: { problem: 'the directory is a backup, on which no member may run', fixes: ['RESTORE'] },
  RESTORE_INCOMPLETE: {
    problem: 'the restore into this directory was interrupted',
    fixes: ['RESTORE_AGAIN', 'RESTORE', 'JOIN'],
  },
  NOT_IN_BACKUP: {
    problem: 'the directory was restored for other members or addresses than the settings name',
    fixes: ['LIST_MEMBERS', 'JOIN'],
  },
  OTHER_OWNER: { problem: 'the directory belongs to another member', fixes: ['OWN_DIRECTORIES'] },
  NOT_IN_DIRECTORY: {
    problem: 'no member of the cluster in this directory has the endpoints of this one',
    fixes: ['OWN_DIRECTORIES'],
  },
  FEWER_MEMBERS: {
    problem: 'aeron.cluster.members has fewer members than at the last start',
    fixes: ['LIST_INITIAL_MEMBERS', 'FORCE', 'BOOTSTRAP'],
  },
  OWN_CLUSTER: {
    problem: "this member has bootstrapped a cluster of its own, so it can't join another one without losing its data",
    fixes: ['UNSET_JOIN', 'JOIN'],
  },
  CLAIMED: {
    problem:
      'this member bootstraps no cluster, because one with other members or settings has called it, and so lists its address',
    fixes: ['JOIN', 'BOOTSTRAP'],
  },
  CLUSTER_RUNNING: {
    problem:
      'this member begins no new incarnation, because it has heard a member of another one, which may have newer data',
    fixes: ['JOIN', 'RESTORE', 'FORCE'],
  },
  NOT_LISTED: {
    problem: 'this directory is new, and the cluster does not list this address under the id that peers gives it',
    fixes: ['JOIN'],
  },
  MOVED: { problem: 'this member has another address in the cluster', fixes: ['OWN_ADDRESS', 'JOIN'] },
  NO_SOURCE: { problem: 'no other member can repair this one', fixes: ['SALVAGE', 'RESTORE'] },
  NO_LOG: {
    problem: "no other member can repair this one, whose archive directory is missing or can't be read",
    fixes: ['OWN_ARCHIVE', 'SALVAGE', 'RESTORE'],
  },
  OTHER_LOG: { problem: 'the archive directory belongs to another member', fixes: ['OWN_ARCHIVE', 'RESTORE'] },
} as const satisfies Record<string, { readonly problem: string; readonly fixes: readonly Fix[] }>;

export interface Rejection {
  readonly action: 'reject';
  readonly code: keyof typeof REJECTIONS;
  /** Pairs of the form `name=value`. */
  readonly details: string;
}

export function reject(code: Rejection['code'], details: string): Rejection {
  return { action: 'reject', code, details };
}

/** The description of a fix. The full command is appended if its only argument is the cluster directory. */
export function fixText(name: Fix, path: string): string {
  return name === 'SALVAGE' ? `${FIXES[name]}: cluster-tool ${path} salvage` : FIXES[name];
}

/** @param path of the cluster directory. */
export function startRejectionError({ code, details }: Rejection, path: string): ConfigurationError {
  const { problem, fixes } = REJECTIONS[code];
  const allDetails = `${details} path=${path} refusal=${code}`.trim();
  return new ConfigurationError([`${problem}: ${allDetails}`, ...fixes.map((name) => fixText(name, path))].join('. '));
}
