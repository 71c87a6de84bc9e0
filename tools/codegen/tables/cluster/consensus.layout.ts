// SPDX-License-Identifier: Apache-2.0
/**
 * Layout tables of the messages that the members of a cluster exchange to elect a leader, to commit the log, and to
 * shut down together.
 */
import { ascii, boolean32, i32, i64, message, u8 } from '../../sbe-rows.ts';
import { cluster, LEADERSHIP_TERM_ID, TIMESTAMP, VERSION } from './common.layout.ts';

const LOG_LEADERSHIP_TERM_ID = i64.about("Leadership term of the last entry in the sender's log.");
const CANDIDATE_TERM_ID = i64.about('Leadership term that the candidate wants to start.');
const PROTOCOL_VERSION = VERSION.since(9);

export const canvassPosition = message(
  cluster,
  50,
  'CanvassPosition',
  {
    logLeadershipTermId: LOG_LEADERSHIP_TERM_ID.at(0),
    logPosition: i64.at(8).about("End position of the sender's log."),
    leadershipTermId: LEADERSHIP_TERM_ID.at(16),
    followerMemberId: i32.at(24).about('The sender.'),
    protocolVersion: PROTOCOL_VERSION.at(28),
  },
  { doc: "Reports the sender's log position to the other members, before an election." },
);

export const requestVote = message(
  cluster,
  51,
  'RequestVote',
  {
    logLeadershipTermId: LOG_LEADERSHIP_TERM_ID.at(0),
    logPosition: i64.at(8).about("End position of the candidate's log."),
    candidateTermId: CANDIDATE_TERM_ID.at(16),
    candidateMemberId: i32.at(24),
    protocolVersion: PROTOCOL_VERSION.at(28),
  },
  { doc: 'A candidate requests a vote.' },
);

export const vote = message(
  cluster,
  52,
  'Vote',
  {
    candidateTermId: CANDIDATE_TERM_ID.at(0),
    logLeadershipTermId: LOG_LEADERSHIP_TERM_ID.at(8),
    logPosition: i64.at(16).about("End position of the voter's log."),
    candidateMemberId: i32.at(24),
    followerMemberId: i32.at(28).about('The voter.'),
    vote: boolean32.at(32).about('Whether the vote is for the candidate.'),
  },
  { doc: "Response to a candidate's vote request." },
);

export const newLeadershipTerm = message(
  cluster,
  53,
  'NewLeadershipTerm',
  {
    logLeadershipTermId: i64.at(0).about("Leadership term of the last entry in the receiver's log."),
    nextLeadershipTermId: i64.at(8).about("Term that follows it in the leader's log. -1: none."),
    nextTermBaseLogPosition: i64
      .at(16)
      .about('Where that term starts. The receiver truncates its log there. -1: none.'),
    nextLogPosition: i64.at(24).about('Where that term ends. -1: it has not ended.'),
    leadershipTermId: i64.at(32).about('Current term.'),
    termBaseLogPosition: i64.at(40).about('Where the current term starts.'),
    logPosition: i64.at(48).about("End position of the leader's log."),
    leaderRecordingId: i64.at(56).about("Recording of the log in the leader's archive."),
    timestamp: TIMESTAMP.at(64),
    leaderMemberId: i32.at(72),
    logSessionId: i32.at(76).about('Session of the publication on which the leader sends the log.'),
    appVersion: VERSION.at(80),
    isStartup: boolean32.at(84),
    commitPosition: i64.at(88).since(15).absent(-1),
  },
  { doc: "The leader announces the current term to a member, and how that member's log can catch up to it." },
);

export const appendPosition = message(
  cluster,
  54,
  'AppendPosition',
  {
    leadershipTermId: LEADERSHIP_TERM_ID.at(0),
    logPosition: i64.at(8).about("Position to which the member's archive has recorded the log."),
    followerMemberId: i32.at(16),
    flags: u8.at(20).since(8).absent(0).about('1: the member is catching up.'),
  },
  { doc: 'A follower reports to the leader how far it has recorded the log.' },
);

export const commitPosition = message(
  cluster,
  55,
  'CommitPosition',
  {
    leadershipTermId: LEADERSHIP_TERM_ID.at(0),
    logPosition: i64.at(8).about('Position to which a quorum has recorded the log.'),
    leaderMemberId: i32.at(16),
  },
  { doc: 'The leader tells the followers how far they may apply the log. Also its heartbeat.' },
);

export const catchupPosition = message(
  cluster,
  56,
  'CatchupPosition',
  {
    leadershipTermId: LEADERSHIP_TERM_ID.at(0),
    logPosition: i64.at(8).about('Where the replay starts.'),
    followerMemberId: i32.at(16),
    catchupEndpoint: ascii.about('Where the follower receives the replay.'),
  },
  { doc: 'A follower asks the leader to replay the log.' },
);

export const stopCatchup = message(
  cluster,
  57,
  'StopCatchup',
  { leadershipTermId: LEADERSHIP_TERM_ID.at(0), followerMemberId: i32.at(8) },
  { doc: 'The leader notifies a follower that the replay finished.' },
);

export const terminationPosition = message(
  cluster,
  75,
  'TerminationPosition',
  { leadershipTermId: LEADERSHIP_TERM_ID.at(0), logPosition: i64.at(8) },
  { doc: 'The leader asks a member to terminate when it reaches a position.' },
);

export const terminationAck = message(
  cluster,
  76,
  'TerminationAck',
  { leadershipTermId: LEADERSHIP_TERM_ID.at(0), logPosition: i64.at(8), memberId: i32.at(16) },
  { doc: 'A member notifies the leader that it reached the termination position.' },
);
