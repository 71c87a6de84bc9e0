// SPDX-License-Identifier: Apache-2.0
/**
 * The conductor's duty cycle: updates the clock, at timer ticks checks clients and streams, carries out the next client command and the next
 * request of each agent, and updates the flow control of all streams. It never waits and does no slow work itself. Conductor only.
 *
 * @source aeron-driver/DriverConductor
 */
import {
  type Agent,
  AgentTerminationError,
  type Clock,
  type CycleTime,
  isAeronError,
  namedTopic,
  type Topic,
  toError,
} from '@aeron/core/internal';
import type { DriverQueues } from '../agents/driver-queues.ts';
import { FEW_STREAMS } from '../agents/idle-turns.ts';
import { hasAgentThreads } from '../config/thread-settings.ts';
import type { DriverResources } from '../driver-resources.ts';
import { BlockedCommandsCheck } from './blocked-commands-check.ts';
import { CommandRunner } from './commands/command-runner.ts';
import { ConductorDependencies } from './conductor-dependencies.ts';
import { AgentEvents } from './network/agent-events.ts';

const EPOCH_UPDATE_INTERVAL_NS = 1_000_000;
/** A killed subscriber blocks its publishers until the conductor notices. Looking for a thread takes about 1 us. */
const THREAD_CHECK_INTERVAL_NS = 100_000_000;

export class DriverConductor implements Agent {
  readonly roleName: string;
  readonly #dependencies: ConductorDependencies;
  readonly #clock: Clock;
  readonly #commands: CommandRunner;
  readonly #agentEvents: AgentEvents;
  /** The parts of a duty cycle. Each returns the amount of work done. */
  readonly #stages: readonly (() => number)[];
  /** The parts of a timer tick. An error in one part does not affect the others. */
  readonly #tickStages: readonly ((nowNs: number, nowMs: number) => void)[];
  /** They wake sender and receiver, if those run in other threads. */
  readonly #senderTopic: Topic;
  readonly #receiverTopic: Topic;
  #hasSlept = false;
  #hasWorked = false;
  #changeCount = 0;
  #blockedCommands: BlockedCommandsCheck;
  #threadCheckDeadlineNs = 0;
  #epochUpdateDeadlineNs = 0;

  constructor(resources: DriverResources, queues: DriverQueues) {
    const dependencies = new ConductorDependencies(resources, queues);
    const { config, clock, natives, sender, receiver, ipcPublications, networkPublications, images } = dependencies;
    this.roleName = config.threadNaming === 'new' ? 'aeron-md-cnd' : 'driver-conductor';
    this.#dependencies = dependencies;
    this.#clock = resources.platform.clock;
    this.#commands = new CommandRunner(dependencies);
    this.#agentEvents = new AgentEvents(queues, dependencies);
    const threadsFile = hasAgentThreads(config) ? resources.wakeFile : undefined;
    this.#senderTopic = namedTopic(threadsFile, 'sender');
    this.#receiverTopic = namedTopic(threadsFile, 'receiver');
    dependencies.watches?.add(namedTopic(resources.wakeFile, 'conductor'), 'optional');
    this.#stages = [
      () => this.#commands.doWork(),
      () => sender.flush() + receiver.flush() + this.#agentEvents.doWork(),
      () => natives.doWork(),
      () => dependencies.logMemories.doWork(clock.now),
      () => this.#trackStreams(clock.now),
    ];
    // In the order of the reference: the resources of a client are released in the tick that finds the client gone.
    const ticked = [
      dependencies.clients,
      dependencies.publicationLinks,
      networkPublications,
      dependencies.subscriptionLinks,
      images,
      ipcPublications,
      dependencies.counterLinks,
    ];
    this.#tickStages = [
      ...ticked.map((list) => (nowNs: number, nowMs: number) => list.onTimeEvent(nowNs, nowMs)),
      (nowNs) => this.#checkBlockedCommands(nowNs),
      () => dependencies.logMemories.onTick(),
    ];
    resources.systemCounters.get('RESOLUTION_CHANGES').appendToLabel(`: driverName=${config.resolverName ?? 'null'}`);
    this.#blockedCommands = this.#startTimers();
  }

  get isDormant(): boolean {
    const { networkPublications, images, ipcPublications, nextTickNs, clock, config } = this.#dependencies;
    const needsPolling = networkPublications.needsPolling || images.needsPolling || ipcPublications.needsPolling;
    const isTickNear = this.#dependencies.isTickEarly && nextTickNs - clock.now.ns < config.dormantParkPeriodNs;
    return !needsPolling && !isTickNear && !this.#hasCommands();
  }

  hasPendingWork(): boolean {
    const nowNs = this.#clock.nanoTime();
    const { nextTickNs, logMemories } = this.#dependencies;
    return this.#hasCommands() || nowNs > nextTickNs || logMemories.isBusyDue(nowNs);
  }

  #hasCommands(): boolean {
    const { resources, natives, sender, receiver } = this.#dependencies;
    const { toDriver } = resources;
    return (
      toDriver.producerPosition !== toDriver.consumerPosition ||
      this.#commands.isBusy ||
      this.#dependencies.logMemories.isWorking ||
      this.#agentEvents.hasPendingWork ||
      sender.hasUnsent ||
      receiver.hasUnsent ||
      natives.hasPendingWork
    );
  }

  onResume(): void {
    this.#hasSlept = true;
    this.#dependencies.resources.conductorDutyCycle.update(this.#clock.nanoTime());
  }

  /** Starts the timers again, because this can be long after construction. */
  onStart(): void {
    this.#blockedCommands = this.#startTimers();
    this.onResume();
  }

  doWork(): number {
    const now = this.#updateClock();
    let workCount = 0;
    if (this.#hasSlept && this.hasPendingWork()) {
      // Commands and timers use the positions of the streams, such as for a subscriber that joins.
      workCount += this.#dependencies.ipcPublications.track(now);
    }
    this.#hasSlept = false;
    if (now.ns > this.#dependencies.nextTickNs || this.#haveClientsEnded(now)) {
      this.#dependencies.nextTickNs = now.ns + this.#dependencies.config.timerIntervalNs;
      this.#dependencies.isTickEarly = false;
      this.#onTick(now.ns);
      workCount++;
    }
    for (let i = 0; i < this.#stages.length; i++) {
      try {
        workCount += this.#stages[i]?.() ?? 0;
      } catch (error) {
        this.#report(error);
      }
    }
    this.#hasWorked = workCount > 0;
    return workCount;
  }

  /** The other agents have closed already. */
  onClose(): void {
    const { natives, images, networkPublications, sendEndpoints, receiveEndpoints, ipcPublications } =
      this.#dependencies;
    this.#commands.close();
    natives.close();
    this.#agentEvents.close();
    images.closeAll();
    networkPublications.closeAll();
    sendEndpoints.closeAll();
    receiveEndpoints.closeAll();
    ipcPublications.closeAll();
  }

  #trackStreams(now: CycleTime): number {
    const { images, networkPublications } = this.#dependencies;
    const imageWorkCount = images.track(now);
    if (imageWorkCount > 0 || images.needsPolling) {
      this.#receiverTopic.signal();
    }
    const workCount = imageWorkCount + networkPublications.track(now) + this.#trackIpc(now);
    if (networkPublications.needsPolling) {
      this.#senderTopic.signal();
    }
    return workCount;
  }

  /** Many streams are left alone while none has signalled, and no command or tick can have changed them. */
  #trackIpc(now: CycleTime): number {
    const { ipcPublications, watches } = this.#dependencies;
    if (watches !== undefined && ipcPublications.items.length > FEW_STREAMS) {
      const { changeCount } = watches;
      if (changeCount === this.#changeCount && watches.isArmed && !this.#hasWorked && !ipcPublications.needsPolling) {
        return 0;
      }
      this.#changeCount = changeCount;
    }
    return ipcPublications.track(now);
  }

  #startTimers(): BlockedCommandsCheck {
    const { config, clock, resources } = this.#dependencies;
    const nowNs = this.#clock.nanoTime();
    clock.updateNanoTime(nowNs);
    clock.updateEpochMs(this.#clock.epochMs());
    this.#dependencies.nextTickNs = nowNs + config.timerIntervalNs;
    this.#epochUpdateDeadlineNs = nowNs + EPOCH_UPDATE_INTERVAL_NS;
    return new BlockedCommandsCheck(resources.toDriver, config.clientLivenessTimeoutNs, nowNs);
  }

  #updateClock(): CycleTime {
    const { clock, events, resources } = this.#dependencies;
    const now = clock.startCycle(this.#clock, resources.conductorDutyCycle);
    events.refresh();
    if (now.ns > this.#epochUpdateDeadlineNs) {
      this.#epochUpdateDeadlineNs = now.ns + EPOCH_UPDATE_INTERVAL_NS;
      clock.updateEpochMs(this.#clock.epochMs());
    }
    return now;
  }

  /** Whether threads of clients have ended. Then the next tick can't wait. Their last commands come first. */
  #haveClientsEnded(now: CycleTime): boolean {
    if (now.ns <= this.#threadCheckDeadlineNs) {
      return false;
    }
    const { toDriver } = this.#dependencies.resources;
    if (toDriver.producerPosition !== toDriver.consumerPosition || this.#commands.isBusy) {
      return false;
    }
    this.#threadCheckDeadlineNs = now.ns + THREAD_CHECK_INTERVAL_NS;
    return this.#dependencies.clients.checkThreads();
  }

  #onTick(nowNs: number): void {
    const { resources, config } = this.#dependencies;
    if (resources.isDirectoryRemoved?.()) {
      throw new AgentTerminationError(
        `the directory of the media driver was removed, so no client can reach it: aeron.dir=${config.aeronDirectoryName}: ` +
          'start the driver again. If systemd has removed it at a logout, set RemoveIPC=no or use a system user',
      );
    }
    const nowMs = this.#dependencies.clock.epochMs();
    this.#dependencies.resources.toDriver.putConsumerHeartbeatTimeMs(nowMs);
    for (const stage of this.#tickStages) {
      try {
        stage(nowNs, nowMs);
      } catch (error) {
        this.#report(error);
      }
    }
  }

  #checkBlockedCommands(nowNs: number): void {
    if (!this.#dependencies.isClientPaused(nowNs) && this.#blockedCommands.unblockIfStuck(nowNs)) {
      this.#dependencies.increment('UNBLOCKED_COMMANDS');
    }
  }

  #report(error: unknown): void {
    if (isAeronError(error, 'TERMINATED')) {
      throw error;
    }
    this.#dependencies.onError(toError(error));
  }
}
