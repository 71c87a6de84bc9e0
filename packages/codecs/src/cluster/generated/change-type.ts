// SPDX-License-Identifier: Apache-2.0
/** ChangeType, generated from tools/codegen/tables/cluster/common.layout.ts: change the table, never this file. */

/** Type of a membership change. */
export const ChangeType = {
  JOIN: 0,
  QUIT: 1,
} as const;
/** A value of {@link ChangeType}. */
export type ChangeType = (typeof ChangeType)[keyof typeof ChangeType];
