// SPDX-License-Identifier: Apache-2.0
/**
 * Three drivers on the loopback network, each a process with its own directory and address, and a client process for
 * each. The flows of udp-flows.ts use them.
 */
import type { Child } from './child.ts';
import { freePort } from './ports.ts';
import type { RemoteClient } from './remote-client.ts';
import { type DriverSettings, SystemFixture } from './system-fixture.ts';

/** Host of a driver. */
export interface Host {
  /** Address of one of its interfaces. */
  readonly address: string;
  /** Command that runs the driver there. Empty for this machine. */
  readonly command: readonly string[];
}

/** Settings of the drivers of a fixture. */
export interface UdpFixtureOptions {
  readonly threadingMode: 'SHARED' | 'SHARED_NETWORK' | 'DEDICATED' | 'INVOKER';
  readonly datagramTransport: 'dgram' | 'batch' | 'offload' | 'auto';
  /** Added to short timeouts and terms of 64 KiB. */
  readonly settings?: DriverSettings;
  /** Two or three hosts. Default: the loopback interface of this machine. */
  readonly hosts?: readonly Host[];
}

/** Addresses of the loopback interface. Systems with a single one use it for all. */
const LOOPBACK: readonly Host[] = [2, 3, 4].map((number) => ({
  address: process.platform === 'linux' ? `127.0.0.${number}` : '127.0.0.1',
  command: [],
}));

/** A driver and its client. */
export interface Peer {
  readonly directory: string;
  readonly driver: Child;
  readonly client: RemoteClient;
  readonly address: string;
}

const SETTINGS: DriverSettings = {
  'aeron.term.buffer.length': '64k',
  'aeron.counters.buffer.length': '1m',
  'aeron.rcv.status.message.timeout': '50ms',
  'aeron.untethered.window.limit.timeout': '200ms',
  'aeron.untethered.linger.timeout': '100ms',
  'aeron.untethered.resting.timeout': '200ms',
};

export class UdpFixture {
  readonly system = new SystemFixture();
  readonly #options: UdpFixtureOptions;
  readonly #hosts: readonly Host[];
  #peers: readonly Peer[] = [];
  #nextStreamId = 1000;
  #nextGroup = 1;

  constructor(options: UdpFixtureOptions) {
    this.#options = options;
    this.#hosts = options.hosts ?? LOOPBACK;
  }

  async open(): Promise<void> {
    this.#peers = await Promise.all(this.#hosts.map((_, index) => this.peer(index)));
  }

  get near(): Peer {
    return present(this.#peers[0]);
  }

  get far(): Peer {
    return present(this.#peers[1]);
  }

  get third(): Peer {
    return present(this.#peers[2]);
  }

  get peers(): readonly Peer[] {
    return this.#peers;
  }

  /** Adds a driver with its client. @param settings added to those of the fixture. */
  async peer(hostIndex: number, settings: DriverSettings = {}, directory = this.system.newDirectory()): Promise<Peer> {
    const { address, command } = present(this.#hosts[hostIndex]);
    const driver = await this.#startDriver(directory, settings, command);
    return { directory, driver, client: await this.system.startClient(directory), address };
  }

  /** A stream id that no other flow uses. The next one is free, too. */
  nextStreamId(): number {
    this.#nextStreamId += 10;
    return this.#nextStreamId;
  }

  /** A multicast group on the loopback interface that no other flow uses. */
  async nextGroup(): Promise<string> {
    const group = 2 * this.#nextGroup++ + 1;
    return `aeron:udp?endpoint=224.20.${process.pid % 256}.${group}:${await freePort()}|interface=localhost`;
  }

  close(): Promise<void> {
    return this.system.close();
  }

  #startDriver(directory: string, settings: DriverSettings, command: readonly string[]): Promise<Child> {
    const { threadingMode, datagramTransport } = this.#options;
    const all = {
      ...SETTINGS,
      'aeron.driver.datagram.transport': datagramTransport,
      ...this.#options.settings,
      ...settings,
    };
    return threadingMode === 'INVOKER'
      ? this.system.startInvokedDriver(directory, all)
      : this.system.startDriver(directory, { ...all, 'aeron.threading.mode': threadingMode }, { command });
  }
}

function present<T>(value: T | undefined): T {
  if (value === undefined) {
    throw new Error('the scene is not open');
  }
  return value;
}
