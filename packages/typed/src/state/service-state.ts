// SPDX-License-Identifier: Apache-2.0
/** The replicated state of a typed service. It changes only while a log entry is applied. */

import type { EventLoopYielder } from '@aeron/base/internal';
import {
  DISK_OK,
  type DiskLevel,
  requireFeatureLevel,
  SUPPORTED_LEVELS,
  type SupportedLevels,
  updateCrc32,
} from '@aeron/cluster/internal';
import { AeronError } from '@aeron/core';
import { assert, currentNameOf, fail, storedCodec, withCurrentKeys, withFields } from '@aeron/core/internal';
import {
  type Announcement,
  announcementFields,
  appendOptional,
  type CallName,
  decodeAnnouncement,
  decodeRequest,
  type EffectiveRules,
  FrozenCopier,
  HELLO,
  type Hello,
  type LimitInfo,
  MAX_VALUE_LENGTH,
  NO_RULES,
  type Rules,
  requestFields,
  type ServiceLimits,
  traceOf,
  withEffectiveLimits,
} from '@aeron/service-protocol/internal';
import { WorkMeter } from '../machine/budgets.ts';
import { CallerQuotas } from '../machine/caller-quotas.ts';
import { IdempotencyKeys, MAX_DROPS_PER_STEP } from '../machine/idempotency-keys.ts';
import { QUEUE_OVERHEAD, RecordQueue, type StoredRecord } from '../machine/record-queue.ts';
import {
  type Chunks,
  type RowLoader,
  readSections,
  type Section,
  type SectionName,
  writeSections,
} from '../machine/sections.ts';
import { topicUsage } from '../topics/service/topic-usage.ts';
import type { DisconnectedInstance } from '../topics/store/consumer-sessions.ts';
import { topicLoaderOf, topicSections } from '../topics/store/topic-snapshot.ts';
import type { TopicFiles } from '../topics/store/topics.ts';
import { Topics } from '../topics/store/topics.ts';
import { OrderedMap } from './ordered-map.ts';
import { TableStore } from './tables.ts';

export type StoredTimer = readonly [name: CallName, input?: unknown];

/** The heap size of one timer in bytes, including its entry in the consensus module of the same process. */
const TIMER_LENGTH = 512;
/** The heap size of one header of a timer's trace context, apart from its characters. */
const TRACE_HEADER_LENGTH = 128;
const copier = new FrozenCopier('state', updateCrc32);

const SCALARS_CODEC = storedCodec<Partial<ServiceState['scalars']>>({
  featureLevel: 'featureLevel',
  isFeatureLevelHeld: 'isFeatureLevelHeld',
  version: 'version',
  schemaHash: 'schemaHash',
  failedVersion: 'failedVersion',
  memberSecret: 'memberSecret',
  resultHash: 'resultHash',
  heapBytes: 'heapBytes',
  diskBytes: 'diskBytes',
  reserveBytes: 'reserveBytes',
  operatorLimits: ['operatorLimits', 'keys are data'],
  diskLevel: 'diskLevel',
  lastClientId: 'lastClientId',
  lastTimerId: 'lastTimerId',
  nextKeySweepMs: 'nextKeySweepMs',
  lastTopicId: 'lastTopicId',
  lastToken: 'lastToken',
  topicTimerMs: 'topicTimerMs',
  lastEntryMs: 'lastEntryMs',
  gapEndMs: 'gapEndMs',
  timeAheadMs: 'timeAheadMs',
  timeAheadUntilMs: 'timeAheadUntilMs',
  wallStepMs: 'wallStepMs',
});

export function timerHeapBytesOf(name: CallName, inputHeapBytes: number): number {
  let bytes = TIMER_LENGTH + inputHeapBytes;
  for (const [header, value] of Object.entries(traceOf(name) ?? {})) {
    bytes += TRACE_HEADER_LENGTH + header.length + value.length;
  }
  return bytes;
}

export class ServiceState {
  /** The feature levels that this member can run. This field is not replicated. */
  readonly supportedLevels: SupportedLevels;
  /**
   * Whether an entry since the start has failed with a code that two releases hashed differently, in a log that either
   * can have written. A stored result hash then proves nothing. This field is not replicated.
   */
  hasAmbiguousResults = false;
  readonly scalars = {
    /** 0 until a service version is active. A snapshot stores this field first, because it determines the format. */
    featureLevel: 0,
    isFeatureLevelHeld: false,
    /** The active service version; 0 until the first one is activated. */
    version: 0,
    /** The schema hash with which the version was activated. */
    schemaHash: '',
    /** The last version whose migration failed. That version is never activated. */
    failedVersion: 0,
    /** A secret that the first leader chose. A member's announcement must contain it. Never send it to a client. */
    memberSecret: '',
    /** A running hash of all handlers' table changes, results, events and timers, and of all topics' messages. */
    resultHash: 0,
    heapBytes: 0,
    diskBytes: 0,
    reserveBytes: 0,
    operatorLimits: {} as LimitInfo['operatorLimits'],
    /** How full the disks are, as logged by the current leader. */
    diskLevel: DISK_OK as DiskLevel,
    lastClientId: 0,
    lastTimerId: 0,
    nextKeySweepMs: 0,
    lastTopicId: 0,
    lastToken: 0,
    topicTimerMs: null as number | null,
    lastEntryMs: 0,
    gapEndMs: 0,
    timeAheadMs: 0,
    timeAheadUntilMs: null as number | null,
    wallStepMs: 0,
  };
  readonly work = new WorkMeter();
  /** The user's tables. A migration replaces the whole store. */
  tables = new TableStore(this.work, this.scalars);
  readonly clients = new RegisteredClients(this.work);
  readonly keys = new IdempotencyKeys(this.scalars);
  readonly topics: Topics;
  /** The timers by id. Ids are never reused, so a late event for a cancelled timer is ignored. */
  readonly timers = new OrderedMap<number, StoredTimer>();
  /** The ids of the timers that are due and wait for disk space, oldest first. */
  readonly postponedTimers = new Set<number>();
  /** The version announcements by member id. Each is removed when its session closes or its member withdraws it. */
  readonly announcements = new Map<number, { readonly sessionId: number; readonly announcement: Announcement }>();
  /** The HELLO requests that wait until the first service version is active, by session id. */
  readonly earlyHellos = new Map<number, Hello>();
  /** Lets the service send its heartbeats while `load` sorts the tables. */
  readonly #yielder: EventLoopYielder | undefined;

  constructor(files: TopicFiles, supportedLevels = SUPPORTED_LEVELS, yielder?: EventLoopYielder) {
    this.#yielder = yielder;
    this.supportedLevels = supportedLevels;
    this.topics = new Topics(files, this.keys, this.scalars);
  }

  /** Returns the chunks of a snapshot of the current state. Later changes do not affect them. */
  snapshot(): Iterable<Uint8Array> {
    const announcements = Array.from(
      this.announcements,
      ([memberId, { sessionId, announcement }]) => [memberId, [sessionId, announcementFields(announcement)]] as const,
    );
    const earlyHellos = Array.from(
      this.earlyHellos,
      ([sessionId, hello]) => [sessionId, requestFields(hello)] as const,
    );
    return writeSections([
      [['scalars'], Object.entries(SCALARS_CODEC.encode(this.scalars))],
      [['timers'], this.timers.frozen()],
      [['postponedTimers'], [...this.postponedTimers].entries()],
      [['announcements'], announcements],
      [['earlyHellos'], earlyHellos],
      ...this.clients.sections(),
      ...this.keys.sections(),
      ...topicSections(this.topics),
      ...this.tables.sections(),
    ]);
  }

  /**
   * Loads a snapshot incrementally, chunk by chunk.
   * @param rulesOf returns the code for the snapshot's version. Called after the scalars, if a version is active.
   */
  async load(chunks: Chunks, rulesOf: (scalars: ServiceState['scalars']) => Rules): Promise<void> {
    let rules: Rules | undefined;
    await readSections(chunks, (name) => {
      if (name[0] !== 'scalars' && rules === undefined) {
        rules = this.scalars.version === 0 ? NO_RULES : withEffectiveLimits(rulesOf(this.scalars), this.scalars);
        this.tables.declare(rules.tables);
      }
      return this.#loaderOf(name);
    });
    for (const _ of this.tables.finishLoading()) {
      await this.#yielder?.yieldIfDue();
    }
  }

  /** The heap size of all rows and timers, in bytes. */
  get tableMemoryUsedBytes(): number {
    return this.tables.heapBytes + this.timers.heapBytes;
  }

  usage(rules: EffectiveRules) {
    const { limits } = rules;
    return {
      tableMemoryBytes: { identity: undefined, used: this.tableMemoryUsedBytes, limit: limits.tableMemoryBytes },
      responseMemoryBytes: this.clients.quotas.usage(limits.responseMemoryBytes),
      ...topicUsage(this, rules),
    };
  }

  onSessionClose(sessionId: number): DisconnectedInstance[] {
    this.earlyHellos.delete(sessionId);
    for (const [memberId, announced] of this.announcements) {
      if (announced.sessionId === sessionId) {
        this.announcements.delete(memberId);
      }
    }
    return this.topics.onSessionClose(sessionId);
  }

  #loaderOf([storedKind, detail = '', owners = []]: SectionName): RowLoader<never, never> {
    const kind = currentNameOf(storedKind);
    switch (kind) {
      case 'scalars':
        return (name: string, value) => {
          if (name === 'featureLevel' && value !== 0) {
            requireFeatureLevel(this.supportedLevels, value);
          }
          Object.assign(this.scalars, SCALARS_CODEC.decode({ [name]: value }));
          this.scalars.operatorLimits = withCurrentKeys(this.scalars.operatorLimits);
        };
      case 'timers':
        return (timerId, [name, storedInput]: StoredTimer) => {
          // The copy also ensures that byte arrays no longer point into the chunk of the snapshot.
          const input = copier.copy(storedInput, 'input of a timer', MAX_VALUE_LENGTH);
          this.timers.set(timerId, appendOptional([name], input), timerHeapBytesOf(name, copier.heapBytes));
        };
      case 'postponedTimers':
        return (_index, timerId) => this.postponedTimers.add(timerId);
      case 'announcements':
        return (memberId, [sessionId, fields]: [number, unknown]) =>
          this.announcements.set(memberId, { sessionId, announcement: decodeAnnouncement(fields) });
      case 'earlyHellos':
        return (sessionId, fields) => {
          const hello = decodeRequest(fields);
          assert(hello?.type === HELLO, 'the snapshot contains a request of another type where a HELLO is expected');
          this.earlyHellos.set(sessionId, hello);
        };
      case 'clients':
        return this.clients.load;
      case 'responses':
        return this.clients.responseLoader(Number(detail));
      case 'keys':
        return this.keys.loader(detail, owners);
      case 'table':
        return this.tables.loader(String(detail));
      default:
        return topicLoaderOf(this.topics, kind) ?? throwUnknownSection(kind);
    }
  }
}

function throwUnknownSection(kind: string): never {
  throw new AeronError('SNAPSHOT_UNUSABLE', withFields`the snapshot has an unknown section: name=${kind}`);
}

// The registry of clients makes a duplicate command harmless. A client outlives its sessions, and its responses are
// kept until it acknowledges them. A client that was dropped from the registry is rejected, so its commands never run
// twice. See section 6.3 of Ongaro's thesis.

export interface RegisteredClient {
  readonly identity: string;
  /** A random number chosen by the client, so that other clients can't read its responses or suppress its commands. */
  readonly secret: number;
  /** The id of the client's oldest command without a response. */
  oldestPendingId: number;
  /** The time of the client's last activity. */
  timeMs: number;
  /** The command id of the client's latest publish. Lower ids are rejected, to keep its messages in order. */
  lastPublishId: number;
  /** The stored outcomes of the client's commands. The queue uses the command id both for lookup and for ordering. */
  readonly responses: RecordQueue;
}

type StoredClient = readonly [
  identity: string,
  secret: number,
  oldestPendingId: number,
  timeMs: number,
  lastPublishId: number,
];

class RegisteredClients {
  readonly quotas = new CallerQuotas();
  readonly #work: WorkMeter;
  /** Ordered by last activity, the least recently active client first. */
  readonly #clients = new Map<number, RegisteredClient>();
  /** The client ids of each identity, in the order of `#clients`, for finding an identity's idle clients quickly. */
  readonly #idsByIdentity = new Map<string, Set<number>>();
  /** The most recently active client. It is already last in `#clients`, so further activity need not move it. */
  #lastActiveClient: RegisteredClient | undefined;

  constructor(work: WorkMeter) {
    this.#work = work;
  }

  sections(): Section[] {
    const clients = [...this.#clients];
    return [
      [
        ['clients'],
        clients.map(([id, each]) => [
          id,
          [each.identity, each.secret, each.oldestPendingId, each.timeMs, each.lastPublishId],
        ]),
      ],
      ...clients.map(([id, { responses }]): Section => [['responses', id], responses.frozen()]),
    ];
  }

  readonly load: RowLoader<number, StoredClient> = (
    clientId,
    [identity, secret, oldestPendingId, timeMs, lastPublishId],
  ) => {
    Object.assign(this.add(clientId, identity, secret, timeMs), { oldestPendingId, lastPublishId });
  };

  responseLoader(clientId: number): RowLoader<Uint8Array, StoredRecord> {
    return (_key, [id, , outcome]) => this.store(this.#requireClient(clientId), id, outcome);
  }

  add(clientId: number, identity: string, secret: number, timeMs: number): RegisteredClient {
    const client = { identity, secret, oldestPendingId: 0, timeMs, lastPublishId: 0, responses: new RecordQueue() };
    this.#append(clientId, client);
    // A client counts against the quota even if it has no responses. This bounds the number of clients.
    this.quotas.add(identity, QUEUE_OVERHEAD);
    return client;
  }

  /** Looks up a client without side effects. @returns undefined unless identity and secret match. */
  find(clientId: number, identity: string, secret: number) {
    const client = this.#clients.get(clientId);
    return client?.secret === secret && client.identity === identity ? client : undefined;
  }

  /** Records a client's activity, and drops its acknowledged responses. @returns undefined for an unknown client. */
  onCommand(clientId: number, identity: string, secret: number, oldestPendingId: number, nowMs: number) {
    const client = this.find(clientId, identity, secret);
    if (client === undefined) {
      return undefined;
    }
    if (client.timeMs !== nowMs && client !== this.#lastActiveClient) {
      this.#remove(clientId, client);
      this.#append(clientId, client);
    }
    client.timeMs = nowMs;
    client.oldestPendingId = Math.max(client.oldestPendingId, oldestPendingId);
    // Drop responses in FIFO order. If command ids are out of order, some responses merely use the quota for longer.
    const { responses } = client;
    const { memoryLength } = responses;
    for (let remaining = MAX_DROPS_PER_STEP; remaining > 0 && responses.dropOldest(oldestPendingId); remaining--) {
      this.#work.total++;
    }
    if (responses.memoryLength < memoryLength) {
      this.quotas.add(identity, responses.memoryLength - memoryLength);
    }
    return client;
  }

  /** Returns the stored outcome of a command, if it is still retained. */
  responseOf({ responses }: RegisteredClient, id: number): Uint8Array | undefined {
    const record = id > responses.highestRank ? undefined : responses.get(id);
    return record?.[2];
  }

  store({ identity, responses }: RegisteredClient, id: number, outcome: Uint8Array): void {
    const { memoryLength } = responses;
    responses.add(id, id, 0, outcome);
    this.quotas.add(identity, responses.memoryLength - memoryLength);
  }

  /**
   * If this identity's quota is full, evicts clients in LRU order. First, while the total response memory is nearly
   * full, it evicts any client that has been idle for more than `keyTtlMs`. Then it evicts this identity's clients
   * until the quota has capacity.
   */
  trim(identity: string, nowMs: number, { responseMemoryBytes: limit, keyTtlMs }: ServiceLimits): void {
    const { quotas } = this;
    if (quotas.isFull(identity, limit)) {
      this.#removeWhile(this.#clients.keys(), ({ timeMs }) => quotas.isNearlyFull(limit) && timeMs < nowMs - keyTtlMs);
      this.#removeWhile(this.#idsByIdentity.get(identity) ?? [], () => quotas.isFull(identity, limit));
    }
  }

  /** Removes all clients of this identity, with their responses. */
  remove(identity: string): void {
    this.#removeWhile(this.#idsByIdentity.get(identity) ?? [], () => true);
  }

  #requireClient(clientId: number): RegisteredClient {
    return (
      this.#clients.get(clientId) ??
      fail(`a referenced client is missing from the client registry: clientId=${clientId}`)
    );
  }

  #removeWhile(clientIds: Iterable<number>, shouldContinue: (client: RegisteredClient) => boolean): void {
    for (const clientId of clientIds) {
      const client = this.#requireClient(clientId);
      if (!shouldContinue(client)) {
        return;
      }
      this.#remove(clientId, client);
      this.#lastActiveClient = undefined; // this reference must not keep an evicted client's responses in memory
      this.quotas.add(client.identity, -QUEUE_OVERHEAD - client.responses.memoryLength);
    }
  }

  #append(clientId: number, client: RegisteredClient): void {
    this.#lastActiveClient = client;
    this.#clients.set(clientId, client);
    const ids = this.#idsByIdentity.get(client.identity) ?? new Set();
    this.#idsByIdentity.set(client.identity, ids.add(clientId));
  }

  #remove(clientId: number, { identity }: RegisteredClient): void {
    const ids = this.#idsByIdentity.get(identity);
    this.#clients.delete(clientId);
    if (ids?.delete(clientId) && ids.size === 0) {
      this.#idsByIdentity.delete(identity);
    }
  }
}
