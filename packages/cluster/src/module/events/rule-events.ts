// SPDX-License-Identifier: Apache-2.0
/** Logs what the consensus rules decide. The rules themselves know nothing of the event log. */
import type { ConsensusView } from '../../consensus/consensus-rules.ts';
import type { Effect, ElectionStateChanged } from '../../consensus/effects.ts';
import { type MemberMessage, NULL_VALUE } from '../../consensus/messages.ts';
import type { ElectionState, Role } from '../../consensus/states.ts';
import type { LogDependencies } from '../log/log-dependencies.ts';
import { logEvent, logReceived } from './member-events.ts';

export class RuleEvents {
  readonly #dependencies: LogDependencies;
  readonly #view: ConsensusView;
  #role: Role = 'FOLLOWER';
  /** The state as of the last effect. The view already shows the end of the step. */
  #state: ElectionState = 'INIT';
  #leaderPosition = NULL_VALUE;

  constructor(dependencies: LogDependencies, view: ConsensusView) {
    this.#dependencies = dependencies;
    this.#view = view;
    logEvent(dependencies, 'NEW_ELECTION', { ...this.#positions(), reason: 'node started' });
  }

  onMessage(message: MemberMessage): void {
    if (message.type === 'NewLeadershipTerm') {
      this.#leaderPosition = message.logPosition;
    }
    logReceived(this.#dependencies, message);
  }

  /** Call it before the effect is carried out. */
  onEffect(effect: Effect): void {
    const dependencies = this.#dependencies;
    switch (effect.type) {
      case 'electionStarted':
        logEvent(dependencies, 'NEW_ELECTION', { ...this.#positions(), reason: effect.reason });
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
            ...this.#positions(),
            state: this.#state,
            commitPosition: effect.commitPosition,
            oldPosition: dependencies.recording.position,
            newPosition: effect.truncatePosition,
          });
        }
        break;
    }
  }

  #onElectionState({ from, to, reason }: ElectionStateChanged): void {
    const { leaderMemberId, role } = this.#view;
    this.#state = to;
    logEvent(this.#dependencies, 'ELECTION_STATE_CHANGE', {
      ...this.#positions(),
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

  #positions() {
    const { memberFiles, recording, recordingLog } = this.#dependencies;
    return {
      candidateTermId: memberFiles.candidateTermId,
      leadershipTermId: this.#view.leadershipTermId,
      logPosition: this.#view.commitPosition,
      logLeadershipTermId: recordingLog.terms.at(-1)?.leadershipTermId ?? NULL_VALUE,
      appendPosition: recording.position,
    };
  }
}
