// SPDX-License-Identifier: Apache-2.0
/**
 * The entries in the snapshot of the consensus module:
 *
 *     ConsensusModule, ClusterSession…, Timer…, (PendingMessageTracker, message…)… per service
 *
 * @source aeron-cluster/ConsensusModuleSnapshotTaker, aeron-cluster/ConsensusModuleSnapshotAdapter
 */

import type { ArchiveSession } from '@aeron/archive/low-level';
import { DRIVER_COUNTERS, readStreamCounterKey } from '@aeron/codecs/internal';
import { CLUSTER_SCHEMA, CloseReason } from '@aeron/codecs/internal-cluster';
import { SbeRouter } from '@aeron/codecs/sbe';
import { readCounters, type Task } from '@aeron/core/internal';
import type { ConsensusModuleConfig } from '../../config/consensus-module-config.ts';
import type { SnapshotVersions } from '../../config/snapshot-versions.ts';
import { SESSION_HEADER_LENGTH } from '../../protocol/session-header.ts';
import { type ReplaySource, readReplay } from '../../recordings/read-recording.ts';
import { openSnapshot, type SnapshotEntry } from '../../recordings/snapshot-format.ts';
import type { PendingServiceMessage } from '../../state/pending-service-messages.ts';
import type { ReplicatedState } from '../../state/replicated-state.ts';
import type { SessionCloseReason, SessionRecord } from '../../state/session-table.ts';
import { checkCompatible, type EntryFormat } from '../base/compatibility.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';

/** The `closeReason` value that is stored for a session that is still open. */
const NO_CLOSE_REASON = -(2 ** 31);
/** The placeholder timestamp for service messages that have not been appended to the log yet. */
const NO_TIMESTAMP = 2n ** 63n - 1n;
const CLOSE_REASON_NAMES = new Map<number, SessionCloseReason>(
  Object.entries(CloseReason).map(([name, value]) => [value, name as SessionCloseReason]),
);

interface ServiceMessages {
  readonly serviceId: number;
  readonly nextServiceSessionId: bigint;
  readonly logServiceSessionId: bigint;
  readonly messages: PendingServiceMessage[];
}

/** Copies the module's state into snapshot entries, so that the state can keep changing while they are written. */
export function moduleSnapshotEntries(
  state: ReplicatedState,
  leadershipTermId: number,
  logPosition: number,
): SnapshotEntry[] {
  const { nextSessionId, sessions } = state.sessions.snapshot(logPosition);
  const serviceMessages = state.serviceMessages.map((messages) => messages.snapshot());
  const { nextServiceSessionId = 0n, logServiceSessionId = 0n } = serviceMessages[0] ?? {};
  const entries: SnapshotEntry[] = [
    ['ConsensusModule', { nextSessionId, nextServiceSessionId, logServiceSessionId, pendingMessageCapacity: 0 }],
  ];
  for (const { lastActivityMs: timeOfLastActivity, closeReason: name, ...session } of sessions) {
    const closeReason = name === undefined ? NO_CLOSE_REASON : CloseReason[name];
    entries.push(['ClusterSession', { ...session, timeOfLastActivity, closeReason }]);
  }
  for (const timer of state.timers.snapshot()) {
    entries.push(['Timer', { ...timer }]);
  }
  for (const [serviceId, { messages, ...ids }] of serviceMessages.entries()) {
    entries.push(['PendingMessageTracker', { ...ids, serviceId, pendingMessageCapacity: 0 }]);
    for (const { clusterSessionId, payload } of messages) {
      entries.push(['SessionMessageHeader', { leadershipTermId, clusterSessionId, timestamp: NO_TIMESTAMP }, payload]);
    }
  }
  return entries;
}

/**
 * Loads the snapshot into a new state.
 *
 * @returns the messages that an extension wrote to the snapshot, and the snapshot's versions.
 * @throws AeronError if the snapshot is incomplete, or is another kind of snapshot.
 */
export function* loadModuleSnapshot(
  archive: ArchiveSession,
  location: ReplaySource & EntryFormat,
  target: { readonly state: ReplicatedState; readonly nowMs: number; readonly logPosition: number },
): Task<{ readonly body: readonly Buffer[]; readonly versions: SnapshotVersions }> {
  const { state, nowMs, logPosition } = target;
  const sessions: SessionRecord[] = [];
  const services: ServiceMessages[] = [];
  let nextSessionId = 1;
  const router = new SbeRouter<typeof CLUSTER_SCHEMA.messages, number>(CLUSTER_SCHEMA, {
    ConsensusModule: (message) => {
      nextSessionId = message.nextSessionId;
    },
    ClusterSession: (message) => {
      const { clusterSessionId, correlationId, openedLogPosition, responseStreamId, responseChannel } = message;
      const session = { clusterSessionId, correlationId, openedLogPosition, responseStreamId, responseChannel };
      sessions.push({ ...session, closeReason: CLOSE_REASON_NAMES.get(message.closeReason), lastActivityMs: -1 });
    },
    Timer: (timer) => state.timers.schedule({ correlationId: timer.correlationIdExact, deadline: timer.deadlineExact }),
    PendingMessageTracker: ({ serviceId, nextServiceSessionId, logServiceSessionId }) =>
      void services.push({ serviceId, nextServiceSessionId, logServiceSessionId, messages: [] }),
    SessionMessageHeader: (header, end) => {
      const start = header.messageStart + SESSION_HEADER_LENGTH;
      const payload = header.buffer.subarray(start, end - start).slice();
      services.at(-1)?.messages.push({ clusterSessionId: header.clusterSessionIdExact, payload });
    },
  });
  const { label, range, replay } = yield* openSnapshot(
    archive,
    { ...location, owner: 'module' },
    {
      onBegin: (label) => checkCompatible(location, label),
      onEntry: (buffer, offset, length) => router.route(buffer, offset, length, offset + length),
    },
  );
  const body: Buffer[] = [];
  try {
    yield* readReplay(replay, range, (buffer, offset, length) => {
      body.push(Buffer.from(buffer.subarray(offset, length)));
      return false;
    });
  } finally {
    replay.close();
  }
  state.sessions.load({ nextSessionId, sessions }, nowMs, logPosition);
  for (const service of services) {
    state.serviceMessages[service.serviceId]?.load(service);
  }
  return { body, versions: label };
}

// The code below distinguishes a slow snapshot from a stuck one, by the positions of its recording and replay streams.

/** The services' default snapshot stream id. If `snapshotStreamId` is set, the module and the services all use it. */
const SERVICE_SNAPSHOT_STREAM_ID = 106;
const CHECK_INTERVAL_NS = 250_000_000;

export function snapshotStreamIds({ snapshotStreamId }: ConsensusModuleConfig): number[] {
  return [snapshotStreamId, SERVICE_SNAPSHOT_STREAM_ID];
}

export class SnapshotProgress {
  readonly #dependencies: ModuleDependencies;
  /** The subscriber positions at the last check, by counter id. */
  #positions = new Map<number, number>();
  #nextCheckNs = 0;

  constructor(dependencies: ModuleDependencies) {
    this.#dependencies = dependencies;
  }

  /** Whether a snapshot or replay stream advanced since the last check. Checks at most once per `CHECK_INTERVAL_NS`. */
  hasAdvanced(nowNs: number): boolean {
    if (nowNs < this.#nextCheckNs) {
      return false;
    }
    this.#nextCheckNs = nowNs + CHECK_INTERVAL_NS;
    const { aeron, config } = this.#dependencies;
    const counters = aeron.countersReader;
    const streamIds = [...snapshotStreamIds(config), config.replayStreamId];
    const previousPositions = this.#positions;
    this.#positions = new Map(
      readCounters(counters, DRIVER_COUNTERS.SUBSCRIBER_POSITION.typeId, (id) => {
        const stream = readStreamCounterKey(counters.getCounterKey(id));
        const isWatched = stream !== undefined && streamIds.includes(stream.streamId);
        return isWatched ? ([id, counters.getRoundedCounterValue(id)] as const) : undefined;
      }),
    );
    return [...this.#positions].some(([id, position]) => position !== previousPositions.get(id));
  }
}
