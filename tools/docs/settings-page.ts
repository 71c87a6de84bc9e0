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
import { settingsMarkdown } from '../../packages/core/src/config/settings-text.ts';
import { driverSettings } from '../../packages/driver/src/config/driver-config.ts';
import { GENERATED } from './markdown.ts';

const INTRODUCTION = `# Settings

${GENERATED}

In code, an option overrides the environment, and the environment overrides \`properties\`. For a program such as \`aeronmd\`, a properties file
overrides \`-D\`, and \`-D\` overrides the environment. Names are those of the reference. \`@null\` or an empty value unsets a setting: then the
default holds, whatever a lower source says.

Launchers such as \`aeron-cluster dev\`, \`serve\` and \`connect\` have some defaults of their own. Every source above overrides those. The exception is what a launcher plans
so that the nodes of one machine do not collide: the directories, the members and their ids, and the archive's control channel, which is the member's archive endpoint.

Durations are written as \`500ms\` (\`ns\`, \`us\`, \`ms\`, \`s\`; ns where there is no unit), sizes as \`64k\` (\`k\`, \`m\`, \`g\` of 1024). In code a
plain number is ns where the name ends in \`Ns\`, ms where it ends in \`Ms\`, and bytes for lengths. Booleans are \`true\` or \`false\`,
also \`1\`/\`on\` and \`0\`/\`off\`.`;

export function settingsPage(): string {
  return [
    INTRODUCTION,
    '',
    '## Client',
    '',
    'Options of `Aeron.connect`.',
    '',
    settingsMarkdown(clientSettings, 3),
    '## Media driver',
    '',
    'Options of `MediaDriver.launch`, and settings of `aeronmd`.',
    '',
    settingsMarkdown(driverSettings, 3),
    '## Archive',
    '',
    'Options of `Archive.launch`, and settings of `aeron-archive`.',
    '',
    settingsMarkdown(archiveSettings, 3),
    settingsMarkdown(launcherSettings, 3),
    '## Archive client',
    '',
    'Options of `ArchiveClient.connect` and `AeronArchive.connect`.',
    '',
    settingsMarkdown(archiveClientSettings, 3),
    '## Consensus module',
    '',
    'Options of `ConsensusModule.launch`, and settings of `aeron-cluster`.',
    '',
    settingsMarkdown(consensusModuleSettings, 3),
    '## Clustered service',
    '',
    'Options of `ClusteredServiceContainer.launch`, and settings of `aeron-cluster`.',
    '',
    settingsMarkdown(containerSettings, 3),
    '## Cluster client',
    '',
    'Options of `ClusterClient.connect` and `AeronCluster.connect`.',
    '',
    settingsMarkdown(clusterClientSettings, 3),
    '## Cluster backup',
    '',
    'Options of `ClusterBackup.launch`, and settings of `cluster-tool backup`.',
    '',
    settingsMarkdown(clusterBackupSettings, 3),
    '## Event logging',
    '',
    'Of a process that was started with `--import @aeron/agent/register`, and options of `installEventLog`.',
    '',
    settingsMarkdown(agentSettings, 3),
  ].join('\n');
}
