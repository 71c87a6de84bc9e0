// SPDX-License-Identifier: Apache-2.0
/** The open sessions, according to the log. */

import { CloseSessionFlyweight } from '@aeron/codecs/internal-cluster';
import { AeronError, withFields } from '@aeron/core/internal';
import { NULL_VALUE } from '../consensus/messages.ts';
import { SessionBatch } from '../protocol/session-batch.ts';
import { gatewayIdOf } from '../state/session-owner.ts';
import { ClientSession } from './client-session.ts';
import type { ModuleLink } from './module-link.ts';
import { type ClientSessionInfo, type EgressDependencies, SessionEgress } from './session-egress.ts';

/** Responses are batched after this many log entries in a row from one session, so latency rises only under load. */
const ENTRIES_BEFORE_BATCHING = 4;

interface SessionEntry {
  /** The container's own copy of the session's properties, because the service can modify those of `session`. */
  readonly info: ClientSessionInfo;
  readonly session: ClientSession;
  readonly egress: SessionEgress;
}

export class ClientSessions {
  readonly #egressDependencies: EgressDependencies;
  #entries = new Map<number, SessionEntry>();
  #highestId = -1;
  #isSorted = true;
  /** The sessions that have queued messages or are connecting. */
  readonly #busySessions = new Set<SessionEgress>();
  /** The session that sent the latest consecutive log entries. `#consecutiveEntryCount` counts those entries. */
  #batchSession: SessionEntry | undefined;
  #consecutiveEntryCount = 0;
  #batch: SessionBatch | undefined;

  constructor(
    link: ModuleLink,
    dependencies: Omit<
      EgressDependencies,
      'postClose' | 'busy' | 'adding' | 'waitingByOwner' | 'waitingTotal' | 'claims' | 'hold'
    >,
  ) {
    this.#egressDependencies = {
      ...dependencies,
      busy: this.#busySessions,
      adding: new Set(),
      waitingByOwner: new Map(),
      waitingTotal: { length: 0 },
      claims: link.claims,
      hold: link.hold,
      postClose: (clusterSessionId) => link.post(new CloseSessionFlyweight(), { clusterSessionId }),
    };
  }

  /** Whether any session has messages to send, or is still connecting. */
  get isBusy(): boolean {
    return this.#busySessions.size > 0;
  }

  get count(): number {
    return this.#entries.size;
  }

  get(clusterSessionId: number): ClientSession | undefined {
    return this.#entries.get(clusterSessionId)?.session;
  }

  /**
   * Returns the session for the next log entry. Small responses to consecutive entries of one session are batched until
   * `flushReplyBatch`, or until an entry of another session arrives.
   */
  continueReplyBatch(clusterSessionId: number): ClientSession | undefined {
    if (this.#batchSession?.info.clusterSessionId !== clusterSessionId) {
      this.flushReplyBatch();
      this.#batchSession = this.#entries.get(clusterSessionId);
    } else if (++this.#consecutiveEntryCount === ENTRIES_BEFORE_BATCHING) {
      this.#batch ??= new SessionBatch();
      this.#batchSession.egress.setBatch(this.#batch);
    }
    return this.#batchSession?.session;
  }

  flushReplyBatch(): void {
    this.#batchSession?.egress.setBatch(undefined);
    this.#batchSession = undefined;
    this.#consecutiveEntryCount = 0;
  }

  /** Yields the sessions in the order of their ids. */
  *values(): Generator<ClientSession, void> {
    for (const { session } of this.#sortedEntries()) {
      yield session;
    }
  }

  /** Returns the logged properties of each session, in the order of their ids. */
  infos(): ClientSessionInfo[] {
    return Array.from(this.#sortedEntries(), ({ info }) => info);
  }

  /** Sorts the sessions lazily, so that opening one stays cheap. */
  #sortedEntries(): Iterable<SessionEntry> {
    if (!this.#isSorted) {
      this.#entries = new Map([...this.#entries].sort(([a], [b]) => a - b));
      this.#isSorted = true;
    }
    return this.#entries.values();
  }

  /** Adds a session. @throws AeronError if a session with this id already exists. */
  add(info: ClientSessionInfo): ClientSession {
    const { clusterSessionId } = info;
    if (this.#entries.has(clusterSessionId)) {
      throw new AeronError(
        'CLUSTER',
        withFields`a log entry opens a session that is already open: clusterSessionId=${clusterSessionId}`,
      );
    }
    const gateway = this.#entries.get(gatewayIdOf(info) ?? NULL_VALUE);
    const egress = new SessionEgress(this.#egressDependencies, info, gateway?.egress);
    const session = new ClientSession(info, egress);
    this.#entries.set(clusterSessionId, { info, session, egress });
    this.#isSorted &&= clusterSessionId > this.#highestId;
    this.#highestId = Math.max(this.#highestId, clusterSessionId);
    return session;
  }

  remove(clusterSessionId: number): ClientSession | undefined {
    const entry = this.#entries.get(clusterSessionId);
    entry?.egress.disconnect();
    this.#entries.delete(clusterSessionId);
    return entry?.session;
  }

  /** Asks the consensus module to close a session, unless it is already closing or closed. */
  requestClose(clusterSessionId: number): void {
    const entry = this.#entries.get(clusterSessionId);
    if (entry !== undefined && !entry.session.isClosing) {
      entry.session.isClosing = true;
      entry.egress.close();
    }
  }

  /** Resends the close requests on a new leader, because the requests made under an earlier leader may be lost. */
  retryCloseRequests(): void {
    for (const { session, egress } of this.#entries.values()) {
      if (session.isClosing) {
        egress.close();
      }
    }
  }

  connect(clusterSessionId: number): void {
    this.#entries.get(clusterSessionId)?.egress.connect(false);
  }

  connectAll(): void {
    for (const { egress } of this.#entries.values()) {
      egress.connect(true);
    }
  }

  disconnectAll(): void {
    for (const { egress } of this.#entries.values()) {
      egress.disconnect();
    }
  }

  /** Sends queued messages. @returns the work count. */
  poll(nowNs: number): number {
    let workCount = 0;
    // Sends small responses first. On a gateway's stream, they would otherwise wait behind large ones.
    if (this.#busySessions.size > 1) {
      for (const egress of this.#busySessions) {
        workCount += egress.hasSendPriority ? egress.poll(nowNs) : 0;
      }
    }
    for (const egress of this.#busySessions) {
      workCount += egress.poll(nowNs);
    }
    return workCount;
  }
}
