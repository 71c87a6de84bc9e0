// SPDX-License-Identifier: Apache-2.0
/** The settings of a service container, resolved. */
import { defaultAeronDirectory } from '@aeron/codecs/internal';
import {
  ConfigurationError,
  type Files,
  type Host,
  resolveSettings,
  type SettingsOptions,
  type SettingsSources,
} from '@aeron/core/internal';
import type { AppVersionValidator } from '../../config/app-version.ts';
import { type ContainerSettings, containerSettings } from './container-settings.ts';

/**
 * The settings that a user may give. Each setting has the property and the environment variable of the reference as
 * well.
 */
export type ContainerSettingsOptions = SettingsOptions<typeof containerSettings>;

/** Settings that are unset in the table and follow from others. */
export interface DerivedContainerSettings {
  /** Undefined if major versions must be equal. */
  readonly appVersionValidator?: AppVersionValidator | undefined;
  readonly serviceName: string;
  /** An absolute path, as are the next two. */
  readonly aeronDirectoryName: string;
  readonly clusterDirectoryName: string;
  readonly markFileDirectoryName: string;
}

/** Every setting, resolved and checked. */
export type ContainerConfig = Omit<ContainerSettings, keyof DerivedContainerSettings> & DerivedContainerSettings;

/** @throws ConfigurationError with everything that is wrong. */
export function resolveContainerConfig(
  sources: SettingsSources<typeof containerSettings>,
  { host, files }: { readonly host: Host; readonly files: Pick<Files, 'canonical'> },
): ContainerConfig {
  const settings = resolveSettings(containerSettings, sources);
  const { clusterId, serviceId } = settings;
  const invalid = settings.skipPositions.find((position) => !/^[1-9]\d{0,14}$/.test(position));
  if (invalid !== undefined) {
    throw new ConfigurationError(
      `expected the log position of an entry: aeron.cluster.service.skip.positions=${invalid}`,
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
