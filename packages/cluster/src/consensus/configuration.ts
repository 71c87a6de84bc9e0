// SPDX-License-Identifier: Apache-2.0
/**
 * The members of a cluster, and which of them vote. See docs/internals/consensus.md#membership-changes.
 *
 * Each member keeps one configuration, and replaces it with any newer one that it receives. Members take part in each
 * other's elections and logs only while their configurations come from the same membership change.
 */
import { NULL_VALUE } from './messages.ts';
import { quorumSize } from './quorum.ts';

/** The roles of members. The index of a role is its code on the wire. */
export const MEMBER_ROLES: readonly MemberRole[] = ['voter', 'learner', 'standby'];

/** Only a `voter` votes and leads. A `learner` is promoted automatically once it has caught up; a `standby` is not. */
export type MemberRole = 'voter' | 'learner' | 'standby';

export interface ConfiguredMember {
  readonly id: number;
  readonly role: MemberRole;
}

/** The members of a cluster. Entries may have extra fields, such as addresses, which the consensus rules ignore. */
export interface Configuration<Entry extends ConfiguredMember = ConfiguredMember> {
  /** The latest term whose leader is known to have used this configuration. */
  readonly termId: number;
  /**
   * Identifies the membership change that created this configuration, by the leadership term that the change ended. It
   * is -1 for the initial members. Configurations with the same `changeTermId` have the same member ids and roles.
   */
  readonly changeTermId: number;
  /** The id for the next new member. All lower ids have been used. */
  readonly nextMemberId: number;
  /** Sorted by id. */
  readonly members: readonly Entry[];
}

export function initialConfiguration<Entry extends ConfiguredMember>(members: readonly Entry[]): Configuration<Entry> {
  const nextMemberId = Math.max(...members.map(({ id }) => id)) + 1;
  return { termId: NULL_VALUE, changeTermId: NULL_VALUE, nextMemberId, members };
}

/** Whether `other` supersedes `current`. The later term wins, so a new leader can roll back a membership change. */
export function supersedes(other: Configuration, current: Configuration): boolean {
  return (
    other.changeTermId !== current.changeTermId &&
    (other.termId - current.termId || other.changeTermId - current.changeTermId) > 0
  );
}

/** The members that count for a quorum, as one member sees them. All code that needs a majority gets it from here. */
export interface Voters {
  readonly ids: readonly number[];
  readonly otherIds: readonly number[];
  readonly includesSelf: boolean;
  readonly quorum: number;
}

export function votersOf({ members }: Pick<Configuration, 'members'>, memberId: number): Voters {
  const ids = members.filter(({ role }) => role === 'voter').map(({ id }) => id);
  const otherIds = ids.filter((id) => id !== memberId);
  return { ids, otherIds, includesSelf: otherIds.length < ids.length, quorum: quorumSize(ids.length) };
}
