// SPDX-License-Identifier: Apache-2.0
/** EventCode, generated from tools/codegen/tables/cluster/common.layout.ts: change the table, never this file. */

/** What happened to a client's session. REDIRECT: another member is the leader, and the detail lists the members. */
export const EventCode = {
  OK: 0,
  ERROR: 1,
  REDIRECT: 2,
  AUTHENTICATION_REJECTED: 3,
  CLOSED: 4,
} as const;
/** A value of {@link EventCode}. */
export type EventCode = (typeof EventCode)[keyof typeof EventCode];
