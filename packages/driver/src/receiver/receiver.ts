// SPDX-License-Identifier: Apache-2.0
/**
 * The receiver agent. In each pass it executes one command of the conductor, polls the sockets of all receive channel endpoints, and sends the
 * control frames of all images. It shares only queues, mapped memory and the image states with the conductor, so it can run in any thread.
 */

import { Ledger } from '@aeron/codecs/internal';
import { type Agent, CachedClock, type CycleTime, DutyCycleTracker } from '@aeron/core/internal';
import type { ReceiverCommand } from '../agents/agent-commands.ts';
import { COMMAND_DRAIN_LIMIT } from '../agents/agent-commands.ts';
import { ConductorOutbox } from '../agents/conductor-outbox.ts';
import type { ReceiverResources } from '../agents/network-resources.ts';
import { NO_DRIVER_EVENTS } from '../events/driver-events.ts';
import { WildcardPortManager } from '../media/wildcard-port-manager.ts';
import { ReceiveChannelEndpoints } from './receive-channel-endpoints.ts';
import { executeReceiverCommand, receiverCommandHandlers } from './receiver-commands.ts';
import { receiverCounters } from './receiver-counters.ts';
import type { ReceiverDependencies } from './receiver-dependencies.ts';
import { ReceiverImages } from './receiver-images.ts';

/** @source aeron-driver/Receiver */
export class Receiver implements Agent {
  readonly roleName: string;
  readonly #resources: ReceiverResources;
  readonly #dependencies: ReceiverDependencies;
  readonly #time = new CachedClock();
  readonly #dutyCycle: DutyCycleTracker;
  readonly #endpoints: ReceiveChannelEndpoints;
  readonly #images: ReceiverImages;
  readonly #handlers: ReturnType<typeof receiverCommandHandlers>;
  #reResolutionDeadlineNs = 0;

  constructor(resources: ReceiverResources, roleName = 'receiver') {
    const { clock, datagrams, config, events = NO_DRIVER_EVENTS } = resources;
    const counters = receiverCounters(resources.counterValues);
    this.roleName = roleName;
    this.#resources = resources;
    this.#dependencies = {
      time: this.#time,
      clock,
      datagrams,
      security: resources.security,
      config,
      counters,
      newStreams: new Ledger('NEW_STREAMS', counters.newStreamsIgnored),
      events,
      ports: new WildcardPortManager(config.wildcardPortRange, false),
      outbox: new ConductorOutbox(resources.conductor, counters.conductorProxyFails, roleName),
    };
    this.#images = new ReceiverImages(resources, this.#dependencies);
    this.#endpoints = new ReceiveChannelEndpoints(this.#dependencies, this.#images, resources.endpointLoss);
    this.#handlers = receiverCommandHandlers(this.#endpoints, this.#images);
    this.#dutyCycle = new DutyCycleTracker({
      maxCycleTime: counters.maxCycleTime,
      cycleTimeThresholdExceededCount: counters.cycleTimeThresholdExceeded,
      cycleTimeThresholdNs: config.receiverCycleThresholdNs,
    });
  }

  get isDormant(): boolean {
    return !this.#dependencies.outbox.hasUnsent && !this.#endpoints.isAwaitingSockets;
  }

  hasPendingWork(): boolean {
    return !this.#resources.inbox.isEmpty || this.#images.count > 0 || this.#dependencies.outbox.hasUnsent;
  }

  onResume(): void {
    this.#dutyCycle.update(this.#resources.clock.nanoTime());
  }

  onStart(): void {
    const nowNs = this.#resources.clock.nanoTime();
    this.#time.updateNanoTime(nowNs);
    this.#dutyCycle.update(nowNs);
    this.#reResolutionDeadlineNs = nowNs + this.#dependencies.config.reResolutionCheckIntervalNs;
  }

  doWork(): number {
    const now = this.#time.startCycle(this.#resources.clock, this.#dutyCycle);
    this.#dependencies.events.refresh();
    this.#dependencies.security?.onDutyCycle();
    let workCount = this.#dependencies.outbox.flush();
    workCount += this.#resources.inbox.drain(this.#onCommand, COMMAND_DRAIN_LIMIT);
    workCount += this.#poll();
    workCount += this.#images.work(now);
    workCount += this.#endpoints.onTimers(now);
    this.#checkReResolutions(now);
    if (workCount > 0) {
      this.#resources.conductorTopic?.signal();
    }
    return workCount;
  }

  onClose(): void {
    this.#images.close();
    this.#endpoints.closeAll();
  }

  #poll(): number {
    const bytesReceived = this.#endpoints.poll();
    if (bytesReceived > 0) {
      this.#dependencies.counters.bytesReceived.addRelease(bytesReceived);
    }
    return bytesReceived;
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
