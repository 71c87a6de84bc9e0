// SPDX-License-Identifier: Apache-2.0
/** Serves the consumers of events. Each gets only what its filter and the permissions let through. */
import type { Cluster } from '../../service/cluster.ts';
import type { ClientSession } from '../../service/sessions/client-session.ts';
import { MAX_SKIPPED_EVENTS } from '../state/event-log.ts';
import type { ServiceState, WaitingRead } from '../state/service-state.ts';
import { failure } from '../wire/call-error.ts';
import {
  type Cursor,
  type DropConsumer,
  type EventBatch,
  MAX_FILTER_COUNT,
  type Outcome,
  type ReadEvents,
} from '../wire/envelope.ts';
import type { Executor } from './executor.ts';
import { identityOf, isMember, type Replies } from './replies.ts';

export interface RequestDependencies {
  readonly cluster: Cluster;
  readonly state: ServiceState;
  readonly replies: Replies;
  /** That of the current version. */
  executor: Executor;
}

export class EventRequests {
  readonly #dependencies: RequestDependencies;
  /** No waiting read is before this position. */
  #servedPosition = -1;

  constructor(parts: RequestDependencies) {
    this.#dependencies = parts;
  }

  onCursor(session: ClientSession, [, id, name, position, fingerprint]: Cursor): void {
    const { executor, replies, state } = this.#dependencies;
    const outcome = this.#run(session, () => {
      executor.requirePermission('consumers', name);
      return (
        state.events.checkHistory(position, fingerprint) ?? state.events.advance(identityOf(session), name, position)
      );
    });
    state.events.trim(executor.rules.limits);
    replies.answer(session, id, outcome);
  }

  onDropConsumer(session: ClientSession, [, id, name, identity = identityOf(session)]: DropConsumer): void {
    const { executor, replies, state } = this.#dependencies;
    const outcome = this.#run(session, () => {
      if (identity !== identityOf(session)) {
        executor.requirePermission('admin', undefined, isMember(session));
      }
      return [null, state.events.dropConsumer(identity, name)];
    });
    state.events.trim(executor.rules.limits);
    replies.answer(session, id, outcome);
  }

  onRead(session: ClientSession, [, id, position, maxLength, names, fingerprint]: ReadEvents): void {
    const { replies, state } = this.#dependencies;
    const { events, waitingReads } = state;
    const refused = events.checkHistory(position, fingerprint);
    if (refused !== undefined || position !== events.nextPosition) {
      replies.answer(session, id, refused ?? this.#read(session, position, maxLength, names));
      return;
    }
    const end = [position, events.fingerprintAt(position) as number] as const;
    const filter = JSON.stringify(names);
    const earlier = waitingReads.get(session.id) ?? [];
    const replaced = earlier.find((read) => JSON.stringify(read.names) === filter);
    const reads = [...earlier.filter((read) => read !== replaced), { id, start: end, position, maxLength, names }];
    if (replaced !== undefined && replaced.id !== id) {
      replies.answer(session, replaced.id, [null, [[], replaced.start, end] satisfies EventBatch]);
    }
    if (reads.length > MAX_FILTER_COUNT) {
      const problem = `too many loops of one client wait with different filters: limit=${MAX_FILTER_COUNT}`;
      replies.answer(session, (reads.shift() as WaitingRead).id, failure('LIMIT_REACHED', problem));
    }
    waitingReads.set(session.id, reads);
  }

  /** Call it at the end of each entry. */
  serveWaiting(): void {
    const { cluster, state } = this.#dependencies;
    const { events, waitingReads } = state;
    if (this.#servedPosition === events.nextPosition) {
      return;
    }
    this.#servedPosition = events.nextPosition;
    for (const [sessionId, reads] of waitingReads) {
      const left = reads.flatMap((read) => this.#serve(cluster.session(sessionId) as ClientSession, read) ?? []);
      void (left.length === 0 ? waitingReads.delete(sessionId) : waitingReads.set(sessionId, left));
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
    if (position === nextPosition) {
      return read;
    }
    const outcome = this.#read(session, position, maxLength, names);
    if (outcome[0] !== null) {
      replies.answer(session, id, outcome);
      return undefined;
    }
    const [batch, , next] = outcome[1] as EventBatch;
    // After a failover the client repeats its request, so the start must still be retained.
    const maxSkippedCount = Math.min(MAX_SKIPPED_EVENTS, (nextPosition - firstPosition) / 2);
    if (batch.length === 0 && next[0] === nextPosition && nextPosition - start[0] < maxSkippedCount) {
      return { ...read, position: nextPosition };
    }
    replies.answer(session, id, [null, [batch, start, next] satisfies EventBatch]);
    return undefined;
  }

  #read(session: ClientSession, position: number | null, maxLength: number, names: WaitingRead['names']): Outcome {
    const { executor, state } = this.#dependencies;
    const isWanted = (name: string, data: unknown): boolean =>
      (names === null || names.includes(name)) && executor.isAllowed(name, data);
    return this.#run(session, () => state.events.read(position, maxLength, isWanted));
  }

  #run(session: ClientSession, run: () => Outcome): Outcome {
    const { executor, replies } = this.#dependencies;
    const execution = executor.read(identityOf(session), () => ({ outcome: run(), length: 0 }));
    return replies.track(execution, 'events').outcome;
  }
}
