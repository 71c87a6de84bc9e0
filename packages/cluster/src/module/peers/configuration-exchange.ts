// SPDX-License-Identifier: Apache-2.0
/**
 * Brings all members to the newest configuration, and tells a removed member that it must end. See ADR 204.
 *
 * A member sends its configuration when that changes, to a member whose trailer shows another one, and repeatedly to
 * those that it has lost touch with. The receiver answers if it knows more.
 */
import { AeronError, AgentTerminationError } from '@aeron/core/internal';
import { addressOf, type ClusterMember, memberWith } from '../../config/cluster-members.ts';
import { type MemberConfiguration, memberLike, withMove } from '../../consensus/addresses.ts';
import { chooseConfiguration } from '../../consensus/choose-configuration.ts';
import { NULL_VALUE } from '../../consensus/messages.ts';
import type { RepairCause } from '../../consensus/plan-recovery.ts';
import { NO_HISTORY } from '../../consensus/plan-rejoin.ts';
import { awaitsHistory } from '../../consensus/plan-start.ts';
import { REMEDIES, type Refusal, refusalError, refuse } from '../../consensus/refusals.ts';
import { noteRemoval } from '../../files/removal-note.ts';
import { configurationMessage, configurationOf, senderOf } from '../../protocol/configuration-message.ts';
import { restartRequest } from '../../protocol/restart-request.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';
import type { ConfigurationMessage, Origin } from './member-inbox.ts';
import type { MemberLinks } from './member-links.ts';
import { versionOf } from './peer-gate.ts';

const REPEAT_INTERVAL_NS = 250_000_000;
/** The messages that show another configuration come in bursts. */
const MIN_INTERVAL_NS = 20_000_000;
/** A member that must end first answers the tool that may have asked for that. */
const END_DELAY_NS = 200_000_000;
/** A member that has moved says after this time that it has found nobody. */
const NOTICE_DELAY_NS = 5e9;

/** The consensus rules, once they run. */
export interface ConfigurationOwner {
  /** Stores a configuration that replaces the present one. */
  adopt(configuration: MemberConfiguration): void;
  isCommitted(): boolean;
  /** The members that may not know where to find this one. */
  lostIds(): readonly number[];
}

interface Ending {
  readonly reason: string;
  readonly configuration: MemberConfiguration;
  /** An end that the operator has asked for is no failure. A refusal to start is one. */
  readonly isExpected: boolean;
  readonly atNs: number;
}

export class ConfigurationExchange {
  owner: ConfigurationOwner;
  /** Set when the cluster has removed this member, or has moved it to another address. */
  ending: Ending | undefined;
  readonly #dependencies: ModuleDependencies;
  readonly #links: MemberLinks;
  readonly #sentAtNs = new Map<number, number>();
  #repeatAtNs: number;
  /** Whether the member has been in a term since its start. */
  #hasServed = false;
  /** Infinity once it has heard another member. */
  #noticeAtNs: number;
  /** Set when the log of this member has turned out to be another one than that of the cluster. */
  #fork: { readonly configuration: MemberConfiguration; readonly repairCause: RepairCause } | undefined;

  constructor(dependencies: ModuleDependencies, links: MemberLinks) {
    const { platform, roster } = dependencies;
    this.#dependencies = dependencies;
    this.#links = links;
    this.#repeatAtNs = platform.clock.nanoTime() + REPEAT_INTERVAL_NS;
    this.#noticeAtNs = platform.clock.nanoTime() + NOTICE_DELAY_NS;
    this.owner = {
      adopt: (configuration) => roster.store(configuration),
      isCommitted: () => false,
      lostIds: () => roster.others.map(({ id }) => id),
    };
    roster.onChange(() => {
      for (const { id } of roster.others) {
        links.send(id, this.#message(false));
      }
    });
  }

  /** Call it every few milliseconds. @throws AgentTerminationError if the member must end or restart. */
  poll(nowNs: number): void {
    if (this.#fork !== undefined) {
      this.#dependencies.memberFiles.change(this.#fork);
      throw restartRequest(this.#fork.repairCause.reason);
    }
    if (this.ending !== undefined && nowNs >= this.ending.atNs) {
      const { isExpected, reason } = this.ending;
      if (isExpected) {
        this.#dependencies.notice(reason);
      }
      throw new AgentTerminationError(reason, { isExpected });
    }
    this.#hasServed ||= this.owner.isCommitted();
    if (nowNs >= this.#repeatAtNs) {
      this.#repeatAtNs = nowNs + REPEAT_INTERVAL_NS;
      const ids = this.owner.lostIds();
      for (const id of ids) {
        this.sendTo(id);
      }
      if (ids.length > 0 && !this.owner.isCommitted()) {
        this.#callNamedMembers(nowNs);
      }
    }
  }

  /** @param joinId of the request that this answers. */
  sendTo(memberId: number, joinId = NULL_VALUE): void {
    const nowNs = this.#dependencies.platform.clock.nanoTime();
    const isMember = this.#dependencies.roster.members.some(({ id }) => id === memberId);
    if (isMember && nowNs >= (this.#sentAtNs.get(memberId) ?? Number.NEGATIVE_INFINITY) + MIN_INTERVAL_NS) {
      this.#sentAtNs.set(memberId, nowNs);
      this.#links.send(memberId, { ...this.#message(false), joinId });
    }
  }

  /** @throws AeronError INVALID_MESSAGE. */
  onMessage(message: ConfigurationMessage, { hasHistory, identity }: Origin): void {
    const { config, memberFiles, roster } = this.#dependencies;
    const heard = configurationOf(message);
    // A command has named the members with which this one begins a history.
    if (awaitsHistory(memberFiles.record) || this.ending !== undefined || this.#fork !== undefined) {
      return;
    }
    // A replica is told the members, and tells nothing. It may name any address, so an unknown one gets the answer only
    // with its key.
    if (identity.startsWith('replica:')) {
      if (!message.isAnswer && versionOf(heard).join() !== versionOf(roster.configuration).join()) {
        this.#answer(senderOf(message), identity);
      }
      return;
    }
    // Without a history id, only the address of the sender tells its own cluster from another one that lists this
    // member.
    const sender = senderOf(message);
    if (memberFiles.record.historyId === undefined && memberLike(roster.configuration.members, sender) === undefined) {
      return;
    }
    this.#noticeAtNs = Number.POSITIVE_INFINITY;
    const committedTermId = this.#committedTermId();
    const isAt = (endpoints: string): boolean =>
      memberWith({ id: roster.memberId, endpoints }).consensusEndpoint === config.member.consensusEndpoint;
    const isProven = hasHistory || (memberFiles.record.historyId ?? NO_HISTORY) === NO_HISTORY;
    const { action, configuration: next } = chooseConfiguration(
      { memberId: roster.memberId, configuration: roster.configuration, committedTermId, isAt },
      { senderId: message.memberId, configuration: heard, isCommitted: message.isCommitted, isProven },
    );
    if (action === 'removed' || action === 'moved') {
      this.#end(next);
      return;
    }
    const configuration = withMove(next, config.member);
    if (action === 'fork') {
      const details = `leadershipTermId=${committedTermId} changeTermId=${heard.changeTermId}`;
      const reason = `its directory has gone back to before a change of the members: ${details}`;
      this.#fork = { configuration, repairCause: { kind: 'LOST', reason } };
    } else if (action === 'adopt') {
      this.owner.adopt(configuration);
    } else {
      roster.store(configuration);
    }
    if (!message.isAnswer && versionOf(heard).join() !== versionOf(roster.configuration).join()) {
      this.#answer(sender);
    }
  }

  /** The answer goes to the address that the sender names, because a removed or moved member must get it too. */
  #answer(sender: ClusterMember, owner?: Origin['identity']): void {
    const { configuration } = this.#dependencies.roster;
    const senderId = sender.id;
    if (memberLike(configuration.members, sender)?.id === senderId) {
      this.#links.send(senderId, this.#message(true));
    } else if (this.owner.isCommitted() || configuration.members.some(({ id }) => id === senderId)) {
      this.#links.sendToStranger(sender.consensusEndpoint, this.#message(true), owner);
    }
  }

  /** If all members have moved at once, only their settings say where the others are. */
  #callNamedMembers(nowNs: number): void {
    const { config, onError, roster } = this.#dependencies;
    const { members } = roster.configuration;
    if (members.some(({ id, moveCount }) => id === roster.memberId && moveCount > 0)) {
      for (const named of config.members.filter((each) => memberLike(members, each) === undefined)) {
        this.#links.sendToStranger(named.consensusEndpoint, this.#message(false));
      }
      if (nowNs >= this.#noticeAtNs && !this.#hasServed) {
        this.#noticeAtNs = Number.POSITIVE_INFINITY;
        const problem = `this member has moved, and reaches no other: addresses=${roster.others.map(addressOf).join(' ')}`;
        onError(new AeronError('CLUSTER', `${problem}. ${REMEDIES.NAME_PEERS}`, { category: 'WARN' }));
      }
    }
  }

  /** The latest term of which this member has committed an entry, or -1. */
  #committedTermId(): number {
    const { counters, memberFiles, recordingLog } = this.#dependencies;
    const position = Math.max(memberFiles.record.commitPosition, counters.commitPosition.get());
    return recordingLog.terms.findLast((term) => term.termBaseLogPosition < position)?.leadershipTermId ?? NULL_VALUE;
  }

  /** @param configuration lacks this member, or has it at another address. */
  #end(configuration: MemberConfiguration): void {
    const { members } = configuration;
    const { config, memberFiles, platform, roster } = this.#dependencies;
    const { memberId } = roster;
    const own = members.find(({ id }) => id === memberId);
    const address = own && addressOf(memberWith(own));
    let cause: string | Refusal;
    if (memberFiles.record.historyId === undefined && config.join.length === 0) {
      // Its id is only a guess of its settings, so what the cluster says about that id does not concern it.
      const listedId = memberLike(members, config.member)?.id ?? 'none';
      cause = refuse(
        'NOT_LISTED',
        `address=${addressOf(config.member)} memberId=${memberId} listedMemberId=${listedId}`,
      );
    } else if (address === undefined) {
      cause = `member ${memberId} ends, because it was removed from the cluster. ${REMEDIES.JOIN}`;
      noteRemoval(platform.files, config.clusterDirectoryName, cause);
    } else if (this.#hasServed) {
      cause = `member ${memberId} ends, because it has another address in the cluster: address=${address}. ${REMEDIES.OWN_ADDRESS}`;
    } else {
      cause = refuse('MOVED', `memberId=${memberId} address=${address}`);
    }
    const reason = typeof cause === 'string' ? cause : refusalError(cause, config.clusterDirectoryName).message;
    const atNs = platform.clock.nanoTime() + END_DELAY_NS;
    this.ending = { reason, configuration, isExpected: reason === cause, atNs };
  }

  #message(isAnswer: boolean): ConfigurationMessage {
    const fields = configurationMessage(this.#dependencies.roster, this.owner.isCommitted(), isAnswer);
    return { ...fields, type: 'MemberConfiguration' };
  }
}
