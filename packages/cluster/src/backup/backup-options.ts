// SPDX-License-Identifier: Apache-2.0
/** The options of `ClusterBackup.launch`: the settings, plus options whose values are objects or functions. */

import type { ArchiveClientOptions } from '@aeron/archive';
import { checkArchiveClientOptions } from '@aeron/archive/internal';
import { checkCredentialsSupplier } from '@aeron/client/internal';
import { type CredentialsSupplier, NULL_CREDENTIALS } from '@aeron/client/low-level';
import { ChannelUri, defaultAeronDirectory } from '@aeron/codecs/internal';
import type { ServerDependencies } from '@aeron/core';
import {
  COMMON_OPTION_KINDS,
  ComponentLogger,
  ConfigurationError,
  choice,
  duration,
  Expect,
  ExpectObject,
  embeddedServerLogger,
  fileAccessSetting,
  integer,
  isLoopbackEndpoint,
  list,
  nodePlatform,
  type OptionKinds,
  resolveSettings,
  type SettingsOptions,
  settingsTable,
  size,
  splitOptions,
  text,
  withFields,
} from '@aeron/core/internal';
import { backupEndpoints } from '../config/address-check.ts';
import { channelSettings } from '../config/channel-settings.ts';

const ENDPOINT_PATTERN = /^[^\s|=]+:\d{1,5}$/;

/** The backup options whose values are objects or functions. */
export interface ClusterBackupDependencies extends Omit<ServerDependencies, 'environment' | 'signal'> {
  /** Options for the client of the local archive, which stores the backup. By default it uses IPC. */
  readonly archive?: Omit<ArchiveClientOptions, 'aeron'>;
  /**
   * Options for the client that connects to a member's archive. The backup sets the request channel's endpoint to that
   * of the member's archive. By default, the response channel uses a free UDP port on the host of `catchupEndpoint`.
   */
  readonly clusterArchive?: Omit<ArchiveClientOptions, 'aeron'>;
  /** Supplies the credentials that authenticate the backup to the consensus modules. */
  readonly credentialsSupplier?: CredentialsSupplier;
}

const DEPENDENCY_OPTION_KINDS: OptionKinds<ClusterBackupDependencies> = {
  ...COMMON_OPTION_KINDS,
  archive: Expect.record,
  clusterArchive: Expect.record,
  credentialsSupplier: ExpectObject.credentialsSupplier,
};

/** All options of a backup. */
export type ClusterBackupOptions = SettingsOptions<typeof clusterBackupSettings> & ClusterBackupDependencies;

export type BackupPlan = Readonly<ReturnType<typeof planBackup>>;

export function planBackup(options: ClusterBackupOptions) {
  const { settings: data } = splitOptions(options, clusterBackupSettings, DEPENDENCY_OPTION_KINDS);
  const {
    archive,
    clusterArchive,
    credentialsSupplier = NULL_CREDENTIALS,
    logger: target = embeddedServerLogger(),
    properties = {},
    platform = nodePlatform(),
  } = options;
  checkCredentialsSupplier(credentialsSupplier);
  const { files, host } = platform;
  checkArchiveClientOptions(archive);
  checkArchiveClientOptions(clusterArchive);
  const settings = resolveSettings(clusterBackupSettings, { options: data, properties, environment: host.environment });
  const catchupEndpoint = checkEndpoints(settings.clusterConsensusEndpoints, settings.catchupEndpoint);
  const ephemeralEndpoint = catchupEndpoint.replace(/(?<=:)\d+$/, '0');
  const config = {
    ...settings,
    catchupChannel: withEndpoint(settings.catchupChannel, catchupEndpoint),
    consensusChannel: withEndpoint(
      settings.consensusChannel,
      ChannelUri.parse(settings.consensusChannel).get('endpoint') ?? ephemeralEndpoint,
    ),
    clusterDirectoryName: files.canonical(settings.clusterDirectoryName),
    markFileDirectoryName: files.canonical(settings.markFileDirectoryName ?? settings.clusterDirectoryName),
    aeronDirectoryName: files.canonical(settings.aeronDirectoryName ?? defaultAeronDirectory(host)),
  };
  const localOptions: ArchiveClientOptions = {
    properties,
    controlRequestChannel: config.archiveControlChannel,
    controlRequestStreamId: config.archiveControlStreamId,
    controlResponseChannel: 'aeron:ipc',
    ...archive,
  };
  const sourceOptions: ArchiveClientOptions = {
    properties: { 'aeron.archive.control.response.channel': `aeron:udp?endpoint=${ephemeralEndpoint}`, ...properties },
    controlRequestChannel: 'aeron:udp',
    ...clusterArchive,
  };
  const logger = new ComponentLogger('backup', target, platform.clock);
  const onError = logger.errorHandlerFor(options);
  const effectivePlatform = options.platform ?? nodePlatform({ fileAccess: config.fileAccess });
  const endpoints = backupEndpoints(catchupEndpoint, settings.clusterConsensusEndpoints);
  return {
    config,
    endpoints,
    platform: effectivePlatform,
    properties,
    localOptions,
    sourceOptions,
    credentialsSupplier,
    logger,
    onError,
  };
}

export function withEndpoint(channel: string, endpoint: string): string {
  const uri = ChannelUri.parse(channel);
  uri.put('endpoint', endpoint);
  return uri.toString();
}

/** Validates the endpoints. @returns the catch-up endpoint. */
function checkEndpoints(members: readonly string[], catchupEndpoint: string | undefined): string {
  if (members.length === 0 || !members.every((endpoint) => ENDPOINT_PATTERN.test(endpoint))) {
    throw new ConfigurationError(
      withFields`expected the consensus endpoints of the members as host:port,host:port: aeron.cluster.consensus.endpoints=${members}`,
    );
  }
  const endpoint = catchupEndpoint ?? (members.every(isLoopbackEndpoint) ? 'localhost:0' : '');
  if (!ENDPOINT_PATTERN.test(endpoint)) {
    throw new ConfigurationError(
      withFields`expected an address of this machine that the members can reach, such as backup-host:0: aeron.cluster.backup.catchup.endpoint=${endpoint}`,
    );
  }
  return endpoint;
}

// The settings of a backup.
//
// @source aeron-cluster/ClusterBackup.Context

/** Every setting of a {@link ClusterBackup}. */
export const clusterBackupSettings = settingsTable(
  {
    clusterConsensusEndpoints: list({
      property: 'aeron.cluster.consensus.endpoints',
      default: '',
      doc: 'Members to back up, as a list of their consensus endpoints (host:port). Required.',
    }),
    catchupEndpoint: text({
      property: 'aeron.cluster.backup.catchup.endpoint',
      doc: 'Local host:port to which members send snapshots and the log. Port 0 selects an ephemeral port. Required unless all members are on localhost.',
    }),
    catchupChannel: text({
      property: 'aeron.cluster.backup.catchup.channel',
      default: 'aeron:udp?alias=backup|cc=cubic|so-sndbuf=512k|so-rcvbuf=512k|rcv-wnd=512k',
      doc: 'Channel for receiving snapshots and the log. The endpoint of this channel is taken from the setting catchupEndpoint.',
    }),
    consensusChannel: text({
      property: 'aeron.cluster.consensus.channel',
      default: 'aeron:udp?term-length=64k',
      doc: 'Channel on which members respond to backup queries. If the channel has no endpoint, the backup listens on an ephemeral port of the host given in catchupEndpoint.',
    }),
    consensusStreamId: integer({
      property: 'aeron.cluster.consensus.stream.id',
      default: 108,
      doc: 'Stream id of backup queries and responses.',
    }),
    logStreamId: integer({
      property: 'aeron.cluster.log.stream.id',
      default: 100,
      doc: "Stream id of the log. It must match the members' setting.",
    }),
    sourceType: choice(['ANY', 'LEADER', 'FOLLOWER'], {
      property: 'aeron.cluster.backup.source.type',
      default: 'ANY',
      doc: 'Selects whether the backup copies from the leader, a follower, or any member.',
    }),
    initialReplayStart: choice(['BEGINNING', 'LATEST_SNAPSHOT'], {
      property: 'cluster.backup.initial.replay.start',
      default: 'BEGINNING',
      doc: 'Where a new backup starts copying the log. As in Java Aeron, the name of this property does not start with `aeron.`.',
    }),
    intervalNs: duration({
      property: 'aeron.cluster.backup.interval',
      default: '3600s',
      min: '1ms',
      doc: 'Interval between queries for new snapshots. The log is copied continuously.',
    }),
    responseTimeoutNs: duration({
      property: 'aeron.cluster.backup.response.timeout',
      default: '5s',
      min: '1ms',
      doc: "Timeout for a member's response, after which the next member is queried.",
    }),
    progressTimeoutNs: duration({
      property: 'aeron.cluster.backup.progress.timeout',
      default: '10s',
      min: '1ms',
      doc: 'How long log replication may stall before it fails. The timeout applies only while the source member still has data to send.',
    }),
    replicationProgressTimeoutNs: duration({
      property: 'aeron.cluster.replication.progress.timeout',
      default: '10s',
      min: '1ms',
      doc: 'How long snapshot replication may stall before it fails.',
    }),
    archiveControlChannel: channelSettings.rows.archiveControlChannel,
    archiveControlStreamId: channelSettings.rows.archiveControlStreamId,
    coolDownIntervalNs: duration({
      property: 'aeron.cluster.backup.cool.down.interval',
      default: '30s',
      doc: 'How long the backup waits before it retries after a failure or a cluster election.',
    }),
    clusterId: integer({
      property: 'aeron.cluster.id',
      default: 0,
      doc: 'Cluster id, which distinguishes the counters of backups that share a media driver.',
    }),
    clusterDirectoryName: text({
      property: 'aeron.cluster.dir',
      isBasic: true,
      default: 'aeron-cluster',
      doc: 'Directory for the index of the copied snapshots and log (the recording log). The directory is created if it does not exist.',
    }),
    markFileDirectoryName: text({
      property: 'aeron.cluster.mark.file.dir',
      doc: 'Directory of the mark file, which is the lock file of the backup and holds its error log. Defaults to the cluster directory.',
    }),
    aeronDirectoryName: text({
      property: 'aeron.dir',
      isBasic: true,
      doc: "Directory of the media driver. Unset: the current user's default directory.",
    }),
    fileAccess: fileAccessSetting,
    errorBufferLength: size({
      property: 'aeron.cluster.error.buffer.length',
      default: '1m',
      min: '1m',
      max: '1g',
      doc: 'Size of the error log, which the backup keeps in its mark file.',
    }),
  },
  'Backup',
);
