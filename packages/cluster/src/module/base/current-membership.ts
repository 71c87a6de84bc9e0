// SPDX-License-Identifier: Apache-2.0
/**
 * The cluster membership that this member has stored. It is the only source of membership in the consensus module. A
 * service keeps a separate copy, in `service/membership.ts`.
 */

import { AeronError } from '@aeron/core';
import { withFields } from '@aeron/core/internal';
import { type ClusterMember, memberFromEndpoints } from '../../config/cluster-members.ts';
import { type MemberConfiguration, mergeAddresses, type StoredMembership } from '../../consensus/addresses.ts';
import { type Voters, votersOf } from '../../consensus/configuration.ts';
import type { MemberFiles } from '../../files/member-files.ts';

type MembershipStore = Pick<MemberFiles, 'change' | 'changeWithOneSync' | 'isStoring'>;

export class CurrentMembership {
  readonly memberId: number;
  configuration: MemberConfiguration;
  voters: Voters;
  /** All members, this one included. */
  members: readonly ClusterMember[];
  readonly #memberFiles: MembershipStore;
  #listeners: readonly (() => void)[] = [];

  constructor(memberFiles: MembershipStore, { configuration, memberId }: StoredMembership) {
    this.#memberFiles = memberFiles;
    this.memberId = memberId;
    this.configuration = configuration;
    this.voters = votersOf(configuration, memberId);
    this.members = configuration.members.map(memberFromEndpoints);
  }

  get others(): readonly ClusterMember[] {
    return this.members.filter(({ id }) => id !== this.memberId);
  }

  /** The members that can lead. Clients need to know only these. */
  get votingMembers(): readonly ClusterMember[] {
    return this.members.filter(({ id }) => this.voters.ids.includes(id));
  }

  /**
   * The ids of the members that count for a quorum during a repair: the other voters and this member. Even a standby
   * counts itself, because it may have been promoted, and may have voted, before it lost its disk.
   */
  get repairQuorumMemberIds(): readonly number[] {
    return [...this.voters.otherIds, this.memberId].sort((left, right) => left - right);
  }

  /** Returns the member with this id. @throws AeronError CLUSTER if that member was removed in the meantime. */
  get(memberId: number): ClusterMember {
    const member = this.members.find(({ id }) => id === memberId);
    if (member === undefined) {
      throw new AeronError('CLUSTER', withFields`not a member: memberId=${memberId}`);
    }
    return member;
  }

  /**
   * Adds a listener for changes of members, roles or addresses. Listeners are called in the order in which they were
   * added.
   *
   * @returns a function that removes the listener.
   */
  onChange(listener: () => void): () => void {
    this.#listeners = [...this.#listeners, listener];
    return () => {
      this.#listeners = this.#listeners.filter((each) => each !== listener);
    };
  }

  /**
   * Stores a configuration. If the current configuration has a newer address for a member, that address is kept; see
   * `mergeAddresses`.
   *
   * @param addTerm adds a term to the recording log in the same step. That step blocks for one sync.
   */
  store(next: MemberConfiguration, addTerm?: () => void): void {
    const old = this.configuration;
    const configuration = mergeAddresses(next, old, this.memberId);
    const configurationKey = ({ changeTermId, members }: MemberConfiguration): string =>
      JSON.stringify([changeTermId, members]);
    const hasChanged = configurationKey(configuration) !== configurationKey(old);
    if (hasChanged || configuration.termId !== old.termId || addTerm !== undefined) {
      // Use `changeWithOneSync`, which blocks for only one sync, when adding a term or when a background change must be
      // completed first.
      if (addTerm === undefined && !this.#memberFiles.isStoring) {
        this.#memberFiles.change({ configuration });
      } else {
        this.#memberFiles.changeWithOneSync({ configuration }, addTerm);
      }
      this.configuration = configuration;
    }
    if (hasChanged) {
      this.voters = votersOf(configuration, this.memberId);
      this.members = configuration.members.map(memberFromEndpoints);
      for (const listener of this.#listeners) {
        listener();
      }
    }
  }
}
