// SPDX-License-Identifier: Apache-2.0
/**
 * Serves membership change requests, and promotes the learners that have caught up. See
 * docs/internals/consensus.md#membership-changes.
 *
 *     tool, new member ─▶ any member ─▶ leader ◀─ client
 *
 * The leader does not store requests. For each request it takes one step towards the goal, and the sender retries until
 * the goal is reached. So a sender withdraws a request by no longer retrying. That is not enough if a leader has
 * already started the change, or has yet to respond.
 */

import { ALLOW_ALL_AUTHENTICATOR } from '@aeron/client/low-level';
import type { Identity } from '@aeron/codecs/internal';
import type { MemberJoinRequestFields } from '@aeron/codecs/internal-cluster';
import { AeronError, NS_PER_MS, withFields } from '@aeron/core/internal';
import { addressOf, type ClusterMember, memberFromEndpoints } from '../../config/cluster-members.ts';
import { SUPPORTED_LEVELS } from '../../config/feature-levels.ts';
import { policyDifference } from '../../config/member-policy.ts';
import { findByEndpoint } from '../../consensus/addresses.ts';
import { MISSED_HEARTBEATS_MAX } from '../../consensus/leadership-transfer.ts';
import { NULL_VALUE } from '../../consensus/messages.ts';
import { NO_INCARNATION } from '../../consensus/plan-rejoin.ts';
import { isSecure } from '../../protocol/client-security.ts';
import {
  type ClusterMemberInfo,
  checkMemberRequestLength,
  decodeMemberRequest,
  type MemberRequest,
  type MemberResult,
  type MemberState,
  memberRequestFields,
  RESPONSE_CODES,
} from '../../protocol/member-request.ts';
import { CONSENSUS_SUBJECT } from '../../status/readiness.ts';
import type { MarkerRequests } from '../base/marker-requests.ts';
import { isRequestAuthorised } from '../base/request-actions.ts';
import type { SessionDependencies } from '../base/session-dependencies.ts';
import type { MemberPositions } from '../log/service-requests.ts';
import type { ConfigurationExchange } from '../peers/configuration-exchange.ts';
import type { ChangeMessage, MessageOrigin } from '../peers/member-inbox.ts';
import { settingsDifference } from '../peers/peer-gate.ts';
import type { Peers } from '../recovery/start-dependencies.ts';
import type { Maintenance } from './maintenance.ts';
import { type ChangePlan, findMember, MAX_MEMBER_COUNT, planChange } from './plan-change.ts';

const RETRY_INTERVAL_NS = 100_000_000;
/** How long a member retries a tool's request. Shorter than the tool's timeout, so the tool gets the reason. */
const TOOL_TIMEOUT_NS = 25e9;
/** If the leader has not responded to a `list` request after this time, the member responds from its own view. */
const LIST_TIMEOUT_NS = 1e9;
/** After a member stops retrying a tool's request, it waits this long for the outcome. */
const OUTCOME_TIMEOUT_NS = 3e9;
/** How long a member retries a join request. It can be short, because the joining member retries too. */
const JOIN_TIMEOUT_NS = 2e9;
/** A change is rejected only if it stays unsafe for this long, because a follower may lag only briefly. */
const UNSAFE_CHANGE_TIMEOUT_NS = 3e9;
/** The interval at which a follower resends its build information to the leader. */
const BUILD_REPORT_INTERVAL_NS = 5e9;
const BUILD_PATTERN = /^[\w.+-]{1,64}$/;
const UNKNOWN_BUILD = { build: '', newestLevel: 0, appVersion: 0 };
const ELECTION_IN_PROGRESS_TEXT = 'an election is in progress';
const NEEDS_LEADER_ADVICE =
  'A membership change requires a leader. Start the members that are down. The troubleshooting guide has further steps';
const NO_LEADER = { leaderId: NULL_VALUE, inSyncIds: [] };

interface PendingChange {
  readonly request: MemberRequest;
  readonly deadlineNs: number;
  readonly onEnd: (response: MemberResult) => void;
  /** The correlation id of the tool's request. Undefined for a new member's join request. */
  readonly toolId: number | undefined;
  lastText: string;
  /** The number of requests that the leader has not responded to. Any of them may still start the change. */
  unackedCount: number;
  isStarted: boolean;
  /** Set when this member has stopped retrying. */
  stop?: { readonly cause: string; readonly untilNs: number };
}

interface Attempt {
  readonly firstNs: number;
  readonly lastNs: number;
  /** The time of the leader's latest contact with any in-sync follower before the request first arrived. */
  readonly lastContactMs: number;
}

interface ChangePeers extends Pick<Peers, 'inbox' | 'links'> {
  readonly configurations: ConfigurationExchange;
  readonly markers: MarkerRequests;
}

export class MemberChanges {
  readonly #dependencies: SessionDependencies;
  readonly #peers: ChangePeers;
  readonly #maintenance: Maintenance;
  readonly #memberPositions: MemberPositions;
  /** The requests that this member retries for tools and new members, by correlation id. */
  readonly #pendingChanges = new Map<number, PendingChange>();
  /** The requests that the leader can't execute yet, because it is waiting for followers. */
  readonly #attempts = new Map<string, Attempt>();
  readonly #builds = new Map<number, typeof UNKNOWN_BUILD>();
  /** When this member last reported its build to a leader. */
  #lastBuildReport = { leadershipTermId: NULL_VALUE, atNs: 0 };
  #retryAtNs = 0;

  constructor(
    dependencies: SessionDependencies,
    peers: ChangePeers,
    maintenance: Maintenance,
    memberPositions: MemberPositions,
  ) {
    this.#memberPositions = memberPositions;
    this.#dependencies = dependencies;
    this.#peers = peers;
    this.#maintenance = maintenance;
  }

  /** The members and their states, as this member sees them. Call it on a leader. */
  get members(): ClusterMemberInfo[] {
    return this.#membersWithStates(this.#memberStates()) as ClusterMemberInfo[];
  }

  /** The oldest app version among the members, or 0 while the version of a member is unknown. Call it on a leader. */
  get oldestAppVersion(): number {
    const { config, membership } = this.#dependencies;
    let oldest = config.appVersion;
    for (const { id } of membership.configuration.members) {
      if (id !== membership.memberId) {
        oldest = Math.min(oldest, this.#builds.get(id)?.appVersion ?? 0);
      }
    }
    return oldest;
  }

  /** The newest feature level that all known builds have; undefined until the in-sync followers have reported. */
  get commonLevel(): number | undefined {
    const { membership, view } = this.#dependencies;
    if (this.#peers.inbox.hasJavaPeer) {
      return 0;
    }
    const levels = membership.others.map(({ id }) => this.#builds.get(id)?.newestLevel ?? SUPPORTED_LEVELS.newestLevel);
    const isKnown = view.inSyncFollowerIds.every((id) => this.#builds.has(id));
    return isKnown ? Math.min(SUPPORTED_LEVELS.newestLevel, ...levels) : undefined;
  }

  /** Runs the periodic maintenance. Must be called every few milliseconds. */
  poll(nowNs: number): void {
    this.#sendBuild(nowNs);
    if (nowNs < this.#retryAtNs) {
      return;
    }
    this.#retryAtNs = nowNs + RETRY_INTERVAL_NS;
    for (const [correlationId, pending] of this.#pendingChanges) {
      if (nowNs >= pending.deadlineNs) {
        this.#stopRetrying(pending, 'timed out');
      }
      const outcome = pending.stop === undefined ? undefined : this.#outcome(pending, pending.stop, nowNs);
      if (outcome !== undefined) {
        this.#completeChange(correlationId, outcome);
      } else if (pending.stop === undefined) {
        this.#onResponse(correlationId, this.#sendToLeader(pending, correlationId));
      }
    }
    const { membership, view } = this.#dependencies;
    for (const { id, role } of membership.configuration.members) {
      if (role === 'learner' && view.inSyncFollowerIds.includes(id)) {
        this.decide({ action: 'promote', target: String(id), address: '' });
      }
    }
  }

  /** Retries a tool's request until it succeeds, is rejected or is withdrawn. The response to `list` is JSON text. */
  runForTool(request: MemberRequest, toolId: number, onEnd: PendingChange['onEnd']): void {
    if (request.action === 'withdraw') {
      for (const pending of this.#pendingChanges.values()) {
        if (pending.toolId === toolId) {
          this.#stopRetrying(pending, 'interrupted');
        }
      }
    } else if (request.action === 'list') {
      const onList = ({ states }: MemberResult): void =>
        onEnd({ code: 'DONE', text: JSON.stringify(this.#membersWithStates(states ?? this.#memberStates())) });
      this.#startRetrying(request, onList, LIST_TIMEOUT_NS, toolId);
    } else if (request.action === 'remove') {
      this.#runRemoval(request, toolId, onEnd);
    } else {
      this.#startRetrying(request, onEnd, TOOL_TIMEOUT_NS, toolId);
    }
  }

  /** On the leader, takes the next step of the requested membership change. On any other member, returns RETRY. */
  decide(request: MemberRequest): MemberResult {
    const { config, membership, view } = this.#dependencies;
    if (view.role !== 'LEADER' || !view.isConfigurationCommitted) {
      const problem = this.#dependencies.readiness.textOf(CONSENSUS_SUBJECT);
      return {
        code: 'RETRY',
        text: problem === undefined ? ELECTION_IN_PROGRESS_TEXT : `${problem}. ${NEEDS_LEADER_ADVICE}`,
      };
    }
    const info = { leaderId: membership.memberId, inSyncIds: view.inSyncFollowerIds };
    const plan = planChange(membership.configuration, request, info);
    if (plan.type === 'done') {
      return { ...plan, code: 'DONE', ...(request.action === 'list' && { states: this.#memberStates() }) };
    }
    const unsupportedReason = this.#unsupportedReason() ?? this.#replicaKeyProblem(request);
    if (unsupportedReason !== undefined || plan.type === 'invalid') {
      return { code: 'REJECTED', text: unsupportedReason ?? plan.text };
    }
    // Space out changes, because each one briefly pauses the clients.
    if (view.timeSinceElectionMs < config.electionTimeoutNs / NS_PER_MS / 2 || this.#maintenance.isEndingTerm) {
      return { code: 'RETRY', text: 'the leader is busy with another membership change' };
    }
    if (view.moduleState === 'SNAPSHOT') {
      return { code: 'RETRY', text: 'the leader is taking a snapshot' };
    }
    return this.#startChange(request, plan);
  }

  /** @throws AeronError INVALID_MESSAGE. */
  onMessage(message: ChangeMessage, { identity }: MessageOrigin): void {
    if (message.type === 'MemberBuild') {
      const { appVersion, build, memberId, newestLevel } = message;
      this.#builds.set(memberId, BUILD_PATTERN.test(build) ? { appVersion, build, newestLevel } : UNKNOWN_BUILD);
      return;
    }
    const { correlationId, memberId } = message;
    if (message.type === 'MemberResponse') {
      const { code, states, targetId, text } = message;
      const pending = this.#pendingChanges.get(Number(correlationId));
      if (pending !== undefined) {
        pending.unackedCount--;
      }
      const info = { text, memberId: targetId, ...(states.length > 0 && { states }) };
      this.#onResponse(Number(correlationId), { ...info, code: RESPONSE_CODES[code] ?? 'REJECTED' });
    } else {
      const request = decodeMemberRequest(message);
      const text = `a node with a replica key cannot change the membership: sender=${identity}. Run the command on a voter`;
      const isRejected = identity.startsWith('replica:') && request.action !== 'list' && request.action !== 'find';
      const response: MemberResult = isRejected ? { code: 'REJECTED', text } : this.decide(request);
      this.#peers.links.send(memberId, this.#response(correlationId, response));
    }
  }

  /** @throws AeronError SECURITY if the sender uses the key of a client; ConfigurationError for invalid endpoints. */
  onJoinRequest(message: MemberJoinRequestFields, identity: Identity): void {
    const { endpoints, isStandby } = message;
    const { configurations, links } = this.#peers;
    if (identity.startsWith('client:')) {
      throw new AeronError(
        'SECURITY',
        withFields`a node with a client key cannot join the cluster as a member: sender=${identity}`,
      );
    }
    checkMemberRequestLength(endpoints);
    const joining = memberFromEndpoints({ id: 0, endpoints });
    const listedMember = findByEndpoint(this.#dependencies.membership.configuration.members, joining);
    const onEnd = (response: MemberResult): void => {
      if (response.code === 'REJECTED') {
        links.sendToUnknownPeer(joining.consensusEndpoint, this.#response(NULL_VALUE, response), identity);
      }
    };
    const text =
      this.#findSettingsMismatch(message) ??
      (listedMember === undefined ? this.#joinDenialReason(identity, joining, isStandby) : undefined);
    const targets = Array.from(this.#pendingChanges.values(), ({ request }) => request.target);
    if (text !== undefined) {
      onEnd({ code: 'REJECTED', text });
    } else if (listedMember !== undefined) {
      configurations.sendTo(listedMember.id, message.joinId);
    } else if (!targets.includes(endpoints) && targets.length < MAX_MEMBER_COUNT) {
      this.#startRetrying(
        { action: isStandby ? 'addStandby' : 'add', target: endpoints, address: '' },
        onEnd,
        JOIN_TIMEOUT_NS,
      );
    }
  }

  /** Starts retrying a request. If it times out or is withdrawn before the change is made, `onEnd` gets RETRY. */
  #startRetrying(
    request: MemberRequest,
    onEnd: PendingChange['onEnd'],
    timeoutNs: number,
    toolId?: number,
  ): PendingChange {
    const { aeron, platform } = this.#dependencies;
    const deadlineNs = platform.clock.nanoTime() + timeoutNs;
    const progress = { lastText: 'no response from the leader', unackedCount: 0, isStarted: false };
    const pending = { request, deadlineNs, onEnd, toolId, ...progress };
    this.#pendingChanges.set(aeron.nextCorrelationId(), pending);
    this.#retryAtNs = 0;
    return pending;
  }

  #runRemoval(request: MemberRequest, toolId: number, onEnd: PendingChange['onEnd']): void {
    const onFound = (found: MemberResult): void => {
      if (found.code !== 'DONE') {
        onEnd(found);
        return;
      }
      const text = found.text.replace(/ is a \w+:/, ' was removed:');
      const removal = this.#startRetrying(
        { ...request, target: String(found.memberId) },
        (response) => onEnd(response.code === 'DONE' ? { ...response, text } : response),
        lookup.deadlineNs - this.#dependencies.platform.clock.nanoTime(),
        toolId,
      );
      if (lookup.stop !== undefined) {
        this.#stopRetrying(removal, lookup.stop.cause);
      }
    };
    const lookup = this.#startRetrying({ ...request, action: 'find' }, onFound, TOOL_TIMEOUT_NS, toolId);
  }

  #stopRetrying(pending: PendingChange, cause: string): void {
    const waitNs = pending.toolId === undefined ? 0 : OUTCOME_TIMEOUT_NS;
    pending.stop ??= { cause, untilNs: this.#dependencies.platform.clock.nanoTime() + waitNs };
  }

  /** Returns the outcome of a request that is no longer retried, or undefined while it is still unknown. */
  #outcome(pending: PendingChange, stop: NonNullable<PendingChange['stop']>, nowNs: number): MemberResult | undefined {
    const { membership, view } = this.#dependencies;
    const { request, isStarted, lastText, unackedCount } = pending;
    const isReadOnly = request.action === 'list' || request.action === 'find';
    if (isReadOnly || (!isStarted && unackedCount <= 0)) {
      const text = `${stop.cause}. The change was withdrawn, and the membership is unchanged. The reason for the wait was: ${lastText}`;
      return { code: 'RETRY', text };
    }
    const { pendingStop } = this.#peers.configurations;
    const plan = planChange(pendingStop?.configuration ?? membership.configuration, request, NO_LEADER);
    if (plan.type === 'done' && (pendingStop !== undefined || view.isConfigurationCommitted)) {
      return { ...plan, code: 'DONE' };
    }
    const reason = isStarted
      ? 'the leader started the change'
      : 'the leader received the request, but has not responded';
    const text = `${stop.cause}, but the change may still take effect: ${reason}. The members command shows the result`;
    return nowNs >= stop.untilNs ? { code: 'RETRY', text } : undefined;
  }

  /** On a follower, reports this member's build to the leader: once in each new term, and then periodically. */
  #sendBuild(nowNs: number): void {
    const { membership, view } = this.#dependencies;
    const { leadershipTermId } = view;
    const isDue =
      leadershipTermId !== this.#lastBuildReport.leadershipTermId ||
      nowNs >= this.#lastBuildReport.atNs + BUILD_REPORT_INTERVAL_NS;
    if (isDue && view.role === 'FOLLOWER' && view.electionState === 'CLOSED') {
      this.#lastBuildReport = { leadershipTermId, atNs: nowNs };
      this.#peers.links.send(view.leaderMemberId, {
        type: 'MemberBuild',
        memberId: membership.memberId,
        ...this.#ownBuild(),
      });
    }
  }

  #ownBuild(): typeof UNKNOWN_BUILD {
    const { build, newestLevel } = SUPPORTED_LEVELS;
    const { config, view } = this.#dependencies;
    // Hide the new version until its marker is committed: operators enable feature flags once all members show it.
    const isMarkerUncommitted =
      view.role === 'LEADER' && this.#peers.markers.hasUncommittedMarker(view, this.oldestAppVersion);
    return { build, newestLevel, appVersion: isMarkerUncommitted ? 0 : config.appVersion };
  }

  #memberStates(): MemberState[] {
    const { config, platform, membership, view } = this.#dependencies;
    const { commitPosition, inSyncFollowerIds, leaderMemberId, role } = view;
    const nowMs = platform.clock.nanoTime() / NS_PER_MS;
    const maxContactAgeMs = (MISSED_HEARTBEATS_MAX * config.leaderHeartbeatIntervalNs) / NS_PER_MS;
    const states = membership.configuration.members.map(({ id }) => {
      const isSelf = id === membership.memberId;
      const isLeader = id === leaderMemberId;
      const lastContactAgeMs = isSelf ? 0 : Math.max(0, Math.round(nowMs - view.lastContactMs(id)));
      const isReachable = inSyncFollowerIds.includes(id) || lastContactAgeMs <= maxContactAgeMs;
      // Report `lastContactAgeMs` only if it is meaningful. A new leader's last contact with a member may date from an
      // old election, and a follower normally has contact only with its leader.
      const isContactAgeMeaningful =
        isReachable || (role === 'LEADER' && lastContactAgeMs <= view.timeSinceElectionMs + maxContactAgeMs);
      const position = isSelf || isLeader ? commitPosition : this.#memberPositions.get(id).logPosition;
      const isInSync = isLeader || inSyncFollowerIds.includes(id);
      // A former leader's reports are stale, and it can't tell whether its rollback marker was committed.
      const reportedBuild = role === 'LEADER' ? this.#builds.get(id) : undefined;
      return {
        id,
        ...(isSelf ? this.#ownBuild() : (reportedBuild ?? UNKNOWN_BUILD)),
        isLeader,
        isReachable,
        isInSync,
        lastContactAgeMs: isContactAgeMeaningful ? lastContactAgeMs : NULL_VALUE,
        lagBytes:
          role === 'LEADER' && isContactAgeMeaningful && position >= 0
            ? Math.max(0, commitPosition - position)
            : NULL_VALUE,
      };
    });
    const hasOtherLeader = role !== 'LEADER' && leaderMemberId !== NULL_VALUE;
    return hasOtherLeader ? states.filter(({ isLeader, isReachable }) => isLeader || isReachable) : states;
  }

  #membersWithStates(states: readonly MemberState[]): Partial<ClusterMemberInfo>[] {
    return this.#dependencies.membership.configuration.members.map((member) => {
      const { id, role } = member;
      return { id, address: addressOf(memberFromEndpoints(member)), role, ...states.find((each) => each.id === id) };
    });
  }

  #sendToLeader(pending: PendingChange, correlationId: number): MemberResult | undefined {
    const { request } = pending;
    const { membership, view } = this.#dependencies;
    const { pendingStop } = this.#peers.configurations;
    if (pendingStop !== undefined) {
      const plan = planChange(pendingStop.configuration, request, NO_LEADER);
      return plan.type === 'done' && request.action !== 'find'
        ? { code: 'DONE', text: pendingStop.reason }
        : { code: 'REJECTED', text: pendingStop.reason };
    }
    if (view.role === 'LEADER' || view.leaderMemberId === NULL_VALUE) {
      return this.decide(request);
    }
    if (this.#peers.inbox.hasJavaPeer) {
      // The leader may be a Java member, which would not respond.
      return { code: 'REJECTED', text: this.#unsupportedReason() ?? '' };
    }
    const fields = memberRequestFields(request, correlationId, membership.memberId);
    this.#peers.links.send(view.leaderMemberId, { ...fields, type: 'MemberRequest' });
    pending.unackedCount++;
    return undefined;
  }

  #onResponse(correlationId: number, response: MemberResult | undefined): void {
    const pending = this.#pendingChanges.get(correlationId);
    if (pending === undefined || response === undefined) {
      return;
    }
    if (response.code === 'RETRY' || response.code === 'STARTED') {
      pending.lastText = response.text;
      pending.isStarted ||= response.code === 'STARTED';
    } else {
      this.#completeChange(correlationId, response);
    }
  }

  #completeChange(correlationId: number, response: MemberResult): void {
    const pending = this.#pendingChanges.get(correlationId);
    this.#pendingChanges.delete(correlationId);
    pending?.onEnd(response);
  }

  #startChange(request: MemberRequest, plan: ChangePlan): MemberResult {
    const { logger, platform, membership, view } = this.#dependencies;
    const key = JSON.stringify(request);
    const nowNs = platform.clock.nanoTime();
    const { firstNs, lastContactMs } = this.#recordAttempt(key, nowNs);
    if (plan.type === 'unsafe') {
      return { code: nowNs - firstNs >= UNSAFE_CHANGE_TIMEOUT_NS ? 'REJECTED' : 'RETRY', text: plan.text };
    }
    // Count only followers with contact since the request, because one that just stopped still appears in sync.
    const inSyncIds = view.inSyncFollowerIds.filter((id) => view.lastContactMs(id) > lastContactMs);
    if (planChange(membership.configuration, request, { leaderId: membership.memberId, inSyncIds }).type === 'unsafe') {
      return { code: 'RETRY', text: 'the leader is waiting for contact with the other members' };
    }
    this.#attempts.delete(key);
    if (plan.type === 'change') {
      logger.log('MEMBERSHIP', `member ${membership.memberId} ${plan.text}`);
      this.#maintenance.changeMembers(plan.configuration);
    } else {
      this.#maintenance.transferLeadership(NULL_VALUE, { reject: () => undefined }); // retried with the next request
    }
    return { code: plan.type === 'change' ? 'STARTED' : 'RETRY', text: plan.text };
  }

  #recordAttempt(key: string, nowNs: number): Attempt {
    const { view } = this.#dependencies;
    for (const [other, { lastNs }] of this.#attempts) {
      if (nowNs - lastNs > UNSAFE_CHANGE_TIMEOUT_NS / 2) {
        this.#attempts.delete(other);
      }
    }
    const lastContactMs = Math.max(...view.inSyncFollowerIds.map((id) => view.lastContactMs(id)));
    const attempt = { firstNs: nowNs, lastContactMs, ...this.#attempts.get(key), lastNs: nowNs };
    this.#attempts.set(key, attempt);
    return attempt;
  }

  /** Returns the reason why this cluster can't change its members at all; undefined if it can. */
  #unsupportedReason(): string | undefined {
    const { config, memberFiles } = this.#dependencies;
    if (this.#peers.inbox.hasJavaPeer || memberFiles.record.incarnationId === NO_INCARNATION) {
      return 'a cluster with Java members cannot change its membership. Replace the Java members, and then restart the others';
    }
    // A membership change distributes the leader's member list. A member would stop if that list gave it a different
    // address.
    if (config.membersCheck === 'ids') {
      return 'a cluster cannot change its membership while member lists are allowed to differ: give all members the same list, and unset aeron.cluster.members.check';
    }
    return config.appointedLeaderId === NULL_VALUE
      ? undefined
      : 'a cluster with an appointed leader cannot change its membership: unset aeron.cluster.appointed.leader.id';
  }

  #replicaKeyProblem({ action, target }: MemberRequest): string | undefined {
    const member = action === 'promote' ? findMember(this.#dependencies.membership.configuration, target) : undefined;
    return member !== undefined && this.#peers.inbox.replicas.has(member.id)
      ? `the standby has a replica key, which cannot vote: memberId=${member.id}. Give that key the member role in the peers files, and restart the standby`
      : undefined;
  }

  #findSettingsMismatch(message: MemberJoinRequestFields): string | undefined {
    const { config, policy } = this.#dependencies;
    const difference =
      message.serviceCount === config.serviceCount
        ? (settingsDifference(config, message) ?? policyDifference(policy, message))
        : `a different number of services: found=${message.serviceCount} own=${config.serviceCount}`;
    return difference && `the new member has ${difference}`;
  }

  /**
   * Returns why a new member may not add itself, or undefined if it may. A member gets all data and a vote, so a
   * mistaken `join` setting must not be enough.
   *
   * Without security keys, the request is denied if an authenticator is configured, because the new member can't
   * present credentials. With keys, the new member needs a member's key, because the ingress may also be open to
   * anonymous senders.
   */
  #joinDenialReason(identity: Identity, joining: ClusterMember, isStandby: boolean): string | undefined {
    const { aeron, authenticator, authorisationService } = this.#dependencies;
    const isAllowed =
      identity.startsWith('member:') ||
      (!isSecure(aeron) &&
        authenticator === ALLOW_ALL_AUTHENTICATOR &&
        isRequestAuthorised(authorisationService, 'MemberJoinRequest', new Uint8Array(0)));
    const advice = `On a member, first run: cluster-tool CLUSTER_DIR add-member ${addressOf(joining)}${isStandby ? ' standby' : ''}`;
    return isAllowed ? undefined : `the new member is not authorised to add itself. ${advice}`;
  }

  #response(correlationId: number | bigint, { code, text, states = [], ...response }: MemberResult): ChangeMessage {
    const { memberId } = this.#dependencies.membership;
    const ids = { correlationId, memberId, targetId: response.memberId ?? NULL_VALUE };
    return { type: 'MemberResponse', ...ids, code: RESPONSE_CODES.indexOf(code), states, text };
  }
}
