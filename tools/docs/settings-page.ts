// SPDX-License-Identifier: Apache-2.0
/** The page docs/reference/CONFIG.md, generated from the settings tables of all packages. */
import { agentSettings } from '../../packages/agent/src/config/agent-config.ts';
import { archiveClientSettings } from '../../packages/archive/src/client/control/archive-client-settings.ts';
import { archiveSettings } from '../../packages/archive/src/config/archive-config.ts';
import { launcherSettings } from '../../packages/archive/src/launcher/archiving-media-driver.ts';
import { clientSettings } from '../../packages/client/src/conductor/client-settings.ts';
import { clusterBackupSettings } from '../../packages/cluster/src/backup/backup-options.ts';
import { clusterClientSettings } from '../../packages/cluster/src/client/cluster-client-settings.ts';
import { consensusModuleSettings } from '../../packages/cluster/src/config/consensus-module-config.ts';
import { containerSettings } from '../../packages/cluster/src/service/container-settings.ts';
import { logSettings } from '../../packages/core/src/config/log-settings.ts';
import type { SettingRows, SettingsGroup, SettingsTable } from '../../packages/core/src/config/settings.ts';
import { settingsMarkdown } from '../../packages/core/src/config/settings-text.ts';
import { driverSettings } from '../../packages/driver/src/config/driver-config.ts';
import { healthSettings } from '../../packages/driver/src/health/health-endpoint.ts';
import { toolSettings } from '../../packages/topics/src/tool/tool-settings.ts';
import { GENERATED, groupedBy, markdownTable } from './markdown.ts';

const INTRODUCTION = `# Settings

${GENERATED}

Most applications run with the defaults. Review the basic settings for production.
\`--help\` of a server shows its basic settings, and \`--help-all\` shows all settings. The sections [further down](#client) have only the advanced ones.

Each property is also an environment variable, in upper case and with underscores: \`aeron.dir\` is \`AERON_DIR\`. The tables list the exceptions. A meaning ends with the allowed values in brackets, apart from the bounds of a 32-bit integer.

## Basic settings`;

const RULES = `## Precedence of options, environment variables and configuration files

In code, an option overrides the environment, and the environment overrides \`properties\`. For a command such as \`aeronmd\`, a properties file
overrides \`-D\`, and \`-D\` overrides the environment. The property names are the same as in Aeron. \`@null\` or an empty value unsets a setting: then the
default applies, regardless of lower-priority sources.

Save properties files and all other text files as UTF-8. A command warns about each line and \`AERON_\` variable that no Aeron program reads. A server does not start if such a line could concern membership or security, or if such a variable resembles one of those settings. The variables that Kubernetes sets for a Service are ignored.

Launchers such as \`aeron-cluster dev\`, \`serve\` and \`connect\` have some defaults of their own. Options, environment variables and properties override these defaults. They do not override the values that a launcher assigns
so that the nodes of one machine do not collide: the directories, the members and their ids, and the archive's control channel, which is the member's archive endpoint.

## Durations and sizes

Options in code, properties, environment variables, command lines and channel URIs use the same format: an integer and a unit, in upper or lower case.

| | units | examples |
| --- | --- | --- |
| duration | \`ns\`, \`us\`, \`ms\`, \`s\`, \`m\` (minutes), \`h\`, \`d\` | \`{ timeoutMs: '30s' }\`, \`--max-age 7d\`, \`aeron:ipc?linger=1m\` |
| size | \`k\`, \`m\`, \`g\`, in steps of 1024 | \`{ maxBytes: '10g' }\`, \`AERON_MTU_LENGTH=8k\`, \`aeron:ipc?term-length=64k\` |

A size without a unit is bytes. The meaning of a duration without a unit depends on where it is set, so always write the unit:

| where | \`5\` means |
| --- | --- |
| an option in code whose name ends in \`Ns\`, a property, an environment variable, a channel URI | 5 ns, as in Java Aeron |
| an option in code whose name does not end in \`Ns\`, \`aeron.driver.timeout\`, a command-line option that \`--help\` shows with \`<ms>\` | 5 ms |
| a command-line option that \`--help\` shows with \`<duration>\` | nothing: it is rejected |

Java does not know the units \`m\`, \`h\` and \`d\`. Our clients therefore convert such durations to seconds when they pass a channel to a driver, an archive or a cluster: \`linger=1m\` arrives as \`linger=60s\`.
Use seconds in a properties file that a Java process reads too.

Booleans are \`true\` or \`false\`, also \`1\`/\`on\` and \`0\`/\`off\`. A number out of range is rejected. The exception is a property or environment variable that Aeron's C driver clamps to its range: our driver also clamps it, and prints a warning.`;

interface Part {
  readonly title: string;
  readonly text: string;
  readonly tables: readonly SettingsTable[];
}

export const PARTS: readonly Part[] = [
  { title: 'Client', text: 'Options of `Aeron.connect`.', tables: [clientSettings] },
  {
    title: 'Media driver',
    text: 'Options of `MediaDriver.launch`, and settings of `aeronmd`.',
    tables: [driverSettings],
  },
  {
    title: 'Archive',
    text: 'Options of `Archive.launch`, and settings of `aeron-archive`.',
    tables: [archiveSettings, launcherSettings],
  },
  {
    title: 'Archive client',
    text: 'Options of `ArchiveClient.connect` and `AeronArchive.connect`.',
    tables: [archiveClientSettings],
  },
  {
    title: 'Consensus module',
    text: 'Options of `ConsensusModule.launch`, and settings of `aeron-cluster`.',
    tables: [consensusModuleSettings],
  },
  {
    title: 'Clustered service',
    text: 'Options of `ClusteredServiceContainer.launch`, and settings of `aeron-cluster`.',
    tables: [containerSettings],
  },
  {
    title: 'Cluster client',
    text: 'Options of `ClusterClient.connect` and `AeronCluster.connect`.',
    tables: [clusterClientSettings],
  },
  {
    title: 'Cluster backup',
    text: 'Options of `ClusterBackup.launch`, and settings of `cluster-tool backup`.',
    tables: [clusterBackupSettings],
  },
  {
    title: 'Event logging',
    text: 'Options of `installEventLog`. They are also settings of our servers if `@aeron/agent` is installed, and of any process started with `--import @aeron/agent/register`.',
    tables: [agentSettings],
  },
];

/** The basic settings by their owner. One that several parts read, such as `aeron.dir`, is listed with the first. */
export function basicSettings(): Record<string, SettingRows> {
  const owners = {
    'Drivers and keys': [driverSettings, healthSettings, logSettings],
    Archives: [archiveSettings],
    'Members of a cluster': [consensusModuleSettings, containerSettings],
    'Topic servers': [toolSettings],
    Clients: [clientSettings, clusterClientSettings],
  };
  const listed = new Set<string>();
  const isNew = (name: string): boolean => !listed.has(name) && Boolean(listed.add(name));
  return Object.fromEntries(
    Object.entries(owners).map(([title, tables]) => {
      const rows = tables.flatMap(({ rows: each }: SettingsTable) => Object.entries(each));
      return [
        title,
        Object.fromEntries(rows.filter(([key, { isBasic, property }]) => isBasic && isNew(property ?? key))),
      ];
    }),
  );
}

export function settingsPage(): string {
  const described = new Map<string, string>();
  return [
    INTRODUCTION,
    ...Object.entries(basicSettings()).flatMap(([title, rows]) => [`### ${title}`, tableOf(rows)]),
    RULES,
    ...PARTS.flatMap(({ title, text, tables }) => [
      `## ${title}`,
      text,
      ...tables.flatMap(({ groups }) => groups.flatMap((group) => folded(group, title, described))),
    ]),
    '## Without effect',
    'These Aeron settings are accepted but have no effect. A component reports them at startup.',
    ignoredTable(),
  ]
    .join('\n\n')
    .concat('\n');
}

/**
 * Omits the settings that the page describes elsewhere: the basic ones, those without effect, and those that an earlier
 * part has with the same default, bounds and meaning.
 *
 * @param described the part that has described each row so far, by the text of that row.
 */
function folded({ title, rows }: SettingsGroup, part: string, described: Map<string, string>): string[] {
  const basicRows = Object.values(basicSettings()).flatMap((each) => Object.values(each));
  const effective = Object.entries(rows).filter(([, row]) => row.ignoredBecause === undefined);
  const places = groupedBy(effective, ([key, row]) => {
    const text = settingsMarkdown({ [key]: row });
    const place = basicRows.includes(row) ? 'Basic settings' : (described.get(text) ?? part);
    described.set(text, place);
    return place;
  });
  const others = places.find(([place]) => place === part)?.[1] ?? [];
  // A basic setting of only one part needs no pointer, because it is listed under that part's name.
  const isShared = ([, row]: (typeof effective)[number]): boolean =>
    PARTS.filter(({ tables }) => tables.some((table) => Object.values(table.rows).includes(row))).length > 1;
  const elsewhere = places
    .map(([place, same]) => [place, place === 'Basic settings' ? same.filter(isShared) : same] as const)
    .filter(([place, same]) => place !== part && same.length > 0)
    .map(([place, same]) => {
      const link = `[${place}](#${place.toLowerCase().replaceAll(' ', '-')})`;
      return `See ${link} for ${same.map(([key]) => `\`${key}\``).join(', ')}.`;
    });
  const table = tableOf(Object.fromEntries(others));
  return [
    ...(elsewhere.length + others.length > 0 ? [`### ${title}`] : []),
    ...elsewhere,
    ...(others.length > 0 ? [`<details><summary>Settings (${others.length})</summary>\n\n${table}\n\n</details>`] : []),
  ];
}

/** Most settings have no bounds, so those follow the meaning instead of taking a column. A meaning is not repeated. */
function tableOf(rows: SettingRows): string {
  const firstKeys = new Map<string, string>();
  const lines = settingsMarkdown(rows)
    .split('\n')
    .slice(2)
    .map((line) => {
      const [key = '', property, value, bounds = '', meaning = ''] = line.slice(2, -2).split(' | ');
      const first = firstKeys.getOrInsert(meaning, key);
      const allowed = bounds.replace(/≥ -2147483648|≤ 2147483647/g, '').trim();
      const text = first === key ? meaning : `As ${first}.`;
      return `| ${key} | ${property} | ${value} | ${allowed === '' ? text : `${text} (${allowed})`} |`;
    });
  return [markdownTable(['option', 'property', 'default', 'meaning'], []), ...lines].join('\n');
}

function ignoredTable(): string {
  const lines = PARTS.flatMap(({ title, tables }) => {
    const ignored = tables.flatMap(({ rows }) => Object.values(rows)).filter((row) => row.ignoredBecause !== undefined);
    return groupedBy(ignored, (row) => row.ignoredBecause ?? '').map(([reason, rows]) => [
      title,
      rows.map(({ property }) => `\`${property}\``).join(', '),
      reason,
    ]);
  });
  return markdownTable(['part', 'property', 'reason'], lines);
}
