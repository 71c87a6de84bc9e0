// SPDX-License-Identifier: Apache-2.0
/**
 * The cluster configuration that each member stores, including the members' addresses. See
 * docs/internals/consensus.md#membership-changes.
 *
 * Addresses don't affect the quorum, so a member can change its address even when there is no leader. If two addresses
 * of a member conflict, the one with the higher `moveCount` wins.
 */
import { type ClusterMember, formatEndpoints, memberFromEndpoints } from '../config/cluster-members.ts';
import { type Configuration, type ConfiguredMember, initialConfiguration } from './configuration.ts';
import { NULL_VALUE } from './messages.ts';

export interface AddressedMember extends ConfiguredMember {
  /** The member's endpoints, in the format of `aeron.cluster.member.endpoints`. */
  readonly endpoints: string;
  readonly moveCount: number;
}

export type MemberConfiguration = Configuration<AddressedMember>;

/** A member's own id, and the configuration of its cluster. */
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
export function isInitialConfiguration({ changeTermId, members }: MemberConfiguration): boolean {
  return changeTermId === NULL_VALUE && members.every(({ moveCount }) => moveCount === 0);
}

export function findByEndpoint(members: readonly AddressedMember[], { consensusEndpoint }: ClusterMember) {
  return members.find((each) => memberFromEndpoints(each).consensusEndpoint === consensusEndpoint);
}

/**
 * Returns `base`, updated with the addresses that are newer in `other`. If two addresses have the same move count, a
 * tie-break makes all members choose the same address.
 *
 * A member moves either by starting at a new address, or because an operator asks the leader to move it. An operator's
 * move is part of a membership change, and must be dropped if that change is rolled back. So if the two configurations
 * come from different membership changes, only the address of `ownerId` is taken from `other`.
 *
 * @param ownerId the member that stored `other`.
 */
export function mergeAddresses(
  base: MemberConfiguration,
  other: MemberConfiguration,
  ownerId: number,
): MemberConfiguration {
  const mergeableMembers = other.members.filter(({ id }) => id === ownerId || other.changeTermId === base.changeTermId);
  const members = base.members.map((member) => {
    const { endpoints, moveCount } = mergeableMembers.find(({ id }) => id === member.id) ?? member;
    const isNewerAddress =
      moveCount === member.moveCount ? moveCount > 0 && endpoints > member.endpoints : moveCount > member.moveCount;
    return isNewerAddress ? { ...member, endpoints, moveCount } : member;
  });
  return { ...base, members };
}

/** Returns the configuration with `member` moved to its new endpoints. Nothing changes if it already has them. */
export function withNewAddress(configuration: MemberConfiguration, member: ClusterMember): MemberConfiguration {
  const endpoints = formatEndpoints(member);
  const members = configuration.members.map((each) =>
    each.id === member.id && each.endpoints !== endpoints
      ? { ...each, endpoints, moveCount: each.moveCount + 1 }
      : each,
  );
  return { ...configuration, members };
}
