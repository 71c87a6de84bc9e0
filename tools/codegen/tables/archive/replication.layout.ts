// SPDX-License-Identifier: Apache-2.0
/** Layout tables of the requests by which an archive copies a recording from another archive. */
import { ascii, chosen64, i32, i64, message, opaque64, type Rows, varBytes } from '../../sbe-rows.ts';
import { archive, SESSION } from './common.layout.ts';

const SRC_CONTROL_CHANNEL = ascii.about('Channel URI on which the source archive accepts requests.');
const LIVE_DESTINATION = ascii.about('Destination to join once the copy has caught up. Empty: no live stream.');
const CHANNEL_TAG_ID = opaque64.about(
  'Tag for the channel of the replication subscription. -1: chosen by the archive.',
);
const SUBSCRIPTION_TAG_ID = opaque64.about('Tag for the replication subscription. -1: chosen by the archive.');

const RECORDINGS: Rows = {
  controlSessionId: i64.at(0).about('Session id that the archive assigned to the client when it connected.'),
  correlationId: chosen64.at(8).about('Chosen by the client. The response carries it.'),
  srcRecordingId: chosen64.at(16).about('Recording in the source archive.'),
  dstRecordingId: chosen64.at(24).about('Recording to extend in this archive. -1: a new one.'),
};

export const replicateRequest = message(
  archive,
  50,
  'ReplicateRequest',
  RECORDINGS,
  {
    srcControlStreamId: i32.at(32),
    srcControlChannel: SRC_CONTROL_CHANNEL,
    liveDestination: LIVE_DESTINATION,
  },
  { doc: 'Copies a recording from another archive. Older clients send it; see ReplicateRequest2.' },
);

export const taggedReplicateRequest = message(
  archive,
  62,
  'TaggedReplicateRequest',
  RECORDINGS,
  {
    channelTagId: CHANNEL_TAG_ID.at(32),
    subscriptionTagId: SUBSCRIPTION_TAG_ID.at(40),
    srcControlStreamId: i32.at(48),
    srcControlChannel: SRC_CONTROL_CHANNEL,
    liveDestination: LIVE_DESTINATION,
  },
  { doc: 'Copies a recording from another archive, with tags. Older clients send it; see ReplicateRequest2.' },
);

export const replicateRequest2 = message(
  archive,
  66,
  'ReplicateRequest2',
  RECORDINGS,
  {
    stopPosition: i64.at(32).about('Where the copy ends. -1: at the end of the source recording.'),
    channelTagId: CHANNEL_TAG_ID.at(40),
    subscriptionTagId: SUBSCRIPTION_TAG_ID.at(48),
    srcControlStreamId: i32.at(56),
    fileIoMaxLength: i32
      .at(60)
      .since(7)
      .absent(-1)
      .about("Maximum bytes per read at the source. -1: the source's setting."),
    replicationSessionId: i32.at(64).since(8).absent(-1).about('Session id of the replay. -1: that of the recording.'),
    srcControlChannel: SRC_CONTROL_CHANNEL,
    liveDestination: LIVE_DESTINATION,
    replicationChannel: ascii.about("Channel URI for the replay. Empty: the archive's setting."),
    encodedCredentials: varBytes.since(8).about('Credentials for the source archive.'),
    srcResponseChannel: ascii.since(10).about('Channel URI on which the source archive responds. Empty: the default.'),
  },
  { doc: 'Copies a recording from another archive.', since: 6 },
);

export const stopReplicationRequest = message(
  archive,
  51,
  'StopReplicationRequest',
  SESSION,
  { replicationId: chosen64.at(16).about('From the response that started the replication.') },
  { doc: 'Stops a replication.' },
);
