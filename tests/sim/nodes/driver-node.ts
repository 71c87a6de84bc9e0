// SPDX-License-Identifier: Apache-2.0
/**
 * A simulated driver process, which can be started, stepped, stopped, killed, and started again in the same directory.
 */

import { cncFilePath, mapCncFile } from '@aeron/codecs/internal';
import { CountersReader, isAeronError } from '@aeron/core';
import { ManyToOneRingBuffer, type Platform, threadWatches } from '@aeron/core/internal';
import {
  type SimulatedPlatform,
  type SimulatedWorld,
  testLogger,
  wakeDrivenPlatform,
} from '@aeron/core/internal-testing';
import { type DriverOptions, MediaDriver, type MediaDriverOptions } from '@aeron/driver';
import { launchWithRingQueues, type SteppedDriver } from '@aeron/driver/testing/ring-queue-driver';
import type { Properties } from '../../settings/row.ts';
import { ClientTimeouts } from '../model/client-timeouts.ts';
import { expectThat } from '../model/expect.ts';

export type DriverState = 'absent' | 'live' | 'paused';

export interface DriverNodeOptions {
  readonly hostName: string;
  readonly directory: string;
  /** `timerIntervalMs` and `driverTimeoutMs` must be those of `settings`. */
  readonly settings: DriverOptions;
  readonly timerIntervalMs: number;
  readonly driverTimeoutMs: number;
  /** Errors that a driver may report in this scenario. */
  readonly toleratedErrors: readonly RegExp[];
  /** Gets all other errors. */
  readonly onProblem: (problem: Error) => void;
  /** Whether its agents use the queues between threads, and not those within one thread. */
  readonly hasRingQueues?: boolean;
}

export class DriverNode {
  readonly options: DriverNodeOptions;
  /** The drawn settings. Those of `options` override them. */
  properties: Properties = {};
  state: DriverState = 'absent';
  /** Number of drivers that were started here. */
  incarnation = 0;
  /** Whether this driver was suspended for so long that clients may have timed out waiting for it. */
  wasHeldUp = false;
  /** Whether the expected client timeouts are unknown, because its ring was blocked. */
  isCountUncertain = false;
  /** What the running driver must count. Each start replaces it. */
  clientTimeouts = new ClientTimeouts(0);
  lastInvokedNs = 0;
  pausedUntilNs = 0;
  readonly #world: SimulatedWorld;
  #driver: SteppedDriver | undefined;
  #platform: SimulatedPlatform | undefined;
  #counters: CountersReader | undefined;
  #commands: ManyToOneRingBuffer | undefined;
  /** Reads the driver's CnC file from outside. */
  #observer: SimulatedPlatform | undefined;
  #endedNs = Number.NEGATIVE_INFINITY;
  /** Errors that may be reported, once each. */
  readonly #withdrawals = new Set<string>();

  constructor(world: SimulatedWorld, options: DriverNodeOptions) {
    this.#world = world;
    this.options = options;
  }

  get directory(): string {
    return this.options.directory;
  }

  /** A client cancels a request that the driver has rejected meanwhile, so there is nothing to remove. */
  onWithdrawn(kind: 'publication' | 'subscription', registrationId: number): void {
    this.#withdrawals.add(`unknown ${kind}: ${registrationId}`);
  }

  /** End of the last command that a client has written. */
  get commandPosition(): number {
    return this.#commands?.producerPosition ?? 0;
  }

  /** Virtual time since the last driver exited. */
  get absentNs(): number {
    return this.state === 'absent' ? this.#world.nowNs - this.#endedNs : 0;
  }

  /** Counters of the running driver. */
  get counters(): CountersReader {
    expectThat(this.#counters !== undefined, () => `no driver: directory=${this.directory}`);
    return this.#counters;
  }

  /**
   * @param isDiskFull whether the disk may have no space for its files.
   * @returns whether a driver runs now. It takes over from a killed one immediately, because that one's process is
   * gone.
   */
  async start(isDiskFull = false): Promise<boolean> {
    const { hostName } = this.options;
    const platform = this.#world.platform(hostName);
    try {
      this.#driver = await this.#launch(platform);
    } catch (error) {
      platform.crash();
      const isOutOfSpace = isAeronError(error, 'STORAGE_SPACE') && isDiskFull;
      expectThat(isOutOfSpace, () => `driver did not start: ${error}`);
      return false;
    }
    this.#platform = platform;
    this.#observer = this.#world.platform(hostName);
    const cnc = mapCncFile(this.#observer, cncFilePath(this.directory), { access: 'read-only' });
    this.#counters = new CountersReader(cnc.countersMetadata, cnc.countersValues);
    this.#commands = new ManyToOneRingBuffer(cnc.toDriver);
    this.state = 'live';
    this.incarnation++;
    this.wasHeldUp = false;
    this.isCountUncertain = false;
    this.clientTimeouts = new ClientTimeouts(cnc.clientLivenessTimeoutNs);
    this.lastInvokedNs = this.#world.nowNs;
    return true;
  }

  invoke(): number {
    if (this.state !== 'live') {
      return 0;
    }
    this.lastInvokedNs = this.#world.nowNs;
    this.clientTimeouts.beforeDutyCycle(this.#commands?.consumerPosition ?? 0, this.lastInvokedNs);
    return this.#driver?.invoke() ?? 0;
  }

  pause(durationNs: number): void {
    this.state = 'paused';
    this.pausedUntilNs = this.#world.nowNs + durationNs;
  }

  resume(): void {
    this.state = 'live';
  }

  /** Closes it properly. */
  async stop(): Promise<void> {
    await this.#driver?.close();
    this.#forget();
  }

  /** Kills it as kill -9 does. */
  kill(): void {
    this.#platform?.crash();
    this.#forget();
  }

  #forget(): void {
    this.state = 'absent';
    this.#endedNs = this.#world.nowNs;
    this.#driver = undefined;
    this.#platform = undefined;
    this.#counters = undefined;
    this.#commands = undefined;
    this.#observer?.crash();
  }

  async #launch(platform: SimulatedPlatform): Promise<SteppedDriver> {
    const woken = wakeDrivenPlatform(platform, this.#world.seed);
    const launch = this.options.hasRingQueues ? launchWithRingQueues : launchInvoked;
    const driver = await launch(this.#launchOptions(woken));
    const close = async (): Promise<void> => {
      await driver.close();
      threadWatches(woken)?.sleeper.close(); // as the runner of a real thread does
    };
    return { invoke: driver.invoke, close };
  }

  #launchOptions(platform: Platform): MediaDriverOptions {
    const { settings, driverTimeoutMs, timerIntervalMs, toleratedErrors, onProblem } = this.options;
    return {
      ...settings,
      aeronDirectoryName: this.directory,
      threadingMode: 'INVOKER',
      timerIntervalNs: `${timerIntervalMs}ms`,
      driverTimeoutMs,
      platform,
      environment: {},
      properties: this.properties,
      logger: testLogger(),
      errorHandler: (error) => {
        // After a pause, it may read commands of clients that it has already timed out.
        const isLate =
          (this.wasHeldUp || this.isCountUncertain) &&
          /^unknown (subscription|publication|counter)/.test(error.message);
        const isWithdrawn = this.#withdrawals.delete(error.message);
        if (!isLate && !isWithdrawn && !toleratedErrors.some((pattern) => pattern.test(error.message))) {
          onProblem(error);
        }
      },
    };
  }
}

async function launchInvoked(options: MediaDriverOptions): Promise<SteppedDriver> {
  const driver = await MediaDriver.launch(options);
  return { invoke: () => driver.invoker.invoke(), close: () => driver.close() };
}
