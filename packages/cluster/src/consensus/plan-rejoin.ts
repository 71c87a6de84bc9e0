// SPDX-License-Identifier: Apache-2.0
/**
 * Uses the other members' probe replies to decide which incarnation a member belongs to, and which snapshots it
 * installs. A member that lost data also lost its votes and the entries that it acknowledged. So it infers from the
 * same replies in which terms it may have voted. See docs/internals/recovery.md#incarnations and
 * docs/internals/recovery.md#repairing-a-member.
 */

import { maxBallotDurationMs } from './backoff.ts';
import type { ConsensusSettings } from './member-setup.ts';
import { type LogStateReport, NULL_VALUE } from './messages.ts';
import type { RepairCause } from './plan-recovery.ts';
import { compareLogs, type LogEnd, quorumSize } from './quorum.ts';

/** The incarnation id in a cluster with Java members, because Java Aeron has no incarnations. */
export const NO_INCARNATION = 0;

export type PeerLogState = LogEnd &
  Pick<LogStateReport, 'candidateTermId' | 'hasLostData' | 'isRejoining' | 'logStartPosition' | 'snapshots'>;

export interface ProbeResult<Disk = PeerLogState> {
  /** One reply for each other member that responded to the last recovery probe. */
  readonly probeReplies: readonly Disk[];
  readonly waitedMs: number;
  /** The latest term in which this member heard from a leader, or -1. */
  readonly leadershipTermId: number;
  /** Whether the cluster has a Java member. Java followers never reply to a recovery probe. */
  readonly hasJavaMember: boolean;
}

/** The state of this member's own log. */
export interface LocalLogState {
  readonly kind: RepairCause['kind'];
  /** The end of the member's log, which covers all entries that it acknowledged. Undefined if unknown. */
  readonly logEnd: LogEnd | undefined;
  /** The log is known to be committed up to here. */
  readonly commitPosition: number;
}

export interface RejoinPlan {
  /** Whether the log that the member copies may be missing entries that the member acknowledged earlier. */
  readonly isRejoining: boolean;
  /** The member will vote only in terms after this one, and will follow no leader of a term before it. */
  readonly candidateTermId: number;
  /** The log position of the snapshots to copy. 0 means that the member copies no snapshot, but the whole log. */
  readonly logPosition: number;
}

type Settings = Pick<ConsensusSettings, 'electionTimeoutMs' | 'leaderHeartbeatTimeoutMs' | 'memberIds'>;
type Identity = Pick<LogStateReport, 'diskId' | 'incarnationId'>;

const EMPTY_LOG_STATE: LocalLogState = { kind: 'EMPTY', logEnd: undefined, commitPosition: 0 };
/** A repair slot (see `isRepairSlot`) is longer than the interval at which members check for their slot. */
const REPAIR_SLOT_MS = 1500;
const INCARNATION_ID_MODULUS = 2 ** 48;

/**
 * Chooses the incarnation id of a member. The member joins the incarnation of the other members. If they have none, all
 * members bootstrap an incarnation together: each computes the same id from the random ids of all disks. A member that
 * must not bootstrap reports 0 as its disk id.
 *
 * @returns undefined while the member must wait for more replies.
 */
export function chooseIncarnation(
  local: { readonly diskId: number; readonly incarnationId?: number | undefined },
  memberCount: number,
  { probeReplies, hasJavaMember }: Pick<ProbeResult<Identity>, 'probeReplies' | 'hasJavaMember'>,
): number | undefined {
  if (local.incarnationId !== undefined && local.incarnationId !== NO_INCARNATION) {
    return local.incarnationId;
  }
  const ids = probeReplies.map(({ incarnationId }) => incarnationId).filter((id) => id !== NO_INCARNATION);
  if (ids.length > 0) {
    const minCount = Math.min(ids.length, quorumSize(memberCount));
    return ids.find((id) => ids.filter((each) => each === id).length >= minCount) ?? local.incarnationId;
  }
  if ([local, ...probeReplies].filter(({ diskId }) => diskId !== 0).length === memberCount) {
    return probeReplies.reduce((sum, { diskId }) => (sum + diskId) % INCARNATION_ID_MODULUS, local.diskId) || 1;
  }
  return hasJavaMember ? NO_INCARNATION : local.incarnationId;
}

/** Derives the id of an incarnation seeded from the snapshots at `logPosition`. All members get the same id. */
export function seededIncarnation(incarnationId: number | undefined, logPosition: number): number | undefined {
  return incarnationId && ((incarnationId + (logPosition % INCARNATION_ID_MODULUS) + 1) % INCARNATION_ID_MODULUS || 1);
}

/** Formats an incarnation id for users and services. */
export function incarnationText(incarnationId: number): string {
  return incarnationId.toString(16).padStart(12, '0');
}

/** Plans how a member gets its data from the others. @returns undefined while it must wait for more replies. */
export function planRejoin(
  settings: Settings,
  probeResult: ProbeResult,
  local = EMPTY_LOG_STATE,
): RejoinPlan | undefined {
  const { probeReplies, leadershipTermId } = probeResult;
  const logPosition = chooseSnapshotPosition(probeResult);
  if (logPosition === undefined) {
    return undefined;
  }
  // Snapshots hold only committed state. If they cover the member's whole log, the member loses no entry by installing
  // them, so a reply from one other member is enough.
  if (
    local.logEnd !== undefined &&
    logPosition >= local.commitPosition &&
    snapshotCoversLog(probeReplies, logPosition, local.logEnd)
  ) {
    return { isRejoining: false, candidateTermId: local.logEnd.logLeadershipTermId, logPosition };
  }
  const haveAllReplied = probeReplies.length === settings.memberIds.length - 1;
  // If any member has stored a leadership term, the cluster is not new, even if all logs are empty. A follower can
  // acknowledge an entry before its leader has recorded it.
  const isRejoining =
    local.kind !== 'EMPTY' ||
    leadershipTermId !== NULL_VALUE ||
    probeReplies.some((disk) => disk.logLeadershipTermId !== NULL_VALUE || disk.logPosition > 0 || disk.hasLostData);
  // If the cluster looks new, wait for all members, because an unreachable one may have the data.
  const hasLatestTerm = haveAllReplied || (isRejoining && knowsLatestTerm(settings, probeResult));
  const canDiscardLocalData =
    local.kind === 'OUTDATED'
      ? canStartRepair(settings.memberIds.length, probeReplies) && hasIntactCopy(settings, probeResult, local)
      : local.kind === 'EMPTY' || hasIntactCopy(settings, probeResult, local);
  const candidateTermId = Math.max(leadershipTermId, ...probeReplies.map((disk) => disk.candidateTermId));
  return hasLatestTerm && canDiscardLocalData ? { isRejoining, candidateTermId, logPosition } : undefined;
}

/**
 * Whether a member under repair may delete its old data before it has copied the new data. The member that it copies
 * from may fail during the copy, so a majority without this member must have all committed entries. Either of two facts
 * proves that: the snapshots are beyond this member's log, or such a majority has replied.
 */
export function canDeleteDataBeforeCopy(
  { memberIds }: Settings,
  { probeReplies }: ProbeResult,
  local: LocalLogState,
  plan: RejoinPlan,
): boolean {
  const neededPosition = Math.max(local.commitPosition, plan.logPosition);
  const upToDatePeers = probeReplies.filter(
    ({ isRejoining, logPosition }) => !isRejoining && logPosition >= neededPosition,
  );
  const isBehindSnapshot = local.logEnd !== undefined && plan.logPosition > local.logEnd.logPosition;
  return isBehindSnapshot || upToDatePeers.length >= quorumSize(memberIds.length);
}

/** Whether a non-urgent repair may start: the intact members that replied must be a quorum, or all other members. */
export function canStartRepair(
  memberCount: number,
  probeReplies: readonly Pick<PeerLogState, 'isRejoining'>[],
): boolean {
  return (
    probeReplies.filter(({ isRejoining }) => !isRejoining).length >= Math.min(quorumSize(memberCount), memberCount - 1)
  );
}

/**
 * Whether it is this member's time slot to start a repair. Slots are assigned round-robin, with a gap between them for
 * probe replies to arrive. Without slots, two members could each see the other as intact, and both go offline for a
 * repair.
 */
export function isRepairSlot(memberIndex: number, memberCount: number, clusterTimeMs: number): boolean {
  return Math.floor(clusterTimeMs / REPAIR_SLOT_MS) % (2 * memberCount) === 2 * memberIndex;
}

/** Whether the peer has purged entries or terms that a member needs to catch up, if that member's log ends at `end`. */
function hasPurgedNeededLog({ logStartPosition, snapshots: [oldest] }: PeerLogState, end: LogEnd): boolean {
  const isMissingTerms = logStartPosition > 0 && (oldest?.leadershipTermId ?? NULL_VALUE) > end.logLeadershipTermId;
  return logStartPosition > end.logPosition || isMissingTerms;
}

/** Finds a peer that has purged log entries that this member needs. If the leader replied, only its log counts. */
export function findPeerThatPurgedLog<Disk extends PeerLogState & Pick<LogStateReport, 'memberId'>>(
  probeReplies: readonly Disk[],
  end: LogEnd,
  { leaderMemberId, leadershipTermId }: { readonly leaderMemberId: number; readonly leadershipTermId: number },
): Disk | undefined {
  const isLeaderTermLatest = probeReplies.every(({ candidateTermId }) => candidateTermId <= leadershipTermId);
  const leaders = probeReplies.filter(({ memberId }) => isLeaderTermLatest && memberId === leaderMemberId);
  return (leaders.length > 0 ? leaders : probeReplies).find((disk) => hasPurgedNeededLog(disk, end));
}

/**
 * Whether the snapshot at `position` contains all committed entries of a log that ends at `end`. A snapshot of a later
 * term always does, because any older-term entries after the snapshot's position were never committed.
 */
function snapshotCoversLog(probeReplies: readonly PeerLogState[], position: number, end: LogEnd): boolean {
  const snapshot = probeReplies
    .flatMap(({ snapshots }) => snapshots)
    .find(({ logPosition }) => logPosition === position);
  return snapshot !== undefined && (position >= end.logPosition || snapshot.leadershipTermId > end.logLeadershipTermId);
}

/** Whether the intact members have every entry that this member knows is committed, or may have helped to commit. */
function hasIntactCopy(
  { memberIds }: Settings,
  probeResult: ProbeResult,
  { commitPosition, logEnd }: LocalLogState,
): boolean {
  const intactReplies = probeResult.probeReplies.filter(({ isRejoining }) => !isRejoining);
  const hasAllAckedEntries =
    intactReplies.length > memberIds.length - quorumSize(memberIds.length) ||
    (logEnd !== undefined && intactReplies.some((disk) => compareLogs(disk, logEnd) >= 0));
  return (
    (hasAllAckedEntries && intactReplies.some(({ logPosition }) => logPosition >= commitPosition)) ||
    (probeResult.hasJavaMember && probeResult.leadershipTermId !== NULL_VALUE)
  );
}

/**
 * Whether the replies are certain to include the latest term in which this member may have voted. Two conditions must
 * hold. First, every election in which it may have voted must have ended. Second, the intact members that replied must
 * intersect every quorum that includes this member.
 */
function knowsLatestTerm(settings: Settings, { probeReplies, hasJavaMember, waitedMs }: ProbeResult): boolean {
  const { memberIds } = settings;
  const intactCount = probeReplies.filter(({ isRejoining }) => !isRejoining).length;
  return (
    waitedMs >= maxBallotDurationMs(settings) &&
    (hasJavaMember || intactCount > memberIds.length - quorumSize(memberIds.length))
  );
}

/**
 * Chooses the newest snapshot position from which all responding members still have the log. In a cluster with Java
 * members, it chooses the oldest instead. Java members can't install snapshots, so they need this member's log if it
 * becomes leader.
 */
function chooseSnapshotPosition({ probeReplies, hasJavaMember }: ProbeResult): number | undefined {
  const minAvailablePosition = Math.max(0, ...probeReplies.map(({ logStartPosition }) => logStartPosition));
  return [0, ...probeReplies.flatMap(({ snapshots }) => snapshots.map(({ logPosition }) => logPosition))]
    .filter((position) => position >= minAvailablePosition)
    .sort((left, right) => left - right)
    .at(hasJavaMember ? 0 : -1);
}
