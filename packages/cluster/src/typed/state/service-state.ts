// SPDX-License-Identifier: Apache-2.0
/** All that a typed service replicates. It changes only in entries of the log. */
import { AeronError } from '@aeron/core';
import { type MemoryFacts, withMemoryLimits } from '../definition/memory-limits.ts';
import { NO_RULES, type Rules } from '../definition/rules.ts';
import type { ServiceLimits } from '../definition/shape.ts';
import {
  type Announcement,
  announcementFields,
  decodeAnnouncement,
  decodePlace,
  decodeRequest,
  type EventPlace,
  endingWith,
  type Hello,
  MAX_VALUE_LENGTH,
  placeFields,
  requestFields,
} from '../wire/envelope.ts';
import { FrozenCopier } from '../wire/frozen-copier.ts';
import {
  decodeOutcomeRow,
  ENTRY_LENGTH,
  memoryOf,
  type OutcomeRow,
  outcomeRows,
  Shares,
  type StoredOutcome,
  type Usage,
  Work,
} from './budgets.ts';
import type { EventFiles } from './event-blocks.ts';
import { EventLog, MAX_CONSUMERS } from './event-log.ts';
import { OrderedMap } from './ordered-map.ts';
import {
  type Pieces,
  type RowLoader,
  readSections,
  type Section,
  type SectionName,
  writeSections,
} from './sections.ts';
import { TableStore } from './tables.ts';

export type StoredTimer = readonly [name: string, input?: unknown];

/** The entry in the service's trees, and the timer of the consensus module, which shares the process. */
export const TIMER_LENGTH = 512;
const copier = new FrozenCopier();

/** A request for events that has reached their end. All members keep it, so all give the same answers. */
export interface WaitingRead {
  readonly id: number;
  readonly start: EventPlace;
  /** The events before it are not wanted. */
  readonly position: number;
  readonly maxLength: number;
  readonly names: readonly string[] | null;
}

/** What can run out. */
export type Resource =
  | 'tableMemoryLength'
  | 'keyMemoryLength'
  | 'answerMemoryLength'
  | 'eventDiskLength'
  | 'consumerNames';

export class ServiceState {
  readonly scalars = {
    /** 0 until the first version has begun. */
    version: 0,
    /** The outline with which the version has begun. */
    outline: '',
    /** The last version whose migration has failed. It never begins. */
    failedVersion: 0,
    /** Chosen by the first leader. An announcement must repeat it. Never send it to a client. */
    memberSecret: '',
    /** The hash of the changes, results, events and timers of all handlers so far, and of the events that each read has got. */
    resultHash: 0,
    heapLength: 0,
    operatorLimits: {} as MemoryFacts['operatorLimits'],
    lastCallerId: 0,
    lastTimerId: 0,
    nextKeySweepMs: 0,
    tailPosition: 0,
    tailFingerprint: 0,
  };
  readonly work = new Work();
  /** A migration replaces it. */
  tables = new TableStore(this.work);
  readonly callers = new Callers(this.work);
  readonly keys = new IdempotencyKeys(this.scalars);
  readonly events: EventLog;
  /** Keyed by id. An id is never used again, so a late event of a cancelled timer finds nothing. */
  readonly timers = new OrderedMap<number, StoredTimer>();
  /** Keyed by member id. An announcement ends with its session, or when a member that was rolled back withdraws it. */
  readonly announcements = new Map<number, { readonly sessionId: number; readonly announcement: Announcement }>();
  /** The HELLO requests that wait for the first version, by session id. */
  readonly earlyHellos = new Map<number, Hello>();
  /** Keyed by session id. The lists never change. */
  readonly waitingReads = new Map<number, readonly WaitingRead[]>();

  constructor(disk: EventFiles) {
    this.events = new EventLog(this.scalars, disk);
  }

  /** Later changes do not show in the result. */
  snapshot(): Iterable<Uint8Array> {
    const announcements = Array.from(
      this.announcements,
      ([memberId, { sessionId, announcement }]) => [memberId, [sessionId, announcementFields(announcement)]] as const,
    );
    const earlyHellos = Array.from(
      this.earlyHellos,
      ([sessionId, hello]) => [sessionId, requestFields(hello)] as const,
    );
    const waitingReads = Array.from(
      this.waitingReads,
      ([sessionId, reads]) => [sessionId, reads.map((read) => ({ ...read, start: placeFields(read.start) }))] as const,
    );
    return writeSections([
      [['scalars'], Object.entries(this.scalars)],
      [['timers'], this.timers.frozen()],
      [['announcements'], announcements],
      [['earlyHellos'], earlyHellos],
      [['waitingReads'], waitingReads],
      ...this.callers.sections(),
      ...this.keys.sections(),
      ...this.events.sections(),
      ...this.tables.sections(),
    ]);
  }

  /**
   * Adds each row as its piece arrives, so that no step grows with the state.
   *
   * @param rulesOf is called when the scalars have been read, unless no version has begun.
   */
  load(pieces: Pieces, rulesOf: (scalars: ServiceState['scalars']) => Rules): Promise<void> {
    let rules: Rules | undefined;
    return readSections(pieces, (name) => {
      if (name[0] !== 'scalars' && rules === undefined) {
        rules = this.scalars.version === 0 ? NO_RULES : withMemoryLimits(rulesOf(this.scalars), this.scalars);
        this.tables.declare(rules.tables);
      }
      return this.#loaderOf(name, rules ?? NO_RULES);
    });
  }

  /** What rows and timers take in the heap. */
  get tableMemoryUsed(): number {
    return this.tables.heapLength + this.timers.heapLength;
  }

  usage(limits: ServiceLimits): Readonly<Record<Resource, Usage>> {
    const { callers, events, keys } = this;
    const { identity = '' } = events.slowest ?? {};
    const used = Math.max(0, events.length - limits.eventMemoryLength);
    return {
      tableMemoryLength: { identity: undefined, used: this.tableMemoryUsed, limit: limits.tableMemoryLength },
      keyMemoryLength: keys.shares.usage(limits.keyMemoryLength),
      answerMemoryLength: callers.shares.usage(limits.answerMemoryLength),
      eventDiskLength: { identity, used, limit: limits.eventDiskLength },
      consumerNames: events.consumerShares.usage(MAX_CONSUMERS),
    };
  }

  onSessionClose(sessionId: number): void {
    this.waitingReads.delete(sessionId);
    this.earlyHellos.delete(sessionId);
    for (const [memberId, announced] of this.announcements) {
      if (announced.sessionId === sessionId) {
        this.announcements.delete(memberId);
      }
    }
  }

  #loaderOf([kind, detail]: SectionName, { limits }: Rules): RowLoader<never, never> {
    switch (kind) {
      case 'scalars':
        return (name: string, value) => Object.assign(this.scalars, { [name]: value });
      case 'timers':
        return (timerId, [name, given]: StoredTimer) => {
          // The copy also detaches bytes from the piece of the snapshot.
          const input = copier.copy(given, 'input of a timer', MAX_VALUE_LENGTH);
          this.timers.set(timerId, endingWith([name], input), TIMER_LENGTH + copier.heapLength);
        };
      case 'announcements':
        return (memberId, [sessionId, fields]: [number, unknown]) =>
          this.announcements.set(memberId, { sessionId, announcement: decodeAnnouncement(fields) });
      case 'earlyHellos':
        return (sessionId, fields) => this.earlyHellos.set(sessionId, decodeRequest(fields) as Hello);
      case 'waitingReads':
        return (sessionId, reads: WaitingRead[]) =>
          this.waitingReads.set(
            sessionId,
            reads.map((read) => ({ ...read, start: decodePlace(read.start) })),
          );
      case 'callers':
        return this.callers.load;
      case 'answers':
        return this.callers.answerLoader(detail as number);
      case 'keys':
        return (key, row) => this.keys.add(detail as string, key, decodeOutcomeRow<KeyRecord>(row));
      case 'consumers':
        return this.events.loadConsumer;
      case 'eventBlocks':
        return this.events.blockLoader(limits);
      case 'events':
        return this.events.loadEvent;
      case 'table':
        return this.tables.loader(detail as string);
      default:
        throw new AeronError('SNAPSHOT_UNUSABLE', `the snapshot has an unknown section: name=${kind}`);
    }
  }
}

// Makes a repeated command harmless. A caller outlives its sessions. Its answers are kept until it says that it has
// them. A caller that was dropped is refused, so its commands never run twice. See section 6.3 of Ongaro's thesis.

/** More than the real cost. It bounds the number of callers, and with it the sections of a snapshot. */
const CALLER_LENGTH = 4096;

export interface Caller {
  readonly identity: string;
  /** Chosen by the caller. Without it, a client could read the answers of another, or suppress its commands. */
  readonly secret: number;
  /** The caller waits for no command below this id. */
  oldestPendingId: number;
  /** When it was last heard of. */
  timeMs: number;
  readonly answers: Map<number, StoredOutcome>;
}

type StoredCaller = readonly [identity: string, secret: number, oldestPendingId: number, timeMs: number];

class Callers {
  readonly shares = new Shares();
  readonly #work: Work;
  /** Ordered by last activity, the longest silent caller first. */
  readonly #callers = new Map<number, Caller>();
  /** The same for each identity, so that finding its silent callers does not visit those of others. */
  readonly #idsByIdentity = new Map<string, Set<number>>();

  constructor(work: Work) {
    this.#work = work;
  }

  sections(): Section[] {
    const callers = [...this.#callers];
    return [
      [['callers'], callers.map(([id, each]) => [id, [each.identity, each.secret, each.oldestPendingId, each.timeMs]])],
      ...callers.map(([id, { answers }]): Section => [['answers', id], outcomeRows([...answers])]),
    ];
  }

  readonly load: RowLoader<number, StoredCaller> = (callerId, [identity, secret, oldestPendingId, timeMs]) => {
    this.add(callerId, identity, secret, timeMs).oldestPendingId = oldestPendingId;
  };

  answerLoader(callerId: number): RowLoader<number, OutcomeRow<StoredOutcome>> {
    return (id, row) => this.store(this.#callers.get(callerId) as Caller, id, decodeOutcomeRow(row));
  }

  add(callerId: number, identity: string, secret: number, timeMs: number): Caller {
    const caller = { identity, secret, oldestPendingId: 0, timeMs, answers: new Map() };
    this.#append(callerId, caller);
    this.shares.add(identity, CALLER_LENGTH);
    return caller;
  }

  /** It changes nothing. @returns undefined unless identity and secret are those of the caller. */
  find(callerId: number, identity: string, secret: number) {
    const caller = this.#callers.get(callerId);
    return caller?.secret === secret && caller.identity === identity ? caller : undefined;
  }

  /** A caller has sent a command. Drops the answers that it has got. @returns undefined if it is unknown. */
  onCommand(callerId: number, identity: string, secret: number, oldestPendingId: number, nowMs: number) {
    const caller = this.find(callerId, identity, secret);
    if (caller === undefined) {
      return undefined;
    }
    if (caller.timeMs !== nowMs) {
      caller.timeMs = nowMs;
      this.#remove(callerId, caller);
      this.#append(callerId, caller);
    }
    const { answers } = caller;
    // The caller chooses the ids, so the range can be far longer than the map.
    const rangeLength = Math.max(0, oldestPendingId - caller.oldestPendingId);
    this.#work.total += Math.min(rangeLength, answers.size);
    if (rangeLength > answers.size) {
      for (const id of answers.keys()) {
        if (id < oldestPendingId) {
          this.#drop(caller, id);
        }
      }
    } else {
      for (let id = caller.oldestPendingId; id < oldestPendingId; id++) {
        this.#drop(caller, id);
      }
    }
    caller.oldestPendingId += rangeLength;
    return caller;
  }

  store({ identity, answers }: Caller, id: number, stored: StoredOutcome): void {
    answers.set(id, stored);
    this.shares.add(identity, ENTRY_LENGTH + memoryOf(stored));
  }

  /** Forgets the longest silent callers: those of anybody that has gone while room is short, then those of this identity. */
  trim(identity: string, nowMs: number, { answerMemoryLength: limit, keyTtlMs }: ServiceLimits): void {
    const { shares } = this;
    if (shares.isFull(identity, limit)) {
      this.#forgetWhile(this.#callers.keys(), ({ timeMs }) => shares.isCrowded(limit) && timeMs < nowMs - keyTtlMs);
      this.#forgetWhile(this.#idsByIdentity.get(identity) ?? [], () => shares.isFull(identity, limit));
    }
  }

  #forgetWhile(callerIds: Iterable<number>, goesOn: (caller: Caller) => boolean): void {
    for (const callerId of callerIds) {
      const caller = this.#callers.get(callerId) as Caller;
      if (!goesOn(caller)) {
        return;
      }
      for (const id of caller.answers.keys()) {
        this.#drop(caller, id);
      }
      this.#remove(callerId, caller);
      this.shares.add(caller.identity, -CALLER_LENGTH);
    }
  }

  #append(callerId: number, caller: Caller): void {
    this.#callers.set(callerId, caller);
    const ids = this.#idsByIdentity.get(caller.identity) ?? new Set();
    this.#idsByIdentity.set(caller.identity, ids.add(callerId));
  }

  #remove(callerId: number, { identity }: Caller): void {
    const ids = this.#idsByIdentity.get(identity);
    this.#callers.delete(callerId);
    if (ids?.delete(callerId) && ids.size === 0) {
      this.#idsByIdentity.delete(identity);
    }
  }

  #drop({ identity, answers }: Caller, id: number): void {
    const stored = answers.get(id);
    if (stored !== undefined) {
      answers.delete(id);
      this.shares.add(identity, -ENTRY_LENGTH - memoryOf(stored));
    }
  }
}

// The first result for each idempotency key of each identity. A key holds for `keyMaxTtlMs` if there is room, and
// always for `keyTtlMs`. When an identity's younger keys use all of its memory, its new ones are refused.

/** Bounds the pause after a quiet time, in which all keys have expired. */
const MAX_DROPS_PER_SWEEP = 5000;
const SWEEP_INTERVAL_MS = 1000;

export interface KeyRecord extends StoredOutcome {
  /** The hash of the command's name and input. */
  readonly callHash: number;
  readonly timeMs: number;
}

class IdempotencyKeys {
  readonly shares = new Shares();
  readonly #byIdentity = new Map<string, OrderedMap<string, KeyRecord>>();
  readonly #scalars: { nextKeySweepMs: number };

  constructor(scalars: { nextKeySweepMs: number }) {
    this.#scalars = scalars;
  }

  sections(): Section[] {
    return Array.from(this.#byIdentity, ([identity, records]) => [['keys', identity], outcomeRows(records.frozen())]);
  }

  get(identity: string, key: string): KeyRecord | undefined {
    return this.#byIdentity.get(identity)?.get(key);
  }

  add(identity: string, key: string, record: KeyRecord): void {
    const records = this.#byIdentity.get(identity) ?? new OrderedMap();
    this.#byIdentity.set(identity, records);
    const { outcome, length, heapLength, callHash, timeMs } = record;
    records.set(key, { outcome, length, heapLength, callHash, timeMs }); // a literal takes a third of what a spread does
    this.shares.add(identity, lengthOf(key, record));
  }

  /** @returns whether the identity has room for another key. */
  makeRoom(identity: string, nowMs: number, { keyTtlMs, keyMemoryLength }: ServiceLimits): boolean {
    for (let count = 0; this.shares.isFull(identity, keyMemoryLength); count++) {
      if (count === MAX_DROPS_PER_SWEEP || !this.#dropOldest(identity, nowMs - keyTtlMs)) {
        return false;
      }
    }
    return true;
  }

  expire(nowMs: number, { keyTtlMs, keyMaxTtlMs, keyMemoryLength }: ServiceLimits): void {
    if (nowMs < this.#scalars.nextKeySweepMs) {
      return;
    }
    let dropsLeft = MAX_DROPS_PER_SWEEP;
    const beforeMs = (): number => nowMs - (this.shares.isCrowded(keyMemoryLength) ? keyTtlMs : keyMaxTtlMs);
    for (const identity of this.#byIdentity.keys()) {
      while (dropsLeft > 0 && this.#dropOldest(identity, beforeMs())) {
        dropsLeft--;
      }
    }
    // All commands of an entry have the same time, so only the first one sweeps.
    this.#scalars.nextKeySweepMs = nowMs + (dropsLeft === 0 ? 1 : SWEEP_INTERVAL_MS);
  }

  /** @returns false if the identity has no key from before that time. */
  #dropOldest(identity: string, beforeMs: number): boolean {
    const records = this.#byIdentity.get(identity);
    const oldest = records?.oldest;
    if (records === undefined || oldest === undefined || oldest.value.timeMs >= beforeMs) {
      return false;
    }
    records.delete(oldest.key);
    this.shares.add(identity, -lengthOf(oldest.key, oldest.value));
    if (records.size === 0) {
      this.#byIdentity.delete(identity);
    }
    return true;
  }
}

function lengthOf(key: string, record: KeyRecord): number {
  return 2 * ENTRY_LENGTH + key.length + memoryOf(record);
}
