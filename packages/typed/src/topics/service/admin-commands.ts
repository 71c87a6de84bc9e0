// SPDX-License-Identifier: Apache-2.0
/**
 * Administrative commands: permissions, caller removal (docs/internals/typed-services.md#permissions-and-quotas),
 * and the loss of messages (docs/internals/typed-services.md#topics).
 */

import { EVERY_CALLER, RESOURCES, TOPIC_PERMISSIONS } from '@aeron/service-protocol/internal';
import { reject } from '../../machine/budgets.ts';
import { Grants } from '../store/grants.ts';
import { rootOf, type Topic } from '../store/topic.ts';
import type { Topics } from '../store/topics.ts';
import type { CommandCall, CommandHandlers } from './command-handler.ts';
import { SharedWork } from './shared-work.ts';

/** The maximum number of topics that one command deletes. This limits the file deletions of one log entry. */
const MAX_TOPIC_DELETES_PER_CALL = 200;

export const ADMIN_COMMANDS: CommandHandlers<`aeron.${'grant' | 'revoke' | 'removeCaller' | 'acceptLoss' | 'holdFeatureLevel'}`> =
  {
    'aeron.holdFeatureLevel'({ topics: { scalars } }, { isHeld }) {
      return () => {
        scalars.isFeatureLevelHeld = isHeld;
        return scalars.featureLevel;
      };
    },

    'aeron.grant'({ topics: { grants }, requireCapacity }, grant) {
      const existing = grants.permissionsOf(grant.caller, grant.topics);
      if (grant.permissions.length === 0) {
        reject('INVALID_INPUT', `a grant needs at least one permission: known=${TOPIC_PERMISSIONS}`);
      }
      if (existing.length === 0) {
        requireCapacity('grants', { identity: undefined, used: grants.count, limit: RESOURCES.grants.limit });
      }
      const permissions = TOPIC_PERMISSIONS.filter(
        (permission) => existing.includes(permission) || grant.permissions.includes(permission),
      );
      return () => grants.set({ ...grant, permissions });
    },

    'aeron.revoke'({ topics }, grant) {
      const existing = topics.grants.permissionsOf(grant.caller, grant.topics);
      const permissions = existing.filter((permission) => !grant.permissions.includes(permission));
      // Revoking a permission that was never granted is an error, so that a mistyped name does not look like success.
      if (permissions.length === existing.length) {
        const details = `caller=${grant.caller} permissions=${grant.permissions} topics=${grant.topics}`;
        reject(
          'INVALID_INPUT',
          `grant not found: ${details}. Specify the grant exactly as "aeron-topics grants" lists it`,
        );
      }
      return () => {
        topics.grants.set({ ...grant, permissions });
        topics.onPermissionChange();
      };
    },

    'aeron.removeCaller'(call, { caller, newOwner, isForced }) {
      const {
        guard,
        state,
        topics,
        entryContext: { nowMs },
      } = call;
      if (caller === guard.caller || caller === newOwner || caller === EVERY_CALLER || newOwner === EVERY_CALLER) {
        const rule =
          'the caller to remove must be a single key name, and must be neither your own key nor the new owner';
        reject('INVALID_INPUT', `${rule}: caller=${caller} newOwner=${newOwner} ownName=${guard.caller}`);
      }
      const allTopics = [...topics.all.values()];
      const ownedTopics = allTopics.filter(({ owner }) => owner === caller);
      if (newOwner === null && !isForced) {
        requireUnusedByOthers(topics, caller);
      }
      return () => {
        const consumerCount = topics.ownerUsage.consumerNames.amountOf(caller);
        const grantCount = revokeAllPermissions(topics, caller);
        const removed = newOwner === null ? ownedTopics.slice(0, MAX_TOPIC_DELETES_PER_CALL) : ownedTopics;
        if (newOwner === null) {
          deleteTopicsAndConsumers(topics, caller, removed, nowMs);
        } else {
          allTopics.forEach((topic) => void topics.transferOwnership(topic, caller, newOwner));
        }
        detachFromRemainingTopics(call, caller, newOwner);
        topics.ownerUsage.expireDeleted(({ owner }) => owner === caller);
        state.keys.delete({ owner: caller });
        state.clients.remove(caller);
        const topicCount = removed.filter(({ kind }) => kind === 'messages').length;
        return { topicCount, consumerCount, grantCount, hasMore: removed.length < ownedTopics.length };
      };
    },

    'aeron.acceptLoss'(call, { topic: name, loss }) {
      const { topics } = call;
      const topic = topics.get(name);
      if (!topic.log.containsLostRange(loss)) {
        const details = `topic=${name} firstOffset=${loss.firstOffset} nextOffset=${loss.nextOffset}`;
        reject(
          'INVALID_INPUT',
          `the topic has no such range, or retention deleted it: ${details}. Run verify on the topic again`,
        );
      }
      return () => {
        topic.log.abandon(loss);
        for (const consumer of rootOf(topic).consumers.values()) {
          if (consumer.kind === 'shared') {
            new SharedWork(call, consumer).onOffsetChanged();
          }
        }
        topics.onProgress(topic, call.entryContext.nowMs);
      };
    },
  };

/** Checks that no other caller uses this caller's topics or consumers. @throws Rejection INVALID_INPUT. */
function requireUnusedByOthers({ all, grants }: Topics, caller: string): void {
  const otherCallersGrants = new Grants();
  for (const grant of grants.all().filter((each) => each.caller !== caller && each.permissions.includes('read'))) {
    otherCallersGrants.set({ ...grant, caller: EVERY_CALLER });
  }
  for (const topic of all.values()) {
    const consumer = [...topic.consumers.values()].find(
      ({ owner, hasOtherUsers }) => owner === caller && hasOtherUsers,
    );
    if (
      consumer !== undefined ||
      (topic.owner === caller && isUsedByOthers(topic, otherCallersGrants.allows(EVERY_CALLER, 'read', topic.name)))
    ) {
      const details = `topic=${topic.name}${consumer === undefined ? '' : ` consumer=${consumer.name}`} caller=${caller}`;
      const advice =
        "Transfer that caller's topics and consumers to another caller with --new-owner, or delete them with --force";
      reject(
        'INVALID_INPUT',
        `other callers have access to a ${consumer ? 'consumer' : 'topic'} owned by the caller being removed: ${details}. ${advice}`,
      );
    }
  }
}

/** Whether other callers use the topic. Having read permission counts as use. A member-owned topic is always used. */
function isUsedByOthers(topic: Topic, isGrantedToOthers: boolean): boolean {
  const isOther = (caller: string): boolean => caller !== topic.owner;
  const consumers = Array.from(topic.consumers.values(), ({ owner }) => owner);
  if (topic.kind === 'deadLetters') {
    return consumers.some(isOther);
  }
  const deadLetters = Array.from(topic.deadLetters.values(), ({ owner }) => owner);
  const users = [...consumers, ...deadLetters, ...(topic.settings.access.read ?? [])];
  return isGrantedToOthers || topic.isOwnerMember || topic.hasOtherPublishers || users.some(isOther);
}

/** Removes the caller from all grants and ACLs, so that a reused name inherits nothing. @returns the grant count. */
function revokeAllPermissions(topics: Topics, caller: string): number {
  const grants = topics.grants.of(caller);
  for (const grant of grants) {
    topics.grants.set({ ...grant, permissions: [] });
  }
  for (const topic of topics.all.values()) {
    const lists = Object.entries(topic.settings.access).map(([action, names]) => [
      action,
      names?.filter((name) => name !== caller),
    ]);
    topic.settings = { ...topic.settings, access: Object.fromEntries(lists) };
  }
  topics.onPermissionChange();
  return grants.length;
}

function deleteTopicsAndConsumers(topics: Topics, caller: string, ownedTopics: readonly Topic[], nowMs: number): void {
  for (const topic of topics.all.values()) {
    for (const consumer of topic.consumers.values()) {
      if (consumer.owner === caller) {
        topics.dropConsumer(topic, consumer, nowMs);
      }
    }
  }
  for (const topic of ownedTopics) {
    // A dead-letter topic was already deleted with its parent topic, if the parent came earlier in the list.
    if (topics.all.has(topic.name)) {
      topics.delete(topic, nowMs);
    }
  }
}

/** Detaches the caller from the remaining topics: evicts its workers, and moves its messages off its quota. */
function detachFromRemainingTopics(
  call: CommandCall<'aeron.removeCaller'>,
  caller: string,
  newOwner: string | null,
): void {
  const { state, topics } = call;
  state.keys.transferMessageIds(caller, newOwner ?? '');
  for (const topic of topics.all.values()) {
    if (topic.kind === 'messages') {
      topics.ownerUsage.transferPublished(topic, caller, newOwner);
      topic.delayed.update((each) => (each.publisher === caller ? { ...each, publisher: newOwner } : each));
    }
    for (const consumer of topic.consumers.values()) {
      if (consumer.kind === 'shared') {
        new SharedWork(call, consumer).evictWorkers((instance) => instance.caller === caller);
      }
    }
  }
}
