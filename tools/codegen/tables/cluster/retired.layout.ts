// SPDX-License-Identifier: Apache-2.0
/**
 * Layout tables of messages by which members joined and left in old releases. They are no longer sent; readers ignore
 * them.
 */
import { ascii, chosen64, group, i32, i64, message } from '../../sbe-rows.ts';
import { SNAPSHOT } from './backup.layout.ts';
import { cluster } from './common.layout.ts';

export const addPassiveMember = message(
  cluster,
  70,
  'AddPassiveMember',
  { correlationId: chosen64.at(0), memberEndpoints: ascii },
  { doc: 'Retired in version 12.' },
);

export const clusterMembersChange = message(
  cluster,
  71,
  'ClusterMembersChange',
  { correlationId: chosen64.at(0), leaderMemberId: i32.at(8), activeMembers: ascii, passiveMembers: ascii },
  { doc: 'Retired in version 12.' },
);

export const snapshotRecordingQuery = message(
  cluster,
  72,
  'SnapshotRecordingQuery',
  { correlationId: chosen64.at(0), requestMemberId: i32.at(8) },
  { doc: 'Retired in version 12.' },
);

export const snapshotRecordings = message(
  cluster,
  73,
  'SnapshotRecordings',
  { correlationId: chosen64.at(0), snapshots: group(SNAPSHOT), memberEndpoints: ascii },
  { doc: 'Retired in version 12.' },
);

export const joinCluster = message(
  cluster,
  74,
  'JoinCluster',
  { leadershipTermId: i64.at(0), memberId: i32.at(8) },
  { doc: 'Retired in version 12.' },
);
