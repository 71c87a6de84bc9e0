// SPDX-License-Identifier: Apache-2.0
/** What each entry of the log changes in a module that does not lead, or that replays its own log. */
import { ControlledAction } from '@aeron/client';
import { ClusterAction } from '@aeron/codecs/cluster';
import type { ConsensusModuleConfig } from '../../config/consensus-module-config.ts';
import type { ConsensusView } from '../../consensus/consensus-rules.ts';
import type { ClusterActionName, Input } from '../../consensus/inputs.ts';
import type { ClusterClock } from '../../state/cluster-clock.ts';
import { serviceIdOf } from '../../state/pending-service-messages.ts';
import type { ReplicatedState } from '../../state/replicated-state.ts';
import { checkCompatible } from '../compatibility.ts';
import { type EventOrigin, logEvent } from '../events/member-events.ts';
import type { LogEntryHandlers } from './module-log-reader.ts';

const ACTION_NAMES = new Map<number, ClusterActionName>(
  Object.entries(ClusterAction).map(([name, value]) => [value, name as ClusterActionName]),
);

export interface LogEntryTargets extends EventOrigin {
  readonly state: ReplicatedState;
  readonly clusterClock: ClusterClock;
  readonly config: ConsensusModuleConfig;
  readonly view: ConsensusView;
  /** Monotonic. */
  readonly nowMs: () => number;
  readonly submit: (input: Input) => void;
}

export function logEntryHandlers(targets: LogEntryTargets): LogEntryHandlers {
  const { state, clusterClock, nowMs, submit } = targets;
  const { sessions, timers, serviceMessages } = state;
  return {
    SessionMessageHeader: (header) => {
      const { clusterSessionId } = header;
      clusterClock.advanceTo(header.timestamp);
      if (clusterSessionId >= 0) {
        sessions.onActivity(clusterSessionId, nowMs());
      } else {
        const id = header.clusterSessionIdExact;
        serviceMessages[serviceIdOf(id)]?.onLogged(id);
      }
    },
    TimerEvent: ({ correlationIdExact: correlationId, timestamp }, logPosition) => {
      clusterClock.advanceTo(timestamp);
      timers.onTimerEvent({ correlationId, logPosition, timestamp });
    },
    SessionOpenEvent: (event, openedLogPosition) => {
      const { clusterSessionId, correlationId, responseStreamId, responseChannel, timestamp } = event;
      clusterClock.advanceTo(timestamp);
      const session = { clusterSessionId, correlationId, responseStreamId, responseChannel, openedLogPosition };
      sessions.onOpened({ ...session, encodedPrincipal: Uint8Array.from(event.encodedPrincipal) }, nowMs());
    },
    SessionCloseEvent: ({ clusterSessionId, timestamp }, closedLogPosition) => {
      clusterClock.advanceTo(timestamp);
      sessions.onClosed(clusterSessionId, closedLogPosition);
    },
    ClusterActionRequest: ({ leadershipTermId, action: value, flags, timestamp }, logPosition) => {
      clusterClock.advanceTo(timestamp);
      const action = ACTION_NAMES.get(value);
      if (action !== undefined) {
        submit({ type: 'clusterActionLogged', leadershipTermId, logPosition, action, flags });
      }
      return ControlledAction.BREAK;
    },
    NewLeadershipTermEvent: (event) => {
      const isInElection = targets.view.electionState !== 'CLOSED';
      logEvent(targets, 'REPLAY_NEW_LEADERSHIP_TERM', { ...event.toObject(), isInElection });
      checkCompatible(targets.config, event);
      clusterClock.advanceTo(event.timestamp);
    },
  };
}
