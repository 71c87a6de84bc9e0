// SPDX-License-Identifier: Apache-2.0
/** Reads the liveness, the readiness and the metrics of a node from the counters of its media driver. */
import { type CncFile, cncFilePath, DRIVER_TIMEOUT_MS, isDriverRunning, mapCncFile } from '@aeron/codecs/internal';
import { CountersReader, NULL_COUNTER_ID } from '@aeron/core';
import { type OpenFile, type Platform, toError } from '@aeron/core/internal';
import { ELECTION_STATES, MODULE_STATES, type ModuleState, ROLES } from '../../consensus/states.ts';
import { enumNames } from '../../enum-names.ts';
import type { ClusterCounterName } from '../../status/cluster-counters.ts';
import { findClusterCounter } from '../../status/find-cluster-counter.ts';
import { readProblems } from '../../status/readiness.ts';
import { metricsText } from './node-metrics.ts';

/** A suspended member still counts for the quorum, so a rolling restart may go on. */
const READY_STATES: readonly (ModuleState | undefined)[] = ['ACTIVE', 'SNAPSHOT', 'SUSPENDED'];

export interface NodeHealth {
  /** True also without a quorum: a restart would not bring the other members back. */
  readonly isHealthy: boolean;
  /** The member leads, or has caught up with a leader, and reports no problem. */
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

/** Keeps the driver's file mapped, because each new mapping of that size causes a full garbage collection. */
export class NodeHealthReader {
  readonly #platform: Platform;
  readonly #target: HealthTarget;
  /** Detects that a new driver has deleted the mapped file. */
  #file: OpenFile | undefined;
  #cnc: CncFile | undefined;

  constructor(platform: Platform, target: HealthTarget) {
    this.#platform = platform;
    this.#target = target;
  }

  read(): NodeHealth {
    try {
      const cnc = this.#currentCnc();
      return isDriverRunning(this.#platform, cnc, DRIVER_TIMEOUT_MS)
        ? healthOf(new CountersReader(cnc.countersMetadata, cnc.countersValues), this.#target.clusterId)
        : unhealthy('the media driver does not run');
    } catch (error) {
      this.close();
      return unhealthy(toError(error).message);
    }
  }

  /** In the text format of Prometheus. */
  metrics(): Promise<string> {
    const health = this.read();
    const cnc = health.isHealthy ? this.#cnc : undefined;
    return metricsText(health, cnc && new CountersReader(cnc.countersMetadata, cnc.countersValues));
  }

  #currentCnc(): CncFile {
    if (this.#cnc === undefined || (this.#file?.linkCount() ?? 0) === 0) {
      this.close();
      const { files } = this.#platform;
      const path = cncFilePath(this.#target.aeronDirectoryName);
      // Opened first: if the file is replaced in between, the next request notices that.
      this.#file = files.kind(path) === 'file' ? files.open(path, 'read') : undefined;
      this.#cnc = mapCncFile(this.#platform, path);
    }
    return this.#cnc;
  }

  /** The next `read` maps the file again. */
  close(): void {
    this.#cnc?.close();
    this.#file?.close();
    this.#cnc = undefined;
    this.#file = undefined;
  }
}

export function healthOf(counters: CountersReader, clusterId: number): NodeHealth {
  const read = (name: ClusterCounterName): number => {
    const id = findClusterCounter(counters, name, clusterId);
    return id === NULL_COUNTER_ID ? -1 : counters.getCounterValue(id);
  };
  const moduleState = enumNames(MODULE_STATES)(read('CONSENSUS_MODULE_STATE'));
  if (moduleState === undefined || moduleState === 'CLOSED') {
    return unhealthy('the consensus module does not run');
  }
  const electionState = enumNames(ELECTION_STATES)(read('ELECTION_STATE'));
  const problem = readProblems(counters, clusterId).join('; ');
  return {
    isHealthy: true,
    isReady: electionState === 'CLOSED' && READY_STATES.includes(moduleState) && problem === '',
    ...(problem !== '' && { problem }),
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
