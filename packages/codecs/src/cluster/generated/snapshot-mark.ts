// SPDX-License-Identifier: Apache-2.0
/** SnapshotMark, generated from tools/codegen/tables/cluster/common.layout.ts: change the table, never this file. */

/** Parts of a snapshot. */
export const SnapshotMark = {
  BEGIN: 0,
  SECTION: 1,
  END: 2,
} as const;
/** A value of {@link SnapshotMark}. */
export type SnapshotMark = (typeof SnapshotMark)[keyof typeof SnapshotMark];
