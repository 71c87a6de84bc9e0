// SPDX-License-Identifier: Apache-2.0
/**
 * Layout tables of messages that Java Aeron does not have. Their template ids start at 1000. A Java member skips
 * unknown template ids of the cluster's schema, so the sender must not rely on a response. See
 * docs/internals/consensus.md#messages-between-members.
 */
import { ascii, boolean32, exact64, group, i32, i64, message } from '../../sbe-rows.ts';
import { SNAPSHOT } from './backup.layout.ts';
import { cluster, LEADERSHIP_TERM_ID, TIMESTAMP } from './common.layout.ts';

const CORRELATION_ID = i64.about('Chosen by who asks. The response carries it.');
const INCARNATION_ID = i64.about('Identifies the cluster since it was bootstrapped or restored. 0: it has none.');
const SENDER = i32.about('The sender.');

export const leadershipTransfer = message(
  cluster,
  1000,
  'LeadershipTransfer',
  {
    leadershipTermId: LEADERSHIP_TERM_ID.at(0),
    logPosition: i64.at(8).about('End of the term. The log is committed up to here.'),
    leaderMemberId: SENDER.at(16),
    transfereeMemberId: i32.at(20).about('Member that stands for election at once.'),
  },
  { doc: 'The leader ends its term and names a transferee.' },
);

export const logStateQuery = message(
  cluster,
  1001,
  'LogStateQuery',
  {
    correlationId: CORRELATION_ID.at(0),
    memberId: SENDER.at(8),
    isStorageLow: boolean32.at(12).about('The sender lacks disk space.'),
  },
  { doc: 'A member asks another one what it has on its disk.' },
);

export const logStateReport = message(
  cluster,
  1002,
  'LogStateReport',
  {
    correlationId: CORRELATION_ID.at(0),
    candidateTermId: i64.at(8).about('Latest term in which the sender has voted or taken part.'),
    logStartPosition: i64.at(16),
    logPosition: i64.at(24).about('Position to which the sender has the log.'),
    memberId: SENDER.at(32),
    initialTermId: i32.at(36).about('Of the recording of the log.'),
    termBufferLength: i32.at(40),
    mtuLength: i32.at(44),
    isRejoining: boolean32.at(48).about('The sender started with an empty or damaged disk and has not caught up.'),
    hasJavaPeer: boolean32.at(52).about('The sender has heard a Java member.'),
    logLeadershipTermId: i64.at(56).about('Last term of the log.'),
    diskId: i64.at(64).about('A random number that the directory of the sender has got with its first record.'),
    incarnationId: INCARNATION_ID.at(72),
    hasLostData: boolean32.at(80).about('The sender has had data, so the cluster is not new.'),
    isBootstrapping: boolean32
      .at(84)
      .about('The sender has restored or imported data, and waits for an incarnation id.'),
    sourceId: i64.at(88).about('Identifies the backup from which the sender was restored. 0 if there is none.'),
    snapshots: group(SNAPSHOT),
    initialMembers: group({
      diskId: i64.at(0).about('A disk that has begun the incarnation of the sender from that backup.'),
    }),
  },
  { doc: 'Answers a LogStateQuery. The snapshots are complete sets, from old to new.' },
);

export const transferLeadershipRequest = message(
  cluster,
  1003,
  'TransferLeadershipRequest',
  { correlationId: CORRELATION_ID.at(0), transfereeMemberId: i32.at(8).about('-1: the leader chooses.') },
  { doc: 'A tool asks the local consensus module to transfer leadership.' },
);

export const purgeRequest = message(
  cluster,
  1004,
  'PurgeRequest',
  {
    correlationId: CORRELATION_ID.at(0),
    snapshotCount: i32.at(8).about('Number of snapshot sets to keep. 0: as the member is configured.'),
    isDryRun: boolean32.at(12),
  },
  { doc: 'A tool asks the local consensus module to delete old snapshots and the log before them.' },
);

export const operatorResponse = message(
  cluster,
  1005,
  'OperatorResponse',
  { correlationId: CORRELATION_ID.at(0), isDone: boolean32.at(8), text: ascii.about('What was done, or why not.') },
  { doc: 'Answers the TransferLeadershipRequest, PurgeRequest or MemberRequest of a tool.' },
);

export const servicePosition = message(
  cluster,
  1006,
  'ServicePosition',
  { logPosition: i64.at(0), serviceId: SENDER.at(8) },
  { doc: 'A service has applied the log up to here. The first one comes before its first acknowledgement.' },
);

export const moduleHello = message(
  cluster,
  1007,
  'ModuleHello',
  {
    incarnationId: INCARNATION_ID.at(0),
    memberId: SENDER.at(8),
    voters: ascii.about('As in aeron.cluster.members.'),
    endpoints: ascii.about('Those of the sender.'),
    archives: ascii.about('The channels to the archives of the other members, as JSON.'),
  },
  {
    doc: 'All services have sent a ServicePosition. From now on they use ScheduleTimerAt and SnapshotWritten. It is repeated when a field changes.',
  },
);

export const scheduleTimerAt = message(
  cluster,
  1008,
  'ScheduleTimerAt',
  {
    correlationId: exact64.at(0),
    deadline: TIMESTAMP.at(8),
    logPosition: i64.at(16).about('End of the entry that the service handles.'),
  },
  { doc: 'As ScheduleTimer. The position tells whether the timer has already expired further on in the log.' },
);

export const snapshotWritten = message(
  cluster,
  1009,
  'SnapshotWritten',
  { logPosition: i64.at(0), recordingId: i64.at(8).about('-1 if the snapshot has failed.'), serviceId: i32.at(16) },
  {
    doc: 'A service has ended a snapshot that it had acknowledged with the relevantId -2, and written beside the log.',
  },
);

export const serviceFileList = message(
  cluster,
  1170,
  'ServiceFileList',
  { lines: ascii.about('The version, a line NAME LENGTH CHECKSUM for each file, and FROM-TO for what is given up.') },
  { doc: 'An entry in the snapshot of a service. It names some of the files that belong to that snapshot.' },
);

export const deletedFiles = message(
  cluster,
  1171,
  'DeletedFiles',
  {
    logPosition: i64.at(0).about('Of the oldest deletion whose file is still on the disk. -1: there is none.'),
    serviceId: SENDER.at(8),
  },
  { doc: 'A service has deleted files that older snapshots name. It is repeated when the position changes.' },
);

export const rewriteRequest = message(
  cluster,
  1178,
  'RewriteRequest',
  { end: i64.at(0).about('Of the last damaged block.'), serviceId: SENDER.at(8), name: ascii.about('Of the file.') },
  { doc: 'No other member has delivered a damaged block. The member restarts if its log can write it again.' },
);

export const rewriteRejection = message(
  cluster,
  1179,
  'RewriteRejection',
  { serviceId: i32.at(0), name: ascii.about('Of the file.') },
  { doc: 'The damage of a RewriteRequest is older than the log that the member keeps.' },
);

export const releaseFiles = message(
  cluster,
  1172,
  'ReleaseFiles',
  { logPosition: i64.at(0).about('Of the oldest snapshot that the member keeps.') },
  { doc: 'The files that the services have deleted up to this position may leave the disk.' },
);
