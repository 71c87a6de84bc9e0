// SPDX-License-Identifier: Apache-2.0
/** All that a typed service replicates. It changes only in entries of the log. */
import { AeronError } from '@aeron/core';
import { NO_RULES, type Rules } from '../definition/rules.ts';
import type { ServiceLimits } from '../definition/shape.ts';
import type { Announce, Hello } from '../wire/envelope.ts';
import { type Usage, Work } from './budgets.ts';
import { Callers } from './callers.ts';
import type { EventFiles } from './event-blocks.ts';
import { EventLog, MAX_CONSUMERS } from './event-log.ts';
import { IdempotencyKeys } from './idempotency-keys.ts';
import { OrderedMap } from './ordered-map.ts';
import { type Pieces, type RowLoader, readSections, type SectionName, writeSections } from './sections.ts';
import { TableStore } from './tables.ts';

export type StoredTimer = readonly [name: string, input?: unknown];

/** A request for events that has reached their end. All members keep it, so all give the same answers. */
export interface WaitingRead {
  readonly id: number;
  readonly start: readonly [position: number, fingerprint: number];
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
  readonly announcements = new Map<number, readonly [sessionId: number, announcement: Announce]>();
  /** The HELLO requests that wait for the first version, by session id. */
  readonly earlyHellos = new Map<number, Hello>();
  /** Keyed by session id. The lists never change. */
  readonly waitingReads = new Map<number, readonly WaitingRead[]>();

  constructor(disk: EventFiles) {
    this.events = new EventLog(this.scalars, disk);
  }

  /** Later changes do not show in the result. */
  snapshot(): Iterable<Uint8Array> {
    return writeSections([
      [['scalars'], Object.entries(this.scalars)],
      [['timers'], this.timers.frozen()],
      [['announcements'], [...this.announcements]],
      [['earlyHellos'], [...this.earlyHellos]],
      [['waitingReads'], [...this.waitingReads]],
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
    for (const [memberId, [announcerId]] of this.announcements) {
      if (announcerId === sessionId) {
        this.announcements.delete(memberId);
      }
    }
  }

  #loaderOf([kind, detail]: SectionName, { limits }: Rules): RowLoader<never, never> {
    switch (kind) {
      case 'scalars':
        return (name: string, value) => Object.assign(this.scalars, { [name]: value });
      case 'timers':
      case 'announcements':
      case 'earlyHellos':
      case 'waitingReads':
        return (key, value) => this[kind].set(key, value);
      case 'callers':
        return this.callers.load;
      case 'answers':
        return this.callers.answerLoader(detail as number);
      case 'keys':
        return (key, record) => this.keys.add(detail as string, key, record);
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
