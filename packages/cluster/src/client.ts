// SPDX-License-Identifier: Apache-2.0
/**
 * The entry point that exports only the cluster client. Importing it loads no member, no archive, no tool and no media
 * driver. The main entry point exports the same classes.
 *
 * @packageDocumentation
 */

export type { RequestKey } from '@aeron/core/internal';
export type { ClusterChannels } from './client/cluster-channels.ts';
export { ClusterClient } from './client/cluster-client.ts';
export type {
  ClusterClientConfig,
  ClusterClientOptions,
  ClusterConnectOptions,
  ClusterRequestOptions,
  ClusterWaitOptions,
} from './client/cluster-client-options.ts';
export { type ClusterClientSettings, clusterClientSettings } from './client/cluster-client-settings.ts';
export type { ClusterClientEvents, ClusterSessionInfo, SessionLossCause } from './client/cluster-link.ts';
export type { ClusterAdminResponse, ClusterSessionEvent, NewLeader } from './client/egress-stream.ts';
export { ClusterMessage } from './client/egress-stream.ts';
export type { IngressEndpoints } from './client/ingress-endpoints.ts';
export type { MemberRole } from './consensus/configuration.ts';
export type { ClusterMemberInfo } from './protocol/member-request.ts';
export { SESSION_HEADER_LENGTH } from './protocol/session-header.ts';
