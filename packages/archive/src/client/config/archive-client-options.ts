// SPDX-License-Identifier: Apache-2.0
/** The options of an archive client: the settings of archive-client-settings.ts, and objects. */

import { type Aeron, type ConnectDependencies, type CredentialsSupplier, NULL_CREDENTIALS } from '@aeron/client';
import {
  type AgentInvoker,
  type ErrorHandler,
  nodePlatform,
  type Platform,
  resolveSettings,
  type SettingsOptions,
} from '@aeron/core/internal';
import { type ArchiveClientSettings, archiveClientSettings } from './archive-client-settings.ts';
import { type ControlChannels, controlChannels } from './control-channels.ts';

/** All options of an archive client. */
export type ArchiveClientOptions = SettingsOptions<typeof archiveClientSettings> & ConnectDependencies;

/** The resolved options of an archive client, frozen. */
export interface ArchiveClientConfig {
  readonly settings: ArchiveClientSettings;
  readonly channels: ControlChannels;
  readonly platform: Platform;
  /** Undefined if the archive client has to connect its own. */
  readonly aeron: Aeron | undefined;
  readonly credentialsSupplier: CredentialsSupplier;
  readonly errorHandler: ErrorHandler;
  readonly agentInvoker: Pick<AgentInvoker, 'invoke'> | undefined;
}

/**
 * Resolves and checks the options.
 *
 * @throws ConfigurationError with everything that is wrong.
 */
export function resolveArchiveClientOptions(options: ArchiveClientOptions): ArchiveClientConfig {
  const { aeron, credentialsSupplier, errorHandler, agentInvoker, properties = {}, ...rest } = options;
  const { platform = aeron?.platform ?? nodePlatform(), ...data } = rest;
  const settings = resolveSettings(archiveClientSettings, {
    options: data as SettingsOptions<typeof archiveClientSettings>,
    environment: platform.host.environment,
    host: platform.host,
    properties,
  });
  return Object.freeze({
    settings,
    channels: controlChannels(settings),
    platform,
    aeron,
    credentialsSupplier: credentialsSupplier ?? NULL_CREDENTIALS,
    errorHandler: errorHandler ?? printError,
    agentInvoker,
  });
}

function printError(error: Error): void {
  console.error(`Aeron archive client: ${error.message}`);
}
