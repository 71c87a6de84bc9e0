// SPDX-License-Identifier: Apache-2.0
/**
 * The cause of a lost session. While the cluster is silent all causes look the same, so only the next session tells
 * them apart.
 */
import { firstTermIdOf } from '../state/replaced-session.ts';
import type { OpenedSession } from './connect/async-connect.ts';

/**
 * The reason why the last session was lost.
 *
 * - `CLUSTER_RESTARTED`: the leader has started since then. A leader of the reference does not tell that, and gives
 *   `LEADER_CHANGED`.
 * - `LEADER_CHANGED`: there was an election, and the new leader did not reach the client in time.
 * - `CONNECTION_LOST`: the leader is the same. The network has failed, or this process was silent for too long.
 * - `CLOSED_BY_SERVICE`: a service has closed the session.
 * - `DRIVER_LOST`: the client has lost its own media driver.
 */
export type SessionLossCause =
  | 'CLUSTER_RESTARTED'
  | 'LEADER_CHANGED'
  | 'CONNECTION_LOST'
  | 'CLOSED_BY_SERVICE'
  | 'DRIVER_LOST';

/** @param lastTermId the last term that the lost session knew. */
export function inferLossCause(lastTermId: number, { detail, leadershipTermId }: OpenedSession): SessionLossCause {
  if (firstTermIdOf(detail) > lastTermId || leadershipTermId < lastTermId) {
    return 'CLUSTER_RESTARTED';
  }
  return leadershipTermId === lastTermId ? 'CONNECTION_LOST' : 'LEADER_CHANGED';
}
