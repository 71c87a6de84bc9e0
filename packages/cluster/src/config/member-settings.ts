// SPDX-License-Identifier: Apache-2.0
/** Member settings: elections, operation, and standby snapshots. */
import { boolean, duration, integer, settingsTable, size } from '@aeron/core/internal';

// Member settings: how a member finds a leader, and when it gives up on an unreachable leader.

export const electionSettings = settingsTable(
  {
    appointedLeaderId: integer({
      property: 'aeron.cluster.appointed.leader.id',
      default: -1,
      doc: 'The only member that may lead; -1 for any. Without this member there is no leader.',
    }),
    startupCanvassTimeoutNs: duration({
      property: 'aeron.cluster.startup.canvass.timeout',
      doc:
        'How long a member that starts waits for all others, before a majority is enough for an election. ' +
        'Unset: 60s, or 3s if it has a log, all members are ours, and the heartbeat timeout is unset too.',
    }),
    bootstrapDelayNs: duration({
      property: 'aeron.cluster.bootstrap.delay',
      default: '1s',
      min: '1s',
      doc: 'How long a member listens for a running cluster that lists its address, before it bootstraps a new one, begins a new incarnation, or leads as the only voter.',
    }),
    electionTimeoutNs: duration({
      property: 'aeron.cluster.election.timeout',
      default: '1s',
      min: '1ms',
      doc: 'How long a candidate waits for votes, besides syncs. While ballots keep expiring, it doubles up to eight times this value.',
    }),
    electionStatusIntervalNs: duration({
      property: 'aeron.cluster.election.status.interval',
      default: '100ms',
      min: '1ms',
      doc: 'How often members tell each other how far their logs go, while there is no leader.',
    }),
    leaderHeartbeatTimeoutNs: duration({
      property: 'aeron.cluster.leader.heartbeat.timeout',
      isBasic: true,
      min: '1ms',
      doc:
        'How long a leader may be silent, hear no majority, or commit nothing, before another one is elected. Unset: 10s, ' +
        'but if all members are ours, silence counts after 1.5s (7.5 heartbeat intervals), or later while they are overloaded.',
    }),
    leaderHeartbeatIntervalNs: duration({
      property: 'aeron.cluster.leader.heartbeat.interval',
      default: '200ms',
      min: '1ms',
      doc: 'How often a leader that has nothing else to send tells that it is there.',
    }),
    terminationTimeoutNs: duration({
      property: 'aeron.cluster.termination.timeout',
      default: '10s',
      doc: 'How long the leader waits for the other members when the cluster shuts down.',
    }),
    serviceStallTimeoutNs: duration({
      property: 'aeron.cluster.service.stall.timeout',
      debugFactor: 1,
      default: '30s',
      doc: 'How long a service of the leader may leave committed entries unread, except during a snapshot. Then the member ends, so that another one leads. 0 for no limit.',
    }),
    serviceJoinTimeoutNs: duration({
      default: '60s',
      min: '1ms',
      doc: 'How long the services may take until they read a new log. After that the member starts an election.',
    }),
  },
  'Elections',
);

// Member settings: leadership transfer, retention and disk replacement. Java Aeron has none of them.

export const operatingSettings = settingsTable(
  {
    leadershipTransferTimeoutNs: duration({
      property: 'aeron.cluster.leadership.transfer.timeout',
      default: '5s',
      min: '1ms',
      doc: 'How long a leadership transfer waits for the new leader, besides syncs.',
    }),
    leadershipTransferOnSignal: boolean({
      property: 'aeron.cluster.leadership.transfer.on.signal',
      default: true,
      doc: 'Whether a leader that `aeron-cluster node` runs transfers leadership before it ends on SIGTERM or SIGINT.',
    }),
    snapshotLogBytes: size({
      property: 'aeron.cluster.snapshot.log.bytes',
      isBasic: true,
      default: '0',
      doc: 'The leader takes a snapshot when the log has grown by this many bytes since the last one. 0: never. `serve` has 128m, and so has `aeron-cluster node` if it runs all services and they take snapshots.',
    }),
    snapshotIntervalNs: duration({
      property: 'aeron.cluster.snapshot.interval',
      isBasic: true,
      default: '0',
      doc: 'The leader takes a snapshot when the last one is this old, and the log has grown. 0: never. `serve` and `aeron-cluster node` have one hour, under the same condition.',
    }),
    snapshotReplayTimeNs: duration({
      property: 'aeron.cluster.snapshot.replay.time',
      default: '0',
      doc: 'The leader takes a snapshot when its Node services have spent this long on the log since the last one, and three times as long as on that snapshot. 0: never. `serve` and `aeron-cluster node` have 4s, under the same condition.',
    }),
    retentionSnapshotCount: integer({
      property: 'aeron.cluster.retention.snapshots',
      isBasic: true,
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

// Member settings: snapshots that standby nodes take on a member's behalf.

export const standbySettings = settingsTable(
  {
    acceptStandbySnapshots: boolean({
      property: 'aeron.cluster.accept.standby.snapshots',
      default: false,
      doc: 'Whether standby nodes may announce snapshots. The member copies the newest ones when it starts, and when an operator asks.',
    }),
    standbySnapshotNotificationProcessingDelayNs: duration({
      property: 'aeron.cluster.standby.snapshot.notification.processing.delay',
      default: '0',
      doc: 'How long an announced snapshot waits after its position is committed, before it enters the recording log.',
    }),
  },
  'Standby snapshots',
);
