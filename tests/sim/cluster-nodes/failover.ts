// SPDX-License-Identifier: Apache-2.0
/** How long a change of leader takes, and how long it may take. */
import type { SimulatedCluster } from '@aeron/cluster/testing';

const TIMEOUT_MS = 120_000;

export function failoverLimitMs(syncMs: number, leaderTimeoutMs = 1500): number {
  return leaderTimeoutMs + 1000 + 12 * syncMs;
}

/** @returns the virtual time from `endTerm` to the first commit of a later term. */
export async function timeNextTerm(cluster: SimulatedCluster, endTerm: () => unknown): Promise<number> {
  const termId = (): number => cluster.leader?.leadershipTermId ?? -1;
  const commitPosition = (): number => cluster.leader?.counter('COMMIT_POSITION')?.get() ?? 0;
  const [startMs, lastTermId] = [cluster.nowMs, termId()];
  endTerm();
  await cluster.until(() => termId() > lastTermId, TIMEOUT_MS);
  const basePosition = commitPosition();
  await cluster.until(() => commitPosition() > basePosition);
  return cluster.nowMs - startMs;
}
