// SPDX-License-Identifier: Apache-2.0
/** Settings rows of a member: how it finds a leader, and when it gives one up. */
import { duration, integer, settingsTable } from '@aeron/core/internal';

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
    foundingDelayNs: duration({
      property: 'aeron.cluster.founding.delay',
      default: '1s',
      doc: 'How long a member with an empty directory listens for a running cluster that still lists its address, before it founds a new one.',
    }),
    electionTimeoutNs: duration({
      property: 'aeron.cluster.election.timeout',
      default: '1s',
      min: '1ms',
      doc: 'How long a candidate waits for votes. While ballots keep expiring, it doubles up to eight times this value.',
    }),
    electionStatusIntervalNs: duration({
      property: 'aeron.cluster.election.status.interval',
      default: '100ms',
      min: '1ms',
      doc: 'How often members tell each other how far their logs go, while there is no leader.',
    }),
    leaderHeartbeatTimeoutNs: duration({
      property: 'aeron.cluster.leader.heartbeat.timeout',
      min: '1ms',
      doc:
        'How long a leader may be silent, hear no majority, or commit nothing, before another one is elected. Unset: 10s, ' +
        'but if all members are ours, silence counts after 1.5s (7.5 heartbeat intervals), or later while they are overloaded.',
    }),
    leaderHeartbeatIntervalNs: duration({
      property: 'aeron.cluster.leader.heartbeat.interval',
      default: '200ms',
      min: '1ms',
      doc: 'How often a leader without news tells that it is there.',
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
