// SPDX-License-Identifier: Apache-2.0
/** RecordingSignal, generated from tools/codegen/tables/archive/common.layout.ts: change the table, never this file. */

/** What happened to a recording. */
export const RecordingSignal = {
  START: 0,
  STOP: 1,
  EXTEND: 2,
  REPLICATE: 3,
  MERGE: 4,
  SYNC: 5,
  DELETE: 6,
  REPLICATE_END: 7,
} as const;
/** A value of {@link RecordingSignal}. */
export type RecordingSignal = (typeof RecordingSignal)[keyof typeof RecordingSignal];
