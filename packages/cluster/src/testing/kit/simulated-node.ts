// SPDX-License-Identifier: Apache-2.0
/** A machine of a simulated cluster, with methods to inject faults into it. */
import type { Aeron } from '@aeron/client';
import type { ClusterCounterName } from '@aeron/codecs/internal';
import {
  AeronError,
  type AtomicCounter,
  checkArgument,
  checkOptions,
  Expect,
  isAeronError,
} from '@aeron/core/internal';
import { changesDisk, formatErrorForTrace, type SimulatedHost, type Timeline } from '@aeron/core/internal-testing';
import { addressOf, type ClusterMember, parseClusterMembers } from '../../config/cluster-members.ts';
import { ELECTION_STATES, ROLES } from '../../consensus/states.ts';
import { healthOf } from '../../launcher/node-health.ts';
import { enumNames } from '../../protocol/enum-names.ts';
import type { ClusteredService } from '../../service/clustered-service.ts';
import type { AppliedEntries } from './applied-entries.ts';
import { type MemberCode, NodeProcess } from './node-process.ts';
import { appVersionIn, type ModuleFactory, type ServiceFactory } from './simulation-options.ts';

/** Whether only the process crashes, or the machine loses power. */
export type CrashKind = 'kill' | 'power';

const EXPECT_CRASH_KIND = Expect.oneOf('kill', 'power');
const electionStateName = enumNames(ELECTION_STATES);

/** The setup that all nodes of a cluster share. */
export interface NodeSetup {
  readonly timeline: Timeline;
  readonly properties: Readonly<Record<string, string>>;
  readonly services: readonly { readonly appliedEntries: AppliedEntries }[];
  readonly module: ModuleFactory | undefined;
  readonly allowsNodeFailures: boolean;
  readonly allowsServiceErrors: boolean;
  readonly observesServices: boolean;
}

/** One member of a simulated cluster, on a dedicated machine. */
export class SimulatedNode<Service extends ClusteredService = ClusteredService> {
  /** The index in `nodes`. For an initial member it is also the member id. */
  readonly id: number;
  /** The errors and warnings of all the node's components, accumulated across restarts. */
  readonly errors: Error[] = [];
  /** The node's settings. Changes take effect when the node next starts. */
  readonly properties: Record<string, string>;
  /** Corrupts files, and injects sync faults. */
  readonly disk: NodeDisk;
  /** @internal */
  readonly host: SimulatedHost;
  /** @internal The factory of each service, by service id. A change takes effect when the node next starts. */
  serviceFactories: readonly ServiceFactory<Service>[] = [];
  readonly #setup: NodeSetup;
  readonly #diskCapacity: number;
  #process: NodeProcess | undefined;
  #services: readonly Service[] = [];
  #failure: Error | undefined;
  #cpuShare = 1;
  /** Identifies the pending crash that `crashOnElectionState` scheduled. */
  #pendingElectionCrash: object | undefined;

  /** @internal */
  constructor(id: number, hostName: string, setup: NodeSetup) {
    this.id = id;
    this.host = setup.timeline.world.host(hostName);
    this.properties = { ...setup.properties, 'aeron.cluster.member.id': String(id) };
    this.#setup = setup;
    this.disk = new NodeDisk(this.host, (text) => this.#note(text));
    this.#diskCapacity = this.host.disk.volumeOf(DATA_DIRECTORY).capacity;
  }

  /** The address that identifies this member in calls that change the membership. */
  get address(): string {
    const members = parseClusterMembers(this.properties['aeron.cluster.members'] ?? '');
    return addressOf(members.find(({ id }) => id === this.id) as ClusterMember);
  }

  /** @internal The application version that the node will run when it next starts. */
  get appVersion(): number {
    return appVersionIn(this.properties);
  }

  /** Whether the process of the node exists. */
  get isRunning(): boolean {
    return this.#process?.isAlive === true;
  }

  /** The node's role in the cluster. Undefined while the node is down, starting, or in an election. */
  get role(): 'LEADER' | 'FOLLOWER' | undefined {
    if (this.counter('ELECTION_STATE')?.get() !== ELECTION_STATES.CLOSED) {
      return undefined;
    }
    return this.counter('CLUSTER_NODE_ROLE')?.get() === ROLES.LEADER ? 'LEADER' : 'FOLLOWER';
  }

  /** The node's response to a readiness probe. */
  get isReady(): boolean {
    const counters = this.role && this.#process?.countersReader;
    return counters !== undefined && healthOf(counters, Number(this.properties['aeron.cluster.id'] ?? 0)).isReady;
  }

  /** Name of the election state, such as CANVASS or CLOSED; undefined while the consensus module does not run. */
  get electionState(): string | undefined {
    return electionStateName(this.counter('ELECTION_STATE')?.get() ?? -1);
  }

  /** The id of the node's current leadership term, or -1 while the node is down. */
  get leadershipTermId(): number {
    return this.counter('LEADERSHIP_TERM_ID')?.get() ?? -1;
  }

  /** The service instances that were created when the node last started, by service id. */
  get services(): readonly Service[] {
    return this.#services;
  }

  /** The first of `services`. */
  get service(): Service {
    return this.#services[0] as Service;
  }

  /** The error with which the node exited, if any. Starting the node clears it. */
  get failure(): Error | undefined {
    return this.#failure;
  }

  /**
   * A client of the node's media driver. It is undefined while the driver does not run, and after a long pause has made
   * the client time out.
   */
  get aeron(): Aeron | undefined {
    const aeron = this.#process?.aeron;
    return this.isRunning && aeron?.isClosed === false ? aeron : undefined;
  }

  /** @internal Returns a counter of the consensus module, or undefined while the module is not running. */
  counter(name: ClusterCounterName): AtomicCounter | undefined {
    return this.isRunning ? this.#process?.counter(name) : undefined;
  }

  /** Starts the node with new service instances and with the data on its disk. Does nothing if the node is running. */
  start(): void {
    if (this.isRunning) {
      return;
    }
    this.#note('starts');
    this.#failure = undefined;
    const { serviceFactories, appVersion } = this;
    this.#process = new NodeProcess(this.#setup.timeline, {
      hostName: this.host.name,
      properties: { ...this.properties },
      createCode: () => this.#createCode(serviceFactories, appVersion),
      cpuShare: () => this.#cpuShare,
      onError: (error) => {
        this.errors.push(error);
        this.#note(formatErrorForTrace(error));
        if (isAeronError(error, 'CLUSTER_SERVICE') && !this.#setup.allowsServiceErrors) {
          const text = `member ${this.id}: ${error.message} (a real cluster continues after such an error; set allowsServiceErrors to make the simulation continue too)`;
          this.#setup.timeline.fail(new AeronError('CLUSTER_SERVICE', text, { cause: error }));
        }
      },
      onEnd: (failure) => this.#onExit(failure),
    });
  }

  /** Closes all components of the node gracefully. The promise never rejects. */
  async stop(): Promise<void> {
    this.#note('is stopped');
    await this.#process?.stop();
  }

  /** Kills the process as kill -9 does. Everything that it wrote is kept. */
  kill(): void {
    this.#note('is killed');
    this.#process?.kill();
  }

  /**
   * Cuts the power, which kills the process. With `random`, writes that were not synced are lost or torn at random.
   * With `lost`, all of them are lost.
   */
  losePower(unsynced: 'random' | 'lost' = 'random'): void {
    checkArgument('unsynced', unsynced, Expect.oneOf('random', 'lost'));
    this.#note('loses power');
    this.host.losePower(unsynced);
  }

  /**
   * Crashes the node just before its n-th disk call from now. Only calls that change or sync a file count. Calls are
   * counted from 1, and the count continues across restarts.
   */
  crashAtDiskCall(n: number, kind: CrashKind = 'power', pathIncludes = DATA_DIRECTORY): void {
    checkArgument('n', n, Expect.integer(1));
    checkArgument('kind', kind, EXPECT_CRASH_KIND);
    checkArgument('pathIncludes', pathIncludes, Expect.text);
    const { disk } = this.host;
    let count = 0;
    disk.faults.onCall = (operation, path) => {
      if (this.isRunning && changesDisk(operation) && path.includes(pathIncludes) && ++count === n) {
        this.#crash(kind, `operation=${operation} path=${path}`);
        // Detaches the files, so that writes to mapped memory during stack unwinding do not reach the disk.
        for (const each of this.disk.files()) {
          disk.file('stat', each).detach();
        }
        throw new Error('the simulated process crashed');
      }
    };
  }

  /**
   * Crashes the node after the duty cycle that enters the named election state. If `when` is a number n, it crashes the
   * node at the n-th change of the election state from now on.
   */
  crashOnElectionState(when: string | number, kind: CrashKind = 'power'): void {
    checkArgument('when', when, Expect.either(Expect.integer(1), Expect.oneOf(...Object.keys(ELECTION_STATES))));
    checkArgument('kind', kind, EXPECT_CRASH_KIND);
    const crash = { state: this.electionState, changeCount: 0 };
    this.#pendingElectionCrash = crash;
    void this.#setup.timeline.when(() => {
      const state = this.electionState;
      const hasChanged = this.#pendingElectionCrash === crash && state !== undefined && state !== crash.state;
      crash.state = state;
      if (hasChanged && (state === when || ++crash.changeCount === when)) {
        this.#crash(kind, `electionState=${state}`);
      }
      return this.#pendingElectionCrash !== crash;
    });
  }

  /** Cancels the crashes that `crashAtDiskCall` and `crashOnElectionState` have scheduled. */
  cancelCrashes(): void {
    this.host.disk.faults.onCall = undefined;
    this.#pendingElectionCrash = undefined;
  }

  /** Kills the process, and gives the machine an empty disk. */
  wipeDisk(): void {
    this.#note('loses its disk');
    this.#process?.kill();
    this.host.disk.deleteTree(DATA_DIRECTORY);
    this.host.losePower('kept');
  }

  /** Kills the process, and gives its host name a new IP address, as when a container is rescheduled. */
  move(): void {
    this.#note('moves to another address');
    this.host.losePower('kept');
    this.#setup.timeline.world.moveHost(this.host.name);
  }

  /** Leaves only this many bytes free on the disk, until `freeDisk`. */
  fillDisk(freeBytes = 0): void {
    checkArgument('freeBytes', freeBytes, Expect.nonNegativeInteger);
    this.#note(`has a full disk: freeBytes=${freeBytes}`);
    const volume = this.host.disk.volumeOf(DATA_DIRECTORY);
    volume.capacity = volume.used + freeBytes;
  }

  /** Undoes `fillDisk`. */
  freeDisk(): void {
    this.host.disk.volumeOf(DATA_DIRECTORY).capacity = this.#diskCapacity;
  }

  /** Pauses one component until `resume`. By default it pauses all components, like a long garbage collection. */
  pause(part?: 'driver' | 'archive' | 'module' | 'service'): void {
    checkArgument('part', part, Expect.optional(Expect.oneOf('driver', 'archive', 'module', 'service')));
    this.#note(`is paused: part=${part ?? 'all'}`);
    for (const each of part === undefined ? (['driver', 'archive', 'module', 'service'] as const) : [part]) {
      this.#process?.paused.add(each);
    }
  }

  /**
   * Lets the node run only for this fraction of each 100 ms, as the CPU limit of a container does. The limit survives
   * restarts, and lasts until `resume`.
   */
  limitCpu(share: number): void {
    checkArgument('share', share, Expect.number(0, 1));
    this.#note(`has a slow CPU: share=${share}`);
    this.#cpuShare = share;
  }

  /** Undoes `pause` and `limitCpu`. */
  resume(): void {
    this.#cpuShare = 1;
    if (this.isRunning && this.#process?.paused.size !== 0) {
      this.#note('is resumed');
      this.#process?.paused.clear();
    }
  }

  /** Sets the wall clock of the machine forwards or backwards. */
  stepClock(offsetMs: number): void {
    checkArgument('offsetMs', offsetMs, Expect.number(Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER));
    this.#note(`steps its clock: offsetMs=${offsetMs}`);
    this.host.setClockBy(offsetMs);
  }

  #crash(kind: CrashKind, details: string): void {
    this.cancelCrashes();
    this.#note(`crashes: ${details}`);
    if (kind === 'kill') {
      this.kill();
    } else {
      this.losePower();
    }
  }

  #createCode(factories: readonly ServiceFactory<Service>[], appVersion: number): MemberCode {
    const services = this.#setup.services.map(({ appliedEntries }, serviceId) => ({
      service: (factories[serviceId] as ServiceFactory<Service>)(),
      observer: this.#setup.observesServices ? appliedEntries.observer(this.id, appVersion) : undefined,
    }));
    this.#services = services.map(({ service }) => service);
    return { services, module: this.#setup.module?.(this.id) };
  }

  #onExit(failure: Error | undefined): void {
    this.#failure = failure;
    this.#note(failure === undefined ? 'ends' : `fails: ${failure.message}`);
    if (failure !== undefined && !this.#setup.allowsNodeFailures) {
      this.#setup.timeline.fail(
        new AeronError('CLUSTER', `member ${this.id} failed: ${failure.message}`, { cause: failure }),
      );
    }
  }

  #note(text: string): void {
    this.#setup.timeline.note(`${this.host.name} ${text}`);
  }
}

// The disk of a simulated member: file corruption, and syncs that fail or are slow.

const DATA_DIRECTORY = '/data';

/** A saved copy of a file, which `restore` can write back. */
export interface FileCopy {
  /** The path of the original file. */
  readonly path: string;
  /** The file's content, without the unwritten (sparse) region at its end. */
  readonly data: Uint8Array;
  /** Length of the file in bytes. */
  readonly length: number;
}

/**
 * The disk of a simulated node. File corruption is durable immediately. `flipBit` may be used on a running member; stop
 * the member before the other kinds of corruption.
 */
export class NodeDisk {
  readonly #disk: SimulatedHost['disk'];
  readonly #note: (text: string) => void;

  /** @internal */
  constructor(host: SimulatedHost, note: (text: string) => void) {
    this.#disk = host.disk;
    this.#disk.faults.failedSyncDropsData = true;
    this.#note = note;
  }

  /** Returns the sorted paths of all files of the archive and the cluster. */
  files(): string[] {
    return this.#disk.filesBelow(DATA_DIRECTORY);
  }

  /** Reads a file. @throws Error ENOENT. */
  copy(path: string): FileCopy {
    checkArgument('path', path, Expect.name);
    const file = this.#disk.file('read', path);
    return { path, data: file.readData(), length: file.length };
  }

  /** Replaces a file with a copy. */
  restore(copy: FileCopy): void {
    checkOptions('copy', copy, {
      path: Expect.required(Expect.name),
      data: Expect.required(Expect.bytes),
      length: Expect.required(Expect.nonNegativeInteger),
    });
    const { path, data, length } = copy;
    this.#note(`has a file replaced by a saved copy: path=${path}`);
    this.#disk.putDurableFile(path, data, length);
  }

  /** Inverts one bit, from 0 to 7, of the byte at the offset. @throws RangeError if the file has no such bit. */
  flipBit(path: string, offset: number, bit = 0): void {
    checkArgument('path', path, Expect.name);
    checkArgument('offset', offset, Expect.nonNegativeInteger);
    checkArgument('bit', bit, Expect.integer(0, 7));
    const file = this.#disk.file('write', path);
    const details = `path=${path} offset=${offset} bit=${bit}`;
    if (offset >= file.length) {
      throw new RangeError(`the bit is beyond the end of the file: ${details} length=${file.length}`);
    }
    this.#note(`has a flipped bit: ${details}`);
    file.flip(offset, 1 << bit);
  }

  /** Overwrites bytes of a file, to simulate a lost or misdirected write. The file grows if needed. */
  overwrite(path: string, offset: number, bytes: Uint8Array): void {
    checkArgument('path', path, Expect.name);
    checkArgument('offset', offset, Expect.nonNegativeInteger);
    checkArgument('bytes', bytes, Expect.bytes);
    this.#note(`has an overwritten block: path=${path} offset=${offset} length=${bytes.length}`);
    const { data, length } = this.copy(path);
    const changed = new Uint8Array(Math.max(data.length, offset + bytes.length));
    changed.set(data);
    changed.set(bytes, offset);
    this.#disk.putDurableFile(path, changed, Math.max(length, changed.length));
  }

  /** Makes reads of the sector with this byte fail with EIO, until the sector is truncated away or fully rewritten. */
  addBadSector(path: string, offset: number): void {
    checkArgument('path', path, Expect.name);
    checkArgument('offset', offset, Expect.nonNegativeInteger);
    this.#note(`has an unreadable sector: path=${path} offset=${offset}`);
    this.#disk.file('write', path).markBadSector(offset);
  }

  /** Truncates a file to this number of bytes. 0 empties it. */
  truncate(path: string, length: number): void {
    checkArgument('path', path, Expect.name);
    checkArgument('length', length, Expect.nonNegativeInteger);
    this.#note(`has a truncated file: path=${path} length=${length}`);
    this.#disk.putDurableFile(path, this.copy(path).data.subarray(0, length), length);
  }

  /** Deletes a file. */
  delete(path: string): void {
    checkArgument('path', path, Expect.name);
    this.#note(`loses a file: path=${path}`);
    this.#disk.loseFile(path);
  }

  /**
   * Makes the next `count` syncs fail. As on Linux, the data of a failed sync stays readable until a power failure, but
   * no later sync writes it to the disk.
   */
  failSyncs(count = 1, pathIncludes = DATA_DIRECTORY): void {
    checkArgument('count', count, Expect.limit(0));
    checkArgument('pathIncludes', pathIncludes, Expect.text);
    this.#note(`has failing syncs: count=${count} path=${pathIncludes}`);
    this.#disk.faults.failNext({ operation: 'sync', pathIncludes, count }, 'EIO');
  }

  /**
   * Makes each sync take this long; with Infinity, syncs never complete. A blocking sync blocks the driver, the archive
   * and the consensus module.
   */
  slowSyncs(durationMs: number): void {
    checkArgument('durationMs', durationMs, Expect.number(0, Number.POSITIVE_INFINITY));
    this.#note(`has slow syncs: durationMs=${durationMs}`);
    this.#disk.faults.syncMs = durationMs;
  }

  /** Undoes `failSyncs` and `slowSyncs`. File corruption remains. */
  heal(): void {
    this.#disk.faults.clear();
    this.#disk.faults.syncMs = 1;
  }
}
