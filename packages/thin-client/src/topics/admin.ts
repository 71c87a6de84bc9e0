// SPDX-License-Identifier: Apache-2.0
/**
 * Administrative calls: for permissions (docs/internals/typed-services.md#permissions-and-quotas), corruption
 * (docs/internals/typed-services.md#topics), and stuck consumers (docs/internals/typed-services.md#consumers).
 */

import {
  CallError,
  type CallerInfo,
  type CorruptionReport,
  type CorruptMessages,
  type Grant,
  grantKeyOf,
  type Inspection,
  mergeLosses,
  type Removed,
  type TopicPermission,
} from '@aeron/service-protocol/internal';
import { CALL_OPTION_NAMES, type CallOptions, invalid, rejectUnknownOptions } from '../session/calls.ts';
import type { TopicLink } from './topic-link.ts';

/** The options of `removeCaller`. */
export interface RemoveOptions extends CallOptions {
  /** The caller that inherits the removed caller's topics, consumers and dead letters. If set, none is deleted. */
  readonly newOwner?: string | undefined;
  /**
   * If true, the removed caller's topics are deleted even if other callers have used them, or may read them through a
   * grant or an ACL. This option applies only without `newOwner`.
   */
  readonly force?: boolean | undefined;
}

/** A corrupt part of a topic's files. Its offset range is empty if the part contains no retained message. */
export interface CorruptRange extends CorruptMessages {
  /** The length of the corrupt range in the file. */
  readonly bytes: number;
  /** True if another member may have an intact copy, because the search is in progress or did not reach all members. */
  readonly mayHaveCopy: boolean;
  /** Describes the corruption and the other members' responses. */
  readonly problem: string;
}

/**
 * Administrative calls. They require the security key of a cluster member, or the service's `admin` permission. A
 * change takes effect on all members immediately, even for readers and consumers that are already running. A call that
 * fails rejects with a `CallError`.
 */
export interface AdminCalls {
  /**
   * Gives a caller additional permissions on topics: `grant('mailer', ['read', 'consume'], 'trips')`.
   *
   * @param caller the name of a key or a principal, or `*` for all of them.
   * @param topics a topic name, a name prefix followed by `*`, or `*` alone. The topics need not exist.
   * @throws CallError FORBIDDEN, INVALID_INPUT, or a code that any call can have, such as TIMEOUT or CLOSED.
   */
  grant(caller: string, permissions: readonly TopicPermission[], topics: string, options?: CallOptions): Promise<void>;
  /**
   * Removes permissions from the grant with this caller and this topic pattern. Other grants, ACLs and ownership are
   * not affected.
   *
   * @throws CallError INVALID_INPUT if that grant has none of the permissions.
   */
  revoke(caller: string, permissions: readonly TopicPermission[], topics: string, options?: CallOptions): Promise<void>;
  /** Lists all grants, sorted by caller. @throws CallError FORBIDDEN, or a general code such as TIMEOUT or CLOSED. */
  grants(options?: CallOptions): Promise<Grant[]>;
  /**
   * Lists the topics, consumers and storage of each named caller, sorted by name.
   *
   * @throws CallError FORBIDDEN, or a code that any call can have, such as TIMEOUT or CLOSED.
   */
  callers(options?: CallOptions): Promise<CallerInfo[]>;
  /**
   * Deletes everything that belongs to a caller: its topics with their messages, its consumers and dead letters, its
   * grants, its entries in ACLs, its idempotency keys and its stored responses. Revoke the caller's security key first.
   * This call is idempotent.
   *
   * @throws CallError INVALID_INPUT if other callers use one of its topics, unless `newOwner` or `force` is given.
   */
  removeCaller(caller: string, options?: RemoveOptions): Promise<Removed>;
  /**
   * Reads an entire topic from the leader's disk. The leader repairs corrupt data from the other members where it can.
   * The topic is read in steps of a few MiB, and `timeoutMs` applies to each step.
   *
   * @returns the ranges that are still corrupt.
   * @throws CallError UNKNOWN_TOPIC, FORBIDDEN, or a code that any call can have, such as TIMEOUT or CLOSED.
   */
  verify(topic: string, options?: CallOptions): Promise<CorruptRange[]>;
  /**
   * Verifies a topic, and permanently accepts the loss of the messages that are still corrupt. Readers and consumers
   * then skip those messages.
   *
   * @returns the corrupt ranges whose loss was accepted.
   * @throws CallError NOT_READY if an unreachable member may have an intact copy, unless `force` is given.
   */
  acceptLoss(topic: string, options?: CallOptions & { readonly force?: boolean | undefined }): Promise<CorruptRange[]>;
  /**
   * Shows the instances of a consumer and its oldest messages. The permission `manage` on the topic is enough for this
   * call, and also for `retryNow`, `skip` and `evict`.
   *
   * @throws CallError UNKNOWN_TOPIC, UNKNOWN_CONSUMER, FORBIDDEN, or a code that any call can have, such as TIMEOUT or
   * CLOSED.
   */
  inspect(topic: string, consumer: string, options?: CallOptions): Promise<Inspection>;
  /**
   * Makes the message at `offset` deliverable now, if it is waiting for a retry or for its scheduled time. Without an
   * offset, this applies to all messages that are waiting for a retry.
   *
   * @returns the number of messages that became deliverable.
   * @throws the errors of `inspect`.
   */
  retryNow(
    topic: string,
    consumer: string,
    options?: CallOptions & { readonly offset?: number | undefined; readonly isRedriven?: boolean | undefined },
  ): Promise<number>;
  /**
   * Makes a consumer skip a message, which does not become a dead letter. An exclusive consumer (see `consume`) can
   * skip only its next message.
   *
   * @throws CallError INVALID_INPUT if the message is already completed, or is waiting for an earlier message.
   */
  skip(
    topic: string,
    consumer: string,
    offset: number,
    options?: CallOptions & { readonly isRedriven?: boolean | undefined },
  ): Promise<void>;
  /**
   * Reassigns a consumer instance's messages to other instances. The evicted instance's loop fails with FENCED.
   *
   * @param instance the instance's id, as `inspect` shows it.
   * @throws the errors of `inspect`.
   */
  evict(topic: string, consumer: string, instance: number, options?: CallOptions): Promise<void>;
  /**
   * Prevents the feature level from rising, so that the members can roll back to their previous release after an
   * upgrade. If `isHeld` is false, the level rises as soon as all voters support a higher one.
   *
   * @returns the current level.
   * @throws CallError FORBIDDEN, or a code that any call can have, such as TIMEOUT or CLOSED.
   */
  holdFeatureLevel(isHeld: boolean, options?: CallOptions): Promise<number>;
}

async function findCorruption(link: TopicLink, topic: string, options: CallOptions | undefined) {
  const corrupt: CorruptionReport[] = [];
  let step = await link.query('aeron.verify', { topic, offset: null }, options);
  // Stop at the end offset that the topic has now, so that verification finishes even if the topic keeps growing.
  const { endOffset } = step;
  while (step.nextOffset < Math.min(endOffset, step.endOffset)) {
    step = await link.query('aeron.verify', { topic, offset: step.nextOffset }, options);
    corrupt.push(...step.corruption);
  }
  return mergeLosses(corrupt).map(({ problem, mayHaveCopy: _, ...loss }) => {
    const { nextOffset } = loss;
    const mayHaveCopy = corrupt.some((each) => each.segmentOffset === loss.segmentOffset && each.mayHaveCopy);
    const firstOffset = Math.min(nextOffset, Math.max(loss.firstOffset, step.firstOffset));
    return { loss, part: { topic, firstOffset, nextOffset, bytes: loss.end - loss.position, mayHaveCopy, problem } };
  });
}

export function adminCalls(link: TopicLink): AdminCalls {
  return {
    async grant(caller, permissions, topics, options) {
      rejectUnknownOptions('grant', options, CALL_OPTION_NAMES);
      return link.command('aeron.grant', { caller, topics, permissions }, options);
    },
    async revoke(caller, permissions, topics, options) {
      rejectUnknownOptions('revoke', options, CALL_OPTION_NAMES);
      return link.command('aeron.revoke', { caller, topics, permissions }, options);
    },
    async grants(options) {
      rejectUnknownOptions('grants', options, CALL_OPTION_NAMES);
      return link.pages((cursor) => link.query('aeron.grants', cursor, options), grantKeyOf);
    },
    async callers(options) {
      rejectUnknownOptions('callers', options, CALL_OPTION_NAMES);
      return link.pages(
        (cursor) => link.query('aeron.callers', cursor, options),
        ({ name }) => name,
      );
    },
    async verify(topic, options) {
      rejectUnknownOptions('verify', options, CALL_OPTION_NAMES);
      return (await findCorruption(link, topic, options)).map(({ part }) => part);
    },
    async inspect(topic, consumer, options) {
      rejectUnknownOptions('inspect', options, CALL_OPTION_NAMES);
      return link.query('aeron.inspect', { topic, consumer }, options);
    },
    async retryNow(topic, consumer, allOptions = {}) {
      rejectUnknownOptions('retryNow', allOptions, ['offset', 'isRedriven', ...CALL_OPTION_NAMES]);
      const { offset = null, isRedriven = false, ...options } = allOptions;
      for (let count = 0, fromId = 0; ;) {
        const step = await link.command('aeron.retryNow', { topic, consumer, offset, isRedriven, fromId }, options);
        count += step.count;
        if (step.nextId === null) {
          return count;
        }
        fromId = step.nextId;
      }
    },
    async skip(topic, consumer, offset, allOptions = {}) {
      rejectUnknownOptions('skip', allOptions, ['isRedriven', ...CALL_OPTION_NAMES]);
      const { isRedriven = false, ...options } = allOptions;
      await link.command('aeron.skip', { topic, consumer, offset, isRedriven }, options);
    },
    async evict(topic, consumer, instance, options) {
      rejectUnknownOptions('evict', options, CALL_OPTION_NAMES);
      return link.command('aeron.evict', { topic, consumer, instance }, options);
    },
    async holdFeatureLevel(isHeld, options) {
      rejectUnknownOptions('holdFeatureLevel', options, CALL_OPTION_NAMES);
      return link.command('aeron.holdFeatureLevel', { isHeld }, options);
    },
    async acceptLoss(topic, allOptions = {}) {
      rejectUnknownOptions('acceptLoss', allOptions, ['force', ...CALL_OPTION_NAMES]);
      const { force = false, ...options } = allOptions;
      if (typeof force !== 'boolean') {
        throw invalid(`expected true or false: force=${force}`);
      }
      const corrupt = await findCorruption(link, topic, options);
      const recoverable = corrupt.find(({ part }) => part.mayHaveCopy)?.part;
      if (recoverable !== undefined && !force) {
        const advice = 'Start the members that are down, and retry. If they are permanently lost, add --force';
        const text = `loss not accepted, because a member may still have a copy of the corrupt messages: topic=${topic}; ${recoverable.problem}`;
        throw new CallError('NOT_READY', `${text}. ${advice}`, { outcome: 'not-applied' });
      }
      for (const { loss } of corrupt) {
        await link.command('aeron.acceptLoss', { topic, loss }, options);
      }
      return corrupt.map(({ part }) => part);
    },
    async removeCaller(caller, options = {}) {
      rejectUnknownOptions('removeCaller', options, ['newOwner', 'force', ...CALL_OPTION_NAMES]);
      const { newOwner = null, force: isForced = false, ...callOptions } = options;
      if (newOwner !== null && isForced) {
        throw invalid(
          `force and newOwner are mutually exclusive: force deletes the caller's topics, and newOwner transfers them: newOwner=${newOwner}`,
        );
      }
      const removed = { topicCount: 0, consumerCount: 0, grantCount: 0 };
      for (;;) {
        const step = await link.command('aeron.removeCaller', { caller, newOwner, isForced }, callOptions);
        removed.topicCount += step.topicCount;
        removed.consumerCount += step.consumerCount;
        removed.grantCount += step.grantCount;
        if (!step.hasMore) {
          return removed;
        }
      }
    },
  };
}
