// SPDX-License-Identifier: Apache-2.0
/** `members`, `list-members` and `is-leader`. */
import { addressOf, memberWith } from '../config/cluster-members.ts';
import { ELECTION_STATES, ROLES } from '../consensus/states.ts';
import { askModule, type LiveNode, nodeCounter, withNode } from './live-node.ts';
import { type ClusterToolCall, fail, fieldsText, SUCCESS } from './tool-call.ts';

const QUERY_TIMEOUT_MS = 5000;

/** The cluster as one member sees it. */
export interface ClusterMembership {
  /** The member that has answered. */
  readonly memberId: number;
  /** -1 if there is no leader. */
  readonly leaderMemberId: number;
  /** The time of the answer, on the same clock as `timeOfLastAppendNs`. */
  readonly currentTimeNs: number | bigint;
  /** The voters. Only the leader knows the positions of the others. */
  readonly activeMembers: readonly ClusterMemberStatus[];
  /** The members that do not vote. */
  readonly passiveMembers: readonly ClusterMemberStatus[];
}

/** One member in a {@link ClusterMembership}. */
export interface ClusterMemberStatus {
  readonly memberId: number;
  readonly leadershipTermId: number;
  /** The end position of the member's log. */
  readonly logPosition: number;
  /** The time at which the member last reported its position. */
  readonly timeOfLastAppendNs: number | bigint;
  readonly ingressEndpoint: string;
  readonly consensusEndpoint: string;
  readonly logEndpoint: string;
  readonly catchupEndpoint: string;
  readonly archiveEndpoint: string;
}

/** @returns undefined if the consensus module does not answer in time. */
export function queryMembers(call: ClusterToolCall, node: LiveNode): Promise<ClusterMembership | undefined> {
  const correlationId = node.aeron.nextCorrelationId();
  return askModule<'ClusterMembersQuery', ClusterMembership>(call, node, {
    name: 'ClusterMembersQuery',
    fields: { correlationId, extended: true },
    timeoutMs: QUERY_TIMEOUT_MS,
    handlers: {
      ClusterMembersExtendedResponse: (response) =>
        response.correlationId === correlationId ? response.toObject() : undefined,
    },
  });
}

export function isLeader(node: LiveNode): boolean {
  return (
    nodeCounter(node, 'CLUSTER_NODE_ROLE')?.get() === ROLES.LEADER &&
    nodeCounter(node, 'ELECTION_STATE')?.get() === ELECTION_STATES.CLOSED
  );
}

/** The command that prints the members in this form. */
export function printMembers(linesOf: (membership: ClusterMembership) => string[]) {
  return async (call: ClusterToolCall): Promise<number> => {
    const membership = await withNode(call, (node) => queryMembers(call, node));
    if (membership === undefined) {
      return fail(call, 'timeout waiting for response from node');
    }
    for (const line of linesOf(membership)) {
      call.print(line);
    }
    return SUCCESS;
  };
}

/** The addresses have the form that the other commands take. */
export function readableLines({
  activeMembers,
  leaderMemberId,
  memberId,
  passiveMembers,
}: ClusterMembership): string[] {
  const lineOf = (member: ClusterMemberStatus, role: string): string => {
    const { memberId: id, ingressEndpoint, consensusEndpoint, logEndpoint, catchupEndpoint, archiveEndpoint } = member;
    const endpoints = [ingressEndpoint, consensusEndpoint, logEndpoint, catchupEndpoint, archiveEndpoint].join();
    return `member ${id} ${id === leaderMemberId ? 'leads' : role}: address=${addressOf(memberWith({ id, endpoints }))}`;
  };
  return [
    ...activeMembers.map((member) => lineOf(member, 'is a voter')),
    ...passiveMembers.map((member) => lineOf(member, 'is a standby or a learner')),
    ...(leaderMemberId < 0 ? [`member ${memberId} knows no leader`] : []),
  ];
}

export function referenceLines(membership: ClusterMembership): string[] {
  const { currentTimeNs, leaderMemberId, memberId } = membership;
  const activeMembers = membership.activeMembers.map((member) => memberText(member, leaderMemberId));
  const passiveMembers = membership.passiveMembers.map((member) => memberText(member, leaderMemberId));
  const fields = { currentTimeNs, leaderMemberId, memberId, activeMembers };
  return [fieldsText(passiveMembers.length === 0 ? fields : { ...fields, passiveMembers })];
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
