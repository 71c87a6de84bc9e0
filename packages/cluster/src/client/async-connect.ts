// SPDX-License-Identifier: Apache-2.0
/**
 * Opens a session with a cluster step by step: each `poll` does what can be done without waiting.
 *
 * ```text
 *   subscription for egress → a member is connected   → connect request ─┬──────────────────────────→ session
 *                                     ↑                                  ├→ challenge ⇄ its response ─┘
 *                                     └── another member leads ──────────┘
 * ```
 *
 * The timeout counts from the last progress. A member that does not respond may only be slow, so its late response is
 * still accepted after another member was tried. See docs/internals/consensus.md#client-sessions.
 */
import type { Aeron, Image, Subscription } from '@aeron/client';
import { addSubscription, RETRY_SOON } from '@aeron/client/internal';
import { ControlledAction, ControlledFragmentAssembler } from '@aeron/client/low-level';
import { CLUSTER_SCHEMA } from '@aeron/codecs/internal-cluster';
import { SbeRouter } from '@aeron/codecs/sbe';
import {
  AeronError,
  checkArgument,
  Expect,
  ExpectObject,
  joinMessages,
  NS_PER_MS,
  type Task,
  until,
  widenStrings,
  withFields,
} from '@aeron/core/internal';
import { withSecurity } from '../protocol/client-security.ts';
import { isReaderId, newSessionSecret, type SessionKey } from '../state/session-owner.ts';
import { channelAdvice, responseChannelOf } from './cluster-channels.ts';
import type { ClusterClientConfig } from './cluster-client-options.ts';
import { ClusterMetadata } from './cluster-metadata.ts';
import { EgressPaths, newEgressChannel } from './egress-paths.ts';
import { type ClusterSessionEvent, sessionEventOf } from './egress-stream.ts';
import { type ConnectedMember, IngressMembers } from './ingress-members.ts';
import type { MemberIngress } from './member-ingress.ts';
import { offerChallengeResponse, offerConnectRequest } from './session-request.ts';

const FRAGMENT_LIMIT = 10;
/** After this timeout the client tries the next member. A member that starts an election drops requests silently. */
const RESPONSE_TIMEOUT_NS = 3e9;
/** Delay before retrying after a redirect from another cluster incarnation. It prevents a tight retry loop. */
const INCARNATION_RETRY_DELAY_NS = 250e6;

/** A session that the cluster opened, for the constructor of `AeronCluster`. */
export interface OpenedSession {
  readonly clusterSessionId: number;
  /** Correlation id of the request that opened the session. */
  readonly correlationId: number | bigint;
  /** The detail string of the leader's response. */
  readonly detail: string;
  readonly leadershipTermId: number;
  readonly leaderMemberId: number;
  readonly subscription: Subscription;
  /** The image of the egress stream from the leader. */
  readonly image: Image;
  /** @internal */
  readonly ingress: MemberIngress;
  /** @internal */
  readonly metadata: ClusterMetadata;
  /** @internal */
  readonly paths: EgressPaths;
  /** The cluster's leader heartbeat timeout, or -1 if the cluster's version does not send it. */
  readonly leaderHeartbeatTimeoutNs: number;
}

/** The cluster's response to a connect request or to a challenge response. */
type Response = { readonly member: ConnectedMember } & (
  | { readonly challenge: { readonly clusterSessionId: number; readonly encodedChallenge: Uint8Array } }
  | {
      readonly challenge?: undefined;
      readonly event: ClusterSessionEvent;
      readonly image: Image;
      readonly leaderHeartbeatTimeoutNs: number;
    }
);

/** Opens a session without waiting. Call `poll` until it returns the session. */
export class AsyncConnect {
  /** @internal If set, it receives each TIMEOUT error. `poll` then does not throw, and the attempt continues. */
  onTimeout: ((error: AeronError) => void) | undefined;
  /** @internal Whether the session must survive a blocked event loop. Set it before the first `poll`. */
  mayBlock = false;
  readonly #aeron: Aeron;
  readonly #config: ClusterClientConfig;
  readonly #replacedSession: SessionKey | undefined;
  readonly #clusterMetadata: ClusterMetadata;
  readonly #members: IngressMembers;
  readonly #subscriptionCleanups: (() => void)[] = [];
  readonly #task: Task<OpenedSession, ConnectStep>;
  #step: ConnectStep = 'ADD_EGRESS_SUBSCRIPTION';
  #deadlineNs = 0;
  /** The steps reached so far. A step restarts the timeout only the first time, so an attempt can't last forever. */
  readonly #reachedMilestones = new Set<string>();
  /** The time at which the client stops waiting for the current member's response. */
  #responseDeadlineNs = Number.POSITIVE_INFINITY;
  #session: OpenedSession | undefined;

  /**
   * @param replaced the previous session of this client, which the cluster may close immediately.
   * @param likelyLeader the ingress endpoint to try before all others.
   */
  constructor(
    aeron: Aeron,
    config: ClusterClientConfig,
    replaced?: Pick<OpenedSession, 'clusterSessionId' | 'correlationId'>,
    likelyLeader?: string,
    /** @internal The cluster metadata from this client's earlier sessions. */
    metadata?: ClusterMetadata,
  ) {
    checkArgument('aeron', aeron, ExpectObject.aeron);
    checkArgument('config', config, ExpectObject.clientConfig);
    checkArgument(
      'replaced',
      replaced,
      Expect.optional(Expect.object('a session', 'clusterSessionId', 'correlationId')),
    );
    checkArgument('likelyLeader', likelyLeader, Expect.optional(Expect.text));
    this.#clusterMetadata = metadata ?? new ClusterMetadata(config);
    this.#replacedSession = replaced;
    this.#aeron = aeron;
    this.#config = config;
    this.#recordMilestone(this.#step);
    this.#members = new IngressMembers(aeron, this.#clusterMetadata.config, likelyLeader);
    this.#task = this.#run();
  }

  /** The current step. */
  get step(): ConnectStep {
    return this.#step;
  }

  /** @internal The latest time for the next poll. A new connection or a response triggers an earlier poll. */
  get nextPollNs(): number {
    if (!this.#step.startsWith('AWAIT_')) {
      return RETRY_SOON;
    }
    const nextNs = this.#step === 'AWAIT_INGRESS_CONNECTED' ? this.#members.nextPollNs : this.#responseDeadlineNs;
    return Math.min(nextNs, this.#deadlineNs);
  }

  /**
   * Advances the attempt by one step.
   *
   * @returns the session once it is open; undefined until then.
   * @throws AeronError CLUSTER if the cluster rejects the request, AUTHENTICATION_REJECTED, TIMEOUT if nothing has
   * advanced for the message timeout; CLOSED; RegistrationError. After an error, all resources of the attempt are
   * closed.
   */
  poll(): OpenedSession | undefined {
    if (this.#session !== undefined) {
      return this.#session;
    }
    try {
      if (this.#aeron.isClosed) {
        throw this.#aeron.closeReason ?? new AeronError('CLOSED', 'the Aeron client is closed');
      }
      const { done, value } = this.#task.next();
      if (done) {
        this.#session = value;
      } else {
        this.#step = value;
        this.#recordMilestone(value);
        this.#checkDeadline();
      }
    } catch (error) {
      this.close();
      throw error;
    }
    return this.#session;
  }

  /** Abandons the attempt and frees its resources. If the session has already opened, it stays open. */
  close(): void {
    if (this.#session === undefined) {
      this.#members.close();
      for (const cancel of this.#subscriptionCleanups.splice(0)) {
        cancel();
      }
    }
  }

  *#run(): Task<OpenedSession, ConnectStep> {
    const subscription = yield* this.#subscribe();
    const egress = yield* until('ADD_EGRESS_SUBSCRIPTION', () => subscription.tryResolveChannelEndpointPort());
    const responses = new ResponseReader(subscription);
    const paths = new EgressPaths(subscription, this.#clusterMetadata);
    let response: Response | undefined;
    for (;;) {
      paths.update();
      const hasSentIncarnationId = this.#clusterMetadata.requiredIncarnationId !== undefined;
      response = response?.challenge
        ? yield* this.#respondToChallenge(response.member, response.challenge, responses)
        : yield* this.#requestSession(responseChannelOf(egress), responses);
      if (response === undefined || response.challenge !== undefined || response.event.code === 'CLOSED') {
        continue; // retry: a member responds with CLOSED during an election, or if its first response was lost
      }
      const { event, image, leaderHeartbeatTimeoutNs, member } = response;
      const metadata = this.#clusterMetadata;
      if (event.code === 'REDIRECT') {
        const canFollowRedirect = metadata.onRedirect(member.ingress.endpoint, event.detail);
        // Retry if the only reason for the redirect is that the request carried the id of another incarnation. Standbys
        // also send such redirects, so they must not reach the `isFromVoter` check below.
        if (!canFollowRedirect || (hasSentIncarnationId && metadata.isForeign(event.detail))) {
          yield* this.#pause(canFollowRedirect ? 0 : INCARNATION_RETRY_DELAY_NS);
          continue;
        }
      } else if (hasSentIncarnationId) {
        // The member belongs to the client's incarnation, because any other member would have responded with a
        // redirect.
        metadata.onMemberContact(member.ingress.endpoint);
      }
      // Only a voter sends a redirect or opens a read-write session. Java Aeron does not support read-only standby
      // sessions, so a Java leader opens a read-write session even if the client requested a read-only one.
      const isFromVoter = event.code === 'REDIRECT' || (event.code === 'OK' && !isReaderId(event.clusterSessionId));
      if (isFromVoter && this.#config.settings.readFromStandby) {
        const text =
          'readFromStandby is set, but the member is not a standby, or its service has no onStandbyQuery method';
        throw new AeronError('CLUSTER_NOT_STANDBY', withFields`${text}: ingress=${member.ingress.channel}`);
      }
      switch (event.code) {
        case 'OK':
          this.#members.close(member.ingress);
          metadata.onOpened(event.detail, member.ingress.endpoint);
          paths.update();
          return { ...event, subscription, image, ingress: member.ingress, metadata, paths, leaderHeartbeatTimeoutNs };
        case 'REDIRECT':
          this.#recordMilestone('REDIRECT');
          this.#members.redirect(event.detail, event.leaderMemberId);
          break;
        case 'AUTHENTICATION_REJECTED':
          throw new AeronError('AUTHENTICATION_REJECTED', `the cluster rejected the credentials: ${event.detail}`);
        default:
          throw new AeronError('CLUSTER', `the cluster rejected the session: ${event.detail}`);
      }
    }
  }

  *#pause(durationNs: number): Task<void, ConnectStep> {
    const { clock } = this.#config.platform;
    this.#responseDeadlineNs = clock.nanoTime() + durationNs;
    while (clock.nanoTime() < this.#responseDeadlineNs) {
      yield 'AWAIT_CONNECT_RESPONSE';
    }
  }

  *#subscribe(): Task<Subscription, ConnectStep> {
    const { clock } = this.#config.platform;
    const egress = withSecurity(this.#aeron, newEgressChannel(this.#config), 'replies');
    const pending = addSubscription(this.#aeron, egress, this.#config.channels.egressStreamId);
    this.#subscriptionCleanups.push(() => pending.cancel());
    return yield* until('ADD_EGRESS_SUBSCRIPTION', () => pending.poll(clock.nanoTime()));
  }

  /**
   * Sends a connect request to the next member. @returns the first response, which may come from a member that was
   * tried earlier; undefined on disconnect or timeout.
   */
  *#requestSession(responseChannel: string, responses: ResponseReader): Task<Response | undefined, ConnectStep> {
    const member = yield* until('AWAIT_INGRESS_CONNECTED', () => responses.poll() ?? this.#members.next());
    if ('member' in member) {
      return member;
    }
    // A retry reuses the correlation id, so that a member that is still handling the request detects the duplicate.
    const correlationId =
      responses.pendingCorrelationIdOf(member) ?? newSessionSecret(this.#config.platform.host, this.mayBlock);
    const incarnationId = this.#clusterMetadata.requiredIncarnationId;
    const request = { correlationId, responseChannel, replaced: this.#replacedSession, incarnationId };
    responses.expect(correlationId, member);
    const offer = (): number => offerConnectRequest(member.publication, this.#config, request);
    return yield* this.#sendAndAwaitResponse('CONNECT', member, offer, responses);
  }

  *#respondToChallenge(
    member: ConnectedMember,
    { clusterSessionId, encodedChallenge }: NonNullable<Response['challenge']>,
    responses: ResponseReader,
  ): Task<Response | undefined, ConnectStep> {
    const encodedCredentials = this.#config.credentialsSupplier.onChallenge(encodedChallenge);
    const correlationId = newSessionSecret(this.#config.platform.host, this.mayBlock);
    responses.expect(correlationId, member);
    const offer = (): number =>
      offerChallengeResponse(member.publication, correlationId, { clusterSessionId, encodedCredentials });
    return yield* this.#sendAndAwaitResponse('CHALLENGE', member, offer, responses);
  }

  *#sendAndAwaitResponse(
    exchange: 'CONNECT' | 'CHALLENGE',
    { publication }: ConnectedMember,
    offer: () => number,
    responses: ResponseReader,
  ): Task<Response | undefined, ConnectStep> {
    const { clock } = this.#config.platform;
    const sendStep = exchange === 'CONNECT' ? 'SEND_CONNECT_REQUEST' : 'SEND_CHALLENGE_RESPONSE';
    this.#responseDeadlineNs = clock.nanoTime() + RESPONSE_TIMEOUT_NS;
    for (let isSent = false; ; yield isSent ? `AWAIT_${exchange}_RESPONSE` : sendStep) {
      isSent ||= offer() > 0;
      const response = responses.poll();
      if (responses.hasImage) {
        this.#recordMilestone('IMAGE');
      }
      if (response !== undefined || !publication.isConnected || clock.nanoTime() >= this.#responseDeadlineNs) {
        return response;
      }
    }
  }

  #recordMilestone(event: ConnectStep | 'IMAGE' | 'REDIRECT'): void {
    // After a redirect, the client repeats the same steps with the leader, so each step counts as progress once more.
    const milestone = event !== 'REDIRECT' && this.#reachedMilestones.has('REDIRECT') ? `${event} again` : event;
    if (!this.#reachedMilestones.has(milestone)) {
      this.#reachedMilestones.add(milestone);
      this.#restartDeadline();
    }
  }

  #restartDeadline(): void {
    this.#deadlineNs = this.#config.platform.clock.nanoTime() + this.#config.settings.messageTimeoutNs;
  }

  #checkDeadline(): void {
    if (this.#config.platform.clock.nanoTime() < this.#deadlineNs) {
      return;
    }
    const { settings, channels } = this.#config;
    const details = joinMessages([
      withFields`step=${this.#step} messageTimeoutMs=${settings.messageTimeoutNs / NS_PER_MS} ingress=${this.#members}`,
      withFields`ingressStreamId=${settings.ingressStreamId} egressChannel=${responseChannelOf(channels.egress)}${channelAdvice(channels)}${this.#clusterMetadata.foreignMembersText}`,
    ]);
    const error = new AeronError(
      'TIMEOUT',
      withFields`cluster connect timeout: ${CONNECT_STEPS[this.#step]} ${details}`,
    );
    if (this.onTimeout === undefined) {
      throw error;
    }
    this.#restartDeadline();
    this.onTimeout(error);
  }
}

/** Reads the egress, and stops at the next response to a request of this connect attempt. */
class ResponseReader {
  readonly #subscription: Subscription;
  readonly #assembler: ControlledFragmentAssembler;
  /** The members with a pending response, by correlation id. */
  readonly #pending = new Map<number | bigint, ConnectedMember>();
  #response: Response | undefined;

  constructor(subscription: Subscription) {
    this.#subscription = subscription;
    const router = new SbeRouter<typeof CLUSTER_SCHEMA.messages, Image>(CLUSTER_SCHEMA, {
      SessionEvent: (message, image) => {
        const member = this.#takePendingRequest(message.correlationId);
        const { leaderHeartbeatTimeoutNs } = message;
        this.#response = member && { member, event: sessionEventOf(message), image, leaderHeartbeatTimeoutNs };
      },
      Challenge: ({ clusterSessionId, correlationId, encodedChallenge }) => {
        const member = this.#takePendingRequest(correlationId);
        const challenge = { clusterSessionId, encodedChallenge: encodedChallenge.slice() };
        this.#response = member && { member, challenge };
      },
    });
    this.#assembler = new ControlledFragmentAssembler((buffer, offset, length, header) => {
      if (this.#response !== undefined) {
        // A response was already found. BREAK stopped the poll of only its image, so ABORT stops the other images.
        return ControlledAction.ABORT;
      }
      if (CLUSTER_SCHEMA.header.schemaId(buffer, offset) === CLUSTER_SCHEMA.id) {
        router.route(buffer, offset, length, header.context as Image);
      }
      return this.#response === undefined ? ControlledAction.CONTINUE : ControlledAction.BREAK;
    });
  }

  /** Whether a member has connected to the egress subscription. */
  get hasImage(): boolean {
    return this.#subscription.isConnected;
  }

  expect(correlationId: number | bigint, member: ConnectedMember): void {
    this.#pending.set(correlationId, member);
  }

  pendingCorrelationIdOf({ ingress }: ConnectedMember): number | bigint | undefined {
    return [...this.#pending].find(([, member]) => member.ingress === ingress)?.[0];
  }

  /** Reads the subscription. @returns the next response, if there is one. No response is returned twice. */
  poll(): Response | undefined {
    this.#subscription.controlledPoll(this.#assembler.onFragment, FRAGMENT_LIMIT);
    const response = this.#response;
    this.#response = undefined;
    return response;
  }

  /** Removes a pending request and returns its member, or undefined if the request's publication has since closed. */
  #takePendingRequest(correlationId: number | bigint): ConnectedMember | undefined {
    const member = this.#pending.get(correlationId);
    this.#pending.delete(correlationId);
    return member?.ingress.isClosed ? undefined : member;
  }
}

// The steps of connecting to a cluster. The text of each step explains a timeout in that step, and what to check.

/** The steps of connecting, with the advice for a timeout in each. @source aeron-cluster/AeronCluster.AsyncConnect */
export const CONNECT_STEPS = /* @__PURE__ */ widenStrings({
  ADD_EGRESS_SUBSCRIPTION: 'the media driver did not add the subscription to egressChannel',
  AWAIT_INGRESS_CONNECTED:
    "no member accepts ingress (client messages): is the cluster running with a leader, and are the ingress endpoints correct? If the cluster uses keys, does it trust this driver's key?",
  SEND_CONNECT_REQUEST: 'cannot send the connect request: the member is overloaded',
  AWAIT_CONNECT_RESPONSE:
    'the connect request was sent, but no response arrived: is a leader elected, and can the members reach egressChannel?',
  SEND_CHALLENGE_RESPONSE: 'cannot send the challenge response: the member is overloaded',
  AWAIT_CHALLENGE_RESPONSE:
    "the client replied to the authentication challenge, but the cluster's authenticator did not respond",
} as const);

/** The name of a step of connecting to a cluster. */
export type ConnectStep = keyof typeof CONNECT_STEPS;
