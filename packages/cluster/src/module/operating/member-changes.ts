// SPDX-License-Identifier: Apache-2.0
/**
 * Serves the requests to change the members, and promotes the learners that have caught up. See ADR 205.
 *
 *     tool, new member ─▶ any member ─▶ leader ◀─ client
 *
 * The leader keeps no request. It takes one step towards the goal, and the sender asks again until that is reached.
 */
import { ALLOW_ALL_AUTHENTICATOR } from '@aeron/client';
import { CLUSTER_SCHEMA, type MemberJoinRequestFields } from '@aeron/codecs/cluster';
import type { Identity } from '@aeron/codecs/internal';
import { AeronError, NS_PER_MS } from '@aeron/core/internal';
import { addressOf, type ClusterMember, memberWith } from '../../config/cluster-members.ts';
import { memberLike } from '../../consensus/addresses.ts';
import { NULL_VALUE } from '../../consensus/messages.ts';
import { NO_HISTORY } from '../../consensus/plan-rejoin.ts';
import { isSecure } from '../../protocol/client-security.ts';
import {
  ANSWER_CODES,
  type ClusterMemberInfo,
  checkLength,
  type MemberAnswer,
  type MemberRequest,
  memberRequestFields,
  requestOf,
} from '../../protocol/member-request.ts';
import type { SessionDependencies } from '../base/session-dependencies.ts';
import type { ChangeMessage } from '../peers/member-inbox.ts';
import { settingsDifference } from '../peers/peer-gate.ts';
import type { Peers } from '../recovery/install-snapshot.ts';
import type { Maintenance } from './maintenance.ts';
import { type ChangePlan, findMember, MAX_MEMBER_COUNT, planChange } from './plan-change.ts';

const RETRY_INTERVAL_NS = 100_000_000;
/** Shorter than the time that a tool waits, so that it learns the reason. */
const TOOL_TIMEOUT_NS = 25e9;
/** A new member repeats its request. */
const JOIN_TIMEOUT_NS = 2e9;
/** A follower may be late for a moment. So a change is refused only if it stays unsafe for this time. */
const UNSAFE_LIMIT_NS = 3e9;
const ELECTING = 'the cluster elects a leader';
const NEEDS_LEADER = 'A change needs a leader. If a majority is lost for good, see force-new-cluster';
const JOIN_TEMPLATE_ID = CLUSTER_SCHEMA.messages.MemberJoinRequest.templateId;

interface PendingRequest {
  readonly request: MemberRequest;
  readonly deadlineNs: number;
  readonly onEnd: (answer: MemberAnswer) => void;
  lastText: string;
}

interface Attempt {
  /** When the request came first and last. */
  readonly firstNs: number;
  readonly lastNs: number;
  /** When a follower was last heard before the request came first. */
  readonly heardMs: number;
}

export class MemberChanges {
  readonly #dependencies: SessionDependencies;
  readonly #peers: Peers;
  readonly #maintenance: Maintenance;
  /** The requests that this member repeats for tools and new members, by correlation id. */
  readonly #pending = new Map<number, PendingRequest>();
  /** The requests for which the leader waits for followers. */
  readonly #attempts = new Map<string, Attempt>();
  #retryAtNs = 0;

  constructor(dependencies: SessionDependencies, peers: Peers, maintenance: Maintenance) {
    this.#dependencies = dependencies;
    this.#peers = peers;
    this.#maintenance = maintenance;
  }

  get members(): ClusterMemberInfo[] {
    const { roster, view } = this.#dependencies;
    const { followerIdsInStep, leaderMemberId } = view;
    return roster.configuration.members.map((member) => {
      const { id, role } = member;
      const isLeader = id === leaderMemberId;
      const isInStep = isLeader || followerIdsInStep.includes(id);
      return { id, address: addressOf(memberWith(member)), role, isLeader, isInStep };
    });
  }

  /** Call it every few milliseconds. */
  poll(nowNs: number): void {
    if (nowNs < this.#retryAtNs) {
      return;
    }
    this.#retryAtNs = nowNs + RETRY_INTERVAL_NS;
    for (const [correlationId, { deadlineNs, lastText, request }] of this.#pending) {
      const text = `timed out, but the change may still happen: ${lastText}`;
      this.#onAnswer(
        correlationId,
        nowNs >= deadlineNs ? { code: 'ASK_AGAIN', text } : this.#ask(request, correlationId),
      );
    }
    const { roster, view } = this.#dependencies;
    for (const { id, role } of roster.configuration.members) {
      if (role === 'learner' && view.followerIdsInStep.includes(id)) {
        this.decide({ action: 'promote', target: String(id), address: '' });
      }
    }
  }

  /** Repeats the request until it is done or refused. After a timeout, `onEnd` gets the code ASK_AGAIN. */
  run(request: MemberRequest, onEnd: PendingRequest['onEnd'], timeoutNs = TOOL_TIMEOUT_NS): void {
    const { aeron, platform, roster } = this.#dependencies;
    const deadlineNs = platform.clock.nanoTime() + timeoutNs;
    // The leader can't tell a finished removal from a mistyped name, because it keeps no request.
    const removed = request.action === 'remove' ? findMember(roster.configuration, request.target) : undefined;
    const text = removed && `member ${removed.id} was removed: address=${addressOf(memberWith(removed))}`;
    this.#pending.set(aeron.nextCorrelationId(), {
      request,
      deadlineNs,
      onEnd: (answer) => onEnd(answer.code === 'DONE' ? { ...answer, text: text ?? answer.text } : answer),
      lastText: 'the leader does not answer',
    });
    this.#retryAtNs = 0;
  }

  /** Takes the next step, if this member leads. */
  decide(request: MemberRequest): MemberAnswer {
    const { config, roster, view } = this.#dependencies;
    if (view.role !== 'LEADER' || !view.isConfigurationCommitted) {
      return { code: 'ASK_AGAIN', text: view.problem === undefined ? ELECTING : `${view.problem}. ${NEEDS_LEADER}` };
    }
    const facts = { leaderId: roster.memberId, idsInStep: view.followerIdsInStep };
    const plan = planChange(roster.configuration, request, facts);
    if (plan.type === 'done') {
      return { ...plan, code: 'DONE' };
    }
    const obstacle = this.#obstacle();
    if (obstacle !== undefined || plan.type === 'invalid') {
      return { code: 'REFUSED', text: obstacle ?? plan.text };
    }
    // Each change holds up the clients for a moment, so they get some time in between.
    if (view.settledMs < config.electionTimeoutNs / NS_PER_MS / 2 || this.#maintenance.isEndingTerm) {
      return { code: 'ASK_AGAIN', text: 'the leader is busy with another change' };
    }
    if (view.moduleState === 'SNAPSHOT') {
      return { code: 'ASK_AGAIN', text: 'the leader takes a snapshot' };
    }
    return this.#begin(request, plan);
  }

  /** @throws AeronError INVALID_MESSAGE. */
  onMessage(message: ChangeMessage): void {
    const { correlationId, memberId } = message;
    if (message.type === 'MemberResponse') {
      this.#onAnswer(Number(correlationId), { code: ANSWER_CODES[message.code] ?? 'REFUSED', text: message.text });
    } else {
      this.#peers.links.send(memberId, this.#response(correlationId, this.decide(requestOf(message))));
    }
  }

  /** @throws AeronError SECURITY for the key of a client; ConfigurationError for invalid endpoints. */
  onJoinRequest(message: MemberJoinRequestFields, identity: Identity): void {
    const { endpoints, isStandby } = message;
    const { configurations, links } = this.#peers;
    if (identity.startsWith('client:')) {
      throw new AeronError('SECURITY', `only the key of a member may join the cluster: sender=${identity}`);
    }
    checkLength(endpoints);
    const joining = memberWith({ id: 0, endpoints });
    const known = memberLike(this.#dependencies.roster.configuration.members, joining);
    const onEnd = (answer: MemberAnswer): void => {
      if (answer.code === 'REFUSED') {
        links.sendToStranger(joining.consensusEndpoint, this.#response(NULL_VALUE, answer));
      }
    };
    const text =
      this.#difference(message) ?? (known === undefined ? this.#denial(identity, joining, isStandby) : undefined);
    const targets = Array.from(this.#pending.values(), ({ request }) => request.target);
    if (text !== undefined) {
      onEnd({ code: 'REFUSED', text });
    } else if (known !== undefined) {
      configurations.sendTo(known.id, message.joinId);
    } else if (!targets.includes(endpoints) && targets.length < MAX_MEMBER_COUNT) {
      this.run({ action: isStandby ? 'addStandby' : 'add', target: endpoints, address: '' }, onEnd, JOIN_TIMEOUT_NS);
    }
  }

  #ask(request: MemberRequest, correlationId: number): MemberAnswer | undefined {
    const { roster, view } = this.#dependencies;
    const { ending } = this.#peers.configurations;
    if (ending !== undefined) {
      const plan = planChange(ending.configuration, request, { leaderId: NULL_VALUE, idsInStep: [] });
      return { code: plan.type === 'done' ? 'DONE' : 'REFUSED', text: ending.reason };
    }
    if (view.role === 'LEADER' || view.leaderMemberId === NULL_VALUE) {
      return this.decide(request);
    }
    if (this.#peers.inbox.hasReferencePeer) {
      return { code: 'REFUSED', text: this.#obstacle() ?? '' }; // the leader may be one, and would not answer
    }
    const fields = memberRequestFields(request, correlationId, roster.memberId);
    this.#peers.links.send(view.leaderMemberId, { ...fields, type: 'MemberRequest' });
    return undefined;
  }

  #onAnswer(correlationId: number, answer: MemberAnswer | undefined): void {
    const pending = this.#pending.get(correlationId);
    if (pending === undefined || answer === undefined) {
      return;
    }
    if (answer.code === 'ASK_AGAIN' && this.#dependencies.platform.clock.nanoTime() < pending.deadlineNs) {
      pending.lastText = answer.text;
    } else {
      this.#pending.delete(correlationId);
      pending.onEnd(answer);
    }
  }

  #begin(request: MemberRequest, plan: ChangePlan): MemberAnswer {
    const { notice, platform, roster, view } = this.#dependencies;
    const key = JSON.stringify(request);
    const nowNs = platform.clock.nanoTime();
    const { firstNs, heardMs } = this.#noteAttempt(key, nowNs);
    if (plan.type === 'unsafe') {
      return { code: nowNs - firstNs >= UNSAFE_LIMIT_NS ? 'REFUSED' : 'ASK_AGAIN', text: plan.text };
    }
    // A follower that was stopped just before the request still counts as in step.
    const idsInStep = view.followerIdsInStep.filter((id) => view.lastHeardMs(id) > heardMs);
    if (planChange(roster.configuration, request, { leaderId: roster.memberId, idsInStep }).type === 'unsafe') {
      return { code: 'ASK_AGAIN', text: 'the leader waits to hear the other members' };
    }
    this.#attempts.delete(key);
    if (plan.type === 'change') {
      notice(`member ${roster.memberId} ${plan.text}`);
      this.#maintenance.changeMembers(plan.configuration);
    } else {
      this.#maintenance.transferLeadership(NULL_VALUE, { reject: () => undefined }); // the next request tries again
    }
    return { code: 'ASK_AGAIN', text: plan.text };
  }

  #noteAttempt(key: string, nowNs: number): Attempt {
    const { view } = this.#dependencies;
    for (const [other, { lastNs }] of this.#attempts) {
      if (nowNs - lastNs > UNSAFE_LIMIT_NS / 2) {
        this.#attempts.delete(other);
      }
    }
    const heardMs = Math.max(...view.followerIdsInStep.map((id) => view.lastHeardMs(id)));
    const attempt = { firstNs: nowNs, heardMs, ...this.#attempts.get(key), lastNs: nowNs };
    this.#attempts.set(key, attempt);
    return attempt;
  }

  /** Why this cluster can't change its members at all. */
  #obstacle(): string | undefined {
    const { config, memberFiles } = this.#dependencies;
    if (this.#peers.inbox.hasReferencePeer || memberFiles.record.historyId === NO_HISTORY) {
      return "a cluster with Java members can't change its members. Replace those, and then restart the others";
    }
    // A change gives all members the list of the leader, and a member ends if that has another address for it.
    if (config.membersCheck === 'ids') {
      return "a cluster whose member lists may differ can't change its members: give all the same list, and unset aeron.cluster.members.check";
    }
    return config.appointedLeaderId === NULL_VALUE
      ? undefined
      : "a cluster with an appointed leader can't change its members: unset aeron.cluster.appointed.leader.id";
  }

  #difference(message: MemberJoinRequestFields): string | undefined {
    const { config } = this.#dependencies;
    const difference =
      message.serviceCount === config.serviceCount
        ? settingsDifference(config, message)
        : `another number of services: found=${message.serviceCount} own=${config.serviceCount}`;
    return difference && `the new member has ${difference}`;
  }

  /**
   * A member gets all data and a vote, so a wrong `join` must not be enough. Without keys, it can't show the credentials
   * that an authenticator wants. With keys, an ingress may still be open to senders that have none.
   */
  #denial(identity: Identity, joining: ClusterMember, isStandby: boolean): string | undefined {
    const { aeron, authenticator, authorisationService } = this.#dependencies;
    const isAllowed =
      identity.startsWith('member:') ||
      (!isSecure(aeron) &&
        authenticator === ALLOW_ALL_AUTHENTICATOR &&
        authorisationService.isAuthorised(CLUSTER_SCHEMA.id, JOIN_TEMPLATE_ID, undefined, new Uint8Array(0)));
    const advice = `On a member, first run: cluster-tool <directory> add-member ${addressOf(joining)}${isStandby ? ' standby' : ''}`;
    return isAllowed ? undefined : `the new member is not authorised to add itself. ${advice}`;
  }

  #response(correlationId: number | bigint, { code, text }: MemberAnswer): ChangeMessage {
    const { memberId } = this.#dependencies.roster;
    return { type: 'MemberResponse', correlationId, memberId, code: ANSWER_CODES.indexOf(code), text };
  }
}
