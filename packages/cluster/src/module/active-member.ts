// SPDX-License-Identifier: Apache-2.0
/**
 * A member that takes part in the cluster: it passes inputs to the consensus rules, and carries out their effects.
 *
 *     members, log, archive, services, operators ──▶ inputs ──▶ rules ──▶ effects ──▶ the parts of this class
 *
 * Each source of inputs is a duty. After any of them has worked, `#advance` follows in the same pass. A member that
 * is in the middle of something, such as an election, polls all of them.
 */

import type { Authenticator, AuthorisationService, Subscription } from '@aeron/client';
import {
  AgentTerminationError,
  announcedCounterTopic,
  type CycleTime,
  type Duty,
  isAeronError,
  NS_PER_MS,
  type Topic,
  toError,
} from '@aeron/core/internal';
import { longestParkNs } from '../config/consensus-module-config.ts';
import { type ConsensusView, createConsensusRules } from '../consensus/consensus-rules.ts';
import type { Input } from '../consensus/inputs.ts';
import type { DigestExchange } from '../divergence/digest-exchange.ts';
import type { ReplicatedState } from '../state/replicated-state.ts';
import { BackupRequests } from './backup/backup-requests.ts';
import { consensusSettings } from './consensus-settings.ts';
import { ControlToggle } from './control-toggle.ts';
import { EffectActions } from './effect-actions.ts';
import { extensionControl } from './extension/extension-control.ts';
import { CatchupReplays } from './log/catchup-replays.ts';
import { updateLogDestinations } from './log/leader-log.ts';
import { LogDestinations } from './log/log-channels.ts';
import type { LogDependencies } from './log/log-dependencies.ts';
import { LogPublisher } from './log/log-publisher.ts';
import { LogWatch, publishCommitPosition } from './log/log-watch.ts';
import { logEntryHandlers, ModuleLogReader } from './log/module-log-reader.ts';
import { RuleEvents } from './member-events.ts';
import { MemberChanges } from './members/member-changes.ts';
import type { MemberInbox } from './members/member-inbox.ts';
import type { MemberLinks } from './members/member-links.ts';
import { AwakeClock, TimeKeeper } from './members/time-keeper.ts';
import type { ModuleDependencies } from './module-dependencies.ts';
import { Maintenance } from './operating/maintenance.ts';
import { NodeControl } from './operating/node-control.ts';
import type { StartedMember } from './recovery/start-member.ts';
import { DivergenceGuard } from './services/divergence-guard.ts';
import type { ServiceAcks } from './services/service-acks.ts';
import type { ServiceLink } from './services/service-link.ts';
import type { MemberProgresses } from './services/service-requests.ts';
import { LeaderWork } from './services/service-requests.ts';
import { ClientSide } from './sessions/client-side.ts';
import { Queries } from './sessions/queries.ts';
import { SnapshotProgress } from './snapshots/snapshot-progress.ts';
import { SnapshotSchedule } from './snapshots/take-snapshot.ts';
import { StatusDisplay } from './status-display.ts';
import { StorageReserve } from './storage-reserve.ts';

const TICK_INTERVAL_NS = 1_000_000;
/** A longer time between two duty cycles is a stall. */
const LONGEST_CYCLE_NS = 250_000_000;
/** An event of the driver is one step of a handshake. The next steps must not wait for a long park each. */
const ALERT_NS = 100_000_000;
/** The stages of the schedule. Before them come the client's conductor, and the signals of images. */
const INPUT_STAGE = 1;
const ADVANCE_STAGE = 2;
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
  readonly #dependencies: MemberDependencies;
  readonly #started: StartedMember;
  readonly #logDependencies: LogDependencies;
  readonly #actions: EffectActions;
  readonly #watch: LogWatch;
  readonly #links: MemberLinks;
  readonly #inbox: MemberInbox;
  readonly #clients: ClientSide;
  readonly #queries: Queries;
  readonly #backups: BackupRequests;
  readonly #divergence: DivergenceGuard;
  readonly #snapshotSchedule: SnapshotSchedule;
  readonly #snapshotProgress: SnapshotProgress;
  readonly #leaderWork: LeaderWork;
  readonly #toggle: ControlToggle;
  readonly #nodeControl: NodeControl;
  readonly #reserve: StorageReserve;
  readonly #status: StatusDisplay;
  readonly #events: RuleEvents;
  readonly #timeKeeper: TimeKeeper;
  readonly #inputs: Input[] = [];
  #isStepping = false;
  #hasHeardClient = false;
  readonly #now: CycleTime;
  readonly #inputDuties: readonly Duty[];
  readonly #advanceDuty: Duty;
  readonly #slowDuty: Duty;
  readonly #tickDuty: Duty;
  readonly #tickSlackNs: number;
  #nextTickNs = 0;
  #nextSampleNs = 0;
  #alertUntilNs = 0;
  #isSteady = false;
  readonly #commitTopic: Topic;
  readonly #awakeClock: AwakeClock;

  /** @param slowDuty calls `slowWork`. The member adds its duties to the same schedule. */
  constructor(dependencies: MemberDependencies, started: StartedMember, slowDuty: Duty) {
    const { schedule } = slowDuty;
    this.#slowDuty = slowDuty;
    const { shared, state, serviceLink, serviceAcks, progresses } = dependencies;
    const { config, platform, counters } = shared;
    const { archive, recording, recovered, survey } = started;
    this.#dependencies = dependencies;
    this.#started = started;
    const { waits, countersReader } = shared.aeron;
    this.#commitTopic = announcedCounterTopic(waits.file, countersReader, counters.commitPosition.id);
    this.#now = schedule.now;
    this.#advanceDuty = schedule.add({ doWork: () => this.#advance() }, { stage: ADVANCE_STAGE, repeats: false });
    this.#awakeClock = new AwakeClock(this.#now.ns, Math.max(LONGEST_CYCLE_NS, config.leaderHeartbeatIntervalNs));
    const random = (): number => (platform.host.randomInt32() >>> 0) / 2 ** 32;
    const settings = consensusSettings(shared, recording.format, random);
    this.view = createConsensusRules(settings, recovered);
    const submit = (input: Input): void => void this.submit(input);
    const nowMs = (): number => this.#now.ns / NS_PER_MS;
    const publisher = new LogPublisher();
    const entries = logEntryHandlers({ ...shared, state, view: this.view, nowMs, submit });
    const onRest = (logPosition: number): void => state.onRestLogged(logPosition);
    const onCatchupFailed = (memberId: number): void => submit({ type: 'catchupReplayFailed', memberId });
    this.#logDependencies = {
      ...shared,
      archive,
      recording,
      syncLevel: started.syncLevel,
      serviceLink,
      serviceAcks,
      publisher,
      submit,
      streams: {
        channelTag: 0,
        publication: undefined,
        logEndpoints: [],
        subscription: undefined,
        destinations: new LogDestinations(platform.clock),
      },
      reader: new ModuleLogReader(entries, onRest, config.logFragmentLimit, shared.extension?.onLogFragment),
      catchupReplays: new CatchupReplays(shared, archive, onCatchupFailed),
      rollBack: (commitPosition) => this.#rollBack(commitPosition),
    };
    this.#events = new RuleEvents(this.#logDependencies, this.view);
    this.#watch = new LogWatch(this.#logDependencies, recovered.commitPosition, this.#advanceDuty);
    this.#links = started.links;
    this.#inbox = started.inbox;
    this.maintenance = new Maintenance(this.#logDependencies, this.view, started);
    const hasReferencePeer = (): boolean => this.#inbox.hasReferencePeer;
    this.#timeKeeper = new TimeKeeper(shared, this.view, hasReferencePeer);
    this.#toggle = new ControlToggle(counters.controlToggle);
    const { authenticator, authorisationService } = dependencies;
    const sessionDependencies = { ...shared, view: this.view, state, publisher, authenticator, authorisationService };
    const trySnapshot = (): boolean => this.#toggle.tryRequest('SNAPSHOT');
    this.#queries = new Queries(sessionDependencies, settings, { links: this.#links, serviceLink, hasReferencePeer });
    this.changes = new MemberChanges(sessionDependencies, started, this.maintenance);
    this.#clients = new ClientSide(
      sessionDependencies,
      { queries: this.#queries, changes: this.changes, links: this.#links, serviceLink },
      trySnapshot,
    );
    this.#snapshotProgress = new SnapshotProgress(shared);
    this.#snapshotSchedule = new SnapshotSchedule(shared, this.view, trySnapshot);
    this.#divergence = new DivergenceGuard(shared, {
      view: this.view,
      digests: dependencies.digests,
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
    this.#backups = new BackupRequests(sessionDependencies);
    this.#inbox.owners = {
      rules: (message, origin) => {
        this.#timeKeeper.onMessage(message, origin);
        this.#events.onMessage(message);
        progresses.onMessage(message, this.#now.ns);
        survey.onMessage(message);
        submit(message);
      },
      reads: (message) => this.#queries.onMessage(message),
      readers: (message) => this.#clients.readers.onReadPosition(message),
      survey: (message) =>
        message.type === 'DiskQuery'
          ? survey.report(message, this.#logDependencies, hasReferencePeer())
          : survey.onMessage(message),
      digests: (message) => this.#divergence.onMessage(message),
      backups: (message, origin) => this.#backups.onMessage(message, origin),
      configurations: (message, origin) => started.configurations.onMessage(message, origin),
      changes: (message) => this.changes.onMessage(message),
    };
    started.configurations.owner = {
      adopt: (configuration) => submit({ type: 'configurationHeard', configuration }),
      isCommitted: () => this.view.isConfigurationCommitted,
      lostIds: () => lostIds(shared, this.view),
    };
    shared.roster.onChange(() => updateLogDestinations(this.#logDependencies));
    this.#leaderWork = new LeaderWork(sessionDependencies);
    this.#reserve = new StorageReserve(shared, () => this.#toggle.tryRequest('SNAPSHOT'));
    this.#status = new StatusDisplay(shared, this.view);
    this.#nodeControl = new NodeControl(shared, archive);
    this.#actions = new EffectActions(this.#logDependencies, {
      state,
      links: this.#links,
      clients: this.#clients,
      toggle: this.#toggle,
      nodeControl: this.#nodeControl,
      status: this.#status,
      maintenance: this.maintenance,
      divergence: this.#divergence,
    });
    const addInput = (poll: () => number, repeats: boolean): Duty =>
      schedule.add({ doWork: () => this.#afterInput(poll()) }, { stage: INPUT_STAGE, repeats });
    const inbox = addInput(() => this.#inbox.poll(), false);
    const services = addInput(() => serviceLink.poll(), true);
    const ingress = addInput(() => this.#pollIngress(), false);
    this.#inbox.wakes(inbox);
    serviceLink.wakes(services);
    this.#clients.ingress.duty = ingress;
    this.#inputDuties = [addInput(() => archive.poll(), true), inbox, services, ingress];
    this.#tickDuty = addInput(() => this.#tick(), false);
    this.#tickSlackNs = longestParkNs(config);
    shared.extension?.start(extensionControl(sessionDependencies, this.#clients));
  }

  /** Looks at all inputs in this pass or the next. @param isAlert whether the member goes on polling for a while. */
  wake(isAlert = false): void {
    for (const duty of this.#inputDuties) {
      duty.wake();
    }
    this.#advanceDuty.wake();
    if (isAlert) {
      this.#alertUntilNs = this.#now.ns + ALERT_NS;
    }
  }

  /** Whether all its work wakes a duty, apart from heartbeats and timeouts. */
  get isSteady(): boolean {
    return this.#isSteady;
  }

  #afterInput(workCount: number): number {
    if (workCount > 0) {
      this.#advanceDuty.wake();
    }
    return workCount;
  }

  #tick(): number {
    const nowNs = this.#now.ns;
    const isDue = nowNs >= this.#nextTickNs;
    if (isDue) {
      this.#nextTickNs = nowNs + TICK_INTERVAL_NS;
    }
    this.#tickDuty.wakeAt(this.#nextTickNs, this.#isSteady ? this.#tickSlackNs : 0);
    this.#advanceDuty.wake(); // a step without effects may have changed the state
    return isDue ? this.submit(TICK) : 0;
  }

  /** Does what follows from the inputs: appends or reads entries, and reports positions. @returns the work count. */
  #advance(): number {
    const nowNs = this.#now.ns;
    const { reader, extension, submit } = this.#logDependencies;
    const { view } = this;
    let workCount = this.#pollTasks();
    const { isAppending } = view;
    if (isAppending) {
      workCount += this.#reserve.isReached ? 0 : this.#leaderWork.poll() + this.#clients.connecting.poll(nowNs);
    } else {
      workCount += reader.poll(view.pollLimit);
      workCount += view.role === 'LEADER' ? 0 : this.#clients.connecting.poll(nowNs);
    }
    const progressCount = this.#reportProgress(nowNs);
    this.#clients.sendPendingEvents();
    this.#divergence.sendDigests(nowNs);
    workCount += extension?.work(nowNs, view, submit) ?? 0;
    publishCommitPosition(this.#logDependencies, view, this.#commitTopic);
    workCount += this.#queries.poll(nowNs);
    const sentCount = this.#links.sendDue(nowNs);
    // A follower's new position may let it read entries that were committed meanwhile.
    if (workCount > 0 || (progressCount > 0 && !isAppending && reader.isBefore(view.pollLimit))) {
      this.#advanceDuty.wake();
    }
    this.#planNextPass(nowNs);
    return workCount + progressCount + sentCount;
  }

  #reportProgress(nowNs: number): number {
    const progress = this.#watch.poll();
    if (progress !== undefined) {
      this.submit(progress);
    }
    const appended = nowNs >= this.#nextSampleNs ? this.#watch.pollAppended() : undefined;
    if (appended !== undefined) {
      this.#nextSampleNs = nowNs + TICK_INTERVAL_NS;
      this.submit(appended);
    }
    return progress === undefined ? 0 : 1;
  }

  #planNextPass(nowNs: number): void {
    const { reader, extension, serviceLink, clusterClock } = this.#logDependencies;
    const { electionState, moduleState, isAppending } = this.view;
    const { timers } = this.#dependencies.state;
    const wasSteady = this.#isSteady;
    this.#isSteady =
      nowNs >= this.#alertUntilNs &&
      electionState === 'CLOSED' &&
      (moduleState === 'ACTIVE' || moduleState === 'SUSPENDED') &&
      extension === undefined &&
      (isAppending || !reader.isBehind) &&
      serviceLink.isFlushed &&
      this.maintenance.isIdle &&
      this.#actions.isIdle &&
      this.#clients.isIdle &&
      this.#queries.rules.isIdle;
    // Once more afterwards, because the change may have opened an input that was visited earlier in this pass.
    if (!this.#isSteady || !wasSteady) {
      for (const duty of this.#inputDuties) {
        duty.poll();
      }
      this.#tickDuty.poll();
      this.#slowDuty.poll();
    }
    if (this.#links.dueNs < this.#advanceDuty.deadlineNs) {
      this.#advanceDuty.wakeAt(this.#links.dueNs);
    }
    if (isAppending && timers.size > 0) {
      this.#advanceDuty.wakeAt(nowNs + Math.max(clusterClock.nsUntil(timers.earliestDeadline), TICK_INTERVAL_NS));
    }
  }

  /** The work that is needed only every few milliseconds. */
  slowWork(nowNs: number): void {
    const { archive } = this.#logDependencies;
    if (archive.state !== 'CONNECTED') {
      throw new AgentTerminationError('the archive of this member is gone');
    }
    this.#links.poll(nowNs);
    this.#timeKeeper.poll();
    this.#divergence.poll(nowNs);
    this.#snapshotSchedule.poll(nowNs);
    this.changes.poll(nowNs);
    this.#started.configurations.poll(nowNs);
    this.maintenance.poll(nowNs);
    this.#backups.poll(nowNs);
    this.#dependencies.state.onCommit(this.view.commitPosition);
    if (!['TERMINATING', 'CLOSED'].includes(this.view.moduleState)) {
      this.#started.serviceWatch.check();
      this.#started.hangWatch?.check(nowNs);
    }
    const { publication } = this.#logDependencies.streams;
    // A single voter has nobody to transfer leadership to.
    if (this.view.isAppending && publication !== undefined && this.view.voters.quorum > 1) {
      this.#started.serviceProgress?.check(nowNs, publication, this.view.commitPosition);
    }
    const failure = this.#watch.failure(nowNs);
    if (failure !== undefined) {
      this.submit(failure);
    }
    if (this.view.moduleState === 'ACTIVE') {
      this.#nodeControl.poll();
    }
    const action = this.#toggle.requested;
    if (action !== undefined) {
      this.submit({ type: 'control', action });
    }
    this.#reserve.poll(nowNs);
    if (this.#reserve.isReached) {
      this.#dependencies.state.sessions.refresh(nowNs / NS_PER_MS, false); // their keep-alives are not read
    }
    if (this.view.isAppending) {
      this.#clients.pollSessions(nowNs);
    }
    const { readers } = this.#clients;
    if (readers.isServing || readers.isBusy) {
      readers.poll(nowNs);
    }
    this.#logDependencies.extension?.slowWork(nowNs);
    const hasSnapshotAdvanced = this.view.moduleState === 'SNAPSHOT' && this.#snapshotProgress.hasAdvanced(nowNs);
    const isStorageLow = this.#reserve.isReached;
    this.submit(this.#watch.status(nowNs, { hasHeardClient: this.#hasHeardClient, hasSnapshotAdvanced, isStorageLow }));
    this.#hasHeardClient = false;
    this.#status.showStates();
    this.#status.showProblem();
    this.#status.showSessionCount(this.#dependencies.state.sessions.size);
  }

  /**
   * Passes an input to the rules, and carries out their effects. Meanwhile further inputs are queued.
   *
   * @returns the number of effects. They count as work, because a driver in this thread may have messages to send.
   * @throws AgentTerminationError for any error, because the rules, the promises to others and the disk may then
   * disagree.
   */
  submit(input: Input): number {
    this.#inputs.push(input);
    if (this.#isStepping) {
      return 0;
    }
    this.#isStepping = true;
    let effectCount = 0;
    try {
      for (let next = this.#inputs.shift(); next !== undefined; next = this.#inputs.shift()) {
        for (const effect of this.view.step(this.#awakeClock.read(this.#now.ns) / NS_PER_MS, next)) {
          this.#events.onEffect(effect);
          this.#timeKeeper.onEffect(effect);
          this.#logDependencies.extension?.onEffect(effect);
          this.#actions.carryOut(effect);
          effectCount++;
        }
      }
      return effectCount;
    } catch (error) {
      throw terminationBy(error);
    } finally {
      this.#isStepping = false;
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
    const isOpen = this.view.isAppending ? !this.#reserve.isReached : this.view.role !== 'LEADER';
    const fragmentCount = isOpen ? this.#clients.ingress.poll(this.#now.ns) : 0;
    this.#hasHeardClient ||= fragmentCount > 0;
    return fragmentCount;
  }

  #pollTasks(): number {
    const { serviceAcks } = this.#logDependencies;
    const result = this.#actions.poll();
    if (result !== undefined) {
      this.submit(result);
      this.#watch.repeat();
    }
    const ack = serviceAcks.isAwaited ? undefined : serviceAcks.take();
    if (ack !== undefined) {
      const { logPosition, relevantIds: snapshotRecordingIds } = ack;
      this.submit({ type: 'servicesAcknowledged', logPosition, snapshotRecordingIds });
    }
    return result === undefined && ack === undefined ? 0 : 1;
  }

  #rollBack(commitPosition: number): void {
    this.#toggle.deactivate();
    this.#clients.leaveTerm();
    this.#dependencies.state.rollBack(commitPosition);
  }
}

/** A follower needs only its leader. */
function lostIds({ roster }: ModuleDependencies, { followerIdsInStep, role, leaderMemberId }: ConsensusView): number[] {
  const ids = role === 'FOLLOWER' && leaderMemberId >= 0 ? [] : roster.others.map(({ id }) => id);
  return ids.filter((id) => !followerIdsInStep.includes(id));
}

function terminationBy(error: unknown): Error {
  return isAeronError(error, 'TERMINATED')
    ? error
    : new AgentTerminationError(`the member can't continue: ${toError(error).message}`, { cause: error });
}
