// SPDX-License-Identifier: Apache-2.0
/** The options of `ClusteredServiceContainer.launch`: the settings, plus options that are objects or functions. */
import type { ClientDependencies } from '@aeron/client/low-level';
import { ConfigurationError, type ErrorHandler, type ServerDependencies } from '@aeron/core';
import {
  ComponentLogger,
  createConfigured,
  Expect,
  ExpectObject,
  nodePlatform,
  type OptionKinds,
  type Platform,
  SERVER_DEPENDENCY_KINDS,
  splitOptions,
  standardLogger,
  type ThreadSharing,
  withFields,
} from '@aeron/core/internal';
import { type AppVersionValidator, withAppVersionValidator } from '../config/versions.ts';
import type { ServiceContext } from './cluster.ts';
import type { ClusteredService } from './clustered-service.ts';
import {
  type ContainerConfig,
  type ContainerSettingsOptions,
  containerSettings,
  resolveContainerConfig,
} from './container-settings.ts';
import { importService } from './import-service.ts';
import type { ServiceObserver } from './service-observer.ts';

/** The options whose values are objects or functions. */
export interface ContainerDependencies extends ServerDependencies {
  /** The service to run. Required unless the setting `serviceModule` is set. */
  readonly service?: ClusteredService;
  /**
   * How the service uses the calling thread. With `cooperative` (default) it shares the thread's event loop. With
   * `owner` it is faster, but blocks the event loop. With `invoked`, nothing runs until the application calls
   * `container.invoker.invoke()`.
   */
  readonly callingThread?: ThreadSharing | 'invoked';
  /** The invoker of the media driver, if the driver runs in the same thread in INVOKER mode. */
  readonly driverAgentInvoker?: ClientDependencies['driverAgentInvoker'];
  /** Decides which other versions of the application are accepted. Replaces the setting `appVersionValidatorModule`. */
  readonly appVersionValidator?: AppVersionValidator;
}

const DEPENDENCY_OPTION_CHECKS: OptionKinds<ContainerDependencies> = {
  ...SERVER_DEPENDENCY_KINDS,
  service: Expect.object('a clustered service'),
  callingThread: Expect.oneOf('cooperative', 'owner', 'invoked'),
  driverAgentInvoker: ExpectObject.agentInvoker,
  appVersionValidator: Expect.function,
};

/** All options of a service container. */
export type ContainerOptions = ContainerSettingsOptions & ContainerDependencies;

/** The resolved options. */
export interface ContainerPlan {
  readonly config: ContainerConfig;
  readonly sources: Pick<ServiceContext, 'properties' | 'environment'>;
  readonly service: ClusteredService;
  /** Observes the inputs and outputs of the service. Only simulations set it. */
  readonly observer?: ServiceObserver | undefined;
  readonly platform: Platform;
  readonly onError: ErrorHandler;
  readonly logger: ComponentLogger;
  readonly callingThread: ThreadSharing | 'invoked';
  readonly driverAgentInvoker: ClientDependencies['driverAgentInvoker'];
  readonly signal: AbortSignal | undefined;
}

/** Resolves the options, and loads the service. @throws ConfigurationError, which names all invalid settings. */
export async function planContainer(options: ContainerOptions): Promise<ContainerPlan> {
  const { settings } = splitOptions(options, containerSettings, DEPENDENCY_OPTION_CHECKS);
  const {
    service,
    logger: target = standardLogger({ logLevel: 'info' }),
    callingThread = 'cooperative',
    driverAgentInvoker,
    appVersionValidator,
    properties = {},
    signal,
    platform = nodePlatform(),
    environment = platform.host.environment,
  } = options;
  const config = resolveContainerConfig({ options: settings, environment, properties }, platform);
  const logger = new ComponentLogger('service', target, platform.clock);
  const onError = logger.errorHandlerFor(options);
  return {
    config: await withAppVersionValidator(config, appVersionValidator),
    sources: { properties, environment },
    platform: options.platform ?? nodePlatform({ fileAccess: config.fileAccess }),
    logger,
    callingThread,
    driverAgentInvoker,
    signal,
    onError: await withDelegatingHandler(config, onError),
    service: checkService(service ?? (await createService(config))),
  };
}

/** Fails at launch if `onSessionMessage` is missing. Otherwise the member would look healthy but fail every message. */
function checkService(service: ClusteredService): ClusteredService {
  if (typeof service?.onSessionMessage !== 'function') {
    throw new ConfigurationError(
      withFields`a service must be an object with an onSessionMessage function: type=${typeof service}`,
    );
  }
  return service;
}

async function withDelegatingHandler(
  { errorHandlerModule }: ContainerConfig,
  next: ErrorHandler,
): Promise<ErrorHandler> {
  if (errorHandlerModule === undefined) {
    return next;
  }
  const property = 'aeron.cluster.service.delegating.error.handler';
  const handler = await createConfigured<unknown>(property, errorHandlerModule, 'createErrorHandler');
  if (typeof handler !== 'function') {
    throw new ConfigurationError(
      withFields`createErrorHandler must return a function: returned=${typeof handler} ${property}=${errorHandlerModule}`,
    );
  }
  return (error) => handler(error, next);
}

async function createService({ serviceModule }: ContainerConfig): Promise<ClusteredService> {
  const property = 'aeron.cluster.service.class.name';
  if (serviceModule === undefined) {
    throw new ConfigurationError(`no service is configured: set the service option, or serviceModule (${property})`);
  }
  return createConfigured(property, serviceModule, 'createService', importService);
}
