// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { declaredVersions } from '@aeron/cluster/config/snapshot-versions';
import { environmentNameOf } from '@aeron/core/config/settings';
import { resolveSettings, settingsTable } from '@aeron/core/internal';

const RELEASED = [
  'default timeoutNs aeron.timeout 10s',
  'export client Message',
  'export client Old',
  'member Message text',
  'member Old size',
  'option aeronmd --peers',
];

/** Jest can't load the ES module itself. */
function unexplained(changelog: string, current: readonly string[]): string[] {
  const input = JSON.stringify({ release: 'b', released: RELEASED, current, changelog });
  const program = `import('./upgrading.mjs').then((m) => console.log(JSON.stringify(m.unexplainedChanges(${input}))))`;
  return JSON.parse(execFileSync(process.execPath, ['--eval', program], { cwd: __dirname, encoding: 'utf8' }));
}

describe('a released name that is gone', () => {
  const current = ['default timeoutNs aeron.timeout 5s', 'export client Message'];
  const steps = '`aeron.timeout`, `Old`, `Message.text()`, `--peers`';
  const gone = RELEASED.filter((line) => !/Message$|size$/.test(line));

  it.each([
    ['is explained for its release', `## Upgrading\n### From b\n${steps}\n`, []],
    ['is explained for a later release', `## Upgrading\n### From c\n${steps}\n### From b\n`, []],
    ['is explained only for an earlier release', `## Upgrading\n### From b\n### From a\n${steps}\n`, gone],
    ['is named in another section', `## Upgrading\n### From b\n## 0.1.0\n${steps}\n`, gone],
    ['is named only in prose', `## Upgrading\n### From b\n${steps.replaceAll('`', '')}\n`, gone],
  ])('%s', (_, changelog, expected) => expect(unexplained(changelog, current)).toEqual(expected));
});

describe('a removed setting is rejected', () => {
  const directory = join(__dirname, 'released');
  const page = readFileSync(join(__dirname, '..', '..', 'docs', 'reference', 'CONFIG.md'), 'utf8');
  const removed = readdirSync(directory)
    .flatMap((file) => readFileSync(join(directory, file), 'utf8').match(/(?<=^setting property ).*/gm) ?? [])
    .filter((property) => !page.includes(`| \`${property}\` |`));

  it.each(removed)('%s', (property) => {
    for (const sources of [
      { properties: { [property]: '1' } },
      { environment: { [environmentNameOf(property)]: '1' } },
    ]) {
      expect(() => resolveSettings(settingsTable({}), sources)).toThrow(
        expect.objectContaining({ code: 'CONFIGURATION' }),
      );
    }
  });

  it('readsSnapshotsUpTo', () => {
    expect(() => declaredVersions(1, { readsSnapshotsUpTo: '2.0.0' } as object)).toThrow(
      expect.objectContaining({ code: 'INVALID_ARGUMENT' }),
    );
  });
});
