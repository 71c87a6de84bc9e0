// SPDX-License-Identifier: Apache-2.0
/**
 * The messages between clients and a typed service. Each is one MessagePack array in an ordinary session message.
 * `docs/guides/cluster-envelope.md` describes them for other languages.
 */
import { isTraceparent } from './tracing.ts';

export const PROTOCOL_VERSION = 1;
/** The longest input, result or event. It fits the 512 KiB messages of a development cluster. */
export const MAX_VALUE_LENGTH = 500_000;
/** The longest list of commands or answers. It fits one message at the shortest term length. */
export const MAX_LIST_LENGTH = 8000;
/** Upper bound for the fields of a command or an answer besides its texts and its value. */
export const FIELDS_LENGTH = 64;
/** A longer message is not decoded. The rest is for the fields of a command. */
export const MAX_MESSAGE_LENGTH = MAX_VALUE_LENGTH + 4096;
/** No list of `MAX_LIST_LENGTH` bytes has more commands. */
export const MAX_LIST_COUNT = 1000;
export const MAX_FILTER_COUNT = 64;
const MAX_NAME_LENGTH = 255;

export const HELLO = 0;
export const COMMAND = 1;
export const QUERY = 2;
export const READ_EVENTS = 3;
export const CURSOR = 4;
export const STATUS = 5;
export const ANNOUNCE = 6;
export const ACTIVATE = 7;
export const DROP_CONSUMER = 8;

/** The name of a command or a query, alone or with the `traceparent` of W3C Trace Context. */
export type CallName = string | readonly [name: string, traceparent: string];
export type Hello = readonly [type: typeof HELLO, id: number, protocolVersion: number, secret: number];
export type Command = readonly [
  type: typeof COMMAND,
  id: number,
  callerId: number,
  secret: number,
  oldestPendingId: number,
  idempotencyKey: string | null,
  name: CallName,
  input?: unknown,
];
export type Query = readonly [type: typeof QUERY, id: number, name: CallName, input?: unknown];
/**
 * A position among the events, and the hash of all events before it. A restored cluster uses positions again, but for
 * other events, so their fingerprints differ. Without a fingerprint, the position is taken on trust.
 */
export type EventPlace = readonly [position: number, fingerprint?: number];
/** Without a position, it reads from the oldest event on, and does not wait. */
export type ReadEvents = readonly [
  type: typeof READ_EVENTS,
  id: number,
  position: number | null,
  maxLength: number,
  names: readonly string[] | null,
  fingerprint?: number,
];
/** The answer to a read: the wanted events between two places. */
export type EventBatch = readonly [events: readonly EncodedEvent[], start: EventPlace, next: EventPlace];
export type Cursor = readonly [
  type: typeof CURSOR,
  id: number,
  name: string,
  position: number | null,
  fingerprint?: number,
];
export type Status = readonly [type: typeof STATUS, id: number];
export type Activate = readonly [type: typeof ACTIVATE, id: number, version: number];
/** Without an identity, it is a consumer of the sender. */
export type DropConsumer = readonly [type: typeof DROP_CONSUMER, id: number, name: string, identity?: string];
/** A member has the code of the version that follows `fromVersion`. It has no answer. */
export type Announce = readonly [
  type: typeof ANNOUNCE,
  memberId: number,
  voterIds: readonly number[],
  fromVersion: number,
  version: number,
  outline: string,
  needsActivation: boolean,
];
/** Only members know the secret, because it is in the log and in no answer. */
export type AnnounceRequest = readonly [...announcement: Announce, secret: string];
/** A new cluster begins with the code of its leader. This is a message of the service, so no client can send it. */
export type FirstVersion = readonly [version: number, outline: string, secret: string];
export type Request =
  | Hello
  | Command
  | Query
  | ReadEvents
  | Cursor
  | Status
  | AnnounceRequest
  | Activate
  | DropConsumer;

/** An answer without its id. */
export type Outcome =
  | readonly [code: null, result?: unknown]
  | readonly [code: string, message: string, data?: unknown];
export type Answer = readonly [id: number, code: string | null, value?: unknown, data?: unknown];
/** The fingerprint is that of the next position. */
export type EncodedEvent = readonly [
  position: number,
  fingerprint: number,
  name: string,
  timeMs: number,
  data?: unknown,
];

/** The status that a typed service reports. */
export interface ServiceStatus {
  /** The version whose rules apply. */
  readonly version: number;
  /** Members that run the code of the next version. It can begin when all voters do. */
  readonly readyMembers: readonly { readonly memberId: number; readonly version: number }[];
  /** The last version whose migration has failed; 0 if there is none. */
  readonly failedVersion: number;
  /** Position of the oldest event that is retained. */
  readonly firstEventPosition: number;
  /** Position that the next event gets. */
  readonly nextEventPosition: number;
  /** The checkpoint after the newest event. Pass it as `from` to get all later events. */
  readonly checkpoint: string;
}

/** The text that applications store. */
export function checkpointText(position: number, fingerprint: number): string {
  return `${position}-${fingerprint.toString(16)}`;
}

/** @returns undefined for anything but the result of `checkpointText`. */
export function parseCheckpoint(text: unknown): EventPlace | undefined {
  const [, position, fingerprint] = (typeof text === 'string' && /^(\d{1,15})-([\da-f]{1,8})$/.exec(text)) || [];
  return fingerprint === undefined ? undefined : [Number(position), Number.parseInt(fingerprint, 16)];
}

type Check = (field: unknown) => boolean;

export const isCount: Check = (field) => Number.isSafeInteger(field) && (field as number) >= 0;
const isCountOrNull: Check = (field) => field === null || isCount(field);
const isCountOrAbsent: Check = (field) => field === undefined || isCount(field);
/** Names are stored, so they must come back unchanged from a snapshot. */
export const isName: Check = (field) =>
  typeof field === 'string' && field !== '' && field.length <= MAX_NAME_LENGTH && !/[\p{Cs}\ufeff]/u.test(field);
export const NAME_RULE = `1 to ${MAX_NAME_LENGTH} characters`;

const isIds: Check = (field) => Array.isArray(field) && field.length <= MAX_FILTER_COUNT && field.every(isCount);
const isCallName: Check = (field) =>
  Array.isArray(field) ? isName(field[0]) && isTraceparent(field[1]) : isName(field);
const isFilter: Check = (field) =>
  field === null || (Array.isArray(field) && field.length <= MAX_FILTER_COUNT && field.every(isName));

/** The fields after the type, by type. Further fields are ignored. */
const FIELDS: readonly (readonly Check[])[] = [
  [isCount, isCount, isCount],
  [isCount, isCount, isCount, isCount, (key) => key === null || isName(key), isCallName],
  [isCount, isCallName],
  [isCount, isCountOrNull, isCount, isFilter, isCountOrAbsent],
  [isCount, isName, isCountOrNull, isCountOrAbsent],
  [isCount],
  [isCount, isIds, isCount, isCount, isName, (field) => typeof field === 'boolean', isName],
  [isCount, isCount],
  [isCount, isName, (identity) => identity === undefined || typeof identity === 'string'],
];

export function isRequest(message: unknown): message is Request {
  const checks = Array.isArray(message) && isCount(message[0]) ? FIELDS[message[0]] : undefined;
  let index = 0;
  while (checks?.[index]?.((message as unknown[])[index + 1]) === true) {
    index++;
  }
  return index === checks?.length;
}

export function isAnswer(message: unknown): message is Answer {
  return Array.isArray(message) && (message[1] === null || typeof message[1] === 'string');
}

/** Commands can come as a list. Then their answers do, too. */
export function isList(message: unknown): message is readonly unknown[] {
  return Array.isArray(message) && Array.isArray(message[0]);
}

export function isFirstVersion(message: unknown): message is FirstVersion {
  return Array.isArray(message) && [isCount, isName, isName].every((check, index) => check(message[index]));
}

/** MessagePack has no undefined. So a value that may be undefined comes last, and is left out then. */
export function endingWith<const Fields extends unknown[], Value>(
  fields: Fields,
  value: Value | undefined,
): [...Fields, Value?] {
  if (value !== undefined) {
    fields.push(value);
  }
  return fields as unknown as [...Fields, Value?];
}
