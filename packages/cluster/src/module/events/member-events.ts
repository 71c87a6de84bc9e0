// SPDX-License-Identifier: Apache-2.0
/** The event log of a member. All events stay off unless the process has loaded @aeron/agent. */
import type { clusterEvents, EventSource, EventValues } from '@aeron/codecs/internal';
import type { ConsensusModuleConfig } from '../../config/consensus-module-config.ts';
import type { MemberMessage } from '../../consensus/messages.ts';

type Rows = (typeof clusterEvents)['rows'];

export type ClusterEvents = EventSource<Rows>;

export interface EventOrigin {
  readonly events: ClusterEvents;
  readonly config: Pick<ConsensusModuleConfig, 'clusterMemberId' | 'timeUnit'>;
}

/** The reference's names of the time units in its event log. */
const UNIT_NAMES = { MILLIS: 'MILLISECONDS', MICROS: 'MICROSECONDS', NANOS: 'NANOSECONDS' } as const;

const MESSAGE_EVENTS: Readonly<Partial<Record<MemberMessage['type'], keyof Rows>>> = {
  CanvassPosition: 'CANVASS_POSITION',
  RequestVote: 'REQUEST_VOTE',
  Vote: 'VOTE',
  NewLeadershipTerm: 'NEW_LEADERSHIP_TERM',
  AppendPosition: 'APPEND_POSITION',
  CommitPosition: 'COMMIT_POSITION',
  CatchupPosition: 'CATCHUP_POSITION',
  StopCatchup: 'STOP_CATCHUP',
  TerminationPosition: 'TERMINATION_POSITION',
  TerminationAck: 'TERMINATION_ACK',
};

/** Logs an event if it is on. Adds the member and its time unit. */
export function logEvent<Name extends keyof Rows>(
  { events, config }: EventOrigin,
  name: Name,
  values: Omit<EventValues<Rows[Name]>, 'memberId' | 'timeUnit'>,
): void {
  if (events.isOn[name]) {
    events.log(name, { ...values, memberId: config.clusterMemberId, timeUnit: UNIT_NAMES[config.timeUnit] } as never);
  }
}

/** Logs a message of another member. Allocates nothing if its event is off. */
export function logReceived(origin: EventOrigin, message: MemberMessage): void {
  const name = MESSAGE_EVENTS[message.type];
  if (name !== undefined && origin.events.isOn[name]) {
    logEvent(origin, name, { ...message, ...renamedFields(message) });
  }
}

/** The fields that the event names differently than the message. */
function renamedFields(message: MemberMessage): object {
  switch (message.type) {
    case 'RequestVote':
      return { candidateId: message.candidateMemberId };
    case 'Vote':
      return { candidateId: message.candidateMemberId, voterId: message.followerMemberId };
    case 'NewLeadershipTerm':
    case 'CommitPosition':
      return { leaderId: message.leaderMemberId };
    case 'TerminationPosition':
      return { logLeadershipTermId: message.leadershipTermId };
    case 'TerminationAck':
      return { logLeadershipTermId: message.leadershipTermId, senderMemberId: message.memberId };
    default:
      return {};
  }
}

/** The reference's states of a session. */
export type SessionState = 'CONNECTING' | 'CONNECTED' | 'CHALLENGED' | 'AUTHENTICATED' | 'REJECTED' | 'OPEN' | 'CLOSED';

export function logSessionState(
  origin: EventOrigin,
  sessionId: number,
  [oldState, newState]: readonly [SessionState, SessionState],
  reason: string,
): void {
  logEvent(origin, 'CLUSTER_SESSION_STATE_CHANGE', { sessionId, action: 'CLIENT', oldState, newState, reason });
}
