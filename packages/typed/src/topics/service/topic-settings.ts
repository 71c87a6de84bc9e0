// SPDX-License-Identifier: Apache-2.0
/**
 * Decides which settings a topic gets. A setting can come from an operator, from an application that opens the topic,
 * or from the topic's first message. See docs/internals/typed-services.md#topics.
 */
import {
  encode,
  isPackedAt,
  type OpenedTopic,
  type Rules,
  recordEndOf,
  type SettingOrigins,
  settingEntriesOf,
  type TopicEncoding,
  type TopicSettings,
} from '@aeron/service-protocol/internal';
import { reject } from '../../machine/budgets.ts';
import { type Topic, topicInfo } from '../store/topic.ts';
import type { Guard } from './guard.ts';

type Changes = Partial<TopicSettings>;

const MAX_ACCESS_LENGTH = 4096;
/** Settings for which a higher value keeps more data. If applications declare different values, the highest wins. */
const RETENTION_SETTING_NAMES = ['maxAgeMs', 'maxBytes', 'keepUnread', 'duplicateWindowMs'];

/** The result of opening an existing topic. */
export function toOpenedTopic(guard: Guard, topic: Topic): OpenedTopic {
  const opened = { info: topicInfo(topic), ownership: guard.ownershipOf(topic) };
  return guard.mayManage(topic) ? { ...opened, setBy: topic.setBy } : opened;
}

/** Applies changes to a topic's settings. @throws Rejection INVALID_INPUT if the ACLs become too large. */
export function mergeSettings(settings: TopicSettings, changes: Changes): TopicSettings {
  const acls = Object.entries({ ...settings.access, ...changes.access }).filter(([, callers]) => callers !== null);
  const { length } = encode(acls);
  if (length > MAX_ACCESS_LENGTH) {
    reject('INVALID_INPUT', `the topic's ACLs are too large: length=${length} maxLength=${MAX_ACCESS_LENGTH}`);
  }
  return { ...settings, ...changes, access: Object.fromEntries(acls) };
}

export function withOrigin(
  setBy: SettingOrigins,
  changes: Changes,
  origin: 'application' | 'operator',
): SettingOrigins {
  return { ...setBy, ...Object.fromEntries(settingEntriesOf(changes).map(([name]) => [name, origin])) };
}

/** The settings that an application declared and that should apply. Omits a limit that would delete messages now. */
export function declaredChangesOf({ settings, setBy, log }: Topic, declared: Changes, nowMs: number): Changes {
  const { access, ...others } = declared;
  const amountOf = (value: unknown): number => (value === null ? Number.POSITIVE_INFINITY : Number(value));
  const minLosslessLimits: Partial<Record<string, number>> = {
    maxAgeMs: log.isEmpty ? 0 : nowMs - log.scalars.firstTimeMs,
    maxBytes: log.length,
  };
  const isAccepted = ([name, value]: [string, unknown]): boolean =>
    setBy[name] === undefined
      ? !(amountOf(value) < (minLosslessLimits[name] ?? 0))
      : setBy[name] === 'application' &&
        RETENTION_SETTING_NAMES.includes(name) &&
        amountOf(value) > amountOf(settings[name as keyof TopicSettings]);
  const acls = Object.entries(access ?? {}).filter(([action]) => setBy[`access.${action}`] === undefined);
  return {
    ...Object.fromEntries(Object.entries(others).filter(isAccepted)),
    ...(access !== undefined && { access: Object.fromEntries(acls) }),
  };
}

/**
 * Checks that well-formed records match the topic's encoding. @returns the encoding that the topic has after the
 * publish. @throws Rejection INVALID_INPUT.
 */
export function requireEncoding({ name, settings }: Topic, records: Uint8Array): TopicEncoding {
  const encoding = settings.encoding ?? (isPackedAt(records, 0) ? 'values' : 'bytes');
  const takesValues = encoding === 'values';
  for (let start = 0; encoding !== 'any' && start < records.length; start = recordEndOf(records, start)) {
    if (isPackedAt(records, start) !== takesValues) {
      const details = `topic=${name} encoding=${encoding} given=${takesValues ? 'bytes' : 'values'}`;
      const advice = `Open the topic ${takesValues ? 'with' : 'without'} a schema, or run aeron-topics configure ${name} --encoding any`;
      reject('INVALID_INPUT', `the topic's readers would be unable to decode the message: ${details}. ${advice}`);
    }
  }
  return encoding;
}

export function setEncoding(topic: Topic, encoding: TopicEncoding): void {
  if (topic.settings.encoding !== encoding) {
    topic.settings = { ...topic.settings, encoding };
    topic.setBy = withOrigin(topic.setBy, { encoding }, 'application');
  }
}

/** The encoding that the service declares for a topic; undefined unless its handlers publish to that topic. */
export function declaredEncodingOf({ publishes }: Rules, topic: string): TopicEncoding | undefined {
  const schema = publishes.get(topic);
  return schema && (schema === 'bytes' ? 'bytes' : 'values');
}
