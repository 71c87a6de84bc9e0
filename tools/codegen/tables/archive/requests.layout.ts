// SPDX-License-Identifier: Apache-2.0
/** Layout tables of the requests that a client sends to an archive. */
import { ascii, boolean32, chosen64, exact64, i32, i64, message, one, opaque64, varBytes } from '../../sbe-rows.ts';
import { archive, SESSION, sourceLocation } from './common.layout.ts';

/** The id is exact, because the response echoes it even if no recording has it. */
const RECORDING = { ...SESSION, recordingId: chosen64.at(16) };
const CHANNEL = ascii.about('Channel URI.');
const REPLAY_POSITION = i64.about('Where the replay starts. -1: at the start of the recording.');
const REPLAY_LENGTH = i64.about('Bytes to replay. -1: to the end, following a live recording.');
const FILE_IO_MAX_LENGTH = i32.since(7).absent(-1).about("Maximum bytes per read. -1: the archive's setting.");
const REPLAY_TOKEN = opaque64.since(10).absent(-1n).about('Token for a replay over a response channel. -1: none.');
const NEW_START_POSITION = i64.about('First position that the recording keeps. It must be the start of a segment.');

export const connectRequest = message(
  archive,
  2,
  'ConnectRequest',
  {
    correlationId: chosen64.at(0).about('Chosen by the client. The response carries it.'),
    responseStreamId: i32.at(8),
    version: i32.at(12).since(2).absent(0).about("Semantic version of the client's control protocol."),
    responseChannel: CHANNEL,
  },
  { doc: 'Opens a control session with empty credentials. Older clients send it; see AuthConnectRequest.' },
);

export const authConnectRequest = message(
  archive,
  58,
  'AuthConnectRequest',
  {
    correlationId: chosen64.at(0).about('Chosen by the client. The response carries it.'),
    responseStreamId: i32.at(8),
    version: i32.at(12).about("Semantic version of the client's control protocol."),
    responseChannel: CHANNEL,
    encodedCredentials: varBytes,
    clientInfo: ascii.since(12).about('Name, version and commit of the client, for logs and counters.'),
  },
  { doc: 'Opens a control session.' },
);

export const challengeResponse = message(
  archive,
  60,
  'ChallengeResponse',
  SESSION,
  { encodedCredentials: varBytes },
  { doc: 'Responds to a challenge from the authenticator.' },
);

export const closeSessionRequest = message(
  archive,
  3,
  'CloseSessionRequest',
  { controlSessionId: i64.at(0) },
  { doc: 'Closes the control session.' },
);

export const keepAliveRequest = message(
  archive,
  61,
  'KeepAliveRequest',
  SESSION,
  {},
  { doc: 'Keeps a control session open.' },
);

export const archiveIdRequest = message(
  archive,
  68,
  'ArchiveIdRequest',
  SESSION,
  {},
  { doc: 'Requests the archive id.', since: 9 },
);

export const startRecordingRequest = message(
  archive,
  4,
  'StartRecordingRequest',
  SESSION,
  { streamId: i32.at(16), sourceLocation: one(sourceLocation).at(20), channel: CHANNEL },
  { doc: 'Records a stream. Older clients send it; see StartRecordingRequest2.' },
);

export const startRecordingRequest2 = message(
  archive,
  63,
  'StartRecordingRequest2',
  SESSION,
  {
    streamId: i32.at(16),
    sourceLocation: one(sourceLocation).at(20),
    autoStop: boolean32.at(24).about('Whether recording stops permanently when the first image ends.'),
    channel: CHANNEL,
  },
  { doc: 'Records a stream.' },
);

export const extendRecordingRequest = message(
  archive,
  11,
  'ExtendRecordingRequest',
  RECORDING,
  { streamId: i32.at(24), sourceLocation: one(sourceLocation).at(28), channel: CHANNEL },
  { doc: 'Continues a recording with a new stream. Older clients send it; see ExtendRecordingRequest2.' },
);

export const extendRecordingRequest2 = message(
  archive,
  64,
  'ExtendRecordingRequest2',
  RECORDING,
  {
    streamId: i32.at(24),
    sourceLocation: one(sourceLocation).at(28),
    autoStop: boolean32.at(32).about('Whether recording stops permanently when the first image ends.'),
    channel: CHANNEL,
  },
  { doc: 'Continues a recording with a new stream.' },
);

export const stopRecordingRequest = message(
  archive,
  5,
  'StopRecordingRequest',
  SESSION,
  { streamId: i32.at(16), channel: CHANNEL },
  { doc: 'Stops recording a channel and stream.' },
);

export const stopRecordingSubscriptionRequest = message(
  archive,
  14,
  'StopRecordingSubscriptionRequest',
  SESSION,
  { subscriptionId: chosen64.at(16).about('From the response that started the recording.') },
  { doc: 'Stops recording for one subscription.' },
);

export const stopRecordingByIdentityRequest = message(
  archive,
  65,
  'StopRecordingByIdentityRequest',
  RECORDING,
  {},
  { doc: 'Stops recording by recording id.' },
);

export const replayRequest = message(
  archive,
  6,
  'ReplayRequest',
  RECORDING,
  {
    position: REPLAY_POSITION.at(24),
    length: REPLAY_LENGTH.at(32),
    replayStreamId: i32.at(40),
    fileIoMaxLength: FILE_IO_MAX_LENGTH.at(44),
    replayToken: REPLAY_TOKEN.at(48),
    replayChannel: CHANNEL,
  },
  { doc: 'Replays a recording.' },
);

export const boundedReplayRequest = message(
  archive,
  18,
  'BoundedReplayRequest',
  RECORDING,
  {
    position: REPLAY_POSITION.at(24),
    length: REPLAY_LENGTH.at(32),
    limitCounterId: i32.at(40).about('Counter whose value is the position up to which the archive replays.'),
    replayStreamId: i32.at(44),
    fileIoMaxLength: FILE_IO_MAX_LENGTH.at(48),
    replayToken: REPLAY_TOKEN.at(52),
    replayChannel: CHANNEL,
  },
  { doc: 'Replays a recording up to the value of a counter.' },
);

export const stopReplayRequest = message(
  archive,
  7,
  'StopReplayRequest',
  SESSION,
  { replaySessionId: exact64.at(16).about('From the response that started the replay.') },
  { doc: 'Stops a replay.' },
);

export const stopAllReplaysRequest = message(
  archive,
  19,
  'StopAllReplaysRequest',
  SESSION,
  { recordingId: i64.at(16).about('-1: the replays of all recordings.') },
  { doc: 'Stops all replays of a recording.' },
);

export const replayTokenRequest = message(
  archive,
  105,
  'ReplayTokenRequest',
  RECORDING,
  {},
  { doc: 'Requests a token that ties a replay request on another channel to this session.', since: 10 },
);

export const listRecordingsRequest = message(
  archive,
  8,
  'ListRecordingsRequest',
  SESSION,
  { fromRecordingId: chosen64.at(16), recordCount: i32.at(24) },
  { doc: 'Requests the descriptors of recordings in id order.' },
);

export const listRecordingsForUriRequest = message(
  archive,
  9,
  'ListRecordingsForUriRequest',
  SESSION,
  {
    fromRecordingId: chosen64.at(16),
    recordCount: i32.at(24),
    streamId: i32.at(28),
    channel: ascii.about('Substring that the recorded channel must contain.'),
  },
  { doc: 'Requests the descriptors of recordings of a channel and stream.' },
);

export const listRecordingRequest = message(
  archive,
  10,
  'ListRecordingRequest',
  RECORDING,
  {},
  { doc: 'Requests the descriptor of one recording.' },
);

export const findLastMatchingRecordingRequest = message(
  archive,
  16,
  'FindLastMatchingRecordingRequest',
  SESSION,
  {
    minRecordingId: chosen64.at(16).about('Older recordings are not searched.'),
    sessionId: i32.at(24),
    streamId: i32.at(28),
    channel: ascii.about('Substring that the recorded channel must contain.'),
  },
  { doc: 'Requests the newest recording of a channel, stream and session.' },
);

export const listRecordingSubscriptionsRequest = message(
  archive,
  17,
  'ListRecordingSubscriptionsRequest',
  SESSION,
  {
    pseudoIndex: i32.at(16).about('Number of active subscriptions to skip.'),
    subscriptionCount: i32.at(20),
    applyStreamId: boolean32.at(24).about('Whether `streamId` must match.'),
    streamId: i32.at(28),
    channel: ascii.about('Substring that the channel must contain.'),
  },
  { doc: "Requests the archive's active recording subscriptions." },
);

export const recordingPositionRequest = message(
  archive,
  12,
  'RecordingPositionRequest',
  RECORDING,
  {},
  { doc: 'Requests the position of an active recording.' },
);

export const startPositionRequest = message(
  archive,
  52,
  'StartPositionRequest',
  RECORDING,
  {},
  { doc: 'Requests the start position of a recording.' },
);

export const stopPositionRequest = message(
  archive,
  15,
  'StopPositionRequest',
  RECORDING,
  {},
  { doc: 'Requests the stop position of a recording.' },
);

export const maxRecordedPositionRequest = message(
  archive,
  67,
  'MaxRecordedPositionRequest',
  RECORDING,
  {},
  { doc: 'Requests the position of an active recording, or the stop position of a stopped one.', since: 9 },
);

export const truncateRecordingRequest = message(
  archive,
  13,
  'TruncateRecordingRequest',
  RECORDING,
  { position: i64.at(24).about('New stop position.') },
  { doc: 'Truncates a stopped recording.' },
);

export const purgeRecordingRequest = message(
  archive,
  104,
  'PurgeRecordingRequest',
  RECORDING,
  {},
  { doc: 'Deletes a stopped recording with all its segments.', since: 5 },
);

export const detachSegmentsRequest = message(
  archive,
  53,
  'DetachSegmentsRequest',
  RECORDING,
  { newStartPosition: NEW_START_POSITION.at(24) },
  { doc: 'Removes segments from the start of a recording, and keeps their files.' },
);

export const deleteDetachedSegmentsRequest = message(
  archive,
  54,
  'DeleteDetachedSegmentsRequest',
  RECORDING,
  {},
  { doc: 'Deletes the files of detached segments.' },
);

export const purgeSegmentsRequest = message(
  archive,
  55,
  'PurgeSegmentsRequest',
  RECORDING,
  { newStartPosition: NEW_START_POSITION.at(24) },
  { doc: 'Removes segments from the start of a recording, and deletes their files.' },
);

export const attachSegmentsRequest = message(
  archive,
  56,
  'AttachSegmentsRequest',
  RECORDING,
  {},
  { doc: 'Reattaches detached segments to the start of a recording.' },
);

export const migrateSegmentsRequest = message(
  archive,
  57,
  'MigrateSegmentsRequest',
  SESSION,
  { srcRecordingId: chosen64.at(16), dstRecordingId: chosen64.at(24) },
  { doc: 'Moves the segments of one recording to the start or the end of another.' },
);

export const updateChannelRequest = message(
  archive,
  107,
  'UpdateChannelRequest',
  RECORDING,
  { channel: CHANNEL },
  { doc: 'Changes the channel in the descriptor of a recording.', since: 13 },
);
