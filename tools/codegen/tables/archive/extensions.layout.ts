// SPDX-License-Identifier: Apache-2.0
/** Layout tables of messages that are specific to this implementation. Java archives and clients ignore them. */
import { ascii, boolean32, i32, i64, message, varBytes } from '../../sbe-rows.ts';
import { archive, RECORDING, SESSION } from './common.layout.ts';

export const durablePositionRequest = message(
  archive,
  1001,
  'DurablePositionRequest',
  RECORDING,
  {},
  { doc: 'Requests the position up to which a recording would survive a power failure.' },
);

export const positionAtTimeRequest = message(
  archive,
  1002,
  'PositionAtTimeRequest',
  RECORDING,
  { timestamp: i64.at(24).about('Epoch, ms.') },
  { doc: 'Requests the position that a recording had reached at a given time.' },
);

export const storageSpaceEvent = message(
  archive,
  1003,
  'StorageSpaceEvent',
  {
    controlSessionId: i64.at(0),
    usableBytes: i64.at(8),
    thresholdBytes: i64.at(16),
    isLow: boolean32.at(24),
    failedRecordingCount: i32.at(28).about('Number of recordings stopped by a full disk since the archive started.'),
  },
  { doc: "Notifies every session that the archive's disk is almost full, is full, or has space again." },
);

export const retentionRequest = message(
  archive,
  1004,
  'RetentionRequest',
  SESSION,
  {
    maxAgeMs: i64.at(16).about('-1: no limit.'),
    maxBytes: i64.at(24).about('-1: no limit.'),
    maxCount: i64.at(32).about('-1: no limit.'),
    applyStreamId: boolean32.at(40),
    streamId: i32.at(44),
    isDryRun: boolean32.at(48),
  },
  {
    doc: 'Deletes the oldest data beyond these limits. The response is a RetentionResult for each affected recording, then OK.',
  },
);

export const retentionResult = message(
  archive,
  1005,
  'RetentionResult',
  RECORDING,
  {
    newStartPosition: i64.at(24).about('-1: the whole recording.'),
    deletedBytes: i64.at(32).about('Recorded bytes beyond the limits.'),
    isDeleted: boolean32.at(40),
  },
  { doc: 'The part of a recording that is beyond the limits of a RetentionRequest.' },
);

export const awaitPositionRequest = message(
  archive,
  1006,
  'AwaitPositionRequest',
  RECORDING,
  {
    position: i64.at(24),
    isDurable: boolean32
      .at(32)
      .about('Whether the position must be durable on disk. If so, the request triggers a sync.'),
  },
  {
    doc: 'Long poll. Returns a PositionReport when the position is reached or is past the stop position, or else within a second. Fails if the recording is truncated first.',
  },
);

export const positionReport = message(
  archive,
  1007,
  'PositionReport',
  SESSION,
  {
    position: i64.at(16).about('The recorded or the durable position, as requested.'),
    stopPosition: i64.at(24).about('-1: the recording is active.'),
    truncationCount: i32.at(32).about('Number of times the recording was truncated since the archive started.'),
    sessionId: i32.at(36).about('The publication that was recorded last.'),
  },
  { doc: 'The only response to an AwaitPositionRequest. All fields are read at the same moment.' },
);

export const readTimesRequest = message(
  archive,
  1008,
  'ReadTimesRequest',
  RECORDING,
  { position: i64.at(24) },
  {
    doc: 'Reads the next entries of the time index after a position. The response is a FileChunk, which is empty if there are none, then OK.',
  },
);

export const keepRecordingRequest = message(
  archive,
  1009,
  'KeepRecordingRequest',
  SESSION,
  { streamId: i32.at(16), channel: ascii },
  {
    doc: 'Stores a request to record this stream until it is stopped. Only a channel with the parameter source (LOCAL, REMOTE or ANY) creates one. The response contains the subscription id, or 0 if the file could not be written. Signals follow, and an error if another session stops the request.',
  },
);

export const protectRecordingsRequest = message(
  archive,
  1110,
  'ProtectRecordingsRequest',
  SESSION,
  {},
  {
    doc: 'Requests frame checksums and syncs for everything that this session records or replicates from now on. The response contains the sync level.',
  },
);

export const verifyRecordingRequest = message(
  archive,
  1111,
  'VerifyRecordingRequest',
  RECORDING,
  { position: i64.at(24).about('The start of a frame.') },
  {
    doc: 'Verifies a range of a recording. The response is a RecordingCorruption if it is corrupt, then OK with the next position or -1.',
  },
);

export const listCorruptionRequest = message(
  archive,
  1112,
  'ListCorruptionRequest',
  SESSION,
  { maxCount: i32.at(16) },
  { doc: 'The response is a RecordingCorruption for each recording that is known to be corrupt, then OK.' },
);

export const recordingCorruption = message(
  archive,
  1113,
  'RecordingCorruption',
  RECORDING,
  {
    intactPosition: i64.at(24).about('The first frame that is known to be corrupt.'),
    ackedPosition: i64.at(32).about('Nothing beyond it was ever acknowledged. -1: unknown.'),
    reason: ascii,
  },
  { doc: 'Acknowledged data of a recording that is now corrupt.' },
);

export const shareFilesRequest = message(
  archive,
  1170,
  'ShareFilesRequest',
  SESSION,
  { clusterId: i32.at(16), directory: varBytes.about('UTF-8. The last path segment must be service-files.') },
  {
    doc: "A member shares its services' files for reading. The response contains the ms since the last such read, or -1.",
  },
);

export const readFileRequest = message(
  archive,
  1171,
  'ReadFileRequest',
  SESSION,
  {
    position: i64.at(16),
    length: i32.at(24).about('At most 512 KiB. 0 reports that the block at the position is corrupt.'),
    clusterId: i32.at(28),
    serviceId: i32.at(32),
    fileName: ascii.about("The file's name in the service's directory."),
  },
  { doc: 'Reads a range of a shared file. The response is FileChunks, then OK.' },
);

export const fileChunk = message(
  archive,
  1172,
  'FileChunk',
  SESSION,
  { payload: varBytes },
  { doc: 'The next bytes of the range requested by a ReadFileRequest or a ReadTimesRequest.' },
);
