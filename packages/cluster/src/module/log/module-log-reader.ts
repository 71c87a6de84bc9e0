// SPDX-License-Identifier: Apache-2.0
/**
 * Applies log entries to the consensus module's state. It runs on a follower, and on any member that replays its log.
 *
 * @source aeron-cluster/LogAdapter
 */
import type { FragmentHandler, Image } from '@aeron/client';
import {
  ControlledAction,
  type ControlledFragmentHandler,
  ImageControlledFragmentAssembler,
} from '@aeron/client/low-level';
import { DATA_HEADER_BEGIN_FLAG, DATA_HEADER_END_FLAG, newerMessageError } from '@aeron/codecs/internal';
import { CLUSTER_SCHEMA, ClusterAction } from '@aeron/codecs/internal-cluster';
import { type SbeHandlers, SbeRouter } from '@aeron/codecs/sbe';
import { AgentTerminationError, withFields } from '@aeron/core/internal';
import type { ConsensusModuleConfig } from '../../config/consensus-module-config.ts';
import type { ConsensusView } from '../../consensus/consensus-rules.ts';
import type { Input } from '../../consensus/inputs.ts';
import type { MemberFiles } from '../../files/member-files.ts';
import { enumNames } from '../../protocol/enum-names.ts';
import { newSessionBatchReader } from '../../protocol/session-batch.ts';
import { isSessionMessage, SESSION_HEADER_LENGTH } from '../../protocol/session-header.ts';
import type { ClusterTime } from '../../state/cluster-clock.ts';
import { serviceIdOf } from '../../state/pending-service-messages.ts';
import type { ReplicatedState } from '../../state/replicated-state.ts';
import { checkCompatible } from '../base/compatibility.ts';
import { isForeignMessage } from '../base/consensus-module-extension.ts';
import { type EventOrigin, logEvent } from '../base/member-events.ts';

/** Called for each entry, with the position at which it ends. The reader stops after a handler that returns BREAK. */
// biome-ignore lint/suspicious/noConfusingVoidType: most handlers return nothing
export type LogEntryHandlers = SbeHandlers<typeof CLUSTER_SCHEMA.messages, number, ControlledAction | void>;

export class ModuleLogReader {
  /** The image of the log. Its position shows how far the log is applied. */
  image: Image | undefined;
  /** Whether the last `poll` stopped before it reached `limitPosition`. */
  isBehind = false;
  readonly #fragmentLimit: number;
  readonly #onFragment: ControlledFragmentHandler;

  /**
   * @param onPartialEntryEnd called with the end position of an entry if only its last fragments were read. That
   *   happens if this member appended the first fragments itself, as leader.
   * @param forwardToExtension the extension's assembler, which also gets each fragment. Entries whose schema is not the
   *   cluster's are handled only by that assembler.
   */
  constructor(
    handlers: LogEntryHandlers,
    onPartialEntryEnd: (logPosition: number) => void,
    fragmentLimit: number,
    forwardToExtension?: FragmentHandler,
  ) {
    const router = new SbeRouter(CLUSTER_SCHEMA, handlers);
    const batch = newSessionBatchReader();
    let wasAssembled = false;
    let shouldSkipPayload = false;
    // Use one assembler for all images, because the next image starts at the commit position, possibly mid-message.
    const { onFragment } = new ImageControlledFragmentAssembler((buffer, offset, length, header) => {
      wasAssembled = true;
      const cause = shouldSkipPayload ? undefined : newerMessageError(CLUSTER_SCHEMA, buffer, offset, length);
      if (cause !== undefined) {
        throw new AgentTerminationError(
          withFields`failed to apply a log entry: logPosition=${header.position}: ${cause.message}`,
          {
            cause,
          },
        );
      }
      return forwardToExtension !== undefined && isForeignMessage(buffer, offset, length)
        ? ControlledAction.CONTINUE
        : (router.route(buffer, offset, length, header.position) ?? ControlledAction.CONTINUE);
    });
    this.#fragmentLimit = fragmentLimit;
    this.#onFragment = (buffer, offset, length, header) => {
      const { flags } = header;
      const isFirstFragment = (flags & DATA_HEADER_BEGIN_FLAG) !== 0;
      wasAssembled = false;
      // The payload of a client's message is only for the services, so the module assembles just its header.
      shouldSkipPayload = isFirstFragment ? isSessionMessage(buffer, offset, length) : shouldSkipPayload;
      const action = onFragment(
        buffer,
        offset,
        shouldSkipPayload ? (isFirstFragment ? SESSION_HEADER_LENGTH : 0) : length,
        header,
      );
      if (!wasAssembled && (flags & DATA_HEADER_END_FLAG) !== 0) {
        onPartialEntryEnd(header.position);
      }
      if (forwardToExtension !== undefined) {
        forwardToExtension(buffer, offset, length, header);
      } else if (shouldSkipPayload) {
        // Skip any further messages with an identical session header, because they would not change the module's state.
        batch.consume(header, batch.scan(header, length));
      }
      return action;
    };
  }

  isBefore(position: number): boolean {
    return this.image !== undefined && this.image.position < position;
  }

  /** Applies the entries that begin before `limitPosition`. @returns the number of fragments read. */
  poll(limitPosition: number): number {
    const { image } = this;
    this.isBehind = this.isBefore(limitPosition);
    if (image === undefined || !this.isBehind) {
      return 0;
    }
    const fragmentCount = image.pollBatched(this.#onFragment, this.#fragmentLimit, limitPosition);
    this.isBehind = image.position < limitPosition;
    return fragmentCount;
  }
}

const actionName = enumNames(ClusterAction);

export interface LogEntryTargets extends EventOrigin {
  readonly state: ReplicatedState;
  readonly clusterClock: ClusterTime;
  readonly config: ConsensusModuleConfig;
  readonly view: ConsensusView;
  readonly nowMs: () => number;
  readonly memberFiles: Pick<MemberFiles, 'summary'>;
  readonly submit: (input: Input) => void;
}

/** Returns the handlers that apply each kind of entry to the replicated state. */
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
    MinReaderMarker: ({ timestamp }) => void clusterClock.advanceTo(timestamp),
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
      const action = actionName(value);
      if (action !== undefined) {
        submit({ type: 'clusterActionLogged', leadershipTermId, logPosition, action, flags });
      }
      return ControlledAction.BREAK;
    },
    NewLeadershipTermEvent: (event) => {
      const isInElection = targets.view.electionState !== 'CLOSED';
      logEvent(targets, 'REPLAY_NEW_LEADERSHIP_TERM', { ...event.toObject(), isInElection });
      checkCompatible(targets.config, event);
      state.logVersions.push(event.appVersion);
      clusterClock.advanceTo(event.timestamp);
      targets.memberFiles.summary.onTerm(event);
    },
  };
}
