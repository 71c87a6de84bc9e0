// SPDX-License-Identifier: Apache-2.0
/** All that a typed service replicates. It changes only in entries of the log. */
import { AeronError } from '@aeron/core';
import { NO_RULES, type Rules } from '../definition/rules.ts';
import type { ServiceLimits } from '../definition/shape.ts';
import {
  type Announcement,
  announcementFields,
  decodeAnnouncement,
  decodePlace,
  decodeRequest,
  type EventPlace,
  type Hello,
  placeFields,
  requestFields,
} from '../wire/envelope.ts';
import { decodeOutcomeRow, type Usage, Work } from './budgets.ts';
import { Callers } from './callers.ts';
import type { EventFiles } from './event-blocks.ts';
import { EventLog, MAX_CONSUMERS } from './event-log.ts';
import { IdempotencyKeys, type KeyRecord } from './idempotency-keys.ts';
import { OrderedMap } from './ordered-map.ts';
import { type Pieces, type RowLoader, readSections, type SectionName, writeSections } from './sections.ts';
import { TableStore } from './tables.ts';

export type StoredTimer = readonly [name: string, input?: unknown];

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
export type Resource = 'keyMemoryLength' | 'answerMemoryLength' | 'eventDiskLength' | 'consumerNames';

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
        rules = this.scalars.version === 0 ? NO_RULES : rulesOf(this.scalars);
        this.tables.declare(rules.tables);
      }
      return this.#loaderOf(name, rules ?? NO_RULES);
    });
  }

  usage(limits: ServiceLimits): Readonly<Record<Resource, Usage>> {
    const { callers, events, keys } = this;
    const { identity = '' } = events.slowest ?? {};
    const used = Math.max(0, events.length - limits.eventMemoryLength);
    return {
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
        return (timerId, timer) => this.timers.set(timerId, timer);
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
