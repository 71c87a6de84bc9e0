// SPDX-License-Identifier: Apache-2.0
/**
 * AdminRequestType, generated from tools/codegen/tables/cluster/common.layout.ts: change the table, never this file.
 */

/** Type of an administrative request. */
export const AdminRequestType = {
  SNAPSHOT: 0,
} as const;
/** A value of {@link AdminRequestType}. */
export type AdminRequestType = (typeof AdminRequestType)[keyof typeof AdminRequestType];
