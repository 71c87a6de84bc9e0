// SPDX-License-Identifier: Apache-2.0
/**
 * A leader that can't make progress is replaced, if the others can work without it. See
 * docs/internals/consensus.md#leadership-transfer.
 *
 *     low disk space                                  ─▶ leadership transfer to a follower that has space
 *     its disk is much slower than the others'        ─▶ leadership transfer
 *     clients reach only the others                   ─▶ leadership transfer
 *     no commit: stalled disk, log does not arrive    ─▶ it steps down, and campaigns last in the election
 *     its snapshot stalls, the others' are done       ─▶ the same
 */
import { type MessageText, withFields } from '@aeron/core/internal';
import { DISK_OK } from './disk-levels.ts';
import type { LocalStatus } from './inputs.ts';
import { transferTimeoutMs, transferToHealthyFollower } from './leadership-transfer.ts';
import type { Member } from './member.ts';
import { NULL_VALUE } from './messages.ts';
import { compareLogs, quorumPosition } from './quorum.ts';
import type { FollowerProgress } from './roles.ts';
import { failElection } from './start-election.ts';

/** The leader transfers leadership after clients have reached only followers for this many leader timeouts. */
const CLIENT_ISOLATION_TIMEOUTS = 2;

export function checkLeaderHealth(member: Member, { hasClientContact, publishedPosition }: LocalStatus): void {
  const { asLeader: leader, log, module, nowMs, settings } = member;
  if (publishedPosition <= log.commitPosition && !isLeaderSnapshotLagging(member)) {
    member.onProgress();
  }
  // Only an ACTIVE leader reads ingress, so in other states the lack of client messages is no sign of isolation.
  if (hasClientContact || module.state !== 'ACTIVE') {
    leader.clientIsolation.reset();
  }
  const transferReason = findTransferReason(member);
  if (transferReason === undefined) {
    leader.transferAtMs = undefined;
  } else if (leader.transferAtMs === undefined) {
    // Delay the transfer: disks often fill up together, and the followers need time to report their disk space.
    leader.transferAtMs = nowMs + settings.electionTimeoutMs;
  } else if (nowMs >= leader.transferAtMs) {
    leader.transferAtMs = nowMs + 2 * transferTimeoutMs(member);
    // If clients have reached only followers for a whole heartbeat timeout, even a degraded follower may take over.
    const { durationMs, followerId } = leader.clientIsolation;
    const transfereeId = durationMs >= settings.leaderHeartbeatTimeoutMs ? followerId : NULL_VALUE;
    transferToHealthyFollower(member, publishedPosition, transferReason, transfereeId);
  }
  stepDownIfStalled(member);
}

/** Returns the reason why another member would be a better leader, or undefined if there is none. */
function findTransferReason({ asLeader, backoff, detector, diskLevel, nowMs, peers }: Member): MessageText | undefined {
  if (diskLevel !== DISK_OK) {
    return 'its disk is nearly full';
  }
  // Don't compare disks with Java members, which by default don't sync and would always seem faster.
  if (asLeader.diskLatency.isLeaderSlower && !peers.hasJava && !backoff.isLeaderOfLastResort(nowMs)) {
    return withFields`its disk is much slower than the other members' disks: recordMs=${Math.round(asLeader.diskLatency.leaderLatencyMs)}`;
  }
  const isIsolatedFromClients = asLeader.clientIsolation.durationMs >= CLIENT_ISOLATION_TIMEOUTS * detector.timeoutMs;
  return isIsolatedFromClients ? 'clients can reach only the other members, not the leader' : undefined;
}

/** Compares the leader's disk latency with that of the followers. Call it when any member's recorded position grows. */
export function compareDiskLatency({ asLeader: { diskLatency, voters }, log, nowMs }: Member): void {
  if (diskLatency.isRunning) {
    const followerOnlyPositions = [NULL_VALUE, ...voters.map(({ ackedPosition }) => ackedPosition)];
    diskLatency.onRecorded(nowMs, log.appendPosition, quorumPosition(followerOnlyPositions));
  }
}

/** Detects a stall in the leader's log replay. Replaying counts as progress, unless it is stuck in a snapshot. */
export function checkReplayStall(member: Member): void {
  if (!isLeaderSnapshotLagging(member)) {
    member.onProgress();
  }
  stepDownIfStalled(member);
}

export function stepDownIfStalled(member: Member): void {
  if (
    member.stalledMs >= member.settings.leaderHeartbeatTimeoutMs + member.termStartGraceMs &&
    hasQuorumWithoutSelf(member)
  ) {
    failElection(member, stallReason(member));
  }
}

/**
 * Records a follower's position. While the quorum waits for this follower, and the follower is advancing or reports
 * that it is busy, the leader does not count as stalled.
 */
export function onFollowerPosition(
  member: Member,
  follower: FollowerProgress,
  position: number,
  isBusy: boolean,
): void {
  const isBlockingCommit =
    follower.isVoter && follower.ackedPosition <= member.log.quorumPosition && !isWaitingForLocalArchive(member);
  if (isBlockingCommit && (isBusy || position !== follower.reportedPosition) && !isLeaderSnapshotLagging(member)) {
    member.onProgress();
  }
  follower.reportedPosition = position;
  follower.isBusy = isBusy;
}

/** Whether a degraded member should delay its campaign, for a limited time, so that another member can win. */
export function shouldDelayCampaign(member: Member): boolean {
  const { asElector, detector, log, nowMs, peers, settings } = member;
  if (!member.isDegraded || settings.appointedLeaderId !== NULL_VALUE) {
    return false;
  }
  const hasOtherEligibleCandidate = peers.voters.some(
    (peer) => peer.log !== undefined && compareLogs(peer.log, log.end) >= 0,
  );
  const maxWaitMs = 2 * (detector.timeoutMs + settings.electionTimeoutMs);
  return nowMs - asElector.sinceMs < maxWaitMs && (hasOtherEligibleCandidate || hasQuorumWithoutSelf(member));
}

export interface Problem {
  readonly code: 'LEADER_MISSING_ENTRIES' | 'STORAGE_SPACE' | 'LOG_STALLED';
  readonly text: MessageText;
}

/** Computes `ConsensusView.problem`. The message stays the same while the problem persists. */
export function findLeaderProblem(member: Member): Problem | undefined {
  const { electionState, role, settings } = member;
  if (role.name === 'ELECTOR' && role.rejection !== undefined) {
    return { code: 'LEADER_MISSING_ENTRIES', text: role.rejection.reason };
  }
  if (member.diskLevel !== DISK_OK && electionState !== 'CLOSED') {
    const text = `member ${member.memberId} is low on disk space (aeron.cluster.storage.reserve.bytes), which may prevent it from following a leader. Add disk space`;
    return { code: 'STORAGE_SPACE', text };
  }
  if (electionState !== 'CLOSED' || member.stalledMs < settings.leaderHeartbeatTimeoutMs / 2) {
    return undefined;
  }
  const text = role.name === 'LEADER' ? stallReason(member) : 'the follower is not receiving or recording the log';
  return { code: 'LOG_STALLED', text };
}

function stallReason(member: Member): string {
  if (isLeaderSnapshotLagging(member)) {
    return 'the leader has not finished its snapshot, although a quorum of followers have finished theirs';
  }
  const cause = isWaitingForLocalArchive(member)
    ? 'its archive is not recording the log'
    : 'no quorum acknowledges its log';
  return `the leader cannot commit: ${cause}`;
}

/**
 * Whether the leader is still taking a snapshot that a quorum of followers has finished. This is the only sign of a
 * stalled disk during a snapshot: the leader appends nothing then, so there are no uncommitted entries to notice. Java
 * followers do not count, because they don't report when they have finished.
 */
function isLeaderSnapshotLagging({ asLeader, electionState, log, module, peers, voters }: Member): boolean {
  const isAllCommitted =
    electionState === 'LEADER_REPLAY' || (electionState === 'CLOSED' && log.commitPosition === log.appendPosition);
  if (module.state !== 'SNAPSHOT' || !isAllCommitted) {
    return false;
  }
  const hasFinishedSnapshot = ({ ackedPosition, hasJoined, isBusy, memberId }: FollowerProgress): boolean =>
    hasJoined && !isBusy && ackedPosition >= log.appendPosition && !peers.get(memberId).isJava;
  return asLeader.voters.filter(hasFinishedSnapshot).length >= voters.quorum;
}

function isWaitingForLocalArchive({ asLeader, electionState, log }: Member): boolean {
  return (
    electionState === 'CLOSED' &&
    log.appendPosition === log.quorumPosition &&
    (asLeader.voters.length === 0 || asLeader.voters.some((each) => each.ackedPosition > log.appendPosition))
  );
}

function hasQuorumWithoutSelf({ detector, nowMs, peers, settings, voters }: Member): boolean {
  return (
    settings.appointedLeaderId === NULL_VALUE && peers.countVotersSeenAfter(nowMs - detector.timeoutMs) >= voters.quorum
  );
}
