// SPDX-License-Identifier: Apache-2.0
/**
 * The conductor's duty cycle. At timer ticks the conductor checks clients and streams. It executes the next request of
 * each agent and the next client command, and runs flow control for the streams that need an update. It never waits and
 * does no slow work itself. Conductor only.
 *
 * @source aeron-driver/DriverConductor
 */
import {
  type Agent,
  AgentTerminationError,
  type Clock,
  type CycleTime,
  joinMessages,
  type ManyToOneRingBuffer,
  NS_PER_MS,
  namedWaitQueue,
  type Schedule,
  withFields,
} from '@aeron/core/internal';
import type { DriverQueues } from '../shared/driver-queues.ts';
import type { DriverResources } from '../shared/driver-resources.ts';
import { AgentEvents } from './agent-events.ts';
import { CommandRunner } from './command-runner.ts';
import { ConductorDependencies } from './conductor-dependencies.ts';

const EPOCH_UPDATE_INTERVAL_NS = 1_000_000;
/**
 * How often the conductor checks that the clients' threads still run. The interval is short, because a killed
 * subscriber blocks its publishers until the conductor notices. Checking one thread takes about 1 us.
 */
const THREAD_CHECK_INTERVAL_NS = 100_000_000;

export class DriverConductor implements Agent {
  readonly roleName: string;
  readonly schedule: Schedule;
  readonly #dependencies: ConductorDependencies;
  readonly #clock: Clock;
  readonly #commands: CommandRunner;
  readonly #agentEvents: AgentEvents;
  /** The stages of the conductor's main job. Each returns its work count. */
  readonly #stages: readonly (() => number)[];
  /** The stages of a timer tick. An error in one does not affect the others. */
  readonly #tickStages: readonly ((nowNs: number, nowMs: number) => void)[];
  #blockedCommandsCheck: BlockedCommandsCheck;
  #threadCheckDeadlineNs = 0;
  #epochUpdateDeadlineNs = 0;

  constructor(resources: DriverResources, queues: DriverQueues) {
    const dependencies = new ConductorDependencies(resources, queues, { doWork: (now) => this.#runMainJob(now) });
    const { config, clock, nativeProxy, sender, receiver, ipcPublications, networkPublications, images } = dependencies;
    this.roleName = config.threadNaming === 'new' ? 'aeron-md-cnd' : 'driver-conductor';
    this.#dependencies = dependencies;
    this.#clock = resources.platform.clock;
    this.#commands = new CommandRunner(dependencies);
    this.#agentEvents = new AgentEvents(queues, dependencies);
    this.schedule = dependencies.schedule;
    dependencies.job.watch(namedWaitQueue(resources.wakeFile, 'conductor'), 'optional');
    nativeProxy.registerJob(dependencies.job);
    if (this.schedule.watches !== undefined) {
      // Java and C clients do not wake the driver, so the driver must poll for their first command. Those polls use
      // most of an idle driver's CPU time, so they run rarely: at twice the allowed timer delay (`timerSlackNs`).
      const intervalNs = Math.max(2 * dependencies.timerSlackNs, NS_PER_MS);
      this.schedule.watches.probe = { intervalNs, check: () => this.#checkForCommand() };
    }
    // Handle other agents' responses first, so that a command that waits for one can continue in the same duty cycle.
    this.#stages = [
      () => nativeProxy.doWork(),
      () => sender.flush() + receiver.flush() + this.#agentEvents.doWork(),
      () => this.#commands.doWork(),
      () => dependencies.logMemoryManager.doWork(clock.now),
    ];
    // Same order as in Java Aeron. Clients come first, so a dead client's resources are released in the tick that
    // detects it.
    const timeEventLists = [
      dependencies.clients,
      dependencies.publicationLinks,
      networkPublications,
      dependencies.subscriptionLinks,
      images,
      ipcPublications,
      dependencies.counterLinks,
    ];
    this.#tickStages = [
      ...timeEventLists.map((list) => (nowNs: number, nowMs: number) => list.onTimeEvent(nowNs, nowMs)),
      (nowNs) => this.#checkBlockedCommands(nowNs),
      () => dependencies.budgets.memoryBudget.measure(),
      () => dependencies.logMemoryManager.onTick(),
    ];
    resources.systemCounters.get('RESOLUTION_CHANGES').appendToLabel(`: driverName=${config.resolverName ?? 'null'}`);
    this.#blockedCommandsCheck = this.#startTimers();
  }

  /** Whether the conductor waits for another agent in order to finish a client's command or an agent's request. */
  get isBusy(): boolean {
    return this.#commands.isBusy || this.#agentEvents.isBusy;
  }

  /** Restarts the timers, because the agent may start long after it was constructed. */
  onStart(): void {
    this.#blockedCommandsCheck = this.#startTimers();
  }

  doWork(): number {
    this.#dependencies.events.refresh();
    return this.schedule.doWork();
  }

  /** Releases all of the conductor's resources. The other agents have already closed. */
  onClose(): void {
    const { nativeProxy, images, networkPublications, sendEndpoints, receiveEndpoints, ipcPublications } =
      this.#dependencies;
    if (this.schedule.watches !== undefined) {
      this.schedule.watches.probe = undefined;
    }
    this.#commands.close();
    nativeProxy.close();
    this.#agentEvents.close();
    images.closeAll();
    networkPublications.closeAll();
    sendEndpoints.closeAll();
    receiveEndpoints.closeAll();
    ipcPublications.closeAll();
  }

  #runMainJob(now: CycleTime): number {
    const dependencies = this.#dependencies;
    let workCount = 0;
    this.#updateCachedEpochMs(now);
    dependencies.streamWakes.take();
    if (now.ns > dependencies.nextTickNs || this.#hasAnyClientExited(now)) {
      dependencies.nextTickNs = now.ns + dependencies.config.timerIntervalNs;
      dependencies.isTickBroughtForward = false;
      this.#onTick(now.ns);
      workCount++;
    }
    for (let i = 0; i < this.#stages.length; i++) {
      try {
        workCount += this.#stages[i]?.() ?? 0;
      } catch (error) {
        dependencies.report(error);
      }
    }
    this.#scheduleNextRun(now);
    return workCount;
  }

  #checkForCommand(): boolean {
    const { resources, job } = this.#dependencies;
    const hasCommand = resources.toDriver.producerPosition !== resources.toDriver.consumerPosition;
    if (hasCommand) {
      job.wake();
    }
    return hasCommand;
  }

  #scheduleNextRun(now: CycleTime): void {
    const { job, clients, resources, logMemoryManager, timerSlackNs, nextTickNs, isTickBroughtForward } =
      this.#dependencies;
    if (
      this.isBusy ||
      this.#commands.hasDeferredCommands ||
      logMemoryManager.isWorking ||
      resources.toDriver.size > 0
    ) {
      job.poll();
    }
    const threadCheckNs = clients.items.length > 0 ? this.#threadCheckDeadlineNs : Number.POSITIVE_INFINITY;
    // Sleep for at least 1 ms, because the thread check's deadline stays in the past while commands are pending.
    const nextWakeNs = Math.max(
      Math.min(nextTickNs, threadCheckNs, logMemoryManager.nextStepNs) + 1,
      now.ns + NS_PER_MS,
    );
    if (nextWakeNs < job.deadlineNs) {
      job.wakeAt(nextWakeNs, timerSlackNs);
    }
    if (isTickBroughtForward && nextTickNs + 1 < job.timerNs) {
      job.wakeAt(nextTickNs + 1);
    }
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

  #updateCachedEpochMs(now: CycleTime): void {
    if (now.ns > this.#epochUpdateDeadlineNs) {
      this.#epochUpdateDeadlineNs = now.ns + EPOCH_UPDATE_INTERVAL_NS;
      this.#dependencies.clock.updateEpochMs(this.#clock.epochMs());
    }
  }

  /**
   * Whether the thread of any client has exited, in which case the timer tick must run immediately. This check is
   * postponed while commands are pending, so that the last commands of a client are handled first.
   */
  #hasAnyClientExited(now: CycleTime): boolean {
    if (now.ns <= this.#threadCheckDeadlineNs) {
      return false;
    }
    const { toDriver } = this.#dependencies.resources;
    if (toDriver.producerPosition !== toDriver.consumerPosition || this.#commands.isBusy) {
      return false;
    }
    this.#threadCheckDeadlineNs =
      now.ns + this.schedule.alignedIntervalNs(THREAD_CHECK_INTERVAL_NS, this.#dependencies.timerSlackNs);
    return this.#dependencies.clients.detectThreadExits();
  }

  #onTick(nowNs: number): void {
    const { resources, config } = this.#dependencies;
    if (resources.isDirectoryRemoved?.()) {
      throw new AgentTerminationError(
        joinMessages([
          withFields`the media driver directory was removed, so no client can connect: aeron.dir=${config.aeronDirectoryName}:`,
          'restart the driver. If systemd removed the directory at logout, set RemoveIPC=no or use a system user',
        ]),
      );
    }
    const nowMs = this.#dependencies.clock.epochMs();
    this.#dependencies.resources.toDriver.putConsumerHeartbeatTimeMs(nowMs);
    for (const stage of this.#tickStages) {
      try {
        stage(nowNs, nowMs);
      } catch (error) {
        this.#dependencies.report(error);
      }
    }
  }

  #checkBlockedCommands(nowNs: number): void {
    const mayResume = this.#dependencies.isClientPaused(nowNs) || this.#dependencies.clients.hasPausedClient;
    if (!mayResume && this.#blockedCommandsCheck.unblockIfStuck(nowNs)) {
      this.#dependencies.increment('UNBLOCKED_COMMANDS');
    }
  }
}

/**
 * Unblocks the command ring after a client died while writing a command. It runs at each timer tick.
 *
 * @source aeron-driver/DriverConductor (checkForBlockedToDriverCommands)
 */
class BlockedCommandsCheck {
  readonly #ring: ManyToOneRingBuffer;
  readonly #timeoutNs: number;
  #lastPosition: number;
  #lastProgressNs: number;

  /** @param timeoutNs the client liveness timeout. A running client never takes this long to write a command. */
  constructor(ring: ManyToOneRingBuffer, timeoutNs: number, nowNs: number) {
    this.#ring = ring;
    this.#timeoutNs = timeoutNs;
    this.#lastPosition = ring.consumerPosition;
    this.#lastProgressNs = nowNs;
  }

  /** Skips a command that stayed incomplete beyond the timeout, and returns whether a command was skipped. */
  unblockIfStuck(nowNs: number): boolean {
    const position = this.#ring.consumerPosition;
    if (position !== this.#lastPosition || this.#ring.producerPosition <= position) {
      this.#lastProgressNs = nowNs;
      this.#lastPosition = position;
      return false;
    }
    return this.#lastProgressNs + this.#timeoutNs - nowNs < 0 && this.#ring.unblock();
  }
}
