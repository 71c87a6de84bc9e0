// SPDX-License-Identifier: Apache-2.0
/**
 * The receiver agent. It shares only queues, mapped memory and the image states with the conductor, so it can run in any thread.
 *
 *     stages    a command, sockets that open, timers of endpoints ─▶ sockets ─▶ images: their subscribers and control frames
 */

import { Ledger } from '@aeron/codecs/internal';
import {
  type Agent,
  CachedClock,
  type CycleTime,
  type Duty,
  DutyCycleTracker,
  NS_PER_MS,
  Schedule,
} from '@aeron/core/internal';
import type { ReceiverCommand } from '../agents/agent-commands.ts';
import { COMMAND_DRAIN_LIMIT } from '../agents/agent-commands.ts';
import { ConductorOutbox, ERROR_INTERVAL_NS } from '../agents/conductor-outbox.ts';
import type { ReceiverResources } from '../agents/network-resources.ts';
import { NO_DRIVER_EVENTS } from '../events/driver-events.ts';
import { WildcardPortManager } from '../media/wildcard-port-manager.ts';
import { TICK_MS } from '../security/limits.ts';
import { ReceiveChannelEndpoints } from './receive-channel-endpoints.ts';
import { executeReceiverCommand, receiverCommandHandlers } from './receiver-commands.ts';
import { receiverCounters } from './receiver-counters.ts';
import { type ReceiverDependencies, ReceiverStage } from './receiver-dependencies.ts';
import { ReceiverImages } from './receiver-images.ts';

/** How often a sleeping thread looks at the timers of endpoints. They last a second or more. */
const ENDPOINT_TIMERS_INTERVAL_NS = 100_000_000;

/** @source aeron-driver/Receiver */
export class Receiver implements Agent {
  readonly roleName: string;
  readonly schedule: Schedule;
  readonly #resources: ReceiverResources;
  readonly #dependencies: ReceiverDependencies;
  readonly #time = new CachedClock();
  readonly #duty: Duty;
  readonly #endpoints: ReceiveChannelEndpoints;
  readonly #images: ReceiverImages;
  readonly #handlers: ReturnType<typeof receiverCommandHandlers>;
  #reResolutionDeadlineNs = 0;
  #lastErrorNs = Number.NEGATIVE_INFINITY;

  constructor(resources: ReceiverResources, roleName = 'receiver') {
    const { clock, datagrams, config, events = NO_DRIVER_EVENTS } = resources;
    const counters = receiverCounters(resources.counterValues);
    this.roleName = roleName;
    this.#resources = resources;
    const tracker = new DutyCycleTracker({
      maxCycleTime: counters.maxCycleTime,
      cycleTimeThresholdExceededCount: counters.cycleTimeThresholdExceeded,
      cycleTimeThresholdNs: config.receiverCycleThresholdNs,
    });
    this.schedule = new Schedule(resources, { time: this.#time, tracker, onError: (error) => this.#onError(error) });
    this.#duty = this.schedule.add({ doWork: (now) => this.#serveCommands(now) }, { stage: ReceiverStage.COMMANDS });
    resources.inbox.wakes(this.#duty);
    this.#dependencies = {
      schedule: this.schedule,
      time: this.#time,
      clock,
      datagrams,
      security: resources.security,
      config,
      counters,
      newStreams: new Ledger('NEW_STREAMS', counters.newStreamsIgnored),
      events,
      ports: new WildcardPortManager(config.wildcardPortRange, false),
      outbox: new ConductorOutbox(resources.conductor, counters.conductorProxyFails, roleName, this.#duty),
    };
    this.#images = new ReceiverImages(resources, this.#dependencies);
    this.#endpoints = new ReceiveChannelEndpoints(this.#dependencies, this.#images, resources.endpointLoss);
    this.#handlers = receiverCommandHandlers(this.#endpoints, this.#images);
  }

  onStart(): void {
    const nowNs = this.#resources.clock.nanoTime();
    this.#time.updateNanoTime(nowNs);
    this.#reResolutionDeadlineNs = nowNs + this.#dependencies.config.reResolutionCheckIntervalNs;
  }

  doWork(): number {
    this.#dependencies.events.refresh();
    this.#dependencies.security?.onDutyCycle();
    return this.schedule.doWork();
  }

  onClose(): void {
    this.#images.close();
    this.#endpoints.closeAll();
  }

  #serveCommands(now: CycleTime): number {
    const { outbox, config, security } = this.#dependencies;
    const endpoints = this.#endpoints;
    this.#images.wakes.take();
    const workCount =
      outbox.flush() + this.#resources.inbox.drain(this.#onCommand, COMMAND_DRAIN_LIMIT) + endpoints.onTimers(now);
    this.#checkReResolutions(now);
    if (endpoints.isAwaitingSockets) {
      this.#duty.poll();
    }
    const sleepingNs = security === undefined ? ENDPOINT_TIMERS_INTERVAL_NS : TICK_MS * NS_PER_MS;
    const dueNs = now.ns + (this.schedule.watches?.isWoken ? sleepingNs : NS_PER_MS);
    if (dueNs < this.#duty.deadlineNs && (security !== undefined || !endpoints.isEmpty)) {
      this.#duty.wakeAt(dueNs, config.timerSlackNs);
    }
    return workCount;
  }

  /** A failing socket or image does not affect others. */
  #onError(error: unknown): void {
    const nowNs = this.#time.nanoTime();
    if (nowNs - this.#lastErrorNs >= ERROR_INTERVAL_NS) {
      this.#lastErrorNs = nowNs;
      this.#dependencies.outbox.onError(error, true);
    }
  }

  #checkReResolutions(now: CycleTime): void {
    const intervalNs = this.#dependencies.config.reResolutionCheckIntervalNs;
    if (intervalNs > 0 && this.#reResolutionDeadlineNs - now.ns < 0) {
      this.#reResolutionDeadlineNs = now.ns + intervalNs;
      this.#endpoints.checkReResolutions(now.ns);
    }
  }

  readonly #onCommand = (command: ReceiverCommand): void => {
    try {
      executeReceiverCommand(this.#handlers, command);
    } catch (error) {
      this.#dependencies.outbox.onError(error);
    }
  };
}
