// SPDX-License-Identifier: Apache-2.0
/**
 * The sender agent. It sends all network publications and processes the control frames of their receivers. It shares only queues, mapped
 * memory and the state table with the conductor, so it can run in any thread. It never blocks. The work for one publication or endpoint in a
 * pass is bounded, so that others are served in time.
 *
 *     each pass    one command ─▶ every publication, starting with another one each time ─▶ control sockets, when due
 *                  ─▶ names of silent destinations, once a second
 *
 * @hot
 * @source aeron-driver/Sender
 */

import {
  type Agent,
  type AgentInbox,
  CachedClock,
  type Clock,
  type CycleTime,
  DutyCycleTracker,
  type Topic,
} from '@aeron/core/internal';
import type { SenderCommand } from '../agents/agent-commands.ts';
import { COMMAND_DRAIN_LIMIT } from '../agents/agent-commands.ts';
import { ConductorOutbox, ERROR_INTERVAL_NS } from '../agents/conductor-outbox.ts';
import type { SenderResources } from '../agents/network-resources.ts';
import { type DriverEvents, NO_DRIVER_EVENTS } from '../events/driver-events.ts';
import { ControlTransportPoller } from './control-transport-poller.ts';
import type { SendChannelEndpoint } from './send-channel-endpoint.ts';
import { SenderCommands } from './sender-commands.ts';
import { SenderCounters } from './sender-counters.ts';
import type { SenderPublication } from './sender-publication.ts';

export class Sender implements Agent {
  readonly roleName: string;
  readonly #realClock: Clock;
  readonly #clock = new CachedClock();
  readonly #inbox: AgentInbox<SenderCommand>;
  readonly #outbox: ConductorOutbox;
  readonly #counters: SenderCounters;
  readonly #dutyCycle: DutyCycleTracker;
  readonly #publications: readonly SenderPublication[];
  readonly #endpoints: readonly SendChannelEndpoint[];
  readonly #commands: SenderCommands;
  readonly #controlPoller: ControlTransportPoller;
  readonly #events: DriverEvents;
  readonly #onCommand: (command: SenderCommand) => void;
  readonly #pollIntervalNs: number;
  readonly #pollRatio: number;
  readonly #reResolutionIntervalNs: number;
  readonly #conductorTopic: Topic | undefined;
  readonly #security: SenderResources['security'];
  #hadShortSend = false;
  #startIndex = 0;
  #passesSincePoll = 0;
  #pollDeadlineNs = 0;
  #reResolutionDeadlineNs = 0;
  #lastErrorNs = Number.NEGATIVE_INFINITY;

  constructor(resources: SenderResources, roleName = 'sender') {
    const { config, clock, conductor, counterValues, events = NO_DRIVER_EVENTS } = resources;
    this.roleName = roleName;
    const counters = new SenderCounters(counterValues);
    const outbox = new ConductorOutbox(conductor, counters.conductorProxyFails, roleName);
    const commands = new SenderCommands(resources, { clock: this.#clock, counters, outbox, events });
    this.#realClock = clock;
    this.#inbox = resources.inbox;
    this.#outbox = outbox;
    this.#counters = counters;
    this.#dutyCycle = new DutyCycleTracker({
      maxCycleTime: counters.maxCycleTime,
      cycleTimeThresholdExceededCount: counters.cycleTimeThresholdExceeded,
      cycleTimeThresholdNs: config.senderCycleThresholdNs,
    });
    this.#commands = commands;
    this.#publications = commands.publications;
    this.#endpoints = commands.endpoints;
    this.#controlPoller = new ControlTransportPoller(counters, outbox, events);
    this.#events = events;
    this.#security = resources.security;
    this.#conductorTopic = resources.conductorTopic;
    this.#onCommand = (command) => commands.onCommand(command);
    this.#pollIntervalNs = config.statusMessageTimeoutNs / 2;
    this.#pollRatio = config.sendToStatusMessagePollRatio;
    this.#reResolutionIntervalNs = config.reResolutionCheckIntervalNs;
  }

  get isDormant(): boolean {
    for (let i = 0; i < this.#publications.length; i++) {
      if ((this.#publications[i] as SenderPublication).needsPolling) {
        return false;
      }
    }
    return !this.#hadShortSend && !this.#outbox.hasUnsent && !this.#commands.isAwaitingSockets;
  }

  hasPendingWork(): boolean {
    return !this.#inbox.isEmpty || this.#publications.length > 0 || this.#outbox.hasUnsent;
  }

  onResume(): void {
    this.#dutyCycle.update(this.#realClock.nanoTime());
  }

  onStart(): void {
    const nowNs = this.#realClock.nanoTime();
    this.#clock.updateNanoTime(nowNs);
    this.#dutyCycle.update(nowNs);
    this.#reResolutionDeadlineNs = nowNs + this.#reResolutionIntervalNs;
  }

  doWork(): number {
    const now = this.#clock.startCycle(this.#realClock, this.#dutyCycle);
    this.#events.refresh();
    this.#security?.onDutyCycle();
    let workCount = this.#outbox.flush();
    workCount += this.#inbox.drain(this.#onCommand, COMMAND_DRAIN_LIMIT);
    workCount += this.#commands.checkSockets();

    const shortSendsBefore = this.#counters.shortSendCount;
    const bytesSent = this.#send(now);
    const isPollDue =
      bytesSent === 0 ||
      ++this.#passesSincePoll >= this.#pollRatio ||
      this.#pollDeadlineNs < now.ns ||
      shortSendsBefore !== this.#counters.shortSendCount;
    if (isPollDue) {
      this.#passesSincePoll = 0;
      this.#pollDeadlineNs = now.ns + this.#pollIntervalNs;
      workCount += this.#poll(now);
    }
    if (this.#reResolutionIntervalNs > 0 && this.#reResolutionDeadlineNs < now.ns) {
      this.#reResolutionDeadlineNs = now.ns + this.#reResolutionIntervalNs;
      this.#checkReResolution(now.ns);
    }
    this.#hadShortSend = shortSendsBefore !== this.#counters.shortSendCount;
    if (workCount + bytesSent > 0) {
      this.#conductorTopic?.signal();
    }
    return workCount + bytesSent;
  }

  onClose(): void {
    this.#commands.close();
  }

  #send(now: CycleTime): number {
    const publications = this.#publications;
    const count = publications.length;
    const start = this.#startIndex < count ? this.#startIndex : 0;
    this.#startIndex = start + 1;
    let bytesSent = 0;
    for (let i = start; i < count; i++) {
      bytesSent += this.#sendOne(publications[i] as SenderPublication, now);
    }
    for (let i = 0; i < start; i++) {
      bytesSent += this.#sendOne(publications[i] as SenderPublication, now);
    }
    if (bytesSent > 0) {
      this.#counters.bytesSent.addRelease(bytesSent);
    }
    return bytesSent;
  }

  /** Catches errors, so that a failing stream does not affect others. */
  #sendOne(publication: SenderPublication, now: CycleTime): number {
    try {
      return publication.send(now);
    } catch (error) {
      this.#onError(error, now.ns);
      return 0;
    }
  }

  #poll(now: CycleTime): number {
    let bytesReceived = 0;
    for (let i = 0; i < this.#endpoints.length; i++) {
      const endpoint = this.#endpoints[i] as SendChannelEndpoint;
      if (endpoint.isOpen) {
        bytesReceived += this.#pollEndpoint(endpoint, now);
      }
    }
    return bytesReceived;
  }

  #pollEndpoint(endpoint: SendChannelEndpoint, now: CycleTime): number {
    try {
      return this.#controlPoller.poll(endpoint, now);
    } catch (error) {
      this.#onError(error, now.ns);
      return 0;
    }
  }

  /** @cold */
  #onError(error: unknown, nowNs: number): void {
    if (nowNs - this.#lastErrorNs >= ERROR_INTERVAL_NS) {
      this.#lastErrorNs = nowNs;
      this.#outbox.onError(error, true);
    }
  }

  #checkReResolution(nowNs: number): void {
    for (let i = 0; i < this.#endpoints.length; i++) {
      (this.#endpoints[i] as SendChannelEndpoint).checkReResolution(nowNs);
    }
  }
}
