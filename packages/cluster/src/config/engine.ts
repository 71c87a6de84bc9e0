// SPDX-License-Identifier: Apache-2.0
/**
 * The levels of our own replicated rules: those of typed services and topics. The log says which level applies, so
 * members of two builds compute the same results. See ADR 286, which also says how to change a rule.
 */
import { AgentTerminationError, COMMIT, VERSION } from '@aeron/core/internal';

/** What the code of a member can run. */
export interface Engine {
  /** The release and its commit. */
  readonly build: string;
  readonly oldestLevel: number;
  readonly newestLevel: number;
}

export const ENGINE: Engine = { build: `${VERSION}+${COMMIT}`, oldestLevel: 1, newestLevel: 1 };

/** @throws AgentTerminationError that says what to do, because other rules would change past results. */
export function requireLevel({ build, oldestLevel, newestLevel }: Engine, engineLevel: number): void {
  const details = `engineLevel=${engineLevel} build=${build} levels=${oldestLevel}..${newestLevel}`;
  if (engineLevel > newestLevel) {
    const advice = 'Install the newer release again: a level that has begun cannot be rolled back';
    throw new AgentTerminationError(`this release is too old for the engine level of the data: ${details}. ${advice}`);
  }
  if (!(engineLevel >= oldestLevel)) {
    const advice = 'Upgrade one release at a time, and let the level rise after each';
    throw new AgentTerminationError(`this release is too new for the engine level of the data: ${details}. ${advice}`);
  }
}
