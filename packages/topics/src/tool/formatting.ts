// SPDX-License-Identifier: Apache-2.0
/** Parses the command-line values of aeron-topics, and formats topics, consumers and messages for its output. */

import { ConfigurationError, parseDurationNs } from '@aeron/core';
import { alignColumns, formatBytes, formatDuration, printable, withFields } from '@aeron/core/internal';
import { formatOffsets, TOPIC_PERMISSIONS } from '@aeron/service-protocol/internal';
import type {
  CallerInfo,
  ConsumerInfo,
  CorruptRange,
  Grant,
  Inspection,
  Message,
  TopicEncoding,
  TopicInfo,
  TopicPermission,
  TopicPosition,
  TopicSettingsOptions,
} from '@aeron/typed';
import type { ToolSettings } from './tool-settings.ts';

export const POSITION_FORMS =
  'start, now, an offset, a checkpoint, a time such as 2026-01-31T12:00:00Z, or an age such as 15m';
export const PERMISSIONS = `the word "all", or a list such as read,consume. The permissions are ${TOPIC_PERMISSIONS.join(', ')}`;

/** The prefix that marks the offset of a redriven dead letter. */
const REDRIVEN_PREFIX = 'dead:';

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Parses a topic position in one of the forms that `POSITION_FORMS` lists. @throws ConfigurationError. */
export function parsePosition(text: string): TopicPosition {
  if (text === 'start' || text === 'now' || /^\d+-[\da-f]+$/.test(text)) {
    return text;
  }
  if (/^\d+$/.test(text)) {
    return { offset: Number(text) };
  }
  const ageNs = parseDurationNs(text);
  if (ageNs !== undefined) {
    return { ageMs: Math.ceil(ageNs / 1e6) };
  }
  const timeMs = /^\d{4}-\d\d-\d\d/.test(text) ? Date.parse(text) : Number.NaN;
  if (Number.isNaN(timeMs)) {
    throw new ConfigurationError(withFields`expected ${POSITION_FORMS}: position=${text}`);
  }
  return new Date(Math.max(0, timeMs));
}

/** Parses a non-negative integer. `name` is used in the error message. @throws ConfigurationError. */
export function parseCount(name: string, text: string): number {
  if (!/^\d+$/.test(text)) {
    throw new ConfigurationError(`expected an integer: ${name}=${text}`);
  }
  return Number(text);
}

/** Parses an offset in the form that the command `why` prints. @throws ConfigurationError. */
export function parseOffset(text: string): { readonly offset: number; readonly isRedriven: boolean } {
  const isRedriven = text.startsWith(REDRIVEN_PREFIX);
  return { offset: parseCount('offset', text.slice(isRedriven ? REDRIVEN_PREFIX.length : 0)), isRedriven };
}

/** Parses `all` or a comma-separated list of permissions. @throws ConfigurationError. */
export function parsePermissions(text: string): TopicPermission[] {
  const words = text.split(',');
  const permissions = TOPIC_PERMISSIONS.filter((permission) => text === 'all' || words.includes(permission));
  if (text !== 'all' && permissions.length !== new Set(words).size) {
    throw new ConfigurationError(withFields`unknown permission: permissions=${text}. Use ${PERMISSIONS}`);
  }
  return permissions;
}

/** Converts command-line options to topic settings, which the client validates later. @throws ConfigurationError. */
export function parseTopicSettings(flags: ToolSettings): TopicSettingsOptions {
  const { maxAge, maxBytes, keepUnread, duplicateWindow } = flags;
  const accessFlags = {
    publish: flags.allowPublish,
    read: flags.allowRead,
    consume: flags.allowConsume,
    share: flags.allowShare,
    manage: flags.allowManage,
  };
  const access = Object.entries(accessFlags)
    .filter(([, names]) => names !== undefined)
    .map(([action, names]) => [action, names === 'default' ? null : names?.split(',').filter((name) => name !== '')]);
  if (keepUnread !== undefined && keepUnread !== 'true' && keepUnread !== 'false') {
    throw new ConfigurationError(`expected true or false: --keep-unread=${keepUnread}`);
  }
  return {
    maxAge: maxAge === 'none' ? null : maxAge,
    maxBytes: maxBytes === 'none' ? null : maxBytes,
    keepUnread: keepUnread === undefined ? undefined : keepUnread === 'true',
    duplicateWindow,
    encoding: flags.encoding as TopicEncoding | undefined,
    access: access.length === 0 ? undefined : Object.fromEntries(access),
  };
}

/** Formats a value as JSON. Bytes become a string if they are valid UTF-8, and otherwise `{ base64 }`. */
export function toJson(value: unknown): string {
  return JSON.stringify(value, function (this: Record<string, unknown>, name, field) {
    const original = this[name];
    if (!(original instanceof Uint8Array)) {
      return typeof field === 'bigint' ? String(field) : field;
    }
    return decodeUtf8(original) ?? { base64: Buffer.from(original).toString('base64') };
  });
}

function decodeUtf8(bytes: Uint8Array): string | undefined {
  try {
    return utf8.decode(bytes);
  } catch {
    return undefined;
  }
}

export function messageLine({ offset, timeMs, key, id, headers, value }: Message<unknown>): string {
  const info = Object.entries({ key, id, ...headers }).flatMap(([name, text]) =>
    text === undefined ? [] : `${name}=${text}`,
  );
  const valueText = (value instanceof Uint8Array ? decodeUtf8(value) : undefined) ?? toJson(value);
  return printable([offset, new Date(timeMs).toISOString(), ...info, valueText].join('  '));
}

export function topicTable(topics: readonly TopicInfo[]): string[] {
  const rows = topics.map(
    ({
      name,
      firstOffset,
      nextOffset,
      lostCount,
      delayedCount,
      bytes,
      maxAgeMs,
      maxBytes,
      keepUnread,
      encoding,
      owner,
      access,
    }) => [
      name,
      [
        nextOffset - firstOffset - lostCount,
        lostCount ? `${lostCount} lost` : [],
        delayedCount ? `${delayedCount} delayed` : [],
      ]
        .flat()
        .join(', and '),
      nextOffset,
      formatBytes(bytes),
      maxAgeMs === null ? '-' : formatDuration(maxAgeMs),
      `${maxBytes === null ? '-' : formatBytes(maxBytes)}${keepUnread ? ', retains unread' : ''}`,
      encoding ?? '-',
      owner || '-',
      Object.entries(access)
        .map(([action, names]) => `${action}=${names}`)
        .join(' ') || '-',
    ],
  );
  return alignColumns([
    ['TOPIC', 'MESSAGES', 'NEXT OFFSET', 'SIZE', 'MAX AGE', 'MAX SIZE', 'ENCODING', 'OWNER', 'ACCESS'],
    ...rows,
  ]);
}

export function consumerTable(consumers: readonly ConsumerInfo[]): string[] {
  const rows = consumers.map((each) => [
    each.topic,
    each.name,
    each.kind,
    each.lagMessages,
    formatDuration(each.lagMs),
    each.kind === 'shared' ? each.deadLetterCount : '-',
    formatConsumerState(each),
    each.owner || '-',
  ]);
  return alignColumns([['TOPIC', 'CONSUMER', 'KIND', 'LAG', 'OLDEST', 'DEAD LETTERS', 'STATE', 'OWNER'], ...rows]);
}

function formatConsumerState(consumer: ConsumerInfo): string {
  const states = {
    'retention deleted its next message, so reset the consumer': consumer.hasLostMessages,
    'no instance': consumer.instanceCount === 0,
    'inFlightMemoryBytes limit reached, so newer messages wait': consumer.isAtLimit,
    retrying: consumer.retryingCount > 0,
    active: consumer.isActive,
    delayed: consumer.delayedCount > 0,
  };
  return Object.entries(states).find(([, applies]) => applies)?.[0] ?? 'idle';
}

export function inspectionLines(consumer: ConsumerInfo, inspection: Inspection | undefined): string[] {
  const { instances = [], messages = [], nowMs = 0 } = inspection ?? {};
  const { topic, name, lagMessages, lagMs } = consumer;
  const isLeasedToLostWorker = instances.some(({ isConnected, inFlightCount }) => !isConnected && inFlightCount !== 0);
  const state = isLeasedToLostWorker
    ? 'a disconnected worker holds messages until their lease expires, or until you evict that worker'
    : formatConsumerState(consumer);
  const tableOf = (heading: readonly string[], rows: readonly (readonly unknown[])[]): string[] =>
    rows.length === 0 ? [] : alignColumns([heading, ...rows]).map((line) => `  ${line}`);
  return [
    `topic=${topic} consumer=${name} lag=${lagMessages} oldest=${formatDuration(lagMs)}: ${state}`,
    ...tableOf(
      ['INSTANCE', 'HOST', 'PROCESS', 'HOLDS', 'STATE'],
      instances.map(({ id, host, pid, inFlightCount, isConnected }) => [
        id,
        host || '-',
        pid,
        inFlightCount ?? '-',
        isConnected ? 'connected' : 'lost',
      ]),
    ),
    ...tableOf(
      ['OFFSET', 'KEY', 'AGE', 'STATE', 'ATTEMPTS', 'NEXT ATTEMPT', 'LAST ERROR'],
      messages.map((each) => [
        each.isRedriven ? `${REDRIVEN_PREFIX}${each.offset}` : each.offset,
        each.key ?? '-',
        each.timeMs === null ? '-' : formatDuration(Math.max(0, nowMs - each.timeMs)),
        each.instance === null ? each.state : `${each.state} by ${each.instance}`,
        consumer.kind === 'shared' ? each.deliveryCount : '-',
        each.nextAttemptMs === null ? '-' : `in ${formatDuration(Math.max(0, each.nextAttemptMs - nowMs))}`,
        each.lastError ?? '-',
      ]),
    ),
  ];
}

export function formatCorruptRange(part: CorruptRange): string {
  const count = part.nextOffset - part.firstOffset;
  return `topic=${part.topic}${count === 0 ? '' : ` ${formatOffsets(part)}`} messages=${count} bytes=${part.bytes}`;
}

export function grantTable(grants: readonly Grant[]): string[] {
  return alignColumns([
    ['CALLER', 'PERMISSIONS', 'TOPICS'],
    ...grants.map(({ caller, permissions, topics }) => [caller, permissions, topics]),
  ]);
}

export function callerTable(callers: readonly CallerInfo[]): string[] {
  const rows = callers.map((each) => [
    each.name,
    each.topicCount,
    each.consumerCount,
    ...[each.topicBytes, each.deadLetterBytes, each.inFlightBytes].map(formatBytes),
  ]);
  return alignColumns([
    ['CALLER', 'TOPICS', 'CONSUMERS', 'PUBLISHED', 'DEAD LETTER SIZE', 'IN-FLIGHT MEMORY'],
    ...rows,
  ]);
}
