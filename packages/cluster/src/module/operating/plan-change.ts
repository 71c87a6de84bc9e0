// SPDX-License-Identifier: Apache-2.0
/** Decides what a leader does with a membership change request. See docs/internals/consensus.md#membership-changes. */
import { isAeronError, isLoopbackEndpoint } from '@aeron/core/internal';
import {
  addressOf,
  boundEndpoints,
  type ClusterMember,
  endpointProblem,
  formatEndpoints,
  memberFromAddress,
  memberFromEndpoints,
} from '../../config/cluster-members.ts';
import {
  type AddressedMember,
  findByEndpoint,
  type MemberConfiguration,
  withNewAddress,
} from '../../consensus/addresses.ts';
import { type MemberRole, votersOf } from '../../consensus/configuration.ts';
import type { MemberRequest } from '../../protocol/member-request.ts';

export const MAX_MEMBER_COUNT = 32;
/** The maximum total length of all endpoints, so that a configuration fits one message at any term length. */
const MAX_ENDPOINTS_LENGTH = 7000;
/** The maximum length, in characters, of the member list in an error message. */
const MAX_MEMBER_LIST_LENGTH = 1000;

export interface LeaderInfo {
  readonly leaderId: number;
  /** The other members that are in contact with the leader and have caught up. */
  readonly inSyncIds: readonly number[];
}

export type ChangePlan = { readonly text: string } & (
  | { readonly type: 'done'; readonly memberId?: number }
  | { readonly type: 'change'; readonly configuration: MemberConfiguration }
  /** The change removes or moves the leader, so leadership must be transferred first. */
  | { readonly type: 'transfer' }
  /** The change is not safe now, but may become safe when a member has caught up. */
  | { readonly type: 'unsafe' }
  | { readonly type: 'invalid' }
);

export function planChange(current: MemberConfiguration, request: MemberRequest, info: LeaderInfo): ChangePlan {
  try {
    const plan = planRequestedChange(current, request, info);
    return plan.type === 'change' ? (checkSafety(current, plan.configuration, info) ?? plan) : plan;
  } catch (error) {
    if (isAeronError(error, 'CONFIGURATION')) {
      return { type: 'invalid', text: error.message };
    }
    throw error;
  }
}

function planRequestedChange(
  current: MemberConfiguration,
  { action, address, target }: MemberRequest,
  info: LeaderInfo,
): ChangePlan {
  if (action === 'list') {
    return { type: 'done', text: '' };
  }
  if (action === 'withdraw') {
    return {
      type: 'invalid',
      text: 'a membership change can be withdrawn only on the member that received it from cluster-tool',
    };
  }
  if (action === 'add' || action === 'addStandby') {
    return planAddition(current, target, action === 'add' ? 'learner' : 'standby');
  }
  const moved = action === 'move' ? memberFromAddress(0, address) : undefined;
  // After a move, no member has the old address. So a retried request finds the member by its new address.
  const member =
    findMember(current, target) ?? (isMemberId(target) ? undefined : moved && findByEndpoint(current.members, moved));
  if (member === undefined) {
    const wasMember = isMemberId(target) && Number(target) < current.nextMemberId;
    const known = current.members.map((each) => `${each.id}=${addressOf(memberFromEndpoints(each))}`).join(' ');
    const text = `the cluster has no such member: ${isMemberId(target) ? 'memberId' : 'address'}=${target}`;
    return wasMember && action === 'remove'
      ? { type: 'done', text: `member ${target} was removed` }
      : {
          type: 'invalid',
          text: `${text}${wasMember ? ', it was removed' : ''}. Its members are ${known.slice(0, MAX_MEMBER_LIST_LENGTH)}`,
        };
  }
  const { id } = member;
  if (action === 'find') {
    return donePlan(member);
  }
  if (action === 'remove') {
    const members = current.members.filter((each) => each !== member);
    return { type: 'change', configuration: { ...current, members }, text: `removes member ${id}` };
  }
  if (moved !== undefined) {
    return planMove(current, member, { ...moved, id }, address);
  }
  if (member.role === 'voter') {
    return donePlan(member);
  }
  if (!info.inSyncIds.includes(id)) {
    return { type: 'unsafe', text: `a member must be running and caught up to become a voter: memberId=${id}` };
  }
  const members = current.members.map((each) => (each === member ? { ...each, role: 'voter' as const } : each));
  return { type: 'change', configuration: { ...current, members }, text: `promotes member ${id}` };
}

function planMove(
  current: MemberConfiguration,
  member: AddressedMember,
  moved: ClusterMember,
  address: string,
): ChangePlan {
  if (formatEndpoints(moved) === member.endpoints) {
    return donePlan(member);
  }
  // A move must change the consensus endpoint. Otherwise the member would keep running, announce its own endpoints
  // again, and so undo the change.
  if (findByEndpoint([member], moved) !== undefined) {
    const details = `memberId=${member.id} endpoint=${moved.consensusEndpoint}`;
    return {
      type: 'invalid',
      text: `cannot move a member unless its consensus endpoint changes: ${details}. To change only its other endpoints, restart the member with the new ones`,
    };
  }
  return {
    type: 'change',
    configuration: withNewAddress(current, moved),
    text: `changes the address of member ${member.id} to ${address}`,
  };
}

function planAddition(current: MemberConfiguration, address: string, role: MemberRole): ChangePlan {
  const id = current.nextMemberId;
  const added = memberFromAddress(id, address);
  const known = findByEndpoint(current.members, added);
  if (known !== undefined && role === 'standby' && known.role !== role) {
    const details = `memberId=${known.id} role=${known.role}`;
    return { type: 'invalid', text: `the member at this address is not a standby: ${details}. Remove it first` };
  }
  if (known !== undefined) {
    return donePlan(known);
  }
  const members = [...current.members, { id, role, endpoints: formatEndpoints(added), moveCount: 0 }];
  const text = `adds member ${id} as a ${role} at ${addressOf(added)}`;
  return { type: 'change', configuration: { ...current, nextMemberId: id + 1, members }, text };
}

function checkSafety(
  current: MemberConfiguration,
  next: MemberConfiguration,
  info: LeaderInfo,
): ChangePlan | undefined {
  const { leaderId, inSyncIds } = info;
  const keepsAddress = (id: number): boolean =>
    next.members.some(
      (each) => each.id === id && current.members.some((old) => old.id === id && old.endpoints === each.endpoints),
    );
  const addedOrMovedMember = next.members.find(({ id }) => !keepsAddress(id));
  const problem =
    addedOrMovedMember &&
    addressProblem(
      memberFromEndpoints(addedOrMovedMember),
      next.members.filter((each) => each !== addedOrMovedMember).map(memberFromEndpoints),
    );
  if (problem !== undefined) {
    return { type: 'invalid', text: problem };
  }
  const length = next.members.reduce((sum, each) => sum + each.endpoints.length, 0);
  if (next.members.length > Math.max(MAX_MEMBER_COUNT, current.members.length) || length > MAX_ENDPOINTS_LENGTH) {
    const limits = `at most ${MAX_MEMBER_COUNT} members, with up to ${MAX_ENDPOINTS_LENGTH} characters of endpoints`;
    return {
      type: 'invalid',
      text: `a cluster can have ${limits}: memberCount=${next.members.length} length=${length}`,
    };
  }
  const { ids, quorum } = votersOf(next, leaderId);
  if (ids.length === 0) {
    return { type: 'invalid', text: `the last voter cannot be removed: memberId=${leaderId}` };
  }
  // A moved member does not count as ready, because it stops and stays down until it is started at its new address.
  const readyIds = ids.filter((id) => (id === leaderId || inSyncIds.includes(id)) && keepsAddress(id));
  if (readyIds.length < quorum) {
    const counts = `voterIds=${ids} readyIds=${readyIds} quorum=${quorum}`;
    return {
      type: 'unsafe',
      text: `the change would cause a loss of quorum: ${counts}. Start the voters that are not ready, or remove them first`,
    };
  }
  return keepsAddress(leaderId)
    ? undefined
    : { type: 'transfer', text: `member ${leaderId} is transferring leadership before the change can be made` };
}

/** Checks that each endpoint of a new address is unused and reachable. @returns the problem, or undefined. */
function addressProblem(member: ClusterMember, others: readonly ClusterMember[]): string | undefined {
  const normalizeEndpoint = (endpoint: string): string => endpoint.toLowerCase().replace(/^localhost:/, '127.0.0.1:');
  const usedEndpoints = others.flatMap(boundEndpoints).map(normalizeEndpoint);
  const isLoopbackAllowed = usedEndpoints.length === 0 || usedEndpoints.some(isLoopbackEndpoint);
  // Only the catch-up endpoint may have port 0, because only its bound port is announced to the others.
  const { archiveEndpoint, consensusEndpoint, ingressEndpoint, logEndpoint } = member;
  const wildcardPortEndpoints = [ingressEndpoint, consensusEndpoint, logEndpoint, archiveEndpoint].filter((each) =>
    each.endsWith(':0'),
  );
  for (const endpoint of [...wildcardPortEndpoints, ...boundEndpoints(member)]) {
    const problem =
      endpointProblem(endpoint) ??
      (isLoopbackEndpoint(endpoint) && !isLoopbackAllowed
        ? 'the other members cannot reach a loopback address'
        : undefined) ??
      (usedEndpoints.includes(normalizeEndpoint(endpoint))
        ? 'the endpoint is in use elsewhere in the member list'
        : undefined);
    if (problem !== undefined) {
      return `${problem}: endpoint=${endpoint}`;
    }
    usedEndpoints.push(normalizeEndpoint(endpoint));
  }
  return undefined;
}

function donePlan(member: AddressedMember): ChangePlan {
  const text = `member ${member.id} is a ${member.role}: address=${addressOf(memberFromEndpoints(member))}`;
  return { type: 'done', text, memberId: member.id };
}

function isMemberId(target: string): boolean {
  return /^\d{1,9}$/.test(target);
}

/** Finds a member by its id, its address or its ingress endpoint. @throws ConfigurationError for any other string. */
export function findMember({ members }: MemberConfiguration, target: string): AddressedMember | undefined {
  if (isMemberId(target)) {
    return members.find(({ id }) => id === Number(target));
  }
  return (
    members.find((each) => memberFromEndpoints(each).ingressEndpoint === target) ??
    findByEndpoint(members, memberFromAddress(0, target))
  );
}
