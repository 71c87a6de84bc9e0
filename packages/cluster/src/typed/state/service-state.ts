// SPDX-License-Identifier: Apache-2.0
/** All that a typed service replicates. It changes only in entries of the log. */
import type { Announce, Hello } from '../wire/envelope.ts';
import { Callers } from './callers.ts';
import { EventLog } from './event-log.ts';
import { IdempotencyKeys } from './idempotency-keys.ts';
import type { PagedMap } from './paged-map.ts';
import { LoadedSections, writeSections } from './sections.ts';
import { TableStore } from './tables.ts';

export type StoredTimer = readonly [name: string, input?: unknown];

interface Scalars {
  /** 0 until the first version has begun. */
  version: number;
  /** Fingerprint of the code with which the version has begun. */
  code: string;
  /** Chosen by the first leader. An announcement must repeat it. Never send it to a client. */
  memberSecret: string;
  /** The hash of the changes, results, events and timers of all handlers so far. */
  resultHash: number;
  lastCallerId: number;
  lastTimerId: number;
}

export class ServiceState {
  readonly scalars: Scalars;
  readonly tables: TableStore;
  readonly callers: Callers;
  readonly keys: IdempotencyKeys;
  readonly events: EventLog;
  /** Keyed by id. An id is never used again, so a late event of a cancelled timer finds nothing. */
  readonly timers: PagedMap<number, StoredTimer>;
  /** Keyed by member id. An announcement ends with its session, so a member that was rolled back does not count. */
  readonly announcements: Map<number, readonly [sessionId: number, announcement: Announce]>;
  /** The HELLO requests that wait for the first version, by session id. */
  readonly earlyHellos: PagedMap<number, Hello>;

  constructor(loaded = new LoadedSections()) {
    const initial: Scalars = { version: 0, code: '', memberSecret: '', resultHash: 0, lastCallerId: 0, lastTimerId: 0 };
    this.scalars = { ...initial, ...Object.fromEntries(loaded.get('scalars')) };
    this.tables = new TableStore(loaded);
    this.callers = new Callers(loaded);
    this.keys = new IdempotencyKeys(loaded);
    this.events = new EventLog(loaded);
    this.timers = loaded.get('timers');
    this.announcements = new Map(loaded.get<number, never>('announcements'));
    this.earlyHellos = loaded.get('earlyHellos');
  }

  /** Later changes do not show in the result. */
  snapshot(): Iterable<Uint8Array> {
    return writeSections([
      ['scalars', new Map(Object.entries(this.scalars))],
      ['timers', this.timers],
      ['announcements', this.announcements],
      ['earlyHellos', this.earlyHellos],
      ...this.callers.sections(),
      ...this.keys.sections(),
      ...this.events.sections(),
      ...this.tables.sections(),
    ]);
  }

  onSessionClose(sessionId: number): void {
    this.events.waiting.delete(sessionId);
    this.earlyHellos.delete(sessionId);
    for (const [memberId, [announcerId]] of this.announcements) {
      if (announcerId === sessionId) {
        this.announcements.delete(memberId);
      }
    }
  }
}
