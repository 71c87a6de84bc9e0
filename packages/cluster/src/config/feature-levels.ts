// SPDX-License-Identifier: Apache-2.0
/**
 * Feature levels are versions of this implementation's replicated logic for typed services and topics. The log records
 * the active level, so members that run different builds compute the same results. See
 * docs/internals/typed-services.md#feature-levels, which also explains how to change a rule.
 */
import { AgentTerminationError, COMMIT, VERSION, withFields } from '@aeron/core/internal';

/** The feature levels that a member's build can run. */
export interface SupportedLevels {
  /** The release version and its Git commit, as `version+commit`. */
  readonly build: string;
  readonly oldestLevel: number;
  readonly newestLevel: number;
}

export const SUPPORTED_LEVELS: SupportedLevels = { build: `${VERSION}+${COMMIT}`, oldestLevel: 1, newestLevel: 4 };

/** Checks that this build supports the feature level of the stored data. @throws AgentTerminationError if not. */
export function requireFeatureLevel({ build, oldestLevel, newestLevel }: SupportedLevels, featureLevel: number): void {
  const levels = `${oldestLevel}..${newestLevel}`;
  const details = withFields`featureLevel=${featureLevel} build=${build} levels=${levels}`;
  if (featureLevel > newestLevel) {
    const advice = 'Install the newer release again, because an activated feature level cannot be rolled back';
    throw new AgentTerminationError(
      withFields`this release is too old for the feature level of the stored data: ${details}. ${advice}`,
    );
  }
  if (!(featureLevel >= oldestLevel)) {
    const advice = 'Upgrade one release at a time, and let the feature level advance after each upgrade';
    throw new AgentTerminationError(
      withFields`this release is too new for the feature level of the stored data: ${details}. ${advice}`,
    );
  }
}
