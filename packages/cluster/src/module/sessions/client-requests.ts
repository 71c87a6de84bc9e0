// SPDX-License-Identifier: Apache-2.0
/**
 * Handles the messages of clients. The leader appends them to the log, and a follower redirects clients to the leader.
 *
 * @source aeron-cluster/IngressAdapter, aeron-cluster/ConsensusModuleAgent
 */

import type { Header, Image } from '@aeron/client';
import { defaultPrincipal } from '@aeron/client/internal';
import { ALLOW_ALL, ALLOW_ALL_AUTHENTICATOR, ControlledAction } from '@aeron/client/low-level';
import { keyRoleOf } from '@aeron/codecs/internal';
import {
  type AdminRequestFlyweight,
  AdminRequestType,
  AdminResponseCode,
  CLUSTER_SCHEMA,
  type MemberRequestFields,
  SessionMessageHeaderFlyweight,
} from '@aeron/codecs/internal-cluster';
import { type SbeHandlers, SbeRouter } from '@aeron/codecs/sbe';
import type { AtomicBuffer } from '@aeron/core';
import { AeronError, NS_PER_MS, toError, withFields } from '@aeron/core/internal';
import { isSecure } from '../../protocol/client-security.ts';
import { decodeMemberRequest, type MemberReport } from '../../protocol/member-request.ts';
import { routeRequest } from '../../protocol/route-request.ts';
import { isSessionMessage, QUERY_MARK, SESSION_HEADER_LENGTH } from '../../protocol/session-header.ts';
import { gatewayIdOf, isReaderId, isReaderInfo, mayResumeSession } from '../../state/session-owner.ts';
import { isForeignMessage } from '../base/consensus-module-extension.ts';
import { CHANGE_MEMBERS, type IngressRequestName, isRequestAuthorised } from '../base/request-actions.ts';
import type { ClientDependencies } from '../base/session-dependencies.ts';
import type { MemberChanges } from '../operating/member-changes.ts';
import type { Admission } from './admission.ts';
import type { ConnectingClients } from './connecting-clients.ts';
import type { OpenClients } from './open-clients.ts';
import type { Queries } from './queries.ts';
import type { Readers } from './readers.ts';
import type { RelayedClients } from './relayed-clients.ts';
import type { UnusedStreams } from './unused-streams.ts';

const NO_PRINCIPAL = new Uint8Array(0);

type IngressHandlers = Pick<SbeHandlers<typeof CLUSTER_SCHEMA.messages, Header, void>, IngressRequestName>;

interface RequestTargets {
  readonly connecting: ConnectingClients;
  readonly open: OpenClients;
  readonly readers: Readers;
  readonly relayed: RelayedClients;
  readonly queries: Queries;
  readonly admission: Admission;
  readonly changes: MemberChanges;
  readonly unused: UnusedStreams;
}

/** Handles each message from a client. */
export class ClientRequests {
  /** Whether the member is between terms. Only a standby reads its ingress then, and has no leader to redirect to. */
  isBetweenTerms = false;
  readonly #dependencies: ClientDependencies;
  readonly #openClients: OpenClients;
  readonly #readers: Readers;
  readonly #relayedClients: RelayedClients;
  readonly #queries: Queries;
  readonly #admission: Admission;
  readonly #router: SbeRouter<typeof CLUSTER_SCHEMA.messages, Header, void>;
  readonly #header = new SessionMessageHeaderFlyweight();
  readonly #trySnapshot: () => boolean;
  /** Whether the request that was routed last must be delivered again. */
  #isLastRequestDeferred = false;
  /** Whether any message was deferred in the current pass over the ingress. */
  #hasDeferredInPass = false;
  /** Whether a throttled image may still have unread messages. */
  #hasBacklog = false;

  /** @param trySnapshot requests a snapshot, and returns false if another request is pending. */
  constructor(
    dependencies: ClientDependencies,
    { admission, changes, connecting, open, queries, readers, relayed, unused }: RequestTargets,
    trySnapshot: () => boolean,
  ) {
    const nowMs = (): number => dependencies.platform.clock.nanoTime() / NS_PER_MS;
    this.#dependencies = dependencies;
    this.#openClients = open;
    this.#readers = readers;
    this.#queries = queries;
    this.#admission = admission;
    this.#relayedClients = relayed;
    this.#trySnapshot = trySnapshot;
    this.#router = new SbeRouter(CLUSTER_SCHEMA, {
      SessionConnectRequest: (message, header) => {
        const { encodedCredentials, ...fields } = message.toObject();
        const {
          correlationId: imageId,
          sessionId: ingressSessionId,
          sourceIdentity,
          identity,
        } = header.context as Image;
        const request = { ...fields, imageId, ingressSessionId, sourceIdentity, identity };
        unused.onRequest(header.context as Image);
        const isReader = readers.isServing && isReaderInfo(request.clientInfo);
        if (!isReader && this.isBetweenTerms) {
          return;
        }
        readers.isBusy ||= isReader;
        if (!(isReader ? readers.open : open).tryRespondToRetry(request)) {
          (isReader ? readers.connecting : connecting).onConnectRequest(request, encodedCredentials, nowMs());
        }
      },
      SessionCloseRequest: ({ leadershipTermId, clusterSessionId }, header) => {
        if (isReaderId(clusterSessionId)) {
          readers.onCloseRequest(clusterSessionId, header.context as Image);
        } else if (this.#canUseSession(leadershipTermId, clusterSessionId, header)) {
          dependencies.state.sessions.close(clusterSessionId, 'CLIENT_ACTION');
        }
      },
      SessionKeepAlive: ({ leadershipTermId, clusterSessionId }, header) => {
        if (isReaderId(clusterSessionId)) {
          readers.onActivity(clusterSessionId, header.context as Image);
        } else if (this.#canUseSession(leadershipTermId, clusterSessionId, header)) {
          dependencies.state.sessions.onActivity(clusterSessionId, nowMs());
        }
      },
      ChallengeResponse: (message, header) => {
        const connector = isReaderId(message.clusterSessionId) ? readers.connecting : connecting;
        connector.onChallengeResponse(message, message.toObject().encodedCredentials, imageIdOf(header));
        // The client of an open session also uses this message to present the session's secret to a new leader.
        this.#tryBindSession(message.clusterSessionId, header.context as Image, message.correlationId);
      },
      RelayRequest: (message, header) => {
        if (this.#canUseSession(message.leadershipTermId, message.clusterSessionId, header)) {
          dependencies.state.sessions.onActivity(message.clusterSessionId, nowMs());
          this.#isLastRequestDeferred = !relayed.onRequest(message.toObject(), header.context as Image);
        }
      },
      AdminRequest: (message, header) => this.#onAdminRequest(message, header),
      MemberRequest: (message, header) => this.#onMemberRequest(message.toObject(), header, changes),
      MemberJoinRequest: (message, header) => {
        unused.onRequest(header.context as Image);
        changes.onJoinRequest(message.toObject(), (header.context as Image).identity);
      },
    } satisfies IngressHandlers);
  }

  /** Starts an ingress pass, and offers the gateways' queued messages. @returns how many were admitted. */
  beginPass(nowNs: number): number {
    this.#admission.beginPass(nowNs);
    return this.#relayedClients.nonEmptyQueues.size > 0 ? this.#relayedClients.pollQueues() : 0;
  }

  /** Ends an ingress pass. @returns whether a message is waiting, in which case the caller must keep polling. */
  endPass(fragmentCount: number): boolean {
    if (this.#hasBacklog && fragmentCount < this.#dependencies.config.ingressFragmentLimit) {
      this.#hasBacklog = this.#openClients.onIngressRead();
    }
    this.#admission.endPass(fragmentCount);
    const isWaiting = this.#hasDeferredInPass || this.#relayedClients.nonEmptyQueues.size > 0;
    this.#hasDeferredInPass = false;
    return isWaiting;
  }

  onMessage(buffer: AtomicBuffer, offset: number, length: number, header: Header): ControlledAction {
    if (isSessionMessage(buffer, offset, length)) {
      return this.#onSessionMessage(buffer, offset, length, header);
    }
    const { extension, view } = this.#dependencies;
    if (extension !== undefined && isForeignMessage(buffer, offset, length)) {
      return view.role === 'LEADER' && !(header.context as Image).identity.startsWith('replica:')
        ? extension.onIngressMessage(buffer, offset, length, header)
        : ControlledAction.CONTINUE;
    }
    this.#isLastRequestDeferred = false;
    try {
      routeRequest(this.#router, buffer, offset, length, header);
    } catch (error) {
      // A bad request must not abort the duty cycle, or a client could keep the member from sending its heartbeats.
      this.#dependencies.warn((header.context as Image).identity, () => toError(error));
    }
    this.#hasDeferredInPass ||= this.#isLastRequestDeferred;
    return this.#isLastRequestDeferred ? ControlledAction.ABORT : ControlledAction.CONTINUE;
  }

  onIngressLost(imageId: number): void {
    this.#openClients.onIngressLost(imageId);
    this.#readers.open.onIngressLost(imageId);
  }

  /** Handles a session message. @returns ABORT if it must be redelivered. */
  #onSessionMessage(buffer: AtomicBuffer, offset: number, length: number, header: Header): ControlledAction {
    const { platform, publisher, state, view } = this.#dependencies;
    const { leadershipTermId, clusterSessionId, timestamp } = this.#header.wrap(buffer, offset);
    const image = header.context as Image;
    const payloadLength = length - SESSION_HEADER_LENGTH;
    const incoming = { clusterSessionId, image, buffer, offset: offset + SESSION_HEADER_LENGTH, length: payloadLength };
    const relayQueue = this.#relayedClients.relayQueues.get(clusterSessionId);
    const senderId = relayQueue?.gateway.clusterSessionId ?? clusterSessionId;
    if (relayQueue !== undefined && !state.sessions.isOpen(clusterSessionId)) {
      return ControlledAction.CONTINUE;
    }
    if (!this.#canUseSession(leadershipTermId, senderId, header)) {
      const isConsumed = this.#readers.onSessionMessage(incoming, timestamp);
      this.#hasDeferredInPass ||= !isConsumed;
      return isConsumed ? ControlledAction.CONTINUE : ControlledAction.ABORT;
    }
    if (!view.isAppending) {
      return ControlledAction.ABORT;
    }
    if (length > (publisher.publication?.maxMessageLength ?? length)) {
      this.#rejectTooLong(clusterSessionId, length);
      return ControlledAction.CONTINUE;
    }
    state.sessions.onActivity(senderId, platform.clock.nanoTime() / NS_PER_MS);
    const isQuery = timestamp === QUERY_MARK && this.#queries.accepts(payloadLength);
    // A typed service needs such messages to register a client, and rejects the commands itself.
    if (!isQuery && image.identity.startsWith('replica:') && !this.#admission.hasTypedCalls) {
      this.#rejectReplica(clusterSessionId, image);
      return ControlledAction.CONTINUE;
    }
    let isConsumed: boolean;
    if (relayQueue !== undefined) {
      isConsumed = this.#relayedClients.onMessage(relayQueue, incoming, isQuery);
    } else if (timestamp === QUERY_MARK) {
      isConsumed = isQuery ? this.#admission.offerQuery(incoming) : this.#admission.offerMessage(incoming);
    } else {
      isConsumed = this.#admission.offerBatch(incoming, header);
    }
    if (!isConsumed) {
      this.#hasDeferredInPass = true;
      this.#hasBacklog = true;
      this.#openClients.onThrottled(image);
    }
    return isConsumed ? ControlledAction.CONTINUE : ControlledAction.ABORT;
  }

  /** Rejects a message that is too large for the log. Closes its session, so that later messages can't skip it. */
  #rejectTooLong(clusterSessionId: number, length: number): void {
    const { onError, publisher, state } = this.#dependencies;
    state.sessions.close(clusterSessionId, 'SERVICE_ACTION');
    const details = withFields`clusterSessionId=${clusterSessionId} length=${length} maxMessageLength=${publisher.publication?.maxMessageLength}`;
    const text = withFields`a message is too large for the log, so its session was closed. Raise term-length in aeron.cluster.log.channel: ${details}`;
    onError(new AeronError('REQUEST_REJECTED', text));
  }

  #rejectReplica(clusterSessionId: number, { identity }: Image): void {
    this.#dependencies.state.sessions.close(clusterSessionId, 'SERVICE_ACTION');
    const text = withFields`a replica key is read-only, so a session that sent a message with it was closed. Use a key with the role client: clusterSessionId=${clusterSessionId} sender=${identity}`;
    this.#dependencies.warn(identity, () => new AeronError('REQUEST_REJECTED', text));
  }

  #canUseSession(leadershipTermId: number, clusterSessionId: number, header: Header): boolean {
    const { platform, state, view } = this.#dependencies;
    if (view.role !== 'LEADER') {
      return false;
    }
    const isOpen = state.sessions.isOpen(clusterSessionId);
    if (!isOpen) {
      this.#openClients.onClosedSessionUsed(
        clusterSessionId,
        (header.context as Image).identity,
        platform.clock.nanoTime() / NS_PER_MS,
      );
    }
    return isOpen && leadershipTermId === view.leadershipTermId && this.#isFromOwner(clusterSessionId, header);
  }

  /**
   * Whether a message comes from the publication that owns the session. Session ids are easy to guess, so in each term
   * a session belongs to one publication.
   */
  #isFromOwner(clusterSessionId: number, header: Header): boolean {
    const image = header.context as Image;
    if (
      this.#openClients.get(clusterSessionId)?.imageId === image.correlationId ||
      this.#tryBindSession(clusterSessionId, image)
    ) {
      return true;
    }
    const details = withFields`clusterSessionId=${clusterSessionId} sender=${image.identity}`;
    const text = withFields`ignored a client message, because it came from another publication than the one that opened its session: ${details}`;
    this.#dependencies.warn(image.identity, () => new AeronError('REQUEST_REJECTED', text));
    return false;
  }

  /** Binds a session that an earlier leader opened to this ingress image, if the sender may resume the session. */
  #tryBindSession(clusterSessionId: number, image: Image, presentedSecret?: number | bigint): boolean {
    const session = this.#dependencies.state.sessions.get(clusterSessionId);
    const isUnbound = session !== undefined && this.#openClients.get(clusterSessionId)?.imageId === undefined;
    if (
      !isUnbound ||
      gatewayIdOf(session) !== undefined ||
      !mayResumeSession(session, image.identity, presentedSecret)
    ) {
      return false;
    }
    this.#openClients.bind(clusterSessionId, image.correlationId);
    return true;
  }

  #onAdminRequest(message: AdminRequestFlyweight, header: Header): void {
    const { leadershipTermId, clusterSessionId, correlationId, requestType } = message;
    const client = this.#openClients.get(clusterSessionId);
    if (client === undefined || !this.#canUseSession(leadershipTermId, clusterSessionId, header)) {
      return;
    }
    const [responseCode, text] = this.#respondToAdminRequest(requestType, client.principal, header);
    this.#openClients.sendAdminResponse({
      clusterSessionId,
      correlationId,
      requestType,
      responseCode: AdminResponseCode[responseCode],
      message: text,
      payload: new Uint8Array(0),
    });
  }

  /** Handles a client's request to list or change the members. An OK without a payload tells the client to retry. */
  #onMemberRequest(message: MemberRequestFields, header: Header, changes: MemberChanges): void {
    const { leadershipTermId, clusterSessionId, correlationId } = message;
    const client = this.#openClients.get(clusterSessionId);
    if (client === undefined || !this.#canUseSession(leadershipTermId, clusterSessionId, header)) {
      return;
    }
    const request = decodeMemberRequest(message);
    const isReadOnly = request.action === 'list' || request.action === 'find';
    const denialReason = isReadOnly ? undefined : this.#changeDenialReason(client.principal, header);
    const response = denialReason === undefined ? changes.decide(request) : undefined;
    const report: MemberReport | undefined =
      response?.code === 'DONE' ? { members: changes.members, memberId: response.memberId } : undefined;
    const code = response?.code === 'REJECTED' ? 'ERROR' : 'OK';
    this.#openClients.sendAdminResponse({
      clusterSessionId,
      correlationId,
      requestType: CHANGE_MEMBERS as AdminRequestType,
      responseCode: AdminResponseCode[response === undefined ? 'UNAUTHORISED_ACCESS' : code],
      message: response?.text ?? denialReason ?? '',
      payload: Buffer.from(report === undefined ? '' : JSON.stringify(report)),
    });
  }

  /**
   * Returns why the sender may not change the members; undefined if it may. In a cluster with security keys, a client
   * needs an explicit rule of the authorisation service: ALLOW_ALL is not enough.
   */
  #changeDenialReason(principal: Uint8Array | undefined, header: Header): string | undefined {
    const { identity } = header.context as Image;
    const role = keyRoleOf(identity);
    const { aeron, authorisationService } = this.#dependencies;
    const isClient = role === 'client' || (identity.startsWith('address:') && isSecure(aeron));
    if (role === 'replica' || (isClient && authorisationService === ALLOW_ALL)) {
      return `Execution of the CHANGE_MEMBERS request was not authorised for this sender: sender=${identity}`;
    }
    return role === 'member' ? undefined : this.#denialReason('MemberRequest', 'CHANGE_MEMBERS', principal, header);
  }

  /** Returns why the request is not authorised, or undefined if it is. */
  #denialReason(
    request: IngressRequestName,
    name: string,
    knownPrincipal: Uint8Array | undefined,
    header: Header,
  ): string | undefined {
    const { authenticator, authorisationService } = this.#dependencies;
    const hasAuthenticator = authenticator !== ALLOW_ALL_AUTHENTICATOR;
    const principal =
      knownPrincipal ?? (hasAuthenticator ? undefined : defaultPrincipal((header.context as Image).identity));
    // Reject an unknown principal, because passing an empty one would evade rules that deny specific principals.
    if (principal === undefined && authorisationService !== ALLOW_ALL) {
      return 'The leader loaded this session from a snapshot, which does not store the authenticated principal, so the request cannot be authorised. Reconnect the client';
    }
    return isRequestAuthorised(authorisationService, request, principal ?? NO_PRINCIPAL)
      ? undefined
      : `Execution of the ${name} request was not authorised`;
  }

  #respondToAdminRequest(
    requestType: number,
    principal: Uint8Array | undefined,
    header: Header,
  ): [keyof typeof AdminResponseCode, string] {
    if (requestType !== AdminRequestType.SNAPSHOT) {
      return ['ERROR', `Unknown request type: ${requestType}`];
    }
    const denialReason = this.#denialReason('AdminRequest', 'SNAPSHOT', principal, header);
    if (denialReason !== undefined) {
      return ['UNAUTHORISED_ACCESS', denialReason];
    }
    return this.#trySnapshot()
      ? ['OK', '']
      : [
          'ERROR',
          'Failed to switch ClusterControl to the ToggleState.SNAPSHOT state: the leader cannot start a snapshot at the moment',
        ];
  }
}

function imageIdOf(header: Header): number {
  return (header.context as Image).correlationId;
}
