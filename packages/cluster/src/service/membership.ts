// SPDX-License-Identifier: Apache-2.0
/**
 * Tells a service how to connect to its own cluster as a client. A service on a follower can get a message into the log
 * only that way, because only the leader's `cluster.offer` reaches the log.
 */
import { AeronError, ConfigurationError } from '@aeron/core';
import { joinMessages, resolveSettings, withFields } from '@aeron/core/internal';
import type { ClusterClientOptions } from '../client/cluster-client-options.ts';
import { formatIngressEndpoints, memberFromEndpoints, parseClusterMembers } from '../config/cluster-members.ts';
import { consensusModuleSettings } from '../config/consensus-module-config.ts';
import type { Cluster } from './cluster.ts';

const SMALL_TERM_PARAMETER = 'term-length=64k';

/** A member's view of its cluster's membership. */
export interface Membership {
  readonly memberId: number;
  readonly voterIds: readonly number[];
  /** Client options for connecting to this cluster through the member's driver, tuned for small messages. */
  readonly clientOptions: ClusterClientOptions;
}

/**
 * Returns the membership as this member knows it now. It can differ between the members, so the replicated state must
 * not depend on it. With a Java consensus module, the membership comes from the properties of the container.
 *
 * @throws ConfigurationError if those properties are missing the list of members, or the id of this member; AeronError
 *   CLUSTER_CALL_NOT_ALLOWED before the service has joined the log, as in `onStart`.
 */
export function membershipOf({ aeron, context, announcedMembers: announced }: Cluster): Membership {
  if (announced === undefined) {
    throw new AeronError(
      'CLUSTER_CALL_NOT_ALLOWED',
      'the members are not known before the service has joined the log: call membershipOf after onStart, for example in onNewLeadershipTerm',
    );
  }
  const { properties, environment, onError } = context;
  const settings = resolveSettings(consensusModuleSettings, { properties, environment });
  const { ingressChannel, ingressStreamId } = settings;
  const clusterMembers = announced?.voters ?? settings.clusterMembers;
  const memberId = announced?.memberId ?? settings.clusterMemberId;
  const members = clusterMembers === undefined ? [] : parseClusterMembers(clusterMembers);
  const self = announced
    ? memberFromEndpoints({ id: memberId, ...announced })
    : members.find(({ id }) => id === memberId);
  if (self === undefined) {
    throw new ConfigurationError(
      joinMessages([
        "this service's container requires the properties aeron.cluster.members and aeron.cluster.member.id:",
        withFields`members=${clusterMembers} memberId=${memberId}`,
      ]),
    );
  }
  const channelHasEndpoint = /^aeron:ipc|[?|]endpoint=/.test(ingressChannel);
  const clientOptions = {
    aeron,
    errorHandler: onError,
    clientName: `member-${memberId}`,
    ingressStreamId,
    ingressChannel: ingressChannel === 'aeron:udp' ? `aeron:udp?${SMALL_TERM_PARAMETER}` : ingressChannel,
    ...(!channelHasEndpoint && { ingressEndpoints: formatIngressEndpoints(members) }),
    egressChannel: `aeron:udp?endpoint=${self.ingressEndpoint.replace(/(?<=:)\d+$/, '0')}|${SMALL_TERM_PARAMETER}`,
  };
  return { memberId, voterIds: members.map(({ id }) => id), clientOptions };
}
