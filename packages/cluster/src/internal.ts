// SPDX-License-Identifier: Apache-2.0
/** Exports for the services and clients in other packages of this project. Not a stable API. */

export { updateCrc32 } from '@aeron/archive/internal';
export { formatClusterMembers, formatIngressEndpoints, memberFromAddress } from './config/cluster-members.ts';
export { directorySettings } from './config/directory-settings.ts';
export { requireFeatureLevel, SUPPORTED_LEVELS, type SupportedLevels } from './config/feature-levels.ts';
export { DISK_EXHAUSTED, DISK_LEVEL_TIMER_IDS, DISK_OK, type DiskLevel } from './consensus/disk-levels.ts';
// Re-exported here because importing the main entry would load the consensus module and the tools.
export { FILE_BLOCK_HEADER_BYTES } from './files/file-blocks.ts';
export { storedMembers } from './files/member-record.ts';
export { readStoredResults, type StoredResult, TYPED_RESULTS_FILE_NAME } from './files/results-file.ts';
export { DEFAULT_ADDRESS, isSingleAddress, parseMemberAddresses, replyEndpointsOf } from './launcher/port-plan.ts';
export { ENTRY_OVERHEAD_LENGTH, SESSION_HEADER_LENGTH } from './protocol/session-header.ts';
export { deadlineOf, type EntryTime, nowMsOf } from './service/cluster-time.ts';
export { type Membership, membershipOf } from './service/membership.ts';
export { TIME_AHEAD_TIMER_ID } from './state/cluster-clock.ts';
export { MEMBER_PRINCIPAL } from './state/session-owner.ts';
export { SERVICE_METRIC_TYPE_ID } from './status/service-metrics.ts';
export { clusterToolSettings } from './tools/tool-context.ts';
