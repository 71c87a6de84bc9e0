// SPDX-License-Identifier: Apache-2.0
/** For other packages of this project. Not a stable API. */

export {
  createClient,
  getIncarnationId,
  type ServiceCalls,
  type StandbyCalls,
  setLimit,
} from './client/service-client.ts';
export {
  hasValidationTimeout,
  type Interrupter,
  inputSizeProblem,
  requireBoundedValidation,
  runWithTimeout,
  UNDECODED_INPUT,
} from './definition/input-limits.ts';
export {
  diskLimitsOf,
  type EffectiveRules,
  heapProblem,
  type LimitInfo,
  limitProblem,
  memoryLimitsOf,
  requiredHeap,
  snapshotBounds,
  withEffectiveLimits,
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
  rejectUnknownDeclaration,
  type Schema,
  type ServiceLimits,
  type Shape,
  type TableKey,
  type TableSpecs,
  validate,
} from './definition/shape.ts';
export { isSame, storedInputOf } from './definition/stored-values.ts';
export { BATCH_LENGTH, type CallTransport, type ClientHost } from './session/call-transport.ts';
export { Calls, DEFAULT_TIMEOUT_MS, rejectUnknown, resultOf } from './session/calls.ts';
export { type OutageOptions, OutageReport } from './session/outage-report.ts';
export type { OpenFrameSocket } from './thin/gateway-link.ts';
export { openGatewayTransport } from './thin/gateway-transport.ts';
export { portableHost } from './thin/portable-host.ts';
export { encodeMessage, VERBATIM } from './topics/messages.ts';
export { differencesOf, parseTopicSettings } from './topics/settings.ts';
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
  needsFreeDisk,
  REQUIRED_PERMISSIONS,
  type RequiredPermission,
  resultCodecOf,
} from './wire/built-in-calls.ts';
export { bufferOf } from './wire/bytes.ts';
export {
  CALL_ERRORS,
  CallError,
  type CallErrorCode,
  errorMessageOf,
  failure,
  failureMessage,
  isRejectionByService,
  MAX_ERROR_MESSAGE_LENGTH,
} from './wire/call-error.ts';
export {
  type CorruptionReport,
  corruptionAdvice,
  corruptionText,
  formatOffsets,
  type Loss,
  mergeLosses,
  type Verified,
} from './wire/corruption.ts';
export {
  decode,
  decodeAll,
  encode,
  encodeOutcome,
  NIL,
  PackedWriter,
  RESPONSE_HEADER_LENGTH,
} from './wire/encoding.ts';
export {
  ACTIVATE,
  type Activate,
  ANNOUNCE,
  type Announce,
  type Announcement,
  announcementFields,
  COMMAND,
  type Command,
  decodeAnnouncement,
  decodeFirstVersion,
  decodeOutcome,
  decodeRequest,
  decodeResponse,
  endingWith,
  type Failure,
  type FirstVersion,
  firstVersionFields,
  type HandlerCall,
  HELLO,
  type Hello,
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
  responseFields,
  responseIdOf,
  SET_LIMIT,
  type ServiceStatus,
  type SetLimit,
  type SinkStep,
  STATUS,
  standbyOutcomeFields,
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
  stringUpTo,
  type ValueOf,
} from './wire/fields.ts';
export { FrozenCopier } from './wire/frozen-copier.ts';
export {
  type ControlFrame,
  DROPPED_UPGRADE,
  decodeControlFrame,
  encodeControlFrame,
  encodeFrame,
  GATEWAY_PROTOCOL,
  MAX_FRAME_LENGTH,
  MAX_TOKEN_LENGTH,
  MESSAGE_FRAME,
  PART_FRAME,
  QUERY_FRAME,
  RESPONSE_FRAME,
  type TransientReason,
} from './wire/gateway-frames.ts';
export {
  type Inspection,
  type InstanceInfo,
  MAX_INSPECTED_INSTANCES,
  MAX_INSPECTED_MESSAGES,
  type WaitingMessage,
} from './wire/inspection.ts';
export { allowsPlaintext } from './wire/plaintext-hosts.ts';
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
  RESERVED_HEADER_PREFIX,
  rawIdOf,
  recordEndOf,
  withReservedHeaders,
} from './wire/records.ts';
export { RESOURCE_NAMES, RESOURCES, type Resource } from './wire/resources.ts';
export { BATCH_OVERHEAD_LENGTH, READ_RESULT } from './wire/results.ts';
export {
  type Acquired,
  type CallerInfo,
  type ConsumerInfo,
  type ConsumerProgress,
  deadLetterTopicOf,
  EVENTS_TOPIC,
  EVERY_CALLER,
  formatCheckpoint,
  type Grant,
  grantKeyOf,
  type KnownStart,
  MAX_DURATION_MS,
  type OpenedTopic,
  PLAIN_NAME,
  parseCheckpoint,
  parseTopicName,
  type ReadResult,
  type RecordBatch,
  type SettingOrigins,
  type Start,
  settingEntriesOf,
  TOPIC_ACTIONS,
  TOPIC_NAME,
  TOPIC_PERMISSIONS,
  type TopicCursor,
  type TopicEncoding,
  type TopicInfo,
  type TopicName,
  type TopicPermission,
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
  REDELIVERY_LENGTH,
  REDELIVERY_REASONS,
  type Received,
  type Redelivery,
  type RedeliveryReason,
  type RetryPolicy,
  type TakeResult,
  type WorkReport,
} from './wire/work-values.ts';
