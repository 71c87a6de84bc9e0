// SPDX-License-Identifier: Apache-2.0
/**
 * A planned change of leader:
 *
 *     stop appending ─▶ the log is committed, and a follower has all of it ─▶ HandOver ─▶ that follower campaigns
 *
 * These rules only decide who campaigns when. Votes are given as always, so a lost or late HandOver costs time but
 * never an entry.
 */
import type { StepDown } from '../inputs.ts';
import type { Member } from '../member.ts';
import { type HandOver, NULL_VALUE } from '../messages.ts';
import type { Progress } from '../roles.ts';
import type { Handlers } from '../state-rules.ts';
import { startElection } from './start-election.ts';

/** Members ignore each other while they close their logs, so the first messages of an election are often lost. */
const STATUS_INTERVAL_MS = 5;
/** In an idle cluster a dead follower has the whole log too. */
const MISSED_HEARTBEATS_MAX = 3;

/** These rules apply in every election state. */
export const handOverRules: Handlers = {
  stepDown,
  HandOver: onHandOver,
  tick: (member) => {
    awaitSuccessor(member);
    leaveEndedTerm(member);
  },
};

/** The member that may campaign at once while all others wait, or -1. */
export function successorId({ nowMs, succession }: Member): number {
  return succession !== undefined && nowMs < succession.deadlineMs ? succession.handOver.successorMemberId : NULL_VALUE;
}

/** The former leader waits longer than the others, which may have to wait for a silent member before they campaign. */
export function defersToSuccessor(member: Member): boolean {
  const { detector, memberId, nowMs, succession } = member;
  if (succession?.handOver.leaderMemberId === memberId) {
    return nowMs < succession.deadlineMs + detector.timeoutMs;
  }
  const id = successorId(member);
  return id !== NULL_VALUE && id !== memberId;
}

/** The interval at which a member repeats its messages in an election. */
export function statusIntervalMs(member: Member): number {
  const { electionStatusIntervalMs } = member.settings;
  return successorId(member) === NULL_VALUE
    ? electionStatusIntervalMs
    : Math.min(electionStatusIntervalMs, STATUS_INTERVAL_MS);
}

/** No-op unless this member has just handed over. */
export function announceHandOver(member: Member): void {
  const handOver = member.succession?.handOver;
  if (handOver?.leaderMemberId === member.memberId && successorId(member) !== NULL_VALUE) {
    member.sendToAll(handOver);
  }
}

/** No-op unless the leader can hand over now, and a follower would do better. */
export function handOverToFitFollower(member: Member, logPosition: number): void {
  const request = { type: 'stepDown', successorId: NULL_VALUE, logPosition } as const;
  if (refusal(member, request) === undefined && candidates(member, request).some(({ isUnfit }) => !isUnfit)) {
    stepDown(member, request);
  }
}

function stepDown(member: Member, request: StepDown): void {
  const reason = refusal(member, request);
  if (reason === undefined) {
    member.asLeader.resignation ??= { ...request, deadlineMs: member.nowMs + member.settings.electionTimeoutMs };
  } else {
    member.effects.push({ type: 'stepDownFailed', reason });
  }
}

function refusal(member: Member, request: StepDown): string | undefined {
  if (member.role.name !== 'LEADER' || member.electionState !== 'CLOSED') {
    return 'this member does not lead';
  }
  if (member.settings.appointedLeaderId !== NULL_VALUE) {
    return 'this member is the appointed leader';
  }
  if (!member.module.isReading) {
    return `the member is busy: state=${member.module.state}`;
  }
  if (candidates(member, request).length > 0) {
    return undefined;
  }
  return request.successorId === NULL_VALUE
    ? 'there is no active follower'
    : `the successor is not an active follower: memberId=${request.successorId}`;
}

/** Unfit members are the last choice. Reference members are the second choice, because they ignore a HandOver. */
function candidates({ asLeader, nowMs, peers, settings }: Member, request: StepDown): Progress[] {
  const active = asLeader.followers.filter(
    ({ hasJoined, memberId }) =>
      hasJoined &&
      nowMs - peers.get(memberId).lastHeardMs <= MISSED_HEARTBEATS_MAX * settings.leaderHeartbeatIntervalMs &&
      (request.successorId === NULL_VALUE || request.successorId === memberId),
  );
  const fit = active.filter(({ isUnfit }) => !isUnfit);
  const own = fit.filter(({ memberId }) => !peers.get(memberId).isReference);
  return [own, fit].find(({ length }) => length > 0) ?? active;
}

function awaitSuccessor(member: Member): void {
  const { leadershipTermId, memberId: leaderMemberId, peers, role } = member;
  if (role.name !== 'LEADER' || role.resignation === undefined) {
    return;
  }
  const { resignation } = role;
  const { logPosition } = resignation;
  const [successor] = candidates(member, resignation)
    .filter(({ confirmedPosition }) => confirmedPosition >= logPosition)
    .sort((left, right) => peers.get(right.memberId).lastHeardMs - peers.get(left.memberId).lastHeardMs);
  if (successor !== undefined && member.log.commitPosition >= logPosition) {
    onHandOver(member, {
      type: 'HandOver',
      leadershipTermId,
      logPosition,
      leaderMemberId,
      successorMemberId: successor.memberId,
    });
    announceHandOver(member);
    startElection(member, `hands over to member ${successor.memberId}`);
  } else if (member.nowMs >= resignation.deadlineMs) {
    role.resignation = undefined;
    member.effects.push({
      type: 'stepDownFailed',
      reason: `no successor has caught up in time: logPosition=${logPosition}`,
    });
  }
}

function onHandOver(member: Member, handOver: HandOver): void {
  const { leadershipTermId } = handOver;
  if (
    leadershipTermId === member.leadershipTermId &&
    leadershipTermId !== member.succession?.handOver.leadershipTermId
  ) {
    member.backoff.forgetFailures(); // the log ends with the hand-over, which is not a failure
    member.succession = { handOver: { ...handOver }, deadlineMs: member.nowMs + member.settings.electionTimeoutMs };
  }
}

/** A follower first reads the term to its end. That saves a replay from the archive. */
function leaveEndedTerm(member: Member): void {
  const handOver = member.succession?.handOver;
  if (
    handOver !== undefined &&
    member.role.name === 'FOLLOWER' &&
    handOver.leadershipTermId === member.role.leader.leadershipTermId &&
    member.log.commitPosition >= handOver.logPosition
  ) {
    startElection(member, `member ${handOver.leaderMemberId} hands over to member ${handOver.successorMemberId}`);
  }
}
