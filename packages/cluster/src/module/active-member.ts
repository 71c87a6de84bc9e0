// SPDX-License-Identifier: Apache-2.0
/**
 * A member that takes part in the cluster: it passes inputs to the consensus rules, and carries out their effects.
 *
 *     members, log, archive, services, operators ──▶ inputs ──▶ rules ──▶ effects ──▶ the parts of this class
 *
 * `MemberSchedule` decides when the parts run, `RuleRunner` steps the rules, and `Housekeeping` has the periodic work.
 */

import type { Subscription } from '@aeron/client';
import type { Authenticator, AuthorisationService } from '@aeron/client/low-level';
import {
  AgentTerminationError,
  announcedCounterWaitQueue,
  type CycleTime,
  type Job,
  NS_PER_MS,
  type WaitQueue,
} from '@aeron/core/internal';
import { longestParkNs } from '../config/consensus-module-config.ts';
import { type ConsensusView, createConsensusRules } from '../consensus/consensus-rules.ts';
import type { Input } from '../consensus/inputs.ts';
import { APPEND_POSITION_DISK_SHIFT } from '../consensus/messages.ts';
import type { DigestExchange } from '../divergence/digest-exchange.ts';
import type { ReplicatedState } from '../state/replicated-state.ts';
import { ControlToggle } from './base/control-toggle.ts';
import { LogPublisher } from './base/log-publisher.ts';
import { RuleEvents } from './base/member-events.ts';
import type { ModuleDependencies } from './base/module-dependencies.ts';
import type { ServiceAcks } from './base/service-acks.ts';
import type { ServiceLink } from './base/service-link.ts';
import { EffectActions, type EffectTargets, RuleRunner } from './effect-actions.ts';
import { CatchupReplays } from './log/catchup-replays.ts';
import { consensusSettings } from './log/consensus-settings.ts';
import { updateLogDestinations } from './log/leader-log.ts';
import { LogDestinations } from './log/log-channels.ts';
import type { LogDependencies } from './log/log-dependencies.ts';
import { LogWatch, publishCommitPosition } from './log/log-watch.ts';
import { logEntryHandlers, ModuleLogReader } from './log/module-log-reader.ts';
import { SnapshotProgress } from './log/module-snapshot.ts';
import type { MemberProgresses } from './log/service-requests.ts';
import { LeaderWork } from './log/service-requests.ts';
import { MemberSchedule, RULES_TICK_NS } from './member-schedule.ts';
import { DivergenceGuard } from './operating/divergence-guard.ts';
import { FileRetention } from './operating/file-retention.ts';
import { Maintenance } from './operating/maintenance.ts';
import { MemberChanges } from './operating/member-changes.ts';
import { NodeControl } from './operating/node-control.ts';
import { StatusDisplay } from './operating/status-display.ts';
import { StorageReserve } from './operating/storage-reserve.ts';
import { SnapshotSchedule } from './operating/take-snapshot.ts';
import type { MemberLinks } from './peers/member-links.ts';
import { TimeKeeper } from './peers/time-keeper.ts';
import type { StartedMember } from './recovery/start-member.ts';
import { BackupRequests } from './sessions/backup-requests.ts';
import { ClientSide } from './sessions/client-side.ts';
import { extensionControl } from './sessions/extension-control.ts';
import { Pace } from './sessions/pace.ts';
import { Queries } from './sessions/queries.ts';

const TICK: Input = { type: 'tick' };

export interface MemberDependencies {
  readonly shared: ModuleDependencies;
  readonly state: ReplicatedState;
  readonly serviceLink: ServiceLink;
  readonly serviceAcks: ServiceAcks;
  readonly consensusSubscription: Subscription;
  readonly digests: DigestExchange;
  readonly progresses: MemberProgresses;
  readonly authenticator: Authenticator;
  readonly authorisationService: AuthorisationService;
}

export class ActiveMember {
  readonly view: ConsensusView;
  readonly maintenance: Maintenance;
  readonly changes: MemberChanges;
  readonly schedule: MemberSchedule;
  readonly housekeeping: Housekeeping;
  readonly #state: ReplicatedState;
  readonly #logDependencies: LogDependencies;
  readonly #actions: EffectActions;
  readonly #watch: LogWatch;
  readonly #links: MemberLinks;
  readonly #clients: ClientSide;
  readonly #queries: Queries;
  readonly #divergence: DivergenceGuard;
  readonly #leaderWork: LeaderWork;
  readonly #toggle: ControlToggle;
  readonly #reserve: StorageReserve;
  readonly #now: CycleTime;
  readonly #commitWaitQueue: WaitQueue;
  readonly #pace = new Pace();
  #nextSampleNs = 0;

  /** @param slowJob polls `housekeeping`. The member adds its jobs to the same schedule. */
  constructor(dependencies: MemberDependencies, started: StartedMember, slowJob: Job) {
    const { shared, state, serviceLink, authenticator, authorisationService } = dependencies;
    const { aeron, config, platform, counters, extension } = shared;
    const { links, inbox, recovered } = started;
    const random = (): number => (platform.host.randomInt32() >>> 0) / 2 ** 32;
    const settings = consensusSettings(shared, started.recording.format, random);
    const view = createConsensusRules(settings, recovered);
    this.view = view;
    this.#state = state;
    this.#links = links;
    this.#now = slowJob.schedule.now;
    this.#commitWaitQueue = announcedCounterWaitQueue(
      aeron.waits.file,
      aeron.countersReader,
      counters.commitPosition.id,
    );
    this.schedule = new MemberSchedule(slowJob, () => this.#advance());
    const rules = new RuleRunner(view, this.#now, config.leaderHeartbeatIntervalNs, (effect) => {
      events.onEffect(effect);
      timeKeeper.onEffect(effect);
      extension?.onEffect(effect);
      if (effect.type === 'electionStarted') {
        this.#reserve.onElection();
      }
      this.#actions.carryOut(effect);
    });
    const log = this.#createLogDependencies(dependencies, started, rules);
    this.#logDependencies = log;
    const events = new RuleEvents(log, view);
    this.#watch = new LogWatch(log, recovered.commitPosition, this.schedule.advanceJob);
    const maintenance = new Maintenance(log, view, started);
    this.maintenance = maintenance;
    const hasReferencePeer = (): boolean => inbox.hasReferencePeer;
    const timeKeeper = new TimeKeeper(shared, view, hasReferencePeer);
    const toggle = new ControlToggle(counters.controlToggle);
    this.#toggle = toggle;
    const trySnapshot = (): boolean => toggle.tryRequest('SNAPSHOT');
    const sessions = { ...shared, view, state, publisher: log.publisher, authenticator, authorisationService };
    this.#queries = new Queries(sessions, settings, { links, serviceLink, hasReferencePeer });
    const changes = new MemberChanges(sessions, started, maintenance, dependencies.progresses);
    this.changes = changes;
    this.#clients = new ClientSide(sessions, { queries: this.#queries, changes, links, serviceLink }, trySnapshot);
    this.#divergence = this.#createDivergenceGuard(dependencies, hasReferencePeer, trySnapshot);
    const backups = new BackupRequests(sessions);
    this.#routeMessages(dependencies, started, { events, timeKeeper, backups });
    this.#leaderWork = new LeaderWork(sessions);
    this.#reserve = new StorageReserve(log, { view, admission: this.#clients.admission, trySnapshot });
    const status = new StatusDisplay(log, view);
    const nodeControl = new NodeControl(shared, started.archive);
    const clients = this.#clients;
    const targets = { state, links, clients, toggle, nodeControl, status, maintenance, divergence: this.#divergence };
    this.#actions = new EffectActions(log, targets);
    const polled = { view, started, timeKeeper, changes, backups, watch: this.#watch, reserve: this.#reserve };
    this.housekeeping = new Housekeeping(log, { ...targets, ...polled, actions: this.#actions });
    this.#addInputs(started, rules);
    extension?.start(extensionControl(sessions, clients));
  }

  #createLogDependencies(dependencies: MemberDependencies, started: StartedMember, rules: RuleRunner): LogDependencies {
    const { shared, state, serviceLink, serviceAcks } = dependencies;
    const { archive, recording, syncLevel } = started;
    const { submit } = rules;
    const nowMs = (): number => this.#now.ns / NS_PER_MS;
    const entries = logEntryHandlers({ ...shared, state, view: this.view, nowMs, submit });
    const onRest = (logPosition: number): void => state.onRestLogged(logPosition);
    const onCatchupFailed = (memberId: number): number => submit({ type: 'catchupReplayFailed', memberId });
    return {
      ...shared,
      archive,
      recording,
      syncLevel,
      serviceLink,
      serviceAcks,
      publisher: new LogPublisher(),
      submit,
      streams: {
        channelTag: 0,
        publication: undefined,
        logEndpoints: [],
        subscription: undefined,
        destinations: new LogDestinations(shared.platform.clock),
      },
      reader: new ModuleLogReader(entries, onRest, shared.config.logFragmentLimit, shared.extension?.onLogFragment),
      catchupReplays: new CatchupReplays(shared, archive, onCatchupFailed),
      rollBack: (commitPosition) => this.#rollBack(commitPosition),
    };
  }

  #createDivergenceGuard(
    { shared, state, serviceLink, digests }: MemberDependencies,
    hasReferencePeer: () => boolean,
    trySnapshot: () => boolean,
  ): DivergenceGuard {
    return new DivergenceGuard(shared, {
      view: this.view,
      digests,
      links: this.#links,
      hasReferencePeer,
      trySnapshot,
      releaseAnswers: (serviceId, logPosition) => {
        if (state.timers.expiries.knowsPositions && !serviceLink.send('ReleaseAnswers', { serviceId, logPosition })) {
          serviceLink.post('ReleaseAnswers', { serviceId, logPosition }); // queries can fill the stream
        }
      },
      transferLeadership: () => this.maintenance.transferLeadership(-1, { reject: shared.onError }),
    });
  }

  /** Names the part that gets each kind of message from the other members, and each change of the members. */
  #routeMessages(
    { shared, progresses }: MemberDependencies,
    { inbox, survey, configurations }: StartedMember,
    { events, timeKeeper, backups }: { events: RuleEvents; timeKeeper: TimeKeeper; backups: BackupRequests },
  ): void {
    const { submit } = this.#logDependencies;
    inbox.owners = {
      rules: (message, origin) => {
        timeKeeper.onMessage(message, origin);
        events.onMessage(message);
        progresses.onMessage(message, this.#now.ns);
        survey.onMessage(message);
        submit(message);
        if (message.type === 'AppendPosition' && message.flags >> APPEND_POSITION_DISK_SHIFT !== 0) {
          this.#reserve.onLowFollower(message.followerMemberId);
        }
      },
      reads: (message) => this.#queries.onMessage(message),
      readers: (message) => this.#clients.readers.onReadPosition(message),
      survey: (message) => {
        if (message.type === 'DiskQuery') {
          this.#reserve.onDiskQuery(message, this.#now.ns);
          survey.report(message, this.#logDependencies, inbox.hasReferencePeer);
        } else {
          survey.onMessage(message);
        }
      },
      digests: (message) => this.#divergence.onMessage(message),
      backups: (message, origin) => backups.onMessage(message, origin),
      configurations: (message, origin) => configurations.onMessage(message, origin),
      changes: (message, origin) => this.changes.onMessage(message, origin),
    };
    inbox.replicas.knownTermId = () => this.view.leadershipTermId;
    configurations.owner = {
      adopt: (configuration) => submit({ type: 'configurationHeard', configuration }),
      isCommitted: () => this.view.isConfigurationCommitted,
      lostIds: () => lostIds(shared, this.view),
    };
    shared.roster.onChange(() => updateLogDestinations(this.#logDependencies));
  }

  #addInputs({ archive, inbox }: StartedMember, rules: RuleRunner): void {
    const { config, serviceLink } = this.#logDependencies;
    const { schedule } = this;
    inbox.wakes(schedule.addInput(() => inbox.poll(), { repeats: false }));
    serviceLink.wakes(schedule.addInput(() => serviceLink.poll(), { repeats: true }));
    this.#clients.ingress.job = schedule.addInput(() => this.#pollIngress(), { repeats: false });
    schedule.addInput(() => archive.poll(), { repeats: true });
    schedule.startTicks(() => rules.submit(TICK), longestParkNs(config));
  }

  /** Does what follows from the inputs: appends or reads entries, and reports positions. @returns the work count. */
  #advance(): number {
    const nowNs = this.#now.ns;
    const { reader, extension, submit } = this.#logDependencies;
    const { view } = this;
    let workCount = this.#pollTasks();
    const { isAppending } = view;
    if (isAppending) {
      if (this.#reserve.isUndecided) {
        this.#reserve.decide(nowNs);
      }
      workCount += this.#reserve.isClosed ? 0 : this.#leaderWork.poll() + this.#clients.connecting.poll(nowNs);
    } else {
      workCount += reader.poll(view.pollLimit);
      workCount += view.role === 'LEADER' ? 0 : this.#clients.connecting.poll(nowNs);
    }
    const progressCount = this.#reportProgress(nowNs);
    this.#clients.sendPendingEvents();
    this.#divergence.sendDigests(nowNs);
    workCount += extension?.work(nowNs, view, submit) ?? 0;
    publishCommitPosition(this.#logDependencies, view, this.#commitWaitQueue);
    workCount += this.#queries.poll(nowNs);
    if (this.#clients.admission.probe !== undefined) {
      this.#clients.admission.checkDelay(nowNs);
    }
    const sentCount = this.#links.sendDue(nowNs);
    // A follower's new position may let it read entries that were committed meanwhile.
    if (workCount > 0 || (progressCount > 0 && !isAppending && reader.isBefore(view.pollLimit))) {
      this.schedule.advanceJob.wake();
    }
    this.#planNextPass(nowNs);
    return workCount + progressCount + sentCount;
  }

  #reportProgress(nowNs: number): number {
    const progress = this.#watch.poll();
    if (progress !== undefined) {
      this.#logDependencies.submit(progress);
    }
    const appended = nowNs >= this.#nextSampleNs ? this.#watch.pollAppended() : undefined;
    if (appended !== undefined) {
      this.#nextSampleNs = nowNs + RULES_TICK_NS;
      this.#logDependencies.submit(appended);
    }
    return progress === undefined ? 0 : 1;
  }

  #planNextPass(nowNs: number): void {
    const { reader, extension, serviceLink, clusterClock } = this.#logDependencies;
    const { electionState, moduleState, isAppending } = this.view;
    const { timers } = this.#state;
    const { advanceJob } = this.schedule;
    const isSettled =
      electionState === 'CLOSED' &&
      (moduleState === 'ACTIVE' || moduleState === 'SUSPENDED') &&
      extension === undefined &&
      (isAppending || !reader.isBehind) &&
      serviceLink.isFlushed &&
      this.maintenance.isIdle &&
      this.#actions.isIdle &&
      this.#clients.isIdle &&
      this.#queries.rules.isIdle;
    this.schedule.planNextPass(isSettled);
    if (this.#links.dueNs < advanceJob.deadlineNs) {
      advanceJob.wakeAt(this.#links.dueNs);
    }
    if (isAppending && timers.size > 0) {
      advanceJob.wakeAt(nowNs + Math.max(clusterClock.nsUntil(timers.earliestDeadline), RULES_TICK_NS));
    }
  }

  /** Ends the member and its services without notifying the cluster. */
  close(): void {
    const { archive, catchupReplays, serviceLink, streams } = this.#logDependencies;
    const logPosition = this.view.commitPosition;
    serviceLink.send('ServiceTerminationPosition', { logPosition, ackRequired: false });
    this.#actions.close();
    this.maintenance.close();
    catchupReplays.stopAll();
    this.#clients.close();
    streams.publication?.close();
    streams.subscription?.close();
    this.#links.close();
    this.#watch.close();
    archive.close();
    this.#logDependencies.extension?.close();
  }

  #pollIngress(): number {
    const { isAppending } = this.view;
    if (isAppending && this.#reserve.isUndecided) {
      this.#reserve.decide(this.#now.ns);
    }
    const { commitPosition, slowestVoterPosition } = this.view;
    const { termBufferLength } = this.#logDependencies.recording.format;
    if (isAppending && this.#pace.mustWait(this.#now.ns, commitPosition, slowestVoterPosition, termBufferLength)) {
      this.#clients.ingress.job?.poll();
      return 0;
    }
    const isOpen = isAppending ? !this.#reserve.isClosed : this.view.role !== 'LEADER';
    const fragmentCount = isOpen ? this.#clients.ingress.poll(this.#now.ns) : 0;
    this.housekeeping.hasHeardClient ||= fragmentCount > 0;
    return fragmentCount;
  }

  #pollTasks(): number {
    const { serviceAcks } = this.#logDependencies;
    const result = this.#actions.poll();
    if (result !== undefined) {
      this.#logDependencies.submit(result);
      this.#watch.repeat();
    }
    const ack = serviceAcks.isAwaited ? undefined : serviceAcks.take();
    if (ack !== undefined) {
      const { logPosition, relevantIds: snapshotRecordingIds } = ack;
      this.#logDependencies.submit({ type: 'servicesAcknowledged', logPosition, snapshotRecordingIds });
    }
    return result === undefined && ack === undefined ? 0 : 1;
  }

  #rollBack(commitPosition: number): void {
    this.#toggle.deactivate();
    this.#clients.leaveTerm();
    this.#state.rollBack(commitPosition);
  }
}

interface HousekeepingDependencies extends EffectTargets {
  readonly view: ConsensusView;
  readonly started: StartedMember;
  readonly timeKeeper: TimeKeeper;
  readonly changes: MemberChanges;
  readonly backups: BackupRequests;
  readonly watch: LogWatch;
  readonly reserve: StorageReserve;
  readonly actions: EffectActions;
}

/**
 * The work that a member needs only every few milliseconds: timeouts, requests of operators, and reports of its status.
 */
class Housekeeping {
  /** Whether a client has sent something since the last report to the rules. */
  hasHeardClient = false;
  readonly #dependencies: LogDependencies;
  readonly #parts: HousekeepingDependencies;
  readonly #snapshotSchedule: SnapshotSchedule;
  readonly #snapshotProgress: SnapshotProgress;
  readonly #fileRetention: FileRetention;

  constructor(dependencies: LogDependencies, parts: HousekeepingDependencies) {
    this.#dependencies = dependencies;
    this.#parts = parts;
    this.#fileRetention = new FileRetention(dependencies, () => parts.toggle.tryRequest('SNAPSHOT'));
    this.#snapshotProgress = new SnapshotProgress(dependencies);
    this.#snapshotSchedule = new SnapshotSchedule(dependencies, parts.view, () => parts.toggle.tryRequest('SNAPSHOT'));
  }

  poll(nowNs: number): void {
    const parts = this.#parts;
    if (this.#dependencies.archive.state !== 'CONNECTED') {
      throw new AgentTerminationError('the archive of this member is gone');
    }
    parts.links.poll(nowNs);
    parts.timeKeeper.poll();
    parts.divergence.poll(nowNs);
    this.#snapshotSchedule.poll(nowNs);
    parts.changes.poll(nowNs);
    parts.started.configurations.poll(nowNs);
    parts.maintenance.poll(nowNs);
    if (this.#dependencies.serviceLink.deletedFilePositions.size > 0) {
      this.#fileRetention.poll(nowNs, parts.reserve);
    }
    parts.backups.poll(nowNs);
    parts.state.onCommit(parts.view.commitPosition);
    this.#checkServicesAndLog(nowNs);
    this.#pollOperators();
    this.#pollClients(nowNs);
    this.#dependencies.extension?.slowWork(nowNs);
    this.#reportStatus(nowNs);
  }

  #checkServicesAndLog(nowNs: number): void {
    const { started, view, watch } = this.#parts;
    if (!['TERMINATING', 'CLOSED'].includes(view.moduleState)) {
      started.serviceWatch.check();
      started.hangWatch?.check(nowNs);
    }
    const { publication } = this.#dependencies.streams;
    // A single voter has nobody to transfer leadership to.
    if (view.isAppending && publication !== undefined && view.voters.quorum > 1) {
      started.serviceProgress?.check(nowNs, publication, view.commitPosition);
    }
    const failure = watch.failure(nowNs, view);
    if (failure !== undefined) {
      this.#dependencies.submit(failure);
    }
  }

  #pollOperators(): void {
    const { actions, nodeControl, toggle, view } = this.#parts;
    if (view.moduleState === 'ACTIVE') {
      nodeControl.poll();
    }
    const action = toggle.requested;
    // A new leader may still store the snapshot of the last one. The log would have to wait for its services.
    if (action !== undefined && !(action === 'SNAPSHOT' && actions.isStoringSnapshot)) {
      this.#dependencies.submit({ type: 'control', action });
    }
  }

  #pollClients(nowNs: number): void {
    const { clients, maintenance, reserve, state, view } = this.#parts;
    reserve.poll(nowNs);
    maintenance.isDiskLow = reserve.isNear;
    if (reserve.isClosed) {
      state.sessions.refresh(nowNs / NS_PER_MS, false); // their keep-alives are not read
    }
    if (view.isAppending) {
      clients.pollSessions(nowNs);
    }
    clients.reviewCallers(nowNs);
    clients.replyPort?.poll(nowNs);
    const { readers } = clients;
    if (readers.isServing || readers.isBusy) {
      readers.poll(nowNs);
    }
  }

  #reportStatus(nowNs: number): void {
    const { reserve, state, status, view, watch } = this.#parts;
    const hasSnapshotAdvanced = view.moduleState === 'SNAPSHOT' && this.#snapshotProgress.hasAdvanced(nowNs);
    const info = { hasHeardClient: this.hasHeardClient, hasSnapshotAdvanced, diskLevel: reserve.ownLevel };
    this.#dependencies.submit(watch.status(nowNs, info));
    this.hasHeardClient = false;
    status.showStates();
    status.showPauses(nowNs, watch);
    status.showProblem();
    status.showSessionCount(state.sessions.size, state.sessions.relayedCount);
  }
}

/** A follower needs only its leader. */
function lostIds({ roster }: ModuleDependencies, { followerIdsInStep, role, leaderMemberId }: ConsensusView): number[] {
  const ids = role === 'FOLLOWER' && leaderMemberId >= 0 ? [] : roster.others.map(({ id }) => id);
  return ids.filter((id) => !followerIdsInStep.includes(id));
}
