// SPDX-License-Identifier: Apache-2.0
/**
 * The decision at each member startup. The member continues, bootstraps an incarnation, joins an incarnation, is
 * repaired, or refuses to start. See docs/internals/recovery.md#startup.
 *
 * `identify` needs only the directory and the settings, and determines which member starts. `planStart` also uses the
 * other members' probe replies. In both functions, the first case that applies decides.
 */
import { addressOf, type ClusterMember, formatEndpoints, memberFromEndpoints } from '../config/cluster-members.ts';
import {
  findByEndpoint,
  initialMembersOf,
  type MemberConfiguration,
  type StoredMembership,
  withNewAddress,
} from './addresses.ts';
import { votersOf } from './configuration.ts';
import { type LogStateReport, NULL_VALUE } from './messages.ts';
import type { RepairCause } from './plan-recovery.ts';
import { chooseIncarnation, incarnationText, NO_INCARNATION } from './plan-rejoin.ts';
import { quorumSize } from './quorum.ts';
import { type Rejection, reject } from './start-rejections.ts';

/** Written by `restore` or `force-new-cluster` to start an incarnation. See docs/internals/recovery.md#incarnations. */
export interface IncarnationOrigin {
  /** A non-zero id that is equal on all members restored from the same backup with the same member list. */
  readonly sourceId: number;
  /** The disk ids of the members that started the incarnation. Empty until the incarnation has started. */
  readonly initialDiskIds: readonly number[];
  /** The end of the restored log. Set only after a restore to new addresses, as the original cluster may still run. */
  readonly copiedPosition?: number | undefined;
}

/** The cluster information in the member record. */
export interface StartRecord {
  /**
   * Identifies the cluster; see docs/internals/recovery.md#incarnations. It is undefined until the member has queried
   * the other members, and 0 in a cluster with Java members.
   */
  readonly incarnationId?: number | undefined;
  readonly origin?: IncarnationOrigin | undefined;
  /** The id of this member. `configuration` lists all members. */
  readonly memberId?: number | undefined;
  readonly configuration?: MemberConfiguration | undefined;
  /** Only in the directory of a backup: the members of the cluster that it copies. */
  readonly backedUpConfiguration?: MemberConfiguration | undefined;
  /**
   * The address of a member of another cluster that made contact before this member had an incarnation. It is persisted
   * so that this member still refuses to bootstrap after a restart.
   */
  readonly foreignMemberAddress?: string | undefined;
}

/** Whether `restore` or `force-new-cluster` requested a new incarnation that has not started yet. */
export function awaitsIncarnation({ incarnationId, origin }: StartRecord): boolean {
  return origin !== undefined && incarnationId === undefined;
}

// The settings that determine a member's identity.

export interface StartSettings {
  readonly join: readonly string[];
  readonly member: ClusterMember;
  readonly members: readonly ClusterMember[];
  /** The setting `membersCheck`. With the value `ids`, members may list different endpoints for the same member. */
  readonly membersCheck: string;
}

/** The result of `identify`. The action `join` means that the member must request its id from a running cluster. */
export type Identity =
  { readonly action: 'start'; readonly membership: StoredMembership } | { readonly action: 'join' };

/**
 * Determines the member id and the cluster configuration with which this process starts. Both come from the settings if
 * the directory does not belong to a cluster yet, or if the cluster has Java members. Otherwise both come from the
 * directory, and the settings supply only addresses: this member's, and those of initial members that never moved.
 */
export function identify(settings: StartSettings, record: StartRecord): Identity | Rejection {
  const { configuration: stored, incarnationId = NO_INCARNATION } = record;
  const { join, member } = settings;
  if (record.backedUpConfiguration !== undefined) {
    return reject('IS_BACKUP', '');
  }
  if (awaitsIncarnation(record)) {
    return stored === undefined ? reject('RESTORE_INCOMPLETE', '') : identifyRestored(settings, record, stored);
  }
  const isInitialMembership = stored?.changeTermId === NULL_VALUE;
  if (
    stored === undefined ||
    (isInitialMembership && (incarnationId === NO_INCARNATION || record.memberId === undefined))
  ) {
    return join.length > 0 ? { action: 'join' } : identifyInitialMember(settings, record);
  }
  const listsInitialMembers = listsInitialMembersOf(settings, stored);
  const initialMembers = initialMembersOf(settings.members).members;
  const members = stored.members.map((each, index) =>
    listsInitialMembers && each.moveCount === 0 && each.id !== member.id ? (initialMembers[index] ?? each) : each,
  );
  const expectedId = listsInitialMembers ? member.id : findByEndpoint(members, member)?.id;
  const memberId = record.memberId ?? expectedId;
  if (memberId === undefined) {
    const storedAddresses = members.map((each) => addressOf(memberFromEndpoints(each))).join(' ');
    return reject('NOT_IN_DIRECTORY', `endpoints=${formatEndpoints(member)} storedMembers=[${storedAddresses}]`);
  }
  return (
    standaloneJoinRejection(settings, stored) ??
    wrongOwnerRejection(memberId, expectedId ?? memberId) ??
    startAs(memberId, withNewAddress({ ...stored, members }, { ...member, id: memberId }))
  );
}

/** Rejects another member's directory, because the votes and entries on a copied disk would count twice. */
export function wrongOwnerRejection(foundMemberId: number | undefined, memberId: number): Rejection | undefined {
  return foundMemberId === undefined || foundMemberId === memberId
    ? undefined
    : reject('OTHER_OWNER', `foundMemberId=${foundMemberId} memberId=${memberId}`);
}

function identifyInitialMember({ member, members }: StartSettings, record: StartRecord): Identity | Rejection {
  const { termId = NULL_VALUE, members: lastMembers = [] } = record.configuration ?? {};
  // Reject a shorter member list, whose members could form a separate quorum and start a second incarnation.
  const fewerMembersRejection = reject(
    'FEWER_MEMBERS',
    `memberCount=${members.length} lastMemberCount=${lastMembers.length}`,
  );
  return (
    wrongOwnerRejection(record.memberId, member.id) ??
    (members.length < lastMembers.length
      ? fewerMembersRejection
      : startAs(member.id, { ...initialMembersOf(members), termId }))
  );
}

/** Identifies a member after `restore` or `force-new-cluster`, whose member list overrides the settings. */
function identifyRestored(
  settings: StartSettings,
  record: StartRecord,
  stored: MemberConfiguration,
): Identity | Rejection {
  const { member } = settings;
  const [only, second] = stored.members;
  // The single member that `force-new-cluster` leaves may start at any address, because no other member needs to find
  // it.
  if (only !== undefined && second === undefined && record.memberId === only.id) {
    return (
      standaloneJoinRejection(settings, stored) ?? startAs(only.id, withNewAddress(stored, { ...member, id: only.id }))
    );
  }
  const initialMembers = initialMembersOf(settings.members).members;
  const listsInitialMembers = listsInitialMembersOf(settings, stored);
  const members = listsInitialMembers && settings.membersCheck === 'ids' ? initialMembers : stored.members;
  const ownEntry = members.find(({ endpoints }) => endpoints === formatEndpoints(member));
  const hasDifferentEndpoints = members.some(
    (each, index) => each.moveCount === 0 && each.endpoints !== initialMembers[index]?.endpoints,
  );
  if (ownEntry === undefined || (listsInitialMembers && (hasDifferentEndpoints || ownEntry.id !== member.id))) {
    const restored = stored.members.map((each) => addressOf(memberFromEndpoints(each))).join(' ');
    return reject(
      'NOT_IN_BACKUP',
      `restoredMembers=[${restored}] named=[${settings.members.map(addressOf).join(' ')}]`,
    );
  }
  return (
    standaloneJoinRejection(settings, stored) ??
    wrongOwnerRejection(record.memberId, ownEntry.id) ??
    startAs(ownEntry.id, { ...stored, members })
  );
}

function listsInitialMembersOf({ join, members }: StartSettings, stored: MemberConfiguration): boolean {
  const idsOf = (list: readonly { readonly id: number }[]): string => list.map(({ id }) => id).join();
  return stored.changeTermId === NULL_VALUE && join.length === 0 && idsOf(stored.members) === idsOf(members);
}

function standaloneJoinRejection({ join, member }: StartSettings, stored: MemberConfiguration): Rejection | undefined {
  const isAlone = stored.changeTermId === NULL_VALUE && stored.members.length === 1;
  return isAlone && join.length > 0 && !join.includes(member.ingressEndpoint)
    ? reject('OWN_CLUSTER', `join=${join}`)
    : undefined;
}

function startAs(memberId: number, configuration: MemberConfiguration): Identity {
  return { action: 'start', membership: { memberId, configuration } };
}

// The fields of a probe reply that `planStart` uses.

export type ProbedLogState = Pick<
  LogStateReport,
  | 'candidateTermId'
  | 'diskId'
  | 'initialMembers'
  | 'hasLostData'
  | 'incarnationId'
  | 'isBootstrapping'
  | 'memberId'
  | 'sourceId'
>;

export interface StartInfo extends StartRecord, StoredMembership {
  readonly memberId: number;
  readonly configuration: MemberConfiguration;
  readonly diskId: number;
  /** The incarnation id to use if this member starts a new incarnation. */
  readonly randomId: number;
  /** The kind of data loss, if other members must supply the data. */
  readonly missingData: RepairCause['kind'] | undefined;
  readonly isRejoinEnabled: boolean;
  /** Whether the member has waited `aeron.cluster.bootstrap.delay` for an existing cluster to contact it. */
  readonly hasListened: boolean;
  /** Whether the running voters have had time to reply. */
  readonly hasWaitedForReplies: boolean;
  /** The probe replies of the other voters. */
  readonly probeReplies: readonly ProbedLogState[];
  /** The voters that recently queried this member's log state. */
  readonly probingIds: readonly number[];
  readonly hasJavaMember: boolean;
  /** The latest term in which this member heard from a leader, or -1. */
  readonly leadershipTermId: number;
}

export type StartPlan =
  | Rejection
  | { readonly action: 'wait' }
  | {
      /** With `repair`, the member copies its data from the others. Otherwise it keeps its own data. */
      readonly action: 'continue' | 'bootstrap' | 'join' | 'repair';
      readonly incarnationId: number;
      readonly initialDiskIds?: readonly number[];
    };

type StartRuleCheck = (info: StartInfo) => StartPlan | false | undefined;

const WAIT = { action: 'wait' } as const;

const OWN_INCARNATION_RULES = {
  OWN_INCARNATION: ({ incarnationId = NO_INCARNATION, missingData }) =>
    incarnationId !== NO_INCARNATION && { action: missingData === undefined ? 'continue' : 'repair', incarnationId },
} satisfies Record<string, StartRuleCheck>;

const NEW_INCARNATION_RULES = {
  FOREIGN_MEMBER: ({ foreignMemberAddress }) =>
    foreignMemberAddress !== undefined && reject('CLUSTER_RUNNING', `sender=${foreignMemberAddress}`),
  OLD_INCARNATION: (info) => {
    const sameSourceIncarnationIds = startedFromSameSource(info).map(({ incarnationId }) => incarnationId);
    return clusterRunningRejection(
      info.probeReplies.find(
        ({ incarnationId }) => incarnationId !== NO_INCARNATION && !sameSourceIncarnationIds.includes(incarnationId),
      ),
    );
  },
  NOT_LISTENED: ({ hasListened }) => !hasListened && WAIT,
  RESTORED_BESIDE_JAVA: ({ hasJavaMember, missingData }) =>
    hasJavaMember && { action: missingData === undefined ? 'join' : 'repair', incarnationId: NO_INCARNATION },
  INITIAL_DISK: (info) => {
    const startedPeer = startedFromSameSource(info).find((reply) => isInitialDisk(reply, info.diskId));
    const initialDiskIds = startedPeer?.initialMembers.map(({ diskId }) => diskId) ?? [];
    return (
      info.missingData === undefined &&
      startedPeer && { action: 'join', incarnationId: startedPeer.incarnationId, initialDiskIds }
    );
  },
  // The incarnation started without this member's current disk. The member may have voted in it with an earlier disk,
  // so it is treated as if it had lost its disk.
  LATE_DISK: (info) => {
    const { incarnationId } = startedFromSameSource(info)[0] ?? {};
    const hasRunningQuorum =
      info.probeReplies.filter((reply) => reply.incarnationId === incarnationId).length >= quorumOf(info);
    return (
      incarnationId !== undefined &&
      hasRunningQuorum && { action: info.isRejoinEnabled ? 'repair' : 'join', incarnationId }
    );
  },
  // Other members started an incarnation from the same backup. If a quorum of the restored members took no part in that
  // start, the incarnation stems from an earlier restore, and the member refuses to start. Otherwise the member waits.
  EARLIER_RESTORE: (info) => {
    const [startedPeer] = startedFromSameSource(info);
    const excludedDiskIds = readyDiskIds(info).filter(
      (diskId) => startedPeer !== undefined && !isInitialDisk(startedPeer, diskId),
    );
    return startedPeer && ((excludedDiskIds.length >= quorumOf(info) && clusterRunningRejection(startedPeer)) || WAIT);
  },
  // The voter with the lowest id chooses the incarnation id, so that only one id is chosen. It first waits briefly for
  // all voters, because a voter that arrives late must copy the data from the others.
  MAJORITY: (info) => {
    const { probingIds, configuration, probeReplies, hasWaitedForReplies, memberId, origin, randomId } = info;
    const { ids } = votersOf(configuration, memberId);
    const initialDiskIds = readyDiskIds(info);
    // A voter that probed this member but did not reply may be busy storing an incarnation id that it chose. Include it
    // in the search for the lowest member id, so that this member does not choose a second incarnation id.
    const unreachableIds = probingIds.filter((id) => !probeReplies.some((reply) => reply.memberId === id));
    const restoredIds = probeReplies
      .filter((reply) => reply.sourceId === origin?.sourceId)
      .map((reply) => reply.memberId);
    const hasLowestMemberId = [...unreachableIds, ...restoredIds].every((id) => id > memberId);
    const hasEnoughMembers = initialDiskIds.length >= (hasWaitedForReplies ? quorumOf(info) : ids.length);
    const canStart = isVoter(info) && info.missingData === undefined && hasLowestMemberId && hasEnoughMembers;
    return canStart ? { action: 'bootstrap', incarnationId: randomId, initialDiskIds } : WAIT;
  },
} satisfies Record<string, StartRuleCheck>;

const NO_INCARNATION_RULES = {
  // A majority has lost its disks, so the remaining members may be missing calls that the cluster already acknowledged.
  // Only an operator may accept the loss of those calls, with a command that starts a new incarnation. The member waits
  // until then. It also waits while the loss is uncertain because replies are missing. `explainWait` distinguishes the
  // two cases.
  MAJORITY_LOST: (info) => hasLostMajority(info) && WAIT,
  OTHERS_HAVE_INCARNATION: (info) =>
    info.probeReplies.some(({ incarnationId }) => incarnationId !== NO_INCARNATION) &&
    planWithChosenIncarnation(info, 'join', info.diskId),
  LISTENING: ({ hasListened, incarnationId }) => incarnationId === undefined && !hasListened && WAIT,
  // Another cluster contacted this member. Refuse to start, but first give the configured members time to reply. If
  // this member knows of a membership change, skip this rule, because it then waits for the new voters.
  CLAIMED: ({ configuration, hasWaitedForReplies, incarnationId, foreignMemberAddress }) =>
    incarnationId === undefined &&
    foreignMemberAddress !== undefined &&
    configuration.changeTermId === NULL_VALUE &&
    (hasWaitedForReplies ? reject('CLAIMED', `sender=${foreignMemberAddress}`) : WAIT),
  OTHERS_RESTORED: ({ probeReplies }) => probeReplies.some(({ sourceId }) => sourceId !== 0) && WAIT,
  // The member starts now, and queries the others for the incarnation id while it runs.
  DEFERRED_INCARNATION: (info) =>
    (info.incarnationId === NO_INCARNATION || (!info.isRejoinEnabled && !hasNoOtherVoters(info))) &&
    info.missingData === undefined && { action: 'continue', incarnationId: NO_INCARNATION },
  FIRST_START: (info) => planWithChosenIncarnation(info, 'bootstrap', mayBootstrap(info) ? info.diskId : 0),
} satisfies Record<string, StartRuleCheck>;

export type StartRule =
  keyof typeof OWN_INCARNATION_RULES | keyof typeof NEW_INCARNATION_RULES | keyof typeof NO_INCARNATION_RULES;

export function planStart(info: StartInfo): StartPlan & { readonly row: StartRule } {
  const rules = awaitsIncarnation(info) ? NEW_INCARNATION_RULES : { ...OWN_INCARNATION_RULES, ...NO_INCARNATION_RULES };
  const plans = Object.entries<StartRuleCheck>(rules).flatMap(([row, decide]) => {
    const plan = decide(info);
    return plan ? { ...plan, row: row as StartRule } : [];
  });
  return plans[0] as (typeof plans)[number]; // the last rule of each table always returns a plan
}

/**
 * Whether the member may bootstrap a cluster. A member that knows of an existing cluster may not. It also withholds its
 * disk id, which stops the other members from bootstrapping.
 */
export function mayBootstrap(record: StartRecord): boolean {
  const hasSeenMembershipChange = !awaitsIncarnation(record) && record.configuration?.changeTermId !== NULL_VALUE;
  return record.incarnationId !== undefined || (record.foreignMemberAddress === undefined && !hasSeenMembershipChange);
}

/**
 * Whether a quorum of the existing incarnation's members may have lost their disks. That is the case if this member's
 * disk is empty, and the members with empty disks form a quorum. A member under repair counts as empty until it has
 * caught up, unless the leader of the latest term is still running, because that leader has all entries.
 */
function hasLostMajority(info: StartInfo): boolean {
  const { configuration, diskId, probeReplies, hasJavaMember, incarnationId, missingData, leadershipTermId, memberId } =
    info;
  const memberCount = votersOf(configuration, memberId).otherIds.length + 1;
  const peerIncarnationIds = probeReplies.map((reply) => reply.incarnationId).filter((id) => id !== NO_INCARNATION);
  if (
    missingData !== 'EMPTY' ||
    incarnationId !== undefined ||
    hasJavaMember ||
    peerIncarnationIds.length === 0 ||
    !isVoter(info)
  ) {
    return false;
  }
  // An empty disk without an incarnation id is not always a lost disk. At a bootstrap, the initial members store the
  // incarnation id at different times, and this member may just be late. To detect that case, recompute the incarnation
  // id from the disk ids.
  const beforeBootstrap = {
    probeReplies: probeReplies.map((reply) => ({ ...reply, incarnationId: NO_INCARNATION })),
    hasJavaMember,
  };
  const isInitialMember = peerIncarnationIds[0] === chooseIncarnation({ diskId }, memberCount, beforeBootstrap);
  const hasLeader = leadershipTermId >= Math.max(0, ...probeReplies.map((reply) => reply.candidateTermId));
  const lostDiskReplies = probeReplies.filter(
    (reply) => reply.incarnationId === NO_INCARNATION || (reply.hasLostData && !hasLeader),
  );
  return !isInitialMember && lostDiskReplies.length + 1 >= quorumSize(memberCount);
}

function planWithChosenIncarnation(info: StartInfo, action: 'bootstrap' | 'join', diskId: number): StartPlan {
  const memberCount = votersOf(info.configuration, info.memberId).otherIds.length + 1;
  const incarnationId = chooseIncarnation({ diskId, incarnationId: info.incarnationId }, memberCount, info);
  if (incarnationId === undefined) {
    return WAIT;
  }
  if (action === 'bootstrap' && incarnationId !== NO_INCARNATION && (info.missingData ?? 'EMPTY') === 'EMPTY') {
    return { action, incarnationId };
  }
  return { action: info.missingData === undefined ? 'join' : 'repair', incarnationId };
}

function hasNoOtherVoters({ configuration, memberId }: StartInfo): boolean {
  return votersOf(configuration, memberId).otherIds.length === 0;
}

function isVoter({ configuration, memberId }: StartInfo): boolean {
  return votersOf(configuration, memberId).includesSelf;
}

function quorumOf({ configuration, memberId }: StartInfo): number {
  return votersOf(configuration, memberId).quorum;
}

/** The members that started an incarnation from the same restored data as this member. */
function startedFromSameSource({ probeReplies, origin }: StartInfo): ProbedLogState[] {
  return probeReplies.filter(
    ({ incarnationId, sourceId }) => incarnationId !== NO_INCARNATION && sourceId === origin?.sourceId,
  );
}

/** The disks of the voters that are ready to start an incarnation from the same source as this member. */
function readyDiskIds(info: StartInfo): number[] {
  const { diskId, probeReplies, origin } = info;
  const ready = probeReplies.filter(
    (reply) => reply.isBootstrapping && reply.sourceId === origin?.sourceId && reply.diskId !== 0,
  );
  return [...(isVoter(info) ? [diskId] : []), ...ready.map((reply) => reply.diskId)];
}

function isInitialDisk({ initialMembers }: ProbedLogState, diskId: number): boolean {
  return initialMembers.some((initialMember) => initialMember.diskId === diskId);
}

function clusterRunningRejection(reply: ProbedLogState | undefined): Rejection | undefined {
  return (
    reply &&
    reject('CLUSTER_RUNNING', `memberId=${reply.memberId} incarnationId=${incarnationText(reply.incarnationId)}`)
  );
}
