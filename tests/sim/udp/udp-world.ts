// SPDX-License-Identifier: Apache-2.0
/**
 * Simulated hosts, each with a driver and a client, on a simulated network. The test advances virtual time step by
 * step, so a seed always gives the same run.
 */

import { Aeron, type ExclusivePublication, type Publication, type Subscription } from '@aeron/client';
import { cncFilePath, mapCncFile } from '@aeron/codecs/internal';
import { CountersReader } from '@aeron/core';
import { type SimulatedPlatform, SimulatedWorld, testLogger, wakeDrivenPlatform } from '@aeron/core/internal-testing';
import { MediaDriver, type MediaDriverOptions } from '@aeron/driver';

const MS = 1_000_000;
const STEP_NS = 100_000;
const RESPONSE_TIMEOUT_NS = 5000 * MS;
export const DIRECTORY = '/dev/shm/aeron-sim';

/** One host: a driver, and a client of it. */
export class UdpNode {
  readonly host: string;
  readonly driver: MediaDriver;
  readonly aeron: Aeron;
  readonly counters: CountersReader;
  /** Errors that the driver did not report to a client. */
  readonly errors: string[];
  /** Error frames that were reported to publications of the client. */
  readonly publicationErrors: string[];
  /** Whether the host is suspended. */
  isPaused = false;
  #isClientAbandoned = false;

  constructor(dependencies: Pick<UdpNode, 'host' | 'driver' | 'aeron' | 'counters' | 'errors' | 'publicationErrors'>) {
    this.host = dependencies.host;
    this.driver = dependencies.driver;
    this.aeron = dependencies.aeron;
    this.counters = dependencies.counters;
    this.errors = dependencies.errors;
    this.publicationErrors = dependencies.publicationErrors;
  }

  pass(): void {
    if (!this.isPaused) {
      this.driver.invoker.invoke();
      if (!this.#isClientAbandoned) {
        this.aeron.conductorAgentInvoker?.invoke();
      }
    }
  }

  /** Kills the client. */
  abandonClient(): void {
    this.#isClientAbandoned = true;
  }

  /** The value of a system counter. */
  system(id: number): number {
    return this.counters.getCounterValue(id);
  }

  /** Values of all counters of a type. */
  valuesOf(typeId: number): number[] {
    const values: number[] = [];
    this.counters.forEachMetadata((counterId, type) => {
      if (type === typeId) {
        values.push(this.counters.getCounterValue(counterId));
      }
    });
    return values;
  }

  /** Labels of all counters of a type, without trailing blanks. */
  labelsOf(typeId: number): string[] {
    const labels: string[] = [];
    this.counters.forEachMetadata((counterId, type) => {
      if (type === typeId) {
        labels.push(this.counters.getCounterLabel(counterId).trimEnd());
      }
    });
    return labels;
  }
}

export class UdpWorld {
  readonly world: SimulatedWorld;
  readonly nodes: UdpNode[] = [];
  stepNs = STEP_NS;

  constructor(seed: number) {
    this.world = new SimulatedWorld(seed);
  }

  /** Starts a driver with small logs on a host, and a client. */
  async node(host: string, options: MediaDriverOptions = {}): Promise<UdpNode> {
    const platform = this.world.platform(host);
    const errors: string[] = [];
    const driver = await MediaDriver.launch({
      platform: wakeDrivenPlatform(platform),
      environment: {},
      aeronDirectoryName: DIRECTORY,
      threadingMode: 'INVOKER',
      publicationTermBufferLength: '64k',
      ipcTermBufferLength: '64k',
      timerIntervalNs: '100ms',
      errorHandler: (error) => {
        errors.push(error.message);
      },
      logger: testLogger(),
      ...options,
    });
    const publicationErrors: string[] = [];
    const aeron = this.#connect(host, publicationErrors);
    const node = new UdpNode({ host, driver, aeron, counters: this.#counters(platform), errors, publicationErrors });
    this.nodes.push(node);
    return node;
  }

  addPublication(node: UdpNode, channel: string, streamId = 1001): Publication {
    const id = node.aeron.asyncAddPublication(channel, streamId);
    return this.#respond(channel, () => node.aeron.getPublication(id));
  }

  addExclusivePublication(node: UdpNode, channel: string, streamId = 1001): ExclusivePublication {
    const id = node.aeron.asyncAddExclusivePublication(channel, streamId);
    return this.#respond(channel, () => node.aeron.getExclusivePublication(id));
  }

  addSubscription(node: UdpNode, channel: string, streamId = 1001): Subscription {
    const id = node.aeron.asyncAddSubscription(channel, streamId);
    return this.#respond(channel, () => node.aeron.getSubscription(id));
  }

  /** Advances time and runs all hosts, and calls `each` after each step. */
  elapse(durationMs: number, each: () => void = () => undefined): void {
    for (const endNs = this.world.nowNs + durationMs * MS; this.world.nowNs < endNs; each()) {
      this.pass();
    }
  }

  /** One pass of every node. */
  pass(): void {
    for (const node of this.nodes) {
      node.pass();
    }
    this.world.step(this.stepNs);
  }

  /** Passes until the condition holds. @throws Error when it does not in time. */
  until(what: string, condition: () => boolean, limitMs = 20_000): void {
    for (const endNs = this.world.nowNs + limitMs * MS; !condition(); this.pass()) {
      if (this.world.nowNs > endNs) {
        const errors = this.nodes.flatMap(({ host, errors: texts }) => texts.map((text) => `${host}: ${text}`));
        throw new Error(`never came about: ${what} limitMs=${limitMs} seed=${this.world.seed} errors=${errors}`);
      }
    }
  }

  /** Passes until the promise has settled. */
  async settle<T>(what: string, promise: Promise<T>): Promise<T> {
    let isSettled = false;
    const settled = (): void => {
      isSettled = true;
    };
    promise.then(settled, settled);
    for (const endNs = this.world.nowNs + RESPONSE_TIMEOUT_NS; !isSettled && this.world.nowNs < endNs; this.pass()) {
      await new Promise<void>((resolve) => setImmediate(resolve));
    }
    return isSettled ? promise : Promise.reject(new Error(`never settled: ${what}`));
  }

  #respond<T>(what: string, poll: () => T | null): T {
    let found: T | null = null;
    this.until(`response for ${what}`, () => {
      found = poll();
      return found !== null;
    });
    return found as T;
  }

  #connect(host: string, publicationErrors: string[]): Aeron {
    return Aeron.connectNow({
      aeronDirectoryName: DIRECTORY,
      platform: this.world.platform(host),
      useConductorAgentInvoker: true,
      errorHandler: (error: Error) => {
        throw error;
      },
      publicationErrorFrameHandler: (frame) => {
        publicationErrors.push(`${frame.errorCode} ${frame.errorMessage}`);
      },
    });
  }

  #counters(platform: SimulatedPlatform): CountersReader {
    const cnc = mapCncFile(platform, cncFilePath(DIRECTORY), { access: 'read-only' });
    return new CountersReader(cnc.countersMetadata, cnc.countersValues);
  }
}
