// SPDX-License-Identifier: Apache-2.0
/**
 * A member that takes part in the cluster: it passes inputs to the consensus rules, and executes their effects.
 *
 *     members, log, archive, services, operators ──▶ inputs ──▶ rules ──▶ effects ──▶ the parts of this class
 *
 * `MemberSchedule` decides when the parts run, `RuleRunner` steps the rules, and `Housekeeping` has the periodic work.
 */

import type { Subscription } from '@aeron/client';
import type { Authenticator, AuthorisationService } from '@aeron/client/low-level';
import { type CycleTime, type Job, NS_PER_MS, signallingCounterWaitQueue, type WaitQueue } from '@aeron/core/internal';
import { maxParkNs } from '../config/consensus-module-config.ts';
import { type ConsensusView, createConsensusRules } from '../consensus/consensus-rules.ts';
import type { Effect } from '../consensus/effects.ts';
import type { Input } from '../consensus/inputs.ts';
import { APPEND_POSITION_DISK_SHIFT } from '../consensus/messages.ts';
import type { DigestExchange } from '../divergence/digest-exchange.ts';
import type { ReplicatedState } from '../state/replicated-state.ts';
import { ControlToggle } from './base/control-toggle.ts';
import { LogPublisher } from './base/log-publisher.ts';
import { ConsensusEventLogger } from './base/member-events.ts';
import type { ModuleDependencies } from './base/module-dependencies.ts';
import type { ServiceAcks } from './base/service-acks.ts';
import type { ServiceLink, ServiceRouter, ToolRequestHandlers } from './base/service-link.ts';
import { EffectActions, RuleRunner } from './effect-actions.ts';
import { Housekeeping } from './housekeeping.ts';
import { CatchupReplays } from './log/catchup-replays.ts';
import { consensusSettings } from './log/consensus-settings.ts';
import { JavaServices } from './log/java-services.ts';
import { updateLogDestinations } from './log/leader-log.ts';
import { LogDestinations } from './log/log-channels.ts';
import type { LogDependencies } from './log/log-dependencies.ts';
import { LogMonitor, publishCommitPosition } from './log/log-monitor.ts';
import { logEntryHandlers, ModuleLogReader } from './log/module-log-reader.ts';
import { LeaderAppender, type MemberPositions, serviceRequestHandlers } from './log/service-requests.ts';
import { MemberSchedule, RULES_TICK_NS } from './member-schedule.ts';
import { DivergenceGuard } from './operating/divergence-guard.ts';
import { LeaderMetrics } from './operating/leader-metrics.ts';
import { Maintenance } from './operating/maintenance.ts';
import { MemberChanges } from './operating/member-changes.ts';
import { NodeControl } from './operating/node-control.ts';
import { StatusReporter } from './operating/status-reporter.ts';
import { StorageReserve } from './operating/storage-reserve.ts';
import { ClockSynchroniser } from './peers/clock-synchroniser.ts';
import { ConfigurationExchange } from './peers/configuration-exchange.ts';
import type { InboxHandlers } from './peers/member-inbox.ts';
import type { MemberLinks } from './peers/member-links.ts';
import type { StartedMember } from './recovery/start-member.ts';
import { BackupRequests } from './sessions/backup-requests.ts';
import { ClientFrontend } from './sessions/client-frontend.ts';
import { extensionControl } from './sessions/extension-control.ts';
import { GroupCommit } from './sessions/group-commit.ts';
import { IngressThrottle } from './sessions/ingress-throttle.ts';
import { Queries } from './sessions/queries.ts';

const TICK: Input = { type: 'tick' };

export interface MemberDependencies {
  readonly shared: ModuleDependencies;
  readonly state: ReplicatedState;
  readonly serviceLink: ServiceLink;
  readonly serviceAcks: ServiceAcks;
  readonly consensusSubscription: Subscription;
  readonly digests: DigestExchange;
  readonly memberPositions: MemberPositions;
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
  readonly #events: ConsensusEventLogger;
  readonly #clockSync: ClockSynchroniser;
  #lastBlockingSyncCount = 0;
  #blockedCycleNs = Number.NEGATIVE_INFINITY;
  readonly #inboxHandlers: InboxHandlers;
  readonly #serviceRouter: ServiceRouter;
  readonly #ingressJob: Job;
  readonly #logMonitor: LogMonitor;
  readonly #links: MemberLinks;
  readonly #clients: ClientFrontend;
  readonly #queries: Queries;
  readonly #divergenceGuard: DivergenceGuard;
  readonly #leaderAppender: LeaderAppender;
  readonly #controlToggle: ControlToggle;
  readonly #storageReserve: StorageReserve;
  readonly #metrics: LeaderMetrics;
  readonly #now: CycleTime;
  readonly #commitWaitQueue: WaitQueue;
  readonly #throttle = new IngressThrottle();
  readonly #groupCommit = new GroupCommit();
  #nextAppendedReportNs = 0;

  /**
   * Builds the components in dependency order. The jobs and the consensus rules receive callbacks into this class, but
   * do not call them during construction.
   *
   * @param slowJob the job that polls `housekeeping`. The member adds its other jobs to the schedule of this job.
   */
  constructor(dependencies: MemberDependencies, started: StartedMember, slowJob: Job, tools: ToolRequestHandlers) {
    const { shared, state, serviceLink, authenticator, authorisationService } = dependencies;
    const { aeron, config, platform, counters, extension } = shared;
    const { links, inbox, recovered } = started;
    this.#state = state;
    this.#links = links;
    this.#now = slowJob.schedule.now;
    this.#commitWaitQueue = signallingCounterWaitQueue(
      aeron.waitSchedule.file,
      aeron.countersReader,
      counters.commitPosition.id,
    );

    // The consensus rules, the log, and the jobs that drive them.
    const random = (): number => (platform.host.randomInt32() >>> 0) / 2 ** 32;
    const settings = consensusSettings(shared, started.recording, random);
    const view = createConsensusRules(settings, recovered);
    this.view = view;
    this.schedule = new MemberSchedule(slowJob, () => this.#actOnInputs());
    const rules = new RuleRunner(view, this.#now, config.leaderHeartbeatIntervalNs, (effect) => this.#onEffect(effect));
    const log = this.#createLogDependencies(dependencies, started, rules);
    this.#logDependencies = log;
    this.#ingressJob = this.#addInputs(started, rules);
    this.#events = new ConsensusEventLogger(log, view);
    this.#logMonitor = new LogMonitor(log, recovered.commitPosition, this.schedule.advanceJob);

    // The components that work with the other members, with operators, and with clients.
    const hasJavaPeer = (): boolean => inbox.hasJavaPeer;
    const toggle = new ControlToggle(counters.controlToggle);
    const trySnapshot = (): boolean => toggle.tryRequest('SNAPSHOT');
    const sessions = { ...shared, view, state, publisher: log.publisher, authenticator, authorisationService };
    const configurations = this.#createConfigurationExchange(started);
    this.#controlToggle = toggle;
    this.maintenance = new Maintenance(log, view, started, toggle);
    this.#clockSync = new ClockSynchroniser(shared, view, hasJavaPeer);
    this.#queries = new Queries(sessions, settings, { links, serviceLink, hasJavaPeer });
    const changes = new MemberChanges(
      sessions,
      { links, inbox, configurations, markers: serviceLink.markers },
      this.maintenance,
      dependencies.memberPositions,
    );
    const clientTargets = { queries: this.#queries, changes, links, serviceLink, ingressJob: this.#ingressJob };
    const clients = new ClientFrontend(sessions, clientTargets, trySnapshot);
    this.changes = changes;
    this.#clients = clients;
    this.#divergenceGuard = this.#createDivergenceGuard(dependencies, hasJavaPeer, trySnapshot);
    const backups = new BackupRequests(sessions);
    this.#leaderAppender = new LeaderAppender(sessions, serviceLink, changes);
    this.#storageReserve = new StorageReserve(log, { view, admission: clients.admission, trySnapshot });
    this.#metrics = new LeaderMetrics(log, { view, progresses: dependencies.memberPositions, queries: this.#queries });

    // The code that calls the components above: effect execution, housekeeping, and the handlers of incoming messages.
    const status = new StatusReporter(log, view, inbox);
    const nodeControl = new NodeControl(shared, started.archive);
    const { maintenance } = this;
    const targets = {
      state,
      links,
      clients,
      toggle,
      nodeControl,
      status,
      maintenance,
      divergence: this.#divergenceGuard,
    };
    this.#actions = new EffectActions(log, targets);
    this.housekeeping = new Housekeeping(log, {
      ...targets,
      view,
      started,
      changes,
      configurations,
      backups,
      clockSync: this.#clockSync,
      watch: this.#logMonitor,
      reserve: this.#storageReserve,
      actions: this.#actions,
      metrics: this.#metrics,
    });
    this.#inboxHandlers = this.#createInboxHandlers(dependencies, started, { backups, configurations });
    this.#serviceRouter = serviceLink.createRouter(
      { ...serviceRequestHandlers({ ...shared, ...dependencies, view }), ...tools },
      { costListener: clients.admission, onCloseReader: (id) => clients.readers.onServiceClose(id) },
    );
    shared.membership.onChange(() => updateLogDestinations(log));
    extension?.start(extensionControl(sessions, clients), serviceLink.markers);
  }

  #createLogDependencies(dependencies: MemberDependencies, started: StartedMember, rules: RuleRunner): LogDependencies {
    const { shared, state, serviceLink, serviceAcks } = dependencies;
    const { archive, recording, syncLevel } = started;
    const { submit } = rules;
    const nowMs = (): number => this.#now.ns / NS_PER_MS;
    const entries = logEntryHandlers({ ...shared, state, view: this.view, nowMs, submit });
    const onRemaining = (logPosition: number): void => state.onRemainingLogged(logPosition);
    const onCatchupFailed = (memberId: number): number => submit({ type: 'catchupReplayFailed', memberId });
    const { clientIds } = started.serviceMonitor;
    const log: LogDependencies = {
      ...shared,
      archive,
      recording,
      syncLevel,
      serviceLink,
      serviceAcks,
      javaServices: started.isHelloSent || clientIds.length === 0 ? undefined : new JavaServices(() => log, clientIds),
      publisher: new LogPublisher(),
      submit,
      streams: {
        channelTag: 0,
        publication: undefined,
        logEndpoints: [],
        subscription: undefined,
        destinations: new LogDestinations(shared.platform.clock),
      },
      reader: new ModuleLogReader(
        entries,
        onRemaining,
        shared.config.logFragmentLimit,
        shared.extension?.onLogFragment,
      ),
      catchupReplays: new CatchupReplays(shared, started, onCatchupFailed),
      rollBack: (commitPosition) => this.#rollBack(commitPosition),
    };
    return log;
  }

  #createDivergenceGuard(
    { shared, state, serviceLink, digests }: MemberDependencies,
    hasJavaPeer: () => boolean,
    trySnapshot: () => boolean,
  ): DivergenceGuard {
    return new DivergenceGuard(shared, {
      view: this.view,
      digests,
      links: this.#links,
      hasJavaPeer,
      trySnapshot,
      releaseResponses: (serviceId, logPosition) => {
        if (
          state.timers.expiries.doServicesReportPositions &&
          !serviceLink.send('ReleaseResponses', { serviceId, logPosition })
        ) {
          // Queue the message if the send fails, for example because the stream is full of queries.
          serviceLink.post('ReleaseResponses', { serviceId, logPosition });
        }
      },
      suspendResponses: (isSuspended) => serviceLink.post('SuspendResponses', { isSuspended }),
      transferLeadership: () => this.maintenance.transferLeadership(-1, { reject: shared.onError }),
    });
  }

  #createConfigurationExchange({ links, exchangeState }: StartedMember): ConfigurationExchange {
    const { view } = this;
    const log = this.#logDependencies;
    return new ConfigurationExchange(log, links, exchangeState, {
      adopt: (configuration) => log.submit({ type: 'configurationReceived', configuration }),
      isCommitted: () => view.isConfigurationCommitted,
      lostIds: () => lostIds(log, view),
    });
  }

  /** Maps each kind of message from the other members to the component that handles it. */
  #createInboxHandlers(
    { memberPositions }: MemberDependencies,
    { inbox, recoveryProbe }: StartedMember,
    { backups, configurations }: { backups: BackupRequests; configurations: ConfigurationExchange },
  ): InboxHandlers {
    const { submit } = this.#logDependencies;
    const owners: InboxHandlers['owners'] = {
      rules: (message, origin) => {
        this.#clockSync.onMessage(message, origin);
        this.#events.onMessage(message);
        memberPositions.onMessage(message, this.#now.ns);
        recoveryProbe.onMessage(message);
        submit(message);
        if (message.type === 'AppendPosition' && message.flags >> APPEND_POSITION_DISK_SHIFT !== 0) {
          this.#storageReserve.onLowFollower(message.followerMemberId);
        }
      },
      reads: (message) => this.#queries.onMessage(message),
      readers: (message) => this.#clients.readers.onReadPosition(message),
      recoveryProbe: (message) => {
        if (message.type === 'LogStateQuery') {
          this.#storageReserve.onLogStateQuery(message, this.#now.ns);
          recoveryProbe.report(message, this.#logDependencies, inbox.hasJavaPeer);
        } else {
          recoveryProbe.onMessage(message);
        }
      },
      digests: (message) => this.#divergenceGuard.onMessage(message),
      backups: (message, origin) => backups.onMessage(message, origin),
      configurations: (message, origin) => configurations.onMessage(message, origin),
      changes: (message, origin) => this.changes.onMessage(message, origin),
    };
    return {
      owners,
      onOtherConfiguration: (memberId) => configurations.sendTo(memberId),
      knownTermId: () => this.view.leadershipTermId,
    };
  }

  /** Adds a job for each source of inputs. The jobs run in the order added. @returns the job that polls the ingress. */
  #addInputs({ archive, inbox }: StartedMember, rules: RuleRunner): Job {
    const { config, serviceLink } = this.#logDependencies;
    const { schedule } = this;
    const pollInbox = (): number => {
      // During an election, each message may block the thread to store a vote or a term. So check `#isBlockedBySync`
      // after each message. Outside elections, read a whole batch.
      const shouldStopPolling = this.view.electionState === 'CLOSED' ? undefined : this.#isBlockedBySync;
      const count = this.#isBlockedBySync() ? 0 : inbox.poll(this.#inboxHandlers, shouldStopPolling);
      if (this.#isBlockedBySync()) {
        inboxJob.poll();
      }
      return count;
    };
    const inboxJob: Job = schedule.addInput(pollInbox, { repeats: false });
    inbox.wakes(inboxJob);
    serviceLink.wakeJobOnRequest(schedule.addInput(() => serviceLink.poll(this.#serviceRouter), { repeats: true }));
    const ingressJob = schedule.addInput(() => this.#pollIngress(), { repeats: false });
    schedule.addInput(() => archive.poll(), { repeats: true });
    schedule.startTicks(() => (this.#isBlockedBySync() ? 0 : rules.submit(TICK)), maxParkNs(config));
    return ingressJob;
  }

  /** Whether a disk sync has blocked this duty cycle. If so, messages, ticks and tasks wait for the next cycle. */
  readonly #isBlockedBySync = (): boolean => {
    const { blockingSyncCount } = this.#logDependencies.memberFiles;
    if (blockingSyncCount !== this.#lastBlockingSyncCount) {
      this.#lastBlockingSyncCount = blockingSyncCount;
      this.#blockedCycleNs = this.#now.ns;
    }
    return this.#now.ns <= this.#blockedCycleNs;
  };

  /** Executes one effect of the consensus rules, after notifying the components that observe effects. */
  #onEffect(effect: Effect): void {
    this.#events.onEffect(effect);
    this.#clockSync.onEffect(effect);
    this.#logDependencies.extension?.onEffect(effect);
    if (effect.type === 'electionStarted') {
      this.#storageReserve.onElection();
      this.#metrics.onElection();
    }
    this.#actions.execute(effect);
  }

  /** Acts on the inputs: appends or reads entries, and reports positions. @returns the work count. */
  #actOnInputs(): number {
    const nowNs = this.#now.ns;
    const { reader, extension, submit } = this.#logDependencies;
    const { view } = this;
    let workCount = this.#isBlockedBySync() ? 0 : this.#pollTasks();
    const { isAppending } = view;
    if (isAppending) {
      if (this.#storageReserve.needsLevelDecision) {
        this.#storageReserve.decide(nowNs);
      }
      workCount += this.#leaderAppender.pollMarkers();
      if (this.#storageReserve.isClosed) {
        this.#leaderAppender.skipPoll(nowNs);
      } else {
        workCount += this.#leaderAppender.poll(nowNs) + this.#clients.connectingClients.poll(nowNs);
      }
    } else {
      this.#leaderAppender.skipPoll(nowNs);
      workCount += reader.poll(view.pollLimit);
      workCount += view.role === 'LEADER' ? 0 : this.#clients.connectingClients.poll(nowNs);
    }
    const progressCount = this.#reportProgress(nowNs);
    this.#clients.sendPendingEvents();
    this.#divergenceGuard.sendDigests(nowNs);
    workCount += extension?.work(nowNs, view, submit) ?? 0;
    publishCommitPosition(this.#logDependencies, view, this.#commitWaitQueue);
    workCount += this.#queries.poll(nowNs, this.#clients.admission);
    this.#clients.admission.checkDelay(nowNs);
    const { commitPosition } = view;
    this.#metrics.sampleCommitLatency(nowNs, commitPosition);
    if (this.#groupCommit.onProgress(nowNs, commitPosition, this.#logDependencies.recording.position)) {
      this.#ingressJob.wake();
    }
    const sentCount = this.#links.flushDeferredCommits(nowNs);
    // Run again if any work was done, or if this follower has recorded more committed entries and can now read them.
    if (workCount > 0 || (progressCount > 0 && !isAppending && reader.isBefore(view.pollLimit))) {
      this.schedule.advanceJob.wake();
    }
    this.#scheduleNextPass(nowNs);
    return workCount + progressCount + sentCount;
  }

  #reportProgress(nowNs: number): number {
    const progress = this.#logMonitor.poll();
    if (progress !== undefined) {
      this.#logDependencies.submit(progress);
    }
    const appended = nowNs >= this.#nextAppendedReportNs ? this.#logMonitor.pollAppended() : undefined;
    if (appended !== undefined) {
      this.#nextAppendedReportNs = nowNs + RULES_TICK_NS;
      this.#logDependencies.submit(appended);
    }
    return progress === undefined ? 0 : 1;
  }

  #scheduleNextPass(nowNs: number): void {
    const { reader, extension, serviceLink, clusterClock } = this.#logDependencies;
    const { electionState, moduleState, isAppending } = this.view;
    const { timers } = this.#state;
    const { advanceJob } = this.schedule;
    const isIdleAndStable =
      electionState === 'CLOSED' &&
      (moduleState === 'ACTIVE' || moduleState === 'SUSPENDED') &&
      extension === undefined &&
      (isAppending || !reader.isBehind) &&
      serviceLink.isFlushed &&
      this.maintenance.isIdle &&
      this.#actions.isIdle &&
      this.#clients.isIdle &&
      this.#queries.rules.isIdle;
    this.schedule.planNextPass(isIdleAndStable);
    if (this.#links.dueNs < advanceJob.deadlineNs) {
      advanceJob.wakeAt(this.#links.dueNs);
    }
    if (isAppending && timers.size > 0) {
      advanceJob.wakeAt(nowNs + Math.max(clusterClock.nsUntil(timers.earliestDeadline), RULES_TICK_NS));
    }
  }

  /** Notifies the other members of a graceful shutdown, unless this member was removed. */
  announceStop(): void {
    const { memberId, members, others } = this.#logDependencies.membership;
    for (const { id } of members.some(({ id }) => id === memberId) ? others : []) {
      this.#links.send(id, { type: 'MemberStopping', memberId });
    }
  }

  /** Stops the member and its services without notifying the cluster. */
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
    this.#logMonitor.close();
    archive.close();
    this.#logDependencies.extension?.close();
  }

  #pollIngress(): number {
    const { isAppending } = this.view;
    if (isAppending && this.#storageReserve.needsLevelDecision) {
      this.#storageReserve.decide(this.#now.ns);
    }
    const { commitPosition, slowestVoterPosition } = this.view;
    const { termBufferLength } = this.#logDependencies.recording.format;
    if (isAppending && this.#throttle.mustWait(this.#now.ns, commitPosition, slowestVoterPosition, termBufferLength)) {
      this.#ingressJob.poll();
      return 0;
    }
    const { config, publisher } = this.#logDependencies;
    if (this.#groupCommit.mustWait(this.#now.ns, commitPosition, publisher)) {
      this.#ingressJob.wakeAt(this.#groupCommit.deadlineNs);
      return 0;
    }
    const canReadIngress = isAppending ? !this.#storageReserve.isClosed : this.view.role !== 'LEADER';
    const fragmentCount = canReadIngress ? this.#clients.ingress.poll(this.#now.ns) : 0;
    if (isAppending && fragmentCount > 0 && fragmentCount < config.ingressFragmentLimit) {
      this.#groupCommit.onIngressDrained(this.#now.ns, commitPosition, publisher);
    }
    this.housekeeping.hasClientContact ||= fragmentCount > 0;
    return fragmentCount;
  }

  #pollTasks(): number {
    const { serviceAcks } = this.#logDependencies;
    const result = this.#actions.poll();
    if (result !== undefined) {
      this.#logDependencies.submit(result);
      this.#logMonitor.forceReport();
    }
    const ack = serviceAcks.isAwaited ? undefined : serviceAcks.take();
    if (ack !== undefined) {
      const { logPosition, relevantIds: snapshotRecordingIds } = ack;
      this.#logDependencies.submit({ type: 'servicesAcknowledged', logPosition, snapshotRecordingIds });
    }
    return result === undefined && ack === undefined ? 0 : 1;
  }

  #rollBack(commitPosition: number): void {
    this.#controlToggle.deactivate();
    this.#clients.leaveTerm();
    this.#state.rollBack(commitPosition);
  }
}

/**
 * Returns the ids of the members that may not know this member's address. On a follower that has a leader, the result
 * is empty, because no other member needs to contact it.
 */
function lostIds(
  { membership }: ModuleDependencies,
  { inSyncFollowerIds, role, leaderMemberId }: ConsensusView,
): number[] {
  const ids = role === 'FOLLOWER' && leaderMemberId >= 0 ? [] : membership.others.map(({ id }) => id);
  return ids.filter((id) => !inSyncFollowerIds.includes(id));
}
