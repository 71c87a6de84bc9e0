// SPDX-License-Identifier: Apache-2.0
/** Decides whether a member continues the cluster of the last restore point. */
import { AeronError } from '@aeron/core/internal';
import type { RestorePoint } from './manifest.ts';

/** Another attempt can't help, because only the operator can accept another incarnation. */
export class OtherIncarnationError extends AeronError {}

export interface MemberLog {
  readonly incarnation: string;
  readonly isLeader: boolean;
  readonly termBaseLogPosition: number;
}

/**
 * Returns the incarnation of the next point. A cluster whose disks were put back to an older state keeps its id, but
 * not its history. Its further points get a suffix, so that restoring and pruning keep the two histories apart.
 *
 * @throws OtherIncarnationError if that is neither the incarnation of the last point, nor the accepted one.
 */
export function nextIncarnation(
  points: readonly RestorePoint[],
  member: MemberLog,
  accepted: string | undefined,
): string {
  const known = points.findLast(({ incarnation }) => incarnation.split('.')[0] === member.incarnation);
  const hasLostLog = known !== undefined && lacksLogOf(known, member);
  const incarnation = hasLostLog
    ? `${member.incarnation}.${Number(known.incarnation.split('.')[1] ?? 0) + 1}`
    : (known ?? member).incarnation;
  const last = points.at(-1);
  if (last === undefined || incarnation === last.incarnation || incarnation === accepted) {
    return incarnation;
  }
  const sentences = hasLostLog
    ? [
        `the cluster lacks log that the backup has: point=${known.id} logPosition=${known.log.stopPosition} termBaseLogPosition=${member.termBaseLogPosition}`,
        'Its disks may have been put back to an older state',
      ]
    : [
        `this is another cluster than last time: incarnation=${incarnation} lastIncarnation=${last.incarnation}`,
        'It may have been restored, it may have come back empty, or the address may be wrong',
      ];
  const advice = `If it has the data that you expect, run the backup with --accept-incarnation ${incarnation} once`;
  throw new OtherIncarnationError('CLUSTER', [...sentences, advice].join('. '));
}

/** A point has only committed log, and each later leader begins its term behind all committed log. */
function lacksLogOf(point: RestorePoint, { isLeader, termBaseLogPosition }: MemberLog): boolean {
  const isOtherTerm = termBaseLogPosition !== (point.termBaseLogPosition ?? termBaseLogPosition);
  return isLeader && isOtherTerm && termBaseLogPosition < point.log.stopPosition;
}
