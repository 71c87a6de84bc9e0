// SPDX-License-Identifier: Apache-2.0
/** Where a service is in the log, and which role its member has. */
import type { ClusterTimeUnit } from '@aeron/codecs/cluster';

/** What a member is in the cluster. */
export const CLUSTER_ROLES = ['FOLLOWER', 'CANDIDATE', 'LEADER'] as const;

/** One of {@link CLUSTER_ROLES}. */
export type ClusterRole = (typeof CLUSTER_ROLES)[number];

/** What the log tells a service, up to the entry that it handles. */
export interface LogState {
  /** -1 until the node has joined the cluster. */
  memberId: number;
  role: ClusterRole;
  logPosition: number;
  time: number;
  timeUnit: ClusterTimeUnitName | undefined;
  leadershipTermId: number;
}

/** Unit of the cluster's time stamps. */
export type ClusterTimeUnitName = keyof typeof ClusterTimeUnit;
