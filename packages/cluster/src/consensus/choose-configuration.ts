// SPDX-License-Identifier: Apache-2.0
/** Decides what a member does when it hears the configuration of another one. See ADR 204 and ADR 218. */
import { type MemberConfiguration, withMovesOf } from './addresses.ts';
import { replaces, votersOf } from './configuration.ts';

export interface Hearer {
  readonly memberId: number;
  readonly configuration: MemberConfiguration;
  /** The latest term of which the member has committed an entry, or -1. */
  readonly committedTermId: number;
  /** Whether the member runs at these endpoints. */
  isAt(endpoints: string): boolean;
}

export interface Heard {
  readonly senderId: number;
  readonly configuration: MemberConfiguration;
  readonly isCommitted: boolean;
  /** False if the sender may have its configuration from another cluster. Then it speaks only for its own address. */
  readonly isProven: boolean;
}

export interface Choice {
  /**
   * - `keep`: the member stays with its change, and stores the addresses that it has learnt.
   * - `adopt`: it takes the other change.
   * - `fork`: it takes the other change, and needs a repair, because its disk has gone back to before that change.
   * - `removed`, `moved`: it ends.
   */
  readonly action: 'keep' | 'adopt' | 'fork' | 'removed' | 'moved';
  readonly configuration: MemberConfiguration;
}

export function chooseConfiguration(own: Hearer, heard: Heard): Choice {
  const action = heard.isProven ? compareChanges(own, heard) : 'keep';
  const isSameChange = heard.configuration.changeTermId === own.configuration.changeTermId;
  const members = heard.configuration.members.filter(
    ({ id }) => heard.isProven || (isSameChange && id === heard.senderId),
  );
  const configuration =
    action === 'keep'
      ? withMovesOf(own.configuration, { ...heard.configuration, members }, heard.senderId)
      : withMovesOf(heard.configuration, own.configuration, own.memberId);
  const entry = configuration.members.find(({ id }) => id === own.memberId);
  if (entry !== undefined && own.isAt(entry.endpoints)) {
    return { action, configuration };
  }
  // Until the change is committed, the next leader may undo it. A move within the same change has happened already.
  if (action === 'adopt' && !heard.isCommitted) {
    return { action: 'keep', configuration: own.configuration };
  }
  return { action: entry === undefined ? 'removed' : 'moved', configuration };
}

function compareChanges(own: Hearer, { configuration: heard, isCommitted }: Heard): 'keep' | 'adopt' | 'fork' {
  const { committedTermId, configuration, memberId } = own;
  const isLater = heard.changeTermId > configuration.changeTermId;
  const isFinal = configuration.changeTermId < committedTermId;
  // Ids are never used again, so such a sender has forgotten a committed change.
  if (isFinal && heard.nextMemberId < configuration.nextMemberId) {
    return 'keep';
  }
  // The only voter makes each change itself. It also leads without anybody, so its terms since then are not those of
  // the cluster, whatever their numbers.
  if (isFinal && isLater && votersOf(configuration, memberId).otherIds.length === 0) {
    return 'fork';
  }
  // A commit makes the members of its term final. Only a disk that has gone back can contradict that.
  if (isFinal && heard.changeTermId < committedTermId) {
    return isLater && isCommitted ? 'fork' : 'keep';
  }
  return replaces(heard, configuration) ? 'adopt' : 'keep';
}
