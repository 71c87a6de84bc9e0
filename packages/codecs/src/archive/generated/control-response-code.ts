// SPDX-License-Identifier: Apache-2.0
/**
 * ControlResponseCode, generated from tools/codegen/tables/archive/common.layout.ts: change the table, never this file.
 */

/** Result of a request to an archive. */
export const ControlResponseCode = {
  OK: 0,
  ERROR: 1,
  RECORDING_UNKNOWN: 2,
  SUBSCRIPTION_UNKNOWN: 3,
} as const;
/** A value of {@link ControlResponseCode}. */
export type ControlResponseCode = (typeof ControlResponseCode)[keyof typeof ControlResponseCode];
