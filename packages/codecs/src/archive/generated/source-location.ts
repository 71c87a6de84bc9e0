// SPDX-License-Identifier: Apache-2.0
/** SourceLocation, generated from tools/codegen/tables/archive/common.layout.ts: change the table, never this file. */

/** Location of the publication that an archive records. LOCAL: on the same driver, recorded by a spy. */
export const SourceLocation = {
  LOCAL: 0,
  REMOTE: 1,
} as const;
/** A value of {@link SourceLocation}. */
export type SourceLocation = (typeof SourceLocation)[keyof typeof SourceLocation];
