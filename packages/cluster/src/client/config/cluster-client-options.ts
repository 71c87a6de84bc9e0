// SPDX-License-Identifier: Apache-2.0
/** The options for connecting to a cluster: the settings of cluster-client-settings.ts, and objects. */

import { type Aeron, type ConnectDependencies, type CredentialsSupplier, NULL_CREDENTIALS } from '@aeron/client';
import {
  type AgentInvoker,
  type ErrorHandler,
  nodePlatform,
  type Platform,
  resolveSettings,
  type SettingsOptions,
} from '@aeron/core/internal';
import { type ClusterChannels, clusterChannels } from './cluster-channels.ts';
import { type ClusterClientSettings, clusterClientSettings } from './cluster-client-settings.ts';

/** All options of a cluster client. */
export type ClusterClientOptions = SettingsOptions<typeof clusterClientSettings> & ConnectDependencies;

/** The resolved options of a cluster client, frozen. */
export interface ClusterClientConfig {
  readonly settings: ClusterClientSettings;
  readonly channels: ClusterChannels;
  readonly platform: Platform;
  /** Undefined if the cluster client has to connect its own. */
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
export function resolveClusterClientOptions(options: ClusterClientOptions): ClusterClientConfig {
  const { aeron, credentialsSupplier, errorHandler, agentInvoker, properties = {}, ...rest } = options;
  const { platform = aeron?.platform ?? nodePlatform(), ...data } = rest;
  const settings = resolveSettings(clusterClientSettings, {
    options: data as SettingsOptions<typeof clusterClientSettings>,
    environment: platform.host.environment,
    host: platform.host,
    properties,
  });
  return Object.freeze({
    settings,
    channels: clusterChannels(settings, platform),
    platform,
    aeron,
    credentialsSupplier: credentialsSupplier ?? NULL_CREDENTIALS,
    errorHandler: errorHandler ?? printError,
    agentInvoker,
  });
}

function printError(error: Error): void {
  console.error(`Aeron cluster client: ${error.message}`);
}
