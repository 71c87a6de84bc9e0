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
import { SIMPLE_NAME, TOPIC_NAME } from './topic-values.ts';
import {
  hasOnlyTraceparent,
  isTraceContext,
  isTraceparent,
  TRACE_CONTEXT_LEVEL,
  type TraceContext,
} from './trace-context.ts';

export const PROTOCOL_VERSION = 1;
/** The maximum length of an input, result or event, chosen to fit a development cluster's 512 KiB messages. */
export const MAX_VALUE_LENGTH = 500_000;
/** The maximum byte length of a list of commands or responses. It fits in one message at the minimum term length. */
export const MAX_LIST_LENGTH = 8000;
/** The maximum length of a message that is decoded. The extra 4096 bytes are for a command's other fields. */
export const MAX_MESSAGE_LENGTH = MAX_VALUE_LENGTH + 4096;
/** An upper bound for the number of commands in a list of `MAX_LIST_LENGTH` bytes. */
export const MAX_LIST_COUNT = 1000;
/**
 * The `data` of an error for a command that was rejected before it entered the log. Such a rejection is not stored, so
 * a duplicate of the command may still run.
 */
export const NOT_LOGGED = 'not-logged';

/** From this feature level on, a command can have `ignoredFields`. */
export const KEPT_FIELDS_LEVEL = 4;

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
  readonly trace: TraceContext | undefined;
  readonly input: unknown;
  /** The paths of the input's fields that the caller's schema ignores. If set, the handler must get all others. */
  readonly ignoredFields?: readonly string[] | undefined;
}

/**
 * The update of a consumer's offset that a sink attaches to a command. Applying the command also advances the sink's
 * consumer past the source message. See docs/internals/typed-services.md#consumers.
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
  /** A sink sends this instead of an idempotency key, because the offset check also deduplicates the command. */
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
  /** The new limit. Null removes an operator's override. */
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
  /** Proves that the sender is a member. The secret is in the log but never in a response, so only members know it. */
  readonly secret: string;
}

export type Request = Hello | Command | Query | Status | Announce | Activate | SetLimit;

/** Initializes a new cluster with the leader's service version. The service sends it, so clients cannot forge it. */
export interface FirstVersion {
  readonly version: number;
  readonly schemaHash: string;
  readonly secret: string;
  /** The leader's heap size, disk size and storage reserve, from which the default limits are derived. */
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

/** The result in each response of a standby: the outcome, and the age of the standby's state. */
export interface StandbyOutcome {
  readonly ageMs: number;
  readonly outcome: Outcome;
}

/** The status that a typed service reports. */
export interface ServiceStatus {
  /** The active service version. */
  readonly version: number;
  /** The members that run the code of the next version. That version can be activated once all voters run its code. */
  readonly readyMembers: readonly { readonly memberId: number; readonly version: number }[];
  /** The last version whose migration failed; 0 if there is none. */
  readonly failedVersion: number;
  /** The version of the built-in replicated behaviour. It rises when all voters support a higher level. */
  readonly featureLevel: number;
  /** Whether an operator pinned the feature level with `admin.holdFeatureLevel`. */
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

const CALL_NAME = field('a name, alone or with a trace context', (value) =>
  Array.isArray(value)
    ? value.length === 2 && isValidName(value[0]) && (isTraceparent(value[1]) || isTraceContext(value[1]))
    : isValidName(value),
);
const SINK_STEP_FIELD = mapOf({ topic: TOPIC_NAME, consumer: SIMPLE_NAME, epoch: COUNT, from: COUNT, to: COUNT });
const IDEMPOTENCY_KEY_OR_STEP = field(
  'nil, an idempotency key, or the step of a sink',
  (value) => value === null || isValidName(value) || (SINK_STEP_FIELD.accepts(value) && value.from < value.to),
);
const INPUT = field('any value, or none', () => true);
const FIELD_PATHS = field(
  'a list of paths, or none',
  (value) => value === undefined || (Array.isArray(value) && value.every((path) => typeof path === 'string')),
);

/** The fields of each request type. Unknown fields are rejected, as they could put arbitrary bytes in the log. */
const FIELDS_BY_REQUEST_TYPE = new Map<unknown, readonly Field[]>([
  [COMMAND, [COUNT, COUNT, COUNT, COUNT, IDEMPOTENCY_KEY_OR_STEP, CALL_NAME, INPUT, FIELD_PATHS]],
  [QUERY, [COUNT, CALL_NAME, INPUT, FIELD_PATHS]],
  ...Object.entries(REQUEST_NAMES).map(
    ([type, name]) => [Number(type), Object.values(BUILT_IN_CALLS[name].fields)] as const,
  ),
]);

function isRequest(message: unknown): message is RequestFields {
  if (!Array.isArray(message)) {
    return false;
  }
  const fields = FIELDS_BY_REQUEST_TYPE.get(message[0]);
  let index = 0;
  while (fields?.[index]?.accepts(message[index + 1])) {
    index++;
  }
  return index === fields?.length && message.length <= index + 1;
}

/** The name of a command, a query or a timer: alone, with its `traceparent`, or with its whole trace context. */
export type CallName = string | readonly [name: string, trace: string | TraceContext];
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
      ignoredFields?: readonly string[],
    ]
  | readonly [type: typeof QUERY, id: number, name: CallName, input?: unknown, ignoredFields?: readonly string[]]
  | readonly [type: typeof STATUS, id: number]
  | readonly [...announcement: AnnouncementFields, secret: string]
  | readonly [type: typeof ACTIVATE, id: number, version: number]
  | readonly [type: typeof SET_LIMIT, id: number, name: string, limitBytes: number | null];

/** Decodes a request. Returns undefined if the message is malformed. */
export function decodeRequest(message: unknown): Request | undefined {
  if (!isRequest(message)) {
    return undefined;
  }
  switch (message[0]) {
    case COMMAND: {
      // Array destructuring would allocate an iterator, and this runs for every command on every member.
      const { 1: id, 2: clientId, 3: secret, 4: oldestPendingId, 5: keyOrStep, 6: callName, 7: input } = message;
      const idempotencyKey = typeof keyOrStep === 'string' ? keyOrStep : null;
      const step = typeof keyOrStep === 'string' || keyOrStep === null ? undefined : keyOrStep;
      const name = nameOf(callName);
      const trace = traceOf(callName);
      const { 0: type, 8: ignoredFields } = message;
      return { type, id, clientId, secret, oldestPendingId, idempotencyKey, step, name, trace, input, ignoredFields };
    }
    case QUERY: {
      const [type, id, callName, input, ignoredFields] = message;
      return { type, id, name: nameOf(callName), trace: traceOf(callName), input, ignoredFields };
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
      const { type, id, clientId, secret, oldestPendingId, idempotencyKey, step, name, trace, input } = request;
      const fields = appendOptional(
        [type, id, clientId, secret, oldestPendingId, step ?? idempotencyKey, callNameOf(name, trace)],
        input,
      );
      return appendOptional(fields, request.ignoredFields);
    }
    case QUERY: {
      const { id, name, trace, input, ignoredFields } = request;
      return appendOptional(appendOptional([QUERY, id, callNameOf(name, trace)], input), ignoredFields);
    }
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

/** Returns the parts of an encoded command, with `oldestPendingId` replaced by the MessagePack-encoded `value`. */
export function withOldestPendingId(command: Uint8Array, value: Uint8Array): Uint8Array[] {
  const start = skipPackedValues(command, 1, command.length, 4); // skips type, id, clientId and secret
  return [command.subarray(0, start), value, command.subarray(skipPackedValues(command, start, command.length, 1))];
}

export function callNameOf(name: string, trace: TraceContext | undefined): CallName {
  return trace === undefined ? name : [name, hasOnlyTraceparent(trace) ? (trace['traceparent'] as string) : trace];
}

export function nameOf(callName: CallName): string {
  return typeof callName === 'string' ? callName : callName[0];
}

export function traceOf(callName: CallName): TraceContext | undefined {
  const trace = typeof callName === 'string' ? undefined : callName[1];
  return typeof trace === 'string' ? { traceparent: trace } : trace;
}

/** Returns undefined for a request that a member at this feature level would not understand, as for a malformed one. */
export function withinFeatureLevel(request: Request | undefined, featureLevel: number): Request | undefined {
  if (request?.type === COMMAND && request.ignoredFields !== undefined && featureLevel < KEPT_FIELDS_LEVEL) {
    return undefined;
  }
  const trace = request?.type === COMMAND || request?.type === QUERY ? request.trace : undefined;
  return trace === undefined || featureLevel >= TRACE_CONTEXT_LEVEL || hasOnlyTraceparent(trace) ? request : undefined;
}

/** Returns the id to use in the response to a message, or null if a malformed message has none. */
export function responseIdOf(message: unknown): number | null {
  return Array.isArray(message) && COUNT.accepts(message[1]) ? message[1] : null;
}

/** Decodes an announcement from a validated request or from a snapshot. */
export function decodeAnnouncement(fields: unknown): Announcement {
  const [, memberId, voterIds, fromVersion, version, schemaHash, needsActivation, featureLevel] =
    fields as AnnouncementFields;
  return { memberId, voterIds, fromVersion, version, schemaHash, needsActivation, featureLevel };
}

export function announcementFields(announcement: Announcement): AnnouncementFields {
  const { memberId, voterIds, fromVersion, version, schemaHash, needsActivation, featureLevel } = announcement;
  return [ANNOUNCE, memberId, voterIds, fromVersion, version, schemaHash, needsActivation, featureLevel];
}

/** Decodes a `FirstVersion` message. Returns undefined for any other message. */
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

/** Decodes a response. Returns undefined for any other message. */
export function decodeResponse(message: unknown): CallResponse | undefined {
  const isResponse = Array.isArray(message) && (message[1] === null || typeof message[1] === 'string');
  return isResponse ? { id: message[0], outcome: decodeOutcome(message, 1) } : undefined;
}

export function responseFields(id: number | null, outcome: Outcome): unknown[] {
  return [id, ...outcomeFields(outcome)];
}

/** Decodes an outcome. `start` is the index of its error code in `fields`. */
export function decodeOutcome(fields: readonly unknown[], start = 0): Outcome {
  const code = fields[start] as string | null;
  const value = fields[start + 1];
  return code === null ? { code, result: value } : { code, message: value as string, data: fields[start + 2] };
}

/** Returns the fields that follow the id in a response. The replicated state stores an outcome in this form. */
export function outcomeFields(outcome: Outcome): unknown[] {
  if (outcome.code !== null) {
    return appendOptional([outcome.code, outcome.message], outcome.data);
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

/** Appends `value` if it is defined. MessagePack has no undefined, so optional values come last and are omitted. */
export function appendOptional<const Fields extends unknown[], Value>(
  fields: Fields,
  value: Value | undefined,
): [...Fields, Value?] {
  if (value !== undefined) {
    fields.push(value);
  }
  return fields as unknown as [...Fields, Value?];
}
