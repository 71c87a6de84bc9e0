// SPDX-License-Identifier: Apache-2.0
/** Decides how to handle another member's configuration. See docs/internals/consensus.md#membership-changes. */
import { type MemberConfiguration, mergeAddresses } from './addresses.ts';
import { supersedes, votersOf } from './configuration.ts';

export interface LocalConfiguration {
  readonly memberId: number;
  readonly configuration: MemberConfiguration;
  /** The latest term in which this member has committed an entry, or -1. */
  readonly committedTermId: number;
  /** Whether this member is running at these endpoints. */
  isAt(endpoints: string): boolean;
}

export interface ReceivedConfiguration {
  readonly senderId: number;
  readonly configuration: MemberConfiguration;
  readonly isCommitted: boolean;
  /** Whether the configuration is known to belong to this cluster. If not, only the sender's address is used. */
  readonly isVerified: boolean;
}

export interface ConfigurationDecision {
  /**
   * What the member does:
   *
   * - `keep`: it keeps its own configuration, and stores the newly discovered addresses.
   * - `adopt`: it adopts the sender's configuration.
   * - `fork`: it adopts the sender's configuration, and needs a repair, because its disk has reverted to an older
   *   state.
   * - `removed`, `moved`: it shuts down.
   */
  readonly action: 'keep' | 'adopt' | 'fork' | 'removed' | 'moved';
  readonly configuration: MemberConfiguration;
}

export function chooseConfiguration(local: LocalConfiguration, received: ReceivedConfiguration): ConfigurationDecision {
  const action = received.isVerified ? compareMembershipChanges(local, received) : 'keep';
  const isSameChange = received.configuration.changeTermId === local.configuration.changeTermId;
  const members = received.configuration.members.filter(
    ({ id }) => received.isVerified || (isSameChange && id === received.senderId),
  );
  const configuration =
    action === 'keep'
      ? mergeAddresses(local.configuration, { ...received.configuration, members }, received.senderId)
      : mergeAddresses(received.configuration, local.configuration, local.memberId);
  const localMemberEntry = configuration.members.find(({ id }) => id === local.memberId);
  if (localMemberEntry !== undefined && local.isAt(localMemberEntry.endpoints)) {
    return { action, configuration };
  }
  // The configuration removes or moves this member. Ignore the configuration if it comes from an uncommitted membership
  // change, which the next leader may roll back. A plain address update can't be rolled back, so it takes effect
  // immediately.
  if (action === 'adopt' && !received.isCommitted) {
    return { action: 'keep', configuration: local.configuration };
  }
  return { action: localMemberEntry === undefined ? 'removed' : 'moved', configuration };
}

function compareMembershipChanges(
  local: LocalConfiguration,
  { configuration: received, isCommitted }: ReceivedConfiguration,
): 'keep' | 'adopt' | 'fork' {
  const { committedTermId, configuration, memberId } = local;
  const isReceivedChangeNewer = received.changeTermId > configuration.changeTermId;
  const isLocalChangeCommitted = configuration.changeTermId < committedTermId;
  // Member ids are never reused, so a sender with a lower `nextMemberId` is missing a committed membership change.
  if (isLocalChangeCommitted && received.nextMemberId < configuration.nextMemberId) {
    return 'keep';
  }
  // A sole voter makes every membership change itself. If it receives a newer one, its disk must have reverted to an
  // older state. Its term ids may still be higher, because it has won elections alone since then.
  if (isLocalChangeCommitted && isReceivedChangeNewer && votersOf(configuration, memberId).otherIds.length === 0) {
    return 'fork';
  }
  // This member committed an entry in a term after the sender's membership change, so it normally keeps its own
  // configuration. But if the sender's change is newer and committed, this member's disk must have reverted to an older
  // state and lost that change.
  if (isLocalChangeCommitted && received.changeTermId < committedTermId) {
    return isReceivedChangeNewer && isCommitted ? 'fork' : 'keep';
  }
  return supersedes(received, configuration) ? 'adopt' : 'keep';
}
