// SPDX-License-Identifier: Apache-2.0
/** Whether a node lives and whether it takes part in the cluster, read from the counters of its media driver. */
import { cncFilePath, DRIVER_TIMEOUT_MS, isDriverRunning, mapCncFile } from '@aeron/codecs/internal';
import { CountersReader, NULL_COUNTER_ID } from '@aeron/core';
import { type Platform, toError } from '@aeron/core/internal';
import { ELECTION_STATES, MODULE_STATES, type ModuleState, ROLES } from '../../consensus/states.ts';
import { enumNames } from '../../enum-names.ts';
import type { ClusterCounterName } from '../../status/cluster-counters.ts';
import { findClusterCounter } from '../../status/find-cluster-counter.ts';

/** A suspended member still counts for the quorum, so a rolling restart may go on. */
const READY_STATES: readonly (ModuleState | undefined)[] = ['ACTIVE', 'SNAPSHOT', 'SUSPENDED'];

export interface NodeHealth {
  /** True also without a quorum: a restart would not bring the other members back. */
  readonly isHealthy: boolean;
  /** The member leads, or has caught up with a leader. */
  readonly isReady: boolean;
  readonly problem?: string;
  readonly role?: string | undefined;
  readonly moduleState?: string | undefined;
  readonly electionState?: string | undefined;
  readonly leadershipTermId?: number;
  readonly commitPosition?: number;
}

export interface HealthTarget {
  readonly aeronDirectoryName: string;
  readonly clusterId: number;
}

/** Maps the driver's file for each call, so it never reads that of an earlier driver. */
export function readNodeHealth(platform: Platform, { aeronDirectoryName, clusterId }: HealthTarget): NodeHealth {
  try {
    const cnc = mapCncFile(platform, cncFilePath(aeronDirectoryName));
    try {
      return isDriverRunning(platform, cnc, DRIVER_TIMEOUT_MS)
        ? healthOf(new CountersReader(cnc.countersMetadata, cnc.countersValues), clusterId)
        : unhealthy('the media driver does not run');
    } finally {
      cnc.close();
    }
  } catch (error) {
    return unhealthy(toError(error).message);
  }
}

function healthOf(counters: CountersReader, clusterId: number): NodeHealth {
  const read = (name: ClusterCounterName): number => {
    const id = findClusterCounter(counters, name, clusterId);
    return id === NULL_COUNTER_ID ? -1 : counters.getCounterValue(id);
  };
  const moduleState = enumNames(MODULE_STATES)(read('CONSENSUS_MODULE_STATE'));
  if (moduleState === undefined || moduleState === 'CLOSED') {
    return unhealthy('the consensus module does not run');
  }
  const electionState = enumNames(ELECTION_STATES)(read('ELECTION_STATE'));
  return {
    isHealthy: true,
    isReady: electionState === 'CLOSED' && READY_STATES.includes(moduleState),
    role: enumNames(ROLES)(read('CLUSTER_NODE_ROLE')),
    moduleState,
    electionState,
    leadershipTermId: read('LEADERSHIP_TERM_ID'),
    commitPosition: read('COMMIT_POSITION'),
  };
}

function unhealthy(problem: string): NodeHealth {
  return { isHealthy: false, isReady: false, problem };
}
