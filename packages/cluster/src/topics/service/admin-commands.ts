// SPDX-License-Identifier: Apache-2.0
/** The commands by which an operator gives rights, takes them back, and removes what a caller holds. See ADR 254. */

import { EVERY_CALLER, type Grant, POOLS, TOPIC_RIGHTS } from '@aeron/services/internal';
import { reject } from '../../machine/budgets.ts';
import { matchesPattern } from '../store/grants.ts';
import type { Topic } from '../store/topic.ts';
import type { Topics } from '../store/topics.ts';
import type { CommandHandlers } from './command-handler.ts';

/** Each topic has files, so one entry of the log deletes only so many. */
const DELETED_TOPICS_PER_COMMAND = 200;

export const ADMIN_COMMANDS: CommandHandlers<`aeron.${'grant' | 'revoke' | 'removeCaller'}`> = {
  'aeron.grant'({ topics: { grants }, requireRoom }, grant) {
    const earlier = grants.rightsOf(grant.caller, grant.topics);
    if (grant.rights.length === 0) {
      reject('INVALID_INPUT', `a grant needs at least one right: known=${TOPIC_RIGHTS}`);
    }
    if (earlier.length === 0) {
      requireRoom('grants', { identity: undefined, used: grants.count, limit: POOLS.grants.limit });
    }
    const rights = TOPIC_RIGHTS.filter((right) => earlier.includes(right) || grant.rights.includes(right));
    return () => grants.set({ ...grant, rights });
  },

  'aeron.revoke'({ topics }, grant) {
    const earlier = topics.grants.rightsOf(grant.caller, grant.topics);
    const rights = earlier.filter((right) => !grant.rights.includes(right));
    // An operator who has mistyped a name must not believe that a right has gone.
    if (rights.length === earlier.length) {
      const facts = `caller=${grant.caller} rights=${grant.rights} topics=${grant.topics}`;
      reject('INVALID_INPUT', `there is no such grant: ${facts}. Name it as aeron-topics grants shows it`);
    }
    return () => {
      topics.grants.set({ ...grant, rights });
      topics.onRightsChange();
    };
  },

  'aeron.removeCaller'({ guard, state, topics, moment: { nowMs } }, { caller, heir, isForced }) {
    if (caller === guard.caller || caller === heir || caller === EVERY_CALLER || heir === EVERY_CALLER) {
      const rule = 'the caller to remove must be one key, and differ from your own and from the heir';
      reject('INVALID_INPUT', `${rule}: caller=${caller} heir=${heir} ownName=${guard.caller}`);
    }
    const all = [...topics.all.values()];
    const owned = all.filter(({ owner }) => owner === caller);
    const readGrants = topics.grants.all().filter(({ rights }) => rights.includes('read'));
    const used = heir === null && !isForced ? owned.find((topic) => isUsedByOthers(topic, readGrants)) : undefined;
    if (used !== undefined) {
      const advice = 'Name an heir, who gets its topics and consumers, or use force to delete them';
      reject(
        'INVALID_INPUT',
        `other callers may use a topic of this caller: topic=${used.name} caller=${caller}. ${advice}`,
      );
    }
    return () => {
      const consumerCount = topics.holdings.consumerNames.amountOf(caller);
      const grantCount = takeRights(topics, caller);
      const removed = heir === null ? owned.slice(0, DELETED_TOPICS_PER_COMMAND) : owned;
      if (heir === null) {
        deleteHoldings(topics, caller, removed, nowMs);
      } else {
        all.forEach((topic) => void topics.passOn(topic, caller, heir));
      }
      topics.holdings.forgetDeleted(({ owner }) => owner === caller);
      state.keys.delete({ owner: caller });
      state.callers.forget(caller);
      const topicCount = removed.filter(({ kind }) => kind === 'messages').length;
      return { topicCount, consumerCount, grantCount, hasMore: removed.length < owned.length };
    };
  },
};

/** A reader leaves no trace, so the right to read counts as a use. What a member has created is for everybody. */
function isUsedByOthers(topic: Topic, readGrants: readonly Grant[]): boolean {
  const isOther = (caller: string): boolean => caller !== topic.owner;
  const consumers = Array.from(topic.consumers.values(), ({ owner }) => owner);
  if (topic.kind === 'deadLetters') {
    return consumers.some(isOther);
  }
  const letters = Array.from(topic.deadLetters.values(), ({ owner }) => owner);
  const granted = readGrants.filter(({ topics }) => matchesPattern(topics, topic.name)).map(({ caller }) => caller);
  const readers = [...(topic.settings.access.read ?? []), ...granted];
  return topic.isOwnerMember || topic.hasOtherPublishers || [...consumers, ...letters, ...readers].some(isOther);
}

/** A later key with the same name must inherit nothing. @returns the number of grants that it has deleted. */
function takeRights(topics: Topics, caller: string): number {
  const grants = topics.grants.of(caller);
  for (const grant of grants) {
    topics.grants.set({ ...grant, rights: [] });
  }
  for (const topic of topics.all.values()) {
    const lists = Object.entries(topic.settings.access).map(([action, names]) => [
      action,
      names?.filter((name) => name !== caller),
    ]);
    topic.settings = { ...topic.settings, access: Object.fromEntries(lists) };
  }
  topics.onRightsChange();
  return grants.length;
}

function deleteHoldings(topics: Topics, caller: string, owned: readonly Topic[], nowMs: number): void {
  for (const topic of topics.all.values()) {
    for (const consumer of topic.consumers.values()) {
      if (consumer.owner === caller) {
        topics.dropConsumer(topic, consumer, nowMs);
      }
    }
  }
  for (const topic of owned) {
    // Dead letters have already gone if their topic was earlier in the list.
    if (topics.all.has(topic.name)) {
      topics.delete(topic, nowMs);
    }
  }
}
