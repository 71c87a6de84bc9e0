// SPDX-License-Identifier: Apache-2.0
/**
 * Explains why a starting member is still waiting. Data loss is reported only if the other members' replies prove it. A
 * member that is unreachable, or is still starting itself, proves nothing. See
 * docs/internals/testing.md#testing-advice.
 */
import { type MessageText, withFields } from '@aeron/core/internal';
import type { Voters } from './configuration.ts';
import type { LogStateReport } from './messages.ts';
import type { RepairCause } from './plan-recovery.ts';
import { incarnationText, NO_INCARNATION } from './plan-rejoin.ts';
import type { StartRule } from './plan-start.ts';

export interface StartupWaitInfo {
  readonly memberId: number;
  readonly voters: Voters;
  /** The replies to the last recovery probe. */
  readonly probeReplies: readonly LogStateReport[];
  /** The rule of `planStart` that produced the most recent startup decision. */
  readonly row: StartRule | undefined;
  readonly repairCause: RepairCause | undefined;
  /** The id of the backup from which the member was restored. It is set only until the new incarnation starts. */
  readonly sourceId: number | undefined;
  /** Whether a leader was in contact during the last recovery probes. A leader has all committed entries. */
  readonly hasLeader: boolean;
  /** Why this member rejected a peer's messages during the last probe, if it did. */
  readonly rejection?: MessageText | undefined;
  /** The misconfiguration that this member detected in its addresses, if any. */
  readonly addressError?: MessageText | undefined;
}

export interface StartupWaitReason {
  readonly code:
    | 'WAITING_FOR_MEMBERS'
    | 'WAITING_FOR_RESTORE'
    | 'CLUSTER_PEER_REJECTED'
    | 'ADDRESS_MISCONFIGURED'
    | 'MAJORITY_LOST'
    | 'RESTORE_MISMATCH'
    | 'NO_INTACT_COPY';
  readonly text: MessageText;
}

export function explainWait(info: StartupWaitInfo): StartupWaitReason {
  const { probeReplies, hasLeader, memberId, rejection, repairCause, row, sourceId, voters } = info;
  const unreachableIds = voters.otherIds.filter((id) => !probeReplies.some((reply) => reply.memberId === id));
  const incarnationIds = new Set(
    probeReplies.map((reply) => reply.incarnationId).filter((id) => id !== NO_INCARNATION),
  );
  if (rejection !== undefined && unreachableIds.length > 0) {
    return { code: 'CLUSTER_PEER_REJECTED', text: rejection };
  }
  if (info.addressError !== undefined && unreachableIds.length > 0) {
    return { code: 'ADDRESS_MISCONFIGURED', text: info.addressError };
  }
  if (sourceId !== undefined) {
    return explainRestore(info, unreachableIds);
  }
  if (row === 'MAJORITY_LOST' && (unreachableIds.length === 0 || isMajorityLossProven(info))) {
    const lostIds = [
      memberId,
      ...memberIdsWhere(probeReplies, (reply) => reply.incarnationId === NO_INCARNATION || reply.hasLostData),
    ];
    const details = withFields`lostIds=${lostIds}${unreachableIds.length > 0 ? withFields` unreachableIds=${unreachableIds}` : ''}`;
    const text = withFields`a majority of the voters have empty directories or an unfinished repair, so the remaining voters may be missing acknowledged writes: ${details}`;
    return { code: 'MAJORITY_LOST', text };
  }
  if (incarnationIds.size > 1) {
    const text = withFields`the other members belong to different clusters: incarnationIds=${[...incarnationIds].map(incarnationText).sort()}`;
    return { code: 'CLUSTER_PEER_REJECTED', text };
  }
  const startingIds = memberIdsWhere(probeReplies, (reply) => reply.isRejoining);
  const awaitedText = withFields`other members: memberIds=${[unreachableIds, startingIds, voters.otherIds].find((ids) => ids.length > 0)}`;
  if (repairCause === undefined || repairCause.kind === 'EMPTY') {
    const restoredText = withFields`a majority of restored members. So far, these members are known to be restored: restoredIds=${memberIdsWhere(probeReplies, (reply) => reply.sourceId !== 0)}`;
    const subject = `member ${memberId} has ${repairCause ? 'an empty' : 'an imported'} directory`;
    return {
      code: 'WAITING_FOR_MEMBERS',
      text: withFields`${subject} and is waiting for ${row === 'OTHERS_RESTORED' ? restoredText : awaitedText}`,
    };
  }
  // A member with intact data reports its snapshots only after it has finished starting.
  const mayReportSnapshotLater = probeReplies.some(
    (reply) =>
      reply.isBootstrapping || (reply.isRejoining && !reply.hasLostData && reply.incarnationId !== NO_INCARNATION),
  );
  return unreachableIds.length > 0 || mayReportSnapshotLater || hasLeader
    ? { code: 'WAITING_FOR_MEMBERS', text: withFields`its repair is waiting for ${awaitedText}: ${repairCause.reason}` }
    : { code: 'NO_INTACT_COPY', text: `no member is known to have an intact copy: ${repairCause.reason}` };
}

/**
 * Whether it is certain that a majority has lost its data, whatever the unreachable members hold. Empty directories
 * alone could mean a new cluster. But if a reply shows that a term has started, a majority once stored the incarnation
 * id.
 */
function isMajorityLossProven({ probeReplies, voters }: StartupWaitInfo): boolean {
  const emptyCount = 1 + memberIdsWhere(probeReplies, (reply) => reply.incarnationId === NO_INCARNATION).length;
  return emptyCount >= voters.quorum && probeReplies.some((reply) => reply.candidateTermId >= 0);
}

function explainRestore(
  { probeReplies, sourceId, voters }: StartupWaitInfo,
  unreachableIds: readonly number[],
): StartupWaitReason {
  const otherIds = memberIdsWhere(probeReplies, (reply) => reply.sourceId !== sourceId);
  const others = otherIds.length > 0 ? withFields` withoutThisBackupIds=${otherIds}` : '';
  if (voters.ids.length - otherIds.length < voters.quorum) {
    return {
      code: 'RESTORE_MISMATCH',
      text: withFields`this member was restored, but too many of the running voters were not restored from the same backup:${others}`,
    };
  }
  const details = withFields`memberIds=${unreachableIds.length > 0 ? unreachableIds : voters.otherIds}${others}`;
  return {
    code: 'WAITING_FOR_RESTORE',
    text: withFields`this member was restored and is waiting for other members: ${details}`,
  };
}

/** Returns the ids of the matching members, sorted so that messages are stable. */
function memberIdsWhere(
  probeReplies: readonly LogStateReport[],
  condition: (reply: LogStateReport) => boolean,
): number[] {
  return probeReplies
    .filter(condition)
    .map(({ memberId }) => memberId)
    .sort((a, b) => a - b);
}
