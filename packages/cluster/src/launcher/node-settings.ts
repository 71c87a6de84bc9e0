// SPDX-License-Identifier: Apache-2.0
/** The settings that the node commands accept, as their help lists them. */
import { archiveSettings } from '@aeron/archive/internal';
import type { SettingRows, SettingsTable } from '@aeron/core/internal';
import { driverSettings } from '@aeron/driver/internal';
import { consensusModuleSettings } from '../config/consensus-module-config.ts';
import { containerSettings } from '../service/container-settings.ts';
import { type NodeSources, SNAPSHOT_DEFAULTS, SYNC_DEFAULTS } from './node-defaults.ts';

/**
 * The settings tables of all parts of a node, with the defaults that a launcher gives them.
 *
 * @param replacedProperties the properties for which the command has its own options. Its help does not list them among
 *   the basic settings.
 */
export function nodeSettings(
  commandDefaults: NodeSources['properties'] = {},
  replacedProperties: readonly string[] = [],
): SettingsTable[] {
  const defaults: NodeSources['properties'] = {
    ...SNAPSHOT_DEFAULTS,
    ...SYNC_DEFAULTS,
    'aeron.cluster.storage.reserve.bytes': '(the archive’s low storage threshold plus four segments)',
    ...commandDefaults,
  };
  const applyDefaults = (rows: SettingRows): SettingRows =>
    Object.fromEntries(
      Object.entries(rows).map(([key, row]) => {
        const { property = '', isBasic = false, defaultText } = row;
        const own = defaults[property];
        return [
          key,
          {
            ...row,
            defaultText: own === undefined ? defaultText : (row.format(row.parse(own).value) ?? own),
            isBasic: isBasic && !replacedProperties.includes(property),
          },
        ];
      }),
    );
  return [driverSettings, archiveSettings, consensusModuleSettings, containerSettings].map(({ rows, groups }) => ({
    rows,
    groups: groups.map(({ title, rows: own }) => ({ title, rows: applyDefaults(own) })),
  }));
}
