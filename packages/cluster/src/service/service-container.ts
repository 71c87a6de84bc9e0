// SPDX-License-Identifier: Apache-2.0
/**
 * Runs a replicated service alongside the consensus module of a member.
 *
 * @source aeron-cluster/ClusteredServiceContainer
 */
import { ConfigurationError } from '@aeron/core';
import {
  type AgentInvoker,
  describeSettings,
  invokeServer,
  type RunningServer,
  runServer,
  threadPlatform,
} from '@aeron/core/internal';
import { assembleContainer } from './assemble-container.ts';
import { type ContainerOptions, planContainer } from './container-options.ts';
import type { ContainerConfig } from './container-settings.ts';
import { containerSettings } from './container-settings.ts';

/** A service that this process has launched. */
export class ClusteredServiceContainer implements AsyncDisposable {
  /** The resolved values of all settings. */
  readonly config: ContainerConfig;
  /**
   * Settles when the service has stopped. It resolves after `close`, and when the cluster or the consensus module stops
   * the member. It rejects with the service's error if the service failed. The promise needs no rejection handler.
   */
  readonly closed: Promise<void>;
  readonly #runningServer: RunningServer & { readonly invoker?: AgentInvoker };

  private constructor(config: ContainerConfig, running: RunningServer) {
    this.config = config;
    this.closed = running.closed;
    this.#runningServer = running;
  }

  /**
   * Launches a service. The service starts as soon as the member's consensus module runs, and may be launched before
   * that module.
   *
   * @throws ConfigurationError that lists all invalid settings; AeronError ACTIVE_MARK_FILE when another process runs
   * the service; DRIVER_TIMEOUT without a media driver; REGISTRATION when the driver rejects a channel; or a file
   * system error.
   */
  static async launch(options: ContainerOptions): Promise<ClusteredServiceContainer> {
    const plan = await planContainer(options);
    const { config, logger, callingThread } = plan;
    plan.signal?.throwIfAborted();
    if (config.printConfiguration) {
      logger.log('SETTINGS', `effective settings:\n${describeSettings(containerSettings, config)}`);
    }
    if (callingThread === 'invoked') {
      return new ClusteredServiceContainer(config, invokeServer(await assembleContainer(plan)));
    }
    const platform = threadPlatform(plan.platform);
    const server = await assembleContainer({ ...plan, platform });
    return new ClusteredServiceContainer(config, await runServer(server, platform, callingThread));
  }

  /**
   * The invoker that runs the service. Each call of its `invoke()` runs one duty cycle.
   *
   * @throws ConfigurationError unless it was launched with `callingThread: 'invoked'`.
   */
  get invoker(): AgentInvoker {
    const { invoker } = this.#runningServer;
    if (invoker === undefined) {
      throw new ConfigurationError("only a service that was launched with callingThread='invoked' has an invoker");
    }
    return invoker;
  }

  /** Stops the service, and so the member. Idempotent. @throws the error that failed the container, like `closed`. */
  close(): Promise<void> {
    return this.#runningServer.close();
  }

  /** Like `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** A short description for logs. */
  toString(): string {
    const { serviceName, clusterDirectoryName } = this.config;
    return `ClusteredServiceContainer{serviceName=${serviceName} clusterDirectoryName=${clusterDirectoryName}}`;
  }

  /** The text for `console.log`. */
  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return this.toString();
  }
}
