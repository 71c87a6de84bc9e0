// SPDX-License-Identifier: Apache-2.0
/**
 * The snapshot of the consensus module:
 *
 *     BEGIN, ConsensusModule, ClusterSession…, Timer…, (PendingMessageTracker, message…)… per service, END,
 *     messages of an extension…
 *
 * @source aeron-cluster/ConsensusModuleSnapshotTaker, aeron-cluster/ConsensusModuleSnapshotAdapter
 */

import { openReplay } from '@aeron/archive/internal';
import type { ArchiveSession } from '@aeron/archive/low-level';
import { ControlledAction, ImageControlledFragmentAssembler } from '@aeron/client';
import { CLUSTER_SCHEMA, CloseReason, ClusterTimeUnit, SnapshotMark } from '@aeron/codecs/cluster';
import { SbeRouter } from '@aeron/codecs/sbe';
import { AeronError, type AtomicBuffer } from '@aeron/core';
import { type Task, until } from '@aeron/core/internal';
import { stoppedPosition } from '../../recordings/archive-calls.ts';
import { SESSION_HEADER_LENGTH } from '../../session-header.ts';
import type { PendingServiceMessage } from '../../state/pending-service-messages.ts';
import type { ReplicatedState } from '../../state/replicated-state.ts';
import type { SessionCloseReason, SessionRecord } from '../../state/session-table.ts';
import { checkCompatible, type EntryFormat } from '../compatibility.ts';
import type { WriteMessage } from './record-snapshot.ts';

export const SNAPSHOT_TYPE_ID = 1;
const FRAGMENT_LIMIT = 10;
/** The close reason of an open session. */
const NO_REASON = -(2 ** 31);
/** The timestamp of service messages that are not in the log. */
const NO_TIMESTAMP = 2n ** 63n - 1n;
const CLOSE_REASON_NAMES = new Map<number, SessionCloseReason>(
  Object.entries(CloseReason).map(([name, value]) => [value, name as SessionCloseReason]),
);

export interface SnapshotFacts extends EntryFormat {
  readonly leadershipTermId: number;
  readonly logPosition: number;
}

export function* writeModuleSnapshot(state: ReplicatedState, facts: SnapshotFacts, write: WriteMessage): Task<void> {
  const { nextSessionId, sessions } = state.sessions.snapshot(facts.logPosition);
  const serviceMessages = state.serviceMessages.map((messages) => messages.snapshot());
  yield* write('SnapshotMarker', marker(facts, SnapshotMark.BEGIN));
  yield* write('ConsensusModule', {
    nextSessionId,
    nextServiceSessionId: serviceMessages[0]?.nextServiceSessionId ?? 0n,
    logServiceSessionId: serviceMessages[0]?.logServiceSessionId ?? 0n,
    pendingMessageCapacity: 0,
  });
  for (const { lastActivityMs, closeReason, ...session } of sessions) {
    yield* write('ClusterSession', {
      ...session,
      timeOfLastActivity: lastActivityMs,
      closeReason: closeReason === undefined ? NO_REASON : CloseReason[closeReason],
    });
  }
  for (const timer of state.timers.snapshot()) {
    yield* write('Timer', timer);
  }
  for (const [serviceId, { messages, ...ids }] of serviceMessages.entries()) {
    yield* write('PendingMessageTracker', { ...ids, serviceId, pendingMessageCapacity: 0 });
    for (const { clusterSessionId, payload } of messages) {
      const header = { leadershipTermId: facts.leadershipTermId, clusterSessionId, timestamp: NO_TIMESTAMP };
      yield* write('SessionMessageHeader', header, payload);
    }
  }
  yield* write('SnapshotMarker', marker(facts, SnapshotMark.END));
}

/**
 * Loads the snapshot into a new state.
 *
 * @returns the messages of an extension.
 * @throws AeronError if it is incomplete, or of another kind.
 */
export function* loadModuleSnapshot(
  archive: ArchiveSession,
  recordingId: number,
  { replayChannel, replayStreamId }: { readonly replayChannel: string; readonly replayStreamId: number },
  target: {
    readonly state: ReplicatedState;
    readonly format: EntryFormat;
    readonly nowMs: number;
    readonly logPosition: number;
  },
): Task<readonly Buffer[]> {
  const stopPosition = yield* stoppedPosition(archive, recordingId);
  const loader = new SnapshotLoader(target.format);
  const replay = yield* openReplay(archive, {
    recordingId,
    replayChannel,
    replayStreamId,
    params: { position: 0 },
  });
  try {
    const assembler = new ImageControlledFragmentAssembler((buffer, offset, length) =>
      loader.onMessage(buffer, offset, length),
    );
    yield* until('LOAD_SNAPSHOT', () => {
      const isAtEnd = replay.image.controlledPoll(assembler.onFragment, FRAGMENT_LIMIT) === 0 && replay.image.isClosed;
      const isDone = loader.isComplete && replay.image.position >= stopPosition;
      if (isAtEnd && !isDone) {
        throw new AeronError(
          'SNAPSHOT_UNUSABLE',
          `the snapshot of the consensus module is incomplete: recordingId=${recordingId}`,
        );
      }
      return isDone || undefined;
    });
  } finally {
    replay.close();
  }
  loader.moveInto(target.state, target.nowMs, target.logPosition);
  return loader.trailing;
}

interface ServiceMessages {
  readonly serviceId: number;
  readonly nextServiceSessionId: bigint;
  readonly logServiceSessionId: bigint;
  readonly messages: PendingServiceMessage[];
}

class SnapshotLoader {
  isComplete = false;
  readonly trailing: Buffer[] = [];
  readonly #router: SbeRouter<typeof CLUSTER_SCHEMA.messages, number, ControlledAction | undefined>;
  readonly #sessions: SessionRecord[] = [];
  readonly #timers: { readonly correlationId: bigint; readonly deadline: bigint }[] = [];
  readonly #services: ServiceMessages[] = [];
  #nextSessionId = 1;
  #hasBegun = false;

  constructor(format: EntryFormat) {
    this.#router = new SbeRouter(CLUSTER_SCHEMA, {
      SnapshotMarker: (message) => {
        if (message.typeId !== SNAPSHOT_TYPE_ID || (message.mark === SnapshotMark.BEGIN) === this.#hasBegun) {
          throw new AeronError('SNAPSHOT_UNUSABLE', `not a snapshot of a consensus module: ${message}`);
        }
        checkCompatible(format, message);
        this.#hasBegun = true;
        this.isComplete = message.mark === SnapshotMark.END;
        return this.isComplete ? ControlledAction.BREAK : undefined;
      },
      ConsensusModule: ({ nextSessionId }) => {
        this.#nextSessionId = nextSessionId;
        return undefined;
      },
      ClusterSession: (message) => {
        const { clusterSessionId, correlationId, openedLogPosition, responseStreamId, responseChannel } = message;
        const closeReason = CLOSE_REASON_NAMES.get(message.closeReason);
        const session = { clusterSessionId, correlationId, openedLogPosition, responseStreamId, responseChannel };
        this.#sessions.push({ ...session, closeReason, lastActivityMs: -1 });
        return undefined;
      },
      Timer: ({ correlationIdExact: correlationId, deadlineExact: deadline }) => {
        this.#timers.push({ correlationId, deadline });
        return undefined;
      },
      PendingMessageTracker: ({ serviceId, nextServiceSessionId, logServiceSessionId }) => {
        this.#services.push({ serviceId, nextServiceSessionId, logServiceSessionId, messages: [] });
        return undefined;
      },
      SessionMessageHeader: (header, end) => {
        const start = header.messageStart + SESSION_HEADER_LENGTH;
        const payload = header.buffer.subarray(start, end - start).slice();
        this.#services.at(-1)?.messages.push({ clusterSessionId: header.clusterSessionIdExact, payload });
        return undefined;
      },
    });
  }

  onMessage(buffer: AtomicBuffer, offset: number, length: number): ControlledAction {
    if (this.isComplete) {
      this.trailing.push(Buffer.from(buffer.subarray(offset, length)));
      return ControlledAction.CONTINUE;
    }
    return this.#router.route(buffer, offset, length, offset + length) ?? ControlledAction.CONTINUE;
  }

  moveInto(state: ReplicatedState, nowMs: number, logPosition: number): void {
    state.sessions.load({ nextSessionId: this.#nextSessionId, sessions: this.#sessions }, nowMs, logPosition);
    for (const timer of this.#timers) {
      state.timers.schedule(timer);
    }
    for (const service of this.#services) {
      state.serviceMessages[service.serviceId]?.load(service);
    }
  }
}

function marker({ leadershipTermId, logPosition, appVersion, timeUnit }: SnapshotFacts, mark: SnapshotMark) {
  return {
    typeId: SNAPSHOT_TYPE_ID,
    logPosition,
    leadershipTermId,
    index: 0,
    mark,
    timeUnit: ClusterTimeUnit[timeUnit],
    appVersion,
  };
}
