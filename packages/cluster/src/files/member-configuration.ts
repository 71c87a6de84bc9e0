// SPDX-License-Identifier: Apache-2.0
/**
 * The configuration as a member stores it, with the addresses of the members. See ADR 204 and ADR 205.
 *
 * No quorum depends on an address. So a move needs no leader: the address with the higher count of moves wins.
 */
import { ConfigurationError } from '@aeron/core';
import { type Files, replaceFile } from '@aeron/core/internal';
import { type ClusterMember, formatEndpoints, memberWith } from '../config/cluster-members.ts';
import { type Configuration, type ConfiguredMember, foundingConfiguration } from '../consensus/configuration.ts';
import { NULL_VALUE } from '../consensus/messages.ts';
import { NO_HISTORY } from '../consensus/plan-rejoin.ts';

export interface ListedMember extends ConfiguredMember {
  /** As in `aeron.cluster.member.endpoints`. */
  readonly endpoints: string;
  readonly moveCount: number;
}

export type MemberConfiguration = Configuration<ListedMember>;

/** Who a member is, and who the others are. */
export interface StoredMembership {
  readonly memberId: number;
  readonly configuration: MemberConfiguration;
}

interface MemberSettings {
  readonly clusterDirectoryName: string;
  readonly join: readonly string[];
  readonly member: ClusterMember;
  readonly members: readonly ClusterMember[];
}

interface FoundRecord {
  readonly memberId?: number | undefined;
  readonly configuration?: MemberConfiguration | undefined;
  readonly historyId?: number | undefined;
  readonly isRestored?: boolean | undefined;
}

export function foundersOf(members: readonly ClusterMember[]): MemberConfiguration {
  return foundingConfiguration(
    members.map((member) => ({ id: member.id, role: 'voter', endpoints: formatEndpoints(member), moveCount: 0 })),
  );
}

/** Whether the cluster still has the members and the addresses with which it was founded. */
export function isFixed({ changeTermId, members }: MemberConfiguration): boolean {
  return changeTermId === NULL_VALUE && members.every(({ moveCount }) => moveCount === 0);
}

/** The member with this consensus endpoint. */
export function memberLike(members: readonly ListedMember[], { consensusEndpoint }: ClusterMember) {
  return members.find((each) => memberWith(each).consensusEndpoint === consensusEndpoint);
}

/** `base`, with the later addresses that `other` has. Of two moves with the same count, all members choose the same. */
export function withMovesOf(base: MemberConfiguration, other: MemberConfiguration): MemberConfiguration {
  const members = base.members.map((member) => {
    const { endpoints, moveCount } = other.members.find(({ id }) => id === member.id) ?? member;
    const isLater =
      moveCount === member.moveCount ? moveCount > 0 && endpoints > member.endpoints : moveCount > member.moveCount;
    return isLater ? { ...member, endpoints, moveCount } : member;
  });
  return { ...base, members };
}

/** The configuration after a member has moved to these endpoints, unless it has them already. */
export function withMove(configuration: MemberConfiguration, member: ClusterMember): MemberConfiguration {
  const endpoints = formatEndpoints(member);
  const members = configuration.members.map((each) =>
    each.id === member.id && each.endpoints !== endpoints
      ? { ...each, endpoints, moveCount: each.moveCount + 1 }
      : each,
  );
  return { ...configuration, members };
}

/**
 * Decides as which member a directory starts. The settings count until it belongs to a cluster, and beside members of
 * the reference. After that they give only the address of this member, and those of founders that have never moved.
 *
 * @returns undefined if the member must ask a cluster.
 * @throws ConfigurationError if the directory does not fit the settings.
 */
export function planMembership(settings: MemberSettings, record: FoundRecord): StoredMembership | undefined {
  const { clusterDirectoryName: path, join, member } = settings;
  const { configuration: stored, historyId = NO_HISTORY } = record;
  const founders = foundersOf(settings.members);
  const isUnchanged = stored?.changeTermId === NULL_VALUE;
  if (stored === undefined || (isUnchanged && (historyId === NO_HISTORY || record.memberId === undefined))) {
    if (join.length > 0) {
      checkNotRestored(path, record);
      return undefined;
    }
    checkOwner(path, record.memberId, member.id);
    checkNotFewer(path, stored, founders);
    return { memberId: member.id, configuration: { ...founders, termId: stored?.termId ?? NULL_VALUE } };
  }
  if (isUnchanged && stored.members.length === 1 && join.length > 0 && !join.includes(member.ingressEndpoint)) {
    const advice = 'To join, give it empty directories, which loses its data. To go on alone, unset aeron.cluster.join';
    throw new ConfigurationError(
      `this member has founded a cluster of its own, so it can't join another one: join=${join} path=${path}. ${advice}`,
    );
  }
  const idsOf = ({ members }: MemberConfiguration): string => members.map(({ id }) => id).join();
  const namesFounders = isUnchanged && join.length === 0 && idsOf(stored) === idsOf(founders);
  const members = stored.members.map((each, index) =>
    namesFounders && each.moveCount === 0 && each.id !== member.id ? (founders.members[index] ?? each) : each,
  );
  const expectedId = namesFounders ? member.id : memberLike(members, member)?.id;
  const memberId = record.memberId ?? expectedId;
  if (memberId === undefined) {
    const facts = `endpoints=${formatEndpoints(member)} path=${path}`;
    throw new ConfigurationError(`no member of the cluster in this directory has these endpoints: ${facts}`);
  }
  checkOwner(path, memberId, expectedId ?? memberId);
  return { memberId, configuration: withMove({ ...stored, members }, { ...member, id: memberId }) };
}

/** Two members with the same disk would count its votes and entries twice, and those of the other disk not at all. */
export function checkOwner(path: string, foundMemberId: number | undefined, memberId: number): void {
  if (foundMemberId !== undefined && foundMemberId !== memberId) {
    const facts = `foundMemberId=${foundMemberId} memberId=${memberId} path=${path}`;
    const advice = 'Give this member its own directories, or empty ones, which it fills from the other members';
    throw new ConfigurationError(`the directory belongs to another member: ${facts}. ${advice}`);
  }
}

/** Fewer members would have a quorum of their own, and begin a second history. */
function checkNotFewer(path: string, stored: MemberConfiguration | undefined, { members }: MemberConfiguration): void {
  if (stored !== undefined && members.length < stored.members.length) {
    const facts = `memberCount=${members.length} lastMemberCount=${stored.members.length} path=${path}`;
    const advice =
      'If the other members are gone for good, delete member-state-*.dat; this member may lack confirmed entries';
    throw new ConfigurationError(`aeron.cluster.members has fewer members than at the last start: ${facts}. ${advice}`);
  }
}

function checkNotRestored(path: string, { isRestored }: FoundRecord): void {
  if (isRestored === true) {
    const advice = 'Start it without aeron.cluster.join, or give it empty directories';
    throw new ConfigurationError(
      `a restored member begins a new cluster, so it can't join one: path=${path}. ${advice}`,
    );
  }
}

// `removed.txt` says that the cluster has committed the removal of the member in this directory. It keeps the member from
// starting, and tells a supervisor that it may delete the data. An exit status can't, because a shutdown is a clean end too.

const NAME = 'removed.txt';

export function noteRemoval(files: Files, directory: string, reason: string): void {
  replaceFile(files, `${directory}/${NAME}`, Buffer.from(`${reason}\n`));
}

/** Its old state could repair a member that has lost its disk, and the two would be a second cluster. */
export function checkNotRemoved(files: Files, directory: string): void {
  const path = `${directory}/${NAME}`;
  if (files.kind(path) !== 'none') {
    const reason = Buffer.from(files.read(path)).toString().trim();
    throw new ConfigurationError(`the directory belongs to a removed member: path=${path}. It says: ${reason}`);
  }
}

/** Call it before the directory belongs to a cluster again. */
export function forgetRemoval(files: Files, directory: string): void {
  if (files.kind(`${directory}/${NAME}`) !== 'none') {
    files.deleteFile(`${directory}/${NAME}`);
    files.syncDirectory(directory);
  }
}
