// SPDX-License-Identifier: Apache-2.0
/** Parses the command-line values of aeron-topics, and formats topics, consumers and messages for its output. */

import { ConfigurationError, parseDurationNs } from '@aeron/core';
import { columns, durationText, printable, sizeText, withFields } from '@aeron/core/internal';
import { offsetsText, TOPIC_RIGHTS } from '@aeron/thin-client/internal';
import type {
  CallerInfo,
  ConsumerInfo,
  DamagedPart,
  Grant,
  Inspection,
  Message,
  TopicEncoding,
  TopicInfo,
  TopicPlace,
  TopicRight,
  TopicSettingsOptions,
} from '@aeron/typed';
import type { ToolSettings } from './tool-settings.ts';

export const PLACES = 'start, now, an offset, a checkpoint, a time such as 2026-01-31T12:00:00Z, or an age such as 15m';
export const RIGHTS = `the word "all", or a list such as read,consume. The rights are ${TOPIC_RIGHTS.join(', ')}`;

/** The prefix that marks the offset of a dead letter that was sent back. */
const SENT_BACK = 'dead:';

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** @throws ConfigurationError. */
export function parsePlace(text: string): TopicPlace {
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
    throw new ConfigurationError(withFields`expected ${PLACES}: place=${text}`);
  }
  return new Date(Math.max(0, timeMs));
}

/** @throws ConfigurationError. */
export function parseCount(name: string, text: string): number {
  if (!/^\d+$/.test(text)) {
    throw new ConfigurationError(`expected a whole number: ${name}=${text}`);
  }
  return Number(text);
}

/** Parses an offset in the form that the command `why` prints. @throws ConfigurationError. */
export function parseOffset(text: string): { readonly offset: number; readonly isSentBack: boolean } {
  const isSentBack = text.startsWith(SENT_BACK);
  return { offset: parseCount('offset', text.slice(isSentBack ? SENT_BACK.length : 0)), isSentBack };
}

/** @throws ConfigurationError. */
export function parseRights(text: string): TopicRight[] {
  const words = text.split(',');
  const rights = TOPIC_RIGHTS.filter((right) => text === 'all' || words.includes(right));
  if (text !== 'all' && rights.length !== new Set(words).size) {
    throw new ConfigurationError(withFields`the list has an unknown right: rights=${text}. Write ${RIGHTS}`);
  }
  return rights;
}

/**
 * Converts command-line options to topic settings. Sizes, durations and the encoding are checked later, by the client.
 *
 * @throws ConfigurationError.
 */
export function settingsOf(given: ToolSettings): TopicSettingsOptions {
  const { maxAge, maxBytes, keepUnread, duplicateWindow } = given;
  const lists = {
    publish: given.allowPublish,
    read: given.allowRead,
    consume: given.allowConsume,
    share: given.allowShare,
    manage: given.allowManage,
  };
  const access = Object.entries(lists)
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
    encoding: given.encoding as TopicEncoding | undefined,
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
    return textOf(original) ?? { base64: Buffer.from(original).toString('base64') };
  });
}

function textOf(bytes: Uint8Array): string | undefined {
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
  const shown = (value instanceof Uint8Array ? textOf(value) : undefined) ?? toJson(value);
  return printable([offset, new Date(timeMs).toISOString(), ...info, shown].join('  '));
}

export function topicTable(topics: readonly TopicInfo[]): string[] {
  const rows = topics.map(
    ({ name, firstOffset, nextOffset, lostCount, bytes, maxAgeMs, maxBytes, keepUnread, encoding, owner, access }) => [
      name,
      lostCount === 0 ? nextOffset - firstOffset : `${nextOffset - firstOffset - lostCount}, and ${lostCount} lost`,
      nextOffset,
      sizeText(bytes),
      maxAgeMs === null ? '-' : durationText(maxAgeMs),
      `${maxBytes === null ? '-' : sizeText(maxBytes)}${keepUnread ? ', keeps unread' : ''}`,
      encoding ?? '-',
      owner || '-',
      Object.entries(access)
        .map(([action, names]) => `${action}=${names}`)
        .join(' ') || '-',
    ],
  );
  return columns([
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
    durationText(each.lagMs),
    each.kind === 'shared' ? each.deadLetterCount : '-',
    stateText(each),
    each.owner || '-',
  ]);
  return columns([['TOPIC', 'CONSUMER', 'KIND', 'LAG', 'OLDEST', 'DEAD LETTERS', 'STATE', 'OWNER'], ...rows]);
}

function stateText(consumer: ConsumerInfo): string {
  const states = {
    'retention has passed it; reset it': consumer.hasLostMessages,
    'no instance': consumer.instanceCount === 0,
    'at the limit heldMemoryBytes; newer messages wait': consumer.isAtLimit,
    retrying: consumer.retryingCount > 0,
    active: consumer.isActive,
    delayed: consumer.delayedCount > 0,
  };
  return Object.entries(states).find(([, applies]) => applies)?.[0] ?? 'idle';
}

export function inspectionLines(consumer: ConsumerInfo, inspection: Inspection | undefined): string[] {
  const { instances = [], messages = [], nowMs = 0 } = inspection ?? {};
  const { topic, name, lagMessages, lagMs } = consumer;
  const isHeldByLost = instances.some(({ isConnected, heldCount }) => !isConnected && heldCount !== 0);
  const state = isHeldByLost
    ? 'a lost worker holds messages until their deadline, or until you evict it'
    : stateText(consumer);
  const tableOf = (heading: readonly string[], rows: readonly (readonly unknown[])[]): string[] =>
    rows.length === 0 ? [] : columns([heading, ...rows]).map((line) => `  ${line}`);
  return [
    `topic=${topic} consumer=${name} lag=${lagMessages} oldest=${durationText(lagMs)}: ${state}`,
    ...tableOf(
      ['INSTANCE', 'HOST', 'PROCESS', 'HOLDS', 'STATE'],
      instances.map(({ id, host, pid, heldCount, isConnected }) => [
        id,
        host || '-',
        pid,
        heldCount ?? '-',
        isConnected ? 'connected' : 'lost',
      ]),
    ),
    ...tableOf(
      ['OFFSET', 'KEY', 'AGE', 'STATE', 'ATTEMPTS', 'NEXT ATTEMPT', 'LAST ERROR'],
      messages.map((each) => [
        each.isSentBack ? `${SENT_BACK}${each.offset}` : each.offset,
        each.key ?? '-',
        each.timeMs === null ? '-' : durationText(Math.max(0, nowMs - each.timeMs)),
        each.instance === null ? each.state : `${each.state} by ${each.instance}`,
        consumer.kind === 'shared' ? each.deliveryCount : '-',
        each.nextAttemptMs === null ? '-' : `in ${durationText(Math.max(0, each.nextAttemptMs - nowMs))}`,
        each.lastError ?? '-',
      ]),
    ),
  ];
}

export function partText(part: DamagedPart): string {
  const count = part.nextOffset - part.firstOffset;
  return `topic=${part.topic}${count === 0 ? '' : ` ${offsetsText(part)}`} messages=${count} bytes=${part.bytes}`;
}

export function grantTable(grants: readonly Grant[]): string[] {
  return columns([
    ['CALLER', 'RIGHTS', 'TOPICS'],
    ...grants.map(({ caller, rights, topics }) => [caller, rights, topics]),
  ]);
}

export function callerTable(callers: readonly CallerInfo[]): string[] {
  const rows = callers.map((each) => [
    each.name,
    each.topicCount,
    each.consumerCount,
    ...[each.topicBytes, each.deadLetterBytes, each.heldBytes].map(sizeText),
  ]);
  return columns([['CALLER', 'TOPICS', 'CONSUMERS', 'PUBLISHED', 'DEAD LETTER SIZE', 'HELD MEMORY'], ...rows]);
}
