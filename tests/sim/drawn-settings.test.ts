// SPDX-License-Identifier: Apache-2.0
/** The tables of tests/settings must keep up with the product's tables of settings and channel parameters. */
import { existsSync, readdirSync } from 'node:fs';
import { URI_PARAMETERS } from '../../packages/codecs/src/uri/uri-parameters.ts';
import { PARTS } from '../../tools/docs/settings-page.ts';
import { cycleLengthOf, drawSettings, propertiesAt, unusedValues, VALUES } from '../settings/draw.ts';

const SETTINGS = PARTS.flatMap(({ tables }) => tables)
  .flatMap(({ rows }) => Object.entries(rows))
  .map(([key, setting]) => ({ name: setting.property ?? key, setting }));

function valuesOf(name: string): readonly string[] {
  const row = VALUES[name];
  return row !== undefined && 'values' in row ? row.values : [];
}

it('each setting and channel parameter has values in tests/settings, or a reason why it has none', () => {
  const names = ['preset', ...[...SETTINGS, ...Object.values(URI_PARAMETERS)].map(({ name }) => name)];
  const needed = Object.values(VALUES).flatMap((row) => ('needs' in row ? Object.keys(row.needs ?? {}) : []));
  // The row of an ignored setting has its reason already.
  const ignored = SETTINGS.filter(({ setting }) => setting.ignoredBecause !== undefined).map(({ name }) => name);
  expect(names.filter((name) => !(name in VALUES || ignored.includes(name)))).toEqual([]);
  expect([...Object.keys(VALUES), ...needed].filter((name) => !names.includes(name))).toEqual([]);
});

it('each preset is drawn', () => {
  const packages = new URL('../../packages/', import.meta.url);
  const presets = readdirSync(packages).flatMap((name) => {
    const directory = new URL(`${name}/presets`, packages);
    return existsSync(directory)
      ? readdirSync(directory).map((file) => `${name}/${file.replace('.properties', '')}`)
      : [];
  });
  expect([...valuesOf('preset')].sort()).toEqual(presets.sort());
});

it('the values of a setting are valid, and not only its default', () => {
  const problems = SETTINGS.flatMap(({ name, setting }) => {
    const place = { host: 'localhost', home: '/data', plugins: '/plugins.mjs' };
    const parsed = valuesOf(name).map((text) => setting.parse(propertiesAt({ [name]: text }, place)[name] ?? text));
    const isDefault = parsed.length > 0 && parsed.every(({ value }) => String(value) === String(setting.defaultValue));
    const problem = parsed.find((each) => each.problem)?.problem ?? (isDefault && 'only the default');
    return problem ? [`${name}: ${problem}`] : [];
  });
  expect(problems).toEqual([]);
});

it('the seeds of one night draw all values', () => {
  const draws = (['simulated', 'real'] as const).flatMap((kind) =>
    Array.from({ length: cycleLengthOf(kind) }, (_, index) => drawSettings(12_345 + index, kind)),
  );
  expect(unusedValues(draws)).toEqual([]);
  expect(unusedValues(draws.slice(0, 1))).not.toEqual([]);
});
