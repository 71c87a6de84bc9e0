// SPDX-License-Identifier: Apache-2.0
/** A machine of a simulated cluster, and what can happen to it. */
import { type Aeron, NULL_COUNTER_ID } from '@aeron/client';
import { AeronError, AtomicCounter } from '@aeron/core/internal';
import type { SimulatedHost } from '@aeron/core/testing';
import { ELECTION_STATES, ROLES } from '../../consensus/states.ts';
import type { ClusteredService } from '../../service/clustered-service.ts';
import type { ClusterCounterName } from '../../status/cluster-counters.ts';
import { findClusterCounter } from '../../status/find-cluster-counter.ts';
import { NodeProcess } from './node-process.ts';
import type { ServiceHistory } from './service-history.ts';
import type { ServiceFactory, SimulationOptions } from './simulation-options.ts';
import type { Timeline } from './timeline.ts';

const DATA_DIRECTORY = '/data';

/** What all nodes of a cluster share. */
export interface NodeSetup<Service extends ClusteredService> {
  readonly timeline: Timeline;
  readonly properties: Readonly<Record<string, string>>;
  readonly services: readonly { readonly create: ServiceFactory<Service>; readonly history: ServiceHistory }[];
  readonly module: SimulationOptions['module'];
  readonly allowsNodeFailures: boolean;
}

/** One member of a simulated cluster, on a machine of its own. */
export class SimulatedNode<Service extends ClusteredService = ClusteredService> {
  /** The member id. */
  readonly id: number;
  /** Errors and warnings of all parts, from all starts. */
  readonly errors: Error[] = [];
  /** The settings. Changes apply from the next start on. */
  readonly properties: Record<string, string>;
  /** @internal */
  readonly host: SimulatedHost;
  readonly #setup: NodeSetup<Service>;
  readonly #diskCapacity: number;
  #process: NodeProcess | undefined;
  #services: readonly Service[] = [];
  #failure: Error | undefined;

  /** @internal */
  constructor(id: number, hostName: string, setup: NodeSetup<Service>) {
    this.id = id;
    this.host = setup.timeline.world.host(hostName);
    this.properties = { ...setup.properties, 'aeron.cluster.member.id': String(id) };
    this.#setup = setup;
    this.#diskCapacity = this.host.disk.volumeOf(DATA_DIRECTORY).capacity;
  }

  /** Whether the process of the node exists. */
  get isRunning(): boolean {
    return this.#process?.isAlive === true;
  }

  /** Undefined while the node is down, starts, or looks for a leader. */
  get role(): 'LEADER' | 'FOLLOWER' | undefined {
    if (this.counter('ELECTION_STATE')?.get() !== ELECTION_STATES.CLOSED) {
      return undefined;
    }
    return this.counter('CLUSTER_NODE_ROLE')?.get() === ROLES.LEADER ? 'LEADER' : 'FOLLOWER';
  }

  /** -1 while the node is down. */
  get leadershipTermId(): number {
    return this.counter('LEADERSHIP_TERM_ID')?.get() ?? -1;
  }

  /** The services of the latest start, by their ids. */
  get services(): readonly Service[] {
    return this.#services;
  }

  /** The first of `services`. */
  get service(): Service {
    return this.#services[0] as Service;
  }

  /** The error with which the node has ended since its latest start. */
  get failure(): Error | undefined {
    return this.#failure;
  }

  /** A client of the node's media driver; undefined while that does not run. */
  get aeron(): Aeron | undefined {
    const aeron = this.#process?.aeron;
    return this.isRunning && aeron?.isClosed === false ? aeron : undefined;
  }

  /** @internal A counter of the consensus module; undefined while that does not run. */
  counter(name: ClusterCounterName): AtomicCounter | undefined {
    const counters = this.aeron?.countersReader;
    if (counters === undefined) {
      return undefined;
    }
    const id = findClusterCounter(counters, name, Number(this.properties['aeron.cluster.id'] ?? 0));
    return id === NULL_COUNTER_ID ? undefined : new AtomicCounter(counters.valuesBuffer, id);
  }

  /** Starts the node with new services and with what its disk has. No-op if it runs. */
  start(): void {
    if (this.isRunning) {
      return;
    }
    this.#note('starts');
    const services = this.#setup.services.map(({ create, history }) => ({
      service: create(),
      observer: history.observer(this.id),
    }));
    this.#services = services.map(({ service }) => service);
    this.#failure = undefined;
    this.#process = new NodeProcess(this.#setup.timeline, {
      hostName: this.host.name,
      properties: { ...this.properties },
      services,
      module: this.#setup.module?.(this.id),
      onError: (error) => {
        this.errors.push(error);
        this.#note(`reports: ${error.message}`);
      },
      onEnd: (failure) => this.#onEnd(failure),
    });
  }

  /** Closes all parts of the node in order. */
  async stop(): Promise<void> {
    this.#note('is stopped');
    await this.#process?.stop();
  }

  /** Ends the process as kill -9 does. All that it has written stays. */
  kill(): void {
    this.#note('is killed');
    this.#process?.kill();
  }

  /** Ends the process, and loses or tears writes that were not synced. */
  losePower(): void {
    this.#note('loses power');
    this.host.losePower();
  }

  /** Ends the process, and gives the machine an empty disk. */
  wipeDisk(): void {
    this.#note('loses its disk');
    this.#process?.kill();
    this.host.disk.deleteTree(DATA_DIRECTORY);
    this.host.losePower('kept');
  }

  /** Ends the process, and gives the machine another address under the same name, as happens to a container. */
  move(): void {
    this.#note('moves to another address');
    this.host.losePower('kept');
    this.#setup.timeline.world.moveHost(this.host.name);
  }

  /** Leaves only this many bytes free on the disk, until `freeDisk`. */
  fillDisk(freeLength = 0): void {
    this.#note(`has a full disk: freeLength=${freeLength}`);
    const volume = this.host.disk.volumeOf(DATA_DIRECTORY);
    volume.capacity = volume.used + freeLength;
  }

  /** Undoes `fillDisk`. */
  freeDisk(): void {
    this.host.disk.volumeOf(DATA_DIRECTORY).capacity = this.#diskCapacity;
  }

  /** Stalls one part until `resume`; by default all, as a long garbage collection does. */
  pause(part?: 'driver' | 'archive' | 'module' | 'service'): void {
    this.#note(`is paused: part=${part ?? 'all'}`);
    for (const each of part === undefined ? (['driver', 'archive', 'module', 'service'] as const) : [part]) {
      this.#process?.paused.add(each);
    }
  }

  /** Undoes `pause`. */
  resume(): void {
    if (this.isRunning && this.#process?.paused.size !== 0) {
      this.#note('is resumed');
      this.#process?.paused.clear();
    }
  }

  /** Sets the wall clock of the machine forwards or backwards. */
  stepClock(offsetMs: number): void {
    this.#note(`steps its clock: offsetMs=${offsetMs}`);
    this.host.setClockBy(offsetMs);
  }

  #onEnd(failure: Error | undefined): void {
    this.#failure = failure;
    this.#note(failure === undefined ? 'ends' : `fails: ${failure.message}`);
    if (failure !== undefined && !this.#setup.allowsNodeFailures) {
      this.#setup.timeline.fail(
        new AeronError('CLUSTER', `member ${this.id} has failed: ${failure.message}`, { cause: failure }),
      );
    }
  }

  #note(text: string): void {
    this.#setup.timeline.note(`${this.host.name} ${text}`);
  }
}
