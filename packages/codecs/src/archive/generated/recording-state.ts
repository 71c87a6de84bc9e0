// SPDX-License-Identifier: Apache-2.0
/** RecordingState, generated from tools/codegen/tables/archive/common.layout.ts: change the table, never this file. */

/** State of an entry in the catalog. DELETED: since version 10; the entry stays until the catalog is compacted. */
export const RecordingState = {
  INVALID: 0,
  VALID: 1,
  DELETED: 2,
} as const;
/** A value of {@link RecordingState}. */
export type RecordingState = (typeof RecordingState)[keyof typeof RecordingState];
