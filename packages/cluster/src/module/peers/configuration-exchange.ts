// SPDX-License-Identifier: Apache-2.0
/**
 * Brings all members to the newest configuration, and tells a removed member that it must stop. See
 * docs/internals/consensus.md#membership-changes.
 *
 * A member sends its configuration in three cases: when the configuration changes, when a peer's message trailer shows
 * a different configuration, and periodically to each unreachable member. The receiver responds if it has newer
 * information.
 */
import { AeronError, AgentTerminationError, withFields } from '@aeron/core/internal';
import { addressOf, type ClusterMember, memberFromEndpoints } from '../../config/cluster-members.ts';
import { findByEndpoint, type MemberConfiguration, withNewAddress } from '../../consensus/addresses.ts';
import { chooseConfiguration } from '../../consensus/choose-configuration.ts';
import { NULL_VALUE } from '../../consensus/messages.ts';
import type { RepairCause } from '../../consensus/plan-recovery.ts';
import { NO_INCARNATION } from '../../consensus/plan-rejoin.ts';
import { awaitsIncarnation } from '../../consensus/plan-start.ts';
import { FIXES, type Rejection, reject, startRejectionError } from '../../consensus/start-rejections.ts';
import { markRemoved } from '../../files/removal-marker.ts';
import { configurationMessage, decodeConfiguration, senderOf } from '../../protocol/configuration-message.ts';
import { restartRequest } from '../../protocol/restart-request.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';
import type { ConfigurationMessage, MessageOrigin } from './member-inbox.ts';
import type { MemberLinks } from './member-links.ts';
import { configurationHashes } from './peer-gate.ts';

const RETRY_INTERVAL_NS = 250_000_000;
/** The minimum interval between responses to one member, because configuration mismatches arrive in bursts. */
const MIN_SEND_INTERVAL_NS = 20_000_000;
/** A member that must stop waits this long, so that it can respond to the tool that requested the change. */
const STOP_DELAY_NS = 200_000_000;
/** A member whose address has changed logs a warning if it has reached no other member after this time. */
const ISOLATION_WARNING_DELAY_NS = 5e9;
const MOVED_READINESS_SUBJECT = 'moved';

/** The component that manages the configuration: the startup code at first, and the consensus rules afterwards. */
export interface ConfigurationOwner {
  /** Stores a configuration that replaces the current one. */
  adopt(configuration: MemberConfiguration): void;
  isCommitted(): boolean;
  /** Returns the ids of the members that may not know the address of this member. */
  lostIds(): readonly number[];
}

interface PendingStop {
  readonly reason: string;
  readonly configuration: MemberConfiguration;
  /** True if the operator requested this stop, so that it is not a failure. False if the member refuses to start. */
  readonly isExpected: boolean;
  readonly atNs: number;
}

/** The state that passes from the `ConfigurationExchange` of the startup phase to that of the active member. */
export class ExchangeState {
  /** Set when the cluster has removed this member, or has moved it to another address. */
  pendingStop: PendingStop | undefined;
  /** Set when this member's log is found to have diverged from the cluster's log. */
  fork: { readonly configuration: MemberConfiguration; readonly repairCause: RepairCause } | undefined;
  /** When the configuration was last sent to each member. */
  readonly sentAtNs = new Map<number, number>();
  retryAtNs: number;
  /** Whether the member has led or followed since it started. */
  hasLedOrFollowed = false;
  /** When a member with a new address warns that it can reach no other member. Infinity once it has reached one. */
  isolationWarningAtNs: number;

  constructor(nowNs: number) {
    this.retryAtNs = nowNs + RETRY_INTERVAL_NS;
    this.isolationWarningAtNs = nowNs + ISOLATION_WARNING_DELAY_NS;
  }
}

export class ConfigurationExchange {
  /** Stops announcing configuration changes, so that another `ConfigurationExchange` can take over. */
  readonly close: () => void;
  readonly #dependencies: ModuleDependencies;
  readonly #links: MemberLinks;
  readonly #state: ExchangeState;
  readonly #owner: ConfigurationOwner;

  constructor(dependencies: ModuleDependencies, links: MemberLinks, state: ExchangeState, owner: ConfigurationOwner) {
    const { membership } = dependencies;
    this.#dependencies = dependencies;
    this.#links = links;
    this.#state = state;
    this.#owner = owner;
    this.close = membership.onChange(() => {
      for (const { id } of membership.others) {
        links.send(id, this.#createMessage(false));
      }
    });
  }

  get pendingStop(): PendingStop | undefined {
    return this.#state.pendingStop;
  }

  /** Must be called every few milliseconds. @throws AgentTerminationError if the member must stop or restart. */
  poll(nowNs: number): void {
    if (this.#state.fork !== undefined) {
      this.#dependencies.memberFiles.change(this.#state.fork);
      throw restartRequest(this.#state.fork.repairCause.reason);
    }
    if (this.#state.pendingStop !== undefined && nowNs >= this.#state.pendingStop.atNs) {
      const { isExpected, reason } = this.#state.pendingStop;
      if (isExpected) {
        this.#dependencies.logger.log('STOPPING', reason);
      }
      throw new AgentTerminationError(reason, { isExpected });
    }
    if (!this.#state.hasLedOrFollowed && this.#owner.isCommitted()) {
      this.#state.hasLedOrFollowed = true;
      this.#dependencies.readiness.clear(MOVED_READINESS_SUBJECT);
    }
    if (nowNs >= this.#state.retryAtNs) {
      this.#state.retryAtNs = nowNs + RETRY_INTERVAL_NS;
      const ids = this.#owner.lostIds();
      for (const id of ids) {
        this.sendTo(id);
      }
      if (ids.length > 0 && !this.#owner.isCommitted()) {
        this.#notifyConfiguredMembers(nowNs);
      }
    }
  }

  /** Sends the configuration to a member. @param joinId the id of the join request to respond to, if any. */
  sendTo(memberId: number, joinId = NULL_VALUE): void {
    const nowNs = this.#dependencies.platform.clock.nanoTime();
    const isMember = this.#dependencies.membership.members.some(({ id }) => id === memberId);
    if (isMember && nowNs >= (this.#state.sentAtNs.get(memberId) ?? Number.NEGATIVE_INFINITY) + MIN_SEND_INTERVAL_NS) {
      this.#state.sentAtNs.set(memberId, nowNs);
      this.#links.send(memberId, { ...this.#createMessage(false), joinId });
    }
  }

  /** @throws AeronError INVALID_MESSAGE. */
  onMessage(message: ConfigurationMessage, { hasIncarnation, identity }: MessageOrigin): void {
    const { config, memberFiles, membership } = this.#dependencies;
    const received = decodeConfiguration(message);
    // A restored member keeps the configuration that the operator's command gave it, until it has an incarnation id.
    if (
      awaitsIncarnation(memberFiles.record) ||
      this.#state.pendingStop !== undefined ||
      this.#state.fork !== undefined
    ) {
      return;
    }
    // A peer with a replica key may read the configuration, but not change it. It can claim any address, so a response
    // to an unknown address is encrypted for that peer's key.
    if (identity.startsWith('replica:')) {
      if (
        !message.isResponse &&
        configurationHashes(received).join() !== configurationHashes(membership.configuration).join()
      ) {
        this.#respond(senderOf(message), identity);
      }
      return;
    }
    // Another cluster may also list this member. So until the member has an incarnation id, it accepts a configuration
    // only from an address in its own member list.
    const sender = senderOf(message);
    if (
      memberFiles.record.incarnationId === undefined &&
      findByEndpoint(membership.configuration.members, sender) === undefined
    ) {
      return;
    }
    this.#state.isolationWarningAtNs = Number.POSITIVE_INFINITY;
    this.#dependencies.readiness.clear(MOVED_READINESS_SUBJECT);
    const committedTermId = this.#committedTermId();
    const isAt = (endpoints: string): boolean =>
      memberFromEndpoints({ id: membership.memberId, endpoints }).consensusEndpoint === config.member.consensusEndpoint;
    const isVerified = hasIncarnation || (memberFiles.record.incarnationId ?? NO_INCARNATION) === NO_INCARNATION;
    const { action, configuration: next } = chooseConfiguration(
      { memberId: membership.memberId, configuration: membership.configuration, committedTermId, isAt },
      { senderId: message.memberId, configuration: received, isCommitted: message.isCommitted, isVerified },
    );
    if (action === 'removed' || action === 'moved') {
      this.#scheduleStop(next);
      return;
    }
    const configuration = withNewAddress(next, config.member);
    if (action === 'fork') {
      const details = `leadershipTermId=${committedTermId} changeTermId=${received.changeTermId}`;
      const reason = `its directory was rolled back to a state from before a membership change: ${details}`;
      this.#state.fork = { configuration, repairCause: { kind: 'LOST', reason } };
    } else if (action === 'adopt') {
      this.#owner.adopt(configuration);
    } else {
      membership.store(configuration);
    }
    if (
      !message.isResponse &&
      configurationHashes(received).join() !== configurationHashes(membership.configuration).join()
    ) {
      this.#respond(sender);
    }
  }

  /**
   * Responds with this member's configuration. The response goes to the address that the sender gave, so that removed
   * and moved members get it too.
   */
  #respond(sender: ClusterMember, owner?: MessageOrigin['identity']): void {
    const { configuration } = this.#dependencies.membership;
    const senderId = sender.id;
    if (findByEndpoint(configuration.members, sender)?.id === senderId) {
      this.#links.send(senderId, this.#createMessage(true));
    } else if (this.#owner.isCommitted() || configuration.members.some(({ id }) => id === senderId)) {
      this.#links.sendToUnknownPeer(sender.consensusEndpoint, this.#createMessage(true), owner);
    }
  }

  /**
   * If this member's address has changed, sends the configuration to each address that is in the settings but not in
   * the stored configuration. If all addresses changed at once, only the settings have the new ones.
   */
  #notifyConfiguredMembers(nowNs: number): void {
    const { config, onError, membership, readiness } = this.#dependencies;
    const { members } = membership.configuration;
    if (members.some(({ id, moveCount }) => id === membership.memberId && moveCount > 0)) {
      for (const configured of config.members.filter((each) => findByEndpoint(members, each) === undefined)) {
        this.#links.sendToUnknownPeer(configured.consensusEndpoint, this.#createMessage(false));
      }
      if (nowNs >= this.#state.isolationWarningAtNs && !this.#state.hasLedOrFollowed) {
        this.#state.isolationWarningAtNs = Number.POSITIVE_INFINITY;
        const problem = withFields`this member changed its address and cannot reach any other member: addresses=${membership.others.map(addressOf).join(' ')}`;
        readiness.report(MOVED_READINESS_SUBJECT, 'MOVED_MEMBER_ISOLATED', problem);
        onError(new AeronError('MOVED_MEMBER_ISOLATED', withFields`${problem}. ${FIXES.LIST_NEW_ADDRESSES}`));
      }
    }
  }

  /** The latest term in which this member has a committed entry, or -1. */
  #committedTermId(): number {
    const { counters, memberFiles, recordingLog } = this.#dependencies;
    const position = Math.max(memberFiles.record.commitPosition, counters.commitPosition.get());
    return recordingLog.terms.findLast((term) => term.termBaseLogPosition < position)?.leadershipTermId ?? NULL_VALUE;
  }

  /** Schedules this member's stop, because `configuration` omits it or lists it at another address. */
  #scheduleStop(configuration: MemberConfiguration): void {
    const { members } = configuration;
    const { config, memberFiles, platform, membership } = this.#dependencies;
    const { memberId } = membership;
    const localMemberEntry = members.find(({ id }) => id === memberId);
    const address = localMemberEntry && addressOf(memberFromEndpoints(localMemberEntry));
    let cause: string | Rejection;
    if (memberFiles.record.incarnationId === undefined && config.join.length === 0) {
      // The member knows its id only from its own settings, and the cluster may have given that id to another member.
      // So the member refuses to start, but does not mark itself as removed.
      const listedId = findByEndpoint(members, config.member)?.id ?? 'none';
      cause = reject(
        'NOT_LISTED',
        `address=${addressOf(config.member)} memberId=${memberId} listedMemberId=${listedId}`,
      );
    } else if (address === undefined) {
      cause = `member ${memberId} is stopping because it was removed from the cluster. ${FIXES.JOIN}`;
      markRemoved(platform.files, config.clusterDirectoryName, cause);
    } else if (this.#state.hasLedOrFollowed) {
      cause = `member ${memberId} is stopping because its address differs from the one in the cluster configuration: address=${address}. ${FIXES.OWN_ADDRESS}`;
    } else {
      cause = reject('MOVED', `memberId=${memberId} address=${address} ownAddress=${addressOf(config.member)}`);
    }
    const reason = typeof cause === 'string' ? cause : startRejectionError(cause, config.clusterDirectoryName).message;
    const atNs = platform.clock.nanoTime() + STOP_DELAY_NS;
    this.#state.pendingStop = { reason, configuration, isExpected: reason === cause, atNs };
  }

  #createMessage(isResponse: boolean): ConfigurationMessage {
    const fields = configurationMessage(this.#dependencies.membership, this.#owner.isCommitted(), isResponse);
    return { ...fields, type: 'MemberConfiguration' };
  }
}
