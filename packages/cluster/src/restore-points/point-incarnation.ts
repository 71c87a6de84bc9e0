// SPDX-License-Identifier: Apache-2.0
/** Decides whether a member's log continues the history that the backup's last restore point recorded. */
import { AeronError, joinMessages, withFields } from '@aeron/core/internal';
import type { BackupDirectory } from './backup-directory.ts';
import type { Continuity } from './compare-logs.ts';
import type { RestorePoint } from './manifest.ts';

/** Thrown if the cluster is another incarnation than the backup's. It is not retried: the operator must accept that. */
export class OtherIncarnationError extends AeronError {}

/** How a restore point relates to the earlier ones. */
export type Lineage = Pick<RestorePoint, 'continuedId' | 'incarnation' | 'unverifiedIds'>;

/** Returns the newest restore point whose incarnation is `id`, with or without a suffix such as `.1`. */
export function lastPointOf(points: readonly RestorePoint[], id: string): RestorePoint | undefined {
  return points.findLast(({ incarnation }) => incarnation.split('.')[0] === id);
}

/**
 * Determines the incarnation of the next restore point. The incarnation stays the same only if the point provably
 * continues the earlier points. A cluster whose disks were reverted to an older state keeps its id, but not its
 * history. So without proof, the id gets a new suffix, and both restoring and pruning treat the points with the new
 * suffix as a separate incarnation.
 *
 * @param continuity how the member's log compares with the last point that has its id, if there is such a point.
 * @throws OtherIncarnationError if the cluster is known not to continue the last point, and is not the accepted one.
 */
export function nextLineage(
  { points, corruptIds }: Pick<BackupDirectory, 'points' | 'corruptIds'>,
  id: string,
  continuity: Continuity | undefined,
  acceptedIncarnation: string | undefined,
): Lineage {
  const [lastWithId, last] = [lastPointOf(points, id), points.at(-1)];
  // Later restore points with corrupt manifests count too: each may contain more log, and may have used a suffix.
  const corruptLaterIds = corruptIds.filter((each) => each > (lastWithId?.id ?? 0));
  const increment = corruptLaterIds.length + Number(lastWithId !== undefined && continuity !== 'continues');
  const suffix = Number(lastWithId?.incarnation.split('.')[1] ?? 0) + increment;
  const incarnation = suffix === 0 ? id : `${id}.${suffix}`;
  const continuedId = increment === 0 ? lastWithId?.id : undefined;
  if (incarnation === acceptedIncarnation) {
    return { incarnation, continuedId };
  }
  if (last === undefined || (last === lastWithId && continuity !== 'differs')) {
    const ids = [
      ...(last?.unverifiedIds ?? []),
      ...(last && continuity === 'unknown' ? [last.id] : []),
      ...corruptLaterIds,
    ];
    return { incarnation, continuedId, unverifiedIds: ids };
  }
  const problem =
    continuity === 'differs'
      ? 'the cluster is missing log entries that the backup has'
      : 'the cluster is a different incarnation than at the previous backup';
  const sentences = [
    withFields`${problem}: incarnation=${incarnation} lastIncarnation=${last.incarnation}`,
    'The cluster may have been restored or lost its disks, or the address may be wrong',
    `If the cluster has the data that you expect, run the backup with --accept-incarnation ${incarnation} once`,
  ];
  throw new OtherIncarnationError('CLUSTER', joinMessages(sentences, '. '));
}

/** Returns a warning if it could not be verified that the cluster still has the data of some restore points. */
export function describeUnverified({ points, corruptIds }: BackupDirectory): string | undefined {
  const { incarnation, unverifiedIds = [] } = points.at(-1) ?? {};
  const ids = unverifiedIds.filter((id) => corruptIds.includes(id) || points.some((point) => point.id === id));
  const sentences = [
    `the cluster cannot be compared with earlier restore points, so those restore points are not pruned: ids=[${ids}]`,
    'The log needed to verify that the cluster contains their data is purged or corrupt',
    `If the cluster has the data that you expect, run the backup with --accept-incarnation ${incarnation} once`,
  ];
  return ids.length > 0 ? sentences.join('. ') : undefined;
}
