// SPDX-License-Identifier: Apache-2.0
/** Runs a service in a worker thread, so that a blocked service can't stop the member's heartbeats and votes. */
import {
  type ComponentLogger,
  describeSettings,
  type Platform,
  type RunningServer,
  runServer,
  type ServerThread,
  type StartedServer,
  ThreadedServer,
  threadPlatform,
} from '@aeron/core/internal';
import { assembleContainer } from '../service/assemble-container.ts';
import { planContainer } from '../service/container-options.ts';
import type { ContainerSettingsOptions } from '../service/container-settings.ts';
import { containerSettings } from '../service/container-settings.ts';
import type { NodeSources } from './node-defaults.ts';

export interface ServiceThreadData {
  readonly options: ContainerSettingsOptions & NodeSources;
  /** Whether the thread is started in advance for the next code reload, and so has time to preload packages. */
  readonly isSpare: boolean;
}

/** The worker thread of a service. It loads the service's code only when `start` is called. */
export class ServiceThread {
  readonly #server: ThreadedServer;
  readonly #startRequest = Promise.withResolvers<void>();

  /** @param module URL of bin/service-thread. */
  constructor(platform: Platform, module: string, data: ServiceThreadData, logger: ComponentLogger) {
    const onError = logger.logError;
    const onFailure = (failure: Error, hasClosed: boolean): void => {
      if (!hasClosed) {
        onError(failure); // a service that has closed has already reported its failure
      }
    };
    const handlers = { onError, logger, onFailure, onCall: () => this.#startRequest.promise };
    this.#server = new ThreadedServer(platform, 'server', { name: 'clustered-service', module, data }, handlers);
    this.#server.setKeepAlive(false);
  }

  /**
   * Loads the service, and runs it.
   *
   * @returns the running thread. Its `info` says whether the service takes snapshots.
   * @throws any error from `ClusteredServiceContainer.launch`.
   */
  start(): Promise<RunningServer & { readonly info: unknown }> {
    this.#server.setKeepAlive(true);
    this.#startRequest.resolve();
    return this.#server.started;
  }
}

export async function runService({ data, log }: ServerThread<ServiceThreadData, never>): Promise<StartedServer> {
  const { options } = data;
  const plan = await planContainer({ ...options, logger: log.logger });
  const platform = threadPlatform(plan.platform);
  if (plan.config.printConfiguration) {
    plan.logger.log('SETTINGS', `effective settings:\n${describeSettings(containerSettings, plan.config)}`);
  }
  const container = await assembleContainer({ ...plan, platform });
  // A message can make the service start a promise or a timer that fails later. Such errors are only reported. If they
  // were unhandled, they would crash every member, and would crash it again at each log replay.
  process.on('unhandledRejection', (reason) => container.failures.report('a promise', reason));
  process.on('uncaughtException', (error) => container.failures.report('an event loop callback', error));
  return { server: await runServer(container, platform, 'owner'), info: plan.service.onTakeSnapshot !== undefined };
}
