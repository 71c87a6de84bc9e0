// SPDX-License-Identifier: Apache-2.0
/**
 * The conductor's basic dependencies: the driver's resources, the other agents, and the timer. They include no lists of
 * clients, streams or endpoints. The objects in those lists receive only these dependencies, so that an object never
 * depends on the list that contains it. Conductor only.
 */

import type { SystemCounterName } from '@aeron/codecs/internal';
import {
  AgentOutbox,
  CachedClock,
  type CountersManager,
  type ErrorHandler,
  isAeronError,
  type Job,
  type JobWork,
  namedWaitQueue,
  Schedule,
  toError,
} from '@aeron/core/internal';
import type { DriverConfig } from '../config/driver-config.ts';
import { timerSlackNs } from '../config/thread-settings.ts';
import { NativeResourceProxy } from '../resources/native-resource-proxy.ts';
import { ExposureGuard } from '../security/exposure.ts';
import { RevokedClients } from '../security/revoked-clients.ts';
import type { ReceiverCommand, SenderCommand } from '../shared/agent-commands.ts';
import type { DriverQueues } from '../shared/driver-queues.ts';
import type { DriverResources } from '../shared/driver-resources.ts';
import { StateSlots } from '../shared/state-table.ts';
import { type StreamWakes, streamWakes } from '../shared/stream-wakes.ts';
import type { DriverEvents } from '../status/driver-events.ts';
import { ClientProxy } from './client-proxy.ts';
import { LogMemoryManager } from './log-memory.ts';
import { PeerBudgets } from './peer-budgets.ts';

const MIN_TICK_INTERVAL_NS = 1_000_000;

/** The stages of the conductor's schedule. */
export const ConductorStage = { COMMANDS: 0, STREAMS: 1 } as const;

export class BaseDependencies {
  readonly resources: DriverResources;
  readonly config: DriverConfig;
  readonly counters: CountersManager;
  readonly events: DriverEvents;
  readonly onError: ErrorHandler;
  /** Updated once per duty cycle. */
  readonly clock = new CachedClock();

  readonly schedule: Schedule;
  /** The job that handles the timer tick, client commands and the events of the other agents. */
  readonly job: Job;
  readonly streamWakes: StreamWakes;
  readonly timerSlackNs: number;
  readonly clientProxy: ClientProxy;
  readonly sender: AgentOutbox<SenderCommand>;
  readonly receiver: AgentOutbox<ReceiverCommand>;
  readonly nativeProxy: NativeResourceProxy;

  readonly stateSlots: StateSlots;
  readonly logMemoryManager: LogMemoryManager;
  readonly budgets: PeerBudgets;
  readonly exposureGuard: ExposureGuard;
  readonly revokedClients: RevokedClients;
  /** Number of publications and images. */
  streamCount = 0;
  /** The number of clients that send no wake-up signals, such as Java and C clients. */
  nonSignallingClientCount = 0;
  /** When the next timer tick is due. */
  nextTickNs = 0;
  /** Whether `tickWithin` has scheduled the next tick earlier than usual. */
  isTickBroughtForward = false;
  /** When a timer tick last saw that a client in the driver's process had exceeded its liveness timeout. */
  clientPausedAtNs = Number.NEGATIVE_INFINITY;

  constructor(resources: DriverResources, queues: DriverQueues, work: JobWork) {
    const { config, stateMemory, onError } = resources;
    this.resources = resources;
    this.config = config;
    this.counters = resources.counters;
    this.events = resources.events;
    this.onError = onError;
    this.clientProxy = new ClientProxy(
      resources.toClients,
      resources.events,
      namedWaitQueue(resources.wakeFile, 'events'),
    );
    const tracker = resources.conductorDutyCycle;
    this.schedule = new Schedule(resources.platform, {
      time: this.clock,
      tracker,
      onError: (error) => this.report(error),
    });
    this.job = this.schedule.add(work, { stage: ConductorStage.COMMANDS });
    this.streamWakes = streamWakes({ memory: stateMemory }, 'conductor');
    this.timerSlackNs = timerSlackNs(config);
    this.sender = new AgentOutbox(queues.proxy('to-sender'), () => this.increment('SENDER_PROXY_FAILS'));
    this.receiver = new AgentOutbox(queues.proxy('to-receiver'), () => this.increment('RECEIVER_PROXY_FAILS'));
    this.sender.registerRetryJob(this.job);
    this.receiver.registerRetryJob(this.job);
    this.budgets = new PeerBudgets(resources, this.clock);
    this.logMemoryManager = new LogMemoryManager(this.budgets.pageLength, () => this.job.wake());
    this.nativeProxy = new NativeResourceProxy(resources, queues);
    this.exposureGuard = new ExposureGuard(config, resources.logger);
    this.revokedClients = new RevokedClients(resources.security);
    this.stateSlots = new StateSlots(stateMemory);
  }

  /** Whether another agent's command queue is full. If so, the conductor reads no client commands. */
  get isApplyingBackPressure(): boolean {
    return (
      this.nativeProxy.isApplyingBackPressure ||
      this.sender.isApplyingBackPressure ||
      this.receiver.isApplyingBackPressure
    );
  }

  /**
   * Whether a client in the driver's process recently exceeded its liveness timeout. Such a client is only paused and
   * may still finish a write, so the conductor must not unblock any log or the command ring buffer.
   */
  isClientPaused(nowNs: number): boolean {
    return nowNs - this.clientPausedAtNs < this.config.clientLivenessTimeoutNs;
  }

  /** Schedules the next timer tick within `durationNs`. Use it for timeouts shorter than the timer interval. */
  tickWithin(durationNs: number): void {
    this.isTickBroughtForward ||= durationNs < this.config.timerIntervalNs;
    this.nextTickNs = Math.min(this.nextTickNs, this.clock.nanoTime() + Math.max(durationNs, MIN_TICK_INTERVAL_NS));
  }

  /** Passes an error to the error handler. Rethrows a TERMINATED error, which stops the agent. */
  report(error: unknown): void {
    if (isAeronError(error, 'TERMINATED')) {
      throw error;
    }
    this.onError(toError(error));
  }

  /** Returns an id that is unique across the driver and its clients. */
  nextId(): number {
    return this.resources.toDriver.nextCorrelationId();
  }

  randomInt32(): number {
    return this.resources.platform.host.randomInt32();
  }

  increment(name: SystemCounterName): void {
    this.resources.systemCounters.get(name).incrementRelease();
  }
}
