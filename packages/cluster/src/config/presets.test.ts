// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { archiveSettings } from '@aeron/archive/internal';
import { resolveSettings, type SettingsTable } from '@aeron/core/internal';
import { parseProperties } from '@aeron/core/internal-testing';
import { driverSettings } from '@aeron/driver/internal';
import { containerSettings } from '../service/container-settings.ts';
import { consensusModuleSettings } from './consensus-module-config.ts';

const TABLES: readonly SettingsTable[] = [driverSettings, archiveSettings, consensusModuleSettings, containerSettings];

function javaPreset(directory: string): Record<string, string> {
  const path = join(__dirname, '..', '..', '..', directory, 'presets', 'java.properties');
  return parseProperties(readFileSync(path, 'utf8'), path);
}

describe('the preset java.properties', () => {
  const properties = javaPreset('cluster');

  it('has valid values of existing settings', () => {
    const known = TABLES.flatMap(({ rows }) => Object.values(rows).map(({ property }) => property));
    expect(known).toEqual(expect.arrayContaining(Object.keys(properties)));
    for (const table of TABLES) {
      expect(() => resolveSettings(table, { properties })).not.toThrow();
    }
  });

  it('includes those of archive and driver', () => {
    expect(properties).toMatchObject(javaPreset('archive'));
    expect(javaPreset('archive')).toMatchObject(javaPreset('driver'));
  });
});
