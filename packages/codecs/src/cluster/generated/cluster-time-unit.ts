// SPDX-License-Identifier: Apache-2.0
/** ClusterTimeUnit, generated from tools/codegen/tables/cluster/common.layout.ts: change the table, never this file. */

/** Unit of the cluster time. */
export const ClusterTimeUnit = {
  MILLIS: 0,
  MICROS: 1,
  NANOS: 2,
} as const;
/** A value of {@link ClusterTimeUnit}. */
export type ClusterTimeUnit = (typeof ClusterTimeUnit)[keyof typeof ClusterTimeUnit];
