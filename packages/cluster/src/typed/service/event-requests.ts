// SPDX-License-Identifier: Apache-2.0
/** Serves the consumers of events. Each gets only what its filter and the permissions let through. */

import type { ClientSession } from '../../service/client-session.ts';
import type { StandbyQuery } from '../../service/clustered-service.ts';
import { Shares, workOfBytes } from '../state/budgets.ts';
import { MAX_SKIPPED_EVENTS, type StoredEvent } from '../state/event-log.ts';
import type { WaitingRead } from '../state/service-state.ts';
import { failure } from '../wire/call-error.ts';
import {
  batchFields,
  type Cursor,
  type DropConsumer,
  type EventBatch,
  type EventPlace,
  MAX_FILTER_COUNT,
  type Outcome,
  placeFields,
  type ReadEvents,
} from '../wire/envelope.ts';
import type { Executor, ExecutorDependencies } from './executor.ts';
import { identityOf, isMember } from './replies.ts';

/** The work of one entry for the waiting reads of an identity: 4 MiB of events, or 256 reads. */
const WAITING_WORK = 256 * 1024;
const READ_WORK = 1024;
/** The filters of one session's waiting reads get this share of `answerMemoryLength`, so those of 1,200 sessions get a little over twice that. */
const FILTER_SHARE = 1 / 512;
const MIN_FILTER_LENGTH = 16 * 1024;
/** What a name takes in the heap besides its characters. */
const NAME_LENGTH = 32;

export interface RequestDependencies extends ExecutorDependencies {
  /** That of the current version. */
  executor: Executor;
}

export class EventRequests {
  readonly #dependencies: RequestDependencies;
  /** No waiting read is before this position. */
  #servedPosition = -1;

  constructor(dependencies: RequestDependencies) {
    this.#dependencies = dependencies;
  }

  /** Where a consumer can make the commands of others fail, it needs a permission. */
  onCursor(session: ClientSession, { id, name, position, fingerprint }: Cursor): void {
    const { executor, state } = this.#dependencies;
    const { events } = state;
    this.#changeConsumer(session, id, () => {
      const { version, limits } = executor.rules;
      const isHarmless = limits.whenEventsFull === 'drop';
      executor.requirePermission('consumers', name, version > 0 && (isHarmless || isMember(session)));
      const outcome = events.checkHistory(position, fingerprint) ?? events.advance(identityOf(session), name, position);
      return outcome.code === null ? { code: null, result: outcome.result && placeFields(outcome.result) } : outcome;
    });
  }

  onDropConsumer(session: ClientSession, { id, name, identity = identityOf(session) }: DropConsumer): void {
    const { executor, state } = this.#dependencies;
    this.#changeConsumer(session, id, () => {
      if (identity !== identityOf(session)) {
        executor.requirePermission('admin', undefined, isMember(session));
      }
      return { code: null, result: state.events.dropConsumer(identity, name) };
    });
  }

  onRead(session: ClientSession, { id, position, maxLength, names, fingerprint }: ReadEvents): void {
    const { replies, state } = this.#dependencies;
    const { events, waitingReads } = state;
    const refused = events.checkHistory(position, fingerprint);
    if (refused !== undefined || position !== events.nextPosition) {
      replies.answer(session, id, refused ?? sendable(this.#read(session, position, maxLength, names)));
      return;
    }
    const end = events.placeAt(position);
    const earlier = waitingReads.get(session.id) ?? [];
    const replaced = earlier.find((read) => isSameFilter(read.names, names));
    const reads = [...earlier.filter((read) => read !== replaced), { id, start: end, position, maxLength, names }];
    const { answerMemoryLength } = this.#dependencies.executor.rules.limits;
    const limit = Math.max(MIN_FILTER_LENGTH, Math.floor(FILTER_SHARE * answerMemoryLength));
    if (reads.reduce((sum, read) => sum + memoryOfFilter(read.names), 0) > limit) {
      const problem = `the filters of the loops of one client take too much memory: limit=${limit}`;
      replies.answer(session, id, failure('LIMIT_REACHED', `${problem}. Use fewer names, or raise answerMemoryLength`));
      return;
    }
    if (replaced !== undefined && replaced.id !== id) {
      replies.answer(session, replaced.id, noEvents(replaced.start, end));
    }
    if (reads.length > MAX_FILTER_COUNT) {
      const problem = `too many loops of one client wait with different filters: limit=${MAX_FILTER_COUNT}`;
      replies.answer(session, (reads.shift() as WaitingRead).id, failure('LIMIT_REACHED', problem));
    }
    waitingReads.set(session.id, reads);
  }

  /** A read at a standby changes nothing, and the container keeps it. @returns undefined while it waits. */
  onStandbyRead(session: ClientSession, read: ReadEvents, { ageMs, mayWait }: StandbyQuery): Outcome | undefined {
    const { position, maxLength, names, fingerprint } = read;
    const { events, scalars } = this.#dependencies.state;
    // A checkpoint can come from the leader. Only a state that is newer than the request proves it wrong.
    const isAhead = position !== null && position > events.nextPosition && ageMs > 0;
    const refused = isAhead ? undefined : events.checkHistory(position, fingerprint);
    if (isAhead || (refused === undefined && position === events.nextPosition)) {
      const place = { position, fingerprint };
      return mayWait ? undefined : noEvents(place, place);
    }
    const { resultHash } = scalars;
    const outcome = refused ?? sendable(this.#read(session, position, maxLength, names));
    scalars.resultHash = resultHash; // the other members do not see this read
    return outcome;
  }

  /** Call it at the end of each entry. Beyond the budget a read ends without events, so it costs its client a message. */
  serveWaiting(): void {
    const { cluster, replies, state } = this.#dependencies;
    const { events, waitingReads, work } = state;
    if (this.#servedPosition === events.nextPosition || waitingReads.size === 0) {
      return;
    }
    this.#servedPosition = events.nextPosition;
    const spent = new Shares();
    for (const [sessionId, reads] of waitingReads) {
      const session = cluster.session(sessionId) as ClientSession;
      const left = reads.flatMap((read) => {
        if (read.position === events.nextPosition) {
          return read;
        }
        if (spent.isFull(identityOf(session), WAITING_WORK)) {
          replies.answer(session, read.id, noEvents(read.start, read.start));
          return [];
        }
        const { total } = work;
        const waiting = this.#serve(session, read);
        spent.add(identityOf(session), READ_WORK + work.total - total);
        return waiting ?? [];
      });
      if (left.length === 0) {
        waitingReads.delete(sessionId);
      } else {
        waitingReads.set(sessionId, left);
      }
    }
  }

  /**
   * A read goes on waiting while the new events are not for it. It is answered now and then all the same, so that its
   * consumer stores a position and the cluster can drop them.
   *
   * @returns the read if it still waits.
   */
  #serve(session: ClientSession, read: WaitingRead): WaitingRead | undefined {
    const { replies, state } = this.#dependencies;
    const { id, start, position, maxLength, names } = read;
    const { firstPosition, nextPosition } = state.events;
    const outcome = this.#read(session, position, maxLength, names);
    if (outcome.code !== null) {
      replies.answer(session, id, outcome);
      return undefined;
    }
    const { events, next } = outcome.result;
    // After a failover the client repeats its request, so the start must still be retained.
    const maxSkippedCount = Math.min(MAX_SKIPPED_EVENTS, (nextPosition - firstPosition) / 2);
    if (events.length === 0 && next.position === nextPosition && nextPosition - start.position < maxSkippedCount) {
      return { ...read, position: nextPosition };
    }
    replies.answer(session, id, { code: null, result: batchFields({ events, start, next }) });
    return undefined;
  }

  #read(
    session: ClientSession,
    position: number | null,
    maxLength: number,
    names: WaitingRead['names'],
  ): Outcome<EventBatch> {
    const { executor, state } = this.#dependencies;
    let length = 0;
    const isWanted = (event: StoredEvent): boolean => {
      length += event.length;
      return (names === null || names.includes(event.name)) && executor.maySee(event);
    };
    const outcome = executor.read(identityOf(session), () => state.events.read(position, maxLength, isWanted));
    state.work.total += workOfBytes(length);
    return outcome;
  }

  #changeConsumer(session: ClientSession, id: number, change: () => Outcome): void {
    const { executor, replies, state } = this.#dependencies;
    replies.answer(session, id, executor.read(identityOf(session), change));
    state.events.trim(executor.rules.limits);
  }
}

function memoryOfFilter(names: WaitingRead['names']): number {
  return names?.reduce((sum, name) => sum + NAME_LENGTH + 2 * name.length, 0) ?? 0;
}

function isSameFilter(a: WaitingRead['names'], b: WaitingRead['names']): boolean {
  return a === null || b === null ? a === b : a.length === b.length && a.every((name, index) => name === b[index]);
}

function sendable(outcome: Outcome<EventBatch>): Outcome {
  return outcome.code === null ? { code: null, result: batchFields(outcome.result) } : outcome;
}

function noEvents(start: EventPlace, next: EventPlace): Outcome {
  return { code: null, result: batchFields({ events: [], start, next }) };
}
