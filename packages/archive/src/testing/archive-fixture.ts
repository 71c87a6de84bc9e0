// SPDX-License-Identifier: Apache-2.0
/** For tests: a media driver and an archive in one simulated world. The test advances the simulated time. */

import { Aeron } from '@aeron/client';
import { NS_PER_MS, threadWatches } from '@aeron/core/internal';
import {
  invokeWithSyncLimit,
  type SimulatedHost,
  type SimulatedPlatform,
  SimulatedWorld,
  testLogger,
  type UnsyncedOutcome,
  wakeDrivenPlatform,
} from '@aeron/core/internal-testing';
import { MediaDriver, type MediaDriverOptions } from '@aeron/driver';
import { Archive } from '../server/archive.ts';
import type { ArchiveOptions } from '../server/archive-options.ts';

const HOST = 'archive-host';
export const AERON_DIRECTORY = '/dev/shm/aeron-archive-stage';
export const ARCHIVE_DIRECTORY = '/data/archive';
const DEFAULT_LIMIT_MS = 60_000;

/** An agent that is invoked on each tick. */
export interface Invoked {
  invoke(): number;
}

export class ArchiveFixture {
  readonly world: SimulatedWorld;
  /** Properties for the next starts of media driver and archive. */
  properties: Readonly<Record<string, string>> = {};
  readonly #driverOptions: MediaDriverOptions;
  #driver: MediaDriver | undefined;
  /** The errors that the archive's error handler has received. */
  readonly errors: Error[] = [];
  #archive: Archive | undefined;
  /** The platform of the archive's process. */
  #platform: SimulatedPlatform | undefined;
  #options: ArchiveOptions = {};
  readonly #invoked = new Set<Invoked>();

  /** Creates a fixture without a media driver; see `startDriver`. */
  constructor(world: SimulatedWorld, driverOptions: MediaDriverOptions = {}) {
    this.world = world;
    this.#driverOptions = driverOptions;
  }

  /** Creates a fixture with a running archive. */
  static async open(options: ArchiveOptions = {}, seed = 1): Promise<ArchiveFixture> {
    const fixture = new ArchiveFixture(new SimulatedWorld(seed));
    await fixture.startDriver();
    await fixture.startArchive(options);
    return fixture;
  }

  get driver(): MediaDriver {
    if (this.#driver === undefined) {
      throw new Error('media driver is not running');
    }
    return this.#driver;
  }

  async startDriver(): Promise<void> {
    this.#driver = await MediaDriver.launch({
      aeronDirectoryName: AERON_DIRECTORY,
      threadingMode: 'INVOKER',
      platform: wakeDrivenPlatform(this.platform(), this.world.seed),
      environment: {},
      properties: this.properties,
      logger: testLogger(),
      ...this.#driverOptions,
    });
    this.#invoked.add(this.#driver.invoker);
  }

  /** The machine of driver, archive and clients. */
  get host(): SimulatedHost {
    return this.world.host(HOST);
  }

  get archive(): Archive {
    if (this.#archive === undefined) {
      throw new Error('archive is not running');
    }
    return this.#archive;
  }

  /** Starts the archive. @param options merged into the options of the previous start. */
  async startArchive(options: ArchiveOptions = {}): Promise<void> {
    this.#platform = this.platform();
    this.host.disk.faults.clear();
    this.#options = { ...this.#options, ...options };
    try {
      this.#archive = await this.#launch(this.#platform, this.#options);
    } catch (error) {
      this.#platform.crash();
      throw error;
    }
  }

  /** Starts a second archive on the same media driver, reachable by `localControlStreamId` or `controlChannel`. */
  startOtherArchive(options: ArchiveOptions): Promise<Archive> {
    return this.#launch(this.platform(), { archiveDirectoryName: `${ARCHIVE_DIRECTORY}-other`, ...options });
  }

  async #launch(platform: SimulatedPlatform, options: ArchiveOptions): Promise<Archive> {
    const woken = wakeDrivenPlatform(platform, this.world.seed);
    const launching = Archive.launch({
      aeronDirectoryName: AERON_DIRECTORY,
      archiveDirectoryName: ARCHIVE_DIRECTORY,
      threadingMode: 'INVOKER',
      trustNetwork: true,
      segmentFileLength: '256k',
      replayLingerTimeoutNs: '10ms', // With the default, each test that reads a replay to its end would take seconds.
      platform: woken,
      properties: this.properties,
      environment: {},
      errorHandler: (error) => this.errors.push(error),
      logger: testLogger(),
      ...options,
    });
    const archive = await this.settle(launching);
    const release = (): void => threadWatches(woken)?.sleeper.close(); // as the runner of a real thread does
    archive.closed.then(release, release);
    this.#invoked.add(archive.invoker);
    return archive;
  }

  async stopArchive(): Promise<void> {
    this.#invoked.delete(this.archive.invoker);
    await this.settle(this.archive.close());
    this.#archive = undefined;
  }

  /** Kills the archive as kill -9 does. */
  killArchive(): void {
    this.#invoked.delete(this.archive.invoker);
    this.#platform?.crash();
    this.#archive = undefined;
  }

  /** Simulates a power failure. The driver, the archive and all clients are gone, and unsynced data may be lost. */
  losePower(unsyncedOutcome?: UnsyncedOutcome): void {
    this.#invoked.clear();
    this.#driver = undefined;
    this.#archive = undefined;
    this.world.losePower(HOST, unsyncedOutcome);
  }

  /**
   * Lets `callCount` more file operations of the archive succeed. All later changes to its files fail, as if it had
   * been killed, until it starts again.
   */
  failFilesAfter(callCount: number): void {
    const { faults } = this.host.disk;
    faults.failNext({ pathIncludes: ARCHIVE_DIRECTORY, after: callCount, count: Number.MAX_SAFE_INTEGER }, 'EIO');
  }

  /** The platform of a new process on the host of the archive. */
  platform(): SimulatedPlatform {
    return this.world.platform(HOST);
  }

  /** An Aeron client in a separate process. */
  connect(): Aeron {
    const aeron = Aeron.connectNow({
      aeronDirectoryName: AERON_DIRECTORY,
      platform: this.platform(),
      useConductorAgentInvoker: true,
      errorHandler: (error) => {
        throw error;
      },
    });
    if (aeron.conductorAgentInvoker !== undefined) {
      this.#invoked.add(aeron.conductorAgentInvoker);
    }
    return aeron;
  }

  /** Adds an agent that is invoked on each tick. */
  invoke(agent: Invoked): void {
    this.#invoked.add(agent);
  }

  /** Advances the simulated time until the promise settles. @returns its result. */
  async settle<T>(promise: Promise<T>, limitMs = DEFAULT_LIMIT_MS): Promise<T> {
    let isSettled = false;
    const onSettled = (): void => {
      isSettled = true;
    };
    promise.then(onSettled, onSettled);
    await this.until(() => isSettled, limitMs);
    return promise;
  }

  /** Advances the simulated time in steps of `stepMs` until the condition holds. */
  async until(condition: () => boolean, limitMs = DEFAULT_LIMIT_MS, stepMs = 1): Promise<void> {
    for (let elapsedMs = 0; !condition(); elapsedMs += stepMs) {
      if (elapsedMs > limitMs) {
        throw new Error(`timed out waiting for a condition: limitMs=${limitMs} condition=${condition}`);
      }
      await this.tick(stepMs);
    }
  }

  /** Like `until`, for a condition that has to query the archive. */
  async poll(condition: () => Promise<boolean>, limitMs = DEFAULT_LIMIT_MS): Promise<void> {
    for (const endNs = this.world.nowNs + limitMs * NS_PER_MS; !(await this.settle(condition())); await this.tick()) {
      if (this.world.nowNs > endNs) {
        throw new Error(`timed out waiting for a condition: limitMs=${limitMs} condition=${condition}`);
      }
    }
  }

  /** Advances the simulated time by `durationMs`, and calls `check` after each step. */
  async throughout(durationMs: number, check: () => void, stepMs = 1): Promise<void> {
    for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += stepMs) {
      await this.tick(stepMs);
      check();
    }
  }

  /** Advances the simulated time. Use it only to test a duration, such as a timeout; otherwise use `until`. */
  async advance(durationMs: number, stepMs = 1): Promise<void> {
    for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += stepMs) {
      await this.tick(stepMs);
    }
  }

  /** Invokes each agent once, advances the simulated time, and lets promises settle. */
  async tick(durationMs = 1): Promise<void> {
    for (const each of this.#invoked) {
      invokeWithSyncLimit(each);
    }
    this.world.step(durationMs * NS_PER_MS);
    await new Promise<void>((resolve) => {
      setImmediate(resolve);
    });
  }
}
