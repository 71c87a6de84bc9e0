// SPDX-License-Identifier: Apache-2.0
/**
 * A member that takes part in the cluster: it passes inputs to the consensus rules, and carries out their effects.
 *
 *     members, log, archive, services, operators ──▶ inputs ──▶ rules ──▶ effects ──▶ the parts of this class
 */

import type { Authenticator, AuthorisationService, Subscription } from '@aeron/client';
import {
  AgentTerminationError,
  announcedCounterTopic,
  isAeronError,
  NS_PER_MS,
  type Topic,
  toError,
} from '@aeron/core/internal';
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
import { LogDestinations } from './log/log-channels.ts';
import type { LogDependencies } from './log/log-dependencies.ts';
import { LogPublisher } from './log/log-publisher.ts';
import { LogWatch, publishCommitPosition } from './log/log-watch.ts';
import { logEntryHandlers, ModuleLogReader } from './log/module-log-reader.ts';
import { RuleEvents } from './member-events.ts';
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
  #nowNs: number;
  #nextTickNs = 0;
  readonly #commitTopic: Topic;
  readonly #awakeClock: AwakeClock;

  constructor(dependencies: MemberDependencies, started: StartedMember) {
    const { shared, state, serviceLink, serviceAcks, progresses } = dependencies;
    const { config, platform, counters } = shared;
    const { archive, recording, recovered, survey } = started;
    this.#dependencies = dependencies;
    this.#started = started;
    const { poller, countersReader } = shared.aeron;
    this.#commitTopic = announcedCounterTopic(poller.file, countersReader, counters.commitPosition.id);
    this.#nowNs = platform.clock.nanoTime();
    this.#awakeClock = new AwakeClock(this.#nowNs, Math.max(LONGEST_CYCLE_NS, config.leaderHeartbeatIntervalNs));
    const random = (): number => (platform.host.randomInt32() >>> 0) / 2 ** 32;
    const settings = consensusSettings(config, recording.format, random);
    this.view = createConsensusRules(settings, recovered);
    const submit = (input: Input): void => void this.submit(input);
    const nowMs = (): number => this.#nowNs / NS_PER_MS;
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
        subscription: undefined,
        destinations: new LogDestinations(platform.clock),
      },
      reader: new ModuleLogReader(entries, onRest, config.logFragmentLimit, shared.extension?.onLogFragment),
      catchupReplays: new CatchupReplays(shared, archive, onCatchupFailed),
      rollBack: (commitPosition) => this.#rollBack(commitPosition),
    };
    this.#events = new RuleEvents(this.#logDependencies, this.view);
    this.#watch = new LogWatch(this.#logDependencies, recovered.commitPosition);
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
    this.#clients = new ClientSide(sessionDependencies, this.#queries, trySnapshot);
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
        progresses.onMessage(message, this.#nowNs);
        survey.onMessage(message);
        submit(message);
      },
      reads: (message) => this.#queries.rules.onMessage(message),
      survey: (message) =>
        message.type === 'DiskQuery'
          ? survey.report(message, this.#logDependencies, hasReferencePeer())
          : survey.onMessage(message),
      digests: (message) => this.#divergence.onMessage(message),
      backups: (message, origin) => this.#backups.onMessage(message, origin),
    };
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
    shared.extension?.start(extensionControl(sessionDependencies, this.#clients));
  }

  /** Whether all work but heartbeats and timers wakes the thread, and no timer is about to expire. */
  get isDormant(): boolean {
    const { electionState, moduleState } = this.view;
    return (
      electionState === 'CLOSED' &&
      this.#logDependencies.extension === undefined &&
      this.maintenance.isIdle &&
      this.#actions.isIdle &&
      (moduleState === 'ACTIVE' || moduleState === 'SUSPENDED') &&
      this.#clients.isIdle &&
      this.#queries.rules.isIdle &&
      this.longestParkNs > NS_PER_MS
    );
  }

  /** The time until the leader has to append a timer, or to send a commit position. */
  get longestParkNs(): number {
    const { timers } = this.#dependencies.state;
    const { longestParkNs } = this.#links;
    return this.view.isAppending && timers.size > 0
      ? Math.min(longestParkNs, this.#logDependencies.clusterClock.nsUntil(timers.earliestDeadline))
      : longestParkNs;
  }

  /** One duty cycle. @returns the work count. */
  work(nowNs: number): number {
    this.#nowNs = nowNs;
    const { archive, reader, serviceLink } = this.#logDependencies;
    let workCount = archive.poll() + this.#inbox.poll() + serviceLink.poll() + this.#pollTasks();
    if (this.view.isAppending) {
      workCount += this.#reserve.isReached ? 0 : this.#leaderWork.poll() + this.#pollClients(nowNs);
    } else {
      workCount += reader.poll(this.view.pollLimit);
      workCount += this.view.role === 'LEADER' ? 0 : this.#pollClients(nowNs);
    }
    const progress = this.#watch.poll();
    if (progress !== undefined) {
      workCount++;
      this.submit(progress);
    }
    if (nowNs >= this.#nextTickNs) {
      this.#nextTickNs = nowNs + TICK_INTERVAL_NS;
      const appended = this.#watch.pollAppended();
      if (appended !== undefined) {
        this.submit(appended);
      }
      workCount += this.submit(TICK);
    }
    this.#clients.sendPendingEvents();
    this.#divergence.sendDigests(nowNs);
    workCount += this.#logDependencies.extension?.work(nowNs, this.view, this.#logDependencies.submit) ?? 0;
    publishCommitPosition(this.#logDependencies, this.view, this.#commitTopic);
    return workCount + this.#queries.poll(nowNs) + this.#links.sendDue(nowNs);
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
    this.maintenance.poll(nowNs);
    this.#backups.poll(nowNs);
    this.#dependencies.state.onCommit(this.view.commitPosition);
    if (!['TERMINATING', 'CLOSED'].includes(this.view.moduleState)) {
      this.#started.serviceWatch.check();
      this.#started.hangWatch?.check(nowNs);
    }
    const { publication } = this.#logDependencies.streams;
    if (this.view.isAppending && publication !== undefined) {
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
        for (const effect of this.view.step(this.#awakeClock.read(this.#nowNs) / NS_PER_MS, next)) {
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
    archive.close();
    this.#logDependencies.extension?.close();
  }

  #pollClients(nowNs: number): number {
    const fragmentCount = this.#clients.ingress.poll(nowNs);
    this.#hasHeardClient ||= fragmentCount > 0;
    return fragmentCount + this.#clients.connecting.poll(nowNs);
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
    this.#clients.close();
    this.#dependencies.state.rollBack(commitPosition);
  }
}

function terminationBy(error: unknown): Error {
  return isAeronError(error, 'TERMINATED')
    ? error
    : new AgentTerminationError(`the member can't continue: ${toError(error).message}`, { cause: error });
}
