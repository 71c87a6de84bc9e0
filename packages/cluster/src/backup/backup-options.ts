// SPDX-License-Identifier: Apache-2.0
/** The options of `ClusterBackup.launch`: the settings, and the options that are code. */
import type { ArchiveClientOptions } from '@aeron/archive';
import { type CredentialsSupplier, NULL_CREDENTIALS } from '@aeron/client';
import { ChannelUri, defaultAeronDirectory } from '@aeron/codecs/internal';
import type { ServerDependencies } from '@aeron/core';
import {
  ConfigurationError,
  type ErrorHandler,
  nodePlatform,
  resolveSettings,
  type SettingsOptions,
} from '@aeron/core/internal';
import { clusterBackupSettings } from './backup-settings.ts';

const ENDPOINT = /^[^\s|=]+:\d{1,5}$/;
const LOCAL_ENDPOINT = /^(localhost|127\.\d+\.\d+\.\d+):/;

/** The options of a backup that are code, not data. */
export interface ClusterBackupDependencies extends Omit<ServerDependencies, 'environment' | 'signal'> {
  /** Options for the client of the local archive, which stores the backup. By default it uses IPC. */
  readonly archive?: Omit<ArchiveClientOptions, 'aeron'>;
  /**
   * Options for the client of a member's archive. Its request channel gets the endpoint of that member. Its response
   * channel is by default a free port at the host of `catchupEndpoint`.
   */
  readonly clusterArchive?: Omit<ArchiveClientOptions, 'aeron'>;
  /** Proves to the consensus modules who the backup is. */
  readonly credentialsSupplier?: CredentialsSupplier;
}

/** All options of a backup. */
export type ClusterBackupOptions = SettingsOptions<typeof clusterBackupSettings> & ClusterBackupDependencies;

export type BackupPlan = Readonly<ReturnType<typeof planBackup>>;

/** @throws ConfigurationError. */
export function planBackup(options: ClusterBackupOptions) {
  const {
    archive,
    clusterArchive,
    credentialsSupplier = NULL_CREDENTIALS,
    errorHandler,
    notice = (text: string) => console.error(text),
    properties = {},
    platform = nodePlatform(),
    ...data
  } = options;
  const { files, host } = platform;
  const settings = resolveSettings(clusterBackupSettings, { options: data, properties, environment: host.environment });
  const catchupEndpoint = checkEndpoints(settings.clusterConsensusEndpoints, settings.catchupEndpoint);
  const freePort = catchupEndpoint.replace(/\d+$/, '0');
  const config = {
    ...settings,
    catchupChannel: withEndpoint(settings.catchupChannel, catchupEndpoint),
    consensusChannel: withEndpoint(
      settings.consensusChannel,
      ChannelUri.parse(settings.consensusChannel).get('endpoint') ?? freePort,
    ),
    clusterDirectoryName: files.canonical(settings.clusterDirectoryName),
    markFileDirectoryName: files.canonical(settings.markFileDirectoryName ?? settings.clusterDirectoryName),
    aeronDirectoryName: files.canonical(settings.aeronDirectoryName ?? defaultAeronDirectory(host)),
  };
  const localOptions: ArchiveClientOptions = {
    properties,
    controlRequestChannel: 'aeron:ipc',
    controlResponseChannel: 'aeron:ipc',
    ...archive,
  };
  const sourceOptions: ArchiveClientOptions = {
    properties: { 'aeron.archive.control.response.channel': `aeron:udp?endpoint=${freePort}`, ...properties },
    controlRequestChannel: 'aeron:udp',
    ...clusterArchive,
  };
  const onError: ErrorHandler = errorHandler ?? ((error) => notice(`cluster backup: ${error.message}`));
  const ports = options.platform ?? nodePlatform({ fileAccess: config.fileAccess });
  return { config, platform: ports, properties, localOptions, sourceOptions, credentialsSupplier, notice, onError };
}

export function withEndpoint(channel: string, endpoint: string): string {
  const uri = ChannelUri.parse(channel);
  uri.put('endpoint', endpoint);
  return uri.toString();
}

/** @returns the catch-up endpoint. */
function checkEndpoints(members: readonly string[], catchupEndpoint: string | undefined): string {
  if (members.length === 0 || !members.every((endpoint) => ENDPOINT.test(endpoint))) {
    throw new ConfigurationError(
      `expected the consensus endpoints of the members as host:port,host:port: aeron.cluster.consensus.endpoints=${members}`,
    );
  }
  const own = catchupEndpoint ?? (members.every((endpoint) => LOCAL_ENDPOINT.test(endpoint)) ? 'localhost:0' : '');
  if (!ENDPOINT.test(own)) {
    throw new ConfigurationError(
      `expected an address of this machine that the members can reach, such as backup-host:0: aeron.cluster.backup.catchup.endpoint=${own}`,
    );
  }
  return own;
}
