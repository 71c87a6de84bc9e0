// SPDX-License-Identifier: Apache-2.0
/** RelayCode, generated from tools/codegen/tables/cluster/relay.layout.ts: change the table, never this file. */

/** A state change of a relayed session. From HELD until RELEASED, the gateway sends nothing for the caller. */
export const RelayCode = {
  OPENED: 0,
  REJECTED: 1,
  FULL: 2,
  CLOSED: 3,
  HELD: 4,
  RELEASED: 5,
} as const;
/** A value of {@link RelayCode}. */
export type RelayCode = (typeof RelayCode)[keyof typeof RelayCode];
