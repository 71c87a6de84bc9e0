// SPDX-License-Identifier: Apache-2.0
/** ClusterAction, generated from tools/codegen/tables/cluster/common.layout.ts: change the table, never this file. */

/** An action that all members take at a position of the log. */
export const ClusterAction = {
  SUSPEND: 0,
  RESUME: 1,
  SNAPSHOT: 2,
} as const;
/** A value of {@link ClusterAction}. */
export type ClusterAction = (typeof ClusterAction)[keyof typeof ClusterAction];
