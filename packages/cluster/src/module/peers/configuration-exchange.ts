// SPDX-License-Identifier: Apache-2.0
/**
 * Brings all members to the newest configuration, and tells a removed member that it must end. See ADR 204.
 *
 * A member sends its configuration when that changes, to a member whose trailer shows another one, and repeatedly to those
 * that it has lost touch with. The receiver answers if it knows more.
 */
import type { MemberConfigurationFields } from '@aeron/codecs/cluster';
import { AeronError, AgentTerminationError, toError } from '@aeron/core/internal';
import { addressOf, type ClusterMember, memberWith } from '../../config/cluster-members.ts';
import { MEMBER_ROLES, replaces } from '../../consensus/configuration.ts';
import { NULL_VALUE } from '../../consensus/messages.ts';
import type { RepairCause } from '../../consensus/plan-recovery.ts';
import { NO_HISTORY } from '../../consensus/plan-rejoin.ts';
import {
  type MemberConfiguration,
  memberLike,
  noteRemoval,
  withMove,
  withMovesOf,
} from '../../files/member-configuration.ts';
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

/** The consensus rules, once they run. */
export interface ConfigurationOwner {
  /** Stores a configuration that replaces the present one. */
  adopt(configuration: MemberConfiguration): void;
  isCommitted(): boolean;
  /** The members that may not know where to find this one. */
  lostIds(): readonly number[];
}

export class ConfigurationExchange {
  owner: ConfigurationOwner;
  /** Set when the cluster has removed this member, or has moved it to another address. */
  ending: { readonly reason: string; readonly configuration: MemberConfiguration; readonly atNs: number } | undefined;
  readonly #dependencies: ModuleDependencies;
  readonly #links: MemberLinks;
  readonly #sentAtNs = new Map<number, number>();
  #repeatAtNs: number;
  /** Set when the log of this member has turned out to be another one than that of the cluster. */
  #fork: { readonly configuration: MemberConfiguration; readonly repairCause: RepairCause } | undefined;

  constructor(dependencies: ModuleDependencies, links: MemberLinks) {
    const { platform, roster } = dependencies;
    this.#dependencies = dependencies;
    this.#links = links;
    this.#repeatAtNs = platform.clock.nanoTime() + REPEAT_INTERVAL_NS;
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
      this.#dependencies.notice(this.ending.reason);
      throw new AgentTerminationError(this.ending.reason, { isExpected: true });
    }
    if (nowNs >= this.#repeatAtNs) {
      this.#repeatAtNs = nowNs + REPEAT_INTERVAL_NS;
      const ids = this.owner.lostIds();
      for (const id of ids) {
        this.sendTo(id);
      }
      if (ids.length > 0 && !this.owner.isCommitted()) {
        this.#callNamedMembers();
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
    const { config, memberFiles, platform, roster } = this.#dependencies;
    const heard = configurationOf(message);
    // A restored member begins a cluster of its own.
    if (memberFiles.record.isRestored === true || this.ending !== undefined) {
      return;
    }
    // A replica is told the members, and tells nothing. It may name any address, so an unknown one gets the answer only with its key.
    if (identity.startsWith('replica:')) {
      if (!message.isAnswer && versionOf(heard).join() !== versionOf(roster.configuration).join()) {
        this.#answer(senderOf(message), identity);
      }
      return;
    }
    // Without a history id, only the address of the sender tells its own cluster from another one that lists this member.
    const sender = senderOf(message);
    if (memberFiles.record.historyId === undefined && memberLike(roster.configuration.members, sender) === undefined) {
      return;
    }
    // A sender without a history id may have its configuration from another cluster, so it speaks only for itself.
    const isProven = hasHistory || (memberFiles.record.historyId ?? NO_HISTORY) === NO_HISTORY;
    const isSameChange = heard.changeTermId === roster.configuration.changeTermId;
    const members = heard.members.filter(({ id }) => isProven || (isSameChange && id === message.memberId));
    // A commit makes the members of its term final. Only a disk that has gone back can contradict that. Its member may
    // have led alone, so the terms prove nothing then, and the later change counts.
    const termId = this.#committedTermId();
    const { changeTermId } = roster.configuration;
    const isSettled = changeTermId < termId && heard.changeTermId < termId;
    const isNewer =
      isProven &&
      (isSettled ? message.isCommitted && heard.changeTermId > changeTermId : replaces(heard, roster.configuration));
    const next = isNewer
      ? withMovesOf(heard, roster.configuration)
      : withMovesOf(roster.configuration, { ...heard, members });
    const own = next.members.find(({ id }) => id === roster.memberId);
    if (own === undefined) {
      // Until then, the next leader may undo the removal.
      if (message.isCommitted) {
        const fact = roster.memberId < heard.nextMemberId ? 'was removed from' : 'is not in';
        const advice = 'To add it, start it with empty directories and aeron.cluster.join';
        noteRemoval(platform.files, config.clusterDirectoryName, this.#end(next, `${fact} the cluster. ${advice}`));
      }
    } else if (memberLike([own], config.member) === undefined) {
      const address = addressOf(memberWith(own));
      this.#end(next, `has another address in the cluster: address=${address}. Start it there, or run move-member`);
    } else {
      const configuration = withMove(next, config.member);
      if (isNewer && isSettled) {
        const facts = `leadershipTermId=${termId} changeTermId=${heard.changeTermId}`;
        const reason = `its directory has gone back, and it has committed entries with members that had changed by then: ${facts}`;
        this.#fork = { configuration, repairCause: { kind: 'LOST', reason } };
      } else if (isNewer) {
        this.owner.adopt(configuration);
      } else {
        roster.store(configuration);
      }
      if (!message.isAnswer && versionOf(heard).join() !== versionOf(roster.configuration).join()) {
        this.#answer(sender);
      }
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
  #callNamedMembers(): void {
    const { config, roster } = this.#dependencies;
    const { members } = roster.configuration;
    if (members.some(({ id, moveCount }) => id === roster.memberId && moveCount > 0)) {
      for (const named of config.members.filter((each) => memberLike(members, each) === undefined)) {
        this.#links.sendToStranger(named.consensusEndpoint, this.#message(false));
      }
    }
  }

  /** The latest term of which this member has committed an entry, or -1. */
  #committedTermId(): number {
    const { counters, memberFiles, recordingLog } = this.#dependencies;
    const position = Math.max(memberFiles.record.commitPosition, counters.commitPosition.get());
    return recordingLog.terms.findLast((term) => term.termBaseLogPosition < position)?.leadershipTermId ?? NULL_VALUE;
  }

  /** @returns the reason. */
  #end(configuration: MemberConfiguration, text: string): string {
    const { platform, roster } = this.#dependencies;
    const reason = `member ${roster.memberId} ends, because it ${text}`;
    this.ending = { reason, configuration, atNs: platform.clock.nanoTime() + END_DELAY_NS };
    return reason;
  }

  #message(isAnswer: boolean): ConfigurationMessage {
    const { configuration, memberId } = this.#dependencies.roster;
    const members = configuration.members.map((member) => ({ ...member, role: MEMBER_ROLES.indexOf(member.role) }));
    const isCommitted = this.owner.isCommitted();
    return {
      ...configuration,
      type: 'MemberConfiguration',
      memberId,
      isCommitted,
      isAnswer,
      joinId: NULL_VALUE,
      members,
    };
  }
}

/** @param message has passed `configurationOf`. */
export function senderOf({ memberId, members }: MemberConfigurationFields): ClusterMember {
  return memberWith(members.find(({ id }) => id === memberId) as (typeof members)[number]);
}

/** @throws AeronError INVALID_MESSAGE. */
export function configurationOf(message: MemberConfigurationFields): MemberConfiguration {
  const { changeTermId, memberId, nextMemberId, termId } = message;
  const invalid = (problem: string): Error =>
    new AeronError('INVALID_MESSAGE', `invalid configuration from member ${memberId}: ${problem}`);
  if (!Number.isSafeInteger(termId + 1) || changeTermId < NULL_VALUE || changeTermId > termId) {
    throw invalid(`termId=${termId} changeTermId=${changeTermId}`);
  }
  const members = message.members.map(({ endpoints, id, moveCount, role: code }, index) => {
    const role = MEMBER_ROLES[code];
    if (role === undefined || moveCount < 0 || id >= nextMemberId || id <= (message.members[index - 1]?.id ?? -1)) {
      throw invalid(`id=${id} role=${code} moveCount=${moveCount} nextMemberId=${nextMemberId}`);
    }
    try {
      memberWith({ id, endpoints });
    } catch (error) {
      throw invalid(toError(error).message);
    }
    return { id, role, endpoints, moveCount };
  });
  if (!members.some(({ id }) => id === memberId) || !members.some(({ role }) => role === 'voter')) {
    throw invalid('it lacks its sender, or has no voter');
  }
  return { termId, changeTermId, nextMemberId, members };
}
