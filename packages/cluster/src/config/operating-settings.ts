// SPDX-License-Identifier: Apache-2.0
/** Settings rows of a member: leadership transfer, retention and disk replacement. The reference has none of them. */
import { boolean, duration, integer, settingsTable, size } from '@aeron/core/internal';

export const operatingSettings = settingsTable(
  {
    leadershipTransferTimeoutNs: duration({
      property: 'aeron.cluster.leadership.transfer.timeout',
      default: '5s',
      min: '1ms',
      doc: 'How long a leadership transfer waits for the new leader.',
    }),
    leadershipTransferOnSignal: boolean({
      property: 'aeron.cluster.leadership.transfer.on.signal',
      default: true,
      doc: 'Whether a leader that `aeron-cluster node` runs transfers leadership before it ends on SIGTERM or SIGINT.',
    }),
    snapshotLogLength: size({
      property: 'aeron.cluster.snapshot.log.length',
      default: '0',
      doc: 'The leader takes a snapshot when the log has grown by this many bytes since the last one. 0: never. `serve` has 128m, and so has `aeron-cluster node` if it runs all services and they take snapshots.',
    }),
    snapshotIntervalNs: duration({
      property: 'aeron.cluster.snapshot.interval',
      default: '0',
      doc: 'The leader takes a snapshot when the last one is this old, and the log has grown. 0: never. `serve` and `aeron-cluster node` have one hour, under the same condition.',
    }),
    retentionSnapshotCount: integer({
      property: 'aeron.cluster.retention.snapshots',
      default: 0,
      min: 0,
      doc: 'Number of snapshot sets to keep. Older sets and the log before them are deleted once that many exist. Up to twice as many stay for a member that is catching up. 0: nothing is deleted. `serve` and `aeron-cluster node` keep 2, under the same condition.',
    }),
    retentionIntervalNs: duration({
      property: 'aeron.cluster.retention.interval',
      default: '10s',
      min: '10ms',
      doc: 'How often the member checks whether it can delete something.',
    }),
    rejoinEnabled: boolean({
      property: 'aeron.cluster.rejoin.enabled',
      default: true,
      doc: 'Whether a member with an empty, damaged or outdated directory first asks the others and copies their snapshots. With false a damaged one stops, and an empty one votes at once, which can lose committed entries.',
    }),
  },
  'Leadership transfer, retention and disk replacement',
);
