// SPDX-License-Identifier: Apache-2.0
/** archive-tool as a library: `import { verify } from '@aeron/archive/tool'`. */
export type { Checksum } from './checksum/checksum.ts';
export type { RetentionDeletion, RetentionLimits } from './storage/retention-plan.ts';
export { type AddChecksumsOptions, addChecksums } from './tools/add-checksums.ts';
export { changeState } from './tools/change-state.ts';
export { compact, deleteOrphanedSegments } from './tools/delete-files.ts';
export { describe, describeAll, describeRecording, printErrors } from './tools/describe.ts';
export { dump } from './tools/dump.ts';
export { list } from './tools/list.ts';
export { type RetainOptions, retain } from './tools/retain.ts';
export type { ArchiveToolContext } from './tools/tool-context.ts';
export { type VerifyOptions, verify } from './tools/verify.ts';
