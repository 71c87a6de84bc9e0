// SPDX-License-Identifier: Apache-2.0
/** Stands between the container and a service, and tells observers what passes. A container without observers calls the service directly. */
import type { Header, MessageBytes, MessageParts } from '@aeron/client';
import type { AtomicBuffer } from '@aeron/core';
import type { Cluster, ClusterRole, LogState } from '../cluster.ts';
import {
  type BackgroundSnapshot,
  type ClusteredService,
  isBackgroundSnapshot,
  type LeadershipTerm,
  type SessionCloseReason,
  type SnapshotContents,
  type SnapshotMessages,
} from '../clustered-service.ts';
import { copyOf } from '../copy-of.ts';
import type { CallbackName } from '../service-callbacks.ts';
import type { ClientSession } from '../sessions/client-session.ts';
import type { OutputKind, ServiceObserver } from './service-observer.ts';

type AnyMessage = MessageBytes | MessageParts;

const EMPTY = new Uint8Array(0);

export class ObservedService implements Required<ClusteredService> {
  readonly #service: ClusteredService;
  readonly #state: LogState;
  readonly #observers: readonly ServiceObserver[];
  #isInEntry = false;

  constructor(service: ClusteredService, state: LogState, observers: readonly ServiceObserver[]) {
    this.#service = service;
    this.#state = state;
    this.#observers = observers;
  }

  /** The service acts. What it sends outside of an entry is not replicated, so that may differ between members. */
  onOutput(kind: OutputKind, id: number | bigint, message: AnyMessage = EMPTY, offset?: number, length?: number): void {
    if (this.#isInEntry) {
      const payload = copyOf(message, offset, length);
      this.#tell((observer) => observer.onOutput(kind, id, payload));
    }
  }

  onStart(cluster: Cluster, snapshot: SnapshotMessages | undefined): void | Promise<void> {
    this.#tell((observer) => observer.onStart(Math.max(0, this.#state.logPosition)));
    return this.#service.onStart?.(cluster, snapshot);
  }

  onSessionOpen(session: ClientSession, timestamp: number): unknown {
    return this.#entry('onSessionOpen', session.id, EMPTY, () => this.#service.onSessionOpen?.(session, timestamp));
  }

  onSessionClose(session: ClientSession, timestamp: number, reason: SessionCloseReason): unknown {
    return this.#entry('onSessionClose', session.id, EMPTY, () =>
      this.#service.onSessionClose?.(session, timestamp, reason),
    );
  }

  onSessionMessage(
    session: ClientSession | undefined,
    timestamp: number,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
    header: Header,
  ): unknown {
    return this.#entry('onSessionMessage', session?.id ?? -1, buffer.bytes.subarray(offset, offset + length), () =>
      this.#service.onSessionMessage(session, timestamp, buffer, offset, length, header),
    );
  }

  onTimerEvent(correlationId: number | bigint, timestamp: number): unknown {
    return this.#entry('onTimerEvent', correlationId, EMPTY, () =>
      this.#service.onTimerEvent?.(correlationId, timestamp),
    );
  }

  onNewLeadershipTerm(term: LeadershipTerm): unknown {
    return this.#entry('onNewLeadershipTerm', term.leadershipTermId, EMPTY, () =>
      this.#service.onNewLeadershipTerm?.(term),
    );
  }

  onTakeSnapshot(): SnapshotContents | BackgroundSnapshot {
    this.#tell((observer) => observer.onSnapshotBegin());
    const { logPosition } = this.#state;
    const observe = (contents: NonNullable<SnapshotContents>) =>
      Symbol.iterator in contents ? this.#snapshot(contents, logPosition) : this.#asyncSnapshot(contents, logPosition);
    const snapshot = this.#service.onTakeSnapshot?.() ?? [];
    return isBackgroundSnapshot(snapshot) ? { inBackground: observe(snapshot.inBackground) } : observe(snapshot);
  }

  onRoleChange(role: ClusterRole): void {
    this.#service.onRoleChange?.(role);
  }

  onTerminate(cluster: Cluster): void {
    this.#service.onTerminate?.(cluster);
  }

  doBackgroundWork(nowNs: number): number {
    return this.#service.doBackgroundWork?.(nowNs) ?? 0;
  }

  /** @returns what the service returns, so that the container can refuse a promise. */
  #entry(callback: CallbackName, id: number | bigint, payload: Uint8Array, call: () => unknown): unknown {
    const { logPosition, time: timestamp } = this.#state;
    this.#tell((observer) => observer.onEntry({ callback, logPosition, timestamp, id, payload }));
    this.#isInEntry = true;
    try {
      const result = call();
      this.#tell((observer) => observer.onEntryEnd());
      return result;
    } finally {
      this.#isInEntry = false;
    }
  }

  *#snapshot(contents: Iterable<AnyMessage>, logPosition: number): Generator<AnyMessage> {
    for (const message of contents) {
      yield this.#snapshotMessage(message);
    }
    this.#tell((observer) => observer.onSnapshotEnd(logPosition));
  }

  async *#asyncSnapshot(contents: AsyncIterable<AnyMessage>, logPosition: number): AsyncGenerator<AnyMessage> {
    for await (const message of contents) {
      yield this.#snapshotMessage(message);
    }
    this.#tell((observer) => observer.onSnapshotEnd(logPosition));
  }

  #snapshotMessage(message: AnyMessage): AnyMessage {
    const payload = copyOf(message);
    this.#tell((observer) => observer.onSnapshotMessage(payload));
    return message;
  }

  #tell(call: (observer: ServiceObserver) => void): void {
    for (const observer of this.#observers) {
      call(observer);
    }
  }
}
