// SPDX-License-Identifier: Apache-2.0
/** The options of an archive client: its settings, plus objects such as the Aeron client and the error handler. */

import { resolveConnectOptions } from '@aeron/client/internal';
import type { ConnectConfig, ConnectDependencies } from '@aeron/client/low-level';
import type { SettingsOptions } from '@aeron/core/internal';
import { Expect } from '@aeron/core/internal';
import { type ArchiveClientSettings, archiveClientSettings } from './archive-client-settings.ts';
import { type ControlChannels, controlChannels, endpointWithoutResponseChannel } from './control-channels.ts';
import { localAddressFinder } from './local-address.ts';

const CONNECT_OPTIONS = { signal: Expect.signal };

/** All options of an archive client. */
export type ArchiveClientOptions = SettingsOptions<typeof archiveClientSettings> & ConnectDependencies;

/** The resolved options of an archive client, frozen. */
export interface ArchiveClientConfig extends ConnectConfig<ArchiveClientSettings> {
  readonly channels: ControlChannels;
}

/** Resolves and validates the options. @throws ConfigurationError that lists all problems. */
export function resolveArchiveClientOptions(options: ArchiveClientOptions): ArchiveClientConfig {
  return withControlChannels(resolveConnectOptions('archive', archiveClientSettings, options));
}

/** Like `resolveArchiveClientOptions`, but also accepts the `signal` option of `connect`. */
export function resolveArchiveConnectOptions(options: ArchiveClientOptions): ArchiveClientConfig {
  return withControlChannels(resolveConnectOptions('archive', archiveClientSettings, options, CONNECT_OPTIONS));
}

function withControlChannels(config: ConnectConfig<ArchiveClientSettings>): ArchiveClientConfig {
  return Object.freeze({ ...config, channels: controlChannels(config.settings) });
}

/** Like `resolveArchiveConnectOptions`, but detects a response channel if none is set and the archive is remote. */
export async function resolveWithLocalAddress(
  options: ArchiveClientOptions & { readonly signal?: AbortSignal | undefined },
): Promise<ArchiveClientConfig> {
  const config = resolveConnectOptions('archive', archiveClientSettings, options, CONNECT_OPTIONS);
  const { signal } = options;
  const endpoint = endpointWithoutResponseChannel(config.settings);
  if (endpoint === undefined) {
    return withControlChannels(config);
  }
  const findAddress = await localAddressFinder(config.platform, endpoint, signal);
  const channelsAt = (address: string): ControlChannels =>
    controlChannels({ ...config.settings, controlResponseChannel: `aeron:udp?endpoint=${address}:0` });
  let address = findAddress();
  let channels = address === undefined ? controlChannels(config.settings) : channelsAt(address);
  return Object.freeze({
    ...config,
    // The machine may get a new address, which the next session and the next replay must use.
    get channels() {
      const current = findAddress();
      if (current !== undefined && current !== address) {
        [address, channels] = [current, channelsAt(current)];
      }
      return channels;
    },
  });
}

/** Validates the options without connecting. @throws the errors of `resolveArchiveClientOptions`. */
export function checkArchiveClientOptions(options: ArchiveClientOptions = {}): void {
  resolveConnectOptions('archive', archiveClientSettings, options);
}
