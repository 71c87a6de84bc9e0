// SPDX-License-Identifier: Apache-2.0
/** For other packages of this project. Not a stable API. */

export {
  createClient,
  incarnationIdOf,
  type ServiceCalls,
  type StandbyCalls,
  setLimit,
} from './client/service-client.ts';
export {
  hasTimeLimit,
  type Interrupter,
  inputSizeProblem,
  requireBoundedValidation,
  UNDECODED_INPUT,
  withinTimeLimit,
} from './definition/input-limits.ts';
export {
  diskLimitsOf,
  heapProblem,
  type LimitInfo,
  limitProblem,
  memoryLimitsOf,
  neededHeap,
  type RulesInForce,
  snapshotBounds,
  withLimitsInForce,
} from './definition/limits.ts';
export {
  type Handler,
  type HandlerKind,
  NO_RULES,
  type Permission,
  type Rules,
  schemaHashDifferences,
  schemaHashOf,
  versionsOf,
} from './definition/rules.ts';
export type { Definition } from './definition/service-definition.ts';
export {
  type Bounds,
  type IndexSpec,
  refuseUnknownDeclaration,
  type Schema,
  type ServiceLimits,
  type Shape,
  type TableKey,
  type TableSpecs,
  validate,
} from './definition/shape.ts';
export { isSame, storedInputOf } from './definition/stored-values.ts';
export { BATCH_LENGTH, type CallTransport, type ClientHost } from './session/call-transport.ts';
export { Calls, DEFAULT_TIMEOUT_MS, refuseUnknown, resultOf } from './session/calls.ts';
export { type OutageOptions, OutageReport } from './session/outage-report.ts';
export type { OpenFrameSocket } from './thin/gateway-link.ts';
export { openGatewayTransport } from './thin/gateway-transport.ts';
export { portableHost } from './thin/portable-host.ts';
export { recordOf, VERBATIM } from './topics/messages.ts';
export { differencesOf, settingsOf } from './topics/settings.ts';
export { requireOwner } from './topics/topic.ts';
export { hasCode, TopicLink } from './topics/topic-link.ts';
export {
  BUILT_IN_CALLS,
  type BuiltInCommand,
  type BuiltInName,
  type BuiltInQuery,
  type CallInput,
  type CallResult,
  type CallRow,
  isBuiltInCommand,
  isBuiltInQuery,
  NEEDED_RIGHTS,
  type NeededRight,
  needsFreeDisk,
  resultCodecOf,
} from './wire/built-in-calls.ts';
export { bufferOf } from './wire/bytes.ts';
export {
  CALL_ERRORS,
  CallError,
  type CallErrorCode,
  failure,
  failureText,
  isRefusalByService,
  LONGEST_MESSAGE,
  messageOf,
} from './wire/call-error.ts';
export {
  type Damage,
  damageAdvice,
  damageText,
  joinedLosses,
  type Loss,
  offsetsText,
  type Verified,
} from './wire/damage.ts';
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
  decodeAnswer,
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
  MAX_LIST_COUNT,
  MAX_LIST_LENGTH,
  MAX_MESSAGE_LENGTH,
  MAX_VALUE_LENGTH,
  NOT_LOGGED,
  type Outcome,
  outcomeFields,
  PROTOCOL_VERSION,
  QUERY,
  REQUEST_NAMES,
  type Request,
  requestFields,
  SET_LIMIT,
  type ServiceStatus,
  type SetLimit,
  type SinkStep,
  STATUS,
} from './wire/envelope.ts';
export {
  between,
  COUNT,
  either,
  type Field,
  type Fields,
  FLAG,
  field,
  fieldProblemOf,
  type JsonSchema,
  listOf,
  mapOf,
  matching,
  NAME,
  oneOf,
  optionsProblem,
  textUpTo,
  type ValueOf,
} from './wire/fields.ts';
export { FrozenCopier } from './wire/frozen-copier.ts';
export {
  ANSWER_FRAME,
  type ControlFrame,
  DROPPED_UPGRADE,
  decodeControlFrame,
  encodeControlFrame,
  frameOf,
  GATEWAY_PROTOCOL,
  MAX_FRAME_LENGTH,
  MAX_TOKEN_LENGTH,
  MESSAGE_FRAME,
  PART_FRAME,
  type PassingReason,
  QUERY_FRAME,
} from './wire/gateway-frames.ts';
export {
  type Inspection,
  type InstanceInfo,
  MAX_INSPECTED_INSTANCES,
  MAX_INSPECTED_MESSAGES,
  type WaitingMessage,
} from './wire/inspection.ts';
export { isPlainLoopback } from './wire/plain-loopback.ts';
export {
  countRecords,
  type DecodedRecord,
  decodeRecord,
  dueMsOf,
  encodeRecord,
  hasWaitAt,
  isPackedAt,
  keyHashOf,
  MAX_KEY_LENGTH,
  MAX_RECORD_LENGTH,
  NO_HEADERS,
  NO_KEY,
  OWN_HEADER_PREFIX,
  rawIdOf,
  recordEndOf,
  withOwnHeaders,
} from './wire/records.ts';
export { RESOURCE_NAMES, RESOURCES, type Resource } from './wire/resources.ts';
export { READ_RESULT, RUN_LENGTH } from './wire/results.ts';
export {
  type Acquired,
  type CallerInfo,
  type ConsumerInfo,
  type ConsumerPlace,
  checkpointText,
  deadLetterTopicOf,
  EVENTS_TOPIC,
  EVERY_CALLER,
  type Grant,
  grantKeyOf,
  type KnownStart,
  MAX_DURATION_MS,
  type OpenedTopic,
  PLAIN_NAME,
  type Place,
  parseCheckpoint,
  parseTopicName,
  type ReadResult,
  type Run,
  type SettingOrigins,
  type Start,
  settingEntriesOf,
  TOPIC_ACTIONS,
  TOPIC_NAME,
  TOPIC_RIGHTS,
  type TopicEncoding,
  type TopicInfo,
  type TopicName,
  type TopicRight,
  type TopicSettings,
} from './wire/topic-values.ts';
export { currentTracer, hasContext, parentOf, SPAN } from './wire/tracing.ts';
export { hasTooManyValues, MAX_DECODED_DEPTH, SLOTS_PER_VALUE, slotCountOf } from './wire/value-counts.ts';
export {
  type Credit,
  type ExtendedMessage,
  type FailedMessage,
  type InstanceOrigin,
  LEASED_LENGTH,
  type Leased,
  MAX_ERROR_LENGTH,
  MAX_TAKE_COUNT,
  REPEAT_LENGTH,
  REPEAT_REASONS,
  type Received,
  type Repeat,
  type RepeatReason,
  type RetryPolicy,
  type TakeResult,
  type WorkReport,
} from './wire/work-values.ts';
