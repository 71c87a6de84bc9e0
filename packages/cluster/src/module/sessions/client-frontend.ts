// SPDX-License-Identifier: Apache-2.0
/** Creates, opens and closes the components that serve clients: the ingress, authentication and the open sessions. */

import { createPeerWarner } from '@aeron/client/internal';
import { PeerQuotas } from '@aeron/codecs/internal';
import { type Job, NS_PER_MS } from '@aeron/core/internal';
import {
  DIVERGENCE_NOTICE,
  DIVERGENCE_NOTICE_INTERVAL_NS,
  DIVERGENCE_NOTICE_PREFIX,
} from '../../protocol/divergence-notice.ts';
import type { SessionDependencies } from '../base/session-dependencies.ts';
import type { MemberChanges } from '../operating/member-changes.ts';
import { Admission } from './admission.ts';
import { ClientRequests } from './client-requests.ts';
import { ConnectingClients } from './connecting-clients.ts';
import { Ingress } from './ingress.ts';
import { OpenClients } from './open-clients.ts';
import type { Queries } from './queries.ts';
import { type ReaderLinks, Readers } from './readers.ts';
import { RelayedClients } from './relayed-clients.ts';
import { ReplyPort } from './reply-port.ts';
import { UnusedStreams } from './unused-streams.ts';

interface ClientTargets extends Omit<ReaderLinks, 'admission'> {
  readonly queries: Queries;
  readonly changes: MemberChanges;
  readonly ingressJob: Job;
}

export class ClientFrontend {
  readonly ingress: Ingress;
  readonly connectingClients: ConnectingClients;
  readonly readers: Readers;
  readonly admission: Admission;
  readonly replyPort: ReplyPort | undefined;
  readonly #isOpen: (clusterSessionId: number) => boolean;
  readonly #openClients: OpenClients;
  readonly #relayedClients: RelayedClients;
  readonly #requests: ClientRequests;
  readonly #unusedStreams: UnusedStreams;
  #nextDivergenceNoticeNs = Number.NEGATIVE_INFINITY;

  constructor(shared: SessionDependencies, clientTargets: ClientTargets, trySnapshot: () => boolean) {
    const { queries, changes, ingressJob, ...links } = clientTargets;
    const warnings = new PeerQuotas('MODULE_WARNINGS', shared.counters.limits.MODULE_WARNINGS);
    const dependencies = { ...shared, warn: createPeerWarner(warnings, shared.platform.clock, shared.onError) };
    this.#openClients = new OpenClients(dependencies);
    this.connectingClients = new ConnectingClients(dependencies, (client) => this.#openClients.add(client));
    const admission = new Admission(shared, links.serviceLink, queries, ingressJob);
    this.admission = admission;
    this.readers = new Readers(dependencies, { ...links, admission });
    this.#isOpen = (id) => shared.state.sessions.isOpen(id) || this.readers.isOpen(id);
    this.#relayedClients = new RelayedClients(shared, this.#openClients, admission);
    this.#unusedStreams = new UnusedStreams(dependencies, this.#openClients, this.connectingClients, this.readers);
    const targets = {
      unused: this.#unusedStreams,
      connecting: this.connectingClients,
      open: this.#openClients,
      readers: this.readers,
      relayed: this.#relayedClients,
      queries,
      admission,
      changes,
    };
    this.#requests = new ClientRequests(dependencies, targets, trySnapshot);
    const { replyEndpoint } = shared.config;
    this.replyPort = replyEndpoint ? new ReplyPort(shared, replyEndpoint) : undefined;
    this.ingress = new Ingress(dependencies, this.#requests, ingressJob);
  }

  /** Whether no client is connecting, and no client is waiting for a session event. */
  get isIdle(): boolean {
    return this.connectingClients.isIdle && this.#openClients.isIdle && !this.readers.isBusy;
  }

  /** Opens ingress after an election. A follower only redirects clients to the leader. */
  open({
    isLeader,
    isStartup,
    nowNs,
  }: {
    readonly isLeader: boolean;
    readonly isStartup: boolean;
    readonly nowNs: number;
  }): void {
    this.#openClients.onElectionCompleted();
    this.#requests.isBetweenTerms = false;
    if (isLeader || !this.readers.isServing) {
      this.ingress.open(isLeader);
    }
    // The ingress was opened first, so that it is listening before a client discovers this leader and sends a SETUP
    // frame.
    if (isLeader) {
      this.#openClients.onBecomeLeader(nowNs / NS_PER_MS, isStartup);
    }
    this.readers.onElectionCompleted();
  }

  /** Must be called every few milliseconds, on a leader that may append to the log. */
  pollSessions(nowNs: number): number {
    this.#relayedClients.retryUnsentEvents();
    return this.#openClients.poll(nowNs, this.ingress, this.#relayedClients);
  }

  /** Tells the clients why they get no responses. Call it as long as that lasts. */
  announceDivergence(nowNs: number): void {
    if (nowNs >= this.#nextDivergenceNoticeNs) {
      this.#nextDivergenceNoticeNs = nowNs + DIVERGENCE_NOTICE_INTERVAL_NS;
      this.#openClients.sendErrorToAll(DIVERGENCE_NOTICE_PREFIX + DIVERGENCE_NOTICE);
    }
  }

  /** Must be called every few milliseconds, in any role. */
  reviewCallers(nowNs: number): void {
    this.admission.review(nowNs, this.#isOpen);
    this.#unusedStreams.review(nowNs, this.ingress);
  }

  sendPendingEvents(): void {
    this.#openClients.sendPendingEvents();
  }

  /** @returns whether the message was sent to the client. */
  sendBytes(clusterSessionId: number, bytes: Uint8Array): boolean {
    return this.#openClients.get(clusterSessionId)?.stream.sendBytes(bytes) ?? false;
  }

  /** Drops the clients when the leadership term ends. A standby keeps its ingress open for read-only sessions. */
  leaveTerm(): void {
    this.#requests.isBetweenTerms = true;
    this.admission.reset();
    this.connectingClients.clear();
    this.#relayedClients.clear();
    this.#openClients.clear();
    if (!this.readers.isServing) {
      // Close the ingress after dropping the clients. Closing reports the ingress images as lost, which would otherwise
      // close the clients' sessions.
      this.ingress.close();
    }
  }

  close(): void {
    this.readers.close();
    this.leaveTerm();
    this.replyPort?.close();
  }
}
