// SPDX-License-Identifier: Apache-2.0
/** Finds the counters of a member among those of its media driver. */
import { type CountersReader, NULL_COUNTER_ID } from '@aeron/core';
import { CLUSTER_KEY, RECOVERY_KEY, type RecoveryFacts } from './cluster-counter-details.ts';
import { CLUSTER_COUNTERS, type ClusterCounterName } from './cluster-counters.ts';

/**
 * Finds the newest counter of a kind. Those of a predecessor stay until the media driver has removed its client.
 *
 * @returns the id of the counter, or NULL_COUNTER_ID.
 * @source aeron-cluster/ClusterCounters, aeron-cluster/RecoveryState
 */
export function findClusterCounter(counters: CountersReader, name: ClusterCounterName, clusterId: number): number {
  const { typeId } = CLUSTER_COUNTERS[name];
  const offset = name === 'RECOVERY_STATE' ? RECOVERY_KEY.clusterId : CLUSTER_KEY.clusterId;
  let newestId = NULL_COUNTER_ID;
  for (let id = counters.nextAllocated(0); id !== NULL_COUNTER_ID; id = counters.nextAllocated(id + 1)) {
    if (counters.getCounterTypeId(id) === typeId && counters.getCounterKey(id).getInt32(offset) === clusterId) {
      const isNewer =
        newestId === NULL_COUNTER_ID ||
        counters.getCounterRegistrationId(id) > counters.getCounterRegistrationId(newestId);
      newestId = isNewer ? id : newestId;
    }
  }
  return newestId;
}

/** Reads the key of a recovery counter. */
export function readRecoveryFacts(counters: CountersReader, counterId: number): RecoveryFacts {
  const key = counters.getCounterKey(counterId);
  const leadershipTermId = key.getInt64Unaligned(RECOVERY_KEY.leadershipTermId);
  const serviceCount = key.getInt32(RECOVERY_KEY.serviceCount);
  return {
    leadershipTermId,
    serviceCount,
    logPosition: key.getInt64Unaligned(RECOVERY_KEY.logPosition),
    timestamp: key.getInt64Unaligned(RECOVERY_KEY.timestamp),
    snapshotRecordingIds: Array.from({ length: leadershipTermId === -1 ? 0 : serviceCount }, (_, serviceId) =>
      key.getInt64Unaligned(RECOVERY_KEY.snapshotRecordingIds + 8 * serviceId),
    ),
  };
}
