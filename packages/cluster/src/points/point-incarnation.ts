// SPDX-License-Identifier: Apache-2.0
/** Decides whether a member continues the cluster of the last restore point. */
import { AeronError } from '@aeron/core/internal';
import type { RestorePoint } from './manifest.ts';

/** Another attempt can't help, because only the operator can accept another incarnation. */
export class OtherIncarnationError extends AeronError {}

/** The newest point of a cluster with this id, whatever its suffix. */
export function lastPointOf(points: readonly RestorePoint[], id: string): RestorePoint | undefined {
  return points.findLast(({ incarnation }) => incarnation.split('.')[0] === id);
}

/**
 * Returns the incarnation of the next point. A cluster whose disks were put back to an older state keeps its id, but
 * not its history. Its further points get a suffix, so that restoring and pruning keep the two histories apart.
 *
 * @param hasOtherLog whether the member lacks log of the last point with its id.
 * @throws OtherIncarnationError if that is neither the incarnation of the last point, nor the accepted one.
 */
export function nextIncarnation(
  points: readonly RestorePoint[],
  id: string,
  hasOtherLog: boolean,
  accepted: string | undefined,
): string {
  const known = lastPointOf(points, id)?.incarnation ?? id;
  const incarnation = hasOtherLog ? `${id}.${Number(known.split('.')[1] ?? 0) + 1}` : known;
  const last = points.at(-1);
  if (last === undefined || incarnation === last.incarnation || incarnation === accepted) {
    return incarnation;
  }
  const problem = hasOtherLog ? 'the cluster lacks log that the backup has' : 'this is another cluster than last time';
  const sentences = [
    `${problem}: incarnation=${incarnation} lastIncarnation=${last.incarnation}`,
    'It may have been restored, it may have lost its disks, or the address may be wrong',
    `If it has the data that you expect, run the backup with --accept-incarnation ${incarnation} once`,
  ];
  throw new OtherIncarnationError('CLUSTER', sentences.join('. '));
}
