// SPDX-License-Identifier: Apache-2.0
/** The entry for sister packages: what is polled and never waits. Its API may change in any release. */
export { createChecksum } from './checksum/checksum.ts';
export { canVerify, listDamage, protectRecordings, verifyRecording } from './client/integrity.ts';
export type { RecordingDamage } from './client/recording-damage.ts';
export { openReplay, type ReplayTarget, settled } from './client/replay/open-replay.ts';
export { stopReplay } from './client/replay/replay.ts';
export { replayFields, replicationFields } from './client/replay/replay-params.ts';
export { archiveSettings } from './server/config/archive-config.ts';
export { segmentBasePosition } from './storage/segment-files.ts';
export { copyRange } from './storage/segment-store.ts';
export { type StoredMessage, type StoredRecording, storedRecordings } from './storage/stored-recordings.ts';
export { localTime } from './tools/local-time.ts';
export { sbeText } from './tools/sbe-text.ts';
