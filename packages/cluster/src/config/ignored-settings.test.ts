// SPDX-License-Identifier: Apache-2.0
import { ignoredSettingNotices, resolveSettings, type SettingsTable } from '@aeron/core/internal';
import { driverSettings } from '@aeron/driver/internal';
import { consensusModuleSettings } from './consensus-module-config.ts';

it.each<[string, SettingsTable]>([
  ['driver', driverSettings],
  ['consensus module', consensusModuleSettings],
])("the %s warns of no ignored setting that has Aeron's default", (_, table) => {
  const rows = Object.values(table.rows).filter(({ aeronDefault }) => aeronDefault !== undefined);
  const properties = Object.fromEntries(rows.map(({ property, aeronDefault }) => [property, aeronDefault]));
  expect(ignoredSettingNotices(table, resolveSettings(table, { properties }))).toEqual([]);
});
