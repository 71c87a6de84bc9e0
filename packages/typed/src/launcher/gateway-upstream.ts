// SPDX-License-Identifier: Apache-2.0
/** Connects a relay to the cluster through an Aeron session. See docs/internals/typed-services.md#the-gateway. */

import type { ClusterClient } from '@aeron/cluster';
import type { AeronCluster } from '@aeron/cluster/low-level';
import type { RelayCode as CodecRelayCode, RelayEventFields } from '@aeron/codecs/internal-cluster';
import { AeronError, isAeronError } from '@aeron/core';
import { type CallErrorCode, errorMessageOf } from '@aeron/service-protocol/internal';
import type { RelayHost, Upstream, UpstreamListener } from '../gateway/relay/relay-dependencies.ts';

/** A type-checked copy of the codec's enum. Importing the enum would load all cluster codecs, even if unused. */
const RelayCode: typeof CodecRelayCode = { OPENED: 0, REJECTED: 1, FULL: 2, CLOSED: 3, HELD: 4, RELEASED: 5 };
const RETRY_DELAY_MS = 1000;
const NO_LEADER_MESSAGE =
  'no response from a leader. A majority of the members must be running and able to reach each other';
const ERROR_CODE_BY_RELAY_CODE: Readonly<Partial<Record<number, CallErrorCode>>> = {
  [RelayCode.REJECTED]: 'UNAUTHENTICATED',
  [RelayCode.FULL]: 'LIMIT_REACHED',
  [RelayCode.CLOSED]: 'SESSION_LOST',
};

export class GatewayUpstream implements Upstream {
  readonly #host: RelayHost;
  readonly #listener: UpstreamListener;
  readonly #connect: (signal: AbortSignal) => Promise<ClusterClient>;
  readonly #closed = new AbortController();
  #connectPromise: Promise<void>;
  #client: ClusterClient | undefined;
  /** The last session that was reported to the listener. */
  #session: AeronCluster | undefined;
  #noSessionReason = 'it is connecting';
  #hasReportedFailure = false;
  #cancelRetry: (() => void) | undefined;

  constructor(host: RelayHost, listener: UpstreamListener, connect: (signal: AbortSignal) => Promise<ClusterClient>) {
    this.#host = host;
    this.#listener = listener;
    this.#connect = connect;
    this.#connectPromise = this.#tryConnect();
  }

  get unavailableReason(): string | undefined {
    const state = this.#session?.state ?? 'CLOSED';
    if (state === 'CLOSED') {
      return `the gateway has no session with the cluster: ${this.#noSessionReason}`;
    }
    return state === 'AWAIT_NEW_LEADER' ? 'the gateway lost the leader and is waiting for a new one' : undefined;
  }

  get stallReason(): string | undefined {
    return this.#client?.poller.status.stallReason;
  }

  get incarnationId(): string | undefined {
    return this.#client?.incarnationId;
  }

  get maxRequestBytes(): number {
    return this.#client?.poller.link.maxMessageLength ?? 0;
  }

  openSession(connectionId: number, caller: string): boolean {
    return this.#session?.sendRelayRequest(connectionId, caller, true) ?? false;
  }

  closeSession(connectionId: number): boolean {
    return this.#session?.sendRelayRequest(connectionId, '', false) ?? false;
  }

  offer(sessionId: number, message: Uint8Array, isQuery: boolean): boolean {
    return (this.#session?.offerRelayed(sessionId, message, isQuery) ?? 0) > 0;
  }

  async close(): Promise<void> {
    this.#closed.abort();
    this.#cancelRetry?.();
    await this.#connectPromise;
    await this.#client?.close();
  }

  async #tryConnect(): Promise<void> {
    try {
      this.#useClient(await this.#connect(this.#closed.signal));
    } catch (error) {
      if (!this.#closed.signal.aborted) {
        this.#onFailure(error);
        this.#cancelRetry = this.#host.after(RETRY_DELAY_MS, () => {
          this.#connectPromise = this.#tryConnect();
        });
      }
    }
  }

  #useClient(client: ClusterClient): void {
    this.#client = client;
    client.on('message', ({ data }) => this.#listener.onResponse(this.#session?.clusterSessionId ?? -1, data));
    client.on('sessionLost', ({ message }) => {
      this.#noSessionReason = message;
    });
    client.on('connectError', (error) => this.#onFailure(error));
    // Ignore this event, because the next `ready` frame tells each client the new incarnation.
    client.on('incarnationChanged', () => undefined);
    client.on('leaderChanged', () => this.#onLeader(client));
    client.on('sessionRestored', () => this.#onLeader(client));
    this.#onLeader(client);
  }

  /** Records why connecting failed, and logs the first failure. Skips timeouts: a member without a leader warns. */
  #onFailure(cause: unknown): void {
    // Clients see this message, and a timeout's own text contains internal addresses and irrelevant advice.
    this.#noSessionReason = isAeronError(cause, 'TIMEOUT') ? NO_LEADER_MESSAGE : errorMessageOf(cause);
    if (!this.#hasReportedFailure && !isAeronError(cause, 'TIMEOUT')) {
      this.#hasReportedFailure = true;
      const text = `the gateway cannot connect to its cluster, retrying: ${this.#noSessionReason}`;
      this.#host.report(new AeronError('CLUSTER_UNREACHABLE', text, { cause }));
    }
  }

  #onLeader(client: ClusterClient): void {
    const { session } = client.poller.link;
    if (session === undefined) {
      return;
    }
    const isNewSession = session !== this.#session;
    this.#session = session;
    this.#hasReportedFailure = false;
    session.listenAsGateway({
      onMessage: (sessionId, message) => this.#listener.onResponse(sessionId, message),
      onEvent: (event) => this.#onEvent(session, event),
    });
    this.#listener.onLeader(session.clusterSessionId, isNewSession);
  }

  #onEvent(session: AeronCluster, event: RelayEventFields): void {
    const { leadershipTermId, connectionId, code } = event;
    // Each leader sends on a separate image, so an event from an earlier leader can arrive late.
    if (leadershipTermId !== session.leadershipTermId || session.state !== 'CONNECTED') {
      return;
    }
    const detail = Buffer.from(event.detail).toString();
    const endCode = ERROR_CODE_BY_RELAY_CODE[code];
    if (code === RelayCode.OPENED) {
      this.#listener.onOpened(connectionId, event.relayedSessionId);
    } else if (code === RelayCode.HELD || code === RelayCode.RELEASED) {
      this.#listener.onThrottled(detail, code === RelayCode.HELD);
    } else if (endCode !== undefined) {
      this.#listener.onClosed(connectionId, endCode, detail);
    }
  }
}
