// SPDX-License-Identifier: Apache-2.0
/**
 * The settings table of a cluster client.
 *
 * @source aeron-cluster/AeronCluster.Context
 */

import { MAX_CLIENT_NAME_LENGTH } from '@aeron/client/internal';
import { clientSettings } from '@aeron/client/low-level';
import {
  boolean,
  debugTimeoutSetting,
  duration,
  integer,
  type SettingsConfig,
  settingsTable,
  text,
} from '@aeron/core/internal';
import { endpointsProblem } from './ingress-endpoints.ts';

/** The definitions of the settings of a cluster client. */
export const clusterClientSettings = settingsTable(
  {
    aeronDirectoryName: clientSettings.rows.aeronDirectoryName,
    ingressEndpoints: text({
      property: 'aeron.cluster.ingress.endpoints',
      isBasic: true,
      check: endpointsProblem,
      doc: 'The addresses at which the members accept client messages, by member id, such as `0=host:port,1=host:port,2=host:port`. Unset: the client connects to the address in `ingressChannel`.',
    }),
    ingressChannel: text({
      property: 'aeron.cluster.ingress.channel',
      default: 'aeron:udp',
      doc: "Channel on which this client sends to the cluster. If `ingressEndpoints` is set, the client reaches each member by adding that member's endpoint to this channel.",
    }),
    ingressStreamId: integer({
      property: 'aeron.cluster.ingress.stream.id',
      default: 101,
      doc: 'Stream id of messages to the cluster.',
    }),
    egressChannel: text({
      property: 'aeron.cluster.egress.channel',
      doc:
        'Channel on which the cluster sends to this client. If unset, the client uses IPC for a cluster that it reaches over IPC, and an ephemeral port on localhost ' +
        'for members on localhost. For a remote cluster, set an address at which the members can reach this client.',
    }),
    replyEndpoints: text({
      property: 'aeron.cluster.reply.endpoints',
      check: endpointsProblem,
      doc:
        'For a client behind NAT or a firewall: the endpoints from which the members respond, with the same ids as `ingressEndpoints`. A datagram to each opens the path. ' +
        'A member without a reply endpoint sends to `egressChannel`. `connect` derives the reply endpoints from `members`, unless `egressChannel` is set.',
    }),
    egressStreamId: integer({
      property: 'aeron.cluster.egress.stream.id',
      doc:
        'Stream id of messages from the cluster. Unset: 102 if the client has a dedicated port and no `replyEndpoints`, and otherwise a random id. ' +
        'Clients that share a channel and a stream id wait for the slowest.',
    }),
    readFromStandby: boolean({
      default: false,
      doc: 'Connects the client to a standby (a non-voting member) instead of the leader. Put the standby in `ingressEndpoints`. The client can then send only queries.',
    }),
    isIngressExclusive: boolean({
      default: true,
      doc: 'Whether this client has its own publication, instead of sharing one with the clients of its `Aeron` instance.',
    }),
    messageTimeoutNs: duration({
      property: 'aeron.cluster.message.timeout',
      isBasic: true,
      debugFactor: 1,
      default: '5s',
      min: '1ms',
      doc: 'Timeout for a response from the cluster, and for each connection step.',
    }),
    debugTimeoutNs: debugTimeoutSetting('the message timeout'),
    newLeaderTimeoutNs: duration({
      min: '1ms',
      doc: "Timeout for finding a new leader. The session closes if, within this time, neither it nor any other session on the same `Aeron` instance learns of a new leader. Unset: twice the cluster's heartbeat timeout.",
    }),
    keepAliveIntervalNs: duration({
      property: 'aeron.cluster.client.keep.alive.interval',
      default: '1s',
      min: '1ms',
      doc: "Interval between keep-alive messages from an idle ClusterClient. Keep it well below the cluster's session timeout.",
    }),
    clientName: text({
      property: 'aeron.cluster.client.name',
      default: '',
      maxLength: MAX_CLIENT_NAME_LENGTH,
      doc: "Name of this client in the cluster's counters and logs.",
    }),
  },
  'Cluster client',
);

/** The settings of a connected cluster client, frozen. */
export type ClusterClientSettings = SettingsConfig<typeof clusterClientSettings>;
