// SPDX-License-Identifier: Apache-2.0
/** The clients of the cluster, as the log says. */

import type { MessageBytes, MessageParts } from '@aeron/client';
import { CloseSessionFlyweight } from '@aeron/codecs/cluster';
import { AeronError } from '@aeron/core/internal';
import type { ClaimWriter } from '../claims.ts';
import type { ModuleLink } from '../module-link.ts';
import { type ClientSessionFacts, type EgressServices, SessionEgress } from './session-egress.ts';

/** A client of the cluster, as a service sees it. @source aeron-cluster/ClientSession */
export class ClientSession {
  readonly id: number;
  readonly responseStreamId: number;
  readonly responseChannel: string;
  /** Who the client is, from the authenticator of the cluster. */
  readonly encodedPrincipal: Uint8Array;
  /** Whether the service has asked for the end of the session. */
  isClosing = false;
  readonly #egress: SessionEgress;

  /** @internal For the container. */
  constructor(facts: ClientSessionFacts, egress: SessionEgress) {
    this.id = facts.clusterSessionId;
    this.responseStreamId = facts.responseStreamId;
    this.responseChannel = facts.responseChannel;
    this.encodedPrincipal = facts.encodedPrincipal;
    this.#egress = egress;
  }

  /**
   * Sends a message to the client. Only the leader sends; on the other members nothing happens, so a service calls it in the same way everywhere. Nothing has
   * to be tried again: messages wait while the client is slow. If too many wait, the client has fallen behind for good, and its session is closed.
   *
   * Call it in any callback. What is sent outside of the log, as in `doBackgroundWork`, is not sent again by the next leader.
   *
   * @param message strings are sent as UTF-8. `offset` and `length` choose a range of bytes.
   */
  send(message: MessageBytes | MessageParts, offset?: number, length?: number): void {
    this.#egress.send(message, offset, length);
  }

  /**
   * As `send`, but `write` puts the `length` bytes of the message in place. This is the reference's `tryClaim`, and it never has to be tried again.
   * `write` is called once on every member. The message is copied only if it has to wait, or is longer than a frame.
   */
  claim(length: number, write: ClaimWriter): void {
    this.#egress.claim(length, write);
  }

  /** A short description for logs. */
  toString(): string {
    const { id, responseChannel, responseStreamId, isClosing } = this;
    return `ClientSession{id=${id} responseChannel=${responseChannel} responseStreamId=${responseStreamId} isClosing=${isClosing}}`;
  }

  /** The text for `console.log`. */
  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return this.toString();
  }
}

interface Entry {
  readonly session: ClientSession;
  readonly egress: SessionEgress;
}

export class ClientSessions {
  readonly #egressServices: EgressServices;
  /** In the order of the ids. */
  #entries = new Map<number, Entry>();
  #highestId = -1;
  /** The sessions that have work. */
  readonly #busy = new Set<SessionEgress>();

  constructor(link: ModuleLink, services: Omit<EgressServices, 'postClose' | 'busy' | 'claims' | 'hold'>) {
    this.#egressServices = {
      ...services,
      busy: this.#busy,
      claims: link.claims,
      hold: link.hold,
      postClose: (clusterSessionId) => link.post(new CloseSessionFlyweight(), { clusterSessionId }),
    };
  }

  /** Whether messages or connections wait. */
  get isBusy(): boolean {
    return this.#busy.size > 0;
  }

  get count(): number {
    return this.#entries.size;
  }

  get(clusterSessionId: number): ClientSession | undefined {
    return this.#entries.get(clusterSessionId)?.session;
  }

  *values(): Generator<ClientSession, void> {
    for (const { session } of this.#entries.values()) {
      yield session;
    }
  }

  /** @throws AeronError if there is a session with this id. */
  add(facts: ClientSessionFacts): ClientSession {
    const { clusterSessionId } = facts;
    if (this.#entries.has(clusterSessionId)) {
      throw new AeronError('CLUSTER', `the log opens a session twice: clusterSessionId=${clusterSessionId}`);
    }
    const egress = new SessionEgress(this.#egressServices, facts);
    const session = new ClientSession(facts, egress);
    this.#entries.set(clusterSessionId, { session, egress });
    if (clusterSessionId < this.#highestId) {
      this.#entries = new Map([...this.#entries].sort(([a], [b]) => a - b));
    }
    this.#highestId = Math.max(this.#highestId, clusterSessionId);
    return session;
  }

  remove(clusterSessionId: number): ClientSession | undefined {
    const entry = this.#entries.get(clusterSessionId);
    entry?.egress.disconnect();
    this.#entries.delete(clusterSessionId);
    return entry?.session;
  }

  /** Asks the consensus module for the end of a session. */
  requestClose(session: ClientSession): void {
    if (!session.isClosing) {
      session.isClosing = true;
      this.#entries.get(session.id)?.egress.close();
    }
  }

  /** This member leads now. Requests of an earlier leader may be lost. */
  repeatClosing(): void {
    for (const { session, egress } of this.#entries.values()) {
      if (session.isClosing) {
        egress.close();
      }
    }
  }

  connect(clusterSessionId: number): void {
    this.#entries.get(clusterSessionId)?.egress.connect();
  }

  connectAll(): void {
    for (const { egress } of this.#entries.values()) {
      egress.connect();
    }
  }

  disconnectAll(): void {
    for (const { egress } of this.#entries.values()) {
      egress.disconnect();
    }
  }

  /** Sends what waits. @returns how much was done. */
  poll(nowNs: number): number {
    let workCount = 0;
    for (const egress of this.#busy) {
      workCount += egress.poll(nowNs);
    }
    return workCount;
  }
}
