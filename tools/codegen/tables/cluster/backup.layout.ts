// SPDX-License-Identifier: Apache-2.0
/** Layout tables of the messages between a backup or standby and the members of a cluster. */
import { ascii, boolean32, chosen64, group, i32, i64, message, type Rows, varBytes } from '../../sbe-rows.ts';
import { cluster, LEADERSHIP_TERM_ID, TIMESTAMP, VERSION } from './common.layout.ts';

const CORRELATION_ID = chosen64.about('Chosen by the requester. The response carries it.');
const RESPONSE_CHANNEL = ascii.about('Channel URI for the response.');

/** A snapshot in the recording log. */
export const SNAPSHOT: Rows = {
  recordingId: i64.at(0).about("Recording id in the member's archive."),
  leadershipTermId: LEADERSHIP_TERM_ID.at(8),
  termBaseLogPosition: i64.at(16).about('Where the term starts.'),
  logPosition: i64.at(24).about('Position at which the snapshot was taken.'),
  timestamp: TIMESTAMP.at(32),
  serviceId: i32.at(40).about('-1: the consensus module.'),
};

export const backupQuery = message(
  cluster,
  77,
  'BackupQuery',
  {
    correlationId: CORRELATION_ID.at(0),
    responseStreamId: i32.at(8),
    version: VERSION.at(12).since(2),
    logPosition: i64.at(16).since(16).optional().absent(-1).about('Newest snapshot to return. -1: any.'),
    responseChannel: RESPONSE_CHANNEL,
    encodedCredentials: varBytes,
  },
  { doc: 'A backup asks a member for its log and snapshots.' },
);

export const backupResponse = message(
  cluster,
  78,
  'BackupResponse',
  {
    correlationId: CORRELATION_ID.at(0),
    logRecordingId: i64.at(8).about("Recording of the log in the member's archive."),
    logLeadershipTermId: i64.at(16),
    logTermBaseLogPosition: i64.at(24),
    lastLeadershipTermId: i64.at(32),
    lastTermBaseLogPosition: i64.at(40),
    commitPositionCounterId: i32.at(48),
    leaderMemberId: i32.at(52),
    memberId: i32.at(56).since(10).absent(-1).about('Member that responds.'),
    snapshots: group(SNAPSHOT),
    clusterMembers: ascii.about('Members with their endpoints.'),
  },
  { doc: 'Response to a BackupQuery.' },
);

export const heartbeatRequest = message(
  cluster,
  79,
  'HeartbeatRequest',
  {
    correlationId: CORRELATION_ID.at(0),
    responseStreamId: i32.at(8),
    responseChannel: RESPONSE_CHANNEL,
    encodedCredentials: varBytes,
  },
  { doc: 'A standby asks whether a member is alive.' },
);

export const heartbeatResponse = message(
  cluster,
  80,
  'HeartbeatResponse',
  { correlationId: CORRELATION_ID.at(0) },
  { doc: 'Response to a HeartbeatRequest.' },
);

export const standbySnapshot = message(
  cluster,
  81,
  'StandbySnapshot',
  {
    correlationId: CORRELATION_ID.at(0),
    version: i32.at(8).about('Semantic version.'),
    responseStreamId: i32.at(12),
    snapshots: group({
      recordingId: i64.at(0).about("Recording id in the standby's archive."),
      leadershipTermId: LEADERSHIP_TERM_ID.at(8),
      termBaseLogPosition: i64.at(16).about('Where the term starts.'),
      logPosition: i64.at(24).about('Position at which the snapshot was taken.'),
      timestamp: TIMESTAMP.at(32),
      serviceId: i32.at(40).about('-1: the consensus module.'),
      archiveEndpoint: ascii.about("Endpoint on which the standby's archive accepts requests."),
    }),
    responseChannel: RESPONSE_CHANNEL,
    encodedCredentials: varBytes,
  },
  { doc: 'A standby notifies the members that it took a snapshot.', since: 11 },
);

export const backupOrigin = message(
  cluster,
  1257,
  'BackupOrigin',
  {
    correlationId: CORRELATION_ID.at(0),
    incarnationId: i64.at(8).about('Identifies the cluster since it was bootstrapped or restored. 0: it has none.'),
    diskId: i64.at(16).about("Distinguishes the member's directory from one with the same path on another machine."),
    isSeeded: boolean32
      .at(24)
      .about('Whether the log started from a snapshot of an earlier log, instead of from empty state.'),
    directory: varBytes.about("The path of the directory with the services' files, in UTF-8."),
  },
  { doc: 'Precedes a BackupResponse. Java Aeron does not have this message, and skips it.' },
);

export const backupSummary = message(
  cluster,
  1259,
  'BackupSummary',
  {
    correlationId: CORRELATION_ID.at(0),
    aheadMs: i64
      .at(8)
      .about('How far cluster time was ahead of the wall clocks when skew was last detected. 0: it never was.'),
    aheadEndPosition: i64.at(16).about('Position from which cluster time was correct again. -1: it is still ahead.'),
    terms: group({
      leadershipTermId: LEADERSHIP_TERM_ID.at(0),
      endPosition: i64.at(8).about('Where the next term starts. -1: this is the last term.'),
      logSessionId: i32.at(16).about('From the first entry of the term.'),
    }),
  },
  { doc: 'Precedes a BackupResponse, with the data that survives a purge of the log. Java Aeron skips this message.' },
);
