// SPDX-License-Identifier: Apache-2.0
/**
 * A media driver and an archive that are launched and closed together. The archive stops first: it is a client of the
 * driver.
 *
 * @source aeron-archive/ArchivingMediaDriver
 */

import {
  boolean,
  checkOptions,
  Expect,
  localUserDefaults,
  nodePlatform,
  SERVER_DEPENDENCY_KINDS,
  settingsTable,
} from '@aeron/core/internal';
import type { MediaDriver, MediaDriverOptions } from '@aeron/driver';
import { Archive } from '../server/archive.ts';
import type { ArchiveDependencies, ArchiveOptions } from '../server/archive-options.ts';
import { checkArchiveOptions } from '../server/archive-options.ts';

/** Makes spies count as subscribers. Otherwise a UDP publication that only the archive reads would never connect. */
const SPY_CONNECTION_PROPERTIES = { 'aeron.spies.simulate.connection': 'true' } as const;

/** The options of the media driver, the options of the archive, and the options that apply to both. */
export interface ArchivingMediaDriverOptions
  extends Pick<ArchiveDependencies, 'errorHandler' | 'logger' | 'properties' | 'environment' | 'signal'> {
  /** The options of `MediaDriver.launch`. Here, `spiesSimulateConnection` and `securitySameUser` default to true. */
  readonly driver?: MediaDriverOptions;
  /** The options of `Archive.launch`. */
  readonly archive?: Omit<ArchiveOptions, 'aeronDirectoryName' | 'driverAgentInvoker'>;
}

/** Validates the options, including the archive's, before the driver starts. */
function checkLaunchOptions(options: ArchivingMediaDriverOptions): void {
  const { platform: _, ...common } = SERVER_DEPENDENCY_KINDS;
  checkOptions('options', options, { ...common, driver: Expect.record, archive: Expect.record });
  // The driver sees only the merged properties, so it could not reject these.
  checkOptions('options.driver', { properties: options.driver?.properties }, common);
  checkArchiveOptions(options.archive ?? {});
}

/** A media driver with an archive that this process has launched. */
export class ArchivingMediaDriver implements AsyncDisposable {
  readonly driver: MediaDriver;
  readonly archive: Archive;
  /**
   * Resolves when both have closed. If one of them closes, the other one is closed, too. Rejects if one of them has
   * failed. You need not handle the rejection, because the error also goes to `errorHandler`.
   */
  readonly closed: Promise<void>;

  private constructor(driver: MediaDriver, archive: Archive, terminationRequested: Promise<void>) {
    this.driver = driver;
    this.archive = archive;
    this.closed = this.#closeTogether(terminationRequested);
    this.closed.catch(() => undefined);
  }

  /**
   * Launches a media driver and an archive. The promise resolves when both can serve clients.
   *
   * @throws the errors of `MediaDriver.launch` and `Archive.launch`. After an error, neither the driver nor the archive
   *   runs.
   */
  static async launch(options: ArchivingMediaDriverOptions = {}): Promise<ArchivingMediaDriver> {
    checkLaunchOptions(options);
    const { MediaDriver } = await import('@aeron/driver');
    return ArchivingMediaDriver.#launch(options, (driverOptions) => MediaDriver.launch(driverOptions));
  }

  /**
   * Launches a driver and an archive for this application alone. The driver is launched with
   * `MediaDriver.launchEmbedded`. The archive accepts no clients over UDP, unless `archive.controlChannel` is set or a
   * setting enables that. The recordings stay on disk after closing.
   *
   * @throws the errors of `launch`.
   */
  static async launchEmbedded(options: ArchivingMediaDriverOptions = {}): Promise<ArchivingMediaDriver> {
    checkLaunchOptions(options);
    const { MediaDriver } = await import('@aeron/driver');
    const { archive = {} } = options;
    const properties = {
      'aeron.archive.control.channel.enabled': String(archive.controlChannel !== undefined),
      ...(archive.properties ?? options.properties),
    };
    return ArchivingMediaDriver.#launch({ ...options, archive: { ...archive, properties } }, (driverOptions) =>
      MediaDriver.launchEmbedded(driverOptions),
    );
  }

  /** The directory that clients connect to: `ArchiveClient.connect({ aeronDirectoryName })`. */
  get aeronDirectoryName(): string {
    return this.driver.aeronDirectoryName;
  }

  /** Whether the driver has closed. The archive closes with it. */
  get isClosed(): boolean {
    return this.driver.isClosed;
  }

  /**
   * Stops all recordings and replays, and closes the archive and then the driver. Idempotent.
   *
   * @throws the error with which the archive or the driver failed.
   */
  async close(): Promise<void> {
    try {
      await this.driver.deliver(); // lets the archive, as a subscriber, receive the last messages first
      await this.archive.close();
    } finally {
      await this.driver.close();
    }
  }

  /** Like `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** A short description for logs. */
  toString(): string {
    return `ArchivingMediaDriver{${this.driver} ${this.archive}}`;
  }

  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return this.toString();
  }

  static async #launch(
    { driver: driverOptions, archive: archiveOptions, properties, ...common }: ArchivingMediaDriverOptions,
    launchDriver: (options: MediaDriverOptions) => Promise<MediaDriver>,
  ): Promise<ArchivingMediaDriver> {
    const { promise: terminationRequested, resolve: onTerminationRequested } = Promise.withResolvers<void>();
    const defaults = { onTerminationRequested, properties: { ...SPY_CONNECTION_PROPERTIES, ...properties } };
    const options = { ...defaults, ...common, ...driverOptions };
    const localUsers = localUserDefaults({
      options: { trustNetwork: archiveOptions?.trustNetwork },
      properties: archiveOptions?.properties ?? properties ?? {},
      environment: archiveOptions?.environment ?? common.environment ?? nodePlatform().host.environment,
    });
    const driver = await launchDriver({ ...options, properties: { ...localUsers, ...options.properties } });
    try {
      const archive = await Archive.launch({
        ...common,
        ...(properties && { properties }),
        ...archiveOptions,
        aeronDirectoryName: driver.aeronDirectoryName,
        ...(driver.config.threadingMode === 'INVOKER' && { driverAgentInvoker: driver.invoker }),
      });
      return new ArchivingMediaDriver(driver, archive, terminationRequested);
    } catch (error) {
      await driver.close();
      throw error;
    }
  }

  async #closeTogether(terminationRequested: Promise<void>): Promise<void> {
    try {
      await Promise.race([terminationRequested, this.driver.closed, this.archive.closed]);
    } finally {
      await this.close();
    }
  }
}

// The settings that the aeron-archive command accepts in addition to those of the archive and of the media driver.

export const launcherSettings = settingsTable(
  {
    existingDriver: boolean({
      property: 'aeron.archive.existing.driver',
      default: false,
      doc: 'Use the media driver that is running in aeron.dir instead of launching one.',
    }),
  },
  'Command aeron-archive',
);
