// SPDX-License-Identifier: Apache-2.0
/**
 * Repairs a member whose disk is empty, corrupt or outdated. All causes have the same fix. See
 * docs/internals/recovery.md#repairing-a-member.
 *
 * The member probes the others until `planRejoin` finds a set of snapshots, which `install-snapshot.ts` then copies. A
 * new member gets its data in the same way. If the cluster has no snapshots yet, the member copies nothing.
 */

import { isOutOfSpace } from '@aeron/archive/internal';
import {
  AeronError,
  type AgentTerminationError,
  ConfigurationError,
  type Task,
  withFields,
} from '@aeron/core/internal';
import { NULL_VALUE } from '../../consensus/messages.ts';
import { NO_LOG_REASON, type RepairCause } from '../../consensus/plan-recovery.ts';
import { canDeleteDataBeforeCopy, planRejoin } from '../../consensus/plan-rejoin.ts';
import type { LogEnd } from '../../consensus/quorum.ts';
import { FIXES, reject, startRejectionError } from '../../consensus/start-rejections.ts';
import { fileFix, isFileCorruption } from '../../files/service-file-list.ts';
import { restartRequest } from '../../protocol/restart-request.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';
import { consensusSettings } from '../log/consensus-settings.ts';
import type { LogFormat } from '../log/log-channels.ts';
import type { InspectedDisk } from './inspect-disk.ts';
import { installSnapshot } from './install-snapshot.ts';
import { filterByIncarnation } from './recovery-probe.ts';
import { RepairSpace } from './repair-space.ts';
import type { DiskAccess } from './start-dependencies.ts';
import type { StartingMember } from './starting-member.ts';
import { StartupFileRepair } from './startup-file-repair.ts';

const PLACEHOLDER_LOG_FORMAT: LogFormat = { initialTermId: 0, termBufferLength: 0, mtuLength: 0 };

export function canRepair({ config, membership }: ModuleDependencies): boolean {
  return config.rejoinEnabled && membership.voters.otherIds.length > 0;
}

/** Requests a repair at the next start. @returns the error that the caller throws to restart the member. */
export function requestRepairAtRestart(
  dependencies: ModuleDependencies,
  repairCause: RepairCause,
): AgentTerminationError {
  try {
    if (canRepair(dependencies)) {
      dependencies.memberFiles.change({ repairCause });
    }
  } catch (error) {
    // Ignore a full disk, so that the member still restarts. The restart drops any change that could not be written.
    if (!isOutOfSpace(error)) {
      throw error;
    }
  }
  return restartRequest(repairCause.reason);
}

/**
 * Requests the other members' data, and installs it.
 *
 * @param logEnd a log position at or beyond everything that the member has acknowledged. Undefined if that is unknown.
 * @returns false if the disk is only outdated and no repair is possible; the member then continues with its own data.
 *   For any other cause, the task waits until it can repair the member.
 */
export function* repairMember(
  disk: DiskAccess,
  member: StartingMember,
  repairCause: RepairCause,
  logEnd: LogEnd | undefined,
  { intactFiles, incompleteFiles }: InspectedDisk,
): Task<boolean> {
  const { memberFiles } = disk;
  const files = new StartupFileRepair(disk, intactFiles);
  const space = new RepairSpace(disk);
  const localState = { kind: repairCause.kind, logEnd, commitPosition: memberFiles.record.commitPosition };
  const nextProbe = member.beginProbes({ hasLostData: repairCause.kind !== 'EMPTY' }, repairCause);
  for (;;) {
    checkArchiveDirectory(disk, repairCause);
    const probeResult = yield* nextProbe();
    requireRepairSource(disk, repairCause);
    // A member that is missing only service files tries to copy just those files. That works even if all members wait
    // for repairs: none of them offers snapshots then, but their archives still serve the files.
    const isMissingOnlyFiles =
      incompleteFiles !== undefined && memberFiles.record.repairCause === undefined && repairCause.kind !== 'LOST';
    if (
      isMissingOnlyFiles &&
      probeResult.waitedMs > 0 &&
      probeResult.probeReplies.length > 0 &&
      (yield* files.complete(incompleteFiles.lists, probeResult.probeReplies[0]?.memberId))
    ) {
      return true;
    }
    const settings = consensusSettings(disk, { format: PLACEHOLDER_LOG_FORMAT }, () => 0);
    const { incarnationId } = member.decide(probeResult, repairCause.kind) ?? {};
    const probeReplies = filterByIncarnation(probeResult.probeReplies, incarnationId);
    // Another member that is still bootstrapping the cluster has data, but does not offer it yet. So the repair waits
    // for that member.
    if (incarnationId !== undefined && !probeReplies.some(({ isBootstrapping }) => isBootstrapping)) {
      const plan = planRejoin(settings, { ...probeResult, probeReplies }, localState);
      const canDeleteOldDataFirst =
        plan !== undefined && canDeleteDataBeforeCopy(settings, { ...probeResult, probeReplies }, localState, plan);
      if (plan !== undefined) {
        member.endWait();
      }
      if (
        plan &&
        (yield* installSnapshot(disk, {
          repairCause,
          plan,
          probeReplies,
          incarnationId,
          files,
          space,
          canDeleteOldDataFirst,
        }))
      ) {
        return true;
      }
    }
    // Give up only after an election timeout, because the streams to the other members may not be connected during the
    // first recovery probe.
    if (
      repairCause.kind === 'OUTDATED' &&
      !space.hasDeletedOldData &&
      probeResult.waitedMs >= settings.electionTimeoutMs
    ) {
      return false;
    }
  }
}

/** Terminates the member if the directory of its archive is gone. Only a restart of the archive creates it again. */
function checkArchiveDirectory({ config, platform }: DiskAccess, { kind }: RepairCause): void {
  const path = config.storageDirectoryName;
  if (kind !== 'EMPTY' && path !== undefined && platform.files.kind(path) === 'none') {
    const text = withFields`the archive directory is missing, so the member is stopping. The next start repairs the member: path=${path}`;
    throw new AeronError('FILE_ACCESS', text, { category: 'FATAL' });
  }
}

/** Refuses to start a sole voter that lost its data after a membership change, because no member can repair it. */
export function requireRepairSource(dependencies: ModuleDependencies, cause: RepairCause): void {
  const { membership } = dependencies;
  const { kind } = cause;
  if (
    membership.voters.otherIds.length === 0 &&
    membership.configuration.changeTermId !== NULL_VALUE &&
    kind !== 'OUTDATED'
  ) {
    throw noSourceError(dependencies, cause, ` voterIds=${membership.voters.ids}`);
  }
}

export function noSourceError({ config }: ModuleDependencies, cause: RepairCause, details: string): ConfigurationError {
  const { isForeign, reason } = cause;
  const code = reason === NO_LOG_REASON ? 'NO_LOG' : 'NO_SOURCE';
  return isFileCorruption(reason)
    ? new ConfigurationError(`${reason}. ${fileFix(config.clusterDirectoryName)}. ${FIXES.RESTORE}`)
    : startRejectionError(reject(isForeign ? 'OTHER_LOG' : code, `${reason};${details}`), config.clusterDirectoryName);
}
