// SPDX-License-Identifier: Apache-2.0
/**
 * AdminResponseCode, generated from tools/codegen/tables/cluster/common.layout.ts: change the table, never this file.
 */

/** Result of an administrative request. */
export const AdminResponseCode = {
  OK: 0,
  ERROR: 1,
  UNAUTHORISED_ACCESS: 2,
} as const;
/** A value of {@link AdminResponseCode}. */
export type AdminResponseCode = (typeof AdminResponseCode)[keyof typeof AdminResponseCode];
