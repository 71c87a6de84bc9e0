// SPDX-License-Identifier: Apache-2.0
/** Passes inputs to the consensus rules, and has the responsible part of the module execute each resulting effect. */

import { AgentTerminationError } from '@aeron/core';
import {
  AeronError,
  type CycleTime,
  isAeronError,
  NS_PER_MS,
  Queue,
  type Task,
  toError,
  until,
  withFields,
} from '@aeron/core/internal';
import type { MemberConfiguration } from '../consensus/addresses.ts';
import type { ConsensusView } from '../consensus/consensus-rules.ts';
import type {
  AppendClusterAction,
  Effect,
  ElectionCompleted,
  TakeSnapshot,
  Terminate,
  TruncationRejected,
} from '../consensus/effects.ts';
import type { Input } from '../consensus/inputs.ts';
import { termTimestamp } from '../consensus/log-terms.ts';
import type { MemberMessage } from '../consensus/messages.ts';
import type { ReplicatedState } from '../state/replicated-state.ts';
import type { ControlToggle } from './base/control-toggle.ts';
import { catchupDestination, liveDestination } from './log/log-channels.ts';
import type { LogDependencies } from './log/log-dependencies.ts';
import { LogOperations } from './log/log-operations.ts';
import { repairServiceMessages } from './log/service-requests.ts';
import type { DivergenceGuard } from './operating/divergence-guard.ts';
import type { Maintenance } from './operating/maintenance.ts';
import type { NodeControl } from './operating/node-control.ts';
import type { StatusReporter } from './operating/status-reporter.ts';
import { AWAIT_SERVICE_SNAPSHOT, captureSnapshotSet } from './operating/take-snapshot.ts';
import { StallFreeClock } from './peers/clock-synchroniser.ts';
import type { MemberLinks } from './peers/member-links.ts';
import type { ClientFrontend } from './sessions/client-frontend.ts';

const TRUNCATION_REJECTED_ADVICE =
  "this member's directories may hold the last copy of those entries. To discard those entries, move the directories away";
/** If more time than this passes between two duty cycles, the member counts as stalled. */
const STALL_THRESHOLD_NS = 250_000_000;

/** Passes inputs to the consensus rules one at a time. Their clock does not advance while this member is stalled. */
export class RuleRunner {
  readonly #view: ConsensusView;
  readonly #now: CycleTime;
  readonly #clock: StallFreeClock;
  readonly #onEffect: (effect: Effect) => void;
  readonly #queuedInputs = new Queue<Input>();
  #isStepping = false;

  constructor(view: ConsensusView, now: CycleTime, heartbeatIntervalNs: number, onEffect: (effect: Effect) => void) {
    this.#view = view;
    this.#now = now;
    this.#clock = new StallFreeClock(now.ns, Math.max(STALL_THRESHOLD_NS, heartbeatIntervalNs));
    this.#onEffect = onEffect;
  }

  /**
   * Passes an input to the consensus rules, and executes their effects. Inputs that are submitted in the meantime are
   * queued.
   *
   * @returns the number of effects. The caller reports it as work done, because a driver in this thread may now have
   *   messages to send.
   * @throws AgentTerminationError for any error. After an error, the state of the consensus rules may disagree with the
   *   disk, or with what this member has acknowledged to other members.
   */
  readonly submit = (input: Input): number => {
    if (this.#isStepping) {
      this.#queuedInputs.push(input);
      return 0;
    }
    this.#isStepping = true;
    let effectCount = 0;
    try {
      for (let next: Input | undefined = input; next !== undefined; next = this.#queuedInputs.shift()) {
        for (const effect of this.#view.step(this.#clock.read(this.#now.ns) / NS_PER_MS, next)) {
          this.#onEffect(effect);
          effectCount++;
        }
      }
      return effectCount;
    } catch (error) {
      throw toTerminationError(error);
    } finally {
      this.#isStepping = false;
    }
  };
}

export function toTerminationError(error: unknown): Error {
  return isAeronError(error, 'TERMINATED')
    ? error
    : new AgentTerminationError(`the member cannot continue: ${toError(error).message}`, { cause: error });
}

export interface EffectTargets {
  readonly state: ReplicatedState;
  readonly links: MemberLinks;
  readonly clients: ClientFrontend;
  readonly toggle: ControlToggle;
  readonly nodeControl: NodeControl;
  readonly status: StatusReporter;
  readonly maintenance: Maintenance;
  readonly divergence: DivergenceGuard;
}

export class EffectActions {
  readonly #dependencies: LogDependencies;
  readonly #targets: EffectTargets;
  readonly #logOperations: LogOperations;
  /** The tasks that run alongside a log operation. None of them cancels another. */
  readonly #tasks = new Map<'addLiveLog' | TakeSnapshot | 'terminateServices' | 'terminate', Task<void>>();
  #snapshotsInProgress = 0;
  #snapshotsAwaitingServices = 0;
  #hasShutdownSnapshotFailed = false;
  #unstoredVote: Extract<Effect, { type: 'storeCandidateTerm' }> | undefined;

  constructor(dependencies: LogDependencies, targets: EffectTargets) {
    this.#dependencies = dependencies;
    this.#targets = targets;
    this.#logOperations = new LogOperations(dependencies);
  }

  get isIdle(): boolean {
    return this.#tasks.size === this.#snapshotsAwaitingServices;
  }

  /** Whether a set of snapshots is being written, verified or compared. */
  get isStoringSnapshot(): boolean {
    return this.#snapshotsInProgress > 0;
  }

  /** Whether the services have written a snapshot, and the member stores it. Each step of that has its own timeout. */
  get isFinishingSnapshot(): boolean {
    return this.#snapshotsInProgress > this.#snapshotsAwaitingServices;
  }

  /** Advances the running tasks. @returns the result of a log operation that has completed. */
  poll(): Input | undefined {
    this.#storeVote();
    this.#snapshotsAwaitingServices = 0;
    for (const [type, task] of this.#tasks) {
      const { done, value } = task.next();
      if (done === true) {
        this.#tasks.delete(type);
      }
      this.#snapshotsAwaitingServices += value === AWAIT_SERVICE_SNAPSHOT ? 1 : 0;
    }
    this.#dependencies.javaServices?.poll();
    return this.#logOperations.poll();
  }

  close(): void {
    for (const task of this.#tasks.values()) {
      task.return();
    }
    this.#logOperations.cancel();
    this.#dependencies.javaServices?.close();
  }

  execute(effect: Effect): void {
    const { catchupReplays, config, platform, recording, streams } = this.#dependencies;
    const { links, status, toggle } = this.#targets;
    if (effect.type !== 'storeTerm' && effect.type !== 'electionStateChanged') {
      this.#storeVote();
    }
    switch (effect.type) {
      case 'send':
        links.send(effect.memberId, this.#fillInFields(effect.message));
        break;
      case 'storeCandidateTerm':
        this.#unstoredVote = effect;
        // A sole voter wins immediately, so it defers storing its vote and shares one sync with the term that follows.
        if (this.#dependencies.membership.voters.otherIds.length > 0) {
          this.#storeVote();
        }
        break;
      case 'storeTerm': {
        const { leadershipTermId, termBaseLogPosition } = effect;
        const { clusterClock, recordingLog } = this.#dependencies;
        const { recordingId } = recording;
        const timestamp = termTimestamp(clusterClock.time(), recordingLog.terms.at(-1)?.timestamp);
        const { membership } = this.#dependencies;
        membership.store((effect.configuration as MemberConfiguration | undefined) ?? membership.configuration, () => {
          this.#storeVote();
          recordingLog.storeTerm({ recordingId, leadershipTermId, termBaseLogPosition, timestamp });
        });
        break;
      }
      case 'storeConfiguration':
        this.#dependencies.membership.store(effect.configuration as MemberConfiguration);
        break;
      case 'addLiveLog':
        this.#tasks.set('addLiveLog', this.#addLiveLog());
        break;
      case 'removeCatchup':
        streams.destinations.close(catchupDestination(config));
        break;
      case 'startCatchupReplay':
        if (streams.publication !== undefined) {
          const { recordingId } = recording;
          catchupReplays.start(effect, { recordingId, logSessionId: streams.publication.sessionId });
        }
        break;
      case 'stopCatchupReplay':
        catchupReplays.stop(effect.memberId);
        break;
      case 'electionCompleted':
        this.#onElectionCompleted(effect);
        break;
      case 'electionStarted':
      case 'electionStateChanged':
        status.onChange(effect, platform.clock.nanoTime());
        break;
      case 'moduleStateChanged':
        status.onChange(effect, platform.clock.nanoTime());
        this.#targets.state.sessions.onModuleStateChange(
          platform.clock.nanoTime() / NS_PER_MS,
          effect.from === 'ACTIVE',
        );
        break;
      case 'appendClusterAction':
        this.#appendAction(effect);
        break;
      case 'takeSnapshot':
        this.#tasks.set(effect, this.#takeSnapshot(effect));
        break;
      case 'snapshotFailed':
        this.#onSnapshotFailed(effect.isLast);
        break;
      case 'leadershipTransferFailed':
        this.#targets.maintenance.onLeadershipTransferFailed(effect.reason);
        break;
      case 'truncationRefused':
        this.#onTruncationRejected(effect);
        break;
      case 'quorumLagging': {
        // Keep this wording: applications written for Java Aeron look for it in the error.
        const details = withFields`leaderCommitPosition=${effect.commitPosition} quorumPosition=${effect.quorumPosition}`;
        const text = withFields`quorum position went backwards: ${details}; the reachable followers are behind the leader's commit position, so commits wait until a follower has caught up`;
        this.#dependencies.onError(new AeronError('QUORUM_LAGGING', text));
        break;
      }
      case 'resetControl':
        toggle.reset();
        break;
      case 'terminateServices':
        this.#tasks.set('terminateServices', this.#terminateServices(effect.logPosition));
        break;
      case 'terminate':
        this.#tasks.set('terminate', this.#terminate(effect));
        break;
      case 'closeLog':
        this.#tasks.get('addLiveLog')?.return();
        this.#tasks.delete('addLiveLog');
        this.#logOperations.begin(effect);
        break;
      default:
        this.#logOperations.begin(effect);
    }
  }

  #storeVote(): void {
    const vote = this.#unstoredVote;
    if (vote !== undefined) {
      const { memberFiles, platform } = this.#dependencies;
      this.#unstoredVote = undefined;
      memberFiles.propose(vote.candidateTermId, vote.logPosition, platform.clock.epochMs());
    }
  }

  /** Fills in the fields of an outgoing message that the consensus rules do not know. */
  #fillInFields(message: MemberMessage): MemberMessage {
    if (message.type !== 'NewLeadershipTerm') {
      return message;
    }
    const { clusterClock, config, recording } = this.#dependencies;
    const { recordingId: leaderRecordingId } = recording;
    return { ...message, leaderRecordingId, timestamp: clusterClock.time(), appVersion: config.appVersion };
  }

  #onElectionCompleted({ role, isStartup }: ElectionCompleted): void {
    const { platform } = this.#dependencies;
    const { clients, nodeControl, toggle } = this.#targets;
    const isLeader = role === 'LEADER';
    clients.open({ isLeader, isStartup, nowNs: platform.clock.nanoTime() });
    nodeControl.activate();
    this.#targets.maintenance.recovery.onElectionCompleted();
    if (isLeader) {
      repairServiceMessages(this.#dependencies, this.#targets.state);
      toggle.reset();
    }
  }

  /**
   * Reports that this member refused to truncate entries that it knows to be committed.
   *
   * If the archives do not sync, a majority can really lose committed entries, and the leader's log must then win. So a
   * member that does not sync discards its commit position, and removes its snapshots beyond the last position that its
   * log shares with the leader's. After a restart it can follow the leader. Until then, its log still has the
   * conflicting entries.
   */
  #onTruncationRejected({ commonPosition, reason }: TruncationRejected): void {
    const { memberFiles, onError, recordingLog, syncLevel } = this.#dependencies;
    this.#targets.maintenance.recovery.hasRejectedLeader = true;
    if (syncLevel === 0) {
      memberFiles.changeWithOneSync({ commitPosition: 0 }, () => recordingLog.removeSnapshotsAfter(commonPosition));
    }
    onError(new AeronError('CLUSTER', withFields`${reason}; ${TRUNCATION_REJECTED_ADVICE}`));
  }

  #appendAction({ action, flags, leadershipTermId }: AppendClusterAction): void {
    const { clusterClock, publisher, recordingLog, serviceLink, submit } = this.#dependencies;
    if (action === 'SNAPSHOT' && serviceLink.markers.hasQueuedFlagMarker) {
      return; // like back pressure; `RollbackGuard.onSnapshotRequest` relies on this order
    }
    const term = { leadershipTermId, termBaseLogPosition: recordingLog.terms.at(-1)?.termBaseLogPosition ?? -1 };
    const logPosition = publisher.appendAction({ ...term, action, flags, timestamp: clusterClock.time() });
    if (logPosition !== undefined) {
      submit({ type: 'clusterActionLogged', logPosition, action, flags, leadershipTermId });
    }
  }

  *#addLiveLog(): Task<void> {
    const { config, onError, streams, submit } = this.#dependencies;
    try {
      if (streams.subscription !== undefined) {
        yield* streams.destinations.open(streams.subscription, liveDestination(config));
      }
    } catch (error) {
      onError(toError(error));
      // Remove this task first, because `logFailed` closes the log, which would try to cancel it while it is running.
      this.#tasks.delete('addLiveLog');
      submit({ type: 'logFailed', reason: toError(error).message, isEndOfStream: false });
    }
  }

  /**
   * Takes a set of snapshots. The log pauses only while the state is copied in memory, and the set is stored in the
   * background. If the cluster shuts down, the log stays paused until the set is stored.
   */
  *#takeSnapshot(effect: TakeSnapshot): Task<void> {
    const { logger, onError, submit } = this.#dependencies;
    const { divergence, state, toggle } = this.#targets;
    const isLast = (): boolean => effect.isLast || this.#tasks.has('terminateServices');
    let isInBackground = false;
    this.#snapshotsInProgress++;
    const elapsedMs = logger.startTimer();
    logger.log('SNAPSHOT_STARTED', withFields`snapshot started: logPosition=${effect.logPosition}`);
    try {
      const storeTask = captureSnapshotSet(this.#dependencies, { state, divergence, isLast }, effect);
      if (!effect.isLast) {
        isInBackground = true;
        toggle.hold();
        submit({ type: 'snapshotEnded' });
      }
      yield* storeTask;
      this.#dependencies.counters.failedSnapshots.set(0);
      logger.log(
        'SNAPSHOT_TAKEN',
        withFields`snapshot complete: logPosition=${effect.logPosition} durationMs=${elapsedMs()}`,
      );
    } catch (cause) {
      if (isAeronError(cause, 'TERMINATED')) {
        throw cause;
      }
      const text = withFields`failed to take snapshot: logPosition=${effect.logPosition}: ${toError(cause).message}`;
      onError(new AeronError('SNAPSHOT_FAILED', text, { cause }));
      this.#onSnapshotFailed(isLast());
    } finally {
      this.#snapshotsInProgress--;
    }
    if (isInBackground) {
      toggle.release();
    } else {
      submit({ type: 'snapshotEnded' });
    }
  }

  #onSnapshotFailed(isLast: boolean): void {
    this.#dependencies.counters.failedSnapshots.increment();
    this.#hasShutdownSnapshotFailed ||= isLast;
  }

  /** Tells the services to terminate, once no snapshot is being stored. The consensus rules time out this wait. */
  *#terminateServices(logPosition: number): Task<void> {
    yield* until('AWAIT_SNAPSHOT', () => !this.isStoringSnapshot || undefined);
    this.#dependencies.serviceLink.post('ServiceTerminationPosition', { logPosition, ackRequired: true });
  }

  *#terminate({ leadershipTermId, logPosition }: Terminate): Task<void> {
    const { logger, recording, recordingLog } = this.#dependencies;
    logger.log(
      'STOPPING',
      withFields`the member is stopping because the cluster was shut down: logPosition=${logPosition}`,
    );
    this.#targets.clients.close();
    yield* recording.stop();
    recordingLog.commitLogPosition(leadershipTermId, logPosition);
    recordingLog.sync();
    if (this.#hasShutdownSnapshotFailed) {
      const advice =
        'No log entries were lost. Start the same release again, and fix the cause of the snapshot failure before you upgrade';
      throw new AgentTerminationError(
        withFields`the cluster was shut down, but this member's snapshot failed: logPosition=${logPosition}. ${advice}`,
      );
    }
    throw new AgentTerminationError('the cluster was shut down', { isExpected: true });
  }
}
