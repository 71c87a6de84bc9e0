// SPDX-License-Identifier: Apache-2.0
/** The command `aeron-cluster config doctor`, with which a container engine can check a node before starting it. */

import { EXIT_FAILURE, nodePlatform } from '@aeron/core/internal';
import type { ProgramContext } from '@aeron/core/internal-program';
import { checkConfig, formatFinding } from './config-doctor.ts';

type CommandContext = Pick<ProgramContext, 'sources' | 'print'>;

/** `aeron-cluster config doctor`. @returns the exit code. */
export async function runDoctor({ sources, print }: CommandContext): Promise<number | undefined> {
  const findings = await checkConfig(sources, nodePlatform());
  for (const finding of findings) {
    print(formatFinding(finding), finding);
  }
  return findings.some(({ level }) => level === 'error') ? EXIT_FAILURE : undefined;
}
