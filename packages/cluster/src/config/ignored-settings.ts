// SPDX-License-Identifier: Apache-2.0
/** Settings of Java's consensus module that have no effect here. A member logs at startup if any of them is set. */
import { ignored, settingsTable, text } from '@aeron/core/internal';

const DYNAMIC_JOIN_REMOVED_REASON = 'Aeron removed dynamic join. To add a member, use aeron.cluster.join';

export const ignoredSettings = settingsTable(
  {
    fileSyncLevel: ignored(
      text({ property: 'aeron.cluster.file.sync.level', doc: "Sync level of a member's files." }),
      'a member always syncs its files',
      '0',
    ),
    replicationProgressInterval: ignored(
      text({ property: 'aeron.cluster.replication.progress.interval', doc: 'Interval for checking a replication.' }),
      'progress is checked in each duty cycle',
    ),
    replicationProgressTimeout: ignored(
      text({ property: 'aeron.cluster.replication.progress.timeout', doc: 'Timeout of a stalled replication.' }),
      'the timeout is twice aeron.archive.message.timeout',
      '10s',
    ),
    consensusEndpoints: ignored(
      text({ property: 'aeron.cluster.consensus.endpoints', doc: 'Members to contact.' }),
      'only a backup reads this setting',
    ),
    dynamicJoinInterval: ignored(
      text({ property: 'aeron.cluster.dynamic.join.interval', doc: 'Interval between join requests.' }),
      DYNAMIC_JOIN_REMOVED_REASON,
      '1s',
    ),
    membersIgnoreSnapshot: ignored(
      text({ property: 'aeron.cluster.members.ignore.snapshot', doc: 'Ignores the members in a snapshot.' }),
      DYNAMIC_JOIN_REMOVED_REASON,
      'false',
    ),
    standbySnapshotEnabled: ignored(
      text({ property: 'aeron.cluster.standby.snapshot.enabled', doc: 'Lets a service take standby snapshots.' }),
      'it applies only to the standby feature of Aeron Premium',
      'false',
    ),
  },
  'Ignored settings',
);
