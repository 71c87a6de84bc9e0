// SPDX-License-Identifier: Apache-2.0
/**
 * The configuration as a member stores it, with the addresses of the members. See ADR 204 and ADR 205.
 *
 * No quorum depends on an address. So a move needs no leader: the address with the higher count of moves wins.
 */
import { type ClusterMember, formatEndpoints, memberWith } from '../config/cluster-members.ts';
import { type Configuration, type ConfiguredMember, initialConfiguration } from './configuration.ts';
import { NULL_VALUE } from './messages.ts';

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

export function initialMembersOf(members: readonly ClusterMember[]): MemberConfiguration {
  return initialConfiguration(
    members.map((member) => ({ id: member.id, role: 'voter', endpoints: formatEndpoints(member), moveCount: 0 })),
  );
}

/** Whether the cluster still has the members and the addresses with which it was bootstrapped. */
export function isFixed({ changeTermId, members }: MemberConfiguration): boolean {
  return changeTermId === NULL_VALUE && members.every(({ moveCount }) => moveCount === 0);
}

/** The member with this consensus endpoint. */
export function memberLike(members: readonly ListedMember[], { consensusEndpoint }: ClusterMember) {
  return members.find((each) => memberWith(each).consensusEndpoint === consensusEndpoint);
}

/**
 * `base`, with the later addresses that `other` has. Of two moves with the same count, all members choose the same.
 *
 * A move that was requested is part of a change, and must vanish if that change is undone. So between two changes, a
 * member speaks only for its own address.
 *
 * @param ownerId the member that has stored `other`.
 */
export function withMovesOf(
  base: MemberConfiguration,
  other: MemberConfiguration,
  ownerId: number,
): MemberConfiguration {
  const known = other.members.filter(({ id }) => id === ownerId || other.changeTermId === base.changeTermId);
  const members = base.members.map((member) => {
    const { endpoints, moveCount } = known.find(({ id }) => id === member.id) ?? member;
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
