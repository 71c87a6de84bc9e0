// SPDX-License-Identifier: Apache-2.0
/**
 * The entry point for the other packages of this project. It exports the non-blocking components, which the caller
 * polls. Its API may change in any release.
 */
export { createChecksum, updateCrc32 } from './checksum/checksum.ts';
export { checkArchiveClientOptions } from './client/control/archive-client-options.ts';
export { localAddressFinder } from './client/control/local-address.ts';
export { replayFields, replicationFields } from './client/control/replay-params.ts';
export { hashReplay } from './client/following/fingerprint.ts';
export { canVerify, listCorruption, protectRecordings, verifyRecording } from './client/recording/integrity.ts';
export { findActiveRecording } from './client/recording/recording-pos.ts';
export { awaitDone, openReplay, type ReplayTarget } from './client/replay/open-replay.ts';
export { stopReplay } from './client/replay/replay.ts';
export { losslessChannel } from './common/lossless-channel.ts';
export type { RecordingCorruption } from './common/recording-corruption.ts';
export { segmentBasePosition } from './common/segment-files.ts';
export { archiveSettings } from './config/archive-config.ts';
export { clusterRetentionProblem } from './config/recording-settings.ts';
export { isOutOfSpace } from './recorder/next-segment.ts';
export { CORRUPTION_REPORTS_NAME } from './server/conductor/shared-files.ts';
export { readAroundBadSectors, writeOverBadSectors } from './storage/bad-sectors.ts';
export { readCommitFile } from './storage/commit-file.ts';
export { importRecordings } from './storage/import-recordings.ts';
export {
  type ArchivedRecording,
  assembleMessages,
  type StoredFrame,
  type StoredMessage,
  type StoredRecording,
  storedRecordings,
} from './storage/stored-recordings.ts';
export { sbeText } from './tools/describe.ts';
