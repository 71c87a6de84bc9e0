// SPDX-License-Identifier: Apache-2.0
/** CloseReason, generated from tools/codegen/tables/cluster/common.layout.ts: change the table, never this file. */

/** Why a session was closed. */
export const CloseReason = {
  CLIENT_ACTION: 0,
  SERVICE_ACTION: 1,
  TIMEOUT: 2,
} as const;
/** A value of {@link CloseReason}. */
export type CloseReason = (typeof CloseReason)[keyof typeof CloseReason];
