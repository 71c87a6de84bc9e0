// SPDX-License-Identifier: Apache-2.0
/** The check that `aeron-cluster` offers to container engines before the start. */

import { ConfigurationError, nodePlatform } from '@aeron/core/internal';
import { EXIT_FAILURE, type ProgramCall } from '@aeron/core/program';
import { examineConfig, formatFinding } from './config-doctor.ts';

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
