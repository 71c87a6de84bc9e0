// SPDX-License-Identifier: Apache-2.0
/**
 * Explains what a member waits for while it neither leads nor follows. The explanation is based on persistent
 * conditions, such as an unreachable member. The election state is unsuitable for that, because each retry of an
 * election resets it. See docs/internals/recovery.md#root-cause-reporting.
 */
import { type MessageText, withFields } from '@aeron/core/internal';
import type { Voters } from './configuration.ts';
import { NULL_VALUE } from './messages.ts';
import type { ElectionState } from './states.ts';

export interface ElectionInfo {
  readonly electionState: Exclude<ElectionState, 'CLOSED'>;
  readonly voters: Voters;
  /** The leader that this member is joining, or -1. */
  readonly leaderId: number;
  readonly appointedLeaderId: number;
  /** Whether there was recent contact with any leader. */
  readonly hasLeaderContact: boolean;
  /** The voters from which no message of any kind has arrived recently. */
  readonly unreachableIds: readonly number[];
  /** The reachable voters that are starting or have lost their data. They may include this member. */
  readonly rejoiningIds: readonly number[];
  /** Why this member recently rejected a peer's messages, if it did. */
  readonly rejection: MessageText | undefined;
  /** The misconfiguration that this member detected in its addresses, if any. */
  readonly addressError: MessageText | undefined;
  /** Whether this member has been leader or follower since startup. If so, its settings and addresses are correct. */
  readonly hasLedOrFollowed: boolean;
}

export interface ElectionWaitReason {
  /** `WAITING` means that a leader exists. The member waits for a step of the election that has a timeout. */
  readonly code:
    | 'CLUSTER_PEER_REJECTED'
    | 'ADDRESS_MISCONFIGURED'
    | 'QUORUM_UNREACHABLE'
    | 'WAITING_FOR_MEMBERS'
    | 'NO_LEADER'
    | 'WAITING';
  readonly text: MessageText;
}

const UNREACHABLE_CAUSES =
  'The unreachable members may be down or partitioned, or may follow a leader that this member cannot reach';

/** What the member waits for in each election state. The value is undefined for the states that have no leader. */
const WAIT_DESCRIPTIONS: Readonly<Record<ElectionInfo['electionState'], string | undefined>> = {
  INIT: 'its archive and its services to close the log',
  CANVASS: undefined,
  NOMINATE: undefined,
  CANDIDATE_BALLOT: undefined,
  FOLLOWER_BALLOT: undefined,
  LEADER_LOG_REPLICATION: 'a majority to store its log',
  LEADER_REPLAY: 'its services to replay the log',
  LEADER_INIT: 'its services to join the log',
  LEADER_READY: 'the followers to join the log',
  FOLLOWER_LOG_REPLICATION: "log replication from the leader's archive",
  FOLLOWER_REPLAY: 'its services to replay the log',
  FOLLOWER_CATCHUP_INIT: 'its catch-up endpoint to open',
  FOLLOWER_CATCHUP_AWAIT: "the leader's replay to reach its catch-up endpoint and its services",
  FOLLOWER_CATCHUP: 'the rest of the log from the leader',
  FOLLOWER_LOG_INIT: "the leader's log to reach its log endpoint and its services",
  FOLLOWER_LOG_AWAIT: "the leader's log to reach its log endpoint and its services",
  FOLLOWER_READY: 'the election to complete',
};

/** Explains what the election is waiting for. The message stays the same while the cause persists. */
export function explainElection(info: ElectionInfo): ElectionWaitReason {
  const { addressError, electionState, hasLedOrFollowed, hasLeaderContact, leaderId, rejection, unreachableIds } = info;
  const waitDescription = WAIT_DESCRIPTIONS[electionState];
  if (waitDescription !== undefined) {
    const leader = leaderId === NULL_VALUE ? '' : withFields`: leaderId=${leaderId}`;
    return { code: 'WAITING', text: withFields`it is waiting for ${waitDescription}${leader}` };
  }
  if (hasLeaderContact) {
    return { code: 'WAITING', text: 'it is in contact with a leader and will retry following that leader' };
  }
  if (!hasLedOrFollowed && rejection !== undefined) {
    return { code: 'CLUSTER_PEER_REJECTED', text: rejection };
  }
  if (!hasLedOrFollowed && addressError !== undefined && unreachableIds.length > 0) {
    return { code: 'ADDRESS_MISCONFIGURED', text: addressError };
  }
  const waitReason = explainMissingVotes(info);
  if (rejection === undefined || waitReason.code === 'NO_LEADER') {
    return waitReason;
  }
  // The rejected peer may not belong to the cluster, so the message also lists the members whose votes are missing.
  const text = withFields`it has no votes from some members (memberIds=${unreachableIds}), and ${rejection}`;
  return { code: 'CLUSTER_PEER_REJECTED', text };
}

function explainMissingVotes({
  appointedLeaderId,
  rejoiningIds,
  unreachableIds,
  voters,
}: ElectionInfo): ElectionWaitReason {
  const reachableCount = voters.ids.length - unreachableIds.length;
  if (reachableCount < voters.quorum) {
    const details = withFields`voterIds=${voters.ids} unreachableIds=${unreachableIds}`;
    return {
      code: 'QUORUM_UNREACHABLE',
      text: withFields`the member can reach neither a leader nor a majority of the voters: ${details}. ${UNREACHABLE_CAUSES}`,
    };
  }
  const waitText = withFields`the election is waiting for unreachable members: memberIds=${unreachableIds}`;
  if (unreachableIds.includes(appointedLeaderId)) {
    const text = withFields`${waitText}. Only member ${appointedLeaderId} may lead (aeron.cluster.appointed.leader.id)`;
    return { code: 'WAITING_FOR_MEMBERS', text };
  }
  if (reachableCount - rejoiningIds.length < voters.quorum) {
    const rejoiningText = withFields`members that are starting or have lost their data: rejoiningIds=${rejoiningIds}`;
    return unreachableIds.length > 0
      ? {
          code: 'WAITING_FOR_MEMBERS',
          text: withFields`${waitText}. Those members may hold committed entries. The reachable members are not a majority without the ${rejoiningText}`,
        }
      : {
          code: 'NO_LEADER',
          text: withFields`the election is waiting for ${rejoiningText}. Check the log output of those members for the cause`,
        };
  }
  const causes =
    'The other members may follow a leader that this member cannot reach, or may be waiting for aeron.cluster.startup.canvass.timeout';
  return {
    code: 'NO_LEADER',
    text:
      unreachableIds.length > 0
        ? withFields`it can reach a majority, but no leader: unreachableIds=${unreachableIds}. ${causes}`
        : 'it can reach all voters and is waiting for a candidate to win a majority of the votes',
  };
}
