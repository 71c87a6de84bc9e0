// SPDX-License-Identifier: Apache-2.0
/** Reads the state of a member from the counters of its media driver. */

import { CLUSTER_COUNTERS, type ClusterCounterName } from '@aeron/codecs/internal';
import { ELECTION_STATES, MODULE_STATES, ROLES } from '../../packages/cluster/src/consensus/states.ts';
import { type CounterView, DriverView } from './driver-view.ts';

export type MemberStatus = ReturnType<typeof memberStatus>;

export function readCounters(aeronDirectoryName: string): readonly CounterView[] {
  const view = DriverView.open(aeronDirectoryName);
  try {
    return view.counters();
  } finally {
    view.close();
  }
}

/** A number is -1 and a state is undefined if its counter does not exist. */
export function memberStatus(counters: readonly CounterView[]) {
  const value = (name: ClusterCounterName): number =>
    counters.find(({ typeId }) => typeId === CLUSTER_COUNTERS[name].typeId)?.value ?? -1;
  return {
    role: nameOf(ROLES, value('CLUSTER_NODE_ROLE')),
    moduleState: nameOf(MODULE_STATES, value('CONSENSUS_MODULE_STATE')),
    electionState: nameOf(ELECTION_STATES, value('ELECTION_STATE')),
    leadershipTermId: value('LEADERSHIP_TERM_ID'),
    commitPosition: value('COMMIT_POSITION'),
    electionCount: value('ELECTION_COUNT'),
    snapshotCount: value('SNAPSHOT_COUNT'),
    maxCycleTimeNs: value('MAX_CYCLE_TIME'),
  };
}

function nameOf<Name extends string>(codes: Readonly<Record<Name, number>>, code: number): Name | undefined {
  return (Object.keys(codes) as Name[]).find((name) => codes[name] === code);
}
