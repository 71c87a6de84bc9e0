// SPDX-License-Identifier: Apache-2.0
/** The dependencies that the parts of the consensus module share. They are created once, when the module starts. */

import type { Aeron } from '@aeron/client';
import type { ErrorHandler } from '@aeron/core';
import { type ComponentLogger, joinMessages, type MessageText, type Platform, withFields } from '@aeron/core/internal';
import type { AddressCheck } from '../../config/address-check.ts';
import type { ConsensusModuleConfig } from '../../config/consensus-module-config.ts';
import type { MemberPolicy } from '../../config/member-policy.ts';
import type { MemberFiles } from '../../files/member-files.ts';
import type { RecordingLog } from '../../files/recording-log.ts';
import { serviceFilesRoot } from '../../files/service-file-list.ts';
import type { ClusterTime } from '../../state/cluster-clock.ts';
import type { ModuleCounters } from '../../status/component-counters.ts';
import type { PauseMonitor } from '../../status/pause-monitor.ts';
import type { Readiness } from '../../status/readiness.ts';
import type { CurrentMembership } from './current-membership.ts';
import type { ExtensionHost } from './extension-host.ts';
import type { ClusterEvents } from './member-events.ts';

export interface ModuleDependencies {
  readonly config: ConsensusModuleConfig;
  readonly policy: MemberPolicy;
  readonly platform: Platform;
  /** The Aeron client. The module's agent runs its conductor through an invoker. */
  readonly aeron: Aeron;
  readonly clusterClock: ClusterTime;
  readonly recordingLog: RecordingLog;
  readonly memberFiles: MemberFiles;
  readonly membership: CurrentMembership;
  readonly counters: ModuleCounters;
  readonly readiness: Readiness;
  readonly addresses: Readonly<Pick<AddressCheck, 'firstError'>>;
  readonly pauses: PauseMonitor;
  readonly events: ClusterEvents;
  /** The consensus module extension. It is set if and only if there are no services. */
  readonly extension?: ExtensionHost | undefined;
  /** Receives errors that can't be thrown to a caller, and errors that operators must see. */
  readonly onError: ErrorHandler;
  readonly logger: ComponentLogger;
}

/** The free disk space in the archive's directory or in the service files directory, whichever is less. */
export function usableDiskBytes({ config, platform: { files } }: ModuleDependencies): number {
  const filesRoot = serviceFilesRoot(config.servicesDirectoryName);
  return Math.min(
    files.usableSpace(config.storageDirectoryName ?? config.clusterDirectoryName),
    files.kind(filesRoot) === 'none' ? Number.POSITIVE_INFINITY : files.usableSpace(filesRoot),
  );
}

export function logCommand(
  { logger }: Pick<ModuleDependencies, 'logger'>,
  command: string,
  ...details: MessageText[]
): void {
  logger.log('OPERATOR_COMMAND', joinMessages([withFields`operator command received: command=${command}`, ...details]));
}
