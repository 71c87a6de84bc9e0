// SPDX-License-Identifier: Apache-2.0
/**
 * Settings rows of a cluster client.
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

/** The settings of a cluster client, one row each. */
export const clusterClientSettings = settingsTable(
  {
    aeronDirectoryName: clientSettings.rows.aeronDirectoryName,
    ingressEndpoints: text({
      property: 'aeron.cluster.ingress.endpoints',
      isBasic: true,
      check: endpointsProblem,
      doc: 'Where the members accept clients: `0=host:port,1=host:port,2=host:port`. Unset: `ingressChannel` reaches the cluster.',
    }),
    ingressChannel: text({
      property: 'aeron.cluster.ingress.channel',
      default: 'aeron:udp',
      doc: 'Channel of messages to the cluster. With `ingressEndpoints` each member gets its own endpoint in this channel.',
    }),
    ingressStreamId: integer({
      property: 'aeron.cluster.ingress.stream.id',
      default: 101,
      doc: 'Stream id of messages to the cluster.',
    }),
    egressChannel: text({
      property: 'aeron.cluster.egress.channel',
      doc:
        'Channel on which the cluster sends to this client. Unset: IPC for a cluster that is reached over IPC, and a free port of localhost ' +
        'for members on localhost. For any other cluster, set an address at which the members can reach this client.',
    }),
    replyEndpoints: text({
      property: 'aeron.cluster.reply.endpoints',
      check: endpointsProblem,
      doc:
        'The reply endpoints of the members, with the ids of `ingressEndpoints`. The client opens a path to each, so answers pass NAT and firewalls. ' +
        'A member without such a path calls `egressChannel`. `connect` takes them from `peers`, unless `egressChannel` is set.',
    }),
    egressStreamId: integer({
      property: 'aeron.cluster.egress.stream.id',
      doc:
        'Stream id of messages from the cluster. Unset: 102 if the client has a port of its own and no `replyEndpoints`, and otherwise a random id. ' +
        'Clients that share a channel and a stream id all wait for the slowest of them.',
    }),
    readFromStandby: boolean({
      default: false,
      doc: 'Whether the client has its session with the standby that `ingressEndpoints` names. Then it can only send queries.',
    }),
    isIngressExclusive: boolean({
      default: true,
      doc: 'Whether the client has a publication of its own to the cluster. False: it shares one with other clients of the same Aeron client.',
    }),
    messageTimeoutNs: duration({
      property: 'aeron.cluster.message.timeout',
      isBasic: true,
      debugFactor: 1,
      default: '5s',
      min: '1ms',
      doc: 'How long to wait for a response of the cluster, and for each step of connecting.',
    }),
    debugTimeoutNs: debugTimeoutSetting('the message timeout'),
    newLeaderTimeoutNs: duration({
      min: '1ms',
      doc: 'How long the session outlives its leader while no session of its Aeron client hears of a new one. Unset: twice the heartbeat timeout of the cluster.',
    }),
    keepAliveIntervalNs: duration({
      property: 'aeron.cluster.client.keep.alive.interval',
      default: '1s',
      min: '1ms',
      doc: 'How often a ClusterClient that sends nothing tells the cluster that it is alive. Keep it well below the session timeout of the cluster.',
    }),
    clientName: text({
      property: 'aeron.cluster.client.name',
      default: '',
      maxLength: MAX_CLIENT_NAME_LENGTH,
      doc: 'Name of this client in the counters and logs of the cluster.',
    }),
  },
  'Cluster client',
);

/** The settings of a connected cluster client, frozen. */
export type ClusterClientSettings = SettingsConfig<typeof clusterClientSettings>;
