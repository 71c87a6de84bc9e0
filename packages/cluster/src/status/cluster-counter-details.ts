// SPDX-License-Identifier: Apache-2.0
/** The label and key of each counter. This project's tools and Java Aeron's use them to find a counter. */

import { CLUSTER_COUNTERS, type ClusterCounterName } from '@aeron/codecs/internal';
import type { CountersReader } from '@aeron/core';
import { AtomicBuffer, COMMIT, counterReference, GuardedCounter, readCounters, VERSION } from '@aeron/core/internal';

export interface ClusterCounterDetails {
  readonly typeId: number;
  readonly label: string;
  readonly key: AtomicBuffer;
}

/**
 * The snapshots that the services must load.
 *
 * @source aeron-cluster/RecoveryState
 */
export interface RecoveryInfo {
  /** The leadership term of the snapshot, or -1 if there is no snapshot. */
  readonly leadershipTermId: number;
  readonly logPosition: number;
  /** Cluster time of the snapshot. */
  readonly timestamp: number;
  /** Indexed by service id. Empty without a snapshot. */
  readonly snapshotRecordingIds: readonly number[];
  readonly serviceCount: number;
}

const COUNTERS_WITH_VERSION_LABEL: readonly ClusterCounterName[] = [
  'CONSENSUS_MODULE_ERRORS',
  'CONTAINER_ERRORS',
  'BACKUP_ERRORS',
];

const RECOVERY_KEY_OFFSETS = {
  leadershipTermId: 0,
  logPosition: 8,
  timestamp: 16,
  clusterId: 24,
  serviceCount: 28,
  snapshotRecordingIds: 32,
} as const;

/** Offsets in the keys of all other cluster counters. */
export const CLUSTER_KEY_OFFSETS = { clusterId: 0, serviceId: 4 } as const;

/** Returns the details of a member's counter. @param text replaces the default label from `CLUSTER_COUNTERS`. */
export function clusterCounter(
  name: ClusterCounterName,
  clusterId: number,
  text: string = CLUSTER_COUNTERS[name].label,
): ClusterCounterDetails {
  const key = AtomicBuffer.allocate(4);
  key.putInt32(CLUSTER_KEY_OFFSETS.clusterId, clusterId);
  const label = `${text} - clusterId=${clusterId}${versionSuffix(name)}`;
  return { typeId: CLUSTER_COUNTERS[name].typeId, label, key };
}

/** Returns the details of a service's counter. @param text replaces the default label from `CLUSTER_COUNTERS`. */
export function serviceCounter(
  name: ClusterCounterName,
  clusterId: number,
  serviceId: number,
  text: string = CLUSTER_COUNTERS[name].label,
): ClusterCounterDetails {
  const key = AtomicBuffer.allocate(8);
  key.putInt32(CLUSTER_KEY_OFFSETS.clusterId, clusterId);
  key.putInt32(CLUSTER_KEY_OFFSETS.serviceId, serviceId);
  const label = `${text} - clusterId=${clusterId} serviceId=${serviceId}${versionSuffix(name)}`;
  return { typeId: CLUSTER_COUNTERS[name].typeId, label, key };
}

/** Returns the details of the recovery counter, which tells the services which snapshots to load. */
export function recoveryCounter(clusterId: number, info: RecoveryInfo): ClusterCounterDetails {
  const { leadershipTermId, logPosition, timestamp, serviceCount, snapshotRecordingIds } = info;
  const key = AtomicBuffer.allocate(RECOVERY_KEY_OFFSETS.snapshotRecordingIds + 8 * snapshotRecordingIds.length);
  key.putInt64(RECOVERY_KEY_OFFSETS.leadershipTermId, leadershipTermId);
  key.putInt64(RECOVERY_KEY_OFFSETS.logPosition, logPosition);
  key.putInt64(RECOVERY_KEY_OFFSETS.timestamp, timestamp);
  key.putInt32(RECOVERY_KEY_OFFSETS.clusterId, clusterId);
  key.putInt32(RECOVERY_KEY_OFFSETS.serviceCount, serviceCount);
  for (const [serviceId, recordingId] of snapshotRecordingIds.entries()) {
    key.putInt64(RECOVERY_KEY_OFFSETS.snapshotRecordingIds + 8 * serviceId, recordingId);
  }
  const { typeId, label } = CLUSTER_COUNTERS.RECOVERY_STATE;
  const text = `leadershipTermId=${leadershipTermId} logPosition=${logPosition} clusterId=${clusterId}`;
  return { typeId, label: `${label} ${text}`, key };
}

function versionSuffix(name: ClusterCounterName): string {
  return COUNTERS_WITH_VERSION_LABEL.includes(name) ? ` version=${VERSION} commit=${COMMIT}` : '';
}

// Finds the counters of a member among those of its media driver.

/**
 * Reads the newest counter of a kind. There can be several, because the counters of a stopped component stay until the
 * media driver has removed its client.
 *
 * @param read copies the needed values out of the counter, as for `readCounter`.
 * @returns undefined if there is no such counter.
 * @source aeron-cluster/ClusterCounters, aeron-cluster/RecoveryState
 */
export function readClusterCounter<T>(
  counters: CountersReader,
  name: ClusterCounterName,
  clusterId: number,
  read: (counterId: number) => T,
): T | undefined {
  const { typeId } = CLUSTER_COUNTERS[name];
  const offset = name === 'RECOVERY_STATE' ? RECOVERY_KEY_OFFSETS.clusterId : CLUSTER_KEY_OFFSETS.clusterId;
  const found = readCounters(counters, typeId, (id) =>
    counters.getCounterKey(id).getInt32(offset) === clusterId
      ? { registrationId: counters.getRoundedRegistrationId(id), result: read(id) }
      : undefined,
  );
  return found.sort((a, b) => b.registrationId - a.registrationId)[0]?.result;
}

/** Finds the newest counter with this name, and returns a handle that can read and set it. */
export function findClusterCounter(
  counters: CountersReader,
  name: ClusterCounterName,
  clusterId: number,
): GuardedCounter | undefined {
  const reference = readClusterCounter(counters, name, clusterId, (id) => counterReference(counters, id));
  return reference && new GuardedCounter(counters, reference);
}

/** Reads the recovery counter. @returns undefined unless a consensus module is starting. */
export function readRecoveryInfo(counters: CountersReader, clusterId: number): RecoveryInfo | undefined {
  const copyKey = (id: number): AtomicBuffer => new AtomicBuffer(new Uint8Array(counters.getCounterKey(id).bytes));
  const key = readClusterCounter(counters, 'RECOVERY_STATE', clusterId, copyKey);
  if (key === undefined) {
    return undefined;
  }
  const leadershipTermId = key.getRoundedInt64Unaligned(RECOVERY_KEY_OFFSETS.leadershipTermId);
  const serviceCount = key.getInt32(RECOVERY_KEY_OFFSETS.serviceCount);
  return {
    leadershipTermId,
    serviceCount,
    logPosition: key.getRoundedInt64Unaligned(RECOVERY_KEY_OFFSETS.logPosition),
    timestamp: key.getRoundedInt64Unaligned(RECOVERY_KEY_OFFSETS.timestamp),
    snapshotRecordingIds: Array.from({ length: leadershipTermId === -1 ? 0 : serviceCount }, (_, serviceId) =>
      key.getRoundedInt64Unaligned(RECOVERY_KEY_OFFSETS.snapshotRecordingIds + 8 * serviceId),
    ),
  };
}
