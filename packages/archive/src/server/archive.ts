// SPDX-License-Identifier: Apache-2.0
/**
 * The archive as an application uses it: launch and close.
 *
 *     DEDICATED  a worker thread for each agent: conductor, recorder, replayer
 *     SHARED     one worker thread for all agents
 *     INVOKER    nothing runs until the application calls archive.invoker.invoke()
 *
 * @source aeron-archive/Archive
 */
import { ConfigurationError } from '@aeron/core';
import { type AgentInvoker, describeSettings, type RunningServer, withFields } from '@aeron/core/internal';
import { type ArchiveConfig, archiveSettings } from '../config/archive-config.ts';
import { loadChecksums } from '../config/checksums.ts';
import { type ArchiveOptions, resolveArchiveOptions } from './archive-options.ts';
import { type ArchiveSetup, loadSecurity } from './archive-setup.ts';
import { ReconnectingArchive } from './reconnecting-archive.ts';
import { type RunningArchive, startArchive } from './start-archive.ts';

/** An archive that this process has launched. */
export class Archive implements AsyncDisposable {
  /** The resolved settings. */
  readonly config: ArchiveConfig;
  /** Identifies the archive to its clients and in its counters. */
  readonly archiveId: bigint;
  /**
   * Resolves when the archive has closed, for whatever reason. Rejects if it has failed. A rejection needs no handler,
   * because the error also goes to `errorHandler`. An archive that loses its media driver reports that, and starts
   * again when a driver runs. Only in INVOKER mode does it fail instead.
   */
  readonly closed: Promise<void>;
  readonly #server: RunningServer | ReconnectingArchive;
  readonly #invoker: AgentInvoker | undefined;
  #isClosed = false;

  private constructor(config: ArchiveConfig, first: RunningArchive, server: RunningServer | ReconnectingArchive) {
    this.config = config;
    this.archiveId = first.archiveId;
    this.closed = server.closed;
    this.#server = server;
    this.#invoker = first.invoker;
    const onEnd = (): void => {
      this.#isClosed = true;
    };
    this.closed.then(onEnd, onEnd);
  }

  /**
   * Launches an archive that uses a local media driver. The promise resolves when the archive can serve clients.
   *
   * @throws AeronError CONFIGURATION, which names all invalid settings; ACTIVE_MARK_FILE if another archive uses the
   *   directory; DRIVER_TIMEOUT without a media driver; REGISTRATION if the driver rejects the control channels;
   *   ARCHIVE if the directory has an incompatible version; errors of the file system.
   */
  static async launch(options: ArchiveOptions = {}): Promise<Archive> {
    const { config, platform, hooks, dependencies } = resolveArchiveOptions(options);
    const { authenticator, authorisationService, driverAgentInvoker, signal, callingThread } = dependencies;
    signal?.throwIfAborted();
    const security = await loadSecurity(config);
    const setup = {
      platform,
      config,
      hooks,
      authenticator: authenticator ?? security.authenticator,
      authorisationService: authorisationService ?? security.authorisationService,
      checksums: await loadChecksums(config, dependencies.checksum),
      driverAgentInvoker,
      signal,
    };
    const start = async (current: ArchiveSetup): Promise<RunningArchive> => {
      const running = await startArchive(current, callingThread);
      const channel = config.controlChannelEnabled ? withFields` controlChannel=${config.controlChannel}` : '';
      const details = withFields`archiveId=${running.archiveId} directory=${config.archiveDirectoryName}${channel}`;
      const logStop = hooks.logger.logStart('the archive', details);
      running.server.closed.then(logStop, logStop);
      return running;
    };
    const first = await start(setup);
    // A new start would have another invoker than the one that the application calls.
    const reconnects = first.invoker === undefined && dependencies.failsWithoutDriver !== true;
    const archive = new Archive(
      config,
      first,
      reconnects ? new ReconnectingArchive(first, setup, start) : first.server,
    );
    if (signal?.aborted) {
      await archive.close();
      throw signal.reason;
    }
    if (config.printConfiguration) {
      hooks.logger.log('SETTINGS', `effective settings:\n${describeSettings(archiveSettings, config)}`);
    }
    return archive;
  }

  /** Whether the archive has closed. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Runs the archive's duty cycles when you call `invoke()`. @throws ConfigurationError unless in INVOKER mode. */
  get invoker(): AgentInvoker {
    const invoker = this.#invoker;
    if (invoker === undefined) {
      const { threadingMode } = this.config;
      throw new ConfigurationError(
        withFields`only threadingMode=INVOKER has an invoker: threadingMode=${threadingMode}`,
      );
    }
    return invoker;
  }

  /** Makes the open archive keep the process alive, which is the default. No effect in INVOKER mode. */
  ref(): this {
    this.#server.setKeepAlive(true);
    return this;
  }

  /**
   * Lets the process exit while the archive is open. Close the archive before the process exits; otherwise the next
   * start has to repair the recordings.
   */
  unref(): this {
    this.#server.setKeepAlive(false);
    return this;
  }

  /**
   * Stops all recordings and replays, and closes the archive. Idempotent.
   *
   * @throws the error with which the archive has failed, as `closed` does.
   */
  close(): Promise<void> {
    return this.#server.close();
  }

  /** Like `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** A short description for logs. */
  toString(): string {
    const { archiveDirectoryName, threadingMode } = this.config;
    return `Archive{archiveId=${this.archiveId} directory=${archiveDirectoryName} threadingMode=${threadingMode} isClosed=${this.#isClosed}}`;
  }

  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return this.toString();
  }
}
