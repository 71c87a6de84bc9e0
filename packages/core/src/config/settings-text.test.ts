// SPDX-License-Identifier: Apache-2.0
import { resolveSettings } from './resolve-settings.ts';
import { duration, ignored, integer, size } from './setting-kinds.ts';
import { joinSettings, settingsTable } from './settings.ts';
import { describeSettings, helpText, ignoredSettingNotices, settingsMarkdown } from './settings-text.ts';

const table = joinSettings(
  settingsTable(
    {
      timerIntervalNs: duration({
        property: 'aeron.timer.interval',
        default: '1s',
        min: '1us',
        doc: 'How often, in <user> time.',
      }),
      onlyOption: integer({ default: 3, doc: 'Set by options alone.' }),
    },
    'Timing',
  ),
  settingsTable(
    {
      termLength: size({
        property: 'aeron.term',
        uriParameter: 'term-length',
        max: '1g',
        doc: `Long ${'word '.repeat(40)}end.`,
      }),
    },
    'Terms',
  ),
);

describe('the text of a settings table', () => {
  it('shows help by group, with default and limits, wrapped to the terminal', () => {
    const lines = helpText([table], true).split('\n');
    expect(lines[0]).toBe('Timing:');
    expect(lines).toContain('  aeron.timer.interval=1s  [≥ 1us]');
    expect(lines).toContain('  aeron.term=  [≤ 1g]');
    expect(lines.every((line) => line.length <= 100)).toBe(true);
    expect(lines.join(' ')).not.toContain('onlyOption');
    expect(lines.join(' ').match(/word/g)).toHaveLength(40);
  });

  it('documents option, property, default, limits and channel parameter', () => {
    const page = settingsMarkdown(table.rows);
    expect(page).toContain(
      '| `timerIntervalNs` | `aeron.timer.interval` | `1s` | ≥ 1us | How often, in \\<user> time. |',
    );
    expect(page).toContain('| `onlyOption` | – | `3` |  | Set by options alone. |');
    expect(page).toContain('| unset | ≤ 1g |');
    expect(page).toContain('Channel parameter `term-length`.');
  });

  it('prints a configuration in the format of its input', () => {
    const config = resolveSettings(table, { options: { timerIntervalNs: 5e6, termLength: 65536 } });
    expect(describeSettings(table, config)).toBe('aeron.timer.interval=5ms\nonlyOption=3\naeron.term=64k');
    expect(describeSettings(table, resolveSettings(table, {}))).toContain('aeron.term=');
  });
});

describe('an ignored setting', () => {
  const info = { property: 'aeron.ticks', min: 2, doc: 'Ticks of the wheel.' };
  const wheel = settingsTable({ ticks: ignored(integer(info), 'there is no wheel') });
  const noticesFor = (properties: Record<string, string>) =>
    ignoredSettingNotices(wheel, resolveSettings(wheel, { properties }));

  it('is reported only if it is given, and is still validated', () => {
    expect(noticesFor({})).toEqual([]);
    expect(noticesFor({ 'aeron.ticks': '64' })).toEqual([
      'aeron.ticks=64 has no effect here, because there is no wheel',
    ]);
    expect(() => noticesFor({ 'aeron.ticks': '1' })).toThrow('aeron.ticks=1');
  });

  it('is marked in the documentation', () => {
    expect(settingsMarkdown(wheel.rows)).toContain(
      'Ticks of the wheel. It has no effect here, because there is no wheel.',
    );
  });

  it('has no default, which would be reported at each start', () => {
    expect(() => ignored(integer({ ...info, default: 128 }), 'there is no wheel')).toThrow('must have no default');
  });
});
