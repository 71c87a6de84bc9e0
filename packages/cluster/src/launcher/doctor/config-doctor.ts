// SPDX-License-Identifier: Apache-2.0
/** `aeron-cluster config doctor`: finds mistakes in the settings of a node before it starts. It changes nothing. */
import { isAeronError, type Platform } from '@aeron/core/internal';
import { resolveDriverConfig } from '@aeron/driver/internal';
import { type ConsensusModuleConfig, resolveConsensusModuleConfig } from '../../config/consensus-module-config.ts';
import { checkNetwork } from './check-network.ts';
import { checkSecurity } from './check-security.ts';
import { checkSharedMemory } from './check-shared-memory.ts';
import type { Finding } from './finding.ts';

type Values = Readonly<Record<string, string | undefined>>;

export async function examineConfig(
  sources: { readonly properties: Values; readonly environment: Values },
  platform: Platform,
): Promise<Finding[]> {
  try {
    const config = resolveConsensusModuleConfig(sources, platform);
    const driver = resolveDriverConfig(sources, platform);
    const { findings, others } = await checkNetwork(config, platform);
    return [
      checkMemberCount(config),
      ...findings,
      ...(await checkSecurity({ config, driver }, others, platform)),
      checkSharedMemory(config, driver, platform.files.usableSpace(driver.aeronDirectoryName)),
    ];
  } catch (error) {
    if (!isAeronError(error)) {
      throw error;
    }
    return [{ level: 'error', check: 'settings', text: error.message }];
  }
}

export function formatFinding({ level, check, text }: Finding): string {
  return `${level.padEnd('warning'.length)} ${check}: ${text}`;
}

function checkMemberCount({ members: { length }, clusterMemberId, join }: ConsensusModuleConfig): Finding {
  if (join.length > 0) {
    return { level: 'ok', check: 'settings', text: `this member joins the cluster at ${join}` };
  }
  return length % 2 === 0
    ? { level: 'warning', check: 'settings', text: `${length} members survive no more failures than ${length - 1}` }
    : { level: 'ok', check: 'settings', text: `this is member ${clusterMemberId} of ${length}` };
}
