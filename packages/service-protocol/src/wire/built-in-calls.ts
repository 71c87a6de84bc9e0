// SPDX-License-Identifier: Apache-2.0
/**
 * The table of built-in calls, which every typed service supports. Each row defines how a call is validated, which
 * permission it requires, and whether it is rejected on a full disk. The client's types and `docs/reference/CALLS.md`
 * are also derived from the rows. See docs/internals/typed-services.md#permissions-and-quotas.
 */

import { LOSS, type VerifyStepResult } from './corruption.ts';
import {
  BYTES,
  between,
  COUNT,
  either,
  type Field,
  type Fields,
  FLAG,
  listOf,
  mapOf,
  NAME,
  oneOf,
  orNull,
  partialMapOf,
  stringUpTo,
  type ValuesOf,
} from './fields.ts';
import { type Inspection, MAX_ERROR_SUFFIX_LENGTH } from './inspection.ts';
import { RESOURCES, type Resource } from './resources.ts';
import { EMPTY_RESULT, PUBLISH_RESULT, plain, READ_RESULT, type ResultCodec } from './results.ts';
import {
  type Acquired,
  type CallerInfo,
  type ConsumerInfo,
  type ConsumerProgress,
  type Deletion,
  type Grant,
  MAX_ACCESS_COUNT,
  MAX_DURATION_MS,
  MAX_FILTER_COUNT,
  MIN_AGE_MS,
  MIN_TOPIC_LENGTH,
  type OpenedTopic,
  type Removed,
  type ResolvedStart,
  SIMPLE_NAME,
  type Start,
  TOPIC_ACTIONS,
  TOPIC_ENCODINGS,
  TOPIC_NAME,
  TOPIC_PATTERN,
  TOPIC_PERMISSIONS,
  type TopicCursor,
  type TopicInfo,
  type TopicSettings,
} from './topic-values.ts';
import {
  FAILURE_REASONS,
  MAX_CONCURRENCY,
  MAX_ERROR_LENGTH,
  MAX_HOST_LENGTH,
  MAX_OUTPUT_COUNT,
  MAX_TAKE_COUNT,
  type Received,
  type TakeResult,
} from './work-values.ts';

/**
 * The permissions that a built-in call can require, each with a description of the callers that have it. The cluster's
 * `Guard` has a rule for each.
 */
export const REQUIRED_PERMISSIONS = {
  none: 'Any caller that can connect.',
  member: 'A cluster member.',
  admin:
    "A caller allowed by the service's `'admin'` permission. If the service defines no such permission, the caller must be a cluster member.",
  create: 'A caller with the `create` permission for the topic name.',
  see: 'A caller with the `read`, `manage` or `publish` permission. For dead letters, `publish` is not enough.',
  publish: 'A caller with the `publish` permission. No caller may publish events or dead letters.',
  read: 'A caller with the `read` permission. If the call names a consumer, the caller also needs the `consume` permission, and the `share` permission for the consumer of another caller.',
  consume:
    "A caller with the `read` and `consume` permissions. Using another caller's consumer or dead letters also requires the `share` permission.",
  manage: 'A caller with the `manage` permission.',
  delete:
    'A caller with the `manage` permission. The dead letters of a consumer can also be deleted by any caller that may use that consumer.',
} as const;

export type RequiredPermission = keyof typeof REQUIRED_PERMISSIONS;

/** Pairs each permission with the topic or consumer fields that its check needs. A row without them won't compile. */
type PermissionWithFields =
  | { readonly permission: 'none' | 'member' | 'admin' }
  | { readonly permission: 'consume'; readonly fields: typeof CONSUMER_FIELDS }
  | { readonly permission: Exclude<RequiredPermission, 'consume'>; readonly fields: typeof TOPIC_FIELDS };

export type CallRow = PermissionWithFields & {
  /**
   * How the call is sent. A command or query has a reserved name, and its input is a map of the fields. So it is
   * deduplicated, scheduled and traced like a service's own commands and queries. A request has its own message type in
   * the envelope, and its fields are positional.
   */
  readonly kind: 'command' | 'query' | 'request';
  readonly doc: string;
  /** The call's fields. All are required, and no others are allowed. */
  readonly fields: Fields;
  readonly result: ResultCodec<unknown>;
  /**
   * The resources whose usage the call can increase, immediately or through a later timer. The memory for a command's
   * stored response is not listed, because every command uses it.
   */
  readonly grows: readonly Resource[];
  /**
   * The fixed cost of the call in `maxWork` units; a per-byte cost is added. This cost limits how many commands can run
   * in one log entry. Admission control separately accounts for each call's execution time.
   */
  readonly work: number;
};

/** The estimated cost of a command that may scan all topics, or all of a consumer's in-flight messages. */
const FULL_SCAN_COST = 200_000;
const MAX_VOTER_COUNT = 64;
const MAX_PAGE_KEY_LENGTH = 512;

const DURATION = between(1, MAX_DURATION_MS);
const DURATION_OR_ZERO = between(0, MAX_DURATION_MS);
const START: Field<Start> = either(
  oneOf('start', 'now'),
  mapOf({ offset: COUNT, fingerprint: COUNT }),
  mapOf({ offset: COUNT }),
  mapOf({ timeMs: COUNT }),
);
const START_WITHOUT_TIME: Field<ResolvedStart> = either(oneOf('start', 'now'), mapOf({ offset: COUNT }));
const CALLERS = orNull(listOf(MAX_ACCESS_COUNT, NAME));
const SETTINGS: Field<Partial<TopicSettings>> = partialMapOf({
  maxAgeMs: orNull(between(MIN_AGE_MS, MAX_DURATION_MS)),
  maxBytes: orNull(between(MIN_TOPIC_LENGTH)),
  keepUnread: FLAG,
  duplicateWindowMs: DURATION,
  encoding: oneOf(...TOPIC_ENCODINGS),
  access: partialMapOf(Object.fromEntries(TOPIC_ACTIONS.map((action) => [action, CALLERS]))),
});

const TOPIC_FIELDS = { topic: TOPIC_NAME };
const CONSUMER_FIELDS = { topic: TOPIC_NAME, consumer: SIMPLE_NAME };
const HOST_AND_PID_FIELDS = { host: stringUpTo(MAX_HOST_LENGTH), pid: COUNT };
const LEASE_FIELDS = { lease: COUNT, id: COUNT };
const IDS_BY_LEASE = listOf(MAX_TAKE_COUNT, mapOf({ lease: COUNT, ids: listOf(MAX_TAKE_COUNT, COUNT) }));
const FAILURE_FIELDS = {
  reason: oneOf(...FAILURE_REASONS),
  error: stringUpTo(MAX_ERROR_LENGTH),
  next: orNull(either(DURATION_OR_ZERO, oneOf('never'))),
};
/** The pagination fields of a query. A page starts after the name in `after`, and an empty page ends the list. */
const PAGE_FIELDS = { after: stringUpTo(MAX_PAGE_KEY_LENGTH), maxBytes: COUNT };
const GRANT_FIELDS = {
  caller: NAME,
  topics: TOPIC_PATTERN,
  permissions: listOf(TOPIC_PERMISSIONS.length, oneOf(...TOPIC_PERMISSIONS)),
};

const OPENED_TOPIC = plain<OpenedTopic>('`{ info, ownership, setBy?, time? }`, where `info` is a `TopicInfo`');
const SERVICE_STATUS = plain<unknown>('a `ServiceStatus`');

export const BUILT_IN_CALLS = {
  hello: {
    kind: 'request',
    doc: 'Registers a client, so that the service stores the responses to its commands for deduplication.',
    fields: { id: COUNT, protocolVersion: COUNT, secret: COUNT },
    result: plain<number>("the caller's id"),
    permission: 'none',
    grows: ['responseMemoryBytes'],
    work: 0,
  },
  status: {
    kind: 'request',
    doc: 'Returns the version and the limits of the service.',
    fields: { id: COUNT },
    result: SERVICE_STATUS,
    permission: 'none',
    grows: [],
    work: 0,
  },
  announce: {
    kind: 'request',
    doc: 'Announces that a member has the code for the next service version or for a higher feature level. To announce only one of the two, set the other field (`version` or `featureLevel`) to 0.',
    fields: {
      memberId: COUNT,
      voterIds: listOf(MAX_VOTER_COUNT, COUNT),
      fromVersion: COUNT,
      version: COUNT,
      schemaHash: NAME,
      needsActivation: FLAG,
      featureLevel: COUNT,
      secret: NAME,
    },
    result: EMPTY_RESULT,
    permission: 'member',
    grows: [],
    work: 0,
  },
  activate: {
    kind: 'request',
    doc: 'Activates a service version that is waiting for manual activation.',
    fields: { id: COUNT, version: COUNT },
    result: EMPTY_RESULT,
    permission: 'admin',
    grows: ['tableMemoryBytes', 'eventDiskBytes', 'topicDiskBytes'],
    work: 0,
  },
  setLimit: {
    kind: 'request',
    doc: 'Changes a service limit on all members.',
    fields: { id: COUNT, name: NAME, limitBytes: orNull(COUNT) },
    result: SERVICE_STATUS,
    permission: 'admin',
    grows: [],
    work: 0,
  },
  'aeron.create': {
    kind: 'command',
    doc: 'Creates a topic that the caller owns. If the topic already exists, the call only describes it, as `aeron.topic` does.',
    fields: { topic: SIMPLE_NAME, settings: SETTINGS },
    result: OPENED_TOPIC,
    permission: 'create',
    grows: ['topicNames'],
    work: FULL_SCAN_COST,
  },
  'aeron.configure': {
    kind: 'command',
    doc: 'Changes the given topic settings. The new values take precedence over any that applications later declare with `aeron.declare`.',
    fields: { ...TOPIC_FIELDS, settings: SETTINGS },
    result: plain<TopicInfo>('a `TopicInfo`'),
    permission: 'manage',
    grows: [],
    work: FULL_SCAN_COST,
  },
  'aeron.declare': {
    kind: 'command',
    doc: 'Applies the topic settings that an application declares. A setting is applied if it is still unset, or if the new value retains more data than the value that another application declared.',
    fields: { ...TOPIC_FIELDS, settings: SETTINGS },
    result: plain<TopicInfo>('a `TopicInfo`'),
    permission: 'manage',
    grows: [],
    work: FULL_SCAN_COST,
  },
  'aeron.delete': {
    kind: 'command',
    doc: 'Deletes a topic with its consumers and dead letters, or only the dead letters of one consumer.',
    fields: TOPIC_FIELDS,
    result: plain<Deletion>('`{ existedAtMs, logPosition }`: the last moment before the deletion'),
    permission: 'delete',
    grows: [],
    work: FULL_SCAN_COST,
  },
  'aeron.publish': {
    kind: 'command',
    doc: "Appends a batch of records, which must have the topic's encoding.",
    fields: { ...TOPIC_FIELDS, records: BYTES },
    result: PUBLISH_RESULT,
    permission: 'publish',
    grows: ['topicDiskBytes', 'keyMemoryBytes', 'inFlightMemoryBytes', 'delayedMemoryBytes'],
    work: 0,
  },
  'aeron.acquire': {
    kind: 'command',
    doc: 'Makes an application instance the only active instance of an exclusive consumer. If the consumer does not exist and `from` is not nil, the consumer is created at that position.',
    fields: {
      ...CONSUMER_FIELDS,
      from: orNull(START_WITHOUT_TIME),
      instance: COUNT,
      hasOwnCheckpoint: FLAG,
      ...HOST_AND_PID_FIELDS,
    },
    result: plain<Acquired | null>(
      '`{ epoch, offset, initialOffset, isNew, lost, skipped }`, or nil while another instance holds the consumer',
    ),
    permission: 'consume',
    grows: ['consumerNames', 'topicConsumers', 'consumerMetrics'],
    work: FULL_SCAN_COST,
  },
  'aeron.commit': {
    kind: 'command',
    doc: 'Stores the position of an exclusive consumer. With `isLast`, it also releases the consumer. `error` is the reason why the instance stopped at this offset.',
    fields: {
      ...CONSUMER_FIELDS,
      epoch: COUNT,
      offset: COUNT,
      isLast: FLAG,
      error: orNull(stringUpTo(MAX_ERROR_SUFFIX_LENGTH)),
    },
    result: plain<number>('the offset up to which a previous instance reported progress with `aeron.commitLate`, or 0'),
    permission: 'consume',
    grows: [],
    work: 2000,
  },
  'aeron.commitLate': {
    kind: 'command',
    doc: 'Reports the progress of an instance that no longer holds its exclusive consumer. Later instances skip the messages that it processed.',
    fields: { ...CONSUMER_FIELDS, epoch: COUNT, offset: COUNT },
    result: EMPTY_RESULT,
    permission: 'consume',
    grows: [],
    work: 2000,
  },
  'aeron.join': {
    kind: 'command',
    doc: 'Adds a worker to a shared consumer. If the consumer does not exist and `from` is not nil, the consumer is created at that position. An option that is nil keeps the value set by the other workers.',
    fields: {
      ...CONSUMER_FIELDS,
      from: orNull(START_WITHOUT_TIME),
      instance: COUNT,
      ...HOST_AND_PID_FIELDS,
      maxDeliveries: orNull(between(1)),
      backoffMs: orNull(DURATION_OR_ZERO),
      maxBackoffMs: orNull(DURATION_OR_ZERO),
    },
    result: EMPTY_RESULT,
    permission: 'consume',
    grows: ['consumerNames', 'topicConsumers', 'consumerMetrics', 'topicNames', 'workers', 'inFlightMemoryBytes'],
    work: FULL_SCAN_COST,
  },
  'aeron.take': {
    kind: 'command',
    doc: "Reports the outcomes of a worker's messages, renews its leases, and requests more messages. `received` is the number of the last lease that the worker received. With `isStopping`, the worker is removed once it has no messages in flight.",
    fields: {
      ...CONSUMER_FIELDS,
      instance: COUNT,
      received: COUNT,
      isStopping: FLAG,
      concurrency: between(0, MAX_CONCURRENCY),
      prefetchCount: between(0, MAX_TAKE_COUNT),
      keyBatchLength: between(1, MAX_TAKE_COUNT),
      maxBytes: COUNT,
      leaseMs: DURATION,
      clockMs: COUNT,
      done: IDS_BY_LEASE,
      failed: listOf(MAX_TAKE_COUNT, mapOf({ ...LEASE_FIELDS, ...FAILURE_FIELDS })),
      released: IDS_BY_LEASE,
      extended: listOf(MAX_TAKE_COUNT, mapOf({ ...LEASE_FIELDS, durationMs: DURATION, isIsolated: FLAG })),
    },
    result: plain<TakeResult>('`{ lost, expired }`'),
    permission: 'consume',
    grows: ['inFlightMemoryBytes', 'deadLetterDiskBytes'],
    work: 30_000,
  },
  'aeron.finish': {
    kind: 'command',
    doc: 'Acknowledges one message of a worker, and appends the messages that its handler published (the outputs). If the message is already acknowledged, nothing is appended. Each output must name a different topic, for which the caller needs the `publish` permission. The records of an output must not have message ids.',
    fields: {
      ...CONSUMER_FIELDS,
      ...LEASE_FIELDS,
      outputs: listOf(MAX_OUTPUT_COUNT, mapOf({ ...TOPIC_FIELDS, records: BYTES })),
    },
    result: EMPTY_RESULT,
    permission: 'consume',
    grows: ['topicDiskBytes', 'inFlightMemoryBytes', 'delayedMemoryBytes'],
    work: 2000,
  },
  'aeron.reset': {
    kind: 'command',
    doc: 'Resets the position of a consumer. `isForced` must be true if the application stores its own checkpoint.',
    fields: { ...CONSUMER_FIELDS, from: START_WITHOUT_TIME, isForced: FLAG },
    result: plain<ConsumerProgress>(
      'a `ConsumerInfo` without `lagMs`, `overdueMs`, `retryingCount` and `delayedCount`',
    ),
    permission: 'consume',
    grows: ['inFlightMemoryBytes'],
    work: FULL_SCAN_COST,
  },
  'aeron.dropConsumer': {
    kind: 'command',
    doc: 'Removes a consumer, but keeps its dead letters.',
    fields: CONSUMER_FIELDS,
    result: plain<boolean>('whether the consumer existed'),
    permission: 'consume',
    grows: [],
    work: FULL_SCAN_COST,
  },
  'aeron.redrive': {
    kind: 'command',
    doc: 'Delivers the dead letters of a shared consumer to that consumer again.',
    fields: CONSUMER_FIELDS,
    result: plain<number>('the number of redriven messages'),
    permission: 'consume',
    grows: ['inFlightMemoryBytes'],
    work: FULL_SCAN_COST,
  },
  'aeron.retryNow': {
    kind: 'command',
    doc: 'Makes the delayed or retrying message at `offset` deliverable immediately. If `offset` is nil, it does so for up to 10,000 messages that are waiting for a retry. Set `fromId` to 0 at first, and to the returned `nextId` to continue with the next messages.',
    fields: { ...CONSUMER_FIELDS, offset: orNull(COUNT), isRedriven: FLAG, fromId: COUNT },
    result: plain<{ readonly count: number; readonly nextId: number | null }>('`{ count, nextId }`'),
    permission: 'manage',
    grows: [],
    work: FULL_SCAN_COST,
  },
  'aeron.skip': {
    kind: 'command',
    doc: 'Makes a consumer skip one message, without writing a dead letter. A message cannot be skipped while it is queued behind an earlier message.',
    fields: { ...CONSUMER_FIELDS, offset: COUNT, isRedriven: FLAG },
    result: EMPTY_RESULT,
    permission: 'manage',
    grows: [],
    work: FULL_SCAN_COST,
  },
  'aeron.evict': {
    kind: 'command',
    doc: 'Evicts an instance from a consumer. The instance loses its messages or its ownership of the consumer, and its consume loop fails with `FENCED`.',
    fields: { ...CONSUMER_FIELDS, instance: COUNT },
    result: EMPTY_RESULT,
    permission: 'manage',
    grows: [],
    work: FULL_SCAN_COST,
  },
  'aeron.grant': {
    kind: 'command',
    doc: 'Grants a caller permissions on the topics that match a pattern.',
    fields: GRANT_FIELDS,
    result: EMPTY_RESULT,
    permission: 'admin',
    grows: ['grants'],
    work: FULL_SCAN_COST,
  },
  'aeron.revoke': {
    kind: 'command',
    doc: 'Removes permissions from the grant for this caller and pattern.',
    fields: GRANT_FIELDS,
    result: EMPTY_RESULT,
    permission: 'admin',
    grows: [],
    work: FULL_SCAN_COST,
  },
  'aeron.removeCaller': {
    kind: 'command',
    doc: "Deletes a caller's resources, or transfers them to a new owner. Repeat the call while `hasMore` is true.",
    fields: { caller: NAME, newOwner: orNull(NAME), isForced: FLAG },
    result: plain<Removed & { readonly hasMore: boolean }>('`{ topicCount, consumerCount, grantCount, hasMore }`'),
    permission: 'admin',
    grows: [],
    work: FULL_SCAN_COST,
  },
  'aeron.acceptLoss': {
    kind: 'command',
    doc: 'Accepts the loss of a corrupt range that `aeron.verify` reported. Readers and consumers then skip its messages.',
    fields: { ...TOPIC_FIELDS, loss: LOSS },
    result: EMPTY_RESULT,
    permission: 'admin',
    grows: [],
    work: FULL_SCAN_COST,
  },
  'aeron.holdFeatureLevel': {
    kind: 'command',
    doc: 'Pins the feature level at its current value, or lets it rise again.',
    fields: { isHeld: FLAG },
    result: plain<number>('the current feature level'),
    permission: 'admin',
    grows: [],
    work: FULL_SCAN_COST,
  },
  'aeron.topics': {
    kind: 'query',
    doc: 'Lists the topics that the caller has permission to see.',
    fields: PAGE_FIELDS,
    result: plain<readonly TopicInfo[]>('a list of `TopicInfo`'),
    permission: 'none',
    grows: [],
    work: 0,
  },
  'aeron.topic': {
    kind: 'query',
    doc: 'Describes a topic.',
    fields: TOPIC_FIELDS,
    result: OPENED_TOPIC,
    permission: 'see',
    grows: [],
    work: 0,
  },
  'aeron.consumers': {
    kind: 'query',
    doc: 'Lists the consumers of a topic. For the events topic, it lists only those that the caller may use.',
    fields: { ...TOPIC_FIELDS, ...PAGE_FIELDS },
    result: plain<readonly ConsumerInfo[]>('a list of `ConsumerInfo`'),
    permission: 'read',
    grows: [],
    work: 0,
  },
  'aeron.inspect': {
    kind: 'query',
    doc: 'Shows the instances of a consumer, and its oldest unacknowledged messages, without their values.',
    fields: CONSUMER_FIELDS,
    result: plain<Inspection>('an `Inspection`'),
    permission: 'manage',
    grows: [],
    work: 0,
  },
  'aeron.locate': {
    kind: 'query',
    doc: 'Converts a position in a topic, such as a time, to a cursor that contains the exact offset.',
    fields: { ...TOPIC_FIELDS, from: either(START, mapOf({ ageMs: COUNT })) },
    result: plain<TopicCursor>('`{ offset, fingerprint }`'),
    permission: 'read',
    grows: [],
    work: 0,
  },
  'aeron.follow': {
    kind: 'query',
    doc: 'Tells a gateway whether one read of the topic can serve both this caller and other callers. If the result has `hasSameVisibility` set, one read can serve all callers to which the same leader returned the same `audience` id, because they may see the same messages.',
    fields: { ...TOPIC_FIELDS, from: START },
    result: plain<{
      readonly start: TopicCursor;
      readonly end: TopicCursor;
      readonly audience: number;
      readonly hasSameVisibility: boolean;
    }>(
      "`{ start, end, audience, hasSameVisibility }`. `hasSameVisibility` is false if the service's code decides what the caller sees",
    ),
    permission: 'read',
    grows: [],
    work: 0,
  },
  'aeron.read': {
    kind: 'query',
    doc: 'Reads messages from a topic. If `reader` is set, the call waits for new messages, and continues where the last response to that reader ended. If `consumer` is set, the call fails when `epoch` is outdated. Otherwise, `epoch` must be 0 or an audience id returned by `aeron.follow`. A waiting read fails with `FENCED` when its audience expires. A read with an audience id can receive one empty batch, which closes the reader. That empty batch means that the caller may see all messages up to `next`, so a gateway can serve them from its cache.',
    fields: {
      ...TOPIC_FIELDS,
      from: either(oneOf('last'), START),
      maxBytes: COUNT,
      only: orNull(listOf(MAX_FILTER_COUNT, NAME)),
      reader: orNull(COUNT),
      consumer: orNull(SIMPLE_NAME),
      epoch: COUNT,
    },
    result: READ_RESULT,
    permission: 'read',
    grows: ['readers'],
    work: 0,
  },
  'aeron.await': {
    kind: 'query',
    doc: 'Waits until no instance holds an exclusive consumer.',
    fields: { ...CONSUMER_FIELDS, reader: COUNT },
    result: EMPTY_RESULT,
    permission: 'consume',
    grows: ['readers'],
    work: 0,
  },
  'aeron.receive': {
    kind: 'query',
    doc: 'Waits until new messages are leased to a worker, or until the worker must call `aeron.take`. `received` identifies the last lease that the worker received. The call also returns when the consumer reaches its memory limit, unless `isLimitKnown` says that the worker already knows this.',
    fields: { ...CONSUMER_FIELDS, instance: COUNT, received: COUNT, isLimitKnown: FLAG, reader: COUNT },
    result: plain<Received>(
      '`{ leased, isUnknown, isAtLimit }`. `leased` is nil or `{ lease, startMs, maxDeliveries, ids, offsets, timesMs, follows, records, redeliveries, hidden, unread }`',
    ),
    permission: 'consume',
    grows: ['readers'],
    work: 0,
  },
  'aeron.precheck': {
    kind: 'query',
    doc: 'Checks whether a call to the service would be rejected regardless of its input. A gateway sends it before schema validation.',
    fields: { name: NAME, idempotencyKey: orNull(NAME) },
    result: plain<{ isForbidden: boolean; isKeyUsed: boolean; version: number }>(
      '`{ isForbidden, isKeyUsed, version }`, where `version` is the active service version',
    ),
    permission: 'none',
    grows: [],
    work: 0,
  },
  'aeron.stop': {
    kind: 'query',
    doc: 'Cancels the waiting reads of one reader in this session.',
    fields: { reader: COUNT },
    result: EMPTY_RESULT,
    permission: 'none',
    grows: [],
    work: 0,
  },
  'aeron.verify': {
    kind: 'query',
    doc: 'Checks a few MiB of a topic for corruption, starting at `offset`, and reports the corrupt ranges that no member could repair. Without `offset`, it only retries the repair of known corrupt ranges.',
    fields: { ...TOPIC_FIELDS, offset: orNull(COUNT) },
    result: plain<VerifyStepResult>(
      '`{ corruption, nextOffset, firstOffset, endOffset }`. Each item of `corruption` has the same fields as a `loss`, plus `mayHaveCopy` and `problem`',
    ),
    permission: 'admin',
    grows: [],
    work: 0,
  },
  'aeron.grants': {
    kind: 'query',
    doc: 'Lists the grants. To get the next page, set `after` to the caller and the pattern of the last grant received, separated by a space.',
    fields: PAGE_FIELDS,
    result: plain<readonly Grant[]>('a list of `Grant`'),
    permission: 'admin',
    grows: [],
    work: 0,
  },
  'aeron.callers': {
    kind: 'query',
    doc: 'Lists the resources that each caller owns.',
    fields: PAGE_FIELDS,
    result: plain<readonly CallerInfo[]>('a list of `CallerInfo`'),
    permission: 'admin',
    grows: [],
    work: 0,
  },
} as const satisfies Record<string, CallRow>;

type Rows = typeof BUILT_IN_CALLS;
type NamesOf<Kind> = { [Name in BuiltInName]: Rows[Name]['kind'] extends Kind ? Name : never }[BuiltInName];

export type BuiltInName = keyof Rows;
export type BuiltInCommand = NamesOf<'command'>;
export type BuiltInQuery = NamesOf<'query'>;
export type CallInput<Name extends BuiltInName> = ValuesOf<Rows[Name]['fields']>;
export type CallResult<Name extends BuiltInName> = ReturnType<Rows[Name]['result']['unpack']>;

const CALLS_BY_NAME: ReadonlyMap<string, CallRow> = new Map(Object.entries(BUILT_IN_CALLS));

export function isBuiltInCommand(name: string): name is BuiltInCommand {
  return CALLS_BY_NAME.get(name)?.kind === 'command';
}

export function isBuiltInQuery(name: string): name is BuiltInQuery {
  return CALLS_BY_NAME.get(name)?.kind === 'query';
}

export function resultCodecOf<Name extends BuiltInName>(name: Name): ResultCodec<CallResult<Name>> {
  return BUILT_IN_CALLS[name].result as ResultCodec<CallResult<Name>>;
}

/** Whether the call is rejected when the disk is full. */
export function needsFreeDisk({ grows }: CallRow): boolean {
  return grows.some((resource) => RESOURCES[resource].needsFreeDisk);
}
