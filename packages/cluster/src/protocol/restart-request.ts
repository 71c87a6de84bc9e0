// SPDX-License-Identifier: Apache-2.0
/** A running service cannot load a snapshot, so a member replaces its state by restarting its module and services. */
import { AeronError, AgentTerminationError, isAeronError, type MessageText, withFields } from '@aeron/core/internal';

/** Returns the error that the consensus module or a service throws to request a restart. See `startRestartable`. */
export function restartRequest(reason: MessageText): AgentTerminationError {
  const cause = new AeronError('CLUSTER_RESTART', reason);
  return new AgentTerminationError(withFields`consensus module and services must restart: ${reason}`, { cause });
}

export function isRestartRequest(error: unknown): boolean {
  return isAeronError(error, 'TERMINATED') && isAeronError(error.cause, 'CLUSTER_RESTART');
}
