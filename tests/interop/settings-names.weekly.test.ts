// SPDX-License-Identifier: Apache-2.0
/**
 * Each property of a Java component is a row of our component's table, so it has an effect or reports that it has none.
 */
import { execFileSync } from 'node:child_process';
import type { SettingsTable } from '@aeron/core/internal';
import { archiveClientSettings } from '../../packages/archive/src/client/control/archive-client-settings.ts';
import { archiveSettings } from '../../packages/archive/src/config/archive-config.ts';
import { clientSettings } from '../../packages/client/src/conductor/client-settings.ts';
import { clusterBackupSettings } from '../../packages/cluster/src/backup/backup-options.ts';
import { clusterClientSettings } from '../../packages/cluster/src/client/cluster-client-settings.ts';
import { consensusModuleSettings } from '../../packages/cluster/src/config/consensus-module-config.ts';
import { containerSettings } from '../../packages/cluster/src/service/container-settings.ts';
import { driverSettings } from '../../packages/driver/src/config/driver-config.ts';
import { peerArguments } from './support/java-jar.ts';
import { JAVA_AERON_VERSION } from './support/java-versions.ts';

const COMPONENTS: readonly [javaClass: string, tables: readonly SettingsTable[]][] = [
  ['CommonContext', [driverSettings, clientSettings]],
  ['Aeron$Configuration', [clientSettings]],
  ['driver.Configuration', [driverSettings]],
  ['archive.Archive$Configuration', [archiveSettings]],
  ['archive.client.AeronArchive$Configuration', [archiveClientSettings, archiveSettings]],
  ['cluster.ConsensusModule$Configuration', [consensusModuleSettings]],
  ['cluster.service.ClusteredServiceContainer$Configuration', [containerSettings, consensusModuleSettings]],
  ['cluster.client.AeronCluster$Configuration', [clusterClientSettings]],
  ['cluster.ClusterBackup$Configuration', [clusterBackupSettings]],
];

it.each(COMPONENTS)('knows each property of io.aeron.%s', (javaClass, tables) => {
  const classPath = peerArguments(JAVA_AERON_VERSION).find((word) => word.includes('aeron-all')) ?? '';
  const args = ['-constants', '-cp', classPath, `io.aeron.${javaClass}`];
  const constants = execFileSync('javap', args, { encoding: 'utf8' });
  const properties = Array.from(constants.matchAll(/_PROP_NAME = "(.+)"/g), ([, name]) => name);
  const known = tables.flatMap(({ rows }) => Object.values(rows).map(({ property }) => property));
  expect(properties).not.toEqual([]);
  expect(properties.filter((name) => !known.includes(name))).toEqual([]);
});
