// SPDX-License-Identifier: Apache-2.0
/** Member settings: elections, operation, and standby snapshots. */
import { boolean, duration, integer, settingsTable, size } from '@aeron/core/internal';

// Member settings: how a member finds a leader, and when it gives up on an unreachable leader.

export const electionSettings = settingsTable(
  {
    appointedLeaderId: integer({
      property: 'aeron.cluster.appointed.leader.id',
      default: -1,
      doc: 'Id of the only member that may become leader, or -1 for any member. While that member is down, the cluster has no leader.',
    }),
    startupCanvassTimeoutNs: duration({
      property: 'aeron.cluster.startup.canvass.timeout',
      doc:
        'Time that a starting member waits for all other members before it starts an election with only a quorum. ' +
        'Unset: 60s. The default is 3s instead if the member already has a log, no member runs Java Aeron, and the leader heartbeat timeout is also unset.',
    }),
    bootstrapDelayNs: duration({
      property: 'aeron.cluster.bootstrap.delay',
      default: '1s',
      min: '1s',
      doc: 'How long a member waits for an existing cluster to contact it, before it bootstraps, starts a new incarnation, or leads as the only voter.',
    }),
    electionTimeoutNs: duration({
      property: 'aeron.cluster.election.timeout',
      default: '1s',
      min: '1ms',
      doc: 'Timeout for a candidate to collect votes, excluding time for disk syncs. It doubles after each election that times out, up to eight times the configured value.',
    }),
    electionStatusIntervalNs: duration({
      property: 'aeron.cluster.election.status.interval',
      default: '100ms',
      min: '1ms',
      doc: 'How often members exchange their log positions while there is no leader.',
    }),
    leaderHeartbeatTimeoutNs: duration({
      property: 'aeron.cluster.leader.heartbeat.timeout',
      isBasic: true,
      min: '1ms',
      doc:
        'Timeout after which a new leader is elected if the leader is unreachable, has no contact with a majority, or commits nothing. The default is 10s, ' +
        'but if this setting is unset and no member runs Java Aeron, missing heartbeats are already detected after 1.5s (7.5 heartbeat intervals), or later under overload.',
    }),
    leaderHeartbeatIntervalNs: duration({
      property: 'aeron.cluster.leader.heartbeat.interval',
      default: '200ms',
      min: '1ms',
      doc: 'Interval between heartbeats from an idle leader.',
    }),
    terminationTimeoutNs: duration({
      property: 'aeron.cluster.termination.timeout',
      default: '10s',
      doc: 'Time that the leader waits for the other members during a cluster shutdown.',
    }),
    serviceStallTimeoutNs: duration({
      property: 'aeron.cluster.service.stall.timeout',
      debugFactor: 1,
      default: '30s',
      doc: 'The leader stops if its service reads no committed entry for this long, except during a snapshot. 0: no timeout.',
    }),
    serviceJoinTimeoutNs: duration({
      default: '60s',
      min: '1ms',
      doc: 'Timeout for the services to subscribe to the log of a new leadership term. When it expires, the member starts an election. With a Java service that does not respond, it stops.',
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
      doc: 'Timeout for the new leader to take over in a leadership transfer, excluding time for disk syncs. A single member that stops abandons its last snapshot after this long without progress.',
    }),
    leadershipTransferOnSignal: boolean({
      property: 'aeron.cluster.leadership.transfer.on.signal',
      default: true,
      doc: 'Whether a leader run by `aeron-cluster node` transfers leadership before it exits on SIGTERM or SIGINT.',
    }),
    snapshotLogBytes: size({
      property: 'aeron.cluster.snapshot.log.bytes',
      isBasic: true,
      default: '0',
      doc: 'The leader takes a snapshot once the log has grown by this many bytes since the last one. 0: never. The default is 128m with `serve`, and with `aeron-cluster node` if it runs all services and they support snapshots.',
    }),
    snapshotIntervalNs: duration({
      property: 'aeron.cluster.snapshot.interval',
      isBasic: true,
      default: '0',
      doc: 'The leader takes a snapshot once the last one is this old, if the log has grown. 0: never. The default is one hour with `serve`, and with `aeron-cluster node` if it runs all services and they support snapshots.',
    }),
    snapshotReplayTimeNs: duration({
      property: 'aeron.cluster.snapshot.replay.time',
      default: '0',
      doc: 'Limits the replay after a restart. The leader takes a snapshot once applying the log has taken this long, and three times as long as the last snapshot. Only the time spent in Node.js services counts. 0: never. The default is 4s with `serve`, and with `aeron-cluster node` if it runs all services and they support snapshots.',
    }),
    retentionSnapshotCount: integer({
      property: 'aeron.cluster.retention.snapshots',
      isBasic: true,
      default: 0,
      min: 0,
      doc: 'Number of snapshot sets to retain. Older sets, and the log before the oldest retained set, are deleted. Up to twice as many are retained while a member is catching up. 0: nothing is deleted. The default is 2 with `serve`, and with `aeron-cluster node` if it runs all services and they support snapshots.',
    }),
    retentionIntervalNs: duration({
      property: 'aeron.cluster.retention.interval',
      default: '10s',
      min: '10ms',
      doc: 'Interval between checks for old snapshots and log segments to delete.',
    }),
    rejoinEnabled: boolean({
      property: 'aeron.cluster.rejoin.enabled',
      default: true,
      doc: 'Whether an empty, corrupt or outdated member first queries the others, and copies their snapshots. If false, a corrupt member stops, and a member with an empty directory votes immediately, which can lose committed entries.',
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
      doc: "Whether this member copies the newest snapshots that standby nodes announce, at startup and on an operator's request.",
    }),
    standbySnapshotNotificationProcessingDelayNs: duration({
      property: 'aeron.cluster.standby.snapshot.notification.processing.delay',
      default: '0',
      doc: "How long a member waits before it adds a standby's snapshot to its recording log. The delay starts when the log position of the snapshot is committed.",
    }),
  },
  'Standby snapshots',
);
