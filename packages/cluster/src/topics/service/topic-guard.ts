// SPDX-License-Identifier: Apache-2.0
/** Decides what a caller may do with a topic, and which events it sees. See ADR 239. */

import { decode, decodeRecord, EVENTS_TOPIC, type TopicAction } from '@aeron/services/internal';
import { reject } from '../../machine/budgets.ts';
import { identityOf, isMember } from '../../machine/replies.ts';
import type { ClientSession } from '../../service/client-session.ts';
import type { Executor } from '../../typed/service/executor.ts';
import { hasEvents, rootNameOf, type Topic, type Topics } from '../store/topics.ts';

/** Says whether a record is sent. */
export type RecordFilter = (record: Buffer) => boolean;

/** The rights of one session for one call. Each `require` throws a Rejection FORBIDDEN. */
export class TopicGuard {
  readonly caller: string;
  readonly #executor: Executor;
  readonly #topics: Topics;
  readonly #isMember: boolean;
  readonly #isInLog: boolean;

  /** @param isInLog false on the leader alone, where a permission can't use the values of an entry. */
  constructor(executor: Executor, topics: Topics, session: ClientSession, isInLog: boolean) {
    this.caller = identityOf(session);
    this.#executor = executor;
    this.#topics = topics;
    this.#isMember = isMember(session);
    this.#isInLog = isInLog;
  }

  requireCreate(topic: string): void {
    if (!this.#executor.rules.hasTopics) {
      reject('FORBIDDEN', `this service has no topics besides its events: topic=${topic}`);
    }
    if (!this.#allows('topics', { action: 'create', topic })) {
      this.#refuse('create', topic);
    }
  }

  /** @returns the topic. @throws Rejection UNKNOWN_TOPIC too. */
  require(action: Exclude<TopicAction, 'consume'>, name: string): Topic {
    const topic = this.#topics.get(name);
    return this.may(action, topic) ? topic : this.#refuse(action, name);
  }

  /** For all that is done with a named consumer, which need not exist. @returns the topic. */
  requireConsumer(name: string, consumer: string): Topic {
    const topic = this.require('read', name);
    if (!hasEvents(topic)) {
      return this.may('consume', topic) ? topic : this.#refuse('consume', name);
    }
    // Where a consumer can make the commands of others fail, it needs a permission.
    const { limits, permissions } = this.#executor.rules;
    const isOwn = (topic.consumers.get(consumer)?.owner ?? this.caller) === this.caller;
    const isAllowed = this.#allows(
      'consumers',
      consumer,
      this.#isMember || (isOwn && limits.whenEventsFull === 'drop'),
    );
    if (!(isAllowed || this.#allows('admin', undefined, this.#isMember))) {
      const advice =
        isOwn || permissions.has('consumers') ? '' : `. Another caller has the name; allow('consumers') shares it`;
      reject('FORBIDDEN', `the caller may not use this consumer: consumer=${consumer} caller=${this.caller}${advice}`);
    }
    return topic;
  }

  /** Whether the caller may see the topic in a list, and its settings. */
  maySee(topic: Topic): boolean {
    return this.may('read', topic) || this.may('publish', topic) || this.may('manage', topic);
  }

  may(action: TopicAction, topic: Topic): boolean {
    const root = this.#topics.get(rootNameOf(topic.name));
    if (action === 'publish' && (root !== topic || hasEvents(topic))) {
      return false; // only the cluster writes events and dead letters
    }
    if (hasEvents(topic)) {
      return action !== 'manage' || (topic.name !== EVENTS_TOPIC && this.#allows('admin', undefined, this.#isMember));
    }
    const isListed = root.settings.access[action]?.includes(this.caller) ?? action !== 'manage';
    return (
      (isListed || this.#isMember || root.owner === this.caller) && this.#allows('topics', { action, topic: root.name })
    );
  }

  /**
   * A consumer passes over the events that its creator may not see. Another caller must not do that in its name.
   *
   * @returns undefined if the caller gets all records, so that the member need not decode them.
   */
  filterOf(topic: Topic, only: readonly string[] | null, consumer: string | null): RecordFilter | undefined {
    const { events, permissions } = this.#executor.rules;
    const isGuarded = permissions.has('*') || [...permissions.keys()].some((name) => events.has(name));
    if (!hasEvents(topic) || (only === null && !isGuarded)) {
      return undefined;
    }
    return (record) => {
      const { name, data } = decode(decodeRecord(record, 0).value) as { name: string; data?: unknown };
      if (only !== null && !only.includes(name)) {
        return false;
      }
      const isAllowed = this.#allows(name, data);
      if (!isAllowed && consumer !== null && topic.consumers.get(consumer)?.owner !== this.caller) {
        const facts = `consumer=${consumer} caller=${this.caller}`;
        reject('FORBIDDEN', `the caller may not see the next event of a consumer that another has made: ${facts}`);
      }
      return isAllowed;
    };
  }

  #allows(name: string, value: unknown, fallback = true): boolean {
    return this.#executor.allows(this.caller, { name, value, fallback }, this.#isInLog);
  }

  #refuse(action: string, topic: string): never {
    return reject('FORBIDDEN', `the caller may not do this: action=${action} topic=${topic} caller=${this.caller}`);
  }
}
