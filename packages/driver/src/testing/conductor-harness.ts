// SPDX-License-Identifier: Apache-2.0
/**
 * A conductor and its native-resource agent in a simulated world, driven manually. The test writes commands to the ring
 * buffer and reads events from the broadcast buffer, like a client. The test also acts as sender and receiver. For
 * tests.
 */

import {
  CommandId,
  type CommandName,
  commandById,
  type DissectedFields,
  eventById,
  type Flyweight,
  LogBuffers,
  PublicationLog,
} from '@aeron/codecs/internal';
import { appendMessage, locateTail } from '@aeron/codecs/testing/append';
import {
  AtomicBuffer,
  BROADCAST_TRAILER_LENGTH,
  BroadcastReceiver,
  BroadcastTransmitter,
  CopyBroadcastReceiver,
  CountersManager,
  DutyCycleTracker,
  ManyToOneRingBuffer,
  NS_PER_MS,
  RING_BUFFER_TRAILER_LENGTH,
  ThreadLocalQueues,
} from '@aeron/core/internal';
import { type SimulatedHost, type SimulatedPlatform, SimulatedWorld, testLogger } from '@aeron/core/internal-testing';
import { DriverConductor } from '../conductor/driver-conductor.ts';
import { type DriverConfig, type DriverOptions, resolveDriverConfig } from '../config/driver-config.ts';
import { allocateResolverCounters } from '../naming/resolver-counters.ts';
import { createNativeResourceAgent } from '../resources/create-native-resource-agent.ts';
import type { NativeResourceAgent } from '../resources/native-resource-agent.ts';
import type { QueueContents } from '../shared/driver-queues.ts';
import type { DriverResources } from '../shared/driver-resources.ts';
import type { TerminationValidator } from '../shared/driver-suppliers.ts';
import { createStateMemory } from '../shared/state-table.ts';
import { findDriverEvents } from '../status/driver-events.ts';
import { createLossReportFile, LossReport } from '../status/loss-report.ts';
import { SystemCounters } from '../status/system-counters.ts';
import { ManualAgents } from './manual-agents.ts';

const RING_RECORDS_LENGTH = 64 * 1024;
const BROADCAST_RECORDS_LENGTH = 1024 * 1024;
const COUNTER_RECORD_LENGTH = 128;
const COUNTER_METADATA_RECORD_LENGTH = 512;
const HOST = 'driver';
const DIRECTORY = '/dev/shm/aeron-test';
const SCRATCH_LENGTH = 8 * 1024;
/** After this many passes, all work that does not wait for the clock is complete. `settle` then advances time. */
const PASSES_BEFORE_CLOCK_ADVANCE = 100;
const PAYLOAD_LENGTH = 1024 - 32;

/** A driver event, as a client receives it. */
export interface ReceivedEvent {
  readonly name: string;
  readonly fields: DissectedFields;
}

export interface ConductorHarnessOptions {
  readonly seed?: number;
  readonly options?: DriverOptions;
  readonly validateTermination?: TerminationValidator;
  /** Maximum number of counters, including system counters. */
  readonly counterCount?: number;
}

export class ConductorHarness {
  readonly world: SimulatedWorld;
  readonly host: SimulatedHost;
  readonly platform: SimulatedPlatform;
  readonly config: DriverConfig;
  readonly ring: ManyToOneRingBuffer;
  readonly counters: CountersManager;
  readonly systemCounters: SystemCounters;
  readonly conductor: DriverConductor;
  readonly nativeResourceAgent: NativeResourceAgent;
  /** Test doubles for the sender and the receiver. */
  readonly agents: ManualAgents;
  /** Errors that the conductor has reported. */
  readonly errors: Error[] = [];
  terminationRequests = 0;
  readonly #receiver: CopyBroadcastReceiver;
  readonly #scratch = AtomicBuffer.allocate(SCRATCH_LENGTH);

  constructor({ seed = 1, options = {}, validateTermination, counterCount = 512 }: ConductorHarnessOptions = {}) {
    this.world = new SimulatedWorld(seed);
    this.host = this.world.host(HOST);
    this.platform = this.world.platform(HOST);
    this.config = resolveDriverConfig(
      { options: { aeronDirectoryName: DIRECTORY, ipcTermBufferLength: '64k', ...options } },
      this.platform,
    );
    this.ring = new ManyToOneRingBuffer(AtomicBuffer.allocate(RING_RECORDS_LENGTH + RING_BUFFER_TRAILER_LENGTH));
    const toClients = AtomicBuffer.allocate(BROADCAST_RECORDS_LENGTH + BROADCAST_TRAILER_LENGTH);
    this.#receiver = new CopyBroadcastReceiver(new BroadcastReceiver(toClients));
    this.counters = new CountersManager(
      AtomicBuffer.allocate(counterCount * COUNTER_METADATA_RECORD_LENGTH),
      AtomicBuffer.allocate(counterCount * COUNTER_RECORD_LENGTH),
      { epochClock: this.platform.clock, freeToReuseTimeoutMs: 1000 },
    );
    this.systemCounters = new SystemCounters(this.counters, this.config);
    this.platform.files.createDirectories(DIRECTORY);
    const resources: DriverResources = {
      logger: testLogger(),
      config: this.config,
      platform: this.platform,
      suppliers: {},
      limitCounters: () => ({ increment: () => undefined }),
      toDriver: this.ring,
      toClients: new BroadcastTransmitter(toClients),
      counters: this.counters,
      systemCounters: this.systemCounters,
      resolverCounterIds: allocateResolverCounters(this.counters, this.config),
      stateMemory: createStateMemory(counterCount), // enough slots, because each stream needs at least one counter
      lossReport: new LossReport(createLossReportFile(this.platform.mapper, this.config)),
      socketBufferLimits: { defaultReceive: 212_992, maxReceive: 425_984, defaultSend: 212_992, maxSend: 425_984 },
      events: findDriverEvents(this.platform),
      onError: (error) => {
        this.errors.push(error);
      },
      conductorDutyCycle: new DutyCycleTracker(),
      validateTermination: validateTermination ?? (() => false),
      onTerminationRequested: () => {
        this.terminationRequests++;
      },
    };
    const queues = new ThreadLocalQueues<QueueContents>();
    this.agents = new ManualAgents(queues, resources.stateMemory);
    this.nativeResourceAgent = createNativeResourceAgent(resources, queues);
    this.conductor = new DriverConductor(resources, queues);
    this.nativeResourceAgent.onStart();
    this.conductor.onStart();
  }

  get directory(): string {
    return DIRECTORY;
  }

  /** Returns a new correlation id, like a client. */
  nextId(): number {
    return this.ring.nextCorrelationId();
  }

  /** Writes a command with these fields to the ring buffer. @returns its correlation id. */
  send(name: CommandName, fields: Readonly<Record<string, unknown>>): number {
    const { correlationId, length } = this.#encode(name, fields);
    this.sendBytes(CommandId[name], length, this.#scratch);
    return correlationId;
  }

  /** Like `send`, but only the first `length` bytes. */
  sendTruncated(name: CommandName, fields: Readonly<Record<string, unknown>>, length: number): void {
    this.#encode(name, fields);
    this.sendBytes(CommandId[name], length, this.#scratch);
  }

  /** Like `send`, but `mutate` can change the bytes first. `mutate` returns the number of bytes to send. */
  sendMutated(
    name: CommandName,
    fields: Readonly<Record<string, unknown>>,
    mutate: (bytes: Uint8Array) => number,
  ): void {
    const { length } = this.#encode(name, fields);
    this.sendBytes(CommandId[name], mutate(this.#scratch.subarray(0, length)), this.#scratch);
  }

  /** Writes a message that consists of these int64 values to the ring buffer. */
  sendRaw(typeId: number, longs: readonly number[]): void {
    longs.forEach((value, index) => {
      this.#scratch.putInt64(index * 8, value);
    });
    this.sendBytes(typeId, longs.length * 8, this.#scratch);
  }

  sendBytes(typeId: number, length: number, bytes: AtomicBuffer): void {
    if (!this.ring.write(typeId, bytes, 0, length)) {
      throw new Error(`ring is full: typeId=${typeId} length=${length}`);
    }
  }

  /** Runs one duty cycle of each agent, without advancing the clock. */
  pass(): number {
    return this.agents.work() + this.nativeResourceAgent.doWork() + this.conductor.doWork();
  }

  /** Runs passes until there is nothing left to do. Time advances only for slow operations, such as name resolution. */
  settle(limit = 1000): void {
    for (let i = 0; i < limit; i++) {
      if (this.pass() === 0 && this.ring.size === 0 && !this.conductor.isBusy) {
        return;
      }
      if (i > PASSES_BEFORE_CLOCK_ADVANCE) {
        this.world.step(NS_PER_MS);
      }
    }
    throw new Error(`conductor is still busy: passes=${limit}`);
  }

  /** Advances the clock in 250 ms steps. After each, calls `onStep` and then runs the agents until they are idle. */
  elapse(durationMs: number, onStep: () => void = () => undefined): void {
    const stepMs = 250;
    for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += stepMs) {
      this.world.step(Math.min(stepMs, durationMs - elapsedMs) * NS_PER_MS);
      onStep();
      this.settle();
    }
  }

  /**
   * Like `elapse`, but does not wait for the conductor to become idle. Use this method while the ring buffer is
   * blocked, because the conductor then never becomes idle.
   */
  elapseBlocked(durationMs: number): void {
    const stepMs = 250;
    for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += stepMs) {
      this.world.step(stepMs * NS_PER_MS);
      this.pass();
      this.pass();
    }
  }

  /** Publishes messages, as a client would, until the log reaches `position`. */
  publish(logFileName: string, position: number): void {
    const log = new PublicationLog(this.mapLog(logFileName));
    const payload = new Uint8Array(PAYLOAD_LENGTH);
    for (let reachedPosition = 0; reachedPosition < position;) {
      locateTail(log);
      reachedPosition = Math.max(reachedPosition, appendMessage(log, payload, 0, payload.length, undefined));
    }
  }

  /** Returns the events that the conductor has broadcast since the last call. */
  events(): ReceivedEvent[] {
    const events: ReceivedEvent[] = [];
    const collectEvent = (typeId: number, buffer: AtomicBuffer, offset: number, length: number): void => {
      const row = eventById(typeId);
      events.push({
        name: row?.name ?? `unknown ${typeId}`,
        fields: row?.layout.dissect(buffer, offset, length) ?? {},
      });
    };
    while (this.#receiver.receive(collectEvent) > 0);
    return events;
  }

  /** Sends a command, processes it, and returns the resulting events. */
  run(name: CommandName, fields: Readonly<Record<string, unknown>>): ReceivedEvent[] {
    this.send(name, fields);
    this.settle();
    return this.events();
  }

  counterValue(counterId: number): number {
    return this.counters.getCounterValue(counterId);
  }

  /** Updates the client's heartbeat, like a running client. */
  keepAlive(clientId: number): void {
    const counterId = this.counters.findByTypeIdAndRegistrationId(11, clientId);
    if (counterId >= 0) {
      this.counters.setCounterValue(counterId, this.platform.clock.epochMs());
    }
  }

  /** Maps a log, like a client. */
  mapLog(path: string): LogBuffers {
    return LogBuffers.map(this.platform.mapper, path);
  }

  /** Names of the publications' log files. */
  logFiles(): string[] {
    return this.platform.files.list(`${DIRECTORY}/publications`);
  }

  #encode(name: CommandName, fields: Readonly<Record<string, unknown>>): { correlationId: number; length: number } {
    const correlationId = (fields['correlationId'] as number | undefined) ?? this.nextId();
    const row = commandById(CommandId[name]);
    if (row === undefined) {
      throw new Error(`unknown command: name=${name}`);
    }
    const flyweight: Flyweight = new row.layout.Flyweight();
    this.#scratch.setMemory(0, SCRATCH_LENGTH, 0);
    Object.assign(flyweight.wrap(this.#scratch, 0), { ...fields, correlationId });
    return { correlationId, length: flyweight.encodedLength };
  }
}

/** Returns the only event with that name. @throws Error if there is none or more than one. */
export function onlyEvent(events: readonly ReceivedEvent[], name: string): DissectedFields {
  const matches = events.filter((event) => event.name === name);
  if (matches.length !== 1 || matches[0] === undefined) {
    throw new Error(`expected one ${name}, found ${matches.length} in ${JSON.stringify(events.map((e) => e.name))}`);
  }
  return matches[0].fields;
}
