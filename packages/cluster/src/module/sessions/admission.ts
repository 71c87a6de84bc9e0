// SPDX-License-Identifier: Apache-2.0
/**
 * Decides when a message goes from the ingress to the services. One that may not pass stays in the stream of its
 * client, which is back pressure. `turns.ts` has the rules. See ADR 220 and ADR 221.
 *
 *     ingress ─▶ screening, after junk or at a full disk ─▶ its turn ─▶ the log, or the read barrier ─▶ services
 *                                                              ▲──────────────── what it has cost ────────┘
 */
import type { Image } from '@aeron/client';
import type { ServiceCostsFields } from '@aeron/codecs/cluster';
import {
  AtomicBuffer,
  arrayHeaderLength,
  kindAt,
  listCount,
  MAX_LIST_HEADER_LENGTH,
  NO_KIND,
  NS_PER_MS,
  putListHeader,
  skipPackedValues,
} from '@aeron/core/internal';
import { ENTRY_OVERHEAD_LENGTH } from '../../protocol/session-header.ts';
import type { CostListener, ServiceLink } from '../base/service-link.ts';
import type { SessionDependencies } from '../base/session-dependencies.ts';
import type { Queries } from './queries.ts';
import { CallerAccount, type Load, SessionAccount, Turns, type Way } from './turns.ts';

/** The price of a call that the service has never run. */
const UNKNOWN_PRICE_NS = 50 * NS_PER_MS;
/** A list is divided so that no entry takes much longer. */
const MAX_PART_NS = 25 * NS_PER_MS;
/** A byte of junk in the log is paid for by this many other bytes of its caller, or by waiting. */
const JUNK_WEIGHT = 16;
const FORGIVEN_LENGTH_PER_SECOND = 16 * 1024;
const MAX_DEBT_LENGTH = 64 * 1024 * 1024;
/** A caller stays under screening for some seconds after each refusal. */
const REFUSAL_DEBT_LENGTH = 64 * 1024;
const REVIEW_INTERVAL_NS = 1e9;
const MAX_NAMED_CALLERS = 4;

class Caller extends CallerAccount {
  readonly identity: string;
  /** Its messages are screened while this is above 0. */
  debtLength = 0;
  /** Whether it has put junk into the log since the last review. Time forgives only a caller that has stopped. */
  hasNewDebt = false;

  constructor(identity: string) {
    super();
    this.identity = identity;
  }
}

class Session extends SessionAccount {
  declare readonly caller: Caller;
  /** Of its next message: the id of the query by which the service is asked, or the answer. */
  screening: number | 'admitted' | 'refused' | undefined;
  /** If its next message is a list whose start is in the log: where the rest begins, and its number of commands. */
  restOffset = 0;
  restCount = 0;
  /** Whether the disk was full when its next message had its first turn. */
  isAtFullDisk = false;
}

/** A client's message, valid during one call. */
export interface Arrival {
  readonly clusterSessionId: number;
  readonly image: Image;
  /** The caller, if the image is that of a gateway. */
  readonly relayedFor?: string;
  readonly buffer: AtomicBuffer;
  readonly offset: number;
  readonly length: number;
}

interface Part extends Load {
  /** The offset behind its last call. */
  readonly end: number;
}

export class Admission implements CostListener {
  /** Called when a message that waits may be able to go. */
  onRoom: (() => void) | undefined;
  /** Whether the log says that the disks are low. The service then screens each message. */
  isDiskFull = false;
  turns: Turns;
  /** The message whose way to the services is being timed. */
  probe: { readonly way: Way; readonly place: number; readonly startNs: number } | undefined;
  readonly #dependencies: SessionDependencies;
  readonly #serviceLink: ServiceLink;
  readonly #queries: Queries;
  readonly #sessions = new Map<number, Session>();
  readonly #callers = new Map<string, Caller>();
  /** How far each service has come. */
  readonly #logPositions: number[];
  readonly #queryIds: number[];
  /** Those that have waited since the last review. */
  readonly #heldCallers = new Set<Caller>();
  readonly #label: string;
  #shownNames = '';
  #partBuffer = AtomicBuffer.allocate(1024);
  #reviewAtNs = 0;
  /** Whether the services were asked for their next report. */
  #hasAsked = false;

  constructor(dependencies: SessionDependencies, serviceLink: ServiceLink, queries: Queries) {
    const { config, counters } = dependencies;
    this.#dependencies = dependencies;
    this.#serviceLink = serviceLink;
    this.#queries = queries;
    this.turns = new Turns(config.admissionAheadNs);
    this.#logPositions = Array(config.serviceCount).fill(0);
    this.#queryIds = Array(config.serviceCount).fill(0);
    this.#label = counters.heldBackCallers.label;
    serviceLink.costListener = this;
    queries.onDiverted = (clusterSessionId, queryId) => {
      this.onScreened(clusterSessionId, queryId, true);
      this.turns.onDone(-1, queryId);
    };
  }

  /** Whether the service can be asked about each call before it enters the log. */
  readonly screensCalls = (): boolean => {
    const { screens, hasTypedCalls } = this.#serviceLink.traits;
    return screens && hasTypedCalls && this.#queries.isPossible;
  };

  /** The term has ended, and with it all that was on its way. */
  reset(): void {
    this.turns = new Turns(this.#dependencies.config.admissionAheadNs);
    this.#sessions.clear();
    this.#callers.clear();
    this.probe = undefined;
    this.#hasAsked = false;
  }

  /** Call it after the ingress was read, if a message waits. */
  endPass(fragmentCount: number): void {
    if (fragmentCount === 0) {
      this.turns.dropAbsent();
    }
    this.#hasAsked ||= this.#serviceLink.send('CostsRequest', {});
  }

  /** Only on a leader that appends. @returns false if the message must be delivered again. */
  offerMessage(arrival: Arrival): boolean {
    const { buffer, offset, length } = arrival;
    const session = this.#sessionOf(arrival);
    if (session === undefined) {
      return this.#append(arrival, buffer, offset, length) !== undefined;
    }
    if (session.screening === undefined && session.restCount === 0) {
      session.isAtFullDisk = this.isDiskFull;
    }
    if (session.isAtFullDisk) {
      return this.#offerAtFullDisk(session, arrival);
    }
    if (session.screening === 'refused') {
      session.screening = undefined;
      return true;
    }
    const isSuspect = session.caller.debtLength > 0 && session.restCount === 0 && session.screening === undefined;
    if (isSuspect && this.#serviceLink.traits.screens && this.#queries.isPossible) {
      this.#beginScreening(session, arrival);
    } else if (typeof session.screening !== 'number') {
      while (!this.turns.staysHeld(session) && this.#appendPart(session, arrival)) {
        if (session.restCount === 0) {
          session.screening = undefined;
          return true;
        }
      }
    }
    this.#heldCallers.add(session.caller);
    return false;
  }

  /** The same for a query that bypasses the log. */
  offerQuery(arrival: Arrival): boolean {
    return this.#offerQuery(arrival, true, () => this.#queries.add(arrival, false));
  }

  /** The same for the query of a reader. @param send returns false if the services have no room. */
  offerReaderQuery(arrival: Arrival, send: (queryId: number) => boolean): boolean {
    return this.#offerQuery(arrival, false, () => {
      const queryId = this.#queries.takeId();
      return send(queryId) ? queryId : undefined;
    });
  }

  onCosts({ serviceId, logPosition, queryId, sessions }: ServiceCostsFields): void {
    if (this.#logPositions[serviceId] === undefined) {
      return;
    }
    for (const { clusterSessionId, durationNs, refusedLength } of sessions) {
      const session = this.#sessions.get(clusterSessionId);
      if (session !== undefined) {
        const { caller } = session;
        this.turns.onCost(session, Math.max(durationNs, 0));
        caller.hasNewDebt ||= refusedLength > 0;
        caller.debtLength = Math.min(caller.debtLength + JUNK_WEIGHT * Math.max(refusedLength, 0), MAX_DEBT_LENGTH);
      }
    }
    this.#hasAsked = false;
    this.#logPositions[serviceId] = logPosition;
    this.#queryIds[serviceId] = queryId;
    this.turns.onDone(Math.min(...this.#logPositions), Math.min(...this.#queryIds));
    if (this.turns.held.size > 0) {
      this.onRoom?.();
    }
  }

  onScreened(clusterSessionId: number, queryId: number, isAdmitted: boolean): void {
    const session = this.#sessions.get(clusterSessionId);
    if (session?.screening === queryId) {
      session.screening = isAdmitted ? 'admitted' : 'refused';
      if (!isAdmitted && !session.isAtFullDisk) {
        session.caller.debtLength = Math.max(session.caller.debtLength, REFUSAL_DEBT_LENGTH);
        this.#dependencies.counters.screenedOutMessages.increment();
      }
      this.onRoom?.();
    }
  }

  /** While there is a probe, call it whenever the commit position may have moved, and after queries were released. */
  checkDelay(nowNs: number): void {
    const probe = this.probe;
    if (probe === undefined) {
      return;
    }
    if ((probe.way === 'log' ? this.#dependencies.view.commitPosition : this.#queries.releasedId) >= probe.place) {
      this.turns.onDelay(Math.max(nowNs - probe.startNs, 0));
      this.probe = undefined;
    }
  }

  /** Once a second, it updates the counters, and forgets who has gone. */
  review(nowNs: number, isOpen: (clusterSessionId: number) => boolean): void {
    if (nowNs < this.#reviewAtNs) {
      return;
    }
    this.#reviewAtNs = nowNs + REVIEW_INTERVAL_NS;
    this.#show();
    const present = new Set<Caller>();
    for (const [clusterSessionId, session] of this.#sessions) {
      if (session.aheadCount > 0 || isOpen(clusterSessionId)) {
        present.add(session.caller);
      } else {
        this.#sessions.delete(clusterSessionId);
        this.turns.held.delete(session);
      }
    }
    for (const caller of this.#callers.values()) {
      caller.debtLength = Math.max(caller.debtLength - (caller.hasNewDebt ? 0 : FORGIVEN_LENGTH_PER_SECOND), 0);
      caller.hasNewDebt = false;
      if (caller.debtLength === 0 && !present.has(caller)) {
        this.#callers.delete(caller.identity);
      }
    }
  }

  /** The label is part of a metric, so it has no figures. */
  #show(): void {
    const { heldBackCallers, workAhead } = this.#dependencies.counters;
    const heaviest = [...this.#heldCallers].sort((a, b) => b.aheadNs - a.aheadNs).slice(0, MAX_NAMED_CALLERS);
    const names = heaviest
      .map(({ identity }) => identity)
      .sort()
      .join();
    if (names !== this.#shownNames) {
      this.#shownNames = names;
      heldBackCallers.updateLabel(names === '' ? this.#label : `${this.#label} callers=${names}`);
    }
    heldBackCallers.set(this.#heldCallers.size);
    workAhead.set(this.turns.aheadNs);
    this.#heldCallers.clear();
  }

  /** @returns undefined if a service reports no costs, as one of the reference. Then all messages pass. */
  #sessionOf({ clusterSessionId, image, relayedFor }: Arrival): Session | undefined {
    let session = this.#sessions.get(clusterSessionId);
    if (session === undefined && this.#serviceLink.reportsCosts) {
      const identity = relayedFor ?? image.identity;
      const caller = this.#callers.get(identity) ?? new Caller(identity);
      session = new Session(caller);
      this.#callers.set(identity, caller);
      this.#sessions.set(clusterSessionId, session);
    }
    return session;
  }

  /** @param send returns the id of the query, or undefined if there is no room. */
  #offerQuery(arrival: Arrival, hasBarrier: boolean, send: () => number | undefined): boolean {
    const { buffer, offset, length } = arrival;
    const session = this.#sessionOf(arrival);
    if (session === undefined) {
      return send() !== undefined;
    }
    const load = { callCount: 1, pricedNs: this.#priceAt(buffer.bytes, offset, offset + length), length };
    const queryId = this.turns.mayAdmit(session, load) ? send() : undefined;
    if (queryId === undefined) {
      this.#heldCallers.add(session.caller);
      return this.turns.hold(session);
    }
    this.#onAdmitted(session, load, 'queries', queryId, hasBarrier);
    return true;
  }

  /**
   * A list that the service admits is screened again call by call, or one call could take all the others into the log.
   */
  #offerAtFullDisk(session: Session, arrival: Arrival): boolean {
    const { bytes } = arrival.buffer;
    const end = arrival.offset + arrival.length;
    while (typeof session.screening !== 'number') {
      const { restCount } = session;
      const start = arrival.offset + session.restOffset;
      const partEnd = restCount > 1 ? Math.min(skipPackedValues(bytes, start, end, 1), end) : end;
      const part = restCount === 0 ? arrival : { ...arrival, ...this.#listOf(bytes.subarray(start, partEnd), 1) };
      if (session.screening === undefined) {
        this.#beginScreening(session, part);
        return false;
      }
      const count = restCount === 0 ? listCount(bytes, arrival.offset, end) : 1;
      const isAdmitted = session.screening === 'admitted';
      if (isAdmitted && count > 1) {
        session.restCount = count;
        session.restOffset = arrayHeaderLength(bytes[arrival.offset]);
      } else if (isAdmitted && !this.#appendWhole(session, part)) {
        return false;
      } else {
        session.restCount = partEnd < end ? restCount - 1 : 0;
        session.restOffset = partEnd - arrival.offset;
      }
      session.screening = undefined;
      if (session.restCount === 0) {
        return true;
      }
    }
    return false;
  }

  /** Appends a message with one call. @returns false if it has to wait. */
  #appendWhole(session: Session, arrival: Arrival): boolean {
    const { buffer, offset, length } = arrival;
    const load = { callCount: 1, pricedNs: 0, length };
    const position = this.turns.mayAdmit(session, load) ? this.#append(arrival, buffer, offset, length) : undefined;
    if (position === undefined) {
      return this.turns.hold(session);
    }
    this.#onAdmitted(session, load, 'log', position, true);
    return true;
  }

  /** A screening takes its turn as a query does. */
  #beginScreening(session: Session, arrival: Arrival): void {
    const load = { callCount: 1, pricedNs: 0, length: arrival.length };
    session.screening = this.turns.mayAdmit(session, load)
      ? this.#queries.add(arrival, true, this.isDiskFull)
      : undefined;
    if (session.screening === undefined) {
      this.turns.hold(session);
    } else {
      this.#onAdmitted(session, load, 'queries', session.screening, true);
    }
  }

  /** Appends the message, or the next commands of a list. @returns false if it has to wait. */
  #appendPart(session: Session, arrival: Arrival): boolean {
    const { buffer, offset, length } = arrival;
    const { bytes } = buffer;
    const end = offset + length;
    const isBegun = session.restCount > 0;
    const count = session.restCount || (this.#serviceLink.traits.hasTypedCalls ? listCount(bytes, offset, end) : 0);
    const start = offset + (isBegun ? session.restOffset : count > 0 ? arrayHeaderLength(bytes[offset]) : 0);
    const part =
      count > 1
        ? this.#nextPart(session, bytes, start, end, count)
        : { callCount: 1, pricedNs: this.#priceAt(bytes, start, end), length: end - start, end };
    if (!this.turns.mayAdmit(session, part)) {
      return false;
    }
    const position =
      isBegun || part.end < end
        ? this.#appendList(arrival, bytes.subarray(start, part.end), part.callCount)
        : this.#append(arrival, buffer, offset, length);
    if (position === undefined) {
      return this.turns.hold(session);
    }
    session.restCount = part.end < end ? count - part.callCount : 0;
    session.restOffset = part.end - offset;
    session.caller.debtLength = Math.max(session.caller.debtLength - part.length - ENTRY_OVERHEAD_LENGTH, 0);
    this.#onAdmitted(session, part, 'log', position, true);
    return true;
  }

  /** What is malformed stays in one part with all behind it, which the service then refuses. */
  #nextPart(session: Session, bytes: Uint8Array, start: number, end: number, count: number): Part {
    const maxCount = Math.min(count, this.turns.windowOf(session), MAX_PART_NS / Math.max(session.callNs, 1));
    let callCount = 0;
    let pricedNs = 0;
    let position = start;
    do {
      const priceNs = this.#priceAt(bytes, position, end);
      if (callCount > 0 && pricedNs + priceNs > MAX_PART_NS) {
        break;
      }
      pricedNs += priceNs;
      position = ++callCount === count ? end : Math.min(skipPackedValues(bytes, position, end, 1), end);
    } while (callCount + 1 <= maxCount && position < end);
    return { callCount, pricedNs, length: position - start, end: position };
  }

  #appendList(arrival: Arrival, calls: Uint8Array, callCount: number): number | undefined {
    const { buffer, length } = this.#listOf(calls, callCount);
    return this.#append(arrival, buffer, 0, length);
  }

  /** The result is valid until the next call. */
  #listOf(calls: Uint8Array, callCount: number): Pick<Arrival, 'buffer' | 'offset' | 'length'> {
    if (MAX_LIST_HEADER_LENGTH + calls.length > this.#partBuffer.capacity) {
      this.#partBuffer = AtomicBuffer.allocate(MAX_LIST_HEADER_LENGTH + calls.length);
    }
    const headerLength = putListHeader(this.#partBuffer.bytes, callCount);
    this.#partBuffer.bytes.set(calls, headerLength);
    return { buffer: this.#partBuffer, offset: 0, length: headerLength + calls.length };
  }

  #priceAt(bytes: Uint8Array, offset: number, end: number): number {
    const { traits, prices } = this.#serviceLink;
    const kind = traits.hasTypedCalls ? kindAt(bytes, offset, end) : NO_KIND;
    return kind === NO_KIND ? 0 : (prices.get(kind) ?? UNKNOWN_PRICE_NS);
  }

  #append({ clusterSessionId }: Arrival, buffer: AtomicBuffer, offset: number, length: number): number | undefined {
    const { clusterClock, publisher, view } = this.#dependencies;
    const ids = { leadershipTermId: view.leadershipTermId, clusterSessionId, timestamp: clusterClock.time() };
    return publisher.appendMessage(ids, buffer, offset, length);
  }

  /** The delay matters only while somebody waits, so only then is it measured. */
  #onAdmitted(session: Session, load: Load, way: Way, place: number, mayTime: boolean): void {
    if (mayTime && this.probe === undefined && this.turns.held.size > 0) {
      this.probe = { way, place, startNs: this.#dependencies.platform.clock.nanoTime() };
    }
    this.turns.onAdmitted(session, load, way, place);
  }
}
