// SPDX-License-Identifier: Apache-2.0
/** The options for connecting to a cluster: the settings of cluster-client-settings.ts, and objects. */

import { resolveConnectOptions } from '@aeron/client/internal';
import type { ConnectConfig, ConnectDependencies } from '@aeron/client/low-level';
import type { SettingsOptions } from '@aeron/core/internal';
import { type ClusterChannels, clusterChannels } from './cluster-channels.ts';
import { type ClusterClientSettings, clusterClientSettings } from './cluster-client-settings.ts';

/** All options of a cluster client. */
export type ClusterClientOptions = SettingsOptions<typeof clusterClientSettings> & ConnectDependencies;

/** The resolved options of a cluster client, frozen. */
export interface ClusterClientConfig extends ConnectConfig<ClusterClientSettings> {
  readonly channels: ClusterChannels;
}

/**
 * Resolves and checks the options.
 *
 * @throws ConfigurationError with everything that is wrong.
 */
export function resolveClusterClientOptions(options: ClusterClientOptions): ClusterClientConfig {
  const config = resolveConnectOptions('cluster', clusterClientSettings, options);
  return Object.freeze({
    ...config,
    defaultClientName: 'cluster-client',
    channels: clusterChannels(config.settings, config.platform),
  });
}
