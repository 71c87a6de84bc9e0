// SPDX-License-Identifier: Apache-2.0
/**
 * Checks the topic settings that an application passes, and applies them when the application opens a topic. See
 * docs/internals/typed-services.md#topics.
 */
import { AeronError, isValidName, withFields } from '@aeron/base/internal';
import {
  MAX_ACCESS_COUNT,
  MIN_AGE_MS,
  MIN_TOPIC_LENGTH,
  type OpenedTopic,
  settingEntriesOf,
  TOPIC_ACTIONS,
  TOPIC_ENCODINGS,
  type TopicAccess,
  type TopicInfo,
  type TopicSettings,
} from '@aeron/service-protocol/internal';
import { type CallOptions, invalid, rejectUnknownOptions } from '../session/calls.ts';
import { hasCode, parseBoundedDurationMs, parseBoundedSize, type TopicLink } from './topic-link.ts';
import type { TopicSettingsOptions } from './topic-types.ts';

export const SETTING_NAMES = ['maxAge', 'maxBytes', 'keepUnread', 'duplicateWindow', 'encoding', 'access'];

/** Validates topic settings and converts them to their wire form. @throws CallError INVALID_INPUT. */
export function parseTopicSettings({
  maxAge,
  maxBytes,
  keepUnread,
  duplicateWindow,
  encoding,
  access,
}: TopicSettingsOptions): Partial<TopicSettings> {
  if (keepUnread !== undefined && typeof keepUnread !== 'boolean') {
    throw invalid(`expected true or false: keepUnread=${keepUnread}`);
  }
  if (encoding !== undefined && !TOPIC_ENCODINGS.includes(encoding)) {
    throw invalid(`expected one of ${TOPIC_ENCODINGS.join(', ')}: encoding=${encoding}`);
  }
  return {
    ...(maxAge !== undefined && {
      maxAgeMs: maxAge === null ? null : parseBoundedDurationMs('maxAge', maxAge, MIN_AGE_MS),
    }),
    ...(maxBytes !== undefined && {
      maxBytes: maxBytes === null ? null : parseBoundedSize('maxBytes', maxBytes, MIN_TOPIC_LENGTH),
    }),
    ...(keepUnread !== undefined && { keepUnread }),
    ...(duplicateWindow !== undefined && {
      duplicateWindowMs: parseBoundedDurationMs('duplicateWindow', duplicateWindow, 1),
    }),
    ...(encoding !== undefined && { encoding }),
    ...(access !== undefined && { access: parseAccess(access) }),
  };
}

function parseAccess(access: TopicAccess): TopicAccess {
  rejectUnknownOptions('access', access, TOPIC_ACTIONS);
  const lists = Object.entries(access).filter(([, callers]) => callers !== undefined);
  for (const [action, callers] of lists) {
    if (
      callers !== null &&
      !(Array.isArray(callers) && callers.length <= MAX_ACCESS_COUNT && callers.every(isValidName))
    ) {
      throw invalid(`expected a list of at most ${MAX_ACCESS_COUNT} key names, or null: access.${action}=${callers}`);
    }
  }
  return Object.fromEntries(lists.map(([action, callers]) => [action, callers ? [...callers].sort() : null]));
}

/** Maps each requested setting that differs from the topic's current setting to a string with both values. */
export function settingDifferencesOf(info: TopicInfo, requested: Partial<TopicSettings>): Map<string, string> {
  const current = new Map(settingEntriesOf(info));
  const differences = new Map<string, string>();
  for (const [name, value] of settingEntriesOf(requested)) {
    const [currentJson, requestedJson] = [current.get(name) ?? null, value].map((each) => JSON.stringify(each));
    if (currentJson !== requestedJson) {
      differences.set(name, `${name}=${currentJson} given=${requestedJson}`);
    }
  }
  return differences;
}

/**
 * Applies the application's topic settings. Skips the command if it could not change any setting. Warns if the topic's
 * settings still differ afterwards.
 */
export async function declare(
  link: TopicLink,
  { info: before, setBy }: OpenedTopic,
  settings: Partial<TopicSettings>,
  options: CallOptions,
): Promise<void> {
  const topic = before.name;
  const differing = settingDifferencesOf(before, settings);
  const canChangeSetting = ([name]: [string, unknown]): boolean =>
    setBy?.[name] === undefined || (setBy[name] === 'application' && differing.has(name));
  let info = before;
  if (setBy !== undefined && !link.isStandby && settingEntriesOf(settings).some(canChangeSetting)) {
    info = await link
      .command('aeron.declare', { topic, settings }, options)
      .catch((error) => (hasCode(error, 'DISK_FULL') || hasCode(error, 'FORBIDDEN') ? before : Promise.reject(error)));
  }
  const differences = settingDifferencesOf(info, settings);
  if (info.encoding === null || info.encoding === 'any') {
    differences.delete('encoding'); // no conflict: the topic accepts this application's messages
  }
  if (differences.size > 0) {
    const details = withFields`topic=${topic} ${[...differences.values()].join(' ')}`;
    const advice = 'Omit the setting, or change it with configure() or aeron-topics configure';
    const text = withFields`the topic keeps its existing settings, which differ from those that this application requested: ${details}. ${advice}`;
    link.report(new AeronError('TOPIC_SETTINGS_DIFFER', text));
  }
}
