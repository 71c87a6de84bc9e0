// SPDX-License-Identifier: Apache-2.0
/**
 * The client's agent. Each duty cycle checks the timeouts and then receives at most one message from the driver. The
 * conductor decides when the client closes:
 *
 * ```text
 *   active ──────────── close() ──────────────────────────────────────► closed
 *      │                                                                  ▲
 *      └── driver gone, client timed out, messages lost ──► terminating ──┘ with the next duty cycle
 * ```
 *
 * The conductor is also the container of the dependencies that its helper classes share: `proxy`, `counters`,
 * `callbacks`, and so on.
 *
 * All of this runs in one thread. Resources are closed before their memory is unmapped, and the memory lingers in
 * between.
 *
 * @source aeron-client/ClientConductor
 */
import type { EventEmitter } from 'node:events';
import {
  type CncFile,
  type DriverVersions,
  hasDriverProcessExited,
  SYSTEM_COUNTER_TYPE_ID,
  SystemCounterId,
} from '@aeron/codecs/internal';
import { AeronError, type Agent, AgentTerminationError, CounterState, CountersReader, isAeronError } from '@aeron/core';
import {
  BroadcastReceiver,
  ConfigurationError,
  CopyBroadcastReceiver,
  formatDurationNs,
  joinMessages,
  type MessageHandler,
  NS_PER_MS,
  namedWaitQueue,
  WakeFile,
  type Watch,
  withFields,
} from '@aeron/core/internal';
import { Publication } from '../publication/publication.ts';
import { Subscription } from '../subscription/subscription.ts';
import { WaitSchedule } from '../waiting/wait-schedule.ts';
import { type AeronEvents, Callbacks } from './callbacks.ts';
import type { ClientConfig } from './client-options.ts';
import type { ConductorDependencies } from './conductor-dependencies.ts';
import { ConductorFacade } from './conductor-facade.ts';
import type { DriverConnection } from './connect.ts';
import { Counter } from './counter.ts';
import { DeliveryTracker } from './delivery-tracker.ts';
import { DriverCommands } from './driver-commands.ts';
import { DriverEventsHandler, driverEventsAdapter } from './driver-events-handler.ts';
import { DriverProxy } from './driver-proxy.ts';
import { Liveness } from './liveness.ts';
import { LogBuffersRegistry } from './log-buffers-registry.ts';
import { Registrations } from './registrations.ts';
import { ResourceMap } from './resource-map.ts';

/** How long a client that failed waits before unmapping its memory, so that other code can notice the close. */
const TERMINATION_LINGER_MS = 16;

export class ClientConductor implements Agent, ConductorDependencies {
  readonly roleName = 'aeron-client';
  readonly config: ClientConfig;
  readonly proxy: DriverProxy;
  readonly waitSchedule: WaitSchedule;
  /** The counters of the driver and of all its clients. */
  readonly counters: CountersReader;
  readonly driverVersions: DriverVersions;
  readonly callbacks: Callbacks;
  readonly commands: DriverCommands;
  readonly resources = new ResourceMap();
  readonly logs: LogBuffersRegistry;
  readonly registrations: Registrations;
  readonly deliveries: DeliveryTracker;
  /** Resolves when the client has closed and unmapped everything. */
  readonly closed: Promise<void>;
  readonly #eventsWatch: Watch;
  readonly #cnc: CncFile;
  readonly facade: ConductorFacade;
  readonly #driverEvents: CopyBroadcastReceiver;
  readonly #onDriverEvent: MessageHandler;
  readonly liveness: Liveness;
  readonly #wake: () => void;
  readonly #removeExitCallback: () => void;
  readonly #removeBeforeExitCallback: (() => void) | undefined;
  readonly #closedResolvers = Promise.withResolvers<void>();
  #isInDutyCycle = false;
  #shouldCloseAfterDutyCycle = false;

  constructor(
    config: ClientConfig,
    { cnc, toDriver }: DriverConnection,
    events: EventEmitter<AeronEvents>,
    wake: () => void,
  ) {
    this.config = config;
    const { platform } = config;
    const wakeFile = WakeFile.open(platform, config.aeronDirectory);
    this.waitSchedule = new WaitSchedule(platform, wakeFile);
    this.#eventsWatch = this.waitSchedule.watch(namedWaitQueue(wakeFile, 'events'), 'optional');
    this.proxy = new DriverProxy(toDriver, toDriver.nextCorrelationId(), wakeFile);
    this.counters = new CountersReader(cnc.countersMetadata, cnc.countersValues);
    this.driverVersions = readDriverVersions(this.counters);
    this.callbacks = new Callbacks(config, this.proxy.clientId, events);
    this.commands = new DriverCommands(this, wake);
    this.logs = new LogBuffersRegistry(config, this.proxy.clientId);
    this.#cnc = cnc;
    this.#wake = wake;
    const isDriverGone = () =>
      this.closeReason !== undefined || this.proxy.driverHeartbeatMs < 0 || hasDriverProcessExited(cnc, platform.host);
    this.deliveries = new DeliveryTracker(this, isDriverGone);
    this.facade = new ConductorFacade(this);
    this.registrations = new Registrations(this, this.facade);
    this.#driverEvents = new CopyBroadcastReceiver(new BroadcastReceiver(cnc.toClients));
    this.#onDriverEvent = driverEventsAdapter(new DriverEventsHandler(this, this.facade));
    this.liveness = new Liveness(config, this.proxy, this.counters, cnc);
    this.closed = this.#closedResolvers.promise;
    this.#addConfiguredHandlers();
    this.#removeExitCallback = config.platform.host.onExit((hasFailed) => {
      for (const publication of hasFailed ? this.resources.publications() : []) {
        publication.markLost();
      }
      this.#sendClientClose();
    });
    this.#removeBeforeExitCallback = config.platform.host.onBeforeExit?.(this.deliveries.onProcessExit);
  }

  get closeReason(): Error | undefined {
    return this.callbacks.guard.closeReason;
  }

  /** The time of the next scheduled duty cycle, which sends a heartbeat or times out a command. */
  get nextDeadlineNs(): number {
    const { nextKeepAliveNs, lastServiceNs } = this.liveness;
    const nextServiceNs = Math.max(nextKeepAliveNs, lastServiceNs + this.config.settings.idleSleepDurationNs);
    return Math.min(nextServiceNs, this.commands.nextDeadlineNs);
  }

  /** Whether an event from the driver is waiting to be read by the next duty cycle. */
  get hasDriverEvents(): boolean {
    return this.callbacks.guard.isActive && this.#driverEvents.receiver.hasNext;
  }

  doWork(): number {
    const { guard } = this.callbacks;
    if (guard.state !== 'active') {
      throw new AgentTerminationError(`Aeron client is ${guard.state}`, { isExpected: true });
    }
    return this.service();
  }

  /** Runs one duty cycle, unless one is already running. Returns the work count. */
  service(): number {
    if (this.#isInDutyCycle || !this.callbacks.guard.isActive) {
      return 0;
    }
    this.#isInDutyCycle = true;
    let workCount = 0;
    try {
      workCount += this.#checkTimeouts();
      if (this.#driverEvents.receive(this.#onDriverEvent) > 0) {
        workCount++;
        this.liveness.findHeartbeatCounter();
        this.waitSchedule.anyEventSource.notify();
      }
    } catch (error) {
      this.#onServiceError(error);
    } finally {
      this.#isInDutyCycle = false;
    }
    if (this.#shouldCloseAfterDutyCycle) {
      this.#close();
    }
    this.callbacks.flush();
    return workCount;
  }

  /** Called once by the agent's runner or invoker, possibly from inside a callback. */
  onClose(): void {
    if (this.#isInDutyCycle) {
      this.#shouldCloseAfterDutyCycle = true;
    } else {
      this.#close();
    }
  }

  /**
   * Closes the client because of an error. The client's resources close now, and the client itself closes in the next
   * duty cycle. The application is notified in this event loop iteration, before any application code can encounter a
   * closed resource.
   */
  terminate(reason: Error): void {
    if (!this.callbacks.guard.isActive) {
      return;
    }
    this.callbacks.guard.state = 'terminating';
    this.callbacks.guard.closeReason = reason;
    this.#closeResources(reason);
    this.callbacks.reportError(reason);
    this.callbacks.onClose();
    this.#wake();
  }

  #close(): void {
    const { guard } = this.callbacks;
    const wasTerminating = guard.state === 'terminating';
    guard.state = 'terminating';
    if (!wasTerminating) {
      this.#closeResources(new AeronError('CLOSED', 'Aeron client is closed'));
      this.callbacks.onClose();
    }
    const lingerMs = this.config.settings.closeLingerDurationNs / NS_PER_MS;
    const delayMs = lingerMs + (wasTerminating ? TERMINATION_LINGER_MS : 0);
    const finish = (): void => {
      if (delayMs > 0) {
        this.config.platform.scheduler.after(delayMs, () => this.#finishClose(), true);
      } else {
        this.#finishClose();
      }
    };
    const { ended } = this.deliveries;
    if (ended === undefined) {
      finish();
    } else {
      void ended.then(finish);
    }
  }

  #finishClose(): void {
    this.#removeExitCallback();
    this.#removeBeforeExitCallback?.();
    this.logs.unmapExpired(Number.POSITIVE_INFINITY);
    this.#sendClientClose();
    this.liveness.markClosed();
    this.callbacks.guard.state = 'closed';
    this.#cnc.close();
    this.#eventsWatch.close();
    this.waitSchedule.close();
    this.callbacks.diagnostics.onClose();
    this.callbacks.flush();
    this.#closedResolvers.resolve();
  }

  /** Makes the driver free this client's resources now. Its subscriptions then stop back-pressuring publishers. */
  #sendClientClose(): void {
    try {
      this.proxy.send('CLIENT_CLOSE', {});
    } catch (error) {
      this.callbacks.reportError(error); // The driver still frees the resources when the client's heartbeat times out.
    }
  }

  #checkTimeouts(): number {
    const nowNs = this.config.platform.clock.nanoTime();
    const hasPendingCommands = this.commands.pendingCount > 0;
    let workCount = this.commands.rejectExpired(nowNs);
    if (nowNs - this.liveness.lastServiceNs > this.config.settings.idleSleepDurationNs) {
      this.liveness.onService(nowNs, hasPendingCommands);
      workCount += this.liveness.keepAlive(nowNs, this.#driverEvents.receiver.position);
      workCount += this.logs.unmapExpired(nowNs);
    }
    return workCount;
  }

  #onServiceError(error: unknown): void {
    const isFatal = isAeronError(error) && (error.isFatal || error.code === 'TERMINATED');
    // If driver messages were lost, the client must close, because the state of its resources is unknown.
    if (isFatal || isAeronError(error, 'BROADCAST_LAPPED') || isAeronError(error, 'BROADCAST_CORRUPT')) {
      this.terminate(error as Error);
    } else {
      this.callbacks.reportError(error);
    }
  }

  #closeResources(reason: Error): void {
    const { resources, commands, logs, callbacks, counters } = this;
    const lingerNs = this.config.settings.resourceLingerDurationNs;
    const deadlineNs = this.config.platform.clock.nanoTime() + lingerNs;
    for (const resource of resources.all()) {
      if (resource instanceof Subscription) {
        if (commands.find(resource.registrationId) === undefined) {
          callbacks.diagnostics.onSubscription('remove', resource);
        }
        this.facade.closeSubscription(resource, lingerNs);
      } else if (resource instanceof Publication) {
        this.deliveries.onClose(resource);
        resource.closeLocally();
        callbacks.diagnostics.onPublication('remove', resource);
        logs.release(resource.originalRegistrationId, resource.logBuffers, deadlineNs);
      } else if (resource instanceof Counter) {
        resource.closeLocally();
        callbacks.diagnostics.onCounter('remove', resource);
        if (resource.isClientOwned) {
          callbacks.onCounter('unavailable', counters, resource.registrationId, resource.id);
        }
      }
    }
    resources.clear();
    commands.rejectAll(reason);
  }

  #addConfiguredHandlers(): void {
    const { availableCounterHandler, unavailableCounterHandler, closeHandler } = this.config.dependencies;
    const { callbacks, proxy } = this;
    if (availableCounterHandler !== undefined) {
      callbacks.availableCounterHandlers.add(proxy.nextCorrelationId(), availableCounterHandler);
    }
    if (unavailableCounterHandler !== undefined) {
      callbacks.unavailableCounterHandlers.add(proxy.nextCorrelationId(), unavailableCounterHandler);
    }
    if (closeHandler !== undefined) {
      callbacks.closeHandlers.add(proxy.nextCorrelationId(), closeHandler);
    }
  }
}

/** Throws ConfigurationError unless the keep-alive interval is shorter than the driver's client liveness timeout. */
export function checkKeepAlive(keepAliveIntervalNs: number, clientLivenessTimeoutNs: number): void {
  if (clientLivenessTimeoutNs <= keepAliveIntervalNs) {
    throw new ConfigurationError(
      joinMessages([
        `keepAliveIntervalNs must be less than the driver's client liveness timeout:`,
        withFields`keepAliveIntervalNs=${formatDurationNs(keepAliveIntervalNs)}`,
        withFields`clientLivenessTimeoutNs=${formatDurationNs(clientLivenessTimeoutNs)}`,
      ]),
    );
  }
}

/** Reads the driver's versions from its system counters. They are 0 if the driver does not publish them. */
function readDriverVersions(counters: CountersReader): DriverVersions {
  return {
    controlProtocol: readSystemCounter(counters, SystemCounterId.CONTROL_PROTOCOL_VERSION),
    aeron: readSystemCounter(counters, SystemCounterId.AERON_VERSION),
  };
}

/** Reads a system counter, or returns 0 if it is missing. An old driver may use the id for another counter. */
function readSystemCounter(counters: CountersReader, counterId: number): number {
  const exists =
    counterId <= counters.maxCounterId &&
    counters.getCounterState(counterId) === CounterState.ALLOCATED &&
    counters.getCounterTypeId(counterId) === SYSTEM_COUNTER_TYPE_ID &&
    counters.getRoundedRegistrationId(counterId) === counterId;
  return exists ? counters.getRoundedCounterValue(counterId) : 0;
}
