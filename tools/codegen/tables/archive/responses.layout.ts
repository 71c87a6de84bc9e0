// SPDX-License-Identifier: Apache-2.0
/**
 * Layout tables of the messages that an archive sends: responses, descriptors and signals to a session, and events
 * about recordings to all subscribers.
 */
import { ascii, exact64, i32, i64, message, one, varBytes } from '../../sbe-rows.ts';
import { archive, controlResponseCode, RECORDING, recordingSignal, SESSION } from './common.layout.ts';

const RECORDING_ID = i64.at(0);
const START_POSITION = i64.at(8);

export const controlResponse = message(
  archive,
  1,
  'ControlResponse',
  SESSION,
  {
    relevantId: exact64.at(16).about('Result of the request. Its meaning depends on the request and on `code`.'),
    code: one(controlResponseCode).at(24),
    version: i32.at(28).since(4).absent(0).about("Semantic version of the archive's control protocol."),
    errorMessage: ascii,
  },
  { doc: 'Response to a request.' },
);

export const challenge = message(
  archive,
  59,
  'Challenge',
  SESSION,
  { version: i32.at(16).about("Semantic version of the archive's control protocol."), encodedChallenge: varBytes },
  { doc: 'Asks a connecting client for more credentials.' },
);

export const ping = message(
  archive,
  106,
  'Ping',
  { controlSessionId: i64.at(0) },
  { doc: 'Heartbeat from the archive to a session.', since: 11 },
);

export const recordingSubscriptionDescriptor = message(
  archive,
  23,
  'RecordingSubscriptionDescriptor',
  SESSION,
  {
    subscriptionId: i64.at(16),
    streamId: i32.at(24),
    strippedChannel: ascii.about('Channel URI without session-specific parameters.'),
  },
  { doc: 'Describes an active recording subscription.' },
);

export const recordingSignalEvent = message(
  archive,
  24,
  'RecordingSignalEvent',
  RECORDING,
  {
    subscriptionId: i64.at(24),
    position: i64.at(32).about('Position of the recording at that moment. -1: none.'),
    signal: one(recordingSignal).at(40),
  },
  { doc: 'Notifies a client of a state change of its recording or replication.' },
);

export const recordingStarted = message(
  archive,
  101,
  'RecordingStarted',
  {
    recordingId: RECORDING_ID,
    startPosition: START_POSITION,
    sessionId: i32.at(16),
    streamId: i32.at(20),
    channel: ascii.about('Channel URI.'),
    sourceIdentity: ascii.about('Address of the publisher.'),
  },
  { doc: 'Event: a recording started.' },
);

export const recordingProgress = message(
  archive,
  102,
  'RecordingProgress',
  { recordingId: RECORDING_ID, startPosition: START_POSITION, position: i64.at(16) },
  { doc: 'Event: the archive has written up to a position.' },
);

export const recordingStopped = message(
  archive,
  103,
  'RecordingStopped',
  { recordingId: RECORDING_ID, startPosition: START_POSITION, stopPosition: i64.at(16) },
  { doc: 'Event: a recording stopped.' },
);
