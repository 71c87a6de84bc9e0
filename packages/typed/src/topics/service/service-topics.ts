// SPDX-License-Identifier: Apache-2.0
/** The topics to which the handlers of a service publish. See docs/internals/typed-services.md#consumers. */
import { AeronError } from '@aeron/core';
import { fail, withFields } from '@aeron/core/internal';
import type { EffectiveRules, Rules, TraceContext } from '@aeron/service-protocol/internal';
import { encodeMessage, rejectUnknownOptions } from '@aeron/thin-client/internal';
import { type Execution, Rejection } from '../../machine/budgets.ts';
import { DEFAULT_SETTINGS, rootOf } from '../store/topic.ts';
import type { Topics } from '../store/topics.ts';
import { requireTopicCapacity } from './topic-commands.ts';
import type { TopicHost } from './topic-host.ts';
import { declaredEncodingOf, setEncoding } from './topic-settings.ts';

/**
 * Creates the missing topics that the service declares, so that handlers always find them and clients can't take their
 * names. Call it whenever such a topic may have been deleted.
 */
export function createServiceTopics(topics: Topics, { rules, entryContext }: TopicHost): void {
  for (const name of rules.publishes.keys()) {
    if (!topics.all.has(name)) {
      const ownership = { owner: '', isOwnerMember: true, settings: DEFAULT_SETTINGS };
      setEncoding(topics.create({ kind: 'messages', name, ...ownership }, entryContext), encodingOf(rules, name));
    }
  }
}

/**
 * Takes over the topics that the service declares, when a version is activated. A client that happened to create such a
 * topic first must not get the service's messages. So the members become the topic's owner, and its ACLs are emptied.
 * They are not removed, because the `topics` permission can admit any caller to a topic without ACLs. The client's
 * retention settings are reset, because they could delete the service's messages or block its publishing.
 */
export function claimServiceTopics(topics: Topics, host: TopicHost): void {
  createServiceTopics(topics, host);
  for (const name of host.rules.publishes.keys()) {
    const topic = rootOf(topics.get(name));
    if (!topic.isOwnerMember) {
      topics.ownerUsage.removeTopic(topic);
      const access = Object.fromEntries(Object.keys(topic.settings.access).map((action) => [action, []]));
      const { maxAgeMs, maxBytes, keepUnread } = DEFAULT_SETTINGS;
      const retention = { maxAgeMs, maxBytes, keepUnread };
      const setBy = Object.fromEntries(Object.entries(topic.setBy).filter(([setting]) => !(setting in retention)));
      Object.assign(topic, { owner: '', isOwnerMember: true, setBy });
      topics.ownerUsage.addTopic(topic);
      topics.configure(topic, { ...topic.settings, ...retention, access }, host.entryContext.nowMs);
      topics.onPermissionChange();
    }
    if (topic.settings.encoding !== 'any') {
      setEncoding(topic, encodingOf(host.rules, name));
    }
  }
}

/** Builds the record for a handler's `publish`. It needs no message id, because a handler runs only once. */
export function serviceRecordOf(
  rules: Rules,
  topic: string,
  value: unknown,
  options: object | undefined,
  trace: TraceContext | undefined,
): Uint8Array {
  const schema = rules.publishes.get(topic);
  if (schema === undefined) {
    throw new AeronError(
      'INVALID_ARGUMENT',
      withFields`the topic is not declared in the publishes option of the service definition: topic=${topic}`,
    );
  }
  rejectUnknownOptions('publish', options, ['key', 'headers']);
  return encodeMessage(schema === 'bytes' ? undefined : schema, value, options ?? {}, trace);
}

/** Checks that the topics have room. @throws Rejection LIMIT_REACHED, with `waitsForCapacity` set. */
export function requirePublishCapacity(topics: Topics, names: Iterable<string>, caller: string, rules: EffectiveRules) {
  try {
    for (const name of names) {
      requireTopicCapacity(topics, topics.get(name), caller, rules);
    }
  } catch (thrown) {
    const rejected: Execution | false = thrown instanceof Rejection && { ...thrown.result, waitsForCapacity: true };
    throw rejected ? new Rejection(rejected) : thrown;
  }
}

function encodingOf(rules: Rules, topic: string) {
  return declaredEncodingOf(rules, topic) ?? fail(`the service does not publish to the topic: topic=${topic}`);
}
