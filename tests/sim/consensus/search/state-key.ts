// SPDX-License-Identifier: Apache-2.0
/**
 * Decides when two members are in the same state. The search continues from only one of them, so a field that is
 * missing here hides behaviour. state-key.test.ts requires a row for each field of these classes.
 */
import type { Member, Votes } from '@aeron/cluster/consensus/member';
import type { Peer, Peers } from '@aeron/cluster/consensus/peers';
import type { Elector, Follower, FollowerProgress, Leader } from '@aeron/cluster/consensus/roles';

/** For each field, what it adds to the key, or the reason why it adds nothing. A private field has no `#` here. */
type Fields<Owner> = Readonly<Record<string, string | ((owner: Owner, member: Member) => unknown)>>;

const CONSTANT = 'It has the same value in all states.';
const TIMING = 'It decides only when a member acts, and the search lets a member act at any moment.';
const WITHIN_EVENT = 'It matters only within one event, because the operations of the adapter end at once.';
const CONFIGURED = 'It follows from the configuration.';
const JAVA = 'It concerns Java members, and the search has none.';
const REPORTING = 'It affects only sessions or reports.';
const TRANSPORT = 'It decides by which stream entries arrive, and the search lets a follower record at any moment.';

const MEMBER: Fields<Member> = {
  role: (member) => roleKey(member),
  electionState: ({ electionState }) => electionState,
  votes: (member) => keyOf(VOTES, member.votes, member),
  log: (member) => keyOf(LOG, member.log, member),
  peers: (member) => keyOf(PEERS, member.peers, member),
  configuration: ({ configuration }) => configuration,
  leadershipTermId: ({ leadershipTermId }) => leadershipTermId,
  isRejoining: ({ isRejoining }) => isRejoining,
  voters: CONFIGURED,
  ...exempt(CONSTANT, 'settings', 'memberId', 'module', 'diskLevel', 'missedLiveLogTermId'),
  ...exempt(WITHIN_EVENT, 'stateCount', 'effects'),
  ...exempt(TIMING, 'detector', 'backoff', 'announcedTransfer', 'isFirstCanvass'),
  ...exempt(TIMING, 'nowMs', 'stateEnteredMs', 'lastSentMs', 'lastProgressMs'),
  isStartup: REPORTING,
};

const VOTES: Fields<Votes> = {
  termId: ({ termId }) => termId,
  memberId: ({ memberId }) => memberId,
  bindingTermId: ({ bindingTermId }) => bindingTermId,
  latestTermId: ({ latestTermId }) => latestTermId,
  effects: WITHIN_EVENT,
};

const LOG: Fields<Member['log']> = {
  terms: ({ terms }) => terms.lastTermId, // the key of the disk has all of them
  appendPosition: ({ appendPosition }) => appendPosition,
  quorumPosition: ({ quorumPosition }) => quorumPosition,
  commitPosition: ({ commitPosition }) => commitPosition,
  ...exempt(WITHIN_EVENT, 'isClosing', 'effects'),
};

const PEERS: Fields<Peers> = {
  all: ({ all }, member) => all.map((peer) => keyOf(PEER, peer, member)),
  ...exempt(CONFIGURED, 'voters', 'byId'),
};

const PEER: Fields<Peer> = {
  vote: ({ vote }, { electionState }) => electionState === 'CANDIDATE_BALLOT' && vote,
  lastLog: ({ lastLog }, { isRejoining }) => isRejoining && lastLog,
  log: 'The search clears it after each event, and gives a candidate any pre-vote that it wants.',
  memberId: CONFIGURED,
  isJava: JAVA,
  lastContactMs: TIMING,
};

const ELECTOR: Fields<Elector> = {
  name: ({ name }) => name,
  ...exempt(TIMING, 'sinceMs', 'randomDelayMs', 'stoppedLeaderId'),
  skippedTerms: JAVA,
  rejection: 'A rejection fails the search.',
};

const FOLLOWER: Fields<Follower> = {
  name: ({ name }) => name,
  leader: ({ leader }) => [leader.leaderMemberId, leader.leadershipTermId],
  copyStopPosition: ({ copyStopPosition }) => copyStopPosition,
  leaderCommitPosition: ({ leaderCommitPosition }) => leaderCommitPosition,
  // These two determine when the member has caught up, so they matter until then.
  leaderPosition: ({ leaderPosition }, { electionState }) => electionState !== 'CLOSED' && leaderPosition,
  mergePosition: ({ mergePosition }, { electionState }) => electionState !== 'CLOSED' && mergePosition,
  isReplaying: WITHIN_EVENT,
  ...exempt(CONSTANT, 'catchupEndpoint', 'hasClientContact'),
};

const LEADER: Fields<Leader> = {
  name: ({ name }) => name,
  termBaseLogPosition: ({ termBaseLogPosition }) => termBaseLogPosition,
  followers: ({ followers }, member) => followers.map((follower) => keyOf(PROGRESS, follower, member)),
  publishedPosition: ({ publishedPosition }, { log }) => Math.max(publishedPosition, log.appendPosition),
  pendingTransfer: ({ pendingTransfer }) => pendingTransfer?.configuration,
  voters: CONFIGURED,
  ...exempt(REPORTING, 'isStartup', 'reportedCommitPosition'),
  ...exempt(TIMING, 'diskLatency', 'clientIsolation', 'transferAtMs'),
  ...exempt(WITHIN_EVENT, 'logSessionId', 'isReplaying', 'isAppendingTerm'),
};

const PROGRESS: Fields<FollowerProgress> = {
  // Once the term is committed, a position below the commit position can commit nothing.
  ackedPosition: ({ ackedPosition }, { electionState, log }) =>
    Math.max(ackedPosition, electionState === 'CLOSED' ? log.quorumPosition : -1),
  ...exempt(CONFIGURED, 'memberId', 'isVoter'),
  ...exempt(TIMING, 'reportedPosition', 'hasJoined', 'isDegraded', 'diskLevel', 'isBusy'),
  ...exempt(TRANSPORT, 'isCatchingUp', 'announcedPosition', 'catchup'),
  hasTerminated: CONSTANT,
};

/** The tables, by the file and the name of their class. */
export const FIELDS = {
  'member.ts': { Member: MEMBER, Votes: VOTES, LogState: LOG },
  'peers.ts': { Peers: PEERS, Peer: PEER },
  'roles.ts': { Elector: ELECTOR, Follower: FOLLOWER, Leader: LEADER, FollowerProgress: PROGRESS },
};

/** The state in memory that decides votes, truncations and commits. */
export function stateKey(member: Member): unknown[] {
  return keyOf(MEMBER, member, member);
}

function roleKey(member: Member): unknown[] {
  const { role } = member;
  if (role.name === 'ELECTOR') {
    return keyOf(ELECTOR, role, member);
  }
  return role.name === 'LEADER' ? keyOf(LEADER, role, member) : keyOf(FOLLOWER, role, member);
}

function keyOf<Owner>(fields: Fields<Owner>, owner: Owner, member: Member): unknown[] {
  return Object.values(fields)
    .filter((row) => typeof row !== 'string')
    .map((read) => read(owner, member));
}

function exempt(reason: string, ...names: string[]): Record<string, string> {
  return Object.fromEntries(names.map((name) => [name, reason]));
}
