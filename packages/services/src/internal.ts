// SPDX-License-Identifier: Apache-2.0
/** For other packages of this project. Not a stable API. */

export { createClient, type ServiceCalls, type StandbyCalls, setLimit } from './client/service-client.ts';
export {
  heapProblem,
  limitProblem,
  type MemoryFacts,
  memoryLimitsOf,
  neededHeap,
  withMemoryLimits,
} from './definition/memory-limits.ts';
export {
  type Handler,
  type HandlerKind,
  NO_RULES,
  outlineDifferences,
  outlineOf,
  type Permission,
  type Rules,
  usesValue,
  versionsOf,
} from './definition/rules.ts';
export type { Definition } from './definition/service-definition.ts';
export {
  type Bounds,
  type IndexSpec,
  type ReadonlyTables,
  type Schema,
  type ServiceLimits,
  type Shape,
  type TableKey,
  type TableSpecs,
  validate,
} from './definition/shape.ts';
export type { CallTransport, Envelope, RequestLimits } from './session/call-transport.ts';
export { Calls, DEFAULT_TIMEOUT_MS } from './session/calls.ts';
export type { TopicCalls } from './topics/topic.ts';
export { CALL_ERRORS, CallError, type CallErrorCode, failure, LONGEST_MESSAGE, messageOf } from './wire/call-error.ts';
export { ANSWER_HEADER_LENGTH, decode, decodeAll, encode, encodeOutcome, NIL, PackedWriter } from './wire/encoding.ts';
export {
  ACTIVATE,
  type Activate,
  ANNOUNCE,
  type Announce,
  type Announcement,
  agedOutcomeFields,
  announcementFields,
  answerFields,
  COMMAND,
  type Command,
  decodeAnnouncement,
  decodeFirstVersion,
  decodeOutcome,
  decodeRequest,
  endingWith,
  type Failure,
  type FirstVersion,
  firstVersionFields,
  type HandlerCall,
  HELLO,
  type Hello,
  idOf,
  isList,
  isName,
  MAX_LIST_COUNT,
  MAX_LIST_LENGTH,
  MAX_MESSAGE_LENGTH,
  MAX_VALUE_LENGTH,
  NOT_LOGGED,
  type Outcome,
  outcomeFields,
  PROTOCOL_VERSION,
  QUERY,
  type Request,
  requestFields,
  SET_LIMIT,
  type ServiceStatus,
  type SetLimit,
  STATUS,
} from './wire/envelope.ts';
export { FrozenCopier } from './wire/frozen-copier.ts';
export {
  bufferOf,
  countRecords,
  decodeRecord,
  encodeRecord,
  keyHashOf,
  MAX_KEY_LENGTH,
  MAX_RECORD_LENGTH,
  NO_HEADERS,
  NO_KEY,
  rawIdOf,
  recordEndOf,
  withOwnHeaders,
} from './wire/records.ts';
export {
  arrayHeaderLength,
  kindAt,
  kindOf,
  listCount,
  MAX_LIST_HEADER_LENGTH,
  NO_KIND,
  putListHeader,
  skipPackedValues,
} from './wire/scanning.ts';
export {
  type ConsumerInfo,
  checkpointText,
  deadLetterTopicOf,
  EVENTS_TOPIC,
  invalidFieldOf,
  isTopicCommand,
  isTopicQuery,
  MAX_DURATION_MS,
  type Place,
  type ReadResult,
  type RetryPolicy,
  type Run,
  type Settlement,
  type Start,
  type Taken,
  type TopicAction,
  type TopicCommands,
  type TopicInfo,
  type TopicInput,
  type TopicQueries,
  type TopicResult,
  type TopicSettings,
} from './wire/topic-calls.ts';
export { currentTracer, hasContext, parentOf, SPAN } from './wire/tracing.ts';
