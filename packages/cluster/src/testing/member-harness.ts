// SPDX-License-Identifier: Apache-2.0
/** A test harness that runs the consensus rules of member 0, and builders for the messages of the other members. */
import { type Configuration, initialConfiguration, type MemberRole } from '../consensus/configuration.ts';
import { type ConsensusView, createConsensusRules } from '../consensus/consensus-rules.ts';
import type { Effect } from '../consensus/effects.ts';
import type { Input } from '../consensus/inputs.ts';
import type { ConsensusSettings, RecoveredState } from '../consensus/member-setup.ts';
import type {
  AppendPosition,
  CanvassPosition,
  CommitPosition,
  MemberMessage,
  NewLeadershipTerm,
  RequestVote,
  Vote,
} from '../consensus/messages.ts';

export const JAVA_PROTOCOL_VERSION = 0x10000;
export const OWN_PROTOCOL_VERSION = 0x10001;
export const LOG_POSITION = 960;

export const SETTINGS: ConsensusSettings = {
  memberId: 0,
  memberIds: [0, 1, 2],
  appointedLeaderId: -1,
  startupCanvassTimeoutMs: 60_000,
  electionTimeoutMs: 1000,
  electionStatusIntervalMs: 100,
  leaderHeartbeatTimeoutMs: 10_000,
  leaderHeartbeatIntervalMs: 200,
  terminationTimeoutMs: 10_000,
  logCopyTimeoutMs: 10_000,
  serviceJoinTimeoutMs: 30_000,
  liveLogWindow: 1024,
  random: () => 0,
};
/** The default recovered state: a fully committed log with the leadership terms 0 and 2. */
export const RECOVERED: RecoveredState = {
  candidateTermId: 2,
  terms: [
    { leadershipTermId: 0, termBaseLogPosition: 0 },
    { leadershipTermId: 2, termBaseLogPosition: 320 },
  ],
  appendPosition: LOG_POSITION,
  commitPosition: LOG_POSITION,
};

/** Runs one member's consensus rules. Completes its log operations at once, and records the messages it sends. */
export class MemberHarness {
  readonly rules: ConsensusView;
  readonly effects: Effect[] = [];
  nowMs = 0;

  constructor(recovered: Partial<RecoveredState> = {}, settings = SETTINGS) {
    this.rules = createConsensusRules(settings, { ...RECOVERED, ...recovered });
    this.step({ type: 'tick' });
  }

  step(input: Input, elapsedMs = 0): this {
    this.nowMs += elapsedMs;
    const effects = [...this.rules.step(this.nowMs, input)];
    this.effects.push(...effects);
    for (const effect of effects) {
      const response = responseTo(effect, this.rules);
      if (response !== undefined) {
        this.step(response);
      }
    }
    return this;
  }

  /** The messages sent to a member since the last call. */
  sentTo(memberId: number): MemberMessage[] {
    const sent = this.effects.filter((effect) => effect.type === 'send' && effect.memberId === memberId);
    this.effects.length = 0;
    return sent.flatMap((effect) => (effect.type === 'send' ? [effect.message] : []));
  }

  effectsOf(...types: Effect['type'][]): Effect[] {
    return this.effects.filter(({ type }) => types.includes(type));
  }

  tick(elapsedMs = 0): this {
    return this.step({ type: 'tick' }, elapsedMs);
  }

  /** Reports that the archive has synced the log up to `recordedPosition`. */
  record(recordedPosition: number, polledPosition = 0): this {
    return this.step({ type: 'logProgress', recordedPosition, polledPosition });
  }

  /** Requests the member's vote, and returns whether it was granted. */
  grants(fields: Partial<RequestVote> = {}): boolean {
    const request = requestVote(fields);
    this.effects.length = 0;
    const responses = this.step(request).sentTo(request.candidateMemberId);
    return responses.some((response) => response.type === 'Vote' && response.vote);
  }

  /** Makes all other voters report the same log as this member, so that it becomes a candidate if it is eligible. */
  campaign(protocolVersion = OWN_PROTOCOL_VERSION): this {
    for (const followerMemberId of this.rules.voters.otherIds) {
      this.step(canvass({ followerMemberId, protocolVersion }));
    }
    return this.tick().tick();
  }

  /** Makes all other voters elect this member for term 3. */
  winElection(protocolVersion = OWN_PROTOCOL_VERSION): this {
    for (const followerMemberId of this.campaign(protocolVersion).rules.voters.otherIds) {
      this.step(vote({ followerMemberId }));
    }
    return this;
  }

  /** Makes this member the leader of term 3, with all other voters as its followers. */
  lead(): this {
    for (const followerMemberId of this.winElection().rules.voters.otherIds) {
      this.step(appendPosition(followerMemberId, LOG_POSITION));
    }
    return this.tick();
  }

  /** Makes this member a follower of member 1 in term 3. */
  follow(): this {
    return this.step(newLeadershipTerm).step({ type: 'logJoined' });
  }
}

function responseTo(effect: Effect, { recordedPosition }: ConsensusView): Input | undefined {
  switch (effect.type) {
    case 'closeLog':
      return { type: 'logClosed', appendPosition: recordedPosition };
    case 'openLogPublication':
      return { type: 'logPublicationOpened', logSessionId: 7 };
    case 'joinLogAsLeader':
      return { type: 'logJoined' };
    case 'appendTermEvent':
      return { type: 'termEventAppended', logPosition: effect.termBaseLogPosition + 96 };
    default:
      return undefined;
  }
}

export const canvass = (fields: Partial<CanvassPosition>): CanvassPosition => ({
  type: 'CanvassPosition',
  logLeadershipTermId: 2,
  logPosition: LOG_POSITION,
  leadershipTermId: 2,
  followerMemberId: 1,
  protocolVersion: OWN_PROTOCOL_VERSION,
  ...fields,
});
export const requestVote = (fields: Partial<RequestVote>): RequestVote => ({
  type: 'RequestVote',
  logLeadershipTermId: 2,
  logPosition: LOG_POSITION,
  candidateTermId: 3,
  candidateMemberId: 1,
  protocolVersion: OWN_PROTOCOL_VERSION,
  ...fields,
});
export const newLeadershipTerm: NewLeadershipTerm = {
  type: 'NewLeadershipTerm',
  logLeadershipTermId: 2,
  nextLeadershipTermId: 3,
  nextTermBaseLogPosition: LOG_POSITION,
  nextLogPosition: -1,
  leadershipTermId: 3,
  termBaseLogPosition: LOG_POSITION,
  logPosition: LOG_POSITION,
  commitPosition: LOG_POSITION,
  leaderRecordingId: 5,
  timestamp: 0,
  leaderMemberId: 1,
  logSessionId: 7,
  appVersion: 0,
  isStartup: false,
};

export const vote = (fields: Partial<Vote>): Vote => ({
  type: 'Vote',
  candidateTermId: 3,
  logLeadershipTermId: 2,
  logPosition: LOG_POSITION,
  candidateMemberId: 0,
  followerMemberId: 1,
  vote: true,
  ...fields,
});

export function appendPosition(followerMemberId: number, logPosition: number, leadershipTermId = 3): AppendPosition {
  return { type: 'AppendPosition', leadershipTermId, logPosition, followerMemberId, flags: 0 };
}

export function commitPosition(logPosition: number, leadershipTermId = 3, leaderMemberId = 1): CommitPosition {
  return { type: 'CommitPosition', leadershipTermId, logPosition, leaderMemberId };
}

/** Returns member 1's message for `termId`, which follows term 2 at `position`. Its commit position is 0. */
export function newLeadershipTermFor(termId: number, position = LOG_POSITION): NewLeadershipTerm {
  return {
    ...newLeadershipTerm,
    leadershipTermId: termId,
    nextLeadershipTermId: termId,
    nextTermBaseLogPosition: position,
    termBaseLogPosition: position,
    logPosition: position,
    commitPosition: 0,
  };
}

/** Returns an initial member configuration, as stored in term 2. The voters have the lowest ids. */
export function configurationOf(voterCount: number, ...otherRoles: MemberRole[]): Configuration {
  const members = [...Array<MemberRole>(voterCount).fill('voter'), ...otherRoles].map((role, id) => ({ id, role }));
  return { ...initialConfiguration(members), termId: 2 };
}
