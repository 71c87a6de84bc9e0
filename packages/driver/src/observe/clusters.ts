// SPDX-License-Identifier: Apache-2.0
/**
 * Groups members into clusters, and diagnoses their topic consumers. See docs/internals/typed-services.md#consumers.
 */
import {
  type ConsumerState,
  type Diagnosis,
  type DriverState,
  type MemberState,
  MIN_REPORTED_DURATION_MS,
} from './driver-state.ts';
import { formatCount, formatDuration } from './format.ts';

/**
 * A consumer with no running instance counts as stuck once a message has waited this long for delivery. That leaves
 * enough time for the consumer's process to restart.
 */
const NO_INSTANCE_STUCK_AFTER_MS = 10_000;
/**
 * A running consumer that completes no messages counts as stuck once a message has waited this long for delivery. This
 * is twice the default deadline of a message handler.
 */
const NO_PROGRESS_STUCK_AFTER_MS = 60_000;
/** A consumer is behind once a message has waited this long for delivery, as in the alert AeronConsumerBehind. */
const BEHIND_AFTER_MS = 300_000;

export interface ClusterNode {
  readonly driver: DriverState;
  readonly member: MemberState;
}

export function isUp({ driver, member }: ClusterNode): boolean {
  return driver.status === 'running' && member.moduleState !== 'CLOSED';
}

export interface Cluster {
  /** Identifies the cluster. It contains no spaces, and stays the same when members join and leave. */
  readonly key: string;
  readonly nodes: readonly ClusterNode[];
  /**
   * The member whose counters are used to show the topics: the running member with the latest leadership term. It need
   * not be the leader, because all members have the same topics.
   */
  readonly referenceMember: ClusterNode | undefined;
}

/**
 * Groups the members into clusters. Most clusters have the cluster id 0, so the incarnation id is used to tell them
 * apart.
 *
 * Java members have no incarnation id, nor have members that stopped before they were seen. If two of them have the
 * same member id, it is unknown which members belong together, and each is shown alone.
 */
export function groupIntoClusters(drivers: readonly DriverState[]): Cluster[] {
  const all = drivers.flatMap((driver) => driver.members.map((member) => ({ driver, member })));
  return [...Map.groupBy(all, ({ member }) => [member.clusterId, incarnationOf(member, all) ?? []].flat().join('-'))]
    .flatMap(([key, nodes]) => {
      const ids = (nodes.some(isUp) ? nodes.filter(isUp) : nodes).flatMap(({ member }) => member.memberId ?? []);
      const isAmbiguous = !key.includes('-') && new Set(ids).size < ids.length;
      return isAmbiguous ? [...Map.groupBy(nodes, ({ driver }) => `${key}-${driver.id}`)] : [[key, nodes] as const];
    })
    .map(([key, nodes]) => ({ key, nodes, referenceMember: findReferenceMember(nodes) }));
}

/**
 * Returns a member's incarnation id. A Java member, or a member with an empty directory, has none. Such a member
 * inherits the incarnation id of the other members with its cluster id, on two conditions: they all share one
 * incarnation id, and no running member among them has the same member id.
 */
function incarnationOf(member: MemberState, all: readonly ClusterNode[]): string | null {
  const membersWithIncarnation = all.filter(
    (each) => each.member.clusterId === member.clusterId && each.member.incarnationId !== null,
  );
  const [firstId = null, secondId] = new Set(membersWithIncarnation.map((each) => each.member.incarnationId));
  const isMemberIdTaken = membersWithIncarnation.some((each) => isUp(each) && each.member.memberId === member.memberId);
  return member.incarnationId ?? (secondId === undefined && !isMemberIdTaken ? firstId : null);
}

function findReferenceMember(nodes: readonly ClusterNode[]): ClusterNode | undefined {
  const rankOf = ({ member }: ClusterNode): number => 2 * member.termId + Number(member.role === 'LEADER');
  return nodes
    .filter((node) => isUp(node) && node.member.electionState === 'CLOSED')
    .sort((a, b) => rankOf(b) - rankOf(a))[0];
}

/** A follower counts as unreachable after this long without contact. Normally it responds several times a second. */
const UNREACHABLE_AFTER_MS = 3000;

/** The followers with which this leader has had no contact for `UNREACHABLE_AFTER_MS`. */
export function unreachableFollowers({ followers }: MemberState): MemberState['followers'] {
  return followers.filter(({ lastContactMs }) => lastContactMs >= UNREACHABLE_AFTER_MS);
}

/** The followers that are in contact with this leader, but do not keep up. */
export function laggingFollowers({ followers }: MemberState): MemberState['followers'] {
  // A follower that has just died also falls behind. It is left out, and soon reported as unreachable.
  return followers.filter(
    ({ behindMs, lastContactMs }) => behindMs >= MIN_REPORTED_DURATION_MS && lastContactMs < MIN_REPORTED_DURATION_MS,
  );
}

/**
 * Whether the visible members show that the cluster can commit, or is about to elect a leader. A member keeps its role
 * for a few seconds after others have stopped, so the role alone is no evidence.
 */
export function hasQuorum({ nodes, referenceMember: reference }: Cluster): boolean {
  const fit = nodes.filter((node) => isUp(node) && node.member.problems.length === 0).map(({ member }) => member);
  const unfit = nodes.map(({ member }) => member).filter(({ memberId }) => fit.every((it) => it.memberId !== memberId));
  const hasLostLeader = unfit.some(
    ({ role, termId }) => role === 'LEADER' && termId >= (reference?.member.termId ?? 0),
  );
  if (reference === undefined || hasLostLeader || unfit.includes(reference.member)) {
    return fit.length > unfit.length;
  }
  const { followers } = reference.member;
  const missingIds = [...unfit, ...unreachableFollowers(reference.member)].map(({ memberId }) => memberId);
  const presentCount = 1 + followers.filter(({ memberId }) => !missingIds.includes(memberId)).length;
  return 2 * presentCount > 1 + followers.length;
}

export function clusterOf(member: MemberState, clusters: readonly Cluster[]): Cluster | undefined {
  return clusters.find(({ nodes }) => nodes.some((node) => node.member === member));
}

/** Whether other members are visible, and serve the clients without this one. */
export function isDispensable(member: MemberState, clusters: readonly Cluster[]): boolean {
  const cluster = clusterOf(member, clusters);
  const isLeader = member.role === 'LEADER' && cluster?.referenceMember?.member === member;
  return cluster !== undefined && cluster.nodes.length > 1 && !isLeader && hasQuorum(cluster);
}

/** Whether the cluster no longer needs a member that is down, because it was removed or runs on another driver. */
export function isRetired({ memberId }: MemberState, { nodes, referenceMember: reference }: Cluster): boolean {
  const followers = reference?.member.followers ?? [];
  return (
    nodes.some((node) => isUp(node) && node.member.memberId === memberId) ||
    (followers.length > 0 && followers.every((follower) => follower.memberId !== memberId))
  );
}

/** Formats a cluster's name: the cluster id, and the incarnation id if there is one. */
export function clusterText(key: string): string {
  return `Cluster ${key.replace(/-(.*)/, ' ($1)')}`;
}

export interface ConsumerStatus {
  /** The consumer's state. Messages that wait for a retry or a scheduled delay never make it worse than `waiting`. */
  readonly state: 'stuck' | 'behind' | 'waiting' | 'working' | 'up to date';
  readonly reason: string;
}

export function consumerStatusOf(consumer: ConsumerState): ConsumerStatus {
  const { lagMessages, overdueMs, instanceCount, retryingCount, delayedCount, done } = consumer;
  const overdueText = `a message has been waiting for delivery for ${formatDuration(overdueMs)}`;
  if (lagMessages === 0) {
    return { state: 'up to date', reason: instanceCount === 0 ? 'no instance is running' : '' };
  }
  if (instanceCount === 0) {
    return overdueMs >= NO_INSTANCE_STUCK_AFTER_MS
      ? { state: 'stuck', reason: `no instance is running, and ${overdueText}` }
      : { state: 'waiting', reason: 'no instance is running' };
  }
  if (overdueMs >= NO_PROGRESS_STUCK_AFTER_MS && consumer.idleMs >= NO_INSTANCE_STUCK_AFTER_MS) {
    return { state: 'stuck', reason: `it is running but completes no messages, and ${overdueText}` };
  }
  if (overdueMs >= BEHIND_AFTER_MS) {
    return { state: 'behind', reason: overdueText };
  }
  const waitReasons = [
    retryingCount > 0 ? `${formatCount(retryingCount, 'message')} waiting for a retry` : [],
    delayedCount > 0 ? `${formatCount(delayedCount, 'message')} delayed` : [],
  ].flat();
  return { state: waitReasons.length > 0 && done.rate === 0 ? 'waiting' : 'working', reason: waitReasons.join(', ') };
}

export function* diagnoseConsumer(consumer: ConsumerState, clusterKey: string): Generator<Diagnosis> {
  const { topic, name, deadLetterCount } = consumer;
  const { state, reason } = consumerStatusOf(consumer);
  const subject = `The consumer ${name} of the topic ${topic}`;
  const commandPrefix = `${clusterText(clusterKey)}: the command aeron-topics`;
  if (state === 'stuck' || state === 'behind') {
    yield {
      code: state === 'stuck' ? 'CONSUMER_STUCK' : 'CONSUMER_BEHIND',
      severity: state === 'stuck' ? 'critical' : 'warning',
      text: `${subject} is ${state}: ${reason}.`,
      advice: `${commandPrefix} why shows the consumer's instances and its oldest messages.`,
    };
  }
  if ((deadLetterCount ?? 0) > 0) {
    yield {
      code: 'DEAD_LETTERS',
      severity: 'warning',
      text: `${subject} has dead-lettered ${formatCount(deadLetterCount ?? 0, 'message')}.`,
      advice: `${commandPrefix} dead shows the dead letters, and aeron-topics redrive redelivers them.`,
    };
  }
}
