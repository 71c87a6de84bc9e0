// SPDX-License-Identifier: Apache-2.0
/** The parts of cluster-tool, for other packages of this project that add commands. Not a stable API. */

export { type ListedFile, parseFileList } from './files/service-file-list.ts';
export { enumNames } from './protocol/enum-names.ts';
export { ClientSession } from './service/client-session.ts';
export { ClusterRandom } from './service/cluster-random.ts';
export { containerSettings } from './service/container-settings.ts';
export { importService } from './service/import-service.ts';
export type { ClientSessionInfo, SessionEgress } from './service/session-egress.ts';
export { createToolContext, runCommand } from './tools/cluster-tool.ts';
export { CLUSTER_COMMANDS, type CommandRow, withMarkFile } from './tools/commands.ts';
export { scratchDirectoryOf } from './tools/embedded-archive.ts';
export { withNode } from './tools/live-node.ts';
export { queryMembers } from './tools/members.ts';
export { clusterToolProgram, readToolArguments } from './tools/program.ts';
export { ReplayedFiles } from './tools/replayed-files.ts';
export { type ReplayStart, StoredLog, targetPositionOf } from './tools/stored-log.ts';
export {
  type ClusterToolContext,
  fail,
  fieldsText,
  serviceModuleOf,
  TOOL_OPTIONS,
} from './tools/tool-context.ts';
