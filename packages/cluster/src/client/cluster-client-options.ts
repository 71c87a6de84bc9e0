// SPDX-License-Identifier: Apache-2.0
/** The connect options: the settings of cluster-client-settings.ts, plus options that are objects or functions. */

import { resolveConnectOptions } from '@aeron/client/internal';
import type { ConnectConfig, ConnectDependencies } from '@aeron/client/low-level';
import type { Duration } from '@aeron/core';
import type { ArgumentKind, RequestKey, SettingsOptions } from '@aeron/core/internal';
import { type ClusterChannels, clusterChannels } from './cluster-channels.ts';
import { type ClusterClientSettings, clusterClientSettings } from './cluster-client-settings.ts';
import type { ClusterMessage } from './egress-stream.ts';

/** All options of a cluster client. */
export type ClusterClientOptions = SettingsOptions<typeof clusterClientSettings> & ConnectDependencies;

/** The options of `ClusterClient.connect`. */
export type ClusterConnectOptions = ClusterClientOptions & {
  /** Aborts the wait for the first session. */
  readonly signal?: AbortSignal | undefined;
  /**
   * How long to keep trying while the cluster starts, elects a leader or is slow. After this time, the call fails as
   * soon as one connection step exceeds the message timeout. Default 0.
   */
  readonly connectTimeoutMs?: Duration | undefined;
  /**
   * Returns the key of the request that a message responds to, or undefined if the message is not a response.
   * `request` and `query` need it.
   */
  readonly correlationIdOf?: ((message: ClusterMessage) => RequestKey | undefined) | undefined;
};

/** The resolved options of a cluster client, frozen. */
export interface ClusterClientConfig extends ConnectConfig<ClusterClientSettings> {
  readonly channels: ClusterChannels;
}

/**
 * Resolves and checks the options.
 *
 * @throws ConfigurationError that lists all problems.
 */
export function resolveClusterClientOptions(options: ClusterClientOptions): ClusterClientConfig {
  return resolveClusterConnect(options, {});
}

/**
 * Like `resolveClusterClientOptions`. @param connectOptionValidators validators for the options that only `connect`
 * accepts.
 */
export function resolveClusterConnect(
  options: ClusterClientOptions,
  connectOptionValidators: Readonly<Record<string, ArgumentKind>>,
): ClusterClientConfig {
  const config = resolveConnectOptions('cluster', clusterClientSettings, options, connectOptionValidators);
  return Object.freeze({ ...config, channels: clusterChannels(config.settings, config.platform) });
}

/** The timeout and the abort signal of a call that waits for the cluster. */
export interface ClusterWaitOptions {
  /** Aborts the wait. The promise rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /**
   * How long the call may wait. The default is the message timeout. For a request, this default timeout restarts
   * whenever an earlier request of this client gets a response.
   */
  readonly timeoutMs?: Duration | undefined;
}

/** The options of a request. */
export interface ClusterRequestOptions extends ClusterWaitOptions {
  /**
   * Whether the service may handle the message twice without harm. If so, the client resends the message when the
   * leader or the session changes before the response arrives. The default is false, and a message that was lost with
   * the old leader then fails with TIMEOUT.
   */
  readonly idempotent?: boolean | undefined;
  /**
   * Called each time the message has been sent. If a request fails and this callback was never called, the cluster has
   * certainly not handled the request.
   */
  readonly onSent?: (() => void) | undefined;
}
