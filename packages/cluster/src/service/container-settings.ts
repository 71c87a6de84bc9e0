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

const identity = settingsTable(
  {
    clusterId: directorySettings.rows.clusterId,
    serviceId: integer({
      property: 'aeron.cluster.service.id',
      default: 0,
      min: 0,
      max: MAX_SERVICE_ID,
      doc: 'Tells the services of a member apart. Ids begin with 0 and have no gaps.',
    }),
    serviceName: text({
      property: 'aeron.cluster.service.name',
      doc: 'Name of the service in logs and tools. Unset: `clustered-service-<clusterId>-<serviceId>`.',
    }),
    serviceModule: text({
      property: 'aeron.cluster.service.class.name',
      doc:
        'A module, as URL, path or package name, whose export `createService` returns the service. It takes the place of the option ' +
        '`service`.',
    }),
    errorHandlerModule: text({
      property: 'aeron.cluster.service.delegating.error.handler',
      doc:
        'A module whose export `createErrorHandler` returns a function `(error, next)`. It gets each error, and may pass it to `next`, ' +
        'the usual handler. The error log has all errors in any case.',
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
      doc: 'Directory of the member. The service adds its mark file, for tools.',
    }),
    markFileDirectoryName: text({
      property: 'aeron.cluster.mark.file.dir',
      doc: 'Directory of the mark file, which shows that the service is running and holds its error log. Unset: the cluster directory.',
    }),
    errorBufferLength: size({
      property: 'aeron.cluster.service.error.buffer.length',
      default: '1m',
      min: '1m',
      max: String(INT32_MAX - 8192),
      doc: 'Length of the error log in the mark file.',
    }),
    printConfiguration: directorySettings.rows.printConfiguration,
  },
  'Service',
);

const channels = settingsTable(
  {
    controlChannel: channelSettings.rows.controlChannel,
    serviceStreamId: channelSettings.rows.serviceStreamId,
    consensusModuleStreamId: channelSettings.rows.consensusModuleStreamId,
    replayChannel: channelSettings.rows.replayChannel,
    replayStreamId: channelSettings.rows.replayStreamId,
    snapshotChannel: text({
      property: 'aeron.cluster.snapshot.channel',
      default: 'aeron:ipc?alias=snapshot',
      doc: 'Channel on which the service writes its snapshots to the archive. Without a term length, it gets one that fits the longest message, if that is known.',
    }),
    snapshotStreamId: integer({
      property: 'aeron.cluster.snapshot.stream.id',
      default: 106,
      doc: 'Stream id of these snapshots.',
    }),
    archiveControlChannel: channelSettings.rows.archiveControlChannel,
    archiveControlStreamId: channelSettings.rows.archiveControlStreamId,
  },
  'Channels of the service',
);

const work = settingsTable(
  {
    isRespondingService: boolean({
      property: 'aeron.cluster.service.responder',
      default: true,
      doc: 'Whether the service sends to clients. False saves the publications to them.',
    }),
    egressQueueBytes: size({
      property: 'aeron.cluster.service.egress.queue.bytes',
      default: '16m',
      min: '1k',
      doc: 'Memory for the messages that wait for a client that reads slowly; each takes 352 bytes besides its own. With more, its session is closed. All sessions of one caller together get four times as much, and all callers together an eighth of the heap, or twice this value if that is more.',
    }),
    checksDivergence: boolean({
      property: 'aeron.cluster.service.divergence.check',
      default: true,
      doc: 'Whether members compare hashes of what their services do. A member that differs from the majority rebuilds its state.',
    }),
    skipPositions: list({
      property: 'aeron.cluster.service.skip.positions',
      default: '',
      doc: 'Log positions of entries on which the service hangs, separated by commas. The service skips them. Set it alike on all members.',
    }),
    logFragmentLimit: integer({
      property: 'aeron.cluster.log.fragment.limit',
      default: 1000,
      min: 1,
      doc: "Most fragments of the log in a duty cycle. Those of one entry count as two. Java Aeron's default is 50.",
    }),
    idleStrategy: idleStrategySetting('aeron.cluster.idle.strategy', 'wake', 'the service'),
    idleStrategyInitArgs: idleStrategyArgsSetting('aeron.cluster.idle.strategy'),
    cycleThresholdNs: duration({
      property: 'aeron.cluster.service.cycle.threshold',
      default: '100ms',
      doc: 'Longer duty cycles are counted.',
    }),
    snapshotDurationThresholdNs: duration({
      property: 'aeron.cluster.service.snapshot.threshold',
      default: '1s',
      doc: 'Snapshots that take longer are counted.',
    }),
  },
  'Work of the service',
);

/** The settings of a service container, one row each. */
export const containerSettings = joinSettings(identity, channels, work);

/** The settings as given, with defaults. */
export type ContainerSettings = SettingsConfig<typeof containerSettings>;

// The settings of a service container, resolved.

/**
 * The settings that a user may give as options. Each setting can also be given by the same property or environment
 * variable as in Java Aeron.
 */
export type ContainerSettingsOptions = SettingsOptions<typeof containerSettings>;

/** The settings that have no default in the settings table, and are derived from other settings. */
export interface DerivedContainerSettings {
  /** Decides which other versions of the application are accepted. If it is undefined, major versions must be equal. */
  readonly appVersionValidator?: AppVersionValidator | undefined;
  readonly serviceName: string;
  /** An absolute path, as are the next two. */
  readonly aeronDirectoryName: string;
  readonly clusterDirectoryName: string;
  readonly markFileDirectoryName: string;
}

/** Every setting, resolved and checked. */
export type ContainerConfig = Omit<ContainerSettings, keyof DerivedContainerSettings> & DerivedContainerSettings;

/** @throws ConfigurationError that lists all problems. */
export function resolveContainerConfig(
  sources: SettingsSources<typeof containerSettings>,
  { host, files }: { readonly host: Host; readonly files: Pick<Files, 'canonical'> },
): ContainerConfig {
  const settings = resolveSettings(containerSettings, sources);
  const { clusterId, serviceId } = settings;
  const invalid = settings.skipPositions.find((position) => !/^[1-9]\d{0,14}$/.test(position));
  if (invalid !== undefined) {
    throw new ConfigurationError(
      withFields`expected the log position of an entry: aeron.cluster.service.skip.positions=${invalid}`,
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
