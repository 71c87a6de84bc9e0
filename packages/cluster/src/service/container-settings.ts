// SPDX-License-Identifier: Apache-2.0
/**
 * The settings of a service container.
 *
 * @source aeron-cluster/ClusteredServiceContainer.Context
 */

import { defaultAeronDirectory } from '@aeron/codecs/internal';
import {
  boolean,
  ConfigurationError,
  duration,
  type Files,
  type Host,
  INT32_MAX,
  idleStrategyArgsSetting,
  idleStrategySetting,
  integer,
  joinSettings,
  list,
  resolveSettings,
  type SettingsConfig,
  type SettingsOptions,
  type SettingsSources,
  settingsTable,
  size,
  text,
  withFields,
} from '@aeron/core/internal';
import { channelSettings } from '../config/channel-settings.ts';
import { directorySettings } from '../config/directory-settings.ts';
import type { AppVersionValidator } from '../config/versions.ts';

const MAX_SERVICE_ID = 9;

const identitySettings = settingsTable(
  {
    clusterId: directorySettings.rows.clusterId,
    serviceId: integer({
      property: 'aeron.cluster.service.id',
      default: 0,
      min: 0,
      max: MAX_SERVICE_ID,
      doc: 'Identifies a service within its member. Ids start at 0 and have no gaps.',
    }),
    serviceName: text({
      property: 'aeron.cluster.service.name',
      doc: 'Name of the service in logs and tools. Defaults to `clustered-service-<clusterId>-<serviceId>`.',
    }),
    serviceModule: text({
      property: 'aeron.cluster.service.class.name',
      doc:
        'Module (URL, path or package name) to load the service from. Its export `createService` must return the service. Use this setting instead of the option ' +
        '`service`.',
    }),
    errorHandlerModule: text({
      property: 'aeron.cluster.service.delegating.error.handler',
      doc: 'Module whose export `createErrorHandler` must return a function `(error, next)`. `next` is the default handler. Each error also goes to the error log.',
    }),
    appVersion: directorySettings.rows.appVersion,
    isAppVersionStrict: directorySettings.rows.isAppVersionStrict,
    acceptedSnapshotVersion: directorySettings.rows.acceptedSnapshotVersion,
    acceptsChangedCode: directorySettings.rows.acceptsChangedCode,
    appVersionValidatorModule: directorySettings.rows.appVersionValidatorModule,
    aeronDirectoryName: directorySettings.rows.aeronDirectoryName,
    driverTimeoutMs: directorySettings.rows.driverTimeoutMs,
    fileAccess: directorySettings.rows.fileAccess,
    clusterDirectoryName: text({
      property: 'aeron.cluster.dir',
      isBasic: true,
      default: 'aeron-cluster',
      doc: "The member's cluster directory. The service creates its mark file there, so that tools can find the service and read its error log.",
    }),
    markFileDirectoryName: text({
      property: 'aeron.cluster.mark.file.dir',
      doc: 'Directory of the mark file, with the error log. Defaults to the cluster directory.',
    }),
    errorBufferLength: size({
      property: 'aeron.cluster.service.error.buffer.length',
      default: '1m',
      min: '1m',
      max: String(INT32_MAX - 8192),
      doc: 'Size of the error log, which the service keeps in its mark file.',
    }),
    printConfiguration: directorySettings.rows.printConfiguration,
  },
  'Service',
);

const serviceChannelSettings = settingsTable(
  {
    controlChannel: channelSettings.rows.controlChannel,
    serviceStreamId: channelSettings.rows.serviceStreamId,
    consensusModuleStreamId: channelSettings.rows.consensusModuleStreamId,
    replayChannel: channelSettings.rows.replayChannel,
    replayStreamId: channelSettings.rows.replayStreamId,
    snapshotChannel: text({
      property: 'aeron.cluster.snapshot.channel',
      default: 'aeron:ipc?alias=snapshot',
      doc: 'Channel on which the service writes its snapshots to the archive. Without a term length, one is chosen to fit the largest message, if that is known.',
    }),
    snapshotStreamId: integer({
      property: 'aeron.cluster.snapshot.stream.id',
      default: 106,
      doc: 'Stream id on which the service writes its snapshots to the archive.',
    }),
    archiveControlChannel: channelSettings.rows.archiveControlChannel,
    archiveControlStreamId: channelSettings.rows.archiveControlStreamId,
  },
  'Service channels',
);

const executionSettings = settingsTable(
  {
    isRespondingService: boolean({
      property: 'aeron.cluster.service.responder',
      default: true,
      doc: 'Whether the service sends messages to clients. If false, the service opens no response streams (egress publications).',
    }),
    egressQueueBytes: size({
      property: 'aeron.cluster.service.egress.queue.bytes',
      default: '16m',
      min: '1k',
      doc: 'Maximum memory for messages queued for a slow client, including 352 bytes of overhead per message. Above this limit, the session is closed. One caller may use four times as much, and all together twice as much or 1/8 of the heap, whichever is larger.',
    }),
    checksDivergence: boolean({
      property: 'aeron.cluster.service.divergence.check',
      default: true,
      doc: 'Whether members detect divergence, by comparing hashes of the actions of their services with each other, and with a replay of the log.',
    }),
    skipPositions: list({
      property: 'aeron.cluster.service.skip.positions',
      default: '',
      doc: 'Comma-separated log positions of entries to skip, because the service hangs on them. Set the same value on all members.',
    }),
    logFragmentLimit: integer({
      property: 'aeron.cluster.log.fragment.limit',
      default: 1000,
      min: 1,
      doc: "Maximum number of log entries that the service reads in one duty cycle. An entry that is split into fragments counts as two. Java Aeron's default is 50.",
    }),
    idleStrategy: idleStrategySetting('aeron.cluster.idle.strategy', 'wake', 'the service'),
    idleStrategyInitArgs: idleStrategyArgsSetting('aeron.cluster.idle.strategy'),
    cycleThresholdNs: duration({
      property: 'aeron.cluster.service.cycle.threshold',
      default: '100ms',
      doc: 'A longer duty cycle of the service counts as slow.',
    }),
    snapshotDurationThresholdNs: duration({
      property: 'aeron.cluster.service.snapshot.threshold',
      default: '1s',
      doc: 'A longer snapshot counts as slow.',
    }),
  },
  'Service execution',
);

/** The settings of a service container, one row each. */
export const containerSettings = joinSettings(identitySettings, serviceChannelSettings, executionSettings);

/** The settings as the user gave them, with defaults applied, but without derived values. */
export type ContainerSettings = SettingsConfig<typeof containerSettings>;

/** The settings as options. Each can also be given by the same property or environment variable as in Java Aeron. */
export type ContainerSettingsOptions = SettingsOptions<typeof containerSettings>;

/** The settings that have no default in the settings table, and are derived from other settings. */
export interface DerivedContainerSettings {
  /** Decides which other versions of the application are accepted. If it is undefined, major versions must be equal. */
  readonly appVersionValidator?: AppVersionValidator | undefined;
  readonly serviceName: string;
  /** The media driver's directory. This and the other directory names are absolute paths. */
  readonly aeronDirectoryName: string;
  readonly clusterDirectoryName: string;
  readonly markFileDirectoryName: string;
}

/** All settings of the service container, resolved and validated. */
export type ContainerConfig = Omit<ContainerSettings, keyof DerivedContainerSettings> & DerivedContainerSettings;

/** @throws ConfigurationError that lists all problems. */
export function resolveContainerConfig(
  sources: SettingsSources<typeof containerSettings>,
  { host, files }: { readonly host: Host; readonly files: Pick<Files, 'canonical'> },
): ContainerConfig {
  const settings = resolveSettings(containerSettings, sources);
  const { clusterId, serviceId } = settings;
  const invalidSkipPosition = settings.skipPositions.find((position) => !/^[1-9]\d{0,14}$/.test(position));
  if (invalidSkipPosition !== undefined) {
    throw new ConfigurationError(
      withFields`expected the log position of an entry: aeron.cluster.service.skip.positions=${invalidSkipPosition}`,
    );
  }
  const clusterDirectoryName = files.canonical(settings.clusterDirectoryName);
  return Object.freeze({
    ...settings,
    serviceName: settings.serviceName ?? `clustered-service-${clusterId}-${serviceId}`,
    clusterDirectoryName,
    aeronDirectoryName: files.canonical(settings.aeronDirectoryName ?? defaultAeronDirectory(host)),
    markFileDirectoryName: files.canonical(settings.markFileDirectoryName ?? clusterDirectoryName),
  });
}
