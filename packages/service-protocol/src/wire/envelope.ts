// SPDX-License-Identifier: Apache-2.0
/**
 * The messages between clients and a typed service. Each is one MessagePack array in an ordinary session message.
 * `docs/reference/SERVICES.md` describes them for other languages.
 *
 * Only this file knows the positions of the fields, except that `batch-framing.ts` knows the position of a call's name.
 * All other code uses objects with named fields, and converts them here: `decodeX` turns an array into an object, and
 * `xFields` turns the object into an array.
 */

import { isValidName, skipPackedValues } from '@aeron/base/internal';
import { BUILT_IN_CALLS } from './built-in-calls.ts';
import { COUNT, type Field, field, isCount, mapOf } from './fields.ts';
import { PLAIN_NAME, TOPIC_NAME } from './topic-values.ts';
import { isTraceparent } from './tracing.ts';

export const PROTOCOL_VERSION = 1;
/** The maximum length of an input, result or event. It fits the 512 KiB messages of a development cluster. */
export const MAX_VALUE_LENGTH = 500_000;
/** The maximum length of a list of commands or responses. It fits one message at the minimum term length. */
export const MAX_LIST_LENGTH = 8000;
/** A longer message is not decoded. The 4096 bytes beyond the maximum value length are for a command's other fields. */
export const MAX_MESSAGE_LENGTH = MAX_VALUE_LENGTH + 4096;
/** An upper bound for the number of commands in a list of `MAX_LIST_LENGTH` bytes. */
export const MAX_LIST_COUNT = 1000;
/**
 * The `data` of a rejection that was decided before the command reached the log. The service does not remember such a
 * rejection, so another copy of the command may still run.
 */
export const NOT_LOGGED = 'not-logged';

export const HELLO = 0;
export const COMMAND = 1;
export const QUERY = 2;
export const STATUS = 3;
export const ANNOUNCE = 4;
export const ACTIVATE = 5;
export const SET_LIMIT = 6;

export interface Hello {
  readonly type: typeof HELLO;
  readonly id: number;
  readonly protocolVersion: number;
  readonly secret: number;
}

/** The fields that commands and queries share. */
export interface HandlerCall {
  readonly id: number;
  readonly name: string;
  /** The span of the caller, as in W3C Trace Context. */
  readonly traceparent: string | undefined;
  readonly input: unknown;
}

/**
 * Marks a command that a sink sends for a message. The command then also moves the sink's consumer past that message.
 * See docs/internals/typed-services.md#consumers.
 */
export interface SinkStep {
  readonly topic: string;
  readonly consumer: string;
  readonly epoch: number;
  /** The command runs only if the consumer is at this offset. */
  readonly from: number;
  readonly to: number;
}

export interface Command extends HandlerCall {
  readonly type: typeof COMMAND;
  readonly clientId: number;
  readonly secret: number;
  readonly oldestPendingId: number;
  readonly idempotencyKey: string | null;
  /** A sink's step is sent in place of the idempotency key, because it is another way to run a command only once. */
  readonly step?: SinkStep | undefined;
}

export interface Query extends HandlerCall {
  readonly type: typeof QUERY;
}

export interface Status {
  readonly type: typeof STATUS;
  readonly id: number;
}

export interface Activate {
  readonly type: typeof ACTIVATE;
  readonly id: number;
  readonly version: number;
}

export interface SetLimit {
  readonly type: typeof SET_LIMIT;
  readonly id: number;
  readonly name: string;
  /** Null removes the value that an operator has set. */
  readonly limitBytes: number | null;
}

/** A member's announcement that it has the code for the version after `fromVersion`, or for a higher feature level. */
export interface Announcement {
  readonly memberId: number;
  readonly voterIds: readonly number[];
  readonly fromVersion: number;
  readonly version: number;
  readonly schemaHash: string;
  readonly needsActivation: boolean;
  readonly featureLevel: number;
}

/** The request that carries an announcement. It gets no response. */
export interface Announce {
  readonly type: typeof ANNOUNCE;
  readonly announcement: Announcement;
  /**
   * Proves that the sender is a member. Only members know the secret, because it is in the log but never in a response.
   */
  readonly secret: string;
}

export type Request = Hello | Command | Query | Status | Announce | Activate | SetLimit;

/**
 * The message that starts a new cluster at the service version that the leader's code has. The service itself sends
 * this message, so no client can forge it.
 */
export interface FirstVersion {
  readonly version: number;
  readonly schemaHash: string;
  readonly secret: string;
  /** The heap, the disk and the storage reserve of the leader. The default limits are derived from them. */
  readonly heapBytes: number;
  readonly diskBytes: number;
  readonly reserveBytes: number;
  readonly featureLevel: number;
}

export interface Failure {
  readonly code: string;
  readonly message: string;
  readonly data?: unknown;
}

/** A response without its id. */
export type Outcome<Result = unknown> = { readonly code: null; readonly result: Result } | Failure;

export interface CallResponse {
  readonly id: number;
  readonly outcome: Outcome;
}

/** The result in each response of a standby. */
export interface StandbyOutcome {
  readonly ageMs: number;
  readonly outcome: Outcome;
}

/** The status that a typed service reports. */
export interface ServiceStatus {
  /** The version whose rules apply. */
  readonly version: number;
  /** The members that run the code of the next version. That version can be activated once all voters run its code. */
  readonly readyMembers: readonly { readonly memberId: number; readonly version: number }[];
  /** The last version whose migration failed; 0 if there is none. */
  readonly failedVersion: number;
  /** The level of the built-in rules. It rises when all voters run a release that has a higher one. */
  readonly featureLevel: number;
  /** Whether an operator keeps the feature level from rising, with `admin.holdFeatureLevel`. */
  readonly isFeatureLevelHeld: boolean;
  /** The checkpoint after the newest event. Pass it as `from` to get all later events. */
  readonly checkpoint: string;
  /** The bytes that rows and timers use. They count towards `tableMemoryBytes`. */
  readonly tableMemoryUsedBytes: number;
  /** The effective limits, in bytes. */
  readonly memoryLimits: Readonly<Record<`${'table' | 'key' | 'response'}MemoryBytes`, number>>;
  readonly diskLimits: Readonly<Record<`${'event' | 'topic' | 'deadLetter'}DiskBytes`, number>>;
}

/** Maps each request type that carries no call name to its row in `BUILT_IN_CALLS`. */
export const REQUEST_NAMES = {
  [HELLO]: 'hello',
  [STATUS]: 'status',
  [ANNOUNCE]: 'announce',
  [ACTIVATE]: 'activate',
  [SET_LIMIT]: 'setLimit',
} as const;

const CALL_NAME = field('a name, alone or with a traceparent', (value) =>
  Array.isArray(value) ? value.length === 2 && isValidName(value[0]) && isTraceparent(value[1]) : isValidName(value),
);
const STEP = mapOf({ topic: TOPIC_NAME, consumer: PLAIN_NAME, epoch: COUNT, from: COUNT, to: COUNT });
const KEY_OR_STEP = field(
  'nil, an idempotency key, or the step of a sink',
  (value) => value === null || isValidName(value) || (STEP.accepts(value) && value.from < value.to),
);
const INPUT = field('any value, or none', () => true);

/**
 * For each request type, the fields that follow the type. A request with an extra field is rejected, because that field
 * could carry arbitrary bytes into the log.
 */
const FIELDS = new Map<unknown, readonly Field[]>([
  [COMMAND, [COUNT, COUNT, COUNT, COUNT, KEY_OR_STEP, CALL_NAME, INPUT]],
  [QUERY, [COUNT, CALL_NAME, INPUT]],
  ...Object.entries(REQUEST_NAMES).map(
    ([type, name]) => [Number(type), Object.values(BUILT_IN_CALLS[name].fields)] as const,
  ),
]);

function isRequest(message: unknown): message is RequestFields {
  if (!Array.isArray(message)) {
    return false;
  }
  const fields = FIELDS.get(message[0]);
  let index = 0;
  while (fields?.[index]?.accepts(message[index + 1])) {
    index++;
  }
  return index === fields?.length && message.length <= index + 1;
}

/** The name of a command or a query, alone or with its `traceparent`. */
type CallName = string | readonly [name: string, traceparent: string];
type AnnouncementFields = readonly [
  type: typeof ANNOUNCE,
  memberId: number,
  voterIds: readonly number[],
  fromVersion: number,
  version: number,
  schemaHash: string,
  needsActivation: boolean,
  featureLevel: number,
];
type RequestFields =
  | readonly [type: typeof HELLO, id: number, protocolVersion: number, secret: number]
  | readonly [
      type: typeof COMMAND,
      id: number,
      clientId: number,
      secret: number,
      oldestPendingId: number,
      keyOrStep: string | SinkStep | null,
      name: CallName,
      input?: unknown,
    ]
  | readonly [type: typeof QUERY, id: number, name: CallName, input?: unknown]
  | readonly [type: typeof STATUS, id: number]
  | readonly [...announcement: AnnouncementFields, secret: string]
  | readonly [type: typeof ACTIVATE, id: number, version: number]
  | readonly [type: typeof SET_LIMIT, id: number, name: string, limitBytes: number | null];

/** @returns undefined if the message is not a well-formed request. */
export function decodeRequest(message: unknown): Request | undefined {
  if (!isRequest(message)) {
    return undefined;
  }
  switch (message[0]) {
    case COMMAND: {
      // Object destructuring is used because, unlike an array pattern, it needs no iterator. This code runs for every
      // command on every member.
      const { 1: id, 2: clientId, 3: secret, 4: oldestPendingId, 5: once, 6: called, 7: input } = message;
      const idempotencyKey = typeof once === 'string' ? once : null;
      const step = typeof once === 'string' || once === null ? undefined : once;
      const name = typeof called === 'string' ? called : called[0];
      const traceparent = typeof called === 'string' ? undefined : called[1];
      return { type: COMMAND, id, clientId, secret, oldestPendingId, idempotencyKey, step, name, traceparent, input };
    }
    case QUERY: {
      const [type, id, called, input] = message;
      const [name, traceparent] = typeof called === 'string' ? [called] : called;
      return { type, id, name, traceparent, input };
    }
    case HELLO: {
      const [type, id, protocolVersion, secret] = message;
      return { type, id, protocolVersion, secret };
    }
    case STATUS:
      return { type: STATUS, id: message[1] };
    case ANNOUNCE:
      return { type: ANNOUNCE, announcement: decodeAnnouncement(message), secret: message[8] };
    case ACTIVATE: {
      const [type, id, version] = message;
      return { type, id, version };
    }
    case SET_LIMIT: {
      const [type, id, name, limitBytes] = message;
      return { type, id, name, limitBytes };
    }
  }
}

export function requestFields(request: Request): RequestFields {
  switch (request.type) {
    case COMMAND: {
      const { type, id, clientId, secret, oldestPendingId, idempotencyKey, step, input } = request;
      return endingWith(
        [type, id, clientId, secret, oldestPendingId, step ?? idempotencyKey, callNameOf(request)],
        input,
      );
    }
    case QUERY:
      return endingWith([QUERY, request.id, callNameOf(request)], request.input);
    case HELLO:
      return [HELLO, request.id, request.protocolVersion, request.secret];
    case STATUS:
      return [STATUS, request.id];
    case ANNOUNCE:
      return [...announcementFields(request.announcement), request.secret];
    case ACTIVATE:
      return [ACTIVATE, request.id, request.version];
    case SET_LIMIT:
      return [SET_LIMIT, request.id, request.name, request.limitBytes];
  }
}

/**
 * Replaces the field `oldestPendingId` of an encoded command, and returns the parts of the new command.
 *
 * @param value the new value, encoded in MessagePack.
 */
export function withOldestPendingId(command: Uint8Array, value: Uint8Array): Uint8Array[] {
  const start = skipPackedValues(command, 1, command.length, 4); // type, id, clientId and secret
  return [command.subarray(0, start), value, command.subarray(skipPackedValues(command, start, command.length, 1))];
}

function callNameOf({ name, traceparent }: HandlerCall): CallName {
  return traceparent === undefined ? name : [name, traceparent];
}

/** The id for the response to any message, even to one that does not follow the envelope. */
export function responseIdOf(message: unknown): number | null {
  return Array.isArray(message) && COUNT.accepts(message[1]) ? message[1] : null;
}

/** @param fields the array of an announcement, from a request that has been checked or from a snapshot. */
export function decodeAnnouncement(fields: unknown): Announcement {
  const [, memberId, voterIds, fromVersion, version, schemaHash, needsActivation, featureLevel] =
    fields as AnnouncementFields;
  return { memberId, voterIds, fromVersion, version, schemaHash, needsActivation, featureLevel };
}

export function announcementFields(announcement: Announcement): AnnouncementFields {
  const { memberId, voterIds, fromVersion, version, schemaHash, needsActivation, featureLevel } = announcement;
  return [ANNOUNCE, memberId, voterIds, fromVersion, version, schemaHash, needsActivation, featureLevel];
}

/** @returns undefined for any other message. */
export function decodeFirstVersion(message: unknown): FirstVersion | undefined {
  const [version, schemaHash, secret, heapBytes, diskBytes, reserveBytes, featureLevel = 0] = Array.isArray(message)
    ? message
    : [];
  return isCount(version) &&
    isValidName(schemaHash) &&
    isValidName(secret) &&
    [heapBytes, diskBytes, reserveBytes, featureLevel].every(isCount)
    ? { version, schemaHash, secret, heapBytes, diskBytes, reserveBytes, featureLevel }
    : undefined;
}

export function firstVersionFields({
  version,
  schemaHash,
  secret,
  heapBytes,
  diskBytes,
  reserveBytes,
  featureLevel,
}: FirstVersion): unknown[] {
  return [version, schemaHash, secret, heapBytes, diskBytes, reserveBytes, featureLevel];
}

/** @returns undefined for any other message. */
export function decodeResponse(message: unknown): CallResponse | undefined {
  const isResponse = Array.isArray(message) && (message[1] === null || typeof message[1] === 'string');
  return isResponse ? { id: message[0], outcome: decodeOutcome(message, 1) } : undefined;
}

export function responseFields(id: number | null, outcome: Outcome): unknown[] {
  return [id, ...outcomeFields(outcome)];
}

/** @param start the index of the code. */
export function decodeOutcome(fields: readonly unknown[], start = 0): Outcome {
  const code = fields[start] as string | null;
  const value = fields[start + 1];
  return code === null ? { code, result: value } : { code, message: value as string, data: fields[start + 2] };
}

/** Returns the fields that follow the id in a response. The replicated state stores an outcome in this form. */
export function outcomeFields(outcome: Outcome): unknown[] {
  if (outcome.code !== null) {
    return endingWith([outcome.code, outcome.message], outcome.data);
  }
  return outcome.result === undefined ? [null] : [null, outcome.result];
}

export function decodeStandbyOutcome(result: unknown): StandbyOutcome {
  const fields = result as readonly [ageMs: number, ...outcome: unknown[]];
  return { ageMs: fields[0], outcome: decodeOutcome(fields, 1) };
}

export function standbyOutcomeFields({ ageMs, outcome }: StandbyOutcome): unknown[] {
  return [ageMs, ...outcomeFields(outcome)];
}

/** Whether a message is a list of commands or of responses. Commands that arrive as a list get a list in response. */
export function isList(message: unknown): message is readonly unknown[] {
  return Array.isArray(message) && Array.isArray(message[0]);
}

/**
 * Appends `value` to the fields, unless it is undefined. MessagePack can't encode undefined, so an optional value comes
 * last, where it can be left out.
 */
export function endingWith<const Fields extends unknown[], Value>(
  fields: Fields,
  value: Value | undefined,
): [...Fields, Value?] {
  if (value !== undefined) {
    fields.push(value);
  }
  return fields as unknown as [...Fields, Value?];
}
