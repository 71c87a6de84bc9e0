// SPDX-License-Identifier: Apache-2.0
/** Settings rows of a member: hand-over, retention and disk replacement. The reference has none of them. */
import { boolean, duration, integer, settingsTable } from '@aeron/core/internal';

export const operatingSettings = settingsTable(
  {
    stepDownTimeoutNs: duration({
      property: 'aeron.cluster.step.down.timeout',
      default: '5s',
      min: '1ms',
      doc: 'How long a request to step down waits for the new leader.',
    }),
    stepDownOnSignal: boolean({
      property: 'aeron.cluster.step.down.on.signal',
      default: true,
      doc: 'Whether a leader that `aeron-cluster node` runs hands over before it ends on SIGTERM or SIGINT.',
    }),
    retentionSnapshotCount: integer({
      property: 'aeron.cluster.retention.snapshots',
      default: 0,
      min: 0,
      doc: 'Number of snapshot sets to keep. Older sets, and the log that no member needs, are deleted. 0: nothing is deleted.',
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
      doc: 'Whether a member with an empty directory first asks the others and copies their snapshots. With false it votes at once, which can lose committed entries.',
    }),
  },
  'Hand-over, retention and disk replacement',
);
