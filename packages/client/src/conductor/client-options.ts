// SPDX-License-Identifier: Apache-2.0
/**
 * The options of `Aeron.connect`: the settings of client-settings.ts, plus handlers, strategies and the platform. They
 * are resolved once and then frozen.
 */

import { defaultAeronDirectory, type PublicationErrorFrame } from '@aeron/codecs/internal';
import {
  BackoffIdleStrategy,
  ConfigurationError,
  type CountersReader,
  type ErrorHandler,
  FixedIdleStrategy,
  type IdleStrategy,
  type Logger,
} from '@aeron/core';
import {
  type AgentInvoker,
  COMMON_OPTION_KINDS,
  ComponentLogger,
  consoleLogger,
  Expect,
  ExpectObject,
  loggerFromSink,
  nodePlatform,
  type OptionKinds,
  type Platform,
  resolveSettings,
  type SettingsOptions,
  splitOptions,
} from '@aeron/core/internal';
import type { AvailableImageHandler, UnavailableImageHandler } from '../subscription/subscription.ts';
import { type ClientSettings, clientSettings, MAX_CLIENT_NAME_LENGTH } from './client-settings.ts';

/** Called when any client adds a counter. Client calls inside the handler fail with REENTRANT_CALL. */
export type AvailableCounterHandler = (counters: CountersReader, registrationId: number, counterId: number) => void;

/** Called when a counter is freed. Client calls inside the handler fail with REENTRANT_CALL. */
export type UnavailableCounterHandler = (counters: CountersReader, registrationId: number, counterId: number) => void;

/** Called when a receiver reports an error to one of this client's publications. */
export type PublicationErrorFrameHandler = (frame: PublicationErrorFrame) => void;

/** Options that are functions or objects, and so cannot come from the environment. */
export interface ClientDependencies {
  /**
   * Receives errors that occur in the background, outside of any call that the application makes. By default they are
   * printed to standard error. Unlike Java Aeron, the client never exits the process, not even when the driver is gone.
   */
  readonly errorHandler?: ErrorHandler;
  /** Receives the warnings of the client, and its errors if it has no `errorHandler`. Default: the console. */
  readonly logger?: Logger | undefined;
  /** Receives errors from fragment handlers. Default: `errorHandler`. Rethrow the error to make the poll throw. */
  readonly subscriberErrorHandler?: ErrorHandler;
  /** Called when an image becomes available, unless the subscription has its own handler. */
  readonly availableImageHandler?: AvailableImageHandler;
  /** Called when an image becomes unavailable, unless the subscription has its own handler. */
  readonly unavailableImageHandler?: UnavailableImageHandler;
  /** Called when a counter was added. */
  readonly availableCounterHandler?: AvailableCounterHandler;
  /** Called when a counter was removed. */
  readonly unavailableCounterHandler?: UnavailableCounterHandler;
  /** Called when a receiver reports an error to a publication. */
  readonly publicationErrorFrameHandler?: PublicationErrorFrameHandler;
  /** Called when the client closes, for whatever reason. */
  readonly closeHandler?: () => void;
  /**
   * If true, the application runs the client by calling `aeron.conductorAgentInvoker.invoke()`. While one of the
   * client's promises is pending, the event loop also runs the client.
   */
  readonly useConductorAgentInvoker?: boolean;
  /**
   * The invoker of a driver that runs in this thread. The client calls it while waiting for a response from that
   * driver. Requires `useConductorAgentInvoker`.
   */
  readonly driverAgentInvoker?: Pick<AgentInvoker, 'invoke'>;
  /**
   * How the conductor idles. By default it sleeps until the driver has an event or a deadline is due. If the driver
   * can't wake its clients, the default is to sleep for `idleSleepDurationNs`.
   */
  readonly idleStrategy?: IdleStrategy;
  /**
   * How the conductor idles while it waits for a response from the driver. By default it sleeps until the response
   * arrives. If the driver can't wake its clients, the default is to back off to one poll per millisecond.
   */
  readonly awaitingIdleStrategy?: IdleStrategy;
  /** Whether the open client keeps the process alive. By default only pending promises do. */
  readonly keepProcessAlive?: boolean;
  /** Cancels connecting. The promise rejects with the signal's reason. */
  readonly signal?: AbortSignal;
  /** Settings from a properties file. Environment variables override them. */
  readonly properties?: Readonly<Record<string, string | undefined>>;
  /** Access to the operating system. For tests with simulated time and files. */
  readonly platform?: Platform;
}

/** All options of `Aeron.connect` and `Aeron.connectNow`. */
export type AeronOptions = SettingsOptions<typeof clientSettings> & ClientDependencies;

/** The resolved options of a client, frozen. */
export interface ClientConfig {
  readonly settings: ClientSettings;
  readonly dependencies: ClientDependencies;
  readonly platform: Platform;
  /** @internal */
  readonly logger: ComponentLogger;
  /** Absolute path of the driver's directory. */
  readonly aeronDirectory: string;
  readonly idleStrategy: IdleStrategy;
  readonly awaitingIdleStrategy: IdleStrategy;
}

/** The backoff while awaiting the driver: 10 spins, then 100 event loop yields, then one poll per millisecond. */
const AWAITING_BACKOFF = { maxSpins: 10, maxYields: 100, minParkPeriodNs: 1_000_000, maxParkPeriodNs: 1_000_000 };

const FALLBACK_LOGGERS = {
  stderr: consoleLogger(),
  stdout: consoleLogger('log'),
  no_op: loggerFromSink(() => undefined),
};

const DEPENDENCY_OPTION_TYPES: OptionKinds<ClientDependencies> = {
  ...COMMON_OPTION_KINDS,
  subscriberErrorHandler: Expect.function,
  availableImageHandler: Expect.function,
  unavailableImageHandler: Expect.function,
  availableCounterHandler: Expect.function,
  unavailableCounterHandler: Expect.function,
  publicationErrorFrameHandler: Expect.function,
  closeHandler: Expect.function,
  useConductorAgentInvoker: Expect.boolean,
  driverAgentInvoker: ExpectObject.agentInvoker,
  idleStrategy: ExpectObject.idleStrategy,
  awaitingIdleStrategy: ExpectObject.idleStrategy,
  keepProcessAlive: Expect.boolean,
  signal: Expect.signal,
};

/** Resolves and validates the options. @throws ConfigurationError that lists all invalid settings. */
export function resolveClientOptions(options: AeronOptions): ClientConfig {
  const { settings: settingOptions, dependencies } = splitOptions(options, clientSettings, DEPENDENCY_OPTION_TYPES);
  const platform = dependencies.platform ?? nodePlatform();
  const settings = resolveSettings(clientSettings, {
    options: settingOptions,
    environment: platform.host.environment,
    host: platform.host,
    ...(dependencies.properties === undefined ? {} : { properties: dependencies.properties }),
  });
  if (dependencies.driverAgentInvoker !== undefined && dependencies.useConductorAgentInvoker !== true) {
    throw new ConfigurationError('driverAgentInvoker requires useConductorAgentInvoker=true');
  }
  // The client name appears in a counter label, which can hold only ASCII.
  const scriptName = (platform.host.entryScriptName ?? '').replace(/[^ -~]/g, '?').slice(0, MAX_CLIENT_NAME_LENGTH);
  return Object.freeze({
    settings: Object.freeze({ ...settings, clientName: settings.clientName || scriptName }),
    dependencies: Object.freeze(dependencies),
    platform,
    logger: new ComponentLogger(
      'client',
      dependencies.logger ?? FALLBACK_LOGGERS[settings.fallbackLogger],
      platform.clock,
    ),
    aeronDirectory: platform.files.canonical(settings.aeronDirectoryName ?? defaultAeronDirectory(platform.host)),
    idleStrategy: dependencies.idleStrategy ?? new FixedIdleStrategy('sleep-ns', settings.idleSleepDurationNs),
    awaitingIdleStrategy: dependencies.awaitingIdleStrategy ?? new BackoffIdleStrategy(AWAITING_BACKOFF),
  });
}
