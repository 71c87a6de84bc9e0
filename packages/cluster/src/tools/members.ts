// SPDX-License-Identifier: Apache-2.0
/** `list-members` and `is-leader`. */
import { FragmentAssembler } from '@aeron/client';
import { CLUSTER_SCHEMA, type ClusterMembersExtendedResponseFields } from '@aeron/codecs/cluster';
import { SbeRouter } from '@aeron/codecs/sbe';
import { ELECTION_STATES, ROLES } from '../consensus/states.ts';
import { MessageWriter } from '../module/message-writer.ts';
import { fieldsText } from './fields-text.ts';
import { type LiveNode, nodeCounter, withNode } from './live-node.ts';
import { type ClusterToolCall, fail, limitMs, SUCCESS, waitFor } from './tool-call.ts';

const QUERY_TIMEOUT_MS = 5000;
const FRAGMENT_LIMIT = 10;

/** The cluster as one member sees it. */
export interface ClusterMembership {
  /** The member that has answered. */
  readonly memberId: number;
  /** -1 if there is no leader. */
  readonly leaderMemberId: number;
  /** The time of the answer, on the same clock as `timeOfLastAppendNs`. */
  readonly currentTimeNs: number;
  /** All members. Only the leader knows the positions of the others. */
  readonly activeMembers: readonly ClusterMemberStatus[];
}

/** One member in a {@link ClusterMembership}. */
export interface ClusterMemberStatus {
  readonly memberId: number;
  readonly leadershipTermId: number;
  /** How far the member has the log. */
  readonly logPosition: number;
  /** When the member last reported its position. */
  readonly timeOfLastAppendNs: number;
  readonly ingressEndpoint: string;
  readonly consensusEndpoint: string;
  readonly logEndpoint: string;
  readonly catchupEndpoint: string;
  readonly archiveEndpoint: string;
}

/** @returns undefined if the consensus module does not answer in time. */
export async function queryMembers(
  call: ClusterToolCall,
  { aeron, header }: LiveNode,
): Promise<ClusterMembership | undefined> {
  const subscription = await aeron.addSubscription(header.controlChannel, header.serviceStreamId);
  const publication = await aeron.addPublication(header.controlChannel, header.consensusModuleStreamId);
  const correlationId = aeron.nextCorrelationId();
  let membership: ClusterMembership | undefined;
  const router = new SbeRouter<typeof CLUSTER_SCHEMA.messages, void, void>(CLUSTER_SCHEMA, {
    ClusterMembersExtendedResponse: (response) => {
      membership = response.correlationId === correlationId ? membershipOf(response.toObject()) : membership;
    },
  });
  const assembler = new FragmentAssembler((buffer, offset, length) => router.route(buffer, offset, length, undefined));
  const writer = new MessageWriter();
  let isSent = false;
  try {
    return await waitFor(call, limitMs(call, QUERY_TIMEOUT_MS), () => {
      if (!isSent && subscription.isConnected) {
        isSent = writer.send(publication, 'ClusterMembersQuery', { correlationId, extended: true });
      }
      subscription.poll(assembler.onFragment, FRAGMENT_LIMIT);
      return membership;
    });
  } finally {
    // The services share this stream. A subscription that nobody polls would hold up their messages.
    subscription.close();
    publication.close();
  }
}

function membershipOf(response: ClusterMembersExtendedResponseFields): ClusterMembership {
  const { memberId, leaderMemberId } = response;
  const activeMembers = response.activeMembers.map((member) => ({
    ...member,
    timeOfLastAppendNs: Number(member.timeOfLastAppendNs),
  }));
  return { memberId, leaderMemberId, currentTimeNs: Number(response.currentTimeNs), activeMembers };
}

export function isLeader(node: LiveNode): boolean {
  return (
    nodeCounter(node, 'CLUSTER_NODE_ROLE')?.get() === ROLES.LEADER &&
    nodeCounter(node, 'ELECTION_STATE')?.get() === ELECTION_STATES.CLOSED
  );
}

export async function listMembers(call: ClusterToolCall): Promise<number> {
  const membership = await withNode(call, (node) => queryMembers(call, node));
  if (membership === undefined) {
    return fail(call, 'timeout waiting for response from node');
  }
  const { currentTimeNs, leaderMemberId, memberId } = membership;
  const activeMembers = membership.activeMembers.map((member) => memberText(member, leaderMemberId));
  call.print(fieldsText({ currentTimeNs, leaderMemberId, memberId, activeMembers }));
  return SUCCESS;
}

/** The constant fields are there for scripts that parse the output of the reference. */
function memberText(member: ClusterMemberStatus, leaderMemberId: number): string {
  const { memberId: id, leadershipTermId, logPosition, timeOfLastAppendNs, ...endpoints } = member;
  const texts = Object.entries({ ...endpoints, endpoints: Object.values(endpoints).join() });
  const fields = {
    id,
    isBallotSent: false,
    isLeader: id === leaderMemberId,
    leadershipTermId,
    logPosition,
    candidateTermId: -1,
    catchupReplaySessionId: -1,
    correlationId: -1,
    timeOfLastAppendPositionNs: timeOfLastAppendNs,
    ...Object.fromEntries(texts.map(([name, text]) => [name, `'${text}'`])),
    publication: null,
    vote: null,
  };
  return `ClusterMember{${fieldsText(fields)}}`;
}
