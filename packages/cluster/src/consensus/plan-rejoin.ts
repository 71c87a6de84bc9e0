// SPDX-License-Identifier: Apache-2.0
/**
 * Decides from the answers of the other members to which incarnation a member belongs, and which snapshots it installs.
 * A member that has lost data has forgotten its votes and the entries that it confirmed, so it also learns from them
 * what it may have promised. See ADR 181 and ADR 182.
 */

import { MOST_BALLOT_DOUBLINGS } from './backoff.ts';
import type { ConsensusSettings } from './member-setup.ts';
import { type DiskReport, NULL_VALUE } from './messages.ts';
import type { RepairCause } from './plan-recovery.ts';
import { compareLogs, type LogEnd, quorumSize } from './quorum.ts';

/** The incarnation id of a member that runs beside Java members, which have none. */
export const NO_INCARNATION = 0;

export type PeerDisk = LogEnd &
  Pick<DiskReport, 'candidateTermId' | 'hasLostData' | 'isRejoining' | 'logStartPosition' | 'snapshots'>;

export interface ProbeResult<Disk = PeerDisk> {
  /** One for each other member that has answered the last recovery probe. */
  readonly disks: readonly Disk[];
  readonly waitedMs: number;
  /** Latest term whose leader was heard, or -1. */
  readonly leadershipTermId: number;
  /** Java followers never answer. */
  readonly hasJavaMember: boolean;
}

/** What the member knows about itself. */
export interface OwnDisk {
  readonly kind: RepairCause['kind'];
  /** Covers all that the member has confirmed. Undefined if that is unknown. */
  readonly logEnd: LogEnd | undefined;
  /** The log is known to be committed up to here. */
  readonly commitPosition: number;
}

export interface RejoinPlan {
  /** Whether the new log lacks entries that the member may have confirmed. */
  readonly isRejoining: boolean;
  /** The member votes only in later terms, and follows no leader of an earlier one. */
  readonly candidateTermId: number;
  /** Position of the snapshots to copy. With 0 there are none, and the member copies the whole log. */
  readonly logPosition: number;
}

type Settings = Pick<ConsensusSettings, 'electionTimeoutMs' | 'leaderHeartbeatTimeoutMs' | 'memberIds'>;
type Identity = Pick<DiskReport, 'diskId' | 'incarnationId'>;

const EMPTY: OwnDisk = { kind: 'EMPTY', logEnd: undefined, commitPosition: 0 };
/** Longer than the time between two checks of a member. */
const TURN_MS = 1500;
const ID_LIMIT = 2 ** 48;

/**
 * A member joins the incarnation of the others. If they have none, all members bootstrap one together: each computes
 * the same id from the random ids of their disks. One that must not bootstrap an incarnation gives 0 as that id.
 *
 * @returns undefined while the member must wait for more answers.
 */
export function chooseIncarnation(
  own: { readonly diskId: number; readonly incarnationId?: number | undefined },
  memberCount: number,
  { disks, hasJavaMember }: Pick<ProbeResult<Identity>, 'disks' | 'hasJavaMember'>,
): number | undefined {
  if (own.incarnationId !== undefined && own.incarnationId !== NO_INCARNATION) {
    return own.incarnationId;
  }
  const ids = disks.map(({ incarnationId }) => incarnationId).filter((id) => id !== NO_INCARNATION);
  if (ids.length > 0) {
    const needed = Math.min(ids.length, quorumSize(memberCount));
    return ids.find((id) => ids.filter((each) => each === id).length >= needed) ?? own.incarnationId;
  }
  if ([own, ...disks].filter(({ diskId }) => diskId !== 0).length === memberCount) {
    return disks.reduce((sum, { diskId }) => (sum + diskId) % ID_LIMIT, own.diskId) || 1;
  }
  return hasJavaMember ? NO_INCARNATION : own.incarnationId;
}

/**
 * The incarnation whose log begins anew from the snapshots at this position. All members that do so get the same id.
 */
export function seededIncarnation(incarnationId: number | undefined, logPosition: number): number | undefined {
  return incarnationId && ((incarnationId + (logPosition % ID_LIMIT) + 1) % ID_LIMIT || 1);
}

/** The form in which people and services see an incarnation id. */
export function incarnationText(incarnationId: number): string {
  return incarnationId.toString(16).padStart(12, '0');
}

/** @returns undefined while the member must keep what it has, and wait for more answers. */
export function planRejoin(settings: Settings, probeResult: ProbeResult, own = EMPTY): RejoinPlan | undefined {
  const { disks, leadershipTermId } = probeResult;
  const logPosition = chooseStart(probeResult);
  if (logPosition === undefined) {
    return undefined;
  }
  // Snapshots are committed. If they cover the whole log, the member forgets nothing, and one other member is enough.
  if (own.logEnd !== undefined && logPosition >= own.commitPosition && covers(disks, logPosition, own.logEnd)) {
    return { isRejoining: false, candidateTermId: own.logEnd.logLeadershipTermId, logPosition };
  }
  const isComplete = disks.length === settings.memberIds.length - 1;
  const isRejoining =
    own.kind !== 'EMPTY' ||
    leadershipTermId !== NULL_VALUE ||
    disks.some((disk) => disk.logPosition > 0 || disk.hasLostData);
  // A new cluster needs all members. The silent one may have the data, as when a cluster grows.
  const knowsPromises = isComplete || (isRejoining && knowsLatestTerm(settings, probeResult));
  const mayDiscard =
    own.kind === 'OUTDATED'
      ? canLeaveForRepair(settings.memberIds.length, disks) && hasIntactCopy(settings, probeResult, own)
      : own.kind === 'EMPTY' || hasIntactCopy(settings, probeResult, own);
  const candidateTermId = Math.max(leadershipTermId, ...disks.map((disk) => disk.candidateTermId));
  return knowsPromises && mayDiscard ? { isRejoining, candidateTermId, logPosition } : undefined;
}

/**
 * Whether a member with a plan may delete its old data before it has the new. The source may fail meanwhile, so a
 * majority without this member must have all that is committed: snapshots beyond its log prove that, as do the answers
 * of such a majority.
 */
export function mayDiscardEarly(
  { memberIds }: Settings,
  { disks }: ProbeResult,
  own: OwnDisk,
  plan: RejoinPlan,
): boolean {
  const neededPosition = Math.max(own.commitPosition, plan.logPosition);
  const holders = disks.filter(({ isRejoining, logPosition }) => !isRejoining && logPosition >= neededPosition);
  const isOvertaken = own.logEnd !== undefined && plan.logPosition > own.logEnd.logPosition;
  return isOvertaken || holders.length >= quorumSize(memberIds.length);
}

/** Whether a member may begin a repair that is not urgent: the others have a quorum, or all of them are present. */
export function canLeaveForRepair(memberCount: number, disks: readonly Pick<PeerDisk, 'isRejoining'>[]): boolean {
  return disks.filter(({ isRejoining }) => !isRejoining).length >= Math.min(quorumSize(memberCount), memberCount - 1);
}

/** Two members that ask at the same time would both leave. So they take turns, with a pause for the answers. */
export function isTurnToLeave(memberIndex: number, memberCount: number, clusterTimeMs: number): boolean {
  return Math.floor(clusterTimeMs / TURN_MS) % (2 * memberCount) === 2 * memberIndex;
}

/** Whether a member with this log can't follow the other one, which has deleted the entries or terms in between. */
function isOutOfReach({ logStartPosition, snapshots: [oldest] }: PeerDisk, end: LogEnd): boolean {
  const isMissingTerms = logStartPosition > 0 && (oldest?.leadershipTermId ?? NULL_VALUE) > end.logLeadershipTermId;
  return logStartPosition > end.logPosition || isMissingTerms;
}

/**
 * Finds a member that has deleted log which this member needs. If the leader has answered, only its log counts, because
 * only the leader sends the log. A follower may delete a part that the leader still keeps for this member.
 */
export function findOutOfReach<Disk extends PeerDisk & Pick<DiskReport, 'memberId'>>(
  disks: readonly Disk[],
  end: LogEnd,
  { leaderMemberId, leadershipTermId }: { readonly leaderMemberId: number; readonly leadershipTermId: number },
): Disk | undefined {
  const isLatest = disks.every(({ candidateTermId }) => candidateTermId <= leadershipTermId);
  const leaders = disks.filter(({ memberId }) => isLatest && memberId === leaderMemberId);
  return (leaders.length > 0 ? leaders : disks).find((disk) => isOutOfReach(disk, end));
}

/** Entries of an earlier term that lie beyond a snapshot were never committed. */
function covers(disks: readonly PeerDisk[], position: number, end: LogEnd): boolean {
  const snapshot = disks.flatMap(({ snapshots }) => snapshots).find(({ logPosition }) => logPosition === position);
  return snapshot !== undefined && (position >= end.logPosition || snapshot.leadershipTermId > end.logLeadershipTermId);
}

/** Whether the intact members have all that this member knows to be committed, or may have helped to commit. */
function hasIntactCopy(
  { memberIds }: Settings,
  probeResult: ProbeResult,
  { commitPosition, logEnd }: OwnDisk,
): boolean {
  const intact = probeResult.disks.filter(({ isRejoining }) => !isRejoining);
  const hasConfirmed =
    intact.length > memberIds.length - quorumSize(memberIds.length) ||
    (logEnd !== undefined && intact.some((disk) => compareLogs(disk, logEnd) >= 0));
  return (
    (hasConfirmed && intact.some(({ logPosition }) => logPosition >= commitPosition)) ||
    (probeResult.hasJavaMember && probeResult.leadershipTermId !== NULL_VALUE)
  );
}

/**
 * After the wait, every ballot with a forgotten vote has ended. Each quorum that this member was part of then has
 * another member among the witnesses.
 */
function knowsLatestTerm(settings: Settings, { disks, hasJavaMember, waitedMs }: ProbeResult): boolean {
  const { electionTimeoutMs, leaderHeartbeatTimeoutMs, memberIds } = settings;
  const witnessCount = disks.filter(({ isRejoining }) => !isRejoining).length;
  return (
    waitedMs >= Math.max(leaderHeartbeatTimeoutMs, (2 ** MOST_BALLOT_DOUBLINGS + 1) * electionTimeoutMs) &&
    (hasJavaMember || witnessCount > memberIds.length - quorumSize(memberIds.length))
  );
}

/**
 * The newest snapshots from which all have the log. Java members can't install snapshots, so beside them
 * it is the oldest ones: this member may lead later, and must have the log that they need.
 */
function chooseStart({ disks, hasJavaMember }: ProbeResult): number | undefined {
  const earliest = Math.max(0, ...disks.map(({ logStartPosition }) => logStartPosition));
  return [0, ...disks.flatMap(({ snapshots }) => snapshots.map(({ logPosition }) => logPosition))]
    .filter((position) => position >= earliest)
    .sort((left, right) => left - right)
    .at(hasJavaMember ? 0 : -1);
}
