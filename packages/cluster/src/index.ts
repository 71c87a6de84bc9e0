// SPDX-License-Identifier: Apache-2.0
/**
 * Aeron Cluster for Node. A deterministic service runs on several members, and Raft keeps them equal. The client in the
 * style of the reference is in `./low-level`.
 *
 * @packageDocumentation
 */

export {
  CLUSTER_BACKUP_STATES,
  type ClusterBackupEvents,
  type ClusterBackupState,
} from './backup/backup-dependencies.ts';
export type { ClusterBackupDependencies, ClusterBackupOptions } from './backup/backup-options.ts';
export { clusterBackupSettings } from './backup/backup-settings.ts';
export { ClusterBackup } from './backup/cluster-backup.ts';
export {
  ClusterClient,
  type ClusterClientEvents,
  type ClusterConnectOptions,
  type ClusterRequestOptions,
  type ClusterSessionFacts,
  type ClusterWaitOptions,
} from './client/cluster-client.ts';
export type { ClusterChannels } from './client/config/cluster-channels.ts';
export type {
  ClusterClientConfig,
  ClusterClientOptions,
} from './client/config/cluster-client-options.ts';
export { type ClusterClientSettings, clusterClientSettings } from './client/config/cluster-client-settings.ts';
export type { IngressEndpoints } from './client/config/ingress-endpoints.ts';
export type { ClusterAdminResponse, ClusterSessionEvent, NewLeader } from './client/egress/egress-listener.ts';
export { ClusterMessage } from './client/egress/egress-stream.ts';
export type { Envelope, RequestLimits } from './client/requests/pending-requests.ts';
export type { RequestKey } from './client/requests/request-list.ts';
export type { SessionLossCause } from './client/session-loss.ts';
export type { AppVersionValidator } from './config/app-version.ts';
export type { ClusterMember } from './config/cluster-members.ts';
export {
  type ConsensusModuleConfig,
  type ConsensusModuleSettingsOptions,
  consensusModuleSettings,
  type DerivedModuleSettings,
} from './config/consensus-module-config.ts';
export { CLUSTER_PROTOCOL_VERSION, MEMBER_PROTOCOL_VERSION } from './config/protocol-version.ts';
export type { MemberRole } from './consensus/configuration.ts';
export type { RecordingLogEntry, RecordingLogEntryType } from './files/recording-log-entry.ts';
export type { ClusterMemberInfo } from './member-request.ts';
export { ConsensusModule, type TransferLeadershipOptions } from './module/consensus-module.ts';
export type { ConsensusModuleDependencies, ConsensusModuleOptions } from './module/consensus-module-options.ts';
export type {
  ConsensusModuleControl,
  ConsensusModuleExtension,
} from './module/extension/consensus-module-extension.ts';
export type { PurgeOptions, PurgeResult } from './module/operating/purge.ts';
export type { ClaimWriter } from './service/claims.ts';
export { Cluster, type ServiceContext } from './service/cluster.ts';
export type {
  BackgroundSnapshot,
  ClusteredService,
  LeadershipTerm,
  SnapshotContents,
  SnapshotMessages,
  StandbyQuery,
} from './service/clustered-service.ts';
export type {
  ContainerConfig,
  ContainerSettingsOptions,
  DerivedContainerSettings,
} from './service/config/container-config.ts';
export { type ContainerSettings, containerSettings } from './service/config/container-settings.ts';
export type { ContainerDependencies, ContainerOptions } from './service/container-options.ts';
export type { ClusterTimeUnitName, SessionCloseReason } from './service/log-state.ts';
export { CLUSTER_ROLES, type ClusterRole } from './service/log-state.ts';
export { type Membership, membershipOf } from './service/membership.ts';
export { ClusteredServiceContainer } from './service/service-container.ts';
export { ClientSession } from './service/sessions/client-session.ts';
export { SESSION_HEADER_LENGTH } from './session-header.ts';
export { ClusterTool, type ClusterToolDependencies, type ClusterToolOptions } from './tools/cluster-tool.ts';
export type { ClusterMemberStatus, ClusterMembership } from './tools/members.ts';
export { clusterToolSettings } from './tools/tool-settings.ts';
