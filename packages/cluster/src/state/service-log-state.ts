// SPDX-License-Identifier: Apache-2.0
/** The position of a service in the log, and the role of its member. */
import type { CloseReason, ClusterTimeUnit } from '@aeron/codecs/internal-cluster';

/** The roles that a member can have. */
export const CLUSTER_ROLES = ['FOLLOWER', 'CANDIDATE', 'LEADER'] as const;

/** One of {@link CLUSTER_ROLES}. */
export type ClusterRole = (typeof CLUSTER_ROLES)[number];

/** This member's id and endpoints, and the list of voters. The strings have the same format as in the settings. */
export interface AnnouncedMembers {
  readonly memberId: number;
  readonly endpoints: string;
  readonly voters: string;
}

/** The state of the log as of the entry that the service is handling. */
export interface ServiceLogState {
  /** This member's id, or -1 until the node has joined the cluster. */
  memberId: number;
  incarnationId?: string | undefined;
  /** The members, as the consensus module last reported them. A Java module does not report them. */
  members?: AnnouncedMembers | undefined;
  role: ClusterRole;
  logPosition: number;
  time: number;
  /** The exact value of `time`, set only if it exceeds 2^53. */
  timeExact: bigint | undefined;
  timeUnit: ClusterTimeUnitName | undefined;
  leadershipTermId: number;
}

/** Unit of the cluster's timestamps. */
export type ClusterTimeUnitName = keyof typeof ClusterTimeUnit;

/** Why a session closed. */
export type SessionCloseReason = keyof typeof CloseReason;
