// SPDX-License-Identifier: Apache-2.0
/**
 * Repairs corrupt file blocks from the member's own log, as a last resort. When a member starts, it truncates the files
 * to the lengths that its loaded snapshots list. The replay of the log then writes the rest again. See
 * docs/internals/recovery.md#service-files.
 */
import type { Task } from '@aeron/core/internal';
import { type LogExtent, recoveryBases } from '../../consensus/plan-recovery.ts';
import { lengthOfRanges, subtractRanges } from '../../files/byte-ranges.ts';
import { type FileLists, fileCorruptionText, serviceFilesDirectory } from '../../files/service-file-list.ts';
import { describeRecording } from '../../recordings/archive-calls.ts';
import type { CopiedFiles } from '../../recordings/copy-files.ts';
import { readFileLists } from '../../recordings/snapshot-format.ts';
import type { LogDependencies } from '../log/log-dependencies.ts';
import { checkLog, checkSnapshots } from './inspect-disk.ts';
import type { DiskAccess } from './start-dependencies.ts';

function listedFileLength(lists: FileLists, serviceId: number, name: string): number {
  return lists[serviceId]?.find((file) => file.name === name)?.length ?? 0;
}

/** Returns the positions of the newest snapshots to skip, so that a longer replay rewrites the most missing data. */
export function* snapshotsToSkip(
  disk: DiskAccess,
  log: LogExtent,
  incomplete: CopiedFiles['incomplete'],
): Task<number[]> {
  const { entries, terms } = disk.recordingLog;
  const recordingId = terms.at(-1)?.recordingId ?? -1;
  const bases = recoveryBases(entries, log, disk.config.serviceCount);
  const missingLength = lengthOfRanges(incomplete.flatMap(({ missing }) => missing));
  let best = { index: 0, length: 0 };
  for (const [index, base] of bases.entries()) {
    const lists = index > 0 && best.length < missingLength && (yield* checkSnapshots(disk, base));
    if (typeof lists !== 'object') {
      continue;
    }
    const rewrittenRanges = incomplete.flatMap(({ serviceId, file, missing }) =>
      missing.flatMap((range) =>
        subtractRanges(range, [{ from: 0, to: listedFileLength(lists, serviceId, file.name) }]),
      ),
    );
    const logAfterSnapshot = { recordingId, startPosition: base.logPosition, stopPosition: log.stopPosition };
    if (
      lengthOfRanges(rewrittenRanges) > best.length &&
      (yield* checkLog(disk, logAfterSnapshot)).logCorruption === undefined
    ) {
      best = { index, length: lengthOfRanges(rewrittenRanges) };
    }
  }
  return bases.slice(0, best.index).map(({ logPosition }) => logPosition);
}

/**
 * Handles the requests of running services to rewrite a file. A request is rejected if the log does not reach back far
 * enough.
 *
 * @returns the reason for a restart, if a replay of the log can rewrite one of the files. Otherwise undefined.
 */
export function* handleRewriteRequests(dependencies: LogDependencies): Task<string | undefined> {
  const { archive, config, recording, recordingLog, serviceLink } = dependencies;
  const startPosition = (yield* describeRecording(archive, recording.recordingId))?.startPosition ?? 0;
  const log = { startPosition, stopPosition: recording.position };
  const oldest = recoveryBases(recordingLog.entries, log, config.serviceCount).at(-1);
  const oldestSnapshotSet = oldest?.recordingIds.map((recordingId, index) => ({ serviceId: index - 1, recordingId }));
  const lists = oldestSnapshotSet && (yield* readFileLists(archive, config, oldestSnapshotSet));
  for (const { serviceId, name, end } of serviceLink.rewriteRequests.splice(0)) {
    if (lists !== undefined && end > listedFileLength(lists, serviceId, name)) {
      const directory = serviceFilesDirectory(config.servicesDirectoryName, serviceId);
      return fileCorruptionText(
        directory,
        name,
        'no other member provided a copy, but replaying the log can recreate the file',
      );
    }
    serviceLink.post('RewriteRejection', { serviceId, name });
  }
  return undefined;
}
