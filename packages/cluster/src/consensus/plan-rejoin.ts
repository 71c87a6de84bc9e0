// SPDX-License-Identifier: Apache-2.0
/**
 * Decides how a member with an empty disk starts. It can't tell a new cluster from a lost disk. In the second case it
 * has forgotten its votes and the entries that it confirmed, so it learns from the others what it may have promised.
 * See ADR 63.
 */

import { MOST_BALLOT_DOUBLINGS } from './backoff.ts';
import type { ConsensusSettings } from './member-setup.ts';
import { type DiskReport, NULL_VALUE } from './messages.ts';
import { coveredPosition } from './plan-retention.ts';
import { compareLogs, type LogEnd, quorumSize } from './quorum.ts';

export type PeerDisk = Pick<
  DiskReport,
  'candidateTermId' | 'isRejoining' | 'logPosition' | 'logStartPosition' | 'snapshots'
>;

export interface Survey<Disk = PeerDisk> {
  /** One for each other member that has answered within the last election timeout. */
  readonly disks: readonly Disk[];
  readonly waitedMs: number;
  /** Latest term whose leader was heard, or -1. */
  readonly leadershipTermId: number;
  /** Followers of the reference implementation never answer. */
  readonly hasReferenceMember: boolean;
}

export interface RejoinPlan {
  /** False in a new cluster. */
  readonly isRejoining: boolean;
  /** The member votes only in later terms, and follows no leader of an earlier one. */
  readonly candidateTermId: number;
  /** Position of the snapshots to copy. With 0 there are none, and the member copies the whole log. */
  readonly logPosition: number;
}

type Settings = Pick<ConsensusSettings, 'electionTimeoutMs' | 'leaderHeartbeatTimeoutMs' | 'memberIds'>;

/** @returns undefined while the member must wait for more answers. */
export function planRejoin(settings: Settings, survey: Survey): RejoinPlan | undefined {
  const { disks, leadershipTermId } = survey;
  const isComplete = disks.length === settings.memberIds.length - 1;
  const isRejoining = leadershipTermId !== NULL_VALUE || disks.some(({ logPosition }) => logPosition > 0);
  // A new cluster needs all members. The silent one may have the data, as when a cluster grows.
  if (!isComplete && !(isRejoining && knowsLatestTerm(settings, survey))) {
    return undefined;
  }
  const candidateTermId = Math.max(leadershipTermId, ...disks.map((disk) => disk.candidateTermId));
  const logPosition = chooseStart(disks, isComplete ? coveredPosition(disks.filter(hasBegun)) : 0);
  return logPosition === undefined ? undefined : { isRejoining, candidateTermId, logPosition };
}

/**
 * Whether the intact members have all that a damaged member may have helped to commit. Until then it keeps what it has.
 *
 * @param logEnd of the damaged log, if it is known.
 */
export function hasIntactCopy(
  memberCount: number,
  { disks, hasReferenceMember, leadershipTermId }: Survey<PeerDisk & LogEnd>,
  logEnd: LogEnd | undefined,
): boolean {
  const intact = disks.filter(({ isRejoining }) => !isRejoining);
  return (
    intact.length > memberCount - quorumSize(memberCount) ||
    (logEnd !== undefined && intact.some((disk) => compareLogs(disk, logEnd) >= 0)) ||
    (hasReferenceMember && leadershipTermId !== NULL_VALUE)
  );
}

/** Whether a member may begin a repair that is not urgent: the others have a quorum, or all of them are present. */
export function canLeaveForRepair(memberCount: number, disks: readonly Pick<PeerDisk, 'isRejoining'>[]): boolean {
  return disks.filter(({ isRejoining }) => !isRejoining).length >= Math.min(quorumSize(memberCount), memberCount - 1);
}

/**
 * Another empty member needs no old log: it begins at a snapshot, too. The service may be unable to apply older
 * entries.
 */
function hasBegun({ isRejoining, logPosition }: PeerDisk): boolean {
  return !isRejoining || logPosition > 0;
}

/**
 * After the wait, every ballot with a forgotten vote has ended. Each quorum that this member was part of then has
 * another member among the witnesses.
 */
function knowsLatestTerm(settings: Settings, { disks, hasReferenceMember, waitedMs }: Survey): boolean {
  const { electionTimeoutMs, leaderHeartbeatTimeoutMs, memberIds } = settings;
  const witnessCount = disks.filter(({ isRejoining }) => !isRejoining).length;
  return (
    waitedMs >= Math.max(leaderHeartbeatTimeoutMs, (2 ** MOST_BALLOT_DOUBLINGS + 1) * electionTimeoutMs) &&
    (hasReferenceMember || witnessCount > memberIds.length - quorumSize(memberIds.length))
  );
}

/**
 * Any leader must have the log from the start position on. This member may lead later, so it also copies the log that
 * others still need.
 */
function chooseStart(disks: readonly PeerDisk[], covered: number): number | undefined {
  const earliest = Math.max(0, ...disks.map(({ logStartPosition }) => logStartPosition));
  const positions = [0, ...disks.flatMap(({ snapshots }) => snapshots.map(({ logPosition }) => logPosition))]
    .filter((position) => position >= earliest)
    .sort((left, right) => left - right);
  return positions.findLast((position) => position <= covered) ?? positions[0];
}
