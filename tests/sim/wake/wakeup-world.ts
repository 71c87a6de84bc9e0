// SPDX-License-Identifier: Apache-2.0
/**
 * Separate simulated processes with their real runners and idle strategies. The fall-back timer is off, and servers
 * park for 20 ms or more. So a lost wake-up shows as a call that takes too much virtual time.
 */
import { Archive } from '@aeron/archive';
import { Aeron } from '@aeron/client';
import { NS_PER_MS } from '@aeron/core/internal';
import { type SimulatedPlatform, SimulatedWorld, testLogger } from '@aeron/core/internal-testing';
import { MediaDriver } from '@aeron/driver';

/** Less than the shortest timer. */
export const AT_ONCE_MS = 0.9;

const TURN_NS = 10_000;
const PROPERTIES = {
  'aeron.security.trust.network': 'true',
  'aeron.driver.dormant.park.period': '2s',
  // These would limit the park period.
  'aeron.timer.interval': '5s',
  'aeron.rcv.status.message.timeout': '2s',
  // Small, so that windows fill and terms end.
  'aeron.term.buffer.length': '64k',
  'aeron.ipc.term.buffer.length': '64k',
  'aeron.archive.segment.file.length': '128k',
  'aeron.counters.buffer.length': '1m',
  'aeron.archive.dir': '/var/archive',
  'aeron.cluster.dir': '/var/cluster',
  'aeron.cluster.log.channel': 'aeron:udp?term-length=64k',
  // A simulated sync takes a millisecond, which would hide a timer.
  'aeron.archive.file.sync.level': '0',
};

export class WakeupWorld {
  readonly world: SimulatedWorld;
  readonly errors: Error[] = [];
  readonly notices: string[] = [];
  readonly #processes: SimulatedPlatform[] = [];
  readonly #properties: Readonly<Record<string, string>>;

  /**
   * @param properties for all servers.
   * @param hasFixedOrder for a test that counts calls.
   */
  constructor(seed: number, properties: Readonly<Record<string, string>> = {}, hasFixedOrder = false) {
    this.#properties = { ...PROPERTIES, ...properties };
    this.world = new SimulatedWorld(seed, { loopIterationNs: TURN_NS, hasFixedOrder });
  }

  get wakeCount(): number {
    return this.#processes.reduce((sum, { wakePipes }) => sum + wakePipes.wakeCount, 0);
  }

  /** Options for a new process. */
  process(host: string) {
    const platform = this.world.platform(host);
    platform.wakePipes.fallbackIntervalMs = Number.POSITIVE_INFINITY;
    this.#processes.push(platform);
    return { platform, errorHandler: (error: Error) => void this.errors.push(error) };
  }

  server(host: string) {
    return {
      ...this.process(host),
      properties: this.#properties,
      callingThread: 'cooperative',
      logger: testLogger((line) => this.notices.push(line)),
    } as const;
  }

  driver(host: string): Promise<MediaDriver> {
    return this.within(100, MediaDriver.launch(this.server(host)));
  }

  archive(host: string): Promise<Archive> {
    return this.within(100, Archive.launch({ ...this.server(host), threadingMode: 'SHARED' }));
  }

  client(host: string): Aeron {
    return Aeron.connectNow(this.process(host));
  }

  /** @throws Error if the promise is pending after this much virtual time. */
  async within<T>(limitMs: number, promise: Promise<T>): Promise<T> {
    let isSettled = false;
    const onSettled = (): void => {
      isSettled = true;
    };
    promise.then(onSettled, onSettled);
    await this.pass(limitMs, () => isSettled);
    if (!isSettled) {
      throw new Error(`a wake-up was lost: seed=${this.world.seed} limitMs=${limitMs} errors=${this.errors}`);
    }
    return await promise;
  }

  /** As `within`, for a call that finds all processes asleep. */
  async afterPause<T>(limitMs: number, call: () => Promise<T>): Promise<T> {
    await this.pass(5);
    return await this.within(limitMs, call());
  }

  /** @returns how many callbacks the event loops have run. */
  async pass(durationMs: number, isOver = () => false): Promise<number> {
    const endNs = this.world.nowNs + durationMs * NS_PER_MS;
    let total = 0;
    await new Promise(setImmediate);
    while (this.world.nowNs < endNs && !isOver()) {
      const count = this.world.step(TURN_NS);
      total += count;
      if (count > 0) {
        await new Promise(setImmediate);
      }
    }
    return total;
  }
}
