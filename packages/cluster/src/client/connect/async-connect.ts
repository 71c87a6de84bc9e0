// SPDX-License-Identifier: Apache-2.0
/**
 * Opens a session with a cluster step by step: each `poll` does what can be done without waiting.
 *
 * ```text
 *   subscription for egress → a member takes messages → connect request ─┬──────────────────────────→ session
 *                                     ↑                                  ├→ challenge ⇄ its response ─┘
 *                                     └── another member leads ──────────┘
 * ```
 */

import {
  type Aeron,
  ControlledAction,
  ControlledFragmentAssembler,
  type Image,
  NULL_CREDENTIALS,
  type Publication,
  type Subscription,
} from '@aeron/client';
import { addSubscription, RETRY_SOON } from '@aeron/client/internal';
import { CLUSTER_SCHEMA, type SessionEventFlyweight } from '@aeron/codecs/cluster';
import { SbeRouter } from '@aeron/codecs/sbe';
import { AeronError, NS_PER_MS, type Task, until } from '@aeron/core/internal';
import { withSecurity } from '../../client-security.ts';
import type { SessionName } from '../../state/replaced-session.ts';
import { newSessionSecret } from '../../state/session-secret.ts';
import { loopbackAdvice } from '../config/cluster-channels.ts';
import type { ClusterClientConfig } from '../config/cluster-client-options.ts';
import type { ClusterSessionEvent } from '../egress/egress-listener.ts';
import { sessionEventOf } from '../egress/egress-stream.ts';
import { CONNECT_STEPS, type ConnectStep } from './connect-steps.ts';
import { type ConnectedMember, IngressMembers } from './ingress-members.ts';
import type { MemberIngress } from './member-ingress.ts';
import { offerChallengeResponse, offerConnectRequest } from './session-request.ts';

const FRAGMENT_LIMIT = 10;
/**
 * The time to wait for a member's answer. A member that starts an election drops requests silently. The time doubles
 * with each attempt, because the member may only be slow.
 */
const FIRST_RESPONSE_TIMEOUT_NS = 3e9;
const NO_HANDLERS = { availableImageHandler: null, unavailableImageHandler: null };

/** A session as the cluster has opened it, for the constructor of `AeronCluster`. */
export interface OpenedSession {
  readonly clusterSessionId: number;
  /** Correlation id of the request that opened the session. */
  readonly correlationId: number | bigint;
  /** The text of the leader's answer. */
  readonly detail: string;
  readonly leadershipTermId: number;
  readonly leaderMemberId: number;
  readonly subscription: Subscription;
  /** Egress from the leader. */
  readonly image: Image;
  /** @internal */
  readonly ingress: MemberIngress;
  /** -1 if the cluster's version does not send it. */
  readonly leaderHeartbeatTimeoutNs: number;
}

/** The cluster's answer to a connect request. */
type Answer =
  | { readonly challenge: { readonly clusterSessionId: number; readonly encodedChallenge: Uint8Array } }
  | {
      readonly challenge?: undefined;
      readonly event: ClusterSessionEvent;
      readonly image: Image;
      readonly leaderHeartbeatTimeoutNs: number;
    };

/** Opens a session without waiting. Call `poll` until it returns the session. */
export class AsyncConnect {
  readonly #aeron: Aeron;
  readonly #config: ClusterClientConfig;
  readonly #deadlineNs: number;
  readonly #replaced: SessionName | undefined;
  readonly #members: IngressMembers;
  readonly #cancelSubscription: (() => void)[] = [];
  readonly #task: Task<OpenedSession, ConnectStep>;
  #step: ConnectStep = 'ADD_EGRESS_SUBSCRIPTION';
  #responseTimeoutNs = FIRST_RESPONSE_TIMEOUT_NS;
  /** The time at which the client stops waiting for the member that it asked. */
  #overdueNs = Number.POSITIVE_INFINITY;
  #session: OpenedSession | undefined;

  /** @param replaced the last session of this client, which the cluster may end at once. */
  constructor(
    aeron: Aeron,
    config: ClusterClientConfig,
    replaced?: Pick<OpenedSession, 'clusterSessionId' | 'correlationId'>,
  ) {
    this.#replaced = replaced;
    this.#aeron = aeron;
    this.#config = config;
    this.#deadlineNs = config.platform.clock.nanoTime() + config.settings.messageTimeoutNs;
    this.#members = new IngressMembers(aeron, config);
    this.#task = this.#run();
  }

  /** The current step. */
  get step(): ConnectStep {
    return this.#step;
  }

  /** @internal The time at which `poll` has work that no wake-up announces. Connections and answers cause wake-ups. */
  get nextPollNs(): number {
    if (!this.#step.startsWith('AWAIT_')) {
      return RETRY_SOON;
    }
    const nextNs = this.#step === 'AWAIT_INGRESS_CONNECTED' ? this.#members.nextPollNs : this.#overdueNs;
    return Math.min(nextNs, this.#deadlineNs);
  }

  /**
   * One step.
   *
   * @returns the session once it is open; undefined until then.
   * @throws AeronError CLUSTER if the cluster refuses, AUTHENTICATION_REJECTED, TIMEOUT after the message timeout;
   * RegistrationError. Everything is closed then.
   */
  poll(): OpenedSession | undefined {
    if (this.#session !== undefined) {
      return this.#session;
    }
    try {
      const { done, value } = this.#task.next();
      if (done) {
        this.#session = value;
      } else {
        this.#step = value;
        this.#checkDeadline();
      }
    } catch (error) {
      this.close();
      throw error;
    }
    return this.#session;
  }

  /** Gives up. An open session stays open. */
  close(): void {
    if (this.#session === undefined) {
      this.#members.close();
      for (const cancel of this.#cancelSubscription.splice(0)) {
        cancel();
      }
    }
  }

  *#run(): Task<OpenedSession, ConnectStep> {
    const subscription = yield* this.#subscribe();
    const responseChannel = yield* until('ADD_EGRESS_SUBSCRIPTION', () => subscription.tryResolveChannelEndpointPort());
    for (;;) {
      const member = yield* until('AWAIT_INGRESS_CONNECTED', () => this.#members.poll());
      const answer = yield* this.#requestSession(member, subscription, responseChannel);
      if (answer === undefined || answer.challenge !== undefined || answer.event.code === 'CLOSED') {
        this.#members.startOver(); // the member has gone, or takes part in an election
        continue;
      }
      const { event, image, leaderHeartbeatTimeoutNs } = answer;
      switch (event.code) {
        case 'OK':
          this.#members.close(member.ingress);
          return { ...event, subscription, image, ingress: member.ingress, leaderHeartbeatTimeoutNs };
        case 'REDIRECT':
          this.#members.redirect(event.detail, event.leaderMemberId);
          break;
        case 'AUTHENTICATION_REJECTED':
          throw new AeronError('AUTHENTICATION_REJECTED', `the cluster rejects the credentials: ${event.detail}`);
        default:
          throw new AeronError('CLUSTER', `the cluster refuses a session: ${event.detail}`);
      }
    }
  }

  *#subscribe(): Task<Subscription, ConnectStep> {
    const { clock } = this.#config.platform;
    const egress = withSecurity(this.#aeron, this.#config.channels.egress, 'replies');
    const pending = addSubscription(this.#aeron, egress, this.#config.channels.egressStreamId, NO_HANDLERS);
    this.#cancelSubscription.push(() => pending.cancel());
    return yield* until('ADD_EGRESS_SUBSCRIPTION', () => pending.poll(clock.nanoTime()));
  }

  /** @returns undefined if the member has gone before it has answered. */
  *#requestSession(
    { publication }: ConnectedMember,
    subscription: Subscription,
    responseChannel: string,
  ): Task<Answer | undefined, ConnectStep> {
    const correlationId = this.#nextCorrelationId();
    const request = { correlationId, responseChannel, replaced: this.#replaced };
    const isSent = yield* this.#send('SEND_CONNECT_REQUEST', publication, () =>
      offerConnectRequest(publication, this.#config, request),
    );
    let answer = isSent
      ? yield* this.#awaitAnswer('AWAIT_CONNECT_RESPONSE', publication, subscription, correlationId)
      : undefined;
    while (answer?.challenge !== undefined) {
      const { clusterSessionId, encodedChallenge } = answer.challenge;
      const encodedCredentials = this.#config.credentialsSupplier.onChallenge(encodedChallenge);
      const nextCorrelationId = this.#nextCorrelationId();
      yield* this.#send('SEND_CHALLENGE_RESPONSE', publication, () =>
        offerChallengeResponse(publication, nextCorrelationId, { clusterSessionId, encodedCredentials }),
      );
      answer = yield* this.#awaitAnswer('AWAIT_CHALLENGE_RESPONSE', publication, subscription, nextCorrelationId);
    }
    return answer;
  }

  #nextCorrelationId(): number {
    const { credentialsSupplier, platform } = this.#config;
    return credentialsSupplier === NULL_CREDENTIALS ? this.#aeron.nextCorrelationId() : newSessionSecret(platform.host);
  }

  /** @returns false if the member has gone. */
  *#send(step: ConnectStep, publication: Publication, offer: () => number): Task<boolean, ConnectStep> {
    return yield* until(step, () => (offer() > 0 ? true : publication.isConnected ? undefined : false));
  }

  *#awaitAnswer(
    step: ConnectStep,
    publication: Publication,
    subscription: Subscription,
    correlationId: number,
  ): Task<Answer | undefined, ConnectStep> {
    const answers = new AnswerReader(subscription, correlationId);
    const { clock } = this.#config.platform;
    const retryAtNs = clock.nanoTime() + this.#responseTimeoutNs;
    // Near the deadline, a slow answer has a better chance than another attempt.
    this.#overdueNs = retryAtNs + FIRST_RESPONSE_TIMEOUT_NS <= this.#deadlineNs ? retryAtNs : Number.POSITIVE_INFINITY;
    const isOverdue = (): boolean => clock.nanoTime() >= this.#overdueNs;
    yield* until(step, () => answers.poll() !== undefined || !publication.isConnected || isOverdue() || undefined);
    if (isOverdue()) {
      this.#responseTimeoutNs *= 2;
    }
    return answers.poll();
  }

  #checkDeadline(): void {
    if (this.#config.platform.clock.nanoTime() < this.#deadlineNs) {
      return;
    }
    const { settings, channels } = this.#config;
    const facts =
      `step=${this.#step} messageTimeoutMs=${settings.messageTimeoutNs / NS_PER_MS} ingress=${this.#members} ` +
      `ingressStreamId=${settings.ingressStreamId} egressChannel=${channels.egress}${loopbackAdvice(channels)}`;
    throw new AeronError('TIMEOUT', `no session with the cluster: ${CONNECT_STEPS[this.#step]} ${facts}`);
  }
}

/** Reads messages up to the answer to one request, and no further. */
class AnswerReader {
  readonly #subscription: Subscription;
  readonly #assembler: ControlledFragmentAssembler;
  #answer: Answer | undefined;

  constructor(subscription: Subscription, correlationId: number) {
    this.#subscription = subscription;
    const router = new SbeRouter<typeof CLUSTER_SCHEMA.messages, Image>(CLUSTER_SCHEMA, {
      SessionEvent: (message, image) => {
        if (message.correlationId === correlationId) {
          this.#answer = answerOf(message, image);
        }
      },
      Challenge: (message) => {
        if (message.correlationId === correlationId) {
          const { clusterSessionId, encodedChallenge } = message;
          this.#answer = { challenge: { clusterSessionId, encodedChallenge: encodedChallenge.slice() } };
        }
      },
    });
    this.#assembler = new ControlledFragmentAssembler((buffer, offset, length, header) => {
      if (this.#answer !== undefined) {
        return ControlledAction.ABORT; // BREAK has ended the poll of one image only
      }
      if (CLUSTER_SCHEMA.header.schemaId(buffer, offset) === CLUSTER_SCHEMA.id) {
        router.route(buffer, offset, length, header.context as Image);
      }
      return this.#answer === undefined ? ControlledAction.CONTINUE : ControlledAction.BREAK;
    });
  }

  poll(): Answer | undefined {
    if (this.#answer === undefined) {
      this.#subscription.controlledPoll(this.#assembler.onFragment, FRAGMENT_LIMIT);
    }
    return this.#answer;
  }
}

function answerOf(message: SessionEventFlyweight, image: Image): Answer {
  return { event: sessionEventOf(message), image, leaderHeartbeatTimeoutNs: message.leaderHeartbeatTimeoutNs };
}
