// SPDX-License-Identifier: Apache-2.0
import type { AgentTerminationError } from '@aeron/core/internal';
import type { ConsensusModuleConfig } from '../../config/consensus-module-config.ts';
import { restartRequest } from '../../restart-request.ts';
import type { ModuleDependencies } from '../module-dependencies.ts';

/** The topic of `Readiness` from the discovery of damage until the member has caught up. */
export const REPAIR_TOPIC = 'repair';

export function canRepair({ members, rejoinEnabled }: ConsensusModuleConfig): boolean {
  return rejoinEnabled && members.length > 1;
}

/** Lets the next start replace log and snapshots by those of the other members. @returns the error to throw. */
export function requestRepair({ config, memberFiles }: ModuleDependencies, reason: string): AgentTerminationError {
  if (canRepair(config)) {
    memberFiles.change({ damage: { reason, isLogEndKnown: true } });
  }
  return restartRequest(reason);
}
