// SPDX-License-Identifier: Apache-2.0
/** What `aeron-cluster` does for container engines: a check before the start, and answers to probes. */

import { defaultAeronDirectory } from '@aeron/codecs/internal';
import { ConfigurationError, nodePlatform, resolveSettings } from '@aeron/core/internal';
import { EXIT_FAILURE, type ProgramCall } from '@aeron/core/program';
import { directorySettings } from '../config/directory-settings.ts';
import { examineConfig, formatFinding } from './doctor/config-doctor.ts';
import { serveHealth } from './health/health-server.ts';
import { NodeHealthReader } from './health/node-health.ts';

type Call = Pick<ProgramCall, 'arguments' | 'sources'>;

/** `aeron-cluster config doctor`. @returns the exit status. */
export async function runDoctor({ arguments: words, sources }: Call): Promise<number | undefined> {
  if (words.join(' ') !== 'config doctor') {
    throw new ConfigurationError(`unknown command: ${words.join(' ')} (expected: config doctor)`);
  }
  const findings = await examineConfig(sources, nodePlatform());
  console.log(findings.map(formatFinding).join('\n'));
  return findings.some(({ level }) => level === 'error') ? EXIT_FAILURE : undefined;
}

/** No-op without an endpoint. */
export async function answerProbes(endpoint: string | undefined, sources: Call['sources']): Promise<void> {
  if (endpoint !== undefined) {
    const platform = nodePlatform();
    const { aeronDirectoryName = defaultAeronDirectory(platform.host), clusterId } = resolveSettings(
      directorySettings,
      sources,
    );
    const health = new NodeHealthReader(platform, { aeronDirectoryName, clusterId });
    await serveHealth(endpoint, () => health.read());
  }
}
