// SPDX-License-Identifier: Apache-2.0
/** The options of `MediaDriver.launch`: the settings, plus callbacks and other injected dependencies. */

import { driverEvents, missingAgentWarnings } from '@aeron/codecs/internal';
import type { Logger } from '@aeron/core';
import {
  ComponentLogger,
  ConfigurationError,
  checkOptions,
  type ErrorHandler,
  Expect,
  embeddedServerLogger,
  isAeronError,
  isModulePresent,
  type LogCode,
  nodePlatform,
  type OptionKinds,
  type Platform,
  SERVER_DEPENDENCY_KINDS,
  splitOptions,
  standardOptionsOf,
  type ThreadSharing,
  withFields,
} from '@aeron/core/internal';
import { adjustSettings } from '../config/adjusted-settings.ts';
import {
  cooperativePlatformOptions,
  type DriverConfig,
  type DriverOptions,
  driverSettings,
  platformOptions,
  resolveDriverConfig,
  smallSpaceWarnings,
} from '../config/driver-config.ts';
import { hasAgentThreads } from '../config/thread-settings.ts';
import type { DriverHooks, DriverSuppliers, TerminationValidator } from '../shared/driver-suppliers.ts';
import type { DriverDiagnostics } from '../status/driver-diagnostics.ts';
import { driverThreadModule } from './driver-thread-module.ts';

/** The options that are not settings: callbacks and other injected dependencies. */
export interface DriverDependencies {
  /**
   * Called for errors that the driver did not send to a client. All errors are also counted and recorded in the error
   * log. By default, only errors about security keys and undelivered messages are printed.
   */
  readonly errorHandler?: ErrorHandler;
  /** Called when an authorized client has requested that the driver terminate. By default the driver closes. */
  readonly onTerminationRequested?: () => void;
  /** Decides who may request termination. Replaces `terminationValidator`. Needs `callingThread` or INVOKER mode. */
  readonly validateTermination?: TerminationValidator;
  /** Replaces parts of the driver. Needs SHARED mode with `callingThread`, or INVOKER; else use `suppliersModule`. */
  readonly suppliers?: DriverSuppliers;
  /** Receives the log messages, and all errors. By default, warnings go to standard error. */
  readonly logger?: Logger | undefined;
  /**
   * Runs the driver in the calling thread instead of a new one. If the other agents have their own threads, only the
   * conductor runs in the calling thread.
   *
   * With `cooperative`, the driver shares the event loop and never blocks it, which gives the lowest latency over UDP.
   * With `owner`, it blocks the event loop for some milliseconds at a time, so no client can connect in that thread.
   */
  readonly callingThread?: ThreadSharing;
  /** Settings from a properties file. Options and the environment take precedence. */
  readonly properties?: Readonly<Record<string, string | undefined>>;
  /** The environment variables to read settings from, instead of `process.env`. */
  readonly environment?: Readonly<Record<string, string | undefined>>;
  /** Cancels the launch, which then rejects with the signal's reason. No effect on a running driver. */
  readonly signal?: AbortSignal;
  /** Access to the OS; by default through Node. Needs SHARED mode with `callingThread`, or INVOKER mode. */
  readonly platform?: Platform;
}

const DEPENDENCY_OPTION_TYPES: OptionKinds<DriverDependencies> = {
  ...SERVER_DEPENDENCY_KINDS,
  onTerminationRequested: Expect.function,
  validateTermination: Expect.function,
  suppliers: Expect.record,
  callingThread: Expect.oneOf('cooperative', 'owner'),
};

const SUPPLIER_OPTION_TYPES: OptionKinds<DriverSuppliers> = {
  flowControl: Expect.function,
  congestionControl: Expect.function,
  nameResolver: Expect.function,
  sendEndpointLoss: Expect.function,
  receiveEndpointLoss: Expect.function,
  validateTermination: Expect.function,
};

/** All options of a driver. */
export type MediaDriverOptions = DriverOptions & DriverDependencies;

export interface LaunchConfig {
  readonly config: DriverConfig;
  /** Warnings about settings that were adjusted or skipped. */
  readonly warnings: readonly (readonly [LogCode, string])[];
  readonly platform: Platform;
  readonly dependencies: DriverDependencies;
}

/** Resolves the launch options. @throws ConfigurationError, which names all invalid settings. */
export function resolveLaunchConfig(options: MediaDriverOptions): LaunchConfig {
  const { settings, dependencies: injected } = splitOptions(options, driverSettings, DEPENDENCY_OPTION_TYPES);
  checkOptions('suppliers', injected.suppliers, SUPPLIER_OPTION_TYPES);
  const platform = injected.platform ?? nodePlatform();
  const sources = {
    options: settings,
    environment: injected.environment ?? platform.host.environment,
    properties: injected.properties ?? {},
  };
  const clampWarnings: string[] = [];
  const warn = (text: string): void => void clampWarnings.push(text);
  const { config, warnings } = adjustSettings(resolveDriverConfig({ ...sources, warn }, platform));
  checkTransferable(config, injected);
  const isCooperative = mustShareEventLoop(config, injected);
  const dependencies: DriverDependencies = isCooperative ? { ...injected, callingThread: 'cooperative' } : injected;
  const settingWarnings = [
    ...clampWarnings,
    ...warnings,
    ...missingAgentWarnings(driverEvents, sources, platform),
    ...smallSpaceWarnings(config, platform),
  ].map((text) => ['SETTING_NOT_APPLIED', text] as const);
  const threadWarning = `the driver runs in the application's event loop, because ${MISSING_MODULES_REASON}`;
  return {
    config,
    warnings: isCooperative ? [...settingWarnings, ['THREAD_MODULE_MISSING', threadWarning]] : settingWarnings,
    platform: dependencies.platform ?? createDefaultPlatform(config, dependencies),
    dependencies,
  };
}

const MISSING_MODULES_REASON =
  'its thread modules are missing from the bundle: mark @aeron/* as external (Next.js: serverExternalPackages)';

/**
 * Whether the driver must run in the caller's event loop, because the driver thread's module is missing from a bundle.
 *
 * @throws ConfigurationError if that module is missing, and the settings require several threads.
 */
function mustShareEventLoop(config: DriverConfig, { callingThread }: DriverDependencies): boolean {
  const needsThread = hasAgentThreads(config) || (config.threadingMode === 'SHARED' && callingThread === undefined);
  if (!needsThread || isModulePresent(driverThreadModule())) {
    return false;
  }
  if (hasAgentThreads(config)) {
    throw new ConfigurationError(
      withFields`the driver cannot use threadingMode=${config.threadingMode}, because ${MISSING_MODULES_REASON}`,
    );
  }
  return true;
}

function createDefaultPlatform(config: DriverConfig, { callingThread }: DriverDependencies): Platform {
  const sharesEventLoop = config.threadingMode === 'SHARED' && callingThread !== 'owner';
  return nodePlatform(sharesEventLoop ? cooperativePlatformOptions(config) : platformOptions(config));
}

/** Rejects options that contain functions if another thread would need them: functions can't be sent to a thread. */
function checkTransferable(config: DriverConfig, dependencies: DriverDependencies): void {
  const { threadingMode } = config;
  const hasOwnThread = threadingMode !== 'INVOKER' && dependencies.callingThread === undefined;
  const nonTransferableOption = [
    ...(hasOwnThread ? (['platform', 'validateTermination', 'suppliers'] as const) : []),
    ...(hasAgentThreads(config) ? (['platform', 'suppliers'] as const) : []),
  ].find((name) => name in dependencies);
  if (nonTransferableOption !== undefined) {
    const advice = 'set callingThread and threadingMode=SHARED, or threadingMode=INVOKER';
    throw new ConfigurationError(
      withFields`${nonTransferableOption} cannot be passed to the threads of threadingMode=${threadingMode}: ${advice}`,
    );
  }
}

/** Creates the driver's callbacks. @param close closes the driver. By default, a termination request calls `close`. */
export function createHooks(
  { config, dependencies, platform }: LaunchConfig,
  diagnostics: DriverDiagnostics,
  close: () => void,
): DriverHooks {
  const {
    errorHandler,
    logger: targetLogger = embeddedServerLogger(config),
    onTerminationRequested = close,
  } = dependencies;
  const logger = new ComponentLogger('driver', targetLogger, platform.clock);
  const logAndHandle = logger.errorHandlerFor(dependencies);
  // Aeron's drivers don't print stream errors to standard error, and Aeron's tests check that. Two kinds of error are
  // printed anyway, because no user would look for them in the error log: a key revocation that had no effect, and
  // messages lost at shutdown.
  const shouldLog = (error: Error): boolean =>
    standardOptionsOf(targetLogger) === undefined ||
    (isAeronError(error) && error.code.startsWith('SECURITY')) ||
    isAeronError(error, 'NOT_DELIVERED');
  return {
    onError: (error) => {
      diagnostics.publish('aeron:driver:error', error);
      (shouldLog(error) ? logAndHandle : errorHandler)?.(error);
    },
    logger,
    onTerminationRequested: () => {
      diagnostics.publish('aeron:driver:termination');
      logger.log('STOPPING', 'a client requested termination of the media driver');
      onTerminationRequested();
    },
    validateTermination: dependencies.validateTermination ?? (() => config.terminationValidator === 'allow'),
  };
}
