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
  { doc: 'Asks how much of a recording would survive a power failure.' },
);

export const positionAtTimeRequest = message(
  archive,
  1002,
  'PositionAtTimeRequest',
  RECORDING,
  { timestamp: i64.at(24).about('ms since 1970.') },
  { doc: 'Asks how far a recording had got at a point in time.' },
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
    failedRecordingCount: i32.at(28).about('Recordings that a full disk has ended since the archive started.'),
  },
  { doc: 'Tells every session that the disk of the archive is almost full, is full, or has space again.' },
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
    doc: 'Deletes the oldest data beyond these limits. Answered by a RetentionResult for each affected recording, then OK.',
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
    isDurable: boolean32.at(32).about('Whether the position must be on the disk. It starts a sync.'),
  },
  {
    doc: 'Answered by a PositionReport when the position is reached or beyond the stop, and otherwise within a second. It fails if the recording is truncated meanwhile.',
  },
);

export const positionReport = message(
  archive,
  1007,
  'PositionReport',
  SESSION,
  {
    position: i64.at(16).about('The recorded or the durable position, as was asked for.'),
    stopPosition: i64.at(24).about('-1: the recording is active.'),
    truncationCount: i32.at(32).about('How often the recording has lost its end since the archive started.'),
    sessionId: i32.at(36).about('The publication that was recorded last.'),
  },
  { doc: 'The whole answer to an AwaitPositionRequest. All fields are of the same moment.' },
);

export const readTimesRequest = message(
  archive,
  1008,
  'ReadTimesRequest',
  RECORDING,
  { position: i64.at(24) },
  {
    doc: 'Reads the next entries of the time index that lie behind a position. Answered by a FileChunk, which is empty if there is none, then OK.',
  },
);

export const protectRecordingsRequest = message(
  archive,
  1110,
  'ProtectRecordingsRequest',
  SESSION,
  {},
  {
    doc: 'Asks for frame checksums and syncs for all that this session records or replicates from now on. The answer has their sync level.',
  },
);

export const verifyRecordingRequest = message(
  archive,
  1111,
  'VerifyRecordingRequest',
  RECORDING,
  { position: i64.at(24).about('Where a frame begins.') },
  {
    doc: 'Verifies a part of a recording. Answered by a RecordingCorruption if there is any, then OK with the next position or -1.',
  },
);

export const listCorruptionRequest = message(
  archive,
  1112,
  'ListCorruptionRequest',
  SESSION,
  { maxCount: i32.at(16) },
  { doc: 'Answered by a RecordingCorruption for each recording that is known to be damaged, then OK.' },
);

export const recordingCorruption = message(
  archive,
  1113,
  'RecordingCorruption',
  RECORDING,
  {
    intactPosition: i64.at(24).about('The first frame that is known to be damaged.'),
    ackedPosition: i64.at(32).about('Nothing beyond it was ever confirmed. -1: unknown.'),
    reason: ascii,
  },
  { doc: 'Confirmed data of a recording that is not intact any more.' },
);

export const shareFilesRequest = message(
  archive,
  1170,
  'ShareFilesRequest',
  SESSION,
  { clusterId: i32.at(16), directory: varBytes.about('UTF-8. Its last part must be service-files.') },
  {
    doc: 'A member lets others read the files of its services. The answer has the ms since the last such read, or -1.',
  },
);

export const readFileRequest = message(
  archive,
  1171,
  'ReadFileRequest',
  SESSION,
  {
    position: i64.at(16),
    length: i32.at(24).about('At most 512 KiB. 0 reports that the block at the position is damaged.'),
    clusterId: i32.at(28),
    serviceId: i32.at(32),
    fileName: ascii.about('As in the directory of the service.'),
  },
  { doc: 'Reads a range of a shared file. Answered by FileChunks, then OK.' },
);

export const fileChunk = message(
  archive,
  1172,
  'FileChunk',
  SESSION,
  { payload: varBytes },
  { doc: 'The next bytes of the range that a ReadFileRequest or a ReadTimesRequest names.' },
);
