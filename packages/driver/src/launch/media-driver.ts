// SPDX-License-Identifier: Apache-2.0
/**
 * The media driver as an application uses it: launch and close. The settings decide which threads run the agents: see
 * launch/start-driver.ts. The agents and their files are created in assembled-driver.ts.
 *
 *     SHARED          launch ──spawn──▶ worker thread that runs all agents
 *     SHARED          launch ─────────▶ all agents in the calling thread      (callingThread)
 *     SHARED_NETWORK  launch ──spawn──▶ conductor's thread; sender and receiver, native resources
 *     DEDICATED       launch ──spawn──▶ conductor's thread; sender, receiver, native resources
 *     INVOKER         launch ─────────▶ nothing runs until the application calls driver.invoker.invoke()
 *
 * @source aeron-driver/MediaDriver
 */
import { defaultAeronDirectory, randomAeronDirectory } from '@aeron/codecs/internal';
import {
  type AgentInvoker,
  ConfigurationError,
  describeSettings,
  type ThreadSharing,
  toError,
  withFields,
} from '@aeron/core/internal';
import { type DriverConfig, driverSettings } from '../config/driver-config.ts';
import { probeSocketBuffers } from '../config/socket-buffer-limits.ts';
import { checkKeyFiles } from '../resources/driver-security.ts';
import { checkSuppliers, loadSuppliers } from '../shared/driver-suppliers.ts';
import type { OwnedDirectory } from '../shared/owned-directory.ts';
import { prepareDirectory } from '../shared/prepare-directory.ts';
import { DriverDiagnostics } from '../status/driver-diagnostics.ts';
import type { DriverSetup } from './assembled-driver.ts';
import { deliverAtClose } from './deliver-at-close.ts';
import { createHooks, type MediaDriverOptions, resolveLaunchConfig } from './media-driver-options.ts';
import { type RunningDriver, startDriver } from './start-driver.ts';

/** A media driver that this process launched. */
export class MediaDriver implements AsyncDisposable {
  /** The resolved settings. */
  readonly config: DriverConfig;
  /**
   * Resolves when the driver has closed, for any reason. Rejects if the driver has failed. You need not handle the
   * rejection, because the error also goes to `errorHandler`.
   */
  readonly closed: Promise<void>;
  readonly #runningDriver: RunningDriver;
  readonly #setup: DriverSetup;
  #deliveryPromise: Promise<void> | undefined;
  #isClosed = false;

  private constructor(setup: DriverSetup, running: RunningDriver) {
    this.config = setup.config;
    this.#setup = setup;
    this.closed = running.server.closed;
    this.#runningDriver = running;
    const onEnd = (): void => {
      this.#isClosed = true;
    };
    this.closed.then(onEnd, onEnd);
  }

  /**
   * Launches a driver. The promise resolves when clients can connect.
   *
   * @param options `signal` cancels the launch.
   * @throws AeronError CONFIGURATION, which names all invalid settings; ACTIVE_DRIVER if another driver uses the
   *   directory; STORAGE_SPACE, FILE_ACCESS, CNC_CORRUPT, CNC_VERSION or DRIVER_TIMEOUT if the directory can't be
   *   prepared; the signal's reason.
   */
  static async launch(options: MediaDriverOptions = {}): Promise<MediaDriver> {
    const launch = resolveLaunchConfig(options);
    const { platform, config, dependencies } = launch;
    const { signal } = dependencies;
    signal?.throwIfAborted();
    let driver: MediaDriver | undefined;
    let isCloseRequested = false;
    const diagnostics = new DriverDiagnostics(platform.diagnostics, platform.host.pid, config);
    const hooks = createHooks(launch, diagnostics, () => {
      isCloseRequested = true;
      void driver?.close();
    });
    const { logger } = hooks;
    for (const [code, text] of launch.warnings) {
      logger.log(code, text);
    }
    checkKeyFiles(platform.files, config);
    const socketBufferLimits = await probeSocketBuffers(config, { ...platform, logger });
    const suppliers = { ...(await loadSuppliers(config)), ...dependencies.suppliers };
    checkSuppliers(suppliers);
    // Prepare the directory only after all settings were checked, so that a launch with invalid settings neither
    // deletes nor creates a directory.
    const directory = await prepareDirectory(platform, config, { logger, signal });
    const setup = { platform, config, hooks, socketBufferLimits, suppliers };
    driver = new MediaDriver(setup, await startInDirectory(directory, setup, dependencies.callingThread));
    if (signal?.aborted) {
      await driver.close();
      throw signal.reason;
    }
    diagnostics.onLaunch(driver.closed);
    const details = withFields`pid=${platform.host.pid} aeronDirectory=${config.aeronDirectoryName} threadingMode=${config.threadingMode}`;
    const logStop = logger.logStart('the media driver', details);
    driver.closed.then(logStop, logStop);
    if (config.printConfiguration) {
      const transport = `datagram transport in use: ${driver.datagramTransport}`;
      logger.log('SETTINGS', `driver settings:\n${describeSettings(driverSettings, config)}\n${transport}`);
    }
    if (isCloseRequested) {
      void driver.close();
    }
    return driver;
  }

  /**
   * Launches a driver for this application only. Unless the options, the environment or the properties set a directory,
   * the driver gets a private directory, which is deleted when the driver closes or the process exits. If a signal
   * kills the process, the next driver that starts deletes the directory.
   *
   * @throws AeronError as `launch`.
   */
  static async launchEmbedded(options: MediaDriverOptions = {}): Promise<MediaDriver> {
    const { config, platform } = resolveLaunchConfig(options);
    if (config.aeronDirectoryName !== platform.files.canonical(defaultAeronDirectory(platform.host))) {
      return MediaDriver.launch(options);
    }
    const aeronDirectoryName = randomAeronDirectory(platform.host);
    const properties = { 'aeron.dir.delete.on.shutdown': 'true', ...options.properties };
    return MediaDriver.launch({ ...options, properties, aeronDirectoryName });
  }

  /** Whether the driver has closed. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** The directory that clients connect to: `Aeron.connect({ aeronDirectoryName })`. */
  get aeronDirectoryName(): string {
    return this.config.aeronDirectoryName;
  }

  /** How the driver sends and receives datagrams: `offload`, `batch` or `dgram`; see the setting of this name. */
  get datagramTransport(): string {
    return this.#runningDriver.datagramTransport;
  }

  /** Runs the driver's duty cycles when you call `invoke()`. @throws ConfigurationError unless in INVOKER mode. */
  get invoker(): AgentInvoker {
    const { invoker } = this.#runningDriver;
    if (invoker === undefined) {
      const { threadingMode } = this.config;
      throw new ConfigurationError(
        withFields`only threadingMode=INVOKER has an invoker: threadingMode=${threadingMode}`,
      );
    }
    return invoker;
  }

  /** Keeps the process alive while the driver is open, which is the default. No effect in INVOKER mode. */
  ref(): this {
    this.#runningDriver.server.setKeepAlive(true);
    return this;
  }

  /** Lets the process exit while the driver is open. The driver then stops with the process. */
  unref(): this {
    this.#runningDriver.server.setKeepAlive(false);
    return this;
  }

  /** A string for logs: directory, threading mode and state. */
  toString(): string {
    const { aeronDirectoryName, threadingMode } = this.config;
    return `MediaDriver{aeronDirectory=${aeronDirectoryName} threadingMode=${threadingMode} isClosed=${this.isClosed}}`;
  }

  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return this.toString();
  }

  /**
   * Closes the driver: closes its agents, notifies the clients, and deletes the directory if the settings require it.
   * Idempotent.
   *
   * First this method waits up to `closeTimeoutNs` until everything published has reached the receivers, and has been
   * read by the driver's own subscribers. The error handler gets NOT_DELIVERED for each stream that is still
   * undelivered then.
   *
   * @throws the error that the driver failed with, as `closed` does.
   */
  close(): Promise<void> {
    const { server, invoker } = this.#runningDriver;
    return invoker === undefined ? this.deliver().then(() => server.close()) : server.close();
  }

  /** @internal The first step of `close`: waits for published data to be delivered. Waits only once; never rejects. */
  deliver(): Promise<void> {
    const { platform, config, hooks } = this.#setup;
    if (this.#isClosed || this.#runningDriver.invoker !== undefined || config.closeTimeoutNs === 0) {
      return Promise.resolve();
    }
    this.#deliveryPromise ??= deliverAtClose(platform, config, () => this.#isClosed)
      .catch((error) => [toError(error)])
      .then((errors) => {
        for (const error of errors) {
          hooks.onError(error);
        }
      });
    return this.#deliveryPromise;
  }

  /**
   * Closes the driver because of an external error. Like `close`, but the driver also records the error in its error
   * log.
   *
   * @returns a promise that rejects with the error, as `closed` does.
   * @internal
   */
  fail(error: Error): Promise<void> {
    return this.#runningDriver.server.fail(error);
  }

  /** Like `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

/** Starts a driver in `directory`. Releases the directory when the driver has closed, or when this thread exits. */
async function startInDirectory(
  directory: OwnedDirectory,
  setup: DriverSetup,
  callingThread: ThreadSharing | undefined,
): Promise<RunningDriver> {
  const release = (hasStarted: boolean): void => {
    try {
      removeExitHandler();
      directory.release(hasStarted);
    } catch (error) {
      // Windows can't delete a file while a client has the file mapped. The driver still stopped successfully, so this
      // is only a warning.
      const details = withFields`aeron.dir=${setup.config.aeronDirectoryName}`;
      setup.hooks.logger.log(
        'CLEANUP_FAILED',
        withFields`failed to delete the driver directory: ${details}: ${toError(error).message}`,
      );
    }
  };
  const removeExitHandler = setup.platform.host.onExit(() => release(true));
  try {
    const running = await startDriver(setup, callingThread);
    // This is the first handler attached to `closed`, so it runs before the application's handlers.
    const onEnd = (): void => release(true);
    running.server.closed.then(onEnd, onEnd);
    return running;
  } catch (error) {
    release(false);
    throw error;
  }
}
