// SPDX-License-Identifier: Apache-2.0
/** The commands `members`, `list-members` and `is-leader`. */
import { formatVersion } from '@aeron/codecs/internal';
import type { OperatorResponseFields } from '@aeron/codecs/internal-cluster';
import { alignColumns, EXIT_SUCCESS, formatBytes, formatDuration, NS_PER_MS, readCounters } from '@aeron/core/internal';
import { addressOf, memberFromEndpoints } from '../config/cluster-members.ts';
import { ELECTION_STATES, ROLES } from '../consensus/states.ts';
import { type ClusterMemberInfo, memberRequestFields } from '../protocol/member-request.ts';
import { SERVICE_METRIC_TYPE_ID } from '../status/service-metrics.ts';
import { isJavaMember, type LiveNode, nodeCounter, requestFromModule, withNode } from './live-node.ts';
import { type ClusterToolContext, fail, fieldsText } from './tool-context.ts';

const TABLE_HEADER = [
  'ID',
  'ADDRESS',
  'ROLE',
  'STATE',
  'BEHIND',
  'LAST CONTACT',
  'APP VERSION',
  'BUILD',
  'NEWEST LEVEL',
];
const QUERY_TIMEOUT_MS = 5000;
/** A Java member counts as unreachable after this long without contact: five default heartbeat intervals. */
const JAVA_CONTACT_TIMEOUT_MS = 1000;

/** The cluster as one member sees it. */
export interface ClusterMembership {
  /** The member that responded. */
  readonly memberId: number;
  /** The id of the leader, or -1 if there is no leader. */
  readonly leaderMemberId: number;
  /** The time of the response, on the same clock as `timeOfLastAppendNs`. */
  readonly currentTimeNs: number | bigint;
  /** The voters. Only a response from the leader has the log positions of the other voters. */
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
  /** The time at which the member last reported its log position. */
  readonly timeOfLastAppendNs: number | bigint;
  readonly ingressEndpoint: string;
  readonly consensusEndpoint: string;
  readonly logEndpoint: string;
  readonly catchupEndpoint: string;
  readonly archiveEndpoint: string;
}

/** @returns undefined if the consensus module does not respond in time. */
export function queryMembers(context: ClusterToolContext, node: LiveNode): Promise<ClusterMembership | undefined> {
  const correlationId = node.aeron.nextCorrelationId();
  return requestFromModule<'ClusterMembersQuery', ClusterMembership>(context, node, {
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

export async function listMembers(context: ClusterToolContext): Promise<number> {
  const membership = await withNode(context, (node) => queryMembers(context, node));
  if (membership === undefined) {
    return fail(context, 'timeout waiting for response from node');
  }
  context.print(formatMembershipAsJava(membership), membership);
  return EXIT_SUCCESS;
}

/** One row of the `members` command's table. A field is null if the queried member does not know its value. */
type MemberRow = Pick<ClusterMemberInfo, 'address' | 'id' | 'isLeader'> & {
  readonly [Name in 'role' | 'isReachable' | 'isInSync' | 'lastContactAgeMs' | 'lagBytes' | 'build' | 'newestLevel']:
    | ClusterMemberInfo[Name]
    | null;
} & { readonly appVersion: string | null };

export async function showMembers(context: ClusterToolContext): Promise<number> {
  const report = await withNode(context, async (node) => {
    const membership = await queryMembers(context, node);
    const known = membership && !isJavaMember(node) ? await queryStates(context, node) : undefined;
    return membership && { membership, known, featureLevel: featureLevelOf(node) };
  });
  if (report === undefined) {
    return fail(context, 'timeout waiting for response from node');
  }
  const { membership, known, featureLevel } = report;
  const queriedId = membership.memberId;
  const members = (known ?? statesFromMembership(membership)).map(rowOf);
  const leaderId = members.find((member) => member.isLeader)?.id ?? null;
  const lines = [
    ...alignColumns([TABLE_HEADER, ...members.map(formatCells)]),
    ...(leaderId === null ? [`member ${queriedId} has no known leader`] : []),
  ];
  if (featureLevel !== undefined) {
    lines.push(
      `the cluster has feature level ${featureLevel.level}${featureLevel.isHeld ? ', and an operator holds that level so that it cannot rise' : ''}`,
    );
  }
  context.print(lines.join('\n'), { queriedId, leaderId, members, ...(featureLevel && { featureLevel }) });
  return EXIT_SUCCESS;
}

/** @returns undefined unless the member runs a typed service that has published its feature level. */
function featureLevelOf({ aeron: { countersReader } }: LiveNode): { level: number; isHeld: boolean } | undefined {
  const gaugeOf = (id: number) =>
    [countersReader.getCounterLabel(id), countersReader.getRoundedCounterValue(id)] as const;
  const gauges = new Map(readCounters(countersReader, SERVICE_METRIC_TYPE_ID, gaugeOf));
  const level = gauges.get('feature_level') ?? 0;
  return level === 0 ? undefined : { level, isHeld: gauges.get('feature_level_held') === 1 };
}

type PartialMemberInfo = Pick<ClusterMemberInfo, 'address' | 'id'> & Partial<ClusterMemberInfo>;

/** Queries the member for the leader's view of all members. @returns undefined while the member is starting. */
async function queryStates(context: ClusterToolContext, node: LiveNode): Promise<PartialMemberInfo[] | undefined> {
  const correlationId = node.aeron.nextCorrelationId();
  const response = await requestFromModule<'MemberRequest', OperatorResponseFields>(context, node, {
    name: 'MemberRequest',
    fields: memberRequestFields({ action: 'list', target: '', address: '' }, correlationId),
    timeoutMs: QUERY_TIMEOUT_MS,
    handlers: {
      OperatorResponse: (response) => (response.correlationId === correlationId ? response.toObject() : undefined),
    },
  });
  return response?.isDone ? JSON.parse(response.text) : undefined;
}

/** Derives the member states from a Java member's response. Only a leader knows the others' positions. */
function statesFromMembership(membership: ClusterMembership): PartialMemberInfo[] {
  const { activeMembers, currentTimeNs, leaderMemberId, memberId, passiveMembers } = membership;
  const responderLogPosition = activeMembers.find((member) => member.memberId === memberId)?.logPosition ?? 0;
  return [...activeMembers, ...passiveMembers].map((member): PartialMemberInfo => {
    const { memberId: id, ingressEndpoint, consensusEndpoint, logEndpoint, catchupEndpoint, archiveEndpoint } = member;
    const endpoints = [ingressEndpoint, consensusEndpoint, logEndpoint, catchupEndpoint, archiveEndpoint].join();
    const lastContactAgeMs =
      id === memberId ? 0 : Math.round((Number(currentTimeNs) - Number(member.timeOfLastAppendNs)) / NS_PER_MS);
    const hasReportedPosition = id === memberId || member.logPosition >= 0;
    const progress = { lastContactAgeMs, lagBytes: Math.max(0, responderLogPosition - member.logPosition) };
    return {
      id,
      address: addressOf(memberFromEndpoints({ id, endpoints })),
      isLeader: id === leaderMemberId,
      ...(activeMembers.includes(member) && { role: 'voter' }),
      ...(memberId === leaderMemberId && {
        isReachable: hasReportedPosition && lastContactAgeMs <= JAVA_CONTACT_TIMEOUT_MS,
        ...(hasReportedPosition && progress),
      }),
    };
  });
}

function rowOf(member: PartialMemberInfo): MemberRow {
  const { id, address, role = null, isLeader = false, isReachable = null, isInSync = null } = member;
  const known = (amount = -1): number | null => (amount < 0 ? null : amount);
  const appVersion = member.appVersion ? formatVersion(member.appVersion) : null;
  const versionFields = { appVersion, build: member.build || null, newestLevel: member.newestLevel || null };
  const lagFields = { lastContactAgeMs: known(member.lastContactAgeMs), lagBytes: known(member.lagBytes) };
  return { id, address, role, isLeader, isReachable, isInSync, ...lagFields, ...versionFields };
}

/** Formats one member in human-readable form. The address is printed in the form that the other commands accept. */
function formatCells(member: MemberRow): unknown[] {
  const { id, address, role, isLeader, lastContactAgeMs, lagBytes, appVersion, build, newestLevel } = member;
  return [
    id,
    address,
    isLeader ? 'leader' : (role ?? 'standby or learner'),
    stateText(member),
    isLeader || lagBytes === null ? '-' : formatBytes(lagBytes),
    isLeader || lastContactAgeMs === null ? '-' : `${formatDuration(lastContactAgeMs)} ago`,
    appVersion ?? '-',
    build ?? '-',
    newestLevel ?? '-',
  ];
}

function stateText({ isReachable, isInSync, lagBytes }: MemberRow): string {
  if (isReachable !== true) {
    return isReachable === null ? 'unknown' : 'not reachable';
  }
  return (lagBytes ?? 0) > 0 && isInSync !== true ? 'behind' : 'reachable';
}

function formatMembershipAsJava(membership: ClusterMembership): string {
  const { currentTimeNs, leaderMemberId, memberId } = membership;
  const activeMembers = membership.activeMembers.map((member) => formatMemberAsJava(member, leaderMemberId));
  const passiveMembers = membership.passiveMembers.map((member) => formatMemberAsJava(member, leaderMemberId));
  const fields = { currentTimeNs, leaderMemberId, memberId, activeMembers };
  return fieldsText(passiveMembers.length === 0 ? fields : { ...fields, passiveMembers });
}

/** Formats one member. The fields with constant values exist only for scripts that parse Java Aeron's output. */
function formatMemberAsJava(member: ClusterMemberStatus, leaderMemberId: number): string {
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
