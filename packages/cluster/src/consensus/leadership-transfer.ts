// SPDX-License-Identifier: Apache-2.0
/**
 * Leadership transfer, a planned change of leader:
 *
 *     stop appending ─▶ the log is committed, and a follower has all of it ─▶ LeadershipTransfer ─▶ it campaigns
 *
 * These rules only decide who campaigns when. Votes are granted as usual, so a lost or late message costs time but
 * never an entry.
 *
 * A membership change ends a term in the same way. The leader stores the new configuration, and is its own transferee.
 * The next election already counts the new voters. See docs/internals/consensus.md#membership-changes.
 */

import { assert, type MessageText, withFields } from '@aeron/core/internal';
import { supersedes, votersOf } from './configuration.ts';
import { DISK_OK, type MemberDisk } from './disk-levels.ts';
import type { ChangeMembers, ConfigurationReceived, TransferLeadership } from './inputs.ts';
import type { Member } from './member.ts';
import { type LeadershipTransfer, NULL_VALUE } from './messages.ts';
import type { FollowerProgress } from './roles.ts';
import { startElection } from './start-election.ts';
import type { Handlers } from './state-rules.ts';

/** Election messages are resent this often during a transfer, because members drop them while closing their logs. */
const TRANSFER_RESEND_INTERVAL_MS = 5;
/**
 * A follower counts as active only if it missed at most this many heartbeats. An up-to-date position alone does not
 * prove that the follower is alive.
 */
export const MISSED_HEARTBEATS_MAX = 3;

/** These rules apply in every election state. */
export const leadershipTransferRules: Handlers = {
  transferLeadership,
  changeMembers,
  configurationReceived,
  LeadershipTransfer: (member, message) => {
    onLeadershipTransfer(member, message);
    leaveFinishedTerm(member);
  },
  // Also check whenever the log advances, because an idle follower's ticks can be 100 ms apart.
  logProgress: leaveFinishedTerm,
  tick: (member) => {
    advancePendingTransfer(member);
    leaveFinishedTerm(member);
  },
};

/** The target of the current leadership transfer, or -1. It may campaign immediately, while all other members wait. */
export function transfereeId({ backoff, nowMs, announcedTransfer }: Member): number {
  return announcedTransfer !== undefined && nowMs < announcedTransfer.deadlineMs + backoff.diskWaitMs
    ? announcedTransfer.message.transfereeMemberId
    : NULL_VALUE;
}

/**
 * Whether the member must wait for the transferee before it campaigns. The former leader waits one leader timeout
 * longer than the other members, so that it does not win again. It must wait that long because the others may spend one
 * leader timeout waiting for an unreachable member before they campaign.
 */
export function defersToTransferee(member: Member): boolean {
  const { backoff, detector, memberId, nowMs, announcedTransfer } = member;
  if (
    announcedTransfer?.message.leaderMemberId === memberId &&
    announcedTransfer.message.transfereeMemberId !== memberId
  ) {
    return nowMs < announcedTransfer.deadlineMs + backoff.diskWaitMs + detector.timeoutMs;
  }
  const id = transfereeId(member);
  return id !== NULL_VALUE && id !== memberId;
}

/** The interval at which a member resends its messages in an election. */
export function statusIntervalMs(member: Member): number {
  const { electionStatusIntervalMs } = member.settings;
  return transfereeId(member) === NULL_VALUE
    ? electionStatusIntervalMs
    : Math.min(electionStatusIntervalMs, TRANSFER_RESEND_INTERVAL_MS);
}

/** If this member has just transferred leadership, sends LeadershipTransfer to all members. */
export function announceTransfer(member: Member): void {
  const message = member.announcedTransfer?.message;
  if (message?.leaderMemberId === member.memberId && transfereeId(member) !== NULL_VALUE) {
    member.sendToAll(message);
  }
}

/**
 * Transfers leadership to a non-degraded follower, if possible.
 * @param transfereeId a specific target, which is accepted even if it is degraded; -1 for any follower.
 */
export function transferToHealthyFollower(
  member: Member,
  logPosition: number,
  transferReason: MessageText,
  transfereeId: number,
): void {
  const request = { type: 'transferLeadership', transfereeId, logPosition } as const;
  const isAcceptableTarget = ({ isDegraded, memberId }: FollowerProgress): boolean =>
    !isDegraded || memberId === transfereeId;
  if (
    transferRejectionReason(member, request) === undefined &&
    transferCandidates(member, request).some(isAcceptableTarget)
  ) {
    transferLeadership(member, request, transferReason);
  }
}

/** How long a transfer waits for the whole log to be committed. This includes the time for two disk syncs. */
export function transferTimeoutMs({ asLeader, settings }: Member): number {
  return settings.electionTimeoutMs + 2 * asLeader.diskLatency.leaderLatencyMs;
}

function transferLeadership(member: Member, request: TransferLeadership, transferReason?: MessageText): void {
  const reason = transferRejectionReason(member, request);
  if (reason === undefined) {
    member.asLeader.pendingTransfer ??= {
      ...request,
      transferReason,
      deadlineMs: member.nowMs + transferTimeoutMs(member),
    };
  } else {
    member.effects.push({ type: 'leadershipTransferFailed', reason });
  }
}

function changeMembers(member: Member, { configuration, leadershipTermId, logPosition }: ChangeMembers): void {
  const { memberId: transfereeId, module, voters } = member;
  const canChange = member.mayChangeMembers && member.asLeader.pendingTransfer === undefined && module.isReading;
  if (!canChange || leadershipTermId !== member.leadershipTermId) {
    member.effects.push({ type: 'leadershipTransferFailed', reason: 'the member is busy or is not the leader' });
    return;
  }
  const { ids, includesSelf } = votersOf(configuration, transfereeId);
  const changedIds = [...ids, ...voters.ids].filter((id) => ids.includes(id) !== voters.ids.includes(id));
  assert(
    includesSelf && changedIds.length <= 1,
    `a membership change must keep the next leader as a voter, and add or remove at most one other voter: voterIds=${ids}`,
  );
  member.asLeader.pendingTransfer = {
    type: 'transferLeadership',
    transfereeId,
    logPosition,
    transferReason: undefined,
    deadlineMs: member.nowMs + transferTimeoutMs(member),
    configuration: { ...configuration, termId: leadershipTermId, changeTermId: leadershipTermId },
  };
}

/**
 * Adopts a newer configuration from another member. The member then restarts the election, because votes and
 * acknowledgements count only in the configuration in which they were given.
 */
function configurationReceived(member: Member, { configuration }: ConfigurationReceived): void {
  if (!supersedes(configuration, member.configuration)) {
    return;
  }
  const { announcedTransfer, electionState, role } = member;
  const reason = `the membership changed in term ${configuration.changeTermId}`;
  member.storeConfiguration(configuration);
  if (role.name === 'ELECTOR') {
    if (electionState !== 'INIT' && electionState !== 'CANVASS') {
      member.enter('CANVASS', reason);
    }
    return;
  }
  // If the leader announced this change, the follower reads the term to its end before it starts an election. The
  // leader keeps sending the log, because it never removes itself from the cluster.
  const { leadershipTermId } = announcedTransfer?.message ?? {};
  const wasAnnouncedByLeader =
    role.name === 'FOLLOWER' &&
    leadershipTermId === role.leader.leadershipTermId &&
    leadershipTermId === configuration.changeTermId;
  if (!wasAnnouncedByLeader) {
    startElection(member, reason);
  }
}

/** The followers that read the live log, are near its end, and are in recent contact. */
export function inSyncFollowers(member: Member): FollowerProgress[] {
  const { asLeader, log, settings } = member;
  return asLeader.followers.filter(
    (follower) =>
      isActive(member, follower) &&
      !follower.isCatchingUp &&
      follower.ackedPosition >= log.commitPosition - settings.liveLogWindow,
  );
}

export function followerDiskLevels(member: Member): MemberDisk[] {
  const inSync = inSyncFollowers(member);
  return member.asLeader.voters
    .filter((follower) => inSync.includes(follower) || (follower.diskLevel !== DISK_OK && isActive(member, follower)))
    .map(({ memberId, diskLevel }) => ({ memberId, level: diskLevel }));
}

function isActive({ nowMs, peers, settings }: Member, { hasJoined, memberId }: FollowerProgress): boolean {
  const lastContactAgeMs = nowMs - peers.get(memberId).lastContactMs;
  return hasJoined && lastContactAgeMs <= MISSED_HEARTBEATS_MAX * settings.leaderHeartbeatIntervalMs;
}

function transferRejectionReason(member: Member, request: TransferLeadership): MessageText | undefined {
  if (member.role.name !== 'LEADER' || member.electionState !== 'CLOSED') {
    return 'this member is not the leader';
  }
  if (member.settings.appointedLeaderId !== NULL_VALUE) {
    return 'this member is the appointed leader (aeron.cluster.appointed.leader.id)';
  }
  if (!member.module.isReading) {
    return withFields`the member is busy: state=${member.module.state}`;
  }
  if (transferCandidates(member, request).length > 0) {
    return undefined;
  }
  return request.transfereeId === NULL_VALUE
    ? 'there is no active follower'
    : withFields`the transfer target is not an active follower: memberId=${request.transfereeId}`;
}

/** The transfer targets, by preference: healthy non-Java voters, healthy Java voters, then degraded voters. */
function transferCandidates(member: Member, { transfereeId }: TransferLeadership): FollowerProgress[] {
  const { asLeader, peers } = member;
  const active = asLeader.voters.filter(
    (follower) => isActive(member, follower) && (transfereeId === NULL_VALUE || transfereeId === follower.memberId),
  );
  const healthy = active.filter(({ isDegraded }) => !isDegraded);
  const nonJava = healthy.filter(({ memberId }) => !peers.get(memberId).isJava);
  return [nonJava, healthy].find(({ length }) => length > 0) ?? active;
}

function advancePendingTransfer(member: Member): void {
  const { leadershipTermId, memberId: leaderMemberId, peers, role } = member;
  if (role.name !== 'LEADER' || role.pendingTransfer === undefined) {
    return;
  }
  const { pendingTransfer } = role;
  const { configuration, logPosition, transferReason } = pendingTransfer;
  const [transferee] = transferCandidates(member, pendingTransfer)
    .filter(({ ackedPosition }) => ackedPosition >= logPosition)
    .sort((left, right) => peers.get(right.memberId).lastContactMs - peers.get(left.memberId).lastContactMs);
  const transfereeMemberId = configuration === undefined ? transferee?.memberId : leaderMemberId;
  if (transfereeMemberId !== undefined && member.log.commitPosition >= logPosition) {
    onLeadershipTransfer(member, {
      type: 'LeadershipTransfer',
      leadershipTermId,
      logPosition,
      leaderMemberId,
      transfereeMemberId,
    });
    announceTransfer(member);
    if (configuration !== undefined) {
      member.storeConfiguration(configuration);
      startElection(member, 'is changing the membership');
      return;
    }
    if (transferReason !== undefined) {
      member.backoff.onFailureAsLeader(member.nowMs); // so that the next leader does not transfer leadership back
    }
    const cause = transferReason === undefined ? '' : withFields`, because ${transferReason}`;
    startElection(member, withFields`transferring leadership to member ${transfereeMemberId}${cause}`);
  } else if (member.nowMs >= pendingTransfer.deadlineMs) {
    role.pendingTransfer = undefined;
    member.effects.push({
      type: 'leadershipTransferFailed',
      reason: withFields`no follower caught up in time to take over leadership: logPosition=${logPosition}`,
    });
  }
}

function onLeadershipTransfer(member: Member, message: LeadershipTransfer): void {
  const { leadershipTermId } = message;
  if (
    leadershipTermId === member.leadershipTermId &&
    leadershipTermId !== member.announcedTransfer?.message.leadershipTermId
  ) {
    member.backoff.resetFailures(); // the log stream will close because of the transfer, not a failure
    if (message.transfereeMemberId === member.memberId) {
      member.backoff.onTransferReceived(member.nowMs);
    }
    member.announcedTransfer = {
      message: { ...message },
      deadlineMs: member.nowMs + member.settings.electionTimeoutMs,
    };
  }
}

/** Whether a follower is still reading the live log of a term whose end was announced. */
export function isFinishingTerm(member: Member): boolean {
  const { announcedTransfer, electionState, leadershipTermId } = member;
  const isAnnounced = announcedTransfer?.message.leadershipTermId === leadershipTermId;
  return isAnnounced && electionState === 'CLOSED' && transfereeId(member) !== NULL_VALUE;
}

/**
 * After a transfer, starts the election once the follower has read the term's last entry, to avoid an archive replay.
 */
function leaveFinishedTerm(member: Member): void {
  const message = member.announcedTransfer?.message;
  if (
    message !== undefined &&
    member.role.name === 'FOLLOWER' &&
    message.leadershipTermId === member.role.leader.leadershipTermId &&
    member.log.commitPosition >= message.logPosition
  ) {
    const { leaderMemberId, transfereeMemberId: id } = message;
    const action = id === leaderMemberId ? 'is changing the membership' : `is transferring leadership to member ${id}`;
    startElection(member, `member ${leaderMemberId} ${action}`);
  }
}
