// SPDX-License-Identifier: Apache-2.0
/**
 * ClusterComponentType, generated from tools/codegen/tables/cluster/files.layout.ts: change the table, never this file.
 */

/** Which part of a cluster a mark file belongs to. CONTAINER: a service. */
export const ClusterComponentType = {
  UNKNOWN: 0,
  CONSENSUS_MODULE: 1,
  CONTAINER: 2,
  BACKUP: 3,
  STANDBY: 4,
} as const;
/** A value of {@link ClusterComponentType}. */
export type ClusterComponentType = (typeof ClusterComponentType)[keyof typeof ClusterComponentType];
