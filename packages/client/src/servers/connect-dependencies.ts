// SPDX-License-Identifier: Apache-2.0

import type { Logger } from '@aeron/core';
import {
  type AgentInvoker,
  type ArgumentKind,
  COMMON_OPTION_KINDS,
  ComponentLogger,
  checkDuplicatePackage,
  consoleLogger,
  type ErrorHandler,
  ExpectObject,
  nodePlatform,
  type OptionKinds,
  type Platform,
  resolveSettings,
  type SettingsConfig,
  type SettingsOptions,
  type SettingsTable,
  splitOptions,
} from '@aeron/core/internal';
import { Aeron } from '../api/aeron.ts';
import { type CredentialsSupplier, checkCredentialsSupplier, NULL_CREDENTIALS } from './authenticator.ts';

/** The options of an archive or cluster client that are objects or functions, as opposed to settings. */
export interface ConnectDependencies {
  /** The Aeron client to use. It stays open when the archive or cluster client closes. By default one is created. */
  readonly aeron?: Aeron | undefined;
  /** Supplies the credentials that authenticate this client. Needed only if the server has an authenticator. */
  readonly credentialsSupplier?: CredentialsSupplier | undefined;
  /** Receives errors that occur in the background, outside any call. By default they are logged. */
  readonly errorHandler?: ErrorHandler | undefined;
  /** Receives the warnings of the client, and its errors if it has no `errorHandler`. Default: the console. */
  readonly logger?: Logger | undefined;
  /** The invoker of a media driver or a server that runs in this thread. The client calls it while it waits. */
  readonly agentInvoker?: Pick<AgentInvoker, 'invoke'> | undefined;
  /** Settings from a properties file. Environment variables override them. */
  readonly properties?: Readonly<Record<string, string | undefined>> | undefined;
  /** Access to the operating system. The default is the platform of `aeron`, or else Node's. */
  readonly platform?: Platform | undefined;
}

/** The resolved options that the clients of archive and cluster have in common. */
export interface ConnectConfig<Settings> {
  /** The resolved settings, which are plain data. */
  readonly settings: Settings;
  /** Access to the operating system. */
  readonly platform: Platform;
  /** The Aeron client from the options. If undefined, the archive or cluster client creates one. */
  readonly aeron: Aeron | undefined;
  /** Supplies the credentials that authenticate this client. */
  readonly credentialsSupplier: CredentialsSupplier;
  /** Receives errors that occur in the background, outside any call. */
  readonly errorHandler: ErrorHandler;
  /** The logger from the options. */
  readonly logger?: Logger | undefined;
  /** Runs a media driver or a server in this thread. The client calls it while waiting for a result. */
  readonly agentInvoker: Pick<AgentInvoker, 'invoke'> | undefined;
}

const DEPENDENCY_OPTION_TYPES: OptionKinds<ConnectDependencies> = {
  ...COMMON_OPTION_KINDS,
  aeron: ExpectObject.aeron,
  credentialsSupplier: ExpectObject.credentialsSupplier,
  agentInvoker: ExpectObject.agentInvoker,
};

/**
 * Resolves and checks the options.
 *
 * @param server the server type, used in log messages.
 * @param additionalOptionTypes the expected types of additional options, which the caller reads itself.
 * @throws ConfigurationError listing all invalid options; AeronError INVALID_ARGUMENT for an Aeron client from a second
 *   copy of this package.
 */
export function resolveConnectOptions<Table extends SettingsTable>(
  server: 'archive' | 'cluster',
  table: Table,
  options: SettingsOptions<Table> & ConnectDependencies,
  additionalOptionTypes: Readonly<Record<string, ArgumentKind>> = {},
): ConnectConfig<SettingsConfig<Table>> {
  const { settings: data, dependencies } = splitOptions(options as ConnectDependencies, table, {
    ...DEPENDENCY_OPTION_TYPES,
    ...additionalOptionTypes,
  });
  const { aeron, credentialsSupplier, errorHandler, logger, agentInvoker, properties = {} } = dependencies;
  checkDuplicatePackage(aeron, Aeron);
  checkCredentialsSupplier(credentialsSupplier);
  const { platform = aeron?.platform ?? nodePlatform() } = dependencies;
  const { host } = platform;
  const sources = { options: data as SettingsOptions<Table>, environment: host.environment, host, properties };
  return {
    settings: resolveSettings(table, sources),
    platform,
    aeron,
    credentialsSupplier: credentialsSupplier ?? NULL_CREDENTIALS,
    errorHandler:
      errorHandler ?? new ComponentLogger(`${server}-client`, logger ?? consoleLogger(), platform.clock).logError,
    logger,
    agentInvoker,
  };
}
