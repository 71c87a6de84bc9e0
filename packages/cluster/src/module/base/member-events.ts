// SPDX-License-Identifier: Apache-2.0
/** The event log of a member. All events stay off unless the process has loaded @aeron/agent. */

import type { clusterEvents, EventSource, EventValues } from '@aeron/codecs/internal';
import { plainText } from '@aeron/core/internal';
import type { ConsensusModuleConfig } from '../../config/consensus-module-config.ts';
import type { ConsensusView } from '../../consensus/consensus-rules.ts';
import type { Effect, ElectionStateChanged } from '../../consensus/effects.ts';
import { type MemberMessage, NULL_VALUE } from '../../consensus/messages.ts';
import type { ElectionState, Role } from '../../consensus/states.ts';
import type { MemberFiles } from '../../files/member-files.ts';

type Rows = (typeof clusterEvents)['rows'];

export type ClusterEvents = EventSource<Rows>;

export interface EventOrigin {
  readonly events: ClusterEvents;
  readonly config: Pick<ConsensusModuleConfig, 'clusterMemberId' | 'timeUnit'>;
}

/** Aeron's names of the time units in its event log. */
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

/** Logs an event if that kind of event is enabled. The member id and the time unit are added to its values. */
export function logEvent<Name extends keyof Rows>(
  { events, config }: EventOrigin,
  name: Name,
  values: Omit<EventValues<Rows[Name]>, 'memberId' | 'timeUnit'>,
): void {
  if (events.isOn[name]) {
    events.log(name, { ...values, memberId: config.clusterMemberId, timeUnit: UNIT_NAMES[config.timeUnit] } as never);
  }
}

/** Logs a message received from another member. Allocates nothing if that event is disabled. */
function logReceived(origin: EventOrigin, message: MemberMessage): void {
  const name = MESSAGE_EVENTS[message.type];
  if (name !== undefined && origin.events.isOn[name]) {
    logEvent(origin, name, { ...message, ...renamedFields(message) });
  }
}

/** Returns the fields whose names in the event differ from their names in the message. */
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

/** The session states, as named in Java Aeron. */
export type SessionState = 'CONNECTING' | 'CONNECTED' | 'CHALLENGED' | 'AUTHENTICATED' | 'REJECTED' | 'OPEN' | 'CLOSED';

export function logSessionState(
  origin: EventOrigin,
  sessionId: number,
  [oldState, newState]: readonly [SessionState, SessionState],
  reason: string,
): void {
  logEvent(origin, 'CLUSTER_SESSION_STATE_CHANGE', { sessionId, action: 'CLIENT', oldState, newState, reason });
}

interface RuleEventDependencies extends EventOrigin {
  readonly memberFiles: MemberFiles;
  readonly recording: { readonly position: number };
}

/** Logs what the consensus rules decide. The rules themselves don't depend on the event log. */
export class ConsensusEventLogger {
  readonly #dependencies: RuleEventDependencies;
  readonly #view: ConsensusView;
  #role: Role = 'FOLLOWER';
  /** The election state as of the last effect. In contrast, `#view` already shows the state after the whole step. */
  #state: ElectionState = 'INIT';
  #leaderPosition = NULL_VALUE;

  constructor(dependencies: RuleEventDependencies, view: ConsensusView) {
    this.#dependencies = dependencies;
    this.#view = view;
    logEvent(dependencies, 'NEW_ELECTION', { ...this.#termAndPositionFields(), reason: 'node started' });
  }

  onMessage(message: MemberMessage): void {
    if (message.type === 'NewLeadershipTerm') {
      this.#leaderPosition = message.logPosition;
    }
    logReceived(this.#dependencies, message);
  }

  /** Logs the event for an effect. Call it before the effect is executed. */
  onEffect(effect: Effect): void {
    const dependencies = this.#dependencies;
    switch (effect.type) {
      case 'electionStarted':
        logEvent(dependencies, 'NEW_ELECTION', { ...this.#termAndPositionFields(), reason: plainText(effect.reason) });
        break;
      case 'electionStateChanged':
        this.#onElectionState(effect);
        break;
      case 'moduleStateChanged':
        logEvent(dependencies, 'STATE_CHANGE', { oldState: effect.from, newState: effect.to, reason: effect.reason });
        break;
      case 'closeLog':
        if (effect.truncatePosition !== NULL_VALUE) {
          logEvent(dependencies, 'TRUNCATE_LOG_ENTRY', {
            ...this.#termAndPositionFields(),
            state: this.#state,
            commitPosition: effect.commitPosition,
            oldPosition: dependencies.recording.position,
            newPosition: effect.truncatePosition,
          });
        }
        break;
    }
  }

  #onElectionState(change: ElectionStateChanged): void {
    const { from, to } = change;
    const reason = plainText(change.reason);
    const { leaderMemberId, role } = this.#view;
    this.#state = to;
    logEvent(this.#dependencies, 'ELECTION_STATE_CHANGE', {
      ...this.#termAndPositionFields(),
      oldState: from,
      newState: to,
      leaderId: leaderMemberId,
      catchupPosition: to.startsWith('FOLLOWER_CATCHUP') ? this.#leaderPosition : NULL_VALUE,
      reason,
    });
    if (role !== this.#role) {
      logEvent(this.#dependencies, 'ROLE_CHANGE', { oldState: this.#role, newState: role, reason });
      this.#role = role;
    }
  }

  #termAndPositionFields() {
    const { memberFiles, recording } = this.#dependencies;
    return {
      candidateTermId: memberFiles.candidateTermId,
      leadershipTermId: this.#view.leadershipTermId,
      logPosition: this.#view.commitPosition,
      logLeadershipTermId: memberFiles.recordingLog.terms.at(-1)?.leadershipTermId ?? NULL_VALUE,
      appendPosition: recording.position,
    };
  }
}
