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
      doc: "The members' ingress endpoints: `0=host:port,1=host:port,2=host:port`. Unset: the client connects to the address in `ingressChannel`.",
    }),
    ingressChannel: text({
      property: 'aeron.cluster.ingress.channel',
      default: 'aeron:udp',
      doc: "Channel of messages to the cluster. With `ingressEndpoints`, each member's endpoint is added to this channel.",
    }),
    ingressStreamId: integer({
      property: 'aeron.cluster.ingress.stream.id',
      default: 101,
      doc: 'Stream id of messages to the cluster.',
    }),
    egressChannel: text({
      property: 'aeron.cluster.egress.channel',
      doc:
        'Channel on which the cluster sends to this client. Unset: IPC for a cluster that is reached over IPC, and an ephemeral port on localhost ' +
        'for members on localhost. For a remote cluster, set an address at which the members can reach this client.',
    }),
    replyEndpoints: text({
      property: 'aeron.cluster.reply.endpoints',
      check: endpointsProblem,
      doc:
        "The members' reply endpoints, with the same ids as `ingressEndpoints`. The client first sends a datagram to each reply endpoint, so that NAT and firewalls let the responses through. " +
        'A member without a reply endpoint sends to `egressChannel`. `connect` derives the reply endpoints from `members`, unless `egressChannel` is set.',
    }),
    egressStreamId: integer({
      property: 'aeron.cluster.egress.stream.id',
      doc:
        'Stream id of messages from the cluster. Unset: 102 if the client has a dedicated port and no `replyEndpoints`, and otherwise a random id. ' +
        'Clients that share a channel and a stream id are all back pressured by the slowest of those clients.',
    }),
    readFromStandby: boolean({
      default: false,
      doc: 'Whether the client connects to the standby given in `ingressEndpoints`. Such a session can only send queries.',
    }),
    isIngressExclusive: boolean({
      default: true,
      doc: 'Whether the client uses an exclusive ingress publication. If false, it shares the publication with other cluster clients on the same Aeron client.',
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
      doc: "Timeout for finding a new leader. The session closes if no session on the same Aeron client is notified of a new leader within this time. Unset: twice the cluster's heartbeat timeout.",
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
