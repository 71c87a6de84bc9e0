// SPDX-License-Identifier: Apache-2.0
/** The options of `Archive.launch`: settings, plus objects and functions. */

import type { Authenticator, AuthorisationService, ClientDependencies } from '@aeron/client/low-level';
import { archiveEvents, missingAgentWarnings } from '@aeron/codecs/internal';
import { ConfigurationError, type ErrorHandler, type ServerDependencies } from '@aeron/core';
import {
  ComponentLogger,
  checkSynchronous,
  Expect,
  ExpectObject,
  embeddedServerLogger,
  ignoredSettingNotices,
  isModulePresent,
  nodePlatform,
  type OptionKinds,
  type Platform,
  resolveSettings,
  SERVER_DEPENDENCY_KINDS,
  splitOptions,
  type ThreadSharing,
  withFields,
} from '@aeron/core/internal';
import type { Checksum } from '../checksum/checksum.ts';
import {
  type ArchiveConfig,
  type ArchiveSettingsOptions,
  archiveSettings,
  resolveArchiveConfig,
} from '../config/archive-config.ts';
import type { ArchiveHooks } from './archive-setup.ts';
import { archiveThreadModule } from './archive-setup.ts';

/** The options whose values are objects or functions. */
export interface ArchiveDependencies extends ServerDependencies {
  /** Called for errors not reported to a client, and for warnings. Both are also recorded in the error log. */
  readonly errorHandler?: ErrorHandler;
  /**
   * Runs the archive in the calling thread instead of a new one. With `cooperative`, the archive never blocks the event
   * loop. With `owner`, it blocks the loop for some milliseconds at a time. If `threadingMode` is DEDICATED, the
   * recorder and the replayer still have their own threads.
   */
  readonly callingThread?: ThreadSharing;
  /** Decides who may connect. Replaces the setting `authenticatorSupplier`. Needs `callingThread` or INVOKER mode. */
  readonly authenticator?: Authenticator;
  /** Decides what clients may do. Replaces `authorisationServiceSupplier`. Needs `callingThread` or INVOKER mode. */
  readonly authorisationService?: AuthorisationService;
  /**
   * The payload checksum of recordings and replays. Replaces the settings `recordChecksum` and `replayChecksum`. Needs
   * INVOKER mode, or SHARED mode with `callingThread`. It acts like a module in `recordChecksum`.
   */
  readonly checksum?: Checksum;
  /** The invoker of a media driver in the same thread. Both the driver and the archive must be in INVOKER mode. */
  readonly driverAgentInvoker?: ClientDependencies['driverAgentInvoker'];
  /** Access to the operating system; by default through Node. Needs `callingThread` or INVOKER mode. */
  readonly platform?: Platform;
  /** @internal Whether the archive fails instead of reconnecting to its driver, as a member's must. */
  readonly failsWithoutDriver?: boolean;
}

const DEPENDENCY_OPTION_TYPES: OptionKinds<ArchiveDependencies> = {
  ...SERVER_DEPENDENCY_KINDS,
  callingThread: Expect.oneOf('cooperative', 'owner'),
  authenticator: ExpectObject.authenticator,
  authorisationService: ExpectObject.authorisationService,
  checksum: Expect.function,
  driverAgentInvoker: ExpectObject.agentInvoker,
  failsWithoutDriver: Expect.boolean,
};

/** All options of an archive. */
export type ArchiveOptions = ArchiveSettingsOptions & ArchiveDependencies;

/** The resolved options. */
export interface ResolvedArchiveOptions {
  readonly config: ArchiveConfig;
  readonly platform: Platform;
  readonly hooks: ArchiveHooks;
  readonly dependencies: ArchiveDependencies;
}

/** The options that cannot be sent to another thread. */
const SAME_THREAD_OPTIONS = [
  'authenticator',
  'authorisationService',
  'checksum',
  'platform',
] as const satisfies (keyof ArchiveDependencies)[];

/** Resolves and validates the options. @throws ConfigurationError, which names all invalid settings. */
export function resolveArchiveOptions(options: ArchiveOptions): ResolvedArchiveOptions {
  const { settings } = splitOptions(options, archiveSettings, DEPENDENCY_OPTION_TYPES);
  const { logger: target, properties = {}, platform = nodePlatform() } = options;
  const { environment = platform.host.environment } = options;
  const hasThreadModules = isModulePresent(archiveThreadModule());
  const defaults = hasThreadModules ? {} : { 'aeron.archive.threading.mode': 'SHARED' };
  const sources = { options: settings, environment, properties: { ...defaults, ...properties } };
  const config = resolveArchiveConfig(sources, platform);
  checkThreadingOptions(config, options);
  const logger = new ComponentLogger('archive', target ?? embeddedServerLogger(config), platform.clock);
  for (const text of [
    ...ignoredSettingNotices(archiveSettings, config),
    ...missingAgentWarnings(archiveEvents, sources, platform),
  ]) {
    logger.log('SETTING_NOT_APPLIED', text);
  }
  const onError = logger.errorHandlerFor(options);
  const dependencies = hasThreadModules ? options : withoutWorkerThreads(config, options, logger);
  return {
    config,
    platform: options.platform ?? nodePlatform({ fileAccess: config.fileAccess }),
    hooks: { onError, logger },
    dependencies,
  };
}

function withoutWorkerThreads(
  { threadingMode }: ArchiveConfig,
  dependencies: ArchiveDependencies,
  logger: ComponentLogger,
): ArchiveDependencies {
  const reason =
    'its thread modules are missing from the bundle: mark @aeron/* as external (Next.js: serverExternalPackages)';
  if (threadingMode === 'DEDICATED') {
    throw new ConfigurationError(`the archive cannot use threadingMode=DEDICATED, because ${reason}`);
  }
  if (threadingMode === 'INVOKER' || dependencies.callingThread !== undefined) {
    return dependencies;
  }
  logger.log(
    'THREAD_MODULE_MISSING',
    `the archive runs in the application's event loop instead of its own threads, because ${reason}`,
  );
  return { ...dependencies, callingThread: 'cooperative' };
}

function checkThreadingOptions({ threadingMode }: ArchiveConfig, dependencies: ArchiveDependencies): void {
  const sameThreadOption = SAME_THREAD_OPTIONS.find((name) => dependencies[name] !== undefined);
  if (sameThreadOption !== undefined && threadingMode !== 'INVOKER' && dependencies.callingThread === undefined) {
    const advice = 'set callingThread, or threadingMode=INVOKER';
    throw new ConfigurationError(
      `${sameThreadOption} cannot be passed to the archive's thread, so the archive must run in the application's thread: ${advice}`,
    );
  }
  checkSynchronous('checksum', dependencies.checksum);
  if (dependencies.checksum !== undefined && threadingMode === 'DEDICATED') {
    const advice =
      'specify the module that creates the checksum in recordChecksum and replayChecksum, or set threadingMode=SHARED';
    throw new ConfigurationError(`checksum cannot be passed to the recorder and replayer threads: ${advice}`);
  }
  if (dependencies.driverAgentInvoker !== undefined && threadingMode !== 'INVOKER') {
    throw new ConfigurationError(
      withFields`driverAgentInvoker requires threadingMode=INVOKER: threadingMode=${threadingMode}`,
    );
  }
}

/** Validates the options that do not need a running driver. @throws the errors of `resolveArchiveOptions`. */
export function checkArchiveOptions(options: ArchiveOptions): void {
  resolveSettings(archiveSettings, {
    options: splitOptions(options, archiveSettings, DEPENDENCY_OPTION_TYPES).settings,
  });
}
