// SPDX-License-Identifier: Apache-2.0
/**
 * Aeron Cluster for Node. A deterministic service runs on several members, and Raft keeps them consistent. The client
 * in the style of Java Aeron is in `./low-level`.
 *
 * A client-only application should import `./client`, which loads less code.
 *
 * @packageDocumentation
 */

export {
  type BackupSnapshot,
  CLUSTER_BACKUP_STATES,
  type ClusterBackupEvents,
  type ClusterBackupState,
} from './backup/backup-dependencies.ts';
export type { ClusterBackupDependencies, ClusterBackupOptions } from './backup/backup-options.ts';
export { clusterBackupSettings } from './backup/backup-options.ts';
export { ClusterBackup } from './backup/cluster-backup.ts';
export * from './client.ts';
export type { ClusterMember } from './config/cluster-members.ts';
export {
  type ConsensusModuleConfig,
  type ConsensusModuleSettingsOptions,
  consensusModuleSettings,
  type DerivedModuleSettings,
} from './config/consensus-module-config.ts';
export type { AppVersionValidator } from './config/versions.ts';
export { CLUSTER_PROTOCOL_VERSION, MEMBER_PROTOCOL_VERSION } from './config/versions.ts';
export { FILE_BLOCK_HEADER_BYTES, type FileBlock } from './files/file-blocks.ts';
export type { RecordingLogEntry, RecordingLogEntryType } from './files/recording-log-entry.ts';
export type {
  ConsensusModuleControl,
  ConsensusModuleExtension,
} from './module/base/consensus-module-extension.ts';
export type { ConsensusModuleDependencies, ConsensusModuleOptions } from './module/base/consensus-module-options.ts';
export { ConsensusModule, type TransferLeadershipOptions } from './module/consensus-module.ts';
export type { PurgeOptions, PurgeResult } from './module/operating/purge.ts';
export type { ClaimWriter } from './service/claims.ts';
export { ClientSession } from './service/client-session.ts';
export { Cluster, type ServiceContext } from './service/cluster.ts';
export type {
  BackgroundSnapshot,
  ClusteredService,
  LeadershipTerm,
  SnapshotContents,
  SnapshotMessages,
  StandbyQuery,
} from './service/clustered-service.ts';
export type { ContainerDependencies, ContainerOptions } from './service/container-options.ts';
export type {
  ContainerConfig,
  ContainerSettingsOptions,
  DerivedContainerSettings,
} from './service/container-settings.ts';
export { type ContainerSettings, containerSettings } from './service/container-settings.ts';
export { ClusteredServiceContainer } from './service/service-container.ts';
export { type FileCorruption, ServiceFiles } from './service/service-files.ts';
export type { ClusterTimeUnitName, SessionCloseReason } from './state/service-log-state.ts';
export { CLUSTER_ROLES, type ClusterRole } from './state/service-log-state.ts';
export type { ClusterClock } from './state/supplied-clock.ts';
export { ClusterTool, type ClusterToolDependencies, type ClusterToolOptions } from './tools/cluster-tool.ts';
export type { ClusterMemberStatus, ClusterMembership } from './tools/members.ts';
export { clusterToolSettings } from './tools/tool-context.ts';
