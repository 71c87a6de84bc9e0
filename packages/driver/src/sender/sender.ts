// SPDX-License-Identifier: Apache-2.0
/**
 * The sender agent. It sends all network publications and processes the control frames of their receivers. It shares
 * only queues, mapped memory and the state table with the conductor, so it can run in any thread. It never blocks. The
 * work for one publication or endpoint in a pass is bounded, so that others are served in time.
 *
 *     stages    a command, sockets that open, names of inactive destinations ─▶ publications ─▶ control sockets
 *
 * @hot
 * @source aeron-driver/Sender
 */

import { type Agent, CachedClock, type CycleTime, DutyCycleTracker, type Job, Schedule } from '@aeron/core/internal';
import type { SenderCommand } from '../shared/agent-commands.ts';
import { COMMAND_DRAIN_LIMIT } from '../shared/agent-commands.ts';
import { ConductorOutbox, ERROR_INTERVAL_NS } from '../shared/driver-queues.ts';
import type { SenderResources } from '../shared/network-resources.ts';
import { type StreamWakes, streamWakes } from '../shared/stream-wakes.ts';
import { type DriverEvents, NO_DRIVER_EVENTS } from '../status/driver-events.ts';
import { ControlTransportPoller } from './control-transport-poller.ts';
import type { SendChannelEndpoint } from './send-channel-endpoint.ts';
import { SenderCommands } from './sender-commands.ts';
import { SenderCounters } from './sender-counters.ts';
import { SenderStage } from './sender-shared.ts';

export class Sender implements Agent {
  readonly roleName: string;
  readonly schedule: Schedule;
  readonly #resources: SenderResources;
  readonly #clock = new CachedClock();
  readonly #job: Job;
  readonly #outbox: ConductorOutbox;
  readonly #counters: SenderCounters;
  readonly #commands: SenderCommands;
  readonly #controlPoller: ControlTransportPoller;
  readonly #events: DriverEvents;
  readonly #wakes: StreamWakes;
  readonly #onCommand: (command: SenderCommand) => void;
  /** Whether this pass reads the control sockets. Undefined until the first control socket's job decides it. */
  #shouldPollControl: boolean | undefined = undefined;
  #shortSendsAtPassStart = 0;
  #passesSincePoll = 0;
  #pollDeadlineNs = 0;
  #reResolutionDeadlineNs = Number.POSITIVE_INFINITY;
  #lastErrorNs = Number.NEGATIVE_INFINITY;

  constructor(resources: SenderResources, roleName = 'sender') {
    const { config, conductor, counterValues, events = NO_DRIVER_EVENTS } = resources;
    const counters = new SenderCounters(counterValues);
    const tracker = new DutyCycleTracker({
      maxCycleTime: counters.maxCycleTime,
      cycleTimeThresholdExceededCount: counters.cycleTimeThresholdExceeded,
      cycleTimeThresholdNs: config.senderCycleThresholdNs,
    });
    const schedule = new Schedule(resources, { time: this.#clock, tracker, onError: (error) => this.#onError(error) });
    const job = schedule.add({ doWork: (now) => this.#serveCommands(now) }, { stage: SenderStage.COMMANDS });
    const outbox = new ConductorOutbox(conductor, counters.conductorProxyFails, roleName, job);
    const shared = { clock: this.#clock, schedule, counters, outbox, events };
    const commands = new SenderCommands(resources, shared, (endpoint) => this.#pollControlSocket(endpoint));
    resources.inbox.registerJob(job);
    this.roleName = roleName;
    this.schedule = schedule;
    this.#resources = resources;
    this.#job = job;
    this.#outbox = outbox;
    this.#counters = counters;
    this.#commands = commands;
    this.#controlPoller = new ControlTransportPoller(counters, outbox, events);
    this.#events = events;
    this.#wakes = streamWakes({ memory: resources.stateMemory }, 'sender');
    this.#onCommand = (command) => commands.onCommand(command);
  }

  onStart(): void {
    const { clock, config } = this.#resources;
    this.#clock.updateNanoTime(clock.nanoTime());
    if (config.reResolutionCheckIntervalNs > 0) {
      this.#reResolutionDeadlineNs = this.#clock.now.ns + config.reResolutionCheckIntervalNs;
    }
  }

  doWork(): number {
    const counters = this.#counters;
    this.#events.refresh();
    this.#resources.security?.onDutyCycle();
    this.#shouldPollControl = undefined;
    this.#shortSendsAtPassStart = counters.shortSendCount;
    counters.bytesSentInPass = 0;
    const workCount = this.schedule.doWork();
    if (counters.bytesSentInPass > 0) {
      counters.bytesSent.addRelease(counters.bytesSentInPass);
    }
    return workCount;
  }

  onClose(): void {
    this.#commands.close();
  }

  #serveCommands(now: CycleTime): number {
    const { inbox, config, security } = this.#resources;
    const job = this.#job;
    this.#wakes.take();
    const workCount =
      this.#outbox.flush() + inbox.drain(this.#onCommand, COMMAND_DRAIN_LIMIT) + this.#commands.checkSockets();
    if (this.#reResolutionDeadlineNs < now.ns) {
      this.#reResolutionDeadlineNs = now.ns + config.reResolutionCheckIntervalNs;
      this.#checkReResolution();
    }
    if (this.#commands.isAwaitingSockets) {
      job.poll();
    }
    if (this.#reResolutionDeadlineNs + 1 < job.deadlineNs) {
      job.wakeAt(this.#reResolutionDeadlineNs + 1, 2 * config.timerSlackNs);
    }
    const maxSleepNs = security?.maxSleepNs(this.schedule, config.timerSlackNs);
    if (maxSleepNs !== undefined && now.ns + maxSleepNs < job.deadlineNs) {
      job.wakeAt(now.ns + maxSleepNs, config.timerSlackNs);
    }
    return workCount;
  }

  /**
   * Reads the control socket of an endpoint. To save system calls, a thread that busy-polls skips this read in some
   * passes while it has data to send.
   */
  #pollControlSocket(endpoint: SendChannelEndpoint): number {
    const { now } = this.schedule;
    this.#shouldPollControl ??= this.schedule.watches?.isWoken === true || this.#isControlPollDue(now);
    return this.#shouldPollControl && endpoint.isOpen ? this.#controlPoller.poll(endpoint, now) : 0;
  }

  #isControlPollDue(now: CycleTime): boolean {
    const { config } = this.#resources;
    const isDue =
      this.#counters.bytesSentInPass === 0 ||
      ++this.#passesSincePoll >= config.sendToStatusMessagePollRatio ||
      this.#pollDeadlineNs < now.ns ||
      this.#shortSendsAtPassStart !== this.#counters.shortSendCount;
    if (isDue) {
      this.#passesSincePoll = 0;
      this.#pollDeadlineNs = now.ns + config.statusMessageTimeoutNs / 2;
    }
    return isDue;
  }

  /** Reports the error of a stream or a socket, at a limited rate. The other streams and sockets keep running. @cold */
  #onError(error: unknown): void {
    const nowNs = this.schedule.now.ns;
    if (nowNs - this.#lastErrorNs >= ERROR_INTERVAL_NS) {
      this.#lastErrorNs = nowNs;
      this.#outbox.onError(error, true);
    }
  }

  /** @cold */
  #checkReResolution(): void {
    for (const endpoint of this.#commands.endpoints) {
      endpoint.checkReResolution(this.schedule.now.ns);
    }
  }
}
